#include "autogen/classic.h"

#include <algorithm>
#include <array>
#include <utility>

#include "autogen/controllers.h"
#include "base/strings.h"
#include "base/text.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/edit.h"
#include "model/field_names.h"

namespace portcullis::autogen {

namespace {

using doc::Items;
using doc::Member;
using doc::Value;
namespace field = model::field;

constexpr std::string_view kPod = "Pod";
constexpr std::string_view kCronJobKind = "CronJob";
constexpr std::string_view kGeneratedPrefix = "autogen-";

std::string Texts(std::initializer_list<std::string_view> parts) {
  std::string text;
  for (const std::string_view part : parts) text += part;
  return text;
}

// ---- kinds --------------------------------------------------------------------------------------

// The selectors of all workloads but CronJobs, by kind: {"Deployment", "apps/v1/Deployment"}.
std::vector<std::pair<std::string, std::string>> KnownWorkloads() {
  std::vector<std::pair<std::string, std::string>> known;
  for (const Target& target : ChooseControllers(Value::EmptyMap()).defaults) {
    known.emplace_back(target.kind, Texts({target.group, "/", target.version, "/", target.kind}));
  }
  known.emplace_back("ReplicationController", "v1/ReplicationController");
  return known;
}

// Whether a selector such as `v1/Pod` or `Pod/exec` is about Pods. No group, version or subresource
// is called so.
bool IsAboutPods(std::string_view selector) {
  while (!selector.empty()) {
    const std::size_t end = std::min(selector.find_first_of("/."), selector.size());
    if (selector.substr(0, end) == kPod) return true;
    selector.remove_prefix(std::min(end + 1, selector.size()));
  }
  return false;
}

bool HasPods(std::span<const Value> kinds) {
  return std::any_of(kinds.begin(), kinds.end(), [](const Value& kind) {
    return kind.is_string() && IsAboutPods(kind.as_string());
  });
}

struct Choice {
  std::vector<std::string> names;      // as the annotation has them
  std::vector<std::string> selectors;  // for the generated rule
};

struct Choices {
  Choice defaults;
  Choice cronjobs;
  std::vector<std::string> warnings;
};

void ChooseNamed(std::string_view names, Choices& choices) {
  const auto known = KnownWorkloads();
  std::vector<std::string> unknown;
  while (!names.empty()) {
    const std::size_t end = std::min(names.find(','), names.size());
    const std::string name(names.substr(0, end));
    names.remove_prefix(std::min(end + 1, names.size()));
    const auto workload = std::find_if(known.begin(), known.end(),
                                       [&](const auto& entry) { return entry.first == name; });
    if (workload != known.end()) {
      choices.defaults.names.push_back(name);
      choices.defaults.selectors.push_back(workload->second);
    } else if (name == kCronJobKind) {
      choices.cronjobs.names.push_back(name);
    } else if (!name.empty()) {
      unknown.push_back(name);
      choices.warnings.push_back(
          Texts({"autogen: unknown Pod controller \"", name, "\" in ", kControllersAnnotation,
                 "; separate names with commas and no spaces"}));
      // With a blank it is found by those who look for the word only.
      if (name.find(kCronJobKind) != std::string::npos) choices.cronjobs.names.push_back(name);
    }
  }
  // Beside known names others mean nothing; alone they are taken for kinds.
  if (choices.defaults.names.empty()) {
    choices.defaults.names = unknown;
    choices.defaults.selectors = unknown;
  }
}

Choices Choose(const Value& policy) {
  Choices choices;
  const Value* named = doc::LookupKeys(policy, {"metadata", "annotations", kControllersAnnotation});
  if (named != nullptr && named->is_string()) {
    if (named->as_string() != "none") ChooseNamed(named->as_string(), choices);
  } else {
    for (const auto& [kind, selector] : KnownWorkloads()) {
      choices.defaults.names.push_back(kind);
      choices.defaults.selectors.push_back(selector);
    }
    choices.cronjobs.names.emplace_back(kCronJobKind);
  }
  // By kind, whatever the group.
  const auto kind = [](const std::string& selector) {
    return std::string_view(selector).substr(selector.rfind('/') + 1);
  };
  std::sort(choices.defaults.selectors.begin(), choices.defaults.selectors.end(),
            [&](const std::string& a, const std::string& b) { return kind(a) < kind(b); });
  if (!choices.cronjobs.names.empty()) choices.cronjobs.selectors.emplace_back("batch/v1/CronJob");
  return choices;
}

// ---- which policies -----------------------------------------------------------------------------

// Visits what a match or exclude block says about resources: flat, below `any` and below `all`.
// Ends when `visit` returns false.
template <typename Visit>
bool VisitResources(const Value* block, const Visit& visit) {
  if (block == nullptr) return true;
  const Value* flat = Member(*block, "resources");
  if (flat != nullptr && !visit(*flat)) return false;
  for (const std::string_view list : {"any", "all"}) {
    for (const Value& filter : Items(*block, list)) {
      const Value* resources = Member(filter, "resources");
      if (resources != nullptr && !visit(*resources)) return false;
    }
  }
  return true;
}

// What makes a rule about one Pod rather than about what Pods look like.
std::string_view WhyOnlyPods(const Value& resources) {
  if (!resources.StringAt("name").empty()) return "name";
  if (!Items(resources, "names").empty()) return "names";
  if (Member(resources, "selector") != nullptr) return "label selector";
  if (Member(resources, "annotations") != nullptr) return "annotations";
  const std::span<const Value> kinds = Items(resources, "kinds");
  if (kinds.size() > 1 && HasPods(kinds)) return "other kinds as well as Pod";
  return {};
}

// One rule decides for the whole policy.
std::string WhyNot(std::span<const model::Rule> rules) {
  const auto known = KnownWorkloads();
  bool needed = false;
  for (const model::Rule& rule : rules) {
    const auto because = [&](std::string_view what) {
      return Texts({"its rule \"", rule.name, "\" ", what});
    };
    if (rule.generate) return because("generates objects");
    const auto patches = [](const model::Change& change) {
      return static_cast<bool>(change.json_patch);
    };
    if (patches(rule.mutate) || std::ranges::any_of(rule.mutate.loops, patches))
      return because("has JSON patches");
    for (const std::string_view block : {"match", "exclude"}) {
      std::string_view only_pods;
      VisitResources(Member(rule.written, block), [&](const Value& resources) {
        only_pods = WhyOnlyPods(resources);
        for (const Value& kind : Items(resources, "kinds")) {
          if (!kind.is_string()) continue;
          const std::string_view name = kind.as_string();
          needed = needed || name == kPod || name == kCronJobKind ||
                   std::any_of(known.begin(), known.end(),
                               [&](const auto& entry) { return entry.first == name; });
        }
        return only_pods.empty();
      });
      if (!only_pods.empty()) return because(Texts({"selects by ", only_pods}));
    }
  }
  return needed ? "" : "no rule matches the kind `Pod` by that name";
}

bool IsExpanded(const Value& rule) {
  if (rule.StringAt("name").starts_with(kGeneratedPrefix)) return false;
  const auto about_pods = [&](std::string_view block, bool if_none) {
    bool any = false;
    const bool without = VisitResources(Member(rule, block), [&](const Value& resources) {
      const std::span<const Value> kinds = Items(resources, "kinds");
      any = any || !kinds.empty();
      return !HasPods(kinds);
    });
    return any ? !without : if_none;
  };
  return about_pods("match", false) && about_pods("exclude", true);
}

// ---- one rule -----------------------------------------------------------------------------------

// Returns true if `rest`, the text that follows `metadata` in JMESPath or CEL, selects the
// namespace.
bool SelectsNamespace(std::string_view rest) {
  constexpr std::string_view kSpellings[] = {
      ".namespace",    ".\"namespace\"", ".?namespace",     ".__namespace__",  ".?__namespace__",
      "['namespace']", "[?'namespace']", "[\"namespace\"]", "[?\"namespace\"]"};
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
  return std::ranges::any_of(kSpellings, [&](std::string_view spelling) {
    return rest.starts_with(spelling) &&
           (rest.size() == spelling.size() || !base::IsWordCharacter(rest[spelling.size()]));
  });
}

// Returns true if `text` is CEL that selects the Pod's `spec` or `metadata` in a way that Kyverno's
// replacement of text misses, as `object.?spec` does.
bool HasMissedSelection(std::string_view text) {
  cel::Ast ast;
  if (!cel::ParseAny(text, ast)) return false;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const auto selection = cel::AccessOf(ast, ast.node(id));
    if (!selection || ast.node(id).kind == cel::ExprKind::kSelect) continue;
    const cel::Expr& operand = ast.node(selection->owner);
    if (operand.kind == cel::ExprKind::kIdent &&
        (operand.name == "object" || operand.name == "oldObject") &&
        (selection->key == "spec" || selection->key == "metadata"))
      return true;
  }
  return false;
}

// Writes the rule for one group of workloads.
class RuleMover {
 public:
  RuleMover(Group group, const Choice& choice, base::Arena& arena) : group_(group), arena_(arena) {
    doc::ListBuilder kinds;
    for (const std::string& selector : choice.selectors)
      kinds.Add(doc::MakeString(arena, selector));
    kinds_ = kinds.Build(arena);
  }

