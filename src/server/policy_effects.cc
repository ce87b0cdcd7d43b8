#include "server/policy_effects.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/arena.h"
#include "base/shorten.h"
#include "doc/accessors.h"

namespace portcullis::server {
namespace {

// Adds the item to the list and returns true, unless the list already has it.
template <typename Item>
bool AddIfNew(base::ArenaVector<Item>& list, const Item& item) {
  if (std::ranges::contains(list, item)) return false;
  list.push_back(item);
  return true;
}

bool DifferInField(const doc::Value& a, const doc::Value& b, std::string_view field) {
  const doc::Value* in_a = a.Find(field);
  const doc::Value* in_b = b.Find(field);
  if (in_a == nullptr || in_b == nullptr) return in_a != in_b;
  return in_a->bits() != in_b->bits() && !doc::DataEqual(*in_a, *in_b);
}

class PolicyEffects {
 public:
  PolicyEffects(const Attempt::Inputs& inputs, const webhooks::Reply& reply, std::size_t thread,
                std::string_view traceparent)
      : in_(inputs),
        request_(reply.request),
        answer_(reply.answer),
        thread_(thread),
        traceparent_(traceparent) {}

  void CountDenials(const Attempt& attempt) {
    auto denying = List<const policy::PolicyInfo*>();
    const auto add_rows = [&](bool with_tolerated_errors) {
      for (const policy::ResultRow& row : answer_.rows) {
        if (row.outcome == policy::Outcome::kPass || row.outcome == policy::Outcome::kSkip ||
            !policy::Refuses(row.action))
          continue;
        // A row without an action is about a mutation, which can only fail with an error.
        const bool is_error = row.outcome == policy::Outcome::kError || row.action.empty();
        if (!is_error || with_tolerated_errors || !FailsOpen(*row.policy))
          AddIfNew(denying, row.policy);
      }
    };
    add_rows(false);
    for (const Review::Undecided& item : in_.review.undecided) {
      const PolicyTraits* traits = in_.generation.routing->Find(*item.policy);
      if (attempt.ResponseExplains(item) && traits != nullptr && traits->enforces &&
          (item.denies || !FailsOpen(*item.policy)))
        AddIfNew(denying, item.policy);
    }
    // A few errors deny under failurePolicy Ignore too, such as that of an object that is too
    // large.
    if (denying.empty()) add_rows(true);
    for (const policy::PolicyInfo* policy : denying) {
      if (telemetry::PolicyCounters* counters = CountersOf(*policy))
        counters->cell(thread_).denials.Add();
    }
  }

  void LogChanges() {
    // A change in any other top-level field was undone, as it is for the spec of a running Pod.
    const base::ArenaVector<std::string_view> changed_fields = ChangedFields();
    auto logged = List<const policy::PolicyInfo*>();
    for (const policy::ObjectChange& change : answer_.changes) {
      const auto is_changed = [&](std::string_view field) {
        return DifferInField(change.before, change.after, field);
      };
      if (std::ranges::none_of(changed_fields, is_changed) || !AddIfNew(logged, change.policy))
        continue;
      if (telemetry::PolicyCounters* counters = CountersOf(*change.policy))
        Log("a policy changed an object", *change.policy, {}, counters->change_lines);
    }
  }

  void NoteExceptions() {
    // The rows of one policy follow each other, and several of them may name the same exception.
    const policy::PolicyInfo* policy = nullptr;
    auto logged = List<std::string_view>();
    for (const policy::ResultRow& row : answer_.rows) {
      for (const std::string_view exception : row.used_exceptions) {
        ExceptionUses::Uses* uses = in_.generation.exception_uses.Find(*row.policy, exception);
        if (uses == nullptr) continue;
        uses->count.fetch_add(1, std::memory_order_relaxed);
        if (std::exchange(policy, row.policy) != row.policy) logged.clear();
        if (!in_.state.observation && AddIfNew(logged, exception))
          Log("an exception applied", *row.policy, exception, uses->lines);
      }
    }
  }

 private:
  template <typename Item>
  base::ArenaVector<Item> List() const {
    return base::ArenaVector<Item>(base::ArenaAllocator<Item>(in_.arena));
  }

  bool FailsOpen(const policy::PolicyInfo& policy) const {
    return policy.fails_open || in_.state.ignores_failures;
  }

  telemetry::PolicyCounters* CountersOf(const policy::PolicyInfo& policy) const {
    const auto known = in_.generation.counters_of.find(&policy);
    return known == in_.generation.counters_of.end() ? nullptr : known->second;
  }

  // Returns the top-level fields in which the final object differs from that of the request.
  base::ArenaVector<std::string_view> ChangedFields() const {
    auto fields = List<std::string_view>();
    if (!request_.object.is_map() || !answer_.object.is_map()) return fields;
    for (const doc::MapEntry& entry : answer_.object.as_map()) {
      if (DifferInField(request_.object, answer_.object, entry.key.as_string()))
        fields.push_back(entry.key.as_string());
    }
    for (const doc::MapEntry& entry : request_.object.as_map()) {
      if (answer_.object.Find(entry.key.as_string()) == nullptr)
        fields.push_back(entry.key.as_string());
    }
    return fields;
  }

  void Log(std::string_view message, const policy::PolicyInfo& policy, std::string_view exception,
           telemetry::LineBudget& budget) {
    const std::optional<std::uint64_t> omitted = budget.Take(in_.review.begun, request_.dry_run);
    if (!omitted) return in_.state.loops[thread_]->omitted_lines.Add();
    // The API server validates names only after the mutations, so they can have any length here.
    const auto shown = [this](std::string_view text) {
      return base::Shortened(text, base::kLongestShownPath, in_.arena);
    };
    const std::string_view prefix =
        request_.name.empty() ? doc::MapAt(request_.object, "metadata").StringAt("generateName")
                              : "";
    const std::string_view user =
        request_.user_info.is_map() ? request_.user_info.StringAt("username") : "";
    in_.state.log.Write(
        telemetry::Level::kInfo, message,
        {{"allowed", answer_.allowed},
         {"exception", exception},
         {"policyKind", policy.kind},
         {"policyNamespace", policy.ns},
         {"policy", policy.name},
         {"operation", match::OperationName(request_.operation)},
         {"kind", shown(request_.kind.kind)},
         {"subresource", shown(request_.sub_resource)},
         {"namespace", shown(request_.ns)},
         {"name", shown(request_.name)},
         {"generateName", shown(prefix)},
         {"user", shown(user)},
         {"dryRun", request_.dry_run},
         *omitted == 0 ? telemetry::Fact("omitted", "") : telemetry::Fact("omitted", *omitted),
         {"uid", shown(request_.uid)},
         {"traceparent", traceparent_}});
  }

  const Attempt::Inputs& in_;
  const match::AdmissionRequest& request_;
  const engine::Answer& answer_;
  std::size_t thread_;
  std::string_view traceparent_;
};

}  // namespace

void NoteEffects(const Attempt::Inputs& inputs, const Attempt& attempt,
                 const webhooks::Reply& reply, std::size_t thread, std::string_view traceparent) {
  PolicyEffects effects(inputs, reply, thread, traceparent);
  effects.NoteExceptions();
  // With --observe, the request is admitted unchanged.
  if (inputs.state.observation) return;
  if (reply.answer.allowed && reply.answer.mutated) effects.LogChanges();
  if (!reply.answer.allowed && !reply.request.dry_run) effects.CountDenials(attempt);
}

}  // namespace portcullis::server
