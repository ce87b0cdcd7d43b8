#include "autogen/failing_patches.h"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "cel/check/schema_types.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "schema/schema.h"

namespace portcullis::autogen {
namespace {

using schema::NodeKind;
using schema::Schema;

// Describes the parts of Go values that a CEL value may hold. The first set has the schemas of the
// parts that the value may be itself. The second has those of its items or members, if the
// expression has built it, and so on.
using Copies = std::vector<std::set<const Schema*>>;
// Maps a name such as `object`, `request.userInfo` or `variables.limits` to its value.
using CopiesByName = std::map<std::string, Copies, std::less<>>;

Copies EitherCopy(Copies a, const Copies& b) {
  a.resize(std::max(a.size(), b.size()));
  for (std::size_t i = 0; i < b.size(); ++i) a[i].insert(b[i].begin(), b[i].end());
  return a;
}

// Describes a new list, map or object that has such items.
Copies HolderOf(Copies items) {
  if (!items.empty()) items.emplace(items.begin());
  return items;
}

// Describes the member `name` of a value. Without a name, it describes any item or member.
Copies InnerCopy(const Copies& holder, std::optional<std::string_view> name = {}) {
  if (holder.empty()) return {};
  std::set<const Schema*> parts;
  for (const Schema* outer : holder.front()) {
    if (outer->kind != NodeKind::kObject) {
      parts.insert(outer->element);
    } else if (name) {
      parts.insert(outer->Child(*name));
    } else {
      for (const schema::Field& field : outer->fields()) parts.insert(field.schema);
    }
  }
  // Scalars, and documents that the API server keeps as they were written, can be copied.
  std::erase_if(parts, [](const Schema* part) {
    return part == nullptr || (part->kind != NodeKind::kObject && part->kind != NodeKind::kMap &&
                               part->kind != NodeKind::kList);
  });
  return EitherCopy({parts}, {holder.begin() + 1, holder.end()});
}

// Follows the parts of Go values through one expression.
class CopyTracer {
 public:
  CopyTracer(const cel::Ast& ast, CopiesByName names) : ast_(ast), names_(std::move(names)) {}

  // The parser limits the depth of the recursion.
  Copies Of(cel::ExprId id) {
    if (id == cel::kNoExpr) return {};
    const cel::Expr& node = ast_.node(id);
    switch (node.kind) {
      case cel::ExprKind::kIdent:
        return names_[std::string(node.name)];
      case cel::ExprKind::kSelect: {
        const Copies member = MemberOf(node.target, node.name);
        return node.test_only ? Copies() : member;
      }
      case cel::ExprKind::kCall:
        return OfCall(node);
      case cel::ExprKind::kComprehension:
        return OfLoop(ast_.comprehension(node));
      case cel::ExprKind::kList:
      case cel::ExprKind::kMap:
      case cel::ExprKind::kStruct:
        return OfLiteral(node);
      case cel::ExprKind::kConst:
      case cel::ExprKind::kNone:
        break;
    }
    return {};
  }

  // The positions of the values that hold a copy, in the patches that Of has met.
  const std::set<std::uint32_t>& copying() const { return copying_; }

 private:
  Copies MemberOf(cel::ExprId holder, std::optional<std::string_view> written) {
    if (!written) return InnerCopy(Of(holder));
    const std::string unescaped = cel::UnescapeProperty(*written);
    const std::string name = unescaped.empty() ? std::string(*written) : unescaped;
    if (ast_.node(holder).kind == cel::ExprKind::kIdent) {
      const auto known = names_.find(std::string(ast_.node(holder).name) + "." + name);
      if (known != names_.end()) return known->second;
    }
    return InnerCopy(Of(holder), name);
  }

  Copies OfLiteral(const cel::Expr& node) {
    Copies items;
    for (const cel::Child& child : ast_.children(node)) {
      const Copies item = Of(child.expr);
      const bool is_copy = std::ranges::any_of(item, [](const auto& one) { return !one.empty(); });
      if (node.name == "JSONPatch" && child.field == "value" && is_copy)
        copying_.insert(child.position);
      items = EitherCopy(std::move(items), item);
    }
    return HolderOf(std::move(items));
  }

  Copies OfCall(const cel::Expr& node) {
    const auto is = [&node](std::initializer_list<std::string_view> names) {
      return std::ranges::count(names, node.name) != 0;
    };
    const auto arguments = ast_.children(node);
    if (const auto access = cel::AccessOf(ast_, node)) return MemberOf(access->owner, access->key);
    if (is({"cel.@mapInsert"}) && arguments.size() == 3)
      return EitherCopy(Of(arguments[0].expr), HolderOf(Of(arguments[2].expr)));
    Copies operands = Of(node.target);
    for (const cel::Child& argument : arguments)
      operands = EitherCopy(std::move(operands), Of(argument.expr));
    if (is({"_?_:_", "dyn", "of", "ofNonZeroValue", "or", "orValue", "value", "__orValueCompat__"}))
      return operands;
    if (is({"first", "last"})) return InnerCopy(operands);
    if (is({"flatten"}))
      return HolderOf(EitherCopy(InnerCopy(operands), InnerCopy(InnerCopy(operands))));
    if (is({"_+_", "slice", "distinct", "reverse", "sort", "@sortByAssociatedKeys", "unwrap",
            "unwrapOpt", "cel.@mapInsert"}))
      return HolderOf(InnerCopy(operands));
    return {};
  }

