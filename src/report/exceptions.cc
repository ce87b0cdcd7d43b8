// Implements `apply --generate-exceptions`, which writes one PolicyException for each failed
// result.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "autogen/native.h"
#include "autogen/skips.h"
#include "base/count_text.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "go/text.h"
#include "go/unix_time.h"
#include "model/exception.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/ttl.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/writers.h"
#include "schema/generated_names.h"
#include "yaml/yaml.h"

namespace portcullis::report {
namespace {

using doc::Value;

// Maps a Pod Security check to its control name in an exception, and says whether its fields are in
// the Pod spec or in containers.
struct ExceptedControl {
  std::string_view check;  // the check's ID, without a suffix such as `_baseline`
  std::string_view name;
  bool in_pod;
  bool in_containers;
};
constexpr ExceptedControl kExceptedControls[] = {
    {"allowPrivilegeEscalation", "Privilege Escalation", false, true},
    {"appArmorProfile", "AppArmor", true, false},
    {"capabilities", "Capabilities", false, true},
    {"hostNamespaces", "Host Namespaces", true, false},
    {"hostPathVolumes", "HostPath Volumes", true, false},
    {"hostPorts", "Host Ports", false, true},
    {"privileged", "Privileged Containers", false, true},
    {"procMount", "/proc Mount Type", false, true},
    {"restrictedVolumes", "Volume Types", true, false},
    {"runAsNonRoot", "Running as Non-root", true, true},
    {"runAsUser", "Running as Non-root user", true, true},
    {"seLinuxOptions", "SELinux", true, true},
    {"seccompProfile", "Seccomp", true, true},
    {"sysctls", "Sysctls", true, false},
    {"windowsHostProcess", "HostProcess", true, true},
};

// Returns the controls of the Pod Security checks that the result has failed. The set includes null
// for a check that an exception cannot name, such as the one for host probes.
std::set<const ExceptedControl*> FailedControls(const Result& result) {
  std::set<const ExceptedControl*> controls;
  for (const auto& [name, checks] : result.properties) {
    if (name != "controls") continue;
    for (std::string_view rest = checks; !rest.empty();) {
      const std::string_view id = rest.substr(0, rest.find(','));
      rest.remove_prefix(std::min(id.size() + 1, rest.size()));
      const auto* control =
          std::ranges::find(kExceptedControls, id.substr(0, id.find('_')), &ExceptedControl::check);
      controls.insert(control == std::end(kExceptedControls) ? nullptr : control);
    }
  }
  return controls;
}

// Returns the kinds that a Pod controller creates, which need the exception too.
std::vector<std::string_view> ChildKinds(std::string_view kind) {
  if (kind == "Deployment") return {"ReplicaSet", "Pod"};
  if (kind == "CronJob") return {"Job", "Pod"};
  for (const std::string_view other :
       {"DaemonSet", "StatefulSet", "Job", "ReplicaSet", "ReplicationController"}) {
    if (kind == other) return {"Pod"};
  }
  return {};
}

// Returns true if the object has only a `generateName`. Its ResourceId then has that prefix
// followed by `*`.
bool HasGeneratedName(const ResourceId& resource) { return resource.name.ends_with('*'); }

// Returns the prefix of the names of the objects that a controller creates. If the controller has a
// generated name, the prefix also matches its own name.
std::string NamePrefixOf(const ResourceId& resource) {
  const std::string whole = HasGeneratedName(resource)
                                ? resource.name.substr(0, resource.name.size() - 1)
                                : resource.name + "-";
  return std::string(schema::GeneratedNamePrefix(whole));
}

// Returns "NAME=IMAGE" for the container that holds `field`. Returns an empty string if the field
// is not in a container that can be exempt.
std::string ContainerAt(std::string_view field, const Value& object) {
  const doc::Path path = doc::ParsePath(field).value_or({});
  for (std::size_t i = 1; i < path.size(); ++i) {
    const std::string& list = path[i - 1].key;
    if (list != "containers" && list != "initContainers" && list != "ephemeralContainers") continue;
    const Value* container = doc::Lookup(object, {path.data(), i + 1});
    if (container == nullptr ||
        (list == "containers" && doc::ValueAt(object, {path.data(), i}).size() == 1))
      break;
    const std::string image = policy::kyverno::FullImageOf(container->StringAt("image"));
    return image.empty() ? image : std::string(container->StringAt("name")) + "=" + image;
  }
  return {};
}

// Returns the rules that a classic exception names. For a rule that autogen has made for a Pod
// controller, they include the rules for the objects that the controller creates.
std::vector<std::string> ExemptedRules(const Result& result, std::string_view kind) {
  std::vector<std::string> rules = {std::string(result.rule)};
  if (!result.rule.starts_with("autogen-") || ChildKinds(kind).empty()) return rules;
  const bool is_cron = result.rule.starts_with("autogen-cronjob-");
  const std::string pod_rule(
      result.rule.substr(std::string_view(is_cron ? "autogen-cronjob-" : "autogen-").size()));
  if (is_cron) rules.push_back("autogen-" + pod_rule);
  rules.push_back(pod_rule);
  return rules;
}

// Returns true if the exception for this result also matches the objects that `kind` creates.
bool ExemptsChildren(const Result& result, std::string_view kind) {
  return !result.info().type->has_rules || ExemptedRules(result, kind).size() > 1 ||
         !CreatedKindOf(result).empty();
}

// What one exception exempts in objects of one kind.
struct Exemption {
  Exemption(const Result& result, std::string_view rule, std::string_view kind, std::string_view ns,
            std::string_view container)
      : controls(container.empty() ? FailedControls(result) : std::set<const ExceptedControl*>()) {
    const policy::PolicyInfo& info = result.info();
    for (const std::string_view part : std::initializer_list<std::string_view>{
             info.kind, info.ns, info.name, info.type->has_rules ? rule : "", kind, ns, container})
      subject.append(part).append("\n");
  }

