#include "report/test_gaps.h"

#include "base/count_text.h"
#include "report/output.h"

namespace portcullis::report {

std::string GapHeadline(const TestGap& gap) {
  return PrintableLine(gap.place.ToString() + ": gap: " + gap.move + ": " + gap.message +
                       " (policy " + gap.policy + ")");
}

std::string GapDetails(const TestGap& gap) {
  const std::string evaded = PrintableLine("evades " + gap.rule + ": " + gap.rule_message);
  constexpr std::size_t kColumns = 4;  // Markdown shows such lines as code
  return Indent(PrintableText(gap.request + evaded + "\nhelp: " + gap.help), kColumns, 0);
}

std::string NotTriedLine(const UntriedPolicy& untried) {
  return PrintableLine(untried.policy + ": not tried: " + untried.reason);
}

std::string GapsSummary(const TestGaps& gaps) {
  return base::CountText(gaps.found.size(), "gap", "gaps") + " in " +
         base::CountText(gaps.tried, "policy", "policies") + " tried, " +
         std::to_string(gaps.not_tried.size()) + " not tried";
}

}  // namespace portcullis::report
