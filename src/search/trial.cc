#include "search/trial.h"

#include <algorithm>
#include <array>

#include "apiserver/complete.h"
#include "apiserver/decode.h"
#include "apiserver/plugins.h"
#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "json/json.h"
#include "schema/names.h"

namespace portcullis::search {
namespace {

using doc::Value;
using match::Operation;

constexpr std::string_view kCreationTime = "2026-01-01T00:00:00Z";

Value OrdinaryUser() {
  static base::Arena arena;
  static const Value kUser =
      json::Parse(R"({"username": "user", "groups": ["system:authenticated"]})", arena).value();
  return kUser;
}

Value PartOf(const Case& one, std::string_view name) {
  const Value* part = one.parts.Find(name);
  return part != nullptr && part->is_map() && part->size() != 0 ? *part : Value();
}

// Returns true if each ephemeral container has a valid name and an image. ErrorsOf does not check
// those containers.
bool HasWholeEphemeralContainers(const Value& object) {
  const Value* spec = doc::Member(object, "spec");
  return spec == nullptr ||
         std::ranges::all_of(doc::Items(*spec, "ephemeralContainers"), [](const Value& c) {
           return schema::IsDns1123Label(c.StringAt("name")) && !c.StringAt("image").empty();
         });
}

// Copies the ephemeral containers into `containers`, so that their fields are validated. A new Pod
// is not allowed to have ephemeral containers.
Case WithEphemeralAsOrdinary(Case one, base::Arena& arena) {
  const Value* spec = doc::Member(one.object(), "spec");
  if (spec == nullptr || doc::Items(*spec, "ephemeralContainers").empty()) return one;
  doc::ListBuilder all;
  for (const std::string_view list : {"containers", "ephemeralContainers"}) {
    for (const Value& container : doc::Items(*spec, list)) all.Add(container);
  }
  one.parts =
      doc::SetAt(arena, one.parts, doc::Path{"object", "spec", "containers"}, all.Build(arena))
          .value_or(one.parts);
  return one;
}

bool IsSameObject(const Value& a, const Value& b) {
  const auto identity = [](const Value& object) {
    const Value* found = object.Find("metadata");
    const Value metadata = found != nullptr ? *found : Value();
    return std::array{object.StringAt("kind"), metadata.StringAt("namespace"),
                      metadata.StringAt("name")};
  };
  return identity(a) == identity(b);
}

// Returns true if the Pod has the volume that holds its service account token.
bool HasToken(const Value& pod) {
  const Value* spec = doc::Member(pod, "spec");
  return spec != nullptr && std::ranges::any_of(doc::Items(*spec, "volumes"), [](const Value& v) {
           return v.StringAt("name").starts_with("kube-api-access-");
         });
}

// Returns the decision for an update that a webhook admits although the report has enforced
// failures. Those failures are left out, except for policies that run only in the background.
Decision DecisionOfAdmitted(engine::Answer report, const Value& object) {
  std::vector<policy::ResultRow> rows(report.rows.begin(), report.rows.end());
  std::erase_if(rows, [](const policy::ResultRow& row) {
    return row.outcome == policy::Outcome::kFail && row.action == "Enforce" &&
           !row.policy->background_only;
  });
  report.rows = rows;
  report.allowed = true;
  return DecisionOf(report, object, report.object);
}

}  // namespace

provider::Lookup Trial::Find(std::string_view name) const {
  if (given_namespaces_ != nullptr && (name != namespace_name_ || namespace_parts_.is_null())) {
    provider::Lookup given = given_namespaces_->Find(name);
    if (given.found() || name != namespace_name_) return given;
  }
  const Value* wanted = doc::Member(namespace_parts_, "metadata");
  doc::MapBuilder made;
  made.Set("apiVersion", Value::String("v1"));
  made.Set("kind", Value::String("Namespace"));
  made.Set("metadata", doc::WithEntry(scratch_, wanted != nullptr ? *wanted : Value::EmptyMap(),
                                      "name", Value::String(name)));
  namespace_ = made.Build(scratch_);
  return provider::Lookup::Found(
      apiserver::AsStored(namespace_, {}, *sides_[1]->snapshot->types, scratch_));
}

match::AdmissionRequest Trial::RequestOf(const Case& one, Operation operation) {
  doc::MapBuilder user(options_.user_info.is_map() ? options_.user_info : OrdinaryUser());
  const Value varied = PartOf(one, "userInfo");
  for (const std::string_view name : {"username", "groups"}) {
    // Every requester has a name.
    const Value* value = doc::Member(varied, name);
    if (value != nullptr && (value->is_list() || !varied.StringAt(name).empty()))
      user.Set(name, *value);
  }
  engine::ManifestOptions options;
  options.facts.operation = operation;
  options.facts.user_info = user.Build(scratch_);
  Value old;
  if (operation == Operation::kUpdate)
    old = one.old_object.is_null() ? one.object() : one.old_object;
  match::AdmissionRequest request =
      engine::RequestOf(*sides_[1]->snapshot, one.object(), old, scratch_, options).value_or({});
  const Value* roles = doc::Member(varied, "roles");
  const Value* cluster_roles = doc::Member(varied, "clusterRoles");
  if (roles != nullptr || cluster_roles != nullptr) {
    request.roles = Value::List(doc::Items(varied, "roles"));
    request.cluster_roles = Value::List(doc::Items(varied, "clusterRoles"));
  }
  return request;
}

std::span<const validation::FieldError> Trial::Validate(match::AdmissionRequest request) {
  const schema::TypeTable& types = *sides_[1]->snapshot->types;
  request.object = apiserver::CompleteForValidation(
      request, types, scratch_, apiserver::OfflineFacts(request, kCreationTime, scratch_));
  return validation::Validate(request.object, request.old_object, types, scratch_).errors;
}

std::span<const validation::FieldError> Trial::ErrorsOf(const Case& one) {
  scratch_.Reset();
  // A stored Pod may have ephemeral containers, but a new Pod may not. Remove them, because the
  // object is validated as a CREATE.
  Case fresh = one;
  if (one.operation != Operation::kCreate) {
    fresh.parts =
        doc::RemoveAt(scratch_, one.parts, doc::Path{"object", "spec", "ephemeralContainers"})
            .value_or(one.parts);
  }
  return Validate(RequestOf(fresh, Operation::kCreate));
}

bool Trial::IsValidUpdate(const Case& one) {
  scratch_.Reset();
  const auto identity = [](const Value& object, std::string_view name) {
    const Value* metadata = object.Find("metadata");
    return metadata == nullptr ? std::string_view() : metadata->StringAt(name);
  };
  for (const std::string_view name : {"name", "namespace"}) {
    if (one.old_object.is_map() && identity(one.old_object, name) != identity(one.object(), name))
      return false;
  }
  return Validate(RequestOf(one, Operation::kUpdate)).empty();
}

Decision Trial::Decide(const Case& one, std::size_t side, ConditionLog* log, bool& is_matched) {
  scratch_.Reset();
  const engine::Snapshot& snapshot = *sides_[side]->snapshot;
  const match::AdmissionRequest request = RequestOf(one, one.operation);
  provider::Providers providers = snapshot.providers;
  given_namespaces_ =
      std::exchange(providers.namespaces, static_cast<const provider::Namespaces*>(this));
  const CaseCluster cluster(*snapshot.types, providers.kyverno, doc::Items(one.parts, "cluster"),
                            recorded_lookups_);
  providers.kyverno = &cluster;
  namespace_parts_ = PartOf(one, "namespace");
  namespace_name_ = request.ns;
  namespace_ = {};
  const apiserver::ServerFacts server = apiserver::OfflineFacts(request, kCreationTime, scratch_);
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.only = sides_[side]->only;
  options.server = &server;
  options.object_is_input = options.rows = true;
  options.providers = &providers;
  options.observer = log;
  engine::Answer answer = engine::Evaluate(snapshot, request, options, scratch_);
  // Run the API server's mutating plugins on what policies have added, such as a sidecar. The
  // engine does so only after CEL policies. Skip this if a policy has removed the service account
  // token, because the plugins would add it again and hide that effect.
  if (answer.mutated && HasToken(answer.object) == HasToken(request.object)) {
    match::AdmissionRequest changed = request;
    changed.object = answer.object;
    answer.object =
        apiserver::RunMutatingPlugins(
            changed, {providers.params, snapshot.complete, server.service_accounts}, scratch_)
            .object;
  }
  // Drop generated objects that already exist in the cluster. Offline, the engine does that only
  // for classic rules.
  std::vector<policy::ProducedObject> produced(answer.produced.begin(), answer.produced.end());
  std::erase_if(produced, [&](const policy::ProducedObject& made) {
    return made.kind == policy::ProducedObject::Kind::kGenerated &&
           std::ranges::any_of(doc::Items(one.parts, "cluster"), [&](const Value& other) {
             return IsSameObject(made.object, other);
           });
  });
  answer.produced = produced;
  is_matched = is_matched || std::ranges::any_of(answer.rows, [](const policy::ResultRow& row) {
                 return row.outcome != policy::Outcome::kSkip;
               });
  if (one.operation == Operation::kUpdate && !answer.allowed) {
    // Evaluate again as a webhook would. If the update changes nothing, a webhook tolerates an
    // existing violation, but a report does not.
    options.purpose = policy::Purpose::kAdmission;
    options.observer = nullptr;
    if (engine::Evaluate(snapshot, request, options, scratch_).allowed)
      return DecisionOfAdmitted(answer, request.object);
  }
  return DecisionOf(answer, request.object, answer.object);
}

bool Trial::IsValidObject(const Case& one) {
  const Value object = one.object();
  const Value* name = doc::LookupKeys(object, {"metadata", "name"});
  const schema::Kind* kind = sides_[1]->snapshot->types->FindKindOf(object);
  return HasWholeEphemeralContainers(object) && name != nullptr && name->is_string() &&
         ErrorsOf(WithEphemeralAsOrdinary(one, arena_)).empty() &&
         (kind == nullptr || kind->custom || kind->schema == nullptr ||
          apiserver::StrictDecodeError(*kind->schema, object).empty());
}

std::vector<Change> Trial::Confirm(const Case& one, Counterexample* out) {
  const Value object = one.object();
  if (!IsValidObject(one) || !HasWholeEphemeralContainers(one.old_object)) return {};
  const schema::TypeTable& types = *sides_[1]->snapshot->types;
  const auto cluster = doc::Items(one.parts, "cluster");
  for (const Value& other : cluster) {
    const schema::Kind* kind = types.FindKindOf(other);
    const Value* ns = doc::LookupKeys(other, {"metadata", "namespace"});
    if (kind == nullptr || HasNull(other) ||
        kind->namespaced != (ns != nullptr && ns->size() != 0) ||
        !IsValidObject(
            {Operation::kCreate, doc::WithEntry(arena_, Value::EmptyMap(), "object", other), {}}))
      return {};
  }
  if (one.operation == Operation::kUpdate) {
    Case old = one;
    if (one.old_object.is_map())
      old.parts = doc::WithEntry(arena_, one.parts, "object", one.old_object);
    if (!ErrorsOf(old).empty() || !IsValidUpdate(one)) return {};
  }
  Counterexample found;
  bool is_matched = false;
  for (const std::size_t side : {0U, 1U}) {
    Decision& decision = side == 0 ? found.before : found.after;
    decision = Decide(one, side, nullptr, is_matched);
    if (!decision.effects.empty())
      IgnoreRandomValues(decision, Decide(one, side, nullptr, is_matched));
    if (!namespace_.is_map() || object.StringAt("kind") == "Namespace") continue;
    if (!validation::Validate(namespace_, {}, types, scratch_).errors.empty()) return {};
    if (out != nullptr && (namespace_parts_.is_map() || namespace_name_ != "default"))
      found.namespace_object = doc::DeepCopy(arena_, namespace_);
  }
  found.operation = one.operation;
  found.object = object;
  if (one.operation == Operation::kUpdate)
    found.old_object = one.old_object.is_null() ? object : one.old_object;
  found.user_info = PartOf(one, "userInfo");
  found.cluster = cluster;
  std::vector<Change> changes = Compare(found.before, found.after);
  if (!changes.empty() && options_.is_expected && options_.is_expected(found)) return {};
  if (out != nullptr) *out = std::move(found);
  return changes;
}

void Trial::ShrinkAt(Case& one, bool in_old, doc::Path& path,
                     const std::function<bool(const Case&)>& keeps) {
  const Value at = doc::ValueAt(in_old ? one.old_object : one.parts, path);
  if (!at.is_map() && !at.is_list()) return;
  for (std::size_t i = at.size(); i-- > 0;) {
    path.push_back(at.is_map() ? doc::PathStep(std::string(at.as_map()[i].key.as_string()))
                               : doc::PathStep(static_cast<std::int64_t>(i)));
    const std::string& key = path.back().key;
    const bool is_needed = path.size() <= (in_old ? 1U : 2U) &&
                           (key == "object" || key == "kind" || key == "apiVersion");
    Case smaller = one;
    Value& root = in_old ? smaller.old_object : smaller.parts;
    root = doc::RemoveAt(arena_, root, path).value_or(root);
    // Remove the field from the old object too. Otherwise the update would gain a change that it
    // did not have.
    if (!in_old && one.old_object.is_map() && path.front().key == "object" && !is_needed) {
      smaller.old_object = doc::RemoveAt(arena_, one.old_object, doc::PathView(path).subspan(1))
                               .value_or(one.old_object);
    }
    if (!is_needed && keeps(smaller)) {
      one = smaller;
    } else {
      ShrinkAt(one, in_old, path, keeps);
    }
    path.pop_back();
  }
}

Case Trial::Shrink(Case one, std::size_t number) {
  const std::vector<Change> changes = Confirm(one);
  const auto keeps = [&](const Case& other) { return Confirm(other) == changes; };
  const auto attempt = [&](const Case& other) {
    if (keeps(other)) one = other;
  };
  if (std::ranges::count(options_.operations, Operation::kCreate) != 0)
    attempt({Operation::kCreate, one.parts, {}});
  attempt({one.operation, one.parts, {}});
  for (int pass = 0; pass < 2; ++pass) {
    doc::Path path;
    ShrinkAt(one, false, path, keeps);
    if (one.old_object.is_map()) ShrinkAt(one, true, path, keeps);
  }
  // Give the object a unique name, because the counterexamples of one search are written to one
  // file.
  const Value name = doc::MakeString(arena_, "example-" + std::to_string(number));
  for (const char* field : {"name", "namespace"}) {
    if (std::string_view(field) == "namespace" && PartOf(one, "namespace").is_null()) continue;
    Case named = one;
    named.parts = doc::SetAt(arena_, one.parts, doc::Path{"object", "metadata", field}, name)
                      .value_or(one.parts);
    named.old_object = doc::SetAt(arena_, one.old_object, doc::Path{"metadata", field}, name)
                           .value_or(one.old_object);
    attempt(named);
  }
  return one;
}

}  // namespace portcullis::search