  // Null if nothing of the rule can be said about a workload.
  Value Run(const model::Rule& rule, std::vector<std::string>& warnings) {
    constexpr std::array<std::string_view, 9> kKept{"name",
                                                    "match",
                                                    "exclude",
                                                    "context",
                                                    "preconditions",
                                                    "celPreconditions",
                                                    "skipBackgroundRequests",
                                                    field::kVerifyImages,
                                                    "reportProperties"};
    doc::MapBuilder moved;
    bool has_body = !rule.images.empty();
    for (const doc::MapEntry& entry : rule.written.as_map()) {
      const std::string_view key = entry.key.as_string();
      Value value = entry.value;
      if (key == "mutate" || key == "validate") {
        value = key == "mutate" ? Mutate(rule, warnings) : Validate(rule.validate);
        if (value.is_null()) continue;
        has_body = true;
      } else if (std::find(kKept.begin(), kKept.end(), key) == kKept.end() ||
                 (key == "preconditions" && (value.is_map() || value.is_list()) &&
                  value.size() == 0)) {
        continue;
      }
      if (key == "match" || key == "exclude") value = Filters(value, key == "match");
      if (key == "name") value = Name(rule.name);
      moved.Set(entry.key, value);
    }
    if (!has_body) return {};
    return Replace(moved.Build(arena_), static_cast<bool>(rule.validate.cel));
  }

