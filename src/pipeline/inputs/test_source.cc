#include "pipeline/inputs/test_source.h"

#include <utility>

#include "input/files.h"

namespace portcullis::pipeline {
namespace {

// None if it cannot be found, which is told.
std::vector<input::InputFile> FileOf(const std::string& path, DiagnosticSink& sink) {
  base::Result<input::InputFile> file = input::FindFile(path);
  if (file.ok()) return {std::move(file).value()};
  sink.Error(file.error());
  return {};
}

}  // namespace

void TestSource::Document::Report(const testfile::Problems& problems, DiagnosticSink& sink) const {
  for (base::Error error : problems.warnings) {
    error.span = Locate(error.path);
    sink.Warning(error);
  }
  for (base::Error error : problems.deprecations) {
    error.span = Locate(error.path);
    sink.AddDeprecation(error);
  }
  for (base::Error error : problems.errors) {
    error.span = Locate(error.path);
    sink.Error(error);
  }
}

TestSource::TestSource(std::string path, DiagnosticSink& sink)
    : path_(std::move(path)),
      stream_(FileOf(path_, sink),
              {.keep_limit = input::kKeepAll, .shape = input::Shape::kValues, .arena = &arena_}) {
  for (input::Document document; stream_.Next(&document);) {
    if (!document.root.is_null()) documents_.emplace_back(document);
  }
  for (const input::Diagnostic& problem : stream_.diagnostics()) sink.Error(problem.error);
  readable_ = !stream_.files().empty() && stream_.diagnostics().empty();
}

}  // namespace portcullis::pipeline
