// `jp query`, `jp parse` and `jp function`: JMESPath as Kyverno's policies speak it, for their
// authors.

#include <unistd.h>
#include <cstdio>
#include <string>
#include <vector>

#include "base/arena.h"
#include "base/text.h"
#include "cli/commands/commands.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "jmespath/functions.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "json/json.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"
#include "provider/providers.h"
#include "report/output.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

class JmespathHost final : public jmespath::Host {
 public:
  explicit JmespathHost(const Args& args) : clock_(RunTime(args)) {}
  const provider::Clock* clock() override { return &clock_; }

 private:
  provider::FixedClock clock_;
};

// What a command was asked about: the expressions on the command line and those in files.
class Run {
 public:
  explicit Run(const Args& args) : args_(args), problems_(nullptr, ConsoleOf(args)) {
    for (const std::string& text : args.jp.expressions) Add(text);
    for (const std::string& path : args.jp.query_files) AddFile(path);
  }

  const std::vector<std::string_view>& expressions() const { return expressions_; }
  DiagnosticSink& problems() { return problems_; }
  base::Arena& arena() { return arena_; }
  bool as_json() const { return args_.format == "json"; }

  void Add(std::string_view text) { expressions_.push_back(arena_.CopyString(text)); }
  void AddFile(const std::string& path) {
    const auto text = pipeline::ReadText(path);
    if (!text.ok()) {
      problems_.Error(text.error());
      return;
    }
    std::string_view query = *text;
    while (query.ends_with('\n') || query.ends_with('\r')) query.remove_suffix(1);
    Add(query);
  }

  // One entry of the answer: `shown` for people, the same as members for machines.
  void Answer(std::string_view shown, std::initializer_list<doc::MapEntry> members) {
    if (as_json()) {
      entries_.push_back(doc::MakeMap(arena_, std::span(members.begin(), members.size())));
    } else {
      std::fwrite(shown.data(), 1, shown.size(), stdout);
    }
  }
  // An expression that has no answer.
  void Refuse(std::string_view expression, std::string_view shown, std::string_view error) {
    ++failures_;
    if (as_json()) {
      Answer({}, {{Value::String("expression"), Value::String(expression)},
                  {Value::String("error"), doc::MakeString(arena_, error)}});
    } else {
      report::PrintText(std::string(shown) + "\n", stderr);
    }
  }

  int Finish() {
    if (as_json()) {
      json::WriteOptions options;
      options.indent = 2;
      std::puts(json::ToString(doc::MakeList(arena_, entries_), options).c_str());
    }
    return problems_.errors() != 0 ? kExitInput : failures_ != 0 ? kExitFindings : kExitClean;
  }

 private:
  const Args& args_;
  DiagnosticSink problems_;
  base::Arena arena_;
  std::vector<std::string_view> expressions_;
  std::vector<Value> entries_;
  std::size_t failures_ = 0;
};

// The document that queries are about: JSON or YAML.
base::Result<Value> ReadDocument(const std::string& path, base::Arena& arena) {
  PC_ASSIGN(const std::string text, pipeline::ReadText(path));
  yaml::ReadOptions options;
  options.strict = true;
  auto document = yaml::Parse(arena.CopyString(text), arena, options);
  if (document.ok()) return *document;
  base::Error error = document.TakeError();
  error.span.file = path;
  return error;
}

std::string Shown(const Args& args, const Value& value) {
  if (args.jp.unquoted && value.is_string()) return std::string(value.as_string()) + "\n";
  json::WriteOptions options;
  options.indent = args.jp.compact ? 0 : 2;
  options.sort_keys = true;
  return json::ToString(value, options) + "\n";
}

}  // namespace

