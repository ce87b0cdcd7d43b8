#ifndef PORTCULLIS_BACKGROUND_RUNTIME_H_
#define PORTCULLIS_BACKGROUND_RUNTIME_H_

// Runs the background controllers of a replica on threads of their own, with their own leader
// election. Thread-safe.

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "background/environment.h"
#include "background/receipt.h"
#include "controllers/manager.h"
#include "telemetry/metrics.h"

namespace portcullis::background {

class Runtime {
 public:
  // `log` is borrowed. `recorded` runs whenever a Receipt has changed.
  Runtime(RuntimeOptions options, std::unique_ptr<ClusterClient> client, telemetry::Log& log,
          controllers::Manager::CatchUp catch_up, std::function<ViewPtr()> current,
          std::function<void()> recorded);
  ~Runtime();
  Runtime(const Runtime&) = delete;
  Runtime& operator=(const Runtime&) = delete;

  // Call this when the `current` callback has a new view of the policies.
  void OnLoaded();

  // Takes the results of an admission request for reports and events. Never waits.
  void OnAdmission(const std::shared_ptr<const Catalog>& catalog,
                   const match::AdmissionRequest& request, const engine::Answer& answer,
                   bool is_mutation, const input::SecretMask& secrets);

  // Records a request for the rules that `rows` name, and for the rules of the `undecided`
  // policies, which the leader then matches itself. Returns null if nothing is recorded, so that
  // the request need not wait.
  std::shared_ptr<const Receipt> Record(const std::shared_ptr<const Catalog>& catalog,
                                        const match::AdmissionRequest& request,
                                        std::span<const policy::ResultRow> rows,
                                        const RecordTerms& terms,
                                        std::span<const policy::PolicyInfo* const> undecided = {});

  // Finishes what is running, and lets another replica lead.
  void Release();
  bool released() const { return posted_ == 0 && released_; }

  void AddMetrics(telemetry::MetricsText& out) const;
  std::string Problems() const { return env_.troubles.Text() + unreadable_triggers_.Text(); }
  // Returns how many resources the webhook must read to check reviews, but has no permission to
  // read.
  std::size_t unreadable_triggers() const { return unreadable_triggers_.count(); }

 private:
  struct Parts;

  void Refresh();
  void Discover();
  // Starts API discovery as soon as a second has passed since the last one.
  void DiscoverSoon();
  void Tick();
  void OnPauseToggled();

  const std::unique_ptr<ClusterClient> client_;
  Environment env_;
  const std::function<ViewPtr()> current_;
  const std::function<void()> recorded_;
  DropCounts dropped_reviews_{};
  telemetry::Troubles unreadable_triggers_;
  std::unique_ptr<Parts> parts_;  // Use it only on the event loop's thread.
  std::atomic<bool> wants_successes_{false};
  std::atomic<bool> released_{false};
  std::atomic<std::size_t> posted_{0};
  std::atomic<std::size_t> queued_{0};
  std::atomic<std::uint64_t> heartbeats_{0};  // counts the updates of `queued_`
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_RUNTIME_H_
