#include "pattern/scalar.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/strings.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "go/text.h"
#include "go/time.h"
#include "patch/merge_parts.h"
#include "pattern/operators.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

constexpr double kInt64End = 9223372036854775808.0;  // 2^63

// The length of the end of a range that `text` begins with: "-1.5Gi"; 0 if there is none.
std::size_t BoundSize(std::string_view text) {
  std::size_t at = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  const auto skip = [&](auto&& accept) {
    const std::size_t from = at;
    while (at < text.size() && accept(text[at])) ++at;
    return at > from;
  };
  if (!skip(base::IsDigit)) return 0;
  const std::size_t whole = at;
  if (at < text.size() && text[at] == '.') {
    ++at;
    if (!skip(base::IsDigit)) at = whole;
  }
  skip(base::IsLetter);
  return at;
}

// "LOW-HIGH" or "LOW!-HIGH".
bool ReadRange(std::string_view text, Term& term) {
  const std::size_t low = BoundSize(text);
  if (low == 0) return false;
  std::string_view rest = text.substr(low);
  const bool outside = rest.starts_with('!');
  if (outside) rest.remove_prefix(1);
  if (!rest.starts_with('-')) return false;
  rest.remove_prefix(1);
  if (rest.empty() || BoundSize(rest) != rest.size()) return false;
  term.relation = outside ? Relation::kOutside : Relation::kInside;
  term.low = Measures::Of(text.substr(0, low));
  term.high = Measures::Of(rest);
  return true;
}

bool Holds(Relation relation, int order) {
  switch (relation) {
    case Relation::kEqual:
      return order == 0;
    case Relation::kNotEqual:
      return order != 0;
    case Relation::kMore:
      return order > 0;
    case Relation::kMoreOrEqual:
      return order >= 0;
    case Relation::kLess:
      return order < 0;
    case Relation::kLessOrEqual:
      return order <= 0;
    default:
      return false;
  }
}

// The first measure that both sides have decides. False, with nothing decided, if there is none.
bool Measure(Relation relation, const Measures& found, const Measures& wanted, bool& holds) {
  int order = 0;
  if (found.is_duration && wanted.is_duration) {
    order = found.duration < wanted.duration ? -1 : (found.duration > wanted.duration ? 1 : 0);
  } else if (found.is_quantity && wanted.is_quantity) {
    order = found.quantity.Compare(wanted.quantity);
  } else {
    return false;
  }
  holds = Holds(relation, order);
  return true;
}

// The terms of a text, one after the other.
class TermReader {
 public:
  explicit TermReader(std::string_view text) : rest_(text) {}

  bool Next(Term& term) {
    if (done_ || !base::CountWork(0)) return false;
    const std::size_t end = rest_.find_first_of("|&");
    if (!base::CountWork(std::min(end, rest_.size()))) return false;
    term = Term::Of(base::Trim(rest_.substr(0, end), " "));
    done_ = end == std::string_view::npos;
    term.closes = done_ || rest_[end] == '|';
    if (!done_) rest_.remove_prefix(end + 1);
    return true;
  }

 private:
  std::string_view rest_;
  bool done_ = false;
};

bool SameInteger(const Value& found, std::int64_t wanted) {
  std::int64_t read = 0;
  if (found.is_string()) {
    return go::ParseInt(found.as_string(), read) == go::NumberStatus::kOk && read == wanted;
  }
  return found.is_int() && found.as_int() == wanted;
}

bool SameDouble(const Value& found, const Value& wanted) {
  if (found.is_string()) {
    double read = 0;
    return go::ParseFloat(found.as_string(), read) == go::NumberStatus::kOk &&
           read == wanted.as_double();
  }
  return found.is_number() && doc::CompareNumbers(found, wanted) == 0;
}

bool IsZero(const Value& found) {
  switch (found.tag()) {
    case doc::Tag::kNull:
      return true;
    case doc::Tag::kBool:
      return !found.as_bool();
    case doc::Tag::kInt:
      return found.as_int() == 0;
    case doc::Tag::kString:
      return found.size() == 0;
    default:
      return false;
  }
}

// `next` gives the terms of the pattern `wanted`.
template <typename Next>
bool FitsText(std::string_view wanted, const Value& found, Next&& next) {
  if (found.is_string() && found.as_string() == wanted) return true;
  if (found.is_list() || found.is_map()) return false;
  Subject subject(found);
  bool holds = true;  // all terms since the last `|`
  for (const Term* term = next(); term != nullptr; term = next()) {
    if (!base::CountWork(1)) return false;
    holds = holds && term->Fits(subject);
    if (!term->closes) continue;
    if (holds) return true;
    holds = true;
  }
  return false;
}

template <typename Next>
bool FitsScalar(const Value& wanted, const Value& found, Next&& next) {
  switch (wanted.tag()) {
    case doc::Tag::kNull:
      return IsZero(WholeNumber(found));
    case doc::Tag::kBool:
      return found.is_bool() && found.as_bool() == wanted.as_bool();
    case doc::Tag::kInt:
      return SameInteger(WholeNumber(found), wanted.as_int());
    case doc::Tag::kDouble:
      return SameDouble(found, wanted);
    case doc::Tag::kString:
      return FitsText(wanted.as_string(), found, next);
    default:
      return false;
  }
}

}  // namespace

Measures Measures::Of(std::string_view text) {
  Measures out;
  // Every duration and quantity begins with a sign, a point or a digit, and has a digit.
  const std::size_t first = text.substr(0, 3).find_first_not_of("+-.");
  if (first == std::string_view::npos || !base::IsDigit(text[first])) return out;
  base::CountWork(text.size());
  out.is_duration = go::ParseGoDuration(text, out.duration);
  out.is_quantity = schema::Quantity::Parse(text, out.quantity);
  return out;
}

