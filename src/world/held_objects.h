#ifndef PORTCULLIS_WORLD_HELD_OBJECTS_H_
#define PORTCULLIS_WORLD_HELD_OBJECTS_H_

// The objects that look-ups find, and which of several is meant when files hold more than one of a
// kind and name.
//
// The folders `dev` and `prod` both hold a Namespace `shop`. A Deployment of `prod/all.yaml`
// belongs to that of `prod`: the one in its own file counts, else one in its own folder, else the
// one with which it shares the deepest folder. A Viewpoint is the file from which a look-up is
// made.
//
// Objects and what is made of them live in the arena of HeldObjects. Look-ups are thread-safe,
// but a Viewpoint belongs to one thread.

#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "schema/schema.h"
#include "world/environments.h"

namespace portcullis::world {

struct HeldObject {
  // The object as readers of one version get it.
  struct Form {
    std::string_view api_version;
    doc::Value object;
    const Form* next;
  };

  doc::Value written;
  std::string_view file;  // empty: it stands in none, and is meant wherever a look-up comes from
  std::uint32_t line = 0, column = 0;
  HeldObject* next = nullptr;  // one of the same kind and name from another place
  mutable std::atomic<const Form*> forms{nullptr};

  base::SourceSpan span() const { return {std::string(file), line, column}; }
};

// All objects of one kind, namespace and name, in the order in which they were given.
struct HeldChain {
  HeldObject* first = nullptr;
  HeldObject* last = nullptr;
};

// Greater is nearer. What was built from a folder stands in that folder.
struct Nearness {
  bool is_same_file;
  bool is_same_environment;  // as far as names tell
  std::size_t shared;        // the length of the deepest shared folder
  bool is_above;             // the file stands in that folder itself

  auto operator<=>(const Nearness&) const = default;
};
Nearness NearnessOf(std::string_view viewer, std::string_view file,
                    EnvironmentRules rules = EnvironmentRules::kCurrent);

// The file of an object under test. Remembers where it could not tell which object is meant.
class Viewpoint {
 public:
  // All arguments are borrowed. If `environments` is null, lists leave out nothing but limits.
  // `manifests` are the files under test whose objects may belong to another environment.
  Viewpoint(std::string_view file, const Environments* environments, const FileNames& manifests)
      : file_(file), environments_(environments), manifests_(manifests) {}

  // The object of the chain that is meant here. Of equally near ones, that which is nearest to the
  // preferred file counts, and else the first.
  const HeldObject& Nearest(const HeldChain& chain);
  // Like Nearest, for a lookup by name. It records the object if it belongs to another environment.
  const HeldObject& Get(const HeldChain& chain);
  // Like Nearest, for a list of objects of this kind. Returns null if the list leaves the object
  // out, because it belongs to another cluster.
  const HeldObject* Listed(const HeldChain& chain, std::string_view api_version,
                           std::string_view kind);
  // `file` is borrowed; empty: none.
  void Prefer(std::string_view file) { preferred_ = file; }
  void UseRules(EnvironmentRules rules) { rules_ = rules; }
  // The equally near objects of several files, if they differ, since the last call.
  std::vector<const HeldObject*> TakeRivals() { return std::exchange(rivals_, {}); }

  // A file whose objects a list had though they may belong to another environment; empty: none.
  std::string_view mixed_file() const { return mixed_file_; }
  // Returns the directories and files whose names have made lists leave something out on a guess,
  // since the last call.
  std::set<std::string_view> TakeGuessedPaths();
  // Objects that differ from an earlier one of their name in the same file; each once.
  const std::vector<const HeldObject*>& doubtful() const { return doubtful_; }
  // Returns the Flux variants that lookups have passed over since the last call.
  std::vector<const HeldObject*> TakeUnusedVariants() {
    return std::exchange(unused_variants_, {});
  }
  // Returns the objects that were used since the last call, but lie in the directory of another
  // environment.
  std::vector<const HeldObject*> TakeForeignObjects() { return std::exchange(foreign_, {}); }

 private:
  // Like Nearest, for a LimitRange or ResourceQuota. Returns null if all objects of the chain
  // belong to other clusters.
  const HeldObject* NearestLimit(const HeldChain& chain);
  // Whether a list that is made here has the object: not if it belongs to another environment.
  bool Lists(const HeldObject& held);
  const HeldObject& NearestOf(std::span<const HeldObject* const> candidates);
  FilePlacement PlacementOf(const HeldObject& held);
  void RecordIfForeign(const HeldObject& held);

  std::string_view file_;
  const Environments* environments_;
  const FileNames& manifests_;
  std::map<std::string_view, FilePlacement> placements_;  // by the file of the object
  std::vector<const HeldObject*> unused_variants_;
  std::vector<const HeldObject*> foreign_;
  std::map<std::string_view, Environments::Relation> relations_;  // of files that were asked for
  std::string_view preferred_;
  EnvironmentRules rules_ = EnvironmentRules::kCurrent;
  std::vector<const HeldObject*> rivals_;
  std::string_view mixed_file_;
  std::set<std::string_view> guessed_files_;  // that lists have left out on a guess
  std::vector<const HeldObject*> doubtful_;   // the second of each pair
};

class HeldObjects {
 public:
  // `types` outlives this and is complete before the first look-up. Null: objects are given out as
  // they are written.
  explicit HeldObjects(const schema::TypeTable* types) : types_(types) {}

  // The value is borrowed.
  void Add(HeldChain& chain, const doc::Value& written, const base::SourceSpan& span);
  // As a cluster gives it back (apiserver::AsStored) in this version; made when it is first asked
  // for, because few objects ever are.
  doc::Value Stored(const HeldObject& held, std::string_view api_version) const;

 private:
  const schema::TypeTable* types_;
  mutable std::mutex mutex_;  // of `arena_`
  mutable base::Arena arena_;
  std::string_view last_file_;  // files hold many objects
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HELD_OBJECTS_H_
