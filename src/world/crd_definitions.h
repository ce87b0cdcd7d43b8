#ifndef PORTCULLIS_WORLD_CRD_DEFINITIONS_H_
#define PORTCULLIS_WORLD_CRD_DEFINITIONS_H_

// The CRDs among the objects under test. A repository may hold several definitions of one kind, for
// different environments or releases, and patches of them. The first complete one defines the kind
// in the snapshot; an object is checked against the one nearest to its file
// (docs/reference/checking-files.md).
//
// Filled by one thread. After Finish, reading is thread-safe.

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
  // Returns whether the CRD became the one that `types` holds for its name.
  bool Add(const input::Document& crd, schema::TypeTable& types);
  // Why those CRDs are unusable whose name has no usable one.
  base::ErrorList Errors() const;
  // Call it once, when the snapshot is complete.
  void Finish(const engine::Snapshot& snapshot);

  struct Choice {
    const engine::Snapshot* snapshot = nullptr;  // null: the common one
    const base::SourceSpan* place = nullptr;     // null: no CRD among the manifests has the kind
    std::vector<std::string_view> rivals = {};   // files of equally near CRDs, if those differ
  };
  // The definition nearest to the object; of equally near ones, that nearest to the file
  // `preferred`, which may be empty.
  Choice Choose(const input::Document& object, std::string_view preferred) const;
  bool has_variants() const { return has_variants_; }
  // Why this CRD is unusable; empty if it is not.
  base::ErrorList ErrorsOf(const input::Document& crd) const;
  // Whether the document is a fragment of a CRD that is complete elsewhere.
  bool IsPatch(const input::Document& document) const;

 private:
  // Definitions that validate alike.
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
