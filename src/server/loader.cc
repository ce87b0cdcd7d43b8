#include "server/loader.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/platform.h"
#include "policy/common/family.h"

namespace portcullis::server {
namespace {

// While objects that policies read change all the time, the thread is busy for a fifth of it at
// most, or half of it when a look at them takes as long as the longest rest.
constexpr int kRest = 4;
constexpr std::chrono::milliseconds kLongestRest(200);

bool SameProblems(const std::vector<BrokenPolicy>& a, const std::vector<BrokenPolicy>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const BrokenPolicy& one, const BrokenPolicy& other) {
                      return one.kind == other.kind && one.ns == other.ns &&
                             one.name == other.name && one.instead == other.instead &&
                             one.error.message == other.error.message;
                    });
}

}  // namespace

Loader::Loader(ServerState& state, PolicyFolder folder,
               std::function<void(const std::vector<std::string>&)> loaded)
    : state_(state), folder_(std::move(folder)), loaded_(std::move(loaded)) {
  thread_ = std::thread([this] { Run(); });
}

Loader::~Loader() {
  Ask(Work::kStop);
  thread_.join();
}

void Loader::Ask(Work work) {
  {
    const std::lock_guard lock(mutex_);
    work_ = std::max(work_, work);
  }
  wake_.notify_one();
}

void Loader::Run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return work_ != Work::kNone; });
    if (work_ == Work::kStop) return;
    const Work work = std::exchange(work_, Work::kNone);
    lock.unlock();
    const auto start = std::chrono::steady_clock::now();
    const bool may_rest = (work == Work::kReload || folder_.HasChanged()) && Load();
    const std::chrono::nanoseconds spent = std::chrono::steady_clock::now() - start;
    lock.lock();
    if (!may_rest) continue;
    wake_.wait_for(lock, std::min<std::chrono::nanoseconds>(kRest * spent, kLongestRest),
                   [this] { return work_ == Work::kStop; });
  }
}

bool Loader::Load() {
  const auto start = std::chrono::steady_clock::now();
  LoadedPolicies loaded = folder_.Load();
  const std::vector<std::string> folders = std::move(loaded.folders);
  if (loaded.waits) {
    if (!folders.empty()) loaded_(folders);
    return false;
  }
  if (state_.observation) loaded.idle.clear();  // the other engine runs them
  Tell(loaded);
  state_.sources.Set("--policies",
                     loaded.missing.empty()
                         ? std::string()
                         : loaded.missing + " does not exist: keeping the loaded policies");
  const std::size_t compiled = loaded.compiled;
  const std::uint64_t epoch = loaded.epoch;
  const std::shared_ptr<const Generation> current = state_.publisher.current();
  const bool has_same_policies = current != nullptr && loaded.snapshot != nullptr &&
                                 current->snapshot->policies == loaded.snapshot->policies;
  if (loaded.snapshot != nullptr &&
      (current == nullptr || loaded.has_new_objects ||
       current->snapshot->hash != loaded.snapshot->hash ||
       !SameProblems(current->broken, loaded.broken) || current->unreadable != loaded.unreadable)) {
    const auto generation =
        NewGeneration(std::move(loaded), has_same_policies ? current.get() : nullptr);
    state_.publisher.Publish(generation);
    const auto spent = std::chrono::steady_clock::now() - start;
    // Objects that policies read change all the time.
    if (!has_same_policies) {
      if (state_.kyverno_metrics) state_.kyverno_metrics->Follow(generation->catalog);
      for (const auto& [revision, hook] : generation->routing->hooks())
        state_.reached.Add(revision);
      state_.load_nanoseconds.store(static_cast<std::uint64_t>(
          std::chrono::duration_cast<std::chrono::nanoseconds>(spent).count()));
      state_.log.Write(
          telemetry::Level::kInfo, "policies are in force",
          {{"generation", generation->number},
           {"policies", generation->counters.size()},
           {"broken", generation->broken.size()},
           {"compiled", compiled},
           {"milliseconds", std::chrono::duration_cast<std::chrono::milliseconds>(spent).count()}});
    }
  }
  if (epoch != 0) state_.epoch.store(epoch);
  loaded_(folders);
  // What reading took is not needed until the next change.
  if (!has_same_policies) base::TrimHeap();
  return has_same_policies;
}

