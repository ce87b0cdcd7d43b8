#include "project/repository_reader.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/file_kind.h"
#include "project/outside_releases.h"
#include "project/release_renderer.h"

namespace portcullis::project {

RepositoryReader::RepositoryReader(const SearchOptions& options)
    : options_(options),
      filter_(options),
      found_(options.render),
      index_(options),
      variables_(index_, options.flux_variables) {}

std::vector<input::InputFile> RepositoryReader::Expand(std::span<const std::string> paths,
                                                       InputUse use, input::Diagnostics& problems) {
  std::vector<input::InputFile> files = input::ExpandPaths(paths, &problems, &filter_);
  const FoundFiles::Sorted sorted = found_.Sort(files, use);
  if (options_.render) {
    Render(sorted, use, files, problems);
  } else if (options_.gitops) {
    index_.AddInputs(files);
  }
  variables_.Invalidate();
  if (options_.gitops && use == InputUse::kResources)
    RecordOutsideReleases(paths, options_, index_, found_);
  for (const input::InputFile& file : files) found_.record().Expect(use, file.path);
  for (const input::Diagnostic& problem : problems) {
    if (problem.severity == input::Severity::kError)
      found_.record().Add(use, problem.error.span.file, InputState::kError);
  }
  problems.insert(problems.end(), sorted.problems.begin(), sorted.problems.end());
  return files;
}

void RepositoryReader::Render(const FoundFiles::Sorted& sorted, InputUse use,
                              std::vector<input::InputFile>& files, input::Diagnostics& problems) {
  if (files.empty() && sorted.kustomizations.empty() && sorted.charts.empty()) return;
  for (const std::string& directory : sorted.kustomizations) {
    auto built = RenderKustomization(directory, options_.kustomize_flags);
    if (!built.ok()) {
      problems.push_back({input::Severity::kError, built.TakeError()});
    } else if (const RenderedText& text = built->front(); !HoldsNothing(text.text)) {
      files.push_back(input::TextInput(text.name, arena_.CopyString(text.text)));
    }
  }
  ReleaseRenderer::Output output =
      ReleaseRenderer(options_, index_, variables_, arena_).Run(files, sorted.charts, sorted.bases);
  files = std::move(output.files);
  for (const std::string& path : output.replaced)
    found_.record().Add(use, path, InputState::kSkipped,
                        "replaced by what Flux or Argo CD deploys");
  for (base::Error& error : output.errors)
    problems.push_back({input::Severity::kError, std::move(error)});
  if (use != InputUse::kPolicies) return;
  for (const std::string& chart : output.empty_charts) {
    base::Error empty(base::ErrorCode::kNotFound, "the chart renders no objects with these values");
    empty.span.file = chart;
    problems.push_back({input::Severity::kWarning, std::move(empty)});
  }
}

std::vector<Substituted> RepositoryReader::Variants(const input::Document& document,
                                                    base::Arena& arena) {
  if (!options_.gitops) return {};
  return variables_.Variants(document, arena);
}

bool RepositoryReader::NoteUncheckedRelease(const input::Document& document, InputUse use) {
  if (!options_.gitops || !IsRelease(document.api_version, document.kind)) return false;
  ReleasePlan plan = PlanRelease(document, index_);
  if (!plan.charts.empty() && !options_.render) plan.unchecked = "its chart is local; use --render";
  if (!options_.render && std::ranges::any_of(plan.paths, &ReleasePlan::Path::changes_objects))
    plan.unchecked = "it patches its manifests or sets their namespace; use --render";
  if (plan.unchecked.empty()) return false;
  found_.AddUncheckedRelease(document, use, plan.unchecked);
  return true;
}

}  // namespace portcullis::project
