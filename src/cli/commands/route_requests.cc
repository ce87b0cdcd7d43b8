#include "cli/commands/route_requests.h"

#include <utility>

#include "apiserver/convert.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "engine/manifest.h"
#include "engine/review.h"

namespace portcullis::cli {
namespace {

using doc::FieldType;
using doc::Value;

constexpr std::string_view kOperations[] = {"CREATE", "UPDATE", "DELETE", "CONNECT"};
constexpr doc::Field kResource[] = {{"group", FieldType::kString},
                                    {"version", FieldType::kString, {}, true},
                                    {"resource", FieldType::kString, {}, true}};
constexpr doc::Field kRequest[] = {
    {"id", FieldType::kString},
    {.name = "operation", .type = FieldType::kString, .required = true, .values = kOperations},
    {"resource", FieldType::kObject, kResource, true},
    {"subResource", FieldType::kString},
    {"namespace", FieldType::kString},
    {"name", FieldType::kString},
    {"namespaceLabels", FieldType::kStringMap},
    {"object", FieldType::kAny},
    {"oldObject", FieldType::kAny},
    {"userInfo", FieldType::kAny},
    {"dryRun", FieldType::kBool},
};

// The kind of the body of such a request; an empty one if nobody knows the resource.
match::GroupVersionKind KindOf(const match::GroupVersionResource& resource,
                               std::string_view subresource, const schema::TypeTable& types) {
  for (const schema::Kind* kind : types.EquivalentVersions(resource.group, resource.resource)) {
    if (kind->group != resource.group || kind->version != resource.version) continue;
    const schema::Subresource* body =
        subresource.empty() ? nullptr : kind->FindSubresource(subresource);
    if (body != nullptr) return {body->group, body->version, body->kind};
    return {kind->group, kind->version, kind->kind};
  }
  return {};
}

class Reader {
 public:
  Reader(const engine::Snapshot& snapshot, const Value& user_info, DiagnosticSink& sink,
         base::Arena& arena)
      : snapshot_(snapshot),
        types_(*snapshot.types),
        user_info_(user_info),
        sink_(sink),
        arena_(arena) {}

  void Read(const input::Document& document) {
    const Value& root = document.root;
    const Value* items = root.Find("items");
    if (doc::Member(root, "request") != nullptr || root.StringAt("kind") == "AdmissionReview") {
      ReadReview(document);
    } else if (root.StringAt("kind").ends_with("List") && items != nullptr && items->is_list()) {
      for (const Value& item : items->as_list()) ReadManifest(item, document);
    } else if (!root.StringAt("kind").empty()) {
      ReadManifest(root, document);
    } else {
      ReadEntry(document);
    }
  }

  std::vector<RoutedRequest> Take() { return std::move(out_); }

 private:
  void Fail(const input::Document& document, base::Error error) {
    if (error.path.starts_with('.')) error.path.erase(0, 1);
    error.span = document.LocateField(error.path);
    sink_.Error(error);
  }

  // Objects as an API server shows them to webhooks: with the defaults of their kind.
  match::AdmissionRequest Completed(match::AdmissionRequest request) {
    for (Value* object : {&request.object, &request.old_object}) {
      if (!object->is_map()) continue;
      *object = apiserver::CompleteMutated(*object, request.kind, &types_, arena_);
    }
    return request;
  }

  void Keep(const input::Document& document, std::string id, const match::AdmissionRequest& request,
            const Value& labels = {}) {
    if (id.empty()) {
      id = std::string(match::OperationName(request.operation)) + " " +
           std::string(request.resource.resource);
      if (!request.sub_resource.empty()) id += "/" + std::string(request.sub_resource);
      id += " ";
      if (!request.ns.empty()) id += std::string(request.ns) + "/";
      id += request.name;
    }
    out_.push_back({std::move(id), request, labels, document.Locate({})});
  }

  void ReadReview(const input::Document& document) {
    const auto request = engine::ReadReview(document.root);
    if (!request.ok()) {
      Fail(document, request.error());
      return;
    }
    Keep(document, std::string(request->uid), *request);
  }

  void ReadManifest(const Value& object, const input::Document& document) {
    engine::RequestFacts facts;
    facts.user_info = user_info_;
    auto request = engine::BuildRequest(object, {}, facts, types_, arena_);
    if (!request.ok()) {
      Fail(document, request.error());
      return;
    }
    if (!engine::SettleScope(snapshot_, *request)) {
      base::Error note(base::ErrorCode::kNotFound,
                       "cannot tell whether " + std::string(request->kind.kind) +
                           " is namespaced: assuming namespace \"default\"");
      note.hint = "pass the CustomResourceDefinition with --crd";
      note.span = document.Locate({});
      sink_.Warning(note);
    }
    Keep(document, {}, Completed(*request));
  }

