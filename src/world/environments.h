#ifndef PORTCULLIS_WORLD_ENVIRONMENTS_H_
#define PORTCULLIS_WORLD_ENVIRONMENTS_H_

// Files that describe different clusters: those of `dev` and those of `prod`.
//
// A look-up for one object finds the nearest of its name (held_objects.h). A list has no name to go
// by. Where `dev` and `prod` declare the same object or use the same namespace, they are two
// clusters, and a list for an object of `prod` leaves out `dev`. Otherwise they may be namespaces
// of one cluster: nothing is left out, and a warning says so.
//
// The LimitRanges and ResourceQuotas that a Pod meets follow a stricter rule: PlacementOfFile.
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
// Only directories whose whole name is an environment count, so `live-chat` does not. `prod` and
// `production` are the same environment.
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

// Returns true if the two absolute paths do not name different environments after they divide.
bool MayShareEnvironment(std::string_view a, std::string_view b);

class Environments {
 public:
  enum class Relation : std::uint8_t { kOne, kDoubtful, kOther };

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

 private:
  std::set<std::string, std::less<>> names_;                 // of environments, as in paths
  std::set<std::pair<std::string, std::string>> conflicts_;  // names of separate clusters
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
