// Translates JMESPath and `{{ }}` into CEL. The result is `Cases` (cases.h): the forms that a value
// can take, such as null or missing, each with a CEL condition. The results must agree with
// src/jmespath/evaluator.cc and src/variables/render.cc.

#include <algorithm>
#include <limits>
#include <utility>

#include "convert/language/functions.h"
#include "convert/language/scope.h"
#include "convert/tree/simplify.h"
#include "jmespath/syntax.h"
#include "variables/scan.h"
#include "variables/template.h"

namespace portcullis::convert {
namespace {

using jmespath::syntax::Kind;
using jmespath::syntax::TokenType;
using JmesNode = jmespath::syntax::Node;
using variables::Piece;

// A "hole" is a `{{ }}` nested in an expression. While the outer expression is parsed, each hole is
// replaced by a numbered name such as `__hole3__`.
constexpr std::string_view kHoleMark = "__hole";
// These suffixes mark a nested `{{ }}` that is a whole literal or a whole index. A policy whose own
// text contains them is declined (left unconverted).
constexpr std::string_view kLiteralHole = "x__holeLiteral";
constexpr std::string_view kIndexHole = "x__holeIndex";
// More cases than this would give an expression that nobody can read.
constexpr std::size_t kMaxCases = 24;

// Returns true if `text` may contain kHoleMark, either literally or through an escape such as
// \u005f, which the parser resolves.
bool MaySpellHoleMark(std::string_view text) {
  return text.find(kHoleMark) != text.npos || text.find("\\u005") != text.npos ||
         text.find("\\u006") != text.npos;
}

// Returns the value of `one` without the condition under which it occurs.
Cases Itself(const Case& one) {
  return one.state == State::kValue ? Always(one.value, one.shape) : Always(one.state);
}

Cases Concatenated(const Cases& left, const Cases& right) {
  return Then(left, [&](const Case& a) {
    return Then(right, [&](const Case& b) {
      Shape shape = Shape::Of(Type::kString);
      shape.is_plain = a.shape.is_plain && b.shape.is_plain;
      shape.is_name = a.shape.is_name && b.shape.is_name;
      const Expr text = Plus(a.value, b.value);
      return text->op == Op::kString ? Always(text) : Always(text, shape);
    });
  });
}

// Builds a list or map from `parts`. The result is an error if any part is missing.
Cases Collected(const std::vector<Cases>& parts, bool is_map) {
  Exprs values;
  Cases all;
  for (const Cases& part : parts) {
    values.push_back(ValueOf(part, IsFalse(When(part, State::kNull)) ? nullptr : Null()));
    all.insert(all.end(), part.begin(), part.end());
  }
  const Expr value = is_map ? Map(std::move(values)) : List(std::move(values));
  Shape shape = is_map ? Shape::Of(Type::kMap) : Shape::OfList(ShapeOf(all));
  shape.is_json = ShapeOf(all).is_json;
  if (!is_map) shape.items = std::make_shared<const std::vector<Cases>>(parts);
  return FailingWith(
      all, std::identity(),
      Choose(When(all, State::kMissing), Always(State::kError), Always(value, std::move(shape))));
}

Cases IndexOf(const Case& list, const Expr& index) {
  if (list.is_any_json())
    return Then(NullUnless(Type::kList, Itself(list)),
                [&](const Case& one) { return IndexOf(one, index); });
  if (!list.is(Type::kList) && !list.is(Type::kAny)) return Always(State::kNull);
  const Expr size = Size(list.value);
  const bool from_end = index->op == Op::kInt && index->number < 0;
  const Expr at = !from_end              ? index
                  : size->op == Op::kInt ? Int(size->number + index->number)
                                         : Binary("-", size, Int(-index->number));
  const Shape shape = list.shape.Item();
  const Expr item = Index(list.value, at, shape.type);
  // The first and last item certainly exist in the result of split() and in a Pod's containers, as
  // neither can be empty.
  const auto is_container = [](const schema::Schema* schema) {
    return schema->type_name == "io.k8s.api.core.v1.Container";
  };
  const bool are_containers = list.value->op == Op::kSelect && !list.value->optional &&
                              !shape.schemas.empty() &&
                              std::ranges::all_of(shape.schemas, is_container);
  const bool is_certain = (are_containers || Is(list.value, Op::kMethod, "split")) &&
                          index->op == Op::kInt && (index->number == 0 || index->number == -1);
  const Expr exists = is_certain ? Bool(true)
                      : from_end ? Binary(">=", size, Int(-index->number))
                                 : Binary(">", size, index);
  return Choose(exists, IsConstant(item) ? Always(item) : MaybeNull(item, shape),
                Always(State::kNull));
}

Cases Flattened(const Case& list) {
  if (!list.is(Type::kList) && !list.is(Type::kAny)) return Always(State::kNull);
  if (list.shape.items != nullptr) {
    Expr all = List({});
    Cases shapes;
    for (const Cases& item : *list.shape.items) {
      const Cases lists = Then(item, [](const Case& one) {
        if (one.state != State::kValue) return Always(State::kNull);
        const bool is_list = one.is(Type::kList) || (one.is(Type::kAny) && !one.shape.is_scalar);
        return Always(AsList(one), Shape::OfList(is_list ? one.shape.Item() : one.shape));
      });
      all = Plus(all, ValueOf(lists, List({})));
      shapes.insert(shapes.end(), lists.begin(), lists.end());
    }
    return Always(all, Shape::OfList(ShapeOf(shapes).Item()));
  }
  const Case item = ItemOf(list);
  // The APIs of Kubernetes have no lists of lists, but a projection may make one.
  const bool may_nest = item.is(Type::kAny) && !item.shape.is_scalar &&
                        (item.shape.is_json || list.value->op == Op::kLoop);
  if (!item.is(Type::kList) && !may_nest) return Always(list.value, Shape::OfList(item.shape));
  const Expr lists = may_nest ? Loop("map", list.value, item.value, AsList(item)) : list.value;
  return Always(Method(lists, "flatten", {}, Type::kList), Shape::OfList(item.shape.Item()));
}

Cases Compared(TokenType comparison, const Case& a, const Case& b) {
  const auto is_number = [](const Case& one) {
    return one.is(Type::kInt) || one.is(Type::kDouble);
  };
  if (comparison == TokenType::kEQ || comparison == TokenType::kNE) {
    Expr same = Bool(a.state == b.state);
    if (a.state == State::kValue && b.state == State::kValue) {
      if (a.shape.type == b.shape.type || a.is(Type::kAny) || b.is(Type::kAny)) {
        same = Equal(a.value, b.value);
      } else {
        same = is_number(a) && is_number(b) ? Equal(Call("dyn", {a.value}), b.value) : Bool(false);
      }
    }
    return Always(comparison == TokenType::kEQ ? same : Not(same));
  }
  const char* op = comparison == TokenType::kLT    ? "<"
                   : comparison == TokenType::kLTE ? "<="
                   : comparison == TokenType::kGT  ? ">"
                                                   : ">=";
  return Each(ByType(a, {Type::kInt, Type::kDouble}), [&](const Case& x) {
    return Each(ByType(b, {Type::kInt, Type::kDouble}), [&](const Case& y) {
      return is_number(x) && is_number(y) ? Always(Binary(op, x.value, y.value))
                                          : Always(State::kNull);
    });
  });
}

// Translates JMESPath's `value || otherwise`.
Cases OrElse(const Cases& value, const Cases& otherwise) {
  const bool is_fixed = otherwise.size() == 1 && otherwise[0].is_constant();
  const Expr zero = is_fixed ? ZeroOf(otherwise[0].shape.type) : nullptr;
  if (zero != nullptr && Same(zero, otherwise[0].value) && IsFalse(When(value, State::kError))) {
    // The only false value of a type is its zero value, so `x || ''` can become a plain default. A
    // default of `[]` also shows that `x` is a list.
    Shape shape = ShapeOf(value);
    if (shape.type == Type::kAny && !shape.is_scalar && !shape.is_json && zero->op == Op::kList)
      shape.type = Type::kList;
    shape.items = nullptr;
    if (shape.type == zero->type && !shape.member) return Always(ValueOf(value, zero), shape);
  }
  return Then(OrNull(value),
              [&](const Case& one) { return Choose(IsTruthy(one), Itself(one), otherwise); });
}

class QueryTranslator {
 public:
  QueryTranslator(const Scope& scope, bool in_braces) : scope_(scope), in_braces_(in_braces) {}

