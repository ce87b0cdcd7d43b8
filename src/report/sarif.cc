// SARIF 2.1.0: one run; every finding is a result at its line and column, diagnostics are
// notifications of the invocation. GitHub rejects a run with more than 25,000 results, so beyond
// that only the most severe are kept.
//
// Rules have what code scanning shows beside an alert: a title, what the policy is for, a severity.
// An alert stays the same one while its fingerprint does, which knows the policy, the object and
// the member, and not the line.

#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include <array>
#include "base/arena.h"
#include "functions/crypto.h"
#include "go/url.h"
#include "policy/common/verdict.h"
#include "report/check_findings.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/validation_errors.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

using doc::Value;
using policy::Outcome;

constexpr std::string_view kSchema =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

std::string_view LevelOf(Outcome outcome) {
  switch (outcome) {
    case Outcome::kFail:
    case Outcome::kError:
      return "error";
    case Outcome::kWarn:
      return "warning";
    case Outcome::kPass:
    case Outcome::kSkip:
      return "none";
  }
  return "none";
}

class SarifWriter : public FileWriter {
 public:
  explicit SarifWriter(const WriterOptions& options) : FileWriter(options), options_(options) {
    Print("{\"$schema\": \"" + std::string(kSchema) +
          "\",\n \"version\": \"2.1.0\",\n \"runs\": [{\n  \"columnKind\": "
          "\"unicodeCodePoints\",\n  \"results\": [");
  }

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!Wants(result.outcome)) continue;
      const auto rank = static_cast<std::size_t>(Rank(result));
      if (++results_ > kMaxResults && !DropLessSevere(rank)) continue;
      by_rank_[rank].push_back(results_);
      kept_[results_] = JsonText(ResultDocument(results, result));
    }
    arena_.Reset();
  }

  void Add(const Diagnostic& diagnostic) override {
    Members message;
    message.Add("text",
                arena_.CopyString(diagnostic.error.hint.empty()
                                      ? diagnostic.error.message
                                      : diagnostic.error.message + "\n" + diagnostic.error.hint));
    Members out;
    out.Add("level", diagnostic.severity == Severity::kError ? "error" : "warning");
    out.Add("message", message.Build(arena_));
    if (!diagnostic.error.span.file.empty()) {
      const Value at = PlaceDocument(diagnostic.error.span, diagnostic.error.path, "member");
      out.Add("locations", doc::MakeList(arena_, {&at, 1}));
    }
    notifications_.Append((notification_count_++ == 0 ? "" : ",\n    ") +
                          JsonText(out.Build(arena_)));
    if (diagnostic.severity == Severity::kError) successful_ = false;
    arena_.Reset();
  }

  bool Escapes() const override { return true; }
  // GitHub opens an alert for every result, whatever its kind.
  bool Wants(Outcome outcome) const override { return IsFinding(outcome); }

  void Finish(const Summary& summary) override {
    for (const auto& [number, text] : kept_) {
      Print(number == kept_.begin()->first ? "\n   " : ",\n   ");
      Print(text);
    }
    if (results_ > kMaxResults) {
      const Diagnostic note{
          Severity::kWarning,
          {base::ErrorCode::kResourceLimit,
           "the SARIF output holds the " + std::to_string(kMaxResults) + " most severe of " +
               std::to_string(results_) + " results, which is GitHub's limit"}};
      Add(note);
      std::fputs(DiagnosticText(note, false).c_str(), stderr);
    }
    Print("],\n  \"invocations\": [{\"executionSuccessful\": ");
    Print(successful_ || summary.is_loaded ? "true" : "false");
    if (summary.ending) {
      Print(", \"exitCode\": " + std::to_string(summary.ending->status()) +
            ", \"exitCodeDescription\": " + JsonText(Value::String(Headline(*summary.ending))) +
            ", \"properties\": " + JsonText(EndingDocument(arena_, *summary.ending)));
    }
    Print(", \"toolExecutionNotifications\": [");
    notifications_.Drain(out());
    Print("]}],\n  \"properties\": " + JsonText(SummaryDocument(arena_, summary)));
    std::vector<Value> rules(rules_.size());
    for (const auto& [name, rule] : rules_) rules[rule.index] = RuleDocument(name, rule);
    Members driver;
    driver.Add("name", "portcullis");
    driver.Add("semanticVersion", PORTCULLIS_VERSION);
    driver.Add("rules", doc::MakeList(arena_, rules));
    Members tool;
    tool.Add("driver", driver.Build(arena_));
    Print(",\n  \"tool\": " + JsonText(tool.Build(arena_)) + "}]}\n");
  }

 private:
  static constexpr std::size_t kMaxResults = 25'000;
  static constexpr std::size_t kMaxMessage = 4'000;  // characters

  bool DropLessSevere(std::size_t rank) {
    for (std::size_t other = by_rank_.size() - 1; other > rank; --other) {
      if (by_rank_[other].empty()) continue;
      kept_.erase(by_rank_[other].back());
      by_rank_[other].pop_back();
      return true;
    }
    return false;
  }

  struct Rule {
    std::size_t index = 0;
    std::string policy_kind;
    std::string category;
    std::string severity;
    PolicyTexts texts;
    bool refuses = false;
  };

  // The number of the result's rule, registered at its first use.
  std::size_t RuleIndex(const Result& result) {
    const auto [at, is_new] = rules_.try_emplace(RuleId(result));
    if (is_new) {
      at->second = {rules_.size() - 1,
                    result.info().kind,
                    result.info().category,
                    result.info().severity,
                    result.texts == nullptr ? PolicyTexts() : *result.texts,
                    policy::Refuses(result.action)};
    }
    // An invalid object is an error, but no security problem.
    if (is_new && result.info().name == kValidationPolicyName) at->second.severity.clear();
    if (is_new && IsValidationFailure(result)) {
      const ValidationErrorInfo& info = InfoOf(ValidationErrorOf(result));
      at->second.texts = {std::string(info.title), std::string(info.help)};
    }
    return at->second.index;
  }

  Value TextDocument(std::string_view text) {
    constexpr std::size_t kMost = 1000;  // characters that code scanning takes
    Members out;
    out.Add("text", arena_.CopyString(Shortened(text, kMost)));
    return out.Build(arena_);
  }

  Value RuleDocument(const std::string& name, const Rule& rule) {
    Members properties;
    if (!rule.category.empty()) {
      properties.Add("category", rule.category);
      const std::string_view tags[] = {rule.category};
      properties.Add("tags", TextsDocument(arena_, tags));
    }
    if (!rule.severity.empty()) {
      properties.Add("severity", rule.severity);
      // The scale on which code scanners show severities.
      properties.Add("security-severity", rule.severity == "critical" ? "9.5"
                                          : rule.severity == "high"   ? "8.0"
                                          : rule.severity == "medium" ? "5.5"
                                          : rule.severity == "low"    ? "3.0"
                                                                      : "0.0");
    }
    const std::string kind = rule.policy_kind.empty() ? name : rule.policy_kind + " " + name;
    const std::string& title = rule.texts.title.empty() ? kind : rule.texts.title;
    const std::string& description =
        rule.texts.description.empty() ? title : rule.texts.description;
    Members level;
    level.Add("level", rule.refuses ? "error" : "warning");
    Members out;
    out.Add("id", name);
    out.Add("name", name);
    out.Add("shortDescription", TextDocument(title));
    out.Add("fullDescription", TextDocument(description));
    out.Add("help", TextDocument(description));
    out.Add("defaultConfiguration", level.Build(arena_));
    out.Add("properties", properties.Build(arena_));
    return out.Build(arena_);
  }

  // The same for the same finding in the next run, wherever its line went. Findings of one file
  // that are alike are numbered.
  std::string Fingerprint(const ResourceResults& results, const Result& result) {
    if (results.file != file_) fingerprints_.clear();
    file_ = results.file;
    std::string text = RuleName(result);
    for (const std::string_view part :
         {std::string_view(results.resource.api_version), std::string_view(results.resource.kind),
          std::string_view(results.resource.ns), std::string_view(results.resource.name),
          result.policy_path, result.stable_path()}) {
      text += '\n';
      text += part;
    }
    constexpr std::size_t kDigits = 16;
    const std::string digest(functions::Sha256(text).view().substr(0, kDigits));
    return digest + ":" + std::to_string(++fingerprints_[digest]);
  }

  Value PlaceDocument(const base::SourceSpan& place, std::string_view logical,
                      std::string_view kind) {
    Members artifact;
    const base::SourceSpan location = paths_.Existing(place);
    const std::string file = location.file == "-" ? "stdin" : location.file;
    const std::string uri = go::UrlEscape(file, go::UrlPart::kPath);
    artifact.Add("uri", arena_.CopyString(file.starts_with('/') ? "file://" + uri : uri));
    Members physical;
    physical.Add("artifactLocation", artifact.Build(arena_));
    if (location.line != 0) {
      Members region;
      region.Add("startLine", Value::Int(location.line));
      if (location.column != 0) region.Add("startColumn", Value::Int(location.column));
      physical.Add("region", region.Build(arena_));
    }
    Members out;
    out.Add("physicalLocation", physical.Build(arena_));
    if (!logical.empty()) {
      Members name;
      name.Add("fullyQualifiedName", arena_.CopyString(logical));
      name.Add("kind", kind);
      const Value item = name.Build(arena_);
      out.Add("logicalLocations", doc::MakeList(arena_, {&item, 1}));
    }
    return out.Build(arena_);
  }

  Value ResultDocument(const ResourceResults& results, const Result& result) {
    Members out;
    out.Add("ruleId", arena_.CopyString(RuleId(result)));
    out.Add("ruleIndex", Value::Int(static_cast<std::int64_t>(RuleIndex(result))));
    out.Add("level", LevelOf(result.outcome));
    out.Add("kind", "fail");
    Members message;
    std::string text = FullMessage(result);
    if (text.empty()) text = "no message";
    if (!IsCheckFinding(result))
      text.insert(0, ObjectText(results, result) +
                         (result.rendered.empty() ? "" : " in " + result.rendered) + ": ");
    message.Add("text", arena_.CopyString(Shortened(text, kMaxMessage)));
    out.Add("message", message.Build(arena_));
    base::SourceSpan at = result.place;
    if (at.file.empty()) at.file = results.file;
    const Value place = IsCheckFinding(result)
                            ? PlaceDocument(at, result.policy_path, "member")
                            : PlaceDocument(at, results.resource.ToString(), "resource");
    out.Add("locations", doc::MakeList(arena_, {&place, 1}));
    Members fingerprints;
    fingerprints.Add("primaryLocationLineHash", arena_.CopyString(Fingerprint(results, result)));
    out.Add("partialFingerprints", fingerprints.Build(arena_));
    if (!result.policy_place.file.empty()) {
      Members related;
      related.Add("physicalLocation",
                  *PlaceDocument(result.policy_place, {}, {}).Find("physicalLocation"));
      Members note;
      note.Add("text", IsValidationFailure(result) ? "the schema that was used"
                                                   : "the policy field that produced this result");
      related.Add("message", note.Build(arena_));
      const Value item = related.Build(arena_);
      out.Add("relatedLocations", doc::MakeList(arena_, {&item, 1}));
    }
    Members properties;
    properties.Add("result", policy::OutcomeName(result.outcome));
    if (!result.action.empty()) properties.Add("action", result.action);
    if (!result.binding.empty()) properties.Add("binding", result.binding);
    if (!result.exceptions.empty()) {
      properties.Add("exceptions", TextsDocument(arena_, result.exceptions));
    }
    out.Add("properties", properties.Build(arena_));
    return out.Build(arena_);
  }

  WriterOptions options_;
  base::Arena arena_;
  std::size_t results_ = 0;
  std::map<std::size_t, std::string> kept_;               // by their numbers
  std::array<std::vector<std::size_t>, kRanks> by_rank_;  // those numbers
  std::map<std::string, Rule> rules_;
  RepositoryPaths paths_;
  std::string file_;
  std::map<std::string, std::size_t> fingerprints_;  // of the file
  Spool notifications_;
  std::size_t notification_count_ = 0;
  bool successful_ = true;
};

}  // namespace

std::unique_ptr<Writer> MakeSarifWriter(const WriterOptions& options) {
  return std::make_unique<SarifWriter>(options);
}

}  // namespace portcullis::report
