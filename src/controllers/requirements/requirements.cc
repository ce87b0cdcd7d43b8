#include "controllers/requirements/requirements.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "analysis/analysis.h"
#include "analysis/requests.h"
#include "controllers/native/translate.h"
#include "controllers/requirements/requirement_list.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/ttl.h"
#include "world/api_path.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

std::string KindWithVersion(std::string_view api_version, std::string_view kind) {
  return std::string(api_version).append(api_version.empty() ? "" : "/").append(kind);
}

std::string KindOfTarget(const Value& target) {
  return KindWithVersion(target.StringAt("apiVersion"), target.StringAt("kind"));
}

// Returns the objects that the rule looks up, including those that the paths of its API calls name.
std::vector<analysis::Objects> LookUpsOf(const analysis::Rule& rule) {
  std::vector<analysis::Objects> out(rule.looked_up.begin(), rule.looked_up.end());
  for (const std::string_view path : rule.api_paths) {
    if (world::ApiName name; world::ReadApiPath(path.substr(0, path.find('?')), &name)) {
      std::string resource(name.resource.resource);
      if (!name.resource.subresource.empty())
        resource.append("/").append(name.resource.subresource);
      out.push_back({KindWithVersion(name.resource.group, name.resource.version),
                     {},
                     std::move(resource),
                     std::string(name.ns),
                     std::string(name.name)});
    } else if (!analysis::IsKnown(path)) {
      out.push_back({.api_version = {}, .resource = std::string(analysis::kUnknown)});
    }
  }
  return out;
}

bool SetsTtl(const analysis::Rule& rule) {
  using policy::kyverno::kTtlLabel;
  if (rule.type == analysis::Type::kGenerate) return rule.constants.contains(kTtlLabel);
  const std::string label = "object/metadata/labels/" + doc::EscapePointerToken(kTtlLabel);
  return std::ranges::any_of(rule.writes, [&](const analysis::Write& write) {
    return write.path == label && write.op != "remove";
  });
}

// Adds what one rule needs. A document without rules counts as one rule.
class RuleRequirements {
 public:
  RuleRequirements(const analysis::Rule& rule, RequirementList& out)
      : rule_(rule), spec_(doc::MapAt(rule.document, "spec")), out_(out) {}

  void AddClassicRule(const std::string& path, bool with_reports) {
    const model::Rule decoded = model::DecodeRule(rule_.spec);
    const Value match = doc::MapAt(rule_.spec, "match");
    if (decoded.generate) {
      const std::string field =
          path + (decoded.generate.has_loops ? ".generate.foreach" : ".generate.");
      for (const model::Generation& part : decoded.generate.parts())
        AddGeneration(part, decoded.generate.synchronizes, field);
    }
    for (const model::Field& target : decoded.targets) {
      const std::string_view name = target.value.StringAt("name");
      for (Permission& one : out_.OfKind(KindOfTarget(target.value), /*is_written=*/true)) {
        one.ns = target.value.StringAt("namespace");
        one.name = name;
        one.field = path + ".mutate.targets";
        const bool is_listed =
            name.empty() || one.ns.empty() || (one.ns + one.name).find_first_of("*?") != name.npos;
        AddTarget(std::move(one), is_listed);
      }
    }
    if (decoded.runs_later()) {
      const ControllerName& controller = decoded.generate ? kGenerateController : kMutateController;
      out_.AddController(controller);
      AddWatches(controller, Matched(match));
      AddTriggerReads(Matched(match));
      AddLookUps(controller);
    } else {
      if (with_reports && model::DecodeSettings(spec_).in_background)
        AddWatches(kReportsController, Matched(match));
      if (SetsTtl(rule_)) AddTtl(Matched(match));
      AddLookUpsOfAdmission();
      if (const Value kind = model::CelSpec(decoded.validate.cel.value).param_kind();
          kind.is_map() && kind.size() != 0)
        out_.AddParameters(KindOfTarget(kind));
    }
    // A rule for signed manifests needs no registry, because the signature is in the object itself.
    out_.AddOutside(rule_.outside, /*uses_registry=*/!decoded.validate.manifests);
  }

  void AddDocument(bool with_reports) {
    const model::CelSpec spec(spec_);
    if (rule_.type == analysis::Type::kDelete) {
      AddCleanup();
    } else if (rule_.type == analysis::Type::kGenerate) {
      AddGeneratingPolicy(spec.synchronizes());
    } else {
      const bool has_targets = !rule_.written.empty() || !rule_.products.empty();
      if (spec.mutates_existing()) AddMutatingPolicy(has_targets);
      if (!has_targets) AddLookUpsOfAdmission();
      if (!has_targets && SetsTtl(rule_)) AddTtl(Constrained());
      if (with_reports && !policy::kyverno::ReportedResources(rule_.document).empty())
        AddWatches(kReportsController, Constrained());
    }
    out_.AddOutside(rule_.outside, /*uses_registry=*/true);
  }

