#include "guide/syntax_help.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

#include "base/strings.h"
#include "base/text.h"

namespace portcullis::guide {
namespace {

struct Habit {
  std::string_view written;
  const char* help;
  // If `edit` is set, the hint goes on with that code and then `after`.
  const char* edit = nullptr;
  const char* after = "";

  base::Hint ToHint() const { return edit == nullptr ? help : help + base::Edit(edit) + after; }
};

// What starts so is no CEL wherever it stands. Longer ones first.
constexpr std::array kOperators = {
    Habit{"!==", "write `!=`"},
    Habit{"===", "write `==`"},
    Habit{"=>", "CEL has no arrow functions: write ", "list.all(x, x.name != '')"},
    Habit{"->", "CEL has no arrow functions: write ", "list.all(x, x.name != '')"},
    Habit{"=~", "write ", "text.matches('^a')", " for regular expressions"},
    Habit{":=", "an expression cannot assign variables: declare it in `spec.variables`"},
    Habit{"<>", "write `!=`"},
    Habit{"{{", "`{{ }}` is ClusterPolicy syntax: in CEL write `object.spec`, `request.name`"},
    Habit{"${", "CEL has no string interpolation: concatenate with `+`, ", "'a' + name"},
    Habit{";", "an expression cannot contain `;`"},
    Habit{"#", "a comment starts with `//`"},
};

// Operators of CEL that contain the start of a habit.
constexpr std::array<std::string_view, 6> kKnown = {"==", "!=", "<=", ">=", "&&", "||"};

// Words that other languages have between two values.
constexpr std::array kWords = {
    Habit{"and", "`and` is written `&&`"},
    Habit{"or", "`or` is written `||`"},
    Habit{"AND", "`AND` is written `&&`"},
    Habit{"OR", "`OR` is written `||`"},
    Habit{"not", "`a not in b` is written ", "!(a in b)"},
    Habit{"is", "`is` is written `==`"},
    Habit{"eq", "`eq` is written `==`"},
    Habit{"ne", "`ne` is written `!=`"},
    Habit{"lt", "`lt` is written `<`"},
    Habit{"gt", "`gt` is written `>`"},
    Habit{"mod", "`mod` is written `%`"},
    Habit{"like", "write ", "text.matches('^a')", " for regular expressions"},
    Habit{"then", "write ", "condition ? a : b"},
    Habit{"else", "write ", "condition ? a : b"},
};

std::string At(std::string_view source, std::size_t at) {
  return "in column " + std::to_string(base::CountCodePoints(source.substr(0, at)) + 1);
}

bool IsWordStart(char c) { return base::IsLetter(c) || c == '_'; }

class Reader {
 public:
  explicit Reader(std::string_view source) : source_(source) {}

  base::Hint Find() {
    while (at_ < source_.size()) {
      base::Hint help = Next();
      if (!help.empty()) return help;
    }
    if (!open_.empty()) {
      return "`" + std::string(1, source_[open_.back()]) + "` " + At(source_, open_.back()) +
             " is not closed";
    }
    if (!last_operator_.empty()) {
      return "an operand is missing after `" + std::string(last_operator_) + "`";
    }
    return {};
  }

 private:
  std::string_view rest() const { return source_.substr(at_); }

  // Reads one token. Not empty: what is wrong with it.
  base::Hint Next() {
    const char c = source_[at_];
    if (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
      ++at_;
      return {};
    }
    if (rest().starts_with("//")) {
      at_ = std::min(source_.find('\n', at_), source_.size());
      return {};
    }
    if (c == '\'' || c == '"') return Text();
    if (IsWordStart(c)) return Word();
    if (base::IsDigit(c)) return Number();
    for (const std::string_view quote : {"\u2018", "\u2019", "\u201C", "\u201D"}) {
      if (rest().starts_with(quote)) return "these are typographic quotes: write ' or \"";
    }
    return Sign(c);
  }

  base::Hint Text() {
    const std::size_t start = at_;
    const char quote = source_[at_];
    const std::string_view triple = source_.substr(at_, 3);
    const bool is_long = triple.size() == 3 && triple[1] == quote && triple[2] == quote;
    at_ += is_long ? 3 : 1;
    while (at_ < source_.size()) {
      if (source_[at_] == '\\') {
        at_ += 2;
        continue;
      }
      if (is_long ? source_.substr(at_, 3) == triple : source_[at_] == quote) {
        at_ += is_long ? 3 : 1;
        Value();
        return {};
      }
      if (!is_long && source_[at_] == '\n') break;
      ++at_;
    }
    at_ = source_.size();
    return "the string that starts " + At(source_, start) + " has no closing " +
           std::string(1, quote);
  }

