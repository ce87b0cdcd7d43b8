#include "pipeline/changes/assumed_namespace.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "analysis/analysis.h"
#include "json/json.h"
#include "policy/common/verdict.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;

constexpr std::string_view kPathsOfNamespace[] = {
    "request/namespace", "object/metadata/namespace", "namespaceObject/metadata/name",
    "namespaceObject/metadata/labels/kubernetes.io~1metadata.name"};

// Adds to `names` each name in a policy's constant, such as `prod-*` or `a | b`, and a longer name
// with the same prefix. Returns false if a name has a wildcard other than a final `*` or `?*`.
bool AddNames(std::string_view constant, std::set<std::string>& names) {
  constexpr std::string_view kCharacters = "abcdefghijklmnopqrstuvwxyz0123456789-*?";
  while (!constant.empty()) {
    std::string_view name = constant.substr(0, constant.find_first_not_of(kCharacters));
    constant.remove_prefix(std::min(name.size() + 1, constant.size()));
    // In Kyverno's patterns, `?*` matches any text that is not empty.
    if (name.ends_with('*')) name.remove_suffix(name.ends_with("?*") ? 2 : 1);
    if (name.find_first_of("*?") != name.npos) return false;
    if (!name.empty()) names.insert({std::string(name), std::string(name) + "x"});
  }
  return true;
}

bool IsDenial(const policy::ResultRow& row) {
  return row.outcome == policy::Outcome::kError ||
         (row.outcome == policy::Outcome::kFail && policy::Refuses(row.action));
}

}  // namespace

bool DiffersByNamespace(const Value& assumed, const Value& other,
                        const std::function<Value()>& again) {
  if (doc::DataEqual(other, assumed)) return false;
  // A mutation that writes a random value gives a different result in every evaluation. In that
  // case, the namespace counts as the cause only if the result contains its name.
  return doc::DataEqual(again(), assumed) ||
         json::ToString(other).find(kOtherNamespace) != std::string::npos;
}

// Collects the namespaces to try, and the policies whose tests of the namespace cannot be tried by
// name.
void AssumedNamespaceCheck::FindCandidates() {
  std::set<std::string> names = session_.given_namespaces();
  for (const world::PolicySource& source : session_.policies().all()) {
    names.emplace(source.document.namespace_name());
    for (const analysis::Rule& rule : analysis::RulesOf(source.document.root)) {
      for (const std::string_view path : kPathsOfNamespace) {
        const auto read = rule.reads.find(path);
        if (read == rule.reads.end()) continue;
        bool can_try = !read->second.has_other_tests;
        for (const std::string& constant : read->second.constants)
          can_try = can_try && AddNames(constant, names);
        if (can_try) continue;
        untried_.insert(&source);
        has_untried_exception_ = has_untried_exception_ || rule.type == analysis::Type::kException;
      }
    }
  }
  names.erase("");
  candidates_.emplace_back(kOtherNamespace);
  candidates_.insert(candidates_.end(), names.begin(), names.end());
}

void AssumedNamespaceCheck::Refuse(const input::Document& document, const std::string& why) {
  base::Error error(base::ErrorCode::kInvalid,
                    "the result depends on the namespace, and the manifest has none: " + why);
  error.span = document.Locate({});
  error.hint = "pass the namespace of the release with --default-namespace NAME";
  sink_.Error(error);
}

void AssumedNamespaceCheck::Check(const input::Document& document,
                                  const engine::ManifestResult& result) {
  if (!session_.AssumesNamespace(document)) return;
  if (candidates_.empty()) FindCandidates();
  const auto is_new_denial = [&result](const policy::ResultRow& row) {
    return IsDenial(row) &&
           std::ranges::none_of(result.answer.rows, [&row](const policy::ResultRow& known) {
             return IsDenial(known) &&
                    std::tie(known.policy, known.rule) == std::tie(row.policy, row.rule);
           });
  };
  const policy::PolicyInfo* untried = nullptr;
  // The engine calls this filter for each policy that applies to the object's kind.
  const auto note_untried = [&](const policy::PolicyInfo& policy) {
    if ((has_untried_exception_ && !policy.exceptions.empty()) ||
        untried_.contains(session_.policies().Find(policy.span)))
      untried = &policy;
    return true;
  };
  for (const std::string& name : candidates_) {
    arena_.Reset();
    const auto evaluate = [&](std::string_view ns) {
      Session::Trial trial;
      trial.only = note_untried;
      trial.for_output = true;
      trial.default_namespace = ns;
      return session_.Try(document, trial, arena_);
    };
    const engine::ManifestResult other = evaluate(name);
    const auto denial = std::ranges::find_if(other.answer.rows, is_new_denial);
    const bool denies = denial != other.answer.rows.end();
    if (!denies &&
        !DiffersByNamespace(result.object, other.object, [&] { return evaluate({}).object; }))
      continue;
    return Refuse(document,
                  "in " + (name == kOtherNamespace ? "another namespace" : name) + ", " +
                      (denies ? denial->policy->name + " denies it" : "it is mutated differently"));
  }
  if (untried != nullptr)
    Refuse(document, untried->name + " tests it by more than a name or a prefix");
}

}  // namespace portcullis::pipeline
