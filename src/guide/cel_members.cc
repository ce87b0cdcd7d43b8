// Which members an expression of CEL asks for.

#include <algorithm>
#include <utility>

#include "cel/check/schema_types.h"
#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "guide/cel_trees.h"
#include "guide/members.h"

namespace portcullis::guide {
namespace {

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;

class CelWalk {
 public:
  CelWalk(const cel::Ast& ast, const KnownVariables& variables)
      : of_node(ast.size()), ast_(ast), variables_(variables) {}

  // The parser bounds the depth of trees.
  Members Value(ExprId id) {
    if (id == cel::kNoExpr) return {};
    const Expr& node = ast_.node(id);
    of_node[id] = Yielded(node);
    return node.kind == ExprKind::kStruct ? Members() : of_node[id];
  }

  std::vector<UnknownMember> unknown;
  std::vector<Members> of_node;

 private:
  Members Yielded(const Expr& node) {
    switch (node.kind) {
      case ExprKind::kConst:
        return Members::Nothing();
      case ExprKind::kIdent:
        return Variable(node.name);
      case ExprKind::kSelect:
        return Selected(node);
      case ExprKind::kCall:
        return Called(node);
      case ExprKind::kList:
        return Listed(node);
      case ExprKind::kMap:
        for (const cel::Child& child : ast_.children(node)) Value(child.expr);
        return node.count == 0 ? Members::Nothing() : Members();
      case ExprKind::kStruct:
        return Built(node);
      case ExprKind::kComprehension:
        return Folded(ast_.comprehension(node));
      case ExprKind::kNone:
        break;
    }
    return {};
  }

  const Members* Local(std::string_view name) const {
    for (auto it = locals_.rbegin(); it != locals_.rend(); ++it) {
      if (it->first == name) return &it->second;
    }
    return nullptr;
  }

  Members Variable(std::string_view name) const {
    if (const Members* local = Local(name)) return *local;
    const auto known = variables_.find(name);
    return known == variables_.end() ? Members() : known->second;
  }

  Members Member(const Members& of, std::string_view name, std::uint32_t position) {
    const std::size_t before = unknown.size();
    Members out = of.Member(name, unknown);
    if (unknown.size() != before) unknown.back().position = position;
    return out;
  }

  Members Selected(const Expr& node) {
    const Expr& target = ast_.node(node.target);
    if (target.kind == ExprKind::kIdent && Local(target.name) == nullptr) {
      const auto known = variables_.find(std::string(target.name) + "." + std::string(node.name));
      if (known != variables_.end()) return known->second;
    }
    const std::string property = cel::UnescapeProperty(node.name);
    return Member(Value(node.target), property.empty() ? node.name : std::string_view(property),
                  node.position);
  }

  Members Either(const Expr& node, std::size_t first = 0) {
    Members out = Members::Nothing();
    const auto children = ast_.children(node);
    for (std::size_t i = first; i < children.size(); ++i) {
      out = Members::Either(out, Value(children[i].expr));
    }
    return out;
  }

  Members Listed(const Expr& node) { return Either(node).List(); }

  Members Called(const Expr& node) {
    const auto arguments = ast_.children(node);
    if (node.target != cel::kNoExpr) return OnValue(node);
    if (node.name == "_?_:_") {
      Value(arguments[0].expr);
      return Either(node, 1);
    }
    if (node.name == "_+_" || node.name == "__orValueCompat__" || node.name == "dyn" ||
        node.name == "optional.of") {
      return Either(node);
    }
    if (node.name == "optional.none") return Members::Nothing();
    if (const auto access = cel::AccessOf(ast_, node)) {
      const Members of = Value(access->owner);
      if (access->key) return Member(of, *access->key, node.position);
      Value(access->index);
      return of.Item();
    }
    for (const cel::Child& argument : arguments) Value(argument.expr);
    return {};
  }

  Members OnValue(const Expr& node) {
    const Members of = Value(node.target);
    const Members argument = Either(node);
    const auto is_one = [&](std::initializer_list<std::string_view> names) {
      return std::ranges::find(names, node.name) != names.end();
    };
    if (is_one({"orValue", "or"})) return Members::Either(of, argument);
    if (is_one({"value", "distinct", "reverse", "slice", "sort"})) return of;
    if (is_one({"first", "last"})) return of.Item();
    if (node.name == "flatten") return of.Flat();
    // `optional.of(x)`, where `optional` is no variable.
    if (is_one({"of", "ofNonZeroValue"}) && ast_.node(node.target).name == "optional") {
      return argument;
    }
    return {};
  }

  // `Object.spec.template{replicas: 1}`: the name of the type is the path of the value.
  Members Built(const Expr& node) {
    constexpr std::string_view kObject = "Object";
    Members at;
    if (node.name == kObject || node.name.starts_with("Object.")) {
      at = Variable("object");
      std::string_view rest = node.name.substr(kObject.size());
      while (!rest.empty()) {
        rest.remove_prefix(1);
        const std::string_view step = rest.substr(0, rest.find('.'));
        rest.remove_prefix(step.size());
        at = Member(at, step, node.position);
        while (at.is_list()) at = at.Item();
      }
    }
    for (const cel::Child& child : ast_.children(node)) {
      const std::string property = cel::UnescapeProperty(child.field);
      Member(at, property.empty() ? child.field : std::string_view(property), child.position);
      Value(child.expr);
    }
    return at;
  }

  // What the macros all, exists, filter, map and cel.bind become.
  Members Folded(const cel::Comprehension& fold) {
    const Members range = Value(fold.range);
    const Members item = range.Item();
    const std::size_t outside = locals_.size();
    if (fold.iter_var2.empty()) {
      locals_.emplace_back(fold.iter_var, item);
    } else {
      locals_.emplace_back(fold.iter_var, Members());
      locals_.emplace_back(fold.iter_var2, item);
    }
    const Members init = Value(fold.init);
    const std::size_t accu = locals_.size();
    locals_.emplace_back(fold.accu_var, init);
    Value(fold.condition);
    Members step = Value(fold.step);
    locals_[accu].second = Members::Either(init, step);
    Members out = Value(fold.result);
    locals_.resize(outside);
    return out;
  }

  const cel::Ast& ast_;
  const KnownVariables& variables_;
  std::vector<std::pair<std::string_view, Members>> locals_;
};

}  // namespace

std::vector<Members> MembersOfNodes(const cel::Ast& ast, const KnownVariables& variables) {
  CelWalk walk(ast, variables);
  walk.Value(ast.root);
  return std::move(walk.of_node);
}

std::vector<UnknownMember> UnknownMembersOfCel(std::string_view source,
                                               const KnownVariables& variables, Members* result) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
  CelWalk walk(ast, variables);
  Members value = walk.Value(ast.root);
  if (result != nullptr) *result = std::move(value);
  // The text of a macro may stand in the tree more than once.
  std::vector<UnknownMember>& found = walk.unknown;
  std::ranges::sort(found, {}, [](const UnknownMember& member) {
    return std::pair(member.position, std::string_view(member.name));
  });
  const auto same = [](const UnknownMember& a, const UnknownMember& b) {
    return a.position == b.position && a.name == b.name;
  };
  found.erase(std::unique(found.begin(), found.end(), same), found.end());
  return std::move(found);
}

}  // namespace portcullis::guide