  std::string subject;  // the policy, its rule, the kind, the namespace and the container
  std::set<const ExceptedControl*> controls;  // It is empty if the whole rule is exempt.
};

// Remembers which objects the exceptions of Pod controllers cover beside the controllers
// themselves.
class CoveredChildren {
 public:
  void Add(const Result& result, const ResourceId& controller, std::string_view container) {
    if (!ExemptsChildren(result, controller.kind)) return;
    for (const std::string_view kind : ChildKinds(controller.kind)) {
      for (const std::string& rule : ExemptedRules(result, controller.kind)) {
        Exemption exemption(result, rule, kind, controller.ns, container);
        controls_.emplace(exemption.subject + NamePrefixOf(controller),
                          std::move(exemption.controls));
      }
    }
  }

  bool Covers(const Exemption& needed, std::string_view name) const {
    std::string key = needed.subject;
    for (const char c : name) {
      key += c;
      const auto [first, last] = controls_.equal_range(key);
      if (std::any_of(first, last, [&](const auto& entry) {
            return entry.second.empty() || (!needed.controls.empty() &&
                                            std::ranges::includes(entry.second, needed.controls));
          }))
        return true;
    }
    return false;
  }

 private:
  // The key is an Exemption::subject, followed by the prefix of the objects' names.
  std::multimap<std::string, std::set<const ExceptedControl*>> controls_;
};

class ExceptionWriter final : public FileWriter {
 public:
  ExceptionWriter(const WriterOptions& options, std::int64_t ttl_ns, std::string ns,
                  bool for_containers)
      : FileWriter(options),
        as_json_(options.as_json),
        now_ns_(options.now_ns),
        ttl_ns_(ttl_ns),
        ns_(std::move(ns)),
        for_containers_(for_containers) {}

