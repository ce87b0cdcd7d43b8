#include <algorithm>
#include <deque>
#include <ranges>
#include <string>
#include <vector>

#include "base/arena.h"
#include "embed/impl.h"
#include "engine/evaluate.h"
#include "engine/manifest.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "match/request.h"
#include "portcullis/portcullis.h"
#include "webhooks/post.h"
#include "world/object_checks.h"

namespace portcullis {
namespace {

using doc::Value;

std::string Describe(const base::Error& error) {
  std::string out = error.span.ToString();
  if (!out.empty()) out += ": ";
  out += error.message;
  if (!error.hint.empty()) out += " (" + error.hint + ")";
  return out;
}

// The documents of a text of a request. Whatever a policy could not see as it was meant is an
// error: half an evaluation must not look like a whole one. `text` must live as long as the result.
base::Result<std::vector<input::Document>> ReadText(std::string_view text, std::string_view name,
                                                    input::Shape shape,
                                                    std::deque<input::DocumentStream>& streams) {
  input::DocumentStream& stream =
      streams.emplace_back(std::vector{input::TextInput(std::string(name), text)},
                           input::StreamOptions{input::kKeepAll, shape});
  std::vector<input::Document> out;
  for (input::Document document; stream.Next(&document);) out.push_back(document);
  if (!stream.diagnostics().empty()) return stream.diagnostics().front().error;
  if (out.size() == 1) return out;
  base::Error error(base::ErrorCode::kTooMany,
                    "one object is expected, but the input contains " + std::to_string(out.size()));
  error.span.file = std::string(name);
  return error;
}

// One object of a request, null for an empty text.
base::Result<Value> ReadObject(std::string_view text, std::string_view name,
                               const engine::Snapshot& snapshot,
                               std::deque<input::DocumentStream>& streams) {
  if (text.empty()) return Value();
  PC_ASSIGN(const std::vector<input::Document> documents,
            ReadText(text, name, input::Shape::kObjects, streams));
  input::Diagnostics problems;
  if (world::CheckObject(documents.front(), snapshot, problems)) return documents.front().root;
  const auto error = std::find_if(problems.begin(), problems.end(), [](const auto& problem) {
    return problem.severity == input::Severity::kError;
  });
  return error->error;
}

base::Result<Value> ReadUser(std::string_view text, std::deque<input::DocumentStream>& streams) {
  if (text.empty()) return Value();
  const auto user = ReadText(text, "user info", input::Shape::kMaps, streams);
  if (!user.ok())
    return base::Error(base::ErrorCode::kSyntax, "user info: " + user.error().message);
  return user->front().root;
}

// What a request of this kind must bring along; empty if all is there.
std::string_view Missing(match::Operation operation, const Request& request) {
  switch (operation) {
    case match::Operation::kUpdate:
      if (request.old_object.empty()) return "UPDATE needs old_object";
      [[fallthrough]];
    case match::Operation::kCreate:
    case match::Operation::kConnect:
      return request.object.empty() ? "the request has no object" : "";
    case match::Operation::kDelete:
      return request.old_object.empty() ? "DELETE needs old_object" : "";
  }
  return "";
}

Outcome FromInternal(policy::Outcome outcome) {
  switch (outcome) {
    case policy::Outcome::kPass:
      return Outcome::kPass;
    case policy::Outcome::kFail:
      return Outcome::kFail;
    case policy::Outcome::kWarn:
      return Outcome::kWarn;
    case policy::Outcome::kError:
      return Outcome::kError;
    case policy::Outcome::kSkip:
      return Outcome::kSkip;
  }
  return Outcome::kError;
}

Verdict Failed(std::string error) {
  Verdict verdict;
  verdict.allowed = false;
  verdict.error = std::move(error);
  return verdict;
}

void Fill(const engine::Answer& answer, Verdict& verdict) {
  verdict.allowed = answer.allowed;
  if (!answer.allowed) {
    verdict.code = answer.status.code;
    verdict.reason = answer.status.reason;
    verdict.message = answer.status.message;
  }
  verdict.warnings.assign(answer.warnings.begin(), answer.warnings.end());
  verdict.audit_annotations.assign(answer.audit_annotations.begin(),
                                   answer.audit_annotations.end());
  for (const policy::ResultRow& row : answer.rows) {
    Finding finding;
    if (row.policy != nullptr) {
      finding.policy = row.policy->name;
      finding.policy_kind = row.policy->kind;
      finding.policy_namespace = row.policy->ns;
    }
    finding.binding = row.binding;
    finding.outcome = FromInternal(row.outcome);
    finding.message = row.message;
    finding.action = row.action;
    finding.path = row.path;
    finding.rule = row.rule;
    finding.exceptions.assign(row.exceptions.begin(), row.exceptions.end());
    for (const policy::WithheldException& withheld : row.withheld_exceptions)
      finding.withheld_exceptions.emplace_back(withheld.text);
    verdict.findings.push_back(std::move(finding));
  }
  for (const policy::ProducedObject& produced : answer.produced) {
    verdict.products.push_back({produced.policy->name,
                                produced.kind == policy::ProducedObject::Kind::kGenerated,
                                json::ToString(produced.object)});
  }
}

}  // namespace

PolicySet::PolicySet(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}
PolicySet::~PolicySet() = default;

const std::vector<Problem>& PolicySet::problems() const { return impl_->problems; }

std::size_t PolicySet::size() const { return impl_->snapshot->policies->policy_count(); }

Verdict PolicySet::Evaluate(const Request& request) const {
  base::Arena arena;
  std::deque<input::DocumentStream> streams;  // the objects of the request
  const auto operation = match::ParseOperation(request.operation);
  if (!operation) {
    return Failed("operation \"" + request.operation + "\": CREATE, UPDATE, DELETE or CONNECT");
  }
  if (const std::string_view missing = Missing(*operation, request); !missing.empty()) {
    return Failed(std::string(missing));
  }
  const engine::Snapshot& snapshot = *impl_->snapshot;
  const auto object = ReadObject(request.object, "object", snapshot, streams);
  if (!object.ok()) return Failed(Describe(object.error()));
  const auto old_object = ReadObject(request.old_object, "old_object", snapshot, streams);
  if (!old_object.ok()) return Failed(Describe(old_object.error()));
  const auto user = ReadUser(request.user_info, streams);
  if (!user.ok()) return Failed(user.error().message);
  engine::ManifestOptions options;
  options.facts.operation = *operation;
  options.facts.user_info = *user;
  options.facts.dry_run = request.dry_run;
  options.defaulting = request.defaulting;
  options.lists_all_exceptions = true;
  std::vector<apiserver::Warning> warnings;
  options.warnings = &warnings;
  const auto result = engine::EvaluateManifest(snapshot, *object, *old_object, arena, options);
  if (!result.ok()) return Failed(result.error().message);
  Verdict verdict;
  Fill(result->answer, verdict);
  verdict.warnings.insert_range(verdict.warnings.begin(),
                                warnings | std::views::transform(&apiserver::Warning::text));
  verdict.mutated = result->changed;
  if (result->changed) verdict.object = json::ToString(result->object);
  return verdict;
}

std::string PolicySet::Review(std::string_view admission_review) const {
  base::Arena arena;
  const auto endpoint = webhooks::Endpoint::Parse("/admit");
  return std::string(
      webhooks::AnswerPost(*impl_->snapshot, *endpoint, admission_review, {}, arena).body);
}

std::string_view Version() { return PORTCULLIS_VERSION; }

}  // namespace portcullis
