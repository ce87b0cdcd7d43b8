#include "guide/cel_mistakes.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "cel/check/schema_types.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "go/text.h"
#include "guide/cel_trees.h"
#include "guide/signatures.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "json/json.h"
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
    if (IsOrdering(node.name)) {
      if (!IsField(left) && !IsField(right) && !HasUnit(left) && !HasUnit(right)) return {};
      // A comparison with '0' is right as text too, because every other amount sorts after it.
      if (cel::TextOfNode(ast_, left) == "0" || cel::TextOfNode(ast_, right) == "0") return {};
      text = "quantities are compared as text here, so '16Gi' is less than '4Gi'";
    } else if (op == "==" || op == "!=") {
      if (!(IsField(left) && IsRewritten(right)) && !(IsField(right) && IsRewritten(left)))
        return {};
      text = "quantities are compared as text here, and the API server rewrites '0.5' as '500m'";
    } else {
      return {};
    }
    const std::string meant = Parsed(left) + ".compareTo(" + Parsed(right) + ") " + op + " 0";
    return Mistake{text, "write " + base::Edit(Corrected(ast_, id, meant)), node.position};
  }

 private:
  // Returns true if the node reads a field that holds a quantity, perhaps through string().
  bool IsField(ExprId id) const {
    const Expr& node = ast_.node(id);
    if (node.kind == ExprKind::kCall && node.name == "string" && node.count == 1)
      return IsField(ast_.children(node)[0].expr);
    return members_[id].Is(schema::NodeKind::kQuantity);
  }
  bool HasUnit(ExprId id) const {
    const std::string_view text = cel::TextOfNode(ast_, id).value_or("");
    return text.size() > 1 && base::IsDigit(text.front()) && !base::IsDigit(text.back()) &&
           schema::Quantity::IsValid(text);
  }
  // Returns true for a constant such as '0.5', which the API server would store with another
  // spelling.
  bool IsRewritten(ExprId id) const {
    const std::string_view text = cel::TextOfNode(ast_, id).value_or("");
    schema::Quantity quantity;
    return schema::Quantity::Parse(text, quantity) && quantity.ToString() != text;
  }
  // Returns CEL that parses the node as a quantity.
  std::string Parsed(ExprId id) const {
    const Expr& node = ast_.node(id);
    // The empty string is not a valid quantity. Zero replaces it, because both sort before all
    // other amounts.
    if (node.kind == ExprKind::kCall && node.name == "__orValueCompat__" &&
        cel::TextOfNode(ast_, ast_.children(node)[1].expr) == "")
      return "quantity(" + OneLineOf(ast_, ast_.children(node)[0].expr) + ".orValue('0'))";
    const bool is_number = node.kind == ExprKind::kConst && !cel::TextOfNode(ast_, id);
    const std::string source = OneLineOf(ast_, id);
    return "quantity(" + (is_number ? CelString(source) : source) + ")";
  }

  const cel::Ast& ast_;
  std::vector<Members> members_;
};

// ---- apply configurations -----------------------------------------------------------------------

std::string AddOperation(const std::string& pointer, const std::string& value) {
  return "JSONPatch{op: 'add', path: " + CelString(pointer) + ", value: " + value + "}";
}

// A field of the object, with its JSON pointer and the CEL expression that reads it.
struct PatchPlace {
  Members members;
  std::string pointer;
  std::string read = "object";
  bool may_be_absent = false;
  bool is_in_list = false;
  // CEL text to put before a patch. It adds the parents of this field if the object lacks them.
  std::string add_parents = {};

  std::string AddIfAbsent() const {
    if (!may_be_absent) return add_parents;
    return add_parents + "(" + read + ".hasValue() ? [] : [" + AddOperation(pointer, "{}") +
           "]) + ";
  }
  PatchPlace Below(std::string_view field) const {
    const std::string unescaped = cel::UnescapeProperty(field);
    const std::string name = unescaped.empty() ? std::string(field) : unescaped;
    std::vector<UnknownMember> unknown;
    return {members.Member(name, unknown),
            pointer + "/" + doc::EscapePointerToken(name),
            read + ".?" + std::string(field),
            name != "spec" && name != "metadata" && name != "template" && name != "jobTemplate",
            is_in_list,
            AddIfAbsent()};
  }
  // Only the schema of an item is known, because its position depends on the object.
  PatchPlace AnyItem() const {
    return {.members = members.Item(), .pointer = {}, .is_in_list = true};
  }
};

