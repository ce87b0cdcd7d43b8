#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_GRACE_PERIODS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_GRACE_PERIODS_H_

// Times the downstreams that their rule no longer generates, for example because their source is
// missing. Thread of the loop only.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "background/environment.h"
#include "background/triggers/backlog.h"
#include "background/triggers/rule_run.h"

namespace portcullis::background {

class GracePeriods {
 public:
  // `due` runs when the rule should look at the trigger again, to delete a downstream.
  GracePeriods(Environment& env, std::function<void(const Owner&)> due);

  // For RuleTask::obsolete.
  std::map<std::string, bool> Of(const Owner& owner) const;
  // Starts and announces the periods that the outcome asks for. If it `is_complete`, it also ends
  // the owner's other periods.
  void Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome,
             bool is_complete);
  // Ends the periods of the owners for which `keep` is false.
  void Retain(const std::function<bool(const Owner&)>& keep);
  // Starts all periods again.
  void Restart();
  void List(Backlog& out) const;

 private:
  struct Period {
    ObjectRef object;
    std::string reason;
    std::uint64_t since = 0;
    std::string end = {};  // as a timestamp, for people
    bool is_told = false;  // `due_` has run
  };

  void Begin(Period& period);
  bool IsDue(const Period& period) const;
  void Check();

  Environment& env_;
  const std::function<void(const Owner&)> due_;
  std::map<Owner, std::map<std::string, Period>> periods_;  // by the UID of the downstream
  net::Timer timer_;
};

// When a grace period that starts now will end, as a timestamp.
std::string EndOfGracePeriod(const Environment& env);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_GRACE_PERIODS_H_
