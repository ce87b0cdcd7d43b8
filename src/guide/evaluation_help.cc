// Help for errors that expressions meet while they are evaluated.

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "guide/cel_mistakes.h"
#include "guide/cel_trees.h"
#include "guide/error_help.h"
#include "guide/signatures.h"
#include "guide/untyped_items.h"

namespace portcullis::guide {
namespace {

// What the JSON text of a value is called in CEL.
std::string TypeOfJson(std::string_view json) {
  if (json.empty() || json == "null") return "null";
  if (json.front() == '"') return "string";
  if (json.front() == '[') return "list";
  if (json.front() == '{') return "map";
  if (json == "true" || json == "false") return "bool";
  return json.find_first_of(".eE") == std::string_view::npos ? "int" : "double";
}

std::string TypeOfConstant(const doc::Value& value) {
  switch (value.tag()) {
    case doc::Tag::kString:
      return "string";
    case doc::Tag::kBool:
      return "bool";
    case doc::Tag::kInt:
      return "int";
    case doc::Tag::kUint:
      return "uint";
    case doc::Tag::kDouble:
      return "double";
    default:
      return "null";
  }
}

std::string_view LastStep(std::string_view path) {
  if (path.ends_with(']')) return {};
  return path.substr(path.rfind('.') == std::string_view::npos ? 0 : path.rfind('.') + 1);
}

// An object that is there has metadata, so one without it is null. Of the two only `oldObject` can
// be null when the expression reads both, unless the request deletes.
base::Hint HelpForNullObject(const cel::Ast& ast, std::string_view key) {
  const auto reads = [&](std::string_view object) {
    return cel::FindPath(ast, std::string(object) + "." + std::string(key)) != cel::kNoExpr;
  };
  if (!reads("oldObject") && (key != "metadata" || !reads("object"))) return {};
  if (!reads("oldObject"))
    return "`object` is null on DELETE: write " +
           base::Edit("request.operation == 'DELETE' || (...)");
  // An expression that reads only `oldObject` may be meant for DELETE too.
  return "`oldObject` is null on CREATE: write " +
         base::Edit(cel::FindPath(ast, "object") == cel::kNoExpr
                        ? "request.operation == 'CREATE' || (...)"
                        : "request.operation != 'UPDATE' || (...)");
}

// Returns the `a` of `a.b` or `a[b]`, or kNoExpr for any other node.
cel::ExprId ContainerOfRead(const cel::Ast& ast, cel::ExprId id) {
  const auto access = cel::AccessOf(ast, ast.node(id));
  return access && !access->is_optional ? access->owner : cel::kNoExpr;
}

// Returns the variable at the start of a chain of selections and indexes, or an empty string.
std::string_view RootVariableOf(const cel::Ast& ast, cel::ExprId id) {
  const cel::Expr& node = ast.node(id);
  if (node.kind == cel::ExprKind::kIdent) return node.name;
  const cel::ExprId container = ContainerOfRead(ast, id);
  return container == cel::kNoExpr ? std::string_view() : RootVariableOf(ast, container);
}

// Returns true if the node is `a.KEY` or `a['KEY']`.
bool ReadsKey(const cel::Ast& ast, cel::ExprId id, std::string_view key) {
  const auto access = cel::AccessOf(ast, ast.node(id));
  return access && !access->is_optional && access->key == key;
}

// The macro `has(a.b)` leaves its argument in the tree unused, and adds the test as the next node.
bool IsArgumentOfHas(const cel::Ast& ast, cel::ExprId id) {
  return id + 1 < ast.size() && ast.node(id + 1).test_only &&
         ast.node(id + 1).target == ast.node(id).target;
}

// Returns true if the chain of reads that ends at this node has an optional step, as `a.?b.c` has.
bool HasOptionalStep(const cel::Ast& ast, cel::ExprId id) {
  for (; id != cel::kNoExpr; id = ContainerOfRead(ast, id)) {
    if (cel::AccessOf(ast, ast.node(id)).value_or(cel::Access()).is_optional) return true;
  }
  return false;
}

bool FailsWithoutKey(const cel::Ast& ast, cel::ExprId id, std::string_view key) {
  return ReadsKey(ast, id, key) && !ast.node(id).test_only && !IsArgumentOfHas(ast, id) &&
         !HasOptionalStep(ast, id);
}

// Returns the first node that fails if `key` is absent, or kNoExpr. A read of `params` is chosen
// only if there is no other, because a parameter should not get a default.
cel::ExprId FindReadOfKey(const cel::Ast& ast, std::string_view key) {
  cel::ExprId of_params = cel::kNoExpr;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    if (!FailsWithoutKey(ast, id, key)) continue;
    if (RootVariableOf(ast, id) != "params") return id;
    of_params = id;
  }
  return of_params;
}

// Returns the key that an error `no such key: KEY` names, or nothing for another error.
std::optional<std::string_view> KeyOfCelError(std::string_view error) {
  constexpr std::string_view kNoKey = "no such key: ";
  const std::size_t at = error.rfind(kNoKey);
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view key = error.substr(at + kNoKey.size());
  return key.substr(0, key.find_first_of(" \n,)]\"'"));
}

// Returns the help for the read of an absent field. It makes the whole chain of reads around that
// node optional, because the next object may lack another field of the chain. It always ends in a
// plain value, because an optional value is unequal to every constant, and `!=` would always hold.
base::Hint HelpForAbsentField(const cel::Ast& ast, cel::ExprId absent) {
  cel::ExprId last = absent;
  std::size_t steps_after_absent = 0;
  bool is_read_as_optional = false;
  // The parser adds a node after its operands.
  for (cel::ExprId id = absent + 1; id < ast.size(); ++id) {
    if (const auto access = cel::AccessOf(ast, ast.node(id)); access && access->is_optional)
      is_read_as_optional = is_read_as_optional || access->owner == last;
    if (ContainerOfRead(ast, id) != last || IsArgumentOfHas(ast, id)) continue;
    last = id;
    ++steps_after_absent;
  }
  std::vector<std::string> steps;
  cel::ExprId root = last;
  for (; ContainerOfRead(ast, root) != cel::kNoExpr; root = ContainerOfRead(ast, root)) {
    const cel::Expr& node = ast.node(root);
    steps.insert(steps.begin(), node.kind == cel::ExprKind::kSelect
                                    ? "." + std::string(node.name)
                                    : "[" + OneLineOf(ast, ast.children(node)[1].expr) + "]");
  }
  const std::string start = OneLineOf(ast, root);
  const std::string read = OptionalRead(IsOperator(ast.node(root).name) ? "(" + start + ")" : start,
                                        steps, steps.size() - 1 - steps_after_absent);
  if (is_read_as_optional) return "make this step optional too: " + base::Edit(read);
  if (ast.node(last).test_only)
    return "in place of `has(...)`, write " + base::Edit(read + ".hasValue()");
  return "give it a default: " + base::Edit(read + ".orValue(DEFAULT)");
}

// Reading a parameter as optional would hide that the policy never gets it.
std::string HelpForParams(const cel::Ast& ast, std::string_view key, bool has_null_params) {
  bool is_of_params = false;
  bool is_of_other = false;  // a variable of the policy may stand for `params`, so it is no other
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    if (!ReadsKey(ast, id, key)) continue;
    const std::string_view root = RootVariableOf(ast, id);
    is_of_params = is_of_params || root == "params";
    is_of_other =
        is_of_other || (root != "params" && root != "variables" && FailsWithoutKey(ast, id, key));
  }
  if (has_null_params && (is_of_params || !is_of_other)) {
    return "`params` is null: give the policy a binding with `paramRef: {name: NAME, namespace: "
           "NAMESPACE, parameterNotFoundAction: Deny}`, and pass that object with --params";
  }
  if (!is_of_params || is_of_other) return {};
  return "the parameter has no `" + std::string(key) +
         "`: add it to the object that `paramRef` selects, or correct `paramRef`";
}

