// Finds the fields that a CEL expression reads and writes, and the lookups that it makes, without
// evaluating it. This is the CEL part of Tracker (flow.h). A Flow describes the values that an
// expression may have.

#include <algorithm>

#include "analysis/flow.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/path.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::analysis {
namespace {

// Replaces each verb of a format string, such as `%s`, with the marker kUnknown.
std::string WithoutVerbs(std::string_view format) {
  std::string out;
  for (std::size_t at = 0; at < format.size(); ++at) {
    if (format[at] != '%') {
      out += format[at];
      continue;
    }
    at = std::min(format.find_first_not_of(".0123456789", at + 1), format.size());
    out += format.substr(at).starts_with('%') ? "%" : kUnknown;
  }
  return out;
}

class CelReader {
 public:
  CelReader(Tracker& tracker, const cel::Ast& ast) : tracker_(tracker), ast_(ast) {}

  Flow Visit(cel::ExprId id) {
    const cel::Expr& expr = ast_.node(id);
    const std::size_t time_uses = tracker_.time_uses;
    Flow out = VisitNode(expr);
    // One member of a map may have nothing to do with the time in another.
    const bool is_member =
        expr.kind == cel::ExprKind::kSelect
            ? VariableAt(id) == nullptr
            : cel::AccessOf(ast_, expr).value_or(cel::Access()).is_required_index();
    if (is_member) tracker_.time_uses = time_uses;
    out.has_time = tracker_.time_uses != time_uses;
    out.pattern = PatternOf(id);
    if (expr.kind != cel::ExprKind::kMap && !IsConversion(expr) && VariableAt(id) == nullptr)
      out.name_pattern = {};
    return out;
  }

 private:
  bool IsConversion(const cel::Expr& expr) const {
    return expr.kind == cel::ExprKind::kCall && expr.target == cel::kNoExpr &&
           ast_.children(expr).size() == 1 && (expr.name == "dyn" || expr.name == "string");
  }

  // Returns the value of `variables.NAME`, or null for any other expression.
  const Flow* VariableAt(cel::ExprId id) const {
    const cel::Expr& expr = ast_.node(id);
    if (expr.kind != cel::ExprKind::kSelect || GlobalName(expr.target) != "variables")
      return nullptr;
    const auto found = tracker_.scope.find("variables." + std::string(expr.name));
    return found == tracker_.scope.end() ? nullptr : &found->second;
  }

  // Returns the steps of a plain field such as `object.metadata.labels['team']`, or none.
  std::vector<std::string> FieldPathAt(cel::ExprId id) const {
    if (!GlobalName(id).empty()) return {std::string(GlobalName(id))};
    const auto access = cel::AccessOf(ast_, ast_.node(id));
    if (!access || !access->key || access->is_optional || access->is_test) return {};
    std::vector<std::string> out = FieldPathAt(access->owner);
    if (!out.empty()) out.emplace_back(*access->key);
    return out;
  }

  NamePattern PatternOf(cel::ExprId id) const {
    const cel::Expr& expr = ast_.node(id);
    if (expr.kind == cel::ExprKind::kConst && expr.value.is_string())
      return NamePattern::Text(expr.value.as_string());
    if (const Flow* variable = VariableAt(id)) return variable->pattern;
    if (IsConversion(expr)) return PatternOf(ast_.children(expr).front().expr);
    if (expr.kind != cel::ExprKind::kCall || expr.name != "_+_")
      return NamePattern::Field(FieldPathAt(id));
    NamePattern out = PatternOf(ast_.children(expr).front().expr);
    out.Append(PatternOf(ast_.children(expr).back().expr));
    return out;
  }

  Flow VisitNode(const cel::Expr& expr) {
    switch (expr.kind) {
      case cel::ExprKind::kNone:
        return {};
      case cel::ExprKind::kConst:
        return tracker_.Constant(expr.value);
      case cel::ExprKind::kIdent:
        return tracker_.Variable(expr.name.substr(expr.name.starts_with('.') ? 1 : 0));
      case cel::ExprKind::kSelect: {
        const Flow member = Member(expr.target, Visit(expr.target), expr.name);
        return expr.test_only ? Flow() : member;
      }
      case cel::ExprKind::kComprehension:
        return Loop(ast_.comprehension(expr));
      case cel::ExprKind::kStruct:
        return expr.name == "JSONPatch" ? PatchOperation(expr) : Struct(expr);
      case cel::ExprKind::kList:
      case cel::ExprKind::kMap:
        return Collection(expr);
      default:
        return Call(expr);
    }
  }

