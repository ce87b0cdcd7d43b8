#include "webhooks/label_protection.h"

#include <cstddef>
#include <map>
#include <utility>

#include "base/join.h"
#include "go/text.h"
#include "schema/names.h"
#include "webhooks/merge_rules.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {
namespace {

// The kinds of each rule, by "[NAMESPACE/]POLICY[/RULE]".
using KindsByRule = std::map<std::string, std::set<std::string>>;

std::string CelStringList(const std::set<std::string>& texts) {
  const auto quoted = [](const std::string& text) { return go::GoJsonString(text); };
  return "[" + base::Join(texts, ", ", quoted) + "]";
}

// The API server's CEL has no `bind`.
std::string WithCelVariable(const std::string& name, const std::string& value,
                            const std::string& condition) {
  return "[" + value + "].exists(" + name + ", " + condition + ")";
}

// The key of the rule that `labels` name, as background::Owner::Of reads them. It is empty if that
// rule is not one for this webhook.
std::string RuleKeyExpression(const std::string& labels, bool namespaced) {
  const auto label = [&labels](const std::string& name) {
    return labels + "[?'generate.kyverno.io/" + name + "'].orValue('')";
  };
  const std::string is_classic = "('generate.kyverno.io/rule-name' in " + labels + ")";
  const std::string ns = label("policy-namespace");
  const std::string key =
      label("policy-name") + " + (" + is_classic + " ? '/' + " + label("rule-name") + " : '')";
  if (!namespaced) return "(" + ns + " == '' ? " + key + " : '')";
  // Kyverno leaves out the namespace of a NamespacedGeneratingPolicy.
  return "(" + ns + " == request.namespace || (" + ns + " == '' && !" + is_classic +
         ") ? request.namespace + '/' + " + key + " : '')";
}

std::string KindsTable(const KindsByRule& kinds) {
  return base::Join(kinds, ", ", [](const auto& entry) {
    return go::GoJsonString(entry.first) + ": " + CelStringList(entry.second);
  });
}

// The kinds of `rule`. Every API server parses this after each change of the configuration, so a
// large table is left to the server, which checks the rule and the kind in any case.
std::string RuleKindsExpression(const KindsByRule& kinds) {
  constexpr std::size_t kLargestTable = 16 << 10;
  const std::string table = KindsTable(kinds);
  return table.size() > kLargestTable ? "['*']" : "{" + table + "}[?rule].orValue([])";
}

// Whether the requester may write the labels of a rule that generates `kinds`.
//
// Besides the policy's editors, a controller may copy the labels from an owner of another of those
// kinds, on which they are protected too. Anybody can write an owner reference, so a controller is
// recognised by its permission in all namespaces. Kubernetes' own controllers copy only from
// Services; they take other labels from templates, which users write.
//
// The cost limit of an expression allows two authorizations.
std::string MayLabelExpression(bool namespaced) {
  const std::string policy =
      std::string("('generate.kyverno.io/rule-name' in now ? authorizer.group('kyverno.io')") +
      (namespaced ? ".resource('policies')" : ".resource('clusterpolicies')") +
      " : authorizer.group('policies.kyverno.io')" +
      (namespaced ? ".resource('namespacedgeneratingpolicies')).namespace(request.namespace)"
                  : ".resource('generatingpolicies'))") +
      ".name(now['generate.kyverno.io/policy-name'])";
  const std::string is_copy =
      "(request.userInfo.username == 'system:kube-controller-manager' || "
      "request.userInfo.username.startsWith('system:serviceaccount:kube-system:') ? "
      "request.kind.kind in ['Endpoints', 'EndpointSlice'] && "
      "kinds.exists(k, k in ['*', 'Service']) : "
      "object.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false) && "
      "o.kind != request.kind.kind && kinds.exists(k, k == '*' || k == o.kind)))";
  return WithCelVariable(
      "policy", policy,
      "(" + is_copy +
          " ? authorizer.group(request.resource.group).resource(request.resource.resource)"
          ".check('create') : policy.check('patch')).allowed() || "
          "policy.check('update').allowed()");
}

std::string ForbiddenLabelsCondition(const LabelProtection& protection, std::string_view account,
                                     const KindsByRule& kinds, bool namespaced) {
  std::set<std::string> users = protection.trusted_users;
  users.emplace(account);
  std::string is_trusted = "request.userInfo.username in " + CelStringList(users);
  for (const std::string& ns : protection.trusted_namespaces) {
    is_trusted += " || request.userInfo.username.startsWith(" +
                  go::GoJsonString("system:serviceaccount:" + ns + ":") + ")";
  }
  // Removing one label can make the others name another rule. clone-source belongs to no rule.
  const std::string is_changed =
      "(rule != " + RuleKeyExpression("old", namespaced) +
      " || now.exists(k, k.startsWith('generate.kyverno.io/') && "
      "k != 'generate.kyverno.io/clone-source' && !(k in old && old[k] == now[k])))";
  std::string out = WithCelVariable(
      "kinds", RuleKindsExpression(kinds),
      "('*' in kinds || request.kind.kind in kinds) && !" + MayLabelExpression(namespaced));
  out = WithCelVariable(
      "rule", RuleKeyExpression("now", namespaced),
      "'generate.kyverno.io/policy-name' in now && rule != '' && " + is_changed + " && " + out);
  out = WithCelVariable(
      "old", "dyn(oldObject == null ? {} : oldObject.metadata.?labels.orValue({}))", out);
  out = WithCelVariable("now", "dyn(object.metadata.?labels.orValue({}))", out);
  return "!(" + is_trusted + ") && " + out;
}

}  // namespace

LabelWebhook PlanLabelWebhook(const LabelProtection& protection, std::string_view account,
                              bool namespaced) {
  constexpr std::size_t kMostResources = 256;
  LabelWebhook out;
  KindsByRule kinds;
  for (const LabelledRule& rule : protection.rules) {
    if (rule.ns.empty() == namespaced || !schema::IsLabelValue(rule.ns) ||
        !schema::IsLabelValue(rule.policy) || !schema::IsLabelValue(rule.rule))
      continue;
    const std::string key =
        (namespaced ? rule.ns + "/" : "") + rule.policy + (rule.is_classic ? "/" + rule.rule : "");
    kinds[key].insert(rule.kinds.begin(), rule.kinds.end());
    if (namespaced) out.namespaces.insert(rule.ns);
    out.rules.insert(out.rules.end(), rule.resources.begin(), rule.resources.end());
  }
  if (out.rules.empty()) return out;
  out.rules = BoundedRules(std::move(out.rules), kMostResources);
  out.condition = ForbiddenLabelsCondition(protection, account, kinds, namespaced);
  out.revision = ShortDigest(KindsTable(kinds), 24);
  return out;
}

}  // namespace portcullis::webhooks
