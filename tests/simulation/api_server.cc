#include "api_server.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <set>
#include <utility>

#include "background/cluster/objects.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "go/base64_size.h"
#include "go/encoding.h"
#include "go/time.h"
#include "go/url.h"
#include "json/json.h"
#include "kube/reflector.h"
#include "managed_fields.h"
#include "patch/json_patch.h"
#include "seeded_scheduler.h"

namespace portcullis::simulation {
namespace {

using background::ApiResource;
using background::WithMetadata;
using doc::FieldAt;
using doc::IntegerAt;
using doc::MapAt;
using doc::MapWithoutUnset;
using doc::Value;
using kube::MetadataField;

constexpr std::size_t kMaxSecretBytes = std::size_t{1} << 20;

[[noreturn]] void NotModelled(const Request& request, const std::string& what) {
  Abort("the API server does not model " + what + ": " + request.method + " " + request.target);
}

std::string KeyOf(const ApiResource& resource, std::string_view ns, std::string_view name) {
  return resource.plural + "/" + std::string(ns) + "/" + std::string(name);
}

bool IsTooLarge(const Value& object) {
  std::size_t bytes = 0;
  for (const auto& [key, value] : MapAt(object, "data").as_map())
    bytes += go::Base64DecodedSize(value.size()) -
             static_cast<std::size_t>(value.as_string().ends_with("=") +
                                      value.as_string().ends_with("=="));
  return object.StringAt("kind") == "Secret" && bytes > kMaxSecretBytes;
}

}  // namespace

bool HasFinalizers(const Value& object) {
  return !doc::Items(MapAt(object, "metadata"), "finalizers").empty();
}

std::string Write::Key() const {
  return KeyOf(*resource, MetadataField(object(), "namespace"), MetadataField(object(), "name"));
}

bool ApiServer::Selection::Has(const Value& object) const {
  if (object.is_null() || (!ns.empty() && MetadataField(object, "namespace") != ns) ||
      (!name.empty() && MetadataField(object, "name") != name))
    return false;
  if (label.empty()) return true;
  const std::size_t equals = label.find('=');
  const Value* value = kube::LabelsOf(object).Find(label.substr(0, equals));
  return value != nullptr &&
         (equals == std::string::npos || value->as_string() == label.substr(equals + 1));
}

std::string ApiServer::Selection::Option(const std::string& option) const {
  const auto found = query.find(option);
  return found == query.end() ? "" : found->second;
}

ApiServer::ApiServer() {
  const auto add = [this](std::string group, std::string version, std::string plural,
                          std::string kind, bool namespaced, bool has_status = false) {
    resources_.push_back({.group = std::move(group),
                          .version = std::move(version),
                          .plural = std::move(plural),
                          .kind = std::move(kind),
                          .namespaced = namespaced,
                          .has_status = has_status});
  };
  add("", "v1", "namespaces", "Namespace", false, true);
  add("", "v1", "configmaps", "ConfigMap", true);
  add("", "v1", "secrets", "Secret", true);
  add("", "v1", "serviceaccounts", "ServiceAccount", true);
  add("apps", "v1", "deployments", "Deployment", true, true);
  add("batch", "v1", "jobs", "Job", true, true);
  add("coordination.k8s.io", "v1", "leases", "Lease", true);
  add("apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", false);
  add("kyverno.io", "v1", "clusterpolicies", "ClusterPolicy", false, true);
  add("kyverno.io", "v1", "policies", "Policy", true, true);
  add("policies.kyverno.io", "v1", "generatingpolicies", "GeneratingPolicy", false, true);
  add("wgpolicyk8s.io", "v1alpha2", "policyreports", "PolicyReport", true);
  add("wgpolicyk8s.io", "v1alpha2", "clusterpolicyreports", "ClusterPolicyReport", false);
}

Value ApiServer::Parse(std::string_view json) {
  const base::Result<Value> parsed = json::Parse(arena_.CopyString(json), arena_);
  if (!parsed.ok()) Abort(parsed.error().message + " in " + std::string(json));
  return *parsed;
}

std::string_view ApiServer::Timestamp(std::int64_t seconds) {
  return arena_.CopyString(go::FormatRfc3339({seconds, 0, 0}));
}

std::string ApiServer::Date() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT",
                                     gmtime_r(&now, &parts))};
}