  void AddNativeReports() {
    const Value labels = doc::MapAt(rule_.document, {"metadata", "labels"});
    if (rule_.type != analysis::Type::kValidate ||
        labels.StringAt("reports.kyverno.io/enabled") != "true")
      return;
    AddWatches(kReportsController, Constrained());
    if (const Value kind = model::CelSpec(spec_).param_kind(); kind.is_map() && kind.size() != 0) {
      for (const Permission& one : out_.OfKind(KindOfTarget(kind)))
        out_.AddRule(kReportsController, one, {"get", "list"});
    }
  }

 private:
  // Returns the resources that the `match` block of a classic rule names, as permissions without
  // verbs.
  std::vector<Permission> Matched(const Value& match) {
    std::vector<Permission> out;
    for (const Value& filter : FiltersOf(match)) {
      for (const std::string& kind : doc::StringsAt(doc::MapAt(filter, "resources"), "kinds")) {
        for (Permission& one : out_.OfKind(kind)) out.push_back(std::move(one));
      }
    }
    return out;
  }

  // Returns the resources of the spec's `field`, such as matchConstraints, as permissions without
  // verbs.
  std::vector<Permission> Constrained() { return Constrained(model::CelSpec(spec_).constraints()); }
  static std::vector<Permission> Constrained(const model::Constraints& constraints) {
    std::vector<Permission> out;
    for (const KindResource& one : policy::kyverno::ResourcesOfRules(constraints))
      out.push_back({.resource = one, .verbs = {}, .kind = one.resource});
    return out;
  }

  std::vector<Permission> Named(const analysis::Objects& objects) {
    std::vector<Permission> out =
        objects.kind.empty() ? out_.OfResource(objects.api_version, objects.resource)
                             : out_.OfKind(KindWithVersion(objects.api_version, objects.kind));
    for (Permission& one : out) {
      one.ns = objects.ns;
      one.name = objects.name;
    }
    return out;
  }

  // Adds the permissions to watch these resources. It skips subresources, because the webhook
  // records the requests to them instead.
  void AddWatches(const ControllerName& controller, const std::vector<Permission>& resources) {
    for (const Permission& one : resources) {
      if (!one.resource.resource.contains('/'))
        out_.AddRule(controller, {.resource = one.resource, .verbs = {}, .kind = one.kind},
                     {"get", "list", "watch"});
    }
  }

  void AddTriggerReads(const std::vector<Permission>& resources) {
    if (out_.is_namespaced() || !analysis::ReadsRequester(rule_)) return;
    for (const Permission& one : resources) out_.AddTriggerRead(one.resource);
  }

  void AddTtl(const std::vector<Permission>& resources) {
    for (const Permission& one : resources) out_.AddTtl(one.resource);
  }

  void AddLookUpsOfAdmission() {
    for (const analysis::Objects& objects : LookUpsOf(rule_)) {
      for (const Permission& one : Named(objects)) out_.AddLookUp(one);
    }
  }

  // Adds RBAC rules for the lookups that a controller makes. The chart value `lookUp` does not
  // limit a controller.
  void AddLookUps(const ControllerName& controller, bool are_watched = false) {
    for (const analysis::Objects& objects : LookUpsOf(rule_)) {
      for (const Permission& one : Named(objects)) {
        out_.AddRule(controller, one, {one.name.empty() ? "list" : "get"});
        if (are_watched) AddWatches(controller, {one});
      }
    }
  }

  void AddGeneration(const model::Generation& part, bool synchronizes, const std::string& field) {
    std::vector<std::string> kinds = doc::StringsAt(model::CloneListOf(part.value), "kinds");
    const bool is_list = !kinds.empty();
    if (!is_list) kinds.push_back(KindOfTarget(part.value));
    for (const std::string& kind : kinds) {
      for (Permission& one : out_.OfKind(kind, /*is_written=*/true)) {
        Permission source = one;
        one.ns = part.value.StringAt("namespace");
        one.field = field;
        AddGenerated(std::move(one), synchronizes);
        if (synchronizes || (!is_list && !part.clone)) continue;
        source.ns = (is_list ? part.clone_list : part.clone).value.StringAt("namespace");
        if (!is_list) source.name = part.clone.value.StringAt("name");
        out_.AddRule(kGenerateController, source, {is_list ? "list" : "get"});
      }
    }
  }

  void AddGenerated(Permission objects, bool synchronizes) {
    if (synchronizes) {
      out_.AddRule(kGenerateController, objects, {"get", "create", "update", "delete"});
      AddWatches(kGenerateController, {objects});
    } else {
      out_.AddRule(kGenerateController, objects, {"get", "create"});
    }
    objects.field.clear();
    if (model::CelSpec(spec_).uses_server_side_apply())
      out_.AddRule(kGenerateController, objects, {"patch"});
    AddConsequences(kGenerateController, objects);
  }

