#include "cli/commands/check_report.h"

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <string>

#include "cli/commands/commands.h"
#include "cli/output/result_outputs.h"
#include "input/source_names.h"
#include "report/check_findings.h"
#include "report/output.h"

namespace portcullis::cli {

using doc::Value;

CheckReport::CheckReport(const Args& args)
    : args_(args),
      machine_(args.format != "text"),
      sink_(&collector_, {.problems = machine_ ? nullptr : stdout,
                          .results = stdout,
                          .color = UseColor(args, STDOUT_FILENO)}) {
  sink_.ShowDetails(args.verbose);
}

void CheckReport::Note(base::Error note) {
  // Several environments may share a policy.
  const auto is_same = [&note](const base::Error& known) {
    return known.message == note.message && known.span.ToString() == note.span.ToString();
  };
  if (std::ranges::none_of(notes_, is_same)) notes_.push_back(std::move(note));
}

void CheckReport::Print(std::initializer_list<Count> counts) {
  for (const ResultFile& wanted : args_.result_files) {
    if (const auto written = WriteFile(wanted, counts); !written.ok()) sink_.Error(written.error());
  }
  sink_.Finish();
  const bool annotates = machine_ && args_.format != "json" && args_.format != "yaml";
  for (const input::Diagnostic& diagnostic : collector_.list) {
    // These have no line, so a platform may not show them.
    if (annotates && diagnostic.error.span.line == 0) PrintFinding(diagnostic, stderr);
  }
  Write(args_.format, counts, stdout);
}

void CheckReport::PrintFinding(const input::Diagnostic& diagnostic, std::FILE* out) {
  report::PrintText(report::DiagnosticText(report::Printable(diagnostic), false), out);
}

base::Result<void> CheckReport::WriteFile(const ResultFile& wanted,
                                          std::initializer_list<Count> counts) const {
  PC_ASSIGN(const auto file, OpenReportFile(wanted.path, args_));
  if (wanted.format == "text") {
    for (const input::Diagnostic& one : collector_.list) PrintFinding(one, file->stream());
  }
  Write(wanted.format, counts, file->stream());
  return file->Commit();
}

void CheckReport::Write(const std::string& format, std::initializer_list<Count> counts,
                        std::FILE* out) const {
  if (format == "json" || format == "yaml") {
    base::Arena arena;
    return PrintMachineDocument(format, Document(counts, arena), out);
  }
  const auto many = [](const Count& count) {
    return std::to_string(count.number) + " " + (count.number == 1 ? count.one : count.many);
  };
  std::string line;
  for (const Count& count : counts) line += (line.empty() ? "" : ", ") + many(count);
  line += ": " + many({"error", "errors", sink_.errors()}) + ", " +
          many({"warning", "warnings", sink_.warnings()});
  if (!notes_.empty()) line += ", " + many({"note", "notes", notes_.size()});
  if (format != "text") {
    const input::SecretMask secrets;
    report::WriterOptions options;
    options.out = out;
    const auto writer = report::MakeGuardedWriter(report::MakeWriter(format, options), secrets);
    return report::WriteCheckFindings(collector_.list, std::move(line), *writer);
  }
  const report::Style style(out == stdout && UseColor(args_, STDOUT_FILENO));
  for (const base::Error& raw : notes_) {
    const base::Error note = report::Printable({input::Severity::kWarning, raw}).error;
    report::PrintText(style.Bold(note.span.ToString()) +
                          ": note: " + (note.path.empty() ? "" : note.path + ": ") + note.message +
                          "\n    " + style.Dim(note.hint) + "\n",
                      out);
  }
  report::PrintLine(line, out);
}

Value CheckReport::Document(std::initializer_list<Count> counts, base::Arena& arena) const {
  const auto text = [&](std::string_view s) { return doc::MakeString(arena, s); };
  const auto number = [](std::size_t n) { return Value::Int(static_cast<std::int64_t>(n)); };
  std::vector<Value> items;
  const auto add = [&](std::string_view severity, const base::Error& error) {
    const doc::MapEntry entries[] = {
        {Value::String("severity"), Value::String(severity)},
        {Value::String("file"), text(input::WithCloneUrls(error.span.file))},
        {Value::String("line"), Value::Int(error.span.line)},
        {Value::String("column"), Value::Int(error.span.column)},
        {Value::String("path"), text(error.path)},
        {Value::String("message"), text(error.message)},
        {Value::String("hint"), text(error.hint)}};
    items.push_back(doc::MakeMap(arena, entries));
  };
  for (const input::Diagnostic& diagnostic : collector_.list) {
    add(diagnostic.severity == input::Severity::kError ? "error" : "warning", diagnostic.error);
  }
  for (const base::Error& note : notes_) add("note", note);
  std::vector<doc::MapEntry> summary;
  for (const Count& count : counts) {
    summary.push_back({Value::String(count.many), number(count.number)});
  }
  summary.push_back({Value::String("errors"), number(sink_.errors())});
  summary.push_back({Value::String("warnings"), number(sink_.warnings())});
  summary.push_back({Value::String("notes"), number(notes_.size())});
  const doc::MapEntry entries[] = {{Value::String("schema"), Value::String("portcullis/check/v1")},
                                   {Value::String("diagnostics"), doc::MakeList(arena, items)},
                                   {Value::String("summary"), doc::MakeMap(arena, summary)}};
  return doc::MakeMap(arena, entries);
}

}  // namespace portcullis::cli
