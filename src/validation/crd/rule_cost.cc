#include "validation/crd/rule_cost.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/text.h"
#include "schema/kubernetes_version.h"
#include "validation/node.h"

namespace portcullis::validation {
namespace {

using cel::ExprKind;
using cel::TypeKind;

constexpr double kPerByte = 0.1;
constexpr double kPerPatternByte = 0.25;
constexpr std::uint64_t kNewList = 10;
constexpr std::uint64_t kNewMap = 30;
constexpr std::uint64_t kNewMessage = 40;

// The range of possible sizes of a value, in bytes, items or entries.
struct Extent {
  std::uint64_t least = 0;
  std::uint64_t most = kUnboundedCost;
};

Extent Exactly(std::uint64_t size) { return {size, size}; }

// Returns the smallest range that covers both ranges.
Extent Either(const Extent& a, const Extent& b) {
  return {std::min(a.least, b.least), std::max(a.most, b.most)};
}

std::uint64_t Scaled(std::uint64_t size, double factor) {
  const double scaled = std::ceil(static_cast<double>(size) * factor);
  return scaled >= 0x1p64 ? kUnboundedCost : static_cast<std::uint64_t>(scaled);
}

// The sizes of the keys and values in a list or map that the rule itself builds.
struct Contents {
  bool is_list = true;
  Extent key;
  Extent value;
};

std::optional<Contents> Either(const std::optional<Contents>& a, const std::optional<Contents>& b) {
  if (!a || !b) return std::nullopt;
  return Contents{a->is_list, Either(a->key, b->key), Either(a->value, b->value)};
}

// The path from a CEL variable down to a value, such as {"self", "ports", "@items", "name"}.
using Route = std::vector<std::string_view>;

Route Extended(Route route, std::string_view step) {
  route.push_back(step);
  return route;
}

// The estimated cost of a subexpression, and what is known about its value.
struct Estimate {
  std::uint64_t cost = 0;
  std::optional<Extent> size = {};
  Route route = {};
  std::optional<Contents> contents = {};
  const cel::Type* type = nullptr;
  std::optional<std::uint64_t> literal = {};  // set if the value is a non-negative integer constant

