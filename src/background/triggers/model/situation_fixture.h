#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SITUATION_FIXTURE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SITUATION_FIXTURE_H_

// Lets a test enumerate every Situation, which is the input from which Decide chooses to overwrite,
// delete or leave a generated object. Start with FirstSituation, and call Advance until it returns
// false. The fields turn like the digits of an odometer.

#include <string>
#include <type_traits>

#include "background/triggers/model/object_decision.h"

namespace portcullis::background {

// Moves a bool or enum to its next value. Returns false if it has wrapped around to the first.
template <typename T>
bool Step(T& field) {
  if constexpr (std::is_same_v<T, bool>) {
    return field = !field;
  } else {
    field = static_cast<T>(static_cast<int>(field) + 1);
    if (field == T::kCount) field = T();
    return field != T();
  }
}

inline Situation FirstSituation() { return {.owner = Situation::Owner()}; }

// Moves to the next combination of the fields that describe the rule, trigger and object. Returns
// false after the last combination.
inline bool Advance(Situation& s) {
  // This stops compiling when Situation gets a new field, so that the field is not forgotten.
  auto& [compat, form, upkeep, change, every, event, result, values, source, owner, history, keeps,
         reruns, trigger, seen_source, edit, doubtful] = s;
  return Step(form) || Step(upkeep) || Step(change) || Step(every) || Step(event) || Step(result) ||
         Step(values) || Step(source) || Step(owner) || Step(history);
}

// Moves to the next combination of the fields from which Decide predicts what Kyverno would do.
// Returns false after the last combination.
inline bool AdvanceEvidence(Situation& s) {
  return Step(s.keeps_edits) || Step(s.reruns_in_kyverno) || Step(s.saw_trigger_change) ||
         Step(s.saw_source) || Step(s.saw_rule_edit) || Step(s.is_unknown_to_kyverno);
}

// Returns `s` with the prediction of Kyverno turned on, and with each of the prediction's fields
// set to the value that permits an update or deletion.
inline Situation WithoutDoubt(Situation s) {
  s.kyverno_compat = s.reruns_in_kyverno = true;
  s.saw_trigger_change = s.saw_source = s.saw_rule_edit = true;
  s.keeps_edits = s.is_unknown_to_kyverno = false;
  return s;
}

// Returns whether the action takes the object away from its trigger.
inline bool Removes(Action action) {
  return action == Action::kDelete || action == Action::kDeleteAfterGrace ||
         action == Action::kHandOver;
}

// Returns the fields as numbers, in the order of their declaration, for a failure message.
inline std::string Shown(const Situation& s) {
  std::string out;
  const auto add = [&](auto... fields) {
    ((out += std::to_string(static_cast<int>(fields)) + " "), ...);
  };
  add(s.kyverno_compat, s.form, s.upkeep, s.rule_change, s.matches_every_request, s.event, s.result,
      s.values, s.source, s.owner, s.history, s.keeps_edits, s.reruns_in_kyverno,
      s.saw_trigger_change, s.saw_source, s.saw_rule_edit, s.is_unknown_to_kyverno);
  return out;
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SITUATION_FIXTURE_H_
