#include "cluster.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "background/cluster/objects.h"
#include "background/excluded_users.h"
#include "background/switches.h"
#include "background/triggers/journal/journal.h"
#include "doc/accessors.h"
#include "go/encoding.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "kube/lease.h"
#include "kube/reflector.h"

namespace portcullis::simulation {
namespace {

using doc::Value;
using kube::MetadataField;
using Kind = Trouble::Kind;

constexpr const char* kSwitchesKey = "leases/portcullis/portcullis";
constexpr const char* kLeaderKey = "leases/portcullis/portcullis-controllers";
constexpr std::uint64_t kWebhookTimeout = 10'000;
constexpr std::uint64_t kLongestValidation = 2000;

bool IsPolicy(const Value& object) {
  const std::string_view kind = object.StringAt("kind");
  return kind.ends_with("Policy") || kind == "PolicyException";
}

controllers::Selection EnabledControllers() {
  return {.reports = true, .generate = true, .mutate_existing = true};
}

}  // namespace

std::string Unpacked(std::string_view entry) {
  return *go::GzipDecompress(*go::Base64Decode(entry), background::kJournalShardBytes);
}

// One version of the cluster's policies.
struct Cluster::Policies {
  Policies(std::vector<input::InputFile> files, world::Options options)
      : stream(std::move(files), {input::kKeepAll}), builder(std::move(options)) {}

  input::DocumentStream stream;
  world::Builder builder;
  background::ViewPtr view;
  std::vector<webhooks::PolicyNeed> webhooks;
};

struct Cluster::Call {
  Request request;
  net::HttpCallbacks callbacks;
  net::HttpResponse response;
  std::optional<ApiServer::Watch> watch;
  // It is set for a list or a watch that has no label selector.
  std::optional<ApiServer::Selection> collection;
  SeededScheduler::EventId timeout;
  bool has_ended = false;  // for the caller
  bool has_events_due = false;

  void End() {
    if (!std::exchange(has_ended, true)) std::exchange(callbacks, {}).on_end(response);
  }
};

class Cluster::Transport final : public net::HttpTransport {
 public:
  Transport(Cluster& cluster, int replica) : cluster_(cluster), replica_(replica) {}
  ~Transport() override {
    while (!calls_.empty()) Cancel(calls_.begin()->first);
  }

  CallId Start(net::HttpRequest http, net::HttpCallbacks callbacks) override {
    std::erase_if(calls_, [](const auto& item) { return item.second->has_ended; });
    const auto call = calls_[++last_id_] = std::make_shared<Call>();
    call->request = {.method = http.method,
                     .target = http.url.substr(http.url.find("/api")),
                     .body = std::move(http.body),
                     .user = std::string(kControllersUser),
                     .replica = replica_,
                     .sent_at = cluster_.now()};
    for (const std::string& header : http.headers) {
      const std::string value = header.substr(header.find(": ") + 2);
      if (header.starts_with("Accept:")) call->request.accept = value;
      if (header.starts_with("Content-Type:")) call->request.content_type = value;
    }
    call->callbacks = std::move(callbacks);
    SeededScheduler& scheduler = cluster_.scheduler_;
    call->timeout = scheduler.After(http.idle_timeout, [call] {
      call->response.error = "timed out";
      call->End();
    });
    Replica& replica = cluster_.CallerOf(*call);
    const SeededScheduler::WallClock true_time(scheduler, nullptr);
    if (!http.new_connection && replica.silent_connections != 0 &&
        cluster_.now() < replica.silent_until) {
      --replica.silent_connections;
    } else if (!replica.is_cut_off)
      scheduler.After(1 + scheduler.dice().Below(4),
                      [&cluster = cluster_, call] { cluster.Receive(call); });
    return last_id_;
  }

  // The API server may still carry the request out.
  void Cancel(CallId id) override {
    const auto call = calls_.extract(id);
    if (call.empty()) return;
    call.mapped()->has_ended = true;
    cluster_.scheduler_.Cancel(call.mapped()->timeout);
  }

