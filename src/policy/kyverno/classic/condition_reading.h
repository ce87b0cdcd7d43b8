#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITION_READING_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITION_READING_H_

// Decides how strictly each condition of a classic rule reads its key and value, so that no odd
// value gets a request past a check (docs/classic-policies.md, "No value escapes a check"). That is
// decided when the policy loads, and the engine, `convert` and `migrate check` all ask here.
//
//   const ConditionReader reader = ConditionReader::OfRule(rule).InLoop(loop);
//   const ConditionReading reading = reader.Read(condition);
//   if (reading.Holds(op, key, value, arena)) ...
//
// All functions are pure.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "model/policy.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/value_origins.h"

namespace portcullis::policy::kyverno::classic {

// The default reading is Kyverno's.
struct ConditionReading {
  enum class Side : std::uint8_t { kNone, kKey, kValue };

  pattern::Strictness strict;
  // True if the value is a ConfigMap's list without a default, so that null has no members.
  bool null_is_empty = false;
  // The side that comes from the request, if the other side is a constant duration or size. The
  // condition then also holds if that side is a text that cannot be compared.
  Side limited = Side::kNone;
  // The texts of that side that say "nothing", and so never break the limit.
  std::vector<std::string> empty_texts;

  bool has_plain_text() const { return strict.plain_key || strict.plain_value; }
  bool is_strict() const {
    return has_plain_text() || strict.unreadable_is_empty || limited != Side::kNone;
  }

  // Returns whether `key op value` holds. That means nothing if `arena.has_refused()` afterwards.
  bool Holds(pattern::Operator op, const doc::Value& key, const doc::Value& value,
             base::Arena& arena) const;
  // Returns what to change if `holds`, the result of Holds, is due to this reading. Otherwise it
  // returns "".
  std::string_view Advice(bool holds, pattern::Operator op, const doc::Value& key,
                          const doc::Value& value, base::Arena& arena) const;
};

class ConditionReader {
 public:
  // Says what a condition does to the request if it holds.
  enum class Effect : std::uint8_t {
    kSelects,  // the request is mutated, or an object is generated or deleted
    kAccuses,  // the request is checked or denied
    kExcuses,  // the request is exempt, or its attestation is accepted
  };

  // The default reader is for conditions that only select, and reads them as Kyverno does.
  ConditionReader() = default;
  // Returns the reader for the preconditions and the `deny` conditions of a rule.
  static ConditionReader OfRule(const model::Rule& rule);
  static ConditionReader OfException();

  // Returns the reader for the preconditions and conditions of a `foreach` entry.
  ConditionReader InLoop(const doc::Value& loop) const;
  // Returns the reader for the conditions that an attestation must meet.
  ConditionReader InAttestation() const { return {Effect::kExcuses, origins_}; }

  ConditionReading Read(const doc::Value& condition) const;

 private:
  ConditionReader(Effect effect, ValueOrigins origins)
      : effect_(effect), origins_(std::move(origins)) {}

  ConditionReading ReadMatch(pattern::Operator op, const doc::Value& condition) const;
  ConditionReading ReadOrder(pattern::Operator op, const doc::Value& condition) const;

  Effect effect_ = Effect::kSelects;
  ValueOrigins origins_;
};

// Returns each `{key, operator, value}` of a block with `any` and `all`, of a list of conditions,
// or of a list of such blocks.
std::vector<doc::Value> EachCondition(const doc::Value& conditions);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITION_READING_H_
