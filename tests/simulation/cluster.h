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
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "api_server.h"
#include "background/runtime.h"
#include "background/triggers/journal/backlog.h"
#include "controller_manager.h"
#include "seeded_scheduler.h"
#include "webhooks/request_filter.h"

namespace portcullis::simulation {

inline constexpr std::uint64_t kGracePeriod = 10'000;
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

struct Disruption {
  enum class Kind : std::uint8_t {
    kFailedCall,
    kSwallowedCall,  // by a silent connection
    kCrash,          // a replica is killed or cut off, or cannot finish after SIGTERM
    kRestart,        // it stops in good order
    kExpiredHistory,
    kNewLeader,  // after one of the others, it reads the journal or first lists the triggers
  };
  Kind kind = Kind::kFailedCall;
  std::uint64_t time = 0;
  std::uint64_t deadline = 0;  // when a swallowed call times out
};

// What a replica has learnt from one answer to a list or a watch.
struct Sighting {
  int replica = 0;
  const background::ApiResource* resource = nullptr;
  std::string name;  // of the only object that is selected, or empty
  // The replica knows all changes up to this resourceVersion. It is 0 if a list was forbidden.
  std::int64_t version = 0;
  std::uint64_t time = 0;
};

// What the write log does not show. All times are in milliseconds.
struct Observations {
  std::vector<Disruption> disruptions;
  std::vector<Sighting> sightings;    // without those of generated objects
  std::set<std::int64_t> unanswered;  // the resourceVersions of writes whose answer was lost
  // From when to when a replica has waited for a call that it sent while it was cut off.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> timeouts;
  // For each replica, when it was told that the controllers are paused, or no longer are.
  std::array<std::map<std::uint64_t, bool>, 2> pauses;
  std::set<std::string> loaded_policies;  // the UIDs of those that a leader has had
  std::set<std::string>
      cut_histories;           // names of objects whose watch has ended before its events came
  bool has_lagged = false;     // a fault has delayed watches at some time
  unsigned trigger_reads = 0;  // by the replicas; each run of a rule begins with one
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

  // Calls of the replica get no answer until Heal.
  void CutOff(int replica);
  // The replicas' idle connections swallow the next calls, while new connections work.
  void SilenceIdleConnections();
  // For that long, the replicas' lists of all objects of the resource get the status 429.
  void ThrottleLists(std::string_view plural, std::uint64_t milliseconds) {
    throttled_until_[std::string(plural)] = now() + milliseconds;
  }
  // For that long, the watches of generated objects show nothing.
  void StallGeneratedWatches(std::uint64_t milliseconds) { StallWatches("", milliseconds); }
  // For that long, the watches of all objects of the resource show nothing.
  void StallWatches(std::string_view plural, std::uint64_t milliseconds) {
    stalled_until_[std::string(plural)] = now() + milliseconds;
  }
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
  std::uint64_t now() const { return scheduler_.now(); }

 private:
  struct Policies;
  struct Call;
  class Transport;
  struct Replica {
    std::unique_ptr<background::Runtime> runtime;
    background::ViewPtr view;
    unsigned life = 0;  // counts its starts and stops
    bool is_cut_off = false;
    unsigned silent_connections = 0;      // how many idle connections would swallow a call
    std::uint64_t silent_until = 0;       // when those connections expire, in milliseconds
    std::uint64_t journal_missed_at = 0;  // when it last found a Secret of the journal missing
  };

  void OnWrite(const Write& write);
  const Policies& CurrentPolicies();
  void LoadPolicies(Replica& replica);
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
  void NoteSighting(const Call& call, std::int64_t version);
  void NoteStartOfLeader(const Request& read);
  void Note(Disruption::Kind kind) { observations_.disruptions.push_back({kind, now()}); }

  const Settings settings_;
  telemetry::Log& log_;
  SeededScheduler scheduler_;
  Dice admission_dice_;
  ApiServer server_;
  ControllerManager manager_{server_};
  webhooks::RequestFilter filter_;
  std::vector<std::unique_ptr<Policies>> policies_;  // each version that was loaded
  bool are_policies_stale_ = true;
  bool is_leader_starting_ = false;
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
  Observations observations_;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CLUSTER_H_
