#include "typed_expressions.h"

#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <utility>

#include "cel/check/environments.h"
#include "cel/eval/value_json.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "declarations.h"
#include "jmespath/functions.h"
#include "json/json.h"

namespace portcullis::extremes {
namespace {

using cel::TypeKind;
using Outcome = TypedRun::Outcome;
using TypeRef = const cel::Type*;

constexpr int kDeepest = 4;

// Texts that some function can parse, and some that are nearly that.
constexpr std::string_view kTexts[] = {"",
                                       "a",
                                       "-*",
                                       " a,b ",
                                       "é😀",
                                       "0",
                                       "-1",
                                       "1.5",
                                       "true",
                                       "9223372036854775807",
                                       "1.5Gi",
                                       "1e999",
                                       "(a*)(b)?",
                                       "^.*$",
                                       "\\1",
                                       "$1",
                                       "[a-z]{3}",
                                       "%s %d",
                                       "%.3f%x",
                                       "10.0.0.1",
                                       "::1",
                                       "10.0.0.0/8",
                                       "::/0",
                                       "https://u@example.com:80/a?b=c",
                                       "1.2.3-rc.1",
                                       ">1.x",
                                       "nginx:1",
                                       "apps/v1",
                                       "dns1123Label",
                                       "system:serviceaccount:a:b",
                                       "-1h2m",
                                       "2024-05-06T07:08:09Z",
                                       "2006-01-02",
                                       "UTC",
                                       "+23:59",
                                       R"({"a":[1,null]})",
                                       "a: [1]",
                                       "YQ==",
                                       "e30.e30."};
constexpr std::string_view kIntegers[] = {"0",
                                          "1",
                                          "-1",
                                          "2",
                                          "3",
                                          "64",
                                          "1000000",
                                          "2147483648",
                                          "9223372036854775807",
                                          "-9223372036854775808"};
constexpr std::string_view kDoubles[] = {"0.0", "-1.5", "5e-324", "9223372036854775808.0",
                                         "1.7e308"};
// What every variable that is no library's holds, and the document of JMESPath.
constexpr std::string_view kDocument = R"({"s": "abc", "e": "", "n": 2, "d": 2.5, "b": true,
    "z": null, "l": [1, 2], "t": ["b", ""], "m": {"a": 1}, "o": [{"a": "x"}, {"a": 1}, {}]})";
constexpr std::string_view kFields[] = {"s", "e", "n", "d", "b", "z", "l", "t", "m", "o"};

const doc::Value& Document() {
  static base::Arena arena;
  static const doc::Value document = json::Parse(kDocument, arena).value();
  return document;
}

class Choices {
 public:
  explicit Choices(std::span<const std::uint8_t> bytes) : bytes_(bytes) {}

  std::size_t Below(std::size_t count) {
    const std::size_t low = Next();
    return (count > 256 ? Next() * 256 + low : low) % count;
  }
  bool OneIn(std::size_t count) { return Below(count) == count - 1; }
  template <typename Items>
  auto Of(const Items& items) {
    return items[Below(std::size(items))];
  }

  // A JSON string, which both languages read. Some are spelled out by the choices themselves.
  std::string Quoted() {
    std::string text(Of(kTexts));
    if (OneIn(4)) text.resize(Below(text.size() + 1));
    for (std::size_t more = OneIn(4) ? Below(24) : 0; more != 0; --more)
      text += static_cast<char>(' ' + Below('`' - ' ' + 27));
    std::erase(text, '`');
    return json::ToString(doc::Value::String(text));
  }

 private:
  std::size_t Next() { return used_ < bytes_.size() ? bytes_[used_++] : 0; }

  std::span<const std::uint8_t> bytes_;
  std::size_t used_ = 0;
};

// Lets an evaluation do about a tenth of a second of work.
class Budget final : public base::WorkMeter {
 public:
  Budget() {
    constexpr std::size_t kArenaLimit = std::size_t{32} << 20;
    arena.set_limit(kArenaLimit);
    current = this;
  }
  ~Budget() { current = nullptr; }
  Budget(const Budget&) = delete;
  Budget& operator=(const Budget&) = delete;

