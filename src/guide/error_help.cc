#include "guide/error_help.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <span>
#include <vector>

#include "base/join.h"
#include "base/text.h"
#include "cel/check/checker.h"
#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "guide/hyphenated_keys.h"
#include "guide/members.h"
#include "guide/signatures.h"
#include "guide/syntax_help.h"

namespace portcullis::guide {
namespace {

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;
using cel::Type;
using cel::TypeKind;

struct Name {
  std::string_view written;
  std::string_view meant;
  std::string_view or_meant = {};
};

// Variables and constants by the names that people try.
constexpr std::array kVariables = {
    Name{"obj", "object"},
    Name{"resource", "object"},
    Name{"this", "object"},
    Name{"self", "object"},
    Name{"input", "object"},
    Name{"old", "oldObject"},
    Name{"oldobject", "oldObject"},
    Name{"old_object", "oldObject"},
    Name{"oldObj", "oldObject"},
    Name{"req", "request"},
    Name{"param", "params"},
    Name{"parameters", "params"},
    Name{"ns", "namespaceObject"},
    Name{"namespace", "namespaceObject"},
    Name{"var", "variables"},
    Name{"vars", "variables"},
    Name{"auth", "authorizer"},
    Name{"True", "true"},
    Name{"TRUE", "true"},
    Name{"False", "false"},
    Name{"FALSE", "false"},
    Name{"None", "null"},
    Name{"nil", "null"},
    Name{"undefined", "null"},
    Name{"NULL", "null"},
    Name{"Null", "null"},
};

// Functions by the names that other languages have for them; what is meant is a whole call.
constexpr std::array kFunctions = {
    Name{"len", "size(x)"},
    Name{"length", "size(x)"},
    Name{"count", "size(x)"},
    Name{"toLower", "x.lowerAscii()"},
    Name{"toLowerCase", "x.lowerAscii()"},
    Name{"lower", "x.lowerAscii()"},
    Name{"toUpper", "x.upperAscii()"},
    Name{"toUpperCase", "x.upperAscii()"},
    Name{"upper", "x.upperAscii()"},
    Name{"strip", "x.trim()"},
    Name{"includes", "'a' in list", "text.contains('a')"},
    Name{"has", "has(object.spec)", "'a' in map"},
    Name{"hasPrefix", "x.startsWith('a')"},
    Name{"hasSuffix", "x.endsWith('a')"},
    Name{"any", "list.exists(x, x.name == 'a')"},
    Name{"some", "list.exists(x, x.name == 'a')"},
    Name{"every", "list.all(x, x.name != '')"},
    Name{"isEmpty", "size(x) == 0"},
    Name{"empty", "size(x) == 0"},
    Name{"not", "!x"},
    Name{"and", "a && b"},
    Name{"or", "a || b"},
    Name{"exist", "list.exists(x, x.name == 'a')"},
    Name{"regexMatch", "x.matches('^a')"},
    Name{"match", "x.matches('^a')"},
    Name{"str", "string(x)"},
    Name{"toString", "string(x)"},
    Name{"parseInt", "int(x)"},
    Name{"keys", "map.map(key, key)"},
    Name{"values", "map.map(key, map[key])"},
    Name{"get", "map[?key].orValue(DEFAULT)"},
};

// Members that people look for at the top.
constexpr std::array<std::string_view, 8> kTopMembers = {
    "metadata", "spec", "status", "data", "stringData", "kind", "apiVersion", "rules"};

// The members of a user, a Namespace, a kind and a JSON Patch, whose CEL types do not list them.
constexpr std::string_view kOtherKnownMembers[] = {
    "username", "groups", "extra", "metadata", "labels",     "annotations",  "spec",
    "status",   "phase",  "group", "version",  "finalizers", "generateName", "creationTimestamp",
    "op",       "path"};

constexpr std::size_t kMostNames = 12;  // in one list

std::string Quoted(std::string_view text) { return "`" + std::string(text) + "`"; }
std::string DidYouMean(std::string_view name) { return "did you mean " + Quoted(name) + "?"; }

bool IsNumber(const Type& type) {
  const TypeKind kind = cel::EffectiveKind(type);
  return kind == TypeKind::kInt || kind == TypeKind::kUint || kind == TypeKind::kDouble;
}
bool IsText(const Type& type) { return cel::EffectiveKind(type) == TypeKind::kString; }

// About an expression that parses and does not check.
class CheckHelp {
 public:
  CheckHelp(const cel::Env& env, const cel::CheckedAst& checked) : env_(env), checked_(checked) {}

