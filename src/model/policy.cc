// Decodes a Kyverno ClusterPolicy or Policy into plain structs, and decides as Kyverno does which
// fields count as set. A "loop" is an entry of `foreach`.

#include "model/policy.h"

#include <algorithm>
#include <utility>

#include "base/shorten.h"
#include "doc/accessors.h"
#include "model/field_names.h"

namespace portcullis::model {
namespace {

using doc::Value;

bool IsEmpty(const Value& value) {
  return (value.is_string() || value.is_list() || value.is_map()) && value.size() == 0;
}

// Returns the member `name` of `owner`. The result is unset if the member is missing or null.
Field Present(const Field& owner, std::string_view name) {
  const Value* value = doc::Member(owner.value, name);
  if (value == nullptr) return {};
  if (owner.path.empty()) return {*value, std::string(name)};
  // A policy may have thousands of nested loops, each of which stores its path, so the middle of a
  // long path is left out.
  return {*value, base::Shortened(owner.path, base::kLongestShownPath).append(".").append(name)};
}

// Returns the member `name` of `owner`. The result is unset if the member is missing, null or
// empty.
Field Filled(const Field& owner, std::string_view name) {
  Field out = Present(owner, name);
  return IsEmpty(out.value) ? Field() : std::move(out);
}

// Returns a rule's body, such as `mutate`, or an unset Field if it has no content. Go clients write
// the bodies that a rule lacks as `mutate: {}` and `generate: {clone: {}, cloneList: {}}`.
Field Body(const Field& rule, std::string_view name) {
  const auto is_unset = [](const doc::MapEntry& entry) {
    const std::string_view key = entry.key.as_string();
    return entry.value.is_null() ||
           ((key == "clone" || key == field::kCloneList || key == field::kJsonPatch) &&
            IsEmpty(entry.value));
  };
  Field out = Filled(rule, name);
  return out.value.is_map() && std::ranges::all_of(out.value.as_map(), is_unset) ? Field()
                                                                                 : std::move(out);
}

std::vector<Field> ItemsOf(const Field& list) {
  std::vector<Field> out;
  for (const Value& item : list.items())
    out.push_back({item, list.path + "[" + std::to_string(out.size()) + "]"});
  return out;
}

// Returns the `foreach` of `owner`. An empty list is set directly below `validate`, `mutate` or
// `generate`, where it leaves the rule nothing to do. Inside another loop it counts as unset.
Field LoopsOf(const Field& owner, bool is_loop) {
  Field out = Present(owner, field::kForeach);
  return is_loop && out.items().empty() ? Field() : std::move(out);
}

// Returns a Check, Change or Generation that has only the value and path of `place`.
template <typename Part>
Part PartAt(const Field& place) {
  Part out;
  out.value = place.value;
  out.path = place.path;
  return out;
}

Check DecodeCheck(const Field& place, bool is_loop) {
  using enum Check::Form;
  auto out = PartAt<Check>(place);
  if (!is_loop) {
    out.manifests = Present(place, "manifests");
    if (Present(out.manifests, "attestors").items().empty()) out.manifests = {};
    out.pod_security = Present(place, "podSecurity");
    out.cel = Present(place, "cel");
    out.assertion = Present(place, "assert");
  }
  out.deny = Present(place, "deny");
  out.pattern = Present(place, "pattern");
  out.any_pattern = Present(place, field::kAnyPattern);
  out.foreach = LoopsOf(place, is_loop);
  for (const Field& loop : ItemsOf(out.foreach)) out.loops.push_back(DecodeCheck(loop, true));

  const std::pair<Check::Form, const Field*> forms[] = {{kManifests, &out.manifests},
                                                        {kPodSecurity, &out.pod_security},
                                                        {kCel, &out.cel},
                                                        {kDeny, &out.deny},
                                                        {kPattern, &out.pattern},
                                                        {kAnyPattern, &out.any_pattern},
                                                        {kLoops, &out.foreach}};
  for (const auto& [form, written] : forms) {
    if (!*written) continue;
    ++out.forms;
    const bool checks_nothing = (form == kPodSecurity || form == kCel) && IsEmpty(written->value);
    if (out.form == kNone && !checks_nothing) out.form = form;
  }
  if (out.forms == 0) {
    out.forms = out.assertion ? 1 : 0;
  } else if (IsEmpty(out.assertion.value)) {
    out.assertion = {};
  }
  return out;
}

Change DecodeChange(const Field& place, bool is_loop) {
  using enum Change::Form;
  auto out = PartAt<Change>(place);
  out.merge = Present(place, field::kMerge);
  out.json_patch = Present(place, field::kJsonPatch);
  if (out.json_patch.text().empty()) out.json_patch = {};
  const Field loops = LoopsOf(place, is_loop);
  for (const Field& loop : ItemsOf(loops)) out.loops.push_back(DecodeChange(loop, true));
  if (loops) {
    out.form = kLoops;
  } else if (out.merge) {
    out.form = kMerge;
  } else if (out.json_patch) {
    out.form = kJsonPatch;
  }
  // A strategic merge puts new list items in front, so by default its loop starts at the last
  // element to keep their order.
  const std::string_view order = place.value.StringAt("order");
  out.descends = order.empty() ? static_cast<bool>(out.merge) : order == "Descending";
  return out;
}

Generation DecodeGeneration(const Field& place, bool is_loop) {
  auto out = PartAt<Generation>(place);
  out.data = Present(place, "data");
  out.clone = Filled(place, "clone");
  out.clone_list = Filled(place, field::kCloneList);
  out.synchronizes = doc::BoolAt(place.value, "synchronize");
  out.orphans = doc::BoolAt(place.value, field::kOrphan);
  const Field loops = is_loop ? Field() : LoopsOf(place, false);
  out.has_loops = static_cast<bool>(loops);
  for (const Field& loop : ItemsOf(loops)) out.loops.push_back(DecodeGeneration(loop, true));
  return out;
}

Actions ActionsOfCheck(const Field& check) {
  return {Filled(check, field::kFailureAction), Filled(check, "failureActionOverrides")};
}

// Returns the rule's type. A rule with several bodies is invalid. `generate` then takes priority,
// because the rule may have generated objects earlier.
RuleType TypeOf(const Rule& rule, bool has_targets) {
  if (rule.generate) return RuleType::kGenerate;
  if (!rule.images.empty()) return RuleType::kVerifyImages;
  if (!rule.mutate) return RuleType::kValidate;
  return has_targets ? RuleType::kMutateExisting : RuleType::kMutate;
}

// Returns the empty field, such as `targets: []`, that leaves the rule nothing to do. The result is
// unset if there is none.
Field SwitchedOffBy(const Rule& rule) {
  // An empty `any` list of preconditions is never satisfied, so it also turns the rule off.
  for (const Field& one :
       {Present(rule.preconditions, "any"), Present(rule.mutate, field::kTargets),
        LoopsOf(rule.mutate, false), LoopsOf(rule.generate, false), rule.validate.foreach,
        rule.validate.pod_security, rule.validate.cel}) {
    if (IsEmpty(one.value)) return one;
  }
  return {};
}

template <typename Part>
void AddLoops(const Part& part, std::vector<Value>& out) {
  for (const Part& loop : part.loops) {
    out.push_back(loop.value);
    AddLoops(loop, out);
  }
}

}  // namespace

Action ParseAction(std::string_view text) {
  return text == "Enforce" || text == "enforce" ? Action::kEnforce : Action::kAudit;
}

int Rule::bodies() const {
  return (validate ? 1 : 0) + (mutate ? 1 : 0) + (generate ? 1 : 0) + (images.empty() ? 0 : 1);
}

std::vector<Value> Rule::Scopes() const {
  std::vector<Value> out{written};
  AddLoops(validate, out);
  AddLoops(mutate, out);
  for (const Field& target : targets) out.push_back(target.value);
  AddLoops(generate, out);
  return out;
}

bool Settings::MayEnforce(const Actions& of_rule) const {
  const auto enforces = [](const Value& entry) {
    return ParseAction(entry.StringAt("action")) == Action::kEnforce;
  };
  return DeclaredAction(of_rule) == Action::kEnforce ||
         std::ranges::any_of(of_rule.overrides.items(), enforces) ||
         std::ranges::any_of(actions.overrides.items(), enforces);
}

bool Settings::RunsOnExisting(const Rule& rule) const {
  return rule.type == RuleType::kGenerate
             ? doc::BoolAt(rule.generate.value, "generateExisting", generates_existing)
             : doc::BoolAt(rule.mutate.value, "mutateExistingOnPolicyUpdate", mutates_existing);
}

Rule DecodeRule(const Value& rule) {
  const Field root{rule, {}};
  Rule out;
  out.written = rule;
  out.name = rule.StringAt("name");
  out.preconditions = Present(root, "preconditions");
  out.validate = DecodeCheck(Body(root, "validate"), false);
  out.mutate = DecodeChange(Body(root, "mutate"), false);
  out.generate = DecodeGeneration(Body(root, "generate"), false);
  const Field targets = Present(out.mutate, field::kTargets);
  out.targets = ItemsOf(targets);
  out.actions = ActionsOfCheck(out.validate);
  for (const Field& entry : ItemsOf(Present(root, field::kVerifyImages))) {
    const Actions& own = out.images.emplace_back(ImageCheck{entry, ActionsOfCheck(entry)}).actions;
    if (own.declared && (!out.actions.declared || own.action() == Action::kEnforce))
      out.actions = own;
  }
  out.type = TypeOf(out, static_cast<bool>(targets));
  out.switched_off_by = SwitchedOffBy(out);
  out.skips_background_requests = doc::BoolAt(rule, "skipBackgroundRequests", true);
  return out;
}

Settings DecodeSettings(const Value& spec) {
  const Field root{spec, {}};
  const Value webhook = doc::MapAt(spec, field::kWebhookConfiguration);
  const std::string_view own = webhook.StringAt("failurePolicy");
  Settings out;
  out.actions = {Filled(root, "validationFailureAction"),
                 Filled(root, "validationFailureActionOverrides")};
  out.ignores_errors = (own.empty() ? spec.StringAt("failurePolicy") : own) == "Ignore";
  out.on_admission = doc::BoolAt(spec, "admission", true);
  out.in_background = doc::BoolAt(spec, "background", true);
  out.uses_server_side_apply = doc::BoolAt(spec, "useServerSideApply");
  out.generates_existing =
      doc::BoolAt(spec, "generateExisting") || doc::BoolAt(spec, "generateExistingOnPolicyUpdate");
  out.mutates_existing = doc::BoolAt(spec, "mutateExistingOnPolicyUpdate");
  out.webhook = webhook;
  out.request_conditions =
      Present(Present(root, field::kWebhookConfiguration), field::kMatchConditions);
  for (const Value& timeout :
       {doc::FieldAt(spec, "webhookTimeoutSeconds"), doc::FieldAt(webhook, "timeoutSeconds")}) {
    if (timeout.is_int()) out.timeout_seconds = timeout.as_int();
  }
  return out;
}

Policy DecodePolicy(const Value& spec) {
  Policy out{DecodeSettings(spec), {}};
  for (const Value& rule : doc::Items(spec, "rules")) out.rules.push_back(DecodeRule(rule));
  return out;
}

std::string_view EmptiedListOf(const Value& filter) {
  const Value resources = doc::MapAt(filter, "resources");
  for (const std::string_view name : {"namespaces", "names"}) {
    if (resources.Find(name) != nullptr &&
        std::ranges::none_of(doc::Items(resources, name), &Value::is_string))
      return name;
  }
  return {};
}

Value CloneListOf(const Value& generation) {
  const Value* list = doc::Member(generation, field::kCloneList);
  return list != nullptr && list->is_map() ? *list : Value::EmptyMap();
}

}  // namespace portcullis::model
