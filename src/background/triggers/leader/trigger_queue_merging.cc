// The part of TriggerQueue that merges duplicate work. If a Namespace is updated three times before
// its rule gets to run, the three queue items become one that has the causes of all.

#include <algorithm>
#include <cstdint>
#include <utility>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {
namespace {

// The serial number 0 stands for none.
std::uint64_t EarlierSerial(std::uint64_t a, std::uint64_t b) {
  return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

}  // namespace

void TriggerQueue::Merge(std::vector<Item>& items, Item item) {
  const auto same = std::ranges::find_if(items, [&](const Item& other) {
    return other.rule == item.rule && other.request == item.request;
  });
  if (same == items.end()) return items.push_back(std::move(item));
  if (item.failures.since && !same->failures.since) {
    same->failures = item.failures;
    same->problem = std::move(item.problem);
  }
  if (same->kept_key.empty()) same->kept_key = std::move(item.kept_key);
  if (item.done) {
    same->done = [first = std::move(same->done), second = std::move(item.done)] {
      if (first) first();
      second();
    };
  }
  same->unwritten.merge(item.unwritten);
  same->awaited_deletions.merge(item.awaited_deletions);
  same->urgency = std::min(same->urgency, item.urgency);
  same->serial = EarlierSerial(same->serial, item.serial);
  same->unevaluated_serial = EarlierSerial(same->unevaluated_serial, item.unevaluated_serial);
  same->awaits_jobs = same->awaits_jobs && item.awaits_jobs;
  for (WaitingDeletion& deletion : item.deletions) {
    if (std::ranges::count(same->deletions, deletion.uid(), &WaitingDeletion::uid) == 0)
      same->deletions.push_back(std::move(deletion));
  }
  // Two items with the same admission request need no further merging. They exist because a crash
  // has left the request in two parts of the journal.
  if (!item.request.empty()) return;
  const unsigned unsettled =
      (same->causes & ~same->settled_causes) | (item.causes & ~item.settled_causes);
  same->causes |= item.causes;
  same->settled_causes = same->causes & ~unsettled;
  same->order = std::max(same->order, item.order);
  if (!item.last_state.empty()) same->last_state = std::move(item.last_state);
  // Work that is kept in the journal survives a change of leader, so its event no longer stops the
  // saved position of the watch from advancing.
  for (Item* one : {&*same, &item}) {
    if (const auto is_kept = std::exchange(one->is_kept, nullptr); is_kept != nullptr && *is_kept) {
      one->event = {};
      one->is_sweep = false;
    }
  }
  same->is_sweep = same->is_sweep || item.is_sweep;
  if (item.is_searched) {
    same->errors_in_search = same->is_searched
                                 ? std::min(same->errors_in_search, item.errors_in_search)
                                 : item.errors_in_search;
    same->is_searched = true;
  }
  same->awaits_heirs = same->awaits_heirs || item.awaits_heirs;
  if (same->predecessor.empty()) same->predecessor = std::move(item.predecessor);
  if (same->event == Moment() ||
      (item.event != Moment() && item.event.version < same->event.version))
    same->event = item.event;
  // A mutate-existing rule forgets which targets it has finished, because the new cause must mutate
  // them all again.
  if (item.rule->rule != nullptr && !item.rule->rule->generates) return same->objects.clear();
  for (const Downstream& former : item.objects) {
    if (std::ranges::count(same->objects, former.uid, &Downstream::uid) == 0)
      same->objects.push_back(former);
  }
}

void TriggerQueue::Revive(Work& work, const std::function<bool(const Item&)>& which) {
  for (Item& item : std::exchange(work.failed, {})) {
    if (!which(item)) {
      work.failed.push_back(std::move(item));
      continue;
    }
    unkept_bytes_ -= std::exchange(item.unkept_bytes, 0);
    Merge(work.waiting, std::move(item));
  }
}

}  // namespace portcullis::background
