#include "pipeline/inputs/values_input.h"

#include <algorithm>
#include <map>
#include <span>

#include "base/text.h"
#include "policy/common/family.h"
#include "testfile/given_variables.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;
using match::Operation;

constexpr std::string_view kOperation = "request.operation";

std::string ResourcePath(std::size_t policy, std::size_t resource) {
  return "policies[" + std::to_string(policy) + "].resources[" + std::to_string(resource) + "]";
}

// Words that are no operation, wherever they stand, and misspelt names of the operation. Other keys
// are variables, which may have any name.
void CheckOperations(const testfile::Values& values, testfile::Problems& problems) {
  const auto check = [&](const testfile::ValueMap& map, const std::string& path) {
    for (const auto& [key, value] : map) {
      const std::string place = path + "[\"" + key + "\"]";
      if (key != kOperation) {
        if (base::ClosestName(key, std::span(&kOperation, 1)).empty()) continue;
        problems.Warning("unused value \"" + key + "\"", place,
                         "did you mean \"" + std::string(kOperation) + "\"?");
        continue;
      }
      if (value.is_string() && match::ParseOperation(value.as_string())) continue;
      const std::string word = value.is_string() ? std::string(value.as_string()) : "";
      problems.Error(base::ErrorCode::kUnsupported,
                     "invalid request.operation value \"" + word +
                         "\", must be one of CREATE, UPDATE, DELETE, CONNECT",
                     place);
    }
  };
  check(values.globals, "globalValues");
  for (std::size_t i = 0; i < values.policies.size(); ++i) {
    const auto& resources = values.policies[i].resources;
    for (std::size_t j = 0; j < resources.size(); ++j) {
      check(resources[j].second, ResourcePath(i, j) + ".values");
    }
  }
}

}  // namespace

void ValuesInput::LoadFile(const std::string& path, DiagnosticSink& sink) {
  source_ = std::make_unique<TestSource>(path, sink);
  for (const TestSource::Document& document : source_->documents()) {
    testfile::Problems problems;
    values_ = testfile::DecodeValues(document.root, "", arena_, problems);
    CheckOperations(values_, problems);
    document.Report(problems, sink);
    break;
  }
  for (const testfile::PolicyValues& policy : values_.policies) {
    for (const auto& [resource, values] : policy.resources) unmet_.insert(resource);
  }
}

void ValuesInput::LoadInline(const Value& values, const TestSource::Document& document,
                             DiagnosticSink& sink) {
  testfile::Problems problems;
  values_ = testfile::DecodeValues(values, "values", arena_, problems);
  document.Report(problems, sink);
}

void ValuesInput::Set(const std::vector<std::string>& assignments, DiagnosticSink& sink) {
  for (const std::string& text : assignments) {
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || equals == 0 || equals + 1 == text.size()) {
      sink.Error({base::ErrorCode::kInvalid, "--set: \"" + text + "\" is not KEY=VALUE"});
      continue;
    }
    values_.globals[text.substr(0, equals)] = doc::MakeString(arena_, text.substr(equals + 1));
  }
  testfile::Problems problems;
  CheckOperations(values_, problems);
  for (const base::Error& error : problems.errors) {
    if (!assignments.empty()) sink.Error(error);
  }
  for (const base::Error& warning : problems.warnings) {
    if (!assignments.empty()) sink.Warning(warning);
  }
}

