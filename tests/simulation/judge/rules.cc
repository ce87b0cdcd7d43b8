#include "judge/rules.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <utility>

#include "base/text.h"
#include "go/encoding.h"
#include "json/json.h"
#include "seeded_scheduler.h"

namespace portcullis::simulation {
namespace {

constexpr std::string_view kModelAnnotation = "simulation/classic-equivalent";

std::string KeyFor(std::string_view kind, std::string_view ns, std::string_view name) {
  std::string plural(kind);
  for (char& letter : plural) letter = static_cast<char>(std::tolower(letter));
  return Fill("%1s/%2/%3", {plural, ns, name});
}

// What becomes of the objects after the rule's deletion is no part of what the rule wants.
std::string TextWithoutOrphaning(const Value& rule, std::string_view field) {
  base::Arena arena;
  const Value settings =
      doc::WithoutEntry(arena, MapAt(rule, field), "orphanDownstreamOnPolicyDelete");
  return json::ToString(doc::WithEntry(arena, rule, field, settings));
}

std::vector<std::string> SplitAt(char separator, std::string_view text) {
  std::vector<std::string> out(1);
  for (const char letter : text)
    letter == separator ? void(out.emplace_back()) : out.back().push_back(letter);
  return out;
}

std::string TextOfLeaf(const Value& leaf) {
  return leaf.is_string() ? std::string(leaf.as_string()) : json::ToString(leaf);
}

void Flatten(const Value& value, const std::string& path, Fields& out) {
  if (value.is_map()) {
    for (const auto& [key, member] : value.as_map())
      Flatten(member, Fill("%1/%2", {path, key.as_string()}), out);
  } else if (value.is_list()) {
    for (std::size_t i = 0; i < value.size(); ++i)
      Flatten(value.as_list()[i], Fill("%1/%2", {path, std::to_string(i)}), out);
  } else if (!value.is_null()) {
    out[path] = TextOfLeaf(value);
  }
}

// Returns the only resource filter of the rule's `match` or `exclude`, or null.
Value FilterOf(const Value& part, std::string_view member) {
  const auto filters = doc::Items(MapAt(part, member), "any");
  return filters.empty() ? Value() : MapAt(filters.front(), "resources");
}

bool HasLabels(const Value& selector, const Value& trigger) {
  for (const auto& [key, value] : MapAt(selector, "matchLabels").as_map()) {
    if (LabelsOf(trigger).StringAt(key.as_string()) != value.as_string()) return false;
  }
  // The only operator of the histories' selectors is Exists.
  return std::ranges::all_of(doc::Items(selector, "matchExpressions"), [&](const Value& one) {
    return LabelsOf(trigger).Find(one.StringAt("key")) != nullptr;
  });
}

bool Selects(const Value& filter, const Value& trigger) {
  const auto allows = [&](std::string_view list, std::string_view text) {
    const auto patterns = doc::Items(filter, list);
    return patterns.empty() || std::ranges::any_of(patterns, [&](const Value& pattern) {
             return base::WildcardMatch(pattern.as_string(), text);
           });
  };
  if (filter.is_null() || !allows("kinds", trigger.StringAt("kind")) ||
      !allows("namespaces", HomeOf(trigger)) || !allows("names", MetadataField(trigger, "name")))
    return false;
  return HasLabels(MapAt(filter, "selector"), trigger);
}

// Each exception of the histories covers all rules of one policy.
bool HasException(const Rule& rule, const Value& trigger, const Objects& objects) {
  constexpr std::string_view kPrefix = "policyexceptions/";
  for (auto at = objects.lower_bound(std::string(kPrefix));
       at != objects.end() && at->first.starts_with(kPrefix); ++at) {
    const Value spec = MapAt(at->second, "spec");
    if (doc::Items(spec, "exceptions").front().StringAt("policyName") == rule.policy &&
        Selects(FilterOf(spec, "match"), trigger))
      return true;
  }
  return false;
}

// Evaluates one classic rule, and adds its result to an outcome.
class PartEvaluation {
 public:
  PartEvaluation(const Value& trigger, std::string_view requester, const Objects& objects,
                 Outcome& outcome)
      : trigger_(trigger), requester_(requester), objects_(objects), outcome_(outcome) {}

  void Run(const Value& part) {
    if (!Selects(FilterOf(part, "match"), trigger_) || Selects(FilterOf(part, "exclude"), trigger_))
      return;
    // The only operator of the histories' preconditions is GreaterThan.
    for (const Value& condition : doc::Items(MapAt(part, "preconditions"), "all")) {
      if (std::stoi(Substitute(condition.StringAt("key"))) <= doc::IntegerAt(condition, "value"))
        return;
    }
    RunMatched(part);
  }

