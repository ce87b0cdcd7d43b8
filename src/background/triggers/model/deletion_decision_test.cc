// Tests what happens to an object that its rule no longer generates: first the rows of the manual's
// table of deletions, and then each rule that changes when or whether the deletion happens.

#include "background/triggers/model/deletion_decision.h"

#include <gtest/gtest.h>

namespace portcullis::background {
namespace {

using Treated = Treatment::Step;

// Returns a ConfigMap of a synchronized classic rule that no longer matches after `event`.
UnwantedObject After(Situation::Event event) {
  return {{.upkeep = Situation::Upkeep::kSynchronized,
           .matches_every_request = true,
           .event = event,
           .result = Situation::Result::kNoMatch,
           .owner = Situation::Owner::kOwn}};
}
UnwantedObject OfDeletedTrigger() { return After(Situation::Event::kGone); }
UnwantedObject OfChangedTrigger() { return After(Situation::Event::kChanged); }
UnwantedObject AtResync() { return After(Situation::Event::kNone); }

UnwantedObject Claim(UnwantedObject object) {
  object.is_irreplaceable = true;
  return object;
}
UnwantedObject Binding(UnwantedObject object) {
  object.is_rbac = object.grants_access = true;
  return object;
}
UnwantedObject With(UnwantedObject object, bool UnwantedObject::* fact) {
  object.*fact = true;
  return object;
}
Treated StepOf(const UnwantedObject& object) { return DecideTreatment(object).step; }

TEST(DeletionDecisionTest, FollowsTheTableOfTheManual) {
  EXPECT_EQ(StepOf(OfDeletedTrigger()), Treated::kDelete);
  EXPECT_EQ(StepOf(Claim(OfDeletedTrigger())), Treated::kDelete);
  UnwantedObject of_creation_rule = OfDeletedTrigger();
  of_creation_rule.situation.matches_every_request = false;
  EXPECT_EQ(StepOf(of_creation_rule), Treated::kLeave);

  const UnwantedObject without_crd =
      With(OfDeletedTrigger(), &UnwantedObject::lost_trigger_definition);
  EXPECT_EQ(StepOf(without_crd), Treated::kSpare);
  EXPECT_EQ(StepOf(Binding(without_crd)), Treated::kDelete);

  EXPECT_EQ(StepOf(OfChangedTrigger()), Treated::kDelete);
  EXPECT_EQ(StepOf(Claim(OfChangedTrigger())), Treated::kKeep);
  EXPECT_EQ(StepOf(AtResync()), Treated::kDeleteAfterGrace);
  EXPECT_EQ(StepOf(Claim(AtResync())), Treated::kKeep);

  UnwantedObject looked_up = AtResync();
  looked_up.situation.result = Situation::Result::kOthersByLookup;
  EXPECT_EQ(StepOf(Binding(looked_up)), Treated::kLeave);

  UnwantedObject clone = AtResync();
  clone.situation.source = Situation::Source::kMissing;
  EXPECT_EQ(StepOf(clone), Treated::kDeleteAfterGrace);
  EXPECT_EQ(StepOf(Claim(clone)), Treated::kKeep);
}

TEST(DeletionDecisionTest, AccessEndsAtOnceIfOnlyTheTriggerCanHaveChanged) {
  const UnwantedObject object = With(AtResync(), &UnwantedObject::has_newer_trigger);
  EXPECT_EQ(StepOf(Binding(object)), Treated::kDelete);
  EXPECT_EQ(StepOf(object), Treated::kDeleteAfterGrace);
  EXPECT_EQ(StepOf(With(Binding(object), &UnwantedObject::has_newer_rule)),
            Treated::kDeleteAfterGrace);
  UnwantedObject predicted = Binding(object);
  predicted.situation.kyverno_compat = predicted.situation.saw_trigger_change = true;
  EXPECT_EQ(StepOf(predicted), Treated::kHold);
}

TEST(DeletionDecisionTest, AnEditOfTheRuleGivesAChangedTriggersObjectAGracePeriod) {
  const UnwantedObject object = With(OfChangedTrigger(), &UnwantedObject::has_edited_rule);
  EXPECT_EQ(StepOf(object), Treated::kDeleteAfterGrace);
  EXPECT_EQ(StepOf(Binding(object)), Treated::kDeleteAfterGrace);
  EXPECT_EQ(StepOf(With(Binding(object), &UnwantedObject::has_same_conditions)), Treated::kDelete);
}

TEST(DeletionDecisionTest, TheEndOfThePredictionDeletesNothing) {
  for (const UnwantedObject& object : {OfDeletedTrigger(), OfChangedTrigger(), AtResync()})
    EXPECT_EQ(StepOf(With(object, &UnwantedObject::is_from_prediction)), Treated::kHold);
}

TEST(DeletionDecisionTest, WithoutAGracePeriodADeletionIsDueAtOnce) {
  UnwantedObject object = AtResync();
  object.has_grace_period = false;
  EXPECT_EQ(StepOf(object), Treated::kDelete);
  object.situation.owner = Situation::Owner::kShared;
  EXPECT_EQ(StepOf(object), Treated::kHandOver);
}

TEST(DeletionDecisionTest, AUsersManifestProtectsNoAccess) {
  const UnwantedObject object = With(OfDeletedTrigger(), &UnwantedObject::has_users_content);
  EXPECT_EQ(StepOf(object), Treated::kLeaveToUser);
  EXPECT_EQ(StepOf(Binding(object)), Treated::kDelete);
}

TEST(DeletionDecisionTest, DataWaitsForEarlierTriggersAndAccessOnlyForJobs) {
  UnwantedObject object = OfDeletedTrigger();
  object.others.ended_check = HeirCheck::kJobs;
  EXPECT_EQ(DecideTreatment(object).wait, Wait::kOtherTriggers);
  EXPECT_EQ(DecideTreatment(object).check, HeirCheck::kEarlierTriggers);
  EXPECT_EQ(DecideTreatment(Binding(object)).wait, Wait::kNone);
  object.others.check_after_trigger = HeirCheck::kOtherRules;
  EXPECT_TRUE(DecideTreatment(object).is_offered);
  object.others.is_awaited = true;
  EXPECT_EQ(StepOf(Claim(object)), Treated::kKeep);
}

TEST(DeletionDecisionTest, DataPassesOnlyToAnHeirThatIsListed) {
  UnwantedObject object = OfDeletedTrigger();
  object.situation.owner = Situation::Owner::kShared;
  object.others.heir = {.uid = "heir"};
  EXPECT_EQ(DecideTreatment(object).wait, Wait::kNone);
  object.others.heir->may_be_unlisted = true;
  EXPECT_EQ(DecideTreatment(object).wait, Wait::kWatch);
  EXPECT_EQ(DecideTreatment(Binding(object)).wait, Wait::kNone);
}

TEST(DeletionDecisionTest, AnObjectThatCannotMoveStaysUnlessItGrantsAccess) {
  UnwantedObject object = OfDeletedTrigger();
  object.others.cannot_move = true;
  EXPECT_EQ(StepOf(object), Treated::kKeep);
  EXPECT_EQ(StepOf(Claim(object)), Treated::kKeep);
  EXPECT_EQ(StepOf(Binding(object)), Treated::kDelete);
}

TEST(DeletionDecisionTest, ACopyIsListedInsteadOfBeingDeleted) {
  UnwantedObject copy = OfDeletedTrigger();
  copy.situation.owner = Situation::Owner::kCopy;
  EXPECT_EQ(DecideTreatment(copy).listed_because, std::nullopt);
  copy.rule_can_generate_kind = true;
  EXPECT_EQ(StepOf(copy), Treated::kLeave);
  EXPECT_EQ(DecideTreatment(copy).listed_because, Reason::kIsCopy);
}

TEST(DeletionDecisionTest, AccessEndsOnceTheWatchHasShownTheDeletion) {
  const UnwantedObject binding = Binding(OfDeletedTrigger());
  EXPECT_EQ(DecideTreatment(binding).wait, Wait::kNone);
  EXPECT_EQ(DecideTreatment(With(binding, &UnwantedObject::is_ahead_of_watch)).wait, Wait::kWatch);
  const UnwantedObject revoked = Binding(OfChangedTrigger());
  EXPECT_EQ(DecideTreatment(With(revoked, &UnwantedObject::is_ahead_of_watch)).wait, Wait::kNone);
}

}  // namespace
}  // namespace portcullis::background
