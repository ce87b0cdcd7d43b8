#include "testfile/test_file.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/path.h"
#include "go/unix_time.h"

namespace portcullis::testfile {
namespace {

using doc::Value;

constexpr std::array<std::string_view, 5> kResults = {"pass", "fail", "skip", "warn", "error"};
constexpr std::array<std::string_view, 3> kOperations = {"CREATE", "UPDATE", "DELETE"};

void RemoveRepeated(std::vector<std::string>& names) {
  std::vector<std::string> out;
  for (std::string& name : names) {
    if (std::find(out.begin(), out.end(), name) == out.end()) out.push_back(std::move(name));
  }
  names = std::move(out);
}

// The word must be one of a list; empty is left to the caller.
void CheckWord(const std::string& word, std::span<const std::string_view> words,
               const std::string& path, Problems& problems) {
  if (word.empty() || std::find(words.begin(), words.end(), word) != words.end()) return;
  const std::string_view near = base::ClosestName(word, words);
  problems.Error(base::ErrorCode::kUnsupported, "\"" + word + "\" is not " + base::JoinOr(words),
                 path, near.empty() ? "" : "did you mean \"" + std::string(near) + "\"?");
}

// A spelling of older versions: read where the present one is absent.
void TakeDeprecated(Fields& fields, std::string_view old_name, std::string_view new_name,
                    std::string& target, Problems& problems) {
  if (!fields.Has(old_name)) return;
  const std::string text = fields.Text(old_name);
  problems.Deprecated(
      "`" + std::string(old_name) + "` is deprecated: write `" + std::string(new_name) + "`",
      fields.PathOf(old_name));
  if (target.empty()) target = text;
}

std::optional<std::int64_t> DecodeNow(Fields& fields, Problems& problems) {
  const std::string text = fields.Text("now");
  if (text.empty()) return std::nullopt;
  const auto time = go::ParseUnixNanoseconds(text);
  if (!time) {
    problems.Error(base::ErrorCode::kInvalid,
                   "\"" + text + "\" is not an RFC 3339 time such as 2026-01-31T12:00:00Z",
                   fields.PathOf("now"));
  }
  return time;
}

ResourceSpec DecodeSpec(const Value& value, const std::string& path, Problems& problems) {
  Fields fields(value, path, problems);
  ResourceSpec out;
  out.group = fields.Text("group");
  out.version = fields.Text("version");
  out.kind = fields.Text("kind");
  out.subresource = fields.Text("subresource");
  out.ns = fields.Text("namespace");
  out.name = fields.Text("name");
  fields.Finish();
  return out;
}

void TakeOldResultFields(Fields& fields, Expectation& out, Problems& problems) {
  TakeDeprecated(fields, "status", "result", out.result, problems);
  TakeDeprecated(fields, "patchedResource", "patchedResources", out.patched_resources, problems);
  std::string resource;
  TakeDeprecated(fields, "resource", "resources", resource, problems);
  if (!resource.empty() && !out.has_resources) {
    out.resources.push_back(std::move(resource));
    out.has_resources = true;
  }
  std::string ns;
  TakeDeprecated(fields, "namespace", "policy: NAMESPACE/NAME", ns, problems);
  if (!ns.empty() && out.policy.find('/') == std::string::npos) out.policy = ns + "/" + out.policy;
}

Expectation DecodeExpectation(const Value& value, const std::string& path, Problems& problems) {
  Fields fields(value, path, problems);
  Expectation out;
  out.path = path;
  out.policy = fields.Text("policy");
  out.rule = fields.Text("rule");
  out.result = fields.Text("result");
  out.has_resources = fields.Has("resources");
  out.resources = fields.Texts("resources");
  const std::vector<Value> specs = fields.Items("resourceSpecs");
  for (std::size_t i = 0; i < specs.size(); ++i) {
    out.specs.push_back(DecodeSpec(specs[i], fields.PathOf("resourceSpecs", i), problems));
  }
  out.kind = fields.Text("kind");
  out.operation = fields.Text("operation");
  out.old_resources = fields.Text("oldResources");
  if (!out.old_resources.empty() && out.operation.empty()) out.operation = "UPDATE";
  out.now_ns = DecodeNow(fields, problems);
  out.patched_resources = fields.Text("patchedResources");
  out.generated_resources = fields.Texts("generatedResources");
  const std::string generated = fields.Text("generatedResource");
  if (!generated.empty()) {
    out.generated_resources.insert(out.generated_resources.begin(), generated);
  }
  out.clone_source = fields.Text("cloneSourceResource");
  out.fail_on_missing = fields.Flag("failOnMissingResources");
  for (const char* kind :
       {"isValidatingAdmissionPolicy", "isMutatingAdmissionPolicy", "isValidatingPolicy",
        "isImageValidatingPolicy", "isMutatingPolicy", "isGeneratingPolicy"}) {
    fields.Flag(kind);
  }
  out.deletes = fields.Flag("isDeletingPolicy");
  TakeOldResultFields(fields, out, problems);
  fields.Finish();

  if (out.policy.empty()) {
    problems.Error(base::ErrorCode::kRequired, "policy is required", path);
  }
  if (out.result.empty()) {
    problems.Error(base::ErrorCode::kRequired, "result is required: " + base::JoinOr(kResults),
                   path);
  }
  CheckWord(out.result, kResults, fields.PathOf("result"), problems);
  CheckWord(out.operation, kOperations, fields.PathOf("operation"), problems);
  if (!out.old_resources.empty() && out.operation != "UPDATE") {
    problems.Error(base::ErrorCode::kForbidden, "oldResources needs the operation UPDATE",
                   fields.PathOf("operation"));
  }
  if (out.deletes && !out.operation.empty()) {
    problems.Error(base::ErrorCode::kForbidden, "operation has no meaning for a DeletingPolicy",
                   fields.PathOf("operation"));
  }
  return out;
}

Check DecodeCheck(const Value& value, const std::string& path, Problems& problems) {
  Fields fields(value, path, problems);
  Check out;
  out.path = path;
  Fields match(fields.Map("match"), fields.PathOf("match"), problems);
  out.match_resource = match.Any("resource");
  out.match_policy = match.Any("policy");
  out.match_rule = match.Any("rule");
  match.Finish();
  out.assert_tree = fields.Any("assert");
  out.error_tree = fields.Any("error");
  fields.Finish();
  if (out.assert_tree.is_null() && out.error_tree.is_null()) {
    problems.Error(base::ErrorCode::kRequired, "a check needs `assert` or `error`", path);
  }
  return out;
}

void DecodeHead(Fields& fields, TestFile& out, Problems& problems) {
  const std::string api_version = fields.Text("apiVersion");
  const std::string kind = fields.Text("kind");
  if (api_version.empty() || kind.empty()) {
    problems.Deprecated("test file without apiVersion or kind: a deprecated form", "",
                        "write apiVersion: cli.kyverno.io/v1alpha1 and kind: Test");
  }
  if (!kind.empty() && kind != "Test") {
    problems.Error(base::ErrorCode::kInvalid, "a document of kind Test is expected, not " + kind,
                   "kind");
  }
  Fields metadata(fields.Map("metadata"), "metadata", problems);
  out.name = metadata.Text("name");
  for (const char* other : {"labels", "annotations", "namespace", "creationTimestamp"}) {
    metadata.Any(other);
  }
  metadata.Finish();
  std::string name;
  TakeDeprecated(fields, "name", "metadata.name", name, problems);
  if (out.name.empty()) out.name = std::move(name);
}

}  // namespace

std::string_view Expectation::policy_name() const {
  const std::string_view text = policy;
  const std::size_t slash = text.rfind('/');
  return slash == std::string_view::npos ? text : text.substr(slash + 1);
}

std::string_view Expectation::policy_namespace() const {
  const std::string_view text = policy;
  const std::size_t slash = text.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : text.substr(0, slash);
}

std::string CleanPath(std::string_view path) {
  return std::filesystem::path(path).lexically_normal().string();
}

TestFile DecodeTest(const Value& root, Problems& problems) {
  Fields fields(root, "", problems);
  TestFile out;
  DecodeHead(fields, out, problems);
  out.policies = fields.Texts("policies");
  out.resources = fields.Texts("resources");
  out.target_resources = fields.Texts("targetResources");
  out.param_resources = fields.Texts("paramResources");
  out.exceptions = fields.Texts("exceptions");
  out.variables = fields.Text("variables");
  out.userinfo = fields.Text("userinfo");
  out.context = fields.Text("context");
  out.now_ns = DecodeNow(fields, problems);
  out.values = fields.Map("values");
  out.cluster_resources = fields.Texts("clusterResources");
  out.json_payloads = fields.Texts("jsonPayloads");
  const std::string payload = fields.Text("jsonPayload");
  if (!payload.empty()) {
    problems.Deprecated("`jsonPayload` is deprecated: write `jsonPayloads`", "jsonPayload");
    if (out.json_payloads.empty()) out.json_payloads.push_back(payload);
  }
  for (std::string& name : out.json_payloads) name = CleanPath(name);
  out.http_payloads = fields.Texts("httpPayloads");
  out.envoy_payloads = fields.Texts("envoyPayloads");
  for (auto* names : {&out.http_payloads, &out.envoy_payloads}) {
    for (std::string& name : *names) name = CleanPath(name);
  }
  out.api_call_responses = fields.Any("apiCallResponses");
  out.global_context_entries = fields.Any("globalContextEntries");
  const std::vector<Value> results = fields.Items("results");
  for (std::size_t i = 0; i < results.size(); ++i) {
    out.results.push_back(DecodeExpectation(results[i], fields.PathOf("results", i), problems));
  }
  const std::vector<Value> checks = fields.Items("checks");
  for (std::size_t i = 0; i < checks.size(); ++i) {
    out.checks.push_back(DecodeCheck(checks[i], fields.PathOf("checks", i), problems));
  }
  fields.Finish();
  for (auto* names : {&out.policies, &out.resources, &out.json_payloads}) RemoveRepeated(*names);
  return out;
}

namespace {

using doc::Value;

std::string_view KindOf(const Value& value) {
  if (value.is_map()) return "an object";
  if (value.is_list()) return "a list";
  if (value.is_string()) return "a string";
  if (value.is_bool()) return "a boolean";
  return value.is_null() ? "null" : "a number";
}

}  // namespace

Fields::Fields(const Value& object, std::string path, Problems& problems)
    : object_(object), path_(std::move(path)), problems_(problems) {
  if (!object.is_map()) {
    if (!object.is_null()) {
      problems_.Error(base::ErrorCode::kInvalid,
                      "an object is expected, not " + std::string(KindOf(object)), path_);
    }
    object_ = Value::EmptyMap();
  }
  used_.resize(object_.size());
}

std::string Fields::PathOf(std::string_view name) const {
  std::string out = path_;
  doc::AppendStep(&out, doc::PathStep(std::string(name)));
  return out;
}

std::string Fields::PathOf(std::string_view name, std::size_t index) const {
  std::string out = PathOf(name);
  doc::AppendStep(&out, doc::PathStep(static_cast<std::int64_t>(index)));
  return out;
}

const Value* Fields::Take(std::string_view name) {
  known_.emplace_back(name);
  const auto entries = object_.as_map();
  const Value* found = nullptr;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const std::string_view key = entries[i].key.as_string();
    if (used_[i] || !base::EqualsIgnoringCase(key, name)) continue;
    // The spelling of the schema wins over others that Go would take as well.
    if (found == nullptr || key == name) found = &entries[i].value;
    used_[i] = true;
  }
  return found == nullptr || found->is_null() ? nullptr : found;
}

