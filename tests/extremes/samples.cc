#include "samples.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <limits>
#include <random>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "json/json.h"

namespace portcullis::extremes {
namespace {

using doc::Value;

// The first three are common.
constexpr std::string_view kSmallStrings[] = {
    "", "a", "-*", " ", "é😀", std::string_view("\0", 1),
    // Numbers and quantities.
    "0", "-1", "9223372036854775807", "-9223372036854775808", "1e999999999", "1e-999999999",
    "0.0000000000000000000001", "NaN", "8Ei",
    // Patterns, replacements and formats.
    "$", "(a*)*", "(b)?", "\\", "\\1", "$1", "*", "[a-z]{1000}", "%", "%s", "%x", "%.999999999f",
    "%.999999999e",
    // Addresses, versions and names.
    "255.255.255.255", "::", "0.0.0.0/0", "::/128", "https://[::1]:99999/%20?a=b", "/", "..",
    "1.2.3", ">9223372036854775807.x", "18446744073709551615.0.0", "nginx:1", "apps/v1",
    "system:serviceaccount:a:b",
    // Times.
    "-2562047h", "1ns", "0001-01-01T00:00:00Z", "9999-12-31T23:59:59.999999999-23:59", "+23:59",
    "UTC",
    // Documents.
    "{", "[]", "null", "a: &a [*a]", "YQ==", "e30.e30.",
    "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----"};

// Each is repeated to make a large string.
constexpr std::string_view kUnits[] = {"9",   "é",  " ",       "[",       "(",     "\\",
                                       "a/",  "a*", "a.",      "- ",      "%s",    "1s",
                                       "1, ", "a&", "{\"a\":", "1.x || ", "a: 1\n"};

std::string Repeated(std::string_view unit, std::size_t bytes) {
  std::string text;
  while (text.size() < bytes) text += unit;
  return text;
}

Sample Small(const Value& value, bool is_common = false) {
  return {json::ToString(value), value, false, is_common};
}

Sample Large(std::string_view description, const Value& value, bool is_common = false) {
  return {absl::StrCat("<", std::string(description), ">"), value, true, is_common};
}

Value Text(std::string_view text) { return doc::MakeString(SampleArena(), text); }
Value List(const std::vector<Value>& items) { return doc::MakeList(SampleArena(), items); }
Value Map(const std::vector<doc::MapEntry>& entries) {
  return doc::MakeMap(SampleArena(), entries);
}

// As many items as fit into a large value.
std::size_t LargeCount() { return LargeBytes() / sizeof(Value); }

// As deep as a request may nest its values.
Value Nested(const std::function<Value(const Value&)>& wrap) {
  constexpr int kDepth = 9990;
  Value value;
  for (int i = 0; i < kDepth; ++i) value = wrap(value);
  return value;
}

template <typename Predicate>
Arguments Those(const Samples& samples, Predicate predicate) {
  Arguments found;
  for (const Sample& sample : samples) {
    if (predicate(sample)) found.push_back(&sample);
  }
  return found;
}

// Draws the arguments that a combination leaves open.
class Filler {
 public:
  explicit Filler(const std::vector<Samples>& parameters) {
    for (const Samples& samples : parameters) {
      const auto is_ordinary = [](const Sample& one) { return one.is_common && !one.is_large; };
      choices_.push_back(Those(samples, is_ordinary));
    }
  }

  Arguments Draw() {
    Arguments arguments;
    for (const Arguments& choice : choices_)
      arguments.push_back(choice.at(random_() % choice.size()));
    return arguments;
  }

 private:
  std::vector<Arguments> choices_;
  std::mt19937 random_;  // NOLINT(cert-msc32-c,cert-msc51-cpp): every run makes the same calls
};

bool Meet(const Sample& a, const Sample& b) {
  return (!a.is_large && !b.is_large) || (a.is_common && b.is_common);
}

// Puts each sample that `is_wanted` accepts into each position.
template <typename Predicate>
void ForEachSample(const std::vector<Samples>& parameters, Predicate is_wanted,
                   const std::function<void(const Arguments&)>& visit) {
  Filler filler(parameters);
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    for (const Sample* sample : Those(parameters[i], is_wanted)) {
      Arguments arguments = filler.Draw();
      arguments[i] = sample;
      visit(arguments);
    }
  }
}

}  // namespace

std::size_t LargeBytes() {
  const char* given = std::getenv("PORTCULLIS_EXTREME_BYTES");
  return given != nullptr ? std::stoul(given) : std::size_t{128} << 10;
}

base::Arena& SampleArena() {
  static base::Arena arena;
  return arena;
}

const Samples& Strings() {
  static const Samples samples = [] {
    Samples all;
    for (const std::string_view text : kSmallStrings)
      all.push_back(Small(Text(text), all.size() < 3));
    all.push_back({"<invalid UTF-8>", Text("\xff\xf0\x9f")});
    // Searching one of these three for another fails only at the last character.
    const std::size_t bytes = LargeBytes();
    all.push_back(Large("aaa...", Text(Repeated("a", bytes)), true));
    all.push_back(Large("bbb...", Text(Repeated("b", bytes)), true));
    all.push_back(Large("aaa...b", Text(Repeated("a", bytes / 2) + "b"), true));
    for (const std::string_view unit : kUnits) {
      all.push_back(Large(Repeated(unit, 8) + "...", Text(Repeated(unit, bytes))));
    }
    return all;
  }();
  return samples;
}