 private:
  Cluster& cluster_;
  const int replica_;
  CallId last_id_ = 0;
  std::map<CallId, std::shared_ptr<Call>> calls_;
};

Cluster::Cluster(std::uint64_t seed, const Settings& settings, telemetry::Log& log)
    : settings_(settings), log_(log), scheduler_(seed, settings.start), admission_dice_(seed) {
  if (settings.excludes_user) filter_.Add(server_.Parse(R"({"excludeUsernames":"backup-robot"})"));
  for (const std::string name : {"clusterpolicies.kyverno.io", "policies.kyverno.io",
                                 "generatingpolicies.policies.kyverno.io"})
    server_.Load(server_.Parse(R"({"kind":"CustomResourceDefinition","metadata":{"name":")" + name +
                               R"(","resourceVersion":"1"}})"));
  server_.Load(server_.Parse(R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease",
      "metadata":{"name":"portcullis","namespace":"portcullis","resourceVersion":"1"}})"));
  server_.mutate = std::bind_front(&Cluster::Mutate, this);
  server_.admit = std::bind_front(&Cluster::Admit, this);
  server_.on_write = std::bind_front(&Cluster::OnWrite, this);
}

Cluster::~Cluster() {
  for (int replica = 0; replica < kReplicas; ++replica) Stop(replica, /*is_graceful=*/false);
  RunFor(1000);  // for the requests that are under way
}

Response Cluster::Send(const Request& request) {
  Response out;
  scheduler_.Complete([&] { out = server_.Handle(request); });
  return out;
}

Response Cluster::Create(const std::string& json, const std::string& user) {
  const std::string path = server_.PathOf(server_.Parse(json));
  return Send({"POST", path.substr(0, path.rfind('/')), json, user});
}

Response Cluster::Patch(const std::string& key, const std::string& json, const std::string& suffix,
                        const std::string& user) {
  const Value object = server_.Find(key);
  return object.is_null() ? Response{404}
                          : Send({"PATCH", server_.PathOf(object) + suffix, json, user});
}

Response Cluster::ServerSideApply(const std::string& key, const std::string& json,
                                  const std::string& user) {
  const Value object = server_.Find(key);
  if (object.is_null()) return {404};
  return Send({"PATCH", server_.PathOf(object) + "?force=true&fieldManager=" + user, json, user,
               kApplyPatch});
}

Response Cluster::Delete(const std::string& key, const std::string& options,
                         const std::string& user) {
  const Value object = server_.Find(key);
  return object.is_null() ? Response{404} : Send({"DELETE", server_.PathOf(object), options, user});
}

void Cluster::Restore(const Value& saved, bool keeps_managed_fields, const std::string& user) {
  base::Arena& arena = server_.arena();
  Value object = saved;
  for (const char* field : {"uid", "resourceVersion", "creationTimestamp", "managedFields"})
    object = background::WithMetadata(object, field, {}, arena);
  if (!Create(json::ToString(object), user).ok() || !keeps_managed_fields) return;
  const Value patch =
      background::WithMetadata(Value::EmptyMap(), "managedFields",
                               doc::FieldAt(saved, {"metadata", "managedFields"}), arena);
  Send({"PATCH", server_.PathOf(object), json::ToString(patch), user});
}

void Cluster::Note(Kind kind, std::uint64_t until) {
  evidence_.troubles.push_back({kind, now(), until});
}

void Cluster::NoteEnd(Kind kind) {
  for (Trouble& trouble : evidence_.troubles) {
    if (trouble.kind == kind && trouble.to == kForever) trouble.to = now();
  }
}

void Cluster::Pause(bool is_paused) {
  is_paused ? Note(Kind::kPause) : NoteEnd(Kind::kPause);
  Patch(kSwitchesKey, R"({"metadata":{"annotations":{")" + std::string(kube::kControllersSwitch) +
                          (is_paused ? R"(":"off"}}})" : R"(":"on"}}})"));
}

void Cluster::RetryFailed() {
  Patch(kSwitchesKey, R"({"metadata":{"annotations":{")" +
                          std::string(background::kRetryAnnotation) + R"(":")" +
                          std::to_string(now()) + R"("}}})");
}

bool Cluster::HasQueuedWork() const {
  return std::ranges::any_of(replicas_, [](const Replica& replica) {
    if (replica.runtime == nullptr) return false;
    telemetry::MetricsText metrics;
    replica.runtime->AddMetrics(metrics);
    return metrics.text().find("\nportcullis_controller_queued 0\n") == std::string::npos;
  });
}

