#include "policy/common/status.h"

#include "go/text.h"

namespace portcullis::policy {

std::string_view DenialName(const match::AdmissionRequest& request) {
  if (!request.name.empty()) return request.name;
  if (request.object.is_null()) return "Unknown";
  const doc::Value* metadata = doc::Member(request.object, "metadata");
  // Kinds without object metadata (PodExecOptions) have no place for a name.
  if (metadata == nullptr) return "Unknown/errorGettingName";
  std::string_view name = metadata->StringAt("name");
  if (name.empty()) name = metadata->StringAt("generateName");
  return name.empty() ? "Unknown" : name;
}

Status ForbiddenStatus(const match::AdmissionRequest& request, std::string_view text,
                       base::Arena& arena) {
  const match::GroupVersionResource& resource = request.resource;
  Status status;
  status.code = 403;
  status.reason = "Forbidden";
  status.name = DenialName(request);
  status.group = resource.group;
  status.kind = resource.resource;
  status.message = arena.Join({resource.resource, resource.group.empty() ? "" : ".", resource.group,
                               " ", go::GoQuote(status.name, arena), " is forbidden: ", text});
  return status;
}

Status NamespaceNotFound(std::string_view name, base::Arena& arena) {
  Status status;
  status.code = 404;
  status.reason = "NotFound";
  status.name = name;
  status.kind = "namespaces";
  status.message = arena.Join({"namespaces ", go::GoQuote(name, arena), " not found"});
  return status;
}

Status InternalErrorStatus(std::string_view text, base::Arena& arena) {
  Status status;
  status.code = 500;
  status.reason = "InternalError";
  status.message = arena.Join({"Internal error occurred: ", text});
  status.causes = OneCause(arena.CopyString(text), arena);
  return status;
}

std::span<const StatusCause> OneCause(std::string_view message, base::Arena& arena) {
  return {arena.New<StatusCause>("", message, ""), 1};
}

Status CopyStatus(const Status& status, base::Arena& arena) {
  Status out = status;
  for (std::string_view* text :
       {&out.reason, &out.message, &out.name, &out.group, &out.kind, &out.uid}) {
    *text = arena.CopyString(*text);
  }
  auto* causes = arena.AllocateArray<StatusCause>(status.causes.size());
  for (std::size_t i = 0; i < status.causes.size(); ++i) {
    const StatusCause& cause = status.causes[i];
    causes[i] = {arena.CopyString(cause.reason), arena.CopyString(cause.message),
                 arena.CopyString(cause.field)};
  }
  out.causes = {causes, status.causes.size()};
  return out;
}

int CodeOfReason(std::string_view reason) {
  if (reason == "Forbidden") return 403;
  if (reason == "Unauthorized") return 401;
  if (reason == "RequestEntityTooLarge") return 413;
  return 422;
}

}  // namespace portcullis::policy
