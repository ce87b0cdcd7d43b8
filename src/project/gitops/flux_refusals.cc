#include "project/gitops/flux_refusals.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/arena.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "input/normalize.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

bool MayHaveVariable(std::string_view text) { return text.contains("${"); }

base::Error BuildFailure(const VariableScope& scope, const std::string& cause, std::string hint) {
  base::Error warning(base::ErrorCode::kInvalid,
                      "Flux cannot build Kustomization " + scope.release.name + ": " + cause);
  warning.hint = std::move(hint);
  return warning;
}

// Returns true if a `${` is not followed by a name, and then by `}` or an operator.
bool HasMalformedVariable(std::string_view text) {
  // Flux takes letters of all scripts here.
  const auto is_in_name = [](char c) {
    return base::IsWordCharacter(c) || static_cast<unsigned char>(c) > 0x7F;
  };
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
    text.remove_prefix(at + 1);
    if (text.starts_with('$')) {
      text.remove_prefix(1);
    } else if (text.starts_with('{') && !text.starts_with("{#")) {
      const auto end = std::find_if_not(text.begin() + 1, text.end(), is_in_name);
      if (end == text.begin() + 1 || end == text.end() ||
          std::string_view("}:=,^/#%").find(*end) == std::string_view::npos)
        return true;
    }
  }
  return false;
}

// Returns true for the usual texts, such as names and images, which YAML reads in every style.
bool IsPlainWord(std::string_view text) {
  const auto is_safe = [](char c) {
    return base::IsWordCharacter(c) || std::string_view("-./:@=").find(c) != std::string_view::npos;
  };
  return !text.empty() && base::IsWordCharacter(text.front()) && text.back() != ':' &&
         std::ranges::all_of(text, is_safe);
}

bool HasAnyOf(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [text](std::string_view part) { return text.contains(part); });
}

bool HasUnusualLineBreak(std::string_view text) {
  return HasAnyOf(text, {"\r", "\u0085", "\u2028", "\u2029"});
}

// Returns true if the text has something that Go's YAML library may read although libyaml refuses
// it: a tag with a bracket or a comma, the escape `\'`, a colon before a bracket or a comma, or an
// unusual line break.
bool MayBeLenientInGo(std::string_view text) {
  constexpr std::size_t kNone = std::string_view::npos;
  for (std::size_t at = text.find('!'); at != kNone; at = text.find('!', at + 1)) {
    const bool starts_word = at == 0 || std::string_view(" \t[{,").find(text[at - 1]) != kNone;
    if (starts_word && text.find_first_of(",[]", at) < text.find(' ', at)) return true;
  }
  return HasAnyOf(text, {"\\'", ":,", ":?", ":[", ":]", ":{", ":}"}) || HasUnusualLineBreak(text);
}

// Returns true if an operator's pattern has a `$`, or a space as in `${V// /_}`. Flux may break a
// long line at a space, which changes the pattern.
bool HasUncertainPattern(std::string_view text) {
  for (std::size_t at = text.find("${"); at != std::string_view::npos; at = text.find("${")) {
    text.remove_prefix(at + 2);
    while (!text.empty() && base::IsWordCharacter(text.front())) text.remove_prefix(1);
    if (text.find_first_of("/#%") == 0 && text.find_first_of(" $") < text.find('}')) return true;
  }
  return false;
}

// Returns true if Flux writes the key as `key:`. It writes other keys after `?`, where more is
// valid.
bool IsSimpleKey(std::string_view key) {
  constexpr std::size_t kLongestInGo = 128;
  return key.size() <= kLongestInGo && !key.contains('\n');
}

// Returns the field's text after substitution, or nullopt if it is not certain how Flux reads it.
std::optional<std::string> CertainText(std::string_view text, const VariableScope& scope) {
  if (MayBeLenientInGo(text) || HasUncertainPattern(text)) return std::nullopt;
  std::optional<std::string> result = SubstituteIfCertain(text, scope);
  return result && MayBeLenientInGo(*result) ? std::nullopt : result;
}

// Returns true if the value is certainly no YAML after Flux has written it out and substituted.
bool FailsToParse(const doc::Value& value, const VariableScope& scope) {
  constexpr char32_t kLastPlainInGo = 0xFFFF;
  const std::optional<std::string> text = SubstituteIfCertain(
      yaml::ToString(value, {.sort_keys = true, .last_plain = kLastPlainInGo}), scope);
  base::Arena arena;
  return text && !yaml::Parse(*text, arena).ok();
}

// Looks at each key and string of one object alone.
class RefusedFieldFinder {
 public:
  explicit RefusedFieldFinder(const VariableScope& scope) : scope_(scope) {}