  bool reads_namespace() const { return reads_namespace_; }
  bool has_missed_selection() const { return has_missed_selection_; }

 private:
  Value Name(std::string_view name) {
    constexpr std::size_t kMaxName = 63;
    std::string text(kGeneratedPrefix);
    if (group_ == Group::kCronJobs) text += "cronjob-";
    text += name;
    // As in Go, a character that is cut in two becomes U+FFFD.
    return doc::MakeString(arena_, base::ToValidUtf8(std::string_view(text).substr(0, kMaxName)));
  }

  // The kinds of a filter, which may say nothing of resources yet.
  Value WithKinds(const Value& filter) {
    const Value* resources = Member(filter, "resources");
    return doc::WithEntry(
        arena_, filter, "resources",
        doc::WithEntry(
            arena_, resources == nullptr || !resources->is_map() ? Value::EmptyMap() : *resources,
            "kinds", kinds_));
  }

  Value Filters(const Value& block, bool is_match) {
    if (!block.is_map()) return block;
    for (const std::string_view list : {"any", "all"}) {
      if (Items(block, list).empty()) continue;
      doc::ListBuilder filters(*block.Find(list));
      for (Value& filter : filters.items()) {
        const Value* resources = Member(filter, "resources");
        const bool pods = resources != nullptr && HasPods(Items(*resources, "kinds"));
        // Filters for other kinds stay beside the workloads, but not beside CronJobs.
        if (filter.is_map() && (pods || group_ == Group::kCronJobs)) filter = WithKinds(filter);
      }
      return doc::WithEntry(arena_, block, list, filters.Build(arena_));
    }
    const Value* resources = Member(block, "resources");
    const bool has_kinds = resources != nullptr && !Items(*resources, "kinds").empty();
    return is_match || has_kinds ? WithKinds(block) : block;
  }