  void RunMatched(const Value& part) {
    outcome_.matches = true;
    for (const Value& entry : doc::Items(part, "context")) {
      context_name_ = entry.StringAt("name");
      context_ = LookUp("ConfigMap", MapAt(entry, "configMap"));
    }
    const Value generate = MapAt(part, "generate");
    if (generate.Find("foreach") == nullptr) return Generate(generate);
    for (const Value& loop : doc::Items(generate, "foreach")) {
      // The only list of the histories' loops is split(VARIABLE, ',').
      const std::string_view list = loop.StringAt("list");
      const std::size_t begin = list.find('(') + 1;
      for (std::string& element :
           SplitAt(',', Variable(list.substr(begin, list.find(',') - begin)))) {
        element_ = std::move(element);
        Generate(loop);
      }
    }
  }

 private:
  Value LookUp(std::string_view kind, const Value& reference) {
    const auto found = objects_.find(KeyFor(kind, Substitute(reference.StringAt("namespace")),
                                            Substitute(reference.StringAt("name"))));
    const Value object = found == objects_.end() ? Value() : found->second;
    outcome_.answers += json::ToString(FieldAt(object, "data")) + ";";
    return object;
  }

  std::string FieldOf(Value value, std::string_view path) {
    for (const std::string& key : SplitAt('.', path)) value = FieldAt(value, key);
    outcome_.fails |= value.is_null();
    return TextOfLeaf(value);
  }

  std::string Variable(std::string_view name) {
    constexpr std::string_view kTrigger = "request.object.";
    if (name == "request.namespace") return std::string(HomeOf(trigger_));
    if (name == "request.userInfo.username") return std::string(requester_);
    if (name == "element") return element_;
    if (name.starts_with("random(")) return "*";
    if (name.starts_with(kTrigger)) return FieldOf(trigger_, name.substr(kTrigger.size()));
    if (!name.starts_with(context_name_ + ".")) Abort(Fill("the judge does not know %1", {name}));
    return FieldOf(context_, name.substr(context_name_.size() + 1));
  }

  // In an address, each variable is `*`, apart from the trigger's name and namespace.
  std::string Substitute(std::string_view text, bool is_address = false) {
    const std::size_t begin = text.find("{{");
    if (begin == std::string_view::npos) return std::string(text);
    const std::size_t end = text.find("}}", begin);
    const std::string_view name = text.substr(begin + 2, end - begin - 2);
    const bool is_known = !is_address || name.ends_with(".name") || name.ends_with(".namespace");
    return Fill("%1%2%3", {text.substr(0, begin), is_known ? Variable(name) : "*",
                           Substitute(text.substr(end + 2), is_address)});
  }

  void Generate(const Value& target) {
    if (const Value list = MapAt(target, "cloneList"); list.size() != 0)
      return CloneSecrets(list.StringAt("namespace"), Substitute(target.StringAt("namespace")));
    const std::string_view kind = target.StringAt("kind");
    const std::string key = KeyFor(kind, target.StringAt("namespace"), target.StringAt("name"));
    outcome_.addresses.push_back(Substitute(key, /*is_address=*/true));
    Wanted wanted{
        .key = Substitute(key), .content = {}, .is_clone = target.Find("clone") != nullptr};
    const Value content =
        wanted.is_clone ? LookUp(kind, MapAt(target, "clone")) : MapAt(target, "data");
    if (wanted.is_clone && content.is_null()) return;
    for (const auto& [path, text] : FieldsOf(content)) wanted.content[path] = Substitute(text);
    outcome_.objects.push_back(std::move(wanted));
  }

  void CloneSecrets(std::string_view from, std::string_view to) {
    outcome_.addresses.push_back(KeyFor("Secret", to, "*"));
    outcome_.answers += "list;";
    const std::string prefix = KeyFor("Secret", from, "");
    for (const auto& [key, source] : objects_) {
      if (!key.starts_with(prefix)) continue;
      outcome_.answers += key + json::ToString(FieldAt(source, "data"));
      outcome_.objects.push_back(
          {KeyFor("Secret", to, MetadataField(source, "name")), FieldsOf(source), true});
    }
  }

