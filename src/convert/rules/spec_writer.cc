#include "convert/rules/spec_writer.h"

#include <algorithm>

#include "analysis/analysis.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "convert/rules/documents.h"
#include "convert/tree/print.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "schema/kubernetes_version.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// The limit on the length of an expression. A longer one would be too hard to maintain, so its
// policy is declined (left unconverted).
constexpr std::size_t kLongestExpression = 20'000;
// A patch has a higher length limit than other expressions. It is a plain list of steps, and
// injecting several containers needs many. CEL itself accepts 100,000 characters.
constexpr std::size_t kLongestPatch = 90'000;

constexpr std::string_view kNotAnOwnedReplicaSet =
    "object.kind != 'ReplicaSet' ||\n"
    "object.metadata.?ownerReferences.orValue([]).all(r, !r.?controller.orValue(false))";

// Removes the tests of `request.operation` that have the same result for all of `operations`.
Expr ForOperations(const Expr& e, const std::vector<std::string>& operations) {
  const Expr operation = Select(Name("request"), "operation");
  if (operations.empty() || Count(e, operation) == 0) return e;
  Expr first = Replace(e, operation, Text(operations[0]));
  if (std::ranges::all_of(operations, [&](const std::string& other) {
        return Same(first, Replace(e, operation, Text(other)));
      }))
    return first;
  return MapArgs(e, [&](const Expr& arg) { return ForOperations(arg, operations); });
}

// Replaces each `variables.NAME` in `e` with its definition.
Expr Inlined(const Expr& e) {
  return e->op == Op::kVariable ? Inlined(e->args[0]) : MapArgs(e, Inlined);
}

// The names of the variables that hold the request's object or its Pod. Each comes before the
// variables that it uses.
constexpr std::string_view kSubjects[] = {"pod", "oldPod", "resource"};

Expr InlinedExceptSubjects(const Expr& e) {
  if (e->op != Op::kVariable) return MapArgs(e, InlinedExceptSubjects);
  return std::ranges::count(kSubjects, e->text) != 0 ? e : InlinedExceptSubjects(e->args[0]);
}

// Inlines the variables of a match condition, which cannot use any. A variable from kSubjects that
// is used several times is bound once with `[value].all(name, ...)`.
Expr WithSubjectsBound(const Expr& condition) {
  Exprs parts{condition};  // the condition, followed by the value of each of `locals`
  Exprs locals;
  for (const std::string_view name : kSubjects) {
    Expr subject;
    for (const Expr& part : parts) {
      Contains(part, [&](const Expr& x) {
        if (Is(x, Op::kVariable, name)) subject = x;
        return subject != nullptr;
      });
    }
    if (subject == nullptr) continue;
    std::size_t uses = 0;
    for (const Expr& part : parts) uses += Count(part, subject);
    const Expr by = uses > 1 ? NewLocal(name == "resource" ? "o" : name, Type::kAny, Name("object"))
                             : subject->args[0];
    for (Expr& part : parts) part = Replace(part, subject, by);
    if (uses < 2) continue;
    locals.push_back(by);
    parts.push_back(subject->args[0]);
  }
  Expr out = Inlined(parts[0]);
  for (std::size_t i = 0; i < locals.size(); ++i) {
    Node loop;  // Build the node directly, because Loop() would inline the value again.
    loop.op = Op::kLoop;
    loop.text = "all";
    loop.args = {List({parts[i + 1]}), locals[i], out};
    out = MakeNode(std::move(loop));
  }
  return out;
}

// Returns true if `e` uses the identifier `name`, such as `object`.
bool Names(const Expr& e, std::string_view name) {
  return Contains(e, [&](const Expr& x) { return Is(x, Op::kName, name); });
}

// Returns true if `e` needs a lookup, a Kyverno library or `namespaceObject`. Kyverno passes match
// conditions to the API server, which has none of these.
bool NeedsEngine(const Expr& e) {
  return Names(e, "namespaceObject") || Contains(e, [](const Expr& x) {
           return x->op == Op::kCall && (x->text.contains('.') || x->text == "random");
         });
}

