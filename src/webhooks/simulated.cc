#include "webhooks/simulated.h"

#include <algorithm>
#include <array>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

void LayOver(const Value* over, doc::MapBuilder& out) {
  if (over == nullptr || !over->is_map()) return;
  for (const doc::MapEntry& entry : over->as_map()) out.Set(entry.key, entry.value);
}

// The path of a URL: "/validate"; "/" for none.
std::string_view PathOf(std::string_view url) {
  const std::size_t host = url.find("://");
  const std::size_t path = url.find('/', host == std::string_view::npos ? 0 : host + 3);
  return path == std::string_view::npos ? "/" : url.substr(path);
}

std::string BodyOf(const Value& answer, const HookCall& call) {
  if (const Value* body = doc::Member(answer, "body"); body != nullptr && body->is_string()) {
    return std::string(body->as_string());
  }
  base::Arena arena;
  const Value* request = doc::Member(call.review, "request");
  doc::MapBuilder response;
  response.Set("uid", Value::String(request->StringAt("uid")));
  response.Set("allowed", Value::Bool(true));
  LayOver(doc::Member(answer, "response"), response);
  const Value* patch = doc::Member(answer, "patch");
  const Value* raw = answer.Find("patchRaw");
  if (patch != nullptr || raw != nullptr) {
    const std::string text =
        patch != nullptr ? json::ToString(*patch) : std::string(raw->as_string());
    response.Set("patchType", Value::String("JSONPatch"));
    response.Set("patch", doc::MakeString(arena, go::Base64Encode(text)));
  }
  for (const Value& name : doc::Items(answer, "omit")) response.Remove(name.as_string());
  doc::MapBuilder review;
  review.Set("apiVersion", Value::String(call.review.StringAt("apiVersion")));
  review.Set("kind", Value::String("AdmissionReview"));
  if (!doc::BoolAt(answer, "noResponse")) review.Set("response", response.Build(arena));
  LayOver(doc::Member(answer, "review"), review);
  return json::ToString(review.Build(arena));
}

// An answer that changes the object in a place where nobody looks.
Value Annotation(const HookCall& call, base::Arena& arena) {
  const Value* object = doc::LookupKeys(call.review, {"request", "object"});
  if (object == nullptr || !object->is_map()) return Value::EmptyMap();
  const Value* metadata = doc::Member(*object, "metadata");
  const bool has_any = metadata != nullptr && doc::Member(*metadata, "annotations") != nullptr;
  const std::string key =
      "changed-by/" + std::to_string(call.hook.position) + "-" + std::to_string(call.round);
  doc::MapBuilder annotations;
  annotations.Set(doc::MakeString(arena, key), Value::String(call.hook.name()));
  const Value added = has_any ? Value::String(call.hook.name()) : annotations.Build(arena);
  std::string path = "/metadata/annotations";
  if (has_any) path += "/changed-by~1" + key.substr(key.find('/') + 1);
  const doc::MapEntry operation[] = {{Value::String("op"), Value::String("add")},
                                     {Value::String("path"), doc::MakeString(arena, path)},
                                     {Value::String("value"), added}};
  const Value operations[] = {doc::MakeMap(arena, operation)};
  const doc::MapEntry answer[] = {{Value::String("patch"), doc::MakeList(arena, operations)}};
  return doc::MakeMap(arena, answer);
}

}  // namespace

base::ErrorList SimulatedHooks::Check(const Value& answers) {
  using doc::FieldType;
  static constexpr doc::Field kOne[] = {
      {"down", FieldType::kBool},         {"delayMs", FieldType::kInteger},
      {"response", FieldType::kAny},      {"patch", FieldType::kAny},
      {"patchRaw", FieldType::kString},   {"omit", FieldType::kStrings},
      {"review", FieldType::kAny},        {"noResponse", FieldType::kBool},
      {"body", FieldType::kString},       {"httpStatus", FieldType::kInteger},
      {"contentType", FieldType::kString}};
  static constexpr auto kAnswer = [] {
    std::array<doc::Field, std::size(kOne) + 1> out{};
    std::copy(std::begin(kOne), std::end(kOne), out.begin());
    out.back() = {"perCall", FieldType::kObjects, kOne};
    return out;
  }();
  base::ErrorList errors;
  if (!answers.is_map()) {
    errors.emplace_back(base::ErrorCode::kInvalid,
                        "a map from webhook names to responses is expected");
    return errors;
  }
  for (const doc::MapEntry& entry : answers.as_map()) {
    const std::string name = doc::RenderPath(doc::Path{std::string(entry.key.as_string())});
    const doc::FieldFindings found =
        doc::CheckMembers(entry.value, {name, FieldType::kObject, kAnswer}, name);
    for (std::size_t i = 0; i < found.unknown.size(); ++i) {
      base::Error error(base::ErrorCode::kUnknownField,
                        "unknown field \"" + found.unknown[i] + "\"", found.unknown[i]);
      if (!found.hints[i].empty()) error.hint = "did you mean " + found.hints[i] + "?";
      errors.push_back(std::move(error));
    }
    errors.insert(errors.end(), found.errors.begin(), found.errors.end());
  }
  return errors;
}

void SimulatedHooks::BeginRequest(std::int64_t milliseconds) {
  elapsed = 0;
  deadline = milliseconds;
  calls_made_.clear();
  counts_.clear();
}

Value SimulatedHooks::AnswerOf(const HookCall& call, std::size_t earlier) {
  const Value* answer = doc::Member(answers_, call.hook.name());
  if (answer == nullptr) answer = doc::Member(answers_, PathOf(call.hook.url));
  if (answer == nullptr && changes_objects_ && call.hook.mutating) return Annotation(call, arena_);
  if (answer == nullptr || !answer->is_map()) return Value::EmptyMap();
  const auto each = doc::Items(*answer, "perCall");
  return each.empty() ? *answer : each[std::min(earlier, each.size() - 1)];
}

std::string SimulatedHooks::Unreachable(const HookCall& call, const Value& answer) {
  if (!doc::BoolAt(answer, "down") && down_ != &call.hook) return {};
  const std::string_view url = call.hook.url;
  const std::string_view address = url.substr(url.find("://") + 3);
  return "dial tcp " + std::string(address.substr(0, address.find('/'))) +
         ": connect: connection refused";
}

HookReply SimulatedHooks::Post(const HookCall& call) {
  const Value answer = AnswerOf(call, counts_[call.hook.url]);
  HookReply reply;
  reply.failure = Unreachable(call, answer);
  if (!reply.failure.empty()) return reply;
  ++counts_[call.hook.url];
  calls_made_.push_back({&call.hook, std::string(call.url), call.review, call.round});
  reply.body = BodyOf(answer, call);
  reply.http_status = static_cast<int>(doc::IntegerAt(answer, "httpStatus", reply.http_status));
  if (const std::string_view type = answer.StringAt("contentType"); !type.empty()) {
    reply.content_type = type;
  }
  reply.milliseconds = doc::IntegerAt(answer, "delayMs", 0);
  return reply;
}

}  // namespace portcullis::webhooks
