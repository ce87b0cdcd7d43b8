// Finds the field of a Kubernetes object that decided the result of a CEL expression, such as
// `spec.containers[1].image`, so that a violation can point to it. It walks the compiled expression
// and evaluates parts of it again. To "blame" a field is to report it as the cause.

#include "cel/eval/field_tracer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cel/eval/evaluator.h"

namespace portcullis::cel {
namespace {

using doc::Value;

Value WithoutOptional(const Value& value) {
  if (value.tag() != doc::Tag::kOptional) return value;
  return value.has_value() ? value.held() : Value();
}

doc::Path JoinedPath(doc::Path start, doc::PathView rest) {
  start.insert(start.end(), rest.begin(), rest.end());
  return start;
}

doc::Path CommonParent(doc::Path a, const doc::Path& b) {
  a.erase(std::ranges::mismatch(a, b).in1, a.end());
  return a;
}

bool IsFieldInside(const doc::Path& inner, const doc::Path& outer) {
  return inner.size() > outer.size() && std::equal(outer.begin(), outer.end(), inner.begin());
}

// Ranks the fields that a condition reads by how likely the user has to edit them. A field of a
// list item ranks highest. The kind, name and namespace rank lowest, because they usually only
// select objects.
std::ptrdiff_t RankOfField(const doc::Path& path) {
  if (path.empty()) return 0;
  const bool is_name = path.size() == 2 && path[0].key == "metadata" &&
                       (path[1].key == "name" || path[1].key == "namespace");
  if (is_name || path[0].key == "kind" || path[0].key == "apiVersion") return 1;
  return 2 + std::ranges::count_if(path, &doc::PathStep::is_index);
}

// Returns `preferred`, unless `other` ranks higher or lies inside it.
doc::Path BetterField(doc::Path preferred, doc::Path other) {
  if (RankOfField(other) > RankOfField(preferred) || IsFieldInside(other, preferred)) return other;
  return preferred;
}

// Returns true if `part` equals `value`, or an item of it in at most `depth` nested lists. It
// appends the indexes that lead there to `steps`.
bool FindEqualItem(const Value& value, const Value& part, int depth, doc::Path& steps) {
  if (doc::DataEqual(WithoutOptional(value), WithoutOptional(part))) return true;
  for (std::size_t i = 0; depth > 0 && value.is_list() && i < value.size(); ++i) {
    steps.emplace_back(static_cast<std::int64_t>(i));
    if (FindEqualItem(value.as_list()[i], part, depth - 1, steps)) return true;
    steps.pop_back();
  }
  return false;
}

}  // namespace

// The state that one search shares across all the policy variables that it follows.
struct TracingState {
  int nodes_left = 5000;
  int depth_left = 200;
  bool counts_items = false;  // True inside a comparison of non-zero counts. See FieldOfComparison.
};

// Each method whose name starts with FieldOf returns the field of the object that a node's value
// comes from. If `steps` is given, it traces only that part of the value. An empty path means that
// the value comes from no field.
class FieldTracer {
 public:
  static doc::Path Run(const Program& program, doc::PathView steps, const FieldQuery& query,
                       TracingState& state) {
    FieldTracer tracer(program.plan(), query, state);
    doc::Path field = tracer.FieldOf(program.plan().root, steps);
    if (tracer.evaluator_.stopped() || state.nodes_left < 0) field.clear();
    return field;
  }

 private:
  // Records where the value of a loop variable, or of a name from cel.bind(), comes from.
  struct Origin {
    NodeId node = 0;
    doc::Path steps;
  };

  FieldTracer(const Plan& plan, const FieldQuery& query, TracingState& state)
      : plan_(plan),
        query_(query),
        state_(state),
        evaluator_(plan, query.activation, query.arena, query.options),
        origins_(plan.local_count) {}

