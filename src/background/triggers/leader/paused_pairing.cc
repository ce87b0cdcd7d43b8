#include "background/triggers/leader/paused_pairing.h"

#include <cstddef>
#include <cstdint>
#include <utility>

namespace portcullis::background {
namespace {

constexpr std::uint64_t kPairingPeriodMilliseconds = 500;
constexpr std::size_t kPairingBatch = 100;

}  // namespace

PausedPairing::PausedPairing(Environment& env, const TriggerWatches& triggers,
                             GeneratedObjects& generated)
    : env_(env),
      triggers_(triggers),
      generated_(generated),
      timer_(env.loop(), [this] { Check(); }),
      jobs_(env) {
  timer_.Start(kPairingPeriodMilliseconds);
}

std::vector<PausedPairing::Candidate> PausedPairing::Candidates() {
  std::vector<Candidate> out;
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    if (!rule.synchronizes) continue;
    generated_.ForEach(rule.id, [&](const Owner& owner, const Downstream& downstream) {
      ObjectRef trigger;
      if (out.size() < kPairingBatch && downstream.pairing == PairingState::kUnpaired &&
          triggers_.Find(owner.trigger_uid, &trigger) != nullptr &&
          checked_.insert(downstream.uid).second)
        out.push_back({owner, downstream, std::move(trigger)});
    });
  }
  return out;
}

void PausedPairing::Check() {
  if (!env_.paused) checked_.clear();
  std::vector<Candidate> candidates = env_.paused ? Candidates() : std::vector<Candidate>();
  if (candidates.empty()) return timer_.Start(kPairingPeriodMilliseconds);
  jobs_.Run(
      [all = std::move(candidates)](Environment& env) mutable {
        // The trigger is read from the API server, because the watch of triggers may lag.
        for (Candidate& one : all) {
          base::Arena arena;
          const base::Result<doc::Value> live = env.client.Get(one.trigger.Path(), arena);
          one.exists = live.ok() && MetadataField(*live, "uid") == one.owner.trigger_uid;
        }
        return all;
      },
      [this](const std::vector<Candidate>& all) {
        for (const Candidate& one : all) {
          if (!one.exists) continue;
          generated_.Pair(one.owner, {one.downstream});
          checked_.erase(one.downstream.uid);
        }
        timer_.Start(0);
      });
}

}  // namespace portcullis::background