const Samples& Integers() {
  static const Samples samples = [] {
    using Limits = std::numeric_limits<std::int64_t>;
    Samples all;
    for (const std::int64_t number :
         std::initializer_list<std::int64_t>{-1, 1, 0, 2, 64, -400, 1'000'000, (1LL << 31) - 1,
                                             1LL << 32, Limits::max(), Limits::min()}) {
      all.push_back(Small(Value::Int(number), all.size() < 2));
    }
    return all;
  }();
  return samples;
}

const Samples& Doubles() {
  static const Samples samples = [] {
    using Limits = std::numeric_limits<double>;
    Samples all;
    for (const char* text :
         {"-1.5", "0.0", "-0.0", "5e-324", "9223372036854775808.0", "1.7e308", "-1.7e308"}) {
      all.push_back({text, Value::Double(std::strtod(text, nullptr)), false, all.empty()});
    }
    all.push_back({"<NaN>", Value::Double(Limits::quiet_NaN())});
    all.push_back({"<infinity>", Value::Double(Limits::infinity())});
    return all;
  }();
  return samples;
}

Samples ListsOf(const Samples& items) {
  Samples all = {Small(List({}), true)};
  for (const Sample& item : items) {
    const std::string text = "[" + item.text + ", " + item.text + "]";
    if (!item.is_large) {
      all.push_back({item.has_literal() ? text : "<" + text + ">", List({item.value, item.value}),
                     false, &item == &items.front()});
    } else if (item.is_common) {
      all.push_back(Large(text, List({item.value, item.value})));
    }
    if (item.is_common && !item.is_large) {
      all.push_back(
          Large("[" + item.text + ", ...]", List(std::vector(LargeCount(), item.value)), true));
    }
  }
  return all;
}

const Samples& Maps() {
  static const Samples samples = [] {
    Samples all = {Small(Map({}), true), Small(Map({{Text("a"), Text("a")}}), true),
                   Small(Map({{Text(""), Text("")}})), Small(Map({{Text("a"), Value::Null()}}))};
    std::vector<doc::MapEntry> entries;
    while (entries.size() < LargeCount())
      entries.push_back({Text(std::to_string(entries.size())), Text("a")});
    all.push_back(Large("a map of many keys", Map(entries), true));
    all.push_back(
        Large("nested maps", Nested([](const Value& inner) { return Map({{Text("a"), inner}}); })));
    return all;
  }();
  return samples;
}

const Samples& WrongTypes() {
  static const Samples samples = {Small(Value::Null()),
                                  Small(Value::Bool(true)),
                                  Small(Value::Int(1)),
                                  Small(Value::Double(0.5)),
                                  Small(Text("a")),
                                  Small(List({Text("a"), Value::Int(1), Value::Null()})),
                                  Small(Map({{Text("a"), Value::Int(1)}}))};
  return samples;
}

const Samples& AnyLists() {
  static const Samples samples = [] {
    Samples all = ListsOf(Joined({Strings(), Integers(), Doubles(), Maps(), WrongTypes()}));
    std::vector<Value> numbers;
    std::vector<Value> maps;
    while (numbers.size() < LargeCount()) {
      numbers.push_back(Value::Int(static_cast<std::int64_t>(numbers.size())));
      maps.push_back(Map({{Text("a"), numbers.back()}}));
    }
    all.push_back(Large("a list of different numbers", List(numbers), true));
    all.push_back(Large("a list of different maps", List(maps), true));
    all.push_back(Large("nested lists", Nested([](const Value& inner) { return List({inner}); })));
    return all;
  }();
  return samples;
}

const Samples& Anything() {
  static const Samples samples = [] {
    Samples lists = AnyLists();
    std::erase_if(lists, [](const Sample& list) { return !list.is_large && !list.is_common; });
    return Joined({Strings(), Integers(), Doubles(), Maps(), lists, WrongTypes()});
  }();
  return samples;
}

Samples Joined(std::initializer_list<Samples> parts) {
  Samples all;
  for (const Samples& part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

void ForEachPair(const std::vector<Samples>& parameters,
                 const std::function<void(const Arguments&)>& visit) {
  if (parameters.empty()) visit({});
  ForEachSample(parameters, [](const Sample&) { return true; }, visit);
  Filler filler(parameters);
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    for (std::size_t j = i + 1; j < parameters.size(); ++j) {
      for (const Sample& first : parameters[i]) {
        for (const Sample& second : parameters[j]) {
          if (!Meet(first, second)) continue;
          Arguments arguments = filler.Draw();
          arguments[i] = &first;
          arguments[j] = &second;
          visit(arguments);
        }
      }
    }
  }
}

void ForEachLiteral(const std::vector<Samples>& parameters,
                    const std::function<void(const Arguments&)>& visit) {
  ForEachSample(parameters, std::mem_fn(&Sample::has_literal), visit);
}

std::vector<std::string> TextsOf(const Arguments& arguments) {
  std::vector<std::string> texts;
  std::ranges::transform(arguments, std::back_inserter(texts), &Sample::text);
  return texts;
}

}  // namespace portcullis::extremes
