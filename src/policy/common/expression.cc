#include "policy/common/expression.h"

#include <algorithm>
#include <array>
#include <span>

#include "cel/check/type.h"
#include "cel/eval/value_json.h"
#include "cel/lib/format.h"
#include "guide/error_help.h"

namespace portcullis::policy {
namespace {

const cel::Type kObjectType{cel::TypeKind::kStruct, "Object", {}};
const cel::Type kJsonPatchType{cel::TypeKind::kStruct, "JSONPatch", {}};
const std::array<const cel::Type*, 1> kJsonPatchParams = {&kJsonPatchType};
const cel::Type kJsonPatchListType{cel::TypeKind::kList, {}, kJsonPatchParams};

// The types that a place accepts, where they can be listed.
std::span<const cel::Type* const> AcceptedTypes(ResultType wanted) {
  static const std::array<const cel::Type*, 1> kBool = {&cel::types::kBool};
  static const std::array<const cel::Type*, 2> kText = {&cel::types::kString, &cel::types::kNull};
  static const std::array<const cel::Type*, 1> kObject = {&kObjectType};
  static const std::array<const cel::Type*, 1> kPatches = {&kJsonPatchListType};
  switch (wanted) {
    case ResultType::kBool:
      return kBool;
    case ResultType::kString:
      return std::span(kText).first(1);
    case ResultType::kStringOrNull:
      return kText;
    case ResultType::kObject:
      return kObject;
    case ResultType::kJsonPatchList:
      return kPatches;
    case ResultType::kAny:
    case ResultType::kStringList:
    case ResultType::kMap:
      break;
  }
  return {};
}

bool Fits(const cel::Type& got, ResultType wanted) {
  using cel::TypeKind;
  if (wanted == ResultType::kAny) return true;
  if (wanted == ResultType::kMap) {
    return got.kind == TypeKind::kMap && got.params.size() == 2 &&
           got.params[0]->kind == TypeKind::kString;
  }
  if (wanted == ResultType::kStringList) {
    return got.kind == TypeKind::kDyn ||
           (got.kind == TypeKind::kList && got.params.size() == 1 &&
            (got.params[0]->kind == TypeKind::kDyn || got.params[0]->kind == TypeKind::kString));
  }
  const auto types = AcceptedTypes(wanted);
  return std::any_of(types.begin(), types.end(),
                     [&](const cel::Type* type) { return cel::TypesEqual(*type, got); });
}

// What the value should have been, or nothing if it fits.
std::string_view UnmetResultType(const doc::Value& value, ResultType wanted) {
  const auto unless = [](bool fits, std::string_view name) {
    return fits ? std::string_view() : name;
  };
  switch (wanted) {
    case ResultType::kBool:
      return unless(value.is_bool(), "bool");
    case ResultType::kString:
      return unless(value.is_string(), "string");
    case ResultType::kStringOrNull:
      return unless(value.is_string() || value.is_null(), "string or null");
    case ResultType::kStringList:
    case ResultType::kJsonPatchList:
      return unless(value.is_list(), "list");
    case ResultType::kMap:
      // resource.Get gives null for an object that does not exist.
      return unless(value.is_map() || value.is_null(), "map");
    case ResultType::kObject:
      return unless(cel::IsStruct(value) && cel::AsStruct(value).type_name == kObjectType.name,
                    "Object");
    case ResultType::kAny:
      break;
  }
  return {};
}

}  // namespace

doc::Value CheckedResult(const Expression& expression, const doc::Value& value,
                         base::Arena& arena) {
  const std::string_view unmet = UnmetResultType(value, expression.wanted);
  if (unmet.empty() || value.is_error()) return value;
  return doc::Value::Error(arena.New<doc::ErrorRep>(arena.Join(
      {"the expression must return ", unmet, ", but returned ", cel::RuntimeTypeName(value)})));
}

std::vector<std::string> ResultNames(ResultType wanted) {
  std::vector<std::string> names;
  for (const cel::Type* type : AcceptedTypes(wanted)) names.push_back(cel::RuntimeName(*type));
  return names;
}

Expression CompileExpression(const std::shared_ptr<const cel::Env>& environment,
                             std::string_view source, ResultType wanted, ProblemWording wording) {
  using Kind = ExpressionProblem::Kind;
  Expression out;
  out.source = source;
  out.wanted = wanted;
  cel::CompileFailure failure;
  auto program = cel::Compile(environment, source, failure);
  if (program == nullptr && failure.stage == cel::CompileFailure::Stage::kCompile) {
    out.error = wording({Kind::kCompile, failure.message, wanted, {}});
    out.help = guide::HelpForExpression(*environment, source);
    return out;
  }
  // The servers look at the type before they make the program, so a wrong type is told first. Of an
  // expression without a program only the name of its type is known.
  const std::vector<std::string> names = ResultNames(wanted);
  const bool fits = program != nullptr
                        ? Fits(program->result_type(), wanted)
                        : names.empty() || std::find(names.begin(), names.end(),
                                                     failure.result_type) != names.end();
  if (!fits) {
    const std::string got =
        program == nullptr ? failure.result_type : cel::RuntimeName(program->result_type());
    out.error = wording({Kind::kResult, {}, wanted, got});
    if (wanted == ResultType::kBool && got == "dyn")
      out.help = "the type of a field is not known in advance: add `== true` if it is a bool";
    if (wanted == ResultType::kObject)
      out.help =
          "write " + base::Edit("Object{metadata: Object.metadata{labels: {'team': 'web'}}}");
  } else if (program == nullptr) {
    out.error = wording({Kind::kProgram, failure.message, wanted, {}});
    out.internal_error = true;
  } else {
    out.program = std::move(program);
  }
  return out;
}

}  // namespace portcullis::policy
