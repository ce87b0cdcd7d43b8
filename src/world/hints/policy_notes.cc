#include "world/hints/policy_notes.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "policy/common/kinds.h"
#include "world/hints/provable_mistakes.h"
#include "world/scopes.h"

namespace portcullis::world {
namespace {

using doc::Value;
using input::DocumentRole;

class Filler {
 public:
  Filler(Value& root, base::Arena& arena) : root_(root), arena_(arena) {}

  void Run() {
    const std::string_view kind = root_.StringAt("kind");
    const Value* spec = root_.Find("spec");
    if (spec == nullptr || !spec->is_map()) return;
    const bool binding = kind.ends_with("Binding");
    FillRules(binding ? "matchResources" : "matchConstraints");
    if (kind == "ValidatingAdmissionPolicyBinding") {
      const Value deny[] = {Value::String("Deny")};
      Fill({"spec", "validationActions"}, doc::MakeList(arena_, deny));
    }
    if (binding && doc::LookupKeys(root_, {"spec", "paramRef"}) != nullptr) {
      Fill({"spec", "paramRef", "parameterNotFoundAction"}, Value::String("Deny"));
    }
    if (kind == "MutatingAdmissionPolicy") {
      Fill({"spec", "reinvocationPolicy"}, Value::String("Never"));
    }
  }

  std::vector<FilledMember> Take() { return std::move(filled_); }

 private:
  void FillRules(std::string_view constraints) {
    for (const char* list : {"resourceRules", "excludeResourceRules"}) {
      const Value* rules = doc::LookupKeys(root_, {"spec", constraints, list});
      if (rules == nullptr || !rules->is_list()) continue;
      for (std::size_t i = 0; i < rules->size(); ++i) {
        if (!rules->as_list()[i].is_map()) continue;
        const Value all[] = {Value::String("*")};
        Fill({"spec", doc::PathStep(std::string(constraints)), list, static_cast<std::int64_t>(i),
              "operations"},
             doc::MakeList(arena_, all));
      }
    }
  }

  void Fill(const doc::Path& path, const Value& value) {
    const Value* present = doc::Lookup(root_, path);
    if (present != nullptr && !present->is_null() &&
        !(present->is_list() && present->size() == 0)) {
      return;
    }
    auto changed = doc::SetAt(arena_, root_, path, value);
    if (!changed.ok()) return;
    root_ = *changed;
    filled_.push_back({doc::RenderPath(path), json::ToString(value)});
  }