void Cluster::StartReplicas() {
  if (evidence_.first_start == 0) evidence_.first_start = now();
  evidence_.predicts_kyverno = settings_.kyverno_compat;
  NoteEnd(Kind::kOutage);
  for (int number = 0; number < kReplicas; ++number) {
    Replica& replica = replicas_[static_cast<std::size_t>(number)];
    if (replica.runtime != nullptr) continue;
    replica.is_cut_off = false;
    replica.silent_connections = 0;
    LoadPolicies(replica);
    background::RuntimeOptions options{
        .enabled = EnabledControllers(), .tuning = {}, .ns = "portcullis", .name = "portcullis"};
    options.enabled.ttl = settings_.cleans_up;
    options.tuning.resync = std::chrono::milliseconds(kResyncPeriod);
    options.tuning.deletion_grace = std::chrono::milliseconds(kGracePeriod);
    constexpr std::size_t kLookupBytes = std::size_t{16} << 20;
    const auto catch_up = [this, &replica] {
      LoadPolicies(replica, /*catches_up=*/true);
      return [] { return true; };
    };
    scheduler_.Complete([&] {
      const auto clock = ClockOf(replica);
      replica.runtime = std::make_unique<background::Runtime>(
          options,
          std::make_unique<background::ClusterClient>(
              scheduler_, std::make_unique<Transport>(*this, number), log_, kLookupBytes),
          log_, catch_up, [&replica] { return replica.view; }, [] {});
    });
  }
}

void Cluster::Stop(int number, bool is_graceful) {
  constexpr std::uint64_t kTerminationGrace = 10'000;
  Replica& replica = replicas_[static_cast<std::size_t>(number)];
  if (replica.runtime == nullptr) return;
  Note(Kind::kOutage);
  scheduler_.Complete([&] {
    const auto clock = ClockOf(replica);
    // From now on it gets no admission requests.
    std::unique_ptr<background::Runtime> runtime = std::move(replica.runtime);
    if (is_graceful) {
      runtime->Release();
      scheduler_.Block([&] { return runtime->released(); }, kTerminationGrace);
    }
    ++replica.life;
    replica.is_cut_off = true;
  });
}

void Cluster::StopReplicas() {
  const int last = leader_;
  Stop(1 - last, /*is_graceful=*/true);
  Stop(last, /*is_graceful=*/true);
}

void Cluster::StopPredicting() {
  predicts_kyverno_ = false;
  are_policies_stale_ = true;
}

void Cluster::SetClockOffset(int replica, std::chrono::milliseconds offset) {
  replicas_[static_cast<std::size_t>(replica)].clock_offset = offset;
}

void Cluster::CutOff(int replica) {
  replicas_[static_cast<std::size_t>(replica)].is_cut_off = true;
  Note(Kind::kBadCalls);
}

void Cluster::SilenceIdleConnections() {
  constexpr std::uint64_t kLongestIdleMilliseconds = 20'000;
  Note(Kind::kBadCalls, now() + kLongestIdleMilliseconds);
  for (Replica& replica : replicas_) {
    replica.silent_connections = 1 + static_cast<unsigned>(scheduler_.dice().Below(3));
    replica.silent_until = now() + kLongestIdleMilliseconds;
  }
}

void Cluster::Disturb(const Faults& faults) {
  faults_ = faults;
  Note(Kind::kBadCalls);
}

void Cluster::ThrottleLists(std::string_view plural, std::uint64_t milliseconds) {
  throttled_until_[std::string(plural)] = now() + milliseconds;
  Note(Kind::kBadCalls, now() + milliseconds);
}

void Cluster::StallWatches(std::string_view plural, std::uint64_t milliseconds) {
  stalled_until_[std::string(plural)] = now() + milliseconds;
  Note(Kind::kDelay, now() + milliseconds);
}

void Cluster::Heal() {
  faults_ = {};
  NoteEnd(Kind::kBadCalls);
  for (Replica& replica : replicas_) {
    replica.silent_connections = 0;
    if (replica.runtime != nullptr) replica.is_cut_off = false;
  }
  for (const std::shared_ptr<Call>& watch : watches_) SendEvents(watch);
}

void Cluster::ExpireHistory() {
  server_.ExpireHistory();
  Note(Kind::kCompaction, now());
  for (const std::shared_ptr<Call>& watch : watches_) SendEvents(watch);
}