Value ApiServer::Find(const std::string& key) const {
  const auto found = objects_.find(key);
  return found == objects_.end() ? Value() : found->second;
}

const ApiResource& ApiServer::ResourceOf(const Value& object) const {
  const auto found = std::ranges::find(resources_, object.StringAt("kind"), &ApiResource::kind);
  if (found == resources_.end()) Abort("no such kind: " + json::ToString(object));
  return *found;
}

std::string ApiServer::PathOf(const Value& object) const {
  return ResourceOf(object).Path(MetadataField(object, "namespace")) + "/" +
         std::string(MetadataField(object, "name"));
}

void ApiServer::Load(const Value& object) {
  objects_[KeyOf(ResourceOf(object), MetadataField(object, "namespace"),
                 MetadataField(object, "name"))] = object;
  version_ = std::max(version_, background::CreationOf(object).version);
  ExpireHistory();
}

ApiServer::Selection ApiServer::Select(const Request& request) const {
  static const std::set<std::string> kOptions = {
      "allowWatchBookmarks", "continue",       "dryRun",        "fieldManager",
      "fieldSelector",       "force",          "labelSelector", "limit",
      "resourceVersion",     "timeoutSeconds", "watch"};
  Selection out;
  const std::size_t mark = std::min(request.target.find('?'), request.target.size());
  if (mark != request.target.size()) {
    for (auto& [option, value] : go::ParseQuery(request.target.substr(mark + 1))) {
      if (!kOptions.contains(option)) NotModelled(request, "the option " + option);
      out.query[option] = std::move(value);
    }
  }
  std::vector<std::string> parts;
  for (std::size_t at = 1, end = 0; at < mark; at = end + 1) {
    end = std::min(request.target.find('/', at), mark);
    parts.push_back(request.target.substr(at, end - at));
  }
  if (!parts.empty() && parts[0] == "api") parts.insert(parts.begin() + 1, "");
  const bool finalizes = parts.size() == 6 && parts[3] == "namespaces" && parts[5] == "finalize";
  if (parts.size() > 5 && parts[3] == "namespaces" && !finalizes) {
    out.ns = parts[4];
    parts.erase(parts.begin() + 3, parts.begin() + 5);
  }
  if (parts.size() < 4 || parts.size() > 6) NotModelled(request, "this path");
  for (const ApiResource& one : resources_) {
    if (one.plural == parts[3] && one.group == parts[1] && one.version == parts[2])
      out.resource = &one;
  }
  if (out.resource == nullptr) NotModelled(request, "this resource");
  out.is_collection = parts.size() == 4;
  parts.resize(6);
  out.name = parts[4];
  out.subresource = parts[5];
  if (!out.subresource.empty() && !finalizes &&
      !(out.subresource == "status" && out.resource->has_status) &&
      !(out.subresource == "scale" && out.resource->plural == "deployments"))
    NotModelled(request, "this subresource");
  if (const std::string field = out.Option("fieldSelector"); !field.empty()) {
    if (!field.starts_with("metadata.name=")) NotModelled(request, "this field selector");
    out.name = field.substr(field.find('=') + 1);
  }
  out.label = out.Option("labelSelector");
  if (out.label.find_first_of(",!( ") != std::string::npos) NotModelled(request, "this selector");
  if (out.query.contains("resourceVersion") != out.query.contains("watch"))
    NotModelled(request, "a list at a version, or a watch without one");
  if (out.query.contains("force") && !request.IsServerSideApply())
    NotModelled(request, "force without an apply");
  out.is_metadata_only = request.accept.find("as=PartialObjectMetadata") != std::string::npos;
  return out;
}

