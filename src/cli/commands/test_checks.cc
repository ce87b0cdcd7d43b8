#include <algorithm>

#include "assert/assertion_tree.h"
#include "cli/commands/test_command.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "model/cel_spec.h"
#include "policy/common/family.h"

namespace portcullis::cli {
namespace {

using doc::Value;

Value Text(base::Arena& arena, std::string_view text) { return doc::MakeString(arena, text); }

// The name of a result for a tree. Before Kyverno 1.20 that of a ValidatingPolicy was empty, and a
// tree may still ask for that.
std::string_view ResultNameFor(const Value& tree, const testfile::RuleResponse& rule,
                               const testfile::Response& response) {
  const Value* asked = doc::Member(tree, "name");
  const bool asks_for_empty = asked != nullptr && asked->is_string() && asked->as_string().empty();
  if (!rule.rule.empty() || asks_for_empty) return rule.rule;
  return testfile::ResultNameOf(response.policy_kind);
}

// What `assert` and `error` are about.
Value RuleSubject(const Value& tree, const testfile::RuleResponse& rule,
                  const testfile::Response& response, base::Arena& arena) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(response.policy_kind);
  const bool mutates = kind != nullptr && kind->verb == policy::Verb::kMutate;
  doc::MapBuilder out;
  out.Set("name", Text(arena, ResultNameFor(tree, rule, response)));
  out.Set("ruleType", Value::String(rule.generates ? "Generation"
                                    : mutates      ? "Mutation"
                                                   : "Validation"));
  out.Set("message", Text(arena, rule.message));
  out.Set("status", Text(arena, policy::OutcomeName(rule.outcome)));
  doc::ListBuilder exceptions;
  for (const std::string& name : rule.exceptions) exceptions.Add(Text(arena, name));
  out.Set("exceptions", exceptions.Build(arena));
  return out.Build(arena);
}

class TestChecksCheckRun {
 public:
  TestChecksCheckRun(const testfile::Check& check, TestInputs& inputs, bool strict,
                     testfile::Rows& out)
      : check_(check), inputs_(inputs), strict_(strict), out_(out) {}

  void Run() {
    const auto runs = inputs_.runs().find("");
    if (runs != inputs_.runs().end()) {
      for (const testfile::Subject& subject : runs->second.triggers) Visit(subject);
    }
    if (selected_ != 0 || broken_) return;
    const std::string text = "the check selects no result";
    out_.notes.emplace_back(base::ErrorCode::kNotFound, text, check_.path);
    if (!strict_) return;
    testfile::Row row = NewRow("", "", "");
    row.reason = text;
    row.message = text;
    out_.rows.push_back(std::move(row));
  }

 private:
  testfile::Row NewRow(std::string policy, std::string rule, std::string resource) const {
    testfile::Row row;
    row.policy = std::move(policy);
    row.rule = std::move(rule);
    row.resource = std::move(resource);
    row.path = check_.path;
    return row;
  }

  // Whether the tree holds; what cannot be evaluated becomes a failed row, once.
  bool Selects(const Value& tree, const Value& subject) {
    const assertion::Outcome outcome = assertion::Evaluate(tree, subject, inputs_.arena());
    if (!outcome.errors.empty()) Break(outcome);
    return outcome.holds();
  }

  void Break(const assertion::Outcome& outcome) {
    if (broken_) return;
    broken_ = true;
    testfile::Row row = NewRow("", "", "");
    row.reason = outcome.errors.front().message;
    row.message = outcome.errors.front().path + ": " + outcome.errors.front().message;
    out_.rows.push_back(std::move(row));
  }

  void Visit(const testfile::Subject& subject) {
    for (const testfile::Response& response : subject.responses) {
      if (broken_) return;
      if (response.rules.empty()) continue;  // it has no object either
      const Value* policy = inputs_.PolicyDocument(response);
      if (!Selects(check_.match_resource, response.object)) continue;
      if (policy == nullptr || !Selects(check_.match_policy, *policy)) continue;
      for (const testfile::RuleResponse& rule : response.rules) {
        doc::MapBuilder name;
        name.Set("name", Text(inputs_.arena(), ResultNameFor(check_.match_rule, rule, response)));
        if (!Selects(check_.match_rule, name.Build(inputs_.arena()))) continue;
        ++selected_;
        Check(subject, response, rule);
      }
    }
  }