base::Hint HelpForKey(const cel::Ast& ast, std::string_view key, bool has_null_params) {
  if (std::string help = HelpForParams(ast, key, has_null_params); !help.empty()) return help;
  if (key == "metadata" || key == "spec") {
    if (base::Hint help = HelpForNullObject(ast, key); !help.empty()) return help;
  }
  if (const cel::ExprId id = FindReadOfKey(ast, key); id != cel::kNoExpr)
    return HelpForAbsentField(ast, id);
  return "give it a default: " + base::Edit("MAP[?" + CelString(key) + "].orValue(DEFAULT)");
}

// Which parts of a comparison have types that do not go together.
std::string HelpForTypes(const cel::Ast& ast, std::string_view path, std::string_view value) {
  const std::string_view member = LastStep(path);
  if (member.empty()) return {};
  const std::string type = TypeOfJson(value);
  const std::string is =
      "`" + std::string(path) + "` is " + (type == "null" ? "null or not set" : WithArticle(type));
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& node = ast.node(id);
    if (node.kind != cel::ExprKind::kCall) continue;
    const auto parts = ast.children(node);
    const auto reads = [&](cel::ExprId part) {
      return part != cel::kNoExpr && ast.node(part).kind == cel::ExprKind::kSelect &&
             ast.node(part).name == member;
    };
    if (node.target == cel::kNoExpr && IsOperator(node.name) && parts.size() == 2) {
      for (const auto& [a, b] :
           {std::pair{parts[0].expr, parts[1].expr}, std::pair{parts[1].expr, parts[0].expr}}) {
        if (!reads(a) || ast.node(b).kind != cel::ExprKind::kConst) continue;
        const std::string other = TypeOfConstant(ast.node(b).value);
        if (other == type) continue;
        std::string out = is + ", and `" + cel::Unparse(ast, b) + "` " + WithArticle(other);
        if (type == "string" && other != "null") out += ": convert it, `" + other + "(...)`";
        // As text, 10 would be less than 5.
        if (other == "string" && type != "null")
          out += IsOrdering(node.name) ? ": write the number without quotes"
                                       : ": convert it, `string(...)`";
        return out;
      }
    }
    if (reads(node.target)) {
      return is + ", which has no `" + std::string(node.name) + "`";
    }
  }
  return is + ": the other operands have a different type";
}

}  // namespace

