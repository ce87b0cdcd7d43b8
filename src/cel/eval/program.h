#ifndef PORTCULLIS_CEL_EVAL_PROGRAM_H_
#define PORTCULLIS_CEL_EVAL_PROGRAM_H_

// Compiled expressions: compile once, evaluate as often as you like (docs/spec/cel.md 1.4, 9, 18).
//
//   CompileFailure failure;
//   const auto program = Compile(env, "object.spec.replicas <= 5", failure);
//   if (program == nullptr) return failure.message;
//   MapActivation variables;
//   variables.Bind("object", object);
//   const EvalResult result = Evaluate(*program, variables, arena);  // result.value is a bool
//
// A Program never changes. Several threads may evaluate it at once, each with its own Activation
// and arena. A result lives in the arena and may point into the values of the variables, so that
// both must outlive it. Evaluating takes no memory from elsewhere.
//
// The functions of an expression may ask the outside through an EvalHost; beyond that, the same
// variables always give the same result.

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "cel/check/checker.h"
#include "cel/check/env.h"
#include "cel/check/type.h"
#include "doc/value.h"

namespace portcullis::cel {

// How values of a library's own types behave in expressions, such as those of quantity("1Gi") or
// url("https://a"). A member that is null means that the type cannot do this. The value itself is a
// struct in the arena that begins with doc::HostRep and has no destructor.
struct CelHostType : doc::HostType {
  // `a == b` where a is of this type: a bool or an error. Null: always `no such overload` for
  // another kind and identity for the same kind.
  doc::Value (*equal)(CallContext& context, const doc::Value& a, const doc::Value& b) = nullptr;
  // Field access `a.f`; null when the type has no fields (then selection is `no such key: f`).
  // Returns false when the field is absent.
  bool (*get)(CallContext& context, const doc::Value& self, std::string_view field,
              doc::Value& out) = nullptr;
  // has(a.f), where it differs from "get finds it"; null = it does not.
  bool (*has)(const doc::Value& self, std::string_view field) = nullptr;
  // Size for cost (docs/spec/cel.md 18.3); null = 1.
  std::uint64_t (*size)(const doc::Value& self) = nullptr;
  // Text form, as `cel eval` and the corpora print it; null = none.
  std::string (*text)(const doc::Value& self) = nullptr;
  // ofNonZeroValue; null = never zero.
  bool (*is_zero)(const doc::Value& self) = nullptr;
  // For objects of which only some members are known: the error of using a part of one as a whole,
  // as in `'env' in namespaceObject.metadata.labels`. Null: everything is known.
  doc::Value (*incomplete)(CallContext& context, const doc::Value& self) = nullptr;
  // The CEL type (for dispatch and type()); an opaque or struct type constant.
  const Type* type_value = nullptr;
  // type(x) fails: the library does not convert its values to a type.
  bool has_no_type_value = false;
};

inline const CelHostType& HostTypeOf(const doc::Value& value) {
  return *static_cast<const CelHostType*>(value.host()->type);
}
// True if `value` is a host object of exactly this type.
inline bool IsHost(const doc::Value& value, const CelHostType& type) {
  return value.tag() == doc::Tag::kHost && value.host()->type == &type;
}

}  // namespace portcullis::cel

namespace portcullis::provider {
class Authorizer;
class Clock;
class KyvernoContext;
class TextWatch;
struct UserInfo;
}  // namespace portcullis::provider

namespace portcullis::cel {

class ImageSession;

// What functions may ask of the outside. Each member may be null: the question then has no answer.
// An EvalHost belongs to one request and one thread.
class EvalHost {
 public:
  virtual ~EvalHost() = default;
  // Called now and then by loops, with the steps that they took since. Not empty: the evaluation
  // must end with this error.
  virtual std::string_view Spend(std::uint32_t /*steps*/) { return {}; }
  virtual const provider::Authorizer* authorizer() { return nullptr; }
  // The time of the request; null: the time of day.
  virtual const provider::Clock* clock() { return nullptr; }
  // The user of the request, whom `authorizer` asks about; null when there is none.
  virtual const provider::UserInfo* user() { return nullptr; }
  // The outside of Kyverno's resource, http, globalContext and image functions.
  virtual const provider::KyvernoContext* kyverno() { return nullptr; }
  // Who follows what functions make of texts; null: nobody.
  virtual const provider::TextWatch* texts() { return nullptr; }
  // The policy that verifies images; null: none does.
  virtual ImageSession* images() { return nullptr; }
  // Takes an object that `generator.Apply` made; it lives as long as the arena of the evaluation.
  // False when nothing is generated here.
  virtual bool AddGenerated(const doc::Value& /*object*/) { return false; }
};

class EvalHost;
class Trace;
struct Plan;  // cel/plan

// The program lists the names of the variables that it reads; an Activation gives their values.
class Program {
 public:
  ~Program();

  std::string_view source() const;
  const CheckedAst& checked() const;
  // Frees the checked tree, which takes most of a program's memory and which evaluation does not
  // read. The next call of checked() builds it again from the source, with the same node numbers.
  // Call this before another thread can see the program.
  void ReleaseTree() const;
  const Type& result_type() const;
  // Names of the variables it reads; index = slot. Dotted names stay whole.
  std::span<const std::string> variables() const;

  const Plan& plan() const { return *plan_; }

 private:
  friend struct ProgramBuilder;
  Program();
  std::unique_ptr<Plan> plan_;
};

// Why compilation failed.
struct CompileFailure {
  enum class Stage { kCompile, kPlan };
  Stage stage = Stage::kCompile;
  std::string message;  // rendered issues, or the plan-time message; without API prefixes
  // kPlan, checked: the result type, as the API names it. A wrong type is reported before a plan
  // that fails.
  std::string result_type;
};

struct CompileOptions {
  bool check = true;  // false: conformance `disableCheck`
};

// Null and `failure` filled when the expression does not compile. `env` must outlive the program.
std::shared_ptr<const Program> Compile(std::shared_ptr<const Env> env, std::string_view source,
                                       CompileFailure& failure, const CompileOptions& options = {});

// Supplies the values of variables by name at evaluation time.
class Activation {
 public:
  virtual ~Activation() = default;
  // Called at most once per variable and evaluation. Returns false when the name is unbound
  // (`no such attribute(s): NAME`).
  virtual bool Resolve(std::string_view name, doc::Value& out) = 0;
};

// Name -> value pairs.
class MapActivation : public Activation {
 public:
  void Bind(std::string_view name, const doc::Value& value) { values_.emplace_back(name, value); }
  bool Resolve(std::string_view name, doc::Value& out) override;

 private:
  std::vector<std::pair<std::string, doc::Value>> values_;
};

struct EvalOptions {
  EvalHost* host = nullptr;
  bool track_cost = true;
  std::uint64_t cost_limit = 0;  // 0 = the environment's
  const std::atomic<bool>* interrupt =
      nullptr;             // polled every 100 loop steps: `operation interrupted`
  Trace* trace = nullptr;  // records node values (explain); slow
};

struct EvalResult {
  doc::Value value;        // an error is a value of tag kError
  std::uint64_t cost = 0;  // as the API server counts it, also for errors
};

EvalResult Evaluate(const Program& program, Activation& activation, base::Arena& arena,
                    const EvalOptions& options = {});

// The message of an error value.
inline std::string_view ErrorMessage(const doc::Value& error) { return error.error()->message; }

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_PROGRAM_H_
