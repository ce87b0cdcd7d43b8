#include "engine/manifest.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <vector>

#include "apiserver/complete.h"
#include "apiserver/convert.h"
#include "apiserver/stored.h"
#include "apiserver/warnings/warnings.h"
#include "base/strings.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "doc/value.h"
#include "engine/added_defaults.h"
#include "engine/item_origins.h"
#include "go/time.h"
#include "policy/common/context.h"
#include "policy/common/kinds.h"

namespace portcullis::engine {
namespace {

using doc::Value;

bool IsVowel(char c) { return std::string_view("aeiou").find(c) != std::string_view::npos; }

std::string_view OptionsKind(match::Operation operation) {
  switch (operation) {
    case match::Operation::kCreate:
      return "CreateOptions";
    case match::Operation::kUpdate:
      return "UpdateOptions";
    case match::Operation::kDelete:
      return "DeleteOptions";
    case match::Operation::kConnect:
      return {};
  }
  return {};
}

Value OptionsOf(match::Operation operation, base::Arena& arena) {
  const std::string_view kind = OptionsKind(operation);
  if (kind.empty()) return Value::Null();
  const doc::MapEntry entries[] = {{Value::String("kind"), Value::String(kind)},
                                   {Value::String("apiVersion"), Value::String("meta.k8s.io/v1")}};
  return doc::MakeMap(arena, entries);
}

Value Merge(const Value& written, const Value& before, const Value& after, base::Arena& arena,
            int depth);

Value MergeMaps(const Value& written, const Value& before, const Value& after, base::Arena& arena,
                int depth) {
  doc::MapBuilder out(written);
  for (const doc::MapEntry& entry : before.as_map()) {
    const std::string_view key = entry.key.as_string();
    if (after.Find(key) == nullptr) out.Remove(key);
  }
  for (const doc::MapEntry& entry : after.as_map()) {
    const std::string_view key = entry.key.as_string();
    const Value* old = before.Find(key);
    if (old != nullptr && doc::DataEqual(*old, entry.value)) continue;
    const Value* own = written.Find(key);
    // Of a map that only the server gave, what changed is enough.
    const Value empty = entry.value.is_list() ? Value::List({}) : Value::EmptyMap();
    if ((own == nullptr || own->is_null()) && old != nullptr && (old->is_map() || old->is_list()))
      own = &empty;
    out.Set(entry.key, old == nullptr || own == nullptr
                           ? entry.value
                           : Merge(*own, *old, entry.value, arena, depth + 1));
  }
  return out.Build(arena);
}

Value MergeLists(const Value& written, const Value& before, const Value& after, base::Arena& arena,
                 int depth) {
  const auto own = written.as_list();
  const auto old = before.as_list();
  ItemOrigins origins(old, after.as_list());
  std::vector<Value> out;
  for (const Value& item : after.as_list()) {
    const std::size_t origin = origins.Of(item, out.size());
    out.push_back(origin == ItemOrigins::kNew
                      ? item
                      : Merge(own[origin], old[origin], item, arena, depth + 1));
  }
  return doc::MakeList(arena, out);
}

// Admission plug-ins append items to a list, such as the default tolerations. They do so again for
// the rewritten manifest, so unchanged ones stay out of it.
Value MergeExtendedList(const Value& written, const Value& before, const Value& after,
                        base::Arena& arena, int depth) {
  std::vector<Value> items(after.as_list().begin(), after.as_list().end());
  for (const Value& added : before.as_list().subspan(written.size())) {
    // A default such as `policyTypes: [Ingress]` is not restored once the list is written.
    if (!added.is_map() || added.Find("tolerationSeconds") == nullptr) continue;
    const auto same =
        std::ranges::find_if(items, [&](const Value& item) { return doc::DataEqual(item, added); });
    if (same != items.end()) items.erase(same);
  }
  return MergeLists(written, Value::List(before.as_list().first(written.size())),
                    Value::List(items), arena, depth);
}

Value Merge(const Value& written, const Value& before, const Value& after, base::Arena& arena,
            int depth) {
  constexpr int kMaxDepth = 200;
  if (doc::DataEqual(before, after)) return written;
  if (depth > kMaxDepth) return after;
  if (written.is_map() && before.is_map() && after.is_map()) {
    return MergeMaps(written, before, after, arena, depth);
  }
  if (written.is_list() && before.is_list() && after.is_list() && written.size() == before.size()) {
    return MergeLists(written, before, after, arena, depth);
  }
  if (written.is_list() && before.is_list() && after.is_list() && written.size() < before.size())
    return MergeExtendedList(written, before, after, arena, depth);
  return after;
}

}  // namespace

std::string GuessPlural(std::string_view kind) {
  std::string out = base::Lower(kind);
  if (out.empty()) return out;
  const auto ends = [&](std::string_view suffix) { return out.ends_with(suffix); };
  if (ends("s") || ends("x") || ends("z") || ends("ch") || ends("sh")) return out + "es";
  if (ends("y") && out.size() > 1 && !IsVowel(out[out.size() - 2])) {
    out.pop_back();
    return out + "ies";
  }
  return out + "s";
}

namespace {

// Returns the request's object. If that is the manifest of a Job that is updated, it gets the
// selector and the labels that the API server has generated for the old Job. `kubectl apply` keeps
// them too, so a policy must not take their absence for a change of the template.
Value WithGeneratedJobFields(const match::AdmissionRequest& request, base::Arena& arena) {
  Value job = request.object;
  if (request.kind.kind != "Job" || request.kind.group != "batch" || !request.old_object.is_map() ||
      doc::BoolAt(job, {"spec", "manualSelector"}) ||
      !doc::FieldAt(job, {"spec", "selector"}).is_null())
    return job;
  const auto keep = [&](const doc::Path& path) {
    const Value* old = doc::Lookup(request.old_object, path);
    if (old != nullptr && doc::Lookup(job, path) == nullptr)
      job = doc::SetAt(arena, job, path, *old, {.create_parents = true}).value_or(job);
  };
  keep({"spec", "selector"});
  for (const char* label : {"job-name", "controller-uid", "batch.kubernetes.io/job-name",
                            "batch.kubernetes.io/controller-uid"}) {
    keep({"metadata", "labels", label});
    keep({"spec", "template", "metadata", "labels", label});
  }
  return job;
}

}  // namespace

base::Result<match::AdmissionRequest> BuildRequest(const Value& object, const Value& old_object,
                                                   const RequestFacts& facts,
                                                   const schema::TypeTable& types,
                                                   base::Arena& arena) {
  const Value& subject = object.is_null() ? old_object : object;
  const std::string_view api_version = subject.StringAt("apiVersion");
  const std::string_view kind_name = subject.StringAt("kind");
  if (api_version.empty() || kind_name.empty()) {
    return base::Error(base::ErrorCode::kInvalid, "the object has no apiVersion or no kind");
  }
  match::AdmissionRequest out;
  out.operation = facts.operation;
  const Value* metadata = subject.Find("metadata");
  const bool has_metadata = metadata != nullptr && metadata->is_map();
  const std::string_view ns = has_metadata ? metadata->StringAt("namespace") : std::string_view();
  bool namespaced = true;  // kinds of which nothing is known are taken to be
  const schema::Kind* kind = types.FindKind(api_version, kind_name);
  if (kind != nullptr && !kind->plural.empty()) {
    out.kind = {kind->group, kind->version, kind->kind};
    out.resource = {kind->group, kind->version, kind->plural};
    namespaced = kind->namespaced;
  } else {
    const schema::GroupVersion version = schema::ParseApiVersion(api_version);
    out.kind = {version.group, version.version, kind_name};
    // A version that is not served any more is like those that are.
    const schema::Kind* other = types.PreferredKind(version.group, kind_name);
    if (other != nullptr && !other->plural.empty()) {
      out.resource = {version.group, version.version, other->plural};
      namespaced = other->namespaced;
    } else {
      out.resource = {version.group, version.version, arena.CopyString(GuessPlural(kind_name))};
      out.scope_is_guess = ns.empty();
    }
  }
  if (!facts.served_by.name.empty()) {
    out.resource = {facts.served_by.group, facts.served_by.version, facts.served_by.name};
    out.sub_resource = facts.served_by.subresource;
  }
  out.request_kind = out.kind;
  out.request_resource = out.resource;
  out.request_sub_resource = out.sub_resource;
  out.name = has_metadata ? metadata->StringAt("name") : std::string_view();
  if (namespaced) {
    out.ns = ns.empty() ? facts.default_namespace : ns;
  } else if (out.resource.group.empty() && out.resource.resource == "namespaces") {
    out.ns = out.name;
  }
  out.user_info = facts.user_info.is_null() ? Value::EmptyMap() : facts.user_info;
  if (!facts.roles.empty() || !facts.cluster_roles.empty()) {
    out.roles = doc::MakeStringList(arena, facts.roles);
    out.cluster_roles = doc::MakeStringList(arena, facts.cluster_roles);
  }
  const bool removed = facts.operation == match::Operation::kDelete;
  out.object = removed ? Value::Null() : object;
  if (facts.operation != match::Operation::kCreate &&
      facts.operation != match::Operation::kConnect) {
    out.old_object = removed && old_object.is_null() ? object : old_object;
  }
  out.dry_run = facts.dry_run;
  out.options = OptionsOf(facts.operation, arena);
  return out;
}

Value RelativeToWritten(const Value& written, const Value& before, const Value& after,
                        base::Arena& arena) {
  return Merge(written, before, after, arena, 0);
}

namespace {

// The object with the namespace of its request, as `kubectl` sends it.
Value WithNamespace(const Value& object, const match::AdmissionRequest& request,
                    base::Arena& arena) {
  const bool is_namespace =
      request.resource.group.empty() && request.resource.resource == "namespaces";
  if (!object.is_map() || request.ns.empty() || is_namespace) return object;
  const Value* written = object.Find("metadata");
  const Value metadata = written != nullptr && written->is_map() ? *written : Value::EmptyMap();
  if (!metadata.StringAt("namespace").empty()) return object;
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithEntry(arena, metadata, "namespace", Value::String(request.ns)));
}

// Charts often render `annotations:` without a value. Kyverno's CLI reads such maps as empty.
Value WithEmptyMaps(Value value, base::Arena& arena, int depth = 0) {
  constexpr int kMaxDepth = 200;
  constexpr std::string_view kMaps[] = {"annotations",  "labels", "matchLabels",
                                        "nodeSelector", "data",   "stringData"};
  if (depth > kMaxDepth || (!value.is_map() && !value.is_list())) return value;
  std::optional<doc::MapBuilder> map;
  std::optional<doc::ListBuilder> list;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const Value& child = value.is_map() ? value.as_map()[i].value : value.as_list()[i];
    const bool is_bare = child.is_null() && value.is_map() &&
                         std::ranges::count(kMaps, value.as_map()[i].key.as_string()) != 0;
    const Value filled = is_bare ? Value::EmptyMap() : WithEmptyMaps(child, arena, depth + 1);
    if (!is_bare && filled.bits() == child.bits()) continue;
    if (value.is_map()) {
      (map ? *map : map.emplace(value)).Set(value.as_map()[i].key, filled);
    } else {
      (list ? *list : list.emplace(value)).items()[i] = filled;
    }
  }
  return map ? map->Build(arena) : list ? list->Build(arena) : value;
}

