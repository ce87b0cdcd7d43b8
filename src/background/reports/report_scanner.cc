#include "background/reports/report_scanner.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "background/cluster/objects.h"

namespace portcullis::background {
namespace {

// These times are in milliseconds. A scan is delayed so that the replica that admitted an object
// can write its own results to the report first.
constexpr std::uint64_t kScanDelayMilliseconds = 750;
constexpr std::uint64_t kPolicyQuietMilliseconds = 1000;
constexpr std::uint64_t kLongestUnsettledMilliseconds = 10'000;

// Returns the scopes (a namespace, or "" for the cluster) whose hashes differ.
std::set<std::string> ChangedScopes(const std::map<std::string, std::uint64_t>& before,
                                    const std::map<std::string, std::uint64_t>& after) {
  std::vector<std::pair<std::string, std::uint64_t>> differing;
  std::ranges::set_symmetric_difference(before, after, std::back_inserter(differing));
  std::set<std::string> out;
  for (const auto& [scope, digest] : differing) out.insert(scope);
  return out;
}

// Returns true for the resource `namespaces`. A request about a Namespace counts as a request in
// that namespace.
bool IsNamespaces(const ApiResource& resource) {
  return resource.group.empty() && resource.plural == "namespaces";
}

}  // namespace

ReportScanner::ReportScanner(Environment& env, ReportQueue& queue)
    : env_(env),
      queue_(queue),
      native_(env, [this] { Update(); }),
      unsettled_since_(uv_now(env.loop())),
      settle_(env.loop(), [this] { Settle(); }),
      jobs_(env),
      passes_(
          env.loop(), 1, [this] { return is_settled_ && !queue_.has_listed(); },
          std::bind_front(&ReportScanner::ScanPage, this, /*is_retry=*/false)),
      retries_(
          env.loop(), 1, [this] { return is_settled_ && !queue_.has_listed(); },
          std::bind_front(&ReportScanner::ScanPage, this, /*is_retry=*/true)),
      orphans_(
          env.loop(), 1, [] { return true; }, std::bind_front(&ReportScanner::CheckOrphan, this)) {
  queue_.SetScanner(this);
  Update();
}

std::vector<ViewPtr> ReportScanner::views() const {
  if (native_.catalog() == nullptr) return {env_.view};
  auto native = std::make_shared<PolicyView>(*env_.view);
  native->catalog = native_.catalog();
  return {env_.view, native};
}

std::optional<std::uint64_t> ReportScanner::DigestOf(const std::string& ns,
                                                     const std::string& uid) const {
  const auto& reports = reports_[ns.empty() ? 0 : 1];
  if (!reports || !reports->is_synced()) return std::nullopt;
  const auto found = reports->entries().find({ns, uid});
  return found == reports->entries().end() ? 0 : found->second.stored.digest;
}

bool ReportScanner::MayShowError(const std::string& ns, const std::string& uid) const {
  const auto& reports = reports_[ns.empty() ? 0 : 1];
  if (!reports || !reports->is_synced()) return reports.has_value();
  const auto found = reports->entries().find({ns, uid});
  return found != reports->entries().end() && found->second.stored.has_error;
}

bool ReportScanner::IsKnownToBeGone(const ObjectRef& object) const {
  const auto watched = watched_.find(object.resource->name());
  return watched != watched_.end() && watched->second.objects->is_synced() &&
         !watched->second.objects->entries().contains({object.ns, object.name});
}

void ReportScanner::WatchReports() {
  const auto store = [this](const doc::Value& report, const Report*) {
    const doc::Value scope = MapAt(report, "scope");
    return Report{ResultsDigest(doc::Items(report, "results")),
                  resources_->FindKind(scope.StringAt("apiVersion"), scope.StringAt("kind")),
                  std::string(scope.StringAt("name")),
                  env_.violations.Count(doc::Items(report, "results")),
                  IntegerAt(report, {"summary", "error"}) != 0,
                  !doc::Items(MapAt(report, "metadata"), "ownerReferences").empty()};
  };
  for (std::size_t i = 0; i < reports_.size(); ++i) {
    const ResourcePtr resource = ReportResource(*resources_, env_.tuning, i == 1);
    if (resource == nullptr || reports_[i]) continue;
    reports_[i].emplace(
        env_.client.api(), env_.complaints,
        kube::WatchTarget{.path = resource->Path(),
                          .page_size = 100,
                          .label_selector = std::string(kManagedByLabel) + "=kyverno",
                          .is_bulk = true},
        store, [] {});
    reports_[i]->Observe([this, i](const auto& key, const Report* before, const Report* after) {
      const Report& report = after != nullptr ? *after : *before;
      if (after != nullptr && !after->has_owner) orphans_.Hurry(key.first + "/" + key.second);
      if (after == nullptr) orphans_.Remove(key.first + "/" + key.second);
      if (report.resource == nullptr || !reports_[i]->is_synced()) return;
      if (const std::string name = report.resource->name();
          after != nullptr && admission_only_.contains(name) && !watched_.contains(name))
        Watch(report.resource, watched_[name]);
      // A change that the queue does not expect comes from another replica or a user, so the object
      // is scanned again.
      const ObjectRef object{report.resource, key.first, report.name};
      if (!queue_.Expects(key.second, after != nullptr ? after->digest : 0) &&
          (after != nullptr || !IsKnownToBeGone(object)))
        queue_.Scan(object, key.second, 4 * kScanDelayMilliseconds);
    });
  }
  env_.complaints.Tell("reports",
                       reports_[0] && reports_[1] ? "" : "the report CRDs are not installed");
}

void ReportScanner::Update() {
  std::uint64_t digest = 0;
  for (const ViewPtr& view : views()) {
    digest += view->catalog->AttachedDigest(env_.client.NowSeconds());
    for (const PolicyEntry& policy : view->catalog->policies())
      digest += static_cast<std::uint64_t>(policy.digest);
  }
  if (digest == digest_ && resources_ == env_.client.resources()) return;
  digest_ = digest;
  if (resources_ != env_.client.resources()) settled_.clear();
  resources_ = env_.client.resources();
  WatchReports();
  const std::uint64_t now = uv_now(env_.loop());
  if (std::exchange(is_settled_, false)) unsettled_since_ = now;
  if (now - unsettled_since_ < kLongestUnsettledMilliseconds)
    settle_.Start(kPolicyQuietMilliseconds);
}

std::size_t ReportScanner::problems() const {
  const auto fails = [](const auto& informer) { return !informer || !informer->problem().empty(); };
  const auto is_stuck = [&](const auto& item) {
    return item.second.has_failed || fails(item.second.objects);
  };
  return static_cast<std::size_t>(std::ranges::count_if(reports_, fails) +
                                  std::ranges::count_if(watched_, is_stuck)) +
         (native_.is_ready() ? 0U : 1U) + (queue_.is_failing() ? 1U : 0U);
}

void ReportScanner::Resync() {
  is_resync_due_ = true;
  Update();
  // If the policies are still changing, Settle will run soon anyway.
  if (is_settled_) settle_.Start(0);
}

void ReportScanner::Settle() {
  if (!native_.is_ready() ||
      !std::ranges::all_of(reports_, [](const auto& one) { return one && one->is_synced(); }))
    return settle_.Start(kPolicyQuietMilliseconds / 4);
  std::map<std::string, ResourcePtr> wanted;
  std::map<std::string, Digests> digests;  // by resource
  std::uint64_t common = 0;
  for (const ViewPtr& view : views()) common += view->catalog->bindings_digest();
  Digests all{{"", common}};
  admission_only_.clear();
  const std::int64_t now = env_.client.NowSeconds();
  webhooks::MatchCache<std::vector<ResourcePtr>> matching;
  for (const ViewPtr& view : views()) {
    for (const PolicyEntry& policy : view->catalog->policies()) {
      if (!policy.is_reported) continue;
      const Digests in_namespaces =
          view->catalog->DigestsByNamespace(policy, /*namespaced=*/true, now);
      const Digests in_cluster =
          view->catalog->DigestsByNamespace(policy, /*namespaced=*/false, now);
      for (const auto& [scope, digest] : in_namespaces) all[scope] += digest;
      const auto find_resources = [&] { return resources_->Matching(policy.resources); };
      for (const ResourcePtr& resource : matching.Get(policy.resources, find_resources)) {
        Digests& of_resource = digests[resource->name()];
        of_resource.try_emplace("", common);
        for (const auto& [scope, digest] : resource->namespaced ? in_namespaces : in_cluster)
          of_resource[scope] += digest;
        if (IsBookkeeping(*resource)) continue;
        if (IsScanned(policy, env_.tuning)) {
          wanted.try_emplace(resource->name(), resource);
        } else if (HasAdmissionOnlyChecks(policy, env_.tuning)) {
          admission_only_.insert(resource->name());
        }
      }
    }
  }
  for (const auto& reports : reports_) {
    for (const auto& [key, entry] : reports->entries()) {
      if (!entry.stored.has_owner) orphans_.Add(key.first + "/" + key.second);
      const ResourcePtr& resource = entry.stored.resource;
      if (resource == nullptr || !admission_only_.contains(resource->name())) continue;
      if (const ResourcePtr served = resources_->FindKind(resource->api_version(), resource->kind))
        wanted.try_emplace(served->name(), served);
    }
  }
  std::erase_if(watched_, [&](const auto& item) {
    const auto& [name, watched] = item;
    if (wanted.contains(name)) return *wanted[name] != *watched.resource;
    // The watch ends before its scans have finished, so RecheckUnwatched must check the remaining
    // reports.
    if (!watched.wanted.empty() || watched.scope) settled_.clear();
    return true;
  });
  for (const auto& [name, resource] : wanted) {
    Watched& watched = watched_[name];
    if (!watched.objects) Watch(resource, watched);
    for (const std::string& scope : ChangedScopes(watched.policies, digests[name]))
      StartPass(watched, scope);
    if (is_resync_due_ && !(watched.scope && watched.scope->empty())) StartPass(watched, "");
    watched.policies = std::move(digests[name]);
  }
  if (std::exchange(is_resync_due_, false)) settled_.clear();
  RecheckUnwatched(ChangedScopes(settled_, all));
  settled_ = std::move(all);
  is_settled_ = true;
  ResumePasses();
  queue_.Resume();
}

// Checks the reports of unwatched resources again, so that the results of a deleted policy
// disappear there too.
void ReportScanner::RecheckUnwatched(const std::set<std::string>& scopes) {
  for (const auto& reports : reports_) {
    for (const auto& [key, entry] : reports->entries()) {
      const Report& report = entry.stored;
      if (report.resource == nullptr || watched_.contains(report.resource->name())) continue;
      if (scopes.contains("") ||
          scopes.contains(IsNamespaces(*report.resource) ? report.name : key.first))
        queue_.Scan({report.resource, key.first, report.name}, key.second, 0);
    }
  }
}

void ReportScanner::CheckOrphan(const std::string& key, const controllers::WorkQueue::Done& done) {
  const std::size_t slash = key.find('/');
  const ObjectRef report{ReportResource(*resources_, env_.tuning, slash != 0), key.substr(0, slash),
                         key.substr(slash + 1)};
  if (report.resource == nullptr || env_.paused) return done({env_.paused.load()});
  jobs_.Run([report, writer = jobs_.LeaderWriter(Controller::kReports)](
                Environment&) { return DeleteIfOrphaned(writer, report); },
            [this, report, done](const base::Result<void>& checked) {
              const bool retries = !checked.ok() && IsTransient(checked.error());
              // The next full scan tries again.
              if (!checked.ok() && !retries)
                env_.Fail(Controller::kReports, report.Describe(), checked.error());
              done({retries});
            });
}

void ReportScanner::Watch(const ResourcePtr& resource, Watched& watched) {
  watched.resource = resource;
  watched.objects.emplace(
      env_.client.api(), env_.complaints,
      kube::WatchTarget{.path = resource->Path(), .page_size = 100, .limit = env_.watch_limit},
      [](const doc::Value& object, const Object*) {
        return Object{std::string(MetadataField(object, "uid")), ContentHash(object)};
      },
      [this, &watched, was_synced = false]() mutable {
        if (watched.objects->is_synced() && !std::exchange(was_synced, true))
          StartPass(watched, "");
      });
  watched.objects->Observe(
      [this, &watched](const auto& key, const Object* before, const Object* after) {
        if (after == nullptr)
          return queue_.Forget({watched.resource, key.first, key.second}, before->uid);
        if (!watched.objects->is_synced() ||
            (before != nullptr && before->uid == after->uid && before->content == after->content))
          return;
        queue_.Scan({watched.resource, key.first, key.second}, after->uid, kScanDelayMilliseconds);
      });
}

void ReportScanner::StartPass(Watched& watched, const std::string& scope) {
  if (!scope.empty() && !watched.resource->namespaced && !IsNamespaces(*watched.resource)) return;
  watched.wanted.insert(scope);
  QueueOf(watched).Hurry(watched.resource->name());
}

void ReportScanner::ResumePasses() {
  passes_.Resume();
  retries_.Resume();
}

// Lists the objects after the watch has begun, so that no change falls between the two.
void ReportScanner::ScanPage(bool is_retry, const std::string& name,
                             const controllers::WorkQueue::Done& done) {
  const auto found = watched_.find(name);
  if (found == watched_.end() || !found->second.objects->is_synced()) return done({});
  Watched& next = found->second;
  if (next.has_failed != is_retry) return done({});
  if (!next.scope) {
    if (next.wanted.empty()) return done({});
    next.scope = std::move(next.wanted.extract(next.wanted.begin()).value());
    if (next.scope->empty()) next.wanted.clear();
  }
  const ResourcePtr resource = next.resource;
  jobs_.Run([resource, scope = *next.scope, token = next.next_page, all = views()](
                Environment& env) { return ReadPage(env, all, resource, scope, token); },
            [this, done, resource, is_retry](const Page& page) {
              const auto watched = watched_.find(resource->name());
              if (watched == watched_.end() || watched->second.resource != resource ||
                  watched->second.has_failed != is_retry)
                return done({});
              for (const Scanned& one : page.scanned) Enqueue(watched->second, one, page.arena);
              watched->second.has_failed = page.failed;
              watched->second.next_page = page.failed ? "" : page.next;
              if (page.next.empty() && !page.failed) watched->second.scope.reset();
              if (watched->second.scope || !watched->second.wanted.empty())
                QueueOf(watched->second).Add(watched->first);
              done({page.failed && is_retry});
            });
}

ReportScanner::Page ReportScanner::ReadPage(Environment& env, const std::vector<ViewPtr>& views,
                                            const ResourcePtr& resource, const std::string& scope,
                                            const std::string& token) {
  const Writer unused{env.client};
  ReportSync sync(unused, views, env.tuning);
  sync.CountIn(env.kyverno_metrics);
  Page page{std::make_shared<base::Arena>(), token};
  const ListOptions options =
      resource->namespaced ? ListOptions{.ns = scope} : ListOptions{.name = scope};
  const auto listed = env.client.ListPage(*resource, options, page.next, *page.arena);
  page.failed = !listed.ok();
  if (page.failed) env.Fail(Controller::kReports, resource->name(), listed.error());
  for (const doc::Value& object : listed.value_or({})) {
    Scanned& one = page.scanned.emplace_back(Scanned{ObjectRef::Of(resource, object), object, {}});
    if (const auto findings = sync.Scan(*resource, object); findings.ok()) {
      base::Arena arena;
      std::vector<doc::Value> results;
      for (const Finding& finding : *findings) results.push_back(finding.ToValue(arena));
      one.digest = ResultsDigest(results);
    }
  }
  return page;
}

void ReportScanner::Enqueue(const Watched& watched, const Scanned& one,
                            const std::shared_ptr<base::Arena>& page) {
  const std::string uid(MetadataField(one.listed, "uid"));
  if (one.digest == DigestOf(one.object.ns, uid) && !queue_.IsWriting(uid)) return;
  // All pages of a list show the cluster as it was at the first page. So the listed object is used
  // only if the watch shows the same version.
  const auto seen = watched.objects->entries().find({one.object.ns, one.object.name});
  if (seen != watched.objects->entries().end() &&
      seen->second.version == MetadataField(one.listed, "resourceVersion"))
    return queue_.Scan(one.object, {page, one.listed});
  queue_.Scan(one.object, uid, 0);
}

}  // namespace portcullis::background
