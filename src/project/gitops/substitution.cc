#include "project/gitops/substitution.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "go/text.h"
#include "input/normalize.h"
#include "schema/schema.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;
constexpr std::size_t kNoPosition = std::string_view::npos;

// Evaluates `${v:offset:length}`.
std::optional<std::string> Substring(const std::string& value, std::string_view range) {
  std::size_t offset = 0;
  std::size_t length = kNoPosition;
  const char* end = range.data() + range.size();
  const char* at = std::from_chars(range.data(), range.data() + range.size(), offset).ptr;
  if (at != end && *at == ':') at = std::from_chars(at + 1, end, length).ptr;
  if (at != end) return std::nullopt;
  return value.substr(std::min(offset, value.size()), length);
}

// Evaluates `${v/from/to}` and `${v//from/to}`.
std::optional<std::string> Replaced(std::string value, std::string_view argument, bool all) {
  const std::size_t slash = argument.find('/');
  if (slash == 0 || slash == kNoPosition || argument.find_first_of("\\#%$") != kNoPosition)
    return std::nullopt;
  const std::string_view from = argument.substr(0, slash);
  const std::string_view to = argument.substr(slash + 1);
  for (std::size_t at = value.find(from); at != kNoPosition;
       at = all ? value.find(from, at + to.size()) : kNoPosition) {
    value.replace(at, from.size(), to);
  }
  return value;
}

// Evaluates `${v#pattern}` and `${v%pattern}`, which remove a prefix or a suffix. Unlike a shell,
// Flux never takes the empty text for the shortest match. Returns nullopt for a pattern with a
// character class, an escape or a variable.
std::optional<std::string> WithoutAffix(const std::string& value, std::string_view pattern,
                                        bool front, bool longest) {
  if (pattern.find_first_of("[\\$") != kNoPosition) return std::nullopt;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const std::size_t size = longest ? value.size() - i : i + 1;
    if (base::WildcardMatch(pattern, value.substr(front ? 0 : value.size() - size, size))) {
      return value.substr(front ? size : 0, value.size() - size);
    }
  }
  return value;
}

// Applies the operator that follows a variable's name. Returns nullopt if the operator is
// unsupported, so that the value counts as unknown.
std::optional<std::string> ApplyOperator(const std::string& value, std::string_view text) {
  if (value.empty()) return value;
  const bool doubled = text.size() > 1 && text[0] == text[1];
  const std::string_view argument = text.substr(doubled ? 2 : 1);
  const std::size_t cased = doubled ? value.size() : base::DecodeRune(value).size;
  switch (text[0]) {
    case ':':
      return Substring(value, argument);
    case '/':
      return Replaced(value, argument, doubled);
    case '#':
    case '%':
      return WithoutAffix(value, argument, text[0] == '#', doubled);
    case '^':
      return go::ToUpper(value.substr(0, cased)) + value.substr(cased);
    case ',':
      return go::ToLower(value.substr(0, cased)) + value.substr(cased);
    default:
      return std::nullopt;
  }
}

