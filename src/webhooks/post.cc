#include "webhooks/post.h"

#include <optional>
#include <string>

#include "engine/review.h"
#include "go/encoding.h"
#include "go/text.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "policy/common/object_size.h"
#include "webhooks/second_call.h"
#include "webhooks/write_checks.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

constexpr std::string_view kJson = "application/json";
constexpr std::string_view kText = "text/plain; charset=utf-8";
constexpr int kBadRequest = 400;
constexpr int kNotFound = 404;

// Writes the members of a JSON object, leaving out what is empty.
class MemberWriter {
 public:
  explicit MemberWriter(std::string& out) : out_(out) { out_ += '{'; }

  // The caller writes the value.
  std::string& Name(std::string_view name) {
    if (!first_) out_ += ',';
    first_ = false;
    go::AppendGoJsonString(out_, name, false);
    out_ += ':';
    return out_;
  }
  void Text(std::string_view name, std::string_view text) {
    if (!text.empty()) go::AppendGoJsonString(Name(name), text, false);
  }
  void Close() { out_ += '}'; }

 private:
  std::string& out_;
  bool first_ = true;
};

void WriteNumber(std::string& out, int number) {
  char digits[16];
  const int size = std::snprintf(digits, sizeof digits, "%d", number);
  out.append(digits, static_cast<std::size_t>(size));
}

void WriteDetails(std::string& out, const policy::Status& status) {
  MemberWriter details(out);
  details.Text("name", status.name);
  details.Text("group", status.group);
  details.Text("kind", status.kind);
  details.Text("uid", status.uid);
  if (!status.causes.empty()) {
    details.Name("causes") += '[';
    for (const policy::StatusCause& item : status.causes) {
      if (&item != status.causes.data()) out += ',';
      MemberWriter cause(out);
      cause.Text("reason", item.reason);
      cause.Text("message", item.message);
      cause.Text("field", item.field);
      cause.Close();
    }
    out += ']';
  }
  details.Close();
}

void WriteStatus(std::string& out, const policy::Status& status) {
  MemberWriter members(out);
  members.Text("status", "Failure");
  members.Text("message", status.message);
  members.Text("reason", status.reason);
  const bool has_details = !status.name.empty() || !status.group.empty() || !status.kind.empty() ||
                           !status.uid.empty() || !status.causes.empty();
  if (status.has_details && has_details) WriteDetails(members.Name("details"), status);
  if (status.code != 0) WriteNumber(members.Name("code"), status.code);
  members.Close();
}

// The patch from what was posted to what policies made of it; nothing if it exceeds `limit` bytes.
// Each operation repeats its path, so very many changes are sent as one new object.
std::optional<std::string_view> PatchText(const Value& before, const Value& after,
                                          std::size_t limit, base::Arena& arena) {
  constexpr std::size_t kMemoryForOperations = std::size_t{8} << 20;
  if (const auto operations = patch::DiffWithin(arena, before, after, kMemoryForOperations)) {
    if (const auto text = json::WriteWithin(patch::ToDocument(arena, *operations), limit, arena))
      return text;
  }
  return json::WriteWithin(patch::ToDocument(arena, patch::Diff(arena, Value(), after)), limit,
                           arena);
}

void WritePatch(std::string& out, std::string_view patch) {
  out += '"';
  out += go::Base64Encode(patch);
  out += '"';
}

void WriteResponse(std::string& out, std::string_view uid, std::string_view patch,
                   const engine::Answer& answer) {
  MemberWriter members(out);
  go::AppendGoJsonString(members.Name("uid"), uid, false);
  members.Name("allowed") += answer.allowed ? "true" : "false";
  if (!answer.allowed) WriteStatus(members.Name("status"), answer.status);
  if (answer.allowed && answer.mutated) {
    WritePatch(members.Name("patch"), patch);
    members.Text("patchType", "JSONPatch");
  }
  if (!answer.audit_annotations.empty()) {
    MemberWriter annotations(members.Name("auditAnnotations"));
    for (const auto& [key, value] : answer.audit_annotations) {
      go::AppendGoJsonString(annotations.Name(key), value, false);
    }
    annotations.Close();
  }
  if (!answer.warnings.empty()) {
    members.Name("warnings") += '[';
    for (const std::string_view& warning : answer.warnings) {
      if (&warning != answer.warnings.data()) out += ',';
      go::AppendGoJsonString(out, warning, false);
    }
    out += ']';
  }
  members.Close();
}