  // `body` about the Pod template, as a part of the workload.
  Value Wrap(Value body) {
    const std::span<const std::string_view> steps = TemplateSteps(group_);
    for (std::size_t i = steps.size(); i-- > 0;) {
      const std::array entry{doc::MapEntry{Value::String(steps[i]), body}};
      body = doc::MakeMap(arena_, entry);
    }
    return body;
  }

  Value Mutate(const model::Rule& rule, std::vector<std::string>& warnings) {
    // A patch of other objects is about them, and not about the Pod.
    if (!rule.targets.empty()) return rule.mutate.value;
    doc::MapBuilder moved;
    if (rule.mutate.merge) {
      moved.Set(field::kMerge, Wrap(rule.mutate.merge.value));
      return moved.Build(arena_);
    }
    constexpr std::array<std::string_view, 3> kKept{"list", "context", "preconditions"};
    doc::ListBuilder entries;
    for (const model::Change& entry : rule.mutate.loops) {
      if (!entry.merge) {
        warnings.push_back(
            Texts({"autogen: a nested foreach of rule \"", rule.name, "\" is for Pods only"}));
        continue;
      }
      doc::MapBuilder loop;
      for (const std::string_view key : kKept) {
        if (const Value* value = Member(entry.value, key)) loop.Set(key, *value);
      }
      loop.Set(field::kMerge, Wrap(entry.merge.value));
      entries.Add(loop.Build(arena_));
    }
    if (entries.size() == 0) return {};
    moved.Set(field::kForeach, entries.Build(arena_));
    return moved.Build(arena_);
  }

  Value Validate(const model::Check& validate) {
    constexpr std::array<std::string_view, 4> kKept{
        "message", field::kFailureAction, "failureActionOverrides", "allowExistingViolations"};
    const std::array bodies{&validate.pattern,     &validate.deny,    &validate.pod_security,
                            &validate.any_pattern, &validate.foreach, &validate.cel};
    const auto found = std::ranges::find_if(
        bodies, [](const model::Field* one) { return static_cast<bool>(*one); });
    if (found == bodies.end()) return {};
    doc::MapBuilder moved;
    for (const std::string_view key : kKept) {
      if (const Value* value = Member(validate.value, key)) moved.Set(key, *value);
    }
    const std::string_view body = arena_.CopyString((*found)->name());
    const Value& said = (*found)->value;
    if (*found == &validate.pattern) {
      moved.Set(body, Wrap(said));
    } else if (*found == &validate.any_pattern && said.is_list()) {
      doc::ListBuilder patterns(said);
      for (Value& pattern : patterns.items()) pattern = Wrap(pattern);
      moved.Set(body, patterns.Build(arena_));
    } else {
      moved.Set(body, said);
      return moved.Build(arena_);
    }
    if (Value* message = moved.Find("message"); message != nullptr && message->is_string()) {
      *message = doc::MakeString(arena_, ShiftReferences(message->as_string(), body));
    }
    return moved.Build(arena_);
  }