  Value& root_;
  base::Arena& arena_;
  std::vector<FilledMember> filled_;
};

bool PolicyNotesIsEmptyMember(const Value* value) {
  return value == nullptr || value->is_null() || (value->is_list() && value->size() == 0);
}

// Kyverno passes over a mutation that lacks what its patchType calls for.
void NoteIdleMutations(const input::Document& policy, const std::string& title,
                       std::vector<base::Error>& out) {
  const std::span<const Value> mutations = model::CelSpec::Of(policy.root).mutations();
  for (std::size_t i = 0; i < mutations.size(); ++i) {
    const auto mutation = model::Mutation::Of(mutations[i]);
    if (!mutations[i].is_map() || mutation.has_body) continue;
    out.emplace_back(
        base::ErrorCode::kRequired,
        title + ": a mutation without " + std::string(mutation.body_name) + " changes nothing",
        "spec.mutations[" + std::to_string(i) + "]");
  }
}

// A MutatingPolicy with targets never changes its trigger, and changes the targets only with
// `mutateExisting`.
void NoteIdleTargets(const input::Document& policy, const std::string& title,
                     std::vector<base::Error>& out) {
  const auto spec = model::CelSpec::Of(policy.root);
  if (!spec.names_targets() || spec.mutates_existing()) return;
  base::Error& note = out.emplace_back(base::ErrorCode::kInvalid,
                                       title + " changes nothing: mutateExisting is not enabled",
                                       "spec.targetMatchConstraints");
  note.hint = "to mutate the targets, set spec.evaluation.mutateExisting.enabled to true";
}

// The subresources that a policy is about, if it is about nothing else: "pods/resize,
// pods/binding".
std::string SubresourcesOf(const Value& policy) {
  std::string out;
  for (const Value& rule : model::CelSpec::Of(policy).constraints().rules()) {
    if (!rule.is_map()) continue;
    for (const Value& resource : doc::Items(rule, "resources")) {
      const std::string_view name = resource.is_string() ? resource.as_string() : "";
      const std::size_t slash = name.find('/');
      if (slash == std::string_view::npos || name.substr(slash) == "/*") return {};
      out += (out.empty() ? "" : ", ") + std::string(name);
    }
  }
  return out;
}

}  // namespace

std::vector<FilledMember> FillMissing(Value& root, base::Arena& arena) {
  const input::DocumentRole role =
      input::RoleOf(root.StringAt("apiVersion"), root.StringAt("kind"));
  if (role != input::DocumentRole::kNativePolicy && role != input::DocumentRole::kNativeBinding) {
    return {};
  }
  Filler filler(root, arena);
  filler.Run();
  return filler.Take();
}

namespace {

// Removing the last item of a list that narrows an exception widens it to everything.
void NoteEmptyLimits(const Value& part, doc::Path& path, std::vector<base::Error>& out) {
  constexpr std::string_view kLimits[] = {"images",
                                          "allowedValues",
                                          "validations",
                                          "podSecurity",
                                          "conditions",
                                          "all",
                                          "any",
                                          "kinds",
                                          "names",
                                          "namespaces",
                                          "operations",
                                          "subjects",
                                          "roles",
                                          "clusterRoles",
                                          "annotations",
                                          "selector",
                                          "namespaceSelector",
                                          "matchLabels",
                                          "matchExpressions"};
  const auto visit = [&](doc::PathStep step, const Value& child) {
    path.push_back(std::move(step));
    const std::string key = path.back().key;
    const bool is_empty =
        child.is_null() || ((child.is_list() || child.is_map()) && child.size() == 0);
    if (is_empty && std::ranges::count(kLimits, key) != 0) {
      const bool is_false =
          key == "any" && child.is_list() && path[path.size() - 2].key == "conditions";
      out.emplace_back(base::ErrorCode::kRequired,
                       is_false ? "it is empty, so it is false: the exception exempts nothing"
                                : "it is empty, which counts as absent: it does not limit what "
                                  "the exception exempts",
                       doc::RenderPath(path));
      out.back().hint = "list what is exempt, or delete the exception if nothing is";
    }
    // These hold the user's own data.
    if (key != "key" && key != "value" && key != "properties") NoteEmptyLimits(child, path, out);
    path.pop_back();
  };
  for (std::size_t i = 0; part.is_list() && i < part.size(); ++i)
    visit(static_cast<std::int64_t>(i), part.as_list()[i]);
  if (!part.is_map()) return;
  for (const doc::MapEntry& entry : part.as_map()) {
    if (entry.key.is_string()) visit(std::string(entry.key.as_string()), entry.value);
  }
}

}  // namespace

namespace {

// The tables of fields for Kyverno's kinds describe only `spec`.
void NoteUnknownMetadata(const input::Document& policy, std::vector<base::Error>& out) {
  constexpr std::string_view kObjectMeta[] = {"annotations",
                                              "creationTimestamp",
                                              "deletionGracePeriodSeconds",
                                              "deletionTimestamp",
                                              "finalizers",
                                              "generateName",
                                              "generation",
                                              "labels",
                                              "managedFields",
                                              "name",
                                              "namespace",
                                              "ownerReferences",
                                              "resourceVersion",
                                              "selfLink",
                                              "uid"};
  const Value metadata = doc::MapAt(policy.root, "metadata");
  for (const doc::MapEntry& entry : metadata.as_map()) {
    if (!entry.key.is_string() || std::ranges::count(kObjectMeta, entry.key.as_string()) != 0)
      continue;
    const std::string name(entry.key.as_string());
    out.emplace_back(base::ErrorCode::kInvalid, "this unknown field is ignored",
                     doc::RenderPath(doc::Path{"metadata", name}));
    const std::string_view near = base::ClosestName(name, kObjectMeta);
    if (!near.empty()) out.back().hint = "did you mean \"" + std::string(near) + "\"?";
  }
}

}  // namespace

std::vector<base::Error> PolicyNotes(const input::Document& policy) {
  std::vector<base::Error> out;
  if (policy.api_version.starts_with("kyverno.io/") ||
      policy.api_version.starts_with("policies.kyverno.io/"))
    NoteUnknownMetadata(policy, out);
  if (const Value* spec = doc::Member(policy.root, "spec");
      spec != nullptr && policy.kind == "PolicyException") {
    doc::Path path = {"spec"};
    NoteEmptyLimits(*spec, path, out);
    // An emptied list that was the only limit is a provable mistake, and is reported as such.
    if (!out.empty()) {
      for (const ProvableMistake& mistake : FindProvableMistakes(policy.root))
        std::erase_if(out,
                      [&](const base::Error& note) { return note.path == mistake.error.path; });
    }
  }
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.kind);
  if (kind == nullptr) return out;
  const std::string title = std::string(policy.kind) + " " + std::string(policy.name());
  // Policies for proxies give their answers in validations, too.
  if (!kind->work.empty() &&
      PolicyNotesIsEmptyMember(doc::LookupKeys(policy.root, {"spec", kind->work}))) {
    out.emplace_back(base::ErrorCode::kRequired,
                     title + " has no " + std::string(kind->work) + ": " + std::string(kind->idle),
                     "spec." + std::string(kind->work));
  }
  if (kind->family != policy::Family::kKyvernoCel) return out;
  if (kind->verb == policy::Verb::kMutate) {
    NoteIdleMutations(policy, title, out);
    NoteIdleTargets(policy, title, out);
  }
  if (const auto spec = model::CelSpec::Of(policy.root); !spec.on_admission()) {
    const bool never = !spec.in_background() || kind->verb == policy::Verb::kGenerate;
    out.emplace_back(base::ErrorCode::kInvalid,
                     title + (never ? " is disabled: a cluster never evaluates it"
                                    : " is disabled for admission: it never denies a request"),
                     "spec.evaluation.admission.enabled");
  }
  return out;
}

