// Writes GitLab's Code Quality report: a JSON array with one issue for each finding and for each
// problem of an input. GitLab compares the fingerprints of two branches to show what a merge
// request changes, so a fingerprint leaves out the line and must be unique within the report.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "functions/crypto.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

// Returns GitLab's severity for a finding. A finding that rejects no object is at most `minor`.
std::string_view GitlabSeverity(const Result& result) {
  constexpr std::string_view kByRank[kRanks] = {"blocker", "critical", "major", "minor", "info",
                                                "minor",   "minor",    "minor", "minor", "info"};
  return kByRank[Rank(result)];
}

class GitlabWriter final : public FileWriter {
 public:
  explicit GitlabWriter(const WriterOptions& options) : FileWriter(options) { Print("["); }

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!IsFinding(result.outcome)) continue;
      base::SourceSpan at = result.place;
      if (at.file.empty()) at.file = results.file;
      const std::string identity = results.resource.ToString() + '\n' +
                                   std::string(result.policy_path) + '\n' +
                                   std::string(result.stable_path());
      AddIssue({RuleId(result), MessageWithResource(results, result), GitlabSeverity(result), at},
               identity, result.rendered);
    }
  }

  void Add(const Diagnostic& diagnostic) override {
    const base::Error& error = diagnostic.error;
    // Skip an error that has no file, or that comes after the array was closed. Standard error
    // still shows it.
    if (error.span.file.empty() || is_finished_) return;
    const std::string_view severity = diagnostic.severity == Severity::kError ? "major" : "minor";
    AddIssue({"input", DiagnosticMessage(error), severity, error.span}, error.path);
  }

  bool Escapes() const override { return true; }
  bool Wants(policy::Outcome outcome) const override { return IsFinding(outcome); }
  // Closes the report. The format is only a list of issues, so the run's exit status and counts go
  // into an extra `run` member of the last issue. They also become a visible issue if the findings
  // alone do not explain them.
  void Finish(const Summary& summary) override {
    const std::optional<Ending>& ending = summary.ending;
    if (ending && (ending->has_other_causes() || ending->has_unchecked())) {
      AddIssue({"input",
                EndingText(*ending),
                ending->has_other_causes() ? "major" : "info",
                {".", 0, 0}},
               std::to_string(ending->status()));
    }
    if (ending && !counts_.empty()) Print(",\"run\":" + JsonText(EndingDocument(arena_, *ending)));
    Print(counts_.empty() ? "]\n" : "}]\n");
    is_finished_ = true;
  }

 private:
  struct Issue {
    std::string check;
    std::string description;
    std::string_view severity;
    base::SourceSpan place;
  };

  // Writes one issue. For a finding in Kustomize's output, the fingerprint uses the `rendered` name
  // instead of the file that the field comes from.
  void AddIssue(const Issue& issue, const std::string& identity, const std::string& rendered = {}) {
    constexpr std::size_t kMaxDescription = 4'000;
    constexpr std::size_t kDigits = 32;
    const base::SourceSpan at =
        issue.place.file == "." ? issue.place : paths_.Existing(issue.place);
    const std::string file = rendered.empty() ? at.file : paths_.Existing({rendered, 0, 0}).file;
    const std::string digest(
        functions::Sha256(issue.check + '\n' + file + '\n' + identity).view().substr(0, kDigits));
    const bool is_first = counts_.empty();
    Members lines;
    lines.Add("begin", doc::Value::Int(std::max<std::uint32_t>(at.line, 1)));
    Members location;
    location.Add("path", at.file == "-" ? std::string_view("stdin") : at.file);
    location.Add("lines", lines.Build(arena_));
    Members out;
    out.Add("type", "issue");
    out.Add("check_name", issue.check);
    out.Add("description", arena_.CopyString(Shortened(issue.description, kMaxDescription)));
    out.Add("severity", issue.severity);
    out.Add("fingerprint", arena_.Join({digest, "-", std::to_string(++counts_[digest])}));
    out.Add("location", location.Build(arena_));
    std::string text = JsonText(out.Build(arena_));
    text.pop_back();  // Leave the object open, so that Finish can add `run` to the last issue.
    Print((is_first ? "" : "},\n ") + text);
    arena_.Reset();
  }

  base::Arena arena_;
  RepositoryPaths paths_;
  bool is_finished_ = false;
  std::map<std::string, std::size_t> counts_;  // the number of issues with each digest
};

}  // namespace

std::unique_ptr<Writer> MakeGitlabWriter(const WriterOptions& options) {
  return std::make_unique<GitlabWriter>(options);
}

}  // namespace portcullis::report
