// `cel eval` and `cel check`: one expression in a named environment.

#include <unistd.h>
#include <cstdio>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "base/arena.h"
#include "base/text.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "cli/commands/commands.h"
#include "doc/edit.h"
#include "guide/error_help.h"
#include "guide/plain_value.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"
#include "report/expression_error.h"
#include "report/output.h"
#include "report/results.h"
#include "schema/kubernetes_version.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// The named environment, adapted to the flags and to the variables given: what it does not declare
// itself is dyn. Null with a message printed.
std::shared_ptr<const cel::Env> Environment(const Args& args, const Value& variables) {
  auto env = cel::EnvironmentByName(args.cel.environment);
  if (env == nullptr) {
    report::PrintLine(
        "error: unknown environment \"" + args.cel.environment +
            "\": expected cel, k8s, k8s-admission, k8s-map, "
            "k8s-new-1.NN, kyverno-base, kyverno-matchimage, kyverno-http, kyverno-envoy, "
            "kyverno-vpol, -mpol, -gpol, -dpol, -ivpol, or a namespaced variant such as "
            "kyverno-nvpol",
        stderr);
    return nullptr;
  }
  std::vector<std::string_view> undeclared;
  if (variables.is_map()) {
    for (const doc::MapEntry& entry : variables.as_map()) {
      const std::string_view name = entry.key.as_string();
      if (env->FindVariable(name) == nullptr) undeclared.push_back(name);
    }
  }
  if (args.cel.container.empty() && !args.cel.no_macros && undeclared.empty()) return env;
  auto own = std::make_shared<cel::Env>(env);
  own->options = env->options;
  own->options.container = args.cel.container;
  for (const std::string_view name : undeclared) own->AddVariable(name, &cel::types::kDyn);
  if (args.cel.no_macros) own->options.parser = cel::ParserOptions{.standard_macros = false};
  return own;
}

// The variables given, and what the libraries of the environment declare. Policies in a namespace
// live in `default`.
class Variables final : public cel::MapActivation {
 public:
  Variables(const Args& args, const Value& values, base::Arena& arena)
      : policy_namespace_(args.cel.environment.starts_with("kyverno-n") ? "default" : ""),
        arena_(arena) {
    for (const doc::MapEntry& entry : values.as_map()) Bind(entry.key.as_string(), entry.value);
  }
  bool Resolve(std::string_view name, Value& out) override {
    if (MapActivation::Resolve(name, out)) return true;
    if (name == "authorizer") {
      out = cel::MakeAuthorizer(arena_);
      return true;
    }
    return cel::KyvernoVariable(name, policy_namespace_, arena_, out);
  }

 private:
  std::string_view policy_namespace_;
  base::Arena& arena_;
};

void PrintDocument(const Args& args, const Value& document) {
  std::string text;
  if (args.format == "json") {
    json::Write(document, &text);
    text += '\n';
  } else {
    for (const doc::MapEntry& entry : document.as_map()) {
      text += std::string(entry.key.as_string()) + ": ";
      text += entry.value.is_string() ? std::string(entry.value.as_string())
                                      : json::ToString(entry.value);
      text += '\n';
    }
    return report::PrintText(text, stdout);
  }
  std::fwrite(text.data(), 1, text.size(), stdout);
}

// What people are told of an expression that fails, as of one in a file: its place and line, a mark
// and help.
void ShowFailure(const Args& args, std::string_view message, std::string help) {
  input::Diagnostic diagnostic;
  base::Error& error = diagnostic.error;
  error.message = message;
  error.hint = std::move(help);
  std::size_t begin = 0;
  const auto found = guide::FindExpressionErrors(message, &begin);
  if (!found.empty()) error.span = {"expression", found.front().line, found.front().mark};
  const bool color = UseColor(args, STDERR_FILENO);
  diagnostic = report::Printable(std::move(diagnostic));
  std::string text = report::ExpressionErrorText(diagnostic, color);
  if (text.empty()) text = report::DiagnosticText(diagnostic, color);
  report::PrintText(text, stderr);
}

// `member`: what the failure is called in the document for machines.
int PrintFailure(const Args& args, std::string_view member, std::string_view message,
                 std::string help) {
  if (args.format == "text") {
    ShowFailure(args, message, std::move(help));
    return kExitFindings;
  }
  base::Arena arena;
  const doc::MapEntry entries[] = {{Value::String(member), Value::String(message)}};
  PrintDocument(args, doc::MakeMap(arena, entries));
  return kExitFindings;
}

// Reads --vars; false with a message printed.
bool LoadVariables(const Args& args, base::Arena& arena, Value& variables) {
  if (args.cel.vars_file.empty()) return true;
  const auto text = pipeline::ReadText(args.cel.vars_file);
  auto document =
      text.ok() ? yaml::Parse(arena.CopyString(*text), arena) : base::Result<Value>(text.error());
  if (!document.ok()) {
    base::Error error = document.TakeError();
    error.span.file = args.cel.vars_file;
    report::PrintText(
        report::DiagnosticText({input::Severity::kError, error}, UseColor(args, STDERR_FILENO)),
        stderr);
    return false;
  }
  if (!document->is_map()) {
    report::PrintLine(args.cel.vars_file + ": error: an object of variables is expected", stderr);
    return false;
  }
  variables = *document;
  return true;
}

constexpr const char* kUsualEnvironment = "k8s";

