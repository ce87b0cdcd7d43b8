#include "guide/signatures.h"

#include <algorithm>
#include <array>
#include <utility>

namespace portcullis::guide {
namespace {

using cel::Type;
using cel::TypeKind;

constexpr std::array kOperatorNames = {
    std::pair<std::string_view, std::string_view>{"_?_:_", "?:"},
    std::pair<std::string_view, std::string_view>{"_&&_", "&&"},
    std::pair<std::string_view, std::string_view>{"_||_", "||"},
    std::pair<std::string_view, std::string_view>{"!_", "!"},
    std::pair<std::string_view, std::string_view>{"_==_", "=="},
    std::pair<std::string_view, std::string_view>{"_!=_", "!="},
    std::pair<std::string_view, std::string_view>{"_<_", "<"},
    std::pair<std::string_view, std::string_view>{"_<=_", "<="},
    std::pair<std::string_view, std::string_view>{"_>_", ">"},
    std::pair<std::string_view, std::string_view>{"_>=_", ">="},
    std::pair<std::string_view, std::string_view>{"_+_", "+"},
    std::pair<std::string_view, std::string_view>{"_-_", "-"},
    std::pair<std::string_view, std::string_view>{"-_", "-"},
    std::pair<std::string_view, std::string_view>{"_*_", "*"},
    std::pair<std::string_view, std::string_view>{"_/_", "/"},
    std::pair<std::string_view, std::string_view>{"_%_", "%"},
    std::pair<std::string_view, std::string_view>{"@in", "in"},
    std::pair<std::string_view, std::string_view>{"_[_]", "[]"},
    std::pair<std::string_view, std::string_view>{"_?._", ".?"},
    std::pair<std::string_view, std::string_view>{"_[?_]", "[?]"},
};

const std::string_view* FindOperator(std::string_view function) {
  const auto found = std::ranges::find_if(kOperatorNames,
                                          [&](const auto& pair) { return pair.first == function; });
  return found == kOperatorNames.end() ? nullptr : &found->second;
}

// Does a receiver of type `given` fit? Parameters that take anything are no methods of a type.
bool Fits(const Type& wanted, const Type& given) {
  if (wanted.kind == TypeKind::kOpaque || wanted.kind == TypeKind::kStruct) {
    return wanted.name == given.name;
  }
  if (wanted.kind != cel::EffectiveKind(given)) return false;
  if (wanted.kind != TypeKind::kList || given.params.empty() || wanted.params.empty()) return true;
  const Type& item = *wanted.params[0];
  const Type& actual = *given.params[0];
  return item.kind == TypeKind::kParam || cel::IsDyn(item) || cel::IsDyn(actual) ||
         Fits(item, actual);
}

}  // namespace

std::string_view WrittenName(std::string_view function) {
  if (const std::string_view* name = FindOperator(function)) return *name;
  if (function == "math.@min") return "math.least";
  if (function == "math.@max") return "math.greatest";
  if (function == "__orValueCompat__") return "orValue";
  return function;
}

bool IsOperator(std::string_view function) { return FindOperator(function) != nullptr; }

bool IsOrdering(std::string_view function) {
  return function == "_<_" || function == "_<=_" || function == "_>_" || function == "_>=_";
}

std::string TypeText(const Type& type) {
  switch (type.kind) {
    case TypeKind::kParam:
      return std::string(type.name);
    case TypeKind::kNull:
      return "null";
    case TypeKind::kDyn:
    case TypeKind::kAny:
      return "dyn";
    case TypeKind::kList:
      if (type.params.empty() || cel::IsDyn(*type.params[0])) return "list";
      return "list(" + TypeText(*type.params[0]) + ")";
    case TypeKind::kMap:
      if (type.params.size() != 2 || cel::IsDyn(*type.params[1])) return "map";
      return "map(" + TypeText(*type.params[0]) + ", " + TypeText(*type.params[1]) + ")";
    case TypeKind::kOptional:
      return type.params.empty() ? "optional" : "optional(" + TypeText(*type.params[0]) + ")";
    case TypeKind::kType:
      return "type";
    default:
      break;
  }
  std::string name = cel::CheckerName(type);
  for (const std::string_view prefix : {"kubernetes.authorization.", "kubernetes.", "kyverno."}) {
    if (name.starts_with(prefix)) return name.substr(prefix.size());
  }
  return name;
}

std::string WithArticle(const std::string& type) {
  const bool vowel = !type.empty() && std::string_view("aeiou").find(type[0]) != std::string::npos;
  if (type == "null") return type;
  return (vowel ? "an " : "a ") + type;
}

std::string SignatureText(const cel::OverloadDecl& overload) {
  const std::string_view function = overload.spec->function;
  const std::string name(WrittenName(function));
  const auto type = [&](std::size_t i) { return TypeText(*overload.params[i]); };
  const std::string result = " -> " + TypeText(*overload.result);
  if (function == "_?_:_") return "bool ? T : T" + result;
  if (function == "_[_]") return type(0) + "[" + type(1) + "]" + result;
  if (function == "_[?_]") return type(0) + "[?" + type(1) + "]" + result;
  if (function == "_?._") return "x.?name" + result;
  if (IsOperator(function)) {
    return overload.params.size() == 1 ? name + type(0) + result
                                       : type(0) + " " + name + " " + type(1) + result;
  }
  std::string out;
  std::size_t first = 0;
  if (overload.member()) {
    out = type(0) + ".";
    first = 1;
  }
  out += name + "(";
  for (std::size_t i = first; i < overload.params.size(); ++i) {
    if (i != first) out += ", ";
    out += type(i);
  }
  return out + ")" + result;
}

std::vector<std::string> MethodsOf(const cel::Env& env, const Type& receiver) {
  std::vector<std::string> out;
  if (cel::IsDyn(receiver) || receiver.kind == TypeKind::kError) return out;
  for (const std::string& name : env.FunctionNames()) {
    if (IsOperator(name) || name.find('@') != std::string::npos || name.starts_with("__")) continue;
    const cel::FunctionDecl* function = env.FindFunction(name);
    if (function == nullptr) continue;
    if (std::ranges::any_of(function->overloads, [&](const cel::OverloadDecl& overload) {
          return overload.member() && Fits(*overload.params[0], receiver);
        })) {
      out.push_back(name);
    }
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace portcullis::guide