  Cases Run(const std::vector<Piece>& pieces, const Cases* document) {
    std::string text;
    for (const Piece& piece : pieces) {
      if (piece.hole.empty()) {
        if (MaySpellHoleMark(piece.text))
          return Decline("it has a reserved name, or an escaped letter");
        text += piece.text;
      } else {
        text.append(kHoleMark).append(std::to_string(holes_.size())).append("__");
        holes_.push_back(QueryTranslator(scope_, true).Run(piece.hole[0].pieces, nullptr));
      }
    }
    // A nested `{{ }}` that is a whole literal or index would not parse. Disguise it as a field
    // name, which Field() recognises.
    for (std::size_t i = 0; i < holes_.size(); ++i) {
      const std::string mark = std::string(kHoleMark) + std::to_string(i) + "__";
      if (const std::size_t at = text.find('`' + mark + '`'); at != std::string::npos)
        text.replace(at, mark.size() + 2, mark + std::string(kLiteralHole));
      if (const std::size_t at = text.find('[' + mark + ']'); at != std::string::npos)
        text.replace(at, mark.size() + 2, "." + mark + std::string(kIndexHole));
    }
    const auto tree = jmespath::syntax::Parse(text);
    if (!tree.ok()) return Decline("the expression is put together at run time, or is invalid");
    const Cases root = WithMembers(
        "all variables (`@` means that, except as `{{ @ }}` in a patch)", [this](const Expr& key) {
          return key->op == Op::kString ? scope_.Find(key->text, in_braces_)
                                        : Decline("the name of a variable is computed");
        });
    Exprs unusable;
    for (const Cases& hole : holes_) unusable.push_back(WhenUnusable(hole));
    return Choose(Or(unusable), Always(State::kFatal),
                  Below((*tree)->root(), document != nullptr ? *document : root));
  }