Value ApiServer::Discovery(bool is_core) {
  if (discovery_.contains(is_core)) return discovery_[is_core];
  std::map<std::pair<std::string, std::string>, std::string> groups;
  for (const ApiResource& one : resources_) {
    if (one.group.empty() != is_core) continue;
    constexpr const char* kVerbsOfStored = R"(,"delete","get","list","patch","update","watch")";
    const bool is_stored = one.group != "authorization.k8s.io";
    std::string& list = groups[{one.group, one.version}];
    list += std::string(list.empty() ? "" : ",") + R"({"resource":")" + one.plural +
            R"(","responseKind":{"kind":")" + one.kind + R"("},"scope":")" +
            (one.namespaced ? "Namespaced" : "Cluster") + R"(","verbs":["create")" +
            (is_stored ? kVerbsOfStored : "") + "]," + R"("subresources":[)" +
            (one.has_status ? R"({"subresource":"status"})" : "") + "]}";
  }
  std::string items;
  for (const auto& [name, list] : groups)
    items += std::string(items.empty() ? "" : ",") + R"({"metadata":{"name":")" + name.first +
             R"("},"versions":[{"version":")" + name.second + R"(","resources":[)" + list + "]}]}";
  return discovery_[is_core] = Parse(R"({"kind":"APIGroupDiscoveryList","items":[)" + items + "]}");
}

Response ApiServer::Failure(int status, std::string_view reason, std::string_view name) {
  const Value cause = MapWithoutUnset(arena_, {{"reason", reason}});
  const Value details = MapWithoutUnset(
      arena_,
      {{"name", name}, {"causes", status == 422 ? doc::MakeList(arena_, {&cause, 1}) : Value()}});
  return {status,
          MapWithoutUnset(arena_, {{"kind", "Status"},
                                   {"message", reason},
                                   {"reason", status == 422 ? std::string_view("Invalid") : reason},
                                   {"code", Value::Int(status)},
                                   {"details", details}})};
}

Value ApiServer::Shown(const Selection& selection, const Value& object) {
  if (selection.subresource == "scale") return ScaleOf(object);
  if (!selection.is_metadata_only) return object;
  return MapWithoutUnset(
      arena_, {{"kind", "PartialObjectMetadata"}, {"metadata", MapAt(object, "metadata")}});
}

Value ApiServer::ScaleOf(const Value& object) {
  doc::MapBuilder metadata;
  for (const std::string_view field : {"name", "namespace", "uid", "resourceVersion"})
    metadata.Set(field, FieldAt(object, {"metadata", field}));
  return MapWithoutUnset(
      arena_,
      {{"apiVersion", "autoscaling/v1"},
       {"kind", "Scale"},
       {"metadata", metadata.Build(arena_)},
       {"spec", MapWithoutUnset(arena_, {{"replicas", FieldAt(object, {"spec", "replicas"})}})}});
}

Response ApiServer::Handle(const Request& request) {
  if (request.target == "/api" || request.target == "/apis")
    return {200, Discovery(request.target == "/api")};
  if (request.target == "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews")
    return {201, Parse(R"({"status":{"resourceRules":[{"verbs":["*"],"apiGroups":["","apps"],
                                     "resources":["configmaps","secrets","deployments",
                                                  "persistentvolumeclaims","persistentvolumes",
                                                  "namespaces","resourcequotas"]},
        {"verbs":["*"],"apiGroups":["rbac.authorization.k8s.io"],"resources":["rolebindings"]},
        {"verbs":["*"],"apiGroups":["example.com"],"resources":["databases"]}]}})")};
  if (request.target == "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews")
    return {201, Parse(R"({"status":{"allowed":true}})")};
  if (request.target == "/apis/authentication.k8s.io/v1/selfsubjectreviews")
    return {201, Parse(R"({"status":{"userInfo":{"username":")" + request.user + R"("}}})")};
  const Selection selection = Select(request);
  if (selection.query.contains("watch")) NotModelled(request, "a watch as a plain call");
  if (selection.is_collection && request.method == "GET") return List(selection);
  if (selection.is_collection && request.method == "POST") return Create(request, selection);
  if (selection.is_collection) NotModelled(request, "this method for a collection");
  if (selection.subresource == "finalize") return Finalize(request, selection);
  if (request.IsServerSideApply()) return Apply(request, selection);
  if (request.method == "PUT" || request.method == "PATCH") return Update(request, selection);
  if (request.method == "DELETE") return Delete(request, selection);
  if (request.method != "GET") NotModelled(request, "this method");
  const Value object = Find(KeyOf(*selection.resource, selection.ns, selection.name));
  return object.is_null() ? Failure(404, "NotFound", selection.name)
                          : Response{200, Shown(selection, object)};
}

