#include "guide/cel_mistakes.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "cel/check/schema_types.h"
#include "go/text.h"
#include "guide/cel_trees.h"
#include "schema/quantity.h"

namespace portcullis::guide {
namespace {

using cel::Expr;
using cel::ExprId;
using cel::ExprKind;

// ---- quantities ---------------------------------------------------------------------------------

class QuantityComparisons {
 public:
  QuantityComparisons(const cel::Ast& ast, const KnownVariables& variables)
      : ast_(ast), members_(MembersOfNodes(ast, variables)) {}

  std::optional<Mistake> At(ExprId id) const {
    const Expr& node = ast_.node(id);
    if (node.kind != ExprKind::kCall || node.count != 2 || node.name.size() < 3) return {};
    const std::string op(node.name.substr(1, node.name.size() - 2));
    const ExprId left = ast_.children(node)[0].expr;
    const ExprId right = ast_.children(node)[1].expr;
    std::string text;
    if (op == "<" || op == "<=" || op == ">" || op == ">=") {
      if (!IsField(left) && !IsField(right) && !HasUnit(left) && !HasUnit(right)) return {};
      // Every other amount sorts behind it.
      if (TextOfNode(ast_, left) == "0" || TextOfNode(ast_, right) == "0") return {};
      text = "quantities are compared as text here, so '16Gi' is less than '4Gi'";
    } else if (op == "==" || op == "!=") {
      if (!(IsField(left) && IsRewritten(right)) && !(IsField(right) && IsRewritten(left)))
        return {};
      text = "quantities are compared as text here, and the API server rewrites '0.5' as '500m'";
    } else {
      return {};
    }
    const std::string meant = Parsed(left) + ".compareTo(" + Parsed(right) + ") " + op + " 0";
    return Mistake{text, "write `" + Corrected(ast_, id, meant) + "`", node.position};
  }

 private:
  bool IsField(ExprId id) const {
    const Expr& node = ast_.node(id);
    if (node.kind == ExprKind::kCall && node.name == "string" && node.count == 1)
      return IsField(ast_.children(node)[0].expr);
    return members_[id].Is(schema::NodeKind::kQuantity);
  }
  bool HasUnit(ExprId id) const {
    const std::string_view text = TextOfNode(ast_, id).value_or("");
    return text.size() > 1 && base::IsDigit(text.front()) && !base::IsDigit(text.back()) &&
           schema::Quantity::IsValid(text);
  }
  // A constant that no stored quantity is spelt like.
  bool IsRewritten(ExprId id) const {
    const std::string_view text = TextOfNode(ast_, id).value_or("");
    schema::Quantity quantity;
    return schema::Quantity::Parse(text, quantity) && quantity.ToString() != text;
  }
  std::string Parsed(ExprId id) const {
    const bool is_number = ast_.node(id).kind == ExprKind::kConst && !TextOfNode(ast_, id);
    const std::string source = OneLineOf(ast_, id);
    return "quantity(" + (is_number ? CelString(source) : source) + ")";
  }

  const cel::Ast& ast_;
  std::vector<Members> members_;
};

// ---- apply configurations -----------------------------------------------------------------------

// A place in the object, as a JSON Patch and an expression name it.
struct PatchPlace {
  Members members;
  std::string pointer;
  std::string read = "object";

