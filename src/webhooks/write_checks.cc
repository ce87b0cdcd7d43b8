#include "webhooks/write_checks.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/shorten.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "engine/policy_set.h"
#include "engine/spec_cost.h"
#include "model/cel_spec.h"
#include "model/exception.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/common/status.h"
#include "policy/kyverno/cel/load.h"
#include "policy/native/common/scope.h"
#include "policy/native/common/validate.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

bool HasClassicGroup(const Value& object) {
  return object.StringAt("apiVersion").starts_with("kyverno.io/");
}

// Relabels a classic policy as v1, the version in which the server reads it. That version has more
// fields and defaults than v2beta1.
Value InWatchedVersion(const Value& object, base::Arena& arena) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(object.StringAt("kind"));
  if (kind == nullptr || !kind->has_rules) return object;
  return doc::WithEntry(arena, object, "apiVersion", Value::String("kyverno.io/v1"));
}

// Checks the names and the number of match conditions as the API server does. Their expressions are
// not checked here: the loader has compiled them, and they may use functions that the API server
// lacks.
void CheckConditionNames(const Value& spec, base::Arena& arena, policy::FieldErrors& errors) {
  doc::ListBuilder conditions;
  for (const Value& condition : model::CelSpec(spec).match_conditions()) {
    if (!condition.is_map()) continue;
    conditions.Add(doc::WithEntry(arena, condition, "expression", Value::String("true")));
  }
  policy::native::PolicyScope scope(false);
  policy::native::LoadMatchConditions(scope, conditions.Build(arena), "spec.matchConditions",
                                      errors);
}

// Returns errors for the rules, selectors and match conditions that would be invalid in a webhook
// configuration. The document must load without errors. Classic policies are skipped, because their
// loader checks these fields.
base::ErrorList WebhookFieldErrors(const Value& object, base::Arena& arena) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(object.StringAt("kind"));
  if (object.StringAt("kind") == "PolicyException") {
    policy::FieldErrors errors;
    CheckConditionNames(doc::MapAt(object, "spec"), arena, errors);
    return errors.list();
  }
  if (kind == nullptr || kind->family != policy::Family::kKyvernoCel) return {};
  constexpr std::string_view kPath = "spec.matchConstraints";
  const Value spec = doc::MapAt(object, "spec");
  const Value constraints = doc::MapAt(spec, "matchConstraints");
  policy::FieldErrors errors;
  for (const std::string_view name : {"namespaceSelector", "objectSelector"}) {
    policy::native::ValidateLabelSelector(doc::MapAt(constraints, name), policy::Child(kPath, name),
                                          errors);
  }
  const bool has_webhook =
      kind->verb != policy::Verb::kDelete && model::CelSpec(spec).on_admission();
  if (!has_webhook) return errors.list();
  const auto rules = doc::Items(constraints, "resourceRules");
  for (std::size_t i = 0; i < rules.size(); ++i) {
    policy::native::ValidateRule(rules[i], policy::Index(policy::Child(kPath, "resourceRules"), i),
                                 errors);
  }
  if (const std::string_view match = constraints.StringAt("matchPolicy", "Equivalent");
      match != "Equivalent" && match != "Exact") {
    errors.Unsupported(policy::Child(kPath, "matchPolicy"), match, {"Equivalent", "Exact"});
  }
  CheckConditionNames(spec, arena, errors);
  return errors.list();
}

std::vector<std::string> KyvernoWarnings(const Value& object, const policy::LoadReport& report,
                                         WriteEndpoint endpoint) {
  if (HasClassicGroup(object)) return report.warnings;
  // Kyverno's endpoint for these exceptions always sends one empty warning.
  if (endpoint == WriteEndpoint::kKyvernoCelException) return {""};
  if (!report.refusal) return {};
  std::vector<std::string> warnings;
  const std::string_view message = report.refusal->message;
  const std::size_t comma = message.find(", ");
  if (message.starts_with("[") && comma != std::string_view::npos) {
    warnings.emplace_back(message.substr(1, comma - 1));
  }
  for (const base::Error& error : report.errors) {
    warnings.push_back(error.path + ": " + error.message);
  }
  return warnings;
}

std::vector<std::string> DetailedWarnings(const policy::LoadReport& compatible,
                                          const policy::LoadReport& strict,
                                          std::string_view denial) {
  std::vector<std::string> warnings = compatible.warnings;
  // Drop these warnings, because the strict load decides which fields are unknown.
  const std::set<std::string> unknown(std::from_range, compatible.unknown_field_warnings);
  std::erase_if(warnings, [&unknown](const auto& text) { return unknown.contains(text); });
  for (const base::Error& error : strict.errors) {
    const std::string line = DiagnosticLine(error);
    if (!denial.contains(line)) warnings.push_back(line);
  }
  for (const policy::LoadReport::Note& note : strict.notes) {
    if (note.is_sure) warnings.push_back(DiagnosticLine(note.error));
  }
  return warnings;
}

// The write is denied if `compatible` has a refusal, or `strict` has errors.
struct WriteReports {
  policy::LoadReport compatible;  // the result of loading the object as Kyverno does
  policy::LoadReport strict;
};