const provider::Providers& ProvidersOf(const Snapshot& snapshot, const ManifestOptions& options) {
  return options.providers != nullptr ? *options.providers : snapshot.providers;
}

// The time that policies see, in RFC 3339; empty where there is no clock.
std::string_view Now(const provider::Clock* clock, base::Arena& arena) {
  if (clock == nullptr) return {};
  return arena.CopyString(go::FormatRfc3339({clock->NowNanoseconds() / 1'000'000'000, 0}));
}

}  // namespace

bool SettleScope(const Snapshot& snapshot, match::AdmissionRequest& request) {
  if (!request.scope_is_guess) return true;
  if (!snapshot.cluster_resources.contains(
          match::GroupResourceString(request.resource.group, request.resource.resource))) {
    return false;
  }
  request.ns = {};
  request.scope_is_guess = false;
  return true;
}

base::Result<match::AdmissionRequest> RequestOf(const Snapshot& snapshot, const Value& object,
                                                const Value& old_object, base::Arena& arena,
                                                const ManifestOptions& options) {
  const schema::TypeTable& types = *snapshot.types;
  // What is there already is in the cluster's storage: the old object, and one that is deleted.
  const auto stored = [&](const Value& written) {
    return options.defaulting && written.is_map() ? apiserver::AsStored(written, {}, types, arena)
                                                  : written;
  };
  const bool removed = options.facts.operation == match::Operation::kDelete;
  PC_ASSIGN(match::AdmissionRequest request,
            BuildRequest(removed ? stored(object) : object, stored(old_object), options.facts,
                         types, arena));
  SettleScope(snapshot, request);
  if (options.defaulting && request.object.is_map()) {
    const provider::Providers& providers = ProvidersOf(snapshot, options);
    request.object =
        apiserver::CompleteForMutation(request, types, {providers.params, snapshot.complete}, arena,
                                       options.warnings, Now(providers.clock, arena))
            .object;
    request.object = WithGeneratedJobFields(request, arena);
  }
  if (!options.defaulting) {
    request.object = WithEmptyMaps(request.object, arena);
    request.old_object = WithEmptyMaps(request.old_object, arena);
  }
  request.object = WithNamespace(request.object, request, arena);
  request.old_object = WithNamespace(request.old_object, request, arena);
  return request;
}

namespace {

base::Result<ManifestResult> EvaluateOnce(const Snapshot& snapshot, const Value& object,
                                          const Value& old_object, base::Arena& arena,
                                          const ManifestOptions& options) {
  PC_ASSIGN(const match::AdmissionRequest request,
            RequestOf(snapshot, object, old_object, arena, options));
  const std::string_view now = Now(ProvidersOf(snapshot, options).clock, arena);
  apiserver::ServerFacts server = apiserver::OfflineFacts(request, now, arena);
  server.manager = "portcullis";
  Options admission;
  admission.providers = options.providers;
  admission.purpose = options.purpose;
  admission.only = options.only;
  admission.first_validation = options.first_validation;
  admission.defaulting = options.defaulting;
  admission.server = options.defaulting ? &server : nullptr;
  admission.object_is_input = true;
  // `test` follows Kyverno's CLI, which treats every manifest as new.
  if (!options.mutates_by_family) admission.manifest = WithNamespace(object, request, arena);
  admission.limits = options.limits;
  admission.rows = true;
  admission.places = true;
  admission.lists_all_exceptions = options.lists_all_exceptions;
  admission.observer = options.observer;
  admission.silences = options.silences;
  admission.validate = options.validate;
  admission.mutates_by_family = options.mutates_by_family;
  admission.reinvokes_for_plugins = options.reinvokes_for_plugins;
  ManifestResult out;
  out.answer = Evaluate(snapshot, request, admission, arena);
  if (options.warnings != nullptr && out.answer.allowed) {
    match::AdmissionRequest stored = request;
    stored.object = out.answer.object;
    for (std::string& text : apiserver::ObjectWarnings(stored)) {
      options.warnings->push_back({std::move(text)});
    }
  }
  out.changed = out.answer.mutated;
  out.object = out.answer.object;
  if (options.needs_only_answer) return out;
  out.object = !out.changed ? object
                            : RelativeToWritten(
                                  object, apiserver::WithoutTokenVolume(request.object, arena),
                                  apiserver::WithoutTokenVolume(out.answer.object, arena), arena);
  using Spelled = ManifestOptions::Spelled;
  const bool spells = options.spelled_fields == Spelled::kAlways ||
                      (options.spelled_fields == Spelled::kIfMutated && out.changed);
  if ((out.changed || spells) && options.defaulting && out.object.is_map()) {
    const auto complete = [&](const Value& manifest) {
      return apiserver::CompleteMutated(manifest, request.kind, snapshot.types.get(), arena);
    };
    const auto without_defaults = [&] {
      ManifestOptions bare = options;
      bare.defaulting = false;
      bare.only = [&options](const policy::PolicyInfo& policy) {
        return (policy.type == nullptr || policy.type->verb != policy::Verb::kValidate) &&
               (!options.only || options.only(policy));
      };
      bare.warnings = nullptr;
      bare.observer = nullptr;
      bare.silences = nullptr;
      bare.validate = false;
      auto made = EvaluateOnce(snapshot, object, old_object, arena, bare);
      return made.ok() ? made->object : out.object;
    };
    out.object = WithoutAddedDefaults(out.object, object, complete, arena);
    out.object = WithoutRefilledDefaults(out.object, object, complete, without_defaults, arena);
    if (spells) {
      out.object = WithSpelledFields(out.object, without_defaults(), complete, arena);
      out.changed = out.changed || !doc::DataEqual(out.object, object);
    }
  }
  return out;
}

// The operations that the policies of the set see, in order of first use.
std::vector<match::Operation> OperationsOf(const PolicySet& set, const ManifestOptions& options) {
  std::vector<match::Operation> out;
  if (options.operation_of) {
    for (const PolicySet::Member& member : set.families()) {
      for (std::size_t i = 0; i < member.set->size(); ++i) {
        const match::Operation own = options.operation_of(member.set->info(i));
        if (std::find(out.begin(), out.end(), own) == out.end()) out.push_back(own);
      }
    }
  }
  if (out.empty()) out.push_back(options.facts.operation);
  return out;
}

template <typename T>
void Append(std::span<const T> more, base::Arena& arena, std::span<const T>& list) {
  base::ArenaVector<T> both{base::ArenaAllocator<T>(arena)};
  both.reserve(list.size() + more.size());
  both.insert(both.end(), list.begin(), list.end());
  both.insert(both.end(), more.begin(), more.end());
  list = both;
}

// Adds what a further request about the same manifest gave.
void Append(const ManifestResult& next, base::Arena& arena, ManifestResult& out) {
  Append(next.answer.rows, arena, out.answer.rows);
  Append(next.answer.produced, arena, out.answer.produced);
  Append(next.answer.unconverted, arena, out.answer.unconverted);
  out.changed = out.changed || next.changed;
  out.object = next.object;
  if (next.changed) out.answer.validation = next.answer.validation;
  if (out.answer.allowed && !next.answer.allowed) {
    out.answer.allowed = false;
    out.answer.status = next.answer.status;
  }
}

}  // namespace

base::Result<ManifestResult> EvaluateManifest(const Snapshot& snapshot, const Value& object,
                                              const Value& old_object, base::Arena& arena,
                                              const ManifestOptions& options) {
  const std::vector<match::Operation> operations = OperationsOf(*snapshot.policies, options);
  ManifestOptions one = options;
  if (operations.size() > 1) {
    one.needs_only_answer = false;  // each request gets the object that the one before has made
    one.only = [&](const policy::PolicyInfo& policy) {
      return options.operation_of(policy) == one.facts.operation &&
             (!options.only || options.only(policy));
    };
  }
  ManifestResult out;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    one.facts.operation = operations[i];
    const bool has_old =
        operations[i] == match::Operation::kUpdate || operations[i] == match::Operation::kDelete;
    const Value old = !has_old ? Value::Null() : old_object.is_null() ? object : old_object;
    PC_ASSIGN(ManifestResult result,
              EvaluateOnce(snapshot, i == 0 ? object : out.object, old, arena, one));
    if (i == 0) {
      out = std::move(result);
    } else {
      Append(result, arena, out);
    }
  }
  if (options.purpose != policy::Purpose::kReport) return out;
  Options document;
  // Policies in JSON mode validate a manifest too, but must not mutate it as a payload.
  document.part = Part::kValidation;
  document.providers = options.providers;
  document.only = options.only;
  document.first_validation = options.first_validation;
  document.limits = options.limits;
  document.rows = true;
  document.places = true;
  document.lists_all_exceptions = options.lists_all_exceptions;
  document.observer = options.observer;
  const Answer answer =
      EvaluateDocument(snapshot, policy::DocumentForm::kAny, object, document, arena);
  Append(answer.rows, arena, out.answer.rows);
  return out;
}

}  // namespace portcullis::engine