void Fields::Mismatch(std::string_view name, std::string_view wanted, const Value& value) {
  problems_.Error(
      base::ErrorCode::kInvalid,
      std::string(name) + " must be " + std::string(wanted) + ", not " + std::string(KindOf(value)),
      PathOf(name));
}

std::string Fields::Text(std::string_view name) {
  const Value* value = Take(name);
  if (value == nullptr) return {};
  if (!value->is_string()) {
    Mismatch(name, "a string", *value);
    return {};
  }
  return std::string(value->as_string());
}

std::vector<std::string> Fields::Texts(std::string_view name) {
  std::vector<std::string> out;
  const Value* value = Take(name);
  if (value == nullptr) return out;
  if (!value->is_list()) {
    Mismatch(name, "a list of strings", *value);
    return out;
  }
  const auto items = value->as_list();
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (items[i].is_string()) {
      out.emplace_back(items[i].as_string());
    } else if (!items[i].is_null()) {
      problems_.Error(
          base::ErrorCode::kInvalid,
          std::string(name) + " must be a list of strings, not of " + std::string(KindOf(items[i])),
          PathOf(name, i));
    }
  }
  return out;
}

bool Fields::Flag(std::string_view name) {
  const Value* value = Take(name);
  if (value == nullptr) return false;
  if (!value->is_bool()) {
    Mismatch(name, "true or false", *value);
    return false;
  }
  return value->as_bool();
}

