#include "controllers/permissions.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/join.h"
#include "controllers/native/translate.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "go/text.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::controllers {
namespace {

using doc::BoolAt;
using doc::Value;
using policy::kyverno::IsEnabled;

bool IsLiteralName(std::string_view text) {
  return text.find_first_of("{$*?") == std::string_view::npos;
}

class RequirementCollector {
 public:
  RequirementCollector(const Value& policy, const Selection& enabled,
                       const schema::TypeTable& types)
      : policy_(policy),
        spec_(policy::kyverno::SpecOf(policy)),
        ns_(doc::MapAt(policy, "metadata").StringAt("namespace")),
        enabled_(enabled),
        types_(types) {}

  PolicyRequirements Run() && {
    const policy::PolicyKind* kind = policy::FindPolicyKind(policy_.StringAt("kind"));
    if (policy_.StringAt("kind").ends_with("CleanupPolicy")) {
      AddCleanup();
    } else if (kind != nullptr && kind->family == policy::Family::kKyvernoCel) {
      AddCelPolicy(kind->verb);
    }
    const auto rules = doc::Items(spec_, "rules");
    for (std::size_t i = 0; i < rules.size(); ++i)
      AddRule(rules[i], policy::Index("spec.rules", i));
    if (AsksForNativePolicy(policy_) && !Needs(enabled_.native_policies, "native-policies"))
      out_.warnings.push_back(LeftInForce(policy_));
    return std::move(out_);
  }

 private:
  bool Needs(bool is_enabled, const std::string& controller) {
    if (!is_enabled) {
      out_.warnings.push_back("the policy needs the " + controller +
                              " controller, which is not enabled (--controllers)");
    }
    return is_enabled;
  }

  void AddKind(const std::string& kind, Permission permission) {
    const auto pattern = policy::kyverno::classic::KindPattern::Parse(kind);
    if (kind.find("{{") != std::string::npos || !IsLiteralName(pattern.kind + pattern.subresource))
      return;
    std::vector<KindResource> found = ResourcesOfKind(kind, types_);
    // Aggregated APIs have no CRD.
    if (found.empty() && IsLiteralName(pattern.group))
      found.push_back({pattern.group, pattern.version, engine::GuessPlural(pattern.kind)});
    if (found.empty()) {
      if (!permission.field.empty())
        out_.warnings.push_back("permissions are not checked for the unknown kind " + kind);
      return;
    }
    // Of several groups, the core group sorts first.
    permission.resource = std::ranges::min(found);
    permission.kind = kind;
    if (!IsLiteralName(permission.name)) permission.name.clear();
    if (!ns_.empty() || !IsLiteralName(permission.ns)) permission.ns = ns_;
    out_.permissions.push_back(std::move(permission));
  }

  static std::string KindOfTarget(const Value& target) {
    std::string out(target.StringAt("apiVersion"));
    return out.append(out.empty() ? "" : "/").append(target.StringAt("kind"));
  }

  void AddWatch(const std::string& kind) {
    if (policy::kyverno::classic::KindPattern::Parse(kind).subresource.empty())
      AddKind(kind, {{}, {"get", "list", "watch"}});
  }

  void AddRule(const Value& rule, const std::string& path) {
    const model::Rule decoded = model::DecodeRule(rule);
    bool watches = enabled_.reports && BoolAt(spec_, "background", true);
    if (decoded.generate && Needs(enabled_.generate, "generate")) {
      watches = true;
      const bool synchronizes = BoolAt(decoded.generate.value, "synchronize", false);
      const std::string field =
          path + (decoded.generate.has_loops ? ".generate.foreach" : ".generate.");
      for (const model::Generation& part : decoded.generate.parts())
        AddDownstream(part.value, synchronizes, field);
    }
    for (const model::Field& written : decoded.targets) {
      const Value& target = written.value;
      if (!Needs(enabled_.mutate_existing, "mutate-existing")) break;
      watches = true;
      AddKind(KindOfTarget(target), {.resource = {},
                                     .verbs = {"get", "update"},
                                     .ns = std::string(target.StringAt("namespace")),
                                     .name = std::string(target.StringAt("name")),
                                     .field = path + ".mutate.targets"});
    }
    if (!watches) return;
    for (const Value& filter : FiltersOf(doc::MapAt(rule, "match"))) {
      for (const auto& kind : doc::StringsAt(doc::MapAt(filter, "resources"), "kinds"))
        AddWatch(kind);
    }
  }

  void AddDownstream(const Value& target, bool synchronizes, const std::string& field) {
    Permission permission{.resource = {},
                          .verbs = {"get", "create", "update", "delete"},
                          .ns = std::string(target.StringAt("namespace")),
                          .field = field};
    if (!synchronizes) permission.verbs.resize(2);
    std::vector<std::string> kinds = doc::StringsAt(model::CloneListOf(target), "kinds");
    if (kinds.empty()) kinds.push_back(KindOfTarget(target));
    for (const std::string& kind : kinds) {
      AddKind(kind, permission);
      if (synchronizes) AddWatch(kind);
    }
  }

