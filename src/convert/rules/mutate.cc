// Converts `mutate` rules into MutatingPolicies. The results must agree with
// src/policy/kyverno/classic/mutate.cc.

#include <algorithm>

#include "analysis/effects.h"
#include "base/text.h"
#include "convert/language/conditions.h"
#include "convert/language/text_tests.h"
#include "convert/rules/checks.h"
#include "convert/rules/configuration.h"
#include "convert/rules/documents.h"
#include "convert/rules/loops.h"
#include "convert/rules/patches.h"
#include "convert/rules/spec_writer.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "match/request.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// This condition rejects the fake UPDATE without an old object that Kyverno sends for every object
// of the target's kind when a policy is installed. Otherwise each such object would be its own
// trigger, and be changed.
constexpr std::string_view kHasTrigger =
    "request.operation != 'UPDATE' || dyn(request).?oldObject.orValue(null) != null";

// Joins the steps into one list of operations. Consecutive steps with the same condition share one
// test of it.
Expr Concatenation(const PatchSteps& steps) {
  Expr out = List({});
  Expr run = List({});
  Expr condition = Bool(true);
  const auto leading = [](const Expr& e) {
    if (e->op != Op::kIf || !Same(e->args[2], List({}))) return Bool(true);
    return e->args[0]->op == Op::kAnd ? e->args[0]->args[0] : e->args[0];
  };
  for (const PatchStep& step : steps) {
    const Expr operations = Simplify(step.operations);
    if (Same(operations, List({}))) continue;
    if (const Expr next = leading(operations); !Same(next, condition)) {
      out = Plus(out, OnlyIf(condition, std::exchange(run, List({}))));
      condition = next;
    }
    run = Plus(run, Simplify(operations, condition));
  }
  return Plus(out, OnlyIf(condition, run));
}

Patch PatchOf(const model::Change& owner, const PatchTarget& target, const Scope& scope);

Patch LoopPatch(const model::Change& loop, PatchTarget target, const Scope& outer) {
  const ForEachLoop each = LoopOf(loop.value, outer);
  const Element element{each.list, each.item, each.index, each.applies};
  target.elements.push_back(element);
  const Patch inner = PatchOf(loop, target, each.scope);
  Patch out{{}, Or(each.error, each.ForSome(inner.error))};
  out.adds_in_list = inner.adds_in_list;
  out.merges = inner.merges;
  if (inner.configuration != nullptr && IsClosed(inner.configuration) && IsClosed(inner.applies)) {
    out.configuration = inner.configuration;
    out.applies = inner.applies;
  }
  // Kyverno moves each changed item to the front. That keeps the order only if the loop runs
  // backwards over all items.
  for (Moved Patch::* const list : {&Patch::moved, &Patch::moved_others}) {
    if (inner.*list == Moved::kSome ||
        (inner.*list == Moved::kElement && !(loop.descends && IsTrue(each.applies))))
      out.*list = Moved::kSome;
  }
  // A step that does not depend on the element runs once, outside the loop. The other steps keep
  // their order.
  PatchSteps repeated;
  const auto flush = [&] {
    const bool is_ordered = std::ranges::any_of(repeated, &PatchStep::depends_on_order);
    const Expr body = OnlyIf(each.applies, Concatenation(std::exchange(repeated, {})));
    out.steps.push_back({ForEach(element, body, loop.descends && is_ordered), false, is_ordered});
  };
  for (const PatchStep& step : inner.steps) {
    const Expr operations = Simplify(step.operations);
    const bool is_guarded = operations->op == Op::kIf && Same(operations->args[2], List({}));
    const Expr& work = is_guarded ? operations->args[1] : operations;
    if (step.is_idempotent && Count(work, each.item.value) + Count(work, each.index) == 0) {
      flush();
      const Expr guard = is_guarded ? operations->args[0] : Bool(true);
      if (Count(guard, each.index) != 0)
        outer.job().Decline("a condition in the patch reads elementIndex");
      out.steps.push_back({OnlyIf(each.ForSome(guard), work)});
    } else if (step.keeps_first && step.depends_on_order) {
      outer.job().Decline("several elements of the loop add the same missing field");
    } else {
      repeated.push_back(step);
    }
  }
  flush();
  return out;
}

Patch PatchOf(const model::Change& owner, const PatchTarget& target, const Scope& scope) {
  if (owner.loops.size() > 1) scope.job().Decline("several loops within a loop are not converted");
  if (!owner.loops.empty()) {
    const Job::Place place(scope.job(), owner.loops[0].name());
    if (owner.loops[0].merge)
      scope.job().Decline("a strategic merge in a nested loop is not converted",
                          "use patchesJson6902 instead");
    return LoopPatch(owner.loops[0], target, scope);
  }
  if (owner.merge) return TranslateMerge(owner.merge.value, target, scope);
  return TranslateJsonPatch(owner.json_patch.text(), target, scope);
}