  bool Allows(std::uint64_t units) override {
    constexpr std::uint64_t kPerQuestion = 1000;
    left_ -= std::min(left_, std::min(left_, units) + kPerQuestion);
    return left_ != 0;
  }
  bool has_refused() const override { return left_ == 0; }

  base::Arena arena;

 private:
  std::uint64_t left_ = 10'000'000;
};

class AnyVariable final : public cel::Activation {
 public:
  explicit AnyVariable(base::Arena& arena) : arena_(arena) {}

  bool Resolve(std::string_view name, doc::Value& out) override {
    if (cel::KyvernoVariable(name, "", arena_, out)) return true;
    out = name == "authorizer" ? cel::MakeAuthorizer(arena_) : Document();
    return true;
  }

 private:
  base::Arena& arena_;
};

Outcome RunCel(const std::shared_ptr<const cel::Env>& environment, const std::string& expression) {
  constexpr std::uint64_t kCostLimit = 100'000;
  Budget budget;
  cel::CompileFailure failure;
  const auto program = cel::Compile(environment, expression, failure);
  if (program == nullptr)
    return failure.message.empty() ? Outcome::kSilentFailure : Outcome::kNotCompiled;
  World world;
  AnyVariable variables(budget.arena);
  cel::EvalOptions options;
  options.host = &world;
  options.cost_limit = kCostLimit;
  const doc::Value value = cel::Evaluate(*program, variables, budget.arena, options).value;
  if (value.is_error())
    return cel::ErrorMessage(value).empty() ? Outcome::kSilentFailure : Outcome::kError;
  // A sanitizer sees a dangling part of the result only if that is read.
  json::ToString(cel::ToExprValue(budget.arena, value));
  return Outcome::kValue;
}

// What an environment declares.
struct Catalog {
  std::shared_ptr<const cel::Env> environment;
  std::vector<const cel::OverloadDecl*> overloads;
  std::vector<std::string> variables;

  static const Catalog& Of(const std::string& name) {
    static std::map<std::string, Catalog> known;
    const auto [entry, is_new] = known.try_emplace(name);
    Catalog& out = entry->second;
    if (!is_new) return out;
    out.environment = cel::EnvironmentByName(name);
    out.overloads = OverloadsOf(*out.environment);
    // Only macros can call these.
    std::erase_if(out.overloads, [](const cel::OverloadDecl* overload) {
      const std::string_view function = overload->spec->function;
      return function != "@in" &&
             (function.find('@') != function.npos || function.starts_with("__") ||
              function == "_in_" || function == "in");
    });
    out.variables = out.environment->VariableNames();
    return out;
  }

  // The texts that a function of one string accepts. Without them, few values of a library's type
  // would ever be made.
  const std::vector<std::string>& TextsFor(const cel::OverloadDecl& overload) const {
    static std::map<const cel::Overload*, std::vector<std::string>> known;
    const auto [entry, is_new] = known.try_emplace(overload.spec);
    if (!is_new) return entry->second;
    for (const std::string_view text : kTexts) {
      const std::string quoted = json::ToString(doc::Value::String(text));
      if (RunCel(environment, CallText(overload, {quoted})) == Outcome::kValue)
        entry->second.push_back(quoted);
    }
    return entry->second;
  }
};

class CelWriter {
 public:
  CelWriter(const Catalog& catalog, Choices& choices, TypedRun& run)
      : catalog_(catalog), choices_(choices), run_(run) {}

  std::string Write() { return Call(*choices_.Of(catalog_.overloads), {}, kDeepest); }

 private:
  using Bindings = std::map<std::string_view, TypeRef>;

  // Whether a function with this result can give the wanted type, and with which type parameters.
  static bool Gives(const cel::Type& result, const cel::Type& wanted, Bindings& bindings) {
    if (result.kind == TypeKind::kParam)
      return cel::TypesEqual(*bindings.try_emplace(result.name, &wanted).first->second, wanted);
    if (result.kind != wanted.kind || result.name != wanted.name ||
        result.params.size() != wanted.params.size())
      return false;
    for (std::size_t i = 0; i < result.params.size(); ++i) {
      if (!Gives(*result.params[i], *wanted.params[i], bindings)) return false;
    }
    return true;
  }

