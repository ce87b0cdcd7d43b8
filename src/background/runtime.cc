// Runs the background controllers of one replica: API discovery, leader election, and starting and
// stopping the leader's controllers. It also takes admission results and requests from the webhook,
// and passes them to the controllers.

#include "background/runtime.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cleanup/cleanup_controller.h"
#include "background/cleanup/ttl_controller.h"
#include "background/reports/events.h"
#include "background/reports/report_scanner.h"
#include "background/switches.h"
#include "background/trigger_reads.h"
#include "background/triggers/journal/review_checks.h"
#include "background/triggers/journal/review_screen.h"
#include "background/triggers/journal/write_pace.h"
#include "background/triggers/leader/trigger_controller.h"
#include "base/join.h"
#include "base/platform.h"
#include "lookup/rbac_index.h"

namespace portcullis::background {
namespace {

// Returns a message about the policies of the enabled controllers that name only API versions which
// are not served.
std::string VersionProblems(const Environment& env, const ApiResources& served) {
  std::vector<std::string> out;
  std::map<const NamedVersions*, std::string> problems;
  for (const PolicyEntry& policy : env.view->catalog->policies()) {
    const bool is_run = (env.enabled.reports && IsScanned(policy, env.tuning)) ||
                        (env.enabled.generate && policy.Has(RuleType::kGenerate)) ||
                        (env.enabled.mutate_existing && policy.Has(RuleType::kMutateExisting)) ||
                        (env.enabled.cleanup && policy.type == RuleType::kDelete);
    if (!is_run) continue;
    const auto [problem, is_new] = problems.try_emplace(policy.versions);
    if (is_new) problem->second = policy.versions->Problem(served);
    if (!problem->second.empty()) out.push_back(policy.Describe() + " " + problem->second);
  }
  return base::Join(out, "; ");
}

// Returns true if the leader must see the request for this rule. `rows` are the results of the
// webhook.
bool Concerns(const match::AdmissionRequest& request, std::span<const policy::ResultRow> rows,
              const TriggerRule& rule) {
  return std::ranges::any_of(rows, [&](const policy::ResultRow& row) {
    // A skipped update or deletion is recorded too if the rule reads the user. Otherwise its effect
    // would be credited to another user's rejected request.
    return row.policy == rule.policy->info && rule.Owns(row.rule) &&
           (row.outcome != policy::Outcome::kSkip ||
            (rule.reads_requester && !request.old_object.is_null()));
  });
}

// Milliseconds after which a resource without a watch is listed again.
std::uint64_t PollPeriod(const controllers::Tuning& tuning) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::seconds(30);
  return static_cast<std::uint64_t>(std::min(kLongest, tuning.resync).count());
}

// Updates the count of polled resources, and logs when polling begins or ends.
void PublishPolling(Environment& env) {
  const std::size_t polled = env.watch_limit->polled();
  if ((env.polled.exchange(polled) == 0) == (polled == 0)) return;
  if (polled == 0) return env.log.Write(telemetry::Level::kInfo, "no resource is polled any more");
  env.log.Write(telemetry::Level::kWarning,
                "there are too many resources to watch, so some are polled and their changes are "
                "noticed later",
                {{"maxWatches", env.watch_limit->watches()},
                 {"hint",
                  "raise the memory limit or the limit of open files, or let policies and RBAC "
                  "cover fewer kinds"}});
}

}  // namespace

struct Runtime::Parts {
  explicit Parts(Runtime& runtime)
      : watch_limit(runtime.env_.loop(), runtime.env_.max_watches, PollPeriod(runtime.env_.tuning)),
        events(runtime.env_),
        reports(runtime.env_),
        recorder(runtime.env_),
        screen(runtime.env_, recorder, runtime.dropped_reviews_,
               {.discover = [&runtime] { runtime.DiscoverSoon(); }, .recorded = runtime.recorded_}),
        trigger_reads(runtime.env_, runtime.unreadable_triggers_),
        jobs(runtime.env_),
        grants(runtime.env_.ns),
        tick(runtime.env_.loop(), [&runtime] { runtime.Tick(); }),
        discovery(runtime.env_.loop(), [&runtime] { runtime.Discover(); }),
        switches(
            runtime.env_, [&runtime] { runtime.OnPauseToggled(); },
            [this] {
              if (leader && leader->triggers) leader->triggers->RetryFailed();
            }) {}

