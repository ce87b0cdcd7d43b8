#include "mistakes/certain_failures.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/accessors.h"
#include "guide/cel_trees.h"
#include "match/match_resources.h"
#include "mistakes/matched_objects.h"
#include "patch/merge_parts.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/load.h"
#include "schema/cluster_schemas.h"

namespace portcullis::mistakes {
namespace {

using patch::TypeRef;

// A field of the matched object, with the type that the merge of an apply configuration gives it.
struct TypedField {
  TypeRef type = TypeRef::Of(nullptr);
  std::string path = {};
  // False below the key of a map, where the API server does not look for atomic fields.
  bool refuses_atomics = false;
  // True in a custom resource, whose CRD may get a new field together with the policy.
  bool may_gain_fields = false;

  bool exists() const { return type.kind != TypeRef::Kind::kNothing; }

  TypedField Member(std::string_view name) const {
    // The request supplies the object's type, and CEL escapes some names with two underscores.
    const bool is_type = path.empty() && (name == "apiVersion" || name == "kind");
    if (type.kind != TypeRef::Kind::kSchema || is_type || name.find("__") != name.npos) return {};
    const patch::Atom atom = patch::Resolve(type);
    if (!atom.is_map) return {};
    const schema::Field* field = atom.FindField(name);
    if (field == nullptr && may_gain_fields) return {};
    return {field != nullptr ? TypeRef::Of(field->schema) : atom.map_element,
            path + (path.empty() ? "" : ".") + std::string(name),
            refuses_atomics && field != nullptr, may_gain_fields};
  }
};

bool IsChoice(const cel::Expr& node) {
  return node.kind == cel::ExprKind::kCall && node.name == "_?_:_";
}

// Returns why the merge rejects every value that this node of an apply configuration can give to
// `field`, or "" if some value may be merged. The parser limits the depth of the recursion.
std::string WhyNeverMerged(const cel::Ast& ast, cel::ExprId id, const TypedField& field,
                           bool is_in_literal) {
  const cel::Expr& node = ast.node(id);
  const auto parts = ast.children(node);
  if (!field.exists()) return "it sets `" + field.path + "`, which does not exist";
  if (field.type.kind != TypeRef::Kind::kSchema) return {};
  if (IsChoice(node)) {
    if (WhyNeverMerged(ast, parts[2].expr, field, is_in_literal).empty()) return {};
    return WhyNeverMerged(ast, parts[1].expr, field, is_in_literal);
  }
  if (node.kind == cel::ExprKind::kConst) {
    base::Arena arena;
    return patch::CheckTyped(arena, field.type, node.value, {}).empty()
               ? ""
               : "it gives `" + field.path + "` a value of the wrong type";
  }
  const patch::Atom atom = patch::Resolve(field.type);
  if (atom.is_map == atom.is_list) return {};
  if (field.refuses_atomics &&
      (atom.is_map ? atom.atomic_map : atom.list == patch::ListRelation::kAtomic))
    return "it sets the atomic field `" + field.path + "`";
  if (node.kind == cel::ExprKind::kList && atom.is_list) {
    const TypedField item{atom.list_element, field.path + "[]", field.refuses_atomics,
                          field.may_gain_fields};
    for (const cel::Child& part : parts) {
      std::string why = part.optional ? "" : WhyNeverMerged(ast, part.expr, item, true);
      if (!why.empty()) return why;
    }
    return {};
  }
  const bool is_map = node.kind == cel::ExprKind::kMap;
  if (!is_map && node.kind != cel::ExprKind::kStruct) return {};
  if (is_map && is_in_literal) return "it writes `" + field.path + "` as a map without a type";
  // If a name is repeated, only its last value counts.
  std::map<std::string_view, cel::ExprId> members;
  for (std::size_t i = 0; i < parts.size(); i += is_map ? 2 : 1) {
    const auto name = is_map ? guide::TextOfNode(ast, parts[i].expr) : parts[i].field;
    if (!name) continue;
    members[*name] = parts[i].optional ? cel::kNoExpr : parts[is_map ? i + 1 : i].expr;
  }
  for (const auto& [name, value] : members) {
    std::string why =
        value == cel::kNoExpr ? "" : WhyNeverMerged(ast, value, field.Member(name), is_map);
    if (!why.empty()) return why;
  }
  return {};
}

// Finds the expressions of a validating policy that always read a field that does not exist.
class FailingReads {
 public:
  struct Known {
    TypedField field = {};     // the field of the object that the expression gives, if it is one
    std::string failure = {};  // why the expression always fails, or "" if it may succeed
  };

