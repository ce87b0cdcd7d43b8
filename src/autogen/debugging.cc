#include "autogen/debugging.h"

#include <algorithm>
#include <span>

#include "autogen/debug_container_reads.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "match/request.h"
#include "model/cel_spec.h"

namespace portcullis::autogen {
namespace {

// Returns true if the resource rule matches updates of some Pods, or of that subresource of them.
bool MatchesPodUpdates(const doc::Value& written, std::string_view subresource) {
  const match::Rule rule = match::Rule::FromValue(written);
  match::AdmissionRequest request;
  request.operation = match::Operation::kUpdate;
  request.resource = {"", "v1", "pods"};
  request.sub_resource = subresource;
  request.ns = "default";
  return rule.MatchesResource(request, request.resource);
}

bool AnyMatchesPodUpdates(std::span<const doc::Value> rules, std::string_view subresource) {
  return std::ranges::any_of(
      rules, [&](const doc::Value& rule) { return MatchesPodUpdates(rule, subresource); });
}

}  // namespace

std::optional<doc::Value> ConstraintsWithDebugging(std::string_view kind, const doc::Value& spec,
                                                   base::Arena& arena) {
  doc::Value constraints = model::CelSpec(spec).constraints().written();
  const std::span<const doc::Value> matching = model::Constraints(constraints).rules();
  if (!kind.ends_with("ValidatingPolicy") || !AnyMatchesPodUpdates(matching, "") ||
      AnyMatchesPodUpdates(matching, kDebugSubresource))
    return std::nullopt;
  if (const DebugContainerReads found = FindDebugContainerReads(spec);
      !found.reads || found.demands_forbidden_field)
    return std::nullopt;
  // Each rule is extended, because a new rule would keep match conditions out of the webhook.
  for (const std::string_view list : {"resourceRules", "excludeResourceRules"}) {
    doc::ListBuilder rules(doc::Value::List(doc::Items(constraints, list)));
    for (doc::Value& rule : rules.items()) {
      if (!MatchesPodUpdates(rule, "") || MatchesPodUpdates(rule, kDebugSubresource)) continue;
      doc::ListBuilder resources(doc::FieldAt(rule, "resources"));
      resources.Add(doc::Value::String("pods/ephemeralcontainers"));
      rule = doc::WithEntry(arena, rule, "resources", resources.Build(arena));
    }
    if (rules.size() != 0)
      constraints = doc::WithEntry(arena, constraints, list, rules.Build(arena));
  }
  return constraints;
}

}  // namespace portcullis::autogen
