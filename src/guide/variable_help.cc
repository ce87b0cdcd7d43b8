#include "guide/variable_help.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "absl/strings/str_replace.h"
#include "base/arena.h"
#include "base/text.h"
#include "guide/hyphenated_keys.h"
#include "guide/jmespath_defaults.h"
#include "guide/members.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "json/json.h"

namespace portcullis::guide {
namespace {

bool IsObjectOfCel(std::string_view name) { return name == "object" || name == "oldObject"; }

std::vector<jmespath::syntax::Token> TokensOfName(std::string_view source, std::string_view name,
                                                  base::Arena& arena) {
  using enum jmespath::syntax::TokenType;
  auto tokens = jmespath::syntax::Tokenize(source, {}, arena).value_or({});
  std::erase_if(tokens, [&](const jmespath::syntax::Token& token) {
    return (token.type != kQuotedIdentifier && token.type != kUnquotedIdentifier) ||
           token.text != name;
  });
  return tokens;
}

// Returns the `a` and `b` of `a || b || name`, if one of the name's `tokens` is such a default.
std::vector<std::string_view> FieldsBeforeDefault(std::string_view source,
                                                  std::span<const jmespath::syntax::Token> tokens) {
  for (const jmespath::syntax::Token& token : tokens) {
    std::vector<std::string_view> operands = OrOperandsAt(source, token.offset);
    if (operands.size() < 2 || operands.back().data() != source.data() + token.offset) continue;
    const auto last = jmespath::syntax::Parse(operands.back());
    if (!last.ok() || (*last)->root().kind != jmespath::syntax::Kind::kField) continue;
    operands.pop_back();
    return operands;
  }
  return {};
}

std::string JmespathString(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out.append(c == '\'' ? "\\" : "").push_back(c);
  return out + "'";
}

// Returns the text between the last `before` and the next `after`, or an empty string if either is
// missing.
std::string_view TextBetween(std::string_view text, std::string_view before,
                             std::string_view after) {
  const std::size_t start = text.rfind(before);
  if (start == std::string_view::npos) return {};
  text.remove_prefix(start + before.size());
  const std::size_t end = text.find(after);
  return end == std::string_view::npos ? std::string_view() : text.substr(0, end);
}

// Says what the placeholder means, if the advice has one.
base::Hint WithPlaceholderExplained(const base::Hint& advice) {
  if (!advice.text.contains(kDefaultPlaceholder)) return advice;
  return advice + "; your " + std::string(kDefaultPlaceholder) +
         " decides the verdict of an object without the field";
}

// Returns the help for a name that some requests have and this one lacks. It is empty if a default
// is the right advice, and nullopt if no request has the name.
std::optional<base::Hint> HelpForNameOfRequest(const jmespath::Expression& expression,
                                               std::string_view key) {
  constexpr std::string_view kOfUser = "it comes from the requester: name one with --userinfo";
  const std::string name(key);
  if (std::ranges::count(expression.root_members(), key) != 0) {
    if (key == "serviceAccountName" || key == "serviceAccountNamespace")
      return "this request has no `" + name + "`; " + std::string(kOfUser);
    if (key == "images") return "`images` exists only while an object with containers is written";
    return std::nullopt;
  }
  if (!expression.Reads("request", key)) return std::nullopt;
  if (key == "userInfo" || key == "roles" || key == "clusterRoles")
    return "this request has no `" + name + "`; " + std::string(kOfUser);
  if (key == "oldObject" || key == "object") {
    return (key == "object" ? "a DELETE has no `request." : "a CREATE has no `request.") + name +
           "`: limit the rule with `operations` in its `match`";
  }
  if (key == "name")
    return "background scans have no `request.name`: write " + base::Edit(VariableForMetadata(key));
  if (std::ranges::count(kRequestMembers, key) == 0) return std::nullopt;
  return std::string();
}

// Returns true if each path of the expression that has `key` leads to a string or a boolean.
bool ReadsTextOrBoolean(const jmespath::Expression& expression, std::string_view key,
                        const KnownVariables& variables) {
  bool is_found = false;
  for (const jmespath::KeyPath& path : expression.root_paths()) {
    if (std::ranges::count(path, key) == 0) continue;
    std::string field;
    for (const std::string_view step : path)
      field += (field.empty() ? "" : ".") + json::ToString(doc::Value::String(step));
    if (!IsTextOrBooleanField(field, variables)) return false;
    is_found = true;
  }
  return is_found;
}

}  // namespace

base::Hint HelpForRefusedVariable(std::string_view source) {
  const auto parsed = jmespath::Expression::Parse(source);
  if (!parsed.ok()) return HelpForUnquotedKey(source);
  const auto names = parsed->root_members();
  const auto object = std::ranges::find_if(names, IsObjectOfCel);
  return object == names.end() ? std::string() : HelpForUndefinedName(source, *object, {}, {});
}

base::Hint HelpForUndefinedName(std::string_view source, std::string_view name,
                                std::span<const std::string> defined,
                                const KnownVariables& variables) {
  base::Arena arena;
  const std::vector<jmespath::syntax::Token> tokens = TokensOfName(source, name, arena);
  const std::vector<std::string_view> fields = FieldsBeforeDefault(source, tokens);
  // Returns `plain`, unless the name is the default of a field that may be `false`.
  const auto help = [&](const std::string& meant, const std::string& cause,
                        const base::Hint& plain) {
    const base::Hint advice = AdviceToKeepFalse(fields, meant, variables);
    return advice.empty() ? plain : cause + "`||` also replaces `false`: " + advice;
  };
  const std::string text(name);
  const std::string quoted = JmespathString(name);
  const bool is_amount = !name.empty() && base::IsDigit(name.front());
  if (!fields.empty() && IsNumericField(fields.back(), variables) && !is_amount &&
      base::ClosestName(name, defined).empty()) {
    return WithPlaceholderExplained("the default of a number must be a number: write `" +
                                    std::string(kDefaultPlaceholder) + "` in its place");
  }
  if (std::ranges::count(tokens, jmespath::syntax::TokenType::kQuotedIdentifier,
                         &jmespath::syntax::Token::type) != 0) {
    return help(
        quoted, "JMESPath reads double quotes as a name, and ",
        "JMESPath reads double quotes as a name: for a string, write " + base::Edit(quoted));
  }
  if (IsObjectOfCel(name)) return "in a variable, write `request." + text + "`";
  if (name == "true" || name == "false") {
    return help("`" + text + "`", "a boolean needs backticks, and ",
                "for the value, write it in backticks: `" + text + "`");
  }
  if (const std::string near(base::ClosestName(name, defined)); !near.empty())
    return help(near, "did you mean `" + near + "`? ", "did you mean `" + near + "`?");
  return help(quoted, "define it in `context`, or quote it as a string; ",
              "define it in `context`, or for a string write " + base::Edit(quoted));
}

std::string VariableForMetadata(std::string_view key) {
  // A background scan has no `request.name`. Autogen does not move a key in quotes.
  return key == "name" ? R"(request.object."metadata".name)" : "request." + std::string(key);
}

std::optional<AbsentKey> AbsentKeyIn(std::string_view error) {
  const AbsentKey out = {TextBetween(error, "Unknown key \"", "\" in path"),
                         TextBetween(error, "failed to resolve ", " at path ")};
  if (out.key.empty() || out.source.empty()) return std::nullopt;
  return out;
}

base::Hint HelpForAbsentKey(const AbsentKey& absent, const KnownVariables& variables) {
  using jmespath::syntax::Kind;
  const std::string_view key = absent.key;
  const std::string_view source = absent.source;
  const auto parsed = jmespath::Expression::Parse(source);
  const auto tree = jmespath::syntax::Parse(source);
  if (!parsed.ok() || !tree.ok()) return {};
  // Look for mistakes in the expression before advising a default. A default would hide them, and
  // the rule would then check nothing.
  const std::optional<base::Hint> of_request = HelpForNameOfRequest(*parsed, key);
  if (!of_request && std::ranges::count(parsed->root_members(), key) != 0)
    return HelpForUndefinedName(source, key, {}, variables);
  if (base::Hint help = HelpForUnquotedKey(source); !help.empty()) return help;
  const std::vector<UnknownMember> unknown = UnknownMembersOfJmespath(source, variables, nullptr);
  if (!unknown.empty()) return "error in the policy: " + unknown.front().Sentence();
  if (of_request && !of_request->empty()) return *of_request;
  if (!of_request && parsed->Reads("request", key))
    return "the request has no `" + std::string(key) + "`: check the spelling";
  const Kind kind = (*tree)->root().kind;
  const bool is_path = kind == Kind::kSubexpression || kind == Kind::kIndexExpression;
  const std::string start = "if the key may be absent, give it a default: ";
  const bool is_typed = is_path ? IsTextOrBooleanField(source, variables)
                                : ReadsTextOrBoolean(*parsed, key, variables);
  // Within a longer expression, a field of another type may be an operand of arithmetic.
  const bool is_number =
      absent.is_used_as_number || (!is_typed && (absent.may_be_used_as_number || !is_path));
  const std::string read =
      is_path ? WithDefault(source, variables, is_number) : WithDefault("PATH", {}, is_number);
  if (is_path && absent.is_as_written)
    return WithPlaceholderExplained(start + base::Edit("{{ " + read + " }}"));
  return WithPlaceholderExplained(
      start + "write " + base::Edit(absl::StrReplaceAll(read, {{std::string(source), "PATH"}})) +
      " for the path that has `" + std::string(key) + "`");
}

}  // namespace portcullis::guide
