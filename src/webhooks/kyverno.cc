#include "webhooks/kyverno.h"

#include <algorithm>
#include <utility>

#include "doc/edit.h"
#include "go/time.h"
#include "policy/common/family.h"
#include "policy/kyverno/common/ttl.h"
#include "webhooks/path.h"
#include "webhooks/request_filter.h"
#include "webhooks/write_checks.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

// Where an installation stands, unless somebody gave it another name.
constexpr std::string_view kKyvernoNamespace = "kyverno";

// Endpoints of policies that the path names, by their first segment.
struct NamedPath {
  std::string_view segment;
  std::string_view kind;
  engine::Part part = engine::Part::kAll;
};
constexpr NamedPath kNamedPaths[] = {
    {"vpol", "ValidatingPolicy"}, {"nvpol", "NamespacedValidatingPolicy"},
    {"mpol", "MutatingPolicy"},   {"nmpol", "NamespacedMutatingPolicy"},
    {"gpol", "GeneratingPolicy"}, {"ngpol", "NamespacedGeneratingPolicy"},
};
// Those of policies about images, whose second segment says which part is asked for.
constexpr NamedPath kImagePaths[] = {
    {"ivpol", "ImageValidatingPolicy"},
    {"nivpol", "NamespacedImageValidatingPolicy"},
};

bool IsClassic(const Value& object) {
  return object.StringAt("apiVersion").starts_with("kyverno.io/");
}

// The label that gives an object a time to live: a value that means nothing is told.
engine::Answer AnswerTimeToLive(const Value& object, base::Arena& arena) {
  engine::Answer answer;
  const auto ttl = policy::kyverno::ReadTimeToLive(object, 0);
  if (!ttl || ttl->error.empty()) return answer;
  policy::TextList warnings{base::ArenaAllocator<std::string_view>(arena)};
  warnings.push_back(arena.CopyString(ttl->error));
  answer.warnings = warnings;
  return answer;
}

// Kyverno gives an object that says no namespace that of the request.
Value WithNamespace(const Value& object, const match::AdmissionRequest& request,
                    base::Arena& arena) {
  // The request for a Namespace names itself.
  if (!object.is_map() || request.ns.empty() || request.kind.kind == "Namespace") return object;
  const Value* metadata = doc::Member(object, "metadata");
  if (metadata != nullptr && !metadata->StringAt("namespace").empty()) return object;
  const Value ns = Value::String(request.ns);
  return doc::WithEntry(
      arena, object, "metadata",
      doc::WithEntry(arena, metadata == nullptr ? Value::EmptyMap() : *metadata, "namespace", ns));
}

