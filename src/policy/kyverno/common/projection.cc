#include "policy/kyverno/common/projection.h"

#include <cstdint>
#include <string>
#include <utility>

#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/kyverno/libraries.h"

namespace portcullis::policy::kyverno {

base::Result<Projection> Projection::Compile(const doc::Value& item,
                                             std::string_view jmespath_field) {
  const std::string_view source = item.StringAt("expression");
  const std::string_view query = item.StringAt(jmespath_field);
  const std::string field(jmespath_field);
  if (source.empty() == query.empty()) {
    return base::Error(base::ErrorCode::kInvalid,
                       "a projection needs exactly one of expression and " + field, "expression");
  }
  Projection out;
  if (source.empty()) {
    auto parsed = jmespath::Expression::Parse(query);
    if (!parsed.ok()) return base::Error(parsed.error().code, parsed.error().message, field);
    out.jmespath_ = std::make_shared<const jmespath::Expression>(std::move(*parsed));
    return out;
  }
  cel::CompileFailure failure;
  out.cel_ = cel::Compile(cel::KyvernoProjectionEnvironment(), source, failure);
  if (out.cel_ == nullptr)
    return base::Error(base::ErrorCode::kInvalid, failure.message, "expression");
  return out;
}

base::Result<doc::Value> Projection::Evaluate(const doc::Value& data, base::Arena& arena) const {
  if (jmespath_ != nullptr) {
    jmespath::Host host;
    const jmespath::Answer answer = jmespath_->Evaluate(data, host, arena);
    if (answer.ok()) return answer.value;
    return base::Error(base::ErrorCode::kInvalid, std::string(answer.error));
  }
  // The limit is ten times what the API server allows an expression, because the data may hold all
  // objects of a kind.
  constexpr std::uint64_t kProjectionCostLimit = 10'000'000;
  cel::MapActivation variables;
  variables.Bind("object", data);
  const doc::Value value =
      cel::Evaluate(*cel_, variables, arena, {.cost_limit = kProjectionCostLimit}).value;
  if (value.is_error())
    return base::Error(base::ErrorCode::kInvalid, std::string(cel::ErrorMessage(value)));
  doc::Value plain;
  std::string problem;
  if (cel::ToNative(arena, value, plain, problem)) return plain;
  return base::Error(base::ErrorCode::kInvalid,
                     "the result of the projection cannot be stored as JSON: " + problem);
}

}  // namespace portcullis::policy::kyverno
