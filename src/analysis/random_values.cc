#include "analysis/random_values.h"

#include <array>
#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"

namespace portcullis::analysis {

doc::Value PartsBehindValues(const doc::Value& rule, bool is_classic, base::Arena& arena) {
  if (is_classic) return WithoutSyncSettings(rule, is_classic, arena);
  const std::array parts = {doc::Value::List(doc::Items(rule, "variables")),
                            doc::Value::List(doc::Items(rule, "generate"))};
  return doc::MakeList(arena, parts);
}

doc::Value WithoutSyncSettings(const doc::Value& rule, bool is_classic, base::Arena& arena) {
  const std::string_view section = is_classic ? "generate" : "evaluation";
  doc::MapBuilder settings(doc::MapAt(rule, section));
  for (const std::string_view name :
       {"synchronize", "generateExisting", "orphanDownstreamOnPolicyDelete"})
    settings.Remove(name);
  return doc::WithEntry(arena, rule, section, settings.Build(arena));
}

}  // namespace portcullis::analysis
