#include "mistakes/cron_weekday.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>

#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "jmespath/syntax.h"
#include "variables/scan.h"

namespace portcullis::mistakes {
namespace {

constexpr std::int64_t kWeekdayIndex = 4;

bool HasWeekdayIndex(const jmespath::syntax::Node* node) {
  return (node->kind == jmespath::syntax::Kind::kIndex &&
          (node->index == kWeekdayIndex || node->index == -1)) ||
         std::ranges::any_of(node->children, HasWeekdayIndex);
}

bool AnyHoleReadsFifthItem(std::span<const variables::Piece> pieces) {
  return std::ranges::any_of(pieces, [](const variables::Piece& piece) {
    if (piece.hole.empty()) return false;
    const auto& inner = piece.hole.front().pieces;
    std::string expression;
    for (const variables::Piece& part : inner) {
      // Replace each nested variable with a name, so that the expression parses.
      expression += part.hole.empty() ? std::string_view(part.text) : "nested";
    }
    return JmesPathReadsFifthItem(expression) || AnyHoleReadsFifthItem(inner);
  });
}

}  // namespace

bool MaySplitSchedule(const analysis::Rule& rule) {
  return (rule.calls.contains("time_to_cron") || rule.calls.contains("time.tocron")) &&
         rule.calls.contains("split");
}

bool CelReadsFifthItem(std::string_view expression) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(expression, ast)) return false;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& node = ast.node(id);
    if (node.kind != cel::ExprKind::kCall) continue;
    if (node.name == "last") return true;
    const auto access = cel::AccessOf(ast, node);
    if (!access || !access->is_index()) continue;
    const doc::Value& index = ast.node(access->index).value;
    if (index.is_int() && index.as_int() == kWeekdayIndex) return true;
  }
  return false;
}

bool JmesPathReadsFifthItem(std::string_view expression) {
  const auto tree = jmespath::syntax::Parse(expression);
  return tree.ok() && HasWeekdayIndex(&(*tree)->root());
}

bool VariableReadsFifthItem(std::string_view text) {
  return AnyHoleReadsFifthItem(variables::ScanText(text).pieces);
}

base::Hint HintForWeekday(bool is_cel) {
  if (is_cel) return "use `time.now().getDayOfWeek()`";
  return "for a time t, " +
         base::Edit("time_diff(time_truncate(t, '168h'), time_truncate(t, '24h'))") +
         " is 0s on a Monday, 24h0m0s on a Tuesday, and so on";
}

}  // namespace portcullis::mistakes
