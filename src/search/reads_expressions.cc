// Follows fields and constants through CEL, JMESPath and `{{ }}`.

#include "cel/syntax/parser.h"
#include "jmespath/syntax.h"
#include "json/json.h"
#include "search/reads.h"
#include "variables/scan.h"

namespace portcullis::search {
namespace {

Flow ConstantsOf(const doc::Value& value) {
  Flow out;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) out.Add(ConstantsOf(item));
  } else if (value.is_string()) {
    out.constants.emplace_back(value.as_string());
  } else if (value.is_number() || value.is_bool()) {
    out.constants.push_back(json::ToString(value));
  }
  return out;
}

class CelReader {
 public:
  CelReader(Reads& reads, const cel::Ast& ast, Reads::Scope scope)
      : reads_(reads), ast_(ast), scope_(std::move(scope)) {}

  Flow Visit(cel::ExprId id) {
    const cel::Expr& expr = ast_.node(id);
    switch (expr.kind) {
      case cel::ExprKind::kNone:
        return {};
      case cel::ExprKind::kConst:
        return ConstantsOf(expr.value);
      case cel::ExprKind::kIdent:
        return reads_.Variable(expr.name, scope_);
      case cel::ExprKind::kSelect: {
        if (ast_.node(expr.target).name == "variables")
          return reads_.Variable("variables." + std::string(expr.name), scope_);
        const Flow member = reads_.Select(Visit(expr.target), expr.name);
        return expr.test_only ? Flow() : member;
      }
      case cel::ExprKind::kComprehension:
        return Loop(ast_.comprehension(expr));
      case cel::ExprKind::kStruct:
        return Struct(expr);
      default:
        return Call(expr);
    }
  }

 private:
  Flow Loop(const cel::Comprehension& loop) {
    const Reads::Scope outer = scope_;
    const Flow range = Visit(loop.range);
    for (Read* read : range.reads) read->is_list = true;
    Flow out = Visit(loop.init);
    scope_[std::string(loop.accu_var)] = out;
    scope_[std::string(loop.iter_var)] = scope_[std::string(loop.iter_var2)] = range;
    out.Add(Visit(loop.step));
    scope_[std::string(loop.accu_var)] = out;
    out = Visit(loop.result);
    scope_ = outer;
    return out;
  }

  // `Object.spec{hostPID: false}` names fields of the object.
  Flow Struct(const cel::Expr& expr) {
    Flow at;
    if (expr.name.starts_with("Object")) {
      at = reads_.Variable("object", {});
      for (std::string_view rest = expr.name; rest.find('.') != std::string_view::npos;) {
        rest.remove_prefix(rest.find('.') + 1);
        at = reads_.Select(at, rest.substr(0, rest.find('.')));
      }
    }
    for (const cel::Child& child : ast_.children(expr))
      Reads::Relate({reads_.Select(at, child.field).reads, Visit(child.expr).constants});
    return {};
  }

  Flow Call(const cel::Expr& expr) {
    const std::string_view name = expr.name;
    std::vector<Flow> args;
    if (expr.target != cel::kNoExpr) args.push_back(Visit(expr.target));
    for (const cel::Child& child : ast_.children(expr)) args.push_back(Visit(child.expr));
    if (name == "_&&_" || name == "_||_" || name == "!_" || name == "hasValue") return {};
    if (expr.target != cel::kNoExpr && ast_.node(expr.target).name == "resource")
      return reads_.LookedUp();
    // Without a schema, only the default tells that a field is a list.
    const bool defaults_to_list =
        name == "orValue" && args.size() == 2 &&
        ast_.node(ast_.children(expr).back().expr).kind == cel::ExprKind::kList;
    for (std::size_t i = 0; !args.empty() && i < args[0].reads.size(); ++i) {
      Read& read = *args[0].reads[i];
      read.is_list = read.is_list || defaults_to_list;
      read.is_counted = read.is_counted || name == "size";
      read.is_folded = read.is_folded || name == "lowerAscii" || name == "upperAscii";
    }
    Flow out;
    if ((name == "_?._" || name == "_[_]" || name == "_[?_]") && args.size() == 2) {
      for (const std::string& key : args[1].constants) {
        if (key.find_first_not_of("0123456789") != std::string::npos)
          out.Add(reads_.Select(args[0], key));
      }
      for (Read* read : args[0].reads)
        read->is_indexed = read->is_indexed || !args[1].reads.empty();
      return out.reads.empty() ? args[0] : out;
    }
    for (std::size_t i = name == "_?_:_" ? 1 : 0; i < args.size(); ++i) out.Add(args[i]);
    if (expr.kind != cel::ExprKind::kCall || name == "_+_" || name == "_?_:_") return out;
    Reads::Relate(out);
    const bool compares = name == "@in" || name.find_first_of("=<>") != std::string_view::npos;
    return compares ? Flow() : out;
  }

