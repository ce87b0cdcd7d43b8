// Limits what image verification may write to a manifest. Kyverno's verify-images annotations are
// left out, and no image is pinned to its digest if an image check of the object has failed.

#include "pipeline/changes/fix_images.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "doc/path.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "report/findings.h"

namespace portcullis::pipeline {
namespace {

bool IsImageCheck(const policy::ResultRow& row, world::PolicySources& sources) {
  if (row.policy->type == nullptr) return false;
  if (row.policy->type->verb == policy::Verb::kVerifyImages ||
      row.policy_path.contains(".verifyImages["))
    return true;
  // An error of a whole rule has no `verifyImages` entry in its path, so look the rule up in the
  // policy.
  const world::PolicySource* source = sources.Find(row.policy->span);
  const doc::Value* spec = source == nullptr ? nullptr : doc::Member(source->document.root, "spec");
  return spec != nullptr &&
         std::ranges::any_of(doc::Items(*spec, "rules"), [&](const doc::Value& rule) {
           const std::string name(rule.StringAt("name"));
           return !model::DecodeRule(rule).images.empty() &&
                  (row.rule == name || row.rule == "autogen-" + name ||
                   row.rule == "autogen-cronjob-" + name);
         });
}

}  // namespace

doc::Value WithoutVerificationNotes(const doc::Value& written, const doc::Value& mutated,
                                    base::Arena& arena) {
  const doc::Value* after = doc::LookupKeys(mutated, {"metadata", "annotations"});
  if (after == nullptr || !after->is_map()) return mutated;
  const doc::Value* before = doc::LookupKeys(written, {"metadata", "annotations"});
  doc::Value annotations = *after;
  bool has_notes = false;
  for (const std::string_view key :
       {"kyverno.io/verify-images", "kyverno.io/verify-images-scoped"}) {
    if (annotations.Find(key) == nullptr) continue;
    has_notes = true;
    const doc::Value* old = before != nullptr && before->is_map() ? before->Find(key) : nullptr;
    annotations = old == nullptr ? doc::WithoutEntry(arena, annotations, key)
                                 : doc::WithEntry(arena, annotations, key, *old);
  }
  if (!has_notes) return mutated;
  const bool is_empty = annotations.size() == 0;
  if (is_empty && before != nullptr && !before->is_map()) annotations = *before;
  const doc::Value metadata = doc::MapAt(mutated, "metadata");
  return doc::WithEntry(arena, mutated, "metadata",
                        is_empty && before == nullptr
                            ? doc::WithoutEntry(arena, metadata, "annotations")
                            : doc::WithEntry(arena, metadata, "annotations", annotations));
}

std::vector<const policy::PolicyInfo*> PoliciesThatMustNotPin(
    std::span<const policy::ResultRow> rows, world::PolicySources& sources) {
  std::vector<const policy::PolicyInfo*> policies;
  bool has_failed = false;
  for (const policy::ResultRow& row : rows) {
    if (!IsImageCheck(row, sources)) continue;
    policies.push_back(row.policy);
    has_failed = has_failed || row.ignored_error || report::IsFinding(row.outcome);
  }
  if (!has_failed) policies.clear();
  return policies;
}

}  // namespace portcullis::pipeline