  const Value& trigger_;
  const std::string_view requester_;
  const Objects& objects_;
  Outcome& outcome_;
  std::string context_name_;
  Value context_;
  std::string element_;
};

}  // namespace

bool Rule::StartsOn(std::string_view operation) const {
  return operations.empty() ? operation != "DELETE"
                            : std::ranges::count(operations, operation) != 0;
}

std::string ModelAnnotation(std::string_view classic) {
  return Fill(R"("%1":"%2")", {kModelAnnotation, go::Base64Encode(classic)});
}

Value ClassicFormOf(const Value& object, ApiServer& server) {
  const std::string_view text =
      MapAt(object, {"metadata", "annotations"}).StringAt(kModelAnnotation);
  return text.empty() ? object : server.Parse(*go::Base64Decode(text));
}

std::vector<Rule> RulesOf(const Value& policy, ApiServer& server) {
  const Value spec = MapAt(policy, "spec");
  Rule rule;
  rule.policy = MetadataField(policy, "name");
  rule.policy_uid = UidOf(policy);
  rule.ns = MetadataField(policy, "namespace");
  rule.uses_server_side_apply = doc::BoolAt(spec, "useServerSideApply");
  if (policy.StringAt("kind") == "GeneratingPolicy") {
    const Value annotations = MapAt(policy, {"metadata", "annotations"});
    for (const Value& part : doc::Items(MapAt(ClassicFormOf(policy, server), "spec"), "rules"))
      rule.parts.push_back(part);
    const auto has = [&](std::string_view setting) {
      return doc::BoolAt(spec, {"evaluation", setting, "enabled"});
    };
    rule.text = TextWithoutOrphaning(spec, "evaluation");
    rule.operations = doc::StringsAt(
        doc::Items(MapAt(spec, "matchConstraints"), "resourceRules").front(), "operations");
    rule.object_selector = MapAt(spec, {"matchConstraints", "objectSelector"});
    rule.synchronizes = has("synchronize");
    rule.generates_existing = has("generateExisting");
    rule.orphans = has("orphanDownstreamOnPolicyDelete");
    const std::string_view failure_policy = annotations.StringAt("portcullis/failure-policy");
    rule.fails_closed = failure_policy == "Fail";
    rule.has_default_failure_policy = failure_policy.empty();
    return {rule};
  }
  std::vector<Rule> out;
  for (const Value& part : doc::Items(spec, "rules")) {
    if (part.Find("generate") == nullptr) continue;
    rule.name = part.StringAt("name");
    rule.text = TextWithoutOrphaning(part, "generate");
    if (spec.StringAt("applyRules") == "One") rule.rivals.append_range(rule.parts);
    for (const Value& rival : rule.rivals) rule.text += json::ToString(FilterOf(rival, "match"));
    rule.parts = {part};
    rule.operations = doc::StringsAt(FilterOf(part, "match"), "operations");
    rule.synchronizes = doc::BoolAt(part, {"generate", "synchronize"});
    rule.generates_existing = doc::BoolAt(part, {"generate", "generateExisting"});
    rule.orphans = doc::BoolAt(part, {"generate", "orphanDownstreamOnPolicyDelete"});
    rule.fails_closed = spec.StringAt("failurePolicy") != "Ignore";
    out.push_back(rule);
  }
  return out;
}

Outcome Evaluate(const Rule& rule, const Value& trigger, std::string_view requester,
                 const Objects& objects) {
  Outcome out;
  if (HomeOf(trigger) == "portcullis" ||
      (!rule.ns.empty() && rule.ns != MetadataField(trigger, "namespace")))
    return out;
  const bool is_excepted = HasException(rule, trigger, objects);
  for (const Value& rival : rule.rivals) {
    if (Selects(FilterOf(rival, "match"), trigger) && !is_excepted) return out;
  }
  const bool skips_conditions =
      is_excepted && rule.name.empty() && HasLabels(rule.object_selector, trigger);
  for (const Value& part : rule.parts) {
    PartEvaluation evaluation(trigger, requester, objects, out);
    skips_conditions ? evaluation.RunMatched(part) : evaluation.Run(part);
  }
  out.is_exempt = out.matches && is_excepted;
  out.fails &= !out.is_exempt;
  if (out.IsInDoubt()) out.objects.clear();
  return out;
}

std::string KeyOfObject(const Value& object) {
  return KeyFor(object.StringAt("kind"), MetadataField(object, "namespace"),
                MetadataField(object, "name"));
}

Fields FieldsOf(const Value& object) {
  Fields out;
  for (const std::string_view member : {"data", "spec", "roleRef", "subjects"})
    Flatten(FieldAt(object, member), Fill("/%1", {member}), out);
  if (object.StringAt("kind") == "Secret") {
    for (auto& [path, text] : out) text = *go::Base64Decode(text);
  }
  Flatten(FieldAt(object, "stringData"), "/data", out);
  for (const std::string_view member : {"labels", "annotations"}) {
    for (const auto& [key, value] : MapAt(object, {"metadata", member}).as_map()) {
      const std::string_view name = key.as_string();
      if (!name.starts_with("generate.kyverno.io/") && !name.starts_with("portcullis/") &&
          !name.starts_with(kToolPrefix) && name != "app.kubernetes.io/managed-by" &&
          name != "deployment.kubernetes.io/revision")
        out[Fill("/%1/%2", {member, name})] = value.as_string();
    }
  }
  return out;
}

Fields FieldsFor(const Rule& rule, const Value& object) {
  Fields out = FieldsOf(object);
  if (rule.uses_server_side_apply) out.erase(Fill("/annotations/%1", {kLastApplied}));
  return out;
}

bool Fits(const Fields& wanted, const Fields& actual) {
  return std::ranges::equal(wanted, actual, [](const auto& pattern, const auto& field) {
    return pattern.first == field.first && base::WildcardMatch(pattern.second, field.second);
  });
}

}  // namespace portcullis::simulation
