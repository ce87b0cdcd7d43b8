#include "differences/facts.h"

#include <algorithm>
#include <vector>

#include "analysis/deletions.h"
#include "analysis/effects.h"
#include "analysis/failure_policy.h"
#include "analysis/random_values.h"
#include "autogen/classic.h"
#include "autogen/controllers.h"
#include "autogen/debugging.h"
#include "autogen/skips.h"
#include "base/strings.h"
#include "base/text.h"
#include "differences/expression_forms.h"
#include "differences/readings.h"
#include "differences/related_rules.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "go/text.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/exception.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "pattern/anchor.h"
#include "policy/kyverno/classic/debug_rules.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/mutate.h"
#include "policy/kyverno/common/ttl.h"
#include "schema/schema.h"
#include "variables/scan.h"
#include "world/hints/provable_mistakes.h"
#include "world/policy_reads.h"

namespace portcullis::differences {
namespace {

using analysis::FieldOf;
using analysis::Rule;
using analysis::Texts;
using analysis::Type;
using doc::Value;
using policy::Family;

// A rule, and the kinds and operations that it matches.
struct Scoped {
  Rule rule;
  std::string subject;
  Texts kinds = {};  // as written in the policy
  Texts operations = {};
  Texts own = {};          // the resources that the rule names
  Texts controllers = {};  // the Pod controllers that autogen adds
  bool is_refused = false;
  bool mutates_templates = false;
  // autogen::RuleOrigin explains these two members.
  bool reads_namespace = false;
  bool has_missed_selection = false;

