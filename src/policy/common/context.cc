// The CEL value of `request` (docs/spec/kubernetes-admission.md 5.3): the members of the review's
// request without the objects; what is empty is absent.

#include "policy/common/context.h"

#include <algorithm>
#include <vector>

#include "doc/accessors.h"
#include "policy/common/evaluation_watch.h"
#include "policy/common/family.h"
#include "policy/common/object_size.h"
#include "policy/common/verdict.h"

namespace portcullis::policy {

const provider::UserInfo* RequestContext::user() {
  if (outer_ != nullptr) return outer_->user();
  if (!user_read_) {
    user_read_ = true;
    const doc::Value& info = request.user_info;
    user_.username = info.StringAt("username");
    user_.uid = info.StringAt("uid");
    user_.groups = doc::StringsAt(info, "groups");
    if (const doc::Value* extra = info.Find("extra"); extra != nullptr && extra->is_map()) {
      for (const doc::MapEntry& entry : extra->as_map()) {
        if (entry.key.is_string()) {
          user_.extra.emplace_back(entry.key.as_string(), doc::StringsOf(entry.value));
        }
      }
    }
  }
  return &user_;
}

const provider::Clock* RequestContext::clock() {
  if (outer_ != nullptr) return outer_->clock();
  if (providers.clock == nullptr) return nullptr;
  if (!clock_.has_value()) clock_.emplace(providers.clock->NowNanoseconds());
  return &*clock_;
}

namespace {

doc::Value Text(std::string_view text) { return doc::Value::String(text); }

doc::Value KindValue(const match::GroupVersionKind& kind, base::Arena& arena) {
  const doc::MapEntry entries[] = {{Text("group"), Text(kind.group)},
                                   {Text("version"), Text(kind.version)},
                                   {Text("kind"), Text(kind.kind)}};
  return doc::MakeMap(arena, entries);
}

doc::Value ResourceValue(const match::GroupVersionResource& resource, base::Arena& arena) {
  const doc::MapEntry entries[] = {{Text("group"), Text(resource.group)},
                                   {Text("version"), Text(resource.version)},
                                   {Text("resource"), Text(resource.resource)}};
  return doc::MakeMap(arena, entries);
}

bool Empty(const doc::Value& value) {
  return value.is_null() ||
         ((value.is_string() || value.is_list() || value.is_map()) && value.size() == 0);
}

// A server leaves empty members of a user out. Every request to a server has a user, though: where
// none was named, offline, all members are there and empty, so that a question about the user is
// answered and no error.
doc::Value UserValue(const doc::Value& user, base::Arena& arena) {
  base::ArenaVector<doc::MapEntry> entries{base::ArenaAllocator<doc::MapEntry>(arena)};
  const doc::Value given = user.is_map() ? user : doc::Value::EmptyMap();
  for (const doc::MapEntry& entry : given.as_map()) {
    if (!Empty(entry.value)) entries.push_back(entry);
  }
  if (!given.StringAt("username").empty()) return doc::MakeMap(arena, entries);
  const doc::MapEntry none[] = {{Text("username"), Text("")},
                                {Text("uid"), Text("")},
                                {Text("groups"), doc::Value::List({})},
                                {Text("extra"), doc::Value::EmptyMap()}};
  for (const doc::MapEntry& member : none) {
    const doc::Value* value = given.FindKey(member.key);
    if (value == nullptr || Empty(*value)) entries.push_back(member);
  }
  return doc::MakeMap(arena, entries);
}

}  // namespace

const doc::Value& RequestContext::RequestValue(const match::GroupVersionKind& kind,
                                               const match::GroupVersionResource& resource) {
  if (request_value_ready_ && request_value_kind_ == kind && request_value_resource_ == resource) {
    return request_value_;
  }
  base::ArenaVector<doc::MapEntry> entries{base::ArenaAllocator<doc::MapEntry>(arena)};
  entries.reserve(13);
  const auto add = [&](std::string_view name, const doc::Value& value) {
    entries.push_back({Text(name), value});
  };
  const auto add_text = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) add(name, Text(text));
  };
  add("kind", KindValue(kind, arena));
  add("resource", ResourceValue(resource, arena));
  add_text("subResource", request.sub_resource);
  add("requestKind", KindValue(request.request_kind, arena));
  add("requestResource", ResourceValue(request.request_resource, arena));
  add_text("requestSubResource", request.request_sub_resource);
  add_text("name", request.name);
  add_text("namespace", request.ns);
  add("operation", Text(match::OperationName(request.operation)));
  add("userInfo", UserValue(request.user_info, arena));
  add("dryRun", doc::Value::Bool(request.dry_run));
  add("options", request.options);
  request_value_ = doc::MakeMap(arena, entries);
  request_value_kind_ = kind;
  request_value_resource_ = resource;
  request_value_ready_ = true;
  return request_value_;
}