// Loads the document, and keeps only its errors, warnings and notes. That way a check holds only
// one compiled copy of the policy at a time.
policy::LoadReport FindingsOfLoad(const policy::SourceDocument& document, policy::LoadMode mode,
                                  base::Arena& arena) {
  engine::PolicySetBuilder builder;
  policy::LoadReport report = builder.Add(document, mode);
  policy::LoadReport out;
  out.errors = std::move(report.errors);
  out.warnings = std::move(report.warnings);
  out.unknown_field_warnings = std::move(report.unknown_field_warnings);
  out.notes = std::move(report.notes);
  if (report.refusal) out.refusal = policy::CopyStatus(*report.refusal, arena);
  return out;
}

WriteReports LoadForWrite(const schema::TypeTable& types, const Value& object,
                          const Value& replaced, WriteEndpoint endpoint, base::Arena& arena) {
  WriteReports out;
  out.compatible =
      FindingsOfLoad({.value = object, .span = {}, .types = &types, .replaced = replaced},
                     policy::LoadMode::kWebhook, arena);
  const base::ErrorList& errors = out.compatible.errors;
  if (!errors.empty() && errors.front().code == base::ErrorCode::kResourceLimit) {
    out.strict.errors = {errors.front()};
  } else if (endpoint == WriteEndpoint::kDetailed) {
    out.strict = FindingsOfLoad({.value = InWatchedVersion(object, arena),
                                 .span = {},
                                 .types = &types,
                                 .replaced = {},
                                 .has_new_spec = !engine::HasSameCost(object, replaced)},
                                policy::LoadMode::kStrict, arena);
  }
  if (out.compatible.errors.empty() && out.strict.errors.empty())
    out.strict.errors = WebhookFieldErrors(object, arena);
  return out;
}

}  // namespace

std::string DiagnosticLine(const base::Error& error) {
  std::string line = error.message.substr(0, error.message.find('\n'));
  if (!line.contains(error.path)) line = error.path + ": " + line;
  if (!error.hint.empty()) line += " (" + error.hint + ")";
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  return line;
}

base::ErrorList WriteErrors(const schema::TypeTable& types, const Value& object,
                            const Value& replaced) {
  base::Arena arena;
  WriteReports reports = LoadForWrite(types, object, replaced, WriteEndpoint::kDetailed, arena);
  return std::move(reports.compatible.refusal ? reports.compatible.errors : reports.strict.errors);
}

bool NeedsNoWriteCheck(const match::AdmissionRequest& request) {
  if (request.operation == match::Operation::kDelete || !request.sub_resource.empty()) return true;
  if (request.operation != match::Operation::kUpdate || !request.old_object.is_map()) return false;
  const auto unchanged = [&request](std::initializer_list<std::string_view> path) {
    const Value* before = doc::LookupKeys(request.old_object, path);
    const Value* after = doc::LookupKeys(request.object, path);
    if (before == nullptr || after == nullptr) return before == after;
    return doc::DataEqual(*before, *after);
  };
  // Compare all top-level fields and not only `spec`, because a field that is indented too little
  // ends up beside `spec`.
  for (const Value& version : {request.object, request.old_object}) {
    if (!version.is_map()) return false;
    for (const doc::MapEntry& field : version.as_map()) {
      const std::string_view name = field.key.as_string();
      if (name != "metadata" && name != "status" && !unchanged({name})) return false;
    }
  }
  // The TTL label says how long a self-service exception lasts.
  const bool keeps_ttl =
      request.kind.kind != "PolicyException" || unchanged({"metadata", "labels", model::kTtlLabel});
  return (keeps_ttl && unchanged({"metadata", "annotations"})) ||
         doc::LookupKeys(request.old_object, {"metadata", "deletionTimestamp"}) != nullptr;
}

base::Result<engine::Answer> AnswerWrite(const schema::TypeTable& types,
                                         const match::AdmissionRequest& request,
                                         WriteEndpoint endpoint, base::Arena& arena) {
  engine::Answer answer;
  if (NeedsNoWriteCheck(request)) return answer;
  engine::PolicySetBuilder builder;
  const Value& object = request.object;
  if (!builder.Handles(object.StringAt("apiVersion"), object.StringAt("kind"))) {
    return base::Error(
        base::ErrorCode::kUnsupported,
        "policies of kind " + std::string(object.StringAt("kind")) + " are not supported");
  }
  const auto [compatible, strict] =
      LoadForWrite(types, object, request.old_object, endpoint, arena);

  answer.allowed = !compatible.refusal && strict.errors.empty();
  if (compatible.refusal) {
    answer.status = *compatible.refusal;
  } else if (!answer.allowed) {
    answer.status.code = 400;
    answer.status.has_details = false;
    answer.status.message = arena.CopyString(base::Join(strict.errors, "; ", DiagnosticLine));
  }
  answer.status.message = base::Shortened(answer.status.message, base::kLongestText, arena);
  std::size_t size = 0;
  policy::TextList warnings{base::ArenaAllocator<std::string_view>(arena)};
  for (const std::string& text : endpoint == WriteEndpoint::kDetailed
                                     ? DetailedWarnings(compatible, strict, answer.status.message)
                                     : KyvernoWarnings(object, compatible, endpoint)) {
    if (size > base::kLongestText) break;
    size += warnings.emplace_back(base::JoinShortened(arena, {text})).size();
  }
  answer.warnings = warnings;
  return answer;
}

}  // namespace portcullis::webhooks