  TypeRef KeyType() {
    using namespace cel::types;
    return choices_.Of(std::vector{&kString, &kInt, &kBool, &kUint});
  }

  TypeRef AnyType() {
    Bindings bindings;
    return choices_.OneIn(3) ? Bound(choices_.Of(catalog_.overloads)->result, bindings, true)
                             : KeyType();
  }

  // The type without parameters. Those that have no binding yet get one.
  TypeRef Bound(TypeRef type, Bindings& bindings, bool is_key = false) {
    switch (type->kind) {
      case TypeKind::kParam:
        if (!bindings.contains(type->name)) bindings[type->name] = is_key ? KeyType() : AnyType();
        return bindings[type->name];
      case TypeKind::kList:
        return types_.List(Bound(type->params[0], bindings, is_key));
      case TypeKind::kOptional:
        return types_.Optional(Bound(type->params[0], bindings, is_key));
      case TypeKind::kMap: {
        const TypeRef key = Bound(type->params[0], bindings, true);
        return types_.Map(key, Bound(type->params[1], bindings, is_key));
      }
      default:
        return type;
    }
  }

  std::string Call(const cel::OverloadDecl& overload, Bindings bindings, int depth) {
    run_.functions.push_back(overload.spec->function);
    const bool parses =
        overload.params.size() == 1 && overload.params[0]->kind == TypeKind::kString;
    if (parses && !choices_.OneIn(4) && !catalog_.TextsFor(overload).empty())
      return CallText(overload, {choices_.Of(catalog_.TextsFor(overload))});
    std::vector<std::string> operands;
    for (const TypeRef type : overload.params)
      operands.push_back(Any(Bound(type, bindings), depth - 1));
    return CallText(overload, operands);
  }

  // Empty if no function gives the type.
  std::string CallFor(TypeRef type, int depth) {
    std::vector<std::pair<const cel::OverloadDecl*, Bindings>> calls;
    for (const cel::OverloadDecl* overload : catalog_.overloads) {
      // Below the deepest level, only a constructor may be called.
      const bool is_constructor = overload->result->kind != TypeKind::kParam &&
                                  std::ranges::none_of(overload->params, [&](TypeRef one) {
                                    return cel::TypesEqual(*one, *type);
                                  });
      Bindings bindings;
      if ((depth > 0 || is_constructor) && Gives(*overload->result, *type, bindings))
        calls.emplace_back(overload, std::move(bindings));
    }
    if (calls.empty() || depth < -kDeepest) return {};
    const auto [overload, bindings] = choices_.Of(calls);
    return Call(*overload, bindings, depth);
  }

  std::string Any(TypeRef type, int depth) {
    // The fields of an object have no declared type, so any value can reach any parameter.
    if (choices_.OneIn(24)) return "dyn(" + Any(AnyType(), std::min(depth, 0)) + ")";
    if (cel::IsDyn(*type) && choices_.OneIn(2)) return "dyn(" + Any(AnyType(), depth - 1) + ")";
    if (depth > 0 && choices_.OneIn(8)) return Macro(type, depth);
    std::string call = depth > 0 && choices_.OneIn(2) ? CallFor(type, depth) : "";
    return call.empty() ? Leaf(type, depth) : call;
  }

  std::string Macro(TypeRef type, int depth) {
    const bool filters = type->kind == TypeKind::kList && choices_.OneIn(2);
    const TypeRef item = filters ? type->params[0] : AnyType();
    const std::string name = "x" + std::to_string(locals_.size());
    std::string text = "(" + Any(types_.List(item), depth - 1) + ").";
    locals_.emplace_back(name, item);
    if (filters || type->kind == TypeKind::kBool) {
      text += filters ? "filter" : choices_.Of(std::vector{"all", "exists", "exists_one"});
      text += "(" + name + ", " + Any(&cel::types::kBool, depth - 1) + ")";
    } else if (type->kind == TypeKind::kList) {
      text += "map(" + name + ", " + Any(type->params[0], depth - 1) + ")";
    } else {
      text += "map(" + name + ", " + Any(type, depth - 1) + ")[0]";
    }
    locals_.pop_back();
    return text;
  }