void RequestContext::StartPolicy(const PolicyInfo& policy) {
  if (timer != nullptr) timer->Stop();
  if (EvaluationWatch* watch = EvaluationWatch::OfThisThread()) watch->SetPolicy(&policy);
  steps_left = policy_steps;
  over_budget_ = false;
  arena.set_refused(false);
  if (arena_limit != 0) arena.set_limit(std::max(arena_limit, arena.bytes_used() + arena_reserve));
  if (timer != nullptr) timer->Start(policy);
}

bool RequestContext::MayStore(const doc::Value& mutated) {
  if (IsStorable(mutated, unmutated_)) return true;
  arena.set_refused(true);
  return false;
}

std::string_view RequestContext::Spend(std::uint32_t steps) {
  if (outer_ != nullptr) return outer_->Spend(steps);
  const std::string_view problem = CheckBudget(steps);
  over_budget_ = over_budget_ || !problem.empty();
  return problem;
}

std::string_view RequestContext::CheckBudget(std::uint32_t steps) {
  if (steps > steps_left) {
    steps_left = 0;
    return "operation cancelled: the policy took too many steps";
  }
  steps_left -= steps;
  if (arena.exhausted()) return "operation cancelled: the policy took too much memory";
  const bool is_late = deadline && std::chrono::steady_clock::now() >= *deadline;
  if (is_late || (interrupt != nullptr && interrupt->load(std::memory_order_relaxed))) {
    return "operation interrupted";
  }
  return timer == nullptr ? std::string_view() : timer->Spend(steps);
}

const provider::Lookup& RequestContext::RequestNamespace() {
  if (!namespace_read_) {
    namespace_read_ = true;
    if (providers.namespaces != nullptr) namespace_ = providers.namespaces->Find(request.ns);
  }
  return namespace_;
}

void FamilySet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> /*candidates*/,
                         RequestContext& /*context*/, Verdict& /*verdict*/) const {}

void FamilySet::MutateDocument(RequestContext& /*context*/, Verdict& /*verdict*/) const {}

void FamilySet::ValidateDocument(DocumentForm /*form*/, RequestContext& /*context*/,
                                 Verdict& /*verdict*/) const {}

std::unique_ptr<MutationState> FamilySet::NewMutationState() const { return nullptr; }

bool FamilySet::Mutate(std::span<const std::uint32_t> /*candidates*/, int /*pass*/,
                       MutationState* /*state*/, RequestContext& /*context*/,
                       Verdict& /*verdict*/) const {
  return false;
}

std::string_view OutcomeName(Outcome outcome) {
  switch (outcome) {
    case Outcome::kPass:
      return "pass";
    case Outcome::kFail:
      return "fail";
    case Outcome::kWarn:
      return "warn";
    case Outcome::kError:
      return "error";
    case Outcome::kSkip:
      return "skip";
  }
  return "error";
}

void Verdict::AddAuditAnnotation(std::string_view key, std::string_view value) {
  const bool known = std::any_of(audit_annotations.begin(), audit_annotations.end(),
                                 [&](const auto& entry) { return entry.first == key; });
  if (!known) audit_annotations.emplace_back(key, value);
}

bool Verdict::Close() {
  if (closed_ || !refuses()) return closed_;
  closed_ = true;
  refusal = fatal ? *fatal : denials.front();
  warnings_end_ = warnings.size();
  annotations_end_ = audit_annotations.size();
  return true;
}

bool Verdict::EndTurn() {
  if (!refuses()) return false;
  ++refusing_;
  if (fatal) heard_.push_back(*fatal);
  heard_.insert(heard_.end(), denials.begin(), denials.end());
  fatal.reset();
  denials.clear();
  return true;
}

// Codes, reasons and details are of one refusal each, and clients that find them show nothing else.
Status Verdict::AllRefusals() const {
  constexpr int kBadRequest = 400;
  base::Arena& arena = heard_.get_allocator().arena();
  TextList texts{base::ArenaAllocator<std::string_view>(arena)};
  for (const Status& status : heard_) {
    std::string_view text = status.message;
    while (!texts.empty() && text.starts_with('\n')) text.remove_prefix(1);
    while (text.ends_with('\n')) text.remove_suffix(1);
    texts.push_back(text);
  }
  Status out;
  out.code = kBadRequest;
  out.has_details = false;
  out.message = arena.JoinAll(texts, "\n\n");
  return out;
}

void Verdict::Finish() {
  if (refusing_ != 0) {
    refusal = refusing_ == 1 ? heard_.front() : AllRefusals();
    return;
  }
  if (!Close()) return;
  warnings.resize(warnings_end_);
  audit_annotations.resize(annotations_end_);
}

}  // namespace portcullis::policy
