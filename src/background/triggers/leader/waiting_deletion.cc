#include "background/triggers/leader/waiting_deletion.h"

#include <algorithm>

namespace portcullis::background {
namespace {

using OldestSerials = std::map<const ActiveRule*, std::uint64_t>;

void NoteSerial(OldestSerials& oldest, const ActiveRule* rule, std::uint64_t serial) {
  if (serial == 0) return;
  std::uint64_t& known = oldest.try_emplace(rule, serial).first->second;
  known = std::min(known, serial);
}

bool HasSerialUpTo(const OldestSerials& oldest, const ActiveRule& rule, std::uint64_t last) {
  const auto found = oldest.find(&rule);
  return found != oldest.end() && found->second <= last;
}

}  // namespace

void UnfinishedWork::AddJob(const ActiveRule& rule, std::uint64_t serial,
                            std::uint64_t unevaluated_serial) {
  NoteSerial(oldest_, &rule, serial);
  NoteSerial(oldest_unevaluated_, &rule, unevaluated_serial);
}

bool UnfinishedWork::HasJob(const ActiveRule& rule, std::uint64_t last_serial) const {
  return HasSerialUpTo(oldest_, rule, last_serial);
}

bool UnfinishedWork::HasEvaluation(const ActiveRule& rule, std::uint64_t last_serial) const {
  return HasSerialUpTo(oldest_unevaluated_, rule, last_serial);
}

bool UnfinishedWork::HasRequest(const ActiveRule& rule, std::uint64_t ticket,
                                std::uint64_t since_milliseconds) const {
  const bool is_namespaced = !rule.rule->policy->info->ns.empty();
  return std::ranges::any_of(requests_, [&](const Request& request) {
    const RequestInbox::Unhandled& one = request.unhandled;
    return one.ticket < ticket && request.appeared_milliseconds <= since_milliseconds &&
           (one.rule.empty() ? one.is_for_namespaced_rules == is_namespaced : one.rule == rule.id);
  });
}

bool UnfinishedWork::HasFailedWrite(const ActiveRule& rule, const ObjectRef& object) const {
  if (failed_writes_.empty()) return false;
  const auto [first, last] = failed_writes_.equal_range(object.Key());
  return std::any_of(first, last, [&rule](const auto& item) { return item.second == &rule; });
}

}  // namespace portcullis::background