// Returns the root of the merge rules for this resource, which say which lists are merged by keys.
// All selected kinds must agree on that, which the comparison with the original checks.
patch::MergePlace PlaceOf(const Resource& resource, base::Arena& arena) {
  const std::string version =
      resource.known != nullptr
          ? match::ApiVersionString(resource.known->group, resource.known->version)
          : "";
  return patch::MergePlace::Of(
      MapWithoutEmptyContainers(arena, {{"apiVersion", doc::MakeString(arena, version)},
                                        {"kind", doc::MakeString(arena, resource.kind)}}));
}

bool MayHavePodSpec(const Resource& resource) {
  return resource.kind == "*" || resource.kind == "Pod" || resource.kind == "PodTemplate" ||
         resource.kind == "ReplicationController" || resource.group == "apps" ||
         resource.group == "batch";
}

Expr IsUpdate(const Selection& selection) {
  if (!selection.Has("UPDATE")) return Bool(false);
  return Equal(Select(Name("request"), "operation", false, Type::kString), Text("UPDATE"));
}

// Returns CEL that is true if `object` is a stored Pod or Job, whose lists must not be reordered.
Expr HasFixedPositions(const Selection& selection, const Expr& is_stored) {
  const auto is_fixed = [](const Resource& one) { return one.kind == "Pod" || one.kind == "Job"; };
  const auto may_be = [&](const Resource& one) { return is_fixed(one) || one.kind == "*"; };
  if (std::ranges::none_of(selection.resources, may_be)) return Bool(false);
  if (std::ranges::all_of(selection.resources, is_fixed)) return is_stored;
  const Expr kind = Select(Name("object"), "kind", false, Type::kString);
  return And(is_stored, In(kind, List({Text("Pod"), Text("Job")})));
}

// Returns CEL for the JSON pointer to the Pod template of a controller, or "" for a Pod.
Expr PodPath() {
  const Expr kind = Select(Name("object"), "kind", false, Type::kString);
  return Variable("podPath",
                  If(Equal(kind, Text("Pod")), Text(""),
                     If(Equal(kind, Text("CronJob")), Text("/spec/jobTemplate/spec/template"),
                        Text("/spec/template"))));
}

// Writes the `mutations` of a policy. Each `foreach` entry becomes a separate mutation, because it
// must see the result of the entry before it.
class MutationWriter {
 public:
  // Returns the target and the variables as they are after `stage` mutations.
  using Setting = std::function<std::pair<PatchTarget, Scope>(int stage)>;

  MutationWriter(SpecWriter& writer, const Source& source, Job& job)
      : writer_(writer), source_(source), job_(job) {}

  int stage() const { return static_cast<int>(mutations_.size()); }

  // Adds the mutations for one classic `mutate` block. They apply only if the CEL condition `guard`
  // is true. `changed` holds the resources that the block mutates.
  void Add(const model::Change& mutate, Expr guard, const Selection& changed,
           const Setting& setting) {
    const Job::Place place(job_, "mutate");
    const std::vector<model::Change>& loops = mutate.loops;
    if (loops.size() > 1 && !IsTrue(guard)) guard = Variable("applies", guard, stage());
    for (std::size_t i = 0; i < std::max<std::size_t>(loops.size(), 1); ++i) {
      const auto [target, scope] = setting(stage());
      std::optional<Job::Place> in_loop;
      if (!loops.empty()) in_loop.emplace(job_, loops[i].name());
      const Patch patch =
          loops.empty() ? PatchOf(mutate, target, scope) : LoopPatch(loops[i], target, scope);
      if (patch.merges && std::ranges::any_of(changed.resources, MayHavePodSpec))
        job_.Differs(difference::kRepeatedItems);
      if (patch.adds_in_list)
        writer_.Note(
            "In a list, Kyverno's classic merge decides +( ) by the first item, and applies it to "
            "items of any name. This policy decides for each item that the patch names.");
      if (std::max(patch.moved, patch.moved_others) == Moved::kSome)
        job_.Differs(difference::kOrder);
      if (patch.moved == Moved::kSome && !source_.keeps_init_order)
        job_.Decline(
            "Kyverno moves the init containers that this merge changes to the front, and the new "
            "policy would not",
            "pass --keep-init-order if they are to run as they are written");
      Write(patch, guard, changed);
    }
  }

