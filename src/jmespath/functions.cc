#include "jmespath/functions.h"

#include <algorithm>
#include <array>

#include "base/count_text.h"

namespace portcullis::jmespath {
namespace {

constexpr std::array<std::string_view, 8> kTypeNames = {
    "number", "string", "array", "object", "array[number]", "array[string]", "expref", "any"};

Type TypeOf(std::string_view name) {
  const auto* at = std::find(kTypeNames.begin(), kTypeNames.end(), name);
  PC_CHECK(at != kTypeNames.end());
  return static_cast<Type>(at - kTypeNames.begin());
}

// Cuts the front of `text` off at `separator`.
std::string_view CutFront(std::string_view& text, std::string_view separator) {
  const std::size_t at = text.find(separator);
  const std::string_view front = text.substr(0, at);
  text = at == std::string_view::npos ? std::string_view() : text.substr(at + separator.size());
  return front;
}

Function Declare(const FunctionRow& row) {
  Function function;
  function.row = &row;
  std::string_view rest = row.parameters;
  function.any_arity = rest == kAnyArity;
  if (function.any_arity) return function;
  if (rest.ends_with("...")) {
    function.variadic = true;
    rest.remove_suffix(3);
  }
  while (!rest.empty()) {
    std::string_view types = CutFront(rest, ", ");
    std::vector<Type>& parameter = function.parameters.emplace_back();
    while (!types.empty()) parameter.push_back(TypeOf(CutFront(types, "|")));
  }
  return function;
}

std::vector<Function> DeclareAll(std::initializer_list<std::span<const FunctionRow>> tables) {
  std::vector<Function> functions;
  for (const std::span<const FunctionRow> table : tables) {
    for (const FunctionRow& row : table) functions.push_back(Declare(row));
  }
  std::sort(functions.begin(), functions.end(),
            [](const Function& a, const Function& b) { return a.row->name < b.row->name; });
  return functions;
}

const Function* FindIn(std::span<const Function> all, std::string_view name) {
  const auto at =
      std::lower_bound(all.begin(), all.end(), name,
                       [](const Function& f, std::string_view n) { return f.row->name < n; });
  return at != all.end() && at->row->name == name ? &*at : nullptr;
}

}  // namespace

std::string_view TypeName(Type type) { return kTypeNames[static_cast<std::size_t>(type)]; }

std::span<const Function> AllFunctions() {
  static const std::vector<Function> functions =
      DeclareAll({BuiltinFunctions(), TextFunctions(), DataFunctions(), TimeFunctions(),
                  ArithmeticFunctions()});
  return functions;
}

std::string Function::WrongCountText(std::size_t count) const {
  return std::string(row->name) + (variadic ? "() takes at least " : "() takes ") +
         base::CountText(parameters.size(), "argument", "arguments") + ", but is called with " +
         std::to_string(count);
}

const Function* FindFunction(std::string_view name) { return FindIn(AllFunctions(), name); }

const Function* FindAssertionFunction(std::string_view name) {
  static const std::vector<Function> functions = DeclareAll({AssertionFunctions()});
  return FindIn(functions, name);
}

}  // namespace portcullis::jmespath
