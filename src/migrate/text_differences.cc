#include "migrate/text_differences.h"

#include <algorithm>

namespace portcullis::migrate {
namespace {

// A documented difference that shows in one member of a policy or exception.
struct MemberDifference {
  std::string_view kind;  // the end of its name; empty: any
  bool (*is_shown_by)(std::string_view key, const Value& value);
  std::string_view message;
};

bool TextHas(const Value& value, std::string_view part) {
  return value.is_string() && Contains(value.as_string(), part);
}

bool SelectsNamespacesByLabel(std::string_view key, const Value& value) {
  return key == "resources" && value.Find("namespaceSelector") != nullptr &&
         std::ranges::count(StringsAt(value, "kinds"), "Namespace") != 0;
}

// Whether a strategic merge patch has a map for which `test` holds, at any depth.
bool PatchHas(std::string_view key, const Value& patch, bool (*test)(const Value& map)) {
  bool is_found = false;
  if (key == "patchStrategicMerge")
    ForEachMember(patch, [&](std::string_view, const Value& one) {
      is_found = is_found || (one.is_map() && test(one));
    });
  return is_found;
}

bool HasKeyStartingWith(const Value& map, std::string_view start) {
  return map.is_map() && std::ranges::any_of(map.as_map(), [start](const doc::MapEntry& entry) {
           return entry.key.is_string() && entry.key.as_string().starts_with(start);
         });
}

bool HasSeveralAnchoredItems(const Value& map) {
  return std::ranges::any_of(map.as_map(), [](const doc::MapEntry& entry) {
    return entry.value.is_list() &&
           std::ranges::count_if(entry.value.as_list(), [](const Value& item) {
             return HasKeyStartingWith(item, "(");
           }) > 1;
  });
}

// An item such as {(name): "*", +(imagePullPolicy): Always}, which stands for many.
bool AddsToEachItem(const Value& item) {
  const std::string_view name = item.StringAt("(name)", item.StringAt("(image)"));
  bool adds = false;
  if (Contains(name, "*"))
    ForEachMember(
        item, [&](std::string_view key, const Value&) { adds = adds || key.starts_with("+("); });
  return adds;
}

// One below a conditional anchor, as in `<(emptyDir): {}`, is only tested.
bool WritesEmptyMap(const Value& patch) {
  if (patch.is_list()) return std::ranges::any_of(patch.as_list(), WritesEmptyMap);
  if (!patch.is_map()) return false;
  return patch.size() == 0 || std::ranges::any_of(patch.as_map(), [](const doc::MapEntry& entry) {
           const std::string_view key = entry.key.is_string() ? entry.key.as_string() : "";
           return !key.starts_with("(") && !key.starts_with("<(") && WritesEmptyMap(entry.value);
         });
}

bool HasAnchoredListWithoutMergeKey(const Value& map) {
  constexpr std::string_view kUnmerged[] = {
      "tolerations",      "envFrom",          "rules", "subjects", "tls", "paths",
      "matchExpressions", "nodeSelectorTerms"};
  return std::ranges::any_of(kUnmerged, [&](std::string_view list) {
    return std::ranges::any_of(doc::Items(map, list),
                               [](const Value& item) { return HasKeyStartingWith(item, "("); });
  });
}

bool HasAnchorOnMap(const Value& map) {
  return std::ranges::any_of(map.as_map(), [](const doc::MapEntry& entry) {
    return entry.key.is_string() && entry.key.as_string().starts_with("(") && entry.value.is_map();
  });
}

bool ComputesWithElementIndex(std::string_view key, const Value& value) {
  return (key == "key" && TextHas(value, "elementIndex")) || TextHas(value, "(elementIndex") ||
         TextHas(value, ", elementIndex");
}

bool NarrowsDeletingPolicy(std::string_view, const Value& spec) {
  return (!doc::Items(spec, "images").empty() || !doc::Items(spec, "allowedValues").empty()) &&
         std::ranges::any_of(doc::Items(spec, "policyRefs"), [](const Value& reference) {
           return reference.StringAt("kind").ends_with("DeletingPolicy");
         });
}

bool GeneratesBuiltInObject(std::string_view key, const Value& value) {
  const std::string_view kind = value.StringAt("kind");
  const std::string_view name = value.StringAt("name");
  return (key == "generate" || key == "foreach") &&
         ((kind == "ServiceAccount" && name == "default") ||
          (kind == "ConfigMap" && name == "kube-root-ca.crt"));
}

constexpr MemberDifference kMemberDifferences[] = {
    {"", GeneratesBuiltInObject,
     "Kubernetes creates this object first in each new Namespace. Kyverno overwrites it, and "
     "Portcullis leaves it unchanged with an error; use a mutate rule instead"},
    {"",
     [](std::string_view key, const Value& value) { return PatchHas(key, value, HasAnchorOnMap); },
     "a conditional anchor on a map is now only tested; Kyverno writes it into the object"},
    {"", ComputesWithElementIndex,
     "elementIndex is now an ordinary number; in Kyverno it equals no literal, and functions "
     "reject it"},
    {"PolicyException", NarrowsDeletingPolicy,
     "its images and allowedValues no longer exempt the whole object from deletion. The policy "
     "must "
     "read them, or it stops with an error"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, HasAnchoredListWithoutMergeKey);
     },
     "the items of a list without a merge key that no anchor selects are now kept; Kyverno drops "
     "them"},
    {"", [](std::string_view, const Value& value) { return TextHas(value, "semver_compare("); },
     "semver_compare is now an error for a version such as latest or 1.2; Kyverno takes it for "
     "0.0.0"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, HasSeveralAnchoredItems);
     },
     "all anchored items of a list are now patched; Kyverno loses all but the last"},
    {"",
     [](std::string_view key, const Value& value) { return PatchHas(key, value, AddsToEachItem); },
     "+( ) in a list is now resolved for each item; Kyverno resolves it for the first and reuses "
     "that"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "patchStrategicMerge" && WritesEmptyMap(value);
     },
     "the empty maps of its patch, such as emptyDir: {}, are now kept; Kyverno drops them"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, [](const Value& map) {
         return std::ranges::any_of(doc::Items(map, "initContainers"), [](const Value& item) {
           return HasKeyStartingWith(item, "(") || Contains(item.StringAt("name"), "element");
         });
       });
     },
     "patched init containers now keep their order; Kyverno moves them to the front"},
    {"PolicyException",
     [](std::string_view key, const Value& value) {
       return key == "expression" && TextHas(value, "object.spec") &&
              !TextHas(value, "object.kind") && !TextHas(value, "spec.template");
     },
     "for a Pod controller, object.spec now means its Pod template; in Kyverno it is the "
     "controller's"},
    {"", [](std::string_view, const Value& value) { return TextHas(value, "is_external_url("); },
     "is_external_url resolves no host names, so it fails for them"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "apiCall" && value.StringAt("method") == "POST" &&
              !value.StringAt("urlPath").empty() &&
              !Contains(value.StringAt("urlPath"), "accessreviews");
     },
     "it sends a POST to the API server, which fails unless it is an access review"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "expression" && TextHas(value, "resource.Post(") &&
              !TextHas(value, "accessreviews");
     },
     "it sends a POST to the API server, which fails unless it is an access review"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "kinds" && TextHas(value, "Pod/status");
     },
     "a rule for Pod/status no longer matches requests for ephemeral containers"},
    {"",
     [](std::string_view key, const Value& value) {
       return key.ends_with("ailureActionOverrides") && value.Find("namespaceSelector") != nullptr;
     },
     "an action override with a selector now always sees the labels of the Namespace, and its "
     "namespaces must match as well"},
    {"CleanupPolicy", SelectsNamespacesByLabel,
     "its namespaceSelector now tests a Namespace's own labels; in Kyverno it holds for all"},
    {"PolicyException", SelectsNamespacesByLabel,
     "its namespaceSelector now tests a Namespace's own labels; in Kyverno it holds for all"},
    {"PolicyException",
     [](std::string_view key, const Value& value) {
       return key == "resources" && !doc::Items(value, "operations").empty();
     },
     "it now exempts only its operations, which Kyverno ignores"},
};

}  // namespace

std::vector<std::string_view> DifferencesInText(const Value& document) {
  std::vector<std::string_view> out;
  const std::string_view kind = document.StringAt("kind");
  ForEachMember(MapAt(document, "spec"), [&](std::string_view key, const Value& value) {
    for (const MemberDifference& one : kMemberDifferences) {
      if (kind.ends_with(one.kind) && one.is_shown_by(key, value)) out.push_back(one.message);
    }
  });
  return out;
}

}  // namespace portcullis::migrate
