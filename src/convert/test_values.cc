#include "convert/test_values.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "convert/rules/documents.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "doc/path.h"
#include "engine/manifest.h"
#include "jmespath/jmespath.h"
#include "policy/kyverno/classic/context.h"
#include "testfile/given_variables.h"
#include "variables/template.h"
#include "world/api_path.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// The objects that the lookups of some test cases must find, by kind, namespace and name. A null
// entry means that the test's values do not mention that object, so it must stay as the test has
// it.
using NeededObjects = std::map<std::string, Value>;

bool CanShareContext(const NeededObjects& a, const NeededObjects& b) {
  return std::ranges::all_of(a, [&](const auto& one) {
    const auto other = b.find(one.first);
    return other == b.end() || doc::DataEqual(one.second, other->second);
  });
}

class ValuesConverter {
 public:
  ValuesConverter(const TestToConvert& test, const engine::Snapshot& kinds, base::Arena& arena)
      : test_(test),
        kinds_(kinds),
        arena_(arena),
        values_(Decoded(test, arena)),
        given_(values_, true) {}

  base::Result<std::vector<TestToConvert>> Run() {
    PC_TRY(CheckNames());
    for (const Value& result : doc::Items(test_.test, "results")) PC_TRY(Add(result));
    const auto has_objects = [](const Group& group) {
      return std::ranges::any_of(group.objects,
                                 [](const auto& one) { return one.second.is_map(); });
    };
    if (std::ranges::none_of(groups_, has_objects)) return std::vector{test_};
    if (test_.test.Find("context") != nullptr || test_.test.Find("clusterResources") != nullptr)
      return Problem("it gives the data of lookups both as values and as objects");
    std::vector<TestToConvert> out;
    for (const Group& group : groups_) out.push_back(TestOf(group));
    return out;
  }

 private:
  struct Group {
    NeededObjects objects;
    std::vector<Value> results;
  };

  static testfile::Values Decoded(const TestToConvert& test, base::Arena& arena) {
    testfile::Problems ignored_problems;
    return test.values.is_map()
               ? testfile::DecodeValues(test.values, "values", arena, ignored_problems)
               : testfile::Values();
  }

  base::Error Problem(std::string text) const {
    return {base::ErrorCode::kUnsupported, std::move(text),
            test_.test.Find("values") != nullptr ? "values" : "variables"};
  }
  base::Error NoObjectFor(std::string_view variable) const {
    return Problem("it sets the variable " + std::string(variable) +
                   ", which a CEL policy reads from objects; give it those in a Context");
  }

  // Checks that each value sets an entry in a rule's `context`, `request.operation` or
  // `request.namespace`.
  base::Result<void> CheckNames() const {
    std::set<std::string_view> entries;
    for (const auto& [name, policy] : test_.classic) {
      for (const Value& rule : doc::Items(MapAt(policy, "spec"), "rules")) {
        for (const Value& entry : doc::Items(rule, "context"))
          entries.insert(entry.StringAt("name"));
      }
    }
    std::vector<const testfile::ValueMap*> maps{&values_.globals};
    for (const testfile::PolicyValues& policy : values_.policies) {
      for (const auto& [name, map] : policy.resources) maps.push_back(&map);
      for (const testfile::RuleValues& rule : policy.rules) {
        if (!rule.foreach_values.empty()) return NoObjectFor(rule.foreach_values.begin()->first);
        maps.push_back(&rule.values);
      }
    }
    for (const testfile::ValueMap* map : maps) {
      for (const auto& [key, value] : *map) {
        if (key != kOperationValue && key != kNamespaceValue &&
            !entries.contains(std::string_view(key).substr(0, key.find('.'))))
          return NoObjectFor(key);
      }
    }
    return {};
  }

  // Puts each resource of `result` into the first group whose objects do not conflict with those
  // that it needs.
  base::Result<void> Add(const Value& result) {
    std::vector<std::string> names = doc::StringsAt(result, "resources");
    if (names.empty() && !result.StringAt("resource").empty())
      names.emplace_back(result.StringAt("resource"));
    if (names.empty()) {
      for (const Value& resource : test_.resources) {
        const std::string name(MapAt(resource, "metadata").StringAt("name"));
        if (ResourceOfResult(test_, result, name) != nullptr) names.push_back(name);
      }
    }
    for (const std::string& name : names) {
      PC_ASSIGN(NeededObjects needed, NeededFor(result, name));
      auto group = std::ranges::find_if(
          groups_, [&](const Group& one) { return CanShareContext(needed, one.objects); });
      if (group == groups_.end()) group = groups_.emplace(group);
      group->objects.merge(needed);
      group->results.push_back(doc::WithEntry(arena_, doc::WithoutEntry(arena_, result, "resource"),
                                              "resources", doc::MakeStringList(arena_, {name})));
    }
    return {};
  }

