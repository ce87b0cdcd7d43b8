#include "convert/rules/selection.h"

#include <algorithm>

#include "base/text.h"
#include "convert/language/text_tests.h"
#include "convert/rules/documents.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "json/json.h"
#include "model/policy.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::convert {
namespace {

using base::WildcardMatch;
using doc::Value;
using policy::kyverno::classic::KindPattern;

// The filters of a `match` or `exclude` block. `needs_all` is true for `all`, and false for `any`.
struct Filters {
  std::vector<Value> all;
  bool needs_all = false;
};

Filters FiltersOf(const Value& block) {
  for (const std::string_view form : {"any", "all"}) {
    const auto items = doc::Items(block, form);
    if (!items.empty()) return {{items.begin(), items.end()}, form == "all"};
  }
  return {{block}, false};
}

Resource ResourceFor(const KindPattern& pattern, const schema::Kind& kind,
                     const schema::TypeTable& types) {
  Resource out;
  out.group = kind.group;
  out.kind = kind.kind;
  out.plural = kind.plural;
  out.subresource = pattern.subresource;
  out.version = pattern.version;
  // The core and apps groups have only one version, so `*` can be replaced. Other groups have or
  // had several.
  if (out.version == "*" && (kind.group.empty() || kind.group == "apps"))
    out.version = kind.version;
  const schema::Kind* exact = types.FindKind(kind.group, pattern.version, kind.kind);
  out.known = exact != nullptr ? exact : &kind;
  return out;
}

Expr OptionalText(const Expr& map, std::string_view key, bool optional = true) {
  return OrValue(Select(map, key, optional, Type::kString), Text(""));
}

Expr RequestPart(std::string_view owner, std::string_view name) {
  return Select(Select(Name("request"), owner), name, false, Type::kString);
}

// Returns CEL that is true if the map has an entry that matches `key` and `value`, both of which
// may have wildcards.
Expr HasPair(const Expr& map, std::string_view key, std::string_view value) {
  if (!base::HasWildcard(key)) {
    const Expr member = Select(map, key, true, Type::kString);
    return And(Has(member), MatchesWildcard(member, value));
  }
  return And(Has(map), Exists(map, "k", [&](const Expr& k) {
               return And(MatchesWildcard(k, key), MatchesWildcard(Select(map, k), value));
             }));
}

class FilterTranslator {
 public:
  FilterTranslator(const Selection& selection, const BlockReading& reading, Job& job)
      : selection_(selection),
        reading_(reading),
        job_(job),
        metadata_(Select(reading.object, "metadata", SelectsStreamingSubresource())) {}

  // Translates one filter of `match` or `exclude`. Returns null if the filter is empty.
  Expr Translate(const Value& filter) const {
    const Value resources = MapAt(filter, "resources");
    if (HasVariables(filter))
      job_.Decline("variables in match and exclude are not converted",
                   "test the variable in a precondition");
    if (reading_.emptied_lists_match_nothing && !model::EmptiedListOf(filter).empty())
      return Bool(false);
    Exprs tests;
    if (const auto kinds = doc::StringsAt(resources, "kinds"); !kinds.empty())
      tests.push_back(Kinds(kinds));
    if (const auto operations = doc::StringsAt(resources, "operations"); !operations.empty()) {
      tests.push_back(reading_.operation == nullptr
                          ? Bool(true)
                          : MatchesAnyWildcard(reading_.operation, operations));
    }
    std::vector<std::string> names = doc::StringsAt(resources, "names");
    if (!resources.StringAt("name").empty()) names.emplace_back(resources.StringAt("name"));
    if (!names.empty()) tests.push_back(MatchesAnyWildcard(ObjectName(), names));
    for (const doc::MapEntry& entry : MapAt(resources, "annotations").as_map()) {
      tests.push_back(HasPair(Select(metadata_, "annotations", true, Type::kMap),
                              entry.key.as_string(),
                              entry.value.is_string() ? entry.value.as_string() : ""));
    }
    if (const Value* selector = doc::Member(resources, "selector"))
      tests.push_back(MatchesSelector(*selector, Labels(metadata_), job_));
    if (!doc::Items(resources, "namespaces").empty() ||
        doc::Member(resources, "namespaceSelector") != nullptr)
      tests.push_back(Namespaces(resources));
    if (!doc::Items(filter, "roles").empty() || !doc::Items(filter, "clusterRoles").empty())
      job_.Decline("CEL policies do not know the roles of the requester", "use subjects");
    if (!doc::Items(filter, "subjects").empty()) tests.push_back(Subjects(filter));
    return tests.empty() ? nullptr : And(tests);
  }

