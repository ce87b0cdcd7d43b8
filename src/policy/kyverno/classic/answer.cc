#include "policy/kyverno/classic/answer.h"

#include <algorithm>

#include "base/shorten.h"
#include "base/text.h"
#include "doc/edit.h"
#include "policy/kyverno/common/report.h"
#include "policy/kyverno/common/warning_line.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

// Runs of digits compare as numbers: "m9" before "m10".
bool NaturalLess(std::string_view a, std::string_view b) {
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < a.size() && j < b.size()) {
    if (!base::IsDigit(a[i]) || !base::IsDigit(b[j])) {
      if (a[i] != b[j]) return static_cast<unsigned char>(a[i]) < static_cast<unsigned char>(b[j]);
      ++i;
      ++j;
      continue;
    }
    const auto digits = [](std::string_view text, std::size_t& at) {
      while (at < text.size() && text[at] == '0') ++at;
      const std::size_t start = at;
      while (at < text.size() && base::IsDigit(text[at])) ++at;
      return text.substr(start, at - start);
    };
    const std::string_view left = digits(a, i);
    const std::string_view right = digits(b, j);
    if (left.size() != right.size()) return left.size() < right.size();
    if (left != right) return left < right;
  }
  return a.size() - i < b.size() - j;
}

std::string_view ActionName(Action action) {
  return action == Action::kEnforce ? "Enforce" : "Audit";
}

// The place of a member of the rule in the text of its author, who wrote no generated rules.
std::string_view PathInPolicy(const Rule& rule, std::string_view path, base::Arena& arena) {
  if (path.empty()) return rule.path;
  const auto parsed = doc::ParsePath(path);
  if (!parsed.ok()) return rule.path;
  return arena.Join({rule.path, ".", doc::RenderPath(rule.computed.SourcePath(*parsed))});
}

}  // namespace

Status WebhookStatus(std::string_view message) {
  Status status;
  status.code = 400;
  status.has_details = false;
  status.message = message;
  return status;
}

void AddRow(const Policy& policy, const RuleAnswer& answer, Action action, base::Arena& arena,
            Verdict& verdict) {
  if (!verdict.want_rows) return;
  const RuleResult& result = answer.result;
  ResultRow& row = verdict.rows.emplace_back();
  row.policy = &policy.info;
  row.rule = answer.rule->name;
  row.outcome =
      result.outcome == Outcome::kFail && !policy.info.scored ? Outcome::kWarn : result.outcome;
  row.message = kyverno::MessageOf(result.properties, row.outcome,
                                   result.unfilled.empty() ? result.message : result.unfilled);
  row.message_error = result.message_error;
  row.lacks_digest = result.lacks_digest;
  // The failure action does not decide what happens when a mutation fails.
  if (answer.rule->kind != RuleKind::kMutate && answer.rule->kind != RuleKind::kMutateExisting)
    row.action = ActionName(action);
  row.policy_path = PathInPolicy(*answer.rule, result.rule_path, arena);
  row.path = result.path;
  row.coarse_path = result.coarse_path;
  row.value = result.value;
  row.expected = result.expected;
  row.exceptions = result.exceptions;
  row.withheld_exceptions = result.withheld;
  // With an error, they stopped the rule.
  if (result.used || result.outcome != Outcome::kError)
    row.used_exceptions = result.used.value_or(result.exceptions);
  row.properties = WithProcess(result.properties,
                               policy.background  ? "background scan"
                               : policy.admission ? "admission review"
                                                  : "",
                               arena);
  row.object = result.object;
}

void AnswerMutation(const Policy& policy, const RuleAnswers& answers, base::Arena& arena,
                    Verdict& verdict) {
  const std::string_view name = policy.info.name;
  for (const RuleAnswer& answer : answers) {
    const RuleResult& result = answer.result;
    const bool failed = result.outcome == Outcome::kError || result.outcome == Outcome::kFail;
    if (failed && (policy.fail || result.is_oversized)) {
      verdict.denials.push_back(WebhookStatus(
          arena.Join({"mutation policy ", name, " error: failed to apply policy ", name, " rules [",
                      answer.rule->name, ": ", result.message, "]"})));
      return;
    }
    if (failed || (policy.emit_warning && result.outcome == Outcome::kPass)) {
      verdict.warnings.push_back(arena.Join(
          {"policy ", name, ".", answer.rule->name, ": ", WarningLine(result.message, arena)}));
    }
  }
}

void WebhookAnswer::Add(const Policy& policy, const RuleAnswer& answer, Action action) {
  const RuleResult& result = answer.result;
  if (result.outcome == Outcome::kPass || result.outcome == Outcome::kSkip) return;
  const bool enforced = action == Action::kEnforce;
  const bool denies = result.outcome == Outcome::kFail || policy.fail || result.is_oversized;
  const std::string_view message =
      WithExceptionErrors(result.message, result.properties, request_.arena);
  if (enforced) {
    objections_.push_back({policy.info.name, answer.rule->name, message});
    if (denies) blocks_ = true;
  }
  // An error that does not block is told whatever the policy says about warnings.
  const bool tolerated = enforced && !denies;
  if (policy.emit_warning || tolerated) {
    warnings_.push_back(request_.arena.Join({"policy ", policy.info.name, ".", answer.rule->name,
                                             ": ", WarningLine(message, request_.arena)}));
  }
}

void WebhookAnswer::Finish() {
  if (!blocks_) {
    for (const std::string_view warning : warnings_) verdict_.warnings.push_back(warning);
    return;
  }
  verdict_.denials.push_back(WebhookStatus(Text()));
}

std::string_view WebhookAnswer::Text() {
  base::Arena& arena = request_.arena;
  std::stable_sort(objections_.begin(), objections_.end(),
                   [](const Objection& a, const Objection& b) {
                     if (a.policy != b.policy) return NaturalLess(a.policy, b.policy);
                     return NaturalLess(a.rule, b.rule);
                   });
  // The denial is cut in the end, so what lies far beyond that is not written out.
  std::size_t size = 0;
  for (Objection& objection : objections_) {
    if (size > base::kLongestText) objection.message = "...";
    objection.message = base::Shortened(objection.message, base::kLongestText, arena);
    size += objection.message.size();
  }
  doc::MapBuilder policies;
  for (std::size_t i = 0; i < objections_.size();) {
    const std::string_view policy = objections_[i].policy;
    doc::MapBuilder rules;
    for (; i < objections_.size() && objections_[i].policy == policy; ++i) {
      rules.Set(objections_[i].rule, Value::String(objections_[i].message));
    }
    policies.Set(policy, rules.Build(arena));
  }
  const match::AdmissionRequest& request = request_.request;
  const Value& object = request.object.is_null() ? request.old_object : request.object;
  const Value* metadata = doc::Member(object, "metadata");
  const auto member = [&](std::string_view name) {
    return metadata == nullptr ? std::string_view() : metadata->StringAt(name);
  };
  base::Scratch text;
  yaml::Write(policies.Build(arena), &*text, {.last_plain = 0xFFFF});
  const std::string_view ns = metadata == nullptr ? request.ns : member("namespace");
  return arena.Join({"\n\nresource ", request.kind.kind, "/", ns, "/", member("name"),
                     " was blocked due to the following policies \n\n", *text});
}

}  // namespace portcullis::policy::kyverno::classic
