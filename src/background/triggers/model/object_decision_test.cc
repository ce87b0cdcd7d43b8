// Tests the decision to overwrite, delete or leave a generated object. It checks safety invariants
// for every combination of inputs, and then the cases in the docs. A *hold* leaves a change to the
// user, because Kyverno would not have made it.

#include "background/triggers/model/object_decision.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "background/triggers/model/situation_fixture.h"

namespace portcullis::background {
namespace {

using Event = Situation::Event;
using Form = Situation::Form;
using History = Situation::History;
using Ownership = Situation::Owner;
using RuleChange = Situation::RuleChange;
using RuleResult = Situation::Result;
using Source = Situation::Source;
using Upkeep = Situation::Upkeep;
using Values = Situation::Values;

bool Holds(Action action) {
  return action == Action::kHoldUpdate || action == Action::kHoldDeletion;
}
bool HasPeriod(const Situation& s) {
  return s.history == History::kInGrace || s.history == History::kGraceOver;
}
bool IsWanted(const Situation& s) {
  return s.upkeep != Upkeep::kRemoved && s.event != Event::kGone &&
         s.result == RuleResult::kGenerates;
}

// The following functions check the invariants that hold with and without --kyverno-compat. Each
// returns the first broken invariant, or null.
const char* BrokenByDeletion(const Situation& s, Decision d) {
  if (s.upkeep != Upkeep::kSynchronized && s.upkeep != Upkeep::kRemoved)
    return "only a synchronized rule deletes";
  if (s.owner != Ownership::kOwn && s.owner != Ownership::kShared)
    return "only an original with the labels of its rule and a known trigger is deleted";
  if (IsWanted(s)) return "what the rule generates is not deleted";
  const bool is_now = d.action != Action::kDeleteAfterGrace;
  if (s.upkeep == Upkeep::kRemoved)
    return is_now && s.history != History::kGraceOver ? "a removed rule waits" : nullptr;
  if (s.owner == Ownership::kShared && d.action == Action::kDelete)
    return "what another trigger generates is not deleted";
  if (s.event != Event::kGone && s.result == RuleResult::kMissesObject &&
      s.source != Source::kMissing)
    return "an error deletes only clones without a source";
  if (!is_now || s.history == History::kGraceOver) return nullptr;
  if (s.event == Event::kNone || s.source == Source::kMissing)
    return "only a change of the trigger deletes at once";
  if (s.event == Event::kGone)
    return s.matches_every_request ? nullptr : "a rule that may miss the DELETE keeps its objects";
  if (s.history == History::kInGrace) return "an update does not cut a grace period short";
  if (s.result == RuleResult::kNoMatchByLookup || s.result == RuleResult::kNoMatchByNamespace ||
      s.rule_change == RuleChange::kEdited)
    return "a mismatch that may have another cause waits";
  return nullptr;
}

const char* BrokenByOverwrite(const Situation& s) {
  if (s.result != RuleResult::kGenerates) return "only a change of what the rule makes is written";
  if (s.values == Values::kKept && s.history != History::kEdited &&
      s.history != History::kReleased && s.history != History::kUpdateHeld)
    return "random values change only for a cause";
  if (!IsWanted(s)) return "a removed rule or trigger writes nothing";
  if (s.owner == Ownership::kForeign || s.owner == Ownership::kSource ||
      s.owner == Ownership::kAdoptable)
    return "foreign objects, sources and random values are not overwritten";
  if (s.owner == Ownership::kOtherTrigger && s.event != Event::kRequested)
    return "triggers do not fight over an object";
  if (s.upkeep == Upkeep::kNone && !(s.kyverno_compat && s.form == Form::kCel))
    return "a rule that does not synchronize overwrites nothing";
  return nullptr;
}

const char* Broken(const Situation& s, Decision d) {
  if (d.action == Action::kLeave) return nullptr;
  if (s.result == RuleResult::kUnknown) return "without a result nothing happens";
  if (d.reason == Reason::kNoEvidence) return "each action has a reason";
  const bool was_held = s.history == History::kUpdateHeld || s.IsHeld();
  if (Holds(d.action) && !s.kyverno_compat && !was_held) return "only the prediction begins a hold";
  if (Removes(d.action)) return BrokenByDeletion(s, d);
  return d.action == Action::kOverwrite ? BrokenByOverwrite(s) : nullptr;
}

bool Harms(Action action) { return Removes(action) || action == Action::kOverwrite; }
bool IsOwn(const Situation& s) { return s.owner <= Ownership::kCopy; }

// Checks rule 4 of docs/holds.md, and returns the broken invariant or null.
const char* BrokenByCompatDeletion(const Situation& s, Decision own, Decision d) {
  if (s.upkeep == Upkeep::kRemoved)
    return s.is_unknown_to_kyverno ? "a doubtful object outlives its rule" : nullptr;
  if (d != own) return "the flag adds no deletion, except with a removed cloneList rule";
  if (HasPeriod(s)) return nullptr;
  if (s.is_unknown_to_kyverno) return "a doubtful object is not deleted";
  if (s.event != Event::kGone && s.history == History::kDeletionHeld)
    return "only the deletion of its trigger ends the hold of a deletion";
  if (s.source == Source::kMissing && s.saw_source) return nullptr;
  if (s.event == Event::kNone)
    return s.form == Form::kCel && s.saw_rule_edit ? nullptr : "it has seen no cause";
  if (!s.saw_trigger_change) return "a change of the trigger counts only if it was seen";
  if (s.form != Form::kCel && s.event != Event::kGone && s.result != RuleResult::kNoMatch &&
      s.result != RuleResult::kNoMatchByTime)
    return "a classic rule deletes only if the trigger has stopped matching by its own change";
  return nullptr;
}

// Checks the rules of docs/holds.md. `own` is the decision without --kyverno-compat, and `sure` is
// the decision with that flag and complete evidence.
const char* BrokenInCompat(const Situation& s, Decision own, Decision sure, Decision d) {
  const bool is_edited = s.history == History::kEdited || s.history == History::kMetadataEdited;
  const bool is_random = s.values != Values::kRepeatable;
  if (Harms(d.action) && d.action != sure.action) return "a doubt adds no action";
  if (Removes(d.action)) return BrokenByCompatDeletion(s, own, d);
  if (d.action == Action::kOverwrite && s.history != History::kReleased) {
    if (s.history == History::kUpdateHeld) return "rule 2: nothing else ends a hold";
    if (is_random ? s.history == History::kEdited : is_edited && s.keeps_edits)
      return "rule 3: such an edit is held";
    if (s.form == Form::kCel && s.owner == Ownership::kOtherTrigger)
      return "a GeneratingPolicy leaves the object of another trigger";
  }
  if (own.action == Action::kOverwrite && d.action != own.action && IsOwn(s) && !is_random &&
      s.history != History::kUpdateHeld && !(is_edited && s.keeps_edits))
    return "rule 1: every other object follows its rule";
  if (Harms(own.action) && d.action != own.action && !Holds(d.action) &&
      d.action != Action::kYield && s.upkeep != Upkeep::kRemoved)
    return "what the flag prevents is listed";
  return nullptr;
}

TEST(ObjectDecision, InvariantsHoldInEverySituation) {
  Situation s = FirstSituation();
  std::size_t count = 0;
  unsigned actions = 0;
  unsigned reasons = 0;
  const auto note = [&](Decision d) {
    actions |= 1U << static_cast<unsigned>(d.action);
    reasons |= 1U << static_cast<unsigned>(d.reason);
    return d;
  };
  do {
    ++count;
    const Decision own = note(DecideWithoutHolds(s));
    const Decision kept = Decide(s);
    if (const char* broken = Broken(s, kept)) FAIL() << broken << ": " << Shown(s);
    if (s.IsHeld()                          ? Removes(kept.action)
        : s.history == History::kUpdateHeld ? kept.action == Action::kOverwrite
                                            : kept != own)
      FAIL() << "without the prediction, exactly the stored holds stay: " << Shown(s);
    const Decision sure = note(Decide(WithoutDoubt(s)));
    if (const char* broken = Broken(s, own)) FAIL() << broken << ": " << Shown(s);
    Situation compat = s;
    compat.kyverno_compat = true;
    // If neither decision deletes or overwrites, only the case with the least evidence is checked.
    const bool may_act = Harms(own.action) || Harms(sure.action);
    compat.keeps_edits = compat.is_unknown_to_kyverno = !may_act;
    do {
      const Decision d = note(Decide(compat));
      const char* broken = Broken(compat, d);
      if (broken == nullptr) broken = BrokenInCompat(compat, own, sure, d);
      if (broken != nullptr) FAIL() << broken << ": " << Shown(compat);
    } while (may_act && AdvanceEvidence(compat));
  } while (Advance(s));
  EXPECT_EQ(count, 4'147'200U);
  for (TargetSituation target :
       {TargetSituation{.is_of_cluster_policy = true}, TargetSituation{.is_unlisted = true},
        TargetSituation{.may_be_exempt = true}, TargetSituation{.matches_in_kyverno = false}}) {
    const bool is_foreign = target.is_of_cluster_policy;
    EXPECT_EQ(DecideTarget(target).action, is_foreign ? Action::kLeave : Action::kOverwrite);
    target.kyverno_compat = true;
    EXPECT_EQ(note(DecideTarget(target)).action, is_foreign ? Action::kLeave : Action::kHoldUpdate);
    target.is_released = true;
    EXPECT_EQ(DecideTarget(target).action, is_foreign ? Action::kLeave : Action::kOverwrite);
  }
  // Every action and reason must have occurred, so that no invariant holds only for lack of a case.
  EXPECT_EQ(actions, (2U << static_cast<unsigned>(Action::kHoldDeletion)) - 1);
  reasons |= 1U << static_cast<unsigned>(Reason::kOtherRole);  // it explains a step of an overwrite
  EXPECT_EQ(reasons, (1U << static_cast<unsigned>(Reason::kCount)) - 1);
}

TEST(ObjectDecision, EachReasonHasItsOwnWords) {
  std::set<std::string_view> texts;
  Reason reason = Reason();
  do {
    EXPECT_TRUE(texts.insert(Explain(reason)).second) << Explain(reason);
  } while (Step(reason));
}

// Checks the cases in the tables of docs/controllers.md and docs/holds.md.
TEST(ObjectDecision, DocumentedCases) {
  using enum Action;
  const auto expect = [](const char* name, Action own, Action compat, auto change) {
    Situation s{.upkeep = Upkeep::kSynchronized,
                .matches_every_request = true,
                .result = RuleResult::kGenerates,
                .owner = Ownership::kOwn,
                .saw_trigger_change = true,
                .saw_source = true,
                .saw_rule_edit = true};
    change(s);
    EXPECT_EQ(DecideWithoutHolds(s).action, own) << name;
    s.kyverno_compat = true;
    EXPECT_EQ(Decide(s).action, compat) << name << ", with the flag";
  };
  expect("an edit", kOverwrite, kOverwrite, [](Situation& s) { s.history = History::kEdited; });
  expect("an edit, and the rule has operations", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.history = History::kEdited;
    s.keeps_edits = true;
  });
  expect("that object is released", kOverwrite, kOverwrite, [](Situation& s) {
    s.history = History::kReleased;
    s.keeps_edits = true;
  });
  expect("new data", kOverwrite, kOverwrite,
         [](Situation& s) { s.rule_change = RuleChange::kEdited; });
  expect("another source", kOverwrite, kOverwrite, [](Situation& s) {
    s.rule_change = RuleChange::kEdited;
    s.source = Source::kOther;
  });
  expect("a stale clone at a cut-over", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.rule_change = RuleChange::kIntroduced;
    s.history = History::kUpdateHeld;
  });
  expect("a foreign object", kRefuse, kRefuse, [](Situation& s) { s.owner = Ownership::kForeign; });
  expect("an update, for a GeneratingPolicy without synchronize", kLeave, kOverwrite,
         [](Situation& s) {
           s.form = Form::kCel;
           s.upkeep = Upkeep::kNone;
           s.event = Event::kRequested;
         });
  expect("the trigger is deleted", kDelete, kDelete, [](Situation& s) { s.event = Event::kGone; });
  expect("by a generate rule, or under an exception", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kGone;
    s.saw_trigger_change = false;
  });
  expect("and the rule has operations", kLeave, kLeave, [](Situation& s) {
    s.event = Event::kGone;
    s.matches_every_request = false;
  });
  expect("and a grace period had begun for another cause", kLeave, kLeave, [](Situation& s) {
    s.event = Event::kGone;
    s.matches_every_request = false;
    s.history = History::kGraceOver;
  });
  expect("and another trigger generates it", kHandOver, kHandOver, [](Situation& s) {
    s.event = Event::kGone;
    s.owner = Ownership::kShared;
  });
  expect("the trigger stops matching", kDelete, kDelete, [](Situation& s) {
    s.event = Event::kRequested;
    s.result = RuleResult::kNoMatch;
  });
  expect("under an earlier leader, and the rule keeps its objects", kLeave, kLeave,
         [](Situation& s) {
           s.form = Form::kCel;
           s.result = RuleResult::kNoMatch;
           s.matches_every_request = false;
           s.history = History::kDeletionHeld;
         });
  expect("by a lookup", kDeleteAfterGrace, kHoldDeletion, [](Situation& s) {
    s.event = Event::kRequested;
    s.result = RuleResult::kNoMatchByLookup;
  });
  expect("its Namespace is relabelled", kDeleteAfterGrace, kHoldDeletion,
         [](Situation& s) { s.result = RuleResult::kNoMatchByNamespace; });
  for (const Form form : {Form::kOneObject, Form::kCel}) {
    expect("the rule is narrowed", kDeleteAfterGrace,
           form == Form::kCel ? kDeleteAfterGrace : kHoldDeletion, [form](Situation& s) {
             s.form = form;
             s.rule_change = RuleChange::kEdited;
             s.result = RuleResult::kNoMatch;
           });
  }
  expect("a write to /scale takes it out of the rule", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kRequested;
    s.result = RuleResult::kNoMatch;
    s.saw_trigger_change = false;
  });
  expect("a source changes, and the rule has operations", kOverwrite, kOverwrite, [](Situation& s) {
    s.history = History::kSourceEdited;
    s.keeps_edits = true;
  });
  expect("a password is edited", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.values = Values::kKept;
    s.history = History::kEdited;
  });
  expect("it gets an annotation", kRestoreMetadata, kLeave, [](Situation& s) {
    s.values = Values::kKept;
    s.history = History::kMetadataEdited;
  });
  expect("a renamed rule has taken it over", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kGone;
    s.is_unknown_to_kyverno = true;
  });
  expect("an element leaves a loop", kLeave, kLeave, [](Situation& s) {
    s.form = Form::kLoop;
    s.event = Event::kRequested;
    s.result = RuleResult::kOthers;
  });
  expect("the source is deleted", kDeleteAfterGrace, kDeleteAfterGrace, [](Situation& s) {
    s.result = RuleResult::kMissesObject;
    s.source = Source::kMissing;
  });
  expect("it leaves a cloneList", kDeleteAfterGrace, kHoldDeletion, [](Situation& s) {
    s.form = Form::kCloneList;
    s.result = RuleResult::kOthersByLookup;
    s.source = Source::kPresent;
  });
  expect("the rule is removed", kDeleteAfterGrace, kDeleteAfterGrace,
         [](Situation& s) { s.upkeep = Upkeep::kRemoved; });
  expect("a cloneList rule is removed", kLeave, kDeleteAfterGrace, [](Situation& s) {
    s.upkeep = Upkeep::kRemoved;
    s.form = Form::kCloneList;
    s.source = Source::kPresent;
  });
}

}  // namespace
}  // namespace portcullis::background