// Each problem is told when it appears, not each time that something else changes.
void Loader::Tell(const LoadedPolicies& loaded) {
  std::set<std::string> present;
  const auto is_new = [&](const std::string& text) {
    return present.insert(text).second && !told_.contains(text);
  };
  std::set<std::string> broken_at;
  for (const BrokenPolicy& broken : loaded.broken) {
    const std::string place = broken.error.span.ToString();
    broken_at.insert(place);
    if (!is_new(broken.kind + broken.ns + broken.name + place + broken.error.message)) continue;
    state_.log.Write(telemetry::Level::kError, "invalid policy",
                     {{"policyKind", broken.kind},
                      {"policyNamespace", broken.ns},
                      {"policy", broken.name},
                      {"problem", broken.error.message},
                      {"place", place},
                      {"field", broken.error.path},
                      {"hint", broken.error.hint},
                      {"instead", InsteadText(broken)}});
  }
  for (const input::Diagnostic& diagnostic : loaded.diagnostics) {
    const base::Error& error = diagnostic.error;
    const std::string place = error.span.ToString();
    const bool is_told =
        diagnostic.severity == input::Severity::kError && broken_at.contains(place);
    if (is_told || !is_new(place + error.path + error.message)) continue;
    state_.log.Write(diagnostic.severity == input::Severity::kError ? telemetry::Level::kError
                                                                    : telemetry::Level::kWarning,
                     error.message,
                     {{"place", place}, {"field", error.path}, {"hint", error.hint}});
  }
  for (const std::string& name : loaded.idle) {
    if (!is_new("idle " + name)) continue;
    state_.log.Write(telemetry::Level::kWarning,
                     "a generate, mutate-existing or cleanup policy has no effect",
                     {{"policy", name}, {"hint", "enable its controller with --controllers"}});
  }
  for (const lookup::Unreadable& item : loaded.unreadable) {
    const std::string reader = item.reader.ToString();
    if (!is_new("unreadable " + item.what + "\n" + item.why + "\n" + reader)) continue;
    state_.log.Write(telemetry::Level::kError,
                     "cannot read a resource that a policy needs; its lookups fail",
                     {{"resource", item.what}, {"problem", item.why}, {"policy", reader}});
  }
  if (!loaded.missing.empty() && is_new("missing " + loaded.missing)) {
    state_.log.Write(telemetry::Level::kError,
                     "the policy path is missing; keeping the loaded policies",
                     {{"place", loaded.missing}});
  }
  told_ = std::move(present);
}

// `last` has the same policies, or is null.
std::shared_ptr<const Generation> Loader::NewGeneration(LoadedPolicies loaded,
                                                        const Generation* last) {
  auto out = last == nullptr ? std::make_shared<Generation>() : std::make_shared<Generation>(*last);
  out->number = ++number_;
  static_cast<ServedPolicies&>(*out) = loaded;
  out->broken = std::move(loaded.broken);
  out->idle = std::move(loaded.idle);
  out->unreadable = std::move(loaded.unreadable);

  out->header = "Portcullis-Generation: " + std::to_string(out->number) + "\r\n";
  if (last != nullptr) return out;
  std::map<std::string, std::shared_ptr<telemetry::PolicyCounters>> counters;
  for (const engine::PolicySet::Member& member : out->snapshot->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      const std::string key = info.kind + '\n' + info.ns + '\n' + info.name;
      const auto [place, is_new] = counters.try_emplace(key);
      std::shared_ptr<telemetry::PolicyCounters>& mine = place->second;
      if (const auto known = counters_.find(key); known != counters_.end()) mine = known->second;
      if (mine == nullptr)
        mine = std::make_shared<telemetry::PolicyCounters>(info, state_.loops.size());
      if (is_new) out->counters.push_back(mine);
      out->counters_of.emplace(&info, mine.get());
      if (loaded.unreported.contains(key)) out->unreported.insert(&info);
    }
  }
  counters_ = std::move(counters);
  out->exception_uses = exception_uses_ = ExceptionUses(*out->snapshot->policies, exception_uses_);
  return out;
}

}  // namespace portcullis::server
