#include "cli/commands/migrate_findings.h"

#include <algorithm>
#include <cstdio>
#include <string>

#include "doc/literals.h"
#include "migrate/reading.h"
#include "report/output.h"

namespace portcullis::cli {

void PrintFindings(const migrate::Findings& findings, bool with_notes) {
  const auto line = [](const std::string& text) {
    std::printf("%s\n", report::PrintableLine(text).c_str());
  };
  for (const migrate::Level level : {migrate::Level::kNote, migrate::Level::kAttention}) {
    const bool is_note = level == migrate::Level::kNote;
    if (findings.Count(level) == 0 || (is_note && !with_notes)) continue;
    std::puts(is_note ? "\nNotes" : "\nNeeds attention");
    for (const auto& [finding, objects] : findings.all()) {
      if (finding.level != level) continue;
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