  // References from a message into the pattern, `$(./../pattern/spec/x)`, lead into the template.
  std::string ShiftReferences(std::string_view message, std::string_view body) const {
    const std::string pivot = Texts({"/", body, "/"});
    std::string shifted;
    for (;;) {
      const std::size_t begin = message.find("$(");
      const std::size_t end = begin == std::string_view::npos ? begin : message.find(')', begin);
      if (end == std::string_view::npos) break;
      const std::string_view reference = message.substr(begin, end - begin);
      std::size_t at = reference.find(pivot);
      if (at != std::string_view::npos) {
        at += pivot.size();
        // The number of the pattern stands before the path in it.
        if (body == field::kAnyPattern) at = reference.find('/', at);
      }
      if (at == std::string_view::npos) {
        shifted += message.substr(0, end);
      } else {
        if (body == field::kAnyPattern) ++at;
        shifted += message.substr(0, begin);
        shifted += reference.substr(0, at);
        shifted += JoinSteps(group_, "/");
        shifted += reference.substr(at);
      }
      message.remove_prefix(end);
    }
    shifted += message;
    return shifted;
  }

  // Variables that read the Pod, wherever the rule has text. Parts without any are not copied.
  Value Replace(const Value& value, bool cel) {
    if (value.is_string()) return ReplaceText(value, cel);
    bool changed = false;
    const auto replaced = [&](const Value& part) {
      const Value out = Replace(part, cel);
      changed = changed || out.bits() != part.bits();
      return out;
    };
    if (value.is_list()) {
      doc::ListBuilder items(value);
      for (Value& item : items.items()) item = replaced(item);
      return changed ? items.Build(arena_) : value;
    }
    if (!value.is_map()) return value;
    doc::MapBuilder map;
    for (const doc::MapEntry& entry : value.as_map())
      map.Set(replaced(entry.key), replaced(entry.value));
    return changed ? map.Build(arena_) : value;
  }

  Value ReplaceText(const Value& text, bool cel) {
    if (!text.as_string().contains("bject")) return text;
    if (cel && HasMissedSelection(text.as_string())) {
      if (const auto moved = RewriteExpression(text.as_string(), group_); moved.ok()) {
        has_missed_selection_ = has_missed_selection_ || *moved != text.as_string();
        return doc::MakeString(arena_, *moved);
      }
    }
    const std::string steps = JoinSteps(group_, ".");
    std::string moved(text.as_string());
    for (const std::string_view member : {"spec", "metadata"}) {
      for (const std::string_view object : {"object.", "oldObject."})
        moved = Moved(moved, Texts({cel ? "" : "request.", object}), steps, member);
    }
    return moved == text.as_string() ? text : doc::MakeString(arena_, moved);
  }

  // Inserts `steps` wherever `member` follows `object` in `text`. The namespace stays where it is,
  // because a Pod lives in the namespace of its workload.
  std::string Moved(std::string_view text, std::string_view object, std::string_view steps,
                    std::string_view member) {
    const std::string path = Texts({object, member});
    std::string out;
    for (std::size_t at = text.find(path); at != std::string_view::npos; at = text.find(path)) {
      out += text.substr(0, at + object.size());
      text.remove_prefix(at + path.size());
      if (member == "metadata" && SelectsNamespace(text)) {
        reads_namespace_ = true;
      } else {
        out += steps;
      }
      out += member;
    }
    return out.append(text);
  }

  Group group_;
  base::Arena& arena_;
  Value kinds_;
  bool reads_namespace_ = false;
  bool has_missed_selection_ = false;
};

}  // namespace

bool RuleOrigin::IsFor(std::string_view kind) const {
  return generated == (std::find(kinds.begin(), kinds.end(), kind) != kinds.end());
}

