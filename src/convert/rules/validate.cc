// Converts a classic `validate` rule into a ValidatingPolicy, or into two if its action depends on
// the namespace. To decline a policy is to leave it unconverted. A `guard` is the part of the
// rule's CEL condition for applying that could not become a match condition.

#include <algorithm>
#include <utility>

#include "analysis/analysis.h"
#include "autogen/debugging.h"
#include "base/join.h"
#include "convert/language/conditions.h"
#include "convert/rules/authored_cel.h"
#include "convert/rules/checks.h"
#include "convert/rules/documents.h"
#include "convert/rules/spec_writer.h"
#include "convert/rules/tolerance.h"
#include "convert/tree/print.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "policy/kyverno/classic/debug_rules.h"
#include "policy/kyverno/classic/requester_rules.h"

namespace portcullis::convert {
namespace {

using doc::Value;

std::vector<Check> ChecksFor(const Rule& rule, const Scope& scope, View view) {
  const model::Check& validate = rule.decoded.validate;
  if (!validate.pod_security) return ChecksOf(rule.decoded, scope);
  if (IsFalse(When(scope.request().object, State::kValue))) return {};
  return PodSecurityChecks(validate.pod_security.value, rule.selection, view, scope.job());
}

// Returns CEL that is true for a DELETE that the classic rule admits when `images` is undefined.
// Other deletions are judged by the images of the deleted object (PolicyRun::ValidateDeletion).
Expr IsSparedDeletion(const Rule& rule, const Source& source, Job& job) {
  const auto decides_by_images = [](const auto& entry) {
    return entry.second.is_image && !std::ranges::all_of(entry.second.places, analysis::IsMessage);
  };
  if (!rule.selection.Has("DELETE") ||
      std::ranges::none_of(analysis::ClassicRule(source.document, rule.body).reads,
                           decides_by_images))
    return Bool(false);
  const Scope scope = ScopeOf(rule, source, job, View::kWithoutImages);
  const Verdict preconditions = TranslateConditions(rule.body, "preconditions", scope);
  const Expr deletes = Equal(scope.request().operation, Text("DELETE"));
  Expr fails = Bool(static_cast<bool>(rule.decoded.validate.cel));
  Expr error = preconditions.error;
  if (!rule.decoded.validate.cel) {
    for (const Check& check : ChecksFor(rule, scope, View::kRequest)) {
      fails = Or(fails, check.fails);
      error = Or(error, check.error);
    }
  }
  if (!IsFalse(Simplify(error, deletes))) job.Differs(difference::kErrors);
  return And(deletes, Not(Simplify(And(preconditions.holds, fails), deletes)));
}

// Returns true if no schema fixes the type of the field at `path`, such as `object/spec/size`.
bool MayHaveAnyType(Cases value, std::string_view path) {
  if (!path.starts_with("object/") && !path.starts_with("oldObject/")) return false;
  for (std::size_t slash = path.find('/'); slash != path.npos; slash = path.find('/')) {
    path.remove_prefix(slash + 1);
    value = Member(value, path.substr(0, path.find('/')));
    if (IsFalse(When(value, State::kValue))) return false;
    Shape shape = ShapeOf(value);
    while (shape.type == Type::kList) shape = shape.Item();
    if (shape.type == Type::kAny && !shape.is_scalar) return true;
    value = Always(Name("object"), shape);
  }
  return false;
}

// Returns true if `e` parses a duration, JSON or YAML at run time. No earlier test can rule out an
// error there: a duration may overflow, and a parsed value may have any type.
bool ParsesUncheckedText(const Expr& e) {
  const bool parses = Is(e, Op::kCall, "duration") || Is(e, Op::kCall, "json.unmarshal") ||
                      Is(e, Op::kCall, "yaml.parse");
  return parses && !IsConstant(e->args[0]);
}

// Returns true if autogen moves this read of an object into a controller's Pod template.
bool IsInTemplate(const Reference& reference) {
  const bool is_namespace = reference.key == "namespace" || reference.key == "__namespace__";
  return reference.field == "spec" || (reference.field == "metadata" && !is_namespace);
}

class ValidateConverter {
 public:
  ValidateConverter(const Rule& rule, const Source& source, Job& job)
      : rule_(rule),
        validate_(rule.decoded.validate),
        source_(source),
        job_(job),
        arena_(job.arena()),
        scope_(ScopeOf(rule, source, job)) {}

