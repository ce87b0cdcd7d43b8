#include "analysis/random_values.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "model/cel_spec.h"
#include "model/field_names.h"

namespace portcullis::analysis {

doc::Value PartsBehindValues(const doc::Value& rule, bool is_classic, base::Arena& arena) {
  if (is_classic) return WithoutSyncSettings(rule, is_classic, arena);
  const std::array parts = {doc::Value::List(model::CelSpec(rule).variables()),
                            doc::Value::List(doc::Items(rule, "generate"))};
  return doc::MakeList(arena, parts);
}

doc::Value WithoutSyncSettings(const doc::Value& rule, bool is_classic, base::Arena& arena) {
  const std::string_view section = is_classic ? "generate" : "evaluation";
  doc::MapBuilder settings(doc::MapAt(rule, section));
  for (const std::string_view name :
       {model::field::kSynchronize, model::field::kGenerateExisting, model::field::kOrphan})
    settings.Remove(name);
  return doc::WithEntry(arena, rule, section, settings.Build(arena));
}

bool IsReadIn(const Rule& rule, std::string_view path,
              std::initializer_list<std::string_view> fields) {
  const auto read = rule.reads.find(path);
  return read != rule.reads.end() &&
         std::ranges::any_of(read->second.places, [&](std::string_view place) {
           return std::ranges::count(fields, place.substr(0, place.find('/'))) != 0;
         });
}

bool GeneratesRequester(const Rule& rule) {
  constexpr std::string_view kRequester[] = {"request/userInfo", "serviceAccountName",
                                             "serviceAccountNamespace"};
  return std::ranges::any_of(kRequester, [&](std::string_view path) {
    return IsReadIn(rule, path, {"generate", "variables", "context"});
  });
}

}  // namespace portcullis::analysis