  FailingReads(const schema::Schema& object, bool only_creates)
      : object_{TypeRef::Of(&object)}, only_creates_(only_creates) {}

  // Declares a variable of the policy. Call it for the variables in their order.
  void Declare(std::string_view name, std::string_view source) {
    Known known = Of(source);
    variables_[std::string(name)] = std::move(known);
  }

  Known Of(std::string_view source) const {
    cel::Ast ast;
    return guide::ParseAnyCel(source, ast) ? Of(ast, ast.root) : Known();
  }

 private:
  // The body of a loop is never visited, so no name that this function meets is a loop variable.
  Known Of(const cel::Ast& ast, cel::ExprId id) const {
    const cel::Expr& node = ast.node(id);
    if (node.kind == cel::ExprKind::kIdent)
      return {node.name == "object" || node.name == "oldObject" ? object_ : TypedField()};
    if (node.kind == cel::ExprKind::kSelect) return OfSelection(ast, node);
    if (node.kind == cel::ExprKind::kCall) return {.failure = FailureOfCall(ast, node)};
    if (node.kind == cel::ExprKind::kComprehension)
      return {.failure = Of(ast, ast.comprehension(node).range).failure};
    return {};
  }

  Known OfSelection(const cel::Ast& ast, const cel::Expr& node) const {
    const Known owner = Of(ast, node.target);
    if (!owner.failure.empty() || node.test_only) return {.failure = owner.failure};
    const cel::Expr& target = ast.node(node.target);
    const std::string_view variable = target.kind == cel::ExprKind::kIdent ? target.name : "";
    if (const auto known = variables_.find(node.name);
        variable == "variables" && known != variables_.end())
      return known->second;
    if (variable == "oldObject" && only_creates_)
      return {.failure = "it reads `oldObject`, which is null on CREATE"};
    TypedField field = owner.field.Member(node.name);
    if (field.exists()) return {std::move(field)};
    return {.failure = "it reads `" + field.path + "`, which does not exist"};
  }

  std::string FailureOfCall(const cel::Ast& ast, const cel::Expr& node) const {
    // These functions fail whenever one of their operands does.
    constexpr std::string_view kStrict[] = {
        "_==_", "_!=_", "_<_",  "_<=_", "_>_",      "_>=_",     "!_",         "_+_",     "_-_",
        "@in",  "_[_]", "size", "int",  "contains", "endsWith", "startsWith", "matches", "string"};
    std::vector<std::string> failures;
    for (const cel::Child& part : ast.children(node))
      failures.push_back(Of(ast, part.expr).failure);
    if (IsChoice(node)) {
      if (!failures[0].empty()) return failures[0];
      failures.erase(failures.begin());
    }
    if (IsChoice(node) || node.name == "_&&_" || node.name == "_||_")
      return std::ranges::count(failures, std::string()) == 0 ? failures.front() : "";
    if (std::ranges::count(kStrict, node.name) == 0) return {};
    // An index into an absent optional value is not evaluated.
    if (node.name == "_[_]") return failures.front();
    if (node.target != cel::kNoExpr) failures.push_back(Of(ast, node.target).failure);
    std::erase(failures, std::string());
    return failures.empty() ? "" : failures.front();
  }