Value WholeNumber(const Value& value) {
  if (value.tag() != doc::Tag::kDouble) return value;
  const double number = value.as_double();
  if (!(number >= -kInt64End && number < kInt64End) || std::trunc(number) != number) return value;
  return Value::Int(static_cast<std::int64_t>(number));
}

std::string PrintValue(const Value& value) {
  constexpr std::size_t kMaxShown = 500;  // levels; printing recurses
  if (patch::DepthOf(value, kMaxShown) > kMaxShown) return "(nested too deeply to be shown)";
  return patch::GoPlainText(WholeNumber(value), "<nil>");
}

Subject::Subject(const Value& value) : value_(value) {
  has_text_ = true;
  if (value_.is_string()) {
    text_ = value_.as_string();
  } else if (value_.is_bool()) {
    text_ = value_.as_bool() ? "true" : "false";
  } else if (value_.is_int()) {
    text_ = {buffer_, std::to_chars(buffer_, buffer_ + sizeof buffer_, value_.as_int()).ptr};
  } else if (value_.tag() == doc::Tag::kDouble) {
    // Shortest digits with an exponent, as Kyverno shows them to wildcards: 1.5E+00. So does 1.0.
    char* end = std::to_chars(buffer_, buffer_ + sizeof buffer_, value_.as_double(),
                              std::chars_format::scientific)
                    .ptr;
    text_ = {buffer_, end};
    for (char* c = buffer_; c != end; ++c) {
      if (*c == 'e') *c = 'E';
    }
  } else {
    has_text_ = false;
  }
}

const Measures& Subject::measures() {
  if (measured_) return measures_;
  measured_ = true;
  switch (value_.tag()) {
    case doc::Tag::kString:
      measures_ = Measures::Of(text_);
      break;
    case doc::Tag::kInt:
      measures_.is_quantity = true;
      measures_.quantity =
          schema::Quantity::FromInt(value_.as_int(), schema::Quantity::Format::kDecimalSI);
      measures_.is_duration = value_.as_int() == 0;
      break;
    case doc::Tag::kDouble:
      measures_.is_quantity = schema::Quantity::Parse(text_, measures_.quantity);
      break;
    case doc::Tag::kNull:
      measures_.is_quantity = measures_.is_duration = true;
      break;
    default:
      break;
  }
  return measures_;
}

Term Term::Of(std::string_view text) {
  Term term;
  if (text.size() >= 2) {
    constexpr struct {
      std::string_view prefix;
      Relation relation;
    } kOperators[] = {{">=", Relation::kMoreOrEqual},
                      {"<=", Relation::kLessOrEqual},
                      {">", Relation::kMore},
                      {"<", Relation::kLess},
                      {"!", Relation::kNotEqual}};
    for (const auto& known : kOperators) {
      if (!text.starts_with(known.prefix)) continue;
      term.relation = known.relation;
      text.remove_prefix(known.prefix.size());
      break;
    }
    if (term.relation == Relation::kEqual && ReadRange(text, term)) return term;
  }
  // Behind the operator, line breaks and tabs count as blanks too.
  term.text = go::TrimSpace(text);
  term.low = Measures::Of(term.text);
  return term;
}

bool Term::Fits(Subject& subject) const {
  bool holds = false;
  bool above = false;
  switch (relation) {
    case Relation::kInside:
      return Measure(Relation::kMoreOrEqual, subject.measures(), low, holds) && holds &&
             Measure(Relation::kLessOrEqual, subject.measures(), high, holds) && holds;
    case Relation::kOutside:
      return (Measure(Relation::kLess, subject.measures(), low, holds) && holds) ||
             (Measure(Relation::kMore, subject.measures(), high, above) && above);
    default:
      break;
  }
  if ((low.is_duration || low.is_quantity) && Measure(relation, subject.measures(), low, holds)) {
    return holds;
  }
  if (!subject.has_text()) return false;
  if (relation == Relation::kEqual) return MatchWildcard(text, subject.text());
  return relation == Relation::kNotEqual && !MatchWildcard(text, subject.text());
}

ScalarPattern ScalarPattern::Compile(const Value& value, base::Arena& arena) {
  ScalarPattern out{value, {}};
  if (!value.is_string()) return out;
  std::size_t count = 0;
  Term term;
  for (TermReader reader(value.as_string()); reader.Next(term);) ++count;
  // A term takes far more memory than its text. Without terms, Fits reads the text each time.
  constexpr std::size_t kRoomForTerms = std::size_t{4} << 20;
  if (arena.bytes_used() + count * sizeof(Term) > kRoomForTerms) return out;
  Term* terms = arena.AllocateArray<Term>(count);
  TermReader reader(value.as_string());
  std::size_t read = 0;  // fewer than `count` if the evaluation is interrupted
  while (read < count && reader.Next(term)) new (terms + read++) Term(term);
  out.terms = {terms, read};
  return out;
}

bool ScalarPattern::Fits(const Value& found) const {
  if (!base::CountWork(1 + (found.is_string() ? found.size() / base::kBytesPerUnit : 0)))
    return false;
  if (terms.empty()) return MatchScalar(value, found);
  std::size_t at = 0;
  return FitsScalar(value, found, [&] { return at < terms.size() ? &terms[at++] : nullptr; });
}

bool MatchScalar(const Value& pattern, const Value& value) {
  TermReader reader(pattern.is_string() ? pattern.as_string() : std::string_view());
  Term term;
  return FitsScalar(pattern, value,
                    [&]() -> const Term* { return reader.Next(term) ? &term : nullptr; });
}

}  // namespace portcullis::pattern
