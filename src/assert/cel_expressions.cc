#include "assert/cel_expressions.h"

#include <memory>
#include <string>

#include "cel/check/env.h"
#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/kyverno/libraries.h"
#include "cel/syntax/lexer.h"
#include "doc/edit.h"

namespace portcullis::assertion {
namespace {

std::shared_ptr<const cel::Env> NewCheckEnvironment() {
  const std::shared_ptr<const cel::Env> standard = cel::KyvernoBase();
  auto out = std::make_shared<cel::Env>(standard);
  out->options = standard->options;
  out->AddVariable("object", &cel::types::kDyn);
  out->AddVariable("bindings", &cel::types::kDyn);
  return out;
}

}  // namespace

bool ReadsCelVariable(std::string_view text) {
  using cel::TokenType;
  cel::Lexer lexer(text);
  cel::Token before;
  for (cel::Token token = lexer.NextVisible(); token.type != TokenType::kEof;
       before = token, token = lexer.NextVisible()) {
    // In JMESPath, `spec.object` is a field and `$object` is a named value.
    if (before.type == TokenType::kDot || before.Text(text) == "$") continue;
    if (token.Text(text) == "object" || token.Text(text) == "bindings") return true;
  }
  return false;
}

base::Result<doc::Value> EvaluateCel(std::string_view text, const doc::Value& object,
                                     const doc::Value& bindings, base::Arena& arena) {
  const auto failed = [text](std::string_view why) {
    return base::Error(base::ErrorCode::kInvalid,
                       "(" + std::string(text) + "): " + std::string(why));
  };
  static const std::shared_ptr<const cel::Env> environment = NewCheckEnvironment();
  cel::CompileFailure failure;
  const auto program = cel::Compile(environment, text, failure);
  if (program == nullptr) return failed(failure.message);
  cel::MapActivation variables;
  variables.Bind("object", object);
  variables.Bind("bindings", bindings);
  const doc::Value result = cel::Evaluate(*program, variables, arena).value;
  if (result.is_error()) return failed(cel::ErrorMessage(result));
  doc::Value plain;
  if (std::string error; !cel::ToNative(arena, result, plain, error)) return failed(error);
  // The result may point to the program's constants, so it is copied.
  return doc::DeepCopy(arena, plain);
}

}  // namespace portcullis::assertion
