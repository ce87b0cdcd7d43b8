#include "autogen/walker.h"

#include <algorithm>
#include <array>

#include "autogen/controllers.h"
#include "cel/syntax/access.h"

namespace portcullis::autogen {

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;
using cel::TokenType;

Walker::Walker(const cel::Ast& ast, Group group, Author author, AliasTable& aliases)
    : ast_(ast),
      group_(group),
      patches_(author == Author::kMutatingPolicy),
      exception_(author == Author::kException),
      aliases_(aliases),
      tokens_(Tokenize(ast.source)),
      literals_(ast, tokens_, group) {}

std::string_view Walker::Source(std::uint32_t begin, std::uint32_t end) const {
  return std::string_view(ast_.source).substr(begin, end - begin);
}

void Walker::Refuse(std::string reason) {
  if (refusal_.empty()) refusal_ = std::move(reason);
}

void Walker::Remark(std::string text) {
  if (std::find(remarks_.begin(), remarks_.end(), text) == remarks_.end()) {
    remarks_.push_back(std::move(text));
  }
}

Shape Walker::Walk() {
  const Shape root = Visit(ast_.root);
  if (patches_ && !literals_.refusal().empty()) Refuse(literals_.refusal());
  for (const Place& place : places_) {
    if (place.wants_keep && place.wants_move) {
      Refuse("`" + place.said + "` is used for `" + place.kept_for +
             "`, which stays with the workload, and for what moves to the Pod template");
    }
  }
  return root;
}

Shape Walker::Visit(ExprId id) {
  constexpr int kMaxDepth = 2000;
  if (id == cel::kNoExpr) return {};
  if (depth_ >= kMaxDepth) {
    Refuse("it is nested too deeply");
    return {};
  }
  ++depth_;
  const Expr& node = ast_.node(id);
  Shape shape;
  switch (node.kind) {
    case ExprKind::kConst:
      if (node.value.is_null()) shape.kind = Kind::kNeutral;
      break;
    case ExprKind::kIdent:
      shape = VisitIdent(node);
      break;
    case ExprKind::kSelect:
      shape = VisitAccess(node, node.target, {node.name, false, false});
      if (node.test_only) shape = {};
      break;
    case ExprKind::kCall:
      shape = VisitCall(node);
      break;
    case ExprKind::kList:
      shape = VisitList(node);
      break;
    case ExprKind::kMap:
      shape = VisitMap(node);
      break;
    case ExprKind::kStruct:
      if (patches_) literals_.Visit(id);
      for (const cel::Child& child : ast_.children(node)) {
        Escape(Visit(child.expr), "a field of a constructed object");
      }
      break;
    case ExprKind::kComprehension:
      shape = VisitComprehension(node);
      break;
    case ExprKind::kNone:
      break;
  }
  --depth_;
  return shape;
}

Shape Walker::VisitIdent(const Expr& node) {
  std::string_view name = node.name;
  Shape shape;
  if (name.front() == '.') {
    name.remove_prefix(1);  // never a variable of a macro
  } else {
    for (auto bound = scope_.rbegin(); bound != scope_.rend(); ++bound) {
      if (bound->name == name) return bound->shape;
    }
  }
  if (name == "object" || name == "oldObject") shape.kind = Kind::kPod;
  if (name == "request") shape.kind = Kind::kRequest;
  if (name == "variables") shape.kind = Kind::kVariables;
  return shape;
}

Shape Walker::VisitList(const Expr& node) {
  Shape joined;
  joined.kind = Kind::kNeutral;
  for (const cel::Child& child : ast_.children(node)) {
    Shape item = Visit(child.expr);
    if (child.optional) item.optional = false;
    if (item.list || item.optional) {
      Escape(item, "a list item");
      item = {};
    }
    joined = Join(joined, item);
  }
  if (joined.is_pod() || joined.is_part()) joined.list = true;
  return joined;
}

Shape Walker::VisitMap(const Expr& node) {
  for (const cel::Child& child : ast_.children(node)) {
    Escape(Visit(child.expr), "a map value");
  }
  Shape shape;
  if (node.count == 0) shape.kind = Kind::kNeutral;
  return shape;
}

Shape Walker::ItemOf(const Shape& list) const {
  Shape item = list;
  item.list = false;
  return item;
}

Shape Walker::VisitComprehension(const Expr& node) {
  const cel::Comprehension& parts = ast_.comprehension(node);
  const Shape range = Visit(parts.range);
  Shape item;
  if (range.list) {
    item = ItemOf(range);
  } else {
    Escape(range, "a macro that iterates over its fields");
  }
  const Shape start = Visit(parts.init);
  const std::size_t outer = scope_.size();
  scope_.push_back({parts.accu_var, start});
  if (parts.iter_var2.empty()) {
    scope_.push_back({parts.iter_var, item});
  } else {
    scope_.push_back({parts.iter_var, {}});
    scope_.push_back({parts.iter_var2, item});
  }
  Visit(parts.condition);
  const Shape step = Visit(parts.step);
  scope_.resize(outer);
  scope_.push_back({parts.accu_var, Join(start, step)});
  const Shape result = Visit(parts.result);
  scope_.resize(outer);
  return result;
}

// What either of two values can be. A part of the Pod stays one beside anything else: each place
// that reads it is decided on by itself.
Shape Walker::Join(const Shape& a, const Shape& b) {
  if (a.kind == Kind::kNeutral) return b;
  if (b.kind == Kind::kNeutral) return a;
  Shape joined = a.is_pod() || (a.is_part() && !b.is_pod()) ? a : b;
  if (a.kind == b.kind && a.list == b.list) {
    joined.optional = a.optional || b.optional;
  } else if (joined.is_pod()) {
    joined.kind = Kind::kMaybePod;
  } else if (!joined.is_part()) {
    return {};
  }
  if (a.is_part() && b.is_part()) {
    joined.origins = a.origins;
    joined.origins.insert(joined.origins.end(), b.origins.begin(), b.origins.end());
  }
  return joined;
}

void Walker::Escape(const Shape& shape, std::string_view where) {
  if (!shape.is_pod()) return;
  Remark("the whole object as " + std::string(where) + " refers to the workload");
}

// ---- reading members ----------------------------------------------------------------------------

Shape Walker::VisitAccess(const Expr& node, ExprId target_id, const Access& access) {
  const Shape target = Visit(target_id);
  if (target.list) {
    if (access.index && !access.field) {
      Shape item = ItemOf(target);
      item.optional = access.optional;
      return item;
    }
    return {};
  }
  switch (target.kind) {
    case Kind::kPod:
    case Kind::kMaybePod:
      return ReadPod(node, ast_.node(target_id), target, access);
    case Kind::kMetadata:
    case Kind::kSpec:
      Resolve(target, access.field);
      return {};
    case Kind::kRequest:
      if (access.field == "object" || access.field == "oldObject") {
        Shape pod;
        pod.kind = Kind::kPod;
        pod.optional = access.optional || target.optional;
        return pod;
      }
      return {};
    case Kind::kVariables:
      return ReadVariable(node, access);
    case Kind::kOther:
    case Kind::kNeutral:
      break;
  }
  return {};
}

Shape Walker::ReadPod(const Expr& node, const Expr& target, const Shape& pod,
                      const Access& access) {
  if (!access.field) {
    Remark("a dynamically selected field of the object refers to the workload");
    return {};
  }
  if (access.field == "kind") about_workloads_ = true;
  const bool spec = access.field == "spec";
  if (!spec && (exception_ || access.field != "metadata")) return {};
  if (pod.kind == Kind::kMaybePod) {
    Refuse("`" + std::string(Source(node.begin, node.end)) +
           "` reads either the Pod or something else");
    return {};
  }
  if (node.end == 0) {
    Refuse("a macro hides where the Pod is read");
    return {};
  }
  Shape part;
  part.kind = spec ? Kind::kSpec : Kind::kMetadata;
  part.optional = pod.optional || access.optional;
  Place place;
  place.kind = part.kind;
  place.move = InsertSteps(node, target, access);
  place.said = Source(node.begin, node.end);
  const std::uint32_t at = place.move.begin;
  part.origins.push_back(AddPlace(at, std::move(place)));
  return part;
}

std::uint32_t Walker::AddPlace(std::uint32_t at, Place place) {
  const auto [known, added] = place_at_.try_emplace(at, static_cast<std::uint32_t>(places_.size()));
  if (added) places_.push_back(std::move(place));
  return known->second;
}

// The steps to the template in the form in which the member is read.
Edit Walker::InsertSteps(const Expr& node, const Expr& target, const Access& access) const {
  std::size_t at = TokenIndex(tokens_, target.end);
  while (tokens_[at].type == TokenType::kRightParen) ++at;
  Edit edit;
  if (!access.index) {
    while (tokens_[at].type == TokenType::kDot || tokens_[at].type == TokenType::kQuestion) ++at;
    edit.begin = edit.end = tokens_[at].begin;
    edit.text = JoinSteps(group_, access.optional ? ".?" : ".");
    return edit;
  }
  // In the quotes of the author: `object['spec']`.
  const bool single = Source(tokens_[at].begin, node.end).find('\'') != std::string_view::npos;
  const char quote = single ? '\'' : '"';
  for (const std::string_view step : TemplateSteps(group_)) {
    edit.text += access.optional ? "[?" : "[";
    edit.text += quote;
    edit.text += step;
    edit.text += quote;
    edit.text += ']';
  }
  edit.begin = edit.end = tokens_[at].begin;
  return edit;
}

Shape Walker::ReadVariable(const Expr& node, const Access& access) {
  if (!access.field) return {};
  const auto found = aliases_.find(*access.field);
  if (found == aliases_.end()) return {};
  Alias& alias = found->second;
  Shape shape;
  shape.kind = alias.kind;
  shape.list = alias.list;
  shape.optional = alias.optional || access.optional;
  if (!shape.is_part() || node.test_only) return shape;
  Place place;
  place.kind = alias.kind;
  place.alias = &alias;
  place.said = Source(node.begin, node.end);
  place.move.begin = place.keep.begin = node.begin;
  place.move.end = place.keep.end = node.end;
  place.optional_use = access.optional;
  place.shadowed = std::any_of(scope_.begin(), scope_.end(), [](const Binding& bound) {
    return bound.name == "object" || bound.name == "oldObject" || bound.name == "request" ||
           bound.name == "variables";
  });
  shape.origins.push_back(AddPlace(node.begin, std::move(place)));
  return shape;
}

// `field` is read from a part of the Pod: does it mean the workload's?
void Walker::Resolve(const Shape& shape, std::optional<std::string_view> field) {
  const bool keep =
      field && (shape.kind == Kind::kSpec ? IsControllerField(*field) : StaysWithWorkload(*field));
  if (keep && shape.kind == Kind::kSpec) about_workloads_ = true;
  for (const std::uint32_t origin : shape.origins) {
    Place& place = places_[origin];
    if (keep) {
      place.wants_keep = true;
      place.kept_for = *field;
    } else {
      place.wants_move = true;
    }
  }
}

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;

namespace {

bool IsNull(const Expr& node) { return node.kind == ExprKind::kConst && node.value.is_null(); }

std::optional<std::string_view> ConstantText(const Expr& node) {
  if (node.kind != ExprKind::kConst || !node.value.is_string()) return std::nullopt;
  return node.value.as_string();
}

}  // namespace

Shape Walker::VisitCall(const Expr& node) {
  if (node.target != cel::kNoExpr) return VisitMethod(node);
  const std::span<const cel::Child> args = ast_.children(node);
  if (const auto found = cel::AccessOf(ast_, node)) {
    const Expr& index = ast_.node(args[1].expr);
    const Access access{ConstantText(index), found->is_index(), found->is_optional};
    if (!access.field) Visit(args[1].expr);
    return VisitAccess(node, args[0].expr, access);
  }
  if (node.name == "_?_:_" && args.size() == 3) {
    Visit(args[0].expr);
    const Shape yes = Visit(args[1].expr);
    return Join(yes, Visit(args[2].expr));
  }
  if (node.name == "dyn" && args.size() == 1) return Visit(args[0].expr);
  if (node.name == "_+_" && args.size() == 2) {
    const Shape left = Visit(args[0].expr);
    return Join(left, Visit(args[1].expr));
  }
  if ((node.name == "_==_" || node.name == "_!=_") && args.size() == 2) return VisitEquality(node);
  if (node.name == "@in" && args.size() == 2) return VisitContains(node);
  if (node.name == "optional.none") return {Kind::kNeutral, false, false, {}};
  if (node.name == "optional.of" && args.size() == 1) return VisitOptional(node);
  for (const cel::Child& arg : args) {
    Escape(Visit(arg.expr), "an argument of " + std::string(node.name) + "()");
  }
  return {};
}

Shape Walker::VisitOptional(const Expr& node) {
  Shape held = Visit(ast_.children(node)[0].expr);
  held.optional = true;
  return held;
}

Shape Walker::VisitEquality(const Expr& node) {
  const std::span<const cel::Child> args = ast_.children(node);
  const bool with_null = IsNull(ast_.node(args[0].expr)) || IsNull(ast_.node(args[1].expr));
  for (const cel::Child& arg : args) {
    const Shape shape = Visit(arg.expr);
    if (!with_null) Escape(shape, "an operand of a comparison");
  }
  return {};
}

// `"labels" in object.metadata`
Shape Walker::VisitContains(const Expr& node) {
  const std::span<const cel::Child> args = ast_.children(node);
  Escape(Visit(args[0].expr), "an operand of `in`");
  const Shape container = Visit(args[1].expr);
  if (container.is_part() && !container.list) {
    Resolve(container, ConstantText(ast_.node(args[0].expr)));
  }
  return {};
}

Shape Walker::VisitMethod(const Expr& node) {
  const std::span<const cel::Child> args = ast_.children(node);
  const Expr& receiver = ast_.node(node.target);
  if (receiver.kind == ExprKind::kIdent && receiver.name == "optional") {
    if ((node.name == "of" || node.name == "ofNonZeroValue") && args.size() == 1) {
      return VisitOptional(node);
    }
    if (node.name == "none") return {Kind::kNeutral, false, false, {}};
  }
  Shape target = Visit(node.target);
  if (target.optional && !target.list) {
    if (node.name == "hasValue" && args.empty()) return {};
    if (node.name == "value" && args.empty()) {
      target.optional = false;
      return target;
    }
    if ((node.name == "orValue" || node.name == "or") && args.size() == 1) {
      if (node.name == "orValue") target.optional = false;
      return Join(target, Visit(args[0].expr));
    }
  }
  if (target.list) {
    static constexpr std::array<std::string_view, 5> kSameItems{"reverse", "distinct", "slice",
                                                                "sort", "@sortByAssociatedKeys"};
    if ((node.name == "first" || node.name == "last") && args.empty()) {
      Shape item = ItemOf(target);
      item.optional = true;
      return item;
    }
    if (std::find(kSameItems.begin(), kSameItems.end(), node.name) != kSameItems.end()) {
      for (const cel::Child& arg : args) Visit(arg.expr);
      return target;
    }
  }
  Escape(target, "the receiver of " + std::string(node.name) + "()");
  for (const cel::Child& arg : args) {
    Escape(Visit(arg.expr), "an argument of " + std::string(node.name) + "()");
  }
  return {};
}

namespace {

bool Among(const std::vector<std::uint32_t>& origins, std::size_t place) {
  return std::find(origins.begin(), origins.end(), static_cast<std::uint32_t>(place)) !=
         origins.end();
}

}  // namespace

void Walker::CastVotes(const Shape& root) {
  for (std::size_t i = 0; i < places_.size(); ++i) {
    const Place& place = places_[i];
    if (place.alias == nullptr || Among(root.origins, i)) continue;
    (place.wants_keep ? place.alias->use_kept : place.alias->use_moved) = true;
  }
}

std::size_t Walker::MostPastedBytes() const {
  std::size_t bytes = 0;
  for (const Place& place : places_) {
    if (place.alias != nullptr)
      bytes += std::max(place.alias->kept_text.size(), place.alias->moved_text.size());
  }
  return bytes;
}

// The definition of the variable in place of its use, where the use wants the other one.
std::optional<std::string> Walker::PasteAlias(const Place& place, bool kept) const {
  if (place.alias->defined_kept == kept) return std::nullopt;
  const std::string& text = kept ? place.alias->kept_text : place.alias->moved_text;
  if (place.optional_use) return "optional.of(" + text + ")";
  return place.alias->plain ? text : "(" + text + ")";
}

std::string Walker::Render(const Shape& root, bool kept, bool trimmed) {
  SourceEdits edits(ast_.source);
  bool collided = false;
  for (std::size_t i = 0; i < places_.size(); ++i) {
    const Place& place = places_[i];
    const bool keep = place.wants_keep || (kept && Among(root.origins, i));
    Edit edit = keep ? place.keep : place.move;
    if (place.alias != nullptr) {
      std::optional<std::string> pasted = PasteAlias(place, keep);
      if (!pasted) continue;
      if (place.shadowed) Refuse("`" + place.said + "` is used where a macro shadows a name");
      edit.text = *std::move(pasted);
    }
    if (!edit.text.empty() && !edits.Add(edit)) collided = true;
  }
  if (patches_ && !literals_.Apply(edits)) collided = true;
  if (collided) Refuse("two edits overlap");
  if (!trimmed) return edits.Render(0, static_cast<std::uint32_t>(ast_.source.size()));
  const cel::Expr& node = ast_.node(ast_.root);
  return edits.Render(node.begin, node.end);
}

std::string Walker::Reason() const {
  std::vector<std::string> parts;
  const auto add = [&](std::string part) {
    if (std::find(parts.begin(), parts.end(), part) == parts.end()) {
      parts.push_back(std::move(part));
    }
  };
  for (const Place& place : places_) {
    if (place.wants_keep && place.kind == Kind::kSpec) {
      add("`" + place.said + "." + place.kept_for + "` already refers to the controller");
    } else if (place.wants_keep) {
      add("`" + place.kept_for + "` stays with the workload");
    } else {
      add("`" + place.said + "` is read from the Pod template");
    }
  }
  for (const std::string& remark : remarks_) add(remark);
  if (patches_) {
    for (const std::string& remark : literals_.remarks()) add(remark);
  }
  if (parts.empty()) return "it reads no Pod field that needs rewriting";
  std::string joined;
  for (const std::string& part : parts) {
    if (!joined.empty()) joined += "; ";
    joined += part;
  }
  return joined;
}

}  // namespace portcullis::autogen
