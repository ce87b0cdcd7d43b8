#include "cli/output/result_outputs.h"

#include <unistd.h>
#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "base/output_file.h"
#include "go/time.h"
#include "input/document_stream.h"
#include "project/graph/kustomization.h"
#include "project/system/paths.h"
#include "report/output.h"
#include "report/writers.h"

namespace portcullis::cli {
namespace {

// An input that an output would replace; empty if there is none.
std::string InputAt(const std::string& path, const Args& args) {
  for (const std::string& input : pipeline::InputPathsOf(args)) {
    std::error_code error;
    if (std::filesystem::equivalent(path, input, error) && !error) return input;
  }
  return {};
}

// Whether the file is one document of results, judged in constant memory and without parsing it.
bool IsResultDocument(const std::string& path) {
  constexpr std::string_view kStarts[] = {R"({"schema": "portcullis/)",
                                          "{\n \"schema\": \"portcullis/",
                                          "{\n  \"schema\": \"portcullis/",
                                          "schema: portcullis/",
                                          R"({"$schema": "https://docs.oasis-open.org/sarif/)",
                                          R"({"apiVersion":"openreports.io/)",
                                          "apiVersion: openreports.io/",
                                          R"([{"type":"issue")",
                                          "[]\n",
                                          "<?xml ",
                                          "<!doctype html>",
                                          "## Portcullis",
                                          "POLICY ",
                                          "FINDINGS ",
                                          "::"};
  input::TextWindow window;
  const auto starts_file = [&](std::string_view start) { return window.text().starts_with(start); };
  if (!window.Open({.path = path}).ok() || std::ranges::none_of(kStarts, starts_file)) return false;
  constexpr std::size_t kOverlap = 3;  // a separator may span two reads
  do {
    for (const std::string_view next_document : {"\n---", "\n...", "\n{"}) {
      if (window.text().find(next_document) != std::string_view::npos) return false;
    }
    if (window.at_end()) return true;
    window.Consume(window.text().size() - kOverlap);
  } while (window.ReadMore().ok());
  return false;
}

bool IsDataName(const std::string& path) {
  return input::HasManifestExtension(path) || project::IsKustomizationName(path);
}

// Why a report must not replace the file; empty if it may. Values and patches have no mark by which
// to know them, so a YAML or JSON file is kept unless it is empty or is a report itself.
std::string_view ReasonToKeep(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error) || IsResultDocument(path)) return {};
  std::vector<input::InputFile> files;
  files.push_back({.path = path});
  input::DocumentStream stream(std::move(files), {.keep_limit = 0});
  bool is_report = false;
  for (input::Document document; stream.Next(&document);) {
    is_report = document.kind.ends_with("Report");
    if (!is_report) return "the file contains a manifest";
  }
  if (is_report && stream.diagnostics().empty()) return {};
  if (!IsDataName(path) && !IsDataName(base::ResolveLinks(path).value_or(path))) return {};
  const std::optional<std::string> text = project::FileBytes(path);
  if (!text) return "the file cannot be read";
  const bool is_blank = text->find_first_not_of(" \t\r\n") == std::string::npos;
  return is_blank ? "" : "the file contains something other than a report";
}

}  // namespace

base::Result<std::unique_ptr<base::OutputFile>> OpenReportFile(const std::string& path,
                                                               const Args& args) {
  if (!InputAt(path, args).empty())
    return base::OutputError(path, "the file is an input and was not overwritten");
  if (const std::string_view reason = ReasonToKeep(path); !reason.empty()) {
    base::Error error = base::OutputError(path, std::string(reason) + " and was not overwritten");
    error.hint = "choose another file for the results, or delete this one";
    return error;
  }
  auto file = std::make_unique<base::OutputFile>(path);
  PC_TRY(file->Open());
  return file;
}

ResultOutputs::ResultOutputs(const Args& args, const input::SecretMask& secrets) {
  report::WriterOptions options;
  options.show_passes = args.results.show_passes;
  options.show_ignored = args.apply.show_ignored;
  options.detailed = args.detailed_results;
  options.as_json = args.report_as_json;
  options.now_ns = RunTime(args);
  options.stats = args.stats;
  options.verbose = args.verbose;
  options.limit = args.limit;

  report::WriterOptions shown = options;
  // Then standard output is for manifests, or for a diff.
  const bool is_aside = args.apply.post_renderer || args.apply.dry_run;
  const int descriptor = is_aside ? STDERR_FILENO : STDOUT_FILENO;
  if (is_aside) shown.out = stderr;
  shown.color = UseColor(args, descriptor);
  shown.width = TerminalWidth(descriptor);
  shown.quiet = args.quiet;
  const bool only_objects = args.results.only_objects && args.format == "text";
  options.is_file = true;
  writers_.push_back(report::MakeGuardedWriter(
      args.results.generate_exceptions
          ? report::MakeExceptionWriter(
                shown, go::ParseGoDuration(args.results.exception_ttl).value_or(0),
                args.exception_namespaces.empty() || args.exception_namespaces.front() == "*"
                    ? ""
                    : args.exception_namespaces.front(),
                args.results.exempts_containers)
      : only_objects ? report::MakeObjectsWriter(shown)
                     : report::MakeWriter(args.format, shown),
      secrets));
  for (const ResultFile& wanted : args.result_files) {
    auto file = OpenReportFile(wanted.path, args);
    if (!file.ok()) {
      problems_.push_back(file.TakeError());
      continue;
    }
    options.out = files_.emplace_back(std::move(file).value())->stream();
    writers_.push_back(
        report::MakeGuardedWriter(report::MakeWriter(wanted.format, options), secrets));
  }
  if (files_.empty()) return;
  std::vector<report::Writer*> all;
  all.reserve(writers_.size());
  for (const auto& writer : writers_) all.push_back(writer.get());
  combined_ = report::MakeCombinedWriter(std::move(all));
}

void ResultOutputs::Finish(const std::function<const report::Summary&()>& summary,
                           const std::function<void(const base::Error&)>& fail,
                           const std::function<void()>& before_standard_output) {
  const base::Error lost(base::ErrorCode::kIo,
                         "a report is incomplete: a temporary file cannot be read");
  for (std::size_t i = 0; i < files_.size(); ++i) {
    writers_[i + 1]->Finish(summary());
    const auto done = report::Spool::HasLostText() ? lost : files_[i]->Commit();
    if (!done.ok()) fail(done.error());
  }
  before_standard_output();
  writers_.front()->Finish(summary());
  if (report::Spool::HasLostText()) fail(lost);
}

}  // namespace portcullis::cli