  // Returns the identifier at `id`, such as a library's name or `variables`. Returns "" if the node
  // is not an identifier, or a loop variable hides the name.
  std::string_view GlobalName(cel::ExprId id) const {
    const cel::Expr& expr = ast_.node(id);
    if (expr.kind != cel::ExprKind::kIdent || tracker_.scope.contains(expr.name)) return {};
    return expr.name.substr(expr.name.starts_with('.') ? 1 : 0);
  }

  Flow Member(cel::ExprId of, const Flow& operand, std::string_view name) {
    return GlobalName(of) == "variables" ? tracker_.Variable("variables." + std::string(name))
                                         : tracker_.Select(operand, name);
  }

  Flow Loop(const cel::Comprehension& loop) {
    const Flow range = Visit(loop.range);
    for (Flow::Entry* read : range.reads) read->second.is_list = true;
    tracker_.Enumerate(range, /*by_position=*/!loop.iter_var2.empty());
    Flow out = Visit(loop.init);
    const std::string_view names[] = {loop.accu_var, loop.iter_var, loop.iter_var2};
    Tracker::Scope hidden;
    for (const std::string_view name : names) {
      if (const auto outer = tracker_.scope.find(name); outer != tracker_.scope.end())
        hidden.insert(*outer);
      tracker_.scope[std::string(name)] = name == loop.accu_var ? out : range.Nested(-1);
    }
    if (!loop.iter_var2.empty()) tracker_.scope[std::string(loop.iter_var)].texts = Flow().texts;
    out.Add(Visit(loop.step));
    tracker_.scope[std::string(loop.accu_var)] = out;
    out = Visit(loop.result);
    for (const std::string_view name : names) tracker_.scope.erase(std::string(name));
    tracker_.scope.merge(hidden);
    return out;
  }

  // Call this before combining two values. If only one of them holds known Kubernetes objects, the
  // other may hold any object, so an unknown object is added to `into`.
  static void AddOpaqueObjects(Flow& into, const Flow& other) {
    if (into.objects.empty() == other.objects.empty()) return;
    const Flow& opaque = into.objects.empty() ? into : other;
    if (opaque.is_computed || !opaque.reads.empty())
      into.objects.push_back({std::string(kUnknown), std::string(kUnknown)});
  }

  Flow Collection(const cel::Expr& expr) {
    Flow out;
    Tracker::Scope members;  // filled only for a map literal
    std::optional<std::string> key;
    for (const cel::Child& child : ast_.children(expr)) {
      Flow part = Visit(child.expr);
      if (expr.kind == cel::ExprKind::kList) AddOpaqueObjects(out, part);
      out.Add(part);
      if (key) {
        members[*key] = std::move(part);
        key.reset();
      } else if (expr.kind == cel::ExprKind::kMap) {
        key = part.texts.front();
      }
    }
    if (expr.kind == cel::ExprKind::kList) return out.Nested(1);
    // Later selections from this map literal cannot be traced to the fields in it, so those fields
    // count as used whole.
    tracker_.UseWhole(out);
    out.objects.clear();
    out.name_pattern = members["name"].pattern;
    out.has_time_in_name = members["name"].has_time;
    if (!members.contains("kind")) return out;
    for (const std::string& kind : members["kind"].texts) {
      out.objects.push_back({.api_version = members["apiVersion"].OnlyText(),
                             .kind = kind,
                             .name = members["name"].OnlyText(),
                             .name_pattern = members["metadata"].name_pattern,
                             .has_time_in_name = members["metadata"].has_time_in_name});
    }
    for (const Objects& role : members["roleRef"].objects) tracker_.rule.bound_roles.insert(role);
    return out;
  }

  std::optional<std::string> ConstantAt(cel::ExprId id) const {
    const cel::Expr& expr = ast_.node(id);
    const bool is_json = expr.value.is_string() || expr.value.is_number() || expr.value.is_bool();
    if (expr.kind != cel::ExprKind::kConst || !is_json) return std::nullopt;
    return json::ToString(expr.value);
  }

  Flow PatchOperation(const cel::Expr& expr) {
    Flow op;
    Flow path;
    std::optional<std::string> value;
    const std::size_t known = tracker_.rule.writes.size();
    for (const cel::Child& child : ast_.children(expr)) {
      const Flow part = Visit(child.expr);
      if (child.field == "op") op = part;
      if (child.field == "path") path = part;
      if (child.field == "value") value = ConstantAt(child.expr);
    }
    // An `Object{}` literal in the operation's value is not a merge, so drop the writes that it
    // recorded.
    tracker_.rule.writes.resize(known);
    tracker_.AddPatchOperation(op, path, value);
    return {};
  }

