// The work queue of objects whose PolicyReport may be out of date. An object is queued by a scan,
// or with an "observation": the results of an admission request or of a rule that it triggered.

#include "background/reports/report_queue.h"

#include <utility>

#include "background/cluster/objects.h"
#include "background/reports/events.h"

namespace portcullis::background {
namespace {

// Returns true if a report was refused because its object's namespace is gone, or is being deleted.
bool IsGoingWithNamespace(ClusterClient& client, const ObjectRef& object,
                          const base::Error& error) {
  if (IsTransient(error) || object.ns.empty()) return false;
  base::Arena arena;
  const base::Result<doc::Value> ns = client.Get("/api/v1/namespaces/" + object.ns, arena);
  return ns.ok() && (ns->is_null() || IsTerminating(*ns));
}

}  // namespace

ReportQueue::ReportQueue(Environment& env)
    : env_(env),
      jobs_(env),
      queue_(
          env.loop(), 3,
          [this] {
            return env_.view != nullptr && !env_.paused &&
                   (scanner_ == nullptr || scanner_->is_settled());
          },
          std::bind_front(&ReportQueue::Reconcile, this)) {}

void ReportQueue::Scan(const ObjectRef& object, const std::string& uid, std::uint64_t delay) {
  const std::string key = object.Key();
  Item& item = items_[key];
  item.object = object;
  item.uid = uid;
  TakeListed(key);
  queue_.Add(key, delay);
}

void ReportQueue::Scan(const ObjectRef& object, Listed listed) {
  const std::string key = object.Key();
  // The listed copy is not kept for an object that is already queued. That object may wait for a
  // delay or a retry, and would hold up the next page.
  const bool is_queued = items_.contains(key);
  Scan(object, std::string(MetadataField(listed.object, "uid")), 0);
  if (!is_queued) listed_[key] = std::move(listed);
}

ReportQueue::Listed ReportQueue::TakeListed(const std::string& key) {
  auto found = listed_.extract(key);
  if (found.empty()) return {};
  if (listed_.empty()) scanner_->OnPageTaken();
  return std::move(found.mapped());
}

bool ReportQueue::Expects(const std::string& uid, std::uint64_t digest) {
  const auto written = written_.extract(uid);
  return !written.empty() && written.mapped() == digest;
}

void ReportQueue::Observe(const ObjectRef& object, Observation observation) {
  constexpr std::size_t kMaxFindings = 10'000;
  constexpr std::uint64_t kUntilStored = 250;
  if (!env_.enabled.reports || !object.is_valid() || !object.resource->is_stored ||
      IsBookkeeping(*object.resource))
    return;
  std::erase_if(observation.findings, [&](const Finding& one) {
    return one.policy->Scans(one.type) || !IsReported(*one.policy, one.type, env_.tuning);
  });
  if (observation.findings.empty()) return;
  // After each run, a rule sends a result that only replaces an earlier error in the report. These
  // corrections must leave room in the queue for real results.
  if (observation.only_corrects && (scanner_ == nullptr || findings_ >= kMaxFindings / 2 ||
                                    !scanner_->MayShowError(object.ns, observation.uid)))
    return;
  if (findings_ >= kMaxFindings) {
    ++env_.counters(Controller::kReports).dropped;
    return;
  }
  observation.Detach();
  findings_ += observation.results.size();
  Item& item = items_[object.Key()];
  if (item.object.resource == nullptr) item.object = object;
  item.observations.push_back(std::move(observation));
  queue_.Add(object.Key(), kUntilStored);
}

void ReportQueue::Forget(const ObjectRef& object, const std::string& uid) {
  const std::string key = object.Key();
  const auto item = items_.find(key);
  if (item == items_.end()) return;
  TakeListed(key);
  // Observations with another UID are kept. They may be about a new object of that name, which the
  // watch has not shown yet.
  std::vector<Observation>& observations = item->second.observations;
  for (const Observation& one : observations) {
    if (one.uid == uid) findings_ -= one.results.size();
  }
  std::erase_if(observations, [&](const Observation& one) { return one.uid == uid; });
  if (observations.empty() && queue_.Remove(key)) items_.erase(item);
}

ReportQueue::Outcome ReportQueue::Write(const Item& item, const Listed& listed, ReportSync& sync,
                                        ClusterClient& client, ReportSync::Hints hints) {
  constexpr std::int64_t kLongestAdmissionSeconds = 10;
  base::Arena arena;
  const base::Result<doc::Value> object = listed.page != nullptr && item.observations.empty()
                                              ? listed.object
                                              : client.Get(item.object.Path(), arena);
  // kNotFound means that the object's CRD has been deleted.
  if (!object.ok() && object.error().code == base::ErrorCode::kNotFound) return {};
  if (!object.ok()) return {object.error(), {}, {}, item.observations};
  Outcome out;
  std::vector<Observation> confirmed;
  for (const Observation& one : item.observations) {
    if (one.IsAbout(*object)) {
      confirmed.push_back(one);
    } else if (client.NowSeconds() - one.time < kLongestAdmissionSeconds &&
               (object->is_null() || CreationOf(*object).version == one.replaces_version)) {
      out.unwritten.push_back(one);
    }
  }
  // The garbage collector deletes a report with its object.
  if (object->is_null() || IsTerminating(*object) || (hints.only_observations && confirmed.empty()))
    return out;
  out.object = Subject::Of(*object);
  if (out.object.uid != item.uid) hints.digest.reset();
  base::Result<std::vector<Finding>> news =
      sync.Sync(*item.object.resource, *object, confirmed, hints);
  if (!news.ok() && IsGoingWithNamespace(client, item.object, news.error()))
    return {{}, out.object, {}, {}, /*is_abandoned=*/true};
  if (!news.ok()) return {news.error(), out.object, {}, item.observations};
  out.news = std::move(*news);
  return out;
}

void ReportQueue::Reconcile(const std::string& key, const controllers::WorkQueue::Done& done) {
  const Item item = std::move(items_.extract(key).mapped());
  if (scanner_ == nullptr && item.observations.empty()) return done({});
  ReportSync::Hints hints{scanner_ != nullptr && item.attempts == 0 && !written_.contains(item.uid)
                              ? scanner_->DigestOf(item.object.ns, item.uid)
                              : std::nullopt,
                          scanner_ == nullptr};
  if (scanner_ != nullptr) {
    hints.will_write = jobs_.OnLoop(
        [this](const std::string& uid, std::uint64_t digest) { written_[uid] = digest; });
  }
  Writer writer = jobs_.LeaderWriter(Controller::kReports);
  if (scanner_ == nullptr) writer.may_write = [&env = env_] { return !env.paused; };
  const std::vector<ViewPtr> views =
      scanner_ != nullptr ? scanner_->views() : std::vector{env_.view};
  jobs_.Run(
      [hints, writer, item, listed = TakeListed(key), views](Environment& env) {
        ReportSync sync(writer, views, env.tuning);
        // A listed object was counted with its page.
        if (listed.page == nullptr && !hints.only_observations) sync.CountIn(env.kyverno_metrics);
        return Write(item, listed, sync, env.client, hints);
      },
      [this, key, done, item, views](const Outcome& outcome) {
        env_.events->RecordFindings("kyverno-scan", *views.front()->catalog, outcome.object,
                                    outcome.news, /*is_blocked=*/false);
        done({Finish(key, item, outcome)});
      });
}

bool ReportQueue::Finish(const std::string& key, const Item& item, const Outcome& outcome) {
  constexpr unsigned kLoggedAttempt = 2;  // conflicts are routine
  for (const Observation& one : item.observations) findings_ -= one.results.size();
  failures_ = outcome.error ? failures_ + 1 : 0;
  if (outcome.error || outcome.is_abandoned) written_.erase(outcome.object.uid);
  if (outcome.error) {
    if (item.attempts == kLoggedAttempt)
      env_.Fail(Controller::kReports, item.object.Describe(), *outcome.error);
    if (!IsTransient(*outcome.error) && item.attempts >= kLoggedAttempt) {
      ++env_.counters(Controller::kReports).dropped;
      return false;
    }
  } else if (outcome.unwritten.empty()) {
    return false;
  }
  Item& again = items_[key];
  TakeListed(key);
  again.object = item.object;
  again.attempts = outcome.error ? item.attempts + 1 : 0;
  again.observations.insert(again.observations.begin(), outcome.unwritten.begin(),
                            outcome.unwritten.end());
  for (const Observation& one : outcome.unwritten) findings_ += one.results.size();
  return true;
}

}  // namespace portcullis::background
