// Converts a `generate` rule into a GeneratingPolicy. The result must agree with
// src/policy/kyverno/classic/generate.cc.

#include <algorithm>
#include <functional>

#include "analysis/analysis.h"
#include "analysis/deletions.h"
#include "analysis/random_values.h"
#include "base/join.h"
#include "base/shell_word.h"
#include "base/strings.h"
#include "convert/language/patterns.h"
#include "convert/rules/documents.h"
#include "convert/rules/loops.h"
#include "convert/rules/spec_writer.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::convert {
namespace {

using doc::Value;

bool IsClone(const model::Generation& part) {
  return !part.clone.value.StringAt("name").empty() ||
         !doc::Items(part.clone_list.value, "kinds").empty();
}

// Returns `text` if it is safe as a label value or kind in a shell command, and otherwise
// `placeholder`.
std::string WordOr(const std::string& text, const char* placeholder) {
  const auto is_plain = [](char c) { return base::IsAlnum(c) || c == '.' || c == '_' || c == '-'; };
  return !text.starts_with('-') && std::ranges::all_of(text, is_plain) ? text : placeholder;
}

// Returns the generated kinds as an argument for kubectl, such as
// `Secret,Role.rbac.authorization.k8s.io`.
std::string GeneratedResources(const model::Generation& generate) {
  std::set<std::string> names;
  for (const model::Generation& one : generate.parts()) {
    const Value& part = one.value;
    std::vector<std::string> kinds = doc::StringsAt(one.clone_list.value, "kinds");
    if (kinds.empty())
      kinds = {std::string(part.StringAt("apiVersion")) + "/" + std::string(part.StringAt("kind"))};
    for (const std::string& text : kinds) {
      if (HasVariables(Value::String(text))) return "KIND";
      const auto kind = policy::kyverno::classic::KindPattern::Parse(text);
      names.insert(WordOr(kind.group == "*" ? kind.kind : kind.kind + "." + kind.group, "KIND"));
    }
  }
  return base::Join(names, ",");
}

class GenerationTranslator {
 public:
  GenerationTranslator(const Value& spec, bool synchronizes, const Source& source,
                       const Scope& scope)
      : spec_(spec),
        synchronizes_(synchronizes),
        source_(source),
        scope_(scope),
        job_(scope.job()) {}

  Expr Error() const {
    Exprs causes;
    for (const std::string_view name : model::field::kOfGeneratedObjects)
      causes.push_back(WhenUnfilled(doc::FieldAt(spec_, name), scope_));
    return Or(causes);
  }

  Expr Apply() const {
    const Expr ns = TextAt(spec_, "namespace");
    const Value clone = MapAt(spec_, "clone");
    const Value list = model::CloneListOf(spec_);
    Exprs args{!clone.StringAt("name").empty()      ? Clone(clone)
               : !doc::Items(list, "kinds").empty() ? CloneList(list)
                                                    : List({Call("dyn", {Data()})})};
    if (source_.ns.empty()) args.insert(args.begin(), ns);
    const Expr apply = Call("generator.Apply", std::move(args), Type::kBool);
    // Skip the clone if its source and target are the same object.
    const Value& from = clone.size() != 0 ? clone : list;
    return from.size() == 0 || IsRenamed(clone)
               ? apply
               : If(Equal(ns, TextAt(from, "namespace")), Bool(true), apply);
  }

 private:
  Expr TextAt(const Value& owner, std::string_view name) const {
    return ValueOf(scope_.FillText(owner.StringAt(name)));
  }

  Expr Data() const {
    base::Arena& arena = job_.arena();
    if (!doc::FieldAt(spec_, "data").is_null() && !doc::FieldAt(spec_, "data").is_map())
      job_.Decline("the data is computed");
    const Value data = WithoutReferences(MapAt(spec_, "data"), job_);
    if (doc::FieldAt(data, "metadata").is_string()) job_.Decline("the metadata is computed");
    doc::MapBuilder metadata(MapAt(data, "metadata"));
    metadata.Set("name", doc::FieldAt(spec_, "name"));
    metadata.Remove("namespace");
    doc::MapBuilder object;
    object.Set("apiVersion", doc::FieldAt(spec_, "apiVersion"));
    object.Set("kind", data.StringAt("kind").empty() ? doc::FieldAt(spec_, "kind")
                                                     : doc::FieldAt(data, "kind"));
    object.Set("metadata", metadata.Build(arena));
    for (const doc::MapEntry& entry : data.as_map()) {
      if (object.Find(entry.key.as_string()) == nullptr) object.Set(entry.key, entry.value);
    }
    if (spec_.StringAt("apiVersion").empty())
      job_.Decline("the generated object has no apiVersion", "add it");
    return ValueOf(scope_.Fill(object.Build(arena)));
  }