  bool Wants(policy::Outcome outcome) const override { return outcome == policy::Outcome::kFail; }
  void Add(const Diagnostic& /*diagnostic*/) override {}

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!Wants(result.outcome)) continue;
      const policy::PolicyKind* type = result.info().type;
      if (type == nullptr || type->family == policy::Family::kNative ||
          results.resource.kind.empty()) {
        ++unsupported_;
        continue;
      }
      // A deleting policy "fails" for an object that it keeps, so there is nothing to exempt.
      if (type->verb == policy::Verb::kDelete) {
        ++not_deleted_;
        continue;
      }
      const std::string container = for_containers_ ? ContainerAt(result.path, results.judged) : "";
      if (for_containers_ && (container.empty() || results.resource.ns.empty() ||
                              type->verb == policy::Verb::kVerifyImages)) {
        ++outside_containers_;
        continue;
      }
      if (!for_containers_ && FailedControls(result).contains(nullptr)) {
        ++without_control_;
        continue;
      }
      const std::string key = result.info().kind + "/" + RuleName(result) + " " +
                              results.resource.ToString() + container;
      if (!written_.insert(key).second) continue;
      arena_.Reset();
      Members metadata;
      metadata.Add("name", NameFor(result, results.resource, key));
      if (!ns_.empty()) metadata.Add("namespace", std::string_view(ns_));
      if (ttl_ns_ > 0) {
        // Write an end time, not a duration as Kyverno's CLI does. A duration never ends for an
        // exception that exists only as a file, and applying the file again does not renew it.
        const std::string ttl = policy::kyverno::TtlLabelAfter(now_ns_, ttl_ns_);
        metadata.Add("labels", Map(policy::kyverno::kTtlLabel, doc::MakeString(arena_, ttl)));
      }
      if (for_containers_) {
        Members annotations;
        annotations.Add(model::kContainersAnnotation, std::string_view(container));
        annotations.Add(model::kNamespacesAnnotation, std::string_view(results.resource.ns));
        metadata.Add("annotations", annotations.Build(arena_));
      }
      Members exception;
      exception.Add("apiVersion", type->has_rules ? "kyverno.io/v2" : "policies.kyverno.io/v1");
      exception.Add("kind", "PolicyException");
      exception.Add("metadata", metadata.Build(arena_));
      exception.Add("spec", type->has_rules ? ClassicSpec(result, results.resource)
                                            : CelSpec(result, results.resource));
      const Value document = exception.Build(arena_);
      std::string text =
          "---\n" + (as_json_ ? JsonText(document) + "\n" : yaml::ToString(document));
      const ResourceId& resource = results.resource;
      covered_.Add(result, resource, container);
      if (autogen::HasController(results.judged) && !HasGeneratedName(resource)) {
        owned_.push_back({{result, result.rule, resource.kind, resource.ns, container},
                          resource.name,
                          std::move(text)});
      } else {
        Print(text);
      }
    }
  }

  void Finish(const Summary& summary) override {
    for (const OwnedObject& owned : owned_) {
      if (!covered_.Covers(owned.needed, owned.name)) Print(owned.exception);
    }
    if (ns_.empty() && !written_.empty()) {
      std::fputs(
          "warning: the exceptions have no namespace, and a cluster reads them only in one that it "
          "trusts; name that with --exception-namespace\n",
          stderr);
    }
    if (unsupported_ != 0) {
      std::fprintf(
          stderr,
          "warning: no PolicyException was generated for %s of native policies or payloads\n",
          base::CountText(unsupported_, "failure", "failures").c_str());
    }
    if (not_deleted_ != 0) {
      std::fprintf(stderr,
                   "warning: no PolicyException was generated for %s of deleting or cleanup "
                   "policies, which fail for an object that they keep\n",
                   base::CountText(not_deleted_, "failure", "failures").c_str());
    }
    if (outside_containers_ != 0) {
      std::fprintf(stderr,
                   "warning: no PolicyException was generated for %s that leaving out a container "
                   "does not repair\n",
                   base::CountText(outside_containers_, "failure", "failures").c_str());
    }
    if (without_control_ != 0) {
      std::fprintf(stderr,
                   "warning: no PolicyException was generated for %s of a Pod Security check that "
                   "has no controlName, such as host probes\n",
                   base::CountText(without_control_, "failure", "failures").c_str());
    }
    std::fprintf(stderr, "%s\n", SummaryText(summary).c_str());
  }

 private:
  // The exception for an object that has a controller waits until the end of the run, because the
  // controller may come later.
  struct OwnedObject {
    Exemption needed;
    std::string name;
    std::string exception;
  };

  std::string_view prefix() const { return for_containers_ ? model::kContainersPrefix : ""; }
  Value Map(std::string_view key, const Value& value) {
    Members map;
    map.Add(key, value);
    return map.Build(arena_);
  }
  Value ListOf(const Value& item) { return doc::MakeList(arena_, {&item, 1}); }

  // Returns a valid and unique name for the exception.
  std::string_view NameFor(const Result& result, const ResourceId& resource,
                           const std::string& key) {
    constexpr std::size_t kLongest = 240;
    std::string name;
    for (const char c : go::ToLower(RuleName(result) + "-" + resource.ns + "-" + resource.name)
                            .substr(0, kLongest)) {
      if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
        name += c;
      } else if (!name.empty() && !name.ends_with('-')) {
        name += '-';
      }
    }
    if (name.ends_with('-')) name.pop_back();
    if (!names_.insert(name).second)
      name.append("-").append(functions::Sha256(key).view().substr(0, 8));
    return arena_.CopyString(name);
  }

  Value Filter(std::span<const std::string_view> kinds, std::string_view name,
               std::string_view ns) {
    Members filter;
    filter.Add("kinds", TextsDocument(arena_, kinds));
    filter.Add("names", ListOf(doc::MakeString(arena_, name)));
    if (!ns.empty()) filter.Add("namespaces", ListOf(Value::String(ns)));
    return Map("resources", filter.Build(arena_));
  }

  Value Controls(const std::set<const ExceptedControl*>& failed) {
    std::vector<Value> controls;
    for (const ExceptedControl& control : kExceptedControls) {
      if (!failed.contains(&control)) continue;
      Members entry;
      entry.Add("controlName", control.name);
      if (control.in_pod) controls.push_back(entry.Build(arena_));
      entry.Add("images", ListOf(Value::String("*")));
      if (control.in_containers) controls.push_back(entry.Build(arena_));
    }
    return doc::MakeList(arena_, controls);
  }

  Value ClassicSpec(const Result& result, const ResourceId& resource) {
    const std::string_view kind = resource.kind;
    std::vector<std::string_view> rules;
    for (const std::string& rule : ExemptedRules(result, kind))
      rules.push_back(arena_.CopyString(rule));
    const std::string generated = NamePrefixOf(resource) + "*";
    std::vector<Value> filters = {
        Filter({&kind, 1}, HasGeneratedName(resource) ? generated : resource.name, resource.ns)};
    if (ExemptsChildren(result, kind))
      filters.push_back(Filter(ChildKinds(kind), generated, resource.ns));
    const policy::PolicyInfo& info = result.info();
    Members target;
    target.Add("policyName",
               arena_.Join({prefix(), info.ns, info.ns.empty() ? "" : "/", info.name}));
    target.Add("ruleNames", TextsDocument(arena_, rules));
    Members spec;
    spec.Add("exceptions", ListOf(target.Build(arena_)));
    spec.Add("match", Map("any", doc::MakeList(arena_, filters)));
    if (const auto failed = FailedControls(result); !failed.empty() && !for_containers_)
      spec.Add("podSecurity", Controls(failed));
    return spec.Build(arena_);
  }

  Value CelSpec(const Result& result, const ResourceId& resource) {
    const auto quoted = [](std::string_view text) { return go::GoQuote(text); };
    const std::string has_prefix = ".startsWith(" + quoted(NamePrefixOf(resource)) + ")";
    std::string expression =
        "request.kind.kind == " + quoted(resource.kind) + " && request.name" +
        (HasGeneratedName(resource) ? has_prefix : " == " + quoted(resource.name));
    if (const auto children = ChildKinds(resource.kind); !children.empty()) {
      expression += " || request.kind.kind in [" + base::Join(children, ", ", quoted) +
                    "] && request.name" + has_prefix;
    }
    if (!resource.ns.empty())
      expression = "request.namespace == " + quoted(resource.ns) + " && (" + expression + ")";
    Members reference;
    reference.Add("name", arena_.Join({prefix(), result.info().name}));
    reference.Add("kind", result.info().kind);
    Members condition;
    condition.Add("name", "resource");
    condition.Add("expression", arena_.CopyString(expression));
    Members spec;
    spec.Add("policyRefs", ListOf(reference.Build(arena_)));
    spec.Add("matchConditions", ListOf(condition.Build(arena_)));
    if (ttl_ns_ > 0)
      spec.Add("expiresAt", arena_.CopyString(go::FormatTimeAfter(now_ns_, ttl_ns_)));
    return spec.Build(arena_);
  }

  bool as_json_;
  std::int64_t now_ns_;
  std::int64_t ttl_ns_;
  std::string ns_;
  bool for_containers_;
  base::Arena arena_;
  std::set<std::string> written_;
  std::set<std::string> names_;
  CoveredChildren covered_;
  std::vector<OwnedObject> owned_;
  std::size_t unsupported_ = 0;
  std::size_t not_deleted_ = 0;
  std::size_t outside_containers_ = 0;
  std::size_t without_control_ = 0;
};

}  // namespace

std::unique_ptr<Writer> MakeExceptionWriter(const WriterOptions& options, std::int64_t ttl_ns,
                                            std::string ns, bool for_containers) {
  return std::make_unique<ExceptionWriter>(options, ttl_ns, std::move(ns), for_containers);
}

}  // namespace portcullis::report