  Value Take() { return doc::MakeList(job_.arena(), mutations_); }

 private:
  void Write(const Patch& patch, const Expr& guard, const Selection& changed) {
    const Expr operations = OnlyIf(guard, FailingIf(patch.error, Concatenation(patch.steps)));
    if (Same(Tidy(operations), List({})))
      job_.Decline("the mutation never changes anything", "correct the rule, or remove it");
    Expr configuration =
        TakesConfigurations(changed.resources, job_.types()) ? patch.configuration : nullptr;
    if (configuration != nullptr && changed.has_controllers())
      configuration = ForPodOrTemplate(configuration, stage());
    if (configuration == nullptr) return Append("JSONPatch", "jsonPatch", operations);
    const Expr nothing = Struct("Object", {});
    Append("ApplyConfiguration", "applyConfiguration",
           If(guard, FailingIf(patch.error, If(patch.applies, configuration, nothing)), nothing));
  }

  void Append(std::string_view type, std::string_view field, const Expr& expression) {
    mutations_.push_back(MapWithoutEmptyContainers(
        job_.arena(), {{"patchType", Value::String(type)},
                       {field, MapWithoutEmptyContainers(
                                   job_.arena(), {{"expression", writer_.Write(expression)}})}}));
  }

  SpecWriter& writer_;
  const Source& source_;
  Job& job_;
  std::vector<Value> mutations_;
};

// Returns CEL that gives the result of the preconditions, or raises an error if they cannot be
// evaluated.
Expr AsGuard(const Verdict& preconditions) {
  return FailingIf(preconditions.error, preconditions.holds);
}

// Returns CEL that is true if a rule that reads the namespace must leave a controller alone,
// because the update does not change its Pod template
// (autogen::GeneratedRule::Effect::kMutatesChanges).
Expr KeepsControllerTemplate(const Rule& rule, const Scope& scope) {
  if (!rule.reads_namespace || !rule.selection.Has("UPDATE")) return Bool(false);
  const Request& request = scope.request();
  const Expr is_pod = Equal(Select(Select(Name("request"), "kind"), "kind"), Text("Pod"));
  return And(
      {Equal(request.operation, Text("UPDATE")), Not(is_pod),
       Equal(PodOf(Name("object"), "pod", request.stage), PodOf(Name("oldObject"), "oldPod"))});
}

// Returns the union of what the rules select. Declines the policy unless they all handle Pod
// controllers in the same way.
Selection JointSelection(const std::vector<Rule>& rules, Job& job) {
  Selection out;
  for (const Rule& rule : rules) {
    if (rule.selection.has_controllers() != rules[0].selection.has_controllers() ||
        rule.suffix != rules[0].suffix)
      job.Decline("rules for Pods and rules for their controllers change the same objects",
                  "move them to separate policies");
    out.Add(rule.selection);
  }
  return out;
}

// Returns a target's kind in the form `apps/v1/Deployment`. Variables in it may only refer to the
// trigger's own kind, and only if that is always the same.
std::string KindOfTarget(const Value& target, const Selection& triggers, const Scope& scope) {
  std::string written =
      std::string(target.StringAt("apiVersion", "*")) + "/" + std::string(target.StringAt("kind"));
  if (!HasVariables(Value::String(written))) return written;
  Expr kind = ValueOf(scope.FillText(written));
  const Resource& own = triggers.resources[0];
  if (triggers.resources.size() == 1 && own.known != nullptr && own.subresource.empty()) {
    const Expr object = SubjectOf(triggers, View::kFromTarget);
    kind = Replace(kind, Select(object, "kind"), Text(own.kind));
    if (const auto versions = VersionsOf(own, scope.job().types()); versions.size() == 1)
      kind = Replace(kind, Select(object, "apiVersion"),
                     Text(match::ApiVersionString(own.group, versions[0])));
  }
  if (kind->op == Op::kString) return kind->text;
  const Job::Quote quote(scope.job(), written);
  scope.job().Decline("the kind of a target is computed", "write one rule for each kind");
  return {};
}

