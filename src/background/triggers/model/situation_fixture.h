#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SITUATION_FIXTURE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SITUATION_FIXTURE_H_

// Goes through all values of Situation, for tests.

#include <string>
#include <type_traits>

#include "background/triggers/model/object_decision.h"

namespace portcullis::background {

// Moves a field to its next value. False: it has started again.
template <typename T>
// Moves a field to its next value. Returns false if it has wrapped around to the first.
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

// Moves to the next combination of the fields that matter with and without the prediction.
inline bool Advance(Situation& s) {
  // A new field of Situation fails to compile here.
  auto& [compat, form, upkeep, change, every, event, result, values, source, owner, history, keeps,
         reruns, trigger, seen_source, edit, doubtful] = s;
  return Step(form) || Step(upkeep) || Step(change) || Step(every) || Step(event) || Step(result) ||
         Step(values) || Step(source) || Step(owner) || Step(history);
}

// Moves to the next combination of the fields that are evidence for the prediction.
inline bool AdvanceEvidence(Situation& s) {
  return Step(s.keeps_edits) || Step(s.reruns_in_kyverno) || Step(s.saw_trigger_change) ||
         Step(s.saw_source) || Step(s.saw_rule_edit) || Step(s.is_unknown_to_kyverno);
}

// The situation with the prediction on, and with all the evidence that lets the controllers act.
inline Situation WithoutDoubt(Situation s) {
  s.kyverno_compat = s.reruns_in_kyverno = true;
  s.saw_trigger_change = s.saw_source = s.saw_rule_edit = true;
  s.keeps_edits = s.is_unknown_to_kyverno = false;
  return s;
}

inline bool Removes(Action action) {
  return action == Action::kDelete || action == Action::kDeleteAfterGrace ||
         action == Action::kHandOver;
}

// Its fields as numbers, in their order.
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
