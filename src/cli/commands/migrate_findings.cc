#include "cli/commands/migrate_findings.h"

#include <algorithm>
#include <cstdio>
#include <span>
#include <string>

#include "base/join.h"
#include "doc/literals.h"
#include "migrate/reading.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

// Returns a note as one line, with the first few objects and a link to the documentation.
std::string BriefNote(const migrate::Finding& note, const migrate::Findings::Objects& objects) {
  constexpr std::size_t kMostNames = 3;
  const std::size_t named = std::min(objects.first.size(), kMostNames);
  std::string names = base::Join(std::span(objects.first).first(named));
  if (objects.count > named) names += " and " + std::to_string(objects.count - named) + " more";
  // For a documented difference from Kyverno, print its title instead of the message.
  const std::string& text = note.row != nullptr ? note.row->subject : note.message;
  return note.subject + (text == note.subject ? "" : ": " + text) +
         (names.empty() ? "" : " (" + names + ")") + ". See " +
         (note.row != nullptr ? note.row->link
                              : "docs/reference/finding-codes.md#" + std::string(note.code));
}

}  // namespace

void PrintFindings(const migrate::Findings& findings, const Args& args) {
  const auto line = [](const std::string& text) { report::PrintLine(text, stdout); };
  for (const migrate::Level level : {migrate::Level::kAttention, migrate::Level::kNote}) {
    const bool is_note = level == migrate::Level::kNote;
    if (findings.Count(level) == 0 || (is_note && args.quiet)) continue;
    const bool is_brief = is_note && !args.verbose;
    std::puts(is_brief  ? "\nNotes (-v shows them in full)"
              : is_note ? "\nNotes"
                        : "\nNeeds attention");
    for (const auto& [finding, objects] : findings.all()) {
      if (finding.level != level) continue;
      if (is_brief) {
        line("  " + BriefNote(finding, objects));
        continue;
      }
      line("  " + finding.subject + ": " + finding.message + " [" + std::string(finding.code) +
           "]");
      const std::size_t shown = std::min(objects.count, migrate::Findings::kShownObjects);
      for (std::size_t i = 0; i < shown; ++i) line("      " + objects.first[i]);
      if (objects.count > shown)
        line("      and " + std::to_string(objects.count - shown) + " more");
    }
  }
}

doc::Value FindingsDocument(const migrate::Findings& findings, base::Arena& arena) {
  doc::ListBuilder out;
  for (const auto& [finding, objects] : findings.all()) {
    const differences::Row* row = finding.row;
    out.Add(doc::MapWithoutUnset(
        arena, {{"code", finding.code},
                {"level", finding.level == migrate::Level::kNote ? "note" : "attention"},
                {"subject", finding.subject},
                {"message", finding.message},
                {"count", doc::Value::Int(static_cast<std::int64_t>(objects.count))},
                {"objects", doc::MakeStringList(arena, objects.first)},
                {"difference", row == nullptr ? std::string_view() : row->id},
                {"directions",
                 row == nullptr ? doc::Value() : doc::MakeStringList(arena, row->directions)}}));
  }
  return out.Build(arena);
}

}  // namespace portcullis::cli
