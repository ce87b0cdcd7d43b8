#include "migrate/permissions.h"

#include <algorithm>
#include <map>
#include <utility>

#include "analysis/analysis.h"
#include "base/join.h"
#include "controllers/requirements/requirements.h"
#include "doc/literals.h"
#include "lookup/look_ups.h"

namespace portcullis::migrate {
namespace {

using background::ApiResource;

// Returns true if RBAC lets Kyverno's admission or reports controller get or list the resource.
bool KyvernoReads(const Grants& grants, const ApiResource& resource, std::string_view ns = {},
                  std::string_view name = {}) {
  for (const Component component : {Component::kAdmission, Component::kReports}) {
    for (const std::string_view verb : {"get", "list"}) {
      if (grants.Allows(component, {verb, resource.group, resource.plural, ns, name})) return true;
    }
  }
  return false;
}

// Allows lookups of the resource in each namespace in which Kyverno may read it. Returns false if
// Kyverno may read it nowhere.
bool AddLookUp(const Grants& grants, const ApiResource& resource, LookUps& out) {
  const std::string word = lookup::LookUpName(resource.group, resource.plural);
  bool is_added = false;
  const auto add = [&](const std::string& ns) {
    const std::string entry = ns.empty() ? word : word + "@" + ns;
    if (KyvernoReads(grants, resource, ns)) {
      out.granted.insert(entry);
      return is_added = true;
    }
    if (std::ranges::any_of(grants.names(), [&](const std::string& name) {
          return KyvernoReads(grants, resource, ns, name);
        })) {
      out.allowed.insert(entry);
      is_added = true;
    }
    return false;
  };
  if (add({}) || !resource.namespaced) return is_added;
  for (const std::string& ns : grants.namespaces()) add(ns);
  return is_added;
}

// For policies that choose a lookup's resource at run time, grants the resources that Kyverno may
// read in all namespaces, apart from those in its own API groups.
void AddUnknownLookUps(const Survey& survey, const std::set<world::Reader>& readers, LookUps& out,
                       Findings& findings) {
  for (const background::ResourcePtr& resource : survey.client.resources()->all()) {
    if (resource->is_preferred && resource->is_stored && !IsKyvernosOwnGroup(resource->group) &&
        !lookup::IsAlwaysAllowed(resource->group, resource->plural) &&
        KyvernoReads(survey.grants, *resource))
      out.granted.insert(lookup::LookUpName(resource->group, resource->plural));
  }
  for (const world::Reader& reader : readers)
    findings.Note("lookup-unknown", reader.ToString(),
                  "only a request tells which resource it looks up, so lookUp has all that Kyverno "
                  "may read in every namespace");
}

// Maps an API group and a resource to the policies that look it up during admission. The resource
// is empty if only a request tells it.
using LookUpReaders = std::map<std::pair<std::string, std::string>, std::set<world::Reader>>;

LookUpReaders ReadersOfLookUps(const Survey& survey) {
  LookUpReaders out;
  for (const Value& document : survey.documents) {
    for (const controllers::Requirement& one : survey.RequirementsOf(document)) {
      if (one.type != controllers::Requirement::Type::kLookUp) continue;
      out[{one.permission.resource.group, one.permission.resource.resource}].insert(
          {std::string(document.StringAt("kind")), NameOf(document)});
    }
  }
  // The requirements leave out a lookup that they cannot resolve, but Kyverno may allow it.
  for (const auto& [read, readers] : survey.builder->reads().resources()) {
    if (lookup::IsAlwaysAllowed(read.group, read.resource)) continue;
    for (const world::Reader& reader : readers) {
      // RBAC alone limits the lookups of controllers. A reader's name lacks its namespace, so it
      // may stand for several namespaced policies. No CleanupPolicy runs at admission.
      if (!survey.catalog().IsControllersOnly(reader) ||
          (reader.IsNamespaced() && reader.kind != "CleanupPolicy"))
        out[{read.group, read.resource}].insert(reader);
    }
  }
  return out;
}

Value RuleFor(base::Arena& arena, std::string_view group, const std::vector<std::string>& resources,
              const std::vector<std::string_view>& verbs) {
  return MapWithoutUnset(arena, {{"apiGroups", doc::MakeStringList(arena, std::array{group})},
                                 {"resources", doc::MakeStringList(arena, resources)},
                                 {"verbs", doc::MakeStringList(arena, verbs)}});
}

class RuleChooser {
 public:
  RuleChooser(const Survey& survey, Component component, base::Arena& arena, Findings& findings)
      : survey_(survey), component_(component), arena_(arena), findings_(findings) {}

