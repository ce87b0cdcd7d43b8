// Pieces of the text formats.

#include <gtest/gtest.h>

#include "report/output.h"
#include "report/results.h"
#include "report/source_view.h"

namespace portcullis::report {
namespace {

TEST(TerminalTest, TablesAlignByCodePoints) {
  Table table({"A", "B"});
  table.Add({"\xC3\xA4\xC3\xB6", "x"});
  table.Add({"long", "y"});
  EXPECT_EQ(table.Render(Style(false)), "A     B\n\xC3\xA4\xC3\xB6    x\nlong  y\n");
}

TEST(TerminalTest, IndentWrapsAtBlanksAndKeepsLongWords) {
  EXPECT_EQ(Indent("one two three", 2, 9), "  one two\n  three\n");
  EXPECT_EQ(Indent("averylongword", 2, 6), "  averylongword\n");
  EXPECT_EQ(Indent("a\nb\n", 1, 80), " a\n b\n");
  EXPECT_EQ(Indent("one two", 2, 0), "  one two\n");
}

TEST(TerminalTest, WidthsAreThoseOfCells) {
  EXPECT_EQ(DisplayWidth("a\xC3\xA4\xE6\xBC\xA2"), 4U);  // one wide character
  EXPECT_EQ(DisplayWidth("e\xCC\x81"), 1U);              // a joined accent
  EXPECT_EQ(Shortened("abcdef", 6), "abcdef");
  EXPECT_EQ(Shortened("abcdefg", 6), "abc...");
}

TEST(SourceViewTest, CaretsStandUnderTheMember) {
  input::SourceLine line;
  line.line = 21;
  line.before = "- ";
  line.key = "image: ";
  line.value = "nginx";
  line.after = "  # why";
  EXPECT_EQ(ShowSource(line, {.margin = 5, .label = "not so"}, Style(false)),
            "  21 | - image: nginx  # why\n"
            "     |   ^^^^^^^^^^^^ not so\n");
  line.before = std::string(100, 'x');
  line.after = std::string(100, 'y');
  EXPECT_EQ(
      ShowSource(line, {.margin = 5, .width = 40, .label = "and this is said below"}, Style(false)),
      "  21 | ...xxxxxxximage: nginxyyyyyyyy...\n"
      "     |           ^^^^^^^^^^^^\n"
      "     | and this is said below\n");
  EXPECT_EQ(ShowSource({}, {}, Style(false)), "");
}

TEST(TerminalTest, ColoursOnlyOnDemand) {
  EXPECT_EQ(Style(false).Red("x"), "x");
  EXPECT_EQ(TerminalText(Style(true).Red("x")), "\x1b[31mx\x1b[0m");
  EXPECT_EQ(TerminalText(PrintableLine(Style(true).Red("::a::\x1b[0m\n"))),
            "\x1b[31m:\\:a::\\x1b[0m\\n\x1b[0m");
  EXPECT_EQ(Style(false).Outcome(policy::Outcome::kFail), "fail ");
}

TEST(TerminalTest, NothingActs) {
  const std::pair<std::string, std::string> cases[] = {
      {"plain \xC3\xA4, a:b, # c, ::1, C#", "plain \xC3\xA4, a:b, # c, ::1, C#"},
      {"\x1b[31mred\r\x07\x7f", "\\x1b[31mred\\r\\a\\x7f"},
      {"\xC2\x9B"
       "2J",
       "\\u009b2J"},
      {"\xE2\x80\xAEtxet", "\\u202etxet"},
      {"bad \xFF\xC3", "bad \xEF\xBF\xBD\xEF\xBF\xBD"},
      {"a\n  ::error::b", "a\n  :\\:error::b"},
      {"a ::error::b", "a ::error::b"},
      {"a ##vso[task.setvariable]b", "a #\\#vso[task.setvariable]b"},
      {"##[group]", "#\\#[group]"},
      {"", ""},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(PrintableText(text), expected);
  EXPECT_EQ(PrintableLine("a\nb\tc"), "a\\nb\\tc");
  EXPECT_EQ(PrintableText("a\nb\tc"), "a\nb\tc");
}

TEST(ResultsTest, DiagnosticsNamePlacePathAndHint) {
  base::Error error(base::ErrorCode::kUnknownField, "unknown field", "spec.x");
  error.span.file = "p.yaml";
  error.span.line = 3;
  error.span.column = 5;
  error.hint = "did you mean y?";
  EXPECT_EQ(DiagnosticText({Severity::kError, error}, false),
            "p.yaml:3:5: error: spec.x: unknown field\n    did you mean y?\n");
}

TEST(ResultsTest, PathsThatTheMessageNamesAreNotRepeated) {
  base::Error error(base::ErrorCode::kRequired, "spec.x: Required value", "spec.x");
  EXPECT_EQ(DiagnosticText({Severity::kWarning, error}, false),
            "warning: spec.x: Required value\n");
}

TEST(ResultsTest, ResourcesAreNamedWithAndWithoutNamespace) {
  EXPECT_EQ((ResourceId{"v1", "Pod", "a", "b"}).ToString(), "Pod/a/b");
  EXPECT_EQ((ResourceId{"v1", "Node", "", "b"}).ToString(), "Node/b");
}

TEST(SpoolTest, GivesBackWhatDoesNotFitInMemory) {
  Spool spool;
  const std::string part(1U << 20U, 'x');
  for (int i = 0; i < 9; ++i) spool.Append(part);
  std::FILE* out = std::tmpfile();
  ASSERT_NE(out, nullptr);
  spool.Drain(out);
  EXPECT_EQ(std::ftell(out), 9L << 20U);
  std::fclose(out);
  EXPECT_TRUE(spool.empty());
}

}  // namespace
}  // namespace portcullis::report
