// Which members an expression of JMESPath asks for.

#include <utility>

#include "guide/members.h"
#include "jmespath/syntax.h"

namespace portcullis::guide {
namespace {

using jmespath::syntax::Kind;
using jmespath::syntax::Node;

class JmespathWalk {
 public:
  explicit JmespathWalk(const KnownVariables& variables) : variables_(variables) {}

  // `current`: what `@` is; null where the variables are at hand. Trees are not too high to
  // recurse.
  Members Value(const Node& node, const Members* current) {
    const auto child = [&](std::size_t i) -> const Node& { return *node.children[i]; };
    switch (node.kind) {
      case Kind::kField:
        // In `protocol == null` it is a field that nothing has, which gives what the author means.
        if (node.name == "null") return Members::Nothing();
        if (current != nullptr && node.hole >= 0) {
          std::vector<UnknownMember> ignored;  // a nested variable may give any name
          return current->Member(node.name, ignored);
        }
        if (current != nullptr) return current->Member(node.name, unknown);
        return Variable(node.name);
      case Kind::kSubexpression:
        if (current == nullptr && child(0).kind == Kind::kField && child(1).kind == Kind::kField) {
          const std::string name = std::string(child(0).name) + "." + std::string(child(1).name);
          if (variables_.contains(name)) return Variable(name);
        }
        return Behind(child(0), child(1), current);
      case Kind::kPipe:
        return Behind(child(0), child(1), current);
      case Kind::kIndexExpression: {
        const Members of = Value(child(0), current);
        return child(1).kind == Kind::kSlice ? of : of.Item();
      }
      case Kind::kFlatten:
        return Value(child(0), current).Flat();
      case Kind::kProjection:
      case Kind::kFilterProjection: {
        const Members item = Value(child(0), current).Item();
        if (node.kind == Kind::kFilterProjection) Value(child(2), &item);
        return Value(child(1), &item).List();
      }
      case Kind::kOrExpression:
        return Members::Either(Value(child(0), current), Value(child(1), current));
      case Kind::kAndExpression:
        Value(child(0), current);
        return Value(child(1), current);
      case Kind::kMultiSelectList: {
        Members item = Members::Nothing();
        for (const Node* one : node.children) item = Members::Either(item, Value(*one, current));
        return item.List();
      }
      case Kind::kCurrentNode:
      case Kind::kIdentity:
        return current == nullptr ? Members() : *current;
      case Kind::kLiteral:
        return Members::Nothing();
      case Kind::kExpRef: {
        const Members anything;  // the elements of another argument
        Value(child(0), &anything);
        return {};
      }
      case Kind::kValueProjection: {
        Value(child(0), current);
        const Members anything;  // members of many names
        Value(child(1), &anything);
        return {};
      }
      default:
        break;
    }
    for (const Node* one : node.children) Value(*one, current);
    return {};
  }

  std::vector<UnknownMember> unknown;

 private:
  Members Behind(const Node& left, const Node& right, const Members* current) {
    const Members of = Value(left, current);
    return Value(right, &of);
  }

  Members Variable(std::string_view name) const {
    const auto known = variables_.find(name);
    return known == variables_.end() ? Members() : known->second;
  }

  const KnownVariables& variables_;
};

}  // namespace

std::vector<UnknownMember> UnknownMembersOfJmespath(std::string_view source,
                                                    const KnownVariables& variables,
                                                    Members* result) {
  const auto tree = jmespath::syntax::Parse(source);
  if (!tree.ok()) return {};
  JmespathWalk walk(variables);
  Members value = walk.Value((*tree)->root(), nullptr);
  if (result != nullptr) *result = std::move(value);
  return std::move(walk.unknown);
}

}  // namespace portcullis::guide
