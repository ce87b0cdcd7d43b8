#include "project/findings/rule_terms.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/strings.h"
#include "base/text.h"
#include "go/text.h"
#include "model/field_names.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// The fields that the built-in image and Pod Security checks read, although a rule does not name
// them.
constexpr std::string_view kImageFields = " containers initContainers ephemeralContainers image ";
constexpr std::string_view kPodSecurityFields =
    " containers initContainers ephemeralContainers securityContext capabilities add drop "
    "privileged allowPrivilegeEscalation runAsUser runAsNonRoot procMount seccompProfile "
    "appArmorProfile seLinuxOptions type user role sysctls windowsOptions hostProcess hostNetwork "
    "hostPID hostIPC hostCgroupNamespace cgroupOptions mountMode ports hostPort volumes hostPath ";

}  // namespace

RuleTerms::RuleTerms(const Value& policy, std::string_view rule) {
  for (const Value& value :
       {Value::Bool(true), Value::Bool(false), Value::String("x"), Value::String("1"),
        Value::Int(0), Value::Int(1), Value::String("x:1")})
    AddCandidate(value);
  const Value* body = doc::Member(policy, "spec");
  if (body == nullptr) return;
  for (const Value& one : doc::Items(*body, "rules")) {
    const std::string name(one.StringAt("name"));
    if (rule == name || rule == "autogen-" + name || rule == "autogen-cronjob-" + name) body = &one;
  }
  if (!body->is_map()) return;
  for (const auto& [key, value] : body->as_map()) {
    if (key.as_string() == "name") continue;
    text_.append(key.as_string()).append(" ");
    Collect(value);
  }
  mutates_ = Mentions("mutate") || Mentions(model::field::kVerifyImages);
  if (Mentions("images") || Mentions(model::field::kVerifyImages)) text_ += kImageFields;
  if (Mentions("podSecurity")) {
    text_ += kPodSecurityFields;
    AddConstant("RuntimeDefault");
    AddConstant("ALL");
  }
  for (const char* word : {"matches", "regex", "params", "configMap", "apiCall", "globalReference",
                           "globalContext", "Get", "List", "attestors", "imageRegistry"}) {
    is_opaque_ = is_opaque_ || Mentions(word);
  }
}

bool RuleTerms::Mentions(std::string_view field) const {
  if (field.empty()) return false;
  for (std::size_t at = text_.find(field); at != std::string::npos;
       at = text_.find(field, at + 1)) {
    if ((at == 0 || !base::IsAlnum(text_[at - 1])) && !base::IsAlnum(text_[at + field.size()]))
      return true;
  }
  return false;
}

void RuleTerms::Collect(const Value& value) {
  constexpr std::string_view kIrrelevant[] = {"message", "messageExpression", "kinds",
                                              "resourceRules", "operations"};
  if (value.is_map()) {
    for (const auto& [key, child] : value.as_map()) {
      if (std::ranges::find(kIrrelevant, key.as_string()) != std::end(kIrrelevant)) continue;
      text_.append(key.as_string()).append(" ");
      Collect(child);
    }
  } else if (value.is_list()) {
    for (const Value& item : value.as_list()) Collect(item);
  } else if (value.is_string()) {
    AddText(value.as_string());
  } else if (value.is_int()) {
    AddConstant(std::to_string(value.as_int()));
  }
}

// Collects the constants in a string of the rule. The string may be a pattern with alternatives, or
// an expression that contains literals.
void RuleTerms::AddText(std::string_view text) {
  text_.append(text).append(" ");
  if (text.find_first_of("({'\"") == std::string_view::npos) {
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end = std::min(text.find_first_of("|&", at), text.size());
      AddConstant(text.substr(at, end - at));
      at = end + 1;
    }
  }
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_quote = text[at] == '\'' || text[at] == '"' || text[at] == '`';
    if (!is_quote && !base::IsDigit(text[at])) continue;
    const std::size_t start = is_quote ? at + 1 : at;
    at = std::min(
        is_quote ? text.find(text[at], start) : text.find_first_not_of("0123456789", start),
        text.size());
    AddConstant(text.substr(start, at - start));
  }
}

void RuleTerms::AddConstant(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" !<>="), text.size()));
  std::string sample(go::TrimSpace(text));
  if (sample.empty()) return;
  std::ranges::replace_if(sample, [](char c) { return c == '*' || c == '?'; }, 'x');
  // A constant that looks like a prefix or suffix is also completed to a whole name.
  if (!base::IsAlnum(sample.back())) AddCandidate(doc::MakeString(arena_, sample + "x:1"));
  if (!base::IsAlnum(sample.front())) AddCandidate(doc::MakeString(arena_, "x" + sample));
  AddCandidate(doc::MakeString(arena_, sample));
  std::int32_t number = 0;
  if (std::from_chars(sample.data(), sample.data() + sample.size(), number).ptr ==
      sample.data() + sample.size()) {
    for (const std::int64_t step : {0, 1, -1}) AddCandidate(Value::Int(number + step));
  }
}

void RuleTerms::AddCandidate(const Value& value) {
  constexpr std::size_t kMaxCandidates = 96;
  if (candidates_.size() == kMaxCandidates) {
    is_opaque_ = true;
  } else if (std::ranges::none_of(
                 candidates_, [&](const Value& known) { return doc::DataEqual(known, value); })) {
    candidates_.push_back(value);
  }
}

}  // namespace portcullis::project
