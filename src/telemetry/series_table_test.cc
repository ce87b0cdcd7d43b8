#include "telemetry/series_table.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <sstream>

namespace portcullis::telemetry {
namespace {

std::string CountsIn(const SeriesTable& table) {
  MetricsText out;
  table.AddCounts("m", out);
  return out.text();
}

TEST(SeriesTable, LosesDetailButNoCount) {
  for (unsigned seed = 0; seed < 5; ++seed) {
    std::mt19937 random(seed);
    SeriesTable table(40);
    for (int i = 0; i < 2000; ++i) {
      const std::string policy = std::to_string(random() % (5 + 20 * seed));
      const std::string kind = random() % 9 == 0 ? "" : std::to_string(random() % 50);
      table.Count({"m",
                   {{"result", i % 2 == 0 ? "pass" : "fail"}},
                   {{"policy", policy}},
                   {{"kind", kind}},
                   random() % 2 == 0});
    }
    std::istringstream page(CountsIn(table));
    std::set<std::string> series;
    int total = 0;
    int count = 0;
    for (std::string labels; page >> labels >> count; total += count)
      EXPECT_TRUE(series.insert(labels).second) << labels;
    EXPECT_EQ(total, 2000);
    EXPECT_LE(series.size(), 42U);
  }
}

TEST(SeriesTable, TenantsLeaveRoomAndSeriesEndWithTheirOwner) {
  SeriesTable table(40);
  for (int i = 0; i < 100; ++i)
    table.Count({"m", {{"a", "b"}}, {{"policy", std::to_string(i)}}, {}, true});
  table.Count({"m", {{"a", "b"}}, {{"policy", "\"cluster\""}}, {}});
  table.KeepOwners({SeriesTable::HashOf({{"policy", "\"cluster\""}})});
  const std::string page = CountsIn(table);
  EXPECT_NE(page.find(R"({a="b",policy="\"cluster\""} 1)"), std::string::npos) << page;
  EXPECT_NE(page.find("{a=\"b\"} 80\n"), std::string::npos) << page;
  EXPECT_EQ(page.find("policy=\"0\""), std::string::npos) << page;
}

TEST(SeriesTable, DetailIsDroppedFirstAndCrowdsOutNothing) {
  SeriesTable table(10);
  const auto count = [&](std::string_view policy, std::string_view ns) {
    table.Count({"m", {{"a", "b"}}, {{"policy", policy}}, {{"kind", "Pod"}}, false, {{"ns", ns}}});
  };
  for (int i = 0; i < 100; ++i) count("old", std::to_string(i % 50));
  for (const char* line : {R"(kind="Pod",ns="9"} 2)", R"(policy="old",kind="Pod"} 80)"})
    EXPECT_NE(CountsIn(table).find(line), std::string::npos) << CountsIn(table);
  table.KeepOwners({});
  count("new", "shop");
  EXPECT_NE(CountsIn(table).find(R"(ns="shop"} 1)"), std::string::npos) << CountsIn(table);
}

TEST(SeriesTable, HistogramsAreCumulative) {
  SeriesTable table(4);
  for (const std::uint64_t milliseconds : {5U, 6U, 40'000U})
    table.Observe({"m", {{"a", "b"}}, {}, {}}, milliseconds * 1'000'000);
  MetricsText out;
  table.AddHistograms("m", out);
  for (const char* line : {R"(le="0.005"} 1)", R"(le="0.01"} 2)", R"(le="30"} 2)",
                           R"(le="+Inf"} 3)", R"(_sum{a="b"} 40.011)", R"(_count{a="b"} 3)"})
    EXPECT_NE(out.text().find(line), std::string::npos) << line << "\n" << out.text();
}

}  // namespace
}  // namespace portcullis::telemetry