  // Returns the first arguments of resource.Get and resource.List: the apiVersion, the resource
  // and, for a ClusterPolicy, the namespace.
  Exprs Where(const std::string& kind, const Value& from) const {
    if (HasVariables(Value::String(kind))) job_.Decline("the kind to clone is computed");
    const std::vector<Resource> resources = ResourcesOf(kind, job_);
    RequireCrds(resources, job_);
    const std::size_t slash = kind.rfind('/');
    if (resources.empty() || slash == std::string::npos || slash == 0) {
      job_.Decline("the kind to clone has no apiVersion", "add it");
      return {};
    }
    Exprs out{Text(kind.substr(0, slash)), Text(resources[0].plural)};
    if (source_.ns.empty()) out.push_back(TextAt(from, "namespace"));
    return out;
  }

  bool IsRenamed(const Value& clone) const {
    return clone.size() != 0 && clone.StringAt("name") != spec_.StringAt("name");
  }

  // Builds a clone that has another name than its source. A GeneratingPolicy treats such a copy as
  // plain data, and does not watch its source.
  Expr Renamed(const Expr& lookup) const {
    const std::string_view kind = spec_.StringAt("kind");
    if (synchronizes_ || (kind != "Secret" && kind != "ConfigMap"))
      job_.Decline(
          "a clone under another name is only converted for a Secret or ConfigMap, without "
          "synchronize");
    const Expr source =
        IsClosed(lookup) ? Variable("source", Call("dyn", {lookup})) : Call("dyn", {lookup});
    const auto copied = [](const Expr& owner, std::string_view name) {
      return OrValue(Select(owner, name, true), Map({}));
    };
    const Expr metadata = Select(source, "metadata");
    const Expr own =
        Map({Text("name"), TextAt(spec_, "name"), Text("labels"), copied(metadata, "labels"),
             Text("annotations"), copied(metadata, "annotations")});
    const bool is_secret = kind == "Secret";
    return Call("dyn", {Map({Text("apiVersion"), Text("v1"), Text("kind"), Select(source, "kind"),
                             Text("metadata"), own, Text("data"), copied(source, "data"),
                             Text(is_secret ? "type" : "binaryData"),
                             is_secret ? OrValue(Select(source, "type", true), Text("Opaque"))
                                       : copied(source, "binaryData")})});
  }

  Expr Clone(const Value& clone) const {
    Exprs args =
        Where(std::string(spec_.StringAt("apiVersion")) + "/" + std::string(spec_.StringAt("kind")),
              clone);
    args.push_back(TextAt(clone, "name"));
    const Expr source = Call("resource.Get", std::move(args));
    return List({IsRenamed(clone) ? Renamed(source) : source});
  }

  Expr CloneList(const Value& list) const {
    const Value selector = MapAt(list, "selector");
    if (!doc::Items(selector, "matchExpressions").empty())
      job_.Decline("resource.List selects only by exact labels", "use matchLabels");
    Exprs lists;
    for (const std::string& kind : doc::StringsAt(list, "kinds")) {
      Exprs args = Where(kind, list);
      if (MapAt(selector, "matchLabels").size() != 0)
        args.push_back(ValueOf(scope_.Fill(MapAt(selector, "matchLabels"))));
      lists.push_back(Call("resource.List", std::move(args)));
    }
    return List(std::move(lists));
  }

