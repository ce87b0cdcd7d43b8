#include "baseline/check_reads.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "analysis/analysis.h"
#include "autogen/controllers.h"
#include "base/arena.h"
#include "base/strings.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/field_names.h"

namespace portcullis::baseline {
namespace {

using analysis::FieldOf;
using doc::Value;
using Keys = std::vector<std::string>;

// These fields only select the requests that a check runs on. The object fields that they read do
// not contribute to the check's failure.
constexpr std::string_view kSelectingFields[] = {"match",
                                                 "exclude",
                                                 "preconditions",
                                                 "celPreconditions",
                                                 model::field::kMatchConditions,
                                                 model::field::kMatchConstraints,
                                                 model::field::kWebhookConfiguration,
                                                 model::field::kAuditAnnotations};

// Lists the fields that `validate.podSecurity` reads, since it has no expressions to analyse. Paths
// are separated by spaces.
struct PodSecurityReads {
  std::string_view pod;        // paths below the Pod's spec
  std::string_view container;  // paths below each container
  std::string_view context;    // paths below the Pod's and containers' securityContext
};
constexpr PodSecurityReads kBaselineLevel = {
    "hostNetwork hostPID hostIPC hostUsers volumes/hostPath securityContext/sysctls/name",
    "hostCgroupNamespace ports/hostPort securityContext/privileged securityContext/procMount "
    "securityContext/capabilities/add *Probe/httpGet/host *Probe/tcpSocket/host "
    "lifecycle/*/httpGet/host lifecycle/*/tcpSocket/host",
    "appArmorProfile/type seccompProfile/type seLinuxOptions/type seLinuxOptions/user "
    "seLinuxOptions/role windowsOptions/hostProcess"};
constexpr PodSecurityReads kRestrictedLevel = {
    "os/name volumes/gcePersistentDisk volumes/awsElasticBlockStore volumes/gitRepo volumes/nfs "
    "volumes/iscsi volumes/glusterfs volumes/rbd volumes/flexVolume volumes/cinder volumes/cephfs "
    "volumes/flocker volumes/fc volumes/azureFile volumes/vsphereVolume volumes/quobyte "
    "volumes/azureDisk volumes/portworxVolume volumes/photonPersistentDisk volumes/scaleIO "
    "volumes/storageos",
    "securityContext/allowPrivilegeEscalation securityContext/capabilities/drop "
    "securityContext/cgroupOptions/mountMode",
    "runAsNonRoot runAsUser"};

Keys KeysOfPath(std::string_view path) {
  return doc::ParsePointer("/" + std::string(path)).value_or({});
}

// Marks the Pod fields that one level of the Pod Security Standards checks as read.
void AddPodSecurity(const PodSecurityReads& level, ReadFields& pod) {
  const auto add = [](ReadFields& parent, std::string_view paths) {
    for (const std::string_view path : base::SplitNonEmpty(paths, ' ')) parent.At(KeysOfPath(path));
  };
  ReadFields& spec = pod.members["spec"];
  add(spec, level.pod);
  add(spec.members["securityContext"], level.context);
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"}) {
    add(spec.members[list], level.container);
    add(spec.members[list].members["securityContext"], level.context);
  }
  pod.At(Keys{"metadata", "annotations", "*.security.*.kubernetes.io/*"});
}

// Returns the keys that lead to the Pod template of a built-in workload. The list is empty for a
// Pod, and other kinds give nullopt.
std::optional<Keys> TemplateKeysOf(std::string_view kind) {
  constexpr std::string_view kWorkloads[] = {"Deployment", "DaemonSet", "StatefulSet",
                                             "ReplicaSet", "Job",       "ReplicationController"};
  if (kind == "Pod") return Keys();
  if (kind != "CronJob" && std::ranges::count(kWorkloads, kind) == 0) return std::nullopt;
  const auto steps = autogen::TemplateSteps(kind == "CronJob" ? autogen::Group::kCronJobs
                                                              : autogen::Group::kDefaults);
  return Keys(steps.begin(), steps.end());
}

// Returns a copy of `block` that has only the validation `number` (counted from 1) of the list at
// `key`, and only the variables that this validation needs.
Value WithOneValidation(const Value& block, std::string_view key, std::size_t number,
                        base::Arena& arena) {
  const std::span<const Value> validations = doc::Items(block, key);
  if (number == 0 || number > validations.size()) return block;
  const Value out =
      doc::WithEntry(arena, block, key, doc::MakeList(arena, validations.subspan(number - 1, 1)));
  analysis::Texts needed = analysis::VariablesOfCel(validations[number - 1].StringAt("expression"));
  const std::span<const Value> variables = model::CelSpec(block).variables();
  doc::ListBuilder kept;
  // A variable can only use earlier variables, so one backward pass finds all that are needed.
  for (std::size_t i = variables.size(); i-- != 0;) {
    if (!needed.contains(variables[i].StringAt("name"))) continue;
    needed.merge(analysis::VariablesOfCel(variables[i].StringAt("expression")));
    kept.Insert(0, variables[i]);
  }
  return doc::WithEntry(arena, out, "variables", kept.Build(arena));
}

// Picks one check out of its policy, analyses it, and collects the fields that it reads.
class ReadsFinder {
 public:
  ReadsFinder(const Value& policy, const Check& check)
      : policy_(policy), check_(check), template_(TemplateKeysOf(check.kind)) {}

