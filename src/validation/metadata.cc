// Validates an object's metadata (name, labels, annotations, owner references and finalizers) and
// label selectors, with the API server's error messages.

#include "validation/metadata.h"

#include "base/text.h"
#include "go/text.h"
#include "match/match_resources.h"
#include "schema/names.h"

namespace portcullis::validation {
namespace {

// Checks `ownerReferences`: each needs its identifying fields, and at most one may be the
// controller.
void Owners(const Node& owners) {
  std::string controller;
  absl::flat_hash_set<std::string> seen;
  // The API server drops duplicate owner references before it validates, except in embedded
  // resources.
  const bool drops_repeats = owners.Count() > 1 && owners.FieldPath() == "metadata.ownerReferences";
  for (const Node& owner : owners.Each()) {
    if (drops_repeats && !seen.insert(owner.Shown()).second) continue;
    for (const std::string_view field : {"apiVersion", "kind", "name", "uid"}) {
      if (owner[field].IsEmpty()) owner[field].Required();
    }
    const Node version = owner["apiVersion"];
    if (version.Text().ends_with('/') || base::CountByte(version.Text(), '/') > 1)
      version.Invalid("must be <group>/<version> or <version>");
    if (version == "v1" && owner["kind"] == "Event")
      owner.Invalid("/v1, Kind=Event is disallowed from being an owner");
    if (!owner["controller"].IsTrue()) continue;
    const std::string name = Cat(owner["kind"].Text(), "/", owner["name"].Text());
    if (controller.empty()) {
      controller = name;
    } else {
      owners.Invalid(Cat(
          "Only one reference can have Controller set to true. Found \"true\" in references for ",
          controller, " and ", name));
    }
  }
}

// Checks a generateName with `name_rule`. Unlike a name, it may end in a dash. Errors quote the
// value as the user wrote it.
void NamePrefix(const Node& prefix, Check name_rule) {
  // "." and ".." are valid as prefixes, because the API server appends a suffix.
  if (name_rule == PathSegment && (prefix == "." || prefix == "..")) return;
  Context probe({}, {}, prefix.context().arena);
  name_rule(Node(probe).With(schema::MaskTrailingDash(prefix.Text())));
  if (!probe.errors.empty()) name_rule(prefix);
}

}  // namespace

void Metadata(const Node& metadata, Check name_rule, Check prefix_rule) {
  if (const Node prefix = metadata["generateName"]) {
    NamePrefix(prefix, prefix_rule);
    if (metadata.Old()) NamePrefix(prefix, PathSegment);
  }
  if (const Node name = metadata["name"]) name_rule(name);
  if (const Node ns = metadata["namespace"]) DnsLabel(ns);
  NonNegative(metadata["generation"]);
  Labels(metadata["labels"]);
  Annotations(metadata["annotations"]);
  Owners(metadata["ownerReferences"]);
  const Node finalizers = metadata["finalizers"];
  for (const Node& finalizer : finalizers.Each()) QualifiedName(finalizer.Unnamed());
  if (finalizers.Contains("orphan") && finalizers.Contains("foregroundDeletion"))
    finalizers.Invalid("finalizer orphan and foregroundDeletion cannot be both set");
}

void Labels(const Node& labels) {
  for (const Node& label : labels.Each()) {
    if (!schema::IsQualifiedName(label.name())) QualifiedName(label.Unnamed().With(label.name()));
    if (!schema::IsLabelValue(label.Text())) LabelValue(label.Unnamed());
  }
}

std::size_t TotalSize(const Node& map) {
  std::size_t size = 0;
  for (const Node& entry : map.Each()) size += entry.name().size() + entry.Text().size();
  return size;
}

void Annotations(const Node& annotations) {
  constexpr std::size_t kLimit = 262'144;
  for (const Node& entry : annotations.Each()) {
    if (schema::IsQualifiedName(entry.name())) continue;
    entry.Unnamed()
        .With(entry.name())
        .InvalidFor(schema::ValidateQualifiedName(go::ToLower(entry.name())));
  }
  if (TotalSize(annotations) > kLimit) annotations.TooLong(kLimit);
}

void FinalizerDomain(const Node& finalizer) {
  if (finalizer.Text().contains("/") ||
      IsOneOf(finalizer.Text(), "kubernetes orphan foregroundDeletion"))
    return;
  finalizer.Invalid("name is neither a standard finalizer name nor is it fully qualified");
}

void SelectorRequirement(const Node& requirement) {
  const Node op = requirement["operator"];
  const Node values = requirement["values"];
  if (op == "In" || op == "NotIn") {
    if (values.IsEmpty()) values.Required("must be specified when `operator` is 'In' or 'NotIn'");
  } else if (op != "Exists" && op != "DoesNotExist") {
    op.Invalid("not a valid selector operator");
  } else if (!values.IsEmpty()) {
    values.Forbidden("may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
  }
  QualifiedName(requirement["key"]);
}

void Selector(const Node& selector) {
  Labels(selector["matchLabels"]);
  for (const Node& requirement : selector["matchExpressions"].Each()) {
    SelectorRequirement(requirement);
    for (const Node& value : requirement["values"].Each()) LabelValue(value);
  }
}

bool Selects(const Node& selector, const Node& labels) {
  return selector.value().is_map() &&
         match::LabelSelector::Compile(selector.value()).Matches(labels.value());
}

}  // namespace portcullis::validation
