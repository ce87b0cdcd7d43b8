#ifndef PORTCULLIS_CONVERT_RULES_SELECTION_H_
#define PORTCULLIS_CONVERT_RULES_SELECTION_H_

// Translates `match` and `exclude` into the resources that a rule applies to, and a CEL condition
// for the rest. The results must agree with src/policy/kyverno/classic/match.cc.

#include <string>
#include <vector>

#include "convert/language/scope.h"

namespace portcullis::convert {

// An API resource that a rule matches. Each part of its name may be `*`.
struct Resource {
  std::string group, version, kind, plural, subresource;
  const schema::Kind* known = nullptr;
  bool is_controller = false;  // true if the resource is matched for its Pod template
  std::string rule_name;       // the classic rule that matches it, such as autogen-check-image

  // Returns true for an unknown kind. Only its CRD could give the resource's name, so `plural` is
  // `*`.
  bool lacks_crd() const { return known == nullptr && kind != "*"; }
};

struct Selection {
  std::vector<Resource> resources;
  std::vector<std::string> operations;

  bool Has(std::string_view operation) const;
  // Adds the resources and operations of `other`.
  void Add(const Selection& other);
  bool has_controllers() const;
  bool Overlaps(const Selection& other) const;
};

// Returns the resources that one entry of `kinds` names, such as `apps/*/Deployment` or `Pod/exec`.
std::vector<Resource> ResourcesOf(std::string_view kind, Job& job);
// Returns the resources that a `match` block names.
std::vector<Resource> ResourcesOf(const doc::Value& match, Job& job);

// Returns the resource's version, or all served versions if that is `*`.
std::vector<std::string> VersionsOf(const Resource& resource, const schema::TypeTable& types);

// Returns true if a filter of the `match` or `exclude` block lists the operation.
bool NamesOperation(const doc::Value& block, std::string_view operation);
// Returns true if a filter of the `match` or `exclude` block selects by the object's labels or
// annotations.
bool SelectsByMetadata(const doc::Value& block);
// Returns true for `exec` and the other subresources that only get CONNECT requests.
bool IsStreaming(std::string_view subresource);
// Returns the known kinds that `match` names without a group. In a classic policy such a name also
// matches every custom kind of that name. If known custom kinds share the name, a note is added to
// `job`.
std::vector<std::string> KindsWithoutGroup(const doc::Value& match, Job& job);

// Declines the policy if the CRD of a resource is missing. Call it for policies that list or watch
// their resources.
void RequireCrds(const std::vector<Resource>& resources, Job& job);
// Returns CEL that is true for the selected kinds only. It is needed if a kind lacks its CRD,
// because `resourceRules` then match `*`.
Expr IsSelectedKind(const Selection& selection);
// Returns the resources with exactly one version each, which Kyverno needs to list their objects.
Selection ForListing(std::vector<Resource> resources, Job& job);

// Returns the Shape of the objects in requests for these resources.
Shape ShapeOf(const std::vector<Resource>& resources, const schema::TypeTable& types);

// Settings for translating a `match` or `exclude` block, which differ between rules, exceptions and
// cleanup policies.
struct BlockReading {
  Expr object;     // the request's object itself, never its Pod template
  Expr operation;  // if this is null, `operations` in a filter is ignored
  bool has_request = true;
  bool has_requester = true;  // if false, a filter with `subjects` never matches
  bool controllers_are_pods = true;
  // If true, a namespaceSelector is matched against a Namespace object's own labels.
  bool has_own_labels = false;
  // Without `has_own_labels`, this says whether a namespaceSelector always or never matches a
  // Namespace object.
  bool selects_namespaces = false;
  // True if the namespaceSelector is already in matchConstraints.
  bool skips_namespace_selector = false;
  // True for the `match` of a cleanup policy (see model::EmptiedListOf).
  bool emptied_lists_match_nothing = false;
};

// Returns CEL that is true if a request for `selection` matches the block. A block without filters
// matches nothing.
Expr InBlock(const doc::Value& block, const Selection& selection, const BlockReading& reading,
             Job& job);

// Returns the namespaceSelector of `match` if it can move to matchConstraints, and otherwise null.
doc::Value SharedNamespaceSelector(const doc::Value& match, const Selection& selection);

// Returns CEL that is true if the object's namespace matches the filter's `namespaces` and
// `namespaceSelector`.
Expr InNamespaces(const doc::Value& filter, const Selection& selection, const BlockReading& reading,
                  Job& job);

// Returns CEL that is true if the object is cluster-scoped, as a Namespace itself is.
Expr IsClusterScoped(const Selection& selection, const BlockReading& reading, Job& job);

// Returns CEL that is true if `labels` satisfy a selector, whose matchLabels may have wildcards.
Expr MatchesSelector(const doc::Value& selector, const Expr& labels, Job& job);

// Returns the policy's `resourceRules`. They list the versions, because Kyverno's background scans
// skip a rule with `*`. With `keeps_any_version`, `*` stays, so that objects are not converted to
// another version before the policy sees them.
doc::Value ResourceRules(const Selection& selection, Job& job, bool keeps_any_version = false);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_SELECTION_H_