std::optional<std::int64_t> Fields::Number(std::string_view name) {
  const Value* value = Take(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_int()) {
    Mismatch(name, "an integer", *value);
    return std::nullopt;
  }
  return value->as_int();
}

Value Fields::Any(std::string_view name) {
  const Value* value = Take(name);
  return value == nullptr ? Value::Null() : *value;
}

Value Fields::Map(std::string_view name) {
  const Value* value = Take(name);
  if (value == nullptr) return Value::Null();
  if (!value->is_map()) {
    Mismatch(name, "an object", *value);
    return Value::Null();
  }
  return *value;
}

std::vector<Value> Fields::Items(std::string_view name) {
  const Value* value = Take(name);
  if (value == nullptr) return {};
  if (!value->is_list()) {
    Mismatch(name, "a list", *value);
    return {};
  }
  return {value->as_list().begin(), value->as_list().end()};
}

std::vector<std::pair<std::string, std::string>> Fields::TextMap(std::string_view name) {
  std::vector<std::pair<std::string, std::string>> out;
  const Value* value = Take(name);
  if (value == nullptr) return out;
  if (!value->is_map()) {
    Mismatch(name, "an object of strings", *value);
    return out;
  }
  for (const doc::MapEntry& entry : value->as_map()) {
    if (entry.value.is_string()) {
      out.emplace_back(entry.key.as_string(), entry.value.as_string());
      continue;
    }
    std::string path = PathOf(name);
    doc::AppendStep(&path, doc::PathStep(std::string(entry.key.as_string())));
    problems_.Error(base::ErrorCode::kInvalid,
                    "a string is expected, not " + std::string(KindOf(entry.value)),
                    std::move(path), "put it in quotes");
  }
  return out;
}

bool Fields::Has(std::string_view name) {
  const auto entries = object_.as_map();
  return std::any_of(entries.begin(), entries.end(), [&](const doc::MapEntry& entry) {
    return base::EqualsIgnoringCase(entry.key.as_string(), name) && !entry.value.is_null();
  });
}

void Fields::Finish() {
  const auto entries = object_.as_map();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (used_[i]) continue;
    const std::string name(entries[i].key.as_string());
    const std::string_view near = base::ClosestName(name, known_);
    problems_.Error(base::ErrorCode::kUnknownField, "unknown field \"" + name + "\"", PathOf(name),
                    near.empty() ? "" : "did you mean \"" + std::string(near) + "\"?");
  }
}

}  // namespace portcullis::testfile
