#ifndef PORTCULLIS_ENGINE_POLICY_SET_H_
#define PORTCULLIS_ENGINE_POLICY_SET_H_

// From (group, resource, subresource, operation) to the policies of a family that may match: the
// cost of a request does not depend on policies that cannot. Immutable, thread-safe.
//
// The compiled policy set: immutable, shared by threads, swapped as a whole (docs/architecture.md).
// A builder takes documents, one by one, and reports each problem; what loads is kept. Who makes
// sets again and again compiles only what has changed (KnownDocuments).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "match/request.h"
#include "policy/common/family.h"

namespace portcullis::engine {

class Index {
 public:
  Index() = default;
  explicit Index(const policy::FamilySet& set);

  // The numbers of the policies that may match, ascending. Appends to `out`.
  void Find(const match::AdmissionRequest& request, base::ArenaVector<std::uint32_t>& out) const;
  const policy::IndexEntry& entry(std::uint32_t policy) const { return entries_[policy]; }

 private:
  struct Posting {
    std::uint32_t policy;
    std::uint8_t operations;
  };
  // Finds a key by its text, without making a string of it.
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  // By "resource/subresource".
  std::unordered_map<std::string, std::vector<Posting>, Hash, std::equal_to<>> by_resource_;
  // By the kind of the object.
  std::unordered_map<std::string, std::vector<Posting>, Hash, std::equal_to<>> by_kind_;
  std::vector<Posting> any_;  // wildcards, and policies that match equivalent resources
  std::vector<policy::IndexEntry> entries_;
};

// A document as a family has loaded it, with all that it needs. Immutable, shared by sets.
struct SetDocument {
  base::Arena arena;
  doc::Value value;  // as it was given
  policy::LoadMode mode = policy::LoadMode::kStrict;
  std::uint64_t types_state = 0;
  policy::LoadReport report;
  std::shared_ptr<const policy::LoadedDocument> loaded;  // null: it is no part of any set
};

// Knows what living sets are made of, so that the next one compiles only what has changed: a
// document is taken over when it is the same, is read in the same way, and meets the same kinds.
//
//   engine::KnownDocuments known;               // for as long as sets are made again and again
//   engine::PolicySetBuilder builder(&known);
//
// It keeps nothing alive. One thread.
class KnownDocuments {
 public:
  // How many documents were compiled since the beginning.
  std::size_t compiled() const { return compiled_; }

 private:
  friend class PolicySetBuilder;
  std::shared_ptr<const SetDocument> Find(const policy::SourceDocument& document,
                                          policy::LoadMode mode);
  void Add(const std::shared_ptr<const SetDocument>& document);
  void ForgetOld();  // what no set has any more

  std::unordered_map<std::string, std::vector<std::weak_ptr<const SetDocument>>> documents_;
  std::size_t compiled_ = 0;
};

// The order of mutations in a cluster. Within a stage, policies run by namespace and name.
enum class MutationStage : std::uint8_t {
  kNative,
  kPinning,  // ImageValidatingPolicies add digests
  kClusterWide,
  kRules,  // classic policies
  kNamespaced,
  kWebhooks,  // of other vendors
};
MutationStage StageOf(const policy::PolicyInfo& policy);

class PolicySet {
 public:
  struct Member {
    std::unique_ptr<const policy::FamilySet> set;
    Index index;
  };

  // The policies `first` to `last` of a family, which have one stage.
  struct Turn {
    MutationStage stage = MutationStage::kNative;
    std::size_t family = 0;
    std::uint32_t first = 0, last = 0;
  };

  std::span<const Member> families() const { return families_; }
  // By stage; or by family, as Kyverno's CLI has them.
  std::span<const Turn> mutation_turns(bool by_stage) const {
    return by_stage ? turns_by_stage_ : turns_by_family_;
  }
  std::size_t policy_count() const;
  // Notes of all families, to be shown as warnings.
  base::ErrorList notes() const;

 private:
  friend class PolicySetBuilder;
  std::vector<std::shared_ptr<const SetDocument>> documents_;
  std::vector<Member> families_;
  std::vector<Turn> turns_by_stage_, turns_by_family_;
};

class PolicySetBuilder {
 public:
  // `known` is borrowed; null: everything is compiled.
  explicit PolicySetBuilder(KnownDocuments* known = nullptr);
  ~PolicySetBuilder();

  // A family beside those that every set has. Its sets come last in each phase.
  void AddFamily(std::unique_ptr<policy::FamilyLoader> loader) {
    loaders_.push_back(std::move(loader));
  }

  // True when some family reads documents of this kind.
  bool Handles(std::string_view api_version, std::string_view kind) const;

  // Loads one document; copies what it needs. Requires Handles().
  policy::LoadReport Add(const policy::SourceDocument& document, policy::LoadMode mode);

  // `unbound_deny`: policies without a binding are evaluated as if bound with [Deny].
  std::shared_ptr<const PolicySet> Build(bool unbound_deny);

 private:
  KnownDocuments* known_;
  std::shared_ptr<PolicySet> set_;
  std::vector<std::unique_ptr<policy::FamilyLoader>> loaders_;
};

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_POLICY_SET_H_