// Returns true if the condition compiles in the newest supported Kubernetes, but not in the oldest.
// Kyverno copies match conditions into its webhooks, and expects the API server to have their
// functions. A server that lacks one rejects Kyverno's whole webhook configuration.
bool IsTooNewForWebhooks(const Expr& condition) {
  const std::string text = Print(Inlined(condition));
  const auto compiles_in = [&text](int kubernetes) {
    cel::CompileFailure failure;
    const auto environment = cel::AdmissionEnvironment({.version = kubernetes - 1});
    return cel::Compile(environment, text, failure) != nullptr;
  };
  return !compiles_in(schema::kOldestKubernetes) && compiles_in(schema::kNewestKubernetes);
}

bool NeedsListLibrary(const Expr& e) {
  constexpr std::string_view kMethods[] = {"flatten", "reverse",  "sort",
                                           "sortBy",  "distinct", "slice"};
  return e->op == Op::kMethod && std::ranges::count(kMethods, e->text) != 0;
}

bool ReadsVersion(const Expr& e) {
  if (e->op == Op::kVerbatim) {
    return std::ranges::any_of(analysis::PathsOfCel(e->text), [](const std::string& path) {
      return path == "object/apiVersion" || path == "oldObject/apiVersion" ||
             (path.starts_with("request/") && path.ends_with("/version"));
    });
  }
  return e->op == Op::kSelect &&
         (Is(e->args[1], Op::kString, "apiVersion")
              ? e->args[0]->op != Op::kLocal || e->args[0]->range == Name("object")->key
              : Is(e->args[1], Op::kString, "version") && Names(e, "request"));
}

// Moves each concatenation of a Pod's container lists into the variable `containers` or
// `oldContainers`.
Expr WithContainersNamed(const Expr& e) {
  if (!Is(e, Op::kBinary, "+") || e->type != Type::kList || !IsClosed(e))
    return MapArgs(e, WithContainersNamed);
  const auto is_containers = [](const Expr& x) {
    const Expr& path = x->op == Op::kOrValue ? x->args[0] : x;
    return path->op == Op::kSelect && path->args[1]->text.ends_with("ontainers");
  };
  Expr rest = e;
  for (; Is(rest, Op::kBinary, "+") && is_containers(rest->args[1]); rest = rest->args[0]) {
  }
  if (!is_containers(rest)) return MapArgs(e, WithContainersNamed);
  return Variable(Names(e, "object") ? "containers" : "oldContainers", e);
}

}  // namespace

Expr SpecWriter::Prepare(const Expr& e) {
  return Tidy(ForOperations(Simplify(e), selection_.operations));
}

Expr SpecWriter::DeclareAll(const Expr& e) {
  if (e->op == Op::kVerbatim) {
    for (const Expr& variable : e->args) DeclareAll(variable);
  }
  if (e->op != Op::kVariable) return MapArgs(e, [&](const Expr& arg) { return DeclareAll(arg); });
  if (const auto known = declared_.find(e->key); known != declared_.end()) return known->second;
  Expr definition = Prepare(e->args[0]);
  if (!e->text.ends_with("ontainers")) definition = WithContainersNamed(definition);
  definition = DeclareAll(definition);
  std::string name = e->text;
  const auto is_taken = [&](const Value& variable) { return variable.StringAt("name") == name; };
  for (int n = 2; std::ranges::any_of(variables_, is_taken); ++n)
    name = e->text + std::to_string(n);
  variables_.push_back(Named(name, Printed(definition, Type::kAny)));
  return declared_[e->key] = Variable(name, definition);
}

