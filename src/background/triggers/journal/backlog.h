#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_

// The backlog is what `portcullis triggers list` shows: triggers for which a rule waits or has
// failed, and generated objects that need a user's attention. The leader writes it to the journal
// (the Secrets in which the controllers store their state), and the command reads it there. No
// controller acts on it.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/cluster_client.h"
#include "background/policy_metrics.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The key of the backlog in the first Secret of the journal.
inline constexpr const char* kBacklogKey = "backlog";

class Backlog {
 public:
  // How many entries of each state are listed. The others are only counted.
  static constexpr std::size_t kMaxListed = 200;

  struct Item {
    BacklogState state = BacklogState::kPending;
    // The rule's ID, such as "ClusterPolicy//defaults/add-quota".
    std::string rule;
    // The trigger or the generated object, such as "Namespace shop".
    std::string object;
    std::string detail;
    Remedy remedy = {};
  };

  // Adds an entry for the rule with the ID `rule`. An `object` without a resource is shown as "a
  // deleted object".
  void Add(BacklogState state, const std::string& rule, const ObjectRef& object,
           std::string_view detail, const Remedy& remedy = {});
  void Add(const std::string& rule, const LeftObject& left) {
    Add(left.is_held ? BacklogState::kHeld : BacklogState::kUnclaimed, rule, left.ref, left.detail,
        left.remedy);
  }
  // Adds an entry for a failure of the rule as a whole.
  void AddFailureOfRule(const std::string& rule, std::string_view problem);

  const std::vector<Item>& items() const { return items_; }
  const BacklogCounts& totals() const { return totals_; }
  // Returns how many entries each policy has in each state, for the metrics. It covers only the
  // entries from Add, and not those from Parse.
  std::map<PolicyKey, BacklogCounts> CountsByPolicy() const;
  // Returns a status message for each policy that has failed triggers. It covers only the entries
  // from Add.
  std::map<PolicyKey, std::string> FailuresByPolicy() const;

  // Returns an empty string if there are no entries.
  std::string ToJson() const;
  static base::Result<Backlog> Parse(std::string_view text);
  // Returns the stored backlog, plus the admission requests that still wait in the journal for the
  // leader. `ns` and `name` identify the Service of Portcullis. It blocks on the API server.
  static base::Result<Backlog> Read(ClusterClient& client, const std::string& ns,
                                    const std::string& name);

 private:
  struct OfRule {
    BacklogCounts counts = {};
    std::string first_failure;
  };

  std::vector<Item> items_;
  std::size_t command_bytes_ = 0;
  BacklogCounts totals_ = {};
  std::map<std::string, OfRule> rules_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_BACKLOG_H_