  CheckReads Find() {
    const analysis::Rule rule = Analyze();
    for (const auto& [path, read] : rule.reads) {
      if (!std::ranges::all_of(read.places, analysis::IsMessage)) Add(KeysOfPath(path), read);
    }
    out_.constants.assign(rule.constants.begin(), rule.constants.end());
    out_.calls_outside = rule.outside.images || rule.outside.http;
    if (rule.checks_pod_security) {
      ReadFields& pod = PodTemplate();
      AddPodSecurity(kBaselineLevel, pod);
      if (FieldOf(FieldOf(rule.spec, "validate"), "podSecurity").StringAt("level") != "baseline")
        AddPodSecurity(kRestrictedLevel, pod);
      out_.constants.insert(out_.constants.end(), {"RuntimeDefault", "ALL"});
    }
    // In the HTTP and Envoy modes, expressions use other field names than the payload does, so the
    // whole object counts as read.
    const model::Mode mode = model::CelSpec(rule.spec).declared_mode();
    if (rule.has_unknown_reads || mode == model::Mode::kHttp || mode == model::Mode::kEnvoy)
      out_.object.is_whole = true;
    return std::move(out_);
  }

 private:
  Value WithoutSelection(Value spec) {
    for (const std::string_view field : kSelectingFields) {
      if (!check_.with_conditions) spec = doc::WithoutEntry(arena_, spec, field);
    }
    return spec;
  }

  static analysis::Rule Unknown() {
    analysis::Rule rule;
    rule.has_unknown_reads = true;
    return rule;
  }

  analysis::Rule Analyze() {
    const Value spec = FieldOf(policy_, "spec");
    if (!spec.is_map()) return Unknown();
    if (spec.Find("rules") == nullptr) {
      is_moved_ = check_.kind != "Pod" &&
                  policy_.StringAt("apiVersion").starts_with("policies.kyverno.io/") &&
                  autogen::WhyNotEligible(spec).empty();
      const Value one = WithOneValidation(WithoutSelection(spec), model::field::kValidations,
                                          check_.validation, arena_);
      return std::move(analysis::RulesOf(doc::WithEntry(arena_, policy_, "spec", one)).front());
    }
    for (const char* prefix : {"", "autogen-", "autogen-cronjob-"}) {
      for (const Value& written : doc::Items(spec, "rules")) {
        if (prefix + std::string(written.StringAt("name")) != check_.rule) continue;
        is_moved_ = *prefix != '\0';
        Value rule = WithoutSelection(written);
        if (const Value* cel = doc::LookupKeys(written, {"validate", "cel"})) {
          const Value one = WithOneValidation(*cel, "expressions", check_.validation, arena_);
          rule = doc::SetAt(arena_, rule, doc::Path{"validate", "cel"}, one).value();
        }
        return analysis::ClassicRule(policy_, rule);
      }
    }
    return Unknown();
  }

  // Returns the node for the Pod template. The template of a custom workload cannot be located, so
  // the whole object is then marked as read.
  ReadFields& PodTemplate() {
    if (template_) return out_.object.At(*template_);
    out_.object.is_whole = true;
    return out_.object;
  }

  static void Mark(ReadFields& node, const analysis::Read& read) {
    node.is_whole = node.is_whole || read.is_whole;
    node.is_enumerated = node.is_enumerated || read.is_enumerated;
    node.is_ordered = node.is_ordered || read.is_ordered;
    for (const std::string& key : read.tested_keys) node.members[key];
  }

  // Records that the check reads the path `keys`. The first key is a root such as `object` or
  // `params`.
  void Add(const Keys& keys, const analysis::Read& read) {
    const std::string& root = keys.front();
    const std::span<const std::string> below = std::span(keys).subspan(1);
    if (root == "params" || root == "lookup" || root == "namespaceObject") {
      Mark(out_.lookups.At(below), read);
    } else if (root == "request") {
      const bool may_be_object =
          below.empty() ? read.is_whole || read.is_enumerated : below.front() == analysis::kAnyStep;
      out_.object.is_whole = out_.object.is_whole || may_be_object;
    } else if (root == "object") {
      // Autogen moves the Pod's spec, labels and annotations to the template, and leaves the rest.
      const bool is_of_workload =
          below.size() > 1 && (below[0] == "spec" ? autogen::IsControllerField(below[1])
                                                  : autogen::StaysWithWorkload(below[1]));
      const bool is_of_pod = read.is_image || (is_moved_ && !is_of_workload && !below.empty() &&
                                               (below[0] == "spec" || below[0] == "metadata"));
      if (is_of_pod) Mark(PodTemplate().At(below), read);
      const bool reaches_workload = below.size() == 1 && (read.is_whole || read.is_enumerated);
      if (!is_of_pod || reaches_workload) Mark(out_.object.At(below), read);
    }
  }

  const Value& policy_;
  const Check& check_;
  std::optional<Keys> template_;
  bool is_moved_ = false;  // the rule is written for Pods, and applied to a workload
  base::Arena arena_;
  CheckReads out_;
};

}  // namespace

CheckReads ReadsOf(const Value& policy, const Check& check) {
  return ReadsFinder(policy, check).Find();
}

}  // namespace portcullis::baseline