  Expr Namespaces(const Value& filter) const {
    const Expr is_namespace = Kinds({"v1/Namespace"});
    const Expr own = OwnNamespace();
    Expr out = Bool(true);
    if (const auto names = doc::StringsAt(filter, "namespaces"); !names.empty())
      out =
          MatchesAnyWildcard(If(is_namespace, OptionalText(metadata_, "name", false), own), names);
    const Value* selector = doc::Member(filter, "namespaceSelector");
    if (selector == nullptr || reading_.skips_namespace_selector) return out;
    const Expr of_namespace = reading_.has_own_labels
                                  ? MatchesSelector(*selector, Labels(metadata_), job_)
                                  : Bool(reading_.selects_namespaces);
    const Expr labels = Labels(Select(Call("dyn", {Name("namespaceObject")}), "metadata", true));
    return And(out, If(is_namespace, of_namespace, MatchesSelector(*selector, labels, job_)));
  }

  Expr ClusterScoped() const {
    if (AllAreNamespaced()) return Bool(false);
    return Or(Kinds({"v1/Namespace"}), Equal(OwnNamespace(), Text("")));
  }

 private:
  bool AllAreNamespaced() const {
    return std::ranges::all_of(selection_.resources, [](const Resource& r) {
      return r.known != nullptr && r.known->namespaced;
    });
  }

  Expr OwnNamespace() const {
    return OptionalText(reading_.has_request ? Name("request") : metadata_, "namespace",
                        !AllAreNamespaced());
  }

  static Expr Labels(const Expr& metadata) { return Select(metadata, "labels", true, Type::kMap); }

  // Returns true if a subresource such as `pods/exec` is selected, whose request object has no
  // metadata.
  bool SelectsStreamingSubresource() const {
    return std::ranges::any_of(selection_.resources,
                               [](const Resource& r) { return IsStreaming(r.subresource); });
  }

  Expr ObjectName() const {
    if (SelectsStreamingSubresource()) return OptionalText(Name("request"), "name");
    const Expr name = Select(metadata_, "name", true, Type::kString);
    return OrValue(name, OptionalText(metadata_, "generateName"));
  }

  // Returns the constant true if the pattern matches all requests for the resource, false if it
  // matches none, and null if it matches only some.
  Expr Covers(const KindPattern& pattern, const Resource& resource) const {
    const bool as_pod = resource.is_controller && reading_.controllers_are_pods;
    const bool is_pod_part =
        resource.subresource == "ephemeralcontainers" && pattern.subresource.empty();
    const std::pair<std::string, std::string> parts[] = {
        {pattern.group, as_pod ? "" : resource.group},
        {pattern.version, as_pod ? "v1" : resource.version},
        {pattern.kind, as_pod ? "Pod" : resource.kind},
        {pattern.subresource, is_pod_part ? "" : resource.subresource}};
    Expr out = Bool(true);
    for (const auto& [wanted, actual] : parts) {
      if (wanted == "*" || wanted == actual) continue;
      if (actual == "*") {
        out = nullptr;
      } else if (!WildcardMatch(wanted, actual)) {
        return Bool(false);
      }
    }
    return out;
  }