  void AddTarget(Permission objects, bool is_listed) {
    out_.AddRule(kMutateController, objects, {"get", "update"});
    AddConsequences(kMutateController, objects);
    // The controller reads the whole object, even if it writes through a subresource.
    std::string& resource = objects.resource.resource;
    const std::size_t slash = resource.find('/');
    resource = resource.substr(0, slash);
    objects.field.clear();
    if (slash != std::string::npos) out_.AddRule(kMutateController, objects, {"get"});
    objects.name.clear();
    if (is_listed) out_.AddRule(kMutateController, objects, {"list"});
  }

  // Adds what writing these objects needs besides: the TTL controller if the rule sets a TTL label,
  // and `bind` or `escalate` for RBAC objects.
  void AddConsequences(const ControllerName& controller, const Permission& written) {
    if (SetsTtl(rule_)) AddTtl({written});
    out_.AddEscalation(controller, written, rule_.bound_roles);
  }

  // Kyverno admits a CEL policy even if its permissions are missing, so the permissions of CEL
  // policies have no `field`, and only lead to warnings.
  void AddGeneratingPolicy(bool synchronizes) {
    out_.AddController(kGenerateController);
    AddWatches(kGenerateController, Constrained());
    AddTriggerReads(Constrained());
    for (const analysis::Objects& objects : rule_.written) {
      for (Permission& one : Named(objects)) AddGenerated(std::move(one), synchronizes);
    }
    AddLookUps(kGenerateController, /*are_watched=*/synchronizes);
  }

  void AddMutatingPolicy(bool has_targets) {
    out_.AddController(kMutateController);
    AddWatches(kMutateController, Constrained());
    AddTriggerReads(Constrained());
    const std::vector<Permission> targets =
        has_targets ? Constrained(model::CelSpec(spec_).targets()) : Constrained();
    for (const Permission& one : targets) AddTarget(one, /*is_listed=*/rule_.written.empty());
    AddLookUps(kMutateController);
    if (!targets.empty()) return;
    for (const analysis::Objects& objects : rule_.written) {
      for (Permission& one : Named(objects)) AddTarget(std::move(one), /*is_listed=*/false);
    }
  }

  void AddCleanup() {
    constexpr std::size_t kMaxNames = 32;
    out_.AddController(kCleanupController);
    std::vector<Permission> deleted = Constrained();
    for (const Value& filter : FiltersOf(doc::MapAt(spec_, "match"))) {
      const Value resources = doc::MapAt(filter, "resources");
      std::vector<std::string> names = doc::StringsAt(resources, "names");
      if (names.empty() || names.size() > kMaxNames) names = {std::string()};
      for (const std::string& kind : doc::StringsAt(resources, "kinds")) {
        for (Permission& one : out_.OfKind(kind, /*is_written=*/true)) {
          // Kyverno admits the policy if it may delete just the named objects. Our controller
          // checks its permission for the whole resource, so that permission is added too, but its
          // lack only gives a warning.
          if (!names.front().empty()) deleted.push_back(one);
          one.field = "spec.match";
          for (const std::string& name : names) deleted.emplace_back(one).name = name;
        }
      }
    }
    for (Permission& one : deleted) {
      one.is_for_cleanup = true;
      if (!one.resource.resource.contains('/'))
        out_.AddRule(kCleanupController, one, CleanupPermission(one.resource).verbs);
    }
    AddLookUps(kCleanupController);
  }

  const analysis::Rule& rule_;
  const Value spec_;  // The spec of the whole policy.
  RequirementList& out_;
};

}  // namespace

PolicyRequirements RequirementsOf(const Value& document, const schema::TypeTable& types,
                                  bool with_reports) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.StringAt("kind"));
  RequirementList out(document, types);
  std::size_t number = 0;
  for (const analysis::Rule& rule : analysis::RulesOf(document)) {
    if (rule.family == policy::Family::kNative) {
      // The API server evaluates a native policy, so only its reports need any permission.
      if (with_reports) RuleRequirements(rule, out).AddNativeReports();
      continue;
    }
    if (kind != nullptr && kind->has_rules) {
      RuleRequirements(rule, out).AddClassicRule(policy::Index("spec.rules", number++),
                                                 with_reports);
    } else {
      RuleRequirements(rule, out).AddDocument(with_reports);
    }
    for (const std::string& name : rule.global_entries) out.AddGlobalEntry(name);
    if (rule.type == analysis::Type::kException) out.AddExceptionNamespace();
  }
  out.AddKeys(analysis::KeysOf(document));
  if (AsksForNativePolicy(document)) out.AddController(kNativeController);
  return std::move(out).Take();
}

void MarkAsUntrustedException(PolicyRequirements& needs) {
  for (Requirement& one : needs.all) {
    if (one.risk.empty())
      one.risk =
          "The exception's namespace is not in exceptionNamespaces, but this grant holds for all "
          "policies.";
  }
}

PolicyRequirements RequirementsOfTtl(const KindResource& resource) {
  RequirementList out(Value::EmptyMap(), schema::TypeTable::Builtin());
  out.AddTtl(resource);
  return std::move(out).Take();
}

}  // namespace portcullis::controllers
