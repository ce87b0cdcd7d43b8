#include "policy/kyverno/common/exception_scope.h"

#include <algorithm>
#include <utility>

#include "autogen/native.h"
#include "base/text.h"
#include "doc/path.h"
#include "functions/image_reference.h"
#include "go/comma_separated.h"
#include "go/text.h"
#include "go/unix_time.h"
#include "policy/kyverno/common/objects.h"
#include "policy/kyverno/common/request_containers.h"
#include "policy/kyverno/common/ttl.h"
#include "schema/names.h"

namespace portcullis::policy::kyverno {
namespace {

using model::kContainersAnnotation;
using model::kNamespacesAnnotation;

std::string AnnotationPath(std::string_view name) {
  return doc::RenderPath(doc::Path{"metadata", "annotations", std::string(name)});
}

// Parses one item of the annotation `portcullis/containers`:
// [NAME=]REGISTRY/REPOSITORY[:TAG][@DIGEST].
std::optional<ContainerSelector> ParseSelector(std::string_view text) {
  ContainerSelector out;
  if (const std::size_t equals = text.find('='); equals != std::string_view::npos) {
    out.name = text.substr(0, equals);
    if (!schema::IsDns1123Label(out.name)) return std::nullopt;
    text.remove_prefix(equals + 1);
  }
  const std::size_t slash = text.find('/');
  const std::string_view host = text.substr(0, slash);
  if (slash == std::string_view::npos ||
      (host != "localhost" && host.find_first_of(".:") == std::string_view::npos))
    return std::nullopt;
  const std::size_t end = std::min(text.find_first_of(":@", slash), text.size());
  const std::string_view version = text.substr(end);
  if (version.starts_with(':')) out.tag = version.substr(1, version.find('@') - 1);
  // Wildcards are allowed only in the tag, so replace those before parsing the image.
  std::string sample(text);
  for (std::size_t i = end + 1; i <= end + out.tag.size(); ++i) {
    if (sample[i] == '*' || sample[i] == '?') sample[i] = 'x';
  }
  functions::ImageReference image;
  if (base::HasWildcard(sample) || version == ":" || !functions::ParseImageReference(sample, image))
    return std::nullopt;
  out.repository = FullRepositoryOf(image);
  out.digest = image.digest;
  if (out.tag == "*") out.tag.clear();
  return out;
}

void LoadContainers(const model::Exception& exception, ExceptionScope& out, FieldErrors& errors) {
  if (!exception.containers && !exception.namespaces) return;
  const auto containers = go::CommaSeparated(exception.containers.value_or(""));
  if (containers.empty())
    errors.Required(AnnotationPath(kContainersAnnotation), "list the exempt images");
  for (const std::string_view text : containers) {
    if (std::optional<ContainerSelector> selector = ParseSelector(text)) {
      out.containers.push_back(*std::move(selector));
      continue;
    }
    errors.Invalid(AnnotationPath(kContainersAnnotation), text,
                   "must be [NAME=]REGISTRY/REPOSITORY[:TAG][@DIGEST], with wildcards only in the "
                   "tag; anyone can choose a container's name");
  }
  const auto namespaces = go::CommaSeparated(exception.namespaces.value_or(""));
  if (namespaces.empty())
    errors.Required(AnnotationPath(kNamespacesAnnotation), "list the containers' namespaces");
  for (const std::string_view name : namespaces) {
    if (!schema::IsDns1123Label(name))
      errors.Invalid(AnnotationPath(kNamespacesAnnotation), name, "must be a namespace's name");
    out.namespaces.emplace_back(name);
  }
}

void LoadLifetime(const doc::Value& exception, const model::Exception& decoded,
                  ExceptionScope& out) {
  const std::string_view created = MapAt(exception, "metadata").StringAt("creationTimestamp");
  if (const auto time = go::ParseRfc3339(created, go::TimeRules::kStrict))
    out.created = time->seconds;
  if (decoded.expiry) out.expiry = decoded.expiry->seconds;
  const std::optional<TimeToLive> ttl = ReadTimeToLive(exception, 0);
  out.has_unreadable_ttl = ttl && ttl->is_meant_to_end;
  if (out.has_unreadable_ttl) out.expiry = 0;
  if (out.expiry || !ttl || !ttl->error.empty()) return;
  out.expiry = ttl->end;
  out.expiry_counts_from_now = !KnownEndOfLife(exception);
}

}  // namespace

std::string FullImageOf(std::string_view image) {
  functions::ImageReference parts;
  if (!functions::ParseImageReference(image, parts)) return {};
  return FullRepositoryOf(parts) + (parts.digest.empty() ? ":" : "@") +
         std::string(parts.digest.empty() ? parts.tag : parts.digest);
}

bool ContainerSelector::Matches(const doc::Value& container) const {
  functions::ImageReference image;
  if ((!name.empty() && container.StringAt("name") != name) ||
      !functions::ParseImageReference(container.StringAt("image"), image) ||
      FullRepositoryOf(image) != repository)
    return false;
  if (!digest.empty()) return image.digest == digest;
  // If the image has a digest, its tag says nothing about what is pulled, so the tag cannot match.
  return tag.empty() || (image.digest.empty() && base::WildcardMatch(tag, image.tag));
}

bool ExceptionScope::Covers(const match::AdmissionRequest& request) const {
  if (!only_validates()) return true;
  // Never cover a Namespace object, although its request has the object's own name as the
  // namespace.
  if (request.scope_is_guess ||
      (request.resource.group.empty() && request.resource.resource == "namespaces"))
    return false;
  return (tenant.empty() || tenant == request.ns) &&
         (namespaces.empty() || std::ranges::count(namespaces, request.ns) != 0);
}

ExceptionScope LoadScope(const doc::Value& exception, ExceptionUse use, FieldErrors& errors) {
  ExceptionScope out;
  const doc::Value metadata = MapAt(exception, "metadata");
  const std::string ns(metadata.StringAt("namespace"));
  out.key = (ns.empty() ? "" : ns + "/") + std::string(metadata.StringAt("name"));
  out.is_weighed = use.is_weighed;
  if (use.is_tenants) out.tenant = ns.empty() ? "default" : ns;
  const model::Exception decoded = model::DecodeException(exception);
  LoadContainers(decoded, out, errors);
  if (!out.tenant.empty() && !out.namespaces.empty() &&
      std::ranges::count(out.namespaces, out.tenant) == 0)
    errors.Invalid(AnnotationPath(kNamespacesAnnotation), out.namespaces.front(),
                   "a self-service exception applies only to its own namespace");
  LoadLifetime(exception, decoded, out);
  for (const std::string_view list : {"images", "allowedValues", "podSecurity"}) {
    if (!out.containers.empty() && !doc::Items(MapAt(exception, "spec"), list).empty())
      errors.Forbidden(Child("spec", list), "an exception for containers exempts them wholly");
  }
  return out;
}

std::string ReferredName(const model::PolicyReference& reference, std::string path,
                         FieldErrors& errors) {
  const std::string_view written = reference.written;
  if (!reference.has_wrong_prefix || written.empty()) return std::string(reference.name);
  if (!written.starts_with(model::kContainersPrefix)) {
    errors.Invalid(std::move(path), written,
                   "must be \"" + std::string(model::kContainersPrefix) + std::string(written) +
                       "\" in an exception for containers, or Kyverno would exempt whole Pods");
  } else if (errors.empty()) {
    errors.Invalid(std::move(path), written,
                   "needs the annotation " + std::string(kContainersAnnotation));
  }
  return std::string(written);
}

SelfService SelfService::Load(const doc::Value& policy, std::vector<LoadReport::Note>& notes) {
  const std::string_view text = MapAt(MapAt(policy, "metadata"), "annotations")
                                    .StringAt(autogen::kSelfServiceAnnotation, "false");
  if (text == "true" || text == "false") return {text == "true", std::nullopt};
  if (const std::int64_t longest = go::ParseGoDuration(text).value_or(0); longest > 0)
    return {true, longest / go::kUnixSecond};
  base::Error& error = notes.emplace_back().error;
  error = base::Error(base::ErrorCode::kInvalid,
                      "\"" + std::string(text) + "\" allows no self-service exception",
                      AnnotationPath(autogen::kSelfServiceAnnotation));
  error.hint = "write \"true\", or the longest duration, such as 168h";
  return {};
}

std::string_view SelfService::WhyNot(const ExceptionScope& scope, std::int64_t now_ns,
                                     base::Arena& arena) const {
  if (scope.has_unreadable_ttl)
    return arena.Join({"it counts as expired, because its TTL label cannot be read; ", kTtlHint});
  const bool is_limited = longest && !scope.tenant.empty();
  const std::int64_t now = now_ns / go::kUnixSecond;
  if (scope.expiry) {
    const std::int64_t end = *scope.expiry + (scope.expiry_counts_from_now ? now : 0);
    if (now >= end) return "it has expired";
    if (!is_limited || end - scope.created.value_or(now) <= *longest) return {};
  }
  if (!is_limited) return {};
  return arena.Join({"the policy demands that it expires within ",
                     go::GoDuration(*longest * go::kUnixSecond), " of its creation"});
}

std::string_view WhyNotAttached(const ExceptionScope& scope, bool validates,
                                const SelfService& terms) {
  if (!scope.only_validates()) return {};
  if (!validates) {
    return scope.tenant.empty() ? "an exception for containers applies only to validation"
                                : "a self-service exception applies only to validation";
  }
  if (scope.tenant.empty() || terms.is_allowed) return {};
  return "the policy does not allow self-service exceptions";
}

}  // namespace portcullis::policy::kyverno
