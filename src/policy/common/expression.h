#ifndef PORTCULLIS_POLICY_COMMON_EXPRESSION_H_
#define PORTCULLIS_POLICY_COMMON_EXPRESSION_H_

// The CEL expressions of a policy. Every family compiles them here when a policy is loaded, and
// evaluates them with a PolicyActivation (activation.h) whenever a request meets the policy.
//
//   Expression e = CompileExpression(environment, "object.spec.replicas < 3", ResultType::kBool,
//                                    wording);
//   if (!e) errors.Invalid("spec.validations[0].expression", e.source, e.error);
//
// An Expression never changes once it is compiled, keeps alive what its program needs, and may be
// shared by threads.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/hint.h"
#include "cel/check/env.h"
#include "cel/eval/program.h"

namespace portcullis::policy {

// What an expression must yield in its place.
enum class ResultType : std::uint8_t {
  kAny,
  kBool,
  kString,
  kStringOrNull,
  kStringList,     // list(string); list(dyn) and dyn may turn out to be one
  kMap,            // a map with strings for keys
  kJsonPatchList,  // list(JSONPatch)
  kObject,         // the Object{...} of an apply configuration
};

// Why an expression cannot be used.
struct ExpressionProblem {
  enum class Kind : std::uint8_t {
    kCompile,  // it is no CEL, names what does not exist or mixes types: `message` says what
    kResult,   // it yields `got` where `wanted` is asked for
    kProgram,  // it compiles, but some part can never be evaluated, such as a broken regular
               // expression: `message` says what
  };
  Kind kind = Kind::kCompile;
  std::string_view message = {};
  ResultType wanted = ResultType::kAny;
  std::string_view got = {};  // the name of a type: `list(int)`
};

// The sentence in which a family reports a problem.
using ProblemWording = std::string (*)(const ExpressionProblem& problem);

struct Expression {
  std::string source;                           // as its author wrote it
  std::shared_ptr<const cel::Program> program;  // null: it cannot be used, or there is none
  std::string error;                            // why it cannot be used
  base::Hint help;                              // what was probably meant, for people; often empty
  // The problem is of the kind kProgram, which the API server reports as an error of its own.
  bool internal_error = false;
  ResultType wanted = ResultType::kAny;

  explicit operator bool() const { return program != nullptr; }
};

Expression CompileExpression(const std::shared_ptr<const cel::Env>& environment,
                             std::string_view source, ResultType wanted, ProblemWording wording);

// `value`, or an error if it does not have the type that the expression's field needs. The compiled
// type promises nothing: `([true] + dyn([1]))[1]` compiles as a bool, and gives a number. Whoever
// reads a list checks its items.
doc::Value CheckedResult(const Expression& expression, const doc::Value& value, base::Arena& arena);

// The names of the types that `wanted` allows: {"string", "null_type"}. Empty for kAny, and for
// the types that no list of names describes.
std::vector<std::string> ResultNames(ResultType wanted);

// A variable or a match condition.
struct NamedExpression {
  std::string name;
  Expression expression;
};

// A rule that must be true of an object, with the message for objects of which it is not.
struct Validation {
  Expression expression;
  Expression message_expression;  // without a program: there is none
  std::string message;
  std::string reason;  // of the API server's answer: "Forbidden"; empty: the usual one
};

struct AuditAnnotation {
  std::string key;
  Expression value;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_EXPRESSION_H_
