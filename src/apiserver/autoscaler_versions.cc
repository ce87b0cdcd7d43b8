#include "apiserver/autoscaler_versions.h"

#include <string>
#include <string_view>

#include "base/strings.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"

namespace portcullis::apiserver {
namespace {

using doc::Value;

constexpr std::string_view kMetricsAnnotation = "autoscaling.alpha.kubernetes.io/metrics";
constexpr std::string_view kBehaviorAnnotation = "autoscaling.alpha.kubernetes.io/behavior";
constexpr std::int64_t kDefaultCpuUtilization = 80;

// Maps a field of a metric source between v1 and v2, with both paths as JSON Pointers. If a source
// sets several targets, the last one in the table decides the target's type.
struct MetricField {
  std::string_view source, v1, v2, target_type;
};
constexpr MetricField kMetricFields[] = {
    {"resource", "/name", "/name", ""},
    {"resource", "/targetAverageValue", "/target/averageValue", "AverageValue"},
    {"resource", "/targetAverageUtilization", "/target/averageUtilization", "Utilization"},
    {"containerResource", "/name", "/name", ""},
    {"containerResource", "/targetAverageValue", "/target/averageValue", "AverageValue"},
    {"containerResource", "/targetAverageUtilization", "/target/averageUtilization", "Utilization"},
    {"containerResource", "/container", "/container", ""},
    {"pods", "/metricName", "/metric/name", ""},
    {"pods", "/targetAverageValue", "/target/averageValue", "AverageValue"},
    {"pods", "/selector", "/metric/selector", ""},
    {"object", "/target", "/describedObject", ""},
    {"object", "/metricName", "/metric/name", ""},
    {"object", "/targetValue", "/target/value", "Value"},
    {"object", "/selector", "/metric/selector", ""},
    {"object", "/averageValue", "/target/averageValue", "AverageValue"},
    {"external", "/metricName", "/metric/name", ""},
    {"external", "/metricSelector", "/metric/selector", ""},
    {"external", "/targetAverageValue", "/target/averageValue", "AverageValue"},
    {"external", "/targetValue", "/target/value", "Value"},
};

// Converts one item of `spec.metrics` from the v1 form to v2, or back if `to_v2` is false.
Value ConvertedMetric(const Value& metric, bool to_v2, base::Arena& arena) {
  Value out =
      doc::WithEntry(arena, Value::EmptyMap(), "type", Value::String(metric.StringAt("type")));
  for (const MetricField& field : kMetricFields) {
    const auto tokens = [&](std::string_view pointer) {
      return *doc::ParsePointer(arena.Join({"/", field.source, pointer}));
    };
    const auto set = [&](std::string_view pointer, const Value& value) {
      out = doc::SetAt(arena, out, doc::PointerToPath(out, tokens(pointer)), value,
                       {.create_parents = true})
                .value_or(out);
    };
    const Value* value = doc::LookupPointer(metric, tokens(to_v2 ? field.v1 : field.v2));
    if (value == nullptr || value->is_null()) continue;
    if (to_v2 && !field.target_type.empty()) set("/target/type", Value::String(field.target_type));
    set(to_v2 ? field.v2 : field.v1, *value);
  }
  return out;
}

// Returns the target utilization if the metric is about the Pods' CPU, and null otherwise. Only
// this metric has its own field in v1.
const Value* CpuUtilization(const Value& metric) {
  const Value* resource = doc::Member(metric, "resource");
  if (metric.StringAt("type") != "Resource" || resource == nullptr ||
      resource->StringAt("name") != "cpu")
    return nullptr;
  return doc::LookupKeys(*resource, {"target", "averageUtilization"});
}

// Returns the v2 metric that stands for v1's `targetCPUUtilizationPercentage`.
Value CpuMetric(const Value& utilization, base::Arena& arena) {
  const Value v1 = *json::Parse(R"({"type":"Resource","resource":{"name":"cpu"}})", arena);
  return ConvertedMetric(
      doc::SetAt(arena, v1, doc::Path{"resource", "targetAverageUtilization"}, utilization)
          .value_or(v1),
      /*to_v2=*/true, arena);
}

Value WithJsonAnnotation(const Value& object, std::string_view key, const Value& value,
                         base::Arena& arena) {
  return doc::SetAt(arena, object, doc::Path{"metadata", "annotations", std::string(key)},
                    doc::MakeString(arena, json::ToString(value)), {.create_parents = true})
      .value_or(object);
}

// Removes the annotation from `object`, and returns its parsed value. Returns null if the
// annotation is missing or is not JSON, which the API server ignores too.
Value TakeJsonAnnotation(Value& object, std::string_view key, base::Arena& arena) {
  const Value* annotations = doc::LookupKeys(object, {"metadata", "annotations"});
  if (annotations == nullptr || doc::Member(*annotations, key) == nullptr) return {};
  const Value out = json::Parse(annotations->StringAt(key), arena).value_or(Value());
  doc::Path path{"metadata", "annotations", std::string(key)};
  if (annotations->size() == 1) path.pop_back();
  object = doc::RemoveAt(arena, object, path).value_or(object);
  return out;
}

// Lowers the first letter of each key, and drops null fields. The API server writes the `behavior`
// annotation with Go's field names, and with null for unset fields.
Value WithJsonNames(const Value& value, int depth, base::Arena& arena) {
  constexpr int kDepthOfBehavior = 4;
  if (depth > kDepthOfBehavior) return value;
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) items.Add(WithJsonNames(item, depth + 1, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder fields;
  for (const auto& [key, field] : value.as_map()) {
    std::string name(key.as_string());
    if (name.empty() || field.is_null()) continue;
    name[0] = base::Lower(name[0]);
    fields.Set(doc::MakeString(arena, name), WithJsonNames(field, depth + 1, arena));
  }
  return fields.Build(arena);
}

}  // namespace

Value AutoscalerToV1(Value object, base::Arena& arena) {
  const Value* written = doc::Member(object, "spec");
  if (written == nullptr || !written->is_map()) return object;
  Value spec = doc::WithoutEntry(arena, *written, "metrics");
  doc::ListBuilder others;
  for (const Value& metric : doc::Items(*written, "metrics")) {
    const Value* cpu = CpuUtilization(metric);
    if (cpu == nullptr) {
      others.Add(ConvertedMetric(metric, /*to_v2=*/false, arena));
    } else if (doc::Member(spec, "targetCPUUtilizationPercentage") == nullptr) {
      spec = doc::WithEntry(arena, spec, "targetCPUUtilizationPercentage", *cpu);
    }
  }
  if (const Value* behavior = doc::Member(spec, "behavior")) {
    object = WithJsonAnnotation(object, kBehaviorAnnotation, *behavior, arena);
    spec = doc::WithoutEntry(arena, spec, "behavior");
  }
  if (others.size() != 0)
    object = WithJsonAnnotation(object, kMetricsAnnotation, others.Build(arena), arena);
  object = doc::WithEntry(arena, object, "spec", spec);
  if (const Value* status = doc::Member(object, "status"); status != nullptr && status->is_map()) {
    Value changed = doc::WithoutEntry(arena, *status, "currentMetrics");
    changed = doc::WithoutEntry(arena, changed, "conditions");
    if (doc::Member(changed, "currentReplicas") == nullptr)
      changed = doc::WithEntry(arena, changed, "currentReplicas", Value::Int(0));
    object = doc::WithEntry(arena, object, "status", changed);
  }
  return object;
}

Value AutoscalerToV2(Value object, base::Arena& arena) {
  const Value* written = doc::Member(object, "spec");
  if (written == nullptr || !written->is_map()) return object;
  Value spec = doc::WithoutEntry(arena, *written, "targetCPUUtilizationPercentage");
  doc::ListBuilder metrics;
  if (const Value others = TakeJsonAnnotation(object, kMetricsAnnotation, arena);
      others.is_list()) {
    for (const Value& metric : others.as_list())
      metrics.Add(ConvertedMetric(metric, /*to_v2=*/true, arena));
  }
  if (const Value* cpu = doc::Member(*written, "targetCPUUtilizationPercentage"))
    metrics.Add(CpuMetric(*cpu, arena));
  if (metrics.size() == 0) metrics.Add(CpuMetric(Value::Int(kDefaultCpuUtilization), arena));
  spec = doc::WithEntry(arena, spec, "metrics", metrics.Build(arena));
  if (const Value behavior = TakeJsonAnnotation(object, kBehaviorAnnotation, arena);
      behavior.is_map())
    spec = doc::WithEntry(arena, spec, "behavior", WithJsonNames(behavior, 0, arena));
  object = doc::WithEntry(arena, object, "spec", spec);
  if (const Value* status = doc::Member(object, "status"); status != nullptr && status->is_map()) {
    Value changed = doc::WithoutEntry(arena, *status, "currentCPUUtilizationPercentage");
    changed = doc::WithEntry(arena, changed, "currentMetrics", Value::Null());
    // autoscaling/v1 always writes `currentReplicas`, but v2 omits it if it is zero.
    const Value* replicas = doc::Member(changed, "currentReplicas");
    if (replicas != nullptr && replicas->is_int() && replicas->as_int() == 0)
      changed = doc::WithoutEntry(arena, changed, "currentReplicas");
    object = doc::WithEntry(arena, object, "status", changed);
  }
  return object;
}

}  // namespace portcullis::apiserver