  Value spec_;
  bool synchronizes_;
  const Source& source_;
  const Scope& scope_;
  Job& job_;
};

std::vector<Expr> GenerationsOf(const model::Generation& generate, const Source& source,
                                const Scope& scope) {
  const Job::Place place(scope.job(), "generate");
  const bool synchronizes = generate.synchronizes;
  if (!generate.has_loops) {
    const GenerationTranslator one(generate.value, synchronizes, source, scope);
    return {FailingIf(one.Error(), one.Apply())};
  }
  Exprs out;
  for (const model::Generation& loop : generate.loops) {
    const Job::Place in_loop(scope.job(), loop.name());
    const ForEachLoop each = LoopOf(loop.value, scope);
    const GenerationTranslator one(loop.value, synchronizes, source, each.scope);
    // Select the elements with `filter`, because `||` might still evaluate the generator call on
    // its other side.
    const Expr chosen = Loop("filter", each.list, each.item.value, each.applies);
    const Expr made = Loop("map", chosen, each.item.value, one.Apply());
    if (Count(made, each.index) != 0)
      scope.job().Decline("elementIndex is only converted in mutations");
    // Build the node directly, because Size() would optimise away the loop and its generator calls.
    Node size;
    size.op = Op::kCall;
    size.text = "size";
    size.args = {made};
    out.push_back(FailingIf(Or(each.error, each.ForSome(one.Error())),
                            Binary(">=", MakeNode(std::move(size)), Int(0))));
  }
  return out;
}

// Returns true if a match condition reads the operation, the user, the old object or other data
// that differs between two writes of the same object.
bool HasConditionOnRequest(const Value& spec) {
  constexpr std::string_view kOfRequest[] = {"oldObject",         "request/oldObject",
                                             "request/operation", "request/userInfo",
                                             "request/options",   "request/dryRun"};
  for (const Value& condition : model::CelSpec(spec).match_conditions()) {
    for (const std::string& path : analysis::PathsOfCel(condition.StringAt("expression"))) {
      if (std::ranges::any_of(kOfRequest, std::bind_front(analysis::IsWithin, path))) return true;
    }
  }
  return false;
}

// Returns true if the trigger is a Namespace and the rule generates into it. Kubernetes then
// deletes the generated objects with their trigger, whatever the policy says.
bool GeneratesInsideTrigger(const Rule& rule, const Scope& scope) {
  const auto is_namespace = [](const Resource& one) { return one.kind == "Namespace"; };
  const model::Generation& generate = rule.decoded.generate;
  if (generate.has_loops || !std::ranges::all_of(rule.selection.resources, is_namespace))
    return false;
  constexpr std::string_view kNames[] = {"{{request.object.metadata.name}}", "{{request.name}}",
                                         "{{request.namespace}}"};
  const Expr target = ValueOf(scope.FillText(generate.value.StringAt("namespace")));
  return std::ranges::any_of(
      kNames, [&](std::string_view name) { return Same(target, ValueOf(scope.FillText(name))); });
}

// Declines a synchronized rule if, in Kyverno, the new policy would delete objects that the classic
// rule keeps. A synchronized GeneratingPolicy deletes its objects with their trigger, and at each
// update of the trigger that it does not match. The first test also covers the only such case in
// Portcullis, which is the data of a rule for CREATE alone.
void RequireSameDeletions(const Rule& rule, const Value& spec, const Source& source,
                          const Scope& scope) {
  const Selection& selection = rule.selection;
  if (!selection.Has("CREATE") && !selection.Has("UPDATE")) return;
  const auto deletes_on = [&](match::Operation operation) {
    return analysis::DeletesOn(operation, source.document, rule.body) == analysis::Deletes::kAlways;
  };
  const analysis::Rule analysed = analysis::ClassicRule(source.document, rule.body);
  const auto advice = [&](const std::string& cause) -> std::string {
    if (analysed.IsRandom() || analysis::GeneratesRequester(analysed))
      return "keep the classic rule, because in Kyverno each further request that it matched "
             "would replace the random values or the user in its objects";
    return "keep the classic rule, or make it independent of " + cause;
  };
  if (!selection.Has("UPDATE") || !deletes_on(match::Operation::kUpdate) ||
      HasConditionOnRequest(spec)) {
    scope.job().Decline(
        "the rule is synchronized and matches only some writes of its trigger, and Kyverno deletes "
        "the objects of a GeneratingPolicy at each update that it does not match",
        advice("the operation and the requester"));
  } else if (!selection.Has("DELETE") && !deletes_on(match::Operation::kDelete) &&
             !GeneratesInsideTrigger(rule, scope)) {
    scope.job().Decline(
        "Kyverno keeps the rule's objects when their trigger is deleted, and would delete those of "
        "a synchronized GeneratingPolicy",
        advice("the operation"));
  }
}

}  // namespace

