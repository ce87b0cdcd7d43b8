#include "autogen/controllers.h"

#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "base/strings.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "model/cel_spec.h"

namespace portcullis::autogen {

namespace {

struct KnownKind {
  std::string_view group;
  std::string_view resource;
  std::string_view kind;
};
constexpr std::array kDefaultKinds{
    KnownKind{"apps", "daemonsets", "DaemonSet"},
    KnownKind{"apps", "deployments", "Deployment"},
    KnownKind{"apps", "replicasets", "ReplicaSet"},
    KnownKind{"apps", "statefulsets", "StatefulSet"},
    KnownKind{"batch", "jobs", "Job"},
};
constexpr KnownKind kCronJob{"batch", "cronjobs", "CronJob"};

Target TargetOf(const KnownKind& kind) {
  return {std::string(kind.group), "v1", std::string(kind.resource), std::string(kind.kind)};
}

bool IsOnly(const doc::Value* list, std::string_view wanted) {
  return list != nullptr && list->is_list() && list->size() == 1 &&
         list->as_list()[0].is_string() && list->as_list()[0].as_string() == wanted;
}

bool ListsPodsAndDebugging(const doc::Value& rule) {
  const auto resources = doc::Items(rule, "resources");
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(resources, [&](const doc::Value& item) {
      return item.is_string() && item.as_string() == name;
    });
  };
  return resources.size() == 2 && has("pods") && has("pods/ephemeralcontainers");
}

bool IsEmpty(const doc::Value* value) {
  return value == nullptr || value->is_null() ||
         ((value->is_list() || value->is_map()) && value->size() == 0);
}

// An object selector selects everything if both of its parts are empty.
bool SelectsAll(const doc::Value* selector) {
  return IsEmpty(selector) || (selector->is_map() && IsEmpty(selector->Find("matchLabels")) &&
                               IsEmpty(selector->Find("matchExpressions")));
}

// `<resource>.<version>.<group>`; the group may have dots.
std::optional<Target> CustomKind(std::string_view name) {
  const std::size_t first = name.find('.');
  if (first == std::string_view::npos) return std::nullopt;
  const std::size_t second = name.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  Target target;
  target.resource = name.substr(0, first);
  target.version = name.substr(first + 1, second - first - 1);
  target.group = name.substr(second + 1);
  if (target.resource.empty() || target.version.empty() || target.group.empty()) {
    return std::nullopt;
  }
  // Without a cluster the kind can only be guessed.
  target.kind = target.resource;
  if (target.kind.size() > 1 && target.kind.back() == 's') target.kind.pop_back();
  target.kind[0] = base::Upper(target.kind[0]);
  return target;
}

std::string WarningFor(std::string_view name) {
  std::string warning = "autogen: unknown Pod controller \"" + std::string(name) + "\"";
  const std::string lower = base::Lower(name);
  if (lower == "none") return warning + "; write `controllers: []` for none";
  if (lower == "all") return warning + "; omit `controllers` for all";
  const auto suggest = [&](const KnownKind& kind) {
    if (lower != kind.resource && lower + "s" != kind.resource) return false;
    warning += "; did you mean \"" + std::string(kind.resource) + "\"?";
    return true;
  };
  if (std::any_of(kDefaultKinds.begin(), kDefaultKinds.end(), suggest) || suggest(kCronJob)) {
    return warning;
  }
  return warning + "; custom kinds are written <resource>.<version>.<group>";
}

void Arrange(std::vector<Target>& targets) {
  const auto key = [](const Target& t) { return std::tie(t.group, t.version, t.resource, t.kind); };
  std::sort(targets.begin(), targets.end(),
            [&](const Target& a, const Target& b) { return key(a) < key(b); });
  targets.erase(std::unique(targets.begin(), targets.end()), targets.end());
}

}  // namespace