std::vector<background::Backlog::Item> Cluster::Listed() const {
  const Value packed = doc::FieldAt(server_.Find("secrets/portcullis/portcullis-journal-0"),
                                    {"data", background::kBacklogKey});
  if (packed.is_null()) return {};
  return background::Backlog::Parse(Unpacked(packed.as_string()))->items();
}

const Cluster::Policies& Cluster::CurrentPolicies() {
  if (!std::exchange(are_policies_stale_, false)) return *policies_.back();
  std::vector<input::InputFile> files;
  for (const auto& [key, object] : server_.objects()) {
    if (!IsPolicy(object)) continue;
    const std::string ns(MetadataField(object, "namespace"));
    // The server names a stored policy like this.
    files.push_back(input::TextInput(std::string(object.StringAt("kind")) + " " + ns +
                                         (ns.empty() ? "" : "/") +
                                         std::string(MetadataField(object, "name")),
                                     server_.arena().CopyString(json::ToString(object))));
  }
  world::Options options;
  options.mode = policy::LoadMode::kApiServer;
  Policies& out = *policies_.emplace_back(std::make_unique<Policies>(std::move(files), options));
  for (input::Document document; out.stream.Next(&document);)
    out.builder.Add(document, world::Given::kPolicy);
  const std::shared_ptr<const engine::Snapshot> snapshot = out.builder.Build();
  for (const world::PolicySource& source : out.builder.policies().all()) {
    if (!source.report.errors.empty()) Abort(source.report.errors.front().message);
  }
  auto view = std::make_shared<background::PolicyView>();
  view->catalog = std::make_shared<background::Catalog>(
      out.builder, snapshot, settings_.kyverno_compat && background::ExcludesUsers(filter_, {}));
  view->cache = std::make_shared<lookup::Cache>();
  view->filter = &filter_;
  view->excluded_namespaces = {"portcullis"};
  view->own_namespace = "portcullis";
  view->kyverno_compat = settings_.kyverno_compat;
  view->stops_predicting = !predicts_kyverno_;
  out.webhooks =
      view->catalog->RecordingNeeds(EnabledControllers(), out.builder, settings_.kyverno_compat);
  out.view = std::move(view);
  return out;
}

void Cluster::StallPolicies(std::uint64_t milliseconds) {
  policies_stalled_until_ = now() + milliseconds;
  Note(Kind::kDelay, policies_stalled_until_);
  for (Replica& replica : replicas_)
    scheduler_.After(milliseconds, [this, &replica] { LoadPolicies(replica); });
}

void Cluster::LoadPolicies(Replica& replica, bool catches_up) {
  if (now() < policies_stalled_until_ && !catches_up && replica.runtime != nullptr) return;
  const background::ViewPtr view = CurrentPolicies().view;
  const auto clock = ClockOf(replica);
  if (std::exchange(replica.view, view) != view && replica.runtime != nullptr)
    replica.runtime->OnLoaded();
}

void Cluster::OnWrite(const Write& write) {
  Dice& dice = scheduler_.dice();
  std::erase_if(watches_, [](const std::shared_ptr<Call>& call) { return call->has_ended; });
  for (const std::shared_ptr<Call>& call : watches_) {
    const ApiServer::Selection& selection = call->watch->selection;
    if (selection.resource == write.resource &&
        (selection.Has(write.before) || selection.Has(write.after)))
      SendEvents(call);
  }
  if (write.Key() == kLeaderKey &&
      !doc::MapAt(write.after, "spec").StringAt("holderIdentity").empty())
    leader_ = write.request.replica;
  if (MetadataField(write.object(), "namespace") == "portcullis") return;
  if (IsPolicy(write.object()) && write.subresource.empty()) {
    are_policies_stale_ = true;
    for (Replica& replica : replicas_)
      scheduler_.After(20 + dice.Below(100 + faults_.lag),
                       [this, &replica] { LoadPolicies(replica); });
  }
  if (std::exchange(is_manager_due_, true)) return;
  scheduler_.After(10 + dice.Below(200), [this] {
    is_manager_due_ = false;
    scheduler_.Start([this] { manager_.Reconcile(); });
  });
}

std::chrono::milliseconds Cluster::WaitForOtherWebhook(const Value& object) {
  const std::uint64_t delay = delay_of_ ? delay_of_(object) : 0;
  if (delay == 0) return {};
  Note(Kind::kBadCalls, now() + delay);
  scheduler_.Block([] { return false; }, delay);
  return std::chrono::milliseconds(delay);
}

