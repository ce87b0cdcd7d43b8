// What Kyverno checks in PolicyExceptions, clean-up policies and global context entries
// (docs/spec/kyverno-classic.md 12 to 14).

#include <algorithm>
#include <vector>

#include "doc/accessors.h"
#include "doc/value.h"
#include "go/time.h"
#include "model/exception.h"
#include "policy/kyverno/classic/cleanup.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/kyverno/classic/shown_value.h"
#include "policy/kyverno/classic/validate_policy.h"
#include "policy/kyverno/common/projection.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

CheckedPolicy Examine(const Value& document, const Value& spec, const Surroundings& surroundings,
                      bool namespaced) {
  return {document, spec, namespaced, {}, KnownKinds(surroundings)};
}

// Whether a clean-up policy excludes all that it matches, or what it excludes is not written with
// `any` as what it matches is.
bool CleansNothing(const Value& match, const Value& exclude) {
  if (IsFilled(match, "all") || IsFilled(exclude, "all") || exclude.size() == 0) return false;
  const std::span<const Value> matched = doc::Items(match, "any");
  const std::span<const Value> excluded = doc::Items(exclude, "any");
  if (matched.empty() || excluded.empty()) return true;
  return std::any_of(matched.begin(), matched.end(), [&](const Value& filter) {
    return std::any_of(excluded.begin(), excluded.end(),
                       [&](const Value& other) { return doc::DataEqual(filter, other); });
  });
}

// A call that fills a global context entry again and again.
void CheckPolledCall(const Value& call, FieldErrors& errors) {
  const std::string path = "spec.apiCall";
  const std::string_view interval = call.StringAt("refreshInterval", "10m");
  std::int64_t nanoseconds = 0;
  if (!go::ParseGoDuration(interval, nanoseconds) || nanoseconds == 0) {
    errors.Required(path + ".refreshIntervalSeconds",
                    "A Resource entry requires a refresh interval greater than 0 seconds");
  }
  const bool has_service = doc::Member(call, "service") != nullptr;
  if (has_service == !call.StringAt("urlPath").empty()) {
    errors.Forbidden(path + ".service",
                     "An External API call should either have Service or URLPath");
  }
  if (doc::Member(call, "data") != nullptr && call.StringAt("method") != "POST") {
    errors.Forbidden(path + ".method", "An External API call with data should have method as POST");
  }
}

void CheckProjection(const Value& projection, const std::string& path, std::string_view entry,
                     FieldErrors& errors) {
  const std::string_view name = projection.StringAt("name");
  if (name.empty()) errors.Required(path + ".name", "A projection entry requires a name");
  if (name == entry) {
    errors.Required(path + ".name",
                    "A projection entry requires a name different from the global context entry "
                    "name");
  }
  if (const auto compiled = Projection::Compile(projection, "jmesPath"); !compiled.ok()) {
    const base::Error& error = compiled.error();
    errors.Invalid(Child(path, error.path), projection.StringAt(error.path), error.message);
  }
}

}  // namespace

void ValidateException(const Value& document, const Surroundings& surroundings,
                       FieldErrors& errors) {
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return errors.Required("spec");
  const Value match = BlockOf(*spec, "match");
  const Place place = Place::At("spec.match");
  const Value* background = doc::Member(*spec, "background");
  if (background == nullptr || !background->is_bool() || background->as_bool()) {
    ForbidUsers(match, place, errors);
  }
  CheckBlock(match, place, Examine(document, *spec, surroundings, false), errors);
  const std::vector<model::PolicyReference> refs = model::DecodeException(document).references;
  for (std::size_t i = 0; i < refs.size() && refs[i].is_classic; ++i) {
    if (!refs[i].written.empty()) continue;
    errors.Required(Index("spec.exceptions", i) + ".policyName",
                    "An exception requires a policy name");
  }
  const std::span<const Value> controls = doc::Items(*spec, "podSecurity");
  for (std::size_t i = 0; i < controls.size(); ++i) {
    CheckControl(controls[i], Place::At(Index("spec.podSecurity", i)), errors);
  }
}

