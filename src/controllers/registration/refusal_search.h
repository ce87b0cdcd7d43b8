#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_

// Finds the parts of a webhook configuration that an API server refuses. The search relies only on
// whether dry runs succeed, never on the text of an error. The caller sends the dry runs:
//
//   while (search.is_running()) search.Answer(DryRunWithout(search.Next()));
//
// The search first omits all suspect parts and then adds them back, halving each group that is
// refused. A refused policy is tried again without its match conditions, and then with the webhooks
// that are stored for it. If the first or the last dry run is refused, the search blames no part.

#include <compare>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace portcullis::controllers {

// A part of a webhook configuration that can be omitted.
struct ConfigurationPart {
  enum class Type : std::uint8_t {
    kPolicy,  // a policy, named as by PartialPlanner::NameOf()
    // A policy's match condition, named by its expression. Our server evaluates the condition too.
    kCondition,
    // A webhook that serves no policy, such as the check of TTL labels. `name` is the webhook's
    // name.
    kCheck,
    kOwners,  // the owner references
  };
  Type type = Type::kPolicy;
  std::string name;

  auto operator<=>(const ConfigurationPart&) const = default;
};

struct Omission {
  enum class Form : std::uint8_t {
    kLeftOut,
    kAsStored,  // the policy keeps what the stored webhooks give it
    // The stored webhook is refused too, so any write would have to remove that webhook.
    kBlocking,
  };
  Form form = Form::kLeftOut;
  std::string reason;  // the API server's error message
};
using Omissions = std::map<ConfigurationPart, Omission>;

class RefusalSearch {
 public:
  using Parts = std::vector<ConfigurationPart>;
  struct Options {
    // Parts that are known to be refused. They stay omitted, unless they are also in `suspects`.
    Omissions known;
    // The parts to try, in groups. Each group is first tried as a whole. If two parts are refused
    // only together, the later one is blamed.
    std::vector<Parts> suspects;
    std::set<ConfigurationPart> stored;  // the parts that have a stored webhook
    std::function<std::set<std::string>(const std::string& policy)> conditions_of;
  };

  explicit RefusalSearch(Options options);

  bool is_running() const { return !trials_.empty(); }
  // Returns the parts that the next dry run must omit.
  Omissions Next() const;
  // Takes the result of the dry run for Next(): the reason why it was refused, or nullopt if it
  // succeeded.
  void Answer(const std::optional<std::string>& refusal);
  // Returns the parts that the configuration must omit, or nullopt if no omission helps. Call this
  // only after the search has ended.
  const std::optional<Omissions>& result() const { return accepted_; }

 private:
  struct Trial {
    enum class Step : std::uint8_t { kControl, kAsWanted, kWithoutConditions, kAsStored };
    Step step = Step::kControl;
    Parts parts;  // has exactly one part in the steps after kAsWanted
  };

  // Returns the policy's match conditions that are not omitted yet.
  Parts ConditionsOf(const ConfigurationPart& part) const;
  void OnRefused(const Trial& trial, const std::string& reason);

  Options options_;
  std::optional<Omissions> accepted_;  // The omissions of the last dry run that succeeded.
  std::deque<Trial> trials_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_
