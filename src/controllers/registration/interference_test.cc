// Tests how webhook registration copes with an API server that refuses or edits parts of a webhook
// configuration.

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>

#include "base/arena.h"
#include "controllers/registration/refusal_search.h"
#include "controllers/registration/webhook_edits.h"
#include "json/json.h"

namespace portcullis::controllers {
namespace {

using PartKind = ConfigurationPart::Type;
using Form = Omission::Form;

// The reason why the simulated API server refuses a policy's webhook.
enum class Fault { kNone, kOneCondition, kNewRules, kAllRules };

TEST(RefusalSearch, OmitsNoMoreThanIsRefusedAndNothingThatIsStored) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    RefusalSearch::Options options;
    options.conditions_of = [](const std::string& policy) {
      return std::set{policy + " good", policy + " doubtful"};
    };
    options.suspects.resize(1);
    std::map<ConfigurationPart, Fault> faults;
    std::map<ConfigurationPart, Form> expected;
    for (unsigned i = 0; i <= seed % 20; ++i) {
      const ConfigurationPart policy{PartKind::kPolicy, std::to_string(i)};
      const Fault fault = faults[policy] = random() % 3 != 0 ? Fault::kNone : Fault(random() % 4);
      const bool is_stored = random() % 2 == 0;
      options.suspects[0].push_back(policy);
      if (is_stored) options.stored.insert(policy);
      if (fault == Fault::kOneCondition) {
        expected[{PartKind::kCondition, policy.name + " doubtful"}] = Form::kLeftOut;
      } else if (fault != Fault::kNone) {
        expected[policy] = !is_stored                  ? Form::kLeftOut
                           : fault == Fault::kNewRules ? Form::kAsStored
                                                       : Form::kBlocking;
      }
    }
    RefusalSearch search(options);
    while (search.is_running()) {
      const Omissions omitted = search.Next();
      const bool is_refused = std::ranges::any_of(faults, [&](const auto& entry) {
        const auto& [policy, fault] = entry;
        if (omitted.contains(policy))
          return omitted.at(policy).form == Form::kAsStored && fault == Fault::kAllRules;
        if (fault != Fault::kOneCondition) return fault != Fault::kNone;
        return !omitted.contains({PartKind::kCondition, policy.name + " doubtful"});
      });
      search.Answer(is_refused ? std::optional<std::string>("no") : std::nullopt);
    }
    ASSERT_TRUE(search.result()) << seed;
    std::map<ConfigurationPart, Form> found;
    for (const auto& [part, omission] : *search.result()) found[part] = omission.form;
    EXPECT_TRUE(found == expected) << seed;
  }
}

TEST(RefusalSearch, BlamesNothingIfEveryWriteIsRefusedFromSomeMomentOn) {
  for (int accepted = 0; accepted < 2; ++accepted) {
    RefusalSearch::Options options;
    options.conditions_of = [](const std::string&) { return std::set<std::string>(); };
    options.suspects = {{{PartKind::kPolicy, "a"}, {PartKind::kPolicy, "b"}}};
    RefusalSearch search(options);
    for (int i = 0; search.is_running(); ++i)
      search.Answer(i < accepted ? std::nullopt : std::optional<std::string>("forbidden"));
    EXPECT_FALSE(search.result()) << accepted;
  }
}

// Compares every pair of selectors that have two requirements on one label, and checks the result
// against the label values that each selects.
TEST(WebhookEdits, ASelectorIsHarmlessOnlyIfItLosesNoObject) {
  struct Requirement {
    std::string text;
    unsigned selected;  // a bit each for the values a, b and c, and for no label
  };
  const Requirement requirements[] = {{R"("In","values":["a"])", 0b0001},
                                      {R"("In","values":["a","b"])", 0b0011},
                                      {R"("NotIn","values":["b"])", 0b1101},
                                      {R"("NotIn","values":["a","b"])", 0b1100},
                                      {R"("Exists")", 0b0111},
                                      {R"("DoesNotExist")", 0b1000}};
  base::Arena arena;
  std::vector<std::pair<doc::Value, unsigned>> selectors = {{doc::Value::EmptyMap(), 0b1111}};
  for (const Requirement& a : requirements) {
    for (const Requirement& b : requirements) {
      const std::string_view text =
          arena.Join({R"({"matchExpressions":[{"key":"k","operator":)", a.text,
                      R"(},{"key":"k","operator":)", b.text, "}]}"});
      if (const unsigned selected = a.selected & b.selected; selected != 0)
        selectors.emplace_back(*json::Parse(text, arena), selected);
    }
  }
  for (const auto& [outer, by_outer] : selectors) {
    for (const auto& [inner, by_inner] : selectors) {
      EXPECT_EQ(SelectsAllOf(&outer, &inner), (by_inner & ~by_outer) == 0)
          << json::ToString(outer) << " " << json::ToString(inner);
    }
  }
}

}  // namespace
}  // namespace portcullis::controllers