ApiServer::Mutated Cluster::Mutate(const Value& object) {
  constexpr std::array kSeconds = {1, 2, 2, 3, 10, 30, 59, 60};
  ApiServer::Mutated out{object};
  if (MetadataField(object, "namespace") == "portcullis") return out;
  // The API server ends a request after a minute.
  const auto time_left = std::chrono::floor<std::chrono::seconds>(std::chrono::minutes(1) -
                                                                  WaitForOtherWebhook(object));
  if (const std::string_view name = MetadataField(object, "name"); name.starts_with(kRenamedPrefix))
    out.object = background::WithMetadata(
        object, "name", Value::String(name.substr(kRenamedPrefix.size())), server_.arena());
  if (admission_dice_.Chance(settings_.slow_creations))
    out.extra_time =
        std::min(time_left, std::chrono::seconds(kSeconds[admission_dice_.Below(kSeconds.size())]));
  return out;
}

bool Cluster::Admit(const match::AdmissionRequest& request) {
  if (request.ns == "portcullis" || IsPolicy(request.object) || IsPolicy(request.old_object))
    return true;
  const Policies& policies = CurrentPolicies();
  if (see_) see_(request, /*is_answered=*/false);
  for (const bool fails_closed : {true, false}) {
    if (!Record(request, policies, fails_closed) && fails_closed) return false;
  }
  if (see_) see_(request, /*is_answered=*/true);
  if (request.operation == match::Operation::kUpdate) WaitForOtherWebhook(request.object);
  const std::string_view user = request.user_info.StringAt("username");
  if (settings_.slow_validation && user.starts_with("user-"))
    scheduler_.Block([] { return false; }, admission_dice_.Below(kLongestValidation));
  const bool is_refused = user == kControllersUser && refuses_ && refuses_(request);
  if (is_refused) Note(Kind::kDelay, now());
  return user != kRejectedUser && !is_refused;
}

void Cluster::ReceiveReview(const match::AdmissionRequest& review) {
  for (const bool fails_closed : {true, false})
    Record(review, CurrentPolicies(), fails_closed, /*is_routed=*/false);
}

bool Cluster::Record(const match::AdmissionRequest& request, const Policies& policies,
                     bool fails_closed, bool is_routed) {
  std::vector<const policy::PolicyInfo*> asked;
  for (const webhooks::PolicyNeed& need : policies.webhooks) {
    const auto has_request = [&](const match::Rule& rule) {
      return rule.MatchesResource(request, request.resource);
    };
    if ((need.can_deny && !need.policy->fails_open) == fails_closed &&
        (need.policy->ns.empty() || need.policy->ns == request.ns) &&
        (!is_routed || std::ranges::any_of(need.rules, has_request)))
      asked.push_back(need.policy);
  }
  if (asked.empty()) return true;
  std::size_t number = scheduler_.dice().Below(kReplicas);
  if (replicas_[number].runtime == nullptr) number = 1 - number;
  Replica& replica = replicas_[number];
  if (replica.runtime == nullptr) return false;
  LoadPolicies(replica);  // a replica catches up when it meets a newer webhook

  // As server::Attempt does.
  const auto clock = ClockOf(replica);
  static constexpr policy::Reconciling kMatchOnly{.match_only = true};
  engine::Options options;
  options.purpose = policy::Purpose::kBackground;
  options.reconciling = &kMatchOnly;
  options.rows = true;
  options.defaulting = false;
  options.only = [&](const policy::PolicyInfo& one) {
    return std::ranges::count(asked, &one) != 0;
  };
  base::Arena arena;
  const std::shared_ptr<const background::Catalog>& catalog = policies.view->catalog;
  const engine::Answer answer = engine::Evaluate(catalog->snapshot(), request, options, arena);
  const auto begun = std::chrono::steady_clock::now();
  const std::chrono::milliseconds timeout(kWebhookTimeout);
  const auto receipt =
      replica.runtime->Record(catalog, request, answer.rows,
                              {.otherwise = fails_closed ? background::Unrecorded::kRejected
                                                         : background::Unrecorded::kAdmitted,
                               .deadline = begun + timeout * 9 / 10,
                               .optional_deadline = begun + timeout / 2});
  if (receipt == nullptr) return true;
  const auto has_answer = [&, life = replica.life] {
    return receipt->load() != background::Recording::kPending || replica.life != life;
  };
  scheduler_.Block(has_answer, receipt->is_optional ? kWebhookTimeout / 2 : kWebhookTimeout);
  return receipt->is_optional || receipt->load() == background::Recording::kStored;
}

