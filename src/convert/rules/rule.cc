// Prepares the rules of a classic policy for conversion to CEL: the resources and operations that
// each matches, its variables, and the conditions under which it applies. Where possible, a Pod
// rule is joined with the rules that autogen derives from it for Pod controllers.

#include "convert/rules/rule.h"

#include <algorithm>

#include "analysis/analysis.h"
#include "autogen/classic.h"
#include "autogen/pod_metadata.h"
#include "convert/language/conditions.h"
#include "convert/rules/documents.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// Returns true if a `match` or `exclude` block names only Pods, so that the rules generated for
// controllers select alike.
bool NamesOnlyPods(const Value& part, Job& job) {
  for (const std::string& kind : doc::StringsAt(MapAt(part, "resources"), "kinds")) {
    for (const Resource& resource : ResourcesOf(kind, job)) {
      if (resource.kind != "Pod" || !resource.subresource.empty()) return false;
    }
  }
  const auto names_only_pods = [&](const Value& filter) { return NamesOnlyPods(filter, job); };
  return std::ranges::all_of(doc::Items(part, "any"), names_only_pods) &&
         std::ranges::all_of(doc::Items(part, "all"), names_only_pods);
}

// Returns true if a generated rule reads the Pod's fields only from the Pod template. Kyverno
// redirects only the exact text `request.object.spec` there, and not `request."object".spec`.
bool ReadsOnlyTemplate(const autogen::ComputedRule& generated, const Source& source) {
  const analysis::Rule rule = analysis::ClassicRule(source.document, generated.rule);
  const std::string inner =
      generated.group == autogen::Group::kCronJobs ? "/spec/jobTemplate" : "/spec/template";
  const auto selects = [](const std::string& place) {
    return analysis::IsWithin(place, "match") || analysis::IsWithin(place, "exclude") ||
           analysis::IsWithin(place, "validate/failureActionOverrides");
  };
  for (const auto& [path, read] : rule.reads) {
    if (read.is_image || !rule.ReadsWhole(path) || std::ranges::all_of(read.places, selects))
      continue;
    for (const std::string root : {"object", "oldObject"}) {
      const bool is_of_pod =
          analysis::IsWithin(path, root + "/spec") || analysis::IsWithin(path, root + "/metadata");
      // A joined rule cannot read both the controller's namespace and that of its template.
      if (generated.reads_namespace && path == root + inner + "/metadata/namespace") return false;
      if (generated.reads_namespace && path == root + "/metadata/namespace") continue;
      if (is_of_pod && !path.starts_with(root + inner)) return false;
    }
  }
  return true;
}

// Returns true if autogen keeps the whole meaning of the rule. It drops the order and nested loops
// of a `foreach` mutation. It also drops empty preconditions, which changes the updates that a
// validation tolerates.
bool IsMovedWhole(const model::Rule& written, const model::Rule& generated) {
  return written.targets.empty() &&
         (!written.validate || !written.preconditions == !generated.preconditions) &&
         std::ranges::none_of(written.mutate.loops, [](const model::Change& loop) {
           return !loop.loops.empty() || loop.value.StringAt("order") == "Ascending";
         });
}

// Returns the resources and operations for which Kyverno would evaluate the rule.
Selection SelectionOf(const autogen::ComputedRule& computed, Job& job) {
  const Value& rule = computed.rule;
  const Job::Place place(job, "match");
  const bool follows = computed.decoded.runs_later();
  Selection out;
  for (Resource& resource : ResourcesOf(MapAt(rule, "match"), job)) {
    if (resource.kind != "*" && !computed.IsFor(resource.kind)) continue;
    resource.rule_name = rule.StringAt("name");
    out.resources.push_back(resource);
    // Adding an ephemeral container changes the Pod, so rules for Pods also match that subresource.
    if (resource.kind == "Pod" && resource.subresource.empty() && !follows) {
      resource.subresource = "ephemeralcontainers";
      out.resources.push_back(resource);
    }
  }
  out.operations = {"CREATE", "UPDATE"};
  const bool names_delete = NamesOperation(MapAt(rule, "match"), "DELETE");
  if (computed.decoded.validate || (follows && names_delete)) out.operations.emplace_back("DELETE");
  if (std::ranges::any_of(out.resources, [](const Resource& r) {
        const schema::Subresource* part =
            r.known != nullptr ? r.known->FindSubresource(r.subresource) : nullptr;
        return r.subresource == "*" || (part != nullptr && part->kind.ends_with("Options"));
      }))
    out.operations.emplace_back("CONNECT");
  if (out.Has("CONNECT") && std::ranges::all_of(out.resources, IsStreaming, &Resource::subresource))
    out.operations = {"CONNECT"};
  return out;
}