doc::Path RuleOrigin::SourcePath(doc::PathView path) const {
  doc::Path source_path(path.begin(), path.end());
  if (!generated) return source_path;
  const auto is = [&](std::size_t at, std::string_view key) {
    return at < path.size() && !path[at].is_index() && path[at].key == key;
  };
  // Where the body begins that was wrapped.
  std::size_t body = 0;
  if (is(0, "validate") && is(1, "pattern")) body = 2;
  if (is(0, "validate") && is(1, field::kAnyPattern)) body = 3;
  if (is(0, "mutate") && is(1, field::kMerge)) body = 2;
  if (is(0, "mutate") && is(1, field::kForeach) && is(3, field::kMerge)) body = 4;
  if (body == 0 || body > path.size() || has_targets) return source_path;
  const std::span<const std::string_view> steps = TemplateSteps(group);
  std::size_t end = body;
  while (end - body < steps.size() && is(end, steps[end - body])) ++end;
  source_path.erase(source_path.begin() + static_cast<std::ptrdiff_t>(body),
                    source_path.begin() + static_cast<std::ptrdiff_t>(end));
  return source_path;
}

namespace {

void FindLeftOut(const Value& policy, std::span<const model::Rule> rules, ComputedRules& out) {
  for (const model::Rule& rule : rules) {
    if (rule.written.is_map() && IsExpanded(rule.written) && WhyNot({&rule, 1}).empty()) {
      out.left_out.emplace_back(rule.name);
    }
  }
  if (out.left_out.empty()) return;
  Choices choices = Choose(policy);
  out.missing_kinds = std::move(choices.defaults.names);
  std::ranges::move(choices.cronjobs.names, std::back_inserter(out.missing_kinds));
}

}  // namespace

ComputedRules ClassicRules(const Value& policy, base::Arena& arena) {
  ComputedRules computed;
  const Value* spec = Member(policy, "spec");
  std::vector<model::Rule> rules;
  if (spec != nullptr) rules = model::DecodePolicy(*spec).rules;
  std::vector<ComputedRule> generated;
  Choices choices;
  computed.reason = WhyNot(rules);
  if (computed.reason.empty()) {
    choices = Choose(policy);
    computed.warnings = std::move(choices.warnings);
    const std::pair<Group, const Choice*> groups[] = {{Group::kDefaults, &choices.defaults},
                                                      {Group::kCronJobs, &choices.cronjobs}};
    for (std::size_t i = 0; i < rules.size(); ++i) {
      if (!rules[i].written.is_map() || !IsExpanded(rules[i].written)) continue;
      for (const auto& [group, choice] : groups) {
        if (choice->names.empty()) continue;
        RuleMover mover(group, *choice, arena);
        const Value rule = mover.Run(rules[i], computed.warnings);
        if (rule.is_null()) continue;
        generated.push_back({{.rule = rule,
                              .source = i,
                              .generated = true,
                              .group = group,
                              .kinds = choice->names,
                              .has_targets = !rules[i].targets.empty(),
                              .reads_namespace = mover.reads_namespace(),
                              .has_missed_selection = mover.has_missed_selection()},
                             model::DecodeRule(rule)});
      }
    }
    if (generated.empty()) computed.reason = "no rule can be applied to Pod controllers";
  }
  if (generated.empty() && rules.size() > 1) FindLeftOut(policy, rules, computed);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    ComputedRule rule;
    rule.rule = rules[i].written;
    rule.source = i;
    rule.has_targets = !rules[i].targets.empty();
    // Who names a rule like a generated one has written those rules out.
    if (!generated.empty() && rules[i].name.starts_with(kGeneratedPrefix)) {
      rule.kinds = choices.defaults.names;
      rule.kinds.insert(rule.kinds.end(), choices.cronjobs.names.begin(),
                        choices.cronjobs.names.end());
    }
    rule.decoded = std::move(rules[i]);
    computed.rules.push_back(std::move(rule));
  }
  std::move(generated.begin(), generated.end(), std::back_inserter(computed.rules));
  return computed;
}

}  // namespace portcullis::autogen
