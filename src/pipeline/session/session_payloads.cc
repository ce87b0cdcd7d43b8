// This part of Session evaluates payloads, which are documents that are not Kubernetes objects
// (docs/inputs.md).

#include <string>
#include <vector>

#include "pipeline/session/session.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

// Returns the error for a payload that no policy reads, and that would otherwise pass whatever it
// holds.
base::Error UnreadPayload(const input::Document& document, policy::DocumentForm form) {
  const char* mode = form == policy::DocumentForm::kAny           ? "JSON"
                     : form == policy::DocumentForm::kHttpRequest ? "HTTP"
                                                                  : "Envoy";
  base::Error error(base::ErrorCode::kNotFound, "no policy reads this payload");
  error.hint = std::string("it needs a policy with evaluation mode ") + mode;
  error.span = document.Locate({});
  return error;
}

}  // namespace

void Session::EvaluatePayloads(const Take& take, policy::ExpressionObserver* observer) {
  Outlook& outlook = inputs_.outlook();
  std::vector<base::Error> unread;
  for (const auto& [form, payloads] : payloads_) {
    payload_form_ = form;
    for (const input::Document& document : payloads.documents()) {
      arena_.Reset();
      sink_.HideValuesOfNext(document.root);
      input::Diagnostics problems;
      std::size_t first = 0;
      world::CheckPayload(document, form, problems);
      sink_.Take(problems, &first);
      engine::Options options;
      options.rows = true;
      options.places = true;
      options.lists_all_exceptions = options_.lists_all_exceptions;
      options.providers = &outlook.From(document);
      options.observer = observer;
      const engine::ManifestResult result = engine::PayloadResult(
          engine::EvaluateDocument(*snapshot_, form, document.root, options, arena_));
      ++resources_;
      if (result.answer.rows.empty()) unread.push_back(UnreadPayload(document, form));
      any_rows_ = any_rows_ || !result.answer.rows.empty();
      take(document, result);
      inputs_.ReportDoubts(outlook.TakeDoubts());
    }
  }
  // If nothing at all was checked, the run fails for that reason, so payloads that no policy reads
  // are then only warnings.
  for (const base::Error& error : unread) {
    sink_.Add(error, any_rows_ ? input::Severity::kError : input::Severity::kWarning);
  }
}

}  // namespace portcullis::pipeline
