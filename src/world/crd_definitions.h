#ifndef PORTCULLIS_WORLD_CRD_DEFINITIONS_H_
#define PORTCULLIS_WORLD_CRD_DEFINITIONS_H_

// Holds the CRDs among the objects under test. A repository may have several definitions of one
// kind, for different environments or releases, and also patches of them. The first complete
// definition goes into the snapshot, but each object is checked against the definition nearest to
// its file (docs/reference/checking-files.md).
//
// Fill it on one thread. After Finish, reading is thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "schema/schema.h"

namespace portcullis::world {

bool HaveSameSpec(const input::Document& a, const input::Document& b);

class CrdDefinitions {
 public:
  // Records the CRD. Returns true if it is the first usable CRD of its name, in which case it is
  // added to `types`.
  bool Add(const input::Document& crd, schema::TypeTable& types);
  // Returns the errors of the unusable CRDs, except where another CRD of the same name is usable.
  base::ErrorList Errors() const;
  // Call it once, when the snapshot is complete.
  void Finish(const engine::Snapshot& snapshot);

  struct Choice {
    const engine::Snapshot* snapshot = nullptr;  // null if the common snapshot applies
    // The CRD's location. It is null if no CRD among the manifests defines the kind.
    const base::SourceSpan* place = nullptr;
    std::vector<std::string_view> rivals = {};  // the files of all nearest CRDs, if they differ
  };
  // Returns the definition nearest to the object's file. Among equally near definitions, it picks
  // the nearest to the file `preferred`, which may be empty.
  Choice Choose(const input::Document& object, std::string_view preferred) const;
  bool has_variants() const { return has_variants_; }
  // Returns why this CRD is unusable, or an empty list if it is usable.
  base::ErrorList ErrorsOf(const input::Document& crd) const;
  // Returns true if the document is a fragment of a CRD that is complete elsewhere.
  bool IsPatch(const input::Document& document) const;

 private:
  // A group of definitions of one CRD that validate objects in the same way.
  struct Variant {
    std::uint64_t hash = 0;
    std::vector<base::SourceSpan> places;
    doc::Value crd = {};  // a copy; null for the first variant
    std::unique_ptr<engine::Snapshot> snapshot = {};
  };

  base::Arena arena_;
  std::map<std::string, std::vector<Variant>, std::less<>> variants_;  // by name
  std::map<std::string, std::string> names_;                           // by GROUP/KIND
  bool has_variants_ = false;
  std::map<std::pair<std::string, std::string>, base::ErrorList> unusable_;  // by name and file
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_CRD_DEFINITIONS_H_