  void ReadEntry(const input::Document& document) {
    const Value& root = document.root;
    const doc::FieldFindings found =
        doc::CheckMembers(root, {"", FieldType::kObject, kRequest}, "");
    for (std::size_t i = 0; i < found.unknown.size(); ++i) {
      base::Error error(base::ErrorCode::kUnknownField,
                        "unknown field \"" + found.unknown[i].substr(1) + "\"", found.unknown[i]);
      if (!found.hints[i].empty()) error.hint = "did you mean " + found.hints[i] + "?";
      Fail(document, std::move(error));
    }
    for (const base::Error& error : found.errors) Fail(document, error);
    if (!found.unknown.empty() || !found.errors.empty()) return;
    match::AdmissionRequest request;
    request.operation = *match::ParseOperation(root.StringAt("operation"));
    const Value& resource = *doc::Member(root, "resource");
    request.resource = {resource.StringAt("group"), resource.StringAt("version"),
                        resource.StringAt("resource")};
    request.sub_resource = root.StringAt("subResource");
    request.kind = KindOf(request.resource, request.sub_resource, types_);
    request.name = root.StringAt("name");
    request.ns = root.StringAt("namespace");
    // The request for a Namespace names itself.
    const bool is_namespace =
        request.resource.group.empty() && request.resource.resource == "namespaces";
    if (is_namespace && request.ns.empty()) request.ns = request.name;
    request.request_kind = request.kind;
    request.request_resource = request.resource;
    request.request_sub_resource = request.sub_resource;
    const Value* user = doc::Member(root, "userInfo");
    request.user_info = user != nullptr ? *user : user_info_;
    const Value* dry_run = doc::Member(root, "dryRun");
    request.dry_run = dry_run != nullptr && dry_run->as_bool();
    FillObjects(root, is_namespace, request);
    const Value* labels = doc::Member(root, "namespaceLabels");
    Keep(document, std::string(root.StringAt("id")), Completed(request),
         labels == nullptr ? Value() : *labels);
  }

  // The objects as given, or as little as there must be.
  void FillObjects(const Value& root, bool is_namespace, match::AdmissionRequest& request) {
    doc::MapBuilder metadata;
    if (!request.name.empty()) metadata.Set("name", Value::String(request.name));
    if (!request.ns.empty() && !is_namespace) metadata.Set("namespace", Value::String(request.ns));
    doc::MapBuilder object;
    object.Set(
        "apiVersion",
        doc::MakeString(arena_, match::ApiVersionString(request.kind.group, request.kind.version)));
    object.Set("kind", Value::String(request.kind.kind));
    const bool connects = request.operation == match::Operation::kConnect;
    if (!connects) object.Set("metadata", metadata.Build(arena_));
    const Value made = object.Build(arena_);
    const Value* given = doc::Member(root, "object");
    const Value* old = doc::Member(root, "oldObject");
    if (request.operation != match::Operation::kDelete) {
      request.object = given != nullptr ? *given : made;
    }
    if (request.operation == match::Operation::kUpdate ||
        request.operation == match::Operation::kDelete) {
      request.old_object = old != nullptr ? *old : given != nullptr ? *given : made;
    }
  }

  const engine::Snapshot& snapshot_;
  const schema::TypeTable& types_;
  const Value user_info_;
  DiagnosticSink& sink_;
  base::Arena& arena_;
  std::vector<RoutedRequest> out_;
};

}  // namespace

std::vector<input::Document> NamespacesAmongRequests(input::DocumentStream& stream) {
  std::vector<input::Document> namespaces;
  const auto add = [&namespaces](input::Document document, const Value& object) {
    document.root = object;
    document.api_version = object.StringAt("apiVersion");
    document.kind = object.StringAt("kind");
    document.role = input::RoleOf(document.api_version, document.kind);
    if (document.role == input::DocumentRole::kNamespace) namespaces.push_back(std::move(document));
  };
  for (input::Document document; stream.Next(&document);) {
    add(document, document.root);
    if (!document.root.StringAt("kind").ends_with("List")) continue;
    for (const Value& item : doc::Items(document.root, "items")) add(document, item);
  }
  stream.Rewind();
  return namespaces;
}

std::vector<RoutedRequest> ReadRoutedRequests(input::DocumentStream& stream,
                                              const engine::Snapshot& snapshot,
                                              const Value& user_info, DiagnosticSink& sink,
                                              base::Arena& arena) {
  Reader reader(snapshot, user_info.is_map() ? user_info : Value::EmptyMap(), sink, arena);
  for (input::Document document; stream.Next(&document);) reader.Read(document);
  std::size_t seen = 0;
  sink.Take(stream.diagnostics(), &seen);
  return reader.Take();
}

}  // namespace portcullis::cli
