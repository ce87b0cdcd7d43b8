#include "background/triggers/leader/work_item.h"

#include <algorithm>
#include <utility>

namespace portcullis::background {

void MergeItem(std::vector<WorkItem>& items, WorkItem item) {
  const auto same =
      std::ranges::find_if(items, [&](const WorkItem& other) { return other.IsLike(item); });
  if (same == items.end()) return items.push_back(std::move(item));
  if (item.failures.since && !same->failures.since) {
    same->failures = item.failures;
    same->problem = std::move(item.problem);
    same->command = std::move(item.command);
  }
  if (same->kept_key.empty()) same->kept_key = std::move(item.kept_key);
  if (item.done) {
    same->done = [first = std::move(same->done), second = std::move(item.done)] {
      if (first) first();
      second();
    };
  }
  same->urgency = std::min(same->urgency, item.urgency);
  // Two items with the same admission request need no further merging. They exist because a crash
  // has left the request in two parts of the journal.
  if (!item.request.empty()) return;
  same->causes |= item.causes;
  same->order = std::max(same->order, item.order);
  same->serial = std::max(same->serial, item.serial);
  // Work that is kept in the journal survives a change of leader, so its event no longer stops the
  // saved position of the watch from advancing.
  for (WorkItem* one : {&*same, &item}) {
    if (one->survives_leader()) {
      one->event = {};
      one->is_of_pass = false;
    }
    one->is_kept = nullptr;
  }
  same->is_of_pass = same->is_of_pass || item.is_of_pass;
  same->is_poll = same->is_poll || item.is_poll;
  same->checks_policy = same->checks_policy || item.checks_policy;
  same->is_evaluated = same->is_evaluated && item.is_evaluated;
  if (item.awaits_journal != nullptr) same->awaits_journal = item.awaits_journal;
  if (same->event == Moment() ||
      (item.event != Moment() && item.event.version < same->event.version))
    same->event = item.event;
  for (Owner& former : item.former) {
    if (std::ranges::count(same->former, former) == 0) same->former.push_back(std::move(former));
  }
  // A mutate-existing rule forgets which targets it has finished, because the new cause must mutate
  // them all again.
  same->mutated.clear();
}

}  // namespace portcullis::background