// Returns CEL that is true if `object` has the target's namespace, name and labels. The kind is not
// tested here.
Expr IsTarget(const Value& target, const Scope& scope, Expr& error) {
  const Expr metadata = Select(Name("object"), "metadata");
  Exprs tests;
  for (const std::string_view field : {"namespace", "name"}) {
    if (target.StringAt(field).empty()) continue;
    const Cases wanted = scope.FillText(target.StringAt(field));
    const Expr own = OrValue(Select(metadata, field, field != "name", Type::kString), Text(""));
    error = Or(error, WhenUnusable(wanted));
    tests.push_back(Where(wanted, [&](const Case& one) { return MatchesWildcard(own, one); }));
  }
  if (const Value* selector = doc::Member(target, "selector")) {
    if (HasVariables(*selector))
      scope.job().Decline("variables in a target's selector are not converted");
    tests.push_back(
        MatchesSelector(*selector, Select(metadata, "labels", true, Type::kMap), scope.job()));
  }
  if (!target.StringAt("uid").empty()) scope.job().Decline("a target's uid is not converted");
  return And(tests);
}

}  // namespace

void ConvertMutate(const std::vector<Rule>& written, const Source& source, Job& job, Drafts& out) {
  std::vector<Rule> rules;
  for (const Rule& rule : written) {
    const Job::Place place(job, rule.path, false);
    rules.push_back(Narrowed(rule, source, job));
  }
  const Job::Place first(job, rules[0].path, false);
  const Selection joint = JointSelection(rules, job);
  if (job.refusal()) return;
  const auto same_in_all = [&](std::string_view field) {
    return std::ranges::all_of(rules, [&](const Rule& rule) {
      return doc::DataEqual(doc::FieldAt(rule.body, field), doc::FieldAt(rules[0].body, field));
    });
  };
  // Earlier mutations can change the labels and annotations by which a later rule selects.
  const bool selects_once =
      rules.size() == 1 || (same_in_all("match") && same_in_all("exclude") &&
                            !SelectsByMetadata(MapAt(rules[0].body, "match")) &&
                            !SelectsByMetadata(MapAt(rules[0].body, "exclude")));
  SpecWriter writer(joint, source, job);
  MutationWriter mutations(writer, source, job);
  Expr shared = Bool(true);
  for (const Rule& own : rules) {
    const Job::Place place(job, own.path, false);
    Rule rule = own;
    rule.selection.operations = joint.operations;
    Rule among_all = rule;
    among_all.selection = joint;
    const int first_stage = mutations.stage();
    const Scope scope = ScopeOf(rule, source, job, View::kRequest, first_stage);
    const Applicability when =
        ApplicabilityOf(among_all, source, scope, View::kRequest, selects_once);
    if (selects_once && &own == rules.data()) shared = writer.RequireSelection(when);
    Expr guard = If(KeepsControllerTemplate(rule, scope), Bool(false), AsGuard(when.preconditions));
    // With several loops, keep the preconditions in the mutation. They must read the context
    // entries first, so that later loops see the same values.
    const bool pins_context =
        !doc::Items(rule.body, "context").empty() && rule.decoded.mutate.loops.size() > 1;
    if (rules.size() == 1 && IsTrue(shared) && !pins_context)
      guard = writer.Require("preconditions", guard);
    guard = If(selects_once ? shared : when.selected(), guard, Bool(false));
    mutations.Add(rule.decoded.mutate, guard, rule.selection, [&](int stage) {
      // The entries of `context` keep the value that they had when they were first read.
      const Scope now =
          scope.WithRequest(ScopeOf(rule, source, job, View::kRequest, stage).request());
      return std::pair(PatchTarget{now.request().object,
                                   joint.has_controllers() ? PodPath() : Text(""),
                                   PlaceOf(rule.selection.resources[0], job.arena()),
                                   {},
                                   HasFixedPositions(joint, IsUpdate(joint))},
                       now);
    });
  }
  writer.SkipControllerRequests(rules[0], autogen::GeneratedRule::Effect::kMutates, true);
  if (source.is_native) writer.SkipPodReleases();
  if (BoolAt(source.spec, "emitWarning", false))
    job.Decline("a MutatingPolicy cannot warn of its changes", "remove emitWarning first");
  // Classic rules run again if something else changes the object after them. `reinvocationPolicy:
  // IfNeeded` also repeats a policy after its own change, which could append an item twice. So it
  // is set only if the rules are idempotent, or need it to match the original.
  SpecWriter::Members head = writer.Settings(false);
  const auto is_idempotent = [&](const Rule& rule) {
    return analysis::RepetitionOf(analysis::ClassicRule(source.document, rule.body)) ==
           analysis::Repetition::kNever;
  };
  // A second run would also take another rule's change of a template for the request's own.
  const bool is_mixed = std::ranges::any_of(rules, &Rule::reads_namespace) &&
                        !std::ranges::all_of(rules, &Rule::reads_namespace);
  const bool repeats =
      source.needs_reinvocation || (!is_mixed && std::ranges::all_of(rules, is_idempotent));
  if (repeats) head.emplace_back("reinvocationPolicy", Value::String("IfNeeded"));
  const Value match = selects_once ? MapAt(rules[0].body, "match") : Value();
  out.push_back(writer.MakeDraft("MutatingPolicy", "", rules,
                                 writer.Finish(match, head, {{"mutations", mutations.Take()}})));
  if (!repeats) {
    out.back().notes.emplace_back(
        "Unlike the classic rule, this policy does not run again after a later webhook, such as a "
        "sidecar injector. Set reinvocationPolicy: IfNeeded if running it twice does no harm.");
  } else if (!source.is_native) {
    out.back().notes.emplace_back(
        "Kyverno 1.19 ignores reinvocationPolicy, so there this policy does not run again after a "
        "later webhook, as the classic rule did.");
  }
}

