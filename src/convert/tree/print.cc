// Prints the syntax tree of a converted expression (expr.h) as CEL text, with line breaks, and with
// the `dyn()` and `.?` that CEL's type checker and missing fields require.

#include "convert/tree/print.h"

#include <algorithm>
#include <map>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"

namespace portcullis::convert {
namespace {

constexpr std::size_t kWidth = 96;

enum Precedence : int { kLowest, kOrLevel, kAndLevel, kRelation, kSum, kProduct, kUnary, kPrimary };

int PrecedenceOf(const Expr& e) {
  switch (e->op) {
    case Op::kIf:
    case Op::kVerbatim:
      return kLowest;
    case Op::kOr:
      return kOrLevel;
    case Op::kAnd:
      return kAndLevel;
    case Op::kBinary:
      if (e->text == "+" || e->text == "-") return kSum;
      return e->text == "*" || e->text == "/" || e->text == "%" ? kProduct : kRelation;
    case Op::kNot:
      return kUnary;
    default:
      return kPrimary;
  }
}

std::string QuotedText(std::string_view text) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  if (text.contains('\\') && !text.contains('\'') && !text.ends_with('\\') &&
      std::ranges::none_of(text, is_control))
    return "r'" + std::string(text) + "'";
  std::string out = "'";
  for (const char c : text) {
    if (base::AppendEscape(static_cast<unsigned char>(c), "nrt\\", out)) continue;
    if (is_control(c)) {
      out += "\\x";
      base::AppendHex(out, static_cast<unsigned char>(c), 2);
    } else {
      if (c == '\'') out += '\\';
      out += c;
    }
  }
  return out + "'";
}

std::string Indented(std::string_view text) {
  std::string out = "  ";
  for (const char c : text) out.append(1, c).append(c == '\n' ? "  " : "");
  return out;
}

// Returns true if CEL's type checker sees `e` as `dyn`, like every field of `object`.
bool IsDynamic(const Expr& e) {
  if (e->op == Op::kSelect || e->op == Op::kVariable) return IsDynamic(e->args[0]);
  if (e->op == Op::kIf) return IsDynamic(e->args[1]) && IsDynamic(e->args[2]);
  return Is(e, Op::kName, "object") || Is(e, Op::kName, "oldObject") || Is(e, Op::kCall, "dyn");
}

// Returns true for structs and optional fields, which must not be wrapped in dyn().
bool KeepsItsType(const Expr& e) {
  return e->op == Op::kStruct ||
         (e->op == Op::kIf && (KeepsItsType(e->args[1]) || KeepsItsType(e->args[2]))) ||
         Is(e, Op::kCall, "optional.of");
}

// Returns true if CEL's type checker certainly gives all `values` the same type.
bool AreUniform(const Exprs& values) {
  const auto is_text = [](const Expr& e) {
    return e->op == Op::kString || Is(e, Op::kCall, "string") ||
           (Is(e, Op::kBinary, "+") &&
            (e->args[0]->op == Op::kString || e->args[1]->op == Op::kString));
  };
  return values.size() < 2 || std::ranges::all_of(values, is_text) ||
         std::ranges::all_of(
             values,
             [&](const Expr& e) {
               return e->op == values[0]->op && (e->op <= Op::kString || e->op == Op::kStruct);
             });
}

class Printer {
 public:
  // Prints `e`, in parentheses if its precedence is lower than `least`.
  std::string Write(const Expr& e, int least = kLowest) {
    std::string text = Bare(e);
    if (PrecedenceOf(e) >= least) return text;
    // Verbatim CEL may end in a `//` comment, so the closing parenthesis goes on a new line.
    if (e->op == Op::kVerbatim && text.contains("//")) return "(" + text + "\n)";
    return "(" + Indented(text).substr(2) + ")";
  }

 private:
  bool Fits(const std::string& text) const {
    return text.size() + (2 * depth_) <= kWidth && !text.contains('\n');
  }

  std::string Nested(const Expr& e) {
    ++depth_;
    std::string text = Write(e);
    --depth_;
    return text;
  }

  std::string Enclosed(const std::string& open, const std::vector<std::string>& parts,
                       const std::string& close) const {
    std::string line = open + base::Join(parts) + close;
    if (Fits(line) || parts.empty() || (parts.size() == 1 && Fits(parts[0]) && open.size() < 9))
      return line;
    // If all items are short, several are put on each line.
    const bool fills = std::ranges::all_of(parts, [](const auto& p) { return p.size() < 32; });
    std::string body = parts[0];
    for (std::size_t i = 1; i < parts.size(); ++i) {
      const std::string last = body.substr(body.rfind('\n') + 1);
      body.append(fills && Fits(last + ",    " + parts[i]) ? ", " : ",\n").append(parts[i]);
    }
    return open + "\n" + Indented(body) + "\n" + close;
  }