  base::Hint Word() {
    const std::size_t start = at_;
    while (at_ < source_.size() && base::IsWordCharacter(source_[at_])) ++at_;
    const std::string_view word = source_.substr(start, at_ - start);
    // A prefix of a text: r'\d', b'abc'.
    if (word.size() <= 2 && at_ < source_.size() && (source_[at_] == '\'' || source_[at_] == '"') &&
        word.find_first_not_of("rRbB") == std::string_view::npos) {
      return {};
    }
    if (word == "in") {
      Operator(word);
      return {};
    }
    const bool is_member = last_operator_ == ".";
    if (had_value_ && !is_member) {
      for (const Habit& habit : kWords) {
        if (word == habit.written) return habit.ToHint();
      }
      if (word == "contains" || word == "startsWith" || word == "endsWith" || word == "matches") {
        return "`" + std::string(word) + "` is a string method: `a." + std::string(word) + "(b)`";
      }
      return "an operator is missing before `" + std::string(word) + "`";
    }
    const std::size_t next = source_.find_first_not_of(" \t\r\n", at_);
    const bool before_value =
        next != std::string_view::npos && next != at_ &&
        (base::IsWordCharacter(source_[next]) || source_[next] == '\'' || source_[next] == '"');
    if (!is_member && before_value && word == "not")
      return "`not x` is written " + base::Edit("!x");
    if (!is_member && word == "if") return "write " + base::Edit("condition ? a : b");
    if (!is_member && before_value && (word == "let" || word == "var" || word == "const")) {
      return "an expression cannot assign variables: declare it in `spec.variables`";
    }
    Value();
    return {};
  }

  base::Hint Number() {
    const std::size_t start = at_;
    while (at_ < source_.size() && (base::IsWordCharacter(source_[at_]) || source_[at_] == '.'))
      ++at_;
    const std::string_view number = source_.substr(start, at_ - start);
    const std::size_t letter = number.find_first_not_of("0123456789.");
    const std::string_view unit =
        letter == std::string_view::npos ? std::string_view() : number.substr(letter);
    for (const std::string_view known : {"Ki", "Mi", "Gi", "Ti", "k", "K", "M", "G", "T", "m"}) {
      if (unit == known) return "write " + base::Edit("quantity('" + std::string(number) + "')");
    }
    for (const std::string_view known : {"s", "ms", "h"}) {
      if (unit == known) return "write " + base::Edit("duration('" + std::string(number) + "')");
    }
    Value();
    return {};
  }

  base::Hint Sign(char c) {
    for (const std::string_view known : kKnown) {
      if (!rest().starts_with(known) || rest().substr(2).starts_with('=')) continue;
      at_ += 2;
      Operator(known);
      return {};
    }
    for (const Habit& habit : kOperators) {
      if (rest().starts_with(habit.written)) return habit.ToHint();
    }
    const char next = at_ + 1 < source_.size() ? source_[at_ + 1] : '\0';
    if (c == '=') return "`=` is not an operator: write `==` to compare";
    if (c == '|') return "write `||` for or";
    if (c == '&') return "write `&&` for and";
    if (c == '?' && next == '.' && had_value_ && at_ + 2 < source_.size() &&
        IsWordStart(source_[at_ + 2])) {
      return "an optional field is written `a.?b`";
    }
    if (c == '(' || c == '[' || c == '{') {
      open_.push_back(at_);
    } else if (c == ')' || c == ']' || c == '}') {
      if (open_.empty())
        return "`" + std::string(1, c) + "` " + At(source_, at_) + " has no opening bracket";
      const char wanted = source_[open_.back()] == '('   ? ')'
                          : source_[open_.back()] == '[' ? ']'
                                                         : '}';
      if (c != wanted) {
        return "`" + std::string(1, source_[open_.back()]) + "` " + At(source_, open_.back()) +
               " is not closed";
      }
      open_.pop_back();
      ++at_;
      Value();
      return {};
    }
    Operator(source_.substr(at_, 1));
    ++at_;
    return {};
  }

  void Value() {
    had_value_ = true;
    last_operator_ = {};
  }
  void Operator(std::string_view text) {
    had_value_ = false;
    last_operator_ = text;
  }

  std::string_view source_;
  std::size_t at_ = 0;
  std::vector<std::size_t> open_;   // brackets
  bool had_value_ = false;          // the last token ends a value
  std::string_view last_operator_;  // empty behind a value
};

}  // namespace

base::Hint HelpForSyntax(std::string_view source, std::string_view message) {
  if (message.starts_with("invalid argument to has() macro")) {
    return "`has` takes a field: `has(object.spec.replicas)`; for a key write " +
           base::Edit("'a' in map");
  }
  if (message.find("must be a simple name") != std::string_view::npos) {
    return "the first argument names the element: " + base::Edit("list.all(x, x.name != '')");
  }
  return Reader(source).Find();
}

}  // namespace portcullis::guide
