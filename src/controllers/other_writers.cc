#include "controllers/other_writers.h"

#include <algorithm>
#include <functional>

namespace portcullis::controllers {
namespace {

// A write that nobody undoes for this long is forgotten.
constexpr std::chrono::minutes kWriteStands(5);
constexpr unsigned kUndoneBeforePause = 2;

std::size_t HistoryKey(const IntendedWrite& write) {
  return std::hash<std::string>()(write.object) + static_cast<std::size_t>(write.type);
}

// Returns how long to delay a write that has been undone `undone` times. Generated objects and
// webhooks protect the cluster, so their delay stays under a minute, including the work queue's
// retry.
std::chrono::seconds PauseAfter(WriteType type, unsigned undone) {
  const int doublings = static_cast<int>(std::min(undone - kUndoneBeforePause, 6U));
  const bool protects_cluster = type == WriteType::kGenerated || type == WriteType::kWebhooks;
  return std::chrono::seconds(protects_cluster ? std::min(1 << doublings, 30)
                                               : std::min(60 << doublings, 3600));
}

}  // namespace

OtherWriters::Pause OtherWriters::Ask(const IntendedWrite& write, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  const auto found = histories_.find(HistoryKey(write));
  if (found == histories_.end()) return {};
  History& history = found->second;
  if (history.content != write.content || now >= history.expires) {
    histories_.erase(found);
    return {};
  }
  // The caller's cache has not seen our own write yet.
  if (history.based_on == std::hash<std::string>()(write.based_on)) return {};
  Pause out;
  if (!history.is_undone) {
    history.is_undone = true;
    if (++history.undone >= kUndoneBeforePause) {
      history.due = now + PauseAfter(write.type, history.undone);
      history.expires = history.due + kWriteStands;
      out.is_first = history.undone == kUndoneBeforePause;
    }
  }
  if (now < history.due) {
    out.milliseconds = static_cast<std::uint64_t>(
        std::chrono::ceil<std::chrono::milliseconds>(history.due - now).count());
  }
  return out;
}

void OtherWriters::Wrote(const IntendedWrite& write, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  if (now >= next_sweep_) {
    std::erase_if(histories_, [&](const auto& item) { return now >= item.second.expires; });
    next_sweep_ = now + std::chrono::minutes(1);
  }
  History& history = histories_[HistoryKey(write)];
  history = {.type = write.type,
             .undone = history.content == write.content ? history.undone : 0,
             .content = write.content,
             .based_on = std::hash<std::string>()(write.based_on),
             .expires = now + kWriteStands};
}

void OtherWriters::Forget(const IntendedWrite& write) {
  const std::lock_guard lock(mutex_);
  histories_.erase(HistoryKey(write));
}

std::size_t OtherWriters::Contested(WriteType type, Clock::time_point now) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::ranges::count_if(histories_, [&](const auto& item) {
    const History& history = item.second;
    return history.type == type && history.undone >= kUndoneBeforePause && now < history.expires;
  }));
}

void OtherWriters::Blame(const IntendedWrite& write, const doc::Value& stored) const {
  if (log_ == nullptr) return;
  // A writer that only removes fields leaves no entry in managedFields, so it stays unknown.
  std::string_view writer = "unknown";
  std::string_view latest;
  if (const doc::Value* metadata = doc::Member(stored, "metadata")) {
    for (const doc::Value& entry : doc::Items(*metadata, "managedFields")) {
      const bool is_of_status = entry.StringAt("subresource") == "status";
      if (is_of_status != (write.type == WriteType::kStatus) ||
          entry.StringAt("manager") == "portcullis" || entry.StringAt("time") < latest)
        continue;
      latest = entry.StringAt("time");
      writer = entry.StringAt("manager");
    }
  }
  log_->Write(telemetry::Level::kWarning, "another writer keeps undoing a write; backing off",
              {{"type", kWriteTypeNames[static_cast<std::size_t>(write.type)]},
               {"object", write.object},
               {"writer", writer}});
}

}  // namespace portcullis::controllers