  Copies OfLoop(const cel::Comprehension& loop) {
    const Copies item = InnerCopy(Of(loop.range));
    const Copies start = Of(loop.init);
    // With two variables, the first is the index or the key.
    const bool has_index = !loop.iter_var2.empty();
    std::vector<std::pair<std::string, Copies>> hidden;
    const auto declare = [&](std::string_view name, const Copies& value) {
      hidden.emplace_back(name, std::exchange(names_[std::string(name)], value));
    };
    declare(loop.iter_var, has_index ? Copies() : item);
    if (has_index) declare(loop.iter_var2, item);
    declare(loop.accu_var, start);
    const Copies sum = EitherCopy(start, Of(loop.step));
    names_[std::string(loop.accu_var)] = sum;
    const Copies result = Of(loop.result);
    for (auto& [name, value] : hidden) names_[name] = std::move(value);
    return result;
  }

  const cel::Ast& ast_;
  CopiesByName names_;
  std::set<std::uint32_t> copying_;
};

// Returns the schemas of the built-in kinds that the rules may match. CEL sees a custom resource as
// plain maps in every version.
std::set<const Schema*> SchemasMatchedBy(const doc::Value& spec) {
  std::set<const Schema*> schemas;
  for (const doc::Value& rule : model::CelSpec(spec).constraints().rules()) {
    const auto names = [&rule](std::string_view field, std::string_view wanted) {
      return std::ranges::any_of(doc::StringViewsAt(rule, field), [wanted](std::string_view name) {
        name = name.substr(0, name.find('/'));
        return name == "*" || name == wanted;
      });
    };
    for (const schema::Kind& kind : schema::kBuiltinKinds) {
      if (kind.schema != nullptr && names("apiGroups", kind.group) &&
          names("resources", kind.plural))
        schemas.insert(kind.schema);
    }
  }
  return schemas;
}

CopiesByName GoValuesOfRequest(const doc::Value& spec) {
  const auto of_kind = [](std::string_view api_version, std::string_view name) {
    const schema::Kind* kind = schema::TypeTable::Builtin().FindKind(api_version, name);
    return kind == nullptr || kind->schema == nullptr ? Copies() : Copies{{kind->schema}};
  };
  const doc::Value param_kind = model::CelSpec(spec).param_kind();
  const Copies object = {SchemasMatchedBy(spec)};
  CopiesByName names = {
      {"object", object},
      {"oldObject", object},
      {"namespaceObject", of_kind("v1", "Namespace")},
      {"params", of_kind(param_kind.StringAt("apiVersion"), param_kind.StringAt("kind"))},
      {"request.userInfo",
       InnerCopy(InnerCopy(of_kind("authentication.k8s.io/v1", "TokenReview"), "status"), "user")}};
  // The request has no schema. Like the `data` of a ConfigMap, these parts of it hold scalars.
  for (const char* name : {"request", "request.kind", "request.requestKind", "request.resource",
                           "request.requestResource"})
    names[name] = InnerCopy(of_kind("v1", "ConfigMap"), "data");
  return names;
}

}  // namespace

std::vector<FailingPatch> FindFailingPatches(const doc::Value& spec, int kubernetes) {
  std::vector<FailingPatch> found;
  if (kubernetes < 37 || model::CelSpec(spec).mutations().empty()) return found;
  CopiesByName names = GoValuesOfRequest(spec);
  const auto trace = [&](const model::Expression& expression) {
    cel::Ast ast;
    if (!cel::ParseWithAllMacros(expression.source, ast)) return Copies();
    CopyTracer tracer(ast, names);
    Copies value = tracer.Of(ast.root);
    for (const std::uint32_t position : tracer.copying()) {
      found.push_back({doc::ParsePath(expression.path).value_or({}), position,
                       "from Kubernetes 1.37 on, a native JSON Patch denies the request if its "
                       "value holds a list, map or object that is copied from a built-in object",
                       "copy only strings, numbers and booleans, and add to a list item by item"});
    }
    return value;
  };
  const std::vector<model::Expression> expressions = model::ExpressionsOf(spec);
  for (const model::Expression& one : expressions) {
    if (one.role != model::Role::kVariable) continue;
    Copies value = trace(one);
    names["variables." + std::string(one.owner.StringAt("name"))] = std::move(value);
  }
  for (const model::Expression& one : expressions) {
    if (one.role == model::Role::kJsonPatch) trace(one);
  }
  return found;
}

}  // namespace portcullis::autogen
