// Works out which fields, functions and outside services a policy uses, without running it. This
// file splits a document into rules and answers questions about them; fields_flow.cc walks each
// rule.

#include "analysis/analysis.h"

#include <algorithm>
#include <utility>

#include "analysis/flow.h"
#include "analysis/function_flags.h"
#include "base/text.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "model/template_entries.h"

namespace portcullis::analysis {
namespace {

using doc::Value;
using policy::Family;

Type TypeOfClassic(const Value& rule) {
  switch (model::DecodeRule(rule).type) {
    case model::RuleType::kVerifyImages:
      return Type::kVerifyImages;
    case model::RuleType::kMutate:
      return Type::kMutate;
    case model::RuleType::kMutateExisting:
      return Type::kMutateExisting;
    case model::RuleType::kGenerate:
      return Type::kGenerate;
    case model::RuleType::kValidate:
      break;
  }
  return Type::kValidate;
}

Type TypeOfDocument(const Value& document) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.StringAt("kind"));
  if (kind == nullptr)
    return document.StringAt("kind") == "PolicyException" ? Type::kException : Type::kOther;
  switch (kind->verb) {
    case policy::Verb::kValidate:
      return Type::kValidate;
    case policy::Verb::kVerifyImages:
      return Type::kVerifyImages;
    case policy::Verb::kMutate:
      return !model::CelSpec::Of(document).targets() ? Type::kMutate : Type::kMutateExisting;
    case policy::Verb::kGenerate:
      return Type::kGenerate;
    case policy::Verb::kDelete:
      return Type::kDelete;
    case policy::Verb::kRules:
      break;
  }
  return Type::kOther;
}

Rule ReadRule(const Value& document, const Value& spec, Family family, Type type) {
  Rule out;
  out.document = document;
  out.spec = spec.is_map() ? spec : Value::EmptyMap();
  out.family = family;
  out.type = type;
  ReadFields(out);
  return out;
}

}  // namespace

bool Rule::ReadsWhole(std::string_view path) const {
  const auto read = reads.find(path);
  if (read == reads.end()) return false;
  const std::string below = std::string(path) + "/";
  const auto member = reads.lower_bound(below);
  return read->second.is_counted || read->second.is_indexed || member == reads.end() ||
         !member->first.starts_with(below);
}

bool Rule::ReadsClock() const {
  return std::ranges::any_of(calls, FunctionReadsClock) || model::UsesTemplates(document, spec);
}

bool Rule::IsRandom() const {
  return std::ranges::any_of(calls, FunctionIsRandom) || model::UsesTemplates(document, spec);
}

Rule ClassicRule(const Value& document, const Value& rule) {
  Rule out = ReadRule(document, rule, Family::kKyvernoClassic, TypeOfClassic(rule));
  out.name = rule.StringAt("name");
  return out;
}

std::vector<Rule> RulesOf(const Value& document) {
  std::vector<Rule> out;
  const Value spec = FieldOf(document, "spec");
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.StringAt("kind"));
  if (kind != nullptr && kind->has_rules) {
    for (const Value& rule : doc::Items(spec, "rules")) out.push_back(ClassicRule(document, rule));
    return out;
  }
  const std::string_view version = document.StringAt("apiVersion");
  const Family family = version.starts_with("kyverno.io/")            ? Family::kKyvernoClassic
                        : version.starts_with("policies.kyverno.io/") ? Family::kKyvernoCel
                                                                      : Family::kNative;
  out.push_back(ReadRule(document, spec, family, TypeOfDocument(document)));
  return out;
}

std::vector<std::string> PathsOfCel(std::string_view expression) {
  Rule rule;
  Tracker(rule).Cel(expression);
  std::vector<std::string> out;
  for (const auto& [path, read] : rule.reads) out.push_back(path);
  return out;
}

Texts VariablesOfCel(std::string_view expression) {
  Rule rule;
  Tracker tracker(rule);
  tracker.Cel(expression);
  return std::move(tracker.undefined_variables);
}

Outside OutsideOf(const Value& document) {
  Outside out;
  for (Rule& rule : RulesOf(document)) {
    out.images = out.images || rule.outside.images;
    out.http = out.http || rule.outside.http;
    out.has_unknown_host = out.has_unknown_host || rule.outside.has_unknown_host;
    out.hosts.merge(rule.outside.hosts);
    out.secrets.merge(rule.outside.secrets);
    out.providers.merge(rule.outside.providers);
  }
  return out;
}

bool HasConstantWith(const Value& document, std::string_view part) {
  return std::ranges::any_of(RulesOf(document), [part](const Rule& rule) {
    return std::ranges::any_of(rule.constants, [part](const std::string& constant) {
      return constant.find(part) != constant.npos;
    });
  });
}

bool IsWithin(std::string_view path, std::string_view parent) {
  const auto take = [](std::string_view& rest) {
    const std::string_view step = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(step.size() + 1, rest.size()));
    return step;
  };
  while (!parent.empty()) {
    if (path.empty()) return false;
    const std::string_view own = take(path);
    const std::string_view other = take(parent);
    if (!base::WildcardMatch(own, other) && !base::WildcardMatch(other, own)) return false;
  }
  return true;
}

bool IsMessage(std::string_view place) {
  return place.substr(place.rfind('/') + 1).starts_with("message");
}

}  // namespace portcullis::analysis
