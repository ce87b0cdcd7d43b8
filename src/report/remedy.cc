#include "report/remedy.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

#include "base/arena.h"
#include "base/join.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/path.h"
#include "guide/members.h"
#include "json/json.h"
#include "pattern/operators.h"

namespace portcullis::report {
namespace {

using Demand = Remedies::Demand;
using Kind = Demand::Kind;

constexpr std::size_t kMostConstants = 8;  // in one list

// The names whose values come from `oldObject`, such as `c` and `variables.before`.
using OldNames = std::set<std::string, std::less<>>;

// Returns true if the node's value may be a part of one of the old values.
bool IsFromOldObject(const cel::Ast& ast, cel::ExprId id, const OldNames& names, int depth = 0) {
  constexpr int kMaxDepth = 200;
  if (id == cel::kNoExpr || depth > kMaxDepth) return false;
  const cel::Expr& node = ast.node(id);
  const auto is_old = [&](cel::ExprId part) {
    return IsFromOldObject(ast, part, names, depth + 1);
  };
  if (node.kind == cel::ExprKind::kIdent) return names.contains(node.name);
  if (node.kind == cel::ExprKind::kComprehension) return is_old(ast.comprehension(node).range);
  if (node.kind == cel::ExprKind::kSelect) {
    const cel::Expr& holder = ast.node(node.target);
    return is_old(node.target) ||
           (holder.kind == cel::ExprKind::kIdent &&
            names.contains(std::string(holder.name) + "." + std::string(node.name)));
  }
  if (node.kind != cel::ExprKind::kCall && node.kind != cel::ExprKind::kList) return false;
  if (node.target != cel::kNoExpr) return is_old(node.target);
  auto parts = ast.children(node);
  if (node.name == "_?_:_") parts = parts.subspan(1);
  if (cel::AccessOf(ast, node)) parts = parts.first(1);
  return std::ranges::any_of(parts, is_old, &cel::Child::expr);
}

OldNames OldNamesOf(std::span<const doc::Value> variables) {
  OldNames names = {"oldObject", "request.oldObject"};
  for (const doc::Value& variable : variables) {
    cel::Ast ast;
    if (cel::ParseAny(variable.StringAt("expression"), ast) &&
        IsFromOldObject(ast, ast.root, names))
      names.insert("variables." + std::string(variable.StringAt("name")));
  }
  return names;
}

// Finds what an expression asks of the members of one name. Constraints of other members with the
// same name are told apart by the value: only a demand that it does not meet is of interest.
class DemandFinder {
 public:
  // A test of one of the `old_names` is no demand, because no edit of the resource changes it.
  DemandFinder(const cel::Ast& ast, std::string_view member, OldNames old_names)
      : ast_(ast), member_(member), old_names_(std::move(old_names)) {}

  std::vector<Demand> Find() {
    Walk(ast_.root, true, 0);
    return std::move(found_);
  }

 private:
  cel::ExprId Arg(const cel::Expr& node, std::size_t i) const {
    return ast_.children(node)[i].expr;
  }

  // `wanted`: the part must be true for the whole to be.
  void Walk(cel::ExprId id, bool wanted, int depth) {
    constexpr int kMaxDepth = 200;
    if (id == cel::kNoExpr || depth > kMaxDepth) return;
    const cel::Expr& node = ast_.node(id);
    if (node.kind == cel::ExprKind::kComprehension) {
      // all() and exists(): the condition stands in the step behind what was found so far.
      const cel::Comprehension& loop = ast_.comprehension(node);
      const OldNames outer = old_names_;
      if (IsOld(loop.range))
        old_names_.insert({std::string(loop.iter_var), std::string(loop.iter_var2)});
      Walk(loop.step, wanted, depth + 1);
      old_names_ = outer;
      return;
    }
    if (node.kind == cel::ExprKind::kSelect && node.test_only && node.name == member_ &&
        !IsOld(id)) {
      return Add(Kind::kPresent, wanted, {});
    }
    if (node.kind != cel::ExprKind::kCall) return;
    if (node.name == "!_") return Walk(Arg(node, 0), !wanted, depth + 1);
    if (node.name == "_&&_" || node.name == "_||_") {
      for (const cel::Child& child : ast_.children(node)) Walk(child.expr, wanted, depth + 1);
      return;
    }
    if (node.name == "_?_:_") {
      Walk(Arg(node, 1), wanted, depth + 1);
      return Walk(Arg(node, 2), wanted, depth + 1);
    }
    Compare(node, wanted);
  }