// Returns the `metadata` of a Pod template, with the namespace from the controller's metadata.
Cases WithNamespaceOf(const Cases& of_controller, const Cases& metadata) {
  Shape shape = ShapeOf(metadata);
  shape.member = [of_controller, metadata](const Expr& key) -> std::optional<Cases> {
    return Then(Is(key, Op::kString, "namespace") ? of_controller : metadata,
                [&](const Case& one) { return Member(one, key); });
  };
  return Always(ValueOf(metadata, Map({})), shape);
}

// Describes `object` as if it were a Pod whose `spec` and `metadata` come from `pod`, which is the
// Pod itself or the Pod template of a controller.
Cases WithTemplate(const Expr& object, const Expr& pod, bool reads_namespace, const Job& job) {
  Resource resource;
  resource.known = job.types().FindKind("v1", "Pod");
  Cases out = ObjectOf(object, {resource}, job);
  const Cases of_template = Always(
      pod, Shape::OfSchemas({schema::FindBuiltinType("io.k8s.api.core.v1.PodTemplateSpec")}));
  out[0].shape.member = [own = out[0].shape.member, of_template,
                         reads_namespace](const Expr& key) -> std::optional<Cases> {
    if (reads_namespace && Is(key, Op::kString, "metadata"))
      return WithNamespaceOf(own(key).value_or({}), Member(of_template, key->text));
    if (Is(key, Op::kString, "spec") || Is(key, Op::kString, "metadata"))
      return Member(of_template, key->text);
    return own(key);
  };
  return out;
}

}  // namespace

std::vector<Rule> RulesOf(const Source& source, Job& job) {
  const autogen::ComputedRules computed = autogen::ClassicRules(source.document, job.arena());
  const auto written = doc::Items(source.spec, "rules");
  std::vector<Rule> out;
  for (std::size_t i = 0; i < written.size(); ++i) {
    const std::string path = Indexed("spec.rules", i);
    const Job::Place place(job, path, false);
    const std::size_t first = out.size();
    for (const autogen::ComputedRule& one : computed.rules) {
      if (one.source != i) continue;
      Selection selection = SelectionOf(one, job);
      if (selection.resources.empty()) continue;
      const bool joins =
          one.generated && out.size() > first && !one.has_missed_selection &&
          IsMovedWhole(computed.rules[i].decoded, one.decoded) && ReadsOnlyTemplate(one, source) &&
          NamesOnlyPods(MapAt(written[i], "match"), job) &&
          NamesOnlyPods(MapAt(written[i], "exclude"), job) &&
          std::ranges::all_of(out[first].selection.resources,
                              [](const Resource& r) { return r.known != nullptr; }) &&
          std::ranges::all_of(selection.resources,
                              [](const Resource& r) { return r.known != nullptr; });
      if (!joins) {
        const bool is_cron = one.group == autogen::Group::kCronJobs;
        out.push_back({one.rule, path, std::string(written[i].StringAt("name")),
                       !one.generated ? ""
                       : is_cron      ? "-cronjobs"
                                      : "-controllers",
                       std::move(selection), one.decoded, one.reads_namespace});
        continue;
      }
      out[first].reads_namespace = one.reads_namespace;
      for (Resource& resource : selection.resources) {
        resource.is_controller = true;
        out[first].selection.resources.push_back(resource);
      }
    }
  }
  return out;
}

