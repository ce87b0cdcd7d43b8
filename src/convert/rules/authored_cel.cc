#include "convert/rules/authored_cel.h"

#include <algorithm>
#include <map>

#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"

namespace portcullis::convert {
namespace {

class GuardWriter {
 public:
  GuardWriter(const cel::Ast& ast, const std::set<std::string>& fields)
      : ast_(ast), fields_(fields) {
    for (cel::ExprId id = 1; id < ast.size(); ++id) {
      if (const cel::Expr& e = ast.node(id); e.test_only)
        tested_.insert(PathOf(e.target) + "." + std::string(e.name));
    }
  }

  // Adds guards so that an operand with a missing field evaluates to `otherwise`. Below a `!`, that
  // value is inverted.
  void Visit(cel::ExprId id, bool otherwise) {
    const cel::Expr& e = ast_.node(id);
    if (IsCall(e, "_&&_") || IsCall(e, "_||_") || IsCall(e, "!_")) {
      for (const cel::Child& child : ast_.children(e))
        Visit(child.expr, otherwise != IsCall(e, "!_"));
      return;
    }
    std::set<std::string> paths;
    CollectPaths(id, paths);
    if (!paths.empty() && e.begin != e.end) {
      std::string guard = "(";
      for (const std::string& path : paths)
        guard += otherwise ? "!has(" + path + ") || " : "has(" + path + ") && ";
      insertions_[e.begin] += guard;
      insertions_[e.end].insert(0, ")");
    }
    if (e.kind != cel::ExprKind::kComprehension) return;
    // `all` and `exists` expand to `result && condition` or `result || condition`, so guard the
    // second operand.
    const cel::Expr& step = ast_.node(ast_.comprehension(e).step);
    if (IsCall(step, "_&&_") || IsCall(step, "_||_")) Visit(ast_.children(step)[1].expr, otherwise);
  }

  std::string Text() const {
    std::string out = ast_.source;
    for (auto it = insertions_.rbegin(); it != insertions_.rend(); ++it)
      out.insert(it->first, it->second);
    return out;
  }

 private:
  static bool IsCall(const cel::Expr& e, std::string_view name) {
    return e.kind == cel::ExprKind::kCall && e.name == name;
  }

  // Returns the expression as a path such as `a.b.c`, or "" if it is not a chain of plain field
  // selections.
  std::string PathOf(cel::ExprId id) const {
    const cel::Expr& e = ast_.node(id);
    if (e.kind == cel::ExprKind::kIdent) return std::string(e.name);
    const std::string owner =
        e.kind == cel::ExprKind::kSelect && !e.test_only ? PathOf(e.target) : "";
    return owner.empty() ? owner : owner + "." + std::string(e.name);
  }

  // Adds to `out` the paths that need a guard and that evaluating the node always reads.
  void CollectPaths(cel::ExprId id, std::set<std::string>& out) const {
    const cel::Expr& e = ast_.node(id);
    if (e.kind == cel::ExprKind::kComprehension)
      return CollectPaths(ast_.comprehension(e).range, out);
    if (IsCall(e, "_&&_") || IsCall(e, "_||_") || IsCall(e, "_?_:_")) return;
    const bool is_alternative = IsCall(e, "orValue") || IsCall(e, "or");
    if (e.kind == cel::ExprKind::kSelect && fields_.contains(std::string(e.name))) {
      const std::string path = PathOf(id);
      if (!path.empty() && !tested_.contains(path)) out.insert(path);
    }
    if (e.target != cel::kNoExpr) CollectPaths(e.target, out);
    for (const cel::Child& child : ast_.children(e)) {
      if (!is_alternative) CollectPaths(child.expr, out);
    }
  }

  const cel::Ast& ast_;
  const std::set<std::string>& fields_;
  std::set<std::string> tested_;  // The paths that the expression already tests with has().
  std::map<std::uint32_t, std::string> insertions_;  // the text to insert at each offset
};

}  // namespace

std::string WithReferencesChanged(const std::string& expression,
                                  const std::function<void(Reference&)>& change) {
  cel::Ast ast;
  cel::Issues issues;
  if (!cel::Parse(expression, {.two_variable_macros = true}, ast, issues)) return expression;
  std::map<cel::ExprId, cel::ExprId> fields;  // by their operands
  std::map<cel::ExprId, std::string_view> keys;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    if (const cel::Expr& e = ast.node(id); e.kind == cel::ExprKind::kSelect) fields[e.target] = id;
    if (const auto access = cel::AccessOf(ast, ast.node(id)); access && access->key)
      keys[access->owner] = *access->key;
  }
  std::map<std::uint32_t, cel::ExprId, std::greater<>> names;  // from the end of the text
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    if (const cel::Expr& e = ast.node(id); e.kind == cel::ExprKind::kIdent && e.begin != e.end)
      names.emplace(e.begin, id);
  }
  std::string out = expression;
  for (const auto& [begin, id] : names) {
    const cel::Expr& name = ast.node(id);
    const cel::ExprId select = fields[id];
    const std::string_view field = select == cel::kNoExpr ? "" : ast.node(select).name;
    Reference reference{std::string(name.name), std::string(field), std::string(keys[select])};
    change(reference);
    if (reference.field != field)
      out.replace(out.find(field, name.end), field.size(), reference.field);
    if (reference.name != name.name)
      out.replace(out.find(name.name, begin), name.name.size(), reference.name);
  }
  return out;
}

std::string WithGuards(const std::string& expression, const std::set<std::string>& fields) {
  cel::Ast ast;
  cel::Issues issues;
  if (fields.empty() || !cel::Parse(expression, {.two_variable_macros = true}, ast, issues))
    return expression;
  GuardWriter writer(ast, fields);
  writer.Visit(ast.root, false);
  return writer.Text();
}

}  // namespace portcullis::convert
