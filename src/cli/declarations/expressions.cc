// Declares `cel` and `jp`, which let the user try out a CEL or JMESPath expression.

#include "cli/commands/commands.h"
#include "cli/declarations/declarations.h"
#include "cli/declarations/shared_flags.h"

namespace portcullis::cli {
namespace {

void AddCelFlags(Command& command, Parsed& parsed) {
  CelArgs& cel = parsed.args.cel;
  const FlagGroup flags = command.Group();
  flags.Add("expression", &cel.expression, "the expression").Required();
  flags.Add("--env NAME", &cel.environment,
            "which functions and variables exist: k8s (Kubernetes' libraries), k8s-admission "
            "(ValidatingAdmissionPolicy), k8s-map (MutatingAdmissionPolicy) or kyverno-vpol "
            "(ValidatingPolicy). An unknown name lists the others. Without this flag or "
            "--kubernetes-version, Portcullis picks one in which the expression compiles");
  flags.Add("--container NAME", &cel.container,
            "CEL container: the prefix for resolving unqualified names");
  flags.Add("--no-macros", &cel.no_macros, "parse without macros");
  AddKubernetesVersion(command, parsed.args);
  AddOutput(command, parsed);
}

}  // namespace

void DeclareCel(Command& program, Parsed& parsed) {
  Args& args = parsed.args;
  Command& cel = program.Add({.name = "cel", .summary = "Evaluate or check one CEL expression"});

  Command& eval =
      cel.Add({.name = "eval",
               .summary = "Evaluate an expression",
               .run = RunCelEval,
               .statuses = {"the expression has a value, even if that is false",
                            "it does not compile, or its evaluation fails",
                            "invalid usage or input", "-r names no manifest"},
               .examples = {"portcullis cel eval '[1, 2].map(x, x * 2)'",
                            "portcullis cel eval 'object.spec.replicas > 1' -r deployment.yaml"}});
  eval.Group().Add("--vars FILE", &args.cel.vars_file,
                   "JSON or YAML file that maps variable names to values");
  eval.Group().Add(
      "-r,--resource,--resources PATH...", &args.resources,
      "manifests to bind to `object`; an AdmissionReview also sets `request` and `oldObject`");
  AddCelFlags(eval, parsed);

  Command& check =
      cel.Add({.name = "check",
               .summary = "Type-check an expression",
               .run = RunCelCheck,
               .statuses = {"the expression compiles", "it does not compile", "invalid usage"},
               .examples = {"portcullis cel check 'has(object.spec)'",
                            "portcullis cel check 'request.operation' --env k8s-admission"}});
  AddCelFlags(check, parsed);

  Command& functions =
      cel.Add({.name = "functions",
               .summary = "List CEL functions",
               .run = RunCelFunctions,
               .statuses = {"success", "", "invalid usage", "no function matches"},
               .examples = {"portcullis cel functions", "portcullis cel functions quantity"}});
  functions.Group().Add("word", &args.cel.expression,
                        "only functions with this word in their name, description or types");
  AddOutput(functions, parsed, {"text", "json", "markdown"});
}

void DeclareJmespath(Command& program, Parsed& parsed) {
  constexpr std::array<std::string_view, 4> kStatuses = {"success", "an expression fails",
                                                         "invalid usage, or a file cannot be read"};
  JpArgs& args = parsed.args.jp;
  Command& jp = program.Add({.name = "jp", .summary = "Evaluate or inspect JMESPath expressions"});

  Command& query = jp.Add({.name = "query",
                           .summary = "Evaluate expressions on a document",
                           .run = RunJmespathQuery,
                           .statuses = kStatuses,
                           .examples = {"portcullis jp query 'spec.containers[].image' -i pod.yaml",
                                        "cat pod.yaml | portcullis jp query -u metadata.name"}});
  const FlagGroup flags = query.Group();
  flags.Add("expressions", &args.expressions, "expressions (default: standard input)");
  flags.Add("-q,--query FILE", &args.query_files, "file with one expression (repeatable)");
  flags.Add("-i,--input FILE", &args.input, "JSON or YAML file (default: standard input)");
  flags.Add("-c,--compact", &args.compact, "print each result on one line");
  flags.Add("-u,--unquoted", &args.unquoted, "print strings without quotes");
  AddNow(flags, parsed.args, "time seen by functions");
  AddOutput(query, parsed, {"text", "json"});

  Command& parse = jp.Add({.name = "parse",
                           .summary = "Print syntax trees",
                           .run = RunJmespathParse,
                           .statuses = kStatuses,
                           .examples = {"portcullis jp parse 'spec.containers[0].name'",
                                        "portcullis jp parse -f expression.txt"}});
  parse.Group().Add("expressions", &args.expressions, "expressions (default: standard input)");
  parse.Group().Add("-f,--file FILE", &args.query_files, "file with one expression (repeatable)");
  AddOutput(parse, parsed, {"text", "json"});

  Command& function =
      jp.Add({.name = "function",
              .summary = "Describe functions",
              .run = RunJmespathFunction,
              .statuses = {"success", "a function is unknown", "invalid usage"},
              .examples = {"portcullis jp function", "portcullis jp function truncate"}});
  function.Group().Add("names", &args.expressions, "function names (default: all)");
  AddOutput(function, parsed, {"text", "json"});
}

}  // namespace portcullis::cli
