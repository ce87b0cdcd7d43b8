// Collects the RBAC rules, lookups and other settings that one policy needs. A setting that would
// allow more than the policy needs gets a "risk", a sentence that warns the operator.

#include "controllers/requirements/requirement_list.h"

#include <algorithm>

#include "doc/accessors.h"
#include "engine/manifest.h"
#include "lookup/look_ups.h"
#include "policy/kyverno/classic/existing.h"
#include "schema/names.h"

namespace portcullis::controllers {
namespace {

constexpr std::string_view kWildcardRisk =
    "A wildcard can cover Secrets, RBAC objects and resources that are installed later. Name the "
    "resources instead, if you can.";
constexpr std::string_view kNativeSecretsRisk =
    "This lets Portcullis read all Secrets in the cluster. The API server enforces the policy "
    "without it, and only the reports need it.";
constexpr std::string_view kTenantRisk =
    "The policy is namespaced, but this grant holds for the policies of every namespace.";
constexpr std::string_view kNamesakeRisk =
    "Several API groups have a kind of this name, and the policy does not say which it means. Name "
    "the group in the policy instead.";
constexpr std::string_view kBindRisk =
    "With bind, whoever can write a policy can give anybody the role. The controller does not need "
    "it if it has all permissions of that role itself.";
constexpr std::string_view kEscalateRisk =
    "With escalate, whoever can write a policy can put any permission into a role. The controller "
    "does not need it if it has all permissions of that role itself.";
constexpr std::string_view kExceptionRisk =
    "Whoever can create a PolicyException in this namespace can exempt any object from any policy.";
constexpr std::string_view kSecretReadRisk =
    "The webhook could then read every Secret in the cluster. It needs no such permission if you "
    "set clientCA instead.";
constexpr const char* kComputedKind = "it computes the kind of an object that it reads or writes";

// Returns false if the text has a variable or a placeholder.
bool IsSpelledOut(std::string_view text) {
  return analysis::IsKnown(text) && text.find_first_of("{$(") == std::string_view::npos;
}

bool IsPattern(std::string_view text) { return text.find_first_of("*?") != std::string_view::npos; }

// Returns the name, or "" (all names) if it has a variable or a wildcard.
std::string OneNameOrAll(const std::string& text) {
  return IsSpelledOut(text) && !IsPattern(text) ? text : std::string();
}

// Returns whether the server would accept this resource in --look-up.
bool CanBeLookedUp(const KindResource& resource) {
  const auto parsed = lookup::ParseLookUps({lookup::LookUpName(resource.group, resource.resource)});
  return parsed.ok() && parsed->front().resource == resource.resource;
}

}  // namespace

RequirementList::RequirementList(const doc::Value& document, const schema::TypeTable& types)
    : types_(types),
      kind_(policy::FindPolicyKind(document.StringAt("kind"))),
      ns_(doc::MapAt(document, "metadata").StringAt("namespace")) {
  out_.is_namespaced = kind_ != nullptr && kind_->namespaced;
  if (!schema::IsDns1123Label(ns_)) ns_.clear();
}

std::string_view RequirementList::TenantRisk() const {
  return out_.is_namespaced ? kTenantRisk : std::string_view();
}

std::vector<Permission> RequirementList::OfKind(const std::string& kind, bool is_written) {
  if (!IsSpelledOut(kind)) {
    out_.unknown.insert(kComputedKind);
    return {};
  }
  const auto pattern = policy::kyverno::classic::KindPattern::Parse(kind);
  const std::string subresource = pattern.subresource.empty() ? "" : "/" + pattern.subresource;
  std::vector<KindResource> found = ResourcesOfKind(kind, types_);
  if (const auto meant = ResolveGroup(pattern, types_); !meant.ok()) {
    out_.unknown.insert("it is ambiguous, because " + meant.error().message);
    // The policy loader already warns about a cleanup policy. An ambiguous kind gets no permission
    // to write, because that would be a guess.
    if (is_written && kind_ != nullptr && kind_->has_rules)
      out_.warnings.insert(meant.error().message);
    if (is_written) return {};
    ambiguous_.insert(found.begin(), found.end());
  } else if (!IsPattern(meant->group)) {
    std::erase_if(found, [&](const KindResource& one) { return one.group != meant->group; });
  }
  if (IsPattern(pattern.kind + subresource)) {
    found = {{IsPattern(pattern.group) ? "*" : pattern.group, "*", "*" + subresource}};
  } else if (found.empty() && !IsPattern(pattern.group) && !pattern.kind.empty()) {
    // The kind may belong to an aggregated API, which has no CRD, so its resource is guessed.
    found = {{pattern.group, pattern.version, engine::GuessPlural(pattern.kind) + subresource}};
    out_.unknown.insert("it uses the unknown kind " + kind + ", whose resource is assumed to be " +
                        found.front().resource + "; to be sure, pass its CRD with --crd");
  } else if (found.empty()) {
    out_.unknown.insert("it uses the unknown kind " + kind + "; pass its CRD with --crd");
    if (is_written)
      out_.warnings.insert("permissions are not checked for the unknown kind " + kind);
    return {};
  }
  std::vector<Permission> out;
  out.reserve(found.size());
  for (const KindResource& one : found) out.push_back({.resource = one, .verbs = {}, .kind = kind});
  return out;
}

std::vector<Permission> RequirementList::OfResource(const std::string& api_version,
                                                    const std::string& resource) {
  const schema::GroupVersion version = schema::ParseApiVersion(api_version);
  if (resource.empty() || !IsSpelledOut(resource) ||
      !IsSpelledOut(version.group.empty() ? version.version : version.group)) {
    out_.unknown.insert(kComputedKind);
    return {};
  }
  if (types_.PreferredResource(version.group, resource) == nullptr &&
      CanBeLookedUp({std::string(version.group), {}, resource}))
    out_.warnings.insert("the policy cannot read " + lookup::LookUpName(version.group, resource) +
                         ": the cluster has no such resource");
  return {{.resource = {std::string(version.group), OneNameOrAll(std::string(version.version)),
                        resource},
           .verbs = {},
           .kind = lookup::LookUpName(version.group, resource)}};
}

void RequirementList::AddController(const ControllerName& controller) {
  // The TTL and native controllers are not essential. Without them, a policy still sets its TTL
  // labels, and the webhook still enforces the policy.
  out_.all.push_back(
      {.type = Requirement::Type::kController,
       .controller = &controller,
       .is_essential = &controller != &kTtlController && &controller != &kNativeController});
}

void RequirementList::AddRule(const ControllerName& controller, Permission permission,
                              std::vector<std::string_view> verbs) {
  permission.verbs = std::move(verbs);
  permission.name = OneNameOrAll(permission.name);
  permission.ns = out_.is_namespaced ? ns_ : OneNameOrAll(permission.ns);
  // All policies share one watch of a resource, which covers the whole cluster.
  if (std::ranges::count(permission.verbs, "watch") != 0) permission.ns.clear();
  Requirement rule{
      .type = Requirement::Type::kRule,
      .controller = &controller,
      .permission = std::move(permission),
      .is_essential = &controller != &kTtlController && &controller != &kReportsController};
  rule.risk = rule.has_wildcard() ? kWildcardRisk : TenantRisk();
  if (ambiguous_.contains(rule.permission.resource)) rule.risk = kNamesakeRisk;
  if (const KindResource& resource = rule.permission.resource;
      kind_ != nullptr && kind_->family == policy::Family::kNative && resource.group.empty() &&
      resource.resource == "secrets")
    rule.risk = kNativeSecretsRisk;
  out_.all.push_back(std::move(rule));
}

void RequirementList::AddEscalation(const ControllerName& controller, const Permission& written,
                                    const std::set<analysis::Objects>& bound_roles) {
  if (written.resource.group != "rbac.authorization.k8s.io") return;
  const auto add = [&](std::string_view verb, const std::string& roles, const std::string& name) {
    AddRule(controller, {{written.resource.group, "v1", roles}, {}, written.ns, name, roles},
            {verb});
    out_.all.back().risk = verb == "bind" ? kBindRisk : kEscalateRisk;
    out_.all.back().is_essential = false;
  };
  const std::string& resource = written.resource.resource;
  if (resource == "roles" || resource == "clusterroles") {
    add("escalate", resource, {});
    return;
  }
  for (const analysis::Objects& role : bound_roles) {
    // The controller has the ClusterRole `view` itself.
    if (role.kind == "Role" || role.name != "view")
      add("bind", role.kind == "Role" ? "roles" : "clusterroles", role.name);
  }
  if (!bound_roles.empty()) return;
  add("bind", "clusterroles", {});
  if (resource == "rolebindings") add("bind", "roles", {});
}

void RequirementList::AddTtl(const KindResource& resource) {
  if (resource.resource.contains('/')) return;
  AddController(kTtlController);
  const Permission needed = TtlPermission(resource);
  AddRule(kTtlController, needed, needed.verbs);
}

void RequirementList::AddLookUp(Permission permission) {
  KindResource& resource = permission.resource;
  const std::string whole = resource.resource;
  resource.resource = whole.substr(0, whole.find('/'));
  std::string entry = lookup::LookUpName(resource.group, resource.resource);
  if (lookup::IsAlwaysAllowed(resource.group, resource.resource)) return;
  // A resource of which no version is known may belong to an aggregated API.
  const bool lacks_version =
      !resource.version.empty() &&
      types_.PreferredResource(resource.group, resource.resource) != nullptr &&
      types_.FindResource(resource.group, resource.version, resource.resource) == nullptr;
  if (lacks_version || !CanBeLookedUp(resource)) {
    // No setting helps, and the policy works all the same if the lookup has a default.
    out_.unknown.insert("it looks up " + entry + ", but there is no such resource in version " +
                        resource.version);
    out_.warnings.insert("the policy cannot read " + entry +
                         ": the cluster has no such resource in version " + resource.version);
    return;
  }
  if (whole != resource.resource) {
    const std::string need = " looks up the subresource " + whole +
                             ", for which you need a role of your own in extraBindings";
    out_.unknown.insert("it" + need);
    out_.warnings.insert("the policy" + need);
  }
  if (out_.is_namespaced) permission.ns = ns_;
  const bool computes_namespace = !permission.ns.empty() && !schema::IsDns1123Label(permission.ns);
  if (computes_namespace) permission.ns.clear();
  // Helm can grant a lookup in one namespace only if that namespace already exists. So only the
  // lookups of Secrets and those of namespaced policies are limited to a namespace.
  const bool is_limited = !permission.ns.empty() && (out_.is_namespaced || entry == "secrets");
  if (is_limited) entry += "@" + permission.ns;
  out_.all.push_back({.type = Requirement::Type::kLookUp,
                      .permission = std::move(permission),
                      .entry = std::move(entry),
                      .risk = is_limited ? std::string_view() : TenantRisk(),
                      .computes_namespace = computes_namespace});
}

void RequirementList::AddParameters(const std::string& kind) {
  if (ResourcesOfKind(kind, types_).empty())
    out_.warnings.insert("the policy cannot read " + kind + ": the cluster has no such kind");
  for (Permission& one : OfKind(kind)) {
    if (!CanBeLookedUp(one.resource)) continue;
    one.verbs = {"list", "watch"};
    Requirement parameters{.type = Requirement::Type::kParameters,
                           .permission = one,
                           .entry = lookup::LookUpName(one.resource.group, one.resource.resource),
                           .risk = TenantRisk()};
    out_.all.push_back(parameters);
    parameters.type = Requirement::Type::kLookUp;
    if (out_.is_namespaced) out_.all.push_back(std::move(parameters));
  }
}

void RequirementList::AddTriggerRead(KindResource resource) {
  if (resource.resource == "pods/ephemeralcontainers") resource.resource = "pods";
  const schema::Kind* kind = types_.PreferredResource(resource.group, resource.resource);
  if (resource.resource.contains('/') ||
      lookup::IsAlwaysAllowed(resource.group, resource.resource) ||
      (kind != nullptr && (kind->verbs & schema::kVerbWatch) == 0))
    return;
  Requirement read{.type = Requirement::Type::kTriggerRead,
                   .permission = {.resource = resource, .verbs = {"get"}},
                   .entry = lookup::LookUpName(resource.group, resource.resource),
                   .is_essential = false};
  if (read.entry == "secrets") read.risk = kSecretReadRisk;
  if (read.has_wildcard()) read.risk = kWildcardRisk;
  if (ambiguous_.contains(resource)) read.risk = kNamesakeRisk;
  if (read.has_wildcard() || CanBeLookedUp(resource)) out_.all.push_back(std::move(read));
}

void RequirementList::AddOutside(const analysis::Outside& outside, bool uses_registry) {
  using enum Requirement::Type;
  for (const std::string& host : outside.hosts)
    out_.all.push_back({.type = kHost, .entry = host, .risk = TenantRisk()});
  if (outside.has_unknown_host)
    out_.unknown.insert("it computes the host that it calls; add that host to allowHTTP");
  if (outside.http && out_.is_namespaced && kind_->family == policy::Family::kKyvernoCel)
    out_.all.push_back({.type = kTenantsHttp, .risk = kTenantRisk});
  if (outside.images && uses_registry) {
    out_.all.push_back({.type = kRegistry});
    out_.unknown.insert(
        "it reads images, whose registries may need a login or a port other than 443; see "
        "docs/images.md");
  }
  if (out_.is_namespaced) {
    if (!outside.secrets.empty()) AddLookUp({.resource = {"", "v1", "secrets"}, .verbs = {}});
    return;
  }
  for (const std::string& secret : outside.secrets)
    out_.all.push_back({.type = kRegistrySecret, .entry = secret});
  // The chart's NetworkPolicy blocks the login agents of these two clouds, unless the values name
  // them.
  for (const char* provider : {"amazon", "google"}) {
    if (outside.providers.contains(provider))
      out_.all.push_back({.type = kCloudProvider, .entry = provider, .is_essential = false});
  }
}

void RequirementList::AddKeys(const analysis::Keys& keys) {
  for (const auto& [text, address] : keys.in_kms)
    out_.all.push_back({.type = Requirement::Type::kKmsKey, .entry = text});
  if (!keys.in_kms.empty()) {
    out_.all.push_back({.type = Requirement::Type::kRegistry});
    out_.unknown.insert("it uses a KMS, for which Portcullis needs a login; see docs/kms.md");
  }
  if (keys.computes_kms_address)
    out_.unknown.insert("it computes the address of a KMS key; add each address to allowKMS");
  for (const base::Error& key : keys.unusable) {
    out_.unknown.insert("it has a key that no value can make work; see portcullis check");
    out_.warnings.insert(key.path + ": " + key.message + " (" + key.hint + ")");
  }
}

void RequirementList::AddGlobalEntry(const std::string& name) {
  if (IsSpelledOut(name)) {
    out_.global_entries.insert(name);
  } else {
    out_.unknown.insert("it computes the name of a GlobalContextEntry");
  }
}

void RequirementList::AddExceptionNamespace() {
  if (ns_.empty()) {
    out_.unknown.insert("it names no namespace, and applies only in one of exceptionNamespaces");
    return;
  }
  out_.all.push_back(
      {.type = Requirement::Type::kExceptionNamespace, .entry = ns_, .risk = kExceptionRisk});
}

}  // namespace portcullis::controllers