bool MayHaveReadAbsentKey(std::string_view error, std::string_view source) {
  const std::optional<std::string_view> key = KeyOfCelError(error);
  cel::Ast ast;
  return key && cel::ParseWithAllMacros(source, ast) && FindReadOfKey(ast, *key) != cel::kNoExpr;
}

base::Hint HelpForEvaluation(std::string_view error, std::string_view source, std::string_view path,
                             std::string_view value, bool has_null_params) {
  const std::optional<std::string_view> key = KeyOfCelError(error);
  const bool is_overload = error.find("no such overload") != std::string_view::npos;
  if (key || is_overload) {
    cel::Ast ast;
    if (!cel::ParseWithAllMacros(source, ast)) return {};
    if (is_overload) return HelpForTypes(ast, path, value);
    return HelpForKey(ast, *key, has_null_params);
  }
  if (error.find("may not have non-map elements") != std::string_view::npos ||
      error.find("]: expected map, got &{map[") != std::string_view::npos) {
    const std::vector<Mistake> mistakes = UntypedListItems(source, nullptr);
    if (!mistakes.empty()) return mistakes.front().hint;
    return "give each item of a list its type, as in " +
           base::Edit("Object.spec.volumes{name: 'scratch'}");
  }
  if (error.find("may not mutate atomic") != std::string_view::npos) {
    return "an apply configuration cannot change it: use patchType JSONPatch; `portcullis check` "
           "says how";
  }
  if (error.find("operation does not apply") != std::string_view::npos) {
    const std::vector<Mistake> mistakes = UnescapedPatchPaths(source, {});
    if (!mistakes.empty()) return mistakes.front().hint;
    return "a JSON Patch does not create parent fields: add the parent first if it is missing";
  }
  if (error.find("index out of bounds") != std::string_view::npos) {
    return "give it a default: `LIST[?0].orValue(DEFAULT)`";
  }
  if (error.find("expected iterable type") != std::string_view::npos) {
    return "the list is null: read it as " + base::Edit("(LIST == null ? [] : LIST)");
  }
  if (error.find("division by zero") != std::string_view::npos ||
      error.find("modulus by zero") != std::string_view::npos) {
    return "guard it: `n != 0 && (...)` denies zero, and `n == 0 || (...)` admits it";
  }
  return {};
}

}  // namespace portcullis::guide