// Returns the position of the `}` that closes the `${` at `open`, or kNoPosition.
std::size_t ClosingBrace(std::string_view text, std::size_t open) {
  std::size_t depth = 0;
  for (std::size_t i = open; i < text.size(); ++i) {
    if (text.substr(i).starts_with("${")) ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return kNoPosition;
}

// Returns a placeholder of the right type for a field that cannot hold arbitrary text. Returns
// nullopt for other fields.
std::optional<Value> PlaceholderFor(const Value& object, doc::PathView path) {
  using schema::NodeKind;
  const schema::Kind* kind = schema::TypeTable::Builtin().FindKindOf(object);
  const schema::Schema* node = kind == nullptr ? nullptr : kind->schema;
  for (const doc::PathStep& step : path) {
    if (node != nullptr) node = step.is_index() ? node->element : node->Child(step.key);
  }
  switch (node == nullptr ? NodeKind::kAny : node->kind) {
    case NodeKind::kAny:
    case NodeKind::kRaw:
    case NodeKind::kSchemaOr:
    case NodeKind::kString:
      return std::nullopt;
    case NodeKind::kInteger:
    case NodeKind::kIntOrString:
    case NodeKind::kNumber:
      return Value::Int(1);
    case NodeKind::kBoolean:
      return Value::Bool(false);
    case NodeKind::kQuantity:
      return Value::String("1");
    case NodeKind::kBytes:
      return Value::String("AA==");
    default:
      return Value::Null();
  }
}

// Records the variables in map keys as unresolved. Flux substitutes them too, but here keys stay as
// written, because findings are located by them.
void FindVariablesInKeys(const Value& value, doc::Path& path, Substituted& out) {
  constexpr std::size_t kMaxDepth = 200;
  if ((!value.is_map() && !value.is_list()) || path.size() > kMaxDepth) return;
  for (std::size_t i = 0; i < value.size(); ++i) {
    path.push_back(value.is_map() ? doc::PathStep(std::string(value.as_map()[i].key.as_string()))
                                  : doc::PathStep(static_cast<std::int64_t>(i)));
    if (path.back().key.find("${") != kNoPosition)
      out.unresolved.push_back({path, "variables in keys are not substituted"});
    FindVariablesInKeys(value.is_map() ? value.as_map()[i].value : value.as_list()[i], path, out);
    path.pop_back();
  }
}

// Substitutes the variables in one scalar of an object, and records in `out` what stays unknown.
class Substituter {
 public:
  Substituter(const VariableScope& scope, base::Arena& arena, Substituted& out)
      : scope_(scope), arena_(arena), out_(out) {}

  std::optional<Value> operator()(const Value& value, const input::ValuePosition& position) const {
    if (!value.is_string() || value.as_string().find("${") == kNoPosition) return std::nullopt;
    UnknownField field;
    field.path = position.Path();
    const std::optional<Value> placeholder = PlaceholderFor(out_.object, field.path);
    if (scope_.mode == VariableScope::Mode::kTypedFields && !placeholder) {
      // The API server accepts an image with a `${VAR}`, but it cannot be pulled, so some tool must
      // replace the variable.
      if (field.path.back().key == "image")
        out_.unresolved.push_back({field.path, "the image contains a variable"});
      return std::nullopt;
    }
    const std::string text = Expand(value.as_string(), field, 0);
    if (!field.variable.empty()) {
      field.is_string = !placeholder;
      out_.unresolved.push_back({field.path, "the value of ${" + field.variable + "} is unknown"});
      out_.unknown.push_back(std::move(field));
      return placeholder.value_or(doc::MakeString(arena_, text));
    }
    if (text == value.as_string()) return std::nullopt;
    // The result is parsed as YAML, because Flux substitutes in text that it has serialised itself,
    // without unnecessary quotes.
    if (yaml::ChooseStyle(value.as_string(), true) == yaml::StringStyle::kPlain) {
      if (const auto parsed = yaml::Parse(text, arena_); parsed.ok()) return *parsed;
    }
    return doc::MakeString(arena_, text);
  }

  std::string Expand(std::string_view text, UnknownField& field, int depth) const {
    constexpr std::string_view kNameCharacters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    const bool only_listed = scope_.mode == VariableScope::Mode::kListed;
    std::string out;
    std::size_t known_from = 0;
    for (std::size_t open = text.find("${"); open != kNoPosition; open = text.find("${")) {
      const std::size_t close = ClosingBrace(text, open);
      if (close == kNoPosition) break;
      const std::string_view whole = text.substr(open, close + 1 - open);
      const std::string_view body = whole.substr(2, whole.size() - 3);
      const std::string_view name = body.substr(0, body.find_first_not_of(kNameCharacters));
      const bool escaped = !only_listed && open != 0 && text[open - 1] == '$';
      out += text.substr(0, escaped ? open - 1 : open);
      text.remove_prefix(close + 1);
      if (escaped || (only_listed && !scope_.values.contains(name))) {
        out += whole;
      } else if (name.empty()) {
        out += whole;
        out_.unresolved.push_back({field.path, "this form of ${...} is not supported"});
      } else if (const auto value = Resolve(name, body.substr(name.size()), field.path, depth)) {
        out += out_.inserted.emplace_back(*value);
        if (!scope_.missing_source.empty() && !scope_.certain.contains(name)) {
          out_.unresolved.push_back(
              {field.path,
               "${" + std::string(name) + "} may be overridden by " + scope_.missing_source});
        }
      } else {
        if (field.variable.empty()) {
          field.variable = name;
          field.prefix = out;
        }
        known_from = out.append(whole).size();
      }
    }
    field.suffix = out.append(text).substr(known_from);
    return out;
  }

 private:
  std::optional<std::string> Resolve(std::string_view name, std::string_view rest,
                                     const doc::Path& path, int depth) const {
    constexpr int kMaxNesting = 16;
    const auto found = scope_.values.find(name);
    std::optional<std::string> value = found == scope_.values.end() ? std::nullopt : found->second;
    if (depth > kMaxNesting || (found != scope_.values.end() && !value)) return std::nullopt;
    // Flux reads `:+` and `:?` as defaults too.
    if (rest.starts_with(":=") || rest.starts_with(":-") || rest.starts_with('=') ||
        (value && (rest.starts_with(":+") || rest.starts_with(":?")))) {
      if (value && !value->empty()) return value;
      UnknownField nested;
      nested.path = path;
      std::string fallback = Expand(rest.substr(rest[0] == ':' ? 2 : 1), nested, depth + 1);
      if (!nested.variable.empty()) return std::nullopt;
      return fallback;
    }
    if (!value || rest.empty()) return value;
    // Operators count bytes, so they may cut a character in two.
    value = ApplyOperator(*value, rest);
    return value && base::IsValidUtf8(*value) ? value : std::nullopt;
  }

  const VariableScope& scope_;
  base::Arena& arena_;
  Substituted& out_;
};

}  // namespace

bool IsSubstitutionDisabled(const Value& object) {
  for (const char* map : {"labels", "annotations"}) {
    const Value* marks = doc::LookupKeys(object, {"metadata", map});
    if (marks != nullptr && marks->StringAt(kSubstituteMark) == "disabled") return true;
  }
  return false;
}

std::optional<std::string> SubstituteIfCertain(std::string_view text, const VariableScope& scope) {
  base::Arena arena;
  Substituted doubts;
  UnknownField field;
  std::string result = Substituter(scope, arena, doubts).Expand(text, field, 0);
  if (!field.variable.empty() || !doubts.unresolved.empty()) return std::nullopt;
  return result;
}

Substituted Substitute(const Value& object, const VariableScope& scope, base::Arena& arena) {
  Substituted out;
  out.object = object;
  if (IsSubstitutionDisabled(object)) return out;
  const auto changed = input::RewriteScalars(object, arena, Substituter(scope, arena, out));
  if (doc::Path path; scope.mode == VariableScope::Mode::kAll)
    FindVariablesInKeys(object, path, out);
  if (changed) out.object = *changed;
  if (changed || !out.unresolved.empty()) out.scope = &scope;
  return out;
}

}  // namespace portcullis::project