  base::Hint For(const cel::Issue& issue) const {
    const std::string_view message = issue.message;
    if (message.starts_with("undeclared reference to '")) return Undeclared(issue.position);
    if (message.starts_with("found no matching overload for '")) return NoOverload(issue.position);
    if (message.starts_with("undefined field '")) return UnknownField(message);
    if (base::Hint help = MixedLiteral(issue.position); !help.empty()) return help;
    if (message.starts_with("expected type 'bool' but found '")) {
      return "a condition must be a bool: compare the value with another";
    }
    if (message.find("cannot be range of a comprehension") != std::string_view::npos) {
      return "all, exists, filter and map work only on lists and maps";
    }
    if (message.ends_with("does not support field selection")) {
      return "only maps and objects have fields; a function call needs parentheses: `x.size()`";
    }
    return {};
  }

 private:
  // The node at a place for which `accepts` holds. The last one is the innermost.
  template <typename Accepts>
  const Expr* NodeAt(std::uint32_t position, Accepts accepts) const {
    const cel::Ast& ast = checked_.ast;
    for (ExprId id = 1; id < ast.size(); ++id) {
      const Expr& node = ast.node(id);
      if (node.position == position && accepts(node)) return &node;
    }
    return nullptr;
  }

  const Type& TypeOf(ExprId id) const {
    const Type* type = checked_.types[id];
    return type == nullptr ? cel::types::kDyn : *type;
  }

  // An item of a list or a value of a map whose type is not that of the first one.
  base::Hint MixedLiteral(std::uint32_t position) const {
    const cel::Ast& ast = checked_.ast;
    for (ExprId id = 1; id < ast.size(); ++id) {
      const Expr& node = ast.node(id);
      if (node.kind != ExprKind::kMap && node.kind != ExprKind::kList) continue;
      const auto parts = ast.children(node);
      const std::size_t first = node.kind == ExprKind::kMap ? 1 : 0;
      for (std::size_t i = 2 * first + 1; i < parts.size(); i += first + 1) {
        if (ast.node(parts[i].expr).position != position ||
            cel::TypesEqual(TypeOf(parts[i].expr), TypeOf(parts[first].expr)))
          continue;
        return "all values of a list or map must have one type: wrap each, as in " +
               base::Edit("dyn(" + cel::Unparse(ast, parts[i].expr) + ")") +
               (first == 1 ? ", or in a mutation give the map its Object type" : "");
      }
    }
    return {};
  }

  base::Hint Undeclared(std::uint32_t position) const {
    const Expr* call = NodeAt(position, [&](const Expr& node) {
      return node.kind == ExprKind::kCall && env_.FindFunction(node.name) == nullptr;
    });
    if (call != nullptr) return UnknownFunction(*call);
    const Expr* name = NodeAt(position, [&](const Expr& node) {
      return node.kind == ExprKind::kIdent && env_.FindVariable(node.name) == nullptr;
    });
    return name == nullptr ? std::string() : UnknownVariable(name->name);
  }

  base::Hint UnknownVariable(std::string_view name) const {
    if (IsBareKey(name)) {
      return "the keys of a map need quotes; an apply configuration is written " +
             base::Edit("Object{metadata: Object.metadata{labels: {'team': 'web'}}}");
    }
    if (IsVariableOfPolicy(name)) return DidYouMean("variables." + std::string(name));
    for (const Name& known : kVariables) {
      const bool exists = known.meant == "true" || known.meant == "false" ||
                          known.meant == "null" || env_.FindVariable(known.meant) != nullptr;
      if (name == known.written && exists) return DidYouMean(known.meant);
    }
    if (std::ranges::find(kTopMembers, name) != kTopMembers.end() &&
        env_.FindVariable("object") != nullptr) {
      return DidYouMean("object." + std::string(name));
    }
    // `math.celi(x)`: the name of a library.
    std::vector<std::string> members;
    for (const std::string& function : env_.FunctionNames()) {
      if (function.starts_with(std::string(name) + ".")) {
        members.emplace_back(WrittenName(function));
      }
    }
    std::ranges::sort(members);
    if (!members.empty()) return "available: " + base::JoinSome(members, kMostNames);
    const std::vector<std::string> variables = env_.VariableNames();
    if (const std::string_view near = base::ClosestName(name, variables); !near.empty()) {
      return DidYouMean(near);
    }
    if (env_.FindFunction(name) != nullptr) {
      return Quoted(name) + " is a function, so it needs parentheses";
    }
    std::vector<std::string> known;
    for (const std::string& variable : variables) {
      if (variable.find_first_of("@.") == std::string::npos) known.push_back(variable);
    }
    std::ranges::sort(known);
    return known.empty() ? std::string() : "available: " + base::JoinSome(known, kMostNames);
  }

