#include "analysis/function_flags.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "cel/check/env.h"
#include "cel/kyverno/authz.h"
#include "cel/kyverno/libraries.h"
#include "go/text.h"
#include "jmespath/functions.h"

namespace portcullis::analysis {
namespace {

using FlagsByCall = std::map<std::string, std::uint8_t, std::less<>>;

// Returns the flags of the CEL functions that read the clock or are random. `Rule::calls` has a
// function of a library either in lower case, as "time.now", or without its library, as "Decode"
// for jwt.Decode. So each function is listed under both names.
FlagsByCall ReadCelFlags() {
  using enum cel::KyvernoPolicyKind;
  FlagsByCall out;
  // Kyverno's environments include the libraries of Kubernetes.
  for (const auto& env :
       {cel::KyvernoEnvironment(kValidating, false), cel::KyvernoEnvironment(kMutating, false),
        cel::KyvernoEnvironment(kGenerating, false), cel::KyvernoEnvironment(kDeleting, false),
        cel::KyvernoEnvironment(kImageValidating, false),
        cel::KyvernoAuthzEnvironment(cel::AuthzMode::kHttp),
        cel::KyvernoAuthzEnvironment(cel::AuthzMode::kEnvoy)}) {
    for (const std::string& name : env->FunctionNames()) {
      const cel::FunctionDecl* function = env->FindFunction(name);
      if (function == nullptr) continue;
      for (const cel::OverloadDecl& overload : function->overloads) {
        const std::uint8_t flags = overload.spec->flags;
        if ((flags & (cel::kReadsClock | cel::kRandom)) == 0) continue;
        out[go::ToLower(name)] |= flags;
        out[name.substr(name.rfind('.') + 1)] |= flags;
      }
    }
  }
  return out;
}

bool HasCelFlag(std::string_view call, cel::OverloadFlags flag) {
  static const FlagsByCall flags = ReadCelFlags();
  const auto found = flags.find(call);
  return found != flags.end() && (found->second & flag) != 0;
}

bool HasJmesPathSource(std::string_view call, jmespath::Source source) {
  const jmespath::Function* function = jmespath::FindFunction(call);
  return function != nullptr && function->row->source == source;
}

}  // namespace

bool FunctionReadsClock(std::string_view call) {
  return HasJmesPathSource(call, jmespath::Source::kClock) || HasCelFlag(call, cel::kReadsClock);
}

bool FunctionIsRandom(std::string_view call) {
  return HasJmesPathSource(call, jmespath::Source::kRandom) || HasCelFlag(call, cel::kRandom);
}

}  // namespace portcullis::analysis
