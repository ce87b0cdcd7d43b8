#include "cli/diff/diff_reuse.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "json/json.h"
#include "project/system/paths.h"

namespace portcullis::cli {
namespace {

using input::InputFile;

// Lists the files of one side in order. Each file is paired with a name that is the same in the old
// revision and in the working tree.
using NamedFiles = std::vector<std::pair<std::string, InputFile>>;

NamedFiles WithCommonNames(const DiffSide& side, const std::vector<InputFile>& files) {
  NamedFiles named;
  named.reserve(files.size());
  for (const InputFile& file : files)
    named.emplace_back(side.inputs().CommonName(side.args(), file.path), file);
  return named;
}

bool HaveSameBytes(const std::string& old_path, const std::string& new_path) {
  const std::optional<std::string> bytes = project::FileBytes(old_path);
  return bytes && bytes == project::FileBytes(new_path);
}

// Returns true if the two files have the same content, and are parsed with the same options.
bool ReadAlike(const InputFile& a, const InputFile& b) {
  return a.spool == nullptr && b.spool == nullptr && a.size == b.size && a.text == b.text &&
         a.from_folder == b.from_folder && a.kustomized == b.kustomized &&
         a.release_namespace == b.release_namespace && a.may_repeat_keys == b.may_repeat_keys &&
         (a.text || HaveSameBytes(a.path, b.path));
}

// Returns true if both sides run with the same settings. They share one command line, so only the
// environment, the time and the settings files need comparing.
bool HaveSameSettings(const DiffSide& before, const DiffSide& after) {
  const Args& a = before.args();
  const Args& b = after.args();
  const auto is_same = [&](const std::string& old_path, const std::string& new_path) {
    if (old_path.empty() || new_path.empty()) return old_path == new_path;
    return before.inputs().CommonName(a, old_path) == after.inputs().CommonName(b, new_path) &&
           HaveSameBytes(old_path, new_path);
  };
  // A Values file rules out reuse, because it is checked against the names of all objects.
  return !b.diff.since.empty() && b.diff.old_resources.empty() && b.values_file.empty() &&
         a.environment == b.environment && a.now == b.now &&
         is_same(a.config_file, b.config_file) && is_same(a.userinfo, b.userinfo);
}

bool HaveSamePoliciesAndData(DiffSide& before, DiffSide& after) {
  const Inputs& a = before.session().inputs();
  const Inputs& b = after.session().inputs();
  const auto is_same = [](const auto& one, const auto& other) {
    return doc::DataEqual(one.first.root, other.first.root);
  };
  // With Flux variables, equal bytes may still give different objects. And a release can change a
  // policy, or decide whether its file counts.
  return a.substituted_files().empty() && b.substituted_files().empty() &&
         std::ranges::equal(a.policy_documents(), b.policy_documents(), is_same) &&
         std::ranges::equal(a.undeployed(), b.undeployed(), {}, world::KeyOfPolicy,
                            world::KeyOfPolicy) &&
         std::ranges::equal(WithCommonNames(before, a.FilesBesideResources()),
                            WithCommonNames(after, b.FilesBesideResources()),
                            [](const auto& one, const auto& other) {
                              return one.first == other.first &&
                                     ReadAlike(one.second, other.second);
                            });
}

// Returns the files by name. A name that several files share maps to null.
std::map<std::string, const InputFile*> UniqueFiles(const NamedFiles& files) {
  std::map<std::string, const InputFile*> unique;
  for (const auto& [name, file] : files) {
    if (const auto [known, is_new] = unique.emplace(name, &file); !is_new) known->second = nullptr;
  }
  return unique;
}

// Returns a list that identifies the objects that a side keeps for lookups, with their files and in
// their order, so that the sides can be compared. A file in `unchanged` is listed by name without
// being read, because it gives both sides the same objects.
std::vector<std::string> KeptObjectsOf(DiffSide& side, const NamedFiles& files,
                                       const std::set<std::string>& unchanged) {
  const world::Builder& builder = side.session().inputs().builder();
  std::vector<std::string> kept;
  for (const auto& [name, file] : files) {
    if (unchanged.contains(name)) {
      kept.push_back(name);
      continue;
    }
    input::DocumentStream stream({file}, {.keep_limit = 0});
    for (input::Document document; stream.Next(&document);) {
      if (builder.Keeps(document)) kept.push_back(name + '\0' + json::ToString(document.root));
    }
  }
  return kept;
}

}  // namespace

std::map<std::string, std::string> InputsWithSameResults(DiffSide& before, DiffSide& after) {
  if (!HaveSameSettings(before, after) || !HaveSamePoliciesAndData(before, after)) return {};
  const NamedFiles old_files = WithCommonNames(before, before.session().resource_files());
  const NamedFiles new_files = WithCommonNames(after, after.session().resource_files());
  const std::map<std::string, const InputFile*> old_by_name = UniqueFiles(old_files);
  std::set<std::string> unchanged;
  std::map<std::string, std::string> same;
  for (const auto& [name, file] : UniqueFiles(new_files)) {
    const auto old = old_by_name.find(name);
    if (file == nullptr || old == old_by_name.end() || old->second == nullptr ||
        !ReadAlike(*old->second, *file))
      continue;
    unchanged.insert(name);
    const std::string& old_path = old->second->path;
    if (before.session().HasOnlyResults(old_path) && after.session().HasOnlyResults(file->path))
      same.emplace(file->path, old_path);
  }
  if (KeptObjectsOf(before, old_files, unchanged) != KeptObjectsOf(after, new_files, unchanged))
    return {};
  return same;
}

}  // namespace portcullis::cli