  // Returns CEL that distinguishes the requests for one kind from those for the other selected
  // kinds.
  Expr IsOfKind(const KindPattern& pattern, const std::string& plural, bool is_exact) const {
    const Expr request = Name("request");
    const bool has_parts = std::ranges::any_of(selection_.resources, [](const Resource& r) {
      return !r.subresource.empty() && r.subresource != "ephemeralcontainers";
    });
    if (has_parts) {
      return And(plural == "*" ? MatchesWildcard(RequestPart("kind", "kind"), pattern.kind)
                               : Equal(RequestPart("resource", "resource"), Text(plural)),
                 MatchesWildcard(OptionalText(request, "subResource"), pattern.subresource));
    }
    Expr kind =
        MatchesWildcard(Select(reading_.object, "kind", false, Type::kString), pattern.kind);
    if (!is_exact || (pattern.group == "*" && pattern.version == "*")) return kind;
    const Expr version = Select(reading_.object, "apiVersion", false, Type::kString);
    const Expr in_core = MatchesWildcard(version, pattern.version == "*" ? "v1" : pattern.version);
    const Expr in_group = MatchesWildcard(version, pattern.group + "/" + pattern.version);
    if (pattern.kind == "Namespace") return And(kind, in_core);
    return And(kind, pattern.group.empty()  ? in_core
                     : pattern.group == "*" ? Or(in_core, in_group)
                                            : in_group);
  }

  Expr Kinds(const std::vector<std::string>& kinds) const {
    Exprs tests;
    std::size_t covered = 0;
    for (const Resource& resource : selection_.resources) {
      bool is_covered = false;
      for (const std::string& text : kinds) {
        const KindPattern pattern = KindPattern::Parse(text);
        const Expr covers = Covers(pattern, resource);
        if (covers == nullptr) {
          for (const Resource& other : ResourcesOf(text, job_))
            tests.push_back(IsOfKind(pattern, other.plural, true));
        } else if (IsTrue(covers)) {
          is_covered = true;
          const bool has_namesake =
              std::ranges::any_of(selection_.resources, [&](const Resource& r) {
                return r.kind == resource.kind &&
                       (r.group != resource.group || r.version != resource.version);
              });
          tests.push_back(
              IsOfKind({resource.group, resource.version, resource.kind, resource.subresource},
                       resource.plural, has_namesake));
        }
      }
      covered += is_covered ? 1 : 0;
    }
    return covered == selection_.resources.size() ? Bool(true) : Or(tests);
  }

  Expr Subjects(const Value& filter) const {
    if (!reading_.has_requester) return Bool(false);
    std::vector<std::string> users;
    std::vector<std::string> groups;
    for (const Value& subject : doc::Items(filter, "subjects")) {
      const std::string name(subject.StringAt("name"));
      const std::string_view kind = subject.StringAt("kind");
      if (kind == "Group") groups.push_back(name);
      if (kind == "User") users.push_back(name);
      if (kind == "ServiceAccount")
        users.push_back("system:serviceaccount:" + std::string(subject.StringAt("namespace")) +
                        ":" + name);
    }
    const Expr user = Select(Name("request"), "userInfo");
    return Or(MatchesAnyWildcard(OptionalText(user, "username"), users),
              Exists(OrValue(Select(user, "groups", true, Type::kList), List({})), "g",
                     [&](const Expr& group) { return MatchesAnyWildcard(group, groups); }));
  }

  const Selection& selection_;
  const BlockReading& reading_;
  Job& job_;
  Expr metadata_;
};

}  // namespace

std::vector<std::string> VersionsOf(const Resource& resource, const schema::TypeTable& types) {
  if (resource.version != "*" || resource.known == nullptr) return {resource.version};
  std::vector<std::string> out;
  for (const schema::Kind* kind : types.All()) {
    if (kind->served && kind->group == resource.group && kind->kind == resource.kind)
      out.emplace_back(kind->version);
  }
  return out;
}