void ConvertMutateExisting(const Rule& written, const Source& source, Job& job, Drafts& out) {
  const Rule rule = Narrowed(written, source, job);
  RequireCrds(rule.selection.resources, job);
  const model::Change& mutate = rule.decoded.mutate;
  const std::vector<model::Field>& targets = rule.decoded.targets;
  base::Arena& arena = job.arena();
  for (std::size_t i = 0; i < targets.size() && !job.refusal(); ++i) {
    SpecWriter writer(rule.selection, source, job);
    const Applicability when = ApplicabilityOf(rule, source, ScopeOf(rule, source, job));
    Expr rest = writer.RequireSelection(when);
    rest = And(rest, writer.Require("preconditions", when.preconditions.holds));
    if (!IsFalse(Simplify(when.preconditions.error, when.selected())))
      job.Differs(difference::kSkippedTriggers);
    if (!IsTrue(rest)) writer.RequireOfEngine("applies", rest);
    writer.SkipControllerRequests(rule, autogen::GeneratedRule::Effect::kTriggers, false);

    const Scope trigger = ScopeOf(rule, source, job, View::kFromTarget);
    std::optional<Job::Place> place(std::in_place, job, targets[i].path);
    const std::string kind = KindOfTarget(targets[i].value, rule.selection, trigger);
    const Selection changed = ForListing(ResourcesOf(kind, job), job);
    if (job.refusal() || changed.resources.empty())
      return static_cast<void>(job.Decline("a target has no kind"));
    const Cases object = ObjectOf(Name("object"), changed.resources, job);
    const Scope scope = trigger.With("target", object).WithContext(targets[i].value);
    Verdict is_target;
    is_target.holds = IsTarget(targets[i].value, trigger, is_target.error);
    is_target = Both(is_target, TranslateConditions(targets[i].value, "preconditions", scope));
    place.reset();

    const bool replays = BoolAt(mutate.value, "mutateExistingOnPolicyUpdate",
                                BoolAt(source.spec, "mutateExistingOnPolicyUpdate", false));
    std::vector<Value> conditions{writer.Named("has-a-trigger", Value::String(kHasTrigger))};
    if (const Expr test = AsGuard(is_target); !IsTrue(test))
      conditions.push_back(writer.Named("target", writer.Write(test, Type::kBool)));
    MutationWriter mutations(writer, source, job);
    mutations.Add(mutate, Bool(true), changed, [&](int /*stage*/) {
      return std::pair(PatchTarget{object,
                                   Text(""),
                                   PlaceOf(changed.resources[0], arena),
                                   {},
                                   HasFixedPositions(changed, Bool(true))},
                       scope);
    });
    SpecWriter::Members head = writer.Settings(false);
    head.back().second =
        doc::WithEntry(arena, head.back().second, "mutateExisting", Switch(arena, true, false));
    if (!rule.decoded.skips_background_requests) {
      head.back().second =
          doc::WithEntry(arena, head.back().second, "skipBackgroundRequests", Value::Bool(false));
    }
    const SpecWriter::Members body{
        {"targetMatchConstraints",
         MapWithoutEmptyContainers(arena, {{"resourceRules", ResourceRules(changed, job)}})},
        {"targetMatchConditions", doc::MakeList(arena, conditions)},
        {"mutations", mutations.Take()}};
    out.push_back(writer.MakeDraft("MutatingPolicy",
                                   targets.size() > 1 ? "-" + std::to_string(i + 1) : "", {rule},
                                   writer.Finish(MapAt(rule.body, "match"), head, body)));
    out.back().notes.emplace_back(replays ? "Kyverno runs this policy only on requests, and not "
                                            "for the triggers that already exist."
                                          : "Unlike the classic rule, Portcullis also runs this "
                                            "policy for the triggers that already exist.");
  }
}

}  // namespace portcullis::convert
