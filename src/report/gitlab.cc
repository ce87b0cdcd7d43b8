// GitLab's Code Quality report: a JSON array with one issue for each finding and for each problem
// of an input. GitLab compares the fingerprints of two branches to show what a merge request
// changes, so a fingerprint leaves out the line and must be unique within the report.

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

// A finding that rejects no object is at most `minor`.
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
    // An issue needs a file and an open list; standard error shows the others.
    if (error.span.file.empty() || is_finished_) return;
    const std::string_view severity = diagnostic.severity == Severity::kError ? "major" : "minor";
    AddIssue({"input", DiagnosticMessage(error), severity, error.span}, error.path);
  }

  bool Escapes() const override { return true; }
  bool Wants(policy::Outcome outcome) const override { return IsFinding(outcome); }
  // The format has nothing but issues, which may have members of their own, so the last one carries
  // the ending. People see it as an issue if the findings do not show it.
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

  // A finding in the output of Kustomize is known by that output, wherever its field comes from.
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
    text.pop_back();  // it may be the last one
    Print((is_first ? "" : "},\n ") + text);
    arena_.Reset();
  }

  base::Arena arena_;
  RepositoryPaths paths_;
  bool is_finished_ = false;
  std::map<std::string, std::size_t> counts_;  // of the issues with each digest
};

}  // namespace

std::unique_ptr<Writer> MakeGitlabWriter(const WriterOptions& options) {
  return std::make_unique<GitlabWriter>(options);
}

}  // namespace portcullis::report