bool IsStreaming(std::string_view subresource) {
  return subresource == "exec" || subresource == "attach" || subresource == "portforward" ||
         subresource == "proxy";
}

bool NamesOperation(const Value& block, std::string_view operation) {
  return std::ranges::any_of(FiltersOf(block).all, [&](const Value& filter) {
    return std::ranges::count(doc::StringsAt(MapAt(filter, "resources"), "operations"),
                              operation) != 0;
  });
}

bool SelectsByMetadata(const Value& block) {
  return std::ranges::any_of(FiltersOf(block).all, [](const Value& filter) {
    const Value resources = MapAt(filter, "resources");
    return doc::Member(resources, "selector") != nullptr ||
           doc::Member(resources, "annotations") != nullptr;
  });
}

bool Selection::Has(std::string_view operation) const {
  return std::ranges::count(operations, operation) != 0;
}

void Selection::Add(const Selection& other) {
  for (const Resource& one : other.resources) {
    const auto is_same = [&](const Resource& r) {
      return std::tie(r.group, r.version, r.kind, r.subresource) ==
             std::tie(one.group, one.version, one.kind, one.subresource);
    };
    if (std::ranges::none_of(resources, is_same)) resources.push_back(one);
  }
  for (const std::string& operation : other.operations) {
    if (!Has(operation)) operations.push_back(operation);
  }
}

bool Selection::has_controllers() const {
  return std::ranges::any_of(resources, &Resource::is_controller);
}

bool Selection::Overlaps(const Selection& other) const {
  return std::ranges::any_of(resources, [&](const Resource& a) {
    return std::ranges::any_of(other.resources, [&](const Resource& b) {
      return a.kind == b.kind || a.kind == "*" || b.kind == "*";
    });
  });
}

std::vector<Resource> ResourcesOf(std::string_view kind, Job& job) {
  const KindPattern pattern = KindPattern::Parse(kind);
  for (const std::string& part :
       {pattern.group, pattern.version, pattern.kind, pattern.subresource}) {
    if (part != "*" && base::HasWildcard(part))
      job.Decline("the kind " + std::string(kind) + " has a wildcard that resourceRules lack",
                  "list the kinds");
  }
  if (pattern.kind.empty()) return {};
  std::vector<Resource> out;
  for (const schema::Kind* known : job.types().KindsNamed(pattern.kind)) {
    if (known->plural.empty() || !WildcardMatch(pattern.group, known->group)) continue;
    // Skip a known kind that lacks this version. A name like `v1/Policy` may mean a custom kind of
    // the same name.
    if (pattern.group == "*" && pattern.version != "*" &&
        job.types().FindKind(known->group, pattern.version, known->kind) == nullptr)
      continue;
    out.push_back(ResourceFor(pattern, *known, job.types()));
  }
  if (!out.empty()) return out;
  Resource& unknown = out.emplace_back();
  unknown.group = pattern.group;
  unknown.version = pattern.version;
  unknown.kind = pattern.kind;
  unknown.plural = "*";
  unknown.subresource = pattern.subresource;
  // A request for a subresource may carry another kind, such as Scale, so testing the kind is not
  // enough and the CRD is needed.
  if (!pattern.subresource.empty() && pattern.subresource != "status") RequireCrds(out, job);
  return out;
}

std::vector<std::string> KindsWithoutGroup(const Value& match, Job& job) {
  std::vector<std::string> out;
  for (const Value& filter : FiltersOf(match).all) {
    for (const std::string& text : doc::StringsAt(MapAt(filter, "resources"), "kinds")) {
      if (KindPattern::Parse(text).group != "*") continue;
      const std::vector<Resource> resources = ResourcesOf(text, job);
      for (const Resource& resource : resources) {
        if (resource.known == nullptr) continue;
        out.push_back(resource.kind);
        if (resource.known->custom && resources.size() > 1)
          job.Differs("As before, " + resource.kind + " also means the kind of " + resource.group);
      }
    }
  }
  return out;
}