  std::vector<Value> Run() {
    rules_ = survey_.grants.RulesToCopy(component_, findings_);
    controllers::Selection enabled;
    enabled.generate = enabled.mutate_existing = component_ == Component::kBackground;
    enabled.cleanup = enabled.ttl = component_ == Component::kCleanup;
    enabled.reports = component_ == Component::kReports;
    for (const background::PolicyEntry& policy : survey_.catalog().policies()) {
      const Value document = survey_.DocumentOf(policy);
      for (const controllers::Requirement& one : survey_.RequirementsOf(document)) {
        if (one.type == controllers::Requirement::Type::kRule &&
            enabled.*one.controller->is_enabled)
          Check(policy, one.permission, one.is_essential);
      }
      // A GeneratingPolicy may compute the kinds that it creates.
      if (enabled.generate && policy.type == policy::RuleType::kGenerate &&
          analysis::HasConstantWith(document, "kyverno.io/v"))
        AddPolicyKinds();
    }
    return std::move(rules_);
  }

 private:
  void Add(const Value& rule) {
    if (std::ranges::none_of(rules_, std::bind_front(doc::DataEqual, rule))) rules_.push_back(rule);
  }

  void AddPolicyKinds() {
    for (const background::ResourcePtr& resource : survey_.client.resources()->all()) {
      if ((resource->kind.ends_with("Policy") || resource->kind == "PolicyException") &&
          resource->group.ends_with("kyverno.io") &&
          survey_.grants.Allows(component_, {"create", resource->group, resource->plural}))
        Add(RuleFor(arena_, resource->group, {resource->plural},
                    {"get", "list", "watch", "create", "update", "patch", "delete"}));
    }
  }

  bool KyvernoMay(const controllers::Permission& needed, std::string_view verb,
                  std::string_view ns) const {
    return survey_.grants.Allows(
        component_, {verb, needed.resource.group, needed.resource.resource, ns, needed.name});
  }

  void Check(const background::PolicyEntry& policy, const controllers::Permission& needed,
             bool is_essential) {
    const controllers::KindResource& resource = needed.resource;
    if (survey_.client.resources()->Find(
            resource.group, {}, resource.resource.substr(0, resource.resource.find('/'))) ==
        nullptr)
      return;
    const std::string name = lookup::LookUpName(resource.group, resource.resource);
    const bool watches = std::ranges::count(needed.verbs, "watch") != 0;
    std::vector<std::string_view> missing = needed.verbs;
    std::erase_if(missing, [&](std::string_view verb) {
      return KyvernoMay(needed, verb, watches ? std::string_view() : needed.ns);
    });
    // RulesToCopy has Kyverno's rules, except those for its own API groups and for Events.
    if (missing.empty() && !IsKyvernosOwnGroup(resource.group) && resource.resource != "events")
      return;
    // Ignore a missing permission that the policy works without, as it did under Kyverno.
    if (!missing.empty() && !is_essential) return;
    if (missing.empty() || watches)
      Add(RuleFor(arena_, resource.group, {resource.resource}, needed.verbs));
    if (missing.empty()) return;
    if (watches) {
      findings_.Add(
          {name == "secrets" ? Level::kAttention : Level::kNote, "permission-added", name,
           "Portcullis watches triggers and synchronized objects, so controllers.yaml lets "
           "it read these in all namespaces, which Kyverno's background controller cannot"},
          policy.Describe());
    } else if (std::ranges::none_of(survey_.grants.namespaces(), [&](const std::string& ns) {
                 return needed.ns.empty() && KyvernoMay(needed, missing.front(), ns);
               })) {
      findings_.Attention("permission-missing", policy.Describe(),
                          "it needs to " + base::Join(missing) + " " + name +
                              ", which Kyverno may not do either; grant that to Kyverno and plan "
                              "again, or it keeps failing");
    }
  }

