#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_

// The entries of `portcullis triggers list`: triggers that wait or have failed, and generated
// objects that need a user's attention. They are only shown, and no controller acts on them.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/cluster_client.h"
#include "background/policy_metrics.h"

namespace portcullis::background {

// The key under which the Secret of the checkpoint also stores the backlog.
inline constexpr const char* kBacklogKey = "backlog";

// The shell commands with which a user can settle an entry. Each may be empty.
struct Remedy {
  std::string command = {};
  std::string keep_command = {};  // if `command` deletes the object, the one that keeps it instead

  // An indented line for each, with the one that keeps the object first.
  std::string Lines() const;
};

class Backlog {
 public:
  // How many entries of each state are listed. The others are only counted.
  static constexpr std::size_t kMaxListed = 200;

  struct Item {
    BacklogState state = BacklogState::kPending;
    std::string rule;    // RuleId
    std::string object;  // the trigger or the downstream: "Namespace shop"
    std::string detail;
    Remedy remedy = {};
  };

  // `rule` is a RuleId. An `object` without a resource is shown as "a deleted object".
  void Add(BacklogState state, const std::string& rule, const ObjectRef& object,
           std::string_view detail, const Remedy& remedy = {});

  const std::vector<Item>& items() const { return items_; }
  const BacklogCounts& totals() const { return totals_; }
  // For the metrics. The journal does not store these counts, so a parsed backlog has none.
  std::map<PolicyKey, BacklogCounts> CountsByPolicy() const;
  // A sentence for the status of each policy that has failed triggers. A parsed backlog has none.
  std::map<PolicyKey, std::string> FailuresByPolicy() const;

  // Empty if there is no backlog.
  std::string ToJson() const;
  static base::Result<Backlog> Parse(std::string_view text);
  // What the leader has stored, and the recorded requests that it has not taken yet. `ns` and
  // `name` are those of the Service. Blocks.
  static base::Result<Backlog> Read(ClusterClient& client, const std::string& ns,
                                    const std::string& name);

 private:
  struct OfRule {
    BacklogCounts counts = {};
    std::string first_failure;
  };

  std::vector<Item> items_;
  BacklogCounts totals_ = {};
  std::map<std::string, OfRule> rules_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_
