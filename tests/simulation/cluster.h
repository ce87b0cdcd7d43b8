#ifndef PORTCULLIS_TESTS_SIMULATION_CLUSTER_H_
#define PORTCULLIS_TESTS_SIMULATION_CLUSTER_H_

// Two replicas with the real controllers, reflectors, election and journal, connected to the API
// server in memory. Only the loading of policies and the webhook's HTTP side are stand-ins.

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "api_server.h"
#include "background/runtime.h"
#include "background/triggers/journal/backlog.h"
#include "controller_manager.h"
#include "judge/evidence.h"
#include "seeded_scheduler.h"
#include "webhooks/request_filter.h"

namespace portcullis::simulation {

inline constexpr std::uint64_t kResyncPeriod = 20'000;
// Some other webhook rejects the requests of this user, after ours has recorded them.
inline constexpr const char* kRejectedUser = "mallory";

struct Settings {
  bool kyverno_compat = false;
  bool excludes_user = false;  // one who sends no request
  std::int64_t start = 1'800'000'000;
  bool cleans_up = false;  // the TTL controller runs
  // The percentage of new objects whose timestamps show an admission of up to 60 seconds.
  unsigned slow_creations = 0;
  // Another validating webhook takes up to two seconds for each request of a user whose name starts
  // with "user-".
  bool slow_validation = false;
};

// Returns the value of Settings::slow_creations for a seed. Every second seed has none.
inline unsigned SlowCreationsOf(std::uint64_t seed) { return seed % 2 == 0 ? 50 : 0; }

// Another webhook removes this prefix from the name of a new object.
inline constexpr std::string_view kRenamedPrefix = "draft-";

// What goes wrong with the replicas' calls.
struct Faults {
  unsigned errors = 0;        // percent of the calls, which the API server refuses
  unsigned lost_answers = 0;  // percent of the calls, which it carries out
  std::uint64_t lag = 0;      // milliseconds by which watches and policies can be late
};

// What the write log does not show.
struct Observations {
  unsigned trigger_reads = 0;            // by the replicas; each run of a rule begins with one
  unsigned forbidden_trigger_reads = 0;  // that a fault has answered with 403
};

// The JSON of a value in a Secret of the journal.
std::string Unpacked(std::string_view entry);

class Cluster {
 public:
  static constexpr int kReplicas = 2;

  // `log` is borrowed, and gets the replicas' logs. No replica runs yet.
  Cluster(std::uint64_t seed, const Settings& settings, telemetry::Log& log);
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Starts a task that runs beside the others once the simulation continues.
  void Start(std::function<void()> task) { scheduler_.Start(std::move(task)); }
  // Each of these runs the simulation until it is done.
  void RunFor(std::uint64_t milliseconds) { scheduler_.RunFor(milliseconds); }
  Response Send(const Request& request);
  Response Create(const std::string& json, const std::string& user = "ann");
  // `key` is as Write::Key. An object that does not exist gives the status 404.
  Response Patch(const std::string& key, const std::string& json, const std::string& suffix = {},
                 const std::string& user = "ann");
  // Applies the members in `json` by force. `user` is also the field manager.
  Response ServerSideApply(const std::string& key, const std::string& json,
                           const std::string& user);
  Response Delete(const std::string& key, const std::string& options = {},
                  const std::string& user = "ann");
  void Complete(const std::function<void()>& task) { scheduler_.Complete(task); }
  // Creates the object as a backup tool does. With `keeps_managed_fields`, a second request puts
  // the saved managedFields back.
  void Restore(const doc::Value& saved, bool keeps_managed_fields, const std::string& user);
  void Pause(bool is_paused);
  // As `portcullis triggers retry` does.
  void RetryFailed();
  // Starts those that do not run.
  void StartReplicas();
  // As SIGTERM does, or without `is_graceful` as SIGKILL.
  void Stop(int replica, bool is_graceful);
  void StopReplicas();
  // The last step of a migration, for the replicas that start from now on.
  void StopPredicting();

  // From now on, the replica's wall clock is ahead of the API server's by `offset`, which may be
  // negative. That lasts through restarts. Its monotonic clock is not affected.
  void SetClockOffset(int replica, std::chrono::milliseconds offset);
  // Calls of the replica get no answer until Heal.
  void CutOff(int replica);
  // The replicas' idle connections swallow the next calls, while new connections work.
  void SilenceIdleConnections();
  // For that long, the replicas' lists of all objects of the resource get the status 429.
  void ThrottleLists(std::string_view plural, std::uint64_t milliseconds);
  // For that long, the watches of generated objects show nothing.
  void StallGeneratedWatches(std::uint64_t milliseconds) { StallWatches("", milliseconds); }
  // For that long, the watches of all objects of the resource show nothing.
  void StallWatches(std::string_view plural, std::uint64_t milliseconds);
  // For that long, a replica loads changed policies only if it asks to catch up.
  void StallPolicies(std::uint64_t milliseconds);
  // `hold` runs as a task between each read of a replica and its answer, apart from reads of the
  // replicas' own state. It may send requests to server(), and returns a further delay.
  void HoldAnswers(std::function<std::uint64_t()> hold) { hold_ = std::move(hold); }
  void Disturb(const Faults& faults);
  void Heal();
  void ExpireHistory();
  void AllowLateThreads(bool allows) { scheduler_.AllowLateStarts(allows); }
  // Some other webhook denies the controllers' requests for which `which` holds, also after Heal.
  void Refuse(std::function<bool(const match::AdmissionRequest&)> which) {
    refuses_ = std::move(which);
  }

