#include "mistakes/certain_failures.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "match/match_resources.h"
#include "mistakes/matched_objects.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "patch/merge_parts.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/classic/match.h"
#include "schema/cluster_schemas.h"
#include "variables/template.h"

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
    const auto name = is_map ? cel::TextOfNode(ast, parts[i].expr) : parts[i].field;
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

std::string ReadsMissingField(const TypedField& field) {
  return "it reads `" + field.path + "`, which does not exist";
}

// Finds the CEL expressions of a policy that always read a field that does not exist.
class FailingReads {
 public:
  struct Known {
    TypedField field = {};     // the field of the object that the expression gives, if it is one
    std::string failure = {};  // why the expression always fails, or "" if it may succeed
  };

  // `owner` is the part of the policy that has the `variables`. A CRD need not declare all that its
  // objects have, so only a built-in kind can lack a field.
  FailingReads(const doc::Value& owner, const schema::Schema& object, bool only_creates)
      : object_{TypeRef::Of(object.origin == schema::Origin::kBuiltin ? &object : nullptr)},
        only_creates_(only_creates) {
    for (const doc::Value& variable : model::CelSpec(owner).variables()) {
      Known known = Of(variable.StringAt("expression"));
      variables_[std::string(variable.StringAt("name"))] = std::move(known);
    }
  }

  // Returns a failure for each item of the list at `path` whose `expression` always fails.
  base::ErrorList OfItems(std::span<const doc::Value> items, const std::string& path) const {
    base::ErrorList out;
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (std::string why = Of(items[i].StringAt("expression")).failure; !why.empty()) {
        out.emplace_back(base::ErrorCode::kRefused, std::move(why),
                         policy::Index(path, i) + ".expression");
      }
    }
    return out;
  }

  Known Of(std::string_view source) const {
    cel::Ast ast;
    return cel::ParseWithAllMacros(source, ast) ? Of(ast, ast.root) : Known();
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
    if (node.kind != cel::ExprKind::kList && node.kind != cel::ExprKind::kMap &&
        node.kind != cel::ExprKind::kStruct)
      return {};
    for (const cel::Child& part : ast.children(node)) {
      if (std::string failure = Of(ast, part.expr).failure; !failure.empty())
        return {.failure = std::move(failure)};
    }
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
    return {.failure = ReadsMissingField(field)};
  }

  std::string FailureOfCall(const cel::Ast& ast, const cel::Expr& node) const {
    // These functions fail whenever one of their operands does.
    constexpr std::string_view kStrict[] = {
        "_==_", "_!=_", "_<_", "_<=_",     "_>_",      "_>=_",       "!_",      "_+_",   "_-_",
        "@in",  "size", "int", "contains", "endsWith", "startsWith", "matches", "string"};
    std::vector<std::string> failures;
    for (const cel::Child& part : ast.children(node))
      failures.push_back(Of(ast, part.expr).failure);
    if (IsChoice(node)) {
      if (!failures[0].empty()) return failures[0];
      failures.erase(failures.begin());
    }
    if (IsChoice(node) || node.name == "_&&_" || node.name == "_||_")
      return std::ranges::count(failures, std::string()) == 0 ? failures.front() : "";
    // An index into an absent optional value is not evaluated.
    if (cel::AccessOf(ast, node).value_or(cel::Access()).is_required_index())
      return failures.front();
    if (std::ranges::count(kStrict, node.name) == 0) return {};
    if (node.target != cel::kNoExpr) failures.push_back(Of(ast, node.target).failure);
    std::erase(failures, std::string());
    return failures.empty() ? "" : failures.front();
  }

  TypedField object_;
  bool only_creates_;
  std::map<std::string, Known, std::less<>> variables_;
};

// Returns the failures that `find` gives for the schemas of all served versions of the kinds.
// Returns nothing if one of those is unknown, or has no failure.
base::ErrorList FailuresOfAllKinds(std::span<const schema::Kind* const> kinds,
                                   const schema::TypeTable& types,
                                   absl::FunctionRef<base::ErrorList(const schema::Schema&)> find) {
  std::set<const schema::Kind*> versions;
  for (const schema::Kind* kind : kinds) {
    if (kind == nullptr) return {};
    if (!versions.insert(kind).second) continue;
    for (const schema::Kind* other : match::EquivalentKinds(types, kind->group, kind->plural))
      versions.insert(other);
  }
  std::map<std::pair<std::string, std::string>, base::Error> found;
  for (const schema::Kind* kind : versions) {
    const schema::ClusterSchema of_cluster =
        schema::FindClusterSchema(kind->schema, {kind->group, kind->version}, kind->kind);
    const schema::Schema* object = of_cluster.root ? of_cluster.root.get() : kind->schema;
    // The server's copy of an OpenAPI document may be out of date.
    if (object == nullptr || of_cluster.is_published || !of_cluster.problem.empty() ||
        (object->origin == schema::Origin::kBuiltin && schema::IsTargetNewer()))
      return {};
    const base::ErrorList failures = find(*object);
    if (failures.empty()) return {};
    for (const base::Error& failure : failures)
      found.try_emplace({failure.path, failure.message}, failure);
  }
  base::ErrorList out;
  for (auto& [key, failure] : found) out.push_back(std::move(failure));
  return out;
}

