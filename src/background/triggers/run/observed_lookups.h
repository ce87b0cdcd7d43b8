#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBSERVED_LOOKUPS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBSERVED_LOOKUPS_H_

// Stands between a generate rule and the cluster during one evaluation. It notes what the rule
// looks up, so that the leader can follow those objects and tell when an answer has changed. It
// also hides the rule's own objects, so that a rule which generates an object "unless it exists"
// goes on wanting that object. Only one thread may use an instance.

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "background/triggers/model/rule_task.h"
#include "provider/providers.h"

namespace portcullis::background {

// What one evaluation has looked up. Reading the trigger's own Namespace counts only as a source.
struct Lookups {
  // Sorted by the question.
  Answers answers = {};
  // The objects and collections of the Kubernetes API that were read.
  std::vector<SourceRef> sources = {};
  // The objects that were asked for by name and do not exist.
  std::vector<ObjectRef> missing = {};
  // The holders of the generated objects that the rule has seen.
  std::set<Owner> holders = {};
  // True if an answer came from elsewhere than `sources`, such as a service or the user's roles.
  bool has_other_sources = false;
  // True if a lookup has failed in another way than with "not found".
  bool has_failed = false;
};

class ObservedLookups final : private provider::KyvernoContext,
                              private provider::Namespaces,
                              private provider::Authorizer {
 public:
  // An object that a lookup has returned. It is valid as long as the evaluation's answer.
  struct Read {
    ResourcePtr resource;
    doc::Value object;
    // It is true for the answer to a GET, and false for an item of a list.
    bool is_by_name = false;
  };

  // All references must outlive this object. `ns` is the namespace of the request. The objects of
  // the `hidden` holders look as if they did not exist.
  ObservedLookups(const Catalog& catalog, const ApiResources& served, const TriggerRule& rule,
                  std::string_view ns, const std::vector<Owner>& hidden)
      : catalog_(catalog), served_(served), rule_(rule), ns_(ns), hidden_(hidden) {}

  // Forgets earlier lookups, and puts this object in the place of the providers that it observes.
  void Intercept(provider::Providers& providers);
  // `now` is the time of the evaluation, in Unix seconds.
  Lookups Result(std::int64_t now) const;
  // It is empty unless the rule may clone.
  const std::vector<Read>& reads() const { return reads_; }

 private:
  using Lookup = provider::Lookup;
  using ResourceName = provider::ResourceName;

  Lookup Find(std::string_view name) const override;

  provider::AuthorizationDecision Authorize(
      const provider::AuthorizationRequest& request) const override;
  void VisitRolesIn(std::string_view request_ns, std::string_view username,
                    std::span<const std::string_view> groups, RoleVisitor visit) const override;

  Lookup GetResource(const ResourceName& resource, std::string_view ns, std::string_view name,
                     base::Arena& arena) const override;
  Lookup ListResources(const ResourceName& resource, std::string_view ns, const doc::Value& labels,
                       base::Arena& arena) const override;
  Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;
  Lookup PostResource(const ResourceName& resource, std::string_view ns, const doc::Value& payload,
                      base::Arena& arena) const override;
  Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
  Lookup GlobalReference(std::string_view name, std::string_view projection,
                         base::Arena& arena) const override;
  Lookup ImageData(std::string_view image, base::Arena& arena) const override;
  Lookup ResourceOfKind(std::string_view group, std::string_view version, std::string_view kind,
                        base::Arena& arena) const override {
    return context_->ResourceOfKind(group, version, kind, arena);
  }
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override {
    return context_->Namespaced(api_version, kind);
  }
  bool AllowsHttpInNamespacedPolicies() const override {
    return context_->AllowsHttpInNamespacedPolicies();
  }

  // Notes a read of the Kubernetes API, and returns its answer without the hidden objects.
  // `selector` is a LabelSelector or null.
  Lookup Observe(const ResourceName& resource, std::string_view ns, std::string_view name,
                 const doc::Value& selector, Lookup answer, base::Arena& arena) const;
  // Notes a read of any other source, and returns its answer without the hidden objects.
  Lookup ObserveOther(const std::string& question, Lookup answer, base::Arena& arena) const;
  // Notes an answer that no watch follows.
  void NoteUnwatched(std::string_view question, std::uint64_t hash) const;
  // Returns the list without its hidden objects. `visit` gets each of the others.
  doc::Value VisibleItems(const doc::Value& list, base::Arena& arena,
                          const std::function<void(const doc::Value&)>& visit) const;
  bool IsVisible(const doc::Value& object) const;

  const Catalog& catalog_;
  const ApiResources& served_;
  const TriggerRule& rule_;
  const std::string_view ns_;
  const std::vector<Owner>& hidden_;
  const provider::KyvernoContext* context_ = nullptr;
  const provider::Namespaces* namespaces_ = nullptr;
  const provider::Authorizer* authorizer_ = nullptr;
  mutable Lookups lookups_;
  mutable std::vector<Read> reads_;
};

// Returns true if one of the answers `now` is new, or differs from the one `before`.
bool HasChangedAnswer(const Answers& before, const Answers& now);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBSERVED_LOOKUPS_H_