Cluster::Replica& Cluster::CallerOf(const Call& call) {
  return replicas_[static_cast<std::size_t>(call.request.replica)];
}

void Cluster::Receive(const std::shared_ptr<Call>& call) {
  Dice& dice = scheduler_.dice();
  const bool reads_trigger = call->request.method == "GET" &&
                             call->request.target.find("/deployments/") != std::string::npos;
  if (call->request.method == "GET" && call->request.target.find('?') != std::string::npos) {
    ApiServer::Selection selection = server_.Select(call->request);
    if (selection.is_collection && selection.label.empty()) call->collection = std::move(selection);
  }
  if (call->collection && now() < throttled_until_[call->collection->resource->plural]) {
    return Answer(call, {429, server_.Parse(R"({"kind":"Status","message":"throttled"})")});
  }
  if (faults_.errors != 0 && dice.Chance(faults_.errors)) {
    constexpr std::array kStatuses = {403, 429, 500, 503};
    const int status = kStatuses[dice.Below(kStatuses.size())];
    if (status == 403 && reads_trigger) ++observations_.forbidden_trigger_reads;
    return Answer(call, {status, server_.Parse(R"({"kind":"Status","message":"injected"})")});
  }
  call->watch = server_.WatchOf(call->request);
  if (call->watch) {
    call->response.date = ApiServer::Date();
    watches_.push_back(call);
    SendEvents(call);
    // The API server ends a watch on time, whatever it has not sent yet.
    scheduler_.After(call->watch->milliseconds, [this, call] {
      if (CallerOf(*call).is_cut_off) return;
      const auto clock = ClockOf(CallerOf(*call));
      scheduler_.Cancel(call->timeout);
      call->response.status = 200;
      call->End();
    });
  } else if (call->request.method == "GET") {
    if (reads_trigger) ++observations_.trigger_reads;
    const Response response = server_.Handle(call->request);
    if (!hold_ || call->request.target.find("/namespaces/portcullis/") != std::string::npos)
      return Answer(call, response);
    scheduler_.Start([this, call, response, hold = hold_] {
      scheduler_.After(hold(), [this, call, response] { Answer(call, response); });
    });
  } else {
    scheduler_.Start([this, call] { Answer(call, server_.Handle(call->request)); });
  }
}

void Cluster::Answer(const std::shared_ptr<Call>& call, const Response& response) {
  Dice& dice = scheduler_.dice();
  const bool is_lost = faults_.lost_answers != 0 && dice.Chance(faults_.lost_answers);
  const std::uint64_t delay = 1 + dice.Below(4 + faults_.lag / 20);
  scheduler_.After(delay, [this, call, response, is_lost, date = ApiServer::Date()] {
    if (call->has_ended || CallerOf(*call).is_cut_off) return;
    const auto clock = ClockOf(CallerOf(*call));
    scheduler_.Cancel(call->timeout);
    if (is_lost) {
      call->response.error = "connection reset";
      call->response.is_cut_off = true;
      return call->End();
    }
    call->response.status = response.status;
    call->response.date = date;
    call->response.body = json::ToString(response.object);
    call->End();
  });
}

void Cluster::SendEvents(const std::shared_ptr<Call>& call) {
  if (std::exchange(call->has_events_due, true)) return;
  const std::string plural = call->collection ? call->collection->resource->plural : "";
  const std::uint64_t stall = std::max(stalled_until_[plural], now()) - now();
  scheduler_.After(stall + 1 + scheduler_.dice().Below(8 + faults_.lag), [this, call] {
    call->has_events_due = false;
    if (call->has_ended || CallerOf(*call).is_cut_off) return;
    call->response.status = 200;
    call->response.body += server_.Events(*call->watch);
    const auto clock = ClockOf(CallerOf(*call));
    // The callback may cancel the call.
    if (const auto on_data = call->callbacks.on_data) on_data(call->response);
  });
}

}  // namespace portcullis::simulation