// The review with the answer, in the version of the one that asked.
std::string_view ReviewText(const Value& review, std::string_view uid, std::string_view patch,
                            const engine::Answer& answer, base::Arena& arena) {
  base::Scratch out;
  const bool beta = review.StringAt("apiVersion") == "admission.k8s.io/v1beta1";
  *out += beta ? R"({"apiVersion":"admission.k8s.io/v1beta1","kind":"AdmissionReview","response":)"
               : R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":)";
  WriteResponse(*out, uid, patch, answer);
  *out += '}';
  return arena.CopyString(*out);
}

engine::Answer Refusal(std::string_view message) {
  engine::Answer answer;
  answer.allowed = false;
  answer.status.code = kBadRequest;
  answer.status.reason = "BadRequest";
  answer.status.message = message;
  answer.status.has_details = false;
  return answer;
}

// The body holds no request: an HTTP error, whose text Kyverno sends as it is.
Reply NoRequest(const Endpoint& endpoint, const Value& review, std::string_view problem,
                int kyverno_status, base::Arena& arena) {
  Reply reply;
  reply.problem = arena.CopyString(problem);
  reply.answer = Refusal(reply.problem);
  if (endpoint.kyverno() != nullptr) {
    reply.http_status = kyverno_status;
    reply.content_type = kText;
    reply.body = arena.Join({problem, "\n"});
    return reply;
  }
  reply.http_status = kBadRequest;
  reply.content_type = kJson;
  reply.body = ReviewText(review, {}, {}, reply.answer, arena);
  return reply;
}

Route::Call CallOf(const Endpoint& endpoint) {
  return endpoint.route() ? endpoint.route()->call : Route::Call::kOnly;
}

base::Result<engine::Answer> Ask(const engine::Snapshot& snapshot, const Endpoint& endpoint,
                                 const Value& review, const PostOptions& posted, Reply& reply,
                                 base::Arena& arena) {
  match::AdmissionRequest* request = &reply.request;
  const KyvernoEndpoint* kyverno = endpoint.kyverno();
  base::Result<match::AdmissionRequest> read = engine::ReadReview(review);
  if (!read.ok()) {
    return kyverno == nullptr ? read.TakeError() : kyverno->Unreadable(read.TakeError());
  }
  *request = *read;
  request->roles = posted.roles;
  request->cluster_roles = posted.cluster_roles;
  engine::Options options;
  options.server = posted.server;
  options.object_is_input = posted.object_is_input;
  options.rows = true;
  options.limits = posted.limits;
  options.reinvoke = !endpoint.route() || !endpoint.route()->once;
  options.defaults_between_families = endpoint.route().has_value();
  options.is_reinvoked = CallOf(endpoint) == Route::Call::kAgain;
  options.rules_have_seen_object = options.is_reinvoked && HasFirstCallMark(request->object);
  if (CallOf(endpoint) != Route::Call::kOnly)
    request->object = WithoutFirstCallMark(request->object, arena);
  options.only = [&endpoint](const policy::PolicyInfo& policy) {
    return endpoint.Concerns(policy);
  };
  const bool asks_policies = kyverno == nullptr || kyverno->asks_policies();
  // Housekeeping is still recorded, so that it triggers generate rules.
  if (asks_policies && !(endpoint.route() && endpoint.route()->records()))
    reply.housekeeping = FindNeverDenied(*request, arena);
  if (reply.housekeeping != nullptr) return engine::Answer();
  if (asks_policies && posted.setup != nullptr && !posted.setup->Prepare(*request, options))
    return engine::Answer();
  if (options.is_reinvoked && posted.observes) return engine::Answer();
  if (kyverno != nullptr) {
    base::Result<engine::Answer> answer = kyverno->Answer(snapshot, *request, options, arena);
    if (kyverno->is_detailed() && posted.setup != nullptr && answer.ok() && answer->allowed &&
        !NeedsNoWriteCheck(*request))
      posted.setup->CheckPolicy(*request, *answer);
    if (!asks_policies && posted.setup != nullptr && answer.ok() && answer->allowed)
      posted.setup->Comment(*request, options, *answer);
    return answer;
  }
  options.part = endpoint.part();
  options.hear_all = true;
  options.defaulting = posted.defaulting;
  engine::Answer answer = engine::Evaluate(snapshot, *request, options, arena);
  if (posted.setup != nullptr) posted.setup->Comment(*request, options, answer);
  return answer;
}

}  // namespace