std::string UnmatchedHint(const input::Document& policy, bool has_manifests) {
  const model::Mode mode = model::ModeOf(policy.root);
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.kind);
  if (kind != nullptr && (kind->validates() || kind->verb == policy::Verb::kMutate)) {
    if (mode == model::Mode::kJson)
      return "its evaluation mode is JSON: pass documents with --json";
    if (mode == model::Mode::kHttp)
      return "its evaluation mode is HTTP: pass requests with --http-payload";
    if (mode == model::Mode::kEnvoy)
      return "its evaluation mode is Envoy: pass requests with --envoy-payload";
  }
  if (!has_manifests) return "it evaluates Kubernetes objects: pass manifests with -r";
  const std::string subresources = SubresourcesOf(policy.root);
  if (subresources.empty()) return {};
  return "it matches requests to " + subresources +
         " only: map objects to them with `subresources` in a Values file (-f)";
}

namespace {

// Kinds that are no policies themselves, or that a later version will evaluate.
constexpr std::string_view kOtherKinds[] = {
    "PolicyException",
    "ValidatingAdmissionPolicyBinding",
    "MutatingAdmissionPolicyBinding",
    "ClusterPolicy",
    "CleanupPolicy",
    "ClusterCleanupPolicy",
};

std::vector<std::string_view> NamesOfKinds() {
  std::vector<std::string_view> out(std::begin(kOtherKinds), std::end(kOtherKinds));
  for (const policy::PolicyKind& kind : policy::PolicyKinds()) out.push_back(kind.name);
  return out;
}

// API groups whose objects are rules of an admission controller.
constexpr std::string_view kEngineGroups[] = {
    "kyverno.io",
    "policies.kyverno.io",
    "constraints.gatekeeper.sh",
    "expansion.gatekeeper.sh",
    "mutations.gatekeeper.sh",
    "policies.kubewarden.io",
    "templates.gatekeeper.sh",
};

constexpr std::string_view kSupportedKinds =
    "this version evaluates ValidatingAdmissionPolicy, MutatingAdmissionPolicy and the kinds of "
    "policies.kyverno.io and kyverno.io";

// What may have been meant by a kind or a version that Kyverno's group does not have.
std::string KyvernoHint(std::string_view kind, policy::Family family) {
  std::vector<std::string_view> kinds = {"PolicyException"};
  for (const policy::PolicyKind& known : policy::PolicyKinds()) {
    if (known.family == family) kinds.push_back(known.name);
  }
  if (std::find(kinds.begin(), kinds.end(), kind) == kinds.end()) {
    const std::string_view near = base::ClosestName(kind, kinds);
    return near.empty() ? std::string() : "did you mean " + std::string(near) + "?";
  }
  if (family == policy::Family::kKyvernoClassic) {
    return kind == "ClusterPolicy" || kind == "Policy" ? "its versions are v1 and v2beta1"
                                                       : "its versions are v2 and v2beta1";
  }
  return kind.starts_with("Namespaced") ? "its versions are v1 and v1beta1"
                                        : "its versions are v1, v1beta1 and v1alpha1";
}

bool DescribesOciBundle(const input::Document& document) {
  return document.kind == "PolicyBundle" &&
         schema::ParseApiVersion(document.api_version).group.ends_with("kyverno.io");
}

}  // namespace

bool IsMeantAsPolicy(const input::Document& document) {
  if (input::IsPolicyRole(document.role) || DescribesOciBundle(document)) return true;
  const std::string_view group = schema::ParseApiVersion(document.api_version).group;
  // It names data that policies look up.
  if (group == "kyverno.io" && document.kind == "GlobalContextEntry") return false;
  const std::vector<std::string_view> kinds = NamesOfKinds();
  return std::find(std::begin(kEngineGroups), std::end(kEngineGroups), group) !=
             std::end(kEngineGroups) ||
         std::find(kinds.begin(), kinds.end(), document.kind) != kinds.end();
}

