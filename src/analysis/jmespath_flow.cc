// Finds the fields that a JMESPath expression or a `{{ }}` variable reads, without evaluating it.
// This is the JMESPath part of Tracker (flow.h). A Flow describes the values that an expression may
// have.

#include <algorithm>

#include "analysis/flow.h"
#include "jmespath/syntax.h"
#include "variables/scan.h"

namespace portcullis::analysis {
namespace {

static_assert(kUnknown == jmespath::kHole);

class JmespathReader {
 public:
  // `holes` are the values of the `{{ }}` variables that are nested in the expression.
  JmespathReader(Tracker& tracker, const std::vector<Flow>& holes)
      : tracker_(tracker), holes_(holes) {}

  // Analyses `node` as applied to `current`. `current` is null at the root, where a field name
  // refers to a variable.
  Flow Visit(const jmespath::syntax::Node& node, const Flow* current) {
    using Kind = jmespath::syntax::Kind;
    switch (node.kind) {
      case Kind::kField:
        return current == nullptr ? tracker_.Variable(node.name)
                                  : tracker_.Select(*current, node.name);
      case Kind::kLiteral:
        return node.hole < 0 ? tracker_.Constant(node.literal) : Quoted(node);
      case Kind::kFilterProjection:
      case Kind::kProjection:
      case Kind::kIndexExpression:
      case Kind::kValueProjection:
      case Kind::kSubexpression:
      case Kind::kPipe: {
        const std::size_t time_uses = tracker_.time_uses;
        Flow left = Visit(*node.children[0], current);
        // One member of a map may have nothing to do with the time in another.
        if (node.kind == Kind::kSubexpression) tracker_.time_uses = time_uses;
        const bool projects =
            node.kind == Kind::kFilterProjection || node.kind == Kind::kProjection;
        if (projects) {
          for (Flow::Entry* read : left.reads) read->second.is_list = true;
        }
        if (node.kind == Kind::kValueProjection) tracker_.UseWhole(left);
        if (node.kind == Kind::kIndexExpression) tracker_.Enumerate(left, /*by_position=*/true);
        if (projects || node.kind == Kind::kIndexExpression) left = left.Nested(-1);
        if (node.kind == Kind::kFilterProjection)
          // The filter's condition depends on the size of its value, because JMESPath treats an
          // empty map as false.
          tracker_.Enumerate(Visit(*node.children[2], &left));
        Flow out;
        out.Add(Visit(*node.children[1], &left));
        return projects ? out.Nested(1) : out;
      }
      case Kind::kCurrentNode:
        return current == nullptr ? Here() : *current;
      default:
        return Combination(node, current);
    }
  }

 private:
  // Returns the value of `{{@}}`, the field that is being patched. If that field is not known, the
  // rule counts as reading unknown fields.
  Flow Here() {
    if (!tracker_.here.empty()) return tracker_.At(tracker_.here);
    tracker_.rule.has_unknown_reads = true;
    return {};
  }

  // Records whether a JMESPath node depends on its whole operands, or only on their size.
  void UseOperands(const jmespath::syntax::Node& node, const Flow& operands, bool has_null) {
    using Kind = jmespath::syntax::Kind;
    const bool is_call = node.kind == Kind::kFunctionExpression;
    if ((is_call && node.name == "length") || node.kind == Kind::kNotExpression ||
        node.kind == Kind::kAndExpression) {
      tracker_.Enumerate(operands);
    } else if ((is_call && node.name != "not_null") || node.kind == Kind::kMultiSelectHash ||
               (node.kind == Kind::kComparator && !has_null)) {
      tracker_.UseWhole(operands);
    }
  }

  // Analyses a string literal that contains `{{ }}` variables.
  Flow Quoted(const jmespath::syntax::Node& node) const {
    Flow out{.is_computed = true};
    const auto first = static_cast<std::size_t>(node.hole);
    if (first < holes_.size()) out.Add(holes_[first]);
    if (node.literal.is_string()) out.texts = {std::string(node.literal.as_string())};
    return out;
  }