void ValidateCleanup(const Value& document, const Surroundings& surroundings, FieldErrors& errors) {
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return errors.Required("spec");
  const std::span<const Value> context = doc::Items(*spec, "context");
  const std::string shown_context = ShowValue(Value::List(context), ShownType::kAny);
  for (std::size_t i = 0; i < context.size(); ++i) {
    for (const auto& [name, text] :
         {std::pair("imageRegistry", "ImageRegistry"), {"configMap", "ConfigMap"}}) {
      if (doc::Member(context[i], name) == nullptr) continue;
      errors.InvalidJson("spec.context", shown_context,
                         std::string(text) + " is not allowed in CleanUp Policy");
      errors.PlaceLast(Index("spec.context", i) + "." + name);
      break;
    }
  }
  if (const std::string_view schedule = spec->StringAt("schedule");
      !CleanupSchedule::Parse(schedule)) {
    errors.Invalid("spec.schedule", schedule,
                   "schedule spec in the cleanupPolicy is not in proper cron format");
  }
  const CheckedPolicy policy =
      Examine(document, *spec, surroundings, document.StringAt("kind") == "CleanupPolicy");
  for (const char* name : {"match", "exclude"}) {
    const Value block = BlockOf(*spec, name);
    const Place place = Place::At(std::string("spec.") + name);
    const std::size_t before = errors.size();
    ForbidUsers(block, place, errors);
    if (errors.size() == before) CheckBlock(block, place, policy, errors);
  }
  if (CleansNothing(BlockOf(*spec, "match"), BlockOf(*spec, "exclude"))) {
    errors.InvalidJson("spec", ShowValue(*spec, ShownType::kCleanup),
                       "CleanupPolicy is matching an empty set");
    errors.PlaceLast("spec.exclude");
  }
  // With a default, such a condition would select the objects that it is meant to keep.
  if (const Reads reads = ReadsOfRule(*spec); !reads.object && !reads.old_object) return;
  for (std::size_t i = 0; i < context.size(); ++i) {
    if (const std::string problem = SyntaxErrorIn(context[i]); !problem.empty())
      return errors.Refused(Index("spec.context", i), problem);
  }
  if (const std::string problem = SyntaxErrorIn(doc::MapAt(*spec, "conditions")); !problem.empty())
    return errors.Refused("spec.conditions", problem);
  errors.Refused("spec.conditions", "a cleanup policy has no request.object or request.oldObject",
                 "read the object as `target`, as in {{ target.metadata.name }}");
}

void ValidateGlobalEntry(const Value& document, FieldErrors& errors) {
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return errors.Required("spec");
  const Value* resource = doc::Member(*spec, "kubernetesResource");
  const Value* call = doc::Member(*spec, "apiCall");
  if ((resource == nullptr) == (call == nullptr)) {
    errors.Forbidden("spec.kubernetesResource",
                     "A global context entry should either have KubernetesResource or APICall");
  }
  if (resource != nullptr) {
    // Kyverno's name of the member in its texts.
    const std::string path = "spec.resource";
    const std::string_view version = resource->StringAt("version");
    if (resource->StringAt("group").empty() && version != "v1") {
      errors.Required(path + ".group", "A Resource entry requires a group");
    }
    if (version.empty()) {
      errors.Required(path + ".version", "A Resource entry requires a version");
    }
    if (resource->StringAt("resource").empty()) {
      errors.Required(path + ".resource", "A Resource entry requires a resource");
    }
  }
  if (call != nullptr) CheckPolledCall(*call, errors);
  const Value* metadata = doc::Member(document, "metadata");
  const std::string_view name =
      metadata == nullptr ? std::string_view() : metadata->StringAt("name");
  const std::span<const Value> projections = doc::Items(*spec, "projections");
  for (std::size_t i = 0; i < projections.size(); ++i) {
    CheckProjection(projections[i], Index("spec.projections", i), name, errors);
  }
}

}  // namespace portcullis::policy::kyverno::classic