Response ApiServer::List(const Selection& selection) {
  std::vector<Value> items;
  std::int64_t version = version_;
  if (const std::string token = selection.Option("continue"); !token.empty()) {
    std::tie(items, version) = pages_.at(token);
  } else {
    const std::string prefix = selection.resource->plural + "/";
    for (auto at = objects_.lower_bound(prefix);
         at != objects_.end() && at->first.starts_with(prefix); ++at) {
      if (selection.Has(at->second)) items.push_back(Shown(selection, at->second));
    }
  }
  std::string next;
  const std::string limit = selection.Option("limit");
  if (const std::size_t most = limit.empty() ? items.size() : std::stoul(limit);
      most < items.size()) {
    next = std::to_string(pages_.size());
    pages_[next] = {{items.begin() + static_cast<std::ptrdiff_t>(most), items.end()}, version};
    items.resize(most);
  }
  const Value metadata =
      MapWithoutUnset(arena_, {{"resourceVersion", std::to_string(version)}, {"continue", next}});
  return {200, MapWithoutUnset(arena_, {{"kind", selection.resource->kind + "List"},
                                        {"metadata", metadata},
                                        {"items", doc::MakeList(arena_, items)}})};
}

std::optional<ApiServer::Watch> ApiServer::WatchOf(const Request& request) const {
  if (request.target.find("watch=1") == std::string::npos) return std::nullopt;
  const Selection selection = Select(request);
  return Watch{selection, std::stoll(selection.Option("resourceVersion")),
               std::stoul(selection.Option("timeoutSeconds")) * 1000};
}

std::string ApiServer::Events(Watch& watch) {
  std::string out;
  const auto add = [&](std::string_view type, const Value& object) {
    out += json::ToString(MapWithoutUnset(arena_, {{"type", type}, {"object", object}})) + "\n";
  };
  if (watch.version < oldest_version_) {
    add("ERROR", Failure(410, "Expired").object);
    return out;
  }
  const Selection& selection = watch.selection;
  for (auto write = std::ranges::upper_bound(log_, watch.version, {}, &Write::version);
       write != log_.end(); ++write) {
    if (write->resource != selection.resource) continue;
    const bool had = selection.Has(write->before);
    if (selection.Has(write->after)) {
      add(had ? "MODIFIED" : "ADDED", Shown(selection, write->after));
    } else if (had) {
      const Value version = doc::MakeString(arena_, std::to_string(write->version));
      add("DELETED",
          Shown(selection, WithMetadata(write->before, "resourceVersion", version, arena_)));
    }
  }
  watch.version = version_;
  return out;
}

Value ApiServer::Normalized(const Selection& selection, Value object) {
  object = selection.resource->Typed(object, arena_);
  if (selection.resource->namespaced)
    object = WithMetadata(object, "namespace", doc::MakeString(arena_, selection.ns), arena_);
  for (const std::string_view field : {"labels", "annotations", "finalizers", "ownerReferences"}) {
    if (const Value value = FieldAt(object, {"metadata", field});
        !value.is_null() && value.size() == 0)
      object = WithMetadata(object, field, {}, arena_);
  }
  if (selection.resource->kind == "Secret") {
    doc::MapBuilder data(MapAt(object, "data"));
    for (const auto& [key, text] : MapAt(object, "stringData").as_map())
      data.Set(key, doc::MakeString(arena_, go::Base64Encode(text.as_string())));
    object = doc::WithEntry(arena_, doc::WithoutEntry(arena_, object, "stringData"), "data",
                            data.Build(arena_));
    if (object.Find("type") == nullptr)
      object = doc::WithEntry(arena_, object, "type", Value::String("Opaque"));
  }
  return MapAt(object, "data").size() == 0 ? doc::WithoutEntry(arena_, object, "data") : object;
}

