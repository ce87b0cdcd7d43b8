// The parts of a policy whose form its schema leaves free.

#include <algorithm>
#include <span>
#include <string>

#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/fields.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Field;
using enum doc::FieldType;

class FreeForms {
 public:
  explicit FreeForms(doc::FieldFindings& out) : out_(out) {}

  void Rule(const model::Rule& rule, const std::string& path) {
    Conditions(&rule.preconditions.value, Child(path, "preconditions"));
    Deny(rule.validate.value, Child(path, "validate"));
    Loops(rule.validate, path, kValidateLoopFields);
    Loops(rule.mutate, path, kMutateLoopFields);
    for (const model::Field& target : rule.targets)
      Conditions(doc::Member(target.value, "preconditions"),
                 path + "." + target.path + ".preconditions");
    for (const model::ImageCheck& images : rule.images) {
      const doc::Value* validate = doc::Member(images.value, "validate");
      if (validate != nullptr) Deny(*validate, path + "." + images.path + ".validate");
    }
  }

 private:
  // Only members that are not known: types are checked where the parts are compiled.
  void Take(const doc::Value& value, const Field& field, const std::string& path) {
    doc::FieldFindings found = doc::CheckMembers(value, field, path);
    for (std::size_t i = 0; i < found.unknown.size(); ++i) {
      if (std::ranges::find(out_.unknown, found.unknown[i]) != out_.unknown.end()) continue;
      out_.unknown.push_back(std::move(found.unknown[i]));
      out_.hints.push_back(std::move(found.hints[i]));
    }
  }

  // `{any: [...], all: [...]}`, or the conditions themselves.
  void Conditions(const doc::Value* conditions, const std::string& path) {
    if (conditions == nullptr) return;
    if (conditions->is_map()) Take(*conditions, {"", kObject, kConditionsFields}, path);
    if (conditions->is_list()) Take(*conditions, {"", kObjects, kConditionFields}, path);
  }

  void Deny(const doc::Value& body, const std::string& path) {
    const doc::Value* deny = doc::Member(body, "deny");
    if (deny == nullptr) return;
    Conditions(doc::Member(*deny, "conditions"), Child(path, "deny.conditions"));
  }

  // Documents are not nested deeper than readers allow.
  template <typename Part>
  void Loops(const Part& owner, const std::string& rule_path, std::span<const Field> fields) {
    for (const Part& loop : owner.loops) {
      const std::string at = rule_path + "." + loop.path;
      Take(loop.value, {"", kObject, fields}, at);
      Deny(loop.value, at);
      Loops(loop, rule_path, fields);
    }
  }

  doc::FieldFindings& out_;
};

}  // namespace

void FindUnreadMembers(const doc::Value& document, doc::FieldFindings& findings) {
  const doc::Value* spec = doc::Member(document, "spec");
  if (spec == nullptr || !spec->is_map()) return;
  const std::vector<model::Rule> rules = model::DecodePolicy(*spec).rules;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    FreeForms(findings).Rule(rules[i], Index("spec.rules", i));
  }
}

}  // namespace portcullis::policy::kyverno::classic