  Extent Size() const { return size.value_or(Extent{}); }
  std::uint64_t Most() const { return Size().most; }
};

// The cost of a call, not counting its operands, and the size of its result.
struct CallCost {
  std::uint64_t cost = 1;
  std::optional<Extent> size = {};
};

// The operands of a call. For a method call, the receiver is the first operand.
using Operands = std::span<const Estimate>;

bool IsScalarType(const cel::Type& type) {
  using enum TypeKind;
  if (type.kind == kOptional) return IsScalarType(*type.params[0]);
  return type.kind == kBool || type.kind == kDouble || type.kind == kDuration ||
         type.kind == kInt || type.kind == kTimestamp || type.kind == kUint;
}

// Returns the cost of reading the whole string once, at its largest size.
std::uint64_t Scan(const Estimate& text) { return Scaled(text.Most(), kPerByte); }

std::uint64_t RegexCost(Operands operands) {
  return CappedProduct(Scaled(CappedSum(operands[0].Most(), 1), kPerByte),
                       Scaled(operands[1].Most(), kPerPatternByte));
}

CallCost NewListCost(std::uint64_t size, double factor) {
  return {CappedSum(Scaled(size, factor), kNewList + 1), Extent{0, size}};
}

std::optional<CallCost> ListExtensionCost(std::string_view id, Operands operands) {
  const auto squared = [](const Estimate& list) { return CappedProduct(list.Most(), list.Most()); };
  const Estimate& first = operands.front();
  if (id.starts_with("list_sets_")) {
    const std::uint64_t pairs = CappedProduct(first.Most(), operands[1].Most());
    return CallCost{CappedSum(Scaled(pairs, id == "list_sets_equivalent_list" ? 2 : 1), 1)};
  }
  if (id == "list_slice")
    return NewListCost(operands[2].literal.value_or(first.Most()) - operands[1].literal.value_or(0),
                       1);
  if (id == "lists_range") return NewListCost(first.literal.value_or(kUnboundedCost), 1);
  if (id == "list_reverse" || id == "list_flatten") return NewListCost(first.Most(), 1);
  if (id == "list_flatten_int")
    return NewListCost(first.Most(),
                       static_cast<double>(operands[1].literal.value_or(kUnboundedCost)));
  if (id == "list_distinct") return NewListCost(squared(first), 2);
  if (!id.ends_with("_sort") && !id.ends_with("_sortByAssociatedKeys")) return std::nullopt;
  const bool of_texts = id.starts_with("list_string_") || id.starts_with("list_bytes_");
  return NewListCost(squared(operands.back()), of_texts ? 2 + kPerByte : 2);
}

CallCost ReplaceCost(Operands operands) {
  const std::uint64_t text = operands[0].Most();
  const std::uint64_t shortest = operands[1].Size().least;
  const std::uint64_t replacement = operands[2].Most();
  std::uint64_t result = text;
  if (shortest == 0) {
    result = CappedSum(CappedProduct(CappedSum(text, 1), replacement), text);
  } else if (replacement > shortest) {
    result = CappedProduct(text / shortest + (text % shortest == 0 ? 0 : 1), replacement);
  }
  return {Scaled(text, 2 * kPerByte), Extent{0, result}};
}

std::optional<CallCost> KubernetesTextCost(std::string_view function, std::string_view id,
                                           Operands operands) {
  const Estimate& first = operands.front();
  if (IsOneOf(function, "url lowerAscii upperAscii substring trim"))
    return CallCost{Scan(first), first.Size()};
  const bool knows_url_parts = schema::TargetKubernetes() >= 38;
  if (knows_url_parts && IsOneOf(function, "getScheme getHostname getHost getPort getQuery"))
    return CallCost{1, first.Size()};
  // Escaping turns one byte into at most three.
  if (knows_url_parts && function == "getEscapedPath")
    return CallCost{1, Extent{first.Size().least, CappedProduct(first.Most(), 3)}};
  if (function == "replace") return ReplaceCost(operands);
  if (function == "split") {
    const std::uint64_t parts =
        operands.size() > 2 ? operands[2].literal.value_or(first.Most()) : first.Most();
    return CallCost{Scaled(first.Most(), 2 * kPerByte), Extent{0, parts}};
  }
  if (IsOneOf(function, "find findAll"))
    return CallCost{RegexCost(operands), Extent{0, first.Most()}};
  if (IsOneOf(function, "cidr isIP isCIDR ip quantity isQuantity semver isSemver") &&
      id != "cidr_ip")
    return CallCost{Scan(first)};
  if (function == "ip.isCanonical") return CallCost{Scaled(first.Most(), 2 * kPerByte)};
  if (function == "validate") return CallCost{Scaled(Scan(operands.back()), 32)};
  if (!IsOneOf(function, "containsIP containsCIDR")) return std::nullopt;
  return CallCost{
      CappedSum(function == "containsIP" ? 4 : 7, id.ends_with("_string") ? Scan(operands[1]) : 0)};
}

// Returns true for a type from a Kubernetes CEL library, such as an IP address or a quantity. Such
// values are compared in constant time.
bool IsLibraryValue(const Estimate& operand) {
  return operand.type->name.starts_with("net.") || operand.type->name.starts_with("kubernetes.");
}

CallCost StandardCost(std::string_view function, std::string_view id, Operands operands) {
  const Estimate& first = operands.front();
  const Estimate& last = operands.back();
  if (function == "format") return {Scan(first)};
  if (id == "string_to_bytes") return {Scan(first), Extent{0, first.Most() * 4}};
  if (id == "bytes_to_string") return {Scan(first), Extent{0, first.Most()}};
  if (id == "strings_quote") return {Scan(first), Extent{2, (first.Most() * 2) + 2}};
  if (IsOneOf(id, "starts_with_string ends_with_string")) return {Scan(last)};
  if (id == "in_list") return {last.Most()};
  if (function == "matches") return {RegexCost(operands)};
  if (id == "contains_string") return {CappedProduct(Scan(first), Scan(last))};
  if (IsOneOf(id, "logical_and logical_or")) return {0};
  if (IsOneOf(id, "add_string add_bytes add_list")) {
    const Extent both{CappedSum(first.Size().least, last.Size().least),
                      CappedSum(first.Most(), last.Most())};
    return {id == "add_list" ? 1 : Scaled(both.most, kPerByte), both};
  }
  if (id == "equals" && IsLibraryValue(first) && IsLibraryValue(last)) return {};
  const bool orders_texts =
      IsOneOf(function, "_<_ _<=_ _>_ _>=_") && (id.ends_with("_string") || id.ends_with("_bytes"));
  if (orders_texts || IsOneOf(id, "equals not_equals")) return {std::min(Scan(first), Scan(last))};
  return {};
}

class CostEstimator {
 public:
  CostEstimator(const cel::CheckedAst& rule, const RuleType& self) : rule_(rule), self_(self) {}

  Estimate Of(cel::ExprId id) {
    Estimate out = ByKind(id);
    out.type = rule_.types[id] != nullptr ? rule_.types[id] : &cel::types::kDyn;
    if (!out.size) out.size = SizeOf(out.route, *out.type);
    const cel::Expr& expr = rule_.ast.node(id);
    const Estimate* local = expr.kind == ExprKind::kIdent ? Local(expr.name) : nullptr;
    if (!out.size && local != nullptr) out.size = local->size;
    return out;
  }

