#ifndef PORTCULLIS_REPORT_FINDINGS_H_
#define PORTCULLIS_REPORT_FINDINGS_H_

// Small documents for the machine formats. Texts are borrowed: they live until the document is
// written.
//
// What the formats for other tools (SARIF, JUnit, GitHub, Markdown) say alike about results. Pure.

#include <cstdio>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/progress_counter.h"
#include "doc/value.h"
#include "report/results.h"

namespace portcullis::report {

// Collects the members of a map in order.
class Members {
 public:
  void Add(std::string_view name, const doc::Value& value) {
    entries_.push_back({doc::Value::String(name), value});
  }
  void Add(std::string_view name, std::string_view text) { Add(name, doc::Value::String(text)); }
  doc::Value Build(base::Arena& arena) const { return doc::MakeMap(arena, entries_); }

 private:
  std::vector<doc::MapEntry> entries_;
};

doc::Value TextsDocument(base::Arena& arena, std::span<const std::string_view> texts);

// Returns "namespace/name: reason" for each exception that has not exempted the row's object.
std::vector<std::string_view> WithheldTexts(const policy::ResultRow& row);

// The five counters: {"pass": N, "fail": N, "warn": N, "error": N, "skip": N}.
doc::Value SummaryDocument(base::Arena& arena, const Summary& summary);

// A finding that occurs with only some of the roots that define what the object reads has a
// property with a file of such a root. Empty for others.
inline constexpr std::string_view kDefinitionsProperty = "definitions";
std::string_view DefinitionsOf(const policy::ResultRow& row);

// Fail, warn or error: what a reader must look at.
bool IsFinding(policy::Outcome outcome);

// Whether it is one of the five below.
bool IsKnownSeverity(std::string_view severity);
// 0 for critical, then high, medium, low and info (4). A policy that says nothing is medium.
int SeverityRank(std::string_view severity);

// How bad a finding is, 0 the worst: what refuses an object comes before what only warns.
inline constexpr int kRanks = 10;
int Rank(const Result& result);

// "policy/rule" with the namespace of a namespaced policy in front; "request" for a refusal that
// belongs to no policy.
std::string RuleName(const Result& result);

// The same, with one rule for each kind of validation error: "api-validation/required-field".
std::string RuleId(const Result& result);

// The offending member with its value: `spec.replicas = 1`. Requires a path.
std::string PathText(const Result& result);
// The message and, when known, the offending member with its value.
std::string FullMessage(const Result& result);
// "Pod/shop/web", or "Pod/shop/web in prod" in a run with environments.
std::string ObjectText(const ResourceResults& results, const Result& result);
// "Pod/shop/web: " and the full message, followed by the advice if there is any.
std::string MessageWithResource(const ResourceResults& results, const Result& result);
// The field, the message and the hint of a diagnostic.
std::string DiagnosticMessage(const base::Error& error);

// "2 objects generated", "1 object mutated" and the like for people; empty if nothing was produced.
std::string ProducedText(const Produced& produced);

// "12 resources, 3 policies: pass: 4, fail: 1, warn: 0, error: 0, skip: 0".
std::string SummaryText(const Summary& summary);
// How many of the skipped results are findings that do not count: " (3 ignored)", or nothing.
std::string IgnoredText(const Summary& summary);
// What the counts of results do not show: ", input errors: 1, exit status: 2", or nothing.
std::string StatusText(const Summary& summary);

// A file relative to the working folder if it is below that, without `./` in front.
std::string WorkingPath(const std::string& file);

// Files as platforms name them that show findings in a repository: relative to its root, which is
// the nearest folder above with a `.git`, else to the working folder. Files of one folder are
// looked up once. One thread.
class RepositoryPaths {
 public:
  std::string Of(const std::string& file);
  // A location in a file that exists. Rendered text maps to the first line of its template,
  // kustomization or chart.
  base::SourceSpan Existing(base::SourceSpan place);

 private:
  std::map<std::string, std::string> folders_;
};

// Escapes text for XML character data and attributes, after PrintableText. Other characters that
// XML cannot carry become U+FFFD.
std::string XmlText(std::string_view text);

// Escapes text inside a cell of a Markdown table: nothing in it ends the cell, starts markup or a
// tag.
std::string MarkdownCell(std::string_view text);

// A format that writes to the file of its options.
class FileWriter : public Writer {
 protected:
  explicit FileWriter(const WriterOptions& options)
      : out_(options.out != nullptr ? options.out : stdout) {}
  void Print(std::string_view text) const { base::WriteBesideCounter(text, out_); }
  std::FILE* out() const { return out_; }

 private:
  std::FILE* out_;
};

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_FINDINGS_H_