bool ApiServer::Admits(const Request& request, const Selection& selection, const Value& before,
                       const Value& after, const Value& options) {
  if (!admit) return true;
  const ApiResource& resource = *selection.resource;
  const bool is_scale = selection.subresource == "scale";
  match::AdmissionRequest review;
  review.uid = arena_.CopyString("request-" + std::to_string(++serial_));
  review.kind = {resource.group, resource.version, resource.kind};
  if (is_scale) review.kind = {"autoscaling", "v1", "Scale"};
  review.request_kind = review.kind;
  review.request_resource = review.resource = {resource.group, resource.version, resource.plural};
  review.request_sub_resource = review.sub_resource = selection.subresource;
  // The review keeps the name that the client has sent, even if a mutation has changed it.
  review.name = MetadataField(before.is_null() ? Parse(request.body) : before, "name");
  review.ns = resource.plural == "namespaces" ? review.name : selection.ns;
  review.operation = before.is_null()  ? match::Operation::kCreate
                     : after.is_null() ? match::Operation::kDelete
                                       : match::Operation::kUpdate;
  review.user_info = MapWithoutUnset(arena_, {{"username", request.user}});
  review.object = is_scale ? ScaleOf(after) : after;
  review.old_object = is_scale ? ScaleOf(before) : before;
  review.dry_run = selection.query.contains("dryRun");
  review.options =
      options.is_null()
          ? MapWithoutUnset(arena_, {{"fieldManager", selection.Option("fieldManager")}})
          : options;
  return admit(review);
}

Response ApiServer::Store(const Request& request, const Selection& selection, const Value& before,
                          Value after, std::string_view written_at) {
  if (selection.query.contains("dryRun")) return {200, after.is_null() ? before : after};
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  ++version_;
  if (!after.is_null()) {
    const std::string manager = selection.Option("fieldManager");
    const std::string_view time = written_at.empty() ? Timestamp() : written_at;
    const Value fields =
        request.IsServerSideApply()
            ? ManagedFieldsAfterApply(before, after, Parse(request.body), manager, time, arena_)
            : ManagedFieldsAfter(before, after, manager.empty() ? request.user : manager,
                                 selection.subresource, time, arena_);
    after = WithMetadata(after, "managedFields", fields, arena_);
    after = WithMetadata(after, "resourceVersion",
                         doc::MakeString(arena_, std::to_string(version_)), arena_);
  }
  const Write write{version_,
                    static_cast<std::uint64_t>(now.count()),
                    request,
                    selection.resource,
                    selection.subresource,
                    before,
                    after};
  objects_.erase(write.Key());
  if (!after.is_null()) objects_[write.Key()] = after;
  log_.push_back(write);
  if (on_write) on_write(write);
  return {before.is_null() ? 201 : 200, Shown(selection, write.object())};
}

