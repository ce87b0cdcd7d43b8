// The API server's validation rules for requests and limits, ResourceQuotas and LimitRanges. Most
// functions are named after what they check, and the rule table below (see rules.h) applies them to
// fields.

#include <cstdint>

#include "absl/container/flat_hash_map.h"
#include "go/text.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kHugePages = "hugepages-";
constexpr std::string_view kObjectCounts =
    "pods resourcequotas services replicationcontrollers secrets configmaps persistentvolumeclaims "
    "services.nodeports services.loadbalancers";
constexpr std::string_view kComputeQuotas =
    "cpu memory limits.cpu limits.memory requests.cpu requests.memory";

bool IsCpuOrMemory(std::string_view name) { return name == "cpu" || name == "memory"; }
bool IsNativeResource(std::string_view name) {
  return !name.contains("/") || name.contains("kubernetes.io/");
}
bool CanOvercommit(std::string_view name) {
  return IsNativeResource(name) && !name.starts_with(kHugePages);
}
bool IsQuotaResource(std::string_view name) {
  return IsOneOf(name, kComputeQuotas) || IsOneOf(name, kObjectCounts) ||
         IsOneOf(name,
                 "ephemeral-storage limits.ephemeral-storage requests.ephemeral-storage "
                 "requests.storage") ||
         name.starts_with(kHugePages) || name.starts_with("requests.hugepages-");
}

void ResourceName(const Node& name) {
  const std::string_view text = name.Text();
  if (!schema::IsQualifiedName(text)) return QualifiedName(name);
  if (!text.contains("/") && text != "storage" && !IsQuotaResource(text))
    name.Invalid("must be a standard resource type or fully qualified");
}

void PodResourceName(const Node& name) {
  if (name == "pids") return name.Forbidden("requires the PerPodPIDLimit feature gate");
  ResourceName(name);
  if (!name.HasErrors() && !IsCpuOrMemory(name.Text()) && !name.Text().starts_with(kHugePages))
    name.NotSupported("cpu hugepages- memory");
}

void ResourceAmount(const Node& amount) {
  NonNegative(amount);
  if (IsCpuOrMemory(amount.name())) return;
  const bool counted = IsOneOf(amount.name(), kObjectCounts) || IsExtendedResource(amount.name());
  if (counted && amount.Amount().HasFraction()) amount.Invalid("must be an integer");
}

// Checks that an amount of huge pages is a multiple of the page size in its name.
void WholePages(const Node& amount) {
  const std::int64_t page =
      amount.With(amount.name().substr(kHugePages.size())).Amount().Whole().value_or(0);
  if (page <= 0 || amount.Amount().Value() % page != 0)
    amount.Invalid(Cat(amount.Text(), " is not positive integer multiple of ", amount.name()));
}

// Checks the names and amounts of requests and limits, and compares each request with its limit.
// `name_rule` checks a resource's name.
void Requirements(const Node& resources, const Node& limits, Check name_rule) {
  const Node requests = resources["requests"];
  bool huge = false;
  bool compute = false;
  for (const Node* list : {&limits, &requests}) {
    for (const Node& amount : list->Each()) {
      name_rule(amount.With(amount.name()));
      ResourceAmount(amount);
      compute = compute || IsCpuOrMemory(amount.name());
      if (!amount.name().starts_with(kHugePages)) continue;
      huge = true;
      WholePages(amount);
    }
  }
  if (huge && !compute) resources.Forbidden("HugePages require cpu or memory");
  for (const Node& request : requests.Each()) {
    const Node limit = limits.Key(request.name());
    const bool exact = !CanOvercommit(request.name());
    if (!limit && exact) limits.Required("Limit must be set for non overcommitable resources");
    if (!limit || limit == request.Text()) continue;
    const int order = request.Amount().Compare(limit.Amount());
    if (exact ? order != 0 : order > 0)
      request.Unnamed().Invalid(Cat("must be ", exact ? "" : "less than or ", "equal to ",
                                    request.name(), " limit of ", limit.Text()));
  }
}

void ContainerResources(const Node& resources) {
  Requirements(resources, resources["limits"], ContainerResourceName);
}

void Overhead(const Node& overhead) {
  OverheadAmounts(overhead, overhead.Field("limits", overhead.value()));
}

// Checks that the Pod-level `list` ("requests" or "limits") covers the most that the containers
// need at one time. Sidecars keep running, but other init containers do not. Of the limits, only
// huge pages are checked.
void CoversContainers(const Node& spec, std::string_view list) {
  struct Need {
    schema::Quantity running, peak;
  };
  absl::flat_hash_map<std::string_view, Need> needs;
  for (const std::string_view group : {"initContainers", "containers"}) {
    for (const Node& container : spec[group].Each()) {
      for (const Node& amount : container["resources"][list].Each()) {
        Need& need = needs[amount.name()];
        const schema::Quantity total = need.running.Add(amount.Amount());
        if (total.Compare(need.peak) > 0) need.peak = total;
        if (group == "containers" || container["restartPolicy"] == "Always") need.running = total;
      }
    }
  }
  for (const Node& amount : spec["resources"][list].Each()) {
    if (list == "limits" && !amount.name().starts_with(kHugePages)) continue;
    const schema::Quantity peak = needs[amount.name()].peak;
    if (peak.Sign() > 0 && peak.Compare(amount.Amount()) > 0)
      amount.Invalid(Cat("must be greater than or equal to aggregate container ", list, " of ",
                         peak.ToString()));
  }
}