 private:
  Cases Decline(std::string reason) const {
    return scope_.job().Decline(std::move(reason), Job::kRewriteExpression);
  }

  // Translates `node` as applied to each case of `current`.
  Cases Below(const JmesNode& node, const Cases& current) {
    if (scope_.job().refusal()) return Always(State::kError);
    Cases out = Then(current, [&](const Case& one) { return Translate(node, one); });
    return out.size() > kMaxCases ? Decline("the expression has too many alternatives") : out;
  }

  // Translates the child `i` of `node` as applied to `current`.
  Cases Part(const JmesNode& node, std::size_t i, const Case& current) {
    return Below(*node.children[i], Itself(current));
  }

  const Cases& HoleAt(std::string_view text) const {
    const std::size_t digits = text.find(kHoleMark) + kHoleMark.size();
    return holes_[std::stoul(std::string(text.substr(digits)))];
  }

  // Translates a name or a quoted string, inserting the value of each `{{ }}` nested in it.
  Cases WithHoles(std::string_view text) const {
    const std::size_t at = text.find(kHoleMark);
    if (at == std::string_view::npos) return Always(Text(text));
    const std::string_view rest = text.substr(text.find("__", at + kHoleMark.size()) + 2);
    return Concatenated(Concatenated(Always(Text(text.substr(0, at))), Spliced(HoleAt(text))),
                        WithHoles(rest));
  }

  Cases Field(const JmesNode& node, const Case& current) const {
    if (node.name.ends_with(kLiteralHole)) {
      if (ShapeOf(HoleAt(node.name)).type == Type::kString)
        return Decline("a string is read as JSON at run time");
      return HoleAt(node.name);
    }
    if (node.name.ends_with(kIndexHole)) {
      return Then(HoleAt(node.name), [&](const Case& index) {
        return index.is(Type::kInt) ? IndexOf(current, index.value)
                                    : Decline("an index is not known to be a number");
      });
    }
    return Then(WithHoles(node.name), [&](const Case& key) {
      const Expr is_word =
          node.quoted ? Bool(true) : Test(key.value, "matches", Text("^[A-Za-z_][A-Za-z0-9_]*$"));
      if (IsFalse(is_word)) return Decline("the expression is put together at run time");
      return Choose(is_word, Member(current, key.value), Always(State::kError));
    });
  }

  Cases Project(const JmesNode& node, const Case& list) {
    if (!list.is(Type::kList) && !list.is(Type::kAny)) return Always(State::kNull);
    const Case item = ItemOf(list);
    const Cases each = MaybeNull(item.value, item.shape);
    Cases result = OrNull(Below(*node.children[1], each));
    if (node.kind == Kind::kFilterProjection) {
      result = Then(OrNull(Below(*node.children[2], each)), [&](const Case& condition) {
        return Choose(IsTruthy(condition), result, Always(State::kNull));
      });
    }
    const Expr is_kept = When(result, State::kValue);
    const Expr kept = Loop("filter", list.value, item.value, is_kept);
    const Expr body = Simplify(ValueOf(result), is_kept);
    const Expr values = Same(body, item.value) ? kept : Loop("map", kept, item.value, body);
    Shape shape = ShapeOf(result);
    shape.items = nullptr;
    const auto for_some = [&](const Expr& fails) {
      return Loop("exists", list.value, item.value, fails);
    };
    const Cases all = Always(values, Shape::OfList(shape));
    const Expr has_error = for_some(When(result, State::kError));
    if (!is_forgiving_ || IsFalse(has_error)) return FailingWith(result, for_some, all);
    if (finds_drops_) return Choose(has_error, Always(State::kFatal), all);
    ++dropping_projections_;
    return Choose(for_some(When(result, State::kFatal)), Always(State::kFatal),
                  Choose(And(has_error, Not(for_some(is_kept))), Always(State::kError), all));
  }