// `reads` is null if a match condition may test for the fields that the mutations read.
base::ErrorList FailuresOfMutations(const doc::Value& spec, const schema::Schema& object,
                                    const FailingReads* reads) {
  const TypedField root{TypeRef::Of(&object),
                        {},
                        !model::CelSpec(spec).replaces_atomics(),
                        object.origin != schema::Origin::kBuiltin};
  base::ErrorList out;
  const auto mutations = model::CelSpec(spec).mutations();
  for (std::size_t i = 0; i < mutations.size(); ++i) {
    const auto mutation = model::Mutation::Of(mutations[i]);
    const bool is_merged = !mutation.is_json_patch;
    const std::string body(mutation.body_name);
    const std::string_view source = mutation.expression;
    std::string why;
    if (cel::Ast ast; is_merged && cel::ParseWithAllMacros(source, ast))
      why = WhyNeverMerged(ast, ast.root, root, false);
    if (why.empty() && reads != nullptr) why = reads->Of(source).failure;
    if (!why.empty()) {
      out.emplace_back(base::ErrorCode::kRefused, std::move(why),
                       policy::Index("spec.mutations", i) + "." + body + ".expression");
    }
    // A JSON Patch can add any field, which the next mutation may then read.
    if (!is_merged) reads = nullptr;
  }
  return out;
}

bool DeniesOnError(const doc::Value& policy, policy::Verb verb) {
  const auto spec = model::CelSpec::Of(policy);
  if (spec.ignores_errors() || !IsAboutRequests(policy) || !spec.on_admission()) return false;
  return verb == policy::Verb::kMutate ||
         ((verb == policy::Verb::kValidate || verb == policy::Verb::kVerifyImages) &&
          spec.actions().deny);
}

base::ErrorList FailuresOfCelPolicy(const doc::Value& spec, policy::Verb verb,
                                    const schema::TypeTable& types) {
  const model::CelSpec decoded(spec);
  std::uint8_t operations = 0;
  for (const match::Rule& rule :
       match::MatchResources::FromValue(decoded.constraints().written()).rules)
    operations |= rule.operations;
  // A deletion is never mutated, and its images are not verified.
  if (verb != policy::Verb::kValidate && operations == BitOf(match::Operation::kDelete)) return {};
  const auto conditions = decoded.match_conditions();
  return FailuresOfAllKinds(
      KindsOfConstraints(spec, types), types, [&](const schema::Schema& object) {
        const FailingReads reads(spec, object, operations == BitOf(match::Operation::kCreate));
        // A condition that can be false may test for the missing field, and then hides the error.
        base::ErrorList out = reads.OfItems(conditions, "spec.matchConditions");
        if (!out.empty() && out.size() == conditions.size()) return out;
        if (verb == policy::Verb::kMutate)
          return FailuresOfMutations(spec, object, conditions.empty() ? &reads : nullptr);
        if (!conditions.empty()) return base::ErrorList();
        return reads.OfItems(decoded.validations(), "spec.validations");
      });
}

// Returns the `key` and the `value` of the first of a classic rule's conditions, which alone is
// evaluated for every request. The conditions are a list, or a map with `any` and `all`.
std::vector<model::Field> SidesOfFirstCondition(doc::Value conditions, std::string path) {
  if (conditions.is_map()) {
    const char* block = doc::Items(conditions, "any").empty() ? "all" : "any";
    conditions = doc::FieldAt(conditions, block);
    path = policy::Child(path, block);
  }
  const auto is_condition = [](const doc::Value& item) {
    return item.Find("any") == nullptr && item.Find("all") == nullptr;
  };
  if (!conditions.is_list() || conditions.size() == 0 ||
      !std::ranges::all_of(conditions.as_list(), is_condition))
    return {};
  const doc::Value& first = conditions.as_list().front();
  path = policy::Index(path, 0);
  return {{doc::FieldAt(first, "key"), policy::Child(path, "key")},
          {doc::FieldAt(first, "value"), policy::Child(path, "value")}};
}

// Returns the parts of a classic rule whose variables are substituted for every matched request.
std::vector<model::Field> AlwaysSubstituted(const model::Rule& rule) {
  using Form = model::Check::Form;
  if (rule.preconditions)
    return SidesOfFirstCondition(rule.preconditions.value, rule.preconditions.path);
  if (rule.mutate.form == model::Change::Form::kMerge) return {rule.mutate.merge};
  const model::Check& check = rule.validate;
  if (check.is_pattern()) return {check.form == Form::kPattern ? check.pattern : check.any_pattern};
  if (check.form != Form::kDeny) return {};
  return SidesOfFirstCondition(doc::FieldAt(check.deny.value, "conditions"),
                               policy::Child(check.deny.path, "conditions"));
}