  // The controllers that only the leader runs. The next leader starts from the state of the
  // cluster.
  struct Leader {
    std::optional<ReportScanner> scanner;
    std::optional<TriggerController> triggers;
    std::optional<CleanupController> cleanup;
    std::optional<TtlController> ttl;
  };

  kube::WatchLimit watch_limit;
  EventRecorder events;
  ReportQueue reports;
  RequestRecorder recorder;
  ReviewScreen screen;
  TriggerReads trigger_reads;
  Jobs jobs;
  lookup::OwnGrants grants;
  net::Timer tick;
  net::Timer discovery;
  Switches switches;
  std::optional<controllers::Manager> manager;
  std::unique_ptr<Leader> leader;
  std::shared_ptr<const ApiResources> resources;
  std::uint64_t last_resync = 0;
  std::uint64_t last_discovery = 0;  // when the last discovery began
  unsigned discoveries = 0;          // the number under way
  std::uint64_t release_by = 0;      // the shutdown deadline, or 0
  std::uint64_t report_by = 0;       // until when a shutdown waits for admission results
  std::size_t peak_queued = 0;
};

Runtime::Runtime(RuntimeOptions options, std::unique_ptr<ClusterClient> client, telemetry::Log& log,
                 controllers::Manager::CatchUp catch_up, std::function<ViewPtr()> current,
                 std::function<void()> recorded)
    : client_(std::move(client)),
      env_(std::move(options), *client_, log),
      current_(std::move(current)),
      recorded_(std::move(recorded)) {
  client_->GiveTimeToPolicies();
  client_->RunOnLoop([&] {
    env_.stamp_name = DrawStampName();
    parts_ = std::make_unique<Parts>(*this);
    env_.events = &parts_->events;
    env_.watch_limit = &parts_->watch_limit;
    if (env_.enabled.role != controllers::Role::kWebhook) {
      parts_->manager.emplace(client_->api(), env_.complaints, env_.ns, env_.name + "-controllers",
                              std::move(catch_up));
      parts_->manager->election().Share(kPausedAnnotation, [this](std::string_view shown) {
        if (!parts_->manager->election().leads()) return std::string(shown);
        return std::string(env_.shows_pause ? "true" : "");
      });
    }
    Discover();
    Tick();
  });
}

Runtime::~Runtime() {
  client_->Interrupt();
  env_.pool.Stop();
  client_->Stop();
  parts_->screen.Abandon();
  parts_->recorder.Abandon();
  parts_.reset();
}