// Kyverno's leader writes a Lease now and then and sees by the mark of this endpoint that the API
// server still asks the webhooks.
engine::Answer AnswerHeartbeat(const engine::Snapshot& snapshot,
                               const match::AdmissionRequest& request, base::Arena& arena) {
  engine::Answer answer;
  const Value* metadata = doc::Member(request.object, "metadata");
  const provider::Clock* clock = snapshot.providers.clock;
  if (request.name != "kyverno-health" || request.ns != kKyvernoNamespace || metadata == nullptr ||
      clock == nullptr) {
    return answer;
  }
  const std::string now = go::FormatRfc3339({clock->NowNanoseconds() / 1'000'000'000, 0});
  const Value* written = doc::Member(*metadata, "annotations");
  const Value annotations =
      doc::WithEntry(arena, written != nullptr && written->is_map() ? *written : Value::EmptyMap(),
                     "kyverno.io/last-request-time", doc::MakeString(arena, now));
  answer.object = doc::WithEntry(arena, request.object, "metadata",
                                 doc::WithEntry(arena, *metadata, "annotations", annotations));
  answer.mutated = true;
  return answer;
}

}  // namespace

std::optional<KyvernoEndpoint> KyvernoEndpoint::Parse(std::string_view path) {
  constexpr std::pair<std::string_view, Work> kWrites[] = {
      {"policyvalidate", Work::kPolicyWrites},
      {"policymutate", Work::kNothing},
      {"exceptionvalidate", Work::kPolicyWrites},
      {"celexception", Work::kExceptionWrites},
      {"verifyttl", Work::kTimeToLive},
      {"globalcontextvalidate", Work::kPolicyWrites},
      {"verifymutate", Work::kHeartbeat},
      {"protect-generation-labels", Work::kLabels},
      {"protect-generation-labels-namespaced", Work::kNamespacedLabels},
  };
  const std::string_view first = TakeSegment(path);
  if (first == "validate" || first == "mutate") return ParseClassic(first == "mutate", path);
  KyvernoEndpoint out;
  for (const auto& [name, work] : kWrites) {
    if (first != name) continue;
    const bool detailed = work == Work::kPolicyWrites && TakeSegment(path) == "detailed";
    out.work_ = detailed ? Work::kDetailedWrites : work;
    return out;
  }
  for (const NamedPath& named : kNamedPaths) {
    if (first != named.segment) continue;
    out.kind_ = named.kind;
    out.names_ = path;
    return out;
  }
  for (const NamedPath& named : kImagePaths) {
    if (first != named.segment) continue;
    const std::string_view part = TakeSegment(path);
    if (part != "validate" && part != "mutate") return std::nullopt;
    out.part_ = part == "mutate" ? engine::Part::kMutation : engine::Part::kValidation;
    out.kind_ = named.kind;
    out.names_ = path;
    return out;
  }
  return std::nullopt;
}

// `rest` is what follows `validate` or `mutate`: nothing, `fail`,
// `ignore/finegrained/NAMESPACE/NAME`.
std::optional<KyvernoEndpoint> KyvernoEndpoint::ParseClassic(bool mutate, std::string_view rest) {
  KyvernoEndpoint out;
  out.work_ = Work::kClassic;
  out.part_ = mutate ? engine::Part::kMutation : engine::Part::kValidation;
  const std::string_view failure = TakeSegment(rest);
  if (failure.empty()) return out;
  if (failure != "fail" && failure != "ignore") return std::nullopt;
  out.fails_open_ = failure == "ignore";
  const std::string_view fine = TakeSegment(rest);
  if (fine.empty()) return out;
  out.names_ = TakeSegment(rest);
  if (fine != "finegrained" || out.names_.empty()) return std::nullopt;
  if (const std::string_view name = TakeSegment(rest); !name.empty()) {
    out.ns_ = out.names_;
    out.names_ = name;
  }
  return TakeSegment(rest).empty() ? std::optional(out) : std::nullopt;
}

bool KyvernoEndpoint::names_nothing() const {
  std::string_view names = names_;
  return work_ == Work::kNamed && TakeSegment(names).empty();
}

bool KyvernoEndpoint::ConcernsClassic(const policy::PolicyInfo& policy) const {
  if (policy.type == nullptr || policy.type->family != policy::Family::kKyvernoClassic) {
    return false;
  }
  if (!names_.empty()) return policy.name == names_ && policy.ns == ns_;
  return !fails_open_ || policy.fails_open == *fails_open_;
}

bool KyvernoEndpoint::Concerns(const policy::PolicyInfo& policy) const {
  if (work_ == Work::kClassic) return ConcernsClassic(policy);
  return policy.kind == kind_ && HasSegment(names_, policy.name);
}

base::Error KyvernoEndpoint::Unreadable(base::Error error) const {
  constexpr std::string_view kReason = "failed to convert ";
  if (!error.message.starts_with(kReason)) return error;
  if (part_ != engine::Part::kAll) error.message.insert(0, "failed to parse resource: ");
  if (part_ == engine::Part::kValidation) {
    error.message.insert(0, "failed to create policy context: ");
  }
  return error;
}

base::Result<engine::Answer> KyvernoEndpoint::Answer(const engine::Snapshot& snapshot,
                                                     match::AdmissionRequest& request,
                                                     engine::Options options,
                                                     base::Arena& arena) const {
  switch (work_) {
    case Work::kNothing:
    case Work::kLabels:
    case Work::kNamespacedLabels:
      return engine::Answer();
    case Work::kHeartbeat:
      return AnswerHeartbeat(snapshot, request, arena);
    case Work::kTimeToLive:
      return AnswerTimeToLive(request.object, arena);
    case Work::kPolicyWrites:
      return AnswerWrite(*snapshot.types, request, WriteEndpoint::kKyvernoPolicy, arena);
    case Work::kExceptionWrites:
      return AnswerWrite(*snapshot.types, request, WriteEndpoint::kKyvernoCelException, arena);
    case Work::kDetailedWrites:
      return AnswerWrite(*snapshot.types, request, WriteEndpoint::kDetailed, arena);
    case Work::kNamed:
    case Work::kClassic:
      break;
  }
  // The clean-up controller has an endpoint of this path for its own policies.
  if (part_ == engine::Part::kValidation && IsClassic(request.object) &&
      request.kind.kind.ends_with("CleanupPolicy")) {
    return AnswerWrite(*snapshot.types, request, WriteEndpoint::kKyvernoPolicy, arena);
  }
  if (IsFiltered(snapshot, request)) return engine::Answer();
  if (request.kind.kind == "ReplicaSet" &&
      FilterOfFiles(snapshot).MayExemptPodCreator(request, snapshot.providers.authorizer))
    options.may_exempt_pod_creator = true;
  if (work_ == Work::kClassic) {
    request.object = WithNamespace(request.object, request, arena);
    request.old_object = WithNamespace(request.old_object, request, arena);
  }
  options.part = part_;
  options.only = [this](const policy::PolicyInfo& policy) { return Concerns(policy); };
  options.defaulting = false;
  options.matches_equivalents = false;
  return engine::Evaluate(snapshot, request, options, arena);
}

}  // namespace portcullis::webhooks