Response ApiServer::Create(const Request& request, const Selection& selection) {
  const ApiResource& resource = *selection.resource;
  Value object = Normalized(selection, Parse(request.body));
  // An object gets its managedFields before mutating admission, and its creationTimestamp after it.
  const std::int64_t arrival = std::time(nullptr);
  const Mutated mutated = mutate ? mutate(object) : Mutated{object};
  object = mutated.object;
  const std::string_view name = MetadataField(object, "name");
  if (name.empty()) NotModelled(request, "generateName");
  for (const std::string_view field : {"managedFields", "resourceVersion"}) {
    if (!FieldAt(object, {"metadata", field}).is_null())
      NotModelled(request, "a new object with " + std::string(field));
  }
  if (resource.has_status) object = doc::WithoutEntry(arena_, object, "status");
  object = WithMetadata(object, "uid", doc::MakeString(arena_, "uid-" + std::to_string(++serial_)),
                        arena_);
  object = WithMetadata(object, "creationTimestamp", Value::String(Timestamp()), arena_);
  if (resource.has_status) object = WithMetadata(object, "generation", Value::Int(1), arena_);
  if (IsTooLarge(object)) return Failure(422, "FieldValueTooLong", name);
  if (!Admits(request, selection, {}, object, {})) return Failure(403, "Forbidden", name);
  if (deleted_namespaces_.contains(selection.ns)) {
    const Value space = Find("namespaces//" + selection.ns);
    if (space.is_null()) return Failure(404, "NotFound", selection.ns);
    if (background::IsTerminating(space)) return Failure(403, "Forbidden", name);
  }
  if (objects_.contains(KeyOf(resource, selection.ns, name)))
    return Failure(409, "AlreadyExists", name);
  return Store(request, selection, {}, object, Timestamp(arrival - mutated.extra_time.count()));
}

Value ApiServer::Updated(const Selection& selection, const Value& before, const Value& given) {
  const auto with = [this](const Value& object, std::string_view field, const Value& value) {
    return value.is_null() ? doc::WithoutEntry(arena_, object, field)
                           : doc::WithEntry(arena_, object, field, value);
  };
  Value out = before;
  if (selection.subresource == "scale") {
    out = with(out, "spec",
               with(MapAt(before, "spec"), "replicas", FieldAt(given, {"spec", "replicas"})));
  } else if (selection.subresource == "status") {
    out = with(out, "status", FieldAt(given, {"status"}));
    // For a built-in kind, the API server resets only the spec and some of the metadata.
    if (selection.resource->plural == "deployments")
      out = WithMetadata(out, "annotations", FieldAt(given, {"metadata", "annotations"}), arena_);
  } else {
    out =
        selection.resource->has_status ? with(given, "status", FieldAt(before, {"status"})) : given;
    for (const std::string_view field :
         {"uid", "resourceVersion", "creationTimestamp", "generation", "deletionTimestamp"})
      out = WithMetadata(out, field, FieldAt(before, {"metadata", field}), arena_);
    if (FieldAt(given, {"metadata", "managedFields"}).is_null())
      out = WithMetadata(out, "managedFields", FieldAt(before, {"metadata", "managedFields"}),
                         arena_);
  }
  if (selection.resource->has_status &&
      !doc::DataEqual(FieldAt(out, {"spec"}), FieldAt(before, {"spec"})))
    out = WithMetadata(out, "generation",
                       Value::Int(IntegerAt(before, {"metadata", "generation"}) + 1), arena_);
  return Normalized(selection, out);
}

Response ApiServer::Update(const Request& request, const Selection& selection) {
  const bool is_patch = request.method == "PATCH";
  const bool is_apply = request.IsServerSideApply();
  if (is_patch && !is_apply && request.content_type != "application/merge-patch+json")
    NotModelled(request, request.content_type);
  const std::string key = KeyOf(*selection.resource, selection.ns, selection.name);
  const Value body = Parse(request.body);
  // If the object changes during admission, the API server starts again.
  for (;;) {
    const Value before = Find(key);
    if (before.is_null()) return Failure(404, "NotFound", selection.name);
    for (const std::string_view field : {"uid", "resourceVersion"}) {
      const std::string_view expected = MetadataField(body, field);
      if (!expected.empty() && expected != MetadataField(before, field))
        return Failure(409, "Conflict", selection.name);
    }
    const Value old = selection.subresource == "scale" ? ScaleOf(before) : before;
    const std::string manager = selection.Option("fieldManager");
    const Value after = Updated(selection, before,
                                is_apply   ? Applied(before, body, manager, arena_)
                                : is_patch ? patch::ApplyMergePatch(arena_, old, body)
                                           : body);
    if (is_apply && selection.Option("force") != "true" &&
        Conflicts(before, after, manager, arena_))
      return Failure(409, "Conflict", selection.name);
    if (IsTooLarge(after)) return Failure(422, "FieldValueTooLong", selection.name);
    if (!Admits(request, selection, before, after, {}))
      return Failure(403, "Forbidden", selection.name);
    if (Find(key).bits() != before.bits()) continue;
    // An apply that changes no value can still gain or give up fields.
    const bool has_same_owners =
        !is_apply ||
        doc::DataEqual(ManagedFieldsAfterApply(before, after, body, manager, {}, arena_),
                       FieldAt(before, {"metadata", "managedFields"}));
    if (doc::DataEqual(after, before) && has_same_owners) return {200, Shown(selection, before)};
    const bool is_finalized = background::IsTerminating(after) && !HasFinalizers(after) &&
                              selection.resource->plural != "namespaces";
    return Store(request, selection, before, is_finalized ? Value() : after);
  }
}

