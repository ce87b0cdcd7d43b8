#ifndef PORTCULLIS_BACKGROUND_REPORTS_REPORT_SCANNER_H_
#define PORTCULLIS_BACKGROUND_REPORTS_REPORT_SCANNER_H_

// Finds the reports that are out of date, on the leader. It keeps a hash of each object and of each
// report, and reads objects only to evaluate them. A "pass" is a scan of the objects of one
// resource, page by page. Use it only on the event loop's thread.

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
  // Both arguments are borrowed.
  ReportScanner(Environment& env, ReportQueue& queue);
  ~ReportScanner() override { queue_.SetScanner(nullptr); }

  // Call this when policies or resources may have changed, or an exception may have expired.
  void Update();
  // Scans every resource again, unless a scan of all its objects is under way.
  void Resync();
  std::size_t queued() const { return passes_.size() + retries_.size() + (is_settled_ ? 0 : 1); }
  // Returns the number of resources that cannot be scanned now, plus other problems that keep
  // reports from being written.
  std::size_t problems() const;

 private:
  struct Object {
    std::string uid;
    std::uint64_t content = 0;
  };
  struct Report {
    std::uint64_t digest = 0;
    ResourcePtr resource;  // The resource of the report's object, or null if it is not served.
    std::string name;
    ViolationCounts::Token violations;
    bool has_error = false;
    bool has_owner = true;
  };
  // Maps each scope to a hash of its policies. A scope is a namespace, or "" for the whole cluster.
  using Digests = std::map<std::string, std::uint64_t>;
  struct Watched {
    ResourcePtr resource;
    Digests policies;  // the policies of the last scan
    std::optional<kube::Informer<Object>> objects;
    // The namespace that is being scanned, or "" for all. It is nullopt while no scan is running.
    std::optional<std::string> scope;
    std::string next_page;  // the continue token of that scan
    // The namespaces that are still to be scanned. "" stands for all.
    std::set<std::string> wanted;
    bool has_failed = false;  // reading the last page failed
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
  // Lists and evaluates one page of objects. It blocks, so call it from a job.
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
  // The resources that policies check only at admission. Such a resource is watched once one of its
  // objects has a report, so that a result is removed when the rule no longer matches the object.
  std::set<std::string> admission_only_;
  std::shared_ptr<const ApiResources> resources_;
  std::uint64_t digest_ = 0;  // a hash of all reported policies
  Digests settled_;           // the policies' hashes at the last Settle()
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