  base::Result<NeededObjects> NeededFor(const Value& result, std::string_view name) {
    NeededObjects out;
    const auto* converted = PolicyOfResult(test_, result);
    const Value* resource = ResourceOfResult(test_, result, name);
    if (converted == nullptr || resource == nullptr) return out;
    auto request = engine::RequestOf(kinds_, *resource, {}, arena_, {});
    if (!request.ok()) return out;
    const Value& document = test_.classic.at(converted->first);
    policy::PolicyInfo info;
    info.name = MapAt(document, "metadata").StringAt("name");
    if (const Value* ns = values_.Find(kNamespaceValue, info.name, request->name);
        ns != nullptr && !doc::DataEqual(*ns, Value::String(request->ns)))
      return Problem("it sets request.namespace, which differs from the namespace of " +
                     std::string(name) + "; move that resource");
    provider::Providers providers = kinds_.providers;
    providers.variables = &given_;
    policy::RequestContext context(*request, providers, kinds_.types.get(), arena_);
    policy::kyverno::classic::Context variables(context);
    for (const Value& rule : doc::Items(MapAt(document, "spec"), "rules")) {
      const std::string own(rule.StringAt("name"));
      const std::string_view wanted = result.StringAt("rule");
      if (!wanted.empty() && wanted != own && wanted != "autogen-" + own &&
          wanted != "autogen-cronjob-" + own)
        continue;
      variables.BeginRule(info, rule.StringAt("name"));
      for (const Value& entry : doc::Items(rule, "context")) {
        // As in Kyverno, a value does not replace an entry that the policy computes.
        if (doc::Member(entry, "variable") != nullptr) continue;
        const std::optional<Value> value =
            given_.Give({info.name, own, request->name}, entry.StringAt("name"), {}, arena_);
        if (!AddObjectOf(entry, value, variables, out) && value)
          return NoObjectFor(entry.StringAt("name"));
      }
    }
    return out;
  }

  // Returns a string field of `owner` with its `{{ }}` variables substituted, or "" if that fails.
  std::string_view Filled(const Value& owner, std::string_view field,
                          variables::Scope& scope) const {
    const variables::Rendered text =
        variables::Template::Compile(doc::FieldAt(owner, field), {}, arena_).Render(scope, arena_);
    return text.ok() && text.value.is_string() ? text.value.as_string() : std::string_view();
  }

  // Adds to `out` an object from which the context entry reads `value`. Returns false if the entry
  // does not read a single object, or if it is unclear which field would supply the value.
  bool AddObjectOf(const Value& entry, const std::optional<Value>& value, variables::Scope& scope,
                   NeededObjects& out) const {
    const Value call = MapAt(entry, "apiCall");
    world::ApiName place;
    if (const Value* map = doc::Member(entry, "configMap")) {
      place = {{"", "v1", "configmaps", ""},
               Filled(*map, "namespace", scope),
               Filled(*map, "name", scope)};
      if (place.ns.empty()) place.ns = "default";
    } else if (!world::ReadApiPath(Filled(call, "urlPath", scope), &place)) {
      return false;
    }
    const schema::Kind* kind = kinds_.types->FindResource(
        place.resource.group, place.resource.version, place.resource.resource);
    if (kind == nullptr || place.name.empty() || !place.resource.subresource.empty()) return false;
    if (!kind->namespaced) place.ns = {};
    Value& object = out[std::string(arena_.Join({kind->kind, "/", place.ns, "/", place.name}))];
    if (!value) return true;
    if (object.is_null()) object = Stored(*kind, place);
    const std::string_view query = call.StringAt("jmesPath");
    if (query.empty()) {
      object = Overlaid(object, *value);
      return value->is_map();
    }
    const auto expression = jmespath::Expression::Parse(query);
    if (!expression.ok() || expression->root_paths().size() != 1) return false;
    doc::Path path;
    for (const std::string_view key : expression->root_paths().front())
      path.emplace_back(std::string(key));
    const auto gives_value = [&] {
      const jmespath::Answer answer = expression->Evaluate(object, scope.host(), arena_);
      return answer.ok() && doc::DataEqual(answer.value, *value);
    };
    if (!gives_value())
      object = doc::SetAt(arena_, object, path, *value, {.create_parents = true}).value_or(object);
    return gives_value();
  }