int RunJmespathQuery(const Args& args) {
  Run run(args);
  if (run.expressions().empty() && args.jp.input.empty() && run.problems().errors() == 0) {
    std::fputs("error: an expression or an input file (-i) is required\n", stderr);
    return kExitInput;
  }
  // What is missing comes from standard input.
  if (run.expressions().empty() && run.problems().errors() == 0) run.AddFile("-");
  const auto document = ReadDocument(args.jp.input.empty() ? "-" : args.jp.input, run.arena());
  if (!document.ok()) {
    run.problems().Error(document.error());
    return run.Finish();
  }
  JmespathHost host(args);
  // Answers point into their expressions.
  std::vector<jmespath::Expression> kept;
  for (const std::string_view text : run.expressions()) {
    auto expression = jmespath::Expression::Parse(text);
    if (!expression.ok()) {
      const std::string& error = expression.error().message;
      run.Refuse(text,
                 "error: failed to compile JMESPath: " + std::string(text) + ", error: " + error,
                 error);
      continue;
    }
    kept.push_back(std::move(*expression));
    const jmespath::Answer answer = kept.back().Evaluate(*document, host, run.arena());
    if (!answer.ok()) {
      run.Refuse(text,
                 "error: error evaluating JMESPath expression: " + std::string(text) + ": " +
                     std::string(answer.error),
                 answer.error);
      continue;
    }
    run.Answer("# " + std::string(text) + "\n" + Shown(args, answer.value),
               {{Value::String("expression"), Value::String(text)},
                {Value::String("result"), answer.value}});
  }
  return run.Finish();
}

int RunJmespathParse(const Args& args) {
  Run run(args);
  if (run.expressions().empty() && run.problems().errors() == 0) run.AddFile("-");
  for (const std::string_view text : run.expressions()) {
    const auto tree = jmespath::syntax::Parse(text);
    if (tree.ok()) {
      const std::string shown = jmespath::syntax::ToString(**tree);
      run.Answer("# " + std::string(text) + "\n" + shown,
                 {{Value::String("expression"), Value::String(text)},
                  {Value::String("tree"), doc::MakeString(run.arena(), shown)}});
      continue;
    }
    // The line of the problem, with a caret below it.
    const base::Error& error = tree.error();
    std::string_view line = text;
    for (std::uint32_t i = 1; i < error.span.line; ++i) line.remove_prefix(line.find('\n') + 1);
    line = line.substr(0, line.find('\n'));
    run.Refuse(text,
               "error: " + error.message + "\n" + std::string(line) + "\n" +
                   std::string(error.span.column - 1, ' ') + "^",
               error.message);
  }
  return run.Finish();
}

int RunJmespathFunction(const Args& args) {
  Run run(args);
  const auto show = [&](const jmespath::Function& function) {
    const jmespath::FunctionRow& row = *function.row;
    std::string signature(row.result);
    signature.append(" ").append(row.name) += '(';
    signature += function.any_arity ? "" : row.parameters;
    signature += ')';
    std::string shown = "Name: " + std::string(row.name) + "\n  Signature: " + signature + "\n";
    if (!row.note.empty()) shown += "  Note:      " + std::string(row.note) + "\n";
    run.Answer(shown + "\n", {{Value::String("name"), Value::String(row.name)},
                              {Value::String("signature"), doc::MakeString(run.arena(), signature)},
                              {Value::String("note"), Value::String(row.note)}});
  };
  if (run.expressions().empty()) {
    for (const jmespath::Function& function : jmespath::AllFunctions()) show(function);
  }
  for (const std::string_view name : run.expressions()) {
    if (const jmespath::Function* function = jmespath::FindFunction(name)) {
      show(*function);
      continue;
    }
    std::string text = "unknown function: " + std::string(name);
    std::vector<std::string_view> names;
    for (const jmespath::Function& function : jmespath::AllFunctions()) {
      names.push_back(function.row->name);
    }
    const std::string_view closest = base::ClosestName(name, names);
    if (!closest.empty()) text += "; did you mean " + std::string(closest) + "?";
    run.Refuse(name, "error: " + text, text);
  }
  return run.Finish();
}

}  // namespace portcullis::cli
