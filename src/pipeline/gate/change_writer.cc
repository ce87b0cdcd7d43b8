#include "pipeline/gate/change_writer.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "input/source_names.h"
#include "pipeline/changes/fix_plan.h"
#include "pipeline/session/helm_mark.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"

namespace portcullis::pipeline {
namespace {

// Returns the row of a mutating policy for which a cluster would refuse the request, or null.
const policy::ResultRow* FailedMutation(std::span<const policy::ResultRow> rows) {
  const auto found = std::ranges::find_if(rows, [](const policy::ResultRow& row) {
    return row.outcome == policy::Outcome::kError && row.policy->type != nullptr &&
           row.policy->type->verb == policy::Verb::kMutate && report::CreatedKindOf(row).empty();
  });
  return found == rows.end() ? nullptr : &*found;
}

}  // namespace

void ChangeWriter::Add(const input::Document& document, const engine::ManifestResult& result,
                       base::Arena& arena) {
  const policy::ResultRow* broken = FailedMutation(result.answer.rows);
  if (session_.is_at_payload()) {
    if (!options_.apply.fix) return;
    base::Error refused(base::ErrorCode::kUnsupported, "--fix changes no payload");
    refused.hint = "write the mutated payloads with -o DIRECTORY";
    refused.span = document.Locate({});
    sink_.Error(refused);
  } else if (broken != nullptr && options_.apply.fix) {
    base::Error refused(base::ErrorCode::kInvalid,
                        "the object was not changed: " + broken->policy->name + " failed");
    refused.span = document.Locate({});
    sink_.Error(refused);
  } else if (options_.apply.fix && project::IsRendered(document.input)) {
    unfixed_.emplace(input::RenderedSource(document.input));
  } else if (options_.apply.fix) {
    if (const auto fixed = PlanFix(session_, document, result, arena, sink_))
      Told(changes_.Add(document, fixed->object, result.answer.rows));
  } else if (options_.apply.post_renderer) {
    Told(changes_.Add(document, WithHelmMark(result.object, document.written, arena),
                      result.answer.rows));
  }
}

void ChangeWriter::Write() {
  base::ErrorList errors;
  if (options_.apply.post_renderer) {
    stream_ = changes_.Stream(session_.resource_files(), &errors);
  } else if (options_.apply.dry_run) {
    input::SecretMask mask(!options_.show_secrets);
    output_.AddDiff(changes_.Diff(session_.resource_files(), mask, &errors));
  } else if (options_.apply.fix) {
    errors = changes_.Write(session_.resource_files());
    const std::string counts = base::CountText(changes_.written_objects(), "object", "objects") +
                               " changed in " +
                               base::CountText(changes_.written_files(), "file", "files");
    sink_.console().ShowProgress(counts + "\n");
  }
  for (const base::Error& error : errors) sink_.Error(error);
  if (unfixed_.empty()) return;
  constexpr std::size_t kMostSources = 5;
  const std::vector<std::string> sources(unfixed_.begin(), unfixed_.end());
  base::Error rendered(base::ErrorCode::kUnsupported,
                       "not fixed: rendered objects cannot be written back to " +
                           base::JoinSome(sources, kMostSources));
  rendered.hint = "edit the chart or overlay, or run --fix without --render on its plain manifests";
  sink_.Error(rendered);
}

void ChangeWriter::Told(const base::Result<void>& done) {
  if (!done.ok()) sink_.Error(done.error());
}

}  // namespace portcullis::pipeline