  void Compare(const cel::Expr& node, bool wanted) {
    struct Operator {
      std::string_view name;
      Kind kind;
      Kind turned;  // when the constant stands on the left
    };
    constexpr Operator kOperators[] = {
        {"_==_", Kind::kEqual, Kind::kEqual},    {"_<_", Kind::kLess, Kind::kGreater},
        {"_<=_", Kind::kAtMost, Kind::kAtLeast}, {"_>_", Kind::kGreater, Kind::kLess},
        {"_>=_", Kind::kAtLeast, Kind::kAtMost}, {"@in", Kind::kOneOf, Kind::kPresent},
    };
    constexpr Operator kMethods[] = {{"startsWith", Kind::kStartsWith, {}},
                                     {"endsWith", Kind::kEndsWith, {}},
                                     {"contains", Kind::kContains, {}},
                                     {"matches", Kind::kMatches, {}}};
    if (node.target != cel::kNoExpr) {
      for (const Operator& method : kMethods) {
        if (node.name != method.name || node.count != 1 || !IsMember(node.target)) continue;
        if (auto text = Constant(Arg(node, 0))) Add(method.kind, wanted, {*text});
      }
      return;
    }
    if (node.count != 2) return;
    const cel::ExprId left = Arg(node, 0);
    const cel::ExprId right = Arg(node, 1);
    if (node.name == "_!=_") {
      if (auto text = Constant(right); text && IsMember(left)) Add(Kind::kEqual, !wanted, {*text});
      return;
    }
    for (const Operator& known : kOperators) {
      if (node.name != known.name) continue;
      if (known.kind == Kind::kOneOf) {
        if (IsMember(left)) AddOneOf(right, wanted);
        const doc::Value& key = ast_.node(left).value;
        if (ast_.node(left).kind == cel::ExprKind::kConst && key.is_string() &&
            key.as_string() == member_ && !IsOld(right)) {
          Add(Kind::kPresent, wanted, {});
        }
      } else if (auto text = Constant(right); text && IsMember(left)) {
        Add(known.kind, wanted, {*text});
      } else if (auto first = Constant(left); first && IsMember(right)) {
        Add(known.turned, wanted, {*first});
      }
    }
  }

  void AddOneOf(cel::ExprId list, bool wanted) {
    const cel::Expr& node = ast_.node(list);
    if (node.kind != cel::ExprKind::kList || node.count == 0) return;
    std::vector<std::string> texts;
    for (const cel::Child& child : ast_.children(node)) {
      const auto text = Constant(child.expr);
      if (!text) return;
      texts.push_back(*text);
    }
    Add(Kind::kOneOf, wanted, std::move(texts));
  }

  bool IsOld(cel::ExprId id) const { return IsFromOldObject(ast_, id, old_names_); }

  void Add(Kind kind, bool wanted, std::vector<std::string> constants) {
    found_.push_back({kind, wanted, std::move(constants)});
  }

  // Whether the part reads the member: `x.member`, `x.?member.orValue(d)`, `x["member"]`.
  bool IsMember(cel::ExprId id) const {
    if (IsOld(id)) return false;
    for (int depth = 0; depth < 8; ++depth) {
      const cel::Expr& node = ast_.node(id);
      if (const auto access = cel::AccessOf(ast_, node))
        return !access->is_test && access->key == member_;
      if (node.kind != cel::ExprKind::kCall) return false;
      if (node.name == "orValue" && node.target != cel::kNoExpr) {
        id = node.target;
      } else if (node.name == "__orValueCompat__" || node.name == "string" || node.name == "int") {
        id = Arg(node, 0);
      } else {
        return false;
      }
    }
    return false;
  }

  std::optional<std::string> Constant(cel::ExprId id) const {
    const cel::Expr& node = ast_.node(id);
    if (node.kind != cel::ExprKind::kConst || node.value.is_null()) return std::nullopt;
    if (!node.value.is_string() && !node.value.is_number() && !node.value.is_bool()) return {};
    return json::ToString(node.value);
  }