  std::string_view metadata(std::string_view field) const {
    return FieldOf(rule.document, "metadata").StringAt(field);
  }
};

void AddStrings(const Value& map, std::string_view list, Texts& out) {
  for (const Value& item : doc::Items(map, list)) {
    if (item.is_string()) out.emplace(item.as_string());
  }
}

void AddMatch(const Value& match, Scoped& out) {
  AddStrings(FieldOf(match, "resources"), "kinds", out.kinds);
  AddStrings(FieldOf(match, "resources"), "operations", out.operations);
  for (const std::string_view list : {"any", "all"}) {
    for (const Value& filter : doc::Items(match, list)) AddMatch(filter, out);
  }
  const auto takes_all = [](const Value& filter) {
    return doc::Items(FieldOf(filter, "resources"), "operations").empty();
  };
  if (out.rule.type != Type::kException && std::ranges::any_of(doc::Items(match, "any"), takes_all))
    out.operations.clear();
}

void AddCelControllers(Scoped& out, base::Arena& arena) {
  const autogen::Generated generated = autogen::Generate(out.rule.document, arena);
  out.is_refused = !generated.refusals.empty();
  for (const autogen::Variant& variant : generated.variants) {
    for (const autogen::Target& target : variant.targets) out.controllers.insert(target.resource);
    out.mutates_templates =
        out.mutates_templates ||
        (out.rule.type == Type::kMutate && variant.group != autogen::Group::kExtract &&
         autogen::MutationEffectOf(variant) == autogen::GeneratedRule::Effect::kMutatesChanges);
  }
}

// Appends the rules of a policy or exception to `all`, each with the resources that it matches.
void AddRules(const Value& document, std::vector<Scoped>& all, base::Arena& arena) {
  const std::size_t first = all.size();
  for (Rule& rule : analysis::RulesOf(document)) {
    Scoped& out = all.emplace_back(Scoped{std::move(rule), SubjectOf(document)});
    AddMatch(FieldOf(out.rule.spec, "match"), out);
    for (const Value& one : model::CelSpec(out.rule.spec).constraints().rules()) {
      AddStrings(one, "resources", out.kinds);
      AddStrings(one, "operations", out.operations);
    }
    for (const std::string& kind : out.kinds) out.own.insert(ResourceOfKind(kind));
    if (out.rule.family == Family::kKyvernoCel && out.rule.type != Type::kException)
      AddCelControllers(out, arena);
  }
  if (all.size() == first || all[first].rule.name.empty()) return;
  for (const autogen::ComputedRule& computed : autogen::ClassicRules(document, arena).rules) {
    if (!computed.generated || first + computed.source >= all.size()) continue;
    Scoped& source = all[first + computed.source];
    for (const std::string& kind : computed.kinds) source.controllers.insert(ResourceOfKind(kind));
    source.reads_namespace = computed.reads_namespace;
    source.has_missed_selection = computed.has_missed_selection;
  }
}

// Returns true if Kyverno's autogen misses a Pod field in this CEL policy, so that the generated
// rule reads the controller instead of its Pod template. Kyverno rewrites by text replacement, so
// the spelling matters here.
bool IsMissedByKyverno(const Rule& rule) {
  constexpr std::string_view kOfPod[] = {
      "object/spec",    "object/metadata/labels",    "object/metadata/annotations",
      "oldObject/spec", "oldObject/metadata/labels", "oldObject/metadata/annotations"};
  std::string text = json::ToString(rule.document);
  for (const std::string_view moved : {"bject.spec", "bject.metadata"})
    text = base::ReplaceAll(text, moved, "bject.moved");
  base::Arena arena;
  for (const Rule& rewritten : analysis::RulesOf(json::Parse(text, arena).value_or({}))) {
    for (const auto& [path, read] : rewritten.reads) {
      const bool is_of_pod = std::ranges::any_of(
          kOfPod, [&own = path](std::string_view start) { return analysis::IsWithin(own, start); });
      const auto is_expression = [](const std::string& place) {
        return !place.starts_with(model::field::kMatchConstraints) && !analysis::IsMessage(place);
      };
      if (is_of_pod && !read.is_image && rewritten.ReadsWhole(path) &&
          std::ranges::any_of(read.places, is_expression))
        return true;
    }
  }
  return false;
}

bool Overlap(const Texts& a, const Texts& b) {
  return std::ranges::any_of(a, [&](const std::string& one) {
    return std::ranges::any_of(b, [&](const std::string& other) {
      return base::WildcardMatch(one, other) || base::WildcardMatch(other, one);
    });
  });
}

bool MutatesRequests(const Scoped& one) {
  const Value spec = FieldOf(one.rule.document, "spec");
  const bool admits = one.rule.family == Family::kKyvernoClassic
                          ? model::DecodeSettings(spec).on_admission
                          : model::CelSpec(spec).on_admission();
  return one.rule.type == Type::kMutate && one.rule.family != Family::kNative && admits;
}

// Returns the `resources` of a classic rule's filters. Every request that the rule matches
// satisfies at least one of them.
std::vector<Value> AlternativesOf(const Scoped& one) {
  const Value match = FieldOf(one.rule.spec, "match");
  std::vector<Value> out(doc::Items(match, "any").begin(), doc::Items(match, "any").end());
  if (out.empty())
    out = {doc::Items(match, "all").empty() ? match : doc::Items(match, "all").front()};
  for (Value& filter : out) filter = FieldOf(filter, "resources");
  return out;
}

// Returns true if the two rules select different values of a label, and neither rule sets labels.
bool SelectOtherLabels(const Scoped& a, const Scoped& b) {
  const auto sets_labels = [](const analysis::Write& write) {
    constexpr std::string_view kLabels = "object/metadata/labels";
    return analysis::IsWithin(write.path, kLabels) || analysis::IsWithin(kLabels, write.path);
  };
  if (std::ranges::any_of(a.rule.writes, sets_labels) ||
      std::ranges::any_of(b.rule.writes, sets_labels))
    return false;
  for (const Value& one : AlternativesOf(a)) {
    const Value labels = FieldOf(FieldOf(one, "selector"), "matchLabels");
    for (const Value& other : AlternativesOf(b)) {
      const auto conflicts = [&](const doc::MapEntry& label) {
        const Value wanted =
            FieldOf(FieldOf(FieldOf(other, "selector"), "matchLabels"), label.key.as_string());
        return wanted.is_string() && label.value.is_string() &&
               !Overlap({std::string(wanted.as_string())}, {std::string(label.value.as_string())});
      };
      if (!labels.is_map() || std::ranges::none_of(labels.as_map(), conflicts)) return false;
    }
  }
  return true;
}

// Returns true if no request can match both rules, because their namespaces, operations or labels
// differ.
bool ExcludeEachOther(const Scoped& a, const Scoped& b) {
  const auto namespaces = [](const Scoped& one) {
    Texts out;
    if (!one.metadata("namespace").empty()) return Texts{std::string(one.metadata("namespace"))};
    for (const Value& resources : AlternativesOf(one)) {
      if (doc::Items(resources, "namespaces").empty()) out.insert("*");
      AddStrings(resources, "namespaces", out);
    }
    return out;
  };
  return !Overlap(namespaces(a), namespaces(b)) || SelectOtherLabels(a, b) ||
         (!a.operations.empty() && !b.operations.empty() && !Overlap(a.operations, b.operations));
}

std::vector<std::string> NamesOf(const std::vector<analysis::Item>& items) {
  std::vector<std::string> out;
  for (const analysis::Item& item : items) out.push_back(item.name);
  return out;
}

// Returns true if a generate rule spells out a kind that is not built into Kubernetes.
bool GeneratesCustomResources(const Rule& rule) {
  const auto is_custom = [](std::string_view api_version, std::string_view kind) {
    const std::string both = std::string(api_version).append(kind);
    return !api_version.empty() && !kind.empty() && analysis::IsKnown(both) &&
           !variables::HasHoles(both) &&
           schema::TypeTable::Builtin().PreferredKind(schema::ParseApiVersion(api_version).group,
                                                      kind) == nullptr;
  };
  if (rule.family != Family::kKyvernoClassic)
    return std::ranges::any_of(rule.written, [&](const analysis::Objects& one) {
      return is_custom(one.api_version, one.kind);
    });
  const model::Rule decoded = model::DecodeRule(rule.spec);
  return std::ranges::any_of(decoded.generate.parts(), [&](const model::Generation& part) {
    return is_custom(part.value.StringAt("apiVersion"), part.value.StringAt("kind"));
  });
}

class FactWriter {
 public:
  FactWriter(const std::vector<Scoped>& all, const RelatedRules& related, base::Arena& arena)
      : all_(all), related_(related), arena_(arena) {}