Expr SubjectOf(const Selection& selection, View view) {
  if (view == View::kOldObject) return Name("oldObject");
  const auto state = [&](std::string_view name) {
    return view == View::kFromTarget ? Select(Call("dyn", {Name("request")}), name) : Name(name);
  };
  if (!selection.Has("DELETE")) return state("object");
  if (selection.operations.size() == 1) return state("oldObject");
  const Expr deletes =
      Equal(Select(Name("request"), "operation", false, Type::kString), Text("DELETE"));
  return Variable("resource", If(deletes, state("oldObject"), state("object")));
}

Expr PodOf(const Expr& object, const std::string& name, int stage) {
  const auto or_else = [&](const Expr& owner, std::string_view field) {
    return OrValue(Select(Select(owner, "spec"), field, true), object);
  };
  return Variable(name, or_else(or_else(object, "jobTemplate"), "template"), stage);
}

Cases ObjectOf(const Expr& object, const std::vector<Resource>& resources, const Job& job) {
  Shape shape = ShapeOf(resources, job.types());
  const bool is_whole = std::ranges::all_of(resources, [](const Resource& r) {
    return r.subresource.empty() || r.subresource == "status" ||
           r.subresource == "ephemeralcontainers";
  });
  Shape metadata = Shape::OfSchemas(
      {schema::FindBuiltinType("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")});
  metadata.has_any_name = shape.has_any_name;
  shape.member = [object, metadata, is_whole](const Expr& key) -> std::optional<Cases> {
    if (Is(key, Op::kString, "kind") || Is(key, Op::kString, "apiVersion"))
      return Always(Select(object, key, false, Type::kString), Shape::OfName());
    if (!Is(key, Op::kString, "metadata") || !is_whole) return std::nullopt;
    return Always(Select(object, key, false, Type::kMap), metadata);
  };
  return Always(object, std::move(shape));
}

Scope ScopeOf(const Rule& rule, const Source& source, Job& job, View view, int stage) {
  const Selection& selection = rule.selection;
  const auto describe = [&](const Expr& object, const std::string& pod) {
    return selection.has_controllers()
               ? WithTemplate(object, PodOf(object, pod, stage), rule.reads_namespace, job)
               : ObjectOf(object, selection.resources, job);
  };
  const bool is_old = view == View::kOldObject;
  Request request;
  request.operation = is_old ? Text("CREATE")
                      : selection.operations.size() == 1
                          ? Text(selection.operations[0])
                          : Select(Name("request"), "operation", false, Type::kString);
  request.object_in_braces = describe(SubjectOf(selection, view), is_old ? "oldPod" : "pod");
  const auto is = [&](std::string_view operation) {
    return selection.Has(operation) ? Equal(request.operation, Text(operation)) : Bool(false);
  };
  request.object = Choose(is("DELETE"), Always(State::kNull), request.object_in_braces);
  const Expr old = SubjectOf({{}, {"DELETE"}}, view);
  // In Kyverno, `oldObject` in a CREATE is an empty map and not null, so test the operation
  // instead.
  Expr has_none = Or(is("CREATE"), is("CONNECT"));
  if (view == View::kFromTarget && !IsFalse(has_none)) has_none = Equal(old, Null());
  if (is_old || (!selection.Has("UPDATE") && !selection.Has("DELETE"))) has_none = Bool(true);
  request.old_object = Choose(has_none, Always(State::kNull), describe(old, "oldPod"));
  request.is_namespaced =
      !source.ns.empty() || std::ranges::all_of(selection.resources, [](const Resource& r) {
        return r.known != nullptr && r.known->namespaced;
      });
  request.is_named = std::ranges::none_of(selection.resources, [](const Resource& r) {
    return r.subresource.empty() || r.subresource == "*";
  });
  request.policy_namespace = source.ns;
  request.lacks_images = view == View::kWithoutImages;
  request.variable_prefix = is_old ? "old" : request.lacks_images ? "deleted" : "";
  request.stage = stage;
  return Scope(job, std::move(request))
      .WithContext(rule.body)
      .WithReader(ConditionReader::OfRule(rule.decoded));
}