Value SpecWriter::Printed(const Expr& e, Type type) {
  if (job_.refusal()) return Value::String("");
  if (const Node* whole = FindPlaceholder(e))
    job_.Decline(whole->text + " has no equivalent in CEL", "name the members that the rule needs");
  if (!IsClosed(e))
    job_.Decline(
        "whether the rule can be evaluated depends on elementIndex or on {{ @ }} in a list");
  looks_up_ = looks_up_ || Contains(e, [](const Expr& x) {
                return x->op == Op::kCall &&
                       (x->text.starts_with("resource.") || x->text.starts_with("image.") ||
                        x->text.starts_with("globalContext.") || x->text.starts_with("http."));
              });
  if (source_.is_native && Contains(e, NeedsListLibrary))
    Note("It needs Kubernetes 1.35 or later, whose CEL can sort and flatten lists.");
  reads_version_ = reads_version_ || Contains(e, ReadsVersion);
  // The type checker does not know the types of the object's fields, so add `== true` or `string()`
  // where a type is required.
  const bool is_untyped = e->op == Op::kSelect || e->op == Op::kOrValue || e->op == Op::kIndex ||
                          e->op == Op::kVariable || e->op == Op::kIf;
  Node typed;
  typed.op = type == Type::kBool ? Op::kBinary : Op::kCall;
  typed.text = type == Type::kBool ? "==" : "string";
  typed.args = type == Type::kBool ? Exprs{e, Bool(true)} : Exprs{e};
  const std::string text =
      is_untyped && type != Type::kAny ? Print(MakeNode(std::move(typed))) : Print(e);
  const bool is_patch = Contains(e, [](const Expr& x) { return x->op == Op::kStruct; });
  if (text.size() > (is_patch ? kLongestPatch : kLongestExpression))
    job_.Decline("the expression would be too long to maintain", "split the rule");
  return doc::MakeString(job_.arena(), text);
}

Value SpecWriter::Write(const Expr& e, Type type) {
  // Mutations (Type::kAny) get no `containers` variable, because it would keep its value after an
  // earlier mutation changes the containers.
  const Expr ready = Prepare(e);
  return Printed(DeclareAll(type == Type::kAny ? ready : WithContainersNamed(ready)), type);
}

Value SpecWriter::WriteInline(const Expr& e, Type type) {
  return Printed(Prepare(Inlined(Prepare(e))), type);
}

Value SpecWriter::Named(std::string_view name, const Value& expression) {
  return MapWithoutEmptyContainers(
      job_.arena(), {{"name", doc::MakeString(job_.arena(), name)}, {"expression", expression}});
}

void SpecWriter::Declare(std::string_view name, const Expr& definition) {
  const Value text = Write(definition);
  variables_.push_back(Named(name, text));
}

Expr SpecWriter::Require(std::string_view name, const Expr& condition) {
  Expr ready = Prepare(condition);
  if (IsTrue(ready) || NeedsEngine(ready) || (!source_.is_native && IsTooNewForWebhooks(ready)))
    return ready;
  AddCondition(name, ready);
  return Bool(true);
}

void SpecWriter::RequireOfEngine(std::string_view name, const Expr& condition) {
  if (!source_.is_native && IsTooNewForWebhooks(condition))
    job_.Decline("its condition would break Kyverno's webhooks on an older version of Kubernetes");
  AddCondition(name, condition);
}

void SpecWriter::AddCondition(std::string_view name, const Expr& condition) {
  conditions_.push_back(Named(
      name,
      Printed(WithSubjectsBound(Prepare(InlinedExceptSubjects(Prepare(condition)))), Type::kBool)));
}

Expr SpecWriter::RequireSelection(const Applicability& when) {
  const Expr matches = Require("match", when.matches);
  return And(matches, Require("not-excluded", Not(when.is_excluded)));
}

bool SpecWriter::SkipControllerRequests(const Rule& rule, autogen::GeneratedRule::Effect effect,
                                        bool can_block) {
  using Effect = autogen::GeneratedRule::Effect;
  const auto has = [&](std::string_view kind) {
    return std::ranges::any_of(selection_.resources, [&](const Resource& r) {
      return r.kind == kind && (r.is_controller || !rule.suffix.empty());
    });
  };
  if (!selection_.has_controllers() && rule.suffix.empty()) return false;
  const policy::Reads& reads = source_.reads;
  const autogen::GeneratedRule generated{
      .group = autogen::Group::kDefaults,
      .effect = effect,
      .sees_every_pod = !reads.requester && !(reads.kind && effect == Effect::kChecks),
      .covers_deployments = has("Deployment")};
  spares_controllers_ = !source_.is_native && generated.sees_every_pod;
  if (spares_controllers_) return false;
  for (const autogen::SkipCondition& skip : autogen::SkipConditions(generated)) {
    Expr condition = Verbatim(skip.expression);
    if (skip.name == "not-an-owned-replicaset") {
      if (!has("ReplicaSet")) continue;
      // The shorter condition ignores the old object. That only matters for an update that removes
      // the owner, which is never blocked.
      if (generated.sees_every_pod && !selection_.Has("DELETE") && effect != Effect::kTriggers)
        condition = Verbatim(kNotAnOwnedReplicaSet);
    } else if (!can_block || !selection_.Has("UPDATE") ||
               (skip.name.ends_with("-job") && !has("Job"))) {
      continue;
    } else if (!skip.name.ends_with("-job")) {
      condition =
          Or(Equal(Select(Select(Name("request"), "kind"), "kind"), Text("Pod")), condition);
    }
    conditions_.push_back(Named(skip.name, Printed(condition, Type::kAny)));
  }
  return true;
}

