#include "world/environments.h"

#include <algorithm>
#include <array>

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

// The name of a directory or file, split around its first word that names an environment.
struct NameParts {
  std::string_view word;         // empty if there is no such word
  std::string_view environment;  // the word's usual name
  std::string_view before;
  std::string_view after;

  std::pair<std::string_view, std::string_view> rest() const { return {before, after}; }
  bool is_whole() const { return before.empty() && after.empty(); }
};

bool SeparatesWords(char c) { return c == '-' || c == '_' || c == '.' || c == ' '; }

NameParts SplitName(std::string_view name) {
  for (std::size_t begin = 0; begin < name.size();) {
    // A list splits names for each pair of files, and find_first_of would call memchr for each
    // byte.
    std::size_t end = begin;
    while (end < name.size() && !SeparatesWords(name[end])) ++end;
    const std::string_view word = name.substr(begin, end - begin);
    if (const std::string_view usual = EnvironmentNamed(word); !usual.empty())
      return {word, usual, name.substr(0, begin), name.substr(end)};
    begin = end + 1;
  }
  return {};
}

// Returns the innermost name of an environment in a path: `apps/web/overlays/prod/all.yaml` belongs
// to `prod`. A directory counts before the name of the file.
NameParts DecidingName(std::string_view path) {
  NameParts found;
  for (std::size_t slash = path.find('/'); slash != std::string_view::npos;
       slash = path.find('/')) {
    if (const NameParts name = SplitName(path.substr(0, slash)); !name.environment.empty())
      found = name;
    path.remove_prefix(slash + 1);
  }
  return found.environment.empty() ? SplitName(path) : found;
}

// Returns the names that may decide for this path, depending on where it divides from another.
std::array<NameParts, 2> NamesThatClaim(std::string_view path) {
  return {DecidingName(path), SplitName(path.substr(path.rfind('/') + 1))};
}

bool HasPair(const std::set<std::pair<std::string, std::string>>& pairs, std::string_view one,
             std::string_view other) {
  return AreOtherEnvironments(one, other) &&
         pairs.contains({std::string(std::min(one, other)), std::string(std::max(one, other))});
}

// Returns what remains of two absolute paths after they divide.
std::pair<std::string_view, std::string_view> BelowFork(std::string_view a, std::string_view b) {
  const std::size_t shared = SharedDirectoryLength(a, b);
  return {PartBelow(a, shared), PartBelow(b, shared)};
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

bool MayShareEnvironment(std::string_view a, std::string_view b, EnvironmentRules rules) {
  const auto [one, other] = BelowFork(a, b);
  const auto name =
      rules == EnvironmentRules::kCurrent ? &NameParts::environment : &NameParts::word;
  return !AreOtherEnvironments(DecidingName(one).*name, DecidingName(other).*name);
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
  using Claimants = std::map<std::string, std::set<std::string, std::less<>>, std::less<>>;
  Claimants words_by_key;
  std::map<std::pair<std::string, std::string>, Claimants> environments_by_rest;
  const auto claim = [](const FileNames& keys, std::string_view name, Claimants& claimants,
                        Pairs& conflicts) {
    for (const std::string& key : keys) {
      auto& others = claimants[key];
      if (others.contains(name)) continue;
      for (const std::string_view other : others) conflicts.emplace(std::minmax(name, other));
      others.emplace(name);
    }
  };
  for (const auto& [file, keys] : claims_) {
    const std::string absolute = AbsoluteName(file);
    const std::string_view path = PartBelow(absolute, shared);
    for (std::string_view rest = path; !rest.empty();) {
      const std::size_t slash = std::min(rest.find('/'), rest.size() - 1);
      const std::string_view name = SplitName(rest.substr(0, rest.find('/'))).word;
      if (!name.empty()) names_.emplace(name);
      rest.remove_prefix(slash + 1);
    }
    for (const NameParts& name : NamesThatClaim(path)) {
      if (!name.word.empty()) claim(keys, name.word, words_by_key, conflicts_);
    }
    if (names_.empty()) continue;
    const std::string source = AbsoluteSource(file);
    for (const NameParts& name :
         NamesThatClaim(PartBelow(source, std::min(shared, source.size())))) {
      if (name.word.empty()) continue;
      claim(keys, name.environment,
            environments_by_rest[{std::string(name.before), std::string(name.after)}],
            alike_conflicts_);
    }
  }
  claims_.clear();
}

Environments::Relation Environments::Between(std::string_view viewer, std::string_view file) const {
  if (viewer == file) return Relation::kOne;
  const std::string from = AbsoluteSource(viewer);
  const std::string to = AbsoluteSource(file);
  const auto [own_path, other_path] = BelowFork(from, to);
  const NameParts other = DecidingName(other_path);
  if (other.word.empty()) return Relation::kOne;
  const NameParts own = DecidingName(own_path);
  if (own.word.empty()) return Relation::kOne;
  // The directories `dev` and `prod` decide even if `live-chat` lies below one of them.
  if (!(own.is_whole() && other.is_whole()) &&
      HasPair(alike_conflicts_, EnvironmentOfAnyDirectory(own_path),
              EnvironmentOfAnyDirectory(other_path)))
    return Relation::kOther;
  if (own.environment == other.environment) return Relation::kOne;
  if (own.rest() == other.rest() && HasPair(alike_conflicts_, own.environment, other.environment))
    return Relation::kOther;
  return HasPair(conflicts_, own.word, other.word) ? Relation::kProbablyOther : Relation::kDoubtful;
}

bool Environments::WasLeftOutByVersion08(std::string_view viewer, std::string_view file) const {
  const std::string from = AbsoluteName(viewer);
  const std::string to = AbsoluteName(file);
  const auto [own, other] = BelowFork(from, to);
  return HasPair(conflicts_, DecidingName(own).word, DecidingName(other).word);
}

std::string_view Environments::GuessedPath(std::string_view viewer, std::string_view file) {
  const std::string from = AbsoluteSource(viewer);
  const std::string to = AbsoluteSource(file);
  const auto [own, other] = BelowFork(from, to);
  // Between `dev-portal` and `prod`, the guess is that `dev-portal` is an environment.
  const bool is_own = DecidingName(other).is_whole() && !DecidingName(own).is_whole();
  const std::string_view path = is_own ? own : other;
  const std::string_view after = DecidingName(path).after;
  // The input's name ends like its absolute path, apart from the slash after a rendered directory.
  std::string_view below(after.data() + after.size(), path.data() + path.size());
  if (below.ends_with('/')) below.remove_suffix(1);
  const std::string_view source = input::RenderedSource(is_own ? viewer : file);
  return source.ends_with(below) && source != below ? source.substr(0, source.size() - below.size())
                                                    : source;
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