  void Check(const testfile::Subject& subject, const testfile::Response& response,
             const testfile::RuleResponse& rule) {
    const auto evaluate = [&](const Value& tree) {
      base::Arena& arena = inputs_.arena();
      return assertion::Evaluate(tree, RuleSubject(tree, rule, response, arena), arena);
    };
    testfile::Row row = NewRow(response.policy, rule.rule, subject.Key());
    row.expected = "check";
    row.actual = policy::OutcomeName(rule.outcome);
    row.ok = true;
    row.reason = "Ok";
    row.message = rule.message;
    if (!check_.assert_tree.is_null()) {
      const assertion::Outcome outcome = evaluate(check_.assert_tree);
      if (!outcome.errors.empty()) {
        Break(outcome);
        return;
      }
      if (!outcome.violations.empty()) {
        row.ok = false;
        row.reason = "Assertion failed";
        row.message.clear();
        for (const assertion::Violation& violation : outcome.violations) {
          if (!row.message.empty()) row.message += "\n";
          row.message += violation.path + ": " + violation.message;
        }
      }
    }
    if (row.ok && !check_.error_tree.is_null()) {
      const assertion::Outcome outcome = evaluate(check_.error_tree);
      if (!outcome.errors.empty()) {
        Break(outcome);
        return;
      }
      if (outcome.holds()) {
        row.ok = false;
        row.reason = "The assertion succeeded but was expected to fail";
        row.message = row.reason;
      }
    }
    if (row.ok && !rule.message_error.empty()) {
      const std::string text = testfile::BrokenMessageNote(subject, rule);
      out_.notes.emplace_back(base::ErrorCode::kInvalid, text, check_.path);
      row.ok = !strict_;
      if (strict_) row.reason = row.message = text;
    }
    out_.rows.push_back(std::move(row));
  }

  const testfile::Check& check_;
  TestInputs& inputs_;
  bool strict_;
  testfile::Rows& out_;
  std::size_t selected_ = 0;
  bool broken_ = false;
};

}  // namespace

void RunChecks(std::span<const testfile::Check> checks, TestInputs& inputs, bool strict,
               testfile::Rows& out) {
  for (const testfile::Check& check : checks) TestChecksCheckRun(check, inputs, strict, out).Run();
}

namespace {

using doc::Value;
using policy::Outcome;

// Of several rows of one native policy (validations, bindings, params) the one that decides.
int Weight(Outcome outcome) {
  switch (outcome) {
    case Outcome::kSkip:
      return 0;
    case Outcome::kPass:
      return 1;
    case Outcome::kWarn:
      return 2;
    case Outcome::kFail:
    case Outcome::kError:
      return 3;
  }
  return 0;
}

bool TestChecksIsEmptyMember(const Value* value) {
  return value == nullptr || value->is_null() ||
         ((value->is_map() || value->is_list()) && value->size() == 0);
}

// The rule that Kyverno shows for a policy without named rules.
std::string RuleOf(const policy::PolicyInfo& info, std::string_view rule) {
  if (!rule.empty()) return std::string(rule);
  const policy::PolicyKind& kind = *info.type;
  const bool named = kind.family == policy::Family::kNative ||
                     kind.verb == policy::Verb::kGenerate || kind.verb == policy::Verb::kDelete;
  return named ? info.name : std::string();
}

}  // namespace

bool IsPolicyKind(const input::Document& document) {
  switch (document.role) {
    case input::DocumentRole::kNativePolicy:
    case input::DocumentRole::kKyvernoPolicy:
    case input::DocumentRole::kKyvernoCelPolicy:
      return true;
    default:
      return false;
  }
}

bool RecordsEmpty(const input::Document& policy) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.kind);
  if (kind == nullptr) return true;
  if (kind->family == policy::Family::kNative) return kind->verb == policy::Verb::kValidate;
  if (kind->verb == policy::Verb::kVerifyImages) return true;
  if (kind->verb == policy::Verb::kGenerate || kind->verb == policy::Verb::kDelete) return false;
  const model::Constraints constraints = model::CelSpec::Of(policy.root).constraints();
  if (constraints.rules().size() != 1) return true;
  const Value& rule = constraints.rules().front();
  return !TestChecksIsEmptyMember(rule.Find("resourceNames")) ||
         !constraints.excluded_rules().empty() ||
         !TestChecksIsEmptyMember(constraints.written().Find("namespaceSelector")) ||
         !TestChecksIsEmptyMember(constraints.written().Find("objectSelector"));
}