  Reads& reads_;
  const cel::Ast& ast_;
  Reads::Scope scope_;
};

// `current` is null at the root, whose members are variables.
Flow JmespathFlow(const jmespath::syntax::Node& node, const Flow* current, Reads& reads,
                  const Reads::Scope& scope) {
  using Kind = jmespath::syntax::Kind;
  const auto child = [&](std::size_t i, const Flow* from) {
    return JmespathFlow(*node.children[i], from, reads, scope);
  };
  switch (node.kind) {
    case Kind::kField:
      return current == nullptr ? reads.Variable(node.name, scope)
                                : reads.Select(*current, node.name);
    case Kind::kLiteral:
      return ConstantsOf(node.literal);
    case Kind::kFilterProjection:
    case Kind::kProjection:
    case Kind::kIndexExpression:
    case Kind::kValueProjection:
    case Kind::kSubexpression:
    case Kind::kPipe: {
      const Flow left = child(0, current);
      if (node.kind == Kind::kFilterProjection) child(2, &left);
      if (node.kind == Kind::kFilterProjection || node.kind == Kind::kProjection) {
        for (Read* read : left.reads) read->is_list = true;
      }
      return child(1, &left);
    }
    default:
      break;
  }
  if (node.children.empty()) return current == nullptr ? Flow() : *current;
  Flow out;
  for (std::size_t i = 0; i < node.children.size(); ++i) out.Add(child(i, current));
  if (node.kind == Kind::kFunctionExpression) {
    for (Read* read : out.reads) {
      read->is_counted = read->is_counted || node.name == "length";
      read->is_folded = read->is_folded || node.name == "to_lower" || node.name == "to_upper" ||
                        node.name == "equal_fold";
    }
  }
  if (node.kind == Kind::kComparator || node.kind == Kind::kFunctionExpression) Reads::Relate(out);
  return node.kind == Kind::kComparator ? Flow() : out;
}

}  // namespace

Flow Reads::Cel(std::string_view text) {
  cel::ParserOptions options;
  options.two_variable_macros = options.sort_by_macro = options.bind_macro = true;
  cel::Ast ast;
  cel::Issues issues;
  if (!cel::Parse(text, options, ast, issues)) return {};
  return CelReader(*this, ast, scope_).Visit(ast.root);
}

Flow Reads::Jmespath(std::string_view text, const Flow* current) {
  const auto tree = jmespath::syntax::Parse(text);
  return tree.ok() ? JmespathFlow((*tree)->root(), current, *this, scope_) : Flow();
}

Flow Reads::Template(const doc::Value& value) {
  Flow out;
  // An inner hole is read by itself, and leaves a word in the outer one.
  const std::function<Flow(const variables::ScannedHole&)> read_hole =
      [&](const variables::ScannedHole& hole) {
        std::string text;
        Flow arguments;
        for (const variables::Piece& piece : hole.pieces) {
          text += piece.hole.empty() ? piece.text : "a";
          if (piece.hole.empty()) continue;
          // In quotes it is an argument, and not a key.
          const Flow inner = read_hole(piece.hole.front());
          if (text.ends_with("'a")) arguments.Add(inner);
        }
        arguments.Add(Jmespath(text, nullptr));
        return arguments;
      };
  for (const std::string& text : ConstantsOf(value).constants) {
    if (text.empty()) out.constants.emplace_back();
    for (const variables::Piece& piece : variables::ScanText(text).pieces)
      out.Add(piece.hole.empty() ? Flow{{}, {piece.text}} : read_hole(piece.hole.front()));
  }
  return out;
}

}  // namespace portcullis::search