BlockReading ReadingOf(const Rule& rule, const Scope& scope, View view) {
  BlockReading reading;
  reading.object = SubjectOf(rule.selection, view);
  reading.operation = scope.request().operation;
  reading.has_requester = view != View::kOldObject;
  return reading;
}

Applicability ApplicabilityOf(const Rule& rule, const Source& source, const Scope& scope, View view,
                              bool has_constraints) {
  Job& job = scope.job();
  BlockReading reading = ReadingOf(rule, scope, view);
  Applicability out;
  {
    const Job::Place place(job, "exclude");
    out.is_excluded = InBlock(MapAt(rule.body, "exclude"), rule.selection, reading, job);
  }
  {
    const Job::Place place(job, "match");
    const Value match = MapAt(rule.body, "match");
    reading.skips_namespace_selector =
        has_constraints && !SharedNamespaceSelector(match, rule.selection).is_null();
    out.matches = InBlock(match, rule.selection, reading, job);
  }
  // Native policies are cluster-scoped, so the Policy's namespace becomes a condition.
  if (source.is_native && !source.ns.empty() && view == View::kRequest) {
    const Expr ns = OrValue(Select(Name("request"), "namespace", true, Type::kString), Text(""));
    out.matches = And(Equal(ns, Text(source.ns)), out.matches);
  }
  out.preconditions = TranslateConditions(rule.body, "preconditions", scope);
  return out;
}

Rule Narrowed(Rule rule, const Source& source, Job& job,
              const std::function<bool(const Rule&, const Scope&)>& acts) {
  Rule probe = rule;
  std::erase_if(rule.selection.operations, [&](const std::string& operation) {
    probe.selection.operations = {operation};
    const Scope scope = ScopeOf(probe, source, job);
    const Applicability when = ApplicabilityOf(probe, source, scope);
    // For a DELETE, errors in the preconditions do not count, so that they cannot block a deletion.
    const Expr fails = operation == "DELETE" ? Bool(false) : when.preconditions.error;
    const bool is_idle =
        IsFalse(Simplify(And(when.selected(), Or(when.preconditions.holds, fails)))) ||
        (acts && !acts(probe, scope));
    if (is_idle && !IsFalse(Simplify(And(when.selected(), when.preconditions.error))))
      job.Differs(difference::kErrors);
    return is_idle;
  });
  if (!rule.selection.Has("UPDATE")) {
    std::erase_if(rule.selection.resources,
                  [](const Resource& r) { return r.subresource == "ephemeralcontainers"; });
  }
  if (rule.selection.operations.empty() || rule.selection.resources.empty())
    job.Decline(
        "the rule never has an effect: for each operation that it matches, its exclude or its "
        "preconditions rule out every request, or it has nothing to check",
        "correct the rule, or remove it");
  return rule;
}

Value MetadataFor(const Value& document, std::string_view name, bool keeps_namespace,
                  base::Arena& arena) {
  const Value metadata = MapAt(document, "metadata");
  doc::MapBuilder annotations(MapAt(metadata, "annotations"));
  annotations.Remove("kubectl.kubernetes.io/last-applied-configuration");
  // This annotation had no effect on the classic exception, but would have one on the new
  // exception.
  annotations.Remove(autogen::kPodMetadataAnnotation);
  annotations.Remove("pod-policies.kyverno.io/autogen-controllers");
  return MapWithoutEmptyContainers(
      arena, {{"name", doc::MakeString(arena, name)},
              {"namespace", keeps_namespace ? doc::FieldAt(metadata, "namespace") : Value()},
              {"labels", doc::FieldAt(metadata, "labels")},
              {"annotations", annotations.Build(arena)}});
}

std::string KindOf(const Draft& draft, const Source& source) {
  return source.ns.empty() || source.is_native ? draft.kind : "Namespaced" + draft.kind;
}

}  // namespace portcullis::convert
