// In no situation does today's decision delete an object, or draw its random values again, where
// that of release 44ec7724 did not. The two describe a situation differently, so each of today's
// stands for all of the release's that can look the same to today's controllers.

#include <cstddef>
#include <cstdio>
#include <vector>

#include "background/triggers/model/situation_fixture.h"
#include "decision_44ec7724.h"

namespace portcullis::background {
namespace {

using Old = released::Situation;
using History = Situation::History;

std::vector<Old::History> OldHistories(const Situation& s) {
  using enum Old::History;
  if (s.history == History::kInGrace) return {kInGrace};
  if (s.history == History::kGraceOver) return {kGraceOver};
  if (s.history == History::kReleased) return {kReleased};
  if (s.history == History::kDeletionHeld) return {kHeld, kHeldWithoutSource, kUnseen};
  const bool is_edited = s.history != History::kInSync && s.history != History::kUpdateHeld;
  std::vector out = {is_edited ? kEdited : kInStep};
  if (s.kyverno_compat && !is_edited) out.push_back(kBehind);
  if (s.kyverno_compat && !s.saw_source) out.push_back(kUntracked);
  return out;
}

// The fields that both have.
Old Common(const Situation& s) {
  const auto result = static_cast<int>(s.result);
  Old out{.kyverno_compat = s.kyverno_compat,
          .form = static_cast<Old::Form>(s.form),
          .upkeep = static_cast<Old::Upkeep>(s.upkeep),
          .rule_change = static_cast<Old::RuleChange>(s.rule_change),
          .matches_every_request = s.matches_every_request,
          .event = static_cast<Old::Event>(s.event),
          // The release had kRedraws after kGenerates.
          .result = static_cast<Old::Result>(result > 1 ? result + 1 : result),
          .source = static_cast<Old::Source>(s.source),
          .owner = static_cast<Old::Owner>(s.owner),
          .is_detached = s.is_unknown_to_kyverno};
  // It kept random values unless something was requested or edited.
  if (s.result == Situation::Result::kGenerates && s.values == Situation::Values::kKept &&
      s.history != History::kEdited && s.history != History::kReleased)
    out.result = Old::Result::kRedraws;
  return out;
}

// Whether the evidence of `s` allows the fields that only the release had.
bool Fits(const Situation& s, const Old& old) {
  const bool is_cel = s.form == Situation::Form::kCel;
  const bool is_refreshed =
      old.refresh == Old::Refresh::kAll ||
      (old.refresh == Old::Refresh::kWithObjects && (is_cel || old.source == Old::Source::kNone));
  if (s.saw_trigger_change && (old.may_miss_trigger || old.heed != Old::Heed::kRequest))
    return false;
  if (s.saw_source && old.may_miss_object && s.source == Situation::Source::kMissing) return false;
  return !s.reruns_in_kyverno || (is_refreshed && old.heed != Old::Heed::kNo &&
                                  !(old.may_miss_trigger && old.heed == Old::Heed::kRequest));
}

// `compared` counts the release's situations.
bool ReleaseDidTheSame(const Situation& s, Action action, std::size_t& compared) {
  Old old = Common(s);
  for (const Old::History history : OldHistories(s)) {
    old.history = history;
    do {
      if (!Fits(s, old)) continue;
      ++compared;
      const released::Action before = released::Decider(old).Run().action;
      const bool is_now = before == released::Action::kDelete;
      const bool is_same = action == Action::kOverwrite ? before == released::Action::kOverwrite
                           : action == Action::kDeleteAfterGrace
                               ? is_now || before == released::Action::kDeleteAfterGrace ||
                                     before == released::Action::kHandOver
                           : action == Action::kHandOver ? before == released::Action::kHandOver
                                                         : is_now;
      if (!is_same) return false;
      // Without the flag, the release ignored these fields. For a deletion it ignored `refresh`.
    } while (s.kyverno_compat &&
             (Step(old.heed) || Step(old.may_miss_trigger) || Step(old.may_miss_object) ||
              (action == Action::kOverwrite && Step(old.refresh))));
  }
  return true;
}

bool IsIrreversible(const Situation& s, Action action) {
  return Removes(action) ||
         (action == Action::kOverwrite && s.values != Situation::Values::kRepeatable);
}

// The controllers describe no such situation.
bool IsImpossible(const Situation& s) {
  const bool is_wanted = s.result == Situation::Result::kGenerates &&
                         s.event != Situation::Event::kGone &&
                         s.upkeep != Situation::Upkeep::kRemoved;
  const bool is_hold = s.history == History::kUpdateHeld || s.history == History::kDeletionHeld;
  // Random values matter only for an object that is wanted, and its source only for another.
  return (is_hold && !s.kyverno_compat) ||
         (is_wanted
              ? s.source != Situation::Source::kNone
              : s.values != Situation::Values::kRepeatable || s.reruns_in_kyverno || s.keeps_edits);
}

int Compare() {
  std::size_t failed = 0;
  const auto check = [&](const Situation& one, std::size_t& compared) {
    if (IsImpossible(one)) return;
    const Action action = Decide(one).action;
    constexpr std::size_t kMostShown = 20;
    if (IsIrreversible(one, action) && !ReleaseDidTheSame(one, action, compared) &&
        ++failed <= kMostShown)
      std::printf("FAIL the release did less in situation %s\n", Shown(one).c_str());
  };
  std::size_t without_flag = 0;
  std::size_t with_flag = 0;
  Situation s = FirstSituation();
  do {
    check(s, without_flag);
    Situation compat = s;
    compat.kyverno_compat = true;
    // object_decision_test.cc shows that a doubt adds no action.
    if (IsImpossible(compat) || !IsIrreversible(s, Decide(WithoutDoubt(s)).action)) continue;
    do {
      check(compat, with_flag);
    } while (AdvanceEvidence(compat));
  } while (Advance(s));
  std::printf("compared %zu situations without --kyverno-compat and %zu with it, %zu failed\n",
              without_flag, with_flag, failed);
  // Filters that leave out nearly everything must not pass.
  return failed == 0 && without_flag > 10'000 && with_flag > 100'000 ? 0 : 1;
}

}  // namespace
}  // namespace portcullis::background

int main() { return portcullis::background::Compare(); }