  // Records each field of a literal such as `Object.spec{hostPID: false}` as a write to the object.
  Flow Struct(const cel::Expr& expr) {
    const bool is_object = expr.name == "Object" || expr.name.starts_with("Object.");
    std::string path = "object" + std::string(is_object ? expr.name.substr(6) : "");
    std::ranges::replace(path, '.', '/');
    const std::size_t known = tracker_.rule.writes.size();
    std::optional<std::string> item;
    for (const cel::Child& child : ast_.children(expr)) {
      if (!is_object) {
        tracker_.UseWhole(Visit(child.expr));
      } else if (child.field == "name" && !path.ends_with("metadata") && expr.count > 1) {
        const std::string name = Visit(child.expr).texts.front();
        item = IsKnown(name) ? name : std::string(kAnyStep);
      } else {
        Merge(Below(path, child.field), child.expr);
      }
    }
    for (std::size_t i = known; item && i < tracker_.rule.writes.size(); ++i) {
      std::vector<Item>& items = tracker_.rule.writes[i].items;
      items.insert(items.begin(), {path, *item});
    }
    return {.is_patch = is_object};
  }

  void Merge(const std::string& path, cel::ExprId id) {
    const cel::Expr& expr = ast_.node(id);
    if (expr.kind == cel::ExprKind::kMap) {
      const std::span<const cel::Child> children = ast_.children(expr);
      for (std::size_t i = 0; i + 1 < children.size(); i += 2)
        Merge(Below(path, Visit(children[i].expr).texts.front()), children[i + 1].expr);
    } else if (const Flow value = Visit(id); !value.is_patch) {
      tracker_.rule.writes.push_back({path, "merge", {}, ConstantAt(id), value.constants});
    }
  }

  // Records a call to one of Kyverno's CEL libraries. Returns nullopt for any other function.
  std::optional<Flow> LibraryCall(const std::string& name, const std::vector<Flow>& args) {
    Rule& rule = tracker_.rule;
    const auto arg = [&](std::size_t i) { return i < args.size() ? args[i] : Flow(); };
    if (name == "resource.get" || name == "resource.list") {
      Flow out = tracker_.At("lookup");
      const std::string object = name == "resource.get" ? arg(4).OnlyText() : "";
      for (const std::string& version : arg(1).texts) {
        for (const std::string& resource : arg(2).texts)
          out.objects.push_back({version, {}, resource, arg(3).OnlyText(), object});
      }
      for (const Objects& objects : out.objects) tracker_.AddLookUp(objects);
      if (name == "resource.get") {
        for (Objects& objects : out.objects) objects.name_pattern = arg(4).pattern;
      }
      return out;
    }
    if (name == "globalContext.get") rule.global_entries.insert(arg(1).OnlyText());
    if (name == "resource.post") {
      for (const std::string& resource : arg(2).texts) rule.posts.insert(resource);
    } else if (name == "generator.apply") {
      for (const Objects& one : args.back().objects) rule.products.insert(one.kind + one.resource);
      tracker_.AddWritten(args.back(), arg(1));
    } else if (name == "image.getmetadata") {
      rule.outside.images = true;
    } else if (name == "http.get" || name == "http.post") {
      tracker_.AddUrl(arg(1));
    } else if (name == "http.client") {
      return Flow{.is_http = true};
    } else if (name == "jsonpatch.escapekey") {
      Flow out = arg(1);
      for (std::string& text : out.texts) text = doc::EscapePointerToken(text);
      return out;
    } else {
      return std::nullopt;
    }
    return Flow{.is_computed = true};
  }

  std::string NameOf(const cel::Expr& expr, const std::vector<Flow>& args) const {
    constexpr std::string_view kLibraries[] = {"resource",  "generator", "image", "globalContext",
                                               "jsonpatch", "time",      "math"};
    if (expr.target == cel::kNoExpr) return std::string(expr.name);
    const std::string_view library = args[0].is_http ? "http" : GlobalName(expr.target);
    if (library != "http" && std::ranges::count(kLibraries, library) == 0)
      return std::string(expr.name);
    // Kyverno accepts both `Get` and `get`, so the name is recorded in lower case.
    return std::string(library) + "." + go::ToLower(expr.name);
  }

  Flow Index(const cel::Expr& expr, const Flow& operand, const Flow& key) {
    Flow out;
    bool is_selected = false;
    for (const std::string& name : key.texts) {
      if (!IsKnown(name) || name.find_first_not_of("0123456789") == name.npos) continue;
      const Flow member = Member(ast_.children(expr).front().expr, operand, name);
      if (!std::exchange(is_selected, true)) out = member;
      out.Join(member);
    }
    if (is_selected) {
      if (!std::ranges::all_of(key.texts, IsKnown)) tracker_.UseWhole(operand);
      return out;
    }
    // The key comes from a list of constants, or from the request.
    tracker_.NoteOtherTest(key);
    for (const std::string& name : key.constants) {
      if (name.find_first_not_of("0123456789") != name.npos)
        out.Add(tracker_.Select(operand, name));
    }
    for (Flow::Entry* read : operand.reads)
      read->second.is_indexed = read->second.is_indexed || !key.reads.empty();
    if (out.reads.empty()) {
      tracker_.Enumerate(operand, /*by_position=*/true);
      out.Add(operand.Nested(-1));
    } else if (!IsConstant(key)) {
      tracker_.UseWhole(operand);
    }
    return out;
  }