  const Survey& survey_;
  const Component component_;
  base::Arena& arena_;
  Findings& findings_;
  std::vector<Value> rules_;
};

}  // namespace

LookUps ChooseLookUps(const Survey& survey, Findings& findings) {
  LookUps out;
  const world::PolicyReads& reads = survey.builder->reads();
  const auto served = survey.client.resources();
  for (const auto& [read, readers] : ReadersOfLookUps(survey)) {
    const auto& [group, plural] = read;
    if (plural.empty()) {
      AddUnknownLookUps(survey, readers, out, findings);
      continue;
    }
    const std::string name = lookup::LookUpName(group, plural);
    const background::ResourcePtr resource = served->Find(group, {}, plural);
    const bool is_added = resource != nullptr && AddLookUp(survey.grants, *resource, out);
    if (is_added) out.named.insert(name);
    // Kyverno's chart lets it read some resources in its own namespace, such as Secrets.
    const bool is_limited = out.granted.contains(name + "@" + survey.kyverno.ns);
    for (const world::Reader& reader : readers) {
      if (is_limited) {
        findings.Attention("lookup-limited", reader.ToString(),
                           "it looks up " + name +
                               ", which Kyverno may read only in the namespaces that lookUp names. "
                               "Elsewhere that is now an error even if the lookup has a default");
      } else if (is_added) {
        findings.Note("lookup", name, "policies look it up, so values.yaml allows that",
                      reader.ToString());
      } else if (!survey.catalog().IsControllersOnly(reader) &&
                 (resource == nullptr || !survey.OwnValuesList("lookUp", name))) {
        findings.Attention(
            "lookup-refused", reader.ToString(),
            "it looks up " + name +
                (resource == nullptr ? ", which the cluster does not have"
                                     : ", which Kyverno may not read") +
                ". Under Portcullis that is an error even if the lookup has a default; add it to "
                "lookUp in my-values.yaml, or change the policy");
      }
    }
  }
  for (const auto& [kind, readers] : reads.params()) {
    const background::ResourcePtr resource = served->FindKind(kind.first, kind.second);
    // The API server reads the parameters of native policies itself.
    const bool is_native = std::ranges::all_of(readers, [](const world::Reader& reader) {
      const policy::PolicyKind* type = policy::FindPolicyKind(reader.kind);
      return type != nullptr && type->family == policy::Family::kNative;
    });
    if (is_native || resource == nullptr) continue;
    if (KyvernoReads(survey.grants, *resource)) {
      (reads.IsParamOfCluster(kind) ? out.parameters : out.granted)
          .insert(lookup::LookUpName(resource->group, resource->plural));
    } else if (reads.IsParamOfCluster(kind)) {
      // Kyverno may read them in some namespaces, as it may the Secrets of its own.
      AddLookUp(survey.grants, *resource, out);
    }
  }
  // Kyverno tries the pull secrets of a Pod if it may read them.
  if (const auto secrets = served->Find("", {}, "secrets");
      reads.uses_secrets() && secrets != nullptr && KyvernoReads(survey.grants, *secrets)) {
    out.granted.insert("secrets");
    findings.Note("lookup", "secrets",
                  "image policies use the pull secrets of Pods, so values.yaml allows that");
  }
  return out;
}

std::vector<Value> ChooseRules(const Survey& survey, Component component, base::Arena& arena,
                               Findings& findings) {
  if (!survey.kyverno.Uses(component)) return {};
  return RuleChooser(survey, component, arena, findings).Run();
}

}  // namespace portcullis::migrate