base::Error NotEvaluated(const input::Document& document) {
  const std::string kind(document.kind);
  const std::string version(document.api_version);
  base::Error error(base::ErrorCode::kUnsupported, "", "kind");
  if (DescribesOciBundle(document)) {
    error.message = "a PolicyBundle only describes a bundle, and has no policies";
    error.hint = "pass the directory of this file, or the bundle's oci:// URL";
    return error;
  }
  const std::string missing = "no matches for kind \"" + kind + "\" in version \"" + version + "\"";
  if (document.api_version.starts_with("policies.kyverno.io/")) {
    error.message = missing;
    error.hint = KyvernoHint(document.kind, policy::Family::kKyvernoCel);
    return error;
  }
  if (document.api_version.starts_with("kyverno.io/")) {
    const std::string hint = KyvernoHint(document.kind, policy::Family::kKyvernoClassic);
    if (!hint.empty()) {
      error.message = missing;
      error.hint = hint;
      return error;
    }
  }
  error.message =
      kind + " " + std::string(document.name()) + " of " + version + " is not supported yet";
  error.hint = kSupportedKinds;
  if (input::IsPolicyRole(document.role)) return error;
  // Nobody plans to support it: a misspelt kind, a misspelt group, or another engine's.
  error.message = kind + " of " + version + " is not a policy that can be evaluated";
  const std::string_view near = base::ClosestName(document.kind, NamesOfKinds());
  if (!near.empty() && near != document.kind) {
    error.hint = "did you mean " + std::string(near) + "?";
  }
  return error;
}

const std::set<std::string_view>& RuleChecker::ResourcesOf(const std::string& group) {
  if (by_group_.empty()) {
    for (const schema::Kind* kind : types_.All())
      by_group_[std::string(kind->group)].insert(kind->plural);
  }
  return by_group_[group];
}

std::vector<RuleChecker::Finding> RuleChecker::Check(const policy::IndexEntry& entry) {
  std::vector<Finding> out;
  // Hints are not worth stalling the load of other policies.
  constexpr std::size_t kMaxFindings = 32;
  for (const match::Rule& rule : entry.rules) {
    for (const auto* names : {&rule.groups, &rule.versions}) {
      for (const std::string& name : *names) {
        if (name.find('/') == std::string::npos) continue;
        const schema::GroupVersion meant = schema::ParseApiVersion(name);
        Finding& finding = out.emplace_back();
        finding.text = (names == &rule.groups ? "apiGroups: \"" : "apiVersions: \"") + name +
                       "\" matches nothing";
        finding.hint = "write apiGroups: [" + std::string(meant.group) + "] and apiVersions: [" +
                       std::string(meant.version) + "]";
      }
    }
    if (IsTooBroad(rule)) continue;
    for (const std::string& group : rule.groups) {
      if (group == "*") continue;
      const std::set<std::string_view>& plurals = ResourcesOf(group);
      for (const match::ResourcePattern& pattern : rule.resources) {
        const std::string& name = pattern.resource;
        if (name == "*" || name.empty() || plurals.contains(name)) continue;
        // A rule pairs every group with every resource. One existing pair is enough.
        const bool elsewhere = std::any_of(
            rule.groups.begin(), rule.groups.end(),
            [&](const std::string& other) { return ResourcesOf(other).contains(name); });
        if (elsewhere) continue;
        // A group of which nothing is known cannot be judged, unless it is short for a known one.
        if (plurals.empty() && group.find('.') != std::string::npos) continue;
        Finding finding;
        finding.text = "no resource \"" + name + "\" in the API group \"" + group + "\"";
        const schema::Kind* named = types_.FindByName(name);
        const std::vector<std::string_view> names(plurals.begin(), plurals.end());
        const std::string_view near = base::ClosestName(name, names);
        if (named != nullptr && named->group == group) {
          finding.hint = "did you mean \"" + std::string(named->plural) + "\"?";
        } else if (named != nullptr && named->plural == name) {
          finding.hint = "it is in the group \"" + std::string(named->group) + "\"";
        } else if (!near.empty()) {
          finding.hint = "did you mean \"" + std::string(near) + "\"?";
        }
        const std::vector<const schema::Kind*> builtin = schema::TypeTable::Builtin().All();
        finding.is_sure = !finding.hint.empty() && std::any_of(builtin.begin(), builtin.end(),
                                                               [&](const schema::Kind* kind) {
                                                                 return kind->group == group;
                                                               });
        const bool is_new = std::none_of(out.begin(), out.end(), [&](const Finding& other) {
          return other.text == finding.text;
        });
        if (is_new) out.push_back(std::move(finding));
        if (out.size() >= kMaxFindings) return out;
      }
    }
  }
  return out;
}

}  // namespace portcullis::world