  Flow Combination(const jmespath::syntax::Node& node, const Flow* current) {
    using Kind = jmespath::syntax::Kind;
    const bool is_call = node.kind == Kind::kFunctionExpression;
    if (is_call) tracker_.AddCall(node.name);
    Flow out;
    if (node.children.empty() && !is_call && current != nullptr) out.Add(*current);
    bool has_null = false;
    for (const jmespath::syntax::Node* child : node.children) {
      const Flow part = Visit(*child, current);
      has_null = has_null || part.is_null;
      out.Add(part);
    }
    UseOperands(node, out, has_null);
    // A length contains no part of the measured value.
    if (is_call && node.name == "length") out.nestings.clear();
    if (node.kind == Kind::kMultiSelectList) out = out.Nested(1);
    if (node.kind == Kind::kFlatten) {
      for (Flow::Nesting& nesting : out.nestings) nesting.depth = std::min(nesting.depth, 0);
    }
    const bool folds =
        node.name == "to_lower" || node.name == "to_upper" || node.name == "equal_fold";
    for (Flow::Entry* entry : out.reads) {
      Read& read = entry->second;
      read.is_counted = read.is_counted || (is_call && node.name == "length");
      read.is_folded = read.is_folded || (is_call && folds);
      read.is_compared_with_null =
          read.is_compared_with_null || (has_null && node.kind == Kind::kComparator);
      read.is_operand = read.is_operand || is_call || node.kind == Kind::kComparator;
    }
    if (is_call || node.kind == Kind::kComparator) tracker_.Relate(out, !is_call);
    out.is_computed = out.is_computed || is_call;
    return node.kind == Kind::kComparator ? Flow() : out;
  }

  Tracker& tracker_;
  const std::vector<Flow>& holes_;
};

Flow ReadPieces(Tracker& tracker, const std::vector<variables::Piece>& pieces,
                const Flow* current) {
  std::vector<Flow> holes;
  std::string text;
  for (const variables::Piece& piece : pieces) {
    text += piece.hole.empty() ? std::string_view(piece.text) : kUnknown;
    if (!piece.hole.empty())
      holes.push_back(ReadPieces(tracker, piece.hole.front().pieces, nullptr));
  }
  for (const Flow& hole : holes) {
    tracker.NoteOtherTest(hole);
    tracker.UseWhole(hole);
  }
  Flow out;
  const auto tree = jmespath::syntax::Parse(text);
  if (tree.ok() && text != kUnknown)
    return JmespathReader(tracker, holes).Visit((*tree)->root(), current);
  // The expression cannot be parsed, for example because a `{{ }}` variable supplies part of its
  // syntax, so it may read anything.
  if (!IsMessage(tracker.place)) tracker.rule.has_unknown_reads = true;
  for (const Flow& hole : holes) out.Add(hole);
  return out;
}

// Adds the steps of a plain field such as `request.object.metadata.name` to `path`. Returns false
// for any other expression.
bool AddFieldSteps(const jmespath::syntax::Node& node, std::vector<std::string>& path) {
  using Kind = jmespath::syntax::Kind;
  if (node.kind == Kind::kField) path.emplace_back(node.name);
  return node.kind == Kind::kField ||
         (node.kind == Kind::kSubexpression && AddFieldSteps(*node.children[0], path) &&
          AddFieldSteps(*node.children[1], path));
}

NamePattern PatternOfPiece(const variables::Piece& piece) {
  // A `$( )` reference is replaced before the variables are.
  if (piece.hole.empty())
    return piece.text.contains("$(") ? NamePattern() : NamePattern::Text(piece.text);
  const std::vector<variables::Piece>& inner = piece.hole.front().pieces;
  if (inner.size() != 1 || !inner.front().hole.empty()) return {};
  const auto tree = jmespath::syntax::Parse(inner.front().text);
  std::vector<std::string> path;
  if (!tree.ok() || !AddFieldSteps((*tree)->root(), path) || path.front() != "request") return {};
  return NamePattern::Field(std::move(path));
}

}  // namespace

Flow Tracker::Query(std::string_view text, const Flow* current) {
  const std::size_t uses = time_uses;
  Flow out = ReadPieces(*this, variables::ScanText(text).pieces, current);
  out.has_time = time_uses != uses;
  return out;
}

Flow Tracker::Template(std::string_view text) {
  if (text.empty()) return Constant(doc::Value::String(text));
  Flow out{.texts = {""}, .pattern = NamePattern::Text("")};
  const std::size_t uses = time_uses;
  for (const variables::Piece& piece : variables::ScanText(text).pieces) {
    out.pattern.Append(PatternOfPiece(piece));
    out.Append(piece.hole.empty() ? Constant(doc::Value::String(piece.text))
                                  : ReadPieces(*this, piece.hole.front().pieces, nullptr));
  }
  out.has_time = time_uses != uses;
  return out;
}

}  // namespace portcullis::analysis