  TypedField object_;
  bool only_creates_;
  std::map<std::string, Known, std::less<>> variables_;
};

base::ErrorList FailuresOfMutations(const doc::Value& spec, const schema::Schema& object) {
  const TypedField root{TypeRef::Of(&object),
                        {},
                        !doc::BoolAt(spec, {"evaluation", "useServerSideApply"}),
                        object.origin != schema::Origin::kBuiltin};
  base::ErrorList out;
  const auto mutations = doc::Items(spec, "mutations");
  for (std::size_t i = 0; i < mutations.size(); ++i) {
    cel::Ast ast;
    if (mutations[i].StringAt("patchType") != "ApplyConfiguration" ||
        !guide::ParseAnyCel(doc::MapAt(mutations[i], "applyConfiguration").StringAt("expression"),
                            ast))
      continue;
    if (std::string why = WhyNeverMerged(ast, ast.root, root, false); !why.empty()) {
      out.emplace_back(base::ErrorCode::kRefused, std::move(why),
                       policy::Index("spec.mutations", i) + ".applyConfiguration.expression");
    }
  }
  return out;
}

base::ErrorList FailuresOfValidations(const doc::Value& spec, const schema::Schema& object,
                                      bool only_creates) {
  // A match condition may test for the field, and a CRD need not declare all that its objects have.
  if (!doc::Items(spec, "matchConditions").empty() || object.origin != schema::Origin::kBuiltin)
    return {};
  FailingReads reads(object, only_creates);
  for (const doc::Value& variable : doc::Items(spec, "variables"))
    reads.Declare(variable.StringAt("name"), variable.StringAt("expression"));
  base::ErrorList out;
  const auto validations = doc::Items(spec, "validations");
  for (std::size_t i = 0; i < validations.size(); ++i) {
    if (std::string why = reads.Of(validations[i].StringAt("expression")).failure; !why.empty()) {
      out.emplace_back(base::ErrorCode::kRefused, std::move(why),
                       policy::Index("spec.validations", i) + ".expression");
    }
  }
  return out;
}

bool DeniesOnError(const doc::Value& spec, policy::Verb verb) {
  if (spec.StringAt("failurePolicy") == "Ignore" || !IsAboutRequests(spec) ||
      !policy::kyverno::IsEnabled(doc::MapAt(spec, "evaluation"), "admission"))
    return false;
  const auto actions = doc::StringViewsAt(spec, "validationActions");
  return verb == policy::Verb::kMutate ||
         (verb == policy::Verb::kValidate &&
          (actions.empty() || std::ranges::count(actions, "Deny") != 0));
}

// Returns every served version of the matched kinds, or nothing if one of them is unknown.
std::set<const schema::Kind*> AllMatchedVersions(const doc::Value& spec,
                                                 const schema::TypeTable& types) {
  std::set<const schema::Kind*> out;
  for (const schema::Kind* kind : KindsOfConstraints(spec, types)) {
    if (kind == nullptr) return {};
    if (!out.insert(kind).second) continue;
    for (const schema::Kind* other : match::EquivalentKinds(types, kind->group, kind->plural))
      out.insert(other);
  }
  return out;
}

}  // namespace

base::ErrorList FindCertainFailures(const doc::Value& policy, const schema::TypeTable& types) {
  const policy::PolicyKind* type = policy::FindPolicyKind(policy.StringAt("kind"));
  const doc::Value spec = doc::MapAt(policy, "spec");
  if (type == nullptr || type->family != policy::Family::kKyvernoCel ||
      !DeniesOnError(spec, type->verb))
    return {};
  std::uint8_t operations = 0;
  for (const match::Rule& rule :
       match::MatchResources::FromValue(doc::MapAt(spec, "matchConstraints")).rules)
    operations |= rule.operations;
  const bool mutates = type->verb == policy::Verb::kMutate;
  // A deletion is never mutated.
  if (mutates && operations == BitOf(match::Operation::kDelete)) return {};
  std::map<std::pair<std::string, std::string>, base::Error> found;
  for (const schema::Kind* kind : AllMatchedVersions(spec, types)) {
    const schema::ClusterSchema of_cluster =
        schema::FindClusterSchema(kind->schema, {kind->group, kind->version}, kind->kind);
    const schema::Schema* object = of_cluster.root ? of_cluster.root.get() : kind->schema;
    // The server's copy of an OpenAPI document may be out of date.
    if (object == nullptr || of_cluster.is_published || !of_cluster.problem.empty() ||
        (object->origin == schema::Origin::kBuiltin && schema::IsTargetNewer()))
      return {};
    const base::ErrorList failures =
        mutates
            ? FailuresOfMutations(spec, *object)
            : FailuresOfValidations(spec, *object, operations == BitOf(match::Operation::kCreate));
    if (failures.empty()) return {};
    for (const base::Error& failure : failures)
      found.try_emplace({failure.path, failure.message}, failure);
  }
  base::ErrorList out;
  for (auto& [key, failure] : found) out.push_back(std::move(failure));
  return out;
}

}  // namespace portcullis::mistakes
