#include "mistakes/unknown_members.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/text.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "guide/members.h"
#include "mistakes/matched_objects.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "pattern/anchor.h"
#include "policy/common/field_errors.h"
#include "variables/template.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
using guide::KnownVariables;
using guide::Members;
using guide::UnknownMember;
using policy::Child;
using policy::Index;

// The path of a member whose key may be anything.
std::string Below(std::string path, std::string_view key) {
  doc::AppendStep(&path, doc::PathStep(std::string(key)));
  return path;
}

// ---- documents ----------------------------------------------------------------------------------

class Finder {
 public:
  Finder(const input::Document& document, const schema::TypeTable& types)
      : document_(document),
        types_(types),
        expressions_(model::ExpressionsOf(doc::FieldAt(document.root, "spec"))) {}

  // A policy whose texts are expressions of CEL.
  void CelPolicy(const Value& spec) {
    if (IsAboutRequests(document_.root)) CelPart(spec, "spec", ObjectOfConstraints(spec, types_));
  }

  void ClassicRule(const Value& rule, const std::string& path) {
    const Members object = ObjectOfRule(rule, types_);
    const KnownVariables variables = {{"request.object", object}, {"request.oldObject", object}};
    const std::vector<model::Field> targets = model::DecodeRule(rule).targets;
    Members patched = targets.empty() ? object : Members::Nothing();
    for (const model::Field& target : targets)
      patched = Members::Either(patched, ObjectNamed(target.value, types_));
    Part(rule, path, variables, {object, patched, object});
  }

  void ExceptionConditions(const Members& object) {
    Part(doc::FieldAt(document_.root, {"spec", "conditions"}), "spec.conditions",
         {{"request.object", object}, {"request.oldObject", object}}, {});
  }

  std::vector<base::Error> Take() {
    for (base::Error& error : found_) error.span = world::LocateError(document_, error);
    return std::move(found_);
  }

 private:
  // What patterns and patches of a rule describe.
  struct Shapes {
    Members object;
    Members patched;  // by `patchStrategicMerge`
    Members pattern;  // by `pattern`: the object, or an element of it
  };

  void Add(std::string path, std::string text, std::string hint) {
    base::Error error(base::ErrorCode::kUnknownField, std::move(text), std::move(path));
    error.hint = std::move(hint);
    found_.push_back(std::move(error));
  }

  void CelPart(const Value& part, const std::string& path, const Members& object) {
    KnownVariables variables = VariablesOfRequest(object, types_);
    if (const Value kind = model::CelSpec(part).param_kind(); !kind.is_null()) {
      variables.emplace("params", ObjectNamed(kind, types_));
    }
    const std::span<const Value> declared = model::CelSpec(part).variables();
    for (std::size_t i = 0; i < declared.size(); ++i) {
      const Members value = Cel(declared[i].StringAt("expression"),
                                Child(Index(Child(path, "variables"), i), "expression"), variables);
      variables["variables." + std::string(declared[i].StringAt("name"))] = value;
    }
    const std::string below = path + ".";
    for (const model::Expression& one : expressions_) {
      if (one.role != model::Role::kVariable && one.path.starts_with(below))
        Cel(one.source, one.path, variables);
    }
  }

  Members Cel(std::string_view source, const std::string& path, const KnownVariables& variables) {
    Members result;
    for (const UnknownMember& member : guide::UnknownMembersOfCel(source, variables, &result)) {
      cel::Issues issues;
      issues.Add(member.position, "undefined field '" + member.name + "'");
      Add(path, issues.Render(source), member.Sentence());
    }
    return result;
  }

