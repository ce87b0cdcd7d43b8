// Compares the variants of a manifest: the objects that result when several Flux Kustomizations
// deploy it with different variables.

#include "world/flux_variants.h"

#include <utility>

#include "doc/accessors.h"
#include "world/environments.h"

namespace portcullis::world {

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

base::Error FirstVariantWarning(base::SourceSpan span) {
  base::Error warning(base::ErrorCode::kNotFound,
                      "Flux Kustomizations substitute different values here; the first is used");
  warning.span = std::move(span);
  warning.hint = "define `environments` in portcullis.yaml, or pass --flux-var NAME=VALUE";
  return warning;
}

}  // namespace portcullis::world
