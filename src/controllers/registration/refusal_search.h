#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_

// Finds the parts of a webhook configuration that an API server refuses. It goes by whether dry
// runs succeed, never by the text of an error. The caller sends them:
//
//   while (search.is_running()) search.Answer(DryRunWithout(search.Next()));
//
// The search starts without any suspect and adds them back, halving each group that is refused. A
// refused policy is tried again without its match conditions, and then with the webhooks that are
// stored for it. If the first or the last dry run is refused, the search blames nothing.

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

// What a configuration can do without.
struct ConfigurationPart {
  enum class Type : std::uint8_t {
    kPolicy,     // `name` is that of PartialPlanner
    kCondition,  // a policy's match condition, which the server evaluates too; by its expression
    kCheck,      // a webhook of no policy, such as the check of TTL labels; by its name
    kOwners,     // the owner references
  };
  Type type = Type::kPolicy;
  std::string name;

  auto operator<=>(const ConfigurationPart&) const = default;
};

struct Omission {
  enum class Form : std::uint8_t {
    kLeftOut,
    kAsStored,  // the policy keeps what the stored webhooks give it
    kBlocking,  // its stored webhook is refused too, so any write would have to remove that
  };
  Form form = Form::kLeftOut;
  std::string reason;  // from the API server
};
using Omissions = std::map<ConfigurationPart, Omission>;

class RefusalSearch {
 public:
  using Parts = std::vector<ConfigurationPart>;
  struct Options {
    Omissions known;  // these stay omitted, unless they are suspects
    // Groups that are each tried as a whole first. If two parts are refused only together, the
    // later one is blamed.
    std::vector<Parts> suspects;
    std::set<ConfigurationPart> stored;  // the parts that have a stored webhook
    std::function<std::set<std::string>(const std::string& policy)> conditions_of;
  };

  explicit RefusalSearch(Options options);

  bool is_running() const { return !trials_.empty(); }
  // What the next dry run must omit.
  Omissions Next() const;
  // The response to that dry run: why it was refused, or nullopt.
  void Answer(const std::optional<std::string>& refusal);
  // Once it has ended: what the configuration must omit. Nullopt: no omission helps.
  const std::optional<Omissions>& result() const { return accepted_; }

 private:
  struct Trial {
    enum class Step : std::uint8_t { kControl, kAsWanted, kWithoutConditions, kAsStored };
    Step step = Step::kControl;
    Parts parts;  // one, after kAsWanted
  };

  // The policy's match conditions that are not omitted yet.
  Parts ConditionsOf(const ConfigurationPart& part) const;
  void OnRefused(const Trial& trial, const std::string& reason);

  Options options_;
  std::optional<Omissions> accepted_;  // by the last dry run that succeeded
  std::deque<Trial> trials_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REFUSAL_SEARCH_H_
