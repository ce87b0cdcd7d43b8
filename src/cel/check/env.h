#ifndef PORTCULLIS_CEL_CHECK_ENV_H_
#define PORTCULLIS_CEL_CHECK_ENV_H_

// The environment of an expression: the variables, types, functions and macros that it may use
// (docs/spec/cel.md 1), and how libraries declare functions.
//
// A library is a constant table. One row says everything about a function: its signature for the
// type check, the code, and what a call costs.
//
//   constexpr Overload kRows[] = {
//       {"hash_sha256_string", "hash.sha256", "(string) -> string", Sha256},
//   };
//   constexpr Library kHashLibrary{"hash", kRows};
//
//   Env env;
//   env.AddLibrary(kHashLibrary);
//
// An environment is filled once and shared by threads afterwards. Everything that was compiled in
// it keeps it alive.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "cel/check/type.h"
#include "cel/syntax/parser.h"
#include "doc/value.h"

namespace portcullis::cel {

// Kinds of ErrorRep::kind beyond the ordinary.
inline constexpr std::uint32_t kErrorCostLimit = 1;
inline constexpr std::uint32_t kErrorInterrupted = 2;
inline constexpr std::uint32_t kErrorInternal = 3;

class EvalHost;     // what functions may ask of the outside (cel/eval/host.h)
struct EnvOptions;  // switches of the environment (cel/check/env.h)

// What a function implementation may use. One per evaluation.
struct CallContext {
  base::Arena& arena;                   // results live here
  EvalHost* host = nullptr;             // may be null: then there is no outside
  const EnvOptions* options = nullptr;  // never null during evaluation
  // A function sets it when it refuses to build a result that no cost limit would have allowed.
  bool too_large = false;

  // An error value with this message (copied into the arena).
  doc::Value Error(std::string_view message);
  // An error where cel-go panics. It ends the evaluation, so `||` and `&&` do not absorb it.
  doc::Value InternalError(std::string_view detail);
  doc::Value NoSuchOverload() { return Error("no such overload"); }
  doc::Value String(std::string_view text) { return doc::MakeString(arena, text); }
  doc::Value OptionalOf(const doc::Value& value) {
    return doc::Value::OptionalOf(arena.New<doc::Value>(value));
  }
};

// `args` has the receiver first. Never throws; errors are values. Unless the overload is
// kNonStrict, no argument is an error, and unless it is kUnguarded, argument tags fit the
// signature.
using NativeFunction = doc::Value (*)(CallContext& context,
                                      std::span<const doc::Value> args) noexcept;

// Run-time cost of a call, arguments not included (docs/spec/cel.md 18.3, 18.4).
using CostFunction = std::uint64_t (*)(std::span<const doc::Value> args,
                                       const doc::Value& result) noexcept;

enum OverloadFlags : std::uint8_t {
  kDefault = 0,
  kMember = 1,       // receiver style: args[0] is the receiver
  kUnguarded = 2,    // called whatever the run-time types are (docs/spec/cel.md 9.5)
  kNonStrict = 4,    // called with error arguments too
  kTracked = 8,      // `cost` is an overload tracker: it wins over the function's cost (18.3)
  kReadsClock = 16,  // the result depends on the current time
  kRandom = 32,      // the result differs from call to call
};

struct Overload {
  std::string_view id;         // cel-go's overload id; unique within an environment
  std::string_view function;   // "size", "_+_", "math.ceil", "optional.of"
  std::string_view signature;  // "(list(T), int, int) -> list(T)"; types as in TypePool::Parse
  NativeFunction call = nullptr;
  std::uint8_t flags = kDefault;
  CostFunction cost = nullptr;  // null = 1. Of a statically bound call of this overload
};

// Cost by function name, whatever the overload (docs/spec/cel.md 18.4); wins over Overload::cost
// but not over a kTracked one.
struct FunctionCost {
  std::string_view function;
  CostFunction cost;
};

struct TypeName {         // an identifier that names a type value
  std::string_view name;  // "net.IP"
  std::string_view type;  // in the grammar of TypePool::Parse
};

struct Library {
  std::string_view name;
  std::span<const Overload> overloads;
  std::span<const FunctionCost> costs = {};
  std::span<const TypeName> type_names = {};
};

// An overload with its signature parsed. Owned by the Env.
struct OverloadDecl {
  const Overload* spec = nullptr;
  std::vector<const Type*> params;  // receiver first
  const Type* result = nullptr;
  bool member() const { return (spec->flags & kMember) != 0; }
};

struct FunctionDecl {
  std::string_view name;
  std::vector<OverloadDecl> overloads;  // declaration order: dispatch tries them in this order
  CostFunction cost = nullptr;          // FunctionCost of the environment's libraries, or null
};

// Field types of object types (schemas, request, namespaceObject, variables, Object, JSONPatch).
// Implementations are immutable.
class TypeProvider {
 public:
  virtual ~TypeProvider() = default;
  // Does the object type exist? (Struct construction, `undeclared reference`.)
  virtual bool HasType(std::string_view type_name) const = 0;
  // The declared type of a field, or null when the type is known but the field is not.
  virtual const Type* FieldType(std::string_view type_name, std::string_view field) const = 0;
};

// Which checks and behaviours an environment has beyond its declarations.
struct EnvOptions {
  ParserOptions parser;
  bool cross_type_comparisons = true;  // `1 < 2.0` (docs/spec/cel.md 7.5)
  bool homogeneous_aggregates = true;  // AST validators of section 8
  bool duration_literals = true;
  bool timestamp_literals = true;
  bool regex_literals = true;
  bool format_literals = true;
  bool constant_folding = true;          // OptOptimize, section 9.6
  bool bad_presence_errors = false;      // has() on a scalar is an error (conformance)
  bool strict_map_keys = false;          // repeated and double keys of literals are errors
  bool portable_format = false;          // strings v4+ formatter, section 15.5
  bool nan_order_errors = true;          // cel-go 0.29; false for 0.30 (section 10.2)
  bool lenient_timestamps = true;        // cel-go 0.29 (section 12)
  bool stop_at_failed_argument = false;  // cost rule of cel-go 0.30 (section 18.2)
  std::uint64_t cost_limit = 1'000'000;  // per program; 0 = none
  bool null_joins_nullable = false;      // [optional.of(1), null] is list(optional_type(int))
  std::string container;                 // namespace resolution; empty in Kubernetes
};

class Env {
 public:
  Env();
  ~Env();
  Env(const Env&) = delete;
  Env& operator=(const Env&) = delete;

  // ---- building (not thread-safe) ----
  EnvOptions options;
  void AddLibrary(const Library& library);  // a library name seen before is skipped silently
  void AddVariable(std::string_view name, const Type* type);  // a later declaration replaces
  void AddTypeName(std::string_view name, const Type* type);
  void AddProvider(std::shared_ptr<const TypeProvider> provider);
  TypePool& types();

  // A child environment that sees everything of `parent` and adds its own variables and providers:
  // cheap, so that a policy can declare `variables` without copying the function tables.
  explicit Env(std::shared_ptr<const Env> parent);

  // ---- reading ----
  const FunctionDecl* FindFunction(std::string_view name) const;
  const Type* FindVariable(std::string_view name) const;
  const Type* FindTypeName(std::string_view name) const;  // `int` -> int, not type(int)
  bool HasStruct(std::string_view type_name) const;
  const Type* FindField(std::string_view type_name, std::string_view field) const;
  // Runs `fn` over the names of all functions / variables (for completion and suggestions).
  std::vector<std::string> FunctionNames() const;
  std::vector<std::string> VariableNames() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_CHECK_ENV_H_
