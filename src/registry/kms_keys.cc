// Caches and refreshes the public keys from key management services (KMS) that --allow-kms lists.
// During an outage a key stays usable for up to an hour, but a refusal drops it at once.

#include "registry/kms_keys.h"

#include <memory>

#include "signature/decode.h"

namespace portcullis::registry {
namespace {

constexpr std::chrono::minutes kKmsKeyLife(5);
constexpr std::chrono::hours kKmsKeyLifeInOutage(1);
constexpr std::chrono::minutes kKmsRefreshAfter(4);
constexpr std::chrono::seconds kKmsRetryAfter(20);
constexpr std::chrono::seconds kKmsTimeout(10);
static_assert(kKmsRefreshAfter + KmsKeys::kRefreshTick + kKmsTimeout < kKmsKeyLife);

base::Error UnlistedKey(std::string_view address) {
  if (const auto parsed = signature::ParseKmsAddress(address); !parsed.ok()) return parsed.error();
  return {base::ErrorCode::kForbidden,
          "--allow-kms (chart value allowKMS) does not list " + signature::Printable(address)};
}

}  // namespace

base::Result<void> KmsKeys::Allow(const std::string& address) {
  PC_ASSIGN(signature::KmsAddress parsed, signature::ParseKmsAddress(address));
  entries_.emplace(address, Entry{.text = address, .address = std::move(parsed)});
  return {};
}

std::optional<KmsKeys::Answer> KmsKeys::Find(std::string_view address) {
  const auto found = entries_.find(address);
  if (found == entries_.end()) return UnlistedKey(address);
  const std::lock_guard lock(mutex_);
  Entry& entry = found->second;
  const Time now = now_();
  // The fetch at a server's start may have failed because the network was not ready. So the first
  // request waits for a new fetch, instead of being left to the failurePolicy.
  if (!std::exchange(entry.is_used, true) && !entry.key) entry.tried = now - kKmsKeyLife;
  FetchIfDue(entry, now);
  if (!entry.refusal.empty())
    return base::Error(base::ErrorCode::kRefused, entry.text + ": " + entry.refusal);
  // Make the caller wait unless a fetch was tried recently. So an old key is used only after a
  // recent attempt to refresh it has failed.
  if (entry.finished == 0 || now - entry.tried >= kKmsKeyLife) return std::nullopt;
  if (entry.key && now - entry.fetched < kKmsKeyLifeInOutage) return *entry.key;
  if (entry.unconfirmed) return *entry.unconfirmed;
  return base::Error(base::ErrorCode::kIo, entry.text + ": " + entry.outage);
}

net::Task KmsKeys::Wait(const std::string& address) {
  const Entry& entry = entries_.at(address);
  const auto wait = [this, &entry](net::TaskBudget& budget) -> net::TaskResult {
    // The wait polls, because a task's deadline can be extended.
    constexpr std::chrono::milliseconds kDeadlinePoll(100);
    std::unique_lock lock(mutex_);
    while (entry.is_fetching) {
      if (budget.is_late())
        return base::Error(base::ErrorCode::kIo, entry.text + " did not respond in time");
      finished_.wait_for(lock, kDeadlinePoll);
    }
    return std::string();
  };
  // A CLI command caches each task's result under the task's key, so the key includes the number of
  // the fetch.
  const std::lock_guard lock(mutex_);
  const std::size_t number = entry.finished + (entry.is_fetching ? 1 : 0);
  return {"fetch " + std::to_string(number) + " of " + address, address, wait};
}

void KmsKeys::RefreshDue() {
  const std::lock_guard lock(mutex_);
  for (auto& [address, entry] : entries_) FetchIfDue(entry, now_());
}

std::vector<KmsKeys::Health> KmsKeys::HealthOfAll() const {
  const std::lock_guard lock(mutex_);
  std::vector<Health> out;
  for (const auto& [address, entry] : entries_) out.push_back(entry.health());
  return out;
}

KmsKeys::Health KmsKeys::Entry::health() const {
  const bool lacks_state = key && key->state == cloud::KmsKey::State::kUnknown;
  return {text, finished == 0, problem(),
          lacks_state ? "Portcullis will not notice if " + text +
                            " is disabled; allow it to call kms:DescribeKey"
                      : ""};
}

KmsKeys::Answer KmsKeys::Entry::CheckState(cloud::KmsKey found) {
  using State = cloud::KmsKey::State;
  if (found.state == State::kEnabled) disabled.erase(found.pem);
  if (found.state == State::kDisabled) disabled.insert(found.pem);
  if (!disabled.contains(found.pem)) return found;
  return base::Error(
      base::ErrorCode::kRefused,
      found.state == State::kDisabled
          ? "the key is disabled, pending deletion or otherwise not enabled"
          : "the key was disabled, and Portcullis can no longer call kms:DescribeKey");
}

void KmsKeys::FetchIfDue(Entry& entry, Time now) {
  const std::chrono::seconds pause = entry.problem().empty() ? kKmsRefreshAfter : kKmsRetryAfter;
  if (entry.is_fetching || (entry.finished != 0 && now - entry.tried < pause)) return;
  entry.is_fetching = true;
  // A task can only return text, so the key is passed through a shared pointer. Finish is called
  // from the completion callback, because the task never runs if its deadline passes in the queue.
  const auto key = std::make_shared<cloud::KmsKey>();
  const auto run = [this, &entry, key](net::TaskBudget& budget) -> net::TaskResult {
    PC_ASSIGN(*key, fetch_(entry.address, budget));
    return std::string();
  };
  pool_.Submit({{}, entry.text, run}, net::Deadline::clock::now() + kKmsTimeout,
               [this, &entry, key, now](const net::TaskResult& result) {
                 Finish(entry, now, result.ok() ? Answer(*key) : Answer(result.error()));
               });
}

void KmsKeys::Finish(Entry& entry, Time began, Answer answer) {
  const std::lock_guard lock(mutex_);
  const Health before = entry.health();
  if (answer.ok()) answer = entry.CheckState(std::move(answer).value());
  entry.outage.clear();
  entry.unconfirmed.reset();
  if (answer.ok() && !answer->state_error.empty()) {
    // If the address is an alias that now points to another key, drop the old key.
    if (entry.key && entry.key->pem != answer->pem) entry.key.reset();
    entry.outage = answer->state_error;
    entry.unconfirmed = std::move(answer).value();
  } else if (answer.ok()) {
    entry.key = std::move(answer).value();
    entry.fetched = began;
    entry.refusal.clear();
  } else if (answer.error().code == base::ErrorCode::kIo) {
    entry.outage = answer.error().message;
  } else {
    entry.key.reset();
    entry.refusal = answer.error().message;
  }
  entry.tried = began;
  ++entry.finished;
  entry.is_fetching = false;
  if (observer_) observer_(before, entry.health());
  finished_.notify_all();
}

}  // namespace portcullis::registry
