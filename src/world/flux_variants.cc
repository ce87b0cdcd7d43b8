#include "world/flux_variants.h"

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "world/environments.h"

namespace portcullis::world {
namespace {

base::Error VariantWarning(const std::string& effect, base::SourceSpan span) {
  base::Error warning(base::ErrorCode::kNotFound,
                      "Flux Kustomizations substitute different values here; " + effect);
  warning.span = std::move(span);
  warning.hint = "define `environments` in portcullis.yaml, or pass --flux-var NAME=VALUE";
  return warning;
}

}  // namespace

const doc::Value* EarlierNamesake(std::span<const doc::Value> variants, const doc::Value& variant) {
  const auto name_of = [](const doc::Value& object) {
    const doc::Value metadata = doc::MapAt(object, "metadata");
    return std::pair(metadata.StringAt("namespace"), metadata.StringAt("name"));
  };
  for (const doc::Value& earlier : variants) {
    if (&earlier == &variant) break;
    if (name_of(earlier) == name_of(variant)) return &earlier;
  }
  return nullptr;
}

bool DifferForPods(const doc::Value& a, const doc::Value& b) {
  if (IsLimitKind(a.StringAt("apiVersion"), a.StringAt("kind")))
    return !doc::DataEqual(doc::MapAt(a, "spec"), doc::MapAt(b, "spec"));
  return input::RoleOf(a.StringAt("apiVersion"), a.StringAt("kind")) ==
             input::DocumentRole::kNamespace &&
         !doc::DataEqual(doc::MapAt(a, {"metadata", "labels"}),
                         doc::MapAt(b, {"metadata", "labels"}));
}

std::optional<base::Error> PooledLimitsWarning(const input::Document& document,
                                               std::span<const doc::Value> variants) {
  if (!IsLimitKind(document.api_version, document.kind)) return std::nullopt;
  std::map<std::string_view, doc::Value> first_by_namespace;
  for (const doc::Value& variant : variants) {
    const std::string_view ns = doc::MapAt(variant, "metadata").StringAt("namespace");
    const auto [first, is_new] = first_by_namespace.try_emplace(ns, variant);
    if (!is_new && DifferForPods(first->second, variant) &&
        EarlierNamesake(variants, variant) == nullptr)
      return VariantWarning("Pods are checked against all the resulting limits of their namespace",
                            document.Locate({}));
  }
  return std::nullopt;
}

base::Error FirstVariantWarning(base::SourceSpan span) {
  return VariantWarning("the first is used", std::move(span));
}

}  // namespace portcullis::world