namespace {

bool WritesOnlySpec(const Value& policy) {
  return std::ranges::all_of(analysis::RulesOf(policy), [](const analysis::Rule& rule) {
    return std::ranges::all_of(rule.writes, [](const analysis::Write& write) {
      return write.path.starts_with("object/spec/");
    });
  });
}

}  // namespace

void SpecWriter::SkipPodReleases() {
  if (!selection_.Has("UPDATE")) return;
  // autogen::ToNative adds the condition for Jobs, which differs from the webhook in the same way.
  const auto is_job = [](const Resource& one) { return one.kind == "Job" && !one.is_controller; };
  const bool has_pods = std::ranges::count(selection_.resources, "Pod", &Resource::kind) != 0;
  if (has_pods || std::ranges::any_of(selection_.resources, is_job))
    job_.Differs(difference::kPodReleases);
  if (!has_pods) return;
  const auto is_kept = [](std::string_view field) {
    const auto in = [&](const char* object) {
      return OrValue(Select(Select(Name(object), "metadata"), field, true), List({}));
    };
    return Equal(in("object"), in("oldObject"));
  };
  Expr may_mutate = And(is_kept("finalizers"), is_kept("ownerReferences"));
  if (WritesOnlySpec(source_.document)) {
    const Expr gates =
        Select(Select(Call("dyn", {Name("object")}), "spec"), "schedulingGates", true);
    may_mutate = And(may_mutate, Not(Equal(Size(OrValue(gates, List({}))), Int(0))));
  }
  RequireOfEngine("not-releasing-a-pod",
                  Or({Not(Equal(Select(Name("request"), "operation"), Text("UPDATE"))),
                      Not(Equal(Select(Name("object"), "kind"), Text("Pod"))),
                      Not(Equal(Select(Name("object"), "spec"), Select(Name("oldObject"), "spec"))),
                      may_mutate}));
}

SpecWriter::Members SpecWriter::Settings(bool has_background) const {
  base::Arena& arena = job_.arena();
  const std::optional<std::int64_t> seconds = source_.settings.timeout_seconds;
  const Value timeout = seconds ? Value::Int(*seconds) : Value();
  const bool scans = !has_background || source_.settings.in_background;
  return {
      {"failurePolicy", source_.settings.ignores_errors ? Value::String("Ignore")
                        : source_.is_native             ? Value::String("Fail")
                                                        : Value()},
      {"webhookConfiguration", MapWithoutEmptyContainers(arena, {{"timeoutSeconds", timeout}})},
      {"evaluation", MapWithoutEmptyContainers(
                         arena, {{"admission", Switch(arena, source_.settings.on_admission, true)},
                                 {"background", Switch(arena, scans, true)}})}};
}