  std::span<const NodeId> Operands(const Node& node) const {
    return std::span(plan_.children).subspan(node.first, node.count);
  }
  Value ValueOf(NodeId id) { return WithoutOptional(evaluator_.Eval(id)); }
  // Returns true if the node evaluates to the boolean `truth`.
  bool Is(NodeId id, bool truth) {
    const Value value = evaluator_.Eval(id);
    return value.is_bool() && value.as_bool() == truth;
  }
  bool Exists(const doc::Path& field) const { return doc::Lookup(query_.object, field) != nullptr; }

  doc::Path FieldOf(NodeId id, doc::PathView steps = {}) {
    if (id == 0 || --state_.nodes_left < 0 || state_.depth_left == 0) return {};
    --state_.depth_left;
    doc::Path field = FieldOfNode(id, steps);
    ++state_.depth_left;
    return field;
  }

  doc::Path FieldOfNode(NodeId id, doc::PathView steps) {
    const Node& node = plan_.nodes[id];
    switch (node.op) {
      case Op::kAttribute:
      case Op::kPresence:
        return FieldOfAttribute(plan_.attributes[node.a], steps);
      case Op::kAnd:
      case Op::kOr:
        return FieldOfLogic(node);
      case Op::kEqual:
      case Op::kNotEqual:
      case Op::kCompare:
        return FieldOfComparison(id);
      case Op::kIn:
        return FieldOfMembership(Operands(node)[0], Operands(node)[1]);
      case Op::kOptionalOr:
      case Op::kOptionalOrValue:
        return FieldOfOptional(Operands(node)[0], Operands(node)[1], steps);
      case Op::kFold:
        return FieldOfLoop(plan_.folds[node.a], steps);
      case Op::kBlock:  // Only the CEL conformance tests use blocks.
        return {};
      default:
        return FieldOfCall(id, steps);
    }
  }

  doc::Path FieldOfAttribute(const Attribute& attribute, doc::PathView steps) {
    const auto qualifiers = std::span(plan_.qualifiers).subspan(attribute.first, attribute.count);
    doc::Path keys;
    for (const Qualifier& qualifier : qualifiers) {
      const Value key = qualifier.node == 0 ? qualifier.key : ValueOf(qualifier.node);
      if (key.is_string()) {
        keys.emplace_back(std::string(key.as_string()));
      } else if (key.is_int() && key.as_int() >= 0) {
        keys.emplace_back(key.as_int());
      } else {
        steps = {};
        break;
      }
    }
    doc::Path field = FieldOfBase(attribute, JoinedPath(std::move(keys), steps));
    // In `params.data[object.spec.type]`, only the key comes from the object.
    for (const Qualifier& qualifier : qualifiers) {
      if (field.empty()) field = FieldOf(qualifier.node);
    }
    return field;
  }

  doc::Path FieldOfBase(const Attribute& attribute, doc::Path steps) {
    if (attribute.base == Attribute::Base::kNode) return FieldOf(attribute.node, steps);
    if (attribute.base == Attribute::Base::kLocal) return FieldOfLocal(attribute.slot, steps);
    if (attribute.base == Attribute::Base::kConditional) {
      doc::Path field =
          FieldOf(Is(attribute.node, true) ? attribute.if_true : attribute.if_false, steps);
      if (field.empty()) field = FieldOf(attribute.node);
      return field;
    }
    const std::string& name = plan_.variables[attribute.slot];
    if (name == query_.object_name) return steps;
    const Program* definition =
        name == "variables" && !steps.empty() ? query_.definition_of(steps[0].key) : nullptr;
    if (definition == nullptr) return {};
    return Run(*definition, doc::PathView(steps).subspan(1), query_, state_);
  }

  // Traces a local variable to the expression that it came from. That expression may have loops of
  // its own, so the variables of the running loops are saved and restored.
  doc::Path FieldOfLocal(std::uint32_t slot, doc::PathView steps) {
    const std::vector<Evaluator::Slot> locals(evaluator_.locals_,
                                              evaluator_.locals_ + plan_.local_count);
    std::vector<Origin> origins = origins_;
    doc::Path field = FieldOf(origins[slot].node, JoinedPath(origins[slot].steps, steps));
    std::ranges::copy(locals, evaluator_.locals_);
    origins_ = std::move(origins);
    return field;
  }