// Checks that no init container has a higher limit than the Pod. An update may keep such a limit.
void InitContainerLimits(const Node& spec) {
  if (schema::TargetLacks("PodLevelResourcesFixInitContainerLimits")) return;
  for (const Node& container : spec["initContainers"].Each()) {
    for (const Node& own : container["resources"]["limits"].Each()) {
      const Node limit = spec["resources"]["limits"][own.name()];
      if (!limit || (own.IsUnchanged() && limit.IsUnchanged())) continue;
      if (own.Amount().Compare(limit.Amount()) > 0)
        own.Invalid(Cat("must be less than or equal to pod limits of ", limit.Text()));
    }
  }
}

void PodResources(const Node& spec) {
  const Node resources = spec["resources"];
  if (!resources) return;
  ForbidFields(resources, "claims", "claims may not be set for Resources at pod-level");
  Requirements(resources, resources["limits"], PodResourceName);
  CoversContainers(spec, "requests");
  CoversContainers(spec, "limits");
  InitContainerLimits(spec);
  for (const Node& container : spec["containers"].Each()) {
    for (const Node& own : container["resources"]["limits"].Each()) {
      const Node limit = resources["limits"][own.name()];
      if (!limit || own.Amount().Compare(limit.Amount()) <= 0) continue;
      resources["containers"]
          .Item(container.index())
          .Key(own.name())
          .Field("limits", own.value())
          .Invalid(Cat("must be less than or equal to pod limits of ", limit.Text()));
    }
  }
}

void HardLimit(const Node& amount) {
  const Node name = amount.With(amount.name());
  ResourceName(name);
  if (!name.Text().contains("/") && !IsQuotaResource(name.Text()))
    name.Invalid("must be a standard resource for quota");
  ResourceAmount(amount);
}

constexpr std::string_view kValuelessScopes =
    "Terminating NotTerminating BestEffort NotBestEffort CrossNamespacePodAffinity";

bool IsScope(std::string_view scope) {
  return IsOneOf(scope, kValuelessScopes) || scope == "PriorityClass" ||
         (scope == "VolumeAttributesClass" && schema::TargetKubernetes() >= 33);
}

// Returns true if a ResourceQuota with this scope may limit the resource.
bool ScopeTracks(std::string_view scope, std::string_view resource) {
  if (scope == "VolumeAttributesClass")
    return IsOneOf(resource, "persistentvolumeclaims requests.storage");
  return resource == "pods" || (scope != "BestEffort" && IsOneOf(resource, kComputeQuotas));
}

void QuotaScopes(const Node& spec) {
  for (const Node& list : {spec["scopes"], spec["scopeSelector"]["matchExpressions"]}) {
    const bool plain = list.name() == "scopes";
    NameSet scopes;
    for (const Node& item : list.Each()) {
      const Node scope = plain ? item : item["scopeName"];
      if (!IsScope(scope.Text())) {
        (plain ? list : scope).Invalid("unsupported scope");
      } else if (scopes.insert(scope.Text()).second) {
        for (const Node& hard : spec["hard"].Each()) {
          if (IsQuotaResource(hard.name()) && !ScopeTracks(scope.Text(), hard.name()))
            list.Invalid("unsupported scope applied to resource");
        }
      }
    }
    for (const std::string_view scope : {"NotBestEffort", "NotTerminating"}) {
      if (scopes.contains(scope) && scopes.contains(scope.substr(3)))
        list.Invalid("conflicting scopes");
    }
  }
}

