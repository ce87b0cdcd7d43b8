// Tests which problems a baseline (the committed file of accepted problems) accepts when objects
// change or move, and how entries of older file formats are matched, read and written.

#include "baseline/comparison.h"

#include <gtest/gtest.h>
#include <set>
#include <string>
#include <vector>

#include "baseline/file.h"
#include "baseline/legacy/old_formats.h"
#include "baseline/namesakes.h"

namespace portcullis::baseline {
namespace {

// A fake Coverage. `gone` lists the files that no longer define their object, and `outside` lists
// those that the run has not read.
struct KnownCoverage : Coverage {
  bool IsGone(const Identity& entry) override { return gone.contains(entry.source); }
  bool Covers(const Identity& entry) override { return !outside.contains(entry.source); }
  bool IsDefinedOutsideInputs(const Identity&) override { return !outside.empty(); }

  std::set<std::string> gone;
  std::set<std::string> outside;
};

// Returns the identity of a sample problem in the file `source`.
Identity In(const std::string& source, Section section = Section::kFindings) {
  return {section, "check", "part", "Pod/shop/web", "spec.hostPID", "digest", "", source};
}

Identity WithDigest(Identity id, const std::string& digest) {
  id.digest = digest;
  return id;
}

// A baseline with entries of several versions.
struct MixedBaseline {
  MixedBaseline(const File& file, Coverage& coverage)
      : current(OldFormats::CurrentPartOf(file, {"", "apply"}, coverage)),
        old(file, {"", "apply"}, coverage) {}
  Match Observe(const Observation& observed, const OldIdentities& identities = {}) {
    return old.Observe(current, observed, [&identities](Hiding) { return identities; });
  }

