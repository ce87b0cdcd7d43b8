// The API server's validation rules for FlowSchemas and PriorityLevelConfigurations. Most functions
// are named after what they check, and the rule table below (see rules.h) applies them to fields.

#include <cmath>

#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

bool IsExempt(const Node& node) { return node.Root()["metadata"]["name"] == "exempt"; }

void Precedence(const Node& precedence) {
  if (precedence.Int() <= 0) precedence.Invalid("must be a positive value");
  if (precedence.Int() > 10'000) precedence.Invalid("must not be greater than 10000");
  if (precedence.Int() == 1 && !IsExempt(precedence))
    precedence.Invalid("only the schema named 'exempt' may have matchingPrecedence 1");
}

void FlowSubject(const Node& subject) {
  static constexpr std::pair<std::string_view, std::string_view> kMembers[] = {
      {"ServiceAccount", "serviceAccount"}, {"User", "user"}, {"Group", "group"}};
  const Node kind = subject["kind"];
  if (!IsOneOf(kind.Text(), "Group ServiceAccount User"))
    return kind.NotSupported("Group ServiceAccount User");
  for (const auto& [name, field] : kMembers) {
    const Node member = subject[field];
    if (kind == name && !member)
      member.Required(Cat(field, " is required when subject kind is '", name, "'"));
    if (kind != name && member)
      member.Forbidden(Cat(field, " is forbidden when subject kind is not '", name, "'"));
  }
}

void AccountOrAll(const Node& name) {
  if (name != "*") Subdomain(name);
}

// Returns true if the list contains `*`. Reports an error if it also has other entries.
bool IsWildcard(const Node& list, std::string_view what) {
  if (!list.Contains("*")) return false;
  if (list.Count() > 1) list.Invalid(Cat("if '*' is present, must not specify other ", what));
  return true;
}

void FlowVerbs(const Node& verbs) {
  constexpr std::string_view kVerbs =
      "create delete deletecollection get list patch proxy update watch";
  if (IsWildcard(verbs, "verbs")) return;
  for (const Node& verb : verbs.Each()) {
    if (!IsOneOf(verb.Text(), kVerbs)) return verbs.NotSupported(kVerbs);
  }
}

void FlowUrl(const Node& url) {
  const std::string_view path = url.Text();
  if (path.empty()) return url.Invalid("must not be empty");
  if (!path.starts_with('/')) return url.Invalid("must start with slash");
  if (path.contains(" ")) return url.Invalid("must not contain white-space");
  if (path.contains("//")) return url.Invalid("must not contain double slash");
  if (path.substr(0, path.size() - (path.ends_with("/*") ? 1 : 0)).contains("*"))
    url.Invalid("wildcard can only do suffix matching");
}

void FlowUrls(const Node& urls) {
  if (IsWildcard(urls, "non-resource URLs")) return;
  for (const Node& url : urls.Each()) FlowUrl(url);
}

void FlowResources(const Node& rule) {
  IsWildcard(rule["apiGroups"], "api groups");
  IsWildcard(rule["resources"], "resources");
  const Node namespaces = rule["namespaces"];
  if (namespaces.IsEmpty() && !rule["clusterScope"].IsTrue())
    namespaces.Required(
        "resource rules that are not cluster scoped must supply at least one namespace");
  if (IsWildcard(namespaces, "namespaces")) return;
  for (const Node& name : namespaces.Each()) {
    for (const std::string& message : schema::ValidateDns1123Label(name.Text()))
      name.Invalid("each member of this list must be '*' or a DNS-1123 label; " + message);
  }
}

void FlowRules(const Node& rules) {
  if (rules.CountSet("resourceRules nonResourceRules") == 0)
    rules.Required("at least one of resourceRules and nonResourceRules has to be non-empty");
}

// Checks that `field` is set if and only if the node's `type` field equals the argument `type`.
void OnlyWithType(const Node& node, std::string_view field, std::string_view type) {
  if (node["type"] != type) return ForbidFields(node, field, {});
  if (!node[field]) node[field].Required();
}

void PriorityLevel(const Node& spec) {
  const Node type = spec["type"];
  if (IsExempt(spec) != (type == "Exempt"))
    type.Invalid("must be 'Exempt' if and only if `name` is 'exempt'");
  OnlyWithType(spec, "limited", "Limited");
  if (type != "Exempt") ForbidFields(spec, "exempt", {});
}

void LimitResponse(const Node& response) { OnlyWithType(response, "queuing", "Queue"); }

void Queuing(const Node& queuing) {
  for (const std::string_view field : {"queueLengthLimit", "queues", "handSize"}) {
    if (queuing[field].Int() <= 0) queuing[field].Invalid("must be positive");
  }
  const std::int64_t queues = queuing["queues"].Int();
  if (queues > 10'000'000) queuing["queues"].Invalid("must not be greater than 10000000");
  const Node hand = queuing["handSize"];
  if (hand.Int() <= 0) return;
  if (hand.Int() > queues)
    return hand.Invalid(Cat("should not be greater than queues (", queues, ")"));
  if (std::ceil(std::log2(static_cast<double>(queues)) * static_cast<double>(hand.Int())) > 60)
    hand.Invalid(Cat("required entropy bits of deckSize ", queues, " and handSize ", hand.Int(),
                     " should not be greater than 60"));
}

void Shares(const Node& shares) {
  if (shares.Int() < 0) shares.Invalid("must be a non-negative integer");
}

void BorrowingLimit(const Node& percent) {
  if (percent.Int() < 0) percent.Invalid("if specified, must be a non-negative integer");
}

constexpr std::string_view kPriorityLevels =
    "LimitedPriorityLevelConfiguration ExemptPriorityLevelConfiguration";

constexpr Rule kFlowControlRows[] = {
    {"FlowSchemaSpec", "matchingPrecedence", kAlways, Precedence},
    {"FlowDistinguisherMethod", "type", kAlways, "ByNamespace ByUser"},
    {"PriorityLevelConfigurationReference", "name", kRequired, Subdomain,
     "must reference a priority level"},
    {"PolicyRulesWithSubjects", "subjects", kRequired, Check{},
     "subjects must contain at least one value"},
    {"PolicyRulesWithSubjects", FlowRules},
    {"Subject", FlowSubject},
    {"UserSubject GroupSubject", "name", kRequired},
    {"ServiceAccountSubject", "name", kRequired, AccountOrAll},
    {"ServiceAccountSubject", "namespace", kRequired, DnsLabel,
     "must specify namespace for service account"},
    {"ResourcePolicyRule NonResourcePolicyRule", "verbs", kRequired, FlowVerbs,
     "verbs must contain at least one value"},
    {"NonResourcePolicyRule", "nonResourceURLs", kRequired, FlowUrls,
     "nonResourceURLs must contain at least one value"},
    {"ResourcePolicyRule", "apiGroups", kRequired, Check{},
     "resource rules must supply at least one api group"},
    {"ResourcePolicyRule", "resources", kRequired, Check{},
     "resource rules must supply at least one resource"},
    {"ResourcePolicyRule", FlowResources},
    {"PriorityLevelConfigurationSpec", "type", kRequired, "Exempt Limited"},
    {"PriorityLevelConfigurationSpec", PriorityLevel},
    {kPriorityLevels, "nominalConcurrencyShares", kIfSet, Shares},
    {kPriorityLevels, "lendablePercent", kIfSet, Between<0, 100>},
    {"LimitedPriorityLevelConfiguration", "borrowingLimitPercent", kIfSet, BorrowingLimit},
    {"LimitResponse", "type", kRequired, "Queue Reject"},
    {"LimitResponse", LimitResponse},
    {"QueuingConfiguration", Queuing},
};

}  // namespace

constinit const RuleTable kFlowControlRules{"flowcontrol.v1", kFlowControlRows};

}  // namespace portcullis::validation
