// Translates `validate.podSecurity` by reusing the CEL policies that `portcullis pss` prints.

#include <algorithm>
#include <set>

#include "base/strings.h"
#include "convert/language/text_tests.h"
#include "convert/rules/authored_cel.h"
#include "convert/rules/checks.h"
#include "convert/rules/documents.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "podsecurity/policies.h"
#include "yaml/yaml.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// A classic rule applies the Pod Security controls of Kubernetes 1.34 even if it names an earlier
// version.
constexpr int kKyvernoStandards = 34;

// Maps each Pod Security policy to the `controlName` by which an `exclude` entry refers to it.
constexpr std::pair<std::string_view, std::string_view> kControlNames[] = {
    {"pss-app-armor", "AppArmor"},
    {"pss-capabilities", "Capabilities"},
    {"pss-drop-capabilities", "Capabilities"},
    {"pss-host-namespaces", "Host Namespaces"},
    {"pss-host-paths", "HostPath Volumes"},
    {"pss-host-ports", "Host Ports"},
    {"pss-host-process", "HostProcess"},
    {"pss-privilege-escalation", "Privilege Escalation"},
    {"pss-privileged", "Privileged Containers"},
    {"pss-proc-mount", "/proc Mount Type"},
    {"pss-proc-mount-always", "/proc Mount Type"},
    {"pss-run-as-non-root", "Running as Non-root"},
    {"pss-run-as-user", "Running as Non-root user"},
    {"pss-seccomp", "Seccomp"},
    {"pss-seccomp-set", "Seccomp"},
    {"pss-selinux", "SELinux"},
    {"pss-sysctls", "Sysctls"},
    {"pss-volume-types", "Volume Types"}};

std::vector<Value> ControlPolicies(podsecurity::Level level, int version, base::Arena& arena) {
  std::vector<Value> out;
  std::set<std::string_view> names;
  for (const int wanted : {version, kKyvernoStandards}) {
    for (const auto one : {podsecurity::Level::kBaseline, level}) {
      const std::string text = podsecurity::PolicyText({.level = one, .version = wanted});
      yaml::Splitter splitter(text);
      for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
        const Value policy = yaml::Parse(chunk.text, arena).value();
        if (policy.StringAt("kind") == "ValidatingAdmissionPolicy" &&
            names.insert(MapAt(policy, "metadata").StringAt("name")).second)
          out.push_back(policy);
      }
    }
  }
  return out;
}

// Records which kinds with Pod templates a rule matches, so that the CEL reads only fields that
// they have. `portcullis check` would warn of any other field.
struct PodHolders {
  explicit PodHolders(const Selection& selection) {
    for (const Resource& resource : selection.resources) {
      const bool is_any = resource.kind == "*";
      cron_jobs = cron_jobs || is_any || resource.kind == "CronJob";
      pod_templates = pod_templates || is_any || resource.kind == "PodTemplate";
      others = others || (resource.kind != "Pod" && resource.kind != "CronJob" &&
                          resource.kind != "PodTemplate");
    }
  }

  // Returns CEL for the spec of the Pod or Pod template.
  std::string Spec() const {
    std::string out;
    if (cron_jobs)
      out +=
          "object.kind == \"CronJob\" ? "
          "dyn(object).?spec.?jobTemplate.?spec.?template.?spec.orValue({}) :\n";
    if (pod_templates)
      out += "object.kind == \"PodTemplate\" ? dyn(object).?template.?spec.orValue({}) :\n";
    if (others) out += "object.kind != \"Pod\" ? dyn(object).?spec.?template.?spec.orValue({}) :\n";
    return out + "dyn(object).spec";
  }

  bool cron_jobs = false;
  bool pod_templates = false;
  bool others = false;  // true for other kinds, such as Deployments, which have `spec.template`
};

// Holds the CEL variables of one Pod Security control, for either `object` or `oldObject`, with the
// exclusions applied.
class ControlVariables {
 public:
  ControlVariables(const Value& spec, const PodHolders& holders, View view) : view_(view) {
    for (const Value& variable : model::CelSpec(spec).variables()) {
      const std::string name(variable.StringAt("name"));
      Set(name, name == "annotations" ? Annotations(holders)
                : name == "spec"      ? Bound(holders.Spec())
                                      : Bound(std::string(variable.StringAt("expression"))));
    }
  }