  PatchPlace Below(std::string_view field) const {
    const std::string unescaped = cel::UnescapeProperty(field);
    const std::string name = unescaped.empty() ? std::string(field) : unescaped;
    std::vector<UnknownMember> unknown;
    return {members.Member(name, unknown), pointer + "/" + doc::EscapePointerToken(name),
            read + ".?" + std::string(field)};
  }
  PatchPlace FirstItem() const { return {members.Item(), pointer + "/0", read + "[?0]"}; }
};

void FindAtomicFields(const cel::Ast& ast, const Expr& literal, const PatchPlace& at,
                      std::vector<Mistake>& out) {
  const auto parts = ast.children(literal);
  const bool is_map = literal.kind == ExprKind::kMap;
  for (std::size_t i = is_map ? 1 : 0; i < parts.size(); i += is_map ? 2 : 1) {
    const std::string_view name =
        is_map ? TextOfNode(ast, parts[i - 1].expr).value_or("") : parts[i].field;
    if (name.empty()) continue;
    const PatchPlace field = at.Below(name);
    const Expr& value = ast.node(parts[i].expr);
    if (!field.members.is_atomic() || value.kind == ExprKind::kConst) {
      if (value.kind == ExprKind::kMap) FindAtomicFields(ast, value, field, out);
      continue;
    }
    const bool appends = field.members.is_list() && value.kind == ExprKind::kList;
    out.push_back(
        {"`" + std::string(name) +
             "` is atomic: an apply configuration that sets it fails on every object",
         "use patchType JSONPatch, with `[JSONPatch{op: 'add', path: " + CelString(field.pointer) +
             ", value: " + (appends ? field.read + ".orValue([]) + " : "") +
             OneLineOf(ast, parts[i].expr) + "}]`",
         parts[i].position});
  }
}

// ---- JSON Patches -------------------------------------------------------------------------------

// Where the key of a flat map begins in a pointer; the size of the pointer if it has none.
std::size_t StartOfKey(std::string_view pointer, Members at) {
  std::string_view previous;
  for (std::size_t slash = 0; slash < pointer.size() && pointer[slash] == '/';) {
    const std::size_t end = std::min(pointer.find('/', slash + 1), pointer.size());
    const std::string_view token = pointer.substr(slash + 1, end - slash - 1);
    std::vector<UnknownMember> unknown;
    at = at.is_list() ? at.Item() : at.Member(token, unknown);
    // Every kind has these two.
    const bool is_common = previous == "metadata" && (token == "labels" || token == "annotations");
    if (is_common || at.is_flat_map()) return std::min(end + 1, pointer.size());
    previous = token;
    slash = end;
  }
  return pointer.size();
}

std::string EscapedFrom(std::string_view text, std::size_t start) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    out.append(i >= start && text[i] == '/' ? "~1" : text.substr(i, 1));
  }
  return out;
}

void AddSummands(const cel::Ast& ast, ExprId id, std::vector<ExprId>& out) {
  const Expr& node = ast.node(id);
  if (node.kind != ExprKind::kCall || node.name != "_+_") return out.push_back(id);
  for (const cel::Child& child : ast.children(node)) AddSummands(ast, child.expr, out);
}

std::optional<Mistake> UnescapedPath(const cel::Ast& ast, ExprId path, const Members& object) {
  std::vector<ExprId> pieces;
  AddSummands(ast, path, pieces);
  // What is computed counts as one token.
  const auto text_of = [&](ExprId piece) { return TextOfNode(ast, piece).value_or("0"); };
  const std::string pointer = base::Join(pieces, "", text_of);
  std::size_t start = StartOfKey(pointer, object);
  if (pointer.find('/', start) == std::string::npos) return std::nullopt;
  std::vector<std::string> meant;
  for (const ExprId piece : pieces) {
    meant.push_back(TextOfNode(ast, piece) ? CelString(EscapedFrom(text_of(piece), start))
                                           : OneLineOf(ast, piece));
    start -= std::min(start, text_of(piece).size());
  }
  return Mistake{"a `/` in a key of a JSON Patch path must be written `~1`",
                 "write `" + Corrected(ast, path, base::Join(meant, " + ")) + "`",
                 ast.node(pieces.front()).position};
}

Members ObjectOf(const KnownVariables& variables) {
  const auto found = variables.find("object");
  return found == variables.end() ? Members() : found->second;
}

// ---- messages -----------------------------------------------------------------------------------