  void AddCleanup() {
    if (!Needs(enabled_.cleanup, "cleanup")) return;
    for (const Value& filter : FiltersOf(doc::MapAt(spec_, "match"))) {
      const Value resources = doc::MapAt(filter, "resources");
      std::vector<std::string> names = doc::StringsAt(resources, "names");
      if (names.empty() || names.size() > kMaxNames) names = {std::string()};
      for (const std::string& kind : doc::StringsAt(resources, "kinds")) {
        for (const std::string& name : names) {
          AddKind(kind, {.resource = {},
                         .verbs = {"delete", "list"},
                         .name = name,
                         .field = "spec.match",
                         .is_for_cleanup = true});
        }
      }
    }
  }

  // Kyverno admits these kinds without the permissions, so they only get warnings.
  void AddCelPolicy(policy::Verb verb) {
    const bool deletes = verb == policy::Verb::kDelete && Needs(enabled_.cleanup, "cleanup");
    const bool has_triggers =
        (verb == policy::Verb::kGenerate && Needs(enabled_.generate, "generate")) ||
        (IsEnabled(doc::MapAt(spec_, "evaluation"), "mutateExisting", false) &&
         Needs(enabled_.mutate_existing, "mutate-existing"));
    if (!deletes && !has_triggers) return;
    const auto add = [&](std::string_view field, const std::vector<std::string_view>& verbs) {
      for (const KindResource& one : policy::kyverno::ResourcesOfRules(doc::MapAt(spec_, field))) {
        if (!IsLiteralName(one.group + one.resource) || one.resource.find('/') != std::string::npos)
          continue;
        out_.permissions.push_back({one, verbs, ns_, "", one.resource, "", deletes});
      }
    };
    if (deletes) return add("matchConstraints", {"delete", "list"});
    add("matchConstraints", {"get", "list", "watch"});
    add("targetMatchConstraints", {"get", "update"});
  }

  static constexpr std::size_t kMaxNames = 32;
  const Value policy_;
  const Value spec_;
  const std::string ns_;
  const Selection& enabled_;
  const schema::TypeTable& types_;
  PolicyRequirements out_;
};

}  // namespace

PolicyRequirements RequirementsOf(const Value& policy, const Selection& enabled,
                                  const schema::TypeTable& types) {
  return RequirementCollector(policy, enabled, types).Run();
}

std::string MissingPermissionText(const Permission& permission, std::string_view account,
                                  const std::vector<std::string_view>& verbs) {
  std::string out;
  if (permission.is_for_cleanup) {
    out.append("cleanup controller has no permission to ").append(verbs.front());
    return out + " kind " + permission.kind;
  }
  if (!permission.field.empty()) out = "path: " + permission.field + ".: ";
  if (permission.field.ends_with(".targets")) {
    out += "auth check fails, additional privileges are required for the service account '";
    out.append(account).append("': ");
  }
  out.append(account).append(" requires permissions ").append(base::Join(verbs, ","));
  out += " for resource " + permission.kind;
  return permission.ns.empty() ? out : out + " in namespace " + permission.ns;
}

PermissionReview::PermissionReview(const Permission& permission, std::string_view verb,
                                   std::string_view account)
    : target(account.empty() ? "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
                             : "/apis/authorization.k8s.io/v1/subjectaccessreviews"),
      body(R"({"spec":{)") {
  if (!account.empty()) {
    body += R"("user":)" + go::GoJsonString(account) + R"(,"groups":["system:authenticated")";
    if (constexpr std::string_view kPrefix = "system:serviceaccount:";
        account.starts_with(kPrefix)) {
      account.remove_prefix(kPrefix.size());
      body += R"(,"system:serviceaccounts",)";
      body += go::GoJsonString(
          std::string("system:serviceaccounts:").append(account.substr(0, account.find(':'))));
    }
    body += "],";
  }
  const std::string_view resource = permission.resource.resource;
  const std::size_t slash = resource.find('/');
  body += R"("resourceAttributes":{"verb":)" + go::GoJsonString(verb) + R"(,"group":)" +
          go::GoJsonString(permission.resource.group) + R"(,"resource":)" +
          go::GoJsonString(resource.substr(0, slash)) + R"(,"subresource":)" +
          go::GoJsonString(slash == std::string_view::npos ? "" : resource.substr(slash + 1)) +
          R"(,"namespace":)" + go::GoJsonString(permission.ns) + R"(,"name":)" +
          go::GoJsonString(permission.name) + "}}}";
}

}  // namespace portcullis::controllers
