#include "guide/untyped_items.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "base/join.h"
#include "cel/check/schema_types.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "guide/cel_trees.h"

namespace portcullis::guide {
namespace {

// Rewrites the value of a field with typed objects in place of maps. The recursion is safe, because
// the parser limits the depth of trees.
class TypedForm {
 public:
  explicit TypedForm(const cel::Ast& ast) : ast_(ast) {}

  // Returns the typed form of the node. `type` is the CEL type name for its path, such as
  // "Object.spec.volumes".
  std::string Of(cel::ExprId id, const std::string& type, bool is_item = false) {
    const cel::Expr& node = ast_.node(id);
    const auto parts = ast_.children(node);
    if (node.kind == cel::ExprKind::kList) {
      const auto item = [&](const cel::Child& child) {
        return (child.optional ? "?" : "") + Of(child.expr, type, /*is_item=*/true);
      };
      return "[" + base::Join(parts, ", ", item) + "]";
    }
    if (node.kind == cel::ExprKind::kCall && node.name == "_?_:_") {
      return "(" + OneLineOf(ast_, parts[0].expr) + " ? " + Of(parts[1].expr, type, is_item) +
             " : " + Of(parts[2].expr, type, is_item) + ")";
    }
    if (node.kind == cel::ExprKind::kCall && node.name == "dyn" && parts.size() == 1 && is_item)
      return "dyn(" + Of(parts[0].expr, type, is_item) + ")";
    if (node.kind == cel::ExprKind::kComprehension) return OfLoop(id, type);
    if (node.kind != cel::ExprKind::kMap || (!is_item && !HoldsLiteral(node)))
      return OneLineOf(ast_, id);
    std::vector<std::string> fields;
    for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
      const std::string name =
          cel::EscapeProperty(cel::TextOfNode(ast_, parts[i].expr).value_or(""));
      if (name.empty()) return OneLineOf(ast_, id);
      fields.push_back((parts[i].optional ? "?" : "") + name + ": " +
                       Of(parts[i + 1].expr, type + "." + name));
    }
    if (is_item) item_types_.push_back(type);
    return type + "{" + base::Join(fields) + "}";
  }

  // Returns the type names that Of() has given to list items so far.
  const std::vector<std::string>& item_types() const { return item_types_; }

 private:
  // Returns the typed form of a `map()` call. The parser expands that macro into a loop whose step
  // appends a list of one item, perhaps under a condition.
  std::string OfLoop(cel::ExprId id, const std::string& type) {
    const cel::Expr& loop = ast_.node(id);
    const cel::Expr* step = &ast_.node(ast_.comprehension(loop).step);
    if (step->name == "_?_:_") step = &ast_.node(ast_.children(*step)[1].expr);
    std::string text = OneLineOf(ast_, id);
    if (step->name != "_+_") return text;
    const cel::Expr& appended = ast_.node(ast_.children(*step)[1].expr);
    if (appended.kind != cel::ExprKind::kList || appended.count != 1) return text;
    const cel::ExprId item = ast_.children(appended)[0].expr;
    const std::string written = OneLineOf(ast_, item);
    const std::size_t at = text.rfind(written);
    if (at == std::string::npos) return text;
    return text.replace(at, written.size(), Of(item, type, /*is_item=*/true));
  }

  // Returns true if the map contains a map or a list. A map of scalars, such as labels, needs no
  // type.
  bool HoldsLiteral(const cel::Expr& map) const {
    return std::ranges::any_of(ast_.children(map), [this](const cel::Child& child) {
      const cel::ExprKind kind = ast_.node(child.expr).kind;
      return kind == cel::ExprKind::kMap || kind == cel::ExprKind::kList;
    });
  }

  const cel::Ast& ast_;
  std::vector<std::string> item_types_;
};

// Returns true if a type name such as "Object.spec.volumes" leads to a list whose items an apply
// configuration can merge. `at` describes the object.
bool IsMergedList(std::string_view type, Members at, bool merges_atomics) {
  std::vector<UnknownMember> unknown;
  for (std::size_t dot = type.find('.'); dot != std::string_view::npos;) {
    const std::size_t next = type.find('.', dot + 1);
    while (at.is_list()) at = at.Item();
    at = at.Member(cel::UnescapeProperty(type.substr(dot + 1, next - dot - 1)), unknown);
    if (at.is_atomic() && !merges_atomics) return false;
    dot = next;
  }
  return at.is_list();
}

}  // namespace

std::vector<Mistake> UntypedListItems(std::string_view source, const Members* object,
                                      bool merges_atomics) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
  std::vector<Mistake> out;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& node = ast.node(id);
    if (node.kind != cel::ExprKind::kStruct || !node.name.starts_with("Object")) continue;
    for (const cel::Child& field : ast.children(node)) {
      TypedForm form(ast);
      const std::string typed =
          form.Of(field.expr, std::string(node.name) + "." + std::string(field.field));
      const auto fails = [&](const std::string& type) {
        return object == nullptr || IsMergedList(type, *object, merges_atomics);
      };
      if (std::ranges::none_of(form.item_types(), fails)) continue;
      out.push_back(
          {"an apply configuration fails if a list in it has a map as an item",
           "give each item its type: write " + base::Edit(std::string(field.field) + ": " + typed),
           field.position});
    }
  }
  return out;
}

}  // namespace portcullis::guide