// One in which the expression compiles; empty when there is none.
std::string FindEnvironment(Args args, const Value& variables) {
  for (const char* name :
       {kUsualEnvironment, "k8s-map", "kyverno-vpol", "kyverno-mpol", "kyverno-gpol",
        "kyverno-dpol", "kyverno-ivpol", "kyverno-matchimage", "kyverno-http", "kyverno-envoy"}) {
    args.cel.environment = name;
    cel::CompileFailure failure;
    if (cel::Compile(Environment(args, variables), args.cel.expression, failure) != nullptr) {
      return name;
    }
  }
  return {};
}

// Compiles the expression in the environment that was named, or else in the first one that has all
// that it needs: `args` then names it, and people are told if it is not the usual one.
std::shared_ptr<const cel::Program> CompileOrReport(Args& args, const Value& variables,
                                                    int& status) {
  if (args.cel.environment.empty() && args.kubernetes != 0)
    args.cel.environment = "k8s-new-" + schema::KubernetesName(schema::NewExpressionsVersion());
  const bool is_named = !args.cel.environment.empty();
  if (!is_named) args.cel.environment = kUsualEnvironment;
  auto env = Environment(args, variables);
  if (env == nullptr) {
    status = kExitInput;
    return nullptr;
  }
  cel::CompileFailure failure;
  auto program = cel::Compile(env, args.cel.expression, failure);
  if (program != nullptr) return program;
  const std::string other = FindEnvironment(args, variables);
  if (!is_named && !other.empty()) {
    args.cel.environment = other;
    report::PrintLine("note: this needs --env " + other, stderr);
    return cel::Compile(Environment(args, variables), args.cel.expression, failure);
  }
  // A constant that cannot be folded belongs to compiling as far as a user is concerned.
  status = PrintFailure(args, "compileError", failure.message,
                        other.empty() ? guide::HelpForExpression(*env, args.cel.expression).text
                                      : "--env " + other + " supports this expression");
  return nullptr;
}

}  // namespace

namespace {

// Evaluates the expression once with these variables and prints what it gives. `title` names the
// document that it is about; empty when there is only one.
int EvaluateOnce(Args args, const Value& variables, const std::string& title) {
  int status = kExitClean;
  const auto program = CompileOrReport(args, variables, status);
  if (program == nullptr) return status;
  base::Arena arena;
  Variables activation(args, variables, arena);
  const cel::EvalResult result = cel::Evaluate(*program, activation, arena);
  const bool is_text = args.format == "text";
  if (result.value.is_error()) {
    if (!title.empty() && is_text) report::PrintText(report::PrintableLine(title) + ": ", stderr);
    const std::string message(cel::ErrorMessage(result.value));
    return PrintFailure(args, "evalError", message,
                        guide::HelpForEvaluation(message, args.cel.expression, "", "").text);
  }
  if (is_text) {
    if (!title.empty()) report::PrintText(report::PrintableLine(title) + ": ", stdout);
    report::PrintText(guide::PlainValue(result.value) + "\n", stdout);
    return kExitClean;
  }
  const doc::MapEntry entries[] = {
      {Value::String("value"), cel::ToExprValue(arena, result.value)},
      {Value::String("cost"), Value::Int(static_cast<std::int64_t>(result.cost))}};
  PrintDocument(args, doc::MakeMap(arena, entries));
  return kExitClean;
}

// The variables that a document stands for: `object`, and what else a review holds.
Value VariablesOf(const Value& given, const Value& document, base::Arena& arena) {
  doc::MapBuilder out(given);
  const Value* request = document.Find("request");
  if (document.StringAt("kind") != "AdmissionReview" || request == nullptr || !request->is_map()) {
    out.Set("object", document);
    return out.Build(arena);
  }
  out.Set("request", *request);
  for (const std::string_view name : {"object", "oldObject"}) {
    const Value* object = request->Find(name);
    out.Set(name, object == nullptr ? Value::Null() : *object);
  }
  return out.Build(arena);
}

}  // namespace

int RunCelEval(const Args& args) {
  base::Arena arena;
  Value variables = Value::EmptyMap();
  if (!LoadVariables(args, arena, variables)) return kExitInput;
  if (args.resources.empty()) return EvaluateOnce(args, variables, {});

  DiagnosticSink sink(nullptr, ConsoleOf(args));
  input::Diagnostics found;
  input::StreamOptions options;
  options.keep_limit = input::kKeepAll;
  input::DocumentStream stream(input::ExpandPaths(args.resources, &found), options);
  std::size_t seen = 0;
  sink.Take(found, &seen);
  std::vector<input::Document> documents;
  for (input::Document document; stream.Next(&document);) documents.push_back(document);
  seen = 0;
  sink.Take(stream.diagnostics(), &seen);
  int status = sink.errors() != 0 ? kExitInput : documents.empty() ? kExitNothing : kExitClean;
  for (const input::Document& document : documents) {
    const std::string title = documents.size() == 1
                                  ? std::string()
                                  : report::PrintableLine(document.Locate({}).ToString());
    const int one = EvaluateOnce(args, VariablesOf(variables, document.root, arena), title);
    if (status != kExitInput && one != kExitClean) status = one;
  }
  return status;
}

int RunCelCheck(const Args& given) {
  Args args = given;
  int status = kExitClean;
  const auto program = CompileOrReport(args, Value::EmptyMap(), status);
  if (program == nullptr) return status;
  base::Arena arena;
  const std::string type = cel::CheckerName(program->result_type());
  const doc::MapEntry entries[] = {{Value::String("type"), Value::String(type)}};
  PrintDocument(args, doc::MakeMap(arena, entries));
  return kExitClean;
}

}  // namespace portcullis::cli
