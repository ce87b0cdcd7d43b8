#include "search/coverage.h"

#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/policy.h"

namespace portcullis::search {
namespace {

// Adds the path of each item of `list` to `out`. Returns false if the list is missing or empty.
bool AddItemPaths(const doc::Value* list, const std::string& path, std::vector<std::string>& out) {
  if (list == nullptr || !list->is_list()) return false;
  for (std::size_t i = 0; i < list->size(); ++i)
    out.push_back(path + "[" + std::to_string(i) + "]");
  return list->size() != 0;
}

}  // namespace

std::vector<std::string> ValidationPaths(const doc::Value& policy) {
  std::vector<std::string> out;
  const doc::Value* spec = policy.Find("spec");
  if (spec == nullptr) return out;
  const doc::Value validations = doc::Value::List(model::CelSpec(*spec).validations());
  AddItemPaths(&validations, "spec.validations", out);
  std::size_t number = 0;
  for (const model::Rule& rule : model::DecodePolicy(*spec).rules) {
    const std::string path = "spec.rules[" + std::to_string(number++) + "]";
    const bool has_parts =
        AddItemPaths(rule.validate.cel.value.Find("expressions"),
                     path + ".validate.cel.expressions", out) ||
        AddItemPaths(&rule.validate.foreach.value, path + ".validate.foreach", out);
    if (!has_parts && rule.validates()) out.push_back(path);
  }
  return out;
}

bool ShowsFailure(const policy::ResultRow& row, std::string_view path) {
  return (row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kWarn) &&
         row.policy_path.starts_with(path);
}

}  // namespace portcullis::search