// Returns the help for an atomic field. Only the keys of a map get a patch. Whether a list is to be
// extended or replaced, and which item of a list is meant, is for the author to say.
base::Hint HelpForAtomicField(const cel::Ast& ast, ExprId id, const PatchPlace& field) {
  if (field.is_in_list) {
    return "use patchType JSONPatch: append the whole item to its list, or set this field at the "
           "index of the item that you mean";
  }
  const Expr& value = ast.node(id);
  const auto parts = ast.children(value);
  std::vector<std::string> keys;
  for (std::size_t i = 0; value.kind == ExprKind::kMap && i < parts.size(); i += 2) {
    const std::optional<std::string_view> key = cel::TextOfNode(ast, parts[i].expr);
    if (!key || parts[i].optional) break;
    keys.push_back(AddOperation(field.pointer + "/" + doc::EscapePointerToken(*key),
                                OneLineOf(ast, parts[i + 1].expr)));
  }
  if (field.members.is_flat_map() && !keys.empty() && 2 * keys.size() == parts.size())
    return "use patchType JSONPatch, with " +
           base::Edit(field.AddIfAbsent() + "[" + base::Join(keys) + "]");
  if (!field.members.is_list()) return "use patchType JSONPatch, which replaces the whole field";
  return "use patchType JSONPatch: append each item if the object has the list, and otherwise add "
         "the list; adding the list always would replace the items that it has";
}

void FindAtomicFields(const cel::Ast& ast, const Expr& literal, const PatchPlace& at,
                      std::vector<Mistake>& out) {
  const auto parts = ast.children(literal);
  const bool is_map = literal.kind == ExprKind::kMap;
  for (std::size_t i = is_map ? 1 : 0; i < parts.size(); i += is_map ? 2 : 1) {
    const std::string_view name =
        is_map ? cel::TextOfNode(ast, parts[i - 1].expr).value_or("") : parts[i].field;
    if (name.empty()) continue;
    const PatchPlace field = at.Below(name);
    const Expr& value = ast.node(parts[i].expr);
    if (!field.members.is_atomic() || value.kind == ExprKind::kConst) {
      if (value.kind == ExprKind::kMap) FindAtomicFields(ast, value, field, out);
      continue;
    }
    out.push_back({"`" + std::string(name) +
                       "` is atomic: an apply configuration fails whenever it sets this field",
                   HelpForAtomicField(ast, parts[i].expr, field), parts[i].position});
  }
}

// ---- JSON Patches -------------------------------------------------------------------------------

