#ifndef PORTCULLIS_BACKGROUND_REPORTS_REPORT_SCANNER_H_
#define PORTCULLIS_BACKGROUND_REPORTS_REPORT_SCANNER_H_

// Finds the reports that are out of date, on the leader. It keeps a hash of each object and of each
// report, and reads objects only to evaluate them. Thread of the loop only.

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "background/reports/native_policies.h"
#include "background/reports/report_queue.h"

namespace portcullis::background {

class ReportScanner final : private ReportQueue::Scanner {
 public:
  // Both are borrowed.
  ReportScanner(Environment& env, ReportQueue& queue);
  ~ReportScanner() override { queue_.SetScanner(nullptr); }

  // Policies or resources may have changed, or an exception may have expired.
  void Update();
  // Scans every resource again, unless a scan of all its objects is under way.
  void Resync();
  std::size_t queued() const { return passes_.size() + retries_.size() + (is_settled_ ? 0 : 1); }
  // The resources that cannot be scanned now, and what else keeps reports from being written.
  std::size_t problems() const;

 private:
  struct Object {
    std::string uid;
    std::uint64_t content = 0;
  };
  struct Report {
    std::uint64_t digest = 0;
    ResourcePtr resource;  // of its object; null: not served
    std::string name;
    ViolationCounts::Token violations;
    bool has_error = false;
    bool has_owner = true;
  };
  // A scope is a namespace, or "" for the whole cluster. These digests cover the policies of each.
  using Digests = std::map<std::string, std::uint64_t>;
  struct Watched {
    ResourcePtr resource;
    Digests policies;  // that it was last scanned with
    std::optional<kube::Informer<Object>> objects;
    std::optional<std::string> scope;  // of the pass that is under way
    std::string next_page;             // the same
    std::set<std::string> wanted;      // the scopes of further passes
    bool has_failed = false;           // the last page
  };
  struct Scanned {
    ObjectRef object;
    doc::Value listed;
    std::optional<std::uint64_t> digest;  // nullopt: the scan failed
  };
  struct Page {
    std::shared_ptr<base::Arena> arena;
    std::string next;  // the token of the next page
    std::vector<Scanned> scanned = {};
    bool failed = false;
  };

  bool is_settled() const override { return is_settled_; }
  std::vector<ViewPtr> views() const override;
  void OnPageTaken() override { ResumePasses(); }
  std::optional<std::uint64_t> DigestOf(const std::string& ns,
                                        const std::string& uid) const override;
  bool MayShowError(const std::string& ns, const std::string& uid) const override;
  void WatchReports();
  bool IsKnownToBeGone(const ObjectRef& object) const;
  void Watch(const ResourcePtr& resource, Watched& watched);
  void Settle();
  void RecheckUnwatched(const std::set<std::string>& scopes);
  void CheckOrphan(const std::string& key, const controllers::WorkQueue::Done& done);
  void StartPass(Watched& watched, const std::string& scope);
  controllers::WorkQueue& QueueOf(const Watched& watched) {
    return watched.has_failed ? retries_ : passes_;
  }
  void ResumePasses();
  void ScanPage(bool is_retry, const std::string& name, const controllers::WorkQueue::Done& done);
  // Blocks.
  static Page ReadPage(Environment& env, const std::vector<ViewPtr>& views,
                       const ResourcePtr& resource, const std::string& scope,
                       const std::string& token);
  void Enqueue(const Watched& watched, const Scanned& one,
               const std::shared_ptr<base::Arena>& page);

  Environment& env_;
  ReportQueue& queue_;
  NativePolicies native_;
  std::array<std::optional<kube::Informer<Report>>, 2> reports_;  // cluster-scoped, namespaced
  std::map<std::string, Watched> watched_;                        // by ApiResource::name
  // Resources with checks that are not scanned. They are watched once an object has a report, so
  // that a result goes when its object leaves the scope of the rule.
  std::set<std::string> admission_only_;
  std::shared_ptr<const ApiResources> resources_;
  std::uint64_t digest_ = 0;  // of all reported policies
  Digests settled_;           // the same by scope, as of the last Settle()
  bool is_resync_due_ = false;
  bool is_settled_ = false;
  std::uint64_t unsettled_since_ = 0;
  net::Timer settle_;
  Jobs jobs_;
  controllers::WorkQueue passes_;
  // The passes whose last page has failed. A list can take a minute to fail, and others must not
  // wait.
  controllers::WorkQueue retries_;
  // The reports without an owner, as "namespace/name". The garbage collector would leave them.
  controllers::WorkQueue orphans_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_REPORT_SCANNER_H_