  void Run(Drafts& out) {
    const Applicability when = ApplicabilityOf(rule_, source_, scope_);
    const std::vector<ActionChoice> actions = ActionsOf(rule_, source_, scope_);
    if (actions.size() > 1 && Tolerates()) job_.Differs(difference::kAuditOverrides);
    if (!Tolerates() && ToleratesIfEnforced()) job_.Differs(difference::kLaterDeny);
    if (source_.settings.ignores_errors && std::ranges::any_of(actions, &ActionChoice::enforces))
      DeclineIfErrorsDeny(when.preconditions);
    for (const ActionChoice& action : actions) {
      SpecWriter writer(rule_.selection, source_, job_);
      const Verdict& preconditions = when.preconditions;
      Expr guard = writer.RequireSelection(when);
      guard = And(guard, writer.Require("namespace-of-this-action", action.when));
      guard = And(guard, writer.Require("preconditions",
                                        source_.settings.ignores_errors
                                            ? preconditions.holds
                                            : Or(preconditions.holds, preconditions.error)));
      guard = And(guard, Not(IsSparedDeletion(rule_, source_, job_)));
      if (!IsTrue(guard)) guard = Variable("applies", guard);
      const SpecWriter::Members body = validate_.cel ? CelBody(writer, guard, preconditions.error)
                                                     : Body(writer, guard, when, action.enforces);
      const bool has_conditions = writer.SkipControllerRequests(
          rule_, autogen::GeneratedRule::Effect::kChecks, action.enforces && !Tolerates());
      if (has_conditions && !action.enforces && rule_.selection.Has("UPDATE"))
        job_.Differs(difference::kScaleDown);
      SpecWriter::Members head = writer.Settings(true);
      head.insert(head.begin(),
                  {"validationActions", ValidationActions(action.enforces, source_, arena_)});
      out.push_back(writer.MakeDraft(
          "ValidatingPolicy", actions.size() > 1 && !action.enforces ? "-audit" : "", {rule_},
          writer.Finish(MapAt(rule_.body, "match"), head, body)));
      if (rule_.selection.Has("DELETE") && !NamesDelete())
        out.back().notes.emplace_back(
            "Like the classic rule, this policy also checks DELETE requests.");
      if (!source_.is_native && BoolAt(validate_.cel.value, "generate"))
        out.back().notes.emplace_back(
            "validate.cel.generate is not converted. For a native policy, set "
            "spec.autogen.validatingAdmissionPolicy.enabled, or convert with --to native.");
    }
  }

 private:
  // Declines the policy if CEL might fail on a request that the classic rule denies. Under
  // failurePolicy Ignore, the new policy would admit that request.
  void DeclineIfErrorsDeny(const Verdict& preconditions) const {
    if (validate_.cel) {
      const Job::Place place(job_, "validate.cel");
      job_.Decline(
          "an expression that cannot be evaluated denies here, but would not in a CEL policy with "
          "failurePolicy Ignore",
          "set failurePolicy: Fail");
      return;
    }
    const analysis::Rule facts = analysis::ClassicRule(source_.document, rule_.body);
    for (const Resource& resource : rule_.selection.resources) {
      if (resource.known != nullptr && !resource.known->custom) continue;
      const Cases object = ObjectOf(Name("object"), {resource}, job_);
      for (const auto& [path, read] : facts.reads) {
        if (!std::ranges::all_of(read.places, analysis::IsMessage) && MayHaveAnyType(object, path))
          job_.Decline("the type of " + path +
                           " is unknown, and a value of the wrong type would be an error that "
                           "failurePolicy Ignore admits",
                       "pass a CRD that gives its type with --crd, or set failurePolicy: Fail");
      }
    }
    const auto parses = [](const Expr& e) { return Contains(e, ParsesUncheckedText); };
    if (parses(preconditions.holds) ||
        std::ranges::any_of(ChecksFor(rule_, scope_, View::kRequest), parses, &Check::fails))
      job_.Decline(
          "a value may be read as a duration, JSON or YAML, and an unusual one would be an error "
          "that failurePolicy Ignore admits",
          "set failurePolicy: Fail");
  }

