// Tests each cell and each exemption of the table of deletions in docs/synchronize.md.

#include "background/triggers/model/deletion_table.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace portcullis::background {
namespace {

// Returns the fate of each sort of object under the same circumstances, as one row of the table.
// The columns are: a claim, a password, a custom resource, a RoleBinding, a cloned Secret, a plain
// Secret, a ConfigMap, a cloned ConfigMap and a cloned custom resource.
std::string RowFor(UnwantedObject object) {
  using enum ObjectType;
  constexpr std::pair<ObjectType, bool> kColumns[] = {
      {kStorage, false}, {kPassword, false}, {kCustomResource, false},
      {kRbac, false},    {kSecret, true},    {kSecret, false},
      {kOther, false},   {kOther, true},     {kCustomResource, true}};
  std::string out;
  for (const auto& [type, is_clone] : kColumns) {
    object.type = type;
    object.is_clone = is_clone;
    const Deletion deletion = DecideDeletion(object);
    EXPECT_FALSE(deletion.reason.empty());
    if (!out.empty()) out += ' ';
    out += deletion.when == Deletion::When::kNever    ? "never"
           : deletion.when == Deletion::When::kAtOnce ? "now"
                                                      : "grace";
  }
  return out;
}

constexpr const char* kNothingGoes = "never never never never never never never never never";

TEST(DeletionTable, DataAndCustomResourcesWaitForTheirTriggerToReturn) {
  for (const bool has_lookup_changed : {false, true}) {
    EXPECT_EQ(RowFor({.is_trigger_gone = true, .has_lookup_changed = has_lookup_changed}),
              "grace grace grace now now now now now grace");
  }
}

TEST(DeletionTable, EverythingGoesWithTheNamespaceOfItsTrigger) {
  EXPECT_EQ(RowFor({.is_trigger_gone = true, .is_trigger_gone_with_namespace = true}),
            "now now now now now now now now now");
}

TEST(DeletionTable, AnEditThatBreaksTheRuleEndsOnlyRbacObjects) {
  EXPECT_EQ(RowFor({.has_edit_broken_rule = true}),
            "never never never grace never never never never never");
}

TEST(DeletionTable, OnlyAccessGoesAtOnceIfTheRuleHasChangedToo) {
  EXPECT_EQ(RowFor({.is_trigger_gone = true, .rule = RuleChange::kEdited}),
            "grace grace grace now now grace grace grace grace");
}

TEST(DeletionTable, AChangeOfTheTriggerKeepsDataAndDelaysCustomResources) {
  EXPECT_EQ(RowFor({}), "never never grace now now now now now grace");
}

TEST(DeletionTable, AnEditOfTheRuleKeepsDataAndDelaysTheRest) {
  EXPECT_EQ(RowFor({.rule = RuleChange::kEdited}),
            "never never grace grace grace grace grace grace grace");
}

TEST(DeletionTable, ALookupEndsOnlyRbacObjectsAndClones) {
  for (const RuleChange rule : {RuleChange::kNone, RuleChange::kEdited}) {
    EXPECT_EQ(RowFor({.rule = rule, .has_lookup_changed = true}),
              "never never never grace grace never never grace grace");
  }
  EXPECT_EQ(
      DecideDeletion({.type = ObjectType::kStorage, .is_clone = true, .has_lookup_changed = true})
          .when,
      Deletion::When::kNever);
}

TEST(DeletionTable, ADeletedRuleLeavesItsDataAndClones) {
  EXPECT_EQ(RowFor({.rule = RuleChange::kDeleted}),
            "never never grace grace never grace grace never never");
  EXPECT_EQ(RowFor({.is_trigger_gone = true, .rule = RuleChange::kDeleted}),
            "never never grace now never grace grace never never");
  EXPECT_EQ(RowFor({.rule = RuleChange::kDeleted, .do_clones_go_with_rule = true}),
            "never never grace grace grace grace grace grace grace");
}

TEST(DeletionTable, CopiesSourcesAndOrphansStay) {
  for (const bool is_trigger_gone : {false, true}) {
    EXPECT_EQ(RowFor({.is_trigger_gone = is_trigger_gone, .is_copy = true}), kNothingGoes);
    EXPECT_EQ(RowFor({.is_trigger_gone = is_trigger_gone, .is_source = true}), kNothingGoes);
    EXPECT_EQ(RowFor({.is_trigger_gone = is_trigger_gone,
                      .rule = RuleChange::kOrphaned,
                      .do_clones_go_with_rule = true}),
              kNothingGoes);
  }
}

TEST(DeletionTable, AManifestKeepsAllButRbacObjects) {
  EXPECT_EQ(RowFor({.is_trigger_gone = true, .has_manifest = true}),
            "never never never now never never never never never");
}

TEST(DeletionTable, AKeptNamespaceOrADeletedCrdKeepsAllButAccess) {
  for (bool UnwantedObject::* exemption :
       {&UnwantedObject::is_in_kept_namespace, &UnwantedObject::is_trigger_gone_with_crd}) {
    UnwantedObject object{.is_trigger_gone = true};
    object.*exemption = true;
    EXPECT_EQ(RowFor(object), "never never never now now never never never never");
  }
}

TEST(DeletionTable, ARuleForCreationsKeepsStorageAndCustomResources) {
  EXPECT_EQ(RowFor({.is_trigger_gone = true, .is_of_create_rule = true}),
            "never grace never now now now now now never");
}

TEST(DeletionTable, TheGroupAndKindGiveTheType) {
  using enum ObjectType;
  for (const char* kind : {"PersistentVolumeClaim", "PersistentVolume", "Namespace"})
    EXPECT_EQ(TypeOfObject("", kind, false), kStorage) << kind;
  EXPECT_EQ(TypeOfObject("", "Secret", true), kPassword);
  EXPECT_EQ(TypeOfObject("", "Secret", false), kSecret);
  EXPECT_EQ(TypeOfObject("", "ConfigMap", true), kOther);
  EXPECT_EQ(TypeOfObject("networking.k8s.io", "NetworkPolicy", false), kOther);
  EXPECT_EQ(TypeOfObject("rbac.authorization.k8s.io", "ClusterRole", false), kRbac);
  for (const char* kind : {"Database", "Secret", "Namespace", "RoleBinding"})
    EXPECT_EQ(TypeOfObject("example.com", kind, true), kCustomResource) << kind;
}

}  // namespace
}  // namespace portcullis::background