void RequireCrds(const std::vector<Resource>& resources, Job& job) {
  for (const Resource& resource : resources) {
    if (resource.lacks_crd())
      job.Decline("the new policy must name the resource of the kind " + resource.kind,
                  "pass its CRD with --crd, or use --cluster");
  }
}

Expr IsSelectedKind(const Selection& selection) {
  const std::vector<Resource>& resources = selection.resources;
  if (std::ranges::none_of(resources, &Resource::lacks_crd)) return Bool(true);
  const bool has_one_group = std::ranges::all_of(
      resources, [&](const Resource& r) { return r.group == resources[0].group; });
  Exprs tests;
  for (const Resource& resource : resources) {
    tests.push_back(And(
        resource.known != nullptr
            ? Equal(RequestPart("resource", "resource"), Text(resource.plural))
            : MatchesWildcard(RequestPart("kind", "kind"), resource.kind),
        MatchesWildcard(RequestPart("resource", "group"), has_one_group ? "*" : resource.group)));
  }
  return Or(tests);
}

Selection ForListing(std::vector<Resource> resources, Job& job) {
  RequireCrds(resources, job);
  for (Resource& resource : resources) {
    if (resource.known == nullptr) {
      job.Decline("Kyverno cannot list the objects of the kind *", "name the kinds");
    } else if (resource.version == "*") {
      resource.version = resource.known->version;
    }
  }
  return {std::move(resources), {"*"}};
}

std::vector<Resource> ResourcesOf(const Value& match, Job& job) {
  const Filters filters = FiltersOf(match);
  Selection out;
  for (const Value& filter : filters.all) {
    std::vector<std::string> kinds = doc::StringsAt(MapAt(filter, "resources"), "kinds");
    if (kinds.empty() && !filters.needs_all) kinds = {"*"};
    // With `all`, the kinds of the first filter are enough. The other filters become match
    // conditions.
    if (filters.needs_all && !out.resources.empty()) break;
    for (const std::string& kind : kinds) out.Add({ResourcesOf(kind, job), {}});
  }
  return out.resources.empty() ? ResourcesOf(std::string_view("*"), job) : out.resources;
}

Shape ShapeOf(const std::vector<Resource>& resources, const schema::TypeTable& types) {
  std::vector<const schema::Schema*> schemas;
  bool has_any_name = false;
  for (const Resource& resource : resources) {
    const schema::Kind* kind = resource.known;
    has_any_name = has_any_name || resource.kind == "*" || resource.group.starts_with("rbac.");
    if (const auto* part = kind != nullptr ? kind->FindSubresource(resource.subresource) : nullptr)
      kind = types.FindKind(part->group, part->version, part->kind);
    if (resource.subresource == "*") kind = nullptr;
    schemas.push_back(kind != nullptr ? kind->schema : nullptr);
  }
  Shape shape = Shape::OfSchemas(std::move(schemas));
  shape.type = Type::kMap;
  shape.has_any_name = has_any_name;
  return shape;
}

Expr InBlock(const Value& block, const Selection& selection, const BlockReading& reading,
             Job& job) {
  const Filters filters = FiltersOf(block);
  const FilterTranslator translator(selection, reading, job);
  Exprs tests;
  for (const Value& filter : filters.all) {
    const Expr test = translator.Translate(filter);
    tests.push_back(test != nullptr ? test : Bool(false));
  }
  return Simplify(filters.needs_all ? And(tests) : Or(tests));
}

Expr InNamespaces(const Value& filter, const Selection& selection, const BlockReading& reading,
                  Job& job) {
  return FilterTranslator(selection, reading, job).Namespaces(filter);
}

