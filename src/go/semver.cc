#include "go/semver.h"

#include <algorithm>
#include <vector>

#include "base/text.h"
#include "go/text.h"

namespace portcullis::go {
namespace {

bool AllDigits(std::string_view text) {
  return std::all_of(text.begin(), text.end(), base::IsDigit);
}

bool IsIdentifierChar(char c) {
  return base::IsDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
}

bool IsIdentifier(std::string_view text) {
  return std::all_of(text.begin(), text.end(), IsIdentifierChar);
}

base::Error Invalid(std::string message) {
  return base::Error(base::ErrorCode::kInvalid, std::move(message));
}

// Calls fn for each dot-separated part until it returns false.
template <typename Fn>
void ForEachPart(std::string_view text, Fn fn) {
  while (true) {
    const std::size_t dot = text.find('.');
    if (!fn(text.substr(0, dot)) || dot == std::string_view::npos) return;
    text.remove_prefix(dot + 1);
  }
}

base::Result<void> ParseCore(std::string_view text, std::string_view lower, std::string_view upper,
                             std::uint64_t& out) {
  if (!AllDigits(text)) {
    return Invalid("Invalid character(s) found in " + std::string(lower) + " number " +
                   GoQuote(text));
  }
  if (text.size() > 1 && text[0] == '0') {
    return Invalid(std::string(upper) + " number must not contain leading zeroes " + GoQuote(text));
  }
  const NumberStatus status = ParseUint(text, out);
  if (status != NumberStatus::kOk) return Invalid(NumberErrorText("ParseUint", text, status));
  return {};
}

base::Result<void> CheckPrerelease(std::string_view text) {
  std::string fault;
  ForEachPart(text, [&](std::string_view part) {
    std::uint64_t number = 0;
    if (part.empty()) {
      fault = "Prerelease is empty";
    } else if (AllDigits(part)) {
      const NumberStatus status = ParseUint(part, number);
      if (part.size() > 1 && part[0] == '0') {
        fault = "Numeric PreRelease version must not contain leading zeroes " + GoQuote(part);
      } else if (status != NumberStatus::kOk) {
        fault = NumberErrorText("ParseUint", part, status);
      }
    } else if (!IsIdentifier(part)) {
      fault = "Invalid character(s) found in prerelease " + GoQuote(part);
    }
    return fault.empty();
  });
  if (!fault.empty()) return Invalid(std::move(fault));
  return {};
}

base::Result<void> CheckBuild(std::string_view text) {
  std::string fault;
  ForEachPart(text, [&](std::string_view part) {
    if (part.empty()) {
      fault = "Build meta data is empty";
    } else if (!IsIdentifier(part)) {
      fault = "Invalid character(s) found in build meta data " + GoQuote(part);
    }
    return fault.empty();
  });
  if (!fault.empty()) return Invalid(std::move(fault));
  return {};
}

template <typename T>
int Order(const T& a, const T& b) {
  return a < b ? -1 : (b < a ? 1 : 0);
}

int CompareIdentifier(std::string_view a, std::string_view b) {
  const bool a_number = AllDigits(a);
  const bool b_number = AllDigits(b);
  if (a_number && b_number) {
    // No leading zeros: the longer one is the larger.
    return a.size() != b.size() ? Order(a.size(), b.size()) : Order(a, b);
  }
  if (a_number != b_number) return a_number ? -1 : 1;
  return Order(a, b);
}

int ComparePrerelease(std::string_view a, std::string_view b) {
  if (a.empty() || b.empty()) return a.empty() == b.empty() ? 0 : (a.empty() ? 1 : -1);
  while (true) {
    const std::size_t a_dot = a.find('.');
    const std::size_t b_dot = b.find('.');
    const int order = CompareIdentifier(a.substr(0, a_dot), b.substr(0, b_dot));
    if (order != 0) return order;
    const bool a_ends = a_dot == std::string_view::npos;
    const bool b_ends = b_dot == std::string_view::npos;
    if (a_ends || b_ends) return a_ends == b_ends ? 0 : (a_ends ? -1 : 1);
    a.remove_prefix(a_dot + 1);
    b.remove_prefix(b_dot + 1);
  }
}

// At most three dot-separated parts; the last one keeps further dots.
std::vector<std::string_view> SplitCore(std::string_view text) {
  std::vector<std::string_view> parts;
  while (parts.size() < 2) {
    const std::size_t dot = text.find('.');
    if (dot == std::string_view::npos) break;
    parts.push_back(text.substr(0, dot));
    text.remove_prefix(dot + 1);
  }
  parts.push_back(text);
  return parts;
}

}  // namespace

int Semver::Compare(const Semver& other) const {
  if (const int order = Order(major, other.major); order != 0) return order;
  if (const int order = Order(minor, other.minor); order != 0) return order;
  if (const int order = Order(patch, other.patch); order != 0) return order;
  return ComparePrerelease(prerelease, other.prerelease);
}

std::string Semver::ToString() const {
  std::string out =
      std::to_string(major) + "." + std::to_string(minor) + "." + std::to_string(patch);
  if (!prerelease.empty()) {
    out += '-';
    out += prerelease;
  }
  if (!build.empty()) {
    out += '+';
    out += build;
  }
  return out;
}

base::Result<Semver> ParseSemver(std::string_view text) {
  if (text.empty()) return Invalid("Version string empty");
  const std::vector<std::string_view> parts = SplitCore(text);
  if (parts.size() != 3) return Invalid("No Major.Minor.Patch elements found");
  Semver out;
  PC_TRY(ParseCore(parts[0], "major", "Major", out.major));
  PC_TRY(ParseCore(parts[1], "minor", "Minor", out.minor));
  std::string_view rest = parts[2];
  bool has_build = false;
  bool has_prerelease = false;
  if (const std::size_t plus = rest.find('+'); plus != std::string_view::npos) {
    out.build = rest.substr(plus + 1);
    rest = rest.substr(0, plus);
    has_build = true;
  }
  if (const std::size_t dash = rest.find('-'); dash != std::string_view::npos) {
    out.prerelease = rest.substr(dash + 1);
    rest = rest.substr(0, dash);
    has_prerelease = true;
  }
  PC_TRY(ParseCore(rest, "patch", "Patch", out.patch));
  if (has_prerelease) PC_TRY(CheckPrerelease(out.prerelease));
  if (has_build) PC_TRY(CheckBuild(out.build));
  return out;
}

base::Result<std::string> NormalizeSemver(std::string_view text) {
  if (!text.empty() && text[0] == 'v') text.remove_prefix(1);
  const std::vector<std::string_view> parts = SplitCore(text);
  std::string out;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    std::string_view part = parts[i];
    if (i > 0) out += '.';
    if (part.size() > 1) {
      part.remove_prefix(std::min(part.find_first_not_of('0'), part.size()));
      if (part.empty() || !base::IsDigit(part[0])) out += '0';
    }
    out += part;
  }
  if (parts.size() < 3) {
    if (parts.back().find_first_of("+-") != std::string_view::npos) {
      return Invalid("short version cannot contain PreRelease/Build meta data");
    }
    for (std::size_t i = parts.size(); i < 3; ++i) out += ".0";
  }
  return out;
}