  // Applies the control's `exclude` entries. An entry with images exempts containers, and one
  // without images (`covers_pod`) exempts the Pod's own fields.
  void Exclude(const std::vector<std::string>& images, bool covers_pod, const std::string& suffix) {
    const auto containers = variables_.find("containers");
    if (containers == variables_.end()) return;
    const Expr c = NewLocal("c");
    const Expr kept =
        Loop("filter", containers->second, c, Not(MatchesAnyWildcard(Select(c, "image"), images)));
    if (!images.empty()) containers->second = Variable(NameOf("containers" + suffix), kept);
    if (!variables_.contains("settings")) return;
    const Expr own = List(covers_pod ? Exprs{} : Exprs{variables_.at("spec")});
    variables_["settings"] = Variable(NameOf("settings" + suffix), Plus(own, containers->second));
  }

  // Returns `expression` rewritten to read `object` or `oldObject`, as the view requires, and to
  // use the current names of the variables.
  Expr Bound(const std::string& expression) const {
    Exprs used;
    const std::string text = WithReferencesChanged(expression, [&](Reference& reference) {
      if (reference.name == "object") reference.name = Subject()->text;
      if (reference.name != "variables") return;
      used.push_back(variables_.at(reference.field));
      reference.field = used.back()->text;
    });
    return Verbatim(text, used);
  }

  static bool IsAboutContainers(const std::string& expression) {
    bool found = false;
    WithReferencesChanged(expression, [&](const Reference& reference) {
      found = found || (reference.name == "variables" &&
                        (reference.field == "containers" || reference.field == "settings"));
    });
    return found;
  }

 private:
  Expr Subject() const { return Name(view_ == View::kOldObject ? "oldObject" : "object"); }
  // Returns CEL for the Pod's annotations. For a CronJob, Kyverno reads them from the Job template.
  Expr Annotations(const PodHolders& holders) const {
    const Expr object = Call("dyn", {Subject()});
    const Expr spec = Select(object, "spec", true);
    Expr owner = object;
    if (holders.others) owner = OrValue(Select(spec, "template", true), owner);
    if (holders.cron_jobs) owner = OrValue(Select(spec, "jobTemplate", true), owner);
    return OrValue(Select(Select(owner, "metadata", true), "annotations", true), Map({}));
  }
  std::string NameOf(std::string name) const {
    if (view_ != View::kOldObject) return name;
    name[0] = base::Upper(name[0]);
    return "old" + name;
  }
  void Set(const std::string& name, const Expr& definition) {
    variables_[name] = Variable(NameOf(name), definition);
  }

  View view_;
  std::map<std::string, Expr> variables_;
};

}  // namespace

std::vector<Check> PodSecurityChecks(const Value& settings, const Selection& selection, View view,
                                     Job& job) {
  const Job::Place place(job, "validate.podSecurity");
  const auto level = settings.StringAt("level") == "baseline" ? podsecurity::Level::kBaseline
                                                              : podsecurity::Level::kRestricted;
  const int version =
      podsecurity::ParseVersion(settings.StringAt("version")).value_or(podsecurity::kLatest);
  std::vector<Check> out;
  int excluded = 0;
  for (const Value& policy : ControlPolicies(level, version, job.arena())) {
    const std::string_view name = MapAt(policy, "metadata").StringAt("name");
    const auto* control =
        std::ranges::find(kControlNames, name, [](const auto& c) { return c.first; });
    std::vector<std::string> images;
    bool covers_pod = false;
    for (const Value& entry : doc::Items(settings, "exclude")) {
      if (!entry.StringAt("restrictedField").empty() || !doc::Items(entry, "values").empty())
        job.Decline("exclusions of single fields and values are not converted");
      if (control == std::end(kControlNames) || entry.StringAt("controlName") != control->second)
        continue;
      const std::vector<std::string> own = doc::StringsAt(entry, "images");
      images.insert(images.end(), own.begin(), own.end());
      covers_pod = covers_pod || own.empty();
    }
    // An entry for host namespaces may not name images, so it covers the containers too.
    if (covers_pod && name == "pss-host-namespaces") continue;
    ControlVariables variables(MapAt(policy, "spec"), PodHolders(selection), view);
    if (covers_pod || !images.empty())
      variables.Exclude(images, covers_pod, "Checked" + std::to_string(++excluded));
    for (const Value& validation : model::CelSpec::Of(policy).validations()) {
      const std::string text(validation.StringAt("expression"));
      if (covers_pod && !ControlVariables::IsAboutContainers(text)) continue;
      out.push_back({Not(variables.Bound(text)), Bool(false), nullptr,
                     std::string(validation.StringAt("message"))});
    }
  }
  return out;
}

}  // namespace portcullis::convert