  // Declines the policy if it matters whether a pattern gives `fail` or `error`. An existing
  // violation is tolerated only after `fail`, and failurePolicy Ignore admits only `error`.
  void DeclineIfErrorsDifferFromFailures(bool enforces) const {
    job_.Differs(difference::kErrors);
    if (!enforces || (!Tolerates() && !source_.settings.ignores_errors)) return;
    const Job::Place place(job_, "validate");
    job_.Decline(
        "the pattern gives `error` instead of `fail` if an object lacks the key of an anchor, and "
        "that changes which requests are admitted",
        "make the pattern the only item of `anyPattern`, which gives `fail`");
  }

  bool NamesDelete() const {
    return NamesOperation(MapAt(rule_.body, "match"), "DELETE") ||
           analysis::ClassicRule(source_.document, rule_.body).reads.contains("request/operation");
  }

  // Returns true if the rule enforces, but admits updates of objects that already violate it.
  bool Tolerates() const { return DeclaresEnforce(rule_, source_) && ToleratesIfEnforced(); }

  bool ToleratesIfEnforced() const {
    return source_.keeps_tolerance && BoolAt(validate_.value, "allowExistingViolations", true) &&
           rule_.selection.Has("UPDATE") && !rule_.decoded.preconditions && !validate_.cel;
  }

  // Returns CEL that is true if the request adds a debug container, and the rule checks those.
  Expr AddsCheckedDebugContainer() const {
    if (std::ranges::count(rule_.selection.resources, autogen::kDebugSubresource,
                           &Resource::subresource) == 0 ||
        !policy::kyverno::classic::ChecksDebugContainers(rule_.decoded))
      return Bool(false);
    return Equal(OrValue(Select(Name("request"), "subResource", true, Type::kString), Text("")),
                 Text(autogen::kDebugSubresource));
  }

  // Returns CEL that is true if the rule may tolerate a violation in this request. A rule about the
  // requester does so only for Kubernetes' own components, and for an object that is being deleted.
  Expr MayTolerateRequester() const {
    namespace classic = policy::kyverno::classic;
    if (!classic::DeniesRequester(rule_.decoded, source_.spec)) return Bool(true);
    const std::string components = "^(" + base::Join(classic::kComponentUserPrefixes, "|") + ")";
    return Or(Test(RequestUsername(), "matches", Text(components)),
              Has(Select(Select(Name("oldObject"), "metadata"), "deletionTimestamp", true)));
  }

  // Returns CEL that is true if the request updates an object that already violated the rule. If
  // possible, it rewrites `checks` to share their expressions with that test.
  Expr ViolatedBefore(const Applicability& when, std::vector<Check>& checks) const {
    if (!Tolerates()) return Bool(false);
    const Scope old = ScopeOf(rule_, source_, job_, View::kOldObject);
    std::vector<Check> before = ChecksFor(rule_, old, View::kOldObject);
    const Expr updates = Equal(scope_.request().operation, Text("UPDATE"));
    ShareChecks(rule_.selection, updates, checks, before);
    const Expr selected = ApplicabilityOf(rule_, source_, old, View::kOldObject).selected();
    const Expr violated =
        Simplify(And({updates, Not(AddsCheckedDebugContainer()), MayTolerateRequester(),
                      Simplify(selected, when.selected()), FailsFirst(before)}));
    return IsFalse(violated) ? violated : Variable("violatedBefore", violated);
  }

  Value MessageText(const std::string& text) const {
    return doc::MakeString(arena_, text.empty() ? "rule " + rule_.name + " failed" : text);
  }

