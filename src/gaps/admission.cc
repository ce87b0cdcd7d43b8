#include "gaps/admission.h"

#include <algorithm>
#include <utility>

#include "apiserver/complete.h"
#include "apiserver/convert.h"
#include "apiserver/decode.h"
#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "gaps/moves.h"
#include "gaps/pod_specs.h"
#include "go/time.h"
#include "validation/validate.h"

namespace portcullis::gaps {
namespace {

using doc::Value;
using policy::Outcome;

// Returns the values that the API server would set in a new object, such as its creation time.
apiserver::ServerFacts ServerFactsOf(const match::AdmissionRequest& request,
                                     const provider::Clock& clock, base::Arena& arena) {
  const std::string now = go::FormatRfc3339({clock.NowNanoseconds() / 1'000'000'000, 0});
  return apiserver::OfflineFacts(request, arena.CopyString(now), arena);
}

}  // namespace

MutatedRequest Admission::CreateUnchanged(const Value& object) {
  engine::ManifestOptions options;
  options.facts = user_;
  options.providers = &providers_;
  auto request = engine::RequestOf(snapshot_, object, {}, arena_, options);
  MutatedRequest out;
  if (request.ok()) {
    out.request = *request;
  } else {
    out.problem = request.error().message;
  }
  return out;
}

MutatedRequest Admission::Create(const Value& object) { return Mutate(CreateUnchanged(object)); }

Value Admission::Stored(const Value& object) {
  return apiserver::AsStored(object, {}, *snapshot_.types, arena_);
}

// Returns the Scale object of a workload. A Scale has no labels, and omits zero replicas.
Value Admission::ScaleOf(const Value& workload) {
  Value scale = doc::MapWithAll(arena_, {{"apiVersion", Value::String("autoscaling/v1")},
                                         {"kind", Value::String("Scale")},
                                         {"spec", Value::EmptyMap()}});
  for (const char* field : {"name", "namespace", "uid", "creationTimestamp"}) {
    scale =
        WithMember(scale, {"metadata", field}, doc::FieldAt(workload, {"metadata", field}), arena_);
  }
  const Value replicas = doc::ValueAt(workload, ReplicasPath(workload, *snapshot_.types));
  if (replicas.is_int() && replicas.as_int() != 0)
    scale = WithMember(scale, {"spec", "replicas"}, replicas, arena_);
  return WithMember(scale, {"status", "replicas"}, Value::Int(0), arena_);
}

MutatedRequest Admission::Update(const Value& stored, const Value& changed,
                                 std::string_view subresource) {
  engine::RequestFacts facts = user_;
  facts.operation = match::Operation::kUpdate;
  auto built = engine::BuildRequest(changed, stored, facts, *snapshot_.types, arena_);
  MutatedRequest out;
  if (!built.ok()) {
    out.problem = built.error().message;
    return out;
  }
  match::AdmissionRequest& request = out.request = *built;
  request.sub_resource = request.request_sub_resource = subresource;
  if (subresource != "scale") {
    request.object =
        apiserver::CompleteMutated(changed, request.kind, snapshot_.types.get(), arena_);
    return Mutate(std::move(out));
  }
  request.kind = request.request_kind = {"autoscaling", "v1", "Scale"};
  request.object = ScaleOf(changed);
  request.old_object = ScaleOf(stored);
  return Mutate(std::move(out));
}

engine::Answer Admission::Evaluate(const match::AdmissionRequest& request,
                                   engine::Options options) {
  // Only a new object needs the fields that the API server sets. In an update, both objects already
  // have them.
  const apiserver::ServerFacts server = ServerFactsOf(request, *providers_.clock, arena_);
  if (request.operation == match::Operation::kCreate) options.server = &server;
  options.providers = &providers_;
  options.object_is_input = request.operation == match::Operation::kCreate;
  options.rows = true;
  return engine::Evaluate(snapshot_, request, options, arena_);
}

std::string Admission::ProblemIn(const engine::Answer& answer) const {
  for (const policy::ResultRow& row : answer.rows) {
    const bool is_error = row.outcome == Outcome::kError || row.ignored_error;
    if (callers_.contains(row.policy) && (is_error || row.outcome != Outcome::kSkip))
      return row.policy->name + " calls a registry or a service";
    if (is_error) return row.policy->name + " ends in an error: " + std::string(row.message);
  }
  return {};
}

MutatedRequest Admission::Mutate(MutatedRequest out) {
  if (!out.problem.empty()) return out;
  engine::Options options;
  options.part = engine::Part::kMutation;
  const engine::Answer answer = Evaluate(out.request, options);
  out.problem = ProblemIn(answer);
  if (out.problem.empty() && !answer.allowed) out.problem = answer.status.message;
  out.is_changed = answer.mutated;
  if (out.is_changed) {
    out.request.object =
        apiserver::CompleteMutated(answer.object, out.request.kind, snapshot_.types.get(), arena_);
  }
  return out;
}

Decision Admission::Decide(const MutatedRequest& mutated, const policy::PolicyInfo& policy) {
  using enum Decision::Kind;
  if (!mutated.problem.empty()) return {kUnknown, mutated.problem};
  engine::Options options;
  options.part = engine::Part::kValidation;
  options.only = [&policy](const policy::PolicyInfo& other) { return &other == &policy; };
  const engine::Answer answer = Evaluate(mutated.request, options);
  if (std::string problem = ProblemIn(answer); !problem.empty())
    return {kUnknown, std::move(problem)};
  const auto fails = [](const policy::ResultRow& row) {
    return row.outcome == Outcome::kFail || row.outcome == Outcome::kWarn;
  };
  const auto is_exempt = [](const policy::ResultRow& row) {
    return !row.exceptions.empty() || !row.used_exceptions.empty();
  };
  if (const auto failure = std::ranges::find_if(answer.rows, fails); failure != answer.rows.end())
    return {kFailed, {}, *failure};
  if (!answer.allowed) return {kUnknown, std::string(answer.status.message)};
  return {std::ranges::any_of(answer.rows, is_exempt) ? kExempt : kAdmitted};
}

std::string Admission::WhyInvalid(const Value& object) {
  const schema::TypeTable& types = *snapshot_.types;
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind != nullptr && !kind->custom && kind->schema != nullptr) {
    if (std::string error = apiserver::StrictDecodeError(*kind->schema, object); !error.empty())
      return error;
  } else if (!IsPod(object) && !PodSpecPath(object).empty()) {
    // A custom workload's schema lacks the API server's rules for Pods, so validate its Pod too.
    if (std::string error = WhyInvalid(PodOf(object, arena_)); !error.empty()) return error;
  }
  const MutatedRequest created = CreateUnchanged(object);
  if (!created.problem.empty()) return created.problem;
  const Value complete = apiserver::CompleteForValidation(
      created.request, types, arena_, ServerFactsOf(created.request, *providers_.clock, arena_));
  const auto errors = validation::Validate(complete, {}, types, arena_).errors;
  return errors.empty() ? std::string() : errors.front().ToString();
}

}  // namespace portcullis::gaps
