#include "guide/functions.h"

#include <algorithm>
#include <array>
#include <set>

#include "base/arena.h"
#include "base/strings.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/authz.h"
#include "cel/kyverno/libraries.h"
#include "guide/plain_value.h"
#include "guide/signatures.h"

namespace portcullis::guide {
namespace {

struct Environment {
  std::shared_ptr<const cel::Env> env;
  bool native;
};

// Where policies are evaluated. The first one that has a function evaluates its example.
std::vector<Environment> Environments() {
  std::vector<Environment> out{{cel::EnvironmentByName("k8s-map"), true}};
  for (const char* name :
       {"kyverno-vpol", "kyverno-mpol", "kyverno-gpol", "kyverno-dpol", "kyverno-ivpol"}) {
    out.push_back({cel::EnvironmentByName(name), false});
  }
  for (const cel::AuthzMode mode : {cel::AuthzMode::kHttp, cel::AuthzMode::kEnvoy}) {
    out.push_back({cel::KyvernoAuthzEnvironment(mode), false});
  }
  return out;
}

// Names that the expansion of macros and the planner use among themselves.
bool IsInternal(std::string_view function) {
  return (function.starts_with('@') && function != "@in") || function.starts_with("cel.@");
}

// Kyverno has some functions in two spellings, `Get` and `get`.
std::string Capitalised(std::string_view name) {
  std::string out(name);
  if (!out.empty()) out[0] = base::Upper(out[0]);
  return out;
}

bool Fits(const FunctionNote& note, const cel::OverloadDecl& overload) {
  return note.on.empty() ||
         (!overload.params.empty() && TypeText(*overload.params[0]).starts_with(note.on));
}

const FunctionNote* FindNote(std::string_view function, const cel::OverloadDecl& overload) {
  const std::string capitalised = Capitalised(function);
  const FunctionNote* twin = nullptr;
  for (const FunctionNote& note : FunctionNotes()) {
    if (!note.signature.empty() || !Fits(note, overload)) continue;
    if (note.function == function) return &note;
    if (note.function == capitalised) twin = &note;
  }
  return twin;
}

// The variables that examples name.
class Variables final : public cel::MapActivation {
 public:
  explicit Variables(base::Arena& arena) : arena_(arena) {}
  bool Resolve(std::string_view name, doc::Value& out) override {
    if (name == "authorizer") {
      out = cel::MakeAuthorizer(arena_);
      return true;
    }
    return cel::KyvernoVariable(name, "", arena_, out);
  }

 private:
  base::Arena& arena_;
};

}  // namespace

std::string FunctionEntry::name() const { return std::string(WrittenName(note->function)); }

std::vector<FunctionEntry> ListFunctions() {
  std::vector<FunctionEntry> out;
  for (const FunctionNote& note : FunctionNotes()) out.emplace_back().note = &note;
  for (const Environment& environment : Environments()) {
    for (FunctionEntry& entry : out) {
      const FunctionNote& note = *entry.note;
      if (!note.signature.empty()) {
        // A macro exists where its example compiles.
        cel::CompileFailure failure;
        if (cel::Compile(environment.env, note.example, failure) == nullptr) continue;
        entry.signatures = {std::string(note.signature)};
      } else {
        const cel::FunctionDecl* function = environment.env->FindFunction(note.function);
        bool found = false;
        for (const cel::OverloadDecl& overload :
             function == nullptr ? std::vector<cel::OverloadDecl>() : function->overloads) {
          if (!Fits(note, overload)) continue;
          found = true;
          std::string text = SignatureText(overload);
          if (std::ranges::find(entry.signatures, text) == entry.signatures.end()) {
            entry.signatures.push_back(std::move(text));
          }
        }
        if (!found) continue;
      }
      if (entry.environment == nullptr) entry.environment = environment.env;
      (environment.native ? entry.native : entry.kyverno) = true;
    }
  }
  return out;
}

std::string EvaluateExample(const FunctionEntry& entry) {
  if (entry.environment == nullptr) return {};
  cel::CompileFailure failure;
  const auto program = cel::Compile(entry.environment, entry.note->example, failure);
  if (program == nullptr) return "error: " + failure.message;
  base::Arena arena;
  Variables variables(arena);
  const cel::EvalResult result = cel::Evaluate(*program, variables, arena);
  return result.value.is_error() ? std::string() : PlainValue(result.value);
}

std::vector<std::string> FunctionsWithoutNote() {
  std::set<std::string> out;
  for (const Environment& environment : Environments()) {
    for (const std::string& name : environment.env->FunctionNames()) {
      if (IsInternal(name)) continue;
      for (const cel::OverloadDecl& overload : environment.env->FindFunction(name)->overloads) {
        if (FindNote(name, overload) == nullptr) out.insert(name + ": " + SignatureText(overload));
      }
    }
  }
  return {out.begin(), out.end()};
}

}  // namespace portcullis::guide