Value SpecWriter::Finish(const Value& match, const Members& first, const Members& last) {
  base::Arena& arena = job_.arena();
  const auto given = source_.settings.request_conditions.items();
  conditions_.insert(conditions_.begin(), given.begin(), given.end());
  if (const Expr kind = IsSelectedKind(selection_); !IsTrue(kind))
    conditions_.insert(conditions_.begin(), Named("kind", WriteInline(kind, Type::kBool)));
  Members all = first;
  all.emplace_back(
      "matchConstraints",
      MapWithoutEmptyContainers(
          arena, {{"namespaceSelector",
                   match.is_null() ? match : SharedNamespaceSelector(match, selection_)},
                  {"resourceRules", ResourceRules(selection_, job_, reads_version_)}}));
  // Turn autogen off. Otherwise a CEL policy for Pods, with or without ephemeral containers, would
  // get rules for Pod controllers.
  const auto is_pod = [](const Resource& r) { return r.kind == "Pod" && r.subresource.empty(); };
  const auto keeps_autogen = [&](const Resource& r) {
    return is_pod(r) || r.subresource == "ephemeralcontainers";
  };
  if (std::ranges::any_of(selection_.resources, is_pod) &&
      std::ranges::all_of(selection_.resources, keeps_autogen) &&
      std::ranges::any_of(first,
                          [](const auto& member) { return member.first == "failurePolicy"; })) {
    const Value none = doc::WithEntry(arena, Value::EmptyMap(), "controllers", Value::List({}));
    all.emplace_back("autogen", MapWithoutEmptyContainers(arena, {{"podControllers", none}}));
  }
  all.emplace_back("matchConditions", doc::MakeList(arena, conditions_));
  all.emplace_back("variables", doc::MakeList(arena, variables_));
  all.insert(all.end(), last.begin(), last.end());
  return MapWithoutEmptyContainers(arena, all);
}

void SpecWriter::Note(std::string text) {
  if (std::ranges::count(notes_, text) == 0) notes_.push_back(std::move(text));
}

Draft SpecWriter::MakeDraft(std::string kind, std::string suffix, std::vector<Rule> rules,
                            const Value& spec) const {
  Draft out{std::move(kind), std::move(suffix), std::move(rules), spec, notes_, looks_up_, {}};
  out.spares_controllers = spares_controllers_;
  if (looks_up_) job_.Differs(difference::kLookups);
  for (const Resource& resource : selection_.resources) {
    if (reads_version_ && resource.known != nullptr && resource.version == "*")
      out.notes.push_back("Kyverno does not scan " + resource.plural +
                          " with a policy for all their versions.");
    if (!resource.lacks_crd()) continue;
    job_.Differs(difference::kNulls);
    out.notes.push_back(
        "Without the CRD of " + resource.kind + ", the policy matches all resources" +
        (resource.group == "*" ? "" : " of its group") +
        " and tests the kind, and Kyverno does not scan with it. Convert with --crd or --cluster.");
  }
  return out;
}

bool DeclaresEnforce(const Rule& rule, const Source& source) {
  return source.settings.DeclaredAction(rule.decoded.actions) == model::Action::kEnforce;
}

std::vector<ActionChoice> ActionsOf(const Rule& rule, const Source& source, const Scope& scope) {
  const auto own = rule.decoded.actions.overrides.items();
  const auto of_policy = source.settings.actions.overrides.items();
  // The first override that applies wins.
  const auto overridden = [&](std::span<const Value> overrides, Expr otherwise) {
    for (auto entry = overrides.rbegin(); entry != overrides.rend(); ++entry) {
      const model::Action action = model::ParseAction(entry->StringAt("action"));
      otherwise = If(InNamespaces(*entry, rule.selection, ReadingOf(rule, scope), scope.job()),
                     Bool(action == model::Action::kEnforce), otherwise);
    }
    return otherwise;
  };
  Expr enforces = Bool(DeclaresEnforce(rule, source));
  if (!rule.decoded.actions.declared) {
    enforces = overridden(of_policy, enforces);
  } else if (rule.decoded.type == model::RuleType::kValidate && IsTrue(enforces) && own.empty() &&
             !of_policy.empty()) {
    // For namespaced objects, the policy's Audit override takes precedence over the rule's action.
    enforces = Or(IsClusterScoped(rule.selection, ReadingOf(rule, scope), scope.job()),
                  overridden(of_policy, enforces));
  }
  enforces = Simplify(overridden(own, enforces));
  if (enforces->op == Op::kBool) return {{Bool(true), IsTrue(enforces)}};
  return {{enforces, true}, {Not(enforces), false}};
}

Value ValidationActions(bool enforces, const Source& source, base::Arena& arena) {
  if (enforces) return doc::MakeStringList(arena, {"Deny"});
  return BoolAt(source.spec, "emitWarning", false) ? doc::MakeStringList(arena, {"Audit", "Warn"})
                                                   : doc::MakeStringList(arena, {"Audit"});
}

}  // namespace portcullis::convert