void AddWarnings(const std::vector<std::string>& warnings, engine::Answer& answer,
                 base::Arena& arena) {
  policy::TextList all{base::ArenaAllocator<std::string_view>(arena)};
  all.assign(answer.warnings.begin(), answer.warnings.end());
  for (const std::string& warning : warnings) all.push_back(arena.CopyString(warning));
  answer.warnings = all;
}

Reply AnswerPost(const engine::Snapshot& snapshot, const Endpoint& endpoint, std::string_view body,
                 const PostOptions& options, base::Arena& arena) {
  constexpr int kNotJson = 417;
  constexpr int kRedirect = 307;
  if (endpoint.kyverno() != nullptr && endpoint.kyverno()->names_nothing()) {
    Reply reply;
    reply.http_status = kRedirect;
    reply.content_type = kText;
    reply.problem = "the path names no policy";
    return reply;
  }
  json::ReadOptions reading;
  reading.input_outlives = true;
  const base::Result<Value> review = json::Parse(body, arena, reading);
  if (!review.ok()) {
    return NoRequest(endpoint, {}, review.error().message, body.empty() ? kBadRequest : kNotJson,
                     arena);
  }
  const Value* request = review->Find("request");
  if (request == nullptr || request->is_null()) {
    const std::string_view kind = review->StringAt("kind");
    const bool is_review =
        kind.empty() || kind == "AdmissionReview" || endpoint.kyverno() != nullptr;
    const std::string_view problem =
        is_review
            ? "AdmissionReview request is nil"
            : arena.Join({"an AdmissionReview is expected, not a ", go::GoQuote(kind, arena)});
    Reply refusal = NoRequest(endpoint, *review, problem, kBadRequest, arena);
    refusal.is_other_kind = !is_review;
    return refusal;
  }
  Reply reply;
  reply.content_type = kJson;
  reply.request.uid = request->StringAt("uid");
  const std::string_view name = endpoint.UnknownName(*snapshot.policies);
  if (!name.empty()) {
    // Misspelt or removed: nobody has judged the request, so the caller's failurePolicy decides.
    reply.http_status = kNotFound;
    reply.problem = arena.Join(
        {"the path names the policy ", go::GoQuote(name, arena), ", which does not exist"});
    reply.answer = Refusal(reply.problem);
    reply.answer.status.code = kNotFound;
    reply.answer.status.reason = "NotFound";
    reply.body = ReviewText(*review, reply.request.uid, {}, reply.answer, arena);
    return reply;
  }
  base::Result<engine::Answer> answer = Ask(snapshot, endpoint, *review, options, reply, arena);
  if (answer.ok()) {
    reply.answer = *answer;
  } else {
    reply.problem = arena.CopyString(answer.error().message);
    reply.answer = Refusal(reply.problem);
  }
  const Value* object = request->Find("object");
  const Value posted = object == nullptr ? Value() : *object;
  engine::Answer sent = reply.answer;
  if (options.setup != nullptr && !options.setup->WantsAuditAnnotations())
    sent.audit_annotations = {};
  if (CallOf(endpoint) == Route::Call::kFirst) sent = WithFirstCallMark(sent, arena);
  if (CallOf(endpoint) == Route::Call::kAgain && HasFirstCallMark(posted) && !sent.mutated) {
    sent.object = reply.request.object;
    sent.mutated = true;
  }
  std::optional<std::string_view> patch;
  if (sent.allowed && sent.mutated && !options.observes) {
    patch = PatchText(posted, sent.object, policy::kLargestObject + body.size(), arena);
    if (!patch) reply.answer = sent = Refusal(policy::kObjectTooLarge);
  }
  reply.body = ReviewText(*review, reply.request.uid, patch.value_or(""),
                          options.observes ? engine::Answer() : sent, arena);
  return reply;
}

}  // namespace portcullis::webhooks
