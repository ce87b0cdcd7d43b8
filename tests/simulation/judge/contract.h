#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_CONTRACT_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_CONTRACT_H_

// What the contract of synchronized objects says about one object at one moment. Each reason is
// one of the contract's sentences, which ../README.md quotes. All times are in milliseconds.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "judge/timeline.h"

namespace portcullis::simulation {

// A new trigger of an old name that is this old leaves its predecessor's data to the operator.
inline constexpr std::uint64_t kOldNamesake = 30'000;
// What "a few seconds" means in a calm cluster.
inline constexpr std::uint64_t kFewSeconds = 3000;

// The columns of the contract's table. Access belongs to the last one, with some exceptions.
enum class Sort : std::uint8_t { kData, kCustomResource, kAccess, kOther };

struct Fate {
  // From the mildest to the hardest.
  enum class Kind : std::uint8_t { kStays, kGoesAfterGrace, kGoesAtOnce };
  Kind kind = Kind::kStays;
  std::string_view reason;
};

// Whether the controllers count an object that somebody else has labelled as theirs.
enum class Adoption : std::uint8_t { kNo, kPerhaps, kYes };

class Contract {
 public:
  // `past` is borrowed.
  explicit Contract(const Timeline& past) : past_(past) {}

  Sort SortOf(const Value& object) const;
  bool IsPrecious(const Value& object) const { return SortOf(object) <= Sort::kCustomResource; }
  // Returns the paths of a Secret's data for which a rule has ever drawn a random value.
  std::set<std::string> PasswordsOf(const Value& object) const;

  // Returns the fate of a labelled object. `time` lies in `moment`. Without `hears_others`, no wish
  // counts but that of the object's holder.
  Fate FateOf(const Value& object, const Moment& moment, std::uint64_t time,
              bool hears_others = true) const;
  // Returns why an object may still exist at rest although its fate is to go, or "".
  std::string_view WhyItMayStay(const Value& object) const;

  // Returns whether the wish counts for the object at all.
  bool MayKeep(const Wish& wish, const Value& object) const;
  // Returns whether the object is the data or custom resource of an earlier trigger of that name,
  // which this trigger must not inherit.
  bool IsOfPredecessor(const Value& object, const Value& trigger) const;
  // Returns whether such an object exists, so that the trigger must not get the access at `key`.
  bool IsBarred(const Value& trigger, const std::string& key, std::uint64_t time) const;
  Adoption AdoptionOf(const Value& object, std::uint64_t time) const;

 private:
  bool IsClone(const Value& object) const;
  // Returns whether the object agrees with its rule as that was a few seconds before `moment`. The
  // controllers may load an edit after they have seen a later change of the trigger.
  bool AgreesWithReplacedRule(const Value& object, const Wish& wish, const Moment& moment) const;
  // Unlike IsBarred, this also counts an object of the trigger's predecessor that no rule wants.
  bool HasPredecessorsObject(const Value& trigger, std::uint64_t time) const;
  std::string_view WhoKeeps(const Value& object, const Moment& moment, std::uint64_t time,
                            bool hears_others) const;
  // Returns the version of the object's rule that was the last one at `moment`, or null.
  const Rule* LastRuleOf(const Value& object, const Moment& moment) const;
  // Returns the wish of the object's holder, or null if that rule does not match that trigger.
  const Wish* HoldersWish(const Value& object, const Moment& moment) const;
  Fate FateByTable(const Value& object, const Moment& moment) const;
  // Returns whether the API server has forgotten a policy before the controllers could read this
  // deletion of it.
  bool IsLastVersionLost(const Write& deletion) const;

  const Timeline& past_;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_CONTRACT_H_
