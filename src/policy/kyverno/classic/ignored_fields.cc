#include "policy/kyverno/classic/ignored_fields.h"

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "doc/fields.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/fields.h"
#include "policy/kyverno/classic/mutate.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using enum doc::FieldType;

constexpr doc::Field kImageExtractorFields[] = {
    {"filter", kString}, {"jmesPath", kString},       {"key", kString},
    {"name", kString},   {"path", kString, {}, true}, {"value", kString},
};
constexpr doc::Field kPatchOperationFields[] = {
    {"from", kAny}, {"op", kAny}, {"path", kAny}, {"value", kAny}};

class IgnoredFieldFinder {
 public:
  void VisitRule(const model::Rule& rule, const std::string& path) {
    const doc::Value extractors = doc::MapAt(rule.written, "imageExtractors");
    for (const auto& [kind, list] : extractors.as_map()) {
      if (kind.is_string())
        VisitExtractors(list, Child(Child(path, "imageExtractors"), kind.as_string()));
    }
    for (const model::ImageCheck& check : rule.images) {
      const std::string at = Child(path, check.path);
      VisitAttestorSets(check.value, at);
      const auto attestations = doc::Items(check.value, "attestations");
      for (std::size_t i = 0; i < attestations.size(); ++i)
        VisitAttestorSets(attestations[i], Index(Child(at, "attestations"), i));
    }
    if (const model::Field& manifests = rule.validate.manifests; manifests)
      VisitAttestorSets(manifests.value, Child(path, manifests.path));
    VisitPatches(rule.mutate, path);
  }

  base::ErrorList Take() { return std::move(found_); }

 private:
  // Adds a warning for each member of `value` that `field` does not know or does not allow in that
  // form.
  void Compare(const doc::Value& value, const doc::Field& field, const std::string& path) {
    const doc::FieldFindings findings = doc::CheckMembers(value, field, path);
    found_.insert(found_.end(), findings.errors.begin(), findings.errors.end());
    for (std::size_t i = 0; i < findings.unknown.size(); ++i) {
      found_.emplace_back(base::ErrorCode::kInvalid, "this unknown field is ignored",
                          findings.unknown[i]);
      if (!findings.hints[i].empty())
        found_.back().hint = "did you mean \"" + findings.hints[i] + "\"?";
    }
  }

  void VisitExtractors(const doc::Value& list, const std::string& path) {
    Compare(list, {"", kObjects, kImageExtractorFields}, path);
    for (std::size_t i = 0; list.is_list() && i < list.size(); ++i) {
      const doc::Value& extractor = list.as_list()[i];
      if (extractor.StringAt("filter").empty() || !extractor.StringAt("key").empty()) continue;
      found_.emplace_back(base::ErrorCode::kInvalid, "a filter without `key` is ignored",
                          Child(Index(path, i), "filter"));
      found_.back().hint = "set `key` to the name of the field that must equal the filter";
    }
  }

  void VisitAttestorSets(const doc::Value& owner, const std::string& path) {
    const auto sets = doc::Items(owner, "attestors");
    for (std::size_t i = 0; i < sets.size(); ++i)
      VisitNestedSets(sets[i], Index(Child(path, "attestors"), i));
  }

  // Checks the attestor sets nested in `set`. The recursion is bounded, because the parsers limit a
  // document's depth.
  void VisitNestedSets(const doc::Value& set, const std::string& path) {
    const auto entries = doc::Items(set, "entries");
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const doc::Value* nested = doc::Member(entries[i], "attestor");
      if (nested == nullptr || !nested->is_map()) continue;
      const std::string at = Child(Index(Child(path, "entries"), i), "attestor");
      Compare(*nested, {"", kObject, kAttestorSetFields}, at);
      VisitNestedSets(*nested, at);
    }
  }

  void VisitPatches(const model::Change& change, const std::string& rule_path) {
    for (const model::Change& loop : change.loops) VisitPatches(loop, rule_path);
    if (!change.json_patch.value.is_string()) return;
    base::Arena arena;
    const PatchText patch = PatchText::Compile(change.json_patch.value.as_string(), {}, arena);
    const doc::Value& operations = patch.written();
    // Skip anything that is not a map, because a variable may stand for one operation or for the
    // whole list.
    for (std::size_t i = 0; operations.is_list() && i < operations.size(); ++i) {
      if (operations.as_list()[i].is_map())
        Compare(operations.as_list()[i], {"", kObject, kPatchOperationFields},
                Index(Child(rule_path, change.json_patch.path), i));
    }
  }

  base::ErrorList found_;
};

}  // namespace

base::ErrorList FindIgnoredFields(const doc::Value& policy) {
  const std::vector<model::Rule> rules = model::DecodePolicy(doc::MapAt(policy, "spec")).rules;
  IgnoredFieldFinder finder;
  for (std::size_t i = 0; i < rules.size(); ++i) finder.VisitRule(rules[i], Index("spec.rules", i));
  return finder.Take();
}

}  // namespace portcullis::policy::kyverno::classic