void Runtime::Discover() {
  parts_->last_discovery = uv_now(env_.loop());
  ++parts_->discoveries;
  parts_->jobs.Run([](Environment& env) { return env.client.Discover(); },
                   [this](const base::Result<void>& found) {
                     --parts_->discoveries;
                     env_.complaints.Tell("discovery", found.ok() ? "" : found.error().message);
                     parts_->discovery.StartWithin(found.ok() ? 30'000 : 1000);
                     Refresh();
                   });
}

void Runtime::DiscoverSoon() {
  constexpr std::uint64_t kShortestPeriodMilliseconds = 1000;
  if (parts_->discoveries != 0) return;
  const std::uint64_t age = uv_now(env_.loop()) - parts_->last_discovery;
  parts_->discovery.StartWithin(kShortestPeriodMilliseconds -
                                std::min(age, kShortestPeriodMilliseconds));
}

void Runtime::OnLoaded() {
  client_->Post([this] { Refresh(); });
}

void Runtime::Refresh() {
  const std::shared_ptr<const ApiResources> resources = client_->resources();
  const ViewPtr view = current_();
  if (resources == nullptr || view == nullptr) return;
  const ViewPtr old = std::exchange(env_.view, view);
  const bool has_new_resources = std::exchange(parts_->resources, resources) != resources;
  const bool has_new_policies = old == nullptr || old->catalog != view->catalog;
  const bool has_new_grants = view->cache != nullptr && parts_->grants.HaveChanged(*view->cache);
  wants_successes_ = env_.enabled.events && view->success_events;
  if (has_new_policies) env_.policy_metrics.Follow(*view->catalog);
  if (parts_->manager && (has_new_policies || has_new_resources))
    env_.complaints.Tell("API versions", VersionProblems(env_, *resources));
  const bool checks_reviews =
      env_.enabled.role != controllers::Role::kWorker && !env_.tuning.authenticates_reviews;
  if (checks_reviews && (has_new_policies || has_new_resources || has_new_grants))
    parts_->trigger_reads.Update();
  parts_->reports.Resume();
  if (parts_->manager) parts_->manager->OnProgress();
  // Policies are also reloaded when a CRD changes, so a reload is a reason to run discovery.
  if (has_new_policies) parts_->discovery.StartWithin(500);
  Parts::Leader* leader = parts_->leader.get();
  if (leader == nullptr) return;
  if (leader->ttl && (has_new_resources || has_new_grants)) leader->ttl->Update();
  if (!has_new_policies && !has_new_resources) return;
  if (leader->scanner) leader->scanner->Update();
  if (leader->triggers) leader->triggers->Update();
  if (leader->cleanup) leader->cleanup->Update();
}

void Runtime::OnPauseToggled() {
  parts_->reports.Resume();
  parts_->events.Resume();
  Parts::Leader* leader = parts_->leader.get();
  if (leader == nullptr) return;
  if (leader->triggers) leader->triggers->OnPauseToggled();
  if (leader->cleanup) leader->cleanup->Resume();
  if (leader->ttl) leader->ttl->Resume();
}

void Runtime::Tick() {
  constexpr std::uint64_t kHeldRequestGrace = 3000;
  Parts& parts = *parts_;
  const std::uint64_t now = uv_now(env_.loop());
  parts.tick.Start(parts.release_by != 0 ? 20 : 250);
  if (parts.release_by != 0) {
    const bool is_drained =
        !parts.leader || !parts.leader->triggers || parts.leader->triggers->Drain();
    if (parts.manager && (is_drained || now >= parts.release_by))
      parts.manager->election().Release();
    released_ = (!parts.manager || parts.manager->election().released()) &&
                (!parts.reports.has_observations() || env_.shows_pause || now >= parts.report_by) &&
                ((parts.screen.size() == 0 && parts.recorder.IsIdle()) ||
                 now >= parts.release_by + kHeldRequestGrace);
  }
  const bool leads = parts.manager && parts.manager->may_write() && env_.view != nullptr &&
                     parts.switches.is_known();
  // Jobs may write for three more seconds. That is safe, because the Lease stays valid for five
  // seconds after Election::leads turns false.
  env_.leads_until = std::chrono::steady_clock::now() + std::chrono::seconds(leads ? 3 : 0);
  if (!leads) {
    parts.leader.reset();
  } else if (!parts.leader) {
    Refresh();  // takes the policies that the new leader has caught up with
    env_.log.Write(telemetry::Level::kInfo, "this replica runs the controllers");
    parts.leader = std::make_unique<Parts::Leader>();
    parts.last_resync = now;
    if (env_.enabled.reports) parts.leader->scanner.emplace(env_, parts.reports);
    if (env_.enabled.has_triggers()) parts.leader->triggers.emplace(env_, parts.reports);
  }
  if (leads) {
    if (env_.enabled.cleanup && !parts.leader->cleanup) parts.leader->cleanup.emplace(env_);
    if (env_.enabled.ttl && !parts.leader->ttl) parts.leader->ttl.emplace(env_);
  }
  const bool resyncs = std::chrono::milliseconds(now - parts.last_resync) >= env_.tuning.resync;
  if (resyncs) parts.last_resync = now;
  std::size_t queued = parts.reports.size() + parts.recorder.held();
  if (leads && parts.leader->scanner) {
    resyncs ? parts.leader->scanner->Resync() : parts.leader->scanner->Update();
    queued += parts.leader->scanner->queued();
  }
  env_.scan_problems = leads && parts.leader->scanner ? parts.leader->scanner->problems() : 0;
  if (leads && parts.leader->triggers) {
    if (resyncs) parts.leader->triggers->Resync();
    queued += parts.leader->triggers->queued();
  }
  queued_ = queued;
  ++heartbeats_;
  PublishPolling(env_);
  parts.peak_queued = std::max(parts.peak_queued, queued);
  if (queued == 0 && std::exchange(parts.peak_queued, 0) > 100) base::TrimHeap();
}

void Runtime::Release() {
  client_->Post([this] {
    env_.is_stopping = true;
    if (parts_->release_by == 0) parts_->release_by = uv_now(env_.loop()) + 2000;
    Tick();
  });
}

void Runtime::OnAdmission(const std::shared_ptr<const Catalog>& catalog,
                          const match::AdmissionRequest& request, const engine::Answer& answer,
                          bool is_mutation, const input::SecretMask& secrets) {
  using match::Operation;
  constexpr std::size_t kMaxPosted = 1000;
  // Requests about Events are ignored, because Events about Events would never end.
  if (request.dry_run || request.resource.resource == "events") return;
  const bool is_reported = env_.enabled.reports && answer.allowed && request.sub_resource.empty() &&
                           request.operation != Operation::kDelete;
  Observation observation;
  for (const policy::ResultRow& row : answer.rows) {
    const PolicyEntry* policy = catalog->Find(*row.policy);
    if (policy == nullptr) continue;
    const RuleType type = policy->TypeOf(row.rule).value_or(RuleType::kValidate);
    const bool is_plain =
        row.exceptions.empty() && (row.outcome == policy::Outcome::kSkip ||
                                   (row.outcome == policy::Outcome::kPass && !wants_successes_));
    // A mutation that is skipped because its change is already there must not replace its earlier
    // result.
    if (is_plain && row.outcome == policy::Outcome::kSkip && is_mutation) continue;
    if ((env_.enabled.events && !is_plain) ||
        (is_reported && policy->is_reported && !policy->Scans(type)))
      observation.findings.push_back(Finding::Of(*policy, row, secrets));
  }
  if (observation.findings.empty()) return;
  if (posted_ >= kMaxPosted) {
    ++env_.counters(is_reported ? Controller::kReports : Controller::kEvents).dropped;
    return;
  }
  Subject object = Subject::Of(request.object.is_null() ? request.old_object : request.object);
  if (object.name.empty()) {
    object.name = request.name;
    object.ns = request.ns;
  }
  observation.catalog = catalog;
  observation.uid = object.uid;
  observation.time = client_->NowSeconds();
  if (is_reported && request.operation == Operation::kUpdate) {
    observation.replaces_version = CreationOf(request.old_object).version;
    if (!is_mutation) observation.content = ContentHash(request.object);
  }
  ++posted_;
  client_->Post([this, is_reported, is_blocked = !answer.allowed, object = std::move(object),
                 observation = std::move(observation)] {
    released_ = false;
    parts_->report_by = uv_now(env_.loop()) + 5000;
    --posted_;
    if (env_.view == nullptr) return;
    parts_->events.RecordFindings("kyverno-admission", *observation.catalog, object,
                                  observation.findings, is_blocked);
    const ResourcePtr resource =
        is_reported ? parts_->resources->FindKind(object.api_version, object.kind) : nullptr;
    if (resource != nullptr)
      parts_->reports.Observe({resource, object.ns, object.name}, observation);
  });
}

std::shared_ptr<const Receipt> Runtime::Record(
    const std::shared_ptr<const Catalog>& catalog, const match::AdmissionRequest& request,
    std::span<const policy::ResultRow> rows, const RecordTerms& terms,
    std::span<const policy::PolicyInfo* const> undecided) {
  std::vector<const TriggerRule*> rules;
  bool is_required = false;
  for (const TriggerRule& rule : catalog->rules()) {
    const bool needs_it = rule.NeedsRecord(request.operation, request.sub_resource);
    if (!rule.IsEnabled(env_.enabled) ||
        (!needs_it && !rule.WantsRecord(request.operation, request.sub_resource)))
      continue;
    const bool is_undecided = std::ranges::count(undecided, rule.policy->info) != 0;
    if (is_undecided ? !rule.Covers(request, request.resource) : !Concerns(request, rows, rule))
      continue;
    rules.push_back(&rule);
    is_required = is_required || needs_it;
  }
  if (rules.empty() || HasNoEffect(request)) return nullptr;
  const auto review = std::make_shared<ReviewToRecord>();
  review->request = AsRecorded(request, review->arena);
  if (const ViewPtr view = current_();
      view != nullptr && IsInNamespaces(review->request, view->excluded_namespaces)) {
    ++dropped_reviews_[static_cast<std::size_t>(DropReason::kExcludedNamespace)];
    return nullptr;
  }
  review->catalog = catalog;
  review->rules = std::move(rules);
  review->otherwise = terms.otherwise;
  review->deadline = is_required ? terms.deadline : terms.optional_deadline;
  const auto receipt = review->receipt = std::make_shared<Receipt>();
  receipt->is_optional = !is_required;
  client_->Post([this, review] { parts_->screen.Add(review); });
  return receipt;
}

void Runtime::AddMetrics(telemetry::MetricsText& out) const {
  const auto add = [&](std::string_view name, std::string_view help,
                       std::atomic<std::uint64_t> Counters::* counter) {
    out.Begin(name, "counter", help);
    for (std::size_t i = 0; i < kControllerNames.size(); ++i)
      out.Sample({{"controller", kControllerNames[i]}},
                 static_cast<double>((env_.all_counters[i].*counter).load()));
  };
  add("portcullis_controller_writes_total", "Objects created, updated or deleted, by controller.",
      &Counters::writes);
  add("portcullis_controller_errors_total", "Failures of background work, by controller.",
      &Counters::errors);
  add("portcullis_controller_dropped_total",
      "Work dropped after retries, or because a queue was full, by controller.",
      &Counters::dropped);
  out.Begin("portcullis_dropped_reviews_total", "counter",
            "Admitted requests for which generate and mutate-existing rules were not run, by "
            "reason. docs/reference/controller-reference/triggers.md explains the reasons.");
  for (std::size_t i = 0; i < kDropReasonNames.size(); ++i)
    out.Sample({{"reason", kDropReasonNames[i]}}, static_cast<double>(dropped_reviews_[i].load()));
  out.Single("portcullis_controller_leader", "gauge", "Whether this replica runs the controllers.",
             env_.leads() ? 1 : 0);
  out.Single("portcullis_controller_heartbeats_total", "counter",
             "Rises four times a second, unless the controllers are stuck.",
             static_cast<double>(heartbeats_.load()));
  out.Single("portcullis_controller_paused", "gauge", "1 if the controllers are paused.",
             env_.shows_pause ? 1 : 0);
  out.Single(
      "portcullis_controller_journal_usage_ratio", "gauge",
      "Usage of the fullest Secret that stores the controllers' unfinished work, from 0 to 1.",
      env_.journal_usage);
  env_.policy_metrics.AddTo(out);
  env_.violations.AddTo(out);
  out.Single("portcullis_controller_queued", "gauge",
             "Queued reports and triggers, without failed ones.",
             static_cast<double>(queued_.load()));
  out.Single("portcullis_controller_scan_problems", "gauge",
             "Resources that cannot be scanned, and reports that cannot be read or written.",
             static_cast<double>(env_.scan_problems.load()));
  out.Single("portcullis_controller_polled_resources", "gauge",
             "Resources that are polled because the limit of watches is reached. One that both "
             "reports and TTL need counts twice.",
             static_cast<double>(env_.polled.load()));
  out.Single("portcullis_controller_problems", "gauge",
             "Watches and calls of the controllers that keep failing.",
             static_cast<double>(env_.troubles.count()));
}

}  // namespace portcullis::background