std::string_view MissingWork(const input::Document& policy) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.kind);
  if (kind == nullptr || !kind->validates()) return {};
  const Value* work = doc::LookupKeys(policy.root, {"spec", kind->work});
  return TestChecksIsEmptyMember(work) ? kind->work : std::string_view();
}

ResponseBuilder::ResponseBuilder(const engine::ManifestResult& result, std::string trigger)
    : result_(result), trigger_(std::move(trigger)) {
  for (const policy::ResultRow& row : result.answer.rows) AddRow(row);
  for (const policy::ProducedObject& produced : result.answer.produced) {
    if (produced.kind != policy::ProducedObject::Kind::kGenerated) continue;
    testfile::Response& response = ResponseOf(*produced.policy);
    const std::string rule = RuleOf(*produced.policy, produced.rule);
    for (testfile::RuleResponse& candidate : response.rules) {
      if (candidate.rule != rule) continue;
      candidate.generates = true;
      candidate.generated.push_back(produced.object);
    }
  }
}

testfile::Response& ResponseBuilder::ResponseOf(const policy::PolicyInfo& info) {
  for (testfile::Response& response : responses_) {
    if (response.policy == info.name && response.policy_ns == info.ns &&
        response.policy_kind == info.kind) {
      return response;
    }
  }
  testfile::Response& added = responses_.emplace_back();
  added.policy = info.name;
  added.policy_ns = info.ns;
  added.policy_kind = info.kind;
  added.has_rules = info.type->has_rules;
  added.object = result_.object;
  return added;
}

void ResponseBuilder::AddRow(const policy::ResultRow& row) {
  const policy::PolicyInfo& info = *row.policy;
  testfile::Response& response = ResponseOf(info);
  if (row.object.is_map()) response.object = row.object;
  testfile::RuleResponse rule;
  rule.rule = RuleOf(info, row.rule);
  rule.outcome = row.outcome;
  rule.message = row.message;
  rule.message_error = row.message_error;
  rule.exceptions.assign(row.exceptions.begin(), row.exceptions.end());
  for (const policy::WithheldException& withheld : row.withheld_exceptions)
    rule.withheld.emplace_back(withheld.text);
  rule.mutates = !row.object.is_null();
  rule.generates = info.type->verb == policy::Verb::kGenerate;
  if (info.type->family == policy::Family::kNative && !response.rules.empty()) {
    testfile::RuleResponse& first = response.rules.front();
    if (Weight(rule.outcome) > Weight(first.outcome)) first = std::move(rule);
    if (first.message_error.empty()) first.message_error = row.message_error;
    return;
  }
  response.rules.push_back(std::move(rule));
}

std::vector<testfile::Response> ResponseBuilder::Take() { return std::move(responses_); }

void ResponseBuilder::AddTargets(std::vector<testfile::Subject>& targets) const {
  for (const policy::ProducedObject& produced : result_.answer.produced) {
    if (produced.kind != policy::ProducedObject::Kind::kMutatedTarget) continue;
    testfile::Subject subject;
    subject.api_version = produced.object.StringAt("apiVersion");
    subject.kind = produced.object.StringAt("kind");
    if (const Value* metadata = produced.object.Find("metadata"); metadata != nullptr) {
      subject.ns = metadata->StringAt("namespace");
      subject.name = metadata->StringAt("name");
    }
    auto same = std::find_if(targets.begin(), targets.end(), [&](const testfile::Subject& other) {
      return other.SameObject(subject);
    });
    if (same == targets.end()) same = targets.insert(targets.end(), std::move(subject));
    testfile::Response& response = same->responses.emplace_back();
    response.policy = produced.policy->name;
    response.policy_ns = produced.policy->ns;
    response.policy_kind = produced.policy->kind;
    response.has_rules = produced.policy->type->has_rules;
    response.object = produced.object;
    testfile::RuleResponse& rule = response.rules.emplace_back();
    rule.rule = RuleOf(*produced.policy, produced.rule);
    rule.message = "success";
    rule.is_unchanged = produced.is_unchanged;
  }
}

}  // namespace portcullis::cli
