// `explain`: for every policy and resource what decided, or why the policy has nothing to say.

#include <unistd.h>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/commands/commands.h"
#include "doc/edit.h"
#include "pipeline/session/explainer.h"
#include "pipeline/session/session.h"
#include "pipeline/session/validation_results.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

using doc::Value;

class ExplainRun {
 public:
  explicit ExplainRun(const Args& args)
      : args_(args),
        machine_(args.format == "json" || args.format == "yaml"),
        secrets_(!args.show_secrets),
        sink_(nullptr, ConsoleOf(args), &secrets_),
        style_(UseColor(args, STDOUT_FILENO)),
        session_(args, sink_),
        explainer_(session_, secrets_, style_) {}

  int Run() {
    sink_.ShowDetails(args_.verbose);
    session_.Load();
    session_.EvaluateAll(
        [this](const input::Document& document, const engine::ManifestResult& result) {
          explainer_.Take(document, result);
          failed_ = Show(document) || failed_;
          explainer_.Clear();
          if (args_.check_pods) ShowRollout(result);
        },
        &explainer_, &explainer_);
    if (machine_) PrintDocument();
    if (matched_ == 0 && !machine_) std::puts("\nno policy matches any of the resources");
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.failures = failed_ ? 1 : 0;
    outcome.nothing_evaluated = matched_ == 0;
    return ExitStatus(outcome, args_);
  }

 private:
  void ShowRollout(const engine::ManifestResult& result) {
    explainer_.FollowWorkload(
        result, [this](const input::Document& created, const auto&, auto rejections) {
          Show(created);
          for (const policy::ResultRow& row : rejections) {
            failed_ = true;
            if (row.policy != &pipeline::ValidationPolicy()) continue;
            base::Error invalid(base::ErrorCode::kInvalid, "the API server would reject " +
                                                               session_.IdOf(created).ToString() +
                                                               ": " + std::string(row.message));
            invalid.span = created.Locate({});
            sink_.Advice(invalid);
          }
        });
  }

  // Returns whether the object fails a policy.
  bool Show(const input::Document& document) {
    bool fails = false;
    std::vector<const policy::PolicyInfo*> silent;
    for (const policy::PolicyInfo* policy : explainer_.policies()) {
      if (!explainer_.HasRows(*policy)) {
        silent.push_back(policy);
        continue;
      }
      ++matched_;
      fails = fails || explainer_.Fails(*policy);
      if (machine_) {
        decisions_.Add(explainer_.Data(*policy, arena_));
      } else {
        Print(explainer_.Text(*policy));
      }
    }
    if (silent.empty()) return fails;
    if (machine_) {
      for (const policy::PolicyInfo* policy : silent) {
        unmatched_.Add(explainer_.Data(*policy, arena_));
      }
    } else {
      Print(SilentText(document, silent));
    }
    return fails;
  }

  // One line for each policy that is not about the resource, and for each of its rules.
  std::string SilentText(const input::Document& document,
                         const std::vector<const policy::PolicyInfo*>& silent) const {
    std::size_t width = 0;
    for (const policy::PolicyInfo* policy : silent) {
      width = std::max(width, report::DisplayWidth(report::PrintableLine(policy->name)));
    }
    std::string out = "no match for " + report::PrintableLine(session_.IdOf(document).ToString()) +
                      "  " + style_.Dim(report::PrintableLine(document.Locate({}).ToString())) +
                      "\n";
    for (const policy::PolicyInfo* policy : silent) {
      std::string name = report::PrintableLine(policy->name);
      std::string padding(width - report::DisplayWidth(name) + 2, ' ');
      for (const std::string& reason : explainer_.ReasonsOf(*policy)) {
        out += "  " + name + padding + report::PrintableLine(reason) + "\n";
        padding.append(name.size(), ' ');
        name.clear();
      }
    }
    return out;
  }

  void Print(const std::string& text) {
    if (printed_) report::PrintText("\n", stdout);
    printed_ = true;
    report::PrintText(text, stdout);
  }

  void PrintDocument() {
    doc::MapBuilder out;
    out.Set("schema", Value::String("portcullis/explain/v1"));
    out.Set("decisions", decisions_.Build(arena_));
    out.Set("unmatched", unmatched_.Build(arena_));
    PrintMachineDocument(args_, out.Build(arena_));
  }

  const Args& args_;
  bool machine_;
  input::SecretMask secrets_;
  DiagnosticSink sink_;
  report::Style style_;
  Session session_;
  pipeline::Explainer explainer_;
  base::Arena arena_;
  doc::ListBuilder decisions_;
  doc::ListBuilder unmatched_;
  std::size_t matched_ = 0;
  bool printed_ = false;
  bool failed_ = false;
};

}  // namespace

int RunExplain(const Args& args) { return CheckInputs(args) ? ExplainRun(args).Run() : kExitInput; }

}  // namespace portcullis::cli
