#include "background/triggers/object_decision.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>

namespace portcullis::background {
namespace {

using Event = Situation::Event;
using Form = Situation::Form;
using Heed = Situation::Heed;
using History = Situation::History;
using Ownership = Situation::Owner;
using Refresh = Situation::Refresh;
using RuleChange = Situation::RuleChange;
using RuleResult = Situation::Result;
using Source = Situation::Source;
using Upkeep = Situation::Upkeep;

// Moves a field to its next value. False: it has started again.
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

bool Advance(Situation& s) {
  // A new field of Situation fails to compile here. BrokenByDoubts goes through the last three.
  auto& [compat, form, upkeep, change, refresh, every, event, result, heed, source, owner, history,
         trigger, object, detached] = s;
  return Step(form) || Step(upkeep) || Step(change) || Step(refresh) || Step(every) ||
         Step(event) || Step(result) || Step(heed) || Step(source) || Step(owner) || Step(history);
}

std::string Shown(const Situation& s) {
  std::string out;
  const auto add = [&](auto... fields) {
    ((out += std::to_string(static_cast<int>(fields)) + " "), ...);
  };
  add(s.form, s.upkeep, s.rule_change, s.refresh, s.matches_every_request, s.event, s.result,
      s.heed, s.source, s.owner, s.history);
  return out;
}

bool Removes(Action action) {
  return action == Action::kDelete || action == Action::kDeleteAfterGrace ||
         action == Action::kHandOver;
}
bool Holds(Action action) {
  return action == Action::kHoldUpdate || action == Action::kHoldDeletion;
}
bool HasPeriod(const Situation& s) {
  return s.history == History::kInGrace || s.history == History::kGraceOver;
}
bool IsWanted(const Situation& s) {
  return s.upkeep != Upkeep::kRemoved && s.event != Event::kGone &&
         (s.result == RuleResult::kGenerates || s.result == RuleResult::kRedraws);
}

// The invariants of both modes. Returns the first that is broken.
const char* BrokenByDeletion(const Situation& s, Decision d) {
  if (s.form == Form::kTargets) return "a target is never deleted";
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
  if (s.form == Form::kTargets && s.owner != Ownership::kForeign) return nullptr;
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
  if (Holds(d.action) && !s.kyverno_compat) return "only --kyverno-compat holds";
  if (Removes(d.action)) return BrokenByDeletion(s, d);
  return d.action == Action::kOverwrite ? BrokenByOverwrite(s) : nullptr;
}

// What Kyverno leaves alone. `own` is the decision without the flag.
const char* BrokenInCompat(const Situation& s, Decision own, Decision d) {
  const bool is_classic = s.form != Form::kCel;
  if (d.action == Action::kOverwrite && s.history != History::kReleased) {
    if (s.heed == Heed::kNo && s.source != Source::kMissing)
      return "a rule that would not match in Kyverno overwrites nothing";
    if (!is_classic && (s.owner == Ownership::kOtherTrigger || s.owner == Ownership::kLostTrigger))
      return "a GeneratingPolicy overwrites only the objects of the same trigger";
    if (s.history == History::kBehind && s.form != Form::kTargets && s.heed != Heed::kRequest &&
        s.rule_change == RuleChange::kNone)
      return "a resync or restart ends no hold";
  }
  if (Removes(d.action) && s.upkeep != Upkeep::kRemoved) {
    if (d != own) return "the flag adds no deletion, except with a removed cloneList rule";
    if (HasPeriod(s)) return nullptr;
    if (s.source == Source::kMissing) return nullptr;
    if (s.event == Event::kGone)
      return s.heed == Heed::kNo ? "an object outlives a trigger that Kyverno ignores" : nullptr;
    if (is_classic && (s.event == Event::kNone || (s.result != RuleResult::kNoMatch &&
                                                   s.result != RuleResult::kNoMatchByTime)))
      return "a classic rule deletes only if the trigger has stopped matching by its own change";
  }
  const bool is_dropped = (Removes(own.action) || own.action == Action::kOverwrite) && d != own;
  if (is_dropped && !Holds(d.action) && d.action != Action::kYield && s.upkeep != Upkeep::kRemoved)
    return "what the flag prevents is listed";
  return nullptr;
}

bool Harms(Action action) { return Removes(action) || action == Action::kOverwrite; }

// `sure` is the decision without any doubt.
const char* BrokenByDoubt(const Situation& s, Decision sure, Decision d) {
  if (!Harms(d.action))
    return Harms(sure.action) && d.action == Action::kLeave && s.upkeep != Upkeep::kNone
               ? "what a doubt prevents is listed"
               : nullptr;
  if (d.action != sure.action) return "a doubt adds no action";
  if (s.history == History::kReleased && d.action == Action::kOverwrite) return nullptr;
  const bool is_classic = s.form != Form::kCel;
  const bool is_by_rule = s.rule_change != RuleChange::kNone;
  const bool is_requested = s.heed == Heed::kRequest && !s.may_miss_trigger;
  if (s.form == Form::kTargets && s.may_miss_object) return "an unlisted target is not mutated";
  if (s.form == Form::kTargets)
    return s.may_miss_trigger && !is_by_rule ? "an excluded user mutates no target" : nullptr;
  if (s.upkeep == Upkeep::kRemoved)
    return s.is_detached ? "a detached object outlives its rule" : nullptr;
  if (Removes(d.action)) {
    if (HasPeriod(s)) return nullptr;
    if (s.is_detached) return "a detached object is not deleted";
    if (s.source == Source::kMissing && (s.event != Event::kGone || !is_classic))
      return s.may_miss_object && is_classic ? "a source may have gone unnoticed" : nullptr;
    return s.may_miss_trigger && s.event != Event::kNone ? "a change may have been ignored"
                                                         : nullptr;
  }
  if (s.is_detached &&
      !(is_classic && (is_requested || (is_by_rule && s.refresh == Refresh::kAll))))
    return "only a run for its trigger overwrites a detached object";
  if (is_requested || is_by_rule || (s.source == Source::kMissing && HasPeriod(s))) return nullptr;
  const bool is_refreshed =
      s.refresh == Refresh::kAll ||
      (s.refresh == Refresh::kWithObjects && (!is_classic || s.source == Source::kNone));
  if (is_refreshed) return nullptr;
  if (s.may_miss_object && is_classic) return "an edit may have been ignored";
  return s.may_miss_trigger && s.history != History::kEdited && s.source != Source::kMissing
             ? "a change of the trigger may have been ignored"
             : nullptr;
}

const char* BrokenByDoubts(Situation s, Decision sure, unsigned& reasons) {
  // Where nothing would happen, all three at once must do.
  if (!Harms(sure.action)) s.may_miss_object = s.is_detached = true;
  while (Step(s.may_miss_trigger) || Step(s.may_miss_object) || Step(s.is_detached)) {
    const Decision d = Decide(s);
    reasons |= 1U << static_cast<unsigned>(d.reason);
    if (const char* broken = BrokenByDoubt(s, sure, d)) return broken;
  }
  return nullptr;
}

TEST(ObjectDecision, InvariantsHoldInEverySituation) {
  Situation s;
  s.owner = Ownership();
  std::size_t count = 0;
  unsigned actions = 0;
  unsigned reasons = 0;
  do {
    Situation compat = s;
    compat.kyverno_compat = true;
    const Decision own = Decide(s);
    const Decision limited = Decide(compat);
    const char* broken = Broken(s, own);
    if (broken == nullptr) broken = Broken(compat, limited);
    if (broken == nullptr) broken = BrokenInCompat(compat, own, limited);
    if (broken == nullptr) broken = BrokenByDoubts(compat, limited, reasons);
    if (broken != nullptr) FAIL() << broken << ": " << Shown(s);
    actions |= 1U << static_cast<unsigned>(limited.action);
    reasons |= 1U << static_cast<unsigned>(limited.reason);
    ++count;
  } while (Advance(s));
  EXPECT_EQ(count, 19'008'000U);
  // No invariant holds only because its outcome never occurs.
  EXPECT_EQ(actions, (2U << static_cast<unsigned>(Action::kHoldDeletion)) - 1);
  EXPECT_EQ(reasons, (1U << static_cast<unsigned>(Reason::kCount)) - 1);
}

TEST(ObjectDecision, EachReasonHasItsOwnWords) {
  std::set<std::string_view> texts;
  Reason reason = Reason();
  do {
    EXPECT_TRUE(texts.insert(Explain(reason)).second) << Explain(reason);
  } while (Step(reason));
}

// The tables of docs/controllers.md.
TEST(ObjectDecision, DocumentedCases) {
  using enum Action;
  const auto expect = [](const char* name, Action own, Action compat, auto change) {
    Situation s{.upkeep = Upkeep::kSynchronized,
                .refresh = Refresh::kWithObjects,
                .matches_every_request = true,
                .result = RuleResult::kGenerates,
                .heed = Heed::kWithoutRequest,
                .owner = Ownership::kOwn};
    change(s);
    EXPECT_EQ(Decide(s).action, own) << name;
    s.kyverno_compat = true;
    EXPECT_EQ(Decide(s).action, compat) << name << ", with the flag";
  };
  expect("an edit", kOverwrite, kOverwrite, [](Situation& s) { s.history = History::kEdited; });
  expect("an edit, and the rule has operations", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.history = History::kEdited;
    s.heed = Heed::kNo;
  });
  expect("that object is released", kOverwrite, kOverwrite, [](Situation& s) {
    s.history = History::kReleased;
    s.heed = Heed::kNo;
  });
  expect("new data", kOverwrite, kOverwrite,
         [](Situation& s) { s.rule_change = RuleChange::kEdited; });
  expect("another source", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.rule_change = RuleChange::kEdited;
    s.source = Source::kOther;
  });
  expect("a stale clone at a cut-over", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.rule_change = RuleChange::kIntroduced;
    s.source = Source::kPresent;
  });
  expect("a foreign object", kRefuse, kRefuse, [](Situation& s) { s.owner = Ownership::kForeign; });
  expect("an update, for a GeneratingPolicy without synchronize", kLeave, kOverwrite,
         [](Situation& s) {
           s.form = Form::kCel;
           s.upkeep = Upkeep::kNone;
           s.event = Event::kRequested;
           s.heed = Heed::kRequest;
         });
  expect("the trigger is deleted", kDelete, kDelete, [](Situation& s) { s.event = Event::kGone; });
  expect("by a generate rule, or under an exception", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kGone;
    s.heed = Heed::kNo;
  });
  expect("and the rule has operations", kLeave, kLeave, [](Situation& s) {
    s.event = Event::kGone;
    s.matches_every_request = false;
  });
  expect("and another trigger generates it", kHandOver, kHandOver, [](Situation& s) {
    s.event = Event::kGone;
    s.owner = Ownership::kShared;
  });
  expect("the trigger stops matching", kDelete, kDelete, [](Situation& s) {
    s.event = Event::kRequested;
    s.result = RuleResult::kNoMatch;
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
  expect("an excluded user may have deleted the trigger", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kGone;
    s.may_miss_trigger = true;
  });
  expect("or edited a clone", kOverwrite, kHoldUpdate, [](Situation& s) {
    s.history = History::kEdited;
    s.source = Source::kPresent;
    s.may_miss_object = true;
  });
  expect("or an object that Kyverno refreshes", kOverwrite, kOverwrite, [](Situation& s) {
    s.history = History::kEdited;
    s.may_miss_object = true;
  });
  expect("a renamed rule has taken it over", kDelete, kHoldDeletion, [](Situation& s) {
    s.event = Event::kGone;
    s.is_detached = true;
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
