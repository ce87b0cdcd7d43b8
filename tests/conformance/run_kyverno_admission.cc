// `kyverno-admission`: AdmissionReviews with the answers of Kyverno's admission controller. Format:
// one file per area, {"area", "cases": [...]}; DIR is the folder or one file. A case runs with the
// policies that its path names, or is the write of a policy (`/policyvalidate`) or an exception. It
// is posted as the API server posts it, and the bytes of the answer are read as the API server
// reads them.

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/value.h"
#include "engine/manifest.h"
#include "engine/policy_set.h"
#include "go/encoding.h"
#include "json/json.h"
#include "members.h"
#include "patch/json_patch.h"
#include "recorded.h"
#include "runner.h"
#include "schema/schema.h"
#include "webhooks/post.h"
#include "world/builder.h"
#include "yaml/yaml.h"

namespace portcullis::conformance {
namespace {

using doc::Value;

bool IsTrue(const Value& value) { return value.is_bool() && value.as_bool(); }

// What is compared of an answer.
struct Outcome {
  bool allowed = true;
  std::string message;
  std::vector<std::string> warnings;
  Value patched;  // null: unchanged
  bool any_patch = false;
  std::string unloaded;  // policies that are missing
  std::string http;      // status and body where the answer is no review

  std::string Text() const {
    if (!http.empty()) return "HTTP " + http;
    std::string out = allowed ? "allowed" : "denied: " + message;
    for (const std::string& warning : warnings) out += "\n    warning: " + warning;
    if (!patched.is_null()) out += "\n    patched: " + json::ToString(patched);
    return out + unloaded;
  }
};

std::string HttpText(std::int64_t status, std::string_view body) {
  return std::to_string(status) + " " + std::string(body);
}

// Kyverno warns that a classic kind will be removed. Portcullis keeps those kinds.
bool IsAboutDeprecatedKind(std::string_view warning) {
  return warning.starts_with("kyverno.io/") &&
         warning.find(" is deprecated") != std::string_view::npos;
}

Outcome Expected(const Value& expect) {
  Outcome out;
  if (const Value* http = expect.Find("http"); http != nullptr) {
    out.http = HttpText(At(*http, "status").as_int(), http->StringAt("body"));
    return out;
  }
  out.allowed = IsTrue(At(expect, "allowed"));
  out.message = At(expect, "status").StringAt("message");
  for (const Value& warning : Items(expect, "warnings")) {
    // What Kyverno's own service accounts may do is no concern of policies.
    if (warning.as_string().find(" requires permissions ") != std::string_view::npos) continue;
    if (!IsAboutDeprecatedKind(warning.as_string())) out.warnings.emplace_back(warning.as_string());
  }
  if (!At(expect, "patch").is_null()) {
    out.patched = At(expect, "patched");
    // A patch that cannot be applied to the object as it was posted: nothing to compare with.
    out.any_patch = out.patched.is_null();
  }
  return out;
}

std::vector<std::string> SortedParts(std::string_view text) {
  std::vector<std::string> out;
  for (std::size_t at = 0; at <= text.size();) {
    const std::size_t end = std::min(text.find("; ", at), text.size());
    out.emplace_back(text.substr(at, end - at));
    at = end + 2;
  }
  std::sort(out.begin(), out.end());
  return out;
}

// The words of an object, in no order.
std::vector<std::string> SortedWords(const Value& object) {
  std::vector<std::string> out(1);
  for (const char c : json::ToString(object)) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
      out.back() += c;
    } else if (!out.back().empty()) {
      out.emplace_back();
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

// The policies of a refusal with their rules and what these say; null if it is another text.
Value RulesOf(std::string_view message, base::Arena& arena) {
  constexpr std::string_view kHead = "was blocked due to the following policies \n\n";
  const std::size_t at = message.find(kHead);
  if (at == std::string_view::npos) return {};
  const auto rules = yaml::Parse(arena.CopyString(message.substr(at + kHead.size())), arena);
  return rules.ok() && rules->is_map() ? *rules : Value();
}

// `varies`: the order of policies is random in the expectation, and so is what successive
// mutations leave.
bool Same(Outcome expected, Outcome actual, bool varies) {
  if (expected.http != actual.http) return false;
  if (expected.allowed != actual.allowed) return false;
  if (varies) {
    std::sort(expected.warnings.begin(), expected.warnings.end());
    std::sort(actual.warnings.begin(), actual.warnings.end());
  }
  if (expected.warnings != actual.warnings) return false;
  if (!expected.allowed && expected.message != actual.message &&
      !(varies && SortedParts(expected.message) == SortedParts(actual.message))) {
    return false;
  }
  if (expected.any_patch) return true;
  if (expected.patched.is_null() || actual.patched.is_null()) {
    return expected.patched.is_null() == actual.patched.is_null();
  }
  return doc::DataEqual(expected.patched, actual.patched) ||
         (varies && SortedWords(expected.patched) == SortedWords(actual.patched));
}

// What is not as recorded. Of refusals each rule that says something else is a mismatch of its own.
std::vector<Mismatch> MismatchesOf(const Outcome& expected, const Outcome& actual,
                                   base::Arena& arena) {
  std::vector<Mismatch> out;
  const auto same_but_message = [&] {
    Outcome other = actual;
    other.message = expected.message;
    return Same(expected, other, false);
  };
  const Value wanted = RulesOf(expected.message, arena);
  const Value given = RulesOf(actual.message, arena);
  if (wanted.is_null() || given.is_null() || !same_but_message()) {
    return {{expected.Text(), actual.Text()}};
  }
  const auto each_missing = [&](const Value& rules, const Value& others, bool ours) {
    for (const doc::MapEntry& policy : rules.as_map()) {
      for (const doc::MapEntry& rule : policy.value.as_map()) {
        const Value* other_policy = others.Find(policy.key.as_string());
        const Value* other =
            other_policy == nullptr ? nullptr : doc::Member(*other_policy, rule.key.as_string());
        const bool is_same = other != nullptr && doc::DataEqual(*other, rule.value);
        if (is_same || (!ours && other != nullptr)) continue;
        const std::string name =
            json::ToString(policy.key) + " rule " + json::ToString(rule.key) + " ";
        const std::string says = name + "says " + json::ToString(rule.value);
        const std::string says_not =
            name + (other == nullptr ? "does not refuse" : "says " + json::ToString(*other));
        out.push_back(ours ? Mismatch{says_not, says} : Mismatch{says, says_not});
      }
    }
  };
  each_missing(given, wanted, true);
  each_missing(wanted, given, false);
  if (out.empty()) out.push_back({expected.Text(), actual.Text()});
  return out;
}

// The review that the API server would send for a request that creates an object; null for others.
Value CreateReview(const Value& api, const schema::TypeTable& types, base::Arena& arena) {
  const Value body = At(api, "body");
  if (api.StringAt("method") != "POST" || body.StringAt("kind").empty()) return {};
  engine::RequestFacts facts;
  const auto request = engine::BuildRequest(body, {}, facts, types, arena);
  if (!request.ok() || !std::string(api.StringAt("path")).ends_with(request->resource.resource)) {
    return {};
  }
  const auto named = [&](std::string_view key, std::string_view name) {
    const doc::MapEntry entries[] = {
        {Value::String("group"), Value::String(request->kind.group)},
        {Value::String("version"), Value::String(request->kind.version)},
        {Value::String(key), Value::String(name)}};
    return doc::MakeMap(arena, entries);
  };
  const doc::MapEntry user[] = {{Value::String("username"), Value::String("admin")}};
  const doc::MapEntry entries[] = {
      {Value::String("kind"), named("kind", request->kind.kind)},
      {Value::String("resource"), named("resource", request->resource.resource)},
      {Value::String("name"), Value::String(request->name)},
      {Value::String("namespace"), Value::String(request->ns)},
      {Value::String("operation"), Value::String("CREATE")},
      {Value::String("userInfo"), doc::MakeMap(arena, user)},
      {Value::String("object"), body}};
  return doc::MakeMap(arena, entries);
}

// What the client sees in front of a webhook's message.
std::string WithoutWebhook(std::string_view message) {
  constexpr std::string_view kBehind = "denied the request: ";
  const std::size_t at = message.find(kBehind);
  return std::string(at == std::string_view::npos ? message : message.substr(at + kBehind.size()));
}

// What the API server takes from an answer.
Outcome ReadReply(const webhooks::Reply& reply, base::Arena& arena) {
  Outcome out;
  if (reply.http_status != 200) {
    out.http = HttpText(reply.http_status, reply.body);
    return out;
  }
  const auto review = json::Parse(reply.body, arena);
  const Value response = review.ok() ? At(*review, "response") : Value();
  out.allowed = IsTrue(At(response, "allowed"));
  out.message = At(response, "status").StringAt("message");
  for (const Value& warning : Items(response, "warnings")) {
    out.warnings.emplace_back(warning.as_string());
  }
  if (response.Find("patch") == nullptr) return out;
  const auto text = go::Base64Decode(response.StringAt("patch"));
  const auto document = json::Parse(arena.CopyString(*text), arena);
  const auto operations = patch::DecodeJsonPatch(*document);
  const patch::JsonPatchResult result =
      patch::ApplyJsonPatch(arena, reply.request.object, *operations);
  if (!result.ok()) out.message = "the patch cannot be applied: " + result.error;
  out.patched = doc::DeepCopy(arena, result.value);
  return out;
}

// The bytes that were posted. Writers of JSON make 1.0 to 1; recorders did not.
std::string AsPosted(const Value& review, base::Arena& arena) {
  constexpr std::string_view kMark = "whole number with a fraction";
  const auto mark = [&](const auto& self, const Value& value) -> Value {
    if (value.is_map()) {
      doc::MapBuilder out(value);
      for (const doc::MapEntry& entry : value.as_map()) out.Set(entry.key, self(self, entry.value));
      return out.Build(arena);
    }
    if (value.is_list()) {
      doc::ListBuilder out(value);
      for (Value& item : out.items()) item = self(self, item);
      return out.Build(arena);
    }
    const bool whole = value.tag() == doc::Tag::kDouble &&
                       std::trunc(value.as_double()) == value.as_double() &&
                       std::abs(value.as_double()) < 1e15;
    if (!whole) return value;
    return doc::MakeString(arena, std::string(kMark) + json::ToString(value));
  };
  std::string out = json::ToString(mark(mark, review));
  const std::string opening = "\"" + std::string(kMark);
  for (std::size_t at = out.find(opening); at != std::string::npos; at = out.find(opening)) {
    out.replace(out.find('"', at + 1), 1, ".0");
    out.erase(at, opening.size());
  }
  return out;
}

Outcome Ask(const Value& test, const webhooks::Endpoint& endpoint, base::Arena& arena) {
  world::Options world;
  world.whole_cluster = true;
  world.mode = policy::LoadMode::kApiServer;
  constexpr std::int64_t kRecorded = 1'796'000'000;  // 2026-11-30
  world.clock = std::make_shared<provider::FixedClock>(kRecorded * 1'000'000'000);
  world::Builder builder(world);
  const engine::PolicySetBuilder families;
  for (const char* list : {"policies", "exceptions"}) {
    for (const Value& object : Items(test, list)) {
      if (!families.Handles(object.StringAt("apiVersion"), object.StringAt("kind"))) continue;
      builder.AddObject(object, world::Given::kPolicy);
    }
  }
  for (const char* name : {"default", "kube-system", "kyverno"}) builder.AssumeNamespace(name);
  for (const Value& object : Items(test, "cluster")) builder.AddObject(object);
  // The configuration that was in force.
  const auto config = json::Parse(
      R"({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "kyverno", "namespace": )"
      R"("kyverno"}, "data": {"resourceFilters": "[Event,*,*] [*,kyverno,*]"}})",
      arena);
  builder.AddObject(*config);
  const std::shared_ptr<const engine::Snapshot> snapshot = builder.Build();
  std::string unloaded;
  for (const world::PolicySource& source : builder.policies().all()) {
    if (source.loaded) continue;
    unloaded += "\n    not loaded";
    if (!source.report.errors.empty()) unloaded += ": " + source.report.errors[0].message;
  }
  Value review = At(test, "review");
  if (review.is_null()) {
    const Value api = At(test, "api");
    const Value request =
        api.is_null() ? At(test, "request") : CreateReview(api, *snapshot->types, arena);
    const doc::MapEntry entries[] = {{Value::String("kind"), Value::String("AdmissionReview")},
                                     {Value::String("request"), request}};
    review = doc::MakeMap(arena, entries);
  }
  const std::string body = AsPosted(review, arena);
  Outcome out = ReadReply(webhooks::AnswerPost(*snapshot, endpoint, body, {}, arena), arena);
  out.unloaded = unloaded;
  return out;
}

// A case runs when every family that it needs is wanted. Of several families' policies the path of
// a review concerns one.
bool InFamilies(const Value& test, const std::vector<std::string>& wanted) {
  if (wanted.empty()) return true;
  const auto is_wanted = [&](std::string_view family) {
    return std::find(wanted.begin(), wanted.end(), family) != wanted.end();
  };
  const std::string_view path = test.StringAt("path");
  for (const char* prefix : {"/vpol", "/nvpol", "/mpol", "/nmpol"}) {
    if (path.starts_with(prefix)) return is_wanted("cel");
  }
  if (path.starts_with("/validate") || path.starts_with("/mutate")) return is_wanted("classic");
  const auto needed = Items(test, "families");
  return std::all_of(needed.begin(), needed.end(),
                     [&](const Value& family) { return is_wanted(family.as_string()); });
}

struct Counts {
  int passed = 0;
  int failed = 0;
};

struct Totals {
  std::map<std::string, Counts> areas;
  int skipped = 0;
};

void RunCase(const Value& test, Reporter& reporter, Totals& totals, Counts& counts) {
  const Value expect = At(test, "expect");
  // Of the requests to the API server only those run that create objects.
  const bool api = test.Find("api") != nullptr;
  if (api && At(test, "api").StringAt("method") != "POST") {
    ++totals.skipped;
    return;
  }
  const std::string name(test.StringAt("name"));
  // The request of a client meets all policies.
  const auto endpoint = webhooks::Endpoint::Parse(api ? "/admit" : test.StringAt("path"));
  base::Arena arena;
  std::string problem;
  Outcome actual;
  if (endpoint) {
    actual = Ask(test, *endpoint, arena);
  } else {
    problem = "nothing answers path " + std::string(test.StringAt("path"));
  }
  Outcome expected = Expected(expect);
  if (api) {
    expected.allowed = At(expect, "status").is_null();
    expected.message = WithoutWebhook(expected.message);
    expected.patched = {};
    actual.patched = {};
  }
  // The order of several policies is random there, whether or not a recording shows it.
  const bool varies = !At(test, "kyvernoVaries").is_null() || Items(test, "policies").size() > 1;
  if (problem.empty() && Same(expected, actual, varies)) {
    reporter.Pass(name);
    ++counts.passed;
  } else {
    std::vector<Mismatch> mismatches{{expected.Text(), problem}};
    if (problem.empty()) mismatches = MismatchesOf(expected, actual, arena);
    reporter.Fail(name, mismatches, test);
    ++counts.failed;
  }
}

}  // namespace

bool Run(const Options& options, Reporter& reporter) {
  Totals totals;
  const bool good = ForEachRecordedFile(options.dir, [&](const RecordedFile& file) {
    for (const Value& test : Items(file.root, "cases")) {
      if (test.StringAt("name").find(options.filter) == std::string_view::npos) continue;
      if (!InFamilies(test, options.families)) continue;
      RunCase(test, reporter, totals, totals.areas[std::string(file.root.StringAt("area"))]);
    }
  });
  for (const auto& [area, counts] : totals.areas) {
    reporter.Note(area + ": " + std::to_string(counts.passed) + " of " +
                  std::to_string(counts.passed + counts.failed));
  }
  reporter.Note(std::to_string(totals.skipped) + " not run");
  return good;
}

}  // namespace portcullis::conformance