  std::string Arguments(const Expr& e, std::size_t first) {
    std::vector<std::string> parts;
    for (std::size_t i = first; i < e->args.size(); ++i) parts.push_back(Nested(e->args[i]));
    return Enclosed("(", parts, ")");
  }

  // Prints a list, map or struct. CEL requires all values of a list or map to have one type, so
  // mixed values are wrapped in dyn().
  std::string Aggregate(const Expr& e) {
    const std::size_t step = e->op == Op::kList ? 1 : 2;
    Exprs values;
    for (std::size_t i = step - 1; i < e->args.size(); i += step) values.push_back(e->args[i]);
    const bool is_uniform = e->op == Op::kStruct || AreUniform(values);
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < values.size(); ++i) {
      std::string text = Nested(values[i]);
      const bool is_optional = IsOptionalField(values[i]);
      if (!is_uniform && !is_optional && !IsDynamic(values[i])) text = "dyn(" + text + ")";
      if (e->op == Op::kStruct) text = e->args[2 * i]->text + ": " + text;
      if (e->op == Op::kMap)
        text = (is_optional ? "?" : "") + Write(e->args[2 * i], kOrLevel) + ": " + text;
      parts.push_back(std::move(text));
    }
    return e->op == Op::kList ? Enclosed("[", parts, "]") : Enclosed(e->text + "{", parts, "}");
  }

  bool MayBeAbsent(const Expr& path) const {
    return path->optional && std::ranges::none_of(present_, [&](Expr known) {
             while (known->op == Op::kSelect && !Same(known, path)) known = known->args[0];
             return Same(known, path);
           });
  }

  static bool IsField(const Expr& path) {
    return path->args[1]->op == Op::kString && IsIdentifier(path->args[1]->text);
  }

  // Prints a chain of field selections, and sets `optional` once a step uses `?`. Every later step
  // then needs `?` as well, because the type checker may not know that its operand is optional.
  std::string Path(const Expr& e, bool tolerates, bool& optional) {
    if (e->op != Op::kSelect) return Write(e, kPrimary);
    const std::string base = Path(e->args[0], tolerates, optional);
    optional = optional || (tolerates && MayBeAbsent(e));
    const std::string mark = optional ? "?" : "";
    if (IsField(e)) return base + "." + mark + e->args[1]->text;
    return base + "[" + mark + Write(e->args[1]) + "]";
  }

  std::string Presence(const Expr& path) {
    bool optional = false;
    const std::string base = Path(path->args[0], true, optional);
    if (!optional && IsField(path)) return "has(" + base + "." + path->args[1]->text + ")";
    const std::string key =
        IsField(path) ? ".?" + path->args[1]->text : "[?" + Write(path->args[1]) + "]";
    return base + key + ".hasValue()";
  }

  std::string Defaulted(const Expr& e) {
    bool optional = false;
    const std::string path = Path(e->args[0], true, optional);
    return optional ? path + ".orValue(" + Write(e->args[1]) + ")" : path;
  }

  // Records the fields that `condition` proves to exist. After `has(a.b) &&`, the steps up to `a.b`
  // are printed without `?`.
  void NotePresent(const Expr& condition) {
    if (condition->op == Op::kHas) present_.push_back(condition->args[0]);
    for (std::size_t i = 0; condition->op == Op::kAnd && i < condition->args.size(); ++i)
      NotePresent(condition->args[i]);
  }

  std::string Junction(const Expr& e) {
    const std::size_t known = present_.size();
    const std::string op = e->op == Op::kAnd ? " &&" : " ||";
    std::vector<std::string> parts;
    for (const Expr& arg : e->args) {
      parts.push_back(Write(arg, kRelation));
      NotePresent(e->op == Op::kAnd ? arg : Not(arg));
    }
    present_.resize(known);
    const std::string line = base::Join(parts, op + " ");
    return Fits(line) ? line : base::Join(parts, op + "\n");
  }