  doc::Path FieldOfLogic(const Node& node) {
    for (const NodeId term : Operands(node)) {
      if (Is(term, node.op == Op::kOr)) return FieldOf(term);
    }
    // No single term decided the result. On a tie, prefer the last term, because preconditions such
    // as has() usually come first and the requirement last.
    std::vector<doc::Path> fields;
    doc::Path best;
    for (const NodeId term : Operands(node))
      best = BetterField(fields.emplace_back(FieldOf(term)), std::move(best));
    // If the terms test absent sibling fields, blame their parent. For example, `has(v.secret) ||
    // has(v.configMap)` blames the volume that lacks both.
    const auto is_absent_sibling = [&](const doc::Path& other) {
      return other.size() == best.size() && CommonParent(other, best).size() + 1 == best.size() &&
             !Exists(other);
    };
    if (best.size() > 1 && !Exists(best) && std::ranges::any_of(fields, is_absent_sibling))
      best.pop_back();
    return best;
  }

  // Traces a comparison. `size(list.filter(...)) == 0` blames an item that the filter keeps. If two
  // non-zero numbers are compared, there may be too few items, so the whole list is blamed.
  doc::Path FieldOfComparison(NodeId id) {
    const bool counts = std::ranges::all_of(Operands(plan_.nodes[id]), [this](NodeId operand) {
      const Value value = ValueOf(operand);
      return value.is_int() && value.as_int() != 0;
    });
    const bool outer = std::exchange(state_.counts_items, counts);
    doc::Path field = FieldOfCall(id, {});
    state_.counts_items = outer;
    return field;
  }

  doc::Path FieldOfMembership(NodeId item, NodeId collection) {
    const Value key = ValueOf(item);
    const Value all = ValueOf(collection);
    doc::Path steps;
    if (all.is_map() && key.is_string()) steps.emplace_back(std::string(key.as_string()));
    if (all.is_list()) FindEqualItem(all, key, 1, steps);
    doc::Path field = FieldOf(item);
    return BetterField(std::move(field), FieldOf(collection, steps));
  }

  // Traces `optional.orValue(fallback)`. If the optional is empty and the fallback is a constant,
  // the absent field is blamed.
  doc::Path FieldOfOptional(NodeId optional, NodeId fallback, doc::PathView steps) {
    if (ValueOf(optional).is_null()) {
      if (doc::Path field = FieldOf(fallback, steps); !field.empty()) return field;
    }
    return FieldOf(optional, steps);
  }

  // Traces a function call, an operator, or a list or map literal.
  doc::Path FieldOfCall(NodeId id, doc::PathView steps) {
    const std::span<const NodeId> operands = Operands(plan_.nodes[id]);
    if (!steps.empty() && !operands.empty()) {
      // Look for the wanted part in the operands. dyn() returns its operand unchanged, and `+`,
      // flatten() and sort() return their operands' items.
      constexpr int kNestedLists = 3;
      const Value whole = ValueOf(id);
      const Value* part = doc::Lookup(whole, steps.first(1));
      for (const NodeId operand : operands) {
        const Value value = ValueOf(operand);
        if (doc::DataEqual(value, whole)) return FieldOf(operand, steps);
        if (doc::Path at; part != nullptr && FindEqualItem(value, *part, kNestedLists, at))
          return FieldOf(operand, JoinedPath(std::move(at), steps.subspan(1)));
      }
    }
    doc::Path best;
    for (const NodeId operand : operands) best = BetterField(std::move(best), FieldOf(operand));
    return best;
  }

  void Bind(std::uint32_t slot, const Value& value, Origin origin) {
    evaluator_.locals_[slot] = {value, 0, true};
    origins_[slot] = std::move(origin);
  }

