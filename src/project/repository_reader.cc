#include "project/repository_reader.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/file_kind.h"
#include "project/gitops/outside_releases.h"
#include "project/gitops/release_renderer.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/source_coverage.h"

namespace portcullis::project {
namespace {

// Whether a Flux Kustomization's patches may send the releases that it deploys to other files.
bool MayRedirectChildren(const input::Document& release, std::span<const OutsideChange> changes) {
  const auto is_nested = [](const PatchedField& field) {
    return field.pointer.starts_with("/spec/patches") ||
           field.pointer.starts_with("/spec/components");
  };
  const auto redirects = [&](const PatchedField& field) {
    return is_nested(field) || field.pointer == "/spec/path" ||
           field.pointer.starts_with("/spec/source");
  };
  base::Arena arena;
  return std::ranges::any_of(changes, is_nested, &OutsideChange::field) ||
         std::ranges::any_of(PatchFieldsOf(FieldAt(release.root, {"spec"}), {}, arena),
                             [&](const PatchFields& patch) {
                               return std::ranges::any_of(patch.fields, redirects);
                             });
}

}  // namespace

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
  bases_.insert(sorted.bases.begin(), sorted.bases.end());
  if (use != InputUse::kLookups && (options_.gitops || options_.render)) index_.AddArguments(paths);
  if (options_.render) {
    Render(sorted, use, files, problems);
  } else if (options_.gitops) {
    index_.AddInputs(files);
  }
  variables_.Invalidate();
  if (options_.gitops && use == InputUse::kResources) RecordOutsideReleases(paths, index_, found_);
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

std::string RepositoryReader::WhyUnchecked(const input::Document& release) {
  const ReleasePlan plan = PlanRelease(release, index_);
  if (!options_.render && std::ranges::any_of(plan.paths, &ReleasePlan::Path::changes_objects))
    return "it patches its manifests or sets their namespace; use --render";
  if (!options_.render && !plan.charts.empty()) return "its chart is local; use --render";
  if (!plan.unchecked.empty()) return plan.unchecked;
  for (const OutsideChange& change : index_.ChangesTo(release)) {
    // An outside release that patches an input is recorded itself.
    if (change.is_by_release) continue;
    return "it is patched by " + ShownPath(change.file) +
           ", which was not applied; add that directory to the resources and use --render";
  }
  for (const ReleasePlan::Path& path : plan.paths) {
    if (path.changes_objects() || bases_.contains(path.source)) continue;  // it was built whole
    const std::string part = FirstUncheckedPart(path.source, index_, found_);
    if (part.empty()) continue;
    return "it also deploys " + ShownPath(part) +
           (found_.IsReplaced(part) ? ", which was only checked as part of an overlay"
                                    : ", which is not among the inputs");
  }
  return {};
}

bool RepositoryReader::NoteUncheckedRelease(const input::Document& document, InputUse use,
                                            const ChangedFiles* changed) {
  if (!options_.gitops || !IsRelease(document.api_version, document.kind)) return false;
  if (changed != nullptr && !MayRedirectChildren(document, index_.ChangesTo(document))) {
    std::set<std::string> parts;
    for (const ReleaseSource& source : SourcesOf(document, index_.ChangesTo(document), {}, index_))
      index_.neighbours().CollectParts(source.path, parts);
    if (std::ranges::none_of(parts,
                             [&](const std::string& part) { return changed->Contains(part); }))
      return false;
  }
  const std::string reason = WhyUnchecked(document);
  if (!reason.empty()) found_.AddUncheckedRelease(document, use, reason);
  return !reason.empty();
}

}  // namespace portcullis::project