  // `{metadata: ...}`, as in YAML.
  bool IsBareKey(std::string_view name) const {
    const cel::Ast& ast = checked_.ast;
    for (ExprId id = 1; id < ast.size(); ++id) {
      if (ast.node(id).kind != ExprKind::kMap) continue;
      const auto parts = ast.children(ast.node(id));
      for (std::size_t i = 0; i < parts.size(); i += 2) {
        const Expr& key = ast.node(parts[i].expr);
        if (key.kind == ExprKind::kIdent && key.name == name) return true;
      }
    }
    return false;
  }

  bool IsVariableOfPolicy(std::string_view name) const {
    const Type* variables = env_.FindVariable("variables");
    return variables != nullptr && variables->kind == TypeKind::kStruct &&
           env_.FindField(variables->name, name) != nullptr;
  }

  base::Hint UnknownFunction(const Expr& call) const {
    const std::string name(call.name);
    if (call.target == cel::kNoExpr) {
      std::vector<std::string> globals = {"has"};
      for (const std::string& function : env_.FunctionNames()) {
        if (IsOperator(function) || function.find('@') != std::string::npos) continue;
        const auto& overloads = env_.FindFunction(function)->overloads;
        if (std::ranges::any_of(overloads, [](const auto& one) { return !one.member(); })) {
          globals.push_back(function);
        }
      }
      if (base::Hint meant = Alias(name); !meant.empty()) return meant;
      const std::string_view near = base::ClosestName(name, globals);
      return near.empty() ? std::string() : DidYouMean(near);
    }
    const Type& receiver = TypeOf(call.target);
    std::vector<std::string> methods = MethodsOf(env_, receiver);
    const bool is_known = !methods.empty();
    if (!is_known) {
      for (const std::string& function : env_.FunctionNames()) {
        const auto& overloads = env_.FindFunction(function)->overloads;
        if (std::ranges::any_of(overloads, [](const auto& one) { return one.member(); })) {
          methods.push_back(function);
        }
      }
    }
    // Macros are no functions, and are called on lists and maps.
    for (const char* macro : {"all", "exists", "exists_one", "filter", "map"}) {
      methods.emplace_back(macro);
    }
    if (const std::string_view near = base::ClosestName(name, methods); !near.empty()) {
      return DidYouMean(near);
    }
    if (base::Hint meant = Alias(name); !meant.empty()) return meant;
    if (!is_known) return {};
    methods.resize(methods.size() - 5);
    return WithArticle(TypeText(receiver)) + " has " + base::JoinSome(methods, kMostNames);
  }

  static base::Hint Alias(std::string_view name) {
    if (name == "forEach" || name == "find")
      return "CEL loops over a list with the macros all, exists, filter and map";
    if (name == "now") return "only Kyverno's policies have a clock, in the library `time`";
    for (const Name& known : kFunctions) {
      if (base::EditDistance(name, known.written, 0) == 0) {
        return "write " + base::Edit(std::string(known.meant)) +
               (known.or_meant.empty() ? "" : " or " + base::Edit(std::string(known.or_meant)));
      }
    }
    return {};
  }

  std::string UnknownField(std::string_view message) const {
    constexpr std::string_view kStart = "undefined field '";
    const std::string_view field =
        message.substr(kStart.size(), message.rfind('\'') - kStart.size());
    std::vector<std::string_view> known(std::begin(kRequestMembers), std::end(kRequestMembers));
    known.insert(known.end(), std::begin(kOtherKnownMembers), std::end(kOtherKnownMembers));
    const std::string_view near = base::ClosestName(field, known);
    if (field == "user") return DidYouMean("userInfo");
    return near.empty() || near == field ? std::string() : DidYouMean(near);
  }

  base::Hint NoOverload(std::uint32_t position) const {
    const Expr* call = NodeAt(position, [&](const Expr& node) {
      return node.kind == ExprKind::kCall && env_.FindFunction(node.name) != nullptr;
    });
    if (call == nullptr) return {};
    const auto arguments = checked_.ast.children(*call);
    if (IsOperator(call->name) && call->target == cel::kNoExpr) {
      if (arguments.size() == 2) return OfTwo(*call, arguments[0].expr, arguments[1].expr);
      if (call->name == "!_") return "`!` needs a bool: compare the value first";
      if (call->name == "_?_:_")
        return "both branches of `condition ? a : b` must have the same type";
      return {};
    }
    return OfFunction(*call);
  }