  // Sets the variables of the loop to one item of its list or map.
  void BindItem(const Fold& fold, const Value& range, std::size_t i) {
    const auto index = static_cast<std::int64_t>(i);
    const Value key = range.is_list() ? Value::Int(index) : range.as_map()[i].key;
    const Value item = range.is_list() ? range.as_list()[i] : range.as_map()[i].value;
    const Origin origin{
        fold.range,
        {key.is_string() ? doc::PathStep(std::string(key.as_string())) : doc::PathStep(index)}};
    Bind(fold.iter, range.is_list() && !fold.two_variables ? item : key, origin);
    if (fold.two_variables) Bind(fold.iter2, item, origin);
  }

  // Traces the loop's `body` for the current item. If that gives no field, it traces the item
  // itself.
  doc::Path FieldOfItem(const Fold& fold, NodeId body, doc::PathView steps = {}) {
    doc::Path field = FieldOf(body, steps);
    if (field.empty()) field = FieldOfLocal(fold.iter, {});
    return field;
  }

  doc::Path FieldOfLoop(const Fold& fold, doc::PathView steps) {
    const Value range = ValueOf(fold.range);
    if (!range.is_list() && !range.is_map()) return FieldOf(fold.range);
    if (fold.kind == Fold::Kind::kGeneric) {
      if (range.size() != 0) return FieldOf(fold.range);
      Bind(fold.accu, evaluator_.Eval(fold.init), {fold.init, {}});  // cel.bind()
      return FieldOf(fold.result, steps);
    }
    // If `steps` selects an item of the result of map() or filter(), trace that item. Otherwise
    // trace the first item that decides the loop.
    const bool wants_item =
        fold.kind == Fold::Kind::kAppend && !steps.empty() && steps[0].is_index();
    if (state_.counts_items && !wants_item) return FieldOfAllItems(fold, range);
    std::int64_t to_skip = wants_item ? steps[0].index : 0;
    for (std::size_t i = 0; i < range.size() && (wants_item || fold.predicate != 0); ++i) {
      BindItem(fold, range, i);
      if (fold.predicate != 0 && !Is(fold.predicate, fold.kind != Fold::Kind::kAll)) continue;
      if (!wants_item) return FieldOfItem(fold, fold.predicate);
      if (to_skip-- == 0) return FieldOfItem(fold, fold.item, steps.subspan(1));
    }
    return FieldOfAllItems(fold, range);
  }

  // Traces a loop whose result no single item has decided. A loop over containers blames their
  // list. A loop over allowed values blames the field that it compares with them.
  doc::Path FieldOfAllItems(const Fold& fold, const Value& range) {
    constexpr std::size_t kSample = 3;
    const NodeId body = fold.predicate != 0 ? fold.predicate : fold.item;
    doc::Path shared;
    if (range.size() == 0) {
      const Value unknown = evaluator_.context_.Error("the list is empty");
      Bind(fold.iter, unknown, {});
      if (fold.two_variables) Bind(fold.iter2, unknown, {});
      shared = FieldOf(body);
    }
    for (std::size_t i = 0; i < std::min<std::size_t>(range.size(), kSample); ++i) {
      BindItem(fold, range, i);
      shared = i == 0 ? FieldOf(body) : CommonParent(std::move(shared), FieldOf(body));
    }
    // A loop over a literal, as in `[c.resources].all(r, ...)`, only gives a value a name.
    if (plan_.nodes[fold.range].op == Op::kList && !shared.empty()) return shared;
    doc::Path list = FieldOf(fold.range);
    if (!list.empty() && IsFieldInside(shared, list)) return list;
    return BetterField(std::move(shared), std::move(list));
  }

  const Plan& plan_;
  const FieldQuery& query_;
  TracingState& state_;
  Evaluator evaluator_;
  std::vector<Origin> origins_;  // indexed by the local variable's slot
};

doc::Path TraceToField(const Program& program, const FieldQuery& query) {
  TracingState state;
  return FieldTracer::Run(program, {}, query, state);
}

}  // namespace portcullis::cel
