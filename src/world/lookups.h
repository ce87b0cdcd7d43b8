#ifndef PORTCULLIS_WORLD_LOOKUPS_H_
#define PORTCULLIS_WORLD_LOOKUPS_H_

// Providers that answer from documents given beforehand: Namespaces and parameter objects of a run
// without a cluster. Fill them, then share them const: reading is thread-safe. Documents are
// borrowed.
//
// Each can be looked at from a file, which decides where several objects have one name
// (held_objects.h): `DocumentParams from_here(params, &viewpoint)` answers with the objects of
// `params`, which outlives it. Such a view belongs to the thread of its viewpoint.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "doc/value.h"
#include "provider/providers.h"
#include "schema/schema.h"
#include "world/held_objects.h"

namespace portcullis::world {

// Where an object of a namespaced kind stands that names no namespace. Like the target version it
// holds for the whole process: set it before other threads start. An empty name restores `default`.
std::string_view DefaultNamespace();
void SetDefaultNamespace(std::string name);

// Namespace objects.
class DocumentNamespaces final : public provider::Namespaces {
 public:
  // `complete`: what was not added does not exist. Otherwise nothing is known about it.
  explicit DocumentNamespaces(bool complete)
      : complete_(complete), held_(&schema::TypeTable::Builtin()) {}
  DocumentNamespaces(const DocumentNamespaces& data, Viewpoint* from)
      : data_(&data), from_(from), complete_(data.complete_), held_(nullptr) {}
  DocumentNamespaces(const DocumentNamespaces&) = delete;
  DocumentNamespaces& operator=(const DocumentNamespaces&) = delete;

  // One that stands in no file (an empty span) replaces those of its name; others are more of them.
  // `arena` lives as long as this.
  void Add(const doc::Value& object, const base::SourceSpan& span, base::Arena& arena);
  // The Namespace as a cluster holds it (apiserver::AsStored).
  provider::Lookup Find(std::string_view name) const override;

 private:
  const DocumentNamespaces* data_ = this;
  Viewpoint* from_ = nullptr;
  bool complete_;
  HeldObjects held_;
  std::map<std::string, HeldChain, std::less<>> objects_;
};

// Objects of any kind, for params.
class DocumentParams final : public provider::Params {
 public:
  // With `infer_kinds` the objects themselves tell that a kind exists and how it is scoped, for
  // runs without the CustomResourceDefinition. `types` outlives this, and is complete before the
  // first look-up: objects are given as a cluster stores them (apiserver::AsStored), in the version
  // that is asked for. Without `types` they are given as they were added.
  explicit DocumentParams(bool infer_kinds, const schema::TypeTable* types = nullptr)
      : infer_kinds_(infer_kinds), held_(types) {}
  DocumentParams(const DocumentParams& data, Viewpoint* from)
      : data_(&data), from_(from), infer_kinds_(data.infer_kinds_), held_(nullptr) {}
  DocumentParams(const DocumentParams&) = delete;
  DocumentParams& operator=(const DocumentParams&) = delete;

  // An object without a namespace is found under none (a cluster-scoped kind is asked for so) and
  // in `default`. With `infer_kinds` lists keep the order in which objects were added. One that
  // stands in no file (an empty span) replaces those of its name; others are more of them.
  void Add(const doc::Value& object, const base::SourceSpan& span);
  provider::Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                        std::string_view name) const override;
  std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                               std::string_view ns) const override;
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override;
  bool ShowsLists() const override { return infer_kinds_; }

 private:
  using Key = std::tuple<std::string, std::string>;  // group, kind: versions share their objects
  static Key KeyOf(std::string_view api_version, std::string_view kind);

  struct Entry {
    HeldChain objects;
    std::size_t number = 0;  // in the order of Add
  };
  using Entries = std::map<std::pair<std::string, std::string>, Entry>;  // by namespace and name
  const Entries* Find(std::string_view api_version, std::string_view kind) const;
  doc::Value Stored(const Entry& entry, std::string_view api_version) const;

  const DocumentParams* data_ = this;
  Viewpoint* from_ = nullptr;
  bool infer_kinds_;
  HeldObjects held_;
  std::map<Key, Entries> objects_;
  std::size_t count_ = 0;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_LOOKUPS_H_