 private:
  // Returns the size that the schema allows for the value at `route`. Like the API server, it
  // assumes that the route starts at `self`, whichever variable it names.
  std::optional<Extent> SizeAt(const Route& route) const {
    if (route.empty()) return std::nullopt;
    const RuleType* at = &self_;
    for (const std::string_view step : std::span(route).subspan(1)) {
      if (step == "@keys" && at->type->kind == TypeKind::kMap) return Exactly(0);
      at = step == "@items" || step == "@values" ? at->element : at->Field(step);
      if (at == nullptr) return std::nullopt;
    }
    return Extent{0, at->max_size};
  }

  std::optional<Extent> SizeOf(const Route& route, const cel::Type& type) const {
    if (const auto size = SizeAt(route)) return size;
    return IsScalarType(type) ? std::optional(Exactly(1)) : std::nullopt;
  }

  const Estimate* Local(std::string_view name) const {
    const auto found = std::find_if(locals_.rbegin(), locals_.rend(),
                                    [&](const auto& local) { return local.first == name; });
    return found == locals_.rend() ? nullptr : &found->second;
  }

  Estimate ByKind(cel::ExprId id) {
    const cel::Expr& expr = rule_.ast.node(id);
    switch (expr.kind) {
      case ExprKind::kConst:
        return OfConstant(expr.value);
      case ExprKind::kIdent:
        return OfName(expr.name);
      case ExprKind::kSelect:
        // A dotted name, such as that of the type google.protobuf.Duration, is one identifier.
        return rule_.references[id].kind == cel::Reference::Kind::kNone ? OfSelect(expr)
                                                                        : OfName(expr.name);
      case ExprKind::kCall:
        return OfCall(expr, rule_.references[id]);
      case ExprKind::kComprehension:
        return OfLoop(rule_.ast.comprehension(expr));
      default:
        return OfAggregate(expr);
    }
  }

  static Estimate OfConstant(const doc::Value& value) {
    Estimate out{.size = Exactly(1)};
    if (value.is_string()) out.size = Exactly(base::CountCodePoints(value.as_string()));
    if (value.tag() == doc::Tag::kBytes) out.size = Exactly(value.size());
    if (value.is_int() && value.as_int() >= 0)
      out.literal = static_cast<std::uint64_t>(value.as_int());
    return out;
  }

  Estimate OfName(std::string_view name) const {
    const Estimate* local = Local(name);
    if (local == nullptr) return {.cost = 1, .route = {name}};
    return {.cost = 1, .route = local->route, .contents = local->contents};
  }

  Estimate OfSelect(const cel::Expr& expr) {
    const Estimate operand = Of(expr.target);
    if (expr.test_only) return {.cost = operand.cost};
    const TypeKind kind = operand.type->kind;
    return {.cost = CappedSum(operand.cost,
                              kind == TypeKind::kMap || kind == TypeKind::kStruct ? 1 : 0),
            .route = Extended(operand.route, expr.name)};
  }

  Estimate OfAggregate(const cel::Expr& expr) {
    const bool is_map = expr.kind == ExprKind::kMap;
    const auto children = rule_.ast.children(expr);
    const Extent none{children.empty() ? 0 : kUnboundedCost, 0};
    Contents contents{!is_map, is_map ? none : Exactly(1), none};
    std::uint64_t cost = 0;
    for (std::size_t i = 0; i < children.size(); ++i) {
      const Estimate child = Of(children[i].expr);
      cost = CappedSum(cost, child.cost);
      Extent& extent = is_map && i % 2 == 0 ? contents.key : contents.value;
      extent = Either(extent, child.Size());
    }
    if (expr.kind == ExprKind::kStruct) return {.cost = CappedSum(cost, kNewMessage)};
    return {.cost = CappedSum(cost, is_map ? kNewMap : kNewList),
            .size = Exactly(children.size() / (is_map ? 2 : 1)),
            .contents = contents};
  }