  base::Hint OfTwo(const Expr& call, ExprId left, ExprId right) const {
    const Type& a = TypeOf(left);
    const Type& b = TypeOf(right);
    const std::string name(WrittenName(call.name));
    const std::string sides = "the left side is " + WithArticle(TypeText(a)) + ", the right side " +
                              WithArticle(TypeText(b));
    if (call.name == "@in") {
      if (IsText(b))
        return "`in` searches lists and maps; for a substring, use " +
               base::Edit("text.contains('a')");
      return sides + ": `in` needs a list of the same type, or a map with keys of that type";
    }
    if (cel::AccessOf(checked_.ast, call).value_or(cel::Access()).is_required_index()) {
      return "a list is indexed by an integer, a map by its key: " + sides;
    }
    // A number in quotes, or quotes that are missing.
    for (const auto& [text, number] : {std::pair{left, right}, std::pair{right, left}}) {
      const Expr& node = checked_.ast.node(text);
      if (!IsText(TypeOf(text)) || !IsNumber(TypeOf(number))) continue;
      if (node.kind == ExprKind::kConst && IsNumeral(node.value.as_string())) {
        return sides + ": write " + std::string(node.value.as_string()) + " without quotes";
      }
      if (IsOrdering(call.name)) return sides + ": convert the string with `int(x)`";
      return sides + ": convert with `string(x)` or `int(x)`";
    }
    for (const Type* type : {&a, &b}) {
      const std::string text = TypeText(*type);
      if (text == "Quantity" || text == "Semver") {
        return sides + ": compare with `a.isLessThan(b)`, `a.isGreaterThan(b)`, `a.compareTo(b)`";
      }
      if (text == "timestamp" || text == "duration") {
        return sides + ": write " + base::Edit("duration('5m')") + ", " +
               base::Edit("timestamp('2026-01-31T12:00:00Z')");
      }
    }
    return sides + ", and " + Quoted(name) + " needs operands of the same type";
  }

  static bool IsNumeral(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789.-") == std::string_view::npos;
  }

  std::string OfFunction(const Expr& call) const {
    const cel::FunctionDecl& function = *env_.FindFunction(call.name);
    const std::string name(WrittenName(call.name));
    const bool on_value = call.target != cel::kNoExpr;
    std::vector<std::string> signatures;
    bool fits_style = false;
    for (const cel::OverloadDecl& overload : function.overloads) {
      fits_style = fits_style || overload.member() == on_value;
      signatures.push_back(SignatureText(overload));
    }
    if (on_value) {
      const Type& receiver = TypeOf(call.target);
      const std::vector<std::string> methods = MethodsOf(env_, receiver);
      const bool has = std::ranges::find(methods, call.name) != methods.end();
      if (!has && receiver.kind == TypeKind::kList && fits_style) {
        return "a list has no " + Quoted(name) + "; for each element: `list.all(x, x." + name +
               "(...))`, or `exists`";
      }
      if (!has && !methods.empty()) {
        return WithArticle(TypeText(receiver)) + " has no " + Quoted(name) +
               "; available: " + base::JoinSome(methods, kMostNames);
      }
    }
    constexpr std::size_t kMost = 3;
    if (signatures.size() > kMost) {
      const std::string more = std::to_string(signatures.size() - kMost);
      signatures.resize(kMost);
      signatures.push_back(more + " more");
    }
    std::string out = "usage: ";
    for (std::size_t i = 0; i < signatures.size(); ++i) {
      out += (i == 0                       ? ""
              : i + 1 == signatures.size() ? " or "
                                           : ", ") +
             (signatures[i].ends_with(" more") ? signatures[i] : Quoted(signatures[i]));
    }
    return out;
  }

  const cel::Env& env_;
  const cel::CheckedAst& checked_;
};

// The issue that the server prints first.
const cel::Issue& FirstOf(const cel::Issues& issues) {
  return *std::ranges::min_element(issues.list(), {}, &cel::Issue::position);
}

}  // namespace

base::Hint HelpForExpression(const cel::Env& env, std::string_view source) {
  cel::Ast ast;
  cel::Issues issues;
  cel::CheckedAst checked;
  const bool parses = cel::Parse(source, env.options.parser, ast, issues);
  if ((parses && cel::Check(env, std::move(ast), checked, issues)) || issues.empty()) return {};
  const cel::Issue& first = FirstOf(issues);
  if (base::Hint help = HelpForHyphenInCel(source, first.position); !help.empty()) return help;
  return parses ? CheckHelp(env, checked).For(first) : HelpForSyntax(source, first.message);
}

}  // namespace portcullis::guide