  const cel::Ast& ast_;
  std::string_view member_;
  OldNames old_names_;
  std::vector<Demand> found_;
};

// The text in a JSON string without escapes, else the JSON itself.
std::string_view Bare(std::string_view json) {
  const bool quoted = json.size() >= 2 && json.front() == '"' && json.back() == '"';
  return quoted ? json.substr(1, json.size() - 2) : json;
}

// Whether the value meets the demand; nothing where that is not plain. Empty: there is no member.
std::optional<bool> Meets(const Demand& demand, std::string_view value) {
  if (demand.kind == Kind::kPresent) return !value.empty() == demand.wanted;
  if (value.empty()) return !demand.wanted;
  const std::string_view text = Bare(value);
  const std::string_view constant = Bare(demand.constants.front());
  const auto compare = [&]() -> std::optional<bool> {
    switch (demand.kind) {
      case Kind::kEqual:
        return value == demand.constants.front();
      case Kind::kOneOf:
        return std::ranges::find(demand.constants, value) != demand.constants.end();
      case Kind::kStartsWith:
        return text.starts_with(constant);
      case Kind::kEndsWith:
        return text.ends_with(constant);
      case Kind::kContains:
        return text.find(constant) != std::string_view::npos;
      case Kind::kMatches:
      case Kind::kPresent:
        return std::nullopt;
      default:
        break;
    }
    const std::string written(value);
    char* end = nullptr;
    const double number = std::strtod(written.c_str(), &end);
    if (end == written.c_str() || *end != '\0') return std::nullopt;  // no number
    const double limit = std::strtod(std::string(constant).c_str(), nullptr);
    if (demand.kind == Kind::kLess) return number < limit;
    if (demand.kind == Kind::kAtMost) return number <= limit;
    if (demand.kind == Kind::kGreater) return number > limit;
    return number >= limit;
  };
  const std::optional<bool> holds = compare();  // without `wanted`
  if (!holds) return std::nullopt;
  return *holds == demand.wanted;
}

// The members that are missing as YAML: `resources: {limits: 1}`.
std::string Nested(const doc::Path& path, std::size_t missing, std::string_view value) {
  std::string out;
  std::string end;
  std::size_t first = path.size() - std::clamp<std::size_t>(missing, 1, path.size());
  while (first + 1 < path.size() && path[first].is_index()) ++first;
  for (std::size_t i = first; i < path.size(); ++i) {
    if (path[i].is_index()) return path.back().key + ": " + std::string(value);
    if (i != first) out += "{", end += "}";
    out += path[i].key + ": ";
  }
  return out.append(value).append(end);
}

// `written`: the member with the value that is to be there, if that is known.
std::string Phrase(const Demand& demand, const std::string& written, std::string_view member,
                   bool present) {
  const std::string name(member);
  const std::string first = demand.constants.empty() ? "" : demand.constants.front();
  switch (demand.kind) {
    case Kind::kPresent:
      return demand.wanted ? "add `" + written + "`" : "remove `" + name + "`";
    case Kind::kEqual:
      if (!demand.wanted) return "write a value other than " + first;
      return (present ? "write `" : "add `") + written + "`";
    case Kind::kOneOf:
      return (demand.wanted ? "write one of " : "write none of ") +
             base::JoinSome(demand.constants, kMostConstants);
    case Kind::kLess:
      return (demand.wanted ? "write less than " : "write at least ") + first;
    case Kind::kAtMost:
      return (demand.wanted ? "write at most " : "write more than ") + first;
    case Kind::kGreater:
      return (demand.wanted ? "write more than " : "write at most ") + first;
    case Kind::kAtLeast:
      return (demand.wanted ? "write at least " : "write less than ") + first;
    case Kind::kStartsWith:
    case Kind::kEndsWith:
    case Kind::kContains:
    case Kind::kMatches:
      break;
  }
  const std::string verb = demand.kind == Kind::kStartsWith ? "start with "
                           : demand.kind == Kind::kEndsWith ? "end with "
                           : demand.kind == Kind::kContains ? "contain "
                                                            : "match ";
  return "the value must " + std::string(demand.wanted ? "" : "not ") + verb + first;
}

// Whether what stands below `path` are texts, whatever they look like.
bool HoldsTexts(const doc::Path& path) {
  constexpr std::string_view kNames[] = {"labels",       "annotations", "matchLabels",
                                         "nodeSelector", "data",        "stringData"};
  return path.size() > 1 && !path[path.size() - 2].is_index() &&
         std::ranges::count(kNames, path[path.size() - 2].key) != 0;
}

// A pattern that is a value itself, as a manifest has it: `"false"` in a pattern is also about
// booleans. Empty: it describes values, as `>5`, `*.io` and `40-60` do. `value`: what is there.
std::string_view PlainValue(std::string_view expected, const doc::Path& path,
                            std::string_view value) {
  const std::string_view bare = Bare(expected);
  // A range is met by its beginning.
  const std::size_t dash = std::min(bare.find('-', 1), bare.size());
  const bool is_range =
      dash != bare.size() &&
      pattern::MatchScalar(doc::Value::String(bare), doc::Value::String(bare.substr(0, dash)));
  const bool describes = is_range || bare.find_first_of("*?!<>|&") != std::string::npos;
  if (describes) return {};
  base::Arena arena;
  const auto meant = json::Parse(bare, arena);
  const bool is_text = value.empty() ? HoldsTexts(path) : value.front() == '"';
  return !is_text && meant.ok() && (meant->is_bool() || meant->is_number()) ? bare : expected;
}

constexpr std::string_view kNoDebugContainers =
    "error in the policy: no new Pod may have ephemeralContainers";

// Returns true if the last `missing` steps of the path include a Pod's list of debug containers.
bool AddsDebugContainers(const doc::Path& path, std::size_t missing) {
  return std::ranges::count(std::span(path).last(std::clamp<std::size_t>(missing, 1, path.size())),
                            "ephemeralContainers", &doc::PathStep::key) != 0;
}

// Returns true if the API server would drop the field at the path if it had the value `wanted`.
bool IsDropped(std::string_view wanted, const doc::Path& path, const schema::Kind* kind) {
  std::vector<guide::UnknownMember> unknown;
  return (Bare(wanted) == "false" || Bare(wanted) == "0") && kind != nullptr &&
         guide::MemberAt(*kind, path, unknown).omits_zero();
}

std::string HelpForDropped(std::string_view wanted, const std::string& member) {
  return "error in the policy: the API server omits " + member + " if it is " +
         std::string(Bare(wanted)) + ", so the policy must admit an object without it";
}

// What a classic pattern asks for. `value`: what is there; empty: nothing is.
std::string OfPattern(std::string_view expected, const doc::Path& path, std::size_t missing,
                      std::string_view value) {
  const bool present = !value.empty();
  if (!present && AddsDebugContainers(path, missing))
    return std::string(kNoDebugContainers) + ", so the pattern needs `=(ephemeralContainers)`";
  const bool is_part = expected.front() == '{' || expected.front() == '[';
  const std::string_view plain = is_part ? std::string_view() : PlainValue(expected, path, value);
  const std::string written = Nested(path, missing, plain.empty() ? "..." : plain);
  if (!plain.empty()) return (present ? "write `" : "add `") + written + "`";
  if (!present) return "add `" + written + "`";
  if (is_part) return {};
  return expected == "\"?*\"" ? "write a value that is not empty"
                              : "the value must match " + std::string(expected);
}

}  // namespace

const std::vector<Demand>& Remedies::DemandsOn(std::string_view member, std::string_view expression,
                                               std::span<const doc::Value> variables,
                                               bool is_deletion) {
  const auto [at, is_new] = known_.try_emplace(
      {std::string(expression), std::string(member), variables.data(), is_deletion});
  if (!is_new) return at->second;
  if (cel::Ast ast; cel::ParseAny(expression, ast)) {
    at->second = DemandFinder(ast, member, is_deletion ? OldNames() : OldNamesOf(variables)).Find();
  }
  return at->second;
}

std::string Remedies::For(const policy::ResultRow& row, const schema::Kind* kind,
                          std::size_t missing, const PolicyTexts* texts,
                          std::span<const doc::Value> variables, bool is_deletion) {
  const base::Result<doc::Path> path = doc::ParsePath(row.path);
  if (path.ok() && !path->empty() && !path->back().is_index()) {
    const std::string& member = path->back().key;
    const bool present = !row.value.empty();
    if (!row.expected.empty()) {
      if (!present && IsDropped(row.expected, *path, kind))
        return HelpForDropped(row.expected, member);
      std::string advice = OfPattern(row.expected, *path, missing, row.value);
      if (!advice.empty()) return advice;
    }
    if (!row.expression.empty()) {
      for (const Demand& demand : DemandsOn(member, row.expression, variables, is_deletion)) {
        if (Meets(demand, row.value) != false) continue;
        if (!present && AddsDebugContainers(*path, missing)) return std::string(kNoDebugContainers);
        const std::string_view value = demand.kind == Kind::kEqual && demand.wanted
                                           ? std::string_view(demand.constants.front())
                                           : "...";
        if (!present && IsDropped(value, *path, kind)) return HelpForDropped(value, member);
        return Phrase(demand, Nested(*path, missing, value), member, present);
      }
    }
  }
  return texts == nullptr ? std::string() : Purpose(texts->description);
}

std::string Purpose(std::string_view description) {
  std::string text;
  for (const char c : description) {
    const bool blank = c == ' ' || c == '\n' || c == '\t' || c == '\r';
    if (!blank) {
      text += c;
    } else if (!text.empty() && text.back() != ' ') {
      text += ' ';
    }
  }
  std::size_t begin = text.find("This policy ");
  if (begin == std::string::npos) begin = 0;
  const std::size_t end = text.find(". ", begin);
  text = text.substr(begin, end == std::string::npos ? end : end + 1 - begin);
  while (text.ends_with(' ')) text.pop_back();
  return text;
}

}  // namespace portcullis::report
