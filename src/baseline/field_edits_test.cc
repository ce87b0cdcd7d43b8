#include "baseline/field_edits.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

#include "doc/edit.h"
#include "json/json.h"

namespace portcullis::baseline {
namespace {

// Stored baselines were computed with one edit at a time, so batched edits must give the same
// result.
TEST(FieldEditsTest, GivesWhatSingleEditsGive) {
  base::Arena arena;
  const doc::Value object =
      json::Parse(
          R"({"a": [{"x": 1, "l": [1, 2, 3]}, {"m": {"y": 2}}, {"x": 3}], "b": {"p": 1, "q": 2}})",
          arena)
          .value();
  std::vector<doc::Path> fields;
  for (const char* text : {"a[0].x", "a[0].m.y", "a[1].m", "a[1].m.y", "a[1].m.z", "a[2].x", "b",
                           "b.p", "b.q", "b.r", "c", "c.d.e"})
    fields.push_back(doc::ParsePath(text).value());
  std::vector<doc::Path> items;  // ordered so that no removal shifts a later item
  for (const char* text : {"a[0].l[2]", "a[0].l[0]", "a[5]", "a[1]", "a[0]"})
    items.push_back(doc::ParsePath(text).value());
  std::mt19937 random(1);
  for (int round = 0; round < 2000; ++round) {
    std::vector<FieldEdit> edits;
    doc::Value expected = object;
    std::ranges::shuffle(fields, random);
    for (const doc::Path& path : fields) {
      const auto choice = random() % 3;
      if (choice == 0) {
        edits.push_back({path, doc::Value::EmptyMap()});
        expected =
            doc::SetAt(arena, expected, path, doc::Value::EmptyMap(), {.create_parents = true})
                .value();
      } else if (choice == 1) {
        edits.push_back({path, std::nullopt});
        expected = doc::RemoveAt(arena, expected, path).value_or(expected);
      }
    }
    for (const doc::Path& path : items) {
      if (random() % 3 != 0) continue;
      edits.insert(edits.begin(), FieldEdit{path, std::nullopt});
      expected = doc::RemoveAt(arena, expected, path).value_or(expected);
    }
    const doc::Value found = WithEdits(object, edits, arena).value();
    ASSERT_TRUE(doc::DataEqual(found, expected))
        << json::ToString(found) << json::ToString(expected);
  }
}

}  // namespace
}  // namespace portcullis::baseline