void ConvertGenerate(const Rule& written, const Source& source, Job& job, Drafts& out) {
  const Rule rule = Narrowed(written, source, job);
  RequireCrds(rule.selection.resources, job);
  if (job.refusal()) return;
  base::Arena& arena = job.arena();
  const Scope scope = ScopeOf(rule, source, job);
  const Applicability when = ApplicabilityOf(rule, source, scope);
  SpecWriter writer(rule.selection, source, job);
  Expr rest = writer.RequireSelection(when);
  const bool synchronizes = rule.decoded.generate.synchronizes;
  Verdict preconditions = when.preconditions;
  if (!IsFalse(Simplify(preconditions.error, when.selected())))
    job.Differs(synchronizes ? difference::kFailingTriggers : difference::kSkippedTriggers);
  // A classic rule does nothing if its preconditions end in an error. A synchronized policy must
  // not skip such a trigger, as that would delete its objects. So it fails in its generate
  // expression instead. An error in a match condition would deny the trigger.
  if (!synchronizes) preconditions.error = Bool(false);
  rest = And(rest, writer.Require("preconditions", Or(preconditions.holds, preconditions.error)));
  if (!IsTrue(rest)) writer.RequireOfEngine("applies", rest);
  std::vector<Value> generations;
  for (const Expr& generation : GenerationsOf(rule.decoded.generate, source, scope)) {
    generations.push_back(MapWithoutEmptyContainers(
        arena,
        {{"expression", writer.Write(FailingIf(preconditions.error, generation), Type::kBool)}}));
  }
  const bool orphans = rule.decoded.generate.orphans;
  const bool is_retroactive = source.settings.RunsOnExisting(rule.decoded);
  // A classic rule keeps its clones when the policy is deleted, so the new policy must orphan them.
  const bool has_clones = std::ranges::any_of(rule.decoded.generate.parts(), IsClone);
  const Value evaluation = MapWithoutEmptyContainers(
      arena, {{"admission", Switch(arena, source.settings.on_admission, true)},
              {"synchronize", Switch(arena, synchronizes, false)},
              {"generateExisting", Switch(arena, is_retroactive, false)},
              {"orphanDownstreamOnPolicyDelete",
               Switch(arena, orphans || (synchronizes && has_clones), false)},
              {"skipBackgroundRequests",
               rule.decoded.skips_background_requests ? Value() : Value::Bool(false)}});
  const SpecWriter::Members head{
      {"evaluation", evaluation},
      {"useServerSideApply", doc::FieldAt(source.spec, "useServerSideApply")}};
  out.push_back(writer.MakeDraft("GeneratingPolicy", "", {rule},
                                 writer.Finish(MapAt(rule.body, "match"), head,
                                               {{"generate", doc::MakeList(arena, generations)}})));
  if (synchronizes && source.settings.on_admission)
    RequireSameDeletions(rule, out.back().spec, source, scope);
}

namespace {

bool IsSynchronized(const Draft& draft) { return draft.rules[0].decoded.generate.synchronizes; }

// Returns a JSON Patch that sets `orphanDownstreamOnPolicyDelete` in the rules of `drafts`. Its
// `test` operations make it fail, instead of changing the wrong rule, if the stored policy has
// another order.
std::string OrphaningPatch(const Source& source, const std::vector<const Draft*>& drafts) {
  const auto rules = doc::Items(source.spec, "rules");
  std::vector<std::string> operations;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const std::string_view name = rules[i].StringAt("name");
    if (std::ranges::none_of(drafts, [&](const Draft* one) { return one->rules[0].name == name; }))
      continue;
    const std::string path = R"("path":"/spec/rules/)" + std::to_string(i);
    if (const std::string word = WordOr(std::string(name), ""); !word.empty())
      operations.push_back(R"({"op":"test",)" + path + R"(/name","value":")" + word + R"("})");
    operations.push_back(R"({"op":"add",)" + path +
                         R"(/generate/orphanDownstreamOnPolicyDelete","value":true})");
  }
  return "[" + base::Join(operations, ",") + "]";
}

std::string RelabelCommand(const Draft& draft, const Source& source) {
  const Rule& rule = draft.rules[0];
  const std::string label = "generate.kyverno.io/";
  return "kubectl label " + GeneratedResources(rule.decoded.generate) + " -A --overwrite -l " +
         label + "policy-name=" + WordOr(source.name, "POLICY") + "," + label +
         "rule-name=" + WordOr(rule.name, "RULE") + "," + label +
         "policy-namespace=" + WordOr(source.ns, "NAMESPACE") + " " + label +
         "policy-name=" + WordOr(draft.name, "NEW") + " " + label + "rule-name-";
}

}  // namespace