  // Empty if there is none of this type.
  std::string Variable(TypeRef type) {
    std::vector<std::string> names;
    for (const auto& [name, own] : locals_) {
      if (cel::TypesEqual(*own, *type)) names.push_back(name);
    }
    for (const std::string& name : catalog_.variables) {
      if (cel::TypesEqual(*catalog_.environment->FindVariable(name), *type)) names.push_back(name);
    }
    return names.empty() ? "" : choices_.Of(names);
  }

  std::string Aggregate(TypeRef type, int depth) {
    const bool is_map = type->kind == TypeKind::kMap;
    std::vector<std::string> items(depth < -1 || choices_.OneIn(8) ? 0 : 1 + choices_.Below(3));
    for (std::string& item : items) {
      item = Any(is_map && cel::IsDyn(*type->params[0]) ? &cel::types::kString : type->params[0],
                 depth - 1);
      if (is_map) item += ": " + Any(type->params[1], depth - 1);
    }
    return (is_map ? "{" : "[") + absl::StrJoin(items, ", ") + (is_map ? "}" : "]");
  }

  std::string Leaf(TypeRef type, int depth) {
    std::string variable = Variable(type);
    const bool has_literal = type->kind != TypeKind::kOpaque && type->kind != TypeKind::kStruct;
    if (!variable.empty() && (!has_literal || !choices_.OneIn(3)))
      return cel::IsDyn(*type) ? variable + "." + std::string(choices_.Of(kFields)) : variable;
    switch (cel::EffectiveKind(*type)) {
      case TypeKind::kBool:
        return choices_.OneIn(2) ? "true" : "false";
      case TypeKind::kInt:
        return std::string(choices_.Of(kIntegers));
      case TypeKind::kUint:
        return choices_.Of(std::vector{"0u", "1u", "64u", "18446744073709551615u"});
      case TypeKind::kDouble:
        return std::string(choices_.Of(kDoubles));
      case TypeKind::kString:
        return choices_.Quoted();
      case TypeKind::kBytes:
        return "bytes(" + choices_.Quoted() + ")";
      case TypeKind::kList:
      case TypeKind::kMap:
        return Aggregate(type, depth);
      case TypeKind::kOptional:
        return choices_.OneIn(3) ? "optional.none()"
                                 : "optional.of(" + Any(type->params[0], depth - 1) + ")";
      case TypeKind::kType:
        return "int";
      default:
        break;
    }
    std::string call = cel::IsDyn(*type) ? "" : CallFor(type, std::min(depth, 0));
    if (!call.empty()) return call;
    return catalog_.environment->HasStruct(type->name) ? std::string(type->name) + "{}"
                                                       : "dyn(null)";
  }

  const Catalog& catalog_;
  Choices& choices_;
  TypedRun& run_;
  cel::TypePool types_;
  std::vector<std::pair<std::string, TypeRef>> locals_;  // of the enclosing macros
};

class PathWriter {
 public:
  PathWriter(Choices& choices, TypedRun& run) : choices_(choices), run_(run) {}

  std::string Write() { return Call(*choices_.Of(Giving(Type::kAny)), kDeepest); }

 private:
  using Type = jmespath::Type;

  static std::vector<const jmespath::Function*> Giving(Type type) {
    const bool is_list = type == Type::kArrayOfNumbers || type == Type::kArrayOfStrings;
    const std::string_view name = jmespath::TypeName(is_list ? Type::kArray : type);
    std::vector<const jmespath::Function*> out;
    for (const jmespath::Function& function : jmespath::AllFunctions()) {
      const std::string_view result = function.row->result;
      if (type == Type::kAny || result == "any" || result.find(name) != result.npos)
        out.push_back(&function);
    }
    return out;
  }

