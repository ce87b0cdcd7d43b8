#ifndef PORTCULLIS_TESTS_EXTREMES_DECLARATIONS_H_
#define PORTCULLIS_TESTS_EXTREMES_DECLARATIONS_H_

// The environments and their functions, and hosts to evaluate calls with. The walk of the function
// tables and the generator of typed expressions share them. One thread.

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/work_meter.h"
#include "cel/check/env.h"
#include "cel/eval/program.h"
#include "jmespath/jmespath.h"
#include "provider/providers.h"
#include "schema/kubernetes_version.h"

namespace portcullis::extremes {

// Why the current call must end, as the server tells a loop; empty while it may go on.
inline std::string_view Interruption() {
  base::WorkMeter* const meter = base::WorkMeter::current;
  return meter == nullptr || meter->Allows(0) ? "" : "operation interrupted";
}

// Answers every question at once, so that functions go on to read the answer.
class World final : public cel::EvalHost, provider::KyvernoContext, provider::Authorizer {
 public:
  std::string_view Spend(std::uint32_t /*steps*/) override { return Interruption(); }
  const provider::Authorizer* authorizer() override { return this; }
  const provider::UserInfo* user() override { return &user_; }
  const provider::KyvernoContext* kyverno() override { return this; }
  bool AddGenerated(const doc::Value& /*object*/) override { return true; }

 private:
  using Lookup = provider::Lookup;
  using Value = doc::Value;
  using Name = provider::ResourceName;
  using Text = std::string_view;
  static Lookup Empty() { return Lookup::Found(Value::EmptyMap()); }

  provider::AuthorizationDecision Authorize(const provider::AuthorizationRequest&) const override {
    return {};
  }
  Lookup GetResource(const Name&, Text, Text, base::Arena&) const override { return Empty(); }
  Lookup ListResources(const Name&, Text, const Value&, base::Arena&) const override {
    return Empty();
  }
  Lookup PostResource(const Name&, Text, const Value&, base::Arena&) const override {
    return Empty();
  }
  Lookup ResourceOfKind(Text, Text, Text, base::Arena&) const override {
    return Lookup::Found(Value::String("pods"));
  }
  std::optional<bool> Namespaced(Text, Text) const override { return true; }
  Lookup Http(const provider::HttpCall&, base::Arena&) const override { return Empty(); }
  Lookup GlobalReference(Text, Text, base::Arena&) const override { return Empty(); }
  Lookup ImageData(Text, base::Arena&) const override { return Empty(); }

  provider::UserInfo user_;
};

class PathHost final : public jmespath::Host {
 public:
  const provider::Clock* clock() override { return &clock_; }
  std::string_view Spend(std::uint32_t /*steps*/) override { return Interruption(); }

 private:
  provider::FixedClock clock_{0};
};

// Only macros can call a function whose name has an `@`, so the test declares it under this name.
inline constexpr std::string_view kAlias = "hidden";

// How CEL writes a call. In the name of an operator, each `_` stands for an operand.
inline std::string CallText(const cel::OverloadDecl& overload, std::vector<std::string> operands) {
  std::string name(overload.spec->function);
  if (name == "@in") name = "_ in _";
  if (name == "_?._") return "(" + operands[0] + ").?a";
  if (name.find('@') != std::string::npos) {
    name = kAlias;
  } else if (std::ranges::count(name, '_') == std::ssize(operands) && std::isalpha(name[0]) == 0) {
    std::string text;
    auto operand = operands.begin();
    for (const char c : name) text += c == '_' ? "(" + *operand++ + ")" : std::string(1, c);
    return text;
  }
  if (overload.member()) {
    name = "(" + operands.front() + ")." + name;
    operands.erase(operands.begin());
  }
  return name + "(" + absl::StrJoin(operands, ", ") + ")";
}

inline std::vector<const cel::OverloadDecl*> OverloadsOf(const cel::Env& environment) {
  std::vector<const cel::OverloadDecl*> all;
  for (const std::string& name : environment.FunctionNames()) {
    for (const cel::OverloadDecl& overload : environment.FindFunction(name)->overloads)
      all.push_back(&overload);
  }
  return all;
}

inline std::vector<std::string> EnvironmentNames() {
  std::vector<std::string> names = {"k8s-map", "k8s-admission", "k8s", "cel"};
  for (const char* kind : {"http", "envoy", "matchimage", "base"})
    names.push_back(std::string("kyverno-") + kind);
  for (const char* kind : {"vpol", "mpol", "gpol", "dpol", "ivpol"}) {
    for (const char* scope : {"kyverno-", "kyverno-n"}) names.push_back(std::string(scope) + kind);
  }
  for (int minor = 1; minor <= schema::kNewestKubernetes; ++minor)
    names.push_back("k8s-new-1." + std::to_string(minor));
  return names;
}

}  // namespace portcullis::extremes

#endif  // PORTCULLIS_TESTS_EXTREMES_DECLARATIONS_H_
