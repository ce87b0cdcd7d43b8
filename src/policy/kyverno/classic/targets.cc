#include "policy/kyverno/classic/targets.h"

#include <algorithm>

#include "pattern/operators.h"
#include "policy/kyverno/classic/existing.h"
#include "policy/kyverno/classic/run.h"
#include "policy/kyverno/common/produced.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kWhere[] = {"apiVersion", "kind", "namespace",
                                       "name",       "uid",  "selector"};

// The objects of one target, by what its members are now.
struct TargetObjects {
  explicit TargetObjects(base::Arena& arena) : objects(base::ArenaAllocator<Value>(arena)) {}
  base::ArenaVector<Value> objects;
  std::string_view error;
};

void AddTargetsOfKind(ObjectName name, const Value* selector, RuleRun& run, TargetObjects& out) {
  // Without a namespace the name means all objects that have it.
  const bool exact = !name.name.empty() && !pattern::HasWildcard(name.name) && !name.ns.empty() &&
                     !pattern::HasWildcard(name.ns) && selector == nullptr;
  if (exact) {
    const provider::Lookup object = FindObject(name, run.request);
    if (object.found()) {
      out.objects.push_back(object.object);
    } else {
      const bool missing = object.state == provider::Lookup::State::kNotFound;
      // It has gone with the trigger. A retry would only find a later object of that name.
      const match::AdmissionRequest& request = run.request.request;
      if (missing && run.request.reconciling != nullptr &&
          (request.operation == match::Operation::kDelete || request.sub_resource == "eviction"))
        return;
      // Kyverno leaves out what stands before the colon.
      out.error = run.Join({missing ? ": " : "", object.error});
    }
    return;
  }
  const std::string_view ns = name.ns;
  if (pattern::HasWildcard(ns)) name.ns = {};
  const Objects list = ListObjects(name, selector, run.request);
  if (!list.error.empty()) out.error = list.error;
  for (const Value& item : list.items) {
    const Value* metadata = doc::Member(item, "metadata");
    if (metadata == nullptr) continue;
    const auto matches = [&](std::string_view member, std::string_view wildcard) {
      return wildcard.empty() || pattern::MatchWildcard(wildcard, metadata->StringAt(member));
    };
    if (matches("name", name.name) && matches("namespace", ns)) {
      out.objects.push_back(item);
    }
  }
}

TargetObjects Find(const Value& where, RuleRun& run) {
  TargetObjects out(run.arena());
  ObjectName name{where.StringAt("apiVersion"), where.StringAt("kind"), where.StringAt("namespace"),
                  where.StringAt("name")};
  // `Deployment/scale` is a part of the object.
  name.kind = name.kind.substr(0, name.kind.find('/'));
  // A policy in a namespace changes objects of that alone.
  if (!run.policy.info.ns.empty()) name.ns = run.policy.info.ns;
  const Value* selector = doc::Member(where, "selector");
  // As in `match`, apiVersion and kind can have wildcards or lack the group.
  std::vector<const schema::Kind*> kinds;
  if (const schema::TypeTable* types = run.request.types;
      types != nullptr && types->FindKind(name.api_version, name.kind) == nullptr) {
    const auto [group, version] = schema::ParseApiVersion(name.api_version);
    kinds = KindsMatching({std::string(group.empty() ? "*" : group),
                           std::string(version),
                           std::string(name.kind),
                           {}},
                          *types);
  }
  if (kinds.empty()) AddTargetsOfKind(name, selector, run, out);
  for (const schema::Kind* kind : kinds) {
    name.api_version = run.arena().CopyString(match::ApiVersionString(kind->group, kind->version));
    name.kind = kind->kind;
    AddTargetsOfKind(name, selector, run, out);
  }
  return out;
}

}  // namespace

Targets Targets::Compile(std::span<const model::Field> targets, CompileContext& compile) {
  Targets out;
  for (const auto& [written, path] : targets) {
    Target target;
    std::vector<doc::MapEntry> where;
    for (const std::string_view name : kWhere) {
      if (const Value* member = doc::Member(written, name)) {
        where.push_back({Value::String(name), *member});
      }
    }
    target.where = variables::Template::Compile(doc::MakeMap(compile.arena, where), {.path = {}},
                                                compile.arena);
    target.has_name = !written.StringAt("name").empty();
    target.has_namespace = !written.StringAt("namespace").empty();
    target.entries = compile.Entries(written, path);
    if (const Value* conditions = doc::Member(written, "preconditions")) {
      target.has_preconditions = true;
      target.preconditions =
          Conditions::Compile(*conditions, Child(path, "preconditions"), compile.arena);
    }
    out.targets_.push_back(std::move(target));
  }
  return out;
}

void Targets::Visit(RuleRun& run, RuleResults& out,
                    absl::FunctionRef<RuleResult(const Value&)> change) const {
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    const Target& target = targets_[i];
    const variables::Rendered where = target.where.RenderToApply(run.context, run.arena());
    if (!where.ok()) {
      out.push_back(RuleResult::Error(run.Join({"failed to substitute variables in target[",
                                                Number(i, run.arena()), "]: ", where.error})));
      continue;
    }
    // An empty field means all objects, which is not what the author of a variable asked for. Only
    // a cluster-scoped trigger has a reason to give no namespace.
    if ((target.has_name && where.value.StringAt("name").empty()) ||
        (target.has_namespace && where.value.StringAt("namespace").empty() &&
         !run.request.request.ns.empty())) {
      out.push_back(RuleResult::Error(
          run.Join({"the name or namespace of target[", Number(i, run.arena()), "] is empty"})));
      continue;
    }
    const TargetObjects found = Find(where.value, run);
    if (!found.error.empty()) out.push_back(RuleResult::Error(found.error));
    for (const Value& object : found.objects) {
      const Context::Level level(run.context);
      run.context.SetTarget(object);
      run.context.Register(target.entries);
      if (target.has_preconditions) {
        const ConditionsAnswer holds = target.preconditions.Evaluate(run.context, run.arena());
        if (!holds.error.empty()) {
          out.push_back(
              RuleResult::Error(run.Join({"failed to evaluate preconditions: ", holds.error})));
          continue;
        }
        if (!holds.holds) {
          out.push_back(
              RuleResult::Of(Outcome::kSkip, PreconditionsNotMet(holds.message, run.arena())));
          continue;
        }
      }
      RuleResult result = change(object);
      if (result.outcome == Outcome::kPass) {
        result.properties =
            OneProperty(kPatchedProperty, DescribeObject(object, run.arena()), run.arena());
        result.produced = {run.arena().New<Value>(result.object), 1};
        const std::string_view kind = where.value.StringAt("kind");
        if (const std::size_t slash = kind.find('/'); slash != std::string_view::npos)
          result.subresource = kind.substr(slash + 1);
      }
      result.object = Value::Null();
      out.push_back(std::move(result));
    }
  }
}

}  // namespace portcullis::policy::kyverno::classic