void ScopeRequirement(const Node& requirement) {
  const Node op = requirement["operator"];
  const Node values = requirement["values"];
  if (op != "Exists" && IsOneOf(requirement["scopeName"].Text(), kValuelessScopes)) {
    op.Invalid(
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
        "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
        "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity");
  }
  const bool compares = op == "In" || op == "NotIn";
  if (!compares && op != "Exists" && op != "DoesNotExist")
    return op.Invalid("not a valid selector operator");
  if (compares && !values)
    values.Required(
        "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
  if (!compares && values)
    values.Invalid(
        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
}

void LimitType(const Node& item) {
  const Node type = item["type"];
  if (!schema::IsQualifiedName(type.Text())) {
    QualifiedName(type);
  } else if (!type.Text().contains("/") &&
             !IsOneOf(type.Text(), "Pod Container PersistentVolumeClaim")) {
    type.Invalid("must be a standard limit type or fully qualified");
  }
  const Check name_rule =
      type == "Pod" || type == "Container" ? ContainerResourceName : ResourceName;
  for (const std::string_view list :
       {"max", "min", "default", "defaultRequest", "maxLimitRequestRatio"}) {
    for (const Node& amount : item[list].Each()) {
      if (IsOneOf(amount.name(), "swap pids")) {
        amount.Forbidden(
            Cat(amount.name(),
                " may only be specified in pod and container limits, not in a LimitRange"));
      } else {
        name_rule(amount.With(amount.name()));
      }
    }
  }
  if (type == "Pod")
    ForbidFields(item, "default defaultRequest", "may not be specified when `type` is 'Pod'");
  if (type == "PersistentVolumeClaim" && !item["min"]["storage"] && !item["max"]["storage"])
    item["limits"].Required(
        "either minimum or maximum storage value is required, but neither was provided");
}

// A rule for one LimitRange item: the value in the field named `low` may not exceed that in `high`.
// The error is reported at `field` and quotes the value in `shown`.
struct LimitOrder {
  std::string_view low, low_words, high, high_words, field, shown;
};
constexpr LimitOrder kLimitOrders[] = {
    {"min", "min", "max", "max", "min", "min"},
    {"min", "min", "defaultRequest", "default request", "defaultRequest", "defaultRequest"},
    {"defaultRequest", "default request", "max", "max", "defaultRequest", "defaultRequest"},
    {"defaultRequest", "default request", "default", "default limit", "defaultRequest",
     "defaultRequest"},
    {"min", "min", "default", "default", "default", "min"},
    {"default", "default", "max", "max", "default", "max"},
};

void LimitAmounts(const Node& item) {
  for (const LimitOrder& order : kLimitOrders) {
    for (const Node& low : item[order.low].Each()) {
      const Node high = item[order.high][low.name()];
      if (!high || low.Amount().Compare(high.Amount()) <= 0) continue;
      item[order.field]
          .Key(low.name())
          .With(item[order.shown][low.name()].value())
          .Invalid(Cat(order.low_words, " value ", low.Text(), " is greater than ",
                       order.high_words, " value ", high.Text()));
    }
  }
  for (const Node& request : item["defaultRequest"].Each()) {
    const Node limit = item["default"][request.name()];
    if (limit && !CanOvercommit(request.name()) && limit.Amount() != request.Amount())
      request.Invalid(Cat("default value ", limit.Text(), " must equal to defaultRequest value ",
                          request.Text(), " in ", request.name()));
  }
  for (const Node& ratio : item["maxLimitRequestRatio"].Each()) {
    if (ratio.Amount().AsApproximateFloat() < 1)
      ratio.Invalid(Cat("ratio ", ratio.Text(), " is less than 1"));
    const schema::Quantity low = item["min"][ratio.name()].Amount();
    const Node high = item["max"][ratio.name()];
    if (!high || low.Sign() == 0 ||
        ratio.Amount().Multiply(low).Compare(high.Amount()) != low.Sign())
      continue;
    ratio.Invalid(
        Cat("ratio ", ratio.Text(), " is greater than max/min = ",
            go::GoFixed(high.Amount().AsApproximateFloat() / low.AsApproximateFloat(), 6)));
  }
}

constexpr Rule kResourceRows[] = {
    {"Container", "resources", kIfFilled, ContainerResources},
    {"PodSpec", "overhead", kIfSet, Overhead},
    {"PodSpec", PodResources},
    {"ResourceQuotaSpec", "hard", kEach, HardLimit},
    {"ResourceQuotaSpec", QuotaScopes},
    {"ScopedResourceSelectorRequirement", ScopeRequirement},
    {"LimitRangeSpec", "limits", kIfSet, [](const Node& limits) { UniqueBy(limits, "type"); }},
    {"LimitRangeItem", LimitType},
    {"LimitRangeItem", LimitAmounts},
};

}  // namespace

constinit const RuleTable kResourceRules{"core.v1", kResourceRows};

void OverheadAmounts(const Node& overhead, const Node& amounts) {
  Requirements(overhead, amounts, ContainerResourceName);
}

void ContainerResourceName(const Node& name) {
  const std::string_view text = name.Text();
  if (IsCpuOrMemory(text) || text == "ephemeral-storage") return;
  ResourceName(name);
  if (!text.contains("/") && !text.starts_with(kHugePages))
    name.Invalid("must be a standard resource for containers");
  if (!IsNativeResource(text) && !IsExtendedResource(text))
    name.Invalid("doesn't follow extended resource name standard");
}

bool IsExtendedResource(std::string_view name) {
  return !IsNativeResource(name) && !name.starts_with("requests.") &&
         schema::IsQualifiedName(Cat("requests.", name));
}

}  // namespace portcullis::validation