  SpecWriter::Members Body(SpecWriter& writer, const Expr& guard, const Applicability& when,
                           bool enforces) {
    const Verdict& preconditions = when.preconditions;
    const Expr is_reached = Or(preconditions.holds, preconditions.error);
    std::vector<Value> validations;
    std::vector<Check> checks = ChecksFor(rule_, scope_, View::kRequest);
    if (std::ranges::any_of(checks, &Check::may_fail_as_error))
      DeclineIfErrorsDifferFromFailures(enforces);
    const Expr tolerated = ViolatedBefore(when, checks);
    // If one request can cause both a failure and an error, whichever comes first decides.
    const bool can_meet = std::ranges::any_of(checks, [&](const Check& check) {
      return check.fails_first != nullptr || (checks.size() > 1 && !IsFalse(check.error));
    });
    const Expr fails_first = can_meet ? FailsFirst(checks) : nullptr;
    for (const Check& check : checks) {
      const Expr error = Or(validations.empty() ? preconditions.error : Bool(false), check.error);
      if (!IsFalse(Simplify(error))) job_.Differs(difference::kErrors);
      const Expr passes = Or(Not(check.fails), tolerated);
      // Where the classic rule cannot be evaluated, failurePolicy decides.
      Expr is_fine = source_.settings.ignores_errors ? passes : And(Not(error), passes);
      if (can_meet) {
        is_fine = source_.settings.ignores_errors
                      ? Or(passes, Not(fails_first))
                      : Or(And(Not(error), Not(check.fails)), And(tolerated, fails_first));
      }
      const Value expression =
          writer.Write(Or(Not(guard), Simplify(is_fine, is_reached)), Type::kBool);
      const bool is_computed = check.message != nullptr;
      validations.push_back(MapWithoutEmptyContainers(
          arena_,
          {{"expression", expression},
           {"message", is_computed && !source_.is_native ? Value() : MessageText(check.text)},
           {"messageExpression",
            is_computed ? writer.Write(check.message, Type::kString) : Value()}}));
    }
    return {{"validations", doc::MakeList(arena_, validations)}};
  }

  // Returns a variable that looks up the rule's `paramRef` object, because a ValidatingPolicy has
  // no parameters.
  Expr Parameters(const Value& cel) const {
    const Value ref = MapAt(cel, "paramRef");
    const std::string version(MapAt(cel, "paramKind").StringAt("apiVersion"));
    const std::vector<Resource> kinds =
        ResourcesOf(version + "/" + std::string(MapAt(cel, "paramKind").StringAt("kind")), job_);
    if (ref.StringAt("name").empty() || ref.StringAt("parameterNotFoundAction") == "Allow" ||
        kinds.empty() || kinds[0].known == nullptr) {
      job_.Decline(
          "parameters are only converted if they have a name and a known kind, and must exist");
      return nullptr;
    }
    Exprs args{Text(version), Text(kinds[0].plural), Text(ref.StringAt("name"))};
    const bool is_own = ref.StringAt("namespace").empty() && kinds[0].known->namespaced;
    if (source_.ns.empty())
      args.insert(args.end() - 1,
                  is_own ? Select(Name("request"), "namespace") : Text(ref.StringAt("namespace")));
    return Variable(FreeName("params"), Call("dyn", {Call("resource.Get", std::move(args))}));
  }

  // Returns `name`, with underscores appended until none of the rule's own CEL variables has that
  // name.
  std::string FreeName(std::string name) const {
    const auto is_taken = [&](const Value& variable) { return variable.StringAt("name") == name; };
    while (std::ranges::any_of(model::CelSpec(validate_.cel.value).variables(), is_taken))
      name += '_';
    return name;
  }

