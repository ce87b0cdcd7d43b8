#include "world/environments.h"

#include <algorithm>

#include "input/source_names.h"
#include "world/content_hash.h"
#include "world/environment_names.h"
#include "world/places.h"

namespace portcullis::world {
namespace {

// Returns the environment that the first directory of a relative path names, or an empty string.
std::string_view EnvironmentOfFirstDirectory(std::string_view path) {
  const std::size_t slash = path.find('/');
  return slash == std::string_view::npos ? "" : EnvironmentNamed(path.substr(0, slash));
}

// Returns the environment of the innermost directory that names one, or an empty string.
std::string_view EnvironmentOfAnyDirectory(std::string_view path) {
  std::string_view found;
  for (; path.find('/') != std::string_view::npos; path.remove_prefix(path.find('/') + 1)) {
    if (const auto name = EnvironmentOfFirstDirectory(path); !name.empty()) found = name;
  }
  return found;
}

bool AreOtherEnvironments(std::string_view one, std::string_view other) {
  return !one.empty() && !other.empty() && one != other;
}

// `shop-prod.yaml` is about `prod`; empty for others.
std::string_view EnvironmentOf(std::string_view name) {
  while (!name.empty()) {
    const std::size_t end = name.find_first_of("-_. ");
    const std::string_view word = name.substr(0, end);
    if (!EnvironmentNamed(word).empty()) return word;
    name = end == std::string_view::npos ? std::string_view() : name.substr(end + 1);
  }
  return {};
}

// The innermost environment name in a path: `apps/web/overlays/prod/all.yaml` belongs to `prod`.
// A directory counts before the name of the file.
std::string EnvironmentOfPath(std::string_view path) {
  std::string_view found;
  for (std::size_t slash = path.find('/'); slash != std::string_view::npos;
       slash = path.find('/')) {
    if (const auto name = EnvironmentOf(path.substr(0, slash)); !name.empty()) found = name;
    path.remove_prefix(slash + 1);
  }
  return std::string(found.empty() ? EnvironmentOf(path) : found);
}

// Returns the environments that two absolute paths name after they divide.
std::pair<std::string, std::string> EnvironmentsBelowFork(std::string_view a, std::string_view b) {
  const std::size_t shared = SharedDirectoryLength(a, b);
  return {EnvironmentOfPath(PartBelow(a, shared)), EnvironmentOfPath(PartBelow(b, shared))};
}

// Returns true if the names alone show that `viewer` lies in the directory of `file`, or below it.
// This common case needs no absolute paths, which take time to build.
bool IsBesideOrBelow(std::string_view viewer, std::string_view file) {
  const std::string_view directory = file.substr(0, file.rfind('/') + 1);
  return !directory.empty() && !file.ends_with(input::kRenderedMark) &&
         viewer.starts_with(directory) &&
         viewer.find("..", directory.size()) == std::string_view::npos;
}

}  // namespace

FilePlacement PlacementOfFile(std::string_view viewer, std::string_view file) {
  if (file.empty() || file == viewer || IsBesideOrBelow(viewer, file))
    return FilePlacement::kShared;
  const std::string from = AbsoluteSource(viewer);
  const std::string to = AbsoluteSource(file);
  const std::size_t shared = SharedDirectoryLength(from, to);
  if (AreOtherEnvironments(EnvironmentOfFirstDirectory(std::string_view(from).substr(shared)),
                           EnvironmentOfFirstDirectory(std::string_view(to).substr(shared))))
    return FilePlacement::kOtherCluster;
  return AreOtherEnvironments(EnvironmentOfAnyDirectory(PartBelow(from, shared)),
                              EnvironmentOfAnyDirectory(PartBelow(to, shared)))
             ? FilePlacement::kDoubtful
             : FilePlacement::kShared;
}

bool MayShareEnvironment(std::string_view a, std::string_view b) {
  const auto [one, other] = EnvironmentsBelowFork(a, b);
  return !AreOtherEnvironments(one, other);
}

std::pair<std::string_view, std::string_view> Environments::Fork(std::string_view a,
                                                                 std::string_view b) {
  const std::size_t shared = SharedDirectoryLength(a, b);
  const std::string_view first = a.substr(0, a.find('/', shared));
  const std::string_view second = b.substr(0, b.find('/', shared));
  return std::minmax(first, second);
}

void Environments::AddClaim(std::string_view file, std::string_view key) {
  auto known = claims_.find(file);
  if (known == claims_.end()) known = claims_.try_emplace(std::string(file)).first;
  if (!known->second.contains(key)) known->second.emplace(key);
}

void Environments::Finish() {
  if (claims_.empty()) return;
  // The directories that all files share, such as ~/dev, say nothing about any of them.
  const std::string first = AbsoluteName(claims_.begin()->first);
  std::size_t shared = first.size();
  for (const auto& [file, keys] : claims_)
    shared = std::min(shared, SharedDirectoryLength(first, AbsoluteName(file)));
  std::map<std::string_view, std::set<std::string>> names_by_key;
  for (const auto& [file, keys] : claims_) {
    const std::string absolute = AbsoluteName(file);
    const std::string_view path = PartBelow(absolute, shared);
    for (std::string_view rest = path; !rest.empty();) {
      const std::size_t slash = std::min(rest.find('/'), rest.size() - 1);
      const std::string_view name = EnvironmentOf(rest.substr(0, rest.find('/')));
      if (!name.empty()) names_.emplace(name);
      rest.remove_prefix(slash + 1);
    }
    for (const std::string& name :
         {EnvironmentOfPath(path), EnvironmentOfPath(path.substr(path.rfind('/') + 1))}) {
      if (name.empty()) continue;
      for (const std::string& key : keys) {
        if (!names_by_key[key].insert(name).second) continue;
        for (const std::string& other : names_by_key[key])
          conflicts_.emplace(std::minmax(name, other));
      }
    }
  }
  claims_.clear();
}

Environments::Relation Environments::Between(std::string_view viewer, std::string_view file) const {
  if (viewer == file) return Relation::kOne;
  const auto [one, other] = EnvironmentsBelowFork(AbsoluteName(viewer), AbsoluteName(file));
  if (!AreOtherEnvironments(one, other)) return Relation::kOne;
  return conflicts_.contains(std::minmax(one, other)) ? Relation::kOther : Relation::kDoubtful;
}

NamedObjects::Standing NamedObjects::Add(const input::Document& document, std::string key,
                                         bool under_test, bool has_nearest) {
  if (under_test) {
    const std::string_view ns = document.namespace_name();
    environments_.AddClaim(document.file, ns.empty() ? std::string_view(key) : ns);
  }
  ContentHash content;
  content.Add(document.root);
  const First own{content.value(), document.source.text().data(), document.place, under_test,
                  false};
  const auto [known, is_new] = objects_.try_emplace(std::move(key), own);
  First& first = known->second;
  if (is_new || (first.hash == own.hash && first.text == own.text && first.place == own.place)) {
    return Standing::kFirst;
  }
  if (has_nearest && first.under_test && under_test) {
    has_variants_ = true;

    return Standing::kVariant;
  }
  // What is stored and what is to be applied may differ: that is the change.
  if (first.hash == own.hash || first.under_test != under_test || first.is_doubtful) {
    return Standing::kRepeated;
  }
  first.is_doubtful = true;
  return Standing::kDoubtful;
}

}  // namespace portcullis::world