std::vector<std::string> RulesUnsafeInKyverno(const Drafts& drafts, const Source& source) {
  std::vector<std::string> out;
  for (const Draft& draft : drafts) {
    if (!IsSynchronized(draft)) continue;
    const analysis::Rule rule = analysis::ClassicRule(source.document, draft.rules[0].body);
    const auto may_have_data = [&rule](const std::string& text) {
      // Keep only the kind, as a cloneList has entries like "v1/Secret".
      const std::string kind = text.substr(text.rfind('/') + 1);
      return !analysis::IsKnown(kind) || HasVariables(Value::String(kind)) ||
             analysis::IsIrreplaceableKind(kind, rule.IsRandom());
    };
    if (rule.products.empty() || std::ranges::any_of(rule.products, may_have_data))
      out.push_back(draft.rules[0].name);
  }
  return out;
}

std::vector<std::string> HandOverSteps(const Drafts& drafts, std::span<const Value> exceptions,
                                       const Source& source) {
  std::vector<const Draft*> synchronized;
  std::vector<std::string> others;
  for (const Draft& draft : drafts) {
    if (IsSynchronized(draft)) {
      synchronized.push_back(&draft);
    } else {
      others.push_back(draft.name);
    }
  }
  if (synchronized.empty()) return {};
  const std::string names =
      base::Join(synchronized, ", ", [](const Draft* one) { return one->name; });
  std::vector<std::string> out = {"To hand the generated objects over to " + names + ":"};
  int number = 0;
  const auto step = [&](const std::string& text) {
    out.push_back(std::to_string(++number) + ". " + text);
  };
  const std::string classic = (source.ns.empty() ? "clusterpolicies.kyverno.io "
                                                 : "policies.kyverno.io --namespace " +
                                                       WordOr(source.ns, "NAMESPACE") + " ") +
                              WordOr(source.name, "POLICY");
  const auto name_of = [](const Value& exception) {
    return WordOr(std::string(MapAt(exception, "metadata").StringAt("name")), "NAME");
  };
  if (!exceptions.empty())
    step("Install only the new exceptions " + base::Join(exceptions, ", ", name_of) +
         ", so that no new policy ever runs without them.");
  step(
      "Update the other exceptions that name the classic policy, and everything that selects "
      "objects by the label generate.kyverno.io/policy-name=" +
      WordOr(source.name, "POLICY") +
      " or generate.kyverno.io/rule-name, such as a cleanup policy.");
  if (!others.empty())
    step("Install only " + base::Join(others) + " now, so that the other rules stay in force.");
  const int shared_steps = number;
  out.emplace_back("If Portcullis runs the policies:");
  step("Apply " + names +
       ". Until the next step, a new policy may report that its objects already exist.");
  step(
      "Delete the classic policy. The new policies take its objects over, with their random values "
      "and holds.");
  out.push_back("   kubectl delete " + classic);
  number = shared_steps;
  out.emplace_back(
      "If Kyverno runs the policies (in Portcullis, these steps end holds, so held edits are "
      "lost):");
  if (!RulesUnsafeInKyverno(drafts, source).empty())
    out.emplace_back(
        "Stop here and keep the classic policy, unless you can do without the data in its objects. "
        "Kyverno 1.19 would delete and recreate them every hour.");
  step(
      "Set generate.orphanDownstreamOnPolicyDelete: true in every synchronized rule, or the next "
      "step deletes their objects. Wait until the engine has loaded the change.");
  out.push_back("   kubectl patch " + classic + " --type=json -p " +
                base::ShellWord(OrphaningPatch(source, synchronized)));
  step("Delete the classic policy.");
  out.push_back("   kubectl delete " + classic);
  step("Label the objects as those of the new policies.");
  for (const Draft* draft : synchronized) out.push_back("   " + RelabelCommand(*draft, source));
  step("Apply " + names + ".");
  if (std::ranges::any_of(synchronized, [](const Draft* one) {
        return !model::CelSpec(one->spec).generates_existing();
      }))
    out.back() +=
        " A new policy follows an object from the next write of its trigger, or at once with "
        "evaluation.generateExisting.enabled: true.";
  if (std::ranges::any_of(synchronized, [&](const Draft* one) {
        return analysis::ClassicRule(source.document, one->rules[0].body).IsRandom();
      }))
    out.back() += " It may then draw new random values.";
  return out;
}

}  // namespace portcullis::convert
