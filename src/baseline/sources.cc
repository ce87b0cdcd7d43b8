#include "baseline/sources.h"

#include <algorithm>
#include <cstddef>
#include <system_error>

#include "doc/path.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "input/source_names.h"
#include "project/files/search.h"

namespace portcullis::baseline {
namespace {

std::filesystem::path ResolvedPath(const std::filesystem::path& path) {
  return project::JoinPath(project::AbsolutePath(path), "");
}

bool IsAtOrBelow(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return std::ranges::mismatch(directory, path).in1 == directory.end();
}

// Returns the directory of the chart or kustomization that `path` belongs to. Objects may move
// between a chart's templates, so the whole chart counts as their source.
std::filesystem::path RenderedDirectory(const std::filesystem::path& path) {
  if (project::IsDirectory(path)) return path;
  for (auto at = path.parent_path(); at.has_relative_path(); at = at.parent_path()) {
    if (project::Exists(at / "Chart.yaml")) return at;
  }
  return path;
}

}  // namespace

Sources::Sources(const std::string& baseline, std::vector<std::string> inputs)
    : inputs_(std::move(inputs)) {
  if (!baseline.empty()) directory_ = ResolvedPath(baseline).parent_path();
}

const std::string& Sources::Of(std::string_view input) {
  if (last_.first != input) last_ = {std::string(input), NameOf(std::string(input))};
  return last_.second;
}

std::string Sources::NameOf(const std::string& input) const {
  const bool is_rendered = input.ends_with(input::kRenderedMark);
  std::filesystem::path path = input::RenderedSource(input);
  if (is_rendered) {
    path = RenderedDirectory(path);
  } else if (input == "-" || input == "/dev/stdin" ||
             !(project::IsFile(path) || project::IsDirectory(path))) {
    return std::string(kStdinSource);
  }
  std::string name = input::WithCloneUrls(path.string());
  if (name == path.string()) name = ResolvedPath(path).lexically_relative(directory_).string();
  return is_rendered ? input::RenderedName(name, {}) : name;
}

bool Sources::IsCovered(const std::string& source) const {
  const auto covers = [&](const std::string& input) {
    const std::filesystem::path path =
        directory_ / input::LocalPathOf(std::string(input::RenderedSource(source)));
    if (source == kStdinSource) return NameOf(input) == source;
    return !project::Exists(path) || IsAtOrBelow(ResolvedPath(path), ResolvedPath(input));
  };
  return std::ranges::any_of(inputs_, covers);
}

void Sources::Contents::Read(const std::string& path) {
  input::DocumentStream stream({{.path = path}}, {.keep_limit = input::kKeepAll});
  for (input::Document document; stream.Next(&document);) {
    std::string name(document.name());
    const doc::Value* prefix = doc::LookupKeys(document.root, {"metadata", "generateName"});
    if (name.empty() && prefix != nullptr && prefix->is_string())
      name.append(prefix->as_string()).append("*");
    namespaces[std::string(document.kind) + "/" + name].emplace(document.namespace_name());
  }
  is_complete = is_complete && stream.diagnostics().empty();
}

bool Sources::Contents::MayDefine(const std::string& resource) const {
  const std::size_t first = resource.find('/');
  if (first == std::string::npos) return true;
  const std::size_t last = resource.rfind('/');
  const auto found = namespaces.find(resource.substr(0, first) + resource.substr(last));
  return found != namespaces.end() &&
         (last <= first + 1 || found->second.contains("") ||
          found->second.contains(resource.substr(first + 1, last - first - 1)));
}

bool Sources::IsGone(const std::string& source, const std::string& resource) {
  if (source == kStdinSource || source == kClusterSource) return false;
  const std::string local = input::LocalPathOf(std::string(input::RenderedSource(source)));
  if (local.contains("://")) return false;  // not cloned in this run
  const std::filesystem::path path = (directory_ / local).lexically_normal();
  std::error_code error;
  if (!std::filesystem::exists(path, error)) return !error;
  if (source.ends_with(input::kRenderedMark)) return false;
  const auto [file, is_new] = files_.try_emplace(source);
  if (is_new) file->second.Read(path.string());
  return file->second.is_complete && !file->second.MayDefine(resource);
}

bool Sources::IsDefinedOutsideInputs(const std::string& resource) {
  // Input from stdin or a cluster may correspond to any file, so no file counts as outside the
  // inputs.
  if (inputs_.empty() || std::ranges::count(inputs_, "-") != 0) return false;
  if (outside_) return outside_->MayDefine(resource);
  Contents& outside = outside_.emplace(Contents{});
  project::InputPaths inputs;
  inputs.Add(inputs_);
  const std::filesystem::path current = ResolvedPath(".");
  const std::vector<std::string> roots = {
      (IsAtOrBelow(current, directory_) ? directory_ : current).string()};
  const project::SearchOptions options;
  project::SearchFilter filter(options);
  input::Diagnostics unreadable;
  for (const input::InputFile& file : input::ExpandPaths(roots, &unreadable, &filter)) {
    if (!inputs.Contains(project::AbsolutePath(file.path))) outside.Read(file.path);
  }
  return outside.MayDefine(resource);
}

}  // namespace portcullis::baseline
