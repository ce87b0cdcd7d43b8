#include "validation/resource_bounds.h"

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "schema/kubernetes_version.h"
#include "schema/quantity.h"

namespace portcullis::validation {
namespace {

using Amount = std::optional<schema::Quantity>;

// Returns the quantity of `resource` in the map `amounts`, or nullopt if it is missing or invalid.
Amount AmountIn(const doc::Value& amounts, std::string_view resource) {
  const doc::Value value = doc::FieldAt(amounts, resource);
  if (value.is_int())
    return schema::Quantity::FromInt(value.as_int(), schema::Quantity::Format::kDecimalSI);
  schema::Quantity amount;
  if (!value.is_string() || !schema::Quantity::Parse(value.as_string(), amount))
    return std::nullopt;
  return amount;
}

// Returns the request or limit for `resource`. `side` is "requests" or "limits". `owner` is a
// container, or the spec of a Pod.
Amount AmountOf(const doc::Value& owner, std::string_view side, std::string_view resource) {
  return AmountIn(doc::MapAt(owner, {"resources", side}), resource);
}

Amount SumOf(const Amount& a, const Amount& b) {
  if (!a || !b) return a ? a : b;
  return a->Add(*b);
}

Amount LargerOf(const Amount& a, const Amount& b) {
  return !a || (b && b->Compare(*a) > 0) ? b : a;
}

bool HasPodLevelResources() {
  constexpr int kOnByDefault = 34;
  return schema::TargetKubernetes() >= kOnByDefault;
}

// Returns the Pod's total request or limit for `resource`, which is the most that it needs at any
// one time. A sidecar counts together with all containers that start after it.
Amount AmountOfPod(const doc::Value& spec, std::string_view side, std::string_view resource) {
  const bool has_own_amount =
      resource == "cpu" || resource == "memory" ||
      (resource.starts_with("hugepages-") && schema::TargetKubernetes() >= 38);
  if (HasPodLevelResources() && has_own_amount) {
    if (const Amount own = AmountOf(spec, side, resource)) return own;
  }
  Amount running;
  Amount peak;
  for (const doc::Value& container : doc::Items(spec, "initContainers")) {
    const Amount during = SumOf(running, AmountOf(container, side, resource));
    if (container.StringAt("restartPolicy") == "Always") running = during;
    peak = LargerOf(peak, during);
  }
  for (const doc::Value& container : doc::Items(spec, "containers"))
    running = SumOf(running, AmountOf(container, side, resource));
  return LargerOf(peak, running);
}

struct RequestAndLimit {
  Amount request;
  Amount limit;
};

// The next three functions each check one kind of LimitRange bound. They return the end of the API
// server's error message, or an empty string if the bound is met.
std::string BelowMinimum(const RequestAndLimit& given, const schema::Quantity& least) {
  if (!given.request) return ".  No request is specified";
  if (given.request->Compare(least) < 0) return ", but request is " + given.request->ToString();
  if (given.limit && given.limit->Compare(least) < 0)
    return ", but limit is " + given.limit->ToString();
  return {};
}

std::string AboveMaximum(const RequestAndLimit& given, const schema::Quantity& most) {
  if (!given.limit) return ".  No limit is specified";
  if (given.limit->Compare(most) > 0) return ", but limit is " + given.limit->ToString();
  if (given.request && given.request->Compare(most) > 0)
    return ", but request is " + given.request->ToString();
  return {};
}

std::string AboveRatio(const RequestAndLimit& given, const schema::Quantity& most) {
  if (!given.request || given.request->Sign() == 0)
    return ", but no request is specified or request is 0";
  if (!given.limit || given.limit->Sign() == 0) return ", but no limit is specified or limit is 0";
  if (given.limit->Compare(given.request->Multiply(most)) <= 0) return {};
  return ", but provided ratio is " +
         std::to_string(given.limit->AsApproximateFloat() / given.request->AsApproximateFloat());
}

struct BoundKind {
  std::string_view field;
  std::string_view before_resource;
  std::string_view after_resource;
  std::string (*violation)(const RequestAndLimit&, const schema::Quantity&);
};
constexpr std::array<BoundKind, 3> kBoundKinds = {{
    {"min", "minimum ", " usage per ", BelowMinimum},
    {"max", "maximum ", " usage per ", AboveMaximum},
    {"maxLimitRequestRatio", "", " max limit to request ratio per ", AboveRatio},
}};

// Checks a Pod or container against `item`, which is one of a LimitRange's `limits`. `amount_of` is
// called with "requests" or "limits" and the name of a resource.
template <class Measure>
void CheckBounds(const doc::Value& item, std::string_view path, const Measure& amount_of,
                 base::Arena& arena, std::vector<FieldError>& errors) {
  for (const BoundKind& kind : kBoundKinds) {
    const doc::Value bounds = doc::MapAt(item, kind.field);
    for (const doc::MapEntry& entry : bounds.as_map()) {
      const std::string_view resource = entry.key.as_string();
      const Amount bound = AmountIn(bounds, resource);
      if (!bound) continue;
      const std::string violation =
          kind.violation({amount_of("requests", resource), amount_of("limits", resource)}, *bound);
      if (violation.empty()) continue;
      const std::string_view message =
          arena.Join({"Forbidden: ", kind.before_resource, resource, kind.after_resource,
                      item.StringAt("type"), " is ", bound->ToString(), violation});
      errors.push_back({Reason::kForbidden, path, message, path});
    }
  }
}

// Calls `visit` with each container and the path of its `resources`.
template <class Visit>
void ForEachContainerOf(const doc::Value& spec, base::Arena& arena, const Visit& visit) {
  for (const std::string_view list : {"initContainers", "containers"}) {
    const std::span<const doc::Value> containers = doc::Items(spec, list);
    for (std::size_t i = 0; i < containers.size(); ++i)
      visit(containers[i], arena.Join({"spec.", list, "[", std::to_string(i), "].resources"}));
  }
}

}  // namespace

void CheckLimitRange(const doc::Value& pod, const doc::Value& range, base::Arena& arena,
                     std::vector<FieldError>& errors) {
  const doc::Value spec = doc::MapAt(pod, "spec");
  const doc::Value range_spec = doc::MapAt(range, "spec");
  for (const doc::Value& item : doc::Items(range_spec, "limits")) {
    if (item.StringAt("type") == "Pod") {
      const auto amount_of = [&](auto side, auto name) { return AmountOfPod(spec, side, name); };
      CheckBounds(item, "spec.containers", amount_of, arena, errors);
    } else if (item.StringAt("type") == "Container") {
      ForEachContainerOf(spec, arena, [&](const doc::Value& container, std::string_view path) {
        const auto amount_of = [&](auto side, auto name) {
          return AmountOf(container, side, name);
        };
        CheckBounds(item, path, amount_of, arena, errors);
      });
    }
  }
}

void CheckQuota(const doc::Value& pod, const doc::Value& quota, base::Arena& arena,
                std::vector<FieldError>& errors) {
  const doc::Value spec = doc::MapAt(pod, "spec");
  const doc::Value quota_spec = doc::MapAt(quota, "spec");
  const doc::Value selector = doc::MapAt(quota_spec, "scopeSelector");
  const bool has_scopes = !doc::Items(quota_spec, "scopes").empty() ||
                          !doc::Items(selector, "matchExpressions").empty();
  const bool has_own_resources = doc::MapAt(spec, {"resources", "requests"}).size() != 0 ||
                                 doc::MapAt(spec, {"resources", "limits"}).size() != 0;
  // Before 1.38, any resources of the Pod itself excuse its containers from every counted name.
  const bool excuses_all = has_own_resources && schema::TargetKubernetes() < 38;
  if (has_scopes || (excuses_all && HasPodLevelResources())) return;
  const doc::Value hard = doc::MapAt(quota_spec, "hard");
  for (const doc::MapEntry& entry : hard.as_map()) {
    // In a quota, a name without a prefix counts requests: `cpu` means `requests.cpu`.
    const std::string_view counted = entry.key.as_string();
    const std::size_t dot = counted.find('.');
    const std::string_view side =
        dot == std::string_view::npos ? "requests" : counted.substr(0, dot);
    const std::string_view resource = counted.substr(dot + 1);
    if ((side != "requests" && side != "limits") || (resource != "cpu" && resource != "memory"))
      continue;
    if (HasPodLevelResources() && doc::MapAt(spec, {"resources", side}).Find(resource) != nullptr)
      continue;
    ForEachContainerOf(spec, arena, [&](const doc::Value& container, std::string_view path) {
      if (doc::MapAt(container, {"resources", side}).Find(resource) != nullptr) return;
      const std::string_view message =
          arena.Join({"Forbidden: failed quota: ", doc::MapAt(quota, "metadata").StringAt("name"),
                      ": must specify ", counted, " for: ", container.StringAt("name")});
      errors.push_back({Reason::kForbidden, path, message, path});
    });
  }
}

}  // namespace portcullis::validation
