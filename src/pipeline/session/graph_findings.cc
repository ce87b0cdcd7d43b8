// Adds what is known about the repository to an object's results. It fails a release (a Flux or
// Argo CD object) that refers to a missing path, and points findings in Kustomize's output at their
// source files.

#include "pipeline/session/graph_findings.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "json/json.h"
#include "pipeline/session/validation_results.h"
#include "report/findings.h"
#include "report/validation_errors.h"

namespace portcullis::pipeline {

void FailMissingPaths(project::RepositoryReader& reader, const input::Document& document,
                      engine::ManifestResult& result, base::Arena& arena) {
  const std::vector<project::MissingPath> missing = reader.MissingPathsOf(document);
  if (missing.empty()) return;
  base::ArenaVector<policy::ResultRow> rows{base::ArenaAllocator<policy::ResultRow>(arena)};
  for (const policy::ResultRow& row : result.answer.rows) {
    if (row.policy != &ValidationPolicy() || row.outcome == policy::Outcome::kFail)
      rows.push_back(row);
  }
  for (const project::MissingPath& one : missing) {
    policy::ResultRow& row = rows.emplace_back();
    row.policy = &ValidationPolicy();
    row.properties = {&report::InfoOf(report::ValidationError::kNotFound).property, 1};
    row.outcome = policy::Outcome::kFail;
    row.action = "Deny";
    row.path = arena.CopyString(doc::RenderPath(one.field));
    row.value = arena.CopyString(json::ToString(doc::Value::String(one.path)));
    row.message = arena.Join({row.path, ": Not found: ", row.value,
                              ": the release's source is this repository, which has no such path"});
  }
  result.answer.rows = {rows.data(), rows.size()};
}

bool HasLostPath(project::RepositoryReader& reader, const input::Document& document,
                 const project::ChangedFiles& changed) {
  return std::ranges::any_of(reader.MissingPathsOf(document), [&](const project::MissingPath& one) {
    return changed.Contains(project::RepositoryOf(project::SourcePath(document.input)) + "/" +
                            one.path);
  });
}

void PointToSources(project::RepositoryReader& reader, const input::Document& document,
                    report::ResourceResults& out) {
  for (report::Result& result : out.results) {
    if (!report::IsFinding(result.outcome)) continue;
    auto origin = reader.OriginOf(document, result.path);
    if (!origin) continue;
    // Only the line number changes. The quoted text stays that of the rendered output, which has
    // the value that was checked.
    if (!result.source.empty() && origin->line != 0) result.source.line = origin->line;
    result.rendered = std::exchange(result.place, std::move(*origin)).file;
  }
}

}  // namespace portcullis::pipeline