  std::string Conditional(const Expr& e) {
    const std::size_t known = present_.size();
    const std::string condition = Write(e->args[0], kOrLevel);
    // CEL requires both branches to have one type, so the first is wrapped in dyn() if they may
    // differ.
    const auto is_typed = [](const Expr& x) {
      return !IsDynamic(x) && !Is(x, Op::kIndex, "") && x->op != Op::kVerbatim;
    };
    const bool differ = (e->type == Type::kAny || e->type == Type::kMap) && is_typed(e->args[1]) &&
                        is_typed(e->args[2]) && !KeepsItsType(e->args[1]) &&
                        !KeepsItsType(e->args[2]);
    NotePresent(e->args[0]);
    const std::string then = Write(differ ? Call("dyn", {e->args[1]}) : e->args[1], kOrLevel);
    present_.resize(known);
    const std::string otherwise = Write(e->args[2]);
    const std::string line = condition + " ? " + then + " : " + otherwise;
    return Fits(line) ? line : condition + "\n" + Indented("? " + then + "\n: " + otherwise);
  }

  std::string Operation(const Expr& e) {
    const int level = PrecedenceOf(e);
    const std::string left = Write(e->args[0], level == kRelation ? kSum : level);
    const std::string right = Write(e->args[1], level + 1);
    const std::string last = left.substr(left.rfind('\n') + 1);
    const bool breaks = e->text == "+" && !Fits(last + " + " + right.substr(0, right.find('\n')));
    return left + " " + e->text +
           (breaks || (e->type == Type::kList && last != left) ? "\n" : " ") + right;
  }

  // Gives a loop variable a name that no enclosing loop uses, and returns that name.
  std::string Bind(const Expr& local) {
    const std::string wanted = IsIdentifier(local->text) ? local->text : "x";
    std::string name = wanted;
    for (int n = 2; std::ranges::count(bound_, name) != 0; ++n) name = wanted + std::to_string(n);
    bound_.push_back(name);
    return names_[local->number] = name;
  }

  std::string Comprehension(const Expr& e) {
    const std::string range = Write(e->args[0], kPrimary);
    const std::size_t outer = bound_.size();
    const auto names = names_;
    std::string head = "." + e->text + "(";
    if (e->args.size() > 3) head += Bind(e->args[3]) + ", ";
    head += Bind(e->args[1]) + ",";
    const std::string body = Nested(e->args[2]);
    bound_.resize(outer);
    names_ = names;
    const std::string last = range.substr(range.rfind('\n') + 1);
    return range + head + (Fits(last + head + body) ? " " + body : "\n" + Indented(body)) + ")";
  }

  // Prints `e` without parentheses around it.
  std::string Bare(const Expr& e) {
    bool optional = false;
    switch (e->op) {
      case Op::kNull:
        return "null";
      case Op::kBool:
        return IsTrue(e) ? "true" : "false";
      case Op::kInt:
        return std::to_string(e->number);
      case Op::kString:
        return QuotedText(e->text);
      case Op::kDouble:
      case Op::kName:
      case Op::kVerbatim:
        return e->text;
      case Op::kList:
      case Op::kMap:
      case Op::kStruct:
        return Aggregate(e);
      case Op::kLocal:
        return names_[e->number];
      case Op::kVariable:
        return "variables." + e->text;
      case Op::kSelect:
        return Path(e, false, optional);
      case Op::kHas:
        return Presence(e->args[0]);
      case Op::kOrValue:
        return Defaulted(e);
      case Op::kIndex:
        return Write(e->args[0], kPrimary) + "[" + Write(e->args[1]) + "]";
      case Op::kCall:
        return e->text + Arguments(e, 0);
      case Op::kMethod:
        return Write(e->args[0], kPrimary) + "." + e->text + Arguments(e, 1);
      case Op::kLoop:
        return Comprehension(e);
      case Op::kNot:
        return "!" + Write(e->args[0], kPrimary);
      case Op::kAnd:
      case Op::kOr:
        return Junction(e);
      case Op::kBinary:
        return Operation(e);
      case Op::kIf:
        break;
    }
    return Conditional(e);
  }

  std::size_t depth_ = 0;
  Exprs present_;
  std::vector<std::string> bound_;
  std::map<std::int64_t, std::string> names_;
};

}  // namespace

bool IsIdentifier(std::string_view name) {
  constexpr std::string_view kKeywords[] = {"in", "true", "false", "null"};
  return !name.empty() && !base::IsDigit(name[0]) &&
         std::ranges::all_of(name, base::IsWordCharacter) &&
         std::ranges::count(kKeywords, name) == 0;
}

std::string Print(const Expr& e) { return Printer().Write(e); }

}  // namespace portcullis::convert
