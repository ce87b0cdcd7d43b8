#ifndef PORTCULLIS_WORLD_ENVIRONMENTS_H_
#define PORTCULLIS_WORLD_ENVIRONMENTS_H_

// Guesses from their paths which files describe different clusters, such as `dev` and `prod`. The
// viewer is the manifest that is being checked. Only the parts of two paths after they divide are
// compared, and `prod` and `production` are one environment (environment_names.h).
//
// There are three rules, because a wrong guess does different harm in each case:
//
// - A lookup by name finds the nearest object of that name, and prefers one that may be in the
//   viewer's environment (MayShareEnvironment, held_objects.h). It never leaves the only one out,
//   and warns if that one lies in the directory of another environment.
// - A Pod meets every LimitRange and ResourceQuota of its namespace, unless the paths divide at the
//   directories of two environments (PlacementOfFile). Only a whole name counts, so a limit in
//   `live-chat` is never lost.
// - A list or a selector leaves out another environment if both use the same namespace or declare
//   the same object (Environments). Any word of a name counts, so that `eu-dev` and `eu-prod` do
//   not report each other as duplicates. This is silent only if the names are alike, which means
//   equal apart from that word. For `live-chat` and `dev-portal` it warns. Environments that share
//   no namespace or object may be parts of one cluster, so a list has both, and warns.
//
// Filled while a world is built; then reading is thread-safe.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/document.h"

namespace portcullis::world {

// Returns true for a LimitRange or a ResourceQuota, which are both called limits here.
inline bool IsLimitKind(std::string_view api_version, std::string_view kind) {
  return (kind == "LimitRange" || kind == "ResourceQuota") && api_version == "v1";
}

// Says whether a file belongs to the cluster of the manifest that is being checked, the viewer.
// Only directories whose whole name is an environment count, so `live-chat` does not.
enum class FilePlacement : std::uint8_t {
  // The paths do not name different environments.
  kShared,
  // The paths name different environments after they have divided, as apps/prod and infra/dev do.
  // Using an object of the file gives a warning.
  kDoubtful,
  // The paths divide at the directories of different environments. Pods do not meet the file's
  // limits, and using any other object of the file gives a warning.
  kOtherCluster,
};
FilePlacement PlacementOfFile(std::string_view viewer, std::string_view file);

using FileNames = std::set<std::string, std::less<>>;

// Portcullis 0.8 took `prod` and `production` for two environments in lookups and lists. The
// digests in its baselines cover what those found, so its rules remain to compute such digests.
enum class EnvironmentRules : std::uint8_t { kCurrent, kVersion08 };

// Returns true if the two absolute paths do not name different environments after they divide.
bool MayShareEnvironment(std::string_view a, std::string_view b, EnvironmentRules rules);

class Environments {
 public:
  // Says what a list does with the objects of a file.
  enum class Relation : std::uint8_t {
    kOne,            // it has them
    kDoubtful,       // it has them, and warns
    kProbablyOther,  // it leaves them out, and warns
    kOther,          // it leaves them out
  };

  // The file uses a namespace, or declares a cluster-scoped object, with this key.
  void AddClaim(std::string_view file, std::string_view key);
  // Works out the environments. Call it after the last AddClaim, and before the functions below.
  void Finish();

  // Whether files of more than one environment were added.
  bool several() const { return names_.size() > 1; }
  // Whether what stands in `file` belongs to the cluster of `viewer`.
  Relation Between(std::string_view viewer, std::string_view file) const;
  // Where the two paths part: the folders or files there, in the order of their names.
  static std::pair<std::string_view, std::string_view> Fork(std::string_view a, std::string_view b);
  // Returns true if a list of Portcullis 0.8 left the file out.
  bool WasLeftOutByVersion08(std::string_view viewer, std::string_view file) const;
  // Returns the start of one of two paths whose relation is kProbablyOther, up to the name that has
  // made that a guess.
  static std::string_view GuessedPath(std::string_view viewer, std::string_view file);

 private:
  using Pairs = std::set<std::pair<std::string, std::string>>;

  std::set<std::string, std::less<>> names_;  // of environments, as in paths
  Pairs conflicts_;        // the words of environments that claim the same key, as in paths
  Pairs alike_conflicts_;  // the usual names of those that do so under alike names
  // The keys that each file claims. Finish empties it.
  std::map<std::string, std::set<std::string, std::less<>>, std::less<>> claims_;
};

// The objects that look-ups may find, by their names.
class NamedObjects {
 public:
  // How an object stands to the first of its name.
  enum class Standing : std::uint8_t {
    kFirst,    // it is the first, or the same one again
    kVariant,  // both are under test: the one counts that is nearest to where a question comes from
    kRepeated,  // only the first one counts, and that is no matter
    kDoubtful,  // the same, but nobody can know which one was meant; once for each name
  };

  // `key` is group, kind, namespace and name. `has_nearest`: variants of this kind can be told
  // apart.
  Standing Add(const input::Document& document, std::string key, bool under_test, bool has_nearest);

  // Call it when all objects were added.
  void Finish() { environments_.Finish(); }

  // Several objects under test have one name, or belong to several environments.
  bool depends_on_viewer() const { return has_variants_ || environments_.several(); }
  const Environments& environments() const { return environments_; }

 private:
  struct First {
    std::uint64_t hash = 0;
    const char* text = nullptr;  // where it is written, with `place`
    std::uint32_t place = 0;
    bool under_test = false;
    bool is_doubtful = false;  // others differ, and that was told
  };

  std::map<std::string, First> objects_;
  Environments environments_;
  bool has_variants_ = false;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_ENVIRONMENTS_H_
