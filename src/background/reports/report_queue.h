#ifndef PORTCULLIS_BACKGROUND_REPORTS_REPORT_QUEUE_H_
#define PORTCULLIS_BACKGROUND_REPORTS_REPORT_QUEUE_H_

// Queues the objects whose reports may be out of date, and updates those reports. Every replica
// writes the results of its own admission requests; the leader adds scans. Use it only on the event
// loop's thread.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "background/environment.h"
#include "background/reports/report_sync.h"

namespace portcullis::background {

class ReportQueue {
 public:
  // The queue's interface to the report scanner, which runs only on the leader.
  struct Scanner {
    virtual ~Scanner() = default;
    // False while policies are changing, so that a report is written once for all of them.
    virtual bool is_settled() const = 0;
    virtual std::vector<ViewPtr> views() const = 0;
    // Is called when has_listed() has become false, so that the next page can be read.
    virtual void OnPageTaken() = 0;
    // Returns the value of ReportSync::Hints::digest for the object with this UID.
    virtual std::optional<std::uint64_t> DigestOf(const std::string& ns,
                                                  const std::string& uid) const = 0;
    // False if the report of that object is known to have no error.
    virtual bool MayShowError(const std::string& ns, const std::string& uid) const = 0;
  };

  // An object as a list has returned it, which saves reading it again.
  struct Listed {
    std::shared_ptr<const base::Arena> page;
    doc::Value object;
  };

  explicit ReportQueue(Environment& env);

  // `scanner` is borrowed. It is null while this replica does not lead.
  void SetScanner(Scanner* scanner) {
    scanner_ = scanner;
    written_.clear();
    listed_.clear();
    Resume();
  }
  void Resume() { queue_.Resume(); }
  void Scan(const ObjectRef& object, const std::string& uid, std::uint64_t delay);
  // `listed` must be the object's current version. For a later change, the other overload is
  // called.
  void Scan(const ObjectRef& object, Listed listed);
  bool has_listed() const { return !listed_.empty(); }
  void Observe(const ObjectRef& object, Observation observation);
  // The object with this UID is gone, so the work that waits for it ends.
  void Forget(const ObjectRef& object, const std::string& uid);
  // Returns true if a watch event with this digest shows the queue's own last write of the report.
  // It returns true only once for each write.
  bool Expects(const std::string& uid, std::uint64_t digest);
  bool IsWriting(const std::string& uid) const { return written_.contains(uid); }
  bool has_observations() const { return findings_ != 0; }
  // Returns true if reports are waiting, and the latest writes have all failed.
  bool is_failing() const { return size() != 0 && failures_ >= kRoutineFailures; }
  std::size_t size() const { return queue_.size(); }

 private:
  static constexpr unsigned kRoutineFailures = 3;

  struct Item {
    ObjectRef object;
    std::string uid;  // as it was last seen
    std::vector<Observation> observations;
    unsigned attempts = 0;
  };
  struct Outcome {
    std::optional<base::Error> error;
    Subject object;
    std::vector<Finding> news;
    std::vector<Observation> unwritten;
    bool is_abandoned = false;  // the write has failed, but the report is no longer needed
  };

  Listed TakeListed(const std::string& key);
  static Outcome Write(const Item& item, const Listed& listed, ReportSync& sync,
                       ClusterClient& client, ReportSync::Hints hints);
  void Reconcile(const std::string& key, const controllers::WorkQueue::Done& done);
  // Handles the outcome of an attempt to update a report. Returns true if the attempt must be
  // repeated.
  bool Finish(const std::string& key, const Item& item, const Outcome& outcome);

  Environment& env_;
  Scanner* scanner_ = nullptr;
  std::map<std::string, Item> items_;             // by ObjectRef::Key
  std::map<std::string, Listed> listed_;          // by ObjectRef::Key
  std::size_t findings_ = 0;                      // the number of results in all observations
  std::map<std::string, std::uint64_t> written_;  // by UID, until the watch shows it
  unsigned failures_ = 0;                         // consecutive failed writes
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_REPORT_QUEUE_H_
