// The API server's validation rules for HorizontalPodAutoscalers. Most functions are named after
// what they check, and the rule table below (see rules.h) applies them to fields.

#include "base/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void ReplicaBounds(const Node& spec) {
  const Node most = spec["maxReplicas"];
  const Node least = spec["minReplicas"];
  if (most.Int() < 0) most.Invalid("must be greater than or equal to 1");
  if (most.Int() < least.Int()) most.Invalid("must be greater than or equal to `minReplicas`");
  if (!least || least.Int() != 0) return;
  if (schema::TargetLacks("HPAScaleToZero") && !least.IsUnchanged())
    least.Invalid("must be greater than or equal to 1");
  for (const Node& metric : spec["metrics"].Each()) {
    if (IsOneOf(metric["type"].Text(), "Object External")) return;
  }
  spec["metrics"].Forbidden(
      "must specify at least one Object or External metric to support scaling to zero replicas");
}

// Checks the `apiVersion` of an object reference, such as `scaleTargetRef`, from Kubernetes 1.34
// on.
void ReferenceVersion(const Node& reference) {
  if (schema::TargetKubernetes() < 34) return;
  const Node version = reference["apiVersion"];
  if (version.IsUnchanged() && reference["kind"].IsUnchanged()) return;
  if (base::CountByte(version.Text(), '/') > 1)
    return version.Invalid(Cat("unexpected GroupVersion string: ", version.Text()));
  if (reference.name() == "scaleTargetRef" && reference["kind"] != "ReplicationController" &&
      schema::ParseApiVersion(version.Text()).group.empty())
    version.Invalid("apiVersion must specify API group");
}

void MetricSource(const Node& metric) {
  constexpr std::pair<std::string_view, std::string_view> kSources[] = {
      {"Object", "object"},
      {"External", "external"},
      {"Pods", "pods"},
      {"Resource", "resource"},
      {"ContainerResource", "containerResource"}};
  const bool several = metric.Count() > 2;  // A valid metric has two fields: `type` and one source.
  for (const auto& [type, field] : kSources) {
    if (metric["type"] == type && !metric[field])
      metric[field].Required("must populate information for the given metric source");
    if (metric["type"] != type && several)
      ForbidFields(metric, field, "must populate the given metric source only");
  }
}

void MetricTarget(const Node& target) {
  if (!IsOneOf(target["type"].Text(), "Utilization Value AverageValue"))
    target["type"].Invalid("must be either Utilization, Value, or AverageValue");
  for (const Node& amount : {target["value"], target["averageValue"]}) {
    if (amount && amount.Amount().Sign() <= 0) amount.Invalid("must be positive");
  }
  if (const Node share = target["averageUtilization"]; share && share.Int() < 1)
    share.Invalid("must be greater than 0");
}

// Checks that exactly one of two fields is set. `first` and `second` are words for the message.
void EitherTarget(const Node& usual, const Node& other, std::string_view first,
                  std::string_view second) {
  if (!usual && !other) usual.Required(Cat("must set either ", first, " or ", second));
  if (usual && other) other.Forbidden(Cat("may not set both ", first, " and ", second));
}

void ResourceTarget(const Node& target) {
  EitherTarget(target["averageUtilization"], target["averageValue"], "a target raw value",
               "a target utilization");
}

void ExternalTarget(const Node& target) {
  EitherTarget(target["averageValue"], target["value"], "a target value for metric",
               "a per-pod target");
}

void ObjectTarget(const Node& target) {
  if (target.CountSet("value averageValue") == 0)
    target["averageValue"].Required("must set either a target value or averageValue");
}

void PodsTarget(const Node& target) {
  if (!target["averageValue"])
    target["averageValue"].Required("must specify a positive target averageValue");
}

void StabilizationWindow(const Node& seconds) {
  if (seconds.Int() < 0) seconds.Invalid("must be greater than or equal to zero");
  AtMost(seconds, 3600);
}

constexpr Rule kAutoscalingRows[] = {
    {"HorizontalPodAutoscalerSpec", "minReplicas", kIfSet, NonNegative},
    {"HorizontalPodAutoscalerSpec", "maxReplicas", kRequired},
    {"HorizontalPodAutoscalerSpec", ReplicaBounds},
    {"CrossVersionObjectReference", "kind name", kRequired, PathSegment},
    {"CrossVersionObjectReference", ReferenceVersion},
    {"MetricSpec", "type", kRequired, Check{}, "must specify a metric source type"},
    {"MetricSpec", "type", kAlways, "ContainerResource External Object Pods Resource"},
    {"MetricSpec", MetricSource},
    {"MetricIdentifier", "name", kRequired, PathSegment, "must specify a metric name"},
    {"MetricTarget", "type", kRequired, Check{}, "must specify a metric target type"},
    {"MetricTarget", MetricTarget},
    {"ResourceMetricSource", "name", kRequired, Check{}, "must specify a resource name"},
    {"ContainerResourceMetricSource", "name", kRequired, ContainerResourceName,
     "must specify a resource name"},
    {"ContainerResourceMetricSource", "container", kRequired, DnsLabel, "must specify a container"},
    {"ResourceMetricSource ContainerResourceMetricSource", "target", kAlways, ResourceTarget},
    {"ExternalMetricSource", "target", kAlways, ExternalTarget},
    {"ObjectMetricSource", "target", kAlways, ObjectTarget},
    {"PodsMetricSource", "target", kAlways, PodsTarget},
    {"HPAScalingRules", "stabilizationWindowSeconds", kIfSet, StabilizationWindow},
    {"HPAScalingRules", "selectPolicy", kIfSet, "Disabled Max Min"},
    {"HPAScalingRules", "policies", kRequired, Check{}, "must specify at least one Policy"},
    {"HPAScalingRules", "tolerance", kIfSet, NonNegative},
    {"HPAScalingPolicy", "type", kAlways, "Percent Pods"},
    {"HPAScalingPolicy", "value periodSeconds", kAlways, Positive},
    {"HPAScalingPolicy", "periodSeconds", kAlways,
     [](const Node& seconds) { AtMost(seconds, 1800); }},
};

}  // namespace

constinit const RuleTable kAutoscalingRules{"autoscaling.v2", kAutoscalingRows};

}  // namespace portcullis::validation
