#ifndef PORTCULLIS_ENGINE_POLICY_SET_H_
#define PORTCULLIS_ENGINE_POLICY_SET_H_

// From (group, resource, subresource, operation) to the policies of a family that may match: the
// cost of a request does not depend on policies that cannot. Immutable, thread-safe.
//
// The compiled policy set: immutable, shared by threads, swapped as a whole (docs/architecture.md).
// A builder takes documents, one by one, and reports each problem; what loads is kept. Who makes
// sets again and again compiles only what has changed (KnownDocuments).

#include <any>
#include <cstddef>
#include <cstdint>
#include <forward_list>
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

  // The numbers of the policies that may match, ascending. Appends to `out`. With
  // `skips_other_namespaces`, it leaves out the namespaced policies of other namespaces.
  void Find(const match::AdmissionRequest& request, base::ArenaVector<std::uint32_t>& out,
            bool skips_other_namespaces = false) const;
  const policy::IndexEntry& entry(std::uint32_t policy) const {
    return entries_[entry_of_[policy]];
  }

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
  std::vector<policy::IndexEntry> entries_;  // without repetitions
  std::vector<std::size_t> entry_of_;        // of each policy
  // The first and last policy of each namespace; "" stands for the cluster-wide ones.
  std::unordered_map<std::string, std::pair<std::uint32_t, std::uint32_t>, Hash, std::equal_to<>>
      by_namespace_;
};

// A document as a family has loaded it, with all that it needs. Immutable, shared by sets.
struct SetDocument {
  base::Arena arena;
  doc::Value value;  // as it was given
  policy::LoadMode mode = policy::LoadMode::kStrict;
  std::uint64_t types_state = 0;
  policy::LoadReport report;
  std::shared_ptr<const policy::LoadedDocument> loaded;  // null: it is no part of any set

  // What `derive` returns, computed once for all sets that have this document. The type T names the
  // result, so each caller declares a struct of its own. It may depend on the document and on the
  // known kinds. If it depends on anything else, `state` must change with that.
  //
  // Only for the thread that builds the sets.
  template <typename T, typename Derive>
  const T& Derived(const Derive& derive, std::uint64_t state = 0) const {
    for (auto& [known_state, result] : derived_) {
      T* known = std::any_cast<T>(&result);
      if (known == nullptr) continue;
      if (std::exchange(known_state, state) != state) *known = derive();
      return *known;
    }
    return *std::any_cast<T>(&derived_.emplace_front(state, T(derive())).second);
  }

 private:
  mutable std::forward_list<std::pair<std::uint64_t, std::any>> derived_;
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
  // What the last call of Add has loaded, or found among the known documents.
  std::shared_ptr<const SetDocument> last_added() const { return set_->documents_.back(); }

  // `unbound_deny`: policies without a binding are evaluated as if bound with [Deny].
  std::shared_ptr<const PolicySet> Build(bool unbound_deny);

 private:
  KnownDocuments* known_;
  std::shared_ptr<PolicySet> set_;
  std::vector<std::unique_ptr<policy::FamilyLoader>> loaders_;
};

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_POLICY_SET_H_