  // Translates the first child of `node`, for an operator that takes an error for null.
  Cases Forgiven(const JmesNode& node, const Case& current) {
    const bool was_forgiving = std::exchange(is_forgiving_, true);
    Cases out = OrNull(Part(node, 0, current), true);
    is_forgiving_ = was_forgiving;
    return out;
  }

  // Translates `[]`, a filter or another projection. A list that is empty after an item has been
  // dropped is null.
  Cases Items(const JmesNode& node, const Case& current) {
    const auto translate = [&] {
      return node.kind == Kind::kFlatten
                 ? Then(NullUnless(Type::kList, Forgiven(node, current)), Flattened)
                 : Projection(node, current);
    };
    const std::size_t dropping_before = dropping_projections_;
    Cases list = translate();
    if (dropping_projections_ == dropping_before) return list;
    finds_drops_ = true;
    const Expr has_dropped = When(translate(), State::kFatal);
    finds_drops_ = false;
    return Then(list, [&](const Case& one) {
      if (one.state != State::kValue) return Itself(one);
      return Choose(And(has_dropped, Equal(Size(one.value), Int(0))), Always(State::kNull),
                    Itself(one));
    });
  }

  Cases Projection(const JmesNode& node, const Case& current) {
    Cases from =
        node.kind == Kind::kProjection ? OrNull(Part(node, 0, current)) : Forgiven(node, current);
    if (node.kind == Kind::kValueProjection) {
      from = Then(NullUnless(Type::kMap, from), [](const Case& map) {
        return map.is(Type::kMap) || map.is(Type::kAny) ? ValuesOf(map) : Always(State::kNull);
      });
    }
    return Then(NullUnless(Type::kList, from),
                [&](const Case& list) { return Project(node, list); });
  }

  Cases MultiSelect(const JmesNode& node, const Case& current) {
    if (current.state != State::kValue) return Always(State::kNull);
    std::vector<Cases> parts;
    for (const JmesNode* child : node.children) {
      const bool is_pair = child->kind == Kind::kKeyValPair;
      if (is_pair) parts.push_back(WithHoles(child->name));
      parts.push_back(OrNull(Below(is_pair ? *child->children[0] : *child, Itself(current))));
    }
    return Choose(current.shape.is_absent != nullptr ? current.shape.is_absent : Bool(false),
                  Always(State::kNull), Collected(parts, node.kind == Kind::kMultiSelectHash));
  }

  Cases Translate(const JmesNode& node, const Case& current) {
    const auto part = [&](std::size_t i) { return Part(node, i, current); };
    switch (node.kind) {
      case Kind::kCurrentNode:
      case Kind::kIdentity:
        return Itself(current);
      case Kind::kField:
        return Field(node, current);
      case Kind::kLiteral:
        if (node.literal.is_string()) return WithHoles(node.literal.as_string());
        return Literal(node.literal)->key.find(kHoleMark) == std::string::npos
                   ? Always(Literal(node.literal))
                   : Decline("a literal is put together at run time");
      case Kind::kSubexpression:
      case Kind::kIndexExpression:
        return Below(*node.children[1], part(0));
      case Kind::kPipe:
        return OrNull(Below(*node.children[1], OrNull(part(0))));
      case Kind::kIndex:
        return IndexOf(current, Int(node.index));
      case Kind::kFlatten:
      case Kind::kProjection:
      case Kind::kFilterProjection:
      case Kind::kValueProjection:
        return Items(node, current);
      case Kind::kMultiSelectList:
      case Kind::kMultiSelectHash:
        return MultiSelect(node, current);
      case Kind::kOrExpression:
        return OrElse(part(0), OrNull(part(1)));
      case Kind::kAndExpression:
        return Then(OrNull(part(0)),
                    [&](const Case& a) { return Choose(IsTruthy(a), part(1), Itself(a)); });
      case Kind::kNotExpression:
        return Then(OrNull(part(0)), [](const Case& a) { return Always(Not(IsTruthy(a))); });
      case Kind::kComparator:
        return Then(OrNull(part(0)), [&, right = OrNull(part(1))](const Case& a) {
          return Then(right, [&](const Case& b) { return Compared(node.comparison, a, b); });
        });
      case Kind::kFunctionExpression: {
        std::vector<Cases> arguments;
        for (std::size_t i = 0; i < node.children.size(); ++i) arguments.push_back(part(i));
        return CallFunction(node.name, arguments, scope_.job());
      }
      default:
        return Decline("slices and expression references (&) are not converted");
    }
  }

