// The part of ReleaseRenderer that records what it could not render. Whatever went wrong, each
// release gets a record of its own, with the cause and with the values that nothing has checked.

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>

#include "project/gitops/application_sets.h"
#include "project/gitops/release_renderer.h"

namespace portcullis::project {
namespace {

// Returns true if Helm stopped for lack of a value: at `required` or `fail`, at a value that the
// chart's schema requires, or at an absent value. Helm reports that only in its message text.
bool AsksForValues(std::string_view error) {
  return std::ranges::any_of(
      std::array{"execution error at (", ": missing propert", "nil pointer", "untyped nil",
                 "invalid value; expected", "; got interface {}"},
      [error](const char* words) { return error.find(words) != error.npos; });
}

std::string AsDeployedBy(const std::string& release, const std::string& text) {
  return release.empty() ? text : "as deployed by " + release + ": " + text;
}

}  // namespace

void ReleaseRenderer::AddUnrendered(const Round& round, Output& output) {
  for (const auto& [key, build] : round.builds) {
    if (const Texts& rendering = built_.at(key); !rendering.ok()) {
      AddFailure(build, rendering.error(), output);
    } else {
      for (const UncheckedReason& reason : rendering->unchecked)
        AddUnchecked(build, reason, output);
    }
  }
}

void ReleaseRenderer::AddUnchecked(const Build& build, const UncheckedReason& cause,
                                   Output& output) {
  const bool is_unrendered = cause.code.starts_with("unrendered");
  for (const Release& release : build.releases) {
    UncheckedReason reason = cause;
    if (!build.is_chart) {
      ValuesOf(release.expanded, index_, variables_).AddTo(reason);
    } else if (reason.error || is_unrendered || reason.gap == Gap::kRemoteChart) {
      release.values.AddTo(reason);
    }
    if (reason.error && !build.is_remote) {
      reason.unbuilt = build.source;
    } else if (is_unrendered && !build.is_remote) {
      for (const char* part : {"/templates", "/charts"})
        std::ranges::transform(VisibleFilesBelow(build.source + part),
                               std::back_inserter(reason.verbatim), FileText);
    }
    reason.old.source = build.source;
    reason.old.code = reason.code + (build.release.empty() ? "" : " in " + build.release);
    // Old baselines have one entry for all releases that share a build.
    reason.old.shares_entry = &release != &build.releases.front();
    if (release.expanded.kind != release.declared.kind) NameApplication(release.expanded, reason);
    output.unchecked.push_back({build.source, std::move(reason), release.declared});
  }
}

// Records a failed build. It is only reported as unchecked, not as an error, if the cause may be
// values that this run does not have.
void ReleaseRenderer::AddFailure(const Build& build, base::Error error, Output& output) {
  const bool is_refused = error.code == base::ErrorCode::kRefused;
  if (is_refused && build.release.empty() && options_.helm_values.empty() &&
      options_.helm_set.empty() && AsksForValues(error.message)) {
    const std::string text = "it needs values; use --helm-values: " + error.message;
    return AddUnchecked(build, {Gap::kChartValues, "unrendered", text}, output);
  }
  if (is_refused && (!build.unknown.empty() || build.has_other_values)) {
    const Gap gap = build.has_other_values ? Gap::kRelease : Gap::kVariable;
    return AddUnchecked(build, {gap, "unrendered", error.message}, output);
  }
  const input::Document& release = build.releases.front().declared;
  error.span =
      build.is_remote ? context_.origins.PlaceOf(release) : base::SourceSpan{build.source, 0, 0};
  error.message = AsDeployedBy(build.release, error.message);
  if (build.is_remote && error.code == base::ErrorCode::kIo)
    error.hint = "if this machine can never download it, pass --exclude " + error.span.file;
  if (release.kind.empty() || !IsLastingFailure(error.code)) {
    output.errors.push_back(std::move(error));
    return;
  }
  // A baseline gets one of these fixed texts, because the message of Helm or Kustomize may quote a
  // value.
  UncheckedReason reason = error.code == base::ErrorCode::kForbidden
                               ? UncheckedReason{Gap::kRelease, "unavailable",
                                                 "its chart needs a login, or does not exist"}
                               : UncheckedReason{Gap::kRelease, "unrendered", "it fails to build"};
  reason.error = std::move(error);
  AddUnchecked(build, reason, output);
}

}  // namespace portcullis::project