  // Some other webhook takes the returned number of milliseconds for a write. For a creation it is
  // a mutating webhook, and so delays the creationTimestamp.
  void DelayWrites(std::function<std::uint64_t(const doc::Value& object)> milliseconds) {
    delay_of_ = std::move(milliseconds);
  }
  // Some other webhook sees each request twice: before ours is called, and once ours has answered.
  void ShowRequests(std::function<void(const match::AdmissionRequest&, bool is_answered)> see) {
    see_ = std::move(see);
  }
  // Posts a review to each of our webhooks, as a client other than the API server does. It blocks,
  // so call it from a task.
  void ReceiveReview(const match::AdmissionRequest& review);

  // The replica that has last written the controllers' Lease.
  int leader() const { return leader_; }
  // What `portcullis triggers list` shows.
  std::vector<background::Backlog::Item> Listed() const;
  // Whether the metrics of a replica show queued work. Failed triggers do not count.
  bool HasQueuedWork() const;
  ApiServer& server() { return server_; }
  const Observations& observations() const { return observations_; }
  // When the replicas first started, and which faults, stops and pauses there have been.
  const Evidence& evidence() const { return evidence_; }
  std::uint64_t now() const { return scheduler_.now(); }

 private:
  struct Policies;
  struct Call;
  class Transport;
  struct Replica {
    std::unique_ptr<background::Runtime> runtime;
    background::ViewPtr view;
    std::chrono::milliseconds clock_offset{0};
    unsigned life = 0;  // counts its starts and stops
    bool is_cut_off = false;
    unsigned silent_connections = 0;  // how many idle connections would swallow a call
    std::uint64_t silent_until = 0;   // when those connections expire, in milliseconds
  };

  // The code of a replica must run while the result exists.
  SeededScheduler::WallClock ClockOf(const Replica& replica) {
    return {scheduler_, &replica.clock_offset};
  }
  Replica& CallerOf(const Call& call);
  void OnWrite(const Write& write);
  const Policies& CurrentPolicies();
  void LoadPolicies(Replica& replica, bool catches_up = false);
  ApiServer::Mutated Mutate(const doc::Value& object);
  std::chrono::milliseconds WaitForOtherWebhook(const doc::Value& object);
  bool Admit(const match::AdmissionRequest& request);
  // Whether the webhook has answered that the request may pass.
  // Unless `is_routed`, the webhook gets the request even if none of its rules matches.
  bool Record(const match::AdmissionRequest& request, const Policies& policies, bool fails_closed,
              bool is_routed = true);
  void Receive(const std::shared_ptr<Call>& call);
  void Answer(const std::shared_ptr<Call>& call, const Response& response);
  void SendEvents(const std::shared_ptr<Call>& call);
  void Note(Trouble::Kind kind, std::uint64_t until = kForever);
  // Ends the troubles of this kind that have no end yet.
  void NoteEnd(Trouble::Kind kind);

  const Settings settings_;
  telemetry::Log& log_;
  SeededScheduler scheduler_;
  Dice admission_dice_;
  ApiServer server_;
  ControllerManager manager_{server_};
  webhooks::RequestFilter filter_;
  std::vector<std::unique_ptr<Policies>> policies_;  // each version that was loaded
  bool are_policies_stale_ = true;
  bool is_manager_due_ = false;
  bool predicts_kyverno_ = settings_.kyverno_compat;
  std::array<Replica, kReplicas> replicas_;
  std::list<std::shared_ptr<Call>> watches_;
  int leader_ = 0;
  Faults faults_;
  std::map<std::string, std::uint64_t> throttled_until_;  // by plural
  std::map<std::string, std::uint64_t> stalled_until_;    // by plural, or "" for generated objects
  std::function<bool(const match::AdmissionRequest&)> refuses_;
  std::function<void(const match::AdmissionRequest&, bool is_answered)> see_;
  std::function<std::uint64_t(const doc::Value&)> delay_of_;
  std::function<std::uint64_t()> hold_;
  std::uint64_t policies_stalled_until_ = 0;
  Observations observations_;
  Evidence evidence_;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CLUSTER_H_