  // A part of a rule: its patterns, and the variables in all its texts.
  void Part(const Value& part, const std::string& path, const KnownVariables& variables,
            const Shapes& shapes) {
    if (part.is_string()) return Holes(part, path, variables);
    if (part.is_list()) {
      for (std::size_t i = 0; i < part.size(); ++i) {
        Part(part.as_list()[i], Index(path, i), variables, shapes);
      }
    }
    if (!part.is_map()) return;
    for (const doc::MapEntry& entry : part.as_map()) {
      if (!entry.key.is_string()) continue;
      const std::string_view name = entry.key.as_string();
      const std::string at = Below(path, name);
      if (name == "match" || name == "exclude") continue;
      if (name == model::field::kForeach) {
        Loops(entry.value, at, variables, shapes);
        continue;
      }
      if (name == "cel" && entry.value.is_map()) {
        CelPart(entry.value, at, shapes.object);
        continue;
      }
      if (name == "pattern") Pattern(entry.value, at, shapes.pattern);
      if (name == model::field::kAnyPattern) Pattern(entry.value, at, shapes.pattern.List());
      if (name == model::field::kMerge) Pattern(entry.value, at, shapes.patched);
      if (name == "generate" && entry.value.is_map()) {
        const Value* data = doc::Member(entry.value, "data");
        if (data != nullptr) Pattern(*data, Child(at, "data"), ObjectNamed(entry.value, types_));
      }
      Part(entry.value, at, variables, shapes);
    }
  }

  void Loops(const Value& loops, const std::string& path, const KnownVariables& variables,
             const Shapes& shapes) {
    if (!loops.is_list()) return;
    for (std::size_t i = 0; i < loops.size(); ++i) {
      const Value& loop = loops.as_list()[i];
      const std::string at = Index(path, i);
      if (!loop.is_map()) continue;
      Members list;
      Jmespath(loop.StringAt("list"), Child(at, "list"), variables, &list);
      KnownVariables inside = variables;
      inside["element"] = list.Item();
      Part(loop, at, inside, {shapes.object, shapes.patched, list.Item()});
    }
  }

  void Holes(const Value& text, const std::string& path, const KnownVariables& variables) {
    if (text.as_string().find("{{") == std::string_view::npos) return;
    const variables::Template whole = variables::Template::Compile(text, {}, arena_);
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.expression != nullptr) Jmespath(hole.expression->text(), path, variables, nullptr);
    }
  }

  void Jmespath(std::string_view source, const std::string& path, const KnownVariables& variables,
                Members* result) {
    for (UnknownMember& member : guide::UnknownMembersOfJmespath(source, variables, result)) {
      Add(path, std::move(member.text), std::move(member.hint));
    }
  }

  void Pattern(const Value& pattern, const std::string& path, const Members& at) {
    if (pattern.is_list()) {
      const Members item = at.Item();
      for (std::size_t i = 0; i < pattern.size(); ++i) {
        Pattern(pattern.as_list()[i], Index(path, i), item);
      }
    }
    if (!pattern.is_map()) return;
    for (const doc::MapEntry& entry : pattern.as_map()) {
      if (!entry.key.is_string()) continue;
      const std::string_view written = entry.key.as_string();
      const std::string_view name = pattern::ReadAnchor(written).key;
      // `$patch` says how to merge.
      if (name.starts_with('$') || base::HasWildcard(name) ||
          name.find("{{") != std::string_view::npos) {
        continue;
      }
      std::vector<UnknownMember> unknown;
      const Members below = at.Member(name, unknown);
      for (UnknownMember& member : unknown) {
        Add(Below(path, written), std::move(member.text), std::move(member.hint));
      }
      Pattern(entry.value, Below(path, written), below);
    }
  }

  const input::Document& document_;
  const schema::TypeTable& types_;
  const std::vector<model::Expression> expressions_;
  base::Arena arena_;
  std::vector<base::Error> found_;
};

}  // namespace

std::vector<base::Error> FindUnknownMembers(const input::Document& policy,
                                            const schema::TypeTable& types) {
  const Value* spec = doc::Member(policy.root, "spec");
  if (spec == nullptr || !spec->is_map()) return {};
  Finder finder(policy, types);
  const std::string_view group = schema::ParseApiVersion(policy.api_version).group;
  if (group == "admissionregistration.k8s.io" || group == "policies.kyverno.io") {
    finder.CelPolicy(*spec);
  } else if (group == "kyverno.io") {
    const std::span<const Value> rules = doc::Items(*spec, "rules");
    for (std::size_t i = 0; i < rules.size(); ++i) {
      if (rules[i].is_map()) finder.ClassicRule(rules[i], Index("spec.rules", i));
    }
  }
  return finder.Take();
}

std::vector<base::Error> FindUnknownMembersOfConditions(const input::Document& exception,
                                                        const guide::Members& object,
                                                        const schema::TypeTable& types) {
  Finder finder(exception, types);
  finder.ExceptionConditions(object);
  return finder.Take();
}

}  // namespace portcullis::mistakes