// Returns why a variable such as `{{ request.object.spec.hostPid }}` always fails, or "" if it may
// have a value. An expression with a default, a filter or a function is no proof.
std::string WhyNeverSubstituted(const variables::Hole& hole, const schema::Schema& object) {
  if (hole.expression == nullptr || !hole.expression->SelectsOnlyFields() ||
      hole.expression->root_paths().size() != 1)
    return {};
  const jmespath::KeyPath& keys = hole.expression->root_paths().front();
  if (keys.size() < 2 || keys[0] != "request" || keys[1] != "object") return {};
  TypedField field{TypeRef::Of(&object)};
  for (const std::string_view key : std::span(keys).subspan(2)) {
    field = field.Member(key);
    if (!field.exists()) return ReadsMissingField(field);
  }
  return {};
}

// `path` is the field path of the rule.
base::ErrorList FailuresOfClassicRule(const model::Rule& rule, const std::string& path,
                                      const schema::TypeTable& types) {
  namespace classic = policy::kyverno::classic;
  const auto match = classic::Block::Compile(doc::MapAt(rule.written, "match"));
  bool only_creates = true;
  for (const classic::Filter& filter : match.filters()) {
    const auto& operations = filter.operations;
    // A rule may tolerate the update of an object that failed before, and mutates no deletion.
    if (!operations.empty() && std::ranges::count(operations, match::Operation::kCreate) == 0)
      return {};
    only_creates = only_creates && operations.size() == 1;
  }
  return FailuresOfAllKinds(
      KindsOfRule(rule.written, types), types, [&](const schema::Schema& object) {
        base::ErrorList out;
        if (object.origin != schema::Origin::kBuiltin) return out;
        const model::Field& cel = rule.validate.cel;
        if (rule.validate.form == model::Check::Form::kCel && !rule.preconditions &&
            doc::Items(rule.written, "celPreconditions").empty() &&
            model::CelSpec(cel.value).param_kind().is_null()) {
          return FailingReads(cel.value, object, only_creates)
              .OfItems(doc::Items(cel.value, "expressions"),
                       policy::Child(path, cel.path) + ".expressions");
        }
        for (const model::Field& part : AlwaysSubstituted(rule)) {
          base::Arena arena;
          const auto whole = variables::Template::Compile(part.value, {}, arena);
          for (const variables::Hole& hole : whole.holes()) {
            if (std::string why = WhyNeverSubstituted(hole, object); !why.empty()) {
              out.emplace_back(base::ErrorCode::kRefused, std::move(why),
                               policy::Child(path, part.path));
            }
          }
        }
        return out;
      });
}

// A classic policy fails on every object only if each of its rules selects the same requests as a
// rule that always fails. Otherwise it works for some objects.
base::ErrorList FailuresOfClassicPolicy(const doc::Value& spec, const schema::TypeTable& types) {
  const model::Policy decoded = model::DecodePolicy(spec);
  const model::Settings& settings = decoded.settings;
  if (settings.ignores_errors || !settings.on_admission ||
      (spec.StringAt("applyRules") == "One" && decoded.rules.size() > 1) ||
      !settings.request_conditions.items().empty())
    return {};
  base::ErrorList out;
  std::map<std::string, bool> is_denied;  // by the `match` and `exclude` of a rule
  bool follows_mutation = false;
  for (std::size_t i = 0; i < decoded.rules.size(); ++i) {
    const model::Rule& rule = decoded.rules[i];
    // An earlier patch can add any field, which the next mutation may then read.
    const bool denies =
        rule.type == model::RuleType::kMutate
            ? !std::exchange(follows_mutation, true)
            : rule.type == model::RuleType::kValidate &&
                  settings.DeclaredAction(rule.actions) == model::Action::kEnforce &&
                  rule.actions.overrides.items().empty() &&
                  settings.actions.overrides.items().empty();
    const base::ErrorList failures =
        denies ? FailuresOfClassicRule(rule, policy::Index("spec.rules", i), types)
               : base::ErrorList();
    is_denied[json::ToString(doc::FieldAt(rule.written, "match")) +
              json::ToString(doc::FieldAt(rule.written, "exclude"))] |= !failures.empty();
    out.insert(out.end(), failures.begin(), failures.end());
  }
  const bool denies_all =
      std::ranges::all_of(is_denied, [](const auto& selection) { return selection.second; });
  return denies_all ? out : base::ErrorList();
}

}  // namespace

base::ErrorList FindCertainFailures(const doc::Value& policy, const schema::TypeTable& types) {
  const policy::PolicyKind* type = policy::FindPolicyKind(policy.StringAt("kind"));
  const doc::Value spec = doc::MapAt(policy, "spec");
  if (type == nullptr || type->family == policy::Family::kNative) return {};
  if (type->has_rules) return FailuresOfClassicPolicy(spec, types);
  if (!DeniesOnError(policy, type->verb)) return {};
  return FailuresOfCelPolicy(spec, type->verb, types);
}

}  // namespace portcullis::mistakes
