#ifndef PORTCULLIS_CLI_COMMANDS_CHECK_REPORT_H_
#define PORTCULLIS_CLI_COMMANDS_CHECK_REPORT_H_

// The output of the commands that check documents without evaluating them: findings as they come
// and a line with counts for people, one document for machines. One thread.

#include <cstddef>
#include <cstdio>
#include <initializer_list>
#include <string>
#include <vector>

#include "cli/args/args.h"
#include "pipeline/inputs/diagnostics.h"
#include "report/results.h"

namespace portcullis::cli {

class CheckReport {
 public:
  // `args` is borrowed.
  explicit CheckReport(const Args& args);

  // Every finding goes here.
  DiagnosticSink& sink() { return sink_; }

  // Something that is no mistake, though an API server will call it one. It is shown and never
  // counts. Errors and warnings come first.
  void Note(base::Error note);

  // What was checked: {"policy", "policies", 7}.
  struct Count {
    const char* one;
    const char* many;
    std::size_t number;
  };
  // Ends the report.
  void Print(std::initializer_list<Count> counts);

 private:
  // Keeps the findings for the machine formats.
  class Collector final : public report::Writer {
   public:
    void Add(const report::ResourceResults&) override {}
    void Add(const input::Diagnostic& diagnostic) override { list.push_back(diagnostic); }
    void Finish(const report::Summary&) override {}

    std::vector<input::Diagnostic> list;
  };

  doc::Value Document(std::initializer_list<Count> counts, base::Arena& arena) const;
  static void PrintFinding(const input::Diagnostic& diagnostic, std::FILE* out);
  base::Result<void> WriteFile(const ResultFile& wanted, std::initializer_list<Count> counts) const;
  // For text, this writes only what follows the findings. SARIF, GitHub and GitLab leave out the
  // notes.
  void Write(const std::string& format, std::initializer_list<Count> counts, std::FILE* out) const;

  const Args& args_;
  bool machine_;
  Collector collector_;
  DiagnosticSink sink_;
  std::vector<base::Error> notes_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CHECK_REPORT_H_