  // Returns true if the value is certainly one of `value.constants`. A long list of constants does
  // not count, because it may have been truncated.
  static bool IsConstant(const Flow& value) {
    constexpr std::size_t kMostConstants = 100;
    return !value.is_computed && value.reads.empty() && !value.constants.empty() &&
           value.constants.size() <= kMostConstants;
  }

  // Records whether a function or comparison depends on its whole arguments, or only on their size
  // or keys.
  void UseArguments(std::string_view name, const std::vector<Flow>& args) {
    if (name == "orValue" || name == "or") return;
    const auto is_null = [](const Flow& arg) { return arg.is_null && arg.reads.empty(); };
    if ((name == "_==_" || name == "_!=_") && std::ranges::any_of(args, is_null)) return;
    if (name == "size") return tracker_.Enumerate(args[0]);
    if (name == "@in" && IsConstant(args[0])) {
      for (Flow::Entry* entry : args.back().reads)
        entry->second.tested_keys.insert(args[0].constants.begin(), args[0].constants.end());
      return;
    }
    for (const Flow& arg : args) tracker_.UseWhole(arg);
  }

  Flow Call(const cel::Expr& expr) {
    std::vector<Flow> args;
    if (expr.target != cel::kNoExpr) args.push_back(Visit(expr.target));
    for (const cel::Child& child : ast_.children(expr)) args.push_back(Visit(child.expr));
    const std::string name = NameOf(expr, args);
    if (name.find_first_of("_@") != 0 && !name.ends_with('_')) tracker_.AddCall(name);
    if (args.empty() || name == "_&&_" || name == "_||_" || name == "!_" || name == "hasValue")
      return {};
    if (std::optional<Flow> result = LibraryCall(name, args)) {
      UseArguments(name, args);
      return *std::move(result);
    }
    if (args.size() == 1 && (name == "dyn" || name == "string" || name == "value")) return args[0];
    if (cel::AccessOf(ast_, expr)) return Index(expr, args[0], args[1]);
    if (args.size() == 3 && name == "_?_:_") {
      AddOpaqueObjects(args[1], args[2]);
      args[1].Join(args[2]);
      return args[1];
    }
    if (args.size() == 2 && name == "_+_") {
      AddOpaqueObjects(args[0], args[1]);
      args[0].Append(args[1]);
      return args[0];
    }
    // There is no schema here, so only a default like `orValue([])` shows that a field is a list.
    const bool defaults_to_list =
        name == "orValue" && args.size() == 2 &&
        ast_.node(ast_.children(expr).back().expr).kind == cel::ExprKind::kList;
    for (Flow::Entry* entry : args[0].reads) {
      Read& read = entry->second;
      read.is_list = read.is_list || defaults_to_list;
      read.is_counted = read.is_counted || name == "size";
      read.is_folded = read.is_folded || name == "lowerAscii" || name == "upperAscii";
    }
    UseArguments(name, args);
    Flow out;
    for (const Flow& arg : args) out.Add(arg);
    if (name == "size") out.nestings.clear();  // a size contains no part of the measured value
    const bool selects = name == "orValue" || name == "or";
    const bool tests_equality = name == "_==_" || name == "_!=_" || name == "@in" ||
                                (name == "startsWith" && args.back().reads.empty());
    tracker_.Relate(out, tests_equality || selects || name == "format");
    out.is_computed = out.is_computed || !selects;
    if (name == "format") {
      out.texts = args[0].texts;
      std::ranges::transform(out.texts, out.texts.begin(), WithoutVerbs);
    }
    if (name != "@in" && name.find_first_of("=<>") == name.npos) return out;
    if (std::ranges::any_of(args, &Flow::is_null)) {
      for (Flow::Entry* entry : out.reads) entry->second.is_compared_with_null = true;
    }
    return {};
  }

  Tracker& tracker_;
  const cel::Ast& ast_;
};

}  // namespace

Flow Tracker::Cel(std::string_view text) {
  cel::Ast ast;
  if (!cel::ParseAny(text, ast)) {
    rule.has_unknown_reads = true;
    return {};
  }
  return CelReader(*this, ast).Visit(ast.root);
}

}  // namespace portcullis::analysis
