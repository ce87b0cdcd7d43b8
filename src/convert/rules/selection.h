#ifndef PORTCULLIS_CONVERT_RULES_SELECTION_H_
#define PORTCULLIS_CONVERT_RULES_SELECTION_H_

// `match` and `exclude`: the resources that a rule is about, and the rest as a condition. It
// mirrors src/policy/kyverno/classic/match.cc.

#include <string>
#include <vector>

#include "convert/language/scope.h"

namespace portcullis::convert {

// Each part may be `*`.
struct Resource {
  std::string group, version, kind, plural, subresource;
  const schema::Kind* known = nullptr;
  bool is_controller = false;  // matched for its Pod template
  std::string rule_name;       // of the classic rule for it, such as autogen-check-image

  // Only its CRD could tell the name of its resource, so `plural` is `*`.
  bool lacks_crd() const { return known == nullptr && kind != "*"; }
};

struct Selection {
  std::vector<Resource> resources;
  std::vector<std::string> operations;

  bool Has(std::string_view operation) const;
  // Also selects what `other` does.
  void Add(const Selection& other);
  bool has_controllers() const;
  bool Overlaps(const Selection& other) const;
};

// The resources that `kinds` such as `apps/*/Deployment` or `Pod/exec` name.
std::vector<Resource> ResourcesOf(std::string_view kind, Job& job);
// Those of a `match` block.
std::vector<Resource> ResourcesOf(const doc::Value& match, Job& job);

// Its version, or for `*` all that are served.
std::vector<std::string> VersionsOf(const Resource& resource, const schema::TypeTable& types);

// Whether a filter of the block lists the operation.
bool NamesOperation(const doc::Value& block, std::string_view operation);
// Whether a filter of the block selects by the object's labels or annotations.
bool SelectsByMetadata(const doc::Value& block);
// `exec` and the other subresources that are only connected to.
bool IsStreaming(std::string_view subresource);
// The known kinds that `match` names without a group. In a classic policy such a name also means
// every custom kind that has it. Those that are known are noted in `job`.
std::vector<std::string> KindsWithoutGroup(const doc::Value& match, Job& job);

// Declines those that lack a CRD, for a policy that lists or watches its resources.
void RequireCrds(const std::vector<Resource>& resources, Job& job);
// Leaves out the other kinds that `*` selects for a resource that lacks its CRD.
Expr IsSelectedKind(const Selection& selection);
// Those of `kinds` or `targets` as Kyverno must have them to list objects: each in one version.
Selection ForListing(std::vector<Resource> resources, Job& job);

// The schemas of the objects in requests for them.
Shape ShapeOf(const std::vector<Resource>& resources, const schema::TypeTable& types);

// How a block is read, which differs between rules, exceptions and cleanup policies.
struct BlockReading {
  Expr object;     // never the Pod template
  Expr operation;  // null: `operations` does not count
  bool has_request = true;
  bool has_requester = true;  // else a filter about users holds for nobody
  bool controllers_are_pods = true;
  bool has_own_labels = false;      // a Namespace is selected by its own labels, and else never
  bool selects_namespaces = false;  // a Namespace is always selected
  bool skips_namespace_selector = false;  // matchConstraints has it
};

// Whether one of the selected requests is in the block. False if it has no filters.
Expr InBlock(const doc::Value& block, const Selection& selection, const BlockReading& reading,
             Job& job);

// The namespaceSelector of `match`, if matchConstraints can take it over; else null.
doc::Value SharedNamespaceSelector(const doc::Value& match, const Selection& selection);

// Whether a namespace's labels, or its name, are selected.
Expr InNamespaces(const doc::Value& filter, const Selection& selection, const BlockReading& reading,
                  Job& job);

// Whether the object is in no namespace. That holds for a Namespace too.
Expr IsClusterScoped(const Selection& selection, const BlockReading& reading, Job& job);

// Whether `labels` satisfy a selector whose matchLabels may have wildcards.
Expr MatchesSelector(const doc::Value& selector, const Expr& labels, Job& job);

// `resourceRules`. They name the versions, because Kyverno's background scans skip a rule with `*`.
// With `keeps_any_version` they do not, for an object of another version would arrive converted.
doc::Value ResourceRules(const Selection& selection, Job& job, bool keeps_any_version = false);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_SELECTION_H_