  Estimate OfLoop(const cel::Comprehension& loop) {
    const Estimate range = Of(loop.range);
    const Estimate start = Of(loop.init);
    const std::size_t outer = locals_.size();
    locals_.emplace_back(loop.accu_var, start);
    const bool is_list =
        range.contents ? range.contents->is_list : range.type->kind == TypeKind::kList;
    const auto declare = [&](std::string_view name, bool is_key) {
      const std::string_view of_list = is_key ? "@indices" : "@items";
      const std::string_view of_map = is_key ? "@keys" : "@values";
      Estimate variable{.route = Extended(range.route, is_list ? of_list : of_map)};
      if (range.contents) variable.size = is_key ? range.contents->key : range.contents->value;
      locals_.emplace_back(name, std::move(variable));
    };
    declare(loop.iter_var, !loop.iter_var2.empty() || !is_list);
    if (!loop.iter_var2.empty()) declare(loop.iter_var2, false);
    const Estimate condition = Of(loop.condition);
    const Estimate step = Of(loop.step);
    locals_.resize(outer + 1);
    Estimate out = Of(loop.result);
    locals_.resize(outer);
    const std::uint64_t turns = CappedProduct(range.Most(), CappedSum(condition.cost, step.cost));
    out.cost = CappedSum(CappedSum(range.cost, start.cost), CappedSum(out.cost, turns));
    out.route.clear();
    // A loop over an empty list literal only binds a variable, as the sortBy macro does. Its size
    // is that of its result expression.
    if (rule_.ast.node(loop.range).kind == ExprKind::kList && range.Most() == 0) return out;
    const ExprKind first = rule_.ast.node(loop.init).kind;
    const bool collects = first == ExprKind::kList || first == ExprKind::kMap;
    out.size = collects ? std::optional(range.Size()) : std::nullopt;
    out.contents = collects ? step.contents : std::nullopt;
    return out;
  }

  // Returns the largest possible size of one item of a list.
  std::uint64_t LongestItem(const Estimate& list) const {
    if (list.route.empty()) return kUnboundedCost;
    return SizeAt(Extended(list.route, "@items")).value_or(Extent{}).most;
  }

  std::optional<CallCost> KubernetesListCost(std::string_view function, Operands operands) const {
    const Estimate& list = operands.front();
    const bool has_items = !list.type->params.empty();
    if (function == "join") {
      std::uint64_t size = has_items ? CappedProduct(list.Most(), LongestItem(list)) : 0;
      if (operands.size() > 1 && list.Most() != 0)
        size = CappedSum(size, CappedProduct(operands[1].Most(), list.Most() - 1));
      return CallCost{Scaled(size, kPerByte), Extent{0, size}};
    }
    if (!IsOneOf(function, "isSorted sum max min indexOf lastIndexOf includes"))
      return std::nullopt;
    if (!has_items) return CallCost{function == "includes" ? list.Most() : Scan(list)};
    const TypeKind item = list.type->params[0]->kind;
    const bool of_texts = item == TypeKind::kString || item == TypeKind::kBytes;
    return CallCost{CappedProduct(
        list.Most(), CappedSum(1, of_texts ? Scaled(LongestItem(list), kPerByte) : 0))};
  }

  CallCost OfOverload(std::string_view function, std::string_view id, Operands operands) const {
    if (const auto cost = ListExtensionCost(id, operands)) return *cost;
    if (const auto cost = KubernetesListCost(function, operands)) return *cost;
    if (const auto cost = KubernetesTextCost(function, id, operands)) return *cost;
    return StandardCost(function, id, operands);
  }

  Estimate OfCall(const cel::Expr& expr, const cel::Reference& reference) {
    std::vector<Estimate> operands;
    if (expr.target != cel::kNoExpr && !reference.namespaced) operands.push_back(Of(expr.target));
    for (const cel::Child& child : rule_.ast.children(expr)) operands.push_back(Of(child.expr));
    if (operands.empty()) return {.cost = 1};
    const Estimate& first = operands.front();
    const std::string_view function =
        reference.function != nullptr ? reference.function->name : expr.name;
    if (function == "dyn")
      return {.cost = CappedSum(first.cost, 1), .size = first.size, .contents = first.contents};
    if (function == "_?_:_") {
      return {.cost = CappedSum(first.cost, std::max(operands[1].cost, operands[2].cost)),
              .size = Either(operands[1].Size(), operands[2].Size()),
              .contents = Either(operands[1].contents, operands[2].contents)};
    }
    // Any overload that fits the operand types may run, so take the highest cost among them.
    Estimate out{.cost = reference.overloads.empty() ? 1U : 0U};
    for (const cel::OverloadDecl* overload : reference.overloads) {
      const std::string_view id = overload->spec->id;
      const CallCost call = OfOverload(function, id, operands);
      out.cost = std::max(out.cost, call.cost);
      if (call.size) out.size = Either(out.size.value_or(*call.size), *call.size);
      if (id == "add_list") out.contents = Either(first.contents, operands[1].contents);
      if (id != "index_list" && id != "index_map") continue;
      if (first.contents) out.size = first.contents->value;
      out.route = Extended(first.route, id == "index_list" ? "@items" : "@values");
    }
    for (const Estimate& operand : operands) out.cost = CappedSum(out.cost, operand.cost);
    return out;
  }

  const cel::CheckedAst& rule_;
  const RuleType& self_;
  // The loop variables in scope, with the innermost last.
  std::vector<std::pair<std::string_view, Estimate>> locals_;
};

}  // namespace

std::uint64_t EstimateCost(const cel::CheckedAst& rule, const RuleType& self) {
  return CostEstimator(rule, self).Of(rule.ast.root).cost;
}

}  // namespace portcullis::validation