  // Returns the object before any value is applied: a Namespace from the test's values, or else an
  // object with only its kind and name.
  Value Stored(const schema::Kind& kind, const world::ApiName& place) const {
    for (const Value& one : values_.namespaces) {
      if (kind.kind == "Namespace" && MapAt(one, "metadata").StringAt("name") == place.name)
        return one;
    }
    const Value ns = place.ns.empty() ? Value() : doc::MakeString(arena_, place.ns);
    return MapWithoutEmptyContainers(
        arena_,
        {{"apiVersion", doc::MakeString(arena_, match::ApiVersionString(kind.group, kind.version))},
         {"kind", doc::MakeString(arena_, kind.kind)},
         {"metadata",
          MapWithoutEmptyContainers(
              arena_, {{"name", doc::MakeString(arena_, place.name)}, {"namespace", ns}})}});
  }

  // Merges the map `above` into `below`, recursively. Where they conflict, `above` wins.
  Value Overlaid(const Value& below, const Value& above) const {
    if (!below.is_map() || !above.is_map()) return above;
    doc::MapBuilder out(below);
    for (const doc::MapEntry& entry : above.as_map())
      out.Set(entry.key, Overlaid(doc::FieldAt(below, entry.key.as_string()), entry.value));
    return out.Build(arena_);
  }

  TestToConvert TestOf(const Group& group) const {
    TestToConvert out = test_;
    out.test = doc::WithEntry(arena_, test_.test, "results", doc::MakeList(arena_, group.results));
    std::map<std::string_view, Value> namespaces;
    for (const Value& one : values_.namespaces)
      namespaces[MapAt(one, "metadata").StringAt("name")] = one;
    for (const auto& [key, object] : group.objects) {
      if (object.is_null()) continue;
      out.context.push_back(object);
      if (object.StringAt("kind") == "Namespace")
        namespaces[MapAt(object, "metadata").StringAt("name")] = object;
    }
    doc::ListBuilder list;
    for (const auto& [name, one] : namespaces) list.Add(one);
    if (!namespaces.empty())
      out.values =
          doc::WithEntry(arena_, doc::WithoutEntry(arena_, out.values, "namespaceSelector"),
                         "namespaces", list.Build(arena_));
    return out;
  }

  static constexpr std::string_view kNamespaceValue = "request.namespace";

  const TestToConvert& test_;
  const engine::Snapshot& kinds_;
  base::Arena& arena_;
  const testfile::Values values_;
  const testfile::GivenVariables given_;
  std::vector<Group> groups_;
};

}  // namespace

base::Result<std::vector<TestToConvert>> WithValuesAsObjects(const TestToConvert& test,
                                                             const engine::Snapshot& kinds,
                                                             base::Arena& arena) {
  return ValuesConverter(test, kinds, arena).Run();
}

const std::pair<const std::string, const Conversion*>* PolicyOfResult(const TestToConvert& test,
                                                                      const Value& result) {
  const std::string_view name = result.StringAt("policy");
  const auto found = std::ranges::find_if(test.policies, [&](const auto& entry) {
    return entry.first == name || entry.first.substr(entry.first.rfind('/') + 1) == name;
  });
  return found == test.policies.end() ? nullptr : &*found;
}

const Value* ResourceOfResult(const TestToConvert& test, const Value& result,
                              std::string_view name) {
  std::string_view kind = result.StringAt("kind");
  kind.remove_prefix(kind.rfind('/') + 1);
  for (const Value& resource : test.resources) {
    const Value metadata = MapAt(resource, "metadata");
    const std::string qualified = std::string(metadata.StringAt("namespace", "default")) + "/" +
                                  std::string(metadata.StringAt("name"));
    if ((name == metadata.StringAt("name") || name == qualified) &&
        (kind.empty() || resource.StringAt("kind") == kind))
      return &resource;
  }
  return nullptr;
}

}  // namespace portcullis::convert
