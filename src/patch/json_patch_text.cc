#include <algorithm>
#include <iterator>
#include <string>

#include "base/shorten.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "patch/merge_parts.h"
#include "yaml/yaml.h"

namespace portcullis::patch {

std::string_view ProblemOf(const Operation& operation) {
  const std::string_view op = operation.op.value_or("unknown");
  if ((op == "add" || op == "replace") && !operation.has_value) {
    return "failed to decode 'value': operation, missing value field: missing value";
  }
  if ((op == "move" || op == "copy") && !operation.from) {
    return "failed to decode 'from': operation, missing from field: missing value";
  }
  constexpr std::string_view kKnown[] = {"add", "replace", "move", "copy", "remove", "test"};
  if (std::find(std::begin(kKnown), std::end(kKnown), op) == std::end(kKnown)) {
    return "unsupported operation";
  }
  return operation.path ? ""
                        : "failed to decode 'path': operation missing path field: missing value";
}

base::Result<std::vector<Operation>> ReadJsonPatchText(base::Arena& arena, std::string_view text) {
  const bool is_json = text.starts_with('[');
  auto patch = is_json ? json::Parse(text, arena) : yaml::Parse(text, arena);
  if (!patch.ok()) {
    base::Error error = patch.TakeError();
    if (!is_json) error.message = "failed to convert patchesJson6902 to JSON: " + error.message;
    return error;
  }
  if (!patch->is_list()) {
    return base::Error(base::ErrorCode::kInvalid,
                       "a JSON patch is a list of operations, not " +
                           (patch->is_null() ? std::string("null") : GoTypeName(*patch)));
  }
  PC_ASSIGN(std::vector<Operation> operations, DecodeJsonPatch(*patch));
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const std::string_view problem = ProblemOf(operations[i]);
    if (problem.empty()) continue;
    return base::Error(
        base::ErrorCode::kInvalid,
        "invalid operation " +
            json::Excerpt(patch->as_list()[i], base::kLongestText, {.sort_keys = true}) + ": " +
            std::string(problem));
  }
  return operations;
}

}  // namespace portcullis::patch