void ValuesInput::WarnUnknownPolicies(const engine::PolicySet& set, DiagnosticSink& sink) const {
  if (source_ == nullptr || source_->documents().empty()) return;
  const auto check = [&](const std::string& name, const std::vector<std::string_view>& names,
                         const std::string& what, const std::string& path) {
    if (std::find(names.begin(), names.end(), name) != names.end()) return true;
    base::Error note(base::ErrorCode::kNotFound,
                     "values are given for an unknown " + what + ": \"" + name + "\"",
                     path + ".name");
    const std::string_view near = base::ClosestName(name, names);
    if (!near.empty()) note.hint = "did you mean \"" + std::string(near) + "\"?";
    note.span = source_->documents().front().Locate(note.path);
    sink.Warning(note);
    return false;
  };
  std::vector<std::string_view> names;
  std::map<std::string_view, std::vector<std::string_view>> rules;  // of policies of one name
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const std::string_view name = names.emplace_back(member.set->info(i).name);
      const std::vector<std::string_view> own = member.set->rule_names(i);
      rules[name].insert(rules[name].end(), own.begin(), own.end());
    }
  }
  for (std::size_t i = 0; i < values_.policies.size(); ++i) {
    const testfile::PolicyValues& policy = values_.policies[i];
    const std::string path = "policies[" + std::to_string(i) + "]";
    if (!check(policy.name, names, "policy", path)) continue;
    for (std::size_t j = 0; j < policy.rules.size(); ++j) {
      check(policy.rules[j].name, rules[policy.name], "rule of " + policy.name,
            path + ".rules[" + std::to_string(j) + "]");
    }
  }
}

void ValuesInput::Meet(std::string_view resource) {
  if (const auto it = unmet_.find(resource); it != unmet_.end()) unmet_.erase(it);
}

void ValuesInput::WarnUnmetResources(DiagnosticSink& sink) const {
  for (std::size_t i = 0; i < values_.policies.size(); ++i) {
    const auto& resources = values_.policies[i].resources;
    for (std::size_t j = 0; j < resources.size(); ++j) {
      const std::string& name = resources[j].first;
      if (!unmet_.contains(name)) continue;
      base::Error note(base::ErrorCode::kNotFound,
                       "values are given for an unknown resource: \"" + name + "\"",
                       ResourcePath(i, j) + ".name");
      note.span = source_->documents().front().Locate(note.path);
      sink.Warning(note);
    }
  }
}

void ValuesInput::Fill(world::Builder& builder, bool replaces_calls) const {
  for (const Value& object : values_.namespaces) builder.AddObject(object);
  if (values_.globals.empty() && values_.policies.empty()) return;
  builder.SetVariables(std::make_shared<const testfile::GivenVariables>(values_, replaces_calls));
}

Operation ValuesInput::OperationOf(std::string_view policy, std::string_view resource,
                                   Operation fallback) const {
  const Value* value = values_.Find(kOperation, policy, resource);
  if (value == nullptr || !value->is_string()) return fallback;
  const Operation operation = match::ParseOperation(value->as_string()).value_or(fallback);
  // CEL policies know no CONNECT of a whole object.
  return operation == Operation::kConnect ? Operation::kCreate : operation;
}

engine::RequestFacts::Resource ValuesInput::ResourceOf(const input::Document& document) const {
  const schema::GroupVersion version = schema::ParseApiVersion(document.api_version);
  for (const auto& [own, parent] : values_.subresources) {
    if (own.kind != document.kind || own.group != version.group || own.version != version.version) {
      continue;
    }
    const std::size_t slash = own.name.find('/');
    if (slash == std::string::npos) continue;
    return {parent.group, parent.version, parent.name,
            std::string_view(own.name).substr(slash + 1)};
  }
  return {};
}

base::Result<engine::ManifestResult> ValuesInput::Evaluate(
    const engine::Snapshot& snapshot, const input::Document& document, const Value& old_object,
    base::Arena& arena, engine::ManifestOptions options, bool own_operations) const {
  options.facts.served_by = ResourceOf(document);
  // The engine asks for the operation of every policy, even in a trial that runs only one of them.
  if (own_operations && (!values_.policies.empty() || values_.globals.contains(kOperation))) {
    options.operation_of = [&](const policy::PolicyInfo& policy) {
      return OperationOf(policy.name, document.name(), options.facts.operation);
    };
  }
  return engine::EvaluateManifest(snapshot, document.root, old_object, arena, options);
}

}  // namespace portcullis::pipeline