// Returns the offset in `pointer` at which the key of a map of strings, such as a label's name,
// begins. Returns the pointer's size if it has no such key.
std::size_t StartOfKey(std::string_view pointer, Members at) {
  std::string_view previous;
  for (std::size_t slash = 0; slash < pointer.size() && pointer[slash] == '/';) {
    const std::size_t end = std::min(pointer.find('/', slash + 1), pointer.size());
    const std::string_view token = pointer.substr(slash + 1, end - slash - 1);
    std::vector<UnknownMember> unknown;
    at = at.is_list() ? at.Item() : at.Member(token, unknown);
    // Every kind has labels and annotations, so they count even without a schema.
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

std::optional<Mistake> UnescapedPath(const cel::Ast& ast, ExprId path, const Members& object) {
  const std::vector<ExprId> pieces = OperandsOf(ast, path, "_+_");
  // A computed piece of the path is taken for one step without a slash.
  const auto text_of = [&](ExprId piece) { return cel::TextOfNode(ast, piece).value_or("0"); };
  const std::string pointer = base::Join(pieces, "", text_of);
  std::size_t start = StartOfKey(pointer, object);
  if (pointer.find('/', start) == std::string::npos) return std::nullopt;
  std::vector<std::string> meant;
  for (const ExprId piece : pieces) {
    meant.push_back(cel::TextOfNode(ast, piece) ? CelString(EscapedFrom(text_of(piece), start))
                                                : OneLineOf(ast, piece));
    start -= std::min(start, text_of(piece).size());
  }
  return Mistake{"a `/` in a key of a JSON Patch path must be written `~1`",
                 "write " + base::Edit(Corrected(ast, path, base::Join(meant, " + "))),
                 ast.node(pieces.front()).position};
}

Members ObjectOf(const KnownVariables& variables) {
  const auto found = variables.find("object");
  return found == variables.end() ? Members() : found->second;
}

// ---- messages -----------------------------------------------------------------------------------

// Appends the steps of a JMESPath path in CEL's syntax, such as `.spec` or `['a/b']`. Returns false
// if the node is no plain path.
bool AddStepsInCel(const jmespath::syntax::Node& node, std::vector<std::string>& steps) {
  using jmespath::syntax::Kind;
  if (node.kind == Kind::kSubexpression || node.kind == Kind::kIndexExpression)
    return AddStepsInCel(*node.children[0], steps) && AddStepsInCel(*node.children[1], steps);
  if (node.kind == Kind::kIndex && node.index >= 0) {
    steps.push_back("[" + std::to_string(node.index) + "]");
  } else if (node.kind == Kind::kField) {
    steps.push_back(node.quoted ? "[" + CelString(node.name) + "]" : "." + std::string(node.name));
  } else {
    return false;
  }
  return true;
}

// Translates `PATH` or `PATH || LITERAL` from JMESPath to CEL. Returns nothing for other
// expressions.
std::optional<std::string> VariableInCel(std::string_view source) {
  using jmespath::syntax::Kind;
  const auto parsed = jmespath::Expression::Parse(source);
  const auto tree = jmespath::syntax::Parse(source);
  if (!parsed.ok() || !tree.ok()) return std::nullopt;
  // A call such as `size(x)` shows that the author has written CEL between the braces.
  if (!parsed->unknown_functions().empty()) return std::string(source);
  const jmespath::syntax::Node& root = (*tree)->root();
  const bool has_default =
      root.kind == Kind::kOrExpression && root.children[1]->kind == Kind::kLiteral;
  std::vector<std::string> steps;
  if (!AddStepsInCel(has_default ? *root.children[0] : root, steps)) return std::nullopt;
  const std::string variable = steps.front().substr(1);
  steps.erase(steps.begin());
  if (!has_default || steps.empty()) return variable + base::Join(steps, "");
  const doc::Value& fallback = root.children[1]->literal;
  return OptionalRead(variable, steps, steps.size() - 1) + ".orValue(" +
         (fallback.is_string() ? CelString(fallback.as_string()) : json::ToString(fallback)) + ")";
}

// Returns the variable `{{ ... }}` of a message as a CEL expression that gives a string. If CEL has
// no such value, the expression has a placeholder for the author to fill in.
std::string ValueInMessage(std::string_view hole, const cel::Ast& validation) {
  std::string_view inside = go::TrimSpace(hole.substr(2, hole.size() - 4));
  if (inside.starts_with("request.object") || inside.starts_with("request.oldObject"))
    inside.remove_prefix(std::string_view("request.").size());
  const std::optional<std::string> translated = VariableInCel(inside);
  std::string value = "string(" + translated.value_or("EXPRESSION") + ")";
  const std::string name(inside.substr(0, inside.find_first_of(".[( ")));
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
  constexpr std::string_view kRoots[] = {"object", "oldObject", "request",
                                         "params", "variables", "namespaceObject"};
  const bool is_call = inside.substr(name.size()).starts_with('(');
  return is_call || std::ranges::count(kRoots, name) != 0 ? value : "string(EXPRESSION)";
}

}  // namespace

std::vector<Mistake> QuantitiesAsText(std::string_view source, const KnownVariables& variables) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
  const QuantityComparisons comparisons(ast, variables);
  std::vector<Mistake> out;
  for (ExprId id = 1; id < ast.size(); ++id) {
    if (auto mistake = comparisons.At(id)) out.push_back(*std::move(mistake));
  }
  return out;
}

std::vector<Mistake> AtomicFields(std::string_view source, const KnownVariables& variables,
                                  bool is_kyverno) {
  constexpr std::string_view kObject = "Object";
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
  std::vector<Mistake> out;
  for (ExprId id = 1; id < ast.size(); ++id) {
    const Expr& node = ast.node(id);
    if (node.kind != ExprKind::kStruct || !node.name.starts_with(kObject)) continue;
    // A type name such as `Object.spec.affinity` gives the path of the value. Only the outermost
    // atomic field is reported.
    PatchPlace at{ObjectOf(variables), ""};
    bool is_inside_atomic = false;
    for (std::string_view rest = node.name.substr(kObject.size()); !rest.empty();) {
      const std::string_view step = rest.substr(1, rest.find('.', 1) - 1);
      rest.remove_prefix(step.size() + 1);
      at = at.Below(step);
      is_inside_atomic = is_inside_atomic || at.members.is_atomic();
      while (at.members.is_list()) at = at.AnyItem();
    }
    if (!is_inside_atomic) FindAtomicFields(ast, node, at, out);
  }
  if (!is_kyverno) return out;
  for (Mistake& mistake : out)
    mistake.hint =
        mistake.hint + "; or set evaluation.useServerSideApply, which replaces the whole field";
  return out;
}

std::vector<Mistake> UnescapedPatchPaths(std::string_view source, const KnownVariables& variables) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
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
  if (!cel::ParseWithAllMacros(validation, ast)) ast = cel::Ast();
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