// What stands between the braces, as a string in CEL.
std::string ValueInMessage(std::string_view hole, const cel::Ast& validation) {
  std::string_view inside = go::TrimSpace(hole.substr(2, hole.size() - 4));
  if (inside.starts_with("request.object") || inside.starts_with("request.oldObject"))
    inside.remove_prefix(std::string_view("request.").size());
  std::string value = "string(" + std::string(inside) + ")";
  const std::string name(inside.substr(0, inside.find_first_of(".[")));
  for (ExprId id = 1; id < validation.size(); ++id) {
    if (validation.node(id).kind != ExprKind::kComprehension) continue;
    const cel::Comprehension& loop = validation.comprehension(validation.node(id));
    const Expr& step = validation.node(loop.step);
    const bool is_all = step.name == "_&&_";
    if (loop.iter_var != name || !loop.iter_var2.empty() || (!is_all && step.name != "_||_"))
      continue;
    const std::string test = OneLineOf(validation, validation.children(step)[1].expr);
    const bool is_sum = validation.node(loop.range).name == "_+_";
    const std::string range = OneLineOf(validation, loop.range);
    return (is_sum ? "(" + range + ")" : range) + ".filter(" + name + ", " +
           (is_all ? "!(" + test + ")" : test) + ").map(" + name + ", " + value + ").join(', ')";
  }
  return value;
}

}  // namespace

std::vector<Mistake> QuantitiesAsText(std::string_view source, const KnownVariables& variables) {
  cel::Ast ast;
  if (!ParseAnyCel(source, ast)) return {};
  const QuantityComparisons comparisons(ast, variables);
  std::vector<Mistake> out;
  for (ExprId id = 1; id < ast.size(); ++id) {
    if (auto mistake = comparisons.At(id)) out.push_back(*std::move(mistake));
  }
  return out;
}

std::vector<Mistake> AtomicFields(std::string_view source, const KnownVariables& variables) {
  constexpr std::string_view kObject = "Object";
  cel::Ast ast;
  if (!ParseAnyCel(source, ast)) return {};
  std::vector<Mistake> out;
  for (ExprId id = 1; id < ast.size(); ++id) {
    const Expr& node = ast.node(id);
    if (node.kind != ExprKind::kStruct || !node.name.starts_with(kObject)) continue;
    // The name of the type is the path of the value. The outermost atomic field is enough.
    PatchPlace at{ObjectOf(variables), ""};
    bool is_inside_atomic = false;
    for (std::string_view rest = node.name.substr(kObject.size()); !rest.empty();) {
      const std::string_view step = rest.substr(1, rest.find('.', 1) - 1);
      rest.remove_prefix(step.size() + 1);
      at = at.Below(step);
      is_inside_atomic = is_inside_atomic || at.members.is_atomic();
      while (at.members.is_list()) at = at.FirstItem();
    }
    if (!is_inside_atomic) FindAtomicFields(ast, node, at, out);
  }
  return out;
}

std::vector<Mistake> UnescapedPatchPaths(std::string_view source, const KnownVariables& variables) {
  cel::Ast ast;
  if (!ParseAnyCel(source, ast)) return {};
  std::vector<Mistake> out;
  for (ExprId id = 1; id < ast.size(); ++id) {
    const Expr& node = ast.node(id);
    if (node.kind != ExprKind::kStruct || node.name != "JSONPatch") continue;
    for (const cel::Child& field : ast.children(node)) {
      if (field.field != "path" && field.field != "from") continue;
      if (auto mistake = UnescapedPath(ast, field.expr, ObjectOf(variables)))
        out.push_back(*std::move(mistake));
    }
  }
  return out;
}

std::optional<std::string> EscapedPointer(std::string_view pointer, const Members& object) {
  std::string escaped = EscapedFrom(pointer, StartOfKey(pointer, object));
  if (escaped == pointer) return std::nullopt;
  return escaped;
}

std::string MessageExpressionFor(std::string_view message, std::span<const std::string> holes,
                                 std::string_view validation) {
  cel::Ast ast;
  if (!ParseAnyCel(validation, ast)) ast = cel::Ast();
  std::vector<std::string> pieces;
  message = go::TrimSpace(message);
  for (const std::string& hole : holes) {
    const std::size_t at = message.find(hole);
    if (at == std::string_view::npos) continue;
    if (at != 0) pieces.push_back(CelString(message.substr(0, at)));
    pieces.push_back(ValueInMessage(hole, ast));
    message.remove_prefix(at + hole.size());
  }
  if (!message.empty()) pieces.push_back(CelString(message));
  return base::Join(pieces, " + ");
}

}  // namespace portcullis::guide