  const Scope& scope_;
  bool in_braces_;
  std::vector<Cases> holes_;
  bool is_forgiving_ = false;  // True inside Forgiven, where an error drops only its own item.
  bool finds_drops_ = false;   // If true, a dropped item is fatal, which shows when one occurs.
  std::size_t dropping_projections_ = 0;  // The number of translated projections that may drop one.
};

// Translates each piece of a string separately. A piece is literal text or one `{{ }}`.
std::vector<Cases> FillPieces(std::string_view text, const Scope& scope, const Cases* current) {
  std::vector<Cases> out;
  for (const Piece& piece : variables::ScanText(text).pieces) {
    if (piece.hole.empty()) {
      out.push_back(Always(Text(piece.text)));
      continue;
    }
    const Job::Quote quote(scope.job(), piece.hole[0].source);
    const std::vector<Piece>& inside = piece.hole[0].pieces;
    if (inside.size() != 1 || inside[0].text != "@") {
      out.push_back(QueryTranslator(scope, true).Run(inside, nullptr));
    } else {
      out.push_back(current != nullptr ? *current
                                       : scope.job().Decline("{{ @ }} is not converted here"));
    }
  }
  return out;
}

}  // namespace

bool HasVariables(const doc::Value& value) {
  if (value.is_string()) return value.as_string().contains("{{");
  if (value.is_list()) return std::ranges::any_of(value.as_list(), HasVariables);
  return value.is_map() && std::ranges::any_of(value.as_map(), [](const doc::MapEntry& entry) {
           return HasVariables(entry.key) || HasVariables(entry.value);
         });
}

Cases Spliced(const Cases& value) {
  return Then(value, [](const Case& one) {
    if (one.state == State::kNull) return Always(Text("null"));
    if (one.is(Type::kString) && !one.shape.is_duration) return Itself(one);
    if (one.is_constant()) {
      base::Arena arena;
      return Always(Text(variables::SplicedText(*ConstantOf(one.value, arena),
                                                std::numeric_limits<std::uint32_t>::max(), arena)
                             .value()));
    }
    // An entry of `images` is represented by its container in CEL, so it cannot be printed. Using
    // this placeholder declines the policy.
    for (const Shape* part = &one.shape; part != nullptr; part = part->item.get()) {
      if (part->member_of) return Always(ToText(ValueOf(WithMembers("an entry of `images`", {}))));
    }
    const Expr json = Call("json.marshal", {Call("dyn", {one.value})}, Type::kString);
    if (one.is_any_json())
      return Always(If(HasType(one.value, Type::kString), ToText(one.value), json));
    Shape shape = Shape::Of(Type::kString);
    shape.is_plain = one.is(Type::kInt) || one.is(Type::kBool) || one.shape.is_plain;
    if (!one.is(Type::kList) && !one.is(Type::kMap)) return Always(ToText(one.value), shape);
    return Always(json);
  });
}

Cases Scope::Query(std::string_view text, const Cases* document) const {
  const Job::Quote quote(job(), text);
  return QueryTranslator(*this, false).Run(variables::ScanText(text).pieces, document);
}

Cases Scope::FillText(std::string_view text, const Cases* current) const {
  Cases out = Always(Text(""));
  for (const Cases& piece : FillPieces(text, *this, current)) {
    // Merge each piece's values into one case. Otherwise a long message would have thousands of
    // cases.
    const Cases spliced = Spliced(piece);
    out = Concatenated(out, Choose(WhenUnusable(spliced), Always(State::kError),
                                   Always(ValueOf(spliced), ShapeOf(spliced))));
  }
  return out;
}

Cases Scope::Fill(const doc::Value& value, const Cases* current) const {
  if (!HasVariables(value)) return Always(Literal(value));
  if (value.is_string()) {
    const bool is_whole = variables::ScanText(value.as_string()).pieces.size() == 1;
    return is_whole ? FillPieces(value.as_string(), *this, current)[0]
                    : FillText(value.as_string(), current);
  }
  std::vector<Cases> parts;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) parts.push_back(Fill(item));
  } else {
    for (const doc::MapEntry& entry : value.as_map())
      parts.insert(parts.end(), {FillText(entry.key.as_string()), Fill(entry.value)});
  }
  return Collected(parts, value.is_map());
}

}  // namespace portcullis::convert
