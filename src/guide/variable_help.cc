#include "guide/variable_help.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/arena.h"
#include "base/text.h"
#include "guide/hyphenated_keys.h"
#include "guide/members.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"

namespace portcullis::guide {
namespace {

bool IsObjectOfCel(std::string_view name) { return name == "object" || name == "oldObject"; }

bool IsInDoubleQuotes(std::string_view source, std::string_view name) {
  base::Arena arena;
  const auto tokens = jmespath::syntax::Tokenize(source, {}, arena);
  return tokens.ok() && std::ranges::any_of(*tokens, [&](const jmespath::syntax::Token& token) {
           return token.type == jmespath::syntax::TokenType::kQuotedIdentifier &&
                  token.text == name;
         });
}

// What stands between the last `before` and the next `after`. Empty if either is missing.
std::string_view TextBetween(std::string_view text, std::string_view before,
                             std::string_view after) {
  const std::size_t start = text.rfind(before);
  if (start == std::string_view::npos) return {};
  text.remove_prefix(start + before.size());
  const std::size_t end = text.find(after);
  return end == std::string_view::npos ? std::string_view() : text.substr(0, end);
}

}  // namespace

std::string HelpForRefusedVariable(std::string_view source) {
  const auto parsed = jmespath::Expression::Parse(source);
  if (!parsed.ok()) return HelpForUnquotedKey(source);
  const auto names = parsed->root_members();
  const auto object = std::ranges::find_if(names, IsObjectOfCel);
  return object == names.end() ? std::string() : HelpForUndefinedName(source, *object, {});
}

std::string HelpForUndefinedName(std::string_view source, std::string_view name,
                                 std::span<const std::string> defined) {
  const std::string text(name);
  if (IsInDoubleQuotes(source, name))
    return "JMESPath reads double quotes as a name: for a string, write `'" + text + "'`";
  if (IsObjectOfCel(name)) return "in a variable, write `request." + text + "`";
  if (name == "true" || name == "false")
    return "for the value, write it in backticks: `" + text + "`";
  if (const std::string_view near = base::ClosestName(name, defined); !near.empty())
    return "did you mean `" + std::string(near) + "`?";
  return "define it in `context`, or for a string write `'" + text + "'`";
}

std::string HelpForAbsentKey(std::string_view error, const schema::Kind* kind) {
  const std::string_view key = TextBetween(error, "Unknown key \"", "\" in path");
  const std::string_view source = TextBetween(error, "failed to resolve ", " at path ");
  const auto parsed = jmespath::Expression::Parse(source);
  if (key.empty() || !parsed.ok()) return {};
  // A default would hide each of these mistakes, and the rule would then check nothing.
  if (std::ranges::count(parsed->root_members(), key) != 0)
    return HelpForUndefinedName(source, key, {});
  if (std::string help = HelpForUnquotedKey(source); !help.empty()) return help;
  const Members object = Members::OfObject({&kind, 1});
  const std::vector<UnknownMember> unknown = UnknownMembersOfJmespath(
      source, {{"request.object", object}, {"request.oldObject", object}}, nullptr);
  if (!unknown.empty()) return "error in the policy: " + unknown.front().Sentence();
  if (parsed->Reads("request", key))
    return "the request has no `" + std::string(key) + "`: check the spelling";
  const auto tree = jmespath::syntax::Parse(source);
  const bool is_path = tree.ok() && (*tree)->root().kind == jmespath::syntax::Kind::kSubexpression;
  return "if the key may be absent, give it a default: " +
         (is_path ? "`{{ " + std::string(source) + " || '' }}`"
                  : "write `|| ''` after the path that has `" + std::string(key) + "`");
}

}  // namespace portcullis::guide