std::string WhyNotEligible(const doc::Value& spec) {
  const model::Constraints constraints = model::CelSpec(spec).constraints();
  if (!constraints.written().is_map()) return "it has no matchConstraints";
  if (!SelectsAll(constraints.written().Find("objectSelector"))) {
    return "its objectSelector selects labels of Pods";
  }
  if (!constraints.excluded_rules().empty()) return "it has excludeResourceRules";
  if (constraints.rules().size() != 1) {
    return "it does not have exactly one resource rule";
  }
  const doc::Value& rule = constraints.rules()[0];
  if (!IsEmpty(rule.Find("resourceNames"))) return "its resource rule has resourceNames";
  if (!IsOnly(rule.Find("apiGroups"), "") || !IsOnly(rule.Find("apiVersions"), "v1") ||
      !(IsOnly(rule.Find("resources"), "pods") || ListsPodsAndDebugging(rule))) {
    return "its resource rule does not match only core/v1 `pods`";
  }
  return {};
}

bool AlsoMatchesDebugging(const doc::Value& spec) {
  return std::ranges::any_of(model::CelSpec(spec).constraints().rules(), ListsPodsAndDebugging);
}

Controllers ChooseControllers(const doc::Value& spec) {
  Controllers chosen;
  if (!model::CelSpec(spec).covers_pod_controllers()) return chosen;
  const doc::Value names = model::CelSpec(spec).pod_controllers();
  if (names.is_null()) {
    for (const KnownKind& kind : kDefaultKinds) chosen.defaults.push_back(TargetOf(kind));
    chosen.cronjobs.push_back(TargetOf(kCronJob));
    return chosen;
  }
  for (const doc::Value& item : names.as_list()) {
    if (!item.is_string()) continue;
    const std::string_view name = item.as_string();
    const auto* known = std::find_if(kDefaultKinds.begin(), kDefaultKinds.end(),
                                     [&](const KnownKind& kind) { return kind.resource == name; });
    if (known != kDefaultKinds.end()) {
      chosen.defaults.push_back(TargetOf(*known));
    } else if (name == kCronJob.resource) {
      chosen.cronjobs.push_back(TargetOf(kCronJob));
    } else if (std::optional<Target> custom = CustomKind(name)) {
      chosen.extract.push_back(*std::move(custom));
    } else {
      chosen.warnings.push_back(WarningFor(name));
    }
  }
  Arrange(chosen.defaults);
  Arrange(chosen.cronjobs);
  Arrange(chosen.extract);
  return chosen;
}

std::span<const std::string_view> TemplateSteps(Group group) {
  static constexpr std::array<std::string_view, 2> kDefaults{"spec", "template"};
  static constexpr std::array<std::string_view, 4> kCronJobs{"spec", "jobTemplate", "spec",
                                                             "template"};
  switch (group) {
    case Group::kDefaults:
      return kDefaults;
    case Group::kCronJobs:
      return kCronJobs;
    case Group::kExtract:
      break;
  }
  return {};
}

bool StaysWithWorkload(std::string_view metadata_field) {
  static constexpr std::array<std::string_view, 14> kFields{
      "name",
      "namespace",
      "__namespace__",
      "generateName",
      "uid",
      "resourceVersion",
      "generation",
      "creationTimestamp",
      "deletionTimestamp",
      "deletionGracePeriodSeconds",
      "ownerReferences",
      "finalizers",
      "managedFields",
      "selfLink",
  };
  return std::find(kFields.begin(), kFields.end(), metadata_field) != kFields.end();
}

bool IsControllerField(std::string_view spec_field) {
  return spec_field == "template" || spec_field == "jobTemplate";
}

std::string JoinSteps(Group group, std::string_view separator) {
  std::string joined;
  for (const std::string_view step : TemplateSteps(group)) {
    joined += step;
    joined += separator;
  }
  return joined;
}

std::string MovePointer(std::string_view pointer, Group group) {
  const auto begins_with = [&](std::string_view steps) {
    return pointer.substr(0, steps.size()) == steps &&
           (pointer.size() == steps.size() || pointer[steps.size()] == '/');
  };
  const bool of_controller = begins_with("/spec/template") || begins_with("/spec/jobTemplate");
  const bool moves = (begins_with("/spec") && !of_controller) || begins_with("/metadata/labels") ||
                     begins_with("/metadata/annotations");
  std::string moved;
  if (moves) {
    for (const std::string_view step : TemplateSteps(group)) {
      moved += '/';
      moved += step;
    }
  }
  moved += pointer;
  return moved;
}

}  // namespace portcullis::autogen