  std::string Call(const jmespath::Function& function, int depth) {
    run_.functions.push_back(function.row->name);
    std::vector<std::string> operands;
    for (const std::vector<Type>& types : function.parameters)
      operands.push_back(Any(choices_.Of(types), depth - 1));
    if (function.variadic)
      operands.push_back(Any(choices_.Of(function.parameters.back()), depth - 1));
    return std::string(function.row->name) + "(" + absl::StrJoin(operands, ", ") + ")";
  }

  std::string List(Type item, int depth) {
    std::vector<std::string> items(depth < 0 ? 0 : choices_.Below(4));
    for (std::string& one : items) one = Any(item, depth - 1);
    return items.empty() ? "`[]`" : "[" + absl::StrJoin(items, ", ") + "]";
  }

  std::string Any(Type type, int depth) {
    if (type == Type::kExpref)
      return choices_.Of(std::vector{"&@", "&a", "&length(@)", "&to_string(@)"});
    if (depth > 0 && choices_.OneIn(3)) return Call(*choices_.Of(Giving(type)), depth);
    switch (type) {
      case Type::kNumber:
        return "`" +
               std::string(choices_.OneIn(3) ? choices_.Of(kDoubles) : choices_.Of(kIntegers)) +
               "`";
      case Type::kString:
        return "`" + choices_.Quoted() + "`";
      case Type::kArrayOfNumbers:
        return List(Type::kNumber, depth);
      case Type::kArrayOfStrings:
        return List(Type::kString, depth);
      case Type::kArray:
        return List(Type::kAny, depth) + choices_.Of(std::vector{"", "", "[]", "[::-1]", "[?@]"});
      case Type::kObject:
        return depth < 0 ? "m" : "{a: " + Any(Type::kAny, depth - 1) + "}";
      default:
        if (choices_.OneIn(3)) return std::string(choices_.Of(kFields));
        return Any(
            choices_.Of(std::vector{Type::kString, Type::kNumber, Type::kArray, Type::kObject}),
            depth - 1);
    }
  }

  Choices& choices_;
  TypedRun& run_;
};

// Most environments are older versions of one, and have nothing of their own.
std::string ChooseEnvironment(Choices& choices) {
  static const std::vector<std::string> all = EnvironmentNames();
  std::string first = choices.Of(all);
  for (int tries = 3; tries != 0 && first.starts_with("k8s-new-"); --tries) {
    if (std::string other = choices.Of(all); !other.starts_with("k8s-new-")) return other;
  }
  return first;
}

Outcome RunPath(const std::string& expression) {
  Budget budget;
  const auto parsed = jmespath::Expression::Parse(expression);
  if (!parsed.ok()) return Outcome::kNotCompiled;
  PathHost host;
  const jmespath::Answer answer = parsed->Evaluate(Document(), host, budget.arena);
  if (!answer.ok()) return answer.error.empty() ? Outcome::kSilentFailure : Outcome::kError;
  json::ToString(answer.value);
  return Outcome::kValue;
}

}  // namespace

TypedRun RunTyped(std::span<const std::uint8_t> choices) {
  static const bool prints = std::getenv("PORTCULLIS_TYPED_PRINT") != nullptr;
  Choices from(choices);
  TypedRun run;
  const bool is_path = from.OneIn(6);
  run.language = is_path ? std::string(kJmespathLanguage) : ChooseEnvironment(from);
  run.expression = is_path ? PathWriter(from, run).Write()
                           : CelWriter(Catalog::Of(run.language), from, run).Write();
  if (prints) std::fprintf(stderr, "%s: %s\n", run.language.c_str(), run.expression.c_str());
  run.outcome = is_path ? RunPath(run.expression)
                        : RunCel(Catalog::Of(run.language).environment, run.expression);
  constexpr const char* kOutcomes[] = {"a value", "an error", "not compiled", "a silent failure"};
  if (prints) std::fprintf(stderr, "  gives %s\n", kOutcomes[static_cast<int>(run.outcome)]);
  return run;
}

}  // namespace portcullis::extremes