  void Visit(const doc::Value& container) {
    constexpr std::size_t kMaxDepth = 200;
    if (path_.size() > kMaxDepth) return;
    const bool is_map = container.is_map();
    for (std::size_t i = 0; i < container.size(); ++i) {
      const std::string_view key = is_map ? container.as_map()[i].key.as_string() : "";
      const doc::Value& value = is_map ? container.as_map()[i].value : container.as_list()[i];
      const bool has_members = value.is_map() || value.is_list();
      const bool has_variable = value.is_string() && MayHaveVariable(value.as_string());
      if ((!has_members && !has_variable && !MayHaveVariable(key)) || !IsSimpleKey(key)) continue;
      path_.push_back(is_map ? doc::PathStep(std::string(key))
                             : doc::PathStep(static_cast<std::int64_t>(i)));
      if (MayHaveVariable(key)) Check(key, [&] { return Entry(key, doc::Value::Null()); });
      if (has_variable) {
        Check(value.as_string(),
              [&] { return is_map ? Entry("key", value) : doc::Value::List({&value, 1}); });
      }
      if (has_members) Visit(value);
      path_.pop_back();
    }
  }

  std::vector<doc::Path> malformed;
  std::vector<doc::Path> unparsable;

 private:
  doc::Value Entry(std::string_view key, const doc::Value& value) {
    return doc::WithEntry(arena_, doc::Value::EmptyMap(), key, value);
  }

  // `make_container` returns a map or a list that has nothing but the text.
  template <typename MakeContainer>
  void Check(std::string_view text, const MakeContainer& make_container) {
    if (HasMalformedVariable(text)) return malformed.push_back(path_);
    const std::optional<std::string> result = CertainText(text, scope_);
    if (result && !IsPlainWord(*result) && FailsToParse(make_container(), scope_))
      unparsable.push_back(path_);
  }

  const VariableScope& scope_;
  base::Arena arena_;
  doc::Path path_;
};

// Returns true if the whole object fails to parse. One field may repair another, as an anchor does
// for an alias. An uncertain field keeps its text, without the variables.
bool ObjectFailsToParse(const doc::Value& object, const VariableScope& scope) {
  base::Arena arena;
  bool may_end_early = false;  // Flux reads nothing after a line break and `---`
  const auto without_doubt = [&](const doc::Value& value,
                                 const input::ValuePosition& /*position*/) {
    const std::string_view text = value.is_string() ? value.as_string() : "";
    if (!MayHaveVariable(text) || CertainText(text, scope)) return std::optional<doc::Value>();
    may_end_early =
        may_end_early || HasUnusualLineBreak(SubstituteIfCertain(text, scope).value_or(""));
    return std::optional(
        doc::MakeString(arena, absl::StrReplaceAll(std::string(text), {{"${", "x{"}})));
  };
  const doc::Value certain = input::RewriteScalars(object, arena, without_doubt).value_or(object);
  return !may_end_early && FailsToParse(certain, scope);
}

}  // namespace

std::vector<RefusedField> FindRefusedFields(const input::Document& document,
                                            const VariableScope& scope) {
  // If a missing source is the only one, there may be no variable, and Flux then skips the step.
  const bool substitutes = !scope.values.empty() || scope.missing_source.empty();
  if (!scope.is_known || !substitutes || !document.root.is_map() ||
      IsSubstitutionDisabled(document.root))
    return {};
  RefusedFieldFinder finder(scope);
  finder.Visit(document.root);
  std::vector<RefusedField> fields;
  const auto add = [&](const doc::Path& path, base::Error warning) {
    warning.path = doc::RenderPath(path);
    warning.span = document.Locate(path);
    fields.push_back({path, std::move(warning)});
  };
  for (const doc::Path& path : finder.malformed) {
    add(path, BuildFailure(scope, "a ${...} in this field has no valid variable name",
                           "a name has only letters, digits and _; if this is text, write $${"));
  }
  if (finder.unparsable.empty() || !ObjectFailsToParse(document.root, scope)) return fields;
  for (const doc::Path& path : finder.unparsable) {
    add(path,
        BuildFailure(scope, "this field is not valid YAML after its variables are substituted",
                     "Flux drops needless quotes, and then pastes each value into the YAML "
                     "text: quote or escape the value where the variable is defined"));
  }
  return fields;
}

void NoteRefusedNames(const input::Document& source, const doc::Path& path, VariableScope& scope) {
  const doc::Value variables = doc::ValueAt(source.root, path);
  if (!variables.is_map()) return;
  for (const doc::MapEntry& entry : variables.as_map()) {
    const std::string name(entry.key.as_string());
    const bool is_valid = !name.empty() && !base::IsDigit(name.front()) &&
                          std::ranges::all_of(name, base::IsWordCharacter);
    // A parent Kustomization may substitute in the key.
    if (is_valid || MayHaveVariable(name)) continue;
    doc::Path place = path;
    place.emplace_back(name);
    base::Error& warning = scope.refused_names.emplace_back(
        BuildFailure(scope, "\"" + name + "\" is not a valid variable name",
                     "a name has only letters, digits and _, and does not start with a digit"));
    warning.span = source.Locate(place);
  }
}

}  // namespace portcullis::project