  Value Facts(std::size_t number, const SingleVersionKinds& single) {
    const Scoped& one = all_[number];
    constexpr std::string_view kFamilies[] = {"native", "cel", "classic"};
    constexpr std::string_view kTypes[] = {"validate",       "verifyImages", "mutate",
                                           "mutateExisting", "generate",     "delete",
                                           "exception",      "other"};
    const Rule& rule = one.rule;
    const Value spec = FieldOf(rule.document, "spec");
    Texts resources = one.own;
    resources.insert(one.controllers.begin(), one.controllers.end());
    Texts with_versions;
    for (const std::string& kind : one.kinds) {
      const auto pattern = policy::kyverno::classic::KindPattern::Parse(kind);
      if (!single.contains(pattern.group + "/" + pattern.kind)) with_versions.insert(kind);
    }
    Texts products;
    for (const std::string& kind : rule.products) {
      if (analysis::IsKnown(kind)) products.insert(ResourceOfKind(kind));
    }
    doc::ListBuilder fields;
    AddFields(rule.spec, "", rule.family == Family::kKyvernoClassic, fields);
    const auto ttl = policy::kyverno::ReadTimeToLive(rule.document, 0);
    const bool is_rewritten = rule.family == Family::kKyvernoCel && !one.controllers.empty();
    Texts mistakes;
    if (number == 0 || all_[number - 1].rule.document.bits() != rule.document.bits()) {
      for (auto& found : world::FindProvableMistakes(rule.document))
        mistakes.insert(std::move(found.error.path));
    }
    return Map({
        {"subject", Text(one.subject)},
        {"kind", Text(rule.document.StringAt("kind"))},
        {"policy", Text(one.metadata("name"))},
        {"ns", Text(one.metadata("namespace"))},
        {"name", Text(rule.name)},
        {"family", Text(kFamilies[static_cast<std::size_t>(rule.family)])},
        {"type", Text(kTypes[static_cast<std::size_t>(rule.type)])},
        {"spec", rule.spec},
        {"document", rule.document},
        {"failurePolicy", Text(model::DecodeSettings(spec).ignores_errors ? "Ignore" : "Fail")},
        {"kinds", List(one.kinds)},
        {"kindsWithVersions", List(with_versions)},
        {"resources", List(resources)},
        {"operations", List(one.operations)},
        {"controllers", Value::Bool(!one.controllers.empty())},
        {"autogen", Map({{"refused", Value::Bool(one.is_refused)},
                         {"missed", Value::Bool(one.has_missed_selection ||
                                                (is_rewritten && IsMissedByKyverno(rule)))},
                         {"readsNamespace", Value::Bool(one.reads_namespace)},
                         {"mutatesTemplates", Value::Bool(one.mutates_templates)}})},
        {"generation", Generation(rule)},
        {"hasUnreadableTtl", Value::Bool(ttl && ttl->is_meant_to_end)},
        {"provableMistakes", List(mistakes)},
        {"readings", List(ReadingsOf(rule))},
        {"checksDebugging", Value::Bool(ChecksDebugging(rule))},
        {"fields", fields.Build(arena_)},
        {"reads", Reads(rule)},
        {"writes", Writes(rule)},
        {"calls", List(rule.calls)},
        {"constants", List(rule.constants)},
        {"products", List(products)},
        {"lookups", Lookups(rule)},
        {"posts", List(rule.posts)},
        {"images", Value::Bool(rule.outside.images)},
        {"http", Value::Bool(rule.outside.http)},
        {"hosts", List(rule.outside.hosts)},
        {"secrets", List(rule.outside.secrets)},
        {"exempts", List(Exempted(number, false))},
        {"exemptsRules", List(Exempted(number, true))},
        {"competitors", Competitors(one)},
    });
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  template <typename Items>
  Value List(const Items& texts) {
    doc::ListBuilder out;
    for (const auto& text : texts) out.Add(Text(text));
    return out.Build(arena_);
  }

  Value Map(std::initializer_list<std::pair<std::string_view, Value>> fields) {
    return doc::MapWithAll(arena_, fields);
  }

  void AddFields(const Value& map, const std::string& path, bool is_classic,
                 doc::ListBuilder& out) {
    constexpr std::string_view kAnchors[] = {"", "(", "=", "X", "^", "<", "+"};
    constexpr std::size_t kLongestPath = 1000;
    if (!map.is_map() || path.size() > kLongestPath) return;
    for (const auto& [name, written] : map.as_map()) {
      const pattern::AnchoredKey key = pattern::ReadAnchor(name.as_string());
      const std::string below = (path.empty() ? "" : path + "/") + doc::EscapePointerToken(key.key);
      const auto add = [&](const Value& value, bool is_item) {
        const bool has_variables =
            is_classic && value.is_string() && variables::HasHoles(value.as_string());
        out.Add(Map({{"path", Text(below)},
                     {"key", Text(key.key)},
                     {"anchor", Text(kAnchors[static_cast<std::size_t>(key.anchor)])},
                     {"value", value},
                     {"item", Value::Bool(is_item)},
                     {"variables", Value::Bool(has_variables)},
                     {"forms", List(is_classic ? FormsOf(key.key, value) : Texts())},
                     {"requires", List(has_variables ? RequiredBy(value.as_string()) : Texts())}}));
        AddFields(value, below, is_classic, out);
      };
      const Value value =
          key.key == model::field::kJsonPatch && written.is_string()
              ? policy::kyverno::classic::PatchText::Compile(written.as_string(), {}, arena_)
                    .written()
              : written;
      add(value, false);
      if (!value.is_list()) continue;
      for (const Value& item : value.as_list()) add(item, true);
    }
  }

  Value Generation(const Rule& rule) {
    const bool generates = rule.type == Type::kGenerate;
    const model::CelSpec spec(rule.spec);
    bool synchronizes = spec.synchronizes();
    bool on_existing = spec.generates_existing();
    if (generates && rule.family == Family::kKyvernoClassic) {
      const model::Rule decoded = model::DecodeRule(rule.spec);
      synchronizes = decoded.generate.synchronizes;
      on_existing = model::DecodeSettings(FieldOf(rule.document, "spec")).RunsOnExisting(decoded);
    }
    const auto deletes = [&](analysis::Deletes how) {
      const auto is_so = [&](match::Operation operation) {
        return analysis::DeletesOn(operation, rule.document, rule.spec) == how;
      };
      return Value::Bool(generates &&
                         (is_so(match::Operation::kDelete) || is_so(match::Operation::kUpdate)));
    };
    const bool fails_closed =
        !analysis::SplitByFailurePolicy(rule, /*defaults_to_ignore=*/false).fail.empty();
    return Map({{"synchronize", Value::Bool(generates && synchronizes)},
                {"existing", Value::Bool(generates && on_existing)},
                {"deletesSometimes", deletes(analysis::Deletes::kSometimes)},
                {"deletesNever", deletes(analysis::Deletes::kNever)},
                {"clock", Value::Bool(generates && rule.ReadsClock())},
                {"requester", Value::Bool(generates && analysis::GeneratesRequester(rule))},
                {"failsClosed", Value::Bool(fails_closed)},
                {"customResources", Value::Bool(generates && GeneratesCustomResources(rule))}});
  }

  bool ChecksDebugging(const Rule& rule) {
    if (rule.family == Family::kKyvernoClassic)
      return policy::kyverno::classic::ChecksDebugContainers(model::DecodeRule(rule.spec));
    return autogen::ConstraintsWithDebugging(rule.document.StringAt("kind"), rule.spec, arena_)
        .has_value();
  }

  Value Reads(const Rule& rule) {
    doc::ListBuilder out;
    for (const auto& [path, read] : rule.reads) {
      const Value constants = List(read.constants);
      for (const std::string& place : read.places)
        out.Add(Map({{"path", Text(path)},
                     {"at", Text(place)},
                     {"whole", Value::Bool(rule.ReadsWhole(path))},
                     {"constants", constants},
                     {"operand", Value::Bool(read.is_operand)},
                     {"nullTest", Value::Bool(read.is_compared_with_null)}}));
    }
    return out.Build(arena_);
  }

  Value Writes(const Rule& rule) {
    doc::ListBuilder out;
    for (const analysis::Write& write : rule.writes)
      out.Add(Map({{"path", Text(write.path)},
                   {"op", Text(write.op)},
                   {"items", List(NamesOf(write.items))},
                   {"value", Text(write.value.value_or(""))},
                   {"ifMissing", Value::Bool(write.is_default)},
                   {"byPosition", Value::Bool(write.is_by_position)}}));
    return out.Build(arena_);
  }

  Value Lookups(const Rule& rule) {
    doc::ListBuilder out;
    for (const world::ResourceRead& read : world::ResourcesOf(rule))
      out.Add(Map({{"group", Text(read.group)},
                   {"version", Text(read.version)},
                   {"resource", Text(read.resource)}}));
    return out.Build(arena_);
  }

  // Returns the policies that an exception names, in the form of SubjectOf(). With `by_rule`, it
  // returns each exempted rule as SUBJECT/RULE.
  Texts Exempted(std::size_t number, bool by_rule) const {
    const Scoped& exception = all_[number];
    Texts out;
    if (exception.rule.type != Type::kException) return out;
    const model::Exception decoded = model::DecodeException(exception.rule.document);
    for (const std::size_t related : related_.Of(number)) {
      const Scoped& other = all_[related];
      const std::string rule(other.rule.name);
      const auto refers = [&](const model::PolicyReference& reference) {
        const Texts names(reference.rules.begin(), reference.rules.end());
        return reference.Names(model::PolicyId::Of(other.rule.document)) &&
               (!reference.is_classic ||
                Overlap(names, {rule, "autogen-" + rule, "autogen-cronjob-" + rule}));
      };
      if (std::ranges::any_of(decoded.references, refers))
        out.insert(other.subject + (by_rule ? "/" + std::string(other.rule.name) : ""));
    }
    return out;
  }

  // Returns the mutations of other policies whose result may depend on whether they run before or
  // after this rule.
  Value Competitors(const Scoped& one) {
    doc::ListBuilder out;
    for (const Scoped& other : all_) {
      if (!MutatesRequests(one)) break;
      if (other.subject == one.subject || !MutatesRequests(other) || ExcludeEachOther(one, other))
        continue;
      const auto add = [&](std::string_view how, const std::vector<std::string>& paths) {
        for (const std::string& path : paths) {
          const std::vector<std::string> steps = doc::ParsePointer("/" + path).value_or({path});
          out.Add(Map({{"subject", Text(other.subject)},
                       {"kind", Text(other.rule.document.StringAt("kind"))},
                       {"how", Text(how)},
                       {"path", Text(path)},
                       {"field", Text(steps.back().substr(steps.back().rfind('/') + 1))}}));
        }
      };
      const auto compare = [&](std::string_view own_frame, std::string_view other_frame) {
        add("writes", other_frame.empty()
                          ? analysis::ContestedPaths(one.rule, other.rule, own_frame)
                          : analysis::ContestedPaths(other.rule, one.rule, other_frame));
        add("reads", analysis::DependentPaths(one.rule, own_frame, other.rule, other_frame));
      };
      if (Overlap(one.own, other.own)) compare("", "");
      if (Overlap(one.controllers, other.own)) compare("spec/template", "");
      if (Overlap(one.own, other.controllers)) compare("", "spec/template");
    }
    return out.Build(arena_);
  }

  const std::vector<Scoped>& all_;
  const RelatedRules& related_;
  base::Arena& arena_;
};

}  // namespace

std::string SubjectOf(const Value& document) {
  const Value metadata = FieldOf(document, "metadata");
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.StringAt("kind"));
  const std::string ns(kind != nullptr && !kind->namespaced ? "" : metadata.StringAt("namespace"));
  return std::string(document.StringAt("kind")) + " " + (ns.empty() ? "" : ns + "/") +
         std::string(metadata.StringAt("name"));
}

std::string ResourceOfKind(std::string_view kind) {
  if (go::ToLower(kind) == kind && kind.find('*') == kind.npos) return std::string(kind);
  const auto pattern = policy::kyverno::classic::KindPattern::Parse(kind);
  std::string out = go::ToLower(pattern.kind);
  if (out.size() > 1 && out.ends_with('y') &&
      out.find_first_of("aeiou", out.size() - 2) == out.npos) {
    out.replace(out.size() - 1, 1, "ies");
  } else if (out != pattern.kind && out != "endpoints" && !out.ends_with('*')) {
    out += out.ends_with('s') || out.ends_with('x') || out.ends_with("ch") ? "es" : "s";
  }
  return pattern.subresource.empty() ? out : out + "/" + pattern.subresource;
}

Value FactsOf(std::span<const Value> documents, base::Arena& arena,
              const SingleVersionKinds& single) {
  std::vector<Scoped> all;
  for (const Value& document : documents) AddRules(document, all, arena);
  std::vector<Value> of_rules;
  for (const Scoped& one : all) of_rules.push_back(one.rule.document);
  const RelatedRules related(std::move(of_rules));
  FactWriter writer(all, related, arena);
  doc::ListBuilder out;
  for (std::size_t number = 0; number < all.size(); ++number) out.Add(writer.Facts(number, single));
  return out.Build(arena);
}

}  // namespace portcullis::differences
