// One page for a team: it needs no other file and asks nobody for anything. The findings stand in
// it as data, which the script of the page shows as text: nothing in a manifest or a policy can
// become markup, and the page allows no script and no style but its own.

#include <map>
#include <string>
#include <vector>

#include "base/arena.h"
#include "base/strings.h"
#include "functions/crypto.h"
#include "go/encoding.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/page.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

using doc::Value;
using policy::Outcome;

// The source expression of a text for a Content-Security-Policy.
std::string Allowed(std::string_view text) {
  const auto digest = functions::Sha256(text);
  const std::string_view digits = digest.view();
  std::string bytes;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    bytes += static_cast<char>(base::HexValue(digits[i]) * 16 + base::HexValue(digits[i + 1]));
  }
  return "'sha256-" + go::Base64Encode(bytes) + "'";
}

// JSON that may stand in a script element: nothing in it ends that.
std::string Embedded(const Value& value) {
  std::string out;
  for (const char c : JsonText(value)) {
    if (c == '<') {
      out += "\\u003c";
    } else if (c == '#') {
      out += "\\u0023";  // `##[` is a command in CI logs
    } else {
      out += c;
    }
  }
  return out;
}

class HtmlWriter final : public FileWriter {
 public:
  explicit HtmlWriter(const WriterOptions& options) : FileWriter(options), options_(options) {
    PrintUntil("<!--policy-->");
    Print("default-src 'none'; base-uri 'none'; form-action 'none'; style-src " +
          Allowed(kPageStyle) + "; script-src " + Allowed(kPageScript));
    PrintUntil("<!--style-->");
    Print("<style>" + std::string(kPageStyle) + "</style>");
    PrintUntil("<!--data-->");
    Print("<script type=\"application/json\" id=\"findings\">[");
  }

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!Wants(result.outcome)) continue;
      Print((count_++ == 0 ? "\n" : ",\n") + Embedded(ResultDocument(results, result)));
      arena_.Reset();
    }
  }

  void Add(const Diagnostic& diagnostic) override {
    Members out;
    out.Add("severity", diagnostic.severity == Severity::kError ? "error" : "warning");
    out.Add("place", arena_.CopyString(diagnostic.error.span.ToString()));
    out.Add("path", diagnostic.error.path);
    out.Add("message", diagnostic.error.message);
    out.Add("hint", diagnostic.error.hint);
    diagnostics_.Append((diagnostics_.empty() ? "\n" : ",\n") + Embedded(out.Build(arena_)));
    arena_.Reset();
  }

  void Finish(const Summary& summary) override {
    Print("]</script>\n<script type=\"application/json\" id=\"run\">{\"policies\": [");
    for (std::size_t i = 0; i < policies_.size(); ++i) {
      Print((i == 0 ? "\n" : ",\n") + policies_[i]);
    }
    Print("],\n\"diagnostics\": [");
    diagnostics_.Drain(out());
    Members counts;
    const auto add = [&counts](std::string_view name, std::size_t n) {
      counts.Add(name, Value::Int(static_cast<std::int64_t>(n)));
    };
    add("resources", summary.resources);
    add("policies", summary.policies);
    add("mutated", summary.patched);
    const Ending ending = summary.ending.value_or(Ending());
    const std::string coverage = CoverageText(ending);
    counts.Add("coverage", coverage);
    counts.Add("hint", ending.hint);
    counts.Add("validates", Value::Bool(summary.only_validates));
    constexpr std::int64_t kMillisecond = 1'000'000;
    counts.Add("time", Value::Int(options_.now_ns / kMillisecond));
    counts.Add("version", PORTCULLIS_VERSION);
    Print("],\n\"results\": " + Embedded(SummaryDocument(arena_, summary)) +
          ",\n\"ending\": " + Embedded(EndingDocument(arena_, ending)) +
          ",\n\"about\": " + Embedded(counts.Build(arena_)) + "}</script>\n");
    PrintUntil("<!--script-->");
    Print("<script>" + std::string(kPageScript) + "</script>");
    Print(rest_);
  }

  bool Escapes() const override { return true; }
  bool ShowsSource(const policy::ResultRow&) override { return true; }
  bool Wants(Outcome outcome) const override { return options_.show_passes || IsFinding(outcome); }

 private:
  // The page up to a mark, which is left out.
  void PrintUntil(std::string_view mark) {
    const std::size_t at = rest_.find(mark);
    Print(rest_.substr(0, at));
    rest_.remove_prefix(at + mark.size());
  }

  std::size_t PolicyIndex(const Result& result) {
    const auto [at, is_new] = indexes_.try_emplace(result.policy, policies_.size());
    if (is_new) {
      const policy::PolicyInfo& info = result.info();
      Members out;
      out.Add("name",
              info.name.empty() ? std::string_view("request") : std::string_view(info.name));
      out.Add("namespace", info.ns);
      out.Add("kind", info.kind);
      out.Add("severity", info.severity);
      out.Add("category", info.category);
      if (result.texts != nullptr) {
        out.Add("title", result.texts->title);
        out.Add("description", result.texts->description);
      }
      policies_.push_back(Embedded(out.Build(arena_)));
    }
    return at->second;
  }

  Value ResultDocument(const ResourceResults& results, const Result& result) {
    Members out;
    const auto add = [&out](std::string_view name, std::string_view text) {
      if (!text.empty()) out.Add(name, text);
    };
    out.Add("policy", Value::Int(static_cast<std::int64_t>(PolicyIndex(result))));
    add("rule", result.rule);
    out.Add("result", policy::OutcomeName(result.outcome));
    add("action", result.action);
    add("message", result.message);
    add("kind", results.resource.kind);
    add("namespace", results.resource.ns);
    add("name", results.resource.name);
    add("file", arena_.CopyString(
                    results.file == "-"
                        ? "standard input"
                        : paths_.Of(result.rendered.empty() ? results.file : result.place.file)));
    if (result.place.line != 0) out.Add("line", Value::Int(result.place.line));
    add("environment", result.environment);
    add("path", result.path);
    add("value", result.value);
    add("help", result.help);
    if (!result.policy_place.file.empty()) {
      base::SourceSpan place = result.policy_place;
      place.file = paths_.Of(place.file);
      place.column = 0;
      add("policyPlace", arena_.CopyString(place.ToString()));
    }
    const input::SourceLine& line = result.source;
    if (!line.empty()) {
      const Value parts[] = {
          Value::Int(line.line),
          Value::String(arena_.CopyString((line.cut_before ? "\xE2\x80\xA6" : "") + line.before)),
          Value::String(arena_.CopyString(line.key + line.value)),
          Value::String(arena_.CopyString(line.after + (line.cut_after ? "\xE2\x80\xA6" : "")))};
      out.Add("source", doc::MakeList(arena_, parts));
    }
    return out.Build(arena_);
  }

  WriterOptions options_;
  base::Arena arena_;
  RepositoryPaths paths_;
  std::string_view rest_ = kPageHtml;
  std::size_t count_ = 0;
  std::map<const policy::PolicyInfo*, std::size_t> indexes_;
  std::vector<std::string> policies_;  // as JSON
  Spool diagnostics_;
};

}  // namespace

std::unique_ptr<Writer> MakeHtmlWriter(const WriterOptions& options) {
  return std::make_unique<HtmlWriter>(options);
}

}  // namespace portcullis::report