namespace {

// One comparison: the operator and the version, as written or made of a wildcard.
struct Comparison {
  std::string operation;
  std::string version;

  std::string text() const { return operation + version; }
};

// Words between blanks, of which those behind an operator belong to it: "> 1.0.0".
std::vector<std::string> RangeWords(std::string_view range) {
  std::vector<std::string> words;
  std::string word;
  char last = 0;
  const auto finish = [&] {
    // The library drops words of a single character.
    if (word.size() > 1) words.push_back(word);
    word.clear();
  };
  for (const char c : range) {
    if (c != ' ') {
      word += c;
      last = c;
    } else if (last != '<' && last != '>' && last != '=') {
      finish();
    }
  }
  finish();
  return words;
}

base::Result<Comparison> SplitComparison(const std::string& word) {
  const std::size_t digit = word.find_first_of("0123456789");
  if (digit == std::string::npos) {
    return Invalid("Could not get version from string: " + GoQuote(word));
  }
  return Comparison{word.substr(0, digit), word.substr(digit)};
}

// `1.2.3` with 1 added to the part number `at`.
std::string Incremented(const std::string& version, std::size_t at) {
  std::size_t begin = 0;
  for (; at > 0; --at) begin = version.find('.', begin) + 1;
  const std::size_t end = std::min(version.find('.', begin), version.size());
  std::int64_t number = 0;
  if (ParseInt(std::string_view(version).substr(begin, end - begin), number) != NumberStatus::kOk) {
    return {};
  }
  // As in Go, adding 1 to the largest int64 gives a negative number, which no version may have.
  number = static_cast<std::int64_t>(static_cast<std::uint64_t>(number) + 1);
  return version.substr(0, begin) + std::to_string(number) + version.substr(end);
}

// `>=1.2.x` and the like in words without a wildcard: `1.2.x` is `>=1.2.0` and `<1.3.0`.
base::Result<void> ExpandWildcard(const std::string& word, std::vector<std::string>& out) {
  PC_ASSIGN(const Comparison written, SplitComparison(word));
  std::string flat = written.version;
  const auto dots = static_cast<std::size_t>(std::count(flat.begin(), flat.end(), '.'));
  const bool ends_wild = flat.ends_with(".x");
  const auto replace = [&flat](std::string_view part, std::string_view by) {
    const std::size_t at = flat.find(part);
    if (at != std::string::npos) flat.replace(at, part.size(), by);
  };
  replace(".x.x", ".x");
  replace(".x", ".0");
  if (std::count(flat.begin(), flat.end(), '.') == 1) flat += ".0";
  // The first version behind all that the wildcard stands for.
  const std::string next = ends_wild && (dots == 1 || dots == 2) ? Incremented(flat, dots - 1) : "";
  const std::string& operation = written.operation;
  if (operation == ">") {
    out.push_back(">=" + next);
  } else if (operation == ">=" || operation == "<") {
    out.push_back(operation + flat);
  } else if (operation == "<=") {
    out.push_back("<" + next);
  } else if (operation.empty() || operation == "=" || operation == "==") {
    out.push_back(">=" + flat);
    out.push_back("<" + next);
  } else if (operation == "!" || operation == "!=") {
    out.push_back("<" + flat);
    out.push_back(">=" + next);
  } else {
    out.push_back(flat);
  }
  return {};
}

base::Result<bool> Satisfies(const Semver& version, const Comparison& comparison) {
  constexpr std::string_view kOperators[] = {"", "=", "==", "!", "!=", "<", "<=", ">", ">="};
  const std::string& operation = comparison.operation;
  const auto wrong = [&](const std::string& what) {
    return Invalid("Could not parse Range " + GoQuote(comparison.text()) + ": Could not parse " +
                   what);
  };
  if (std::find(std::begin(kOperators), std::end(kOperators), operation) == std::end(kOperators)) {
    return wrong("comparator " + GoQuote(operation) + " in " + GoQuote(comparison.text()));
  }
  const auto bound = ParseSemver(comparison.version);
  if (!bound.ok()) {
    return wrong("version " + GoQuote(comparison.version) + " in " + GoQuote(comparison.text()) +
                 ": " + bound.error().message);
  }
  const int order = version.Compare(*bound);
  if (operation == "<") return order < 0;
  if (operation == "<=") return order <= 0;
  if (operation == ">") return order > 0;
  if (operation == ">=") return order >= 0;
  return (order == 0) != operation.starts_with('!');
}

}  // namespace

base::Result<bool> SemverInRange(const Semver& version, std::string_view range) {
  const std::vector<std::string> words = RangeWords(range);
  if (!words.empty() && words.front() == "||") return Invalid("First element in range is '||'");
  if (words.empty() || words.back() == "||") return Invalid("Last element in range is '||'");
  std::vector<std::vector<std::string>> alternatives(1);
  for (const std::string& word : words) {
    if (word == "||") {
      alternatives.emplace_back();
    } else if (word.find('x') == std::string::npos) {
      alternatives.back().push_back(word);
    } else {
      PC_TRY(ExpandWildcard(word, alternatives.back()));
    }
  }
  bool inside = false;
  // All are looked at, for an error anywhere is one of the range.
  for (const std::vector<std::string>& all : alternatives) {
    bool holds = true;
    for (const std::string& word : all) {
      PC_ASSIGN(const Comparison comparison, SplitComparison(word));
      PC_ASSIGN(const bool satisfied, Satisfies(version, comparison));
      holds = holds && satisfied;
    }
    inside = inside || holds;
  }
  return inside;
}

}  // namespace portcullis::go