Expr IsClusterScoped(const Selection& selection, const BlockReading& reading, Job& job) {
  return FilterTranslator(selection, reading, job).ClusterScoped();
}

Value SharedNamespaceSelector(const Value& match, const Selection& selection) {
  // A namespaceSelector in matchConstraints would match every cluster-scoped object, so all kinds
  // must be namespaced.
  if (!std::ranges::all_of(selection.resources, [](const Resource& r) {
        return r.known != nullptr && r.known->namespaced;
      }))
    return {};
  const Filters filters = FiltersOf(match);
  const Value* first = doc::Member(MapAt(filters.all[0], "resources"), "namespaceSelector");
  if (first == nullptr || base::HasWildcard(json::ToString(*first))) return {};
  for (const Value& filter : filters.all) {
    const Value* own = doc::Member(MapAt(filter, "resources"), "namespaceSelector");
    if (own == nullptr || !doc::DataEqual(*own, *first)) return {};
  }
  return *first;
}

Expr MatchesSelector(const Value& selector, const Expr& labels, Job& job) {
  Exprs tests;
  for (const doc::MapEntry& entry : MapAt(selector, "matchLabels").as_map()) {
    tests.push_back(HasPair(labels, entry.key.as_string(),
                            entry.value.is_string() ? entry.value.as_string() : ""));
  }
  for (const Value& requirement : doc::Items(selector, "matchExpressions")) {
    const Expr label = Select(labels, requirement.StringAt("key"), true, Type::kString);
    const std::string_view op = requirement.StringAt("operator");
    Expr test = Has(label);
    if (op == "In" || op == "NotIn") {
      test = And(test, In(label, Literal(Value::List(doc::Items(requirement, "values")))));
    } else if (op != "Exists" && op != "DoesNotExist") {
      job.Decline("a selector has the unknown operator " + std::string(op));
    }
    tests.push_back(op == "In" || op == "Exists" ? test : Not(test));
  }
  return And(tests);
}

Value ResourceRules(const Selection& selection, Job& job, bool keeps_any_version) {
  base::Arena& arena = job.arena();
  struct Row {
    std::string group;
    std::vector<std::string> versions, operations, names;
  };
  std::vector<Row> rows;
  const auto add = [&](const Resource& resource, const std::string& name) {
    std::vector<std::string> operations = selection.operations;
    // Streaming subresources such as `exec` get only CONNECT, and other resources never do.
    std::erase_if(operations, [&](const std::string& operation) {
      return resource.subresource != "*" &&
             (operation == "CONNECT") != IsStreaming(resource.subresource);
    });
    if (operations.empty()) return;
    const std::vector<std::string> versions =
        keeps_any_version ? std::vector{resource.version} : VersionsOf(resource, job.types());
    auto row = std::ranges::find_if(rows, [&](const Row& r) {
      return r.group == resource.group && r.versions == versions && r.operations == operations &&
             (name == r.names[0] || !base::HasWildcard(name + r.names[0]));
    });
    if (row == rows.end()) row = rows.insert(row, {resource.group, versions, operations, {}});
    if (std::ranges::count(row->names, name) == 0) row->names.push_back(name);
  };
  for (const Resource& resource : selection.resources) {
    if (resource.subresource.empty() || resource.subresource == "*") add(resource, resource.plural);
    if (!resource.subresource.empty()) add(resource, resource.plural + "/" + resource.subresource);
  }
  std::vector<Value> out;
  out.reserve(rows.size());
  for (const Row& row : rows) {
    out.push_back(MapWithoutEmptyContainers(
        arena, {{"apiGroups", doc::MakeStringList(arena, {row.group})},
                {"apiVersions", doc::MakeStringList(arena, row.versions)},
                {"operations", doc::MakeStringList(arena, row.operations)},
                {"resources", doc::MakeStringList(arena, row.names)}}));
  }
  return doc::MakeList(arena, out);
}

}  // namespace portcullis::convert
