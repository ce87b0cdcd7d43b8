#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_TIMELINE_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_TIMELINE_H_

// The past of a simulated cluster, read from the API server's log of writes: which objects existed
// when, and what the rules wanted then. All times are in milliseconds.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "judge/evidence.h"
#include "judge/rules.h"

namespace portcullis::simulation {

// What "a few seconds" means in a calm cluster.
inline constexpr std::uint64_t kFewSeconds = 3000;

// The answer to a question that can depend on what the controllers have had the time to see.
enum class Certainty : std::uint8_t { kNo, kPerhaps, kYes };

// What one rule gives for one trigger that it matches.
struct Wish {
  const Rule* rule = nullptr;
  Value trigger;
  Outcome outcome;

  // Returns whether the object's labels name this rule and this trigger.
  bool Holds(const Value& object) const;
  // Returns what is wanted under the object's name, or null. Only its holder wants a random name.
  const Wanted* Find(const Value& object) const;
  bool CouldName(const Value& object) const;
};

// A time in which no policy, trigger or looked-up object has changed.
struct Moment {
  std::uint64_t from = 0;
  std::uint64_t to = kForever;
  Objects objects;  // without policies and generated objects
  std::vector<const Rule*> rules;
  // It is filled by Timeline::WishesAt.
  mutable std::optional<std::vector<Wish>> wishes;

  // Returns the rule that the object's labels name, or null.
  const Rule* RuleOf(const Value& object) const;
  bool HasPolicyOf(const Value& object) const;
};

using Writes = std::vector<const Write*>;

bool IsNamedBy(const Value& object, const Rule& rule);
// Returns CREATE, UPDATE or DELETE, or "" for a write that starts no rule.
std::string_view OperationOf(const Write& write);

class Timeline {
 public:
  // Both are borrowed. The server must get no further writes.
  Timeline(ApiServer& server, const Evidence& evidence);

  const Evidence& evidence() const { return evidence_; }
  const std::vector<Write>& log() const { return server_.log(); }
  // Returns the objects at the end.
  const Objects& objects() const { return server_.objects(); }
  // Returns each version of each rule.
  const std::deque<Rule>& rules() const { return rules_; }
  const Moment& last() const { return moments_.back(); }
  // Returns the moments that overlap this time. There is at least one.
  std::span<const Moment> Between(std::uint64_t from, std::uint64_t to) const;
  // Returns the wishes of the rules with `synchronize`.
  const std::vector<Wish>& WishesAt(const Moment& moment) const;
  // Returns whether any of them wants the object for this trigger.
  bool IsWantedFor(const Value& trigger, const Value& object, const Moment& moment) const;

  // Returns the writes of the object with this UID, which are none for an unknown UID.
  const Writes& LifeOf(const std::string& uid) const;
  // Returns the writes of all objects that have had this key.
  const Writes& WritesOf(const std::string& key) const;
  const Write& CreationOf(const Value& object) const { return *LifeOf(UidOf(object)).front(); }
  // Returns the write that has removed the object, or null.
  const Write* EndOf(const Value& object) const;
  // Returns the writes that have led to this version of the object.
  std::span<const Write* const> WritesUpTo(const Value& object) const;
  // Returns the object as it was at that time, or null.
  Value At(const std::string& key, std::uint64_t time) const;
  // Returns the trigger in the object's labels as it was created, or null.
  Value TriggerOf(const Value& object) const;
  // Returns the write that has first made the trigger match, or null.
  const Write* RequestFor(const Rule& rule, const Value& trigger) const;
  // Returns whether the webhook has certainly recorded that request with its user.
  bool IsRequesterKnown(const Wish& wish) const;

  // Returns whether trouble of this kind, or of any kind, can have had an effect in this time.
  bool HasTrouble(std::uint64_t from, std::uint64_t to,
                  std::optional<Trouble::Kind> kind = std::nullopt) const;
  bool MayChangeLeader(std::uint64_t from, std::uint64_t to) const;
  // Returns whether the API server has forgotten its history of changes in this time.
  bool ForgetsHistory(std::uint64_t from, std::uint64_t to) const;

 private:
  ApiServer& server_;
  const Evidence& evidence_;
  std::deque<Rule> rules_;
  std::vector<Moment> moments_;
  std::map<std::string, Writes> writes_;  // by UID and by key
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_TIMELINE_H_