Response ApiServer::Apply(const Request& request, const Selection& selection) {
  const Value manifest = Parse(request.body);
  if (selection.Option("fieldManager").empty() || !selection.subresource.empty() ||
      manifest.Find("stringData") != nullptr)
    NotModelled(request, "this apply");
  // If the object comes or goes during admission, the API server starts again.
  const std::string key = KeyOf(*selection.resource, selection.ns, selection.name);
  for (;;) {
    if (objects_.contains(key)) {
      const Response updated = Update(request, selection);
      if (updated.status != 404) return updated;
    } else if (!MetadataField(manifest, "uid").empty()) {
      return Failure(409, "Conflict", selection.name);
    } else if (const Response created = Create(request, selection); created.status != 409) {
      return created;
    }
  }
}

Response ApiServer::Delete(const Request& request, const Selection& selection) {
  const Value options = request.body.empty() ? Value::EmptyMap() : Parse(request.body);
  const bool orphans =
      doc::BoolAt(options, "orphanDependents", selection.resource->plural == "jobs");
  const std::string_view propagation =
      options.StringAt("propagationPolicy", orphans ? "Orphan" : "Background");
  if (propagation == "Foreground") NotModelled(request, "this deletion");
  const bool is_namespace = selection.resource->plural == "namespaces";
  const std::string key = KeyOf(*selection.resource, selection.ns, selection.name);
  for (;;) {
    const Value before = Find(key);
    if (before.is_null()) return Failure(404, "NotFound", selection.name);
    for (const auto& [field, expected] : MapAt(options, "preconditions").as_map()) {
      if (expected.as_string() != MetadataField(before, field.as_string()))
        return Failure(409, "Conflict", selection.name);
    }
    if (!Admits(request, selection, before, {}, options))
      return Failure(403, "Forbidden", selection.name);
    if (Find(key).bits() != before.bits()) continue;
    if (background::IsTerminating(before)) return {200, before};
    doc::ListBuilder finalizers;
    for (const Value& one : doc::Items(MapAt(before, "metadata"), "finalizers"))
      finalizers.Add(one);
    if (propagation == "Orphan") finalizers.Add(Value::String("orphan"));
    if (is_namespace) deleted_namespaces_.insert(selection.name);
    if (finalizers.size() == 0 && !is_namespace) return Store(request, selection, before, {});
    const Value list = finalizers.size() == 0 ? Value() : finalizers.Build(arena_);
    const Value held = WithMetadata(before, "finalizers", list, arena_);
    return Store(request, selection, before,
                 WithMetadata(held, "deletionTimestamp", Value::String(Timestamp()), arena_));
  }
}

Response ApiServer::Finalize(const Request& request, const Selection& selection) {
  const Value before = Find(KeyOf(*selection.resource, {}, selection.name));
  if (!background::IsTerminating(before)) NotModelled(request, "finalizing an active Namespace");
  return Store(request, selection, before, {});
}

}  // namespace portcullis::simulation