  // Copies a CEL expression from the classic rule. If the policy matches Pod controllers,
  // `object.spec` and `object.metadata` are redirected to the Pod template.
  Expr CopiedCel(std::string_view written, bool may_use_variables) const {
    Exprs used;
    std::string text = WithReferencesChanged(std::string(written), [&](Reference& reference) {
      if (reference.name == "namespaceObject") job_.Differs(difference::kNamespaceObject);
      const bool is_old = reference.name == "oldObject";
      if (reference.name == "params" && parameters_ != nullptr) {
        used.push_back(parameters_);
        reference.name = Print(parameters_);
      } else if (rule_.selection.has_controllers() && (is_old || reference.name == "object") &&
                 IsInTemplate(reference)) {
        const Expr pod =
            PodOf(Name(reference.name), FreeName(is_old ? "oldPodTemplate" : "podTemplate"));
        if (may_use_variables) used.push_back(pod);
        reference.name = Print(may_use_variables ? pod : pod->args[0]);
      }
    });
    while (text.ends_with('\n')) text.pop_back();
    return Verbatim(text, used);
  }

  SpecWriter::Members CelBody(SpecWriter& writer, Expr guard, const Expr& error) {
    const Value cel = validate_.cel.value;
    const Job::Place place(job_, "validate.cel");
    if (doc::Member(cel, "paramKind") != nullptr && !source_.is_native)
      parameters_ = Parameters(cel);
    job_.Differs(difference::kErrors);
    std::size_t count = 0;
    for (const Value& condition : doc::Items(rule_.body, "celPreconditions")) {
      const std::string_view text = condition.StringAt("expression");
      const Expr late = CopiedCel(text, true);
      if (parameters_ != nullptr && std::ranges::count(late->args, parameters_) != 0) {
        guard = And(guard, Or(Equal(parameters_, Null()), late));
      } else {
        writer.Require("cel-precondition-" + std::to_string(++count), CopiedCel(text, false));
      }
    }
    for (const Value& variable : model::CelSpec(cel).variables())
      writer.Declare(variable.StringAt("name"), CopiedCel(variable.StringAt("expression"), true));
    const auto written = [&](const Value& owner, std::string_view name) {
      return owner.StringAt(name).empty() ? Value()
                                          : writer.Write(CopiedCel(owner.StringAt(name), true));
    };
    const Expr is_usable =
        And(source_.settings.ignores_errors ? Bool(true) : Not(error),
            parameters_ != nullptr ? Not(Equal(parameters_, Null())) : Bool(true));
    std::vector<Value> validations;
    for (const Value& item : doc::Items(cel, "expressions")) {
      const Expr holds = Or(
          Not(guard), And(is_usable, CopiedCel(WithGuards(std::string(item.StringAt("expression")),
                                                          source_.absent_fields),
                                               true)));
      const std::string text =
          OneLine(item.StringAt("message", validate_.value.StringAt("message")));
      validations.push_back(MapWithoutEmptyContainers(
          arena_, {{"expression", writer.Write(holds, Type::kBool)},
                   {"message", MessageText(text)},
                   {"messageExpression", written(item, "messageExpression")},
                   {"reason", doc::FieldAt(item, "reason")}}));
    }
    std::vector<Value> annotations;
    for (const Value& item : doc::Items(cel, "auditAnnotations")) {
      annotations.push_back(MapWithoutEmptyContainers(
          arena_, {{"key", doc::FieldAt(item, "key")},
                   {"valueExpression", written(item, "valueExpression")}}));
    }
    return {{"validations", doc::MakeList(arena_, validations)},
            {"auditAnnotations", doc::MakeList(arena_, annotations)}};
  }

  const Rule& rule_;
  const model::Check& validate_;
  const Source& source_;
  Job& job_;
  base::Arena& arena_;
  Scope scope_;
  Expr parameters_;
};

}  // namespace

void ConvertValidate(const Rule& rule, const Source& source, Job& job, Drafts& out) {
  const model::Check& validate = rule.decoded.validate;
  const auto can_fail = [&](const Rule& probe, const Scope& scope) {
    if (IsTrue(Simplify(IsSparedDeletion(probe, source, job)))) return false;
    if (!probe.selection.Has("DELETE") || validate.cel) return true;
    return std::ranges::any_of(ChecksFor(probe, scope, View::kRequest),
                               [](const Check& check) { return !IsFalse(Simplify(check.fails)); });
  };
  const Rule narrowed = Narrowed(rule, source, job, can_fail);
  if (!job.refusal()) ValidateConverter(narrowed, source, job).Run(out);
}

}  // namespace portcullis::convert