  Comparison current;
  OldFormats old;
};

constexpr Section kAllSections[] = {Section::kFindings, Section::kUnchecked, Section::kWarnings};

TEST(ComparisonTest, AnEntryAcceptsItsCountAndNoOtherDigest) {
  for (const Section section : kAllSections) {
    KnownCoverage coverage;
    Comparison comparison({{.id = In("a", section), .count = 2}}, {}, coverage);
    EXPECT_EQ(comparison.Observe({WithDigest(In("a", section), "other")}), Match::kChanged);
    EXPECT_EQ(comparison.Observe({In("a", section)}), Match::kAccepted);
    EXPECT_EQ(comparison.Outdated().size(), 1U);
    EXPECT_EQ(comparison.Observe({In("a", section)}), Match::kAccepted);
    EXPECT_TRUE(comparison.Outdated().empty());
    EXPECT_EQ(comparison.Observe({In("a", section)}), Match::kNew);
  }
}

TEST(ComparisonTest, AnEntryFollowsOneMoveAndNoCopy) {
  for (const Section section : kAllSections) {
    KnownCoverage coverage;
    Comparison comparison({{In("old", section)}}, {}, coverage);
    EXPECT_EQ(comparison.Observe({In("copy", section)}), Match::kNew);
    coverage.gone = {"old"};
    EXPECT_EQ(comparison.Observe({In(kStdinSource, section)}), Match::kNew);
    EXPECT_EQ(comparison.Observe({In("new", section)}), Match::kAccepted);
    EXPECT_EQ(comparison.Observe({In("second", section)}), Match::kNew);
    EXPECT_TRUE(comparison.Kept().empty());
  }
}

TEST(OldFormatsTest, AnEntryUnderAnOldIdentityAcceptsOnceAndIsReplaced) {
  for (const char* source : {"old", "moved"}) {
    KnownCoverage coverage;
    coverage.gone = {"old"};
    MixedBaseline baseline({.entries = {{.id = In("old"), .version = 3}}}, coverage);
    const Observation observed{.id = WithDigest(In(source), "wider")};
    EXPECT_EQ(baseline.Observe(observed, {.version_3 = {In(source)}}), Match::kAccepted);
    EXPECT_NE(baseline.Observe(observed, {.version_3 = {In(source)}}), Match::kAccepted);
    EXPECT_TRUE(baseline.old.Kept().empty());
    EXPECT_EQ(baseline.current.Observed().front().id, observed.id);
  }
}

TEST(OldFormatsTest, ACurrentEntryAcceptsNoOldIdentity) {
  KnownCoverage coverage;
  MixedBaseline baseline({.entries = {{In("a")}, {.id = In("b"), .version = 3}}}, coverage);
  EXPECT_EQ(baseline.Observe({WithDigest(In("a"), "wider")}, {.version_3 = {In("a")}}),
            Match::kChanged);
}

TEST(OldFormatsTest, TheReleasesOfOneObjectMayHaveEntriesOfDifferentVersions) {
  const project::Deployer releases[] = {{"apps", "dev"}, {"apps", "prod"}};
  KnownCoverage coverage;
  MixedBaseline baseline({.entries = {{InRelease(In("a"), releases[0])},
                                      {.id = InRelease(In("a"), releases[1]), .version = 3}}},
                         coverage);
  EXPECT_EQ(baseline.Observe({.id = In("a"),
                              .releases = releases,
                              .is_release_gone = [](const Identity&) { return false; }}),
            Match::kAccepted);
}

TEST(OldFormatsTest, NothingMovesToThePlaceOfAnotherVersionsEntry) {
  Identity other = In("prod");
  other.check = "other";
  for (const auto& [dev, prod] : {std::pair(3, 4), std::pair(4, 3)}) {
    KnownCoverage coverage;
    coverage.gone = {"dev"};
    MixedBaseline baseline(
        {.entries = {{.id = In("dev"), .version = dev}, {.id = other, .version = prod}}}, coverage);
    EXPECT_EQ(baseline.Observe({In("prod")}), Match::kNew);
    EXPECT_EQ(baseline.Observe({In("elsewhere")}), Match::kAccepted);
  }
}

TEST(ComparisonTest, NothingMovesToASourceThatWasRecorded) {
  KnownCoverage coverage;
  coverage.gone = {"dev"};
  Identity other = In("prod");
  other.field = "spec.hostIPC";
  Comparison comparison({{In("dev")}, {other}}, {}, coverage);
  EXPECT_EQ(comparison.Observe({In("prod")}), Match::kNew);
}

TEST(ComparisonTest, NothingMovesToANamesake) {
  const struct {
    std::set<std::string> gone;
    const char* target;
    Match match;
  } cases[] = {{{"dev/a"}, "test/b", Match::kAccepted},
               {{"dev/a"}, "prod/a", Match::kNew},
               {{"dev/a", "prod/a"}, "apps/dev/a", Match::kNew},
               {{"dev/a", "prod/a"}, "prod/b", Match::kNew},
               {{"dev/a", "prod/a"}, "live/a", Match::kNew}};
  for (const Section section : kAllSections) {
    for (const auto& [gone, target, match] : cases) {
      KnownCoverage coverage;
      coverage.gone = gone;
      std::vector<Entry> entries = {{In("dev/a", section)}};
      UpdateNamesakes(entries, {NamesakeOf(In("dev/a")), NamesakeOf(In("prod/a"))}, "");
      ASSERT_EQ(entries.size(), 2U);
      EXPECT_EQ(Comparison(entries, {}, coverage).Observe({In(target, section)}), match) << target;
    }
  }
}

TEST(OldFormatsTest, AnUpdateConvertsOnlyWhatItCovered) {
  const auto earlier = [](const std::string& source, Scope scope) {
    return Entry{WithDigest(In(source, Section::kUnchecked), ""), std::move(scope), 1, 2, "agreed"};
  };
  const std::vector<Entry> untouched = {earlier("outside", {"", "apply"}),
                                        earlier("a", {"prod", "apply"}),
                                        earlier("a", {"", "validate"})};
  std::vector<Entry> accepted = untouched;
  accepted.push_back(earlier("a", {"", "apply"}));
  accepted.push_back(earlier("repaired", {"", "apply"}));
  KnownCoverage coverage;
  coverage.outside = {"outside"};
  MixedBaseline baseline({.entries = accepted}, coverage);
  const Identity id = In("a", Section::kUnchecked);
  const OldIdentities old{.version_2 = {WithDigest(id, "")}};
  EXPECT_EQ(baseline.Observe({id, "new words"}, old), Match::kAccepted);
  EXPECT_EQ(baseline.old.Kept(), untouched);
  EXPECT_EQ(baseline.current.Observed(), (std::vector<Entry>{{id, {"", "apply"}, 1, 4, "agreed"}}));

  std::vector<Entry> updated = untouched;
  updated.push_back(baseline.current.Observed().front());
  EXPECT_EQ(MixedBaseline({.entries = updated}, coverage).Observe({WithDigest(id, "changed")}, old),
            Match::kChanged);
}

TEST(EarlierFindingsTest, AVanishedDigestIsReportedWhereTheRuleStillFails) {
  const Identity labels{.check = "p", .object = "o", .field = "metadata.labels", .source = "a"};
  Identity team = WithDigest(labels, "digest");
  team.field += ".team";
  for (const bool has_team : {true, false}) {
    KnownCoverage coverage;
    EarlierFindings findings({{.id = labels, .version = 2}, {.id = team, .version = 2}}, "",
                             coverage);
    EXPECT_EQ(findings.Covers(labels, false), Match::kAccepted);
    if (has_team) findings.Covers(team, true);
    EXPECT_EQ(findings.TakeLostDigest(labels), !has_team);
  }
}

TEST(FileTest, EntriesKeepTheirVersions) {
  input::Diagnostics problems;
  const File old = Read(input::TextInput("old.yaml", R"(version: 2
findings:
- {environment: prod, policy: a, resource: Pod/web, path: "spec.containers[a].image", count: 2}
- {policy: b, resource: Pod/web, version: 1}
warnings:
- {path: a.yaml, code: duplicate, command: validate, reason: "a: b"}
)"),
                        problems);
  const std::string text = Write(old.entries);
  EXPECT_EQ(text.substr(text.find('\n') + 1), R"(version: 4
findings:
- {policy: b, resource: Pod/web, version: 1}
- {environment: prod, policy: a, resource: Pod/web, path: "spec.containers[a].image", count: 2, version: 2}
warnings:
- {path: a.yaml, code: duplicate, version: 2, command: validate, reason: "a: b"}
)");
  EXPECT_EQ(Write(Read(input::TextInput("new.yaml", text), problems).entries), text);
  EXPECT_TRUE(problems.empty());
}

TEST(FileTest, MistakesHaveTheirPlaces) {
  input::Diagnostics problems;
  Read(input::TextInput("a.yaml", "version: 5\nfindings:\n- {policy: a, resorce: b}\n"), problems);
  std::string told;
  for (const input::Diagnostic& problem : problems)
    told += problem.error.span.ToString() + " " + problem.error.message + "\n";
  EXPECT_EQ(told,
            "a.yaml:3:15 unknown key\na.yaml:3:3 Required value\n"
            "a.yaml:1:1 the baseline was written by a newer release\n");
}

}  // namespace
}  // namespace portcullis::baseline
