// Checks what else would keep a valid manifest out of the target cluster: an API or field that its
// Kubernetes version lacks, the Pod Security labels of its Namespace, and the rules of server-side
// apply. `Deployment` here holds the inputs of these checks, and is not the Kubernetes kind.

#include "pipeline/session/deployment_checks.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/text.h"
#include "doc/accessors.h"
#include "validation/builtin/older_versions.h"
#include "validation/deployment_rules.h"

namespace portcullis::pipeline {
namespace {

using validation::Node;

// Returns the object's Namespace, or null if that Namespace is not among the inputs.
doc::Value NamespaceObjectOf(const Deployment& deployment, const doc::Value& object) {
  const doc::Value* metadata = object.is_map() ? object.Find("metadata") : nullptr;
  const std::string_view name = metadata == nullptr ? "" : metadata->StringAt("namespace");
  if (name.empty() || deployment.namespaces == nullptr) return {};
  return deployment.namespaces->Find(name).object;
}

// Returns true if an unknown kind is probably a typo rather than a custom resource. That is so if
// its API version is built in, or if its group is a near miss, such as `apps.k8s.io` or
// `rbac.k8s.io`, for the group of a built-in kind with the same name.
bool IsMisplacedBuiltIn(const input::Document& document) {
  constexpr std::size_t kMostTypos = 2;
  const schema::TypeTable& built_in = schema::TypeTable::Builtin();
  const auto [group, version] = schema::ParseApiVersion(document.api_version);
  if (built_in.HasGroupVersion(group, version)) return true;
  for (const schema::Kind* kind : built_in.KindsNamed(document.kind)) {
    const std::string real(kind->group.empty() ? "core" : kind->group);
    if (group.ends_with(".k8s.io") && real.starts_with(group.substr(0, group.find('.'))))
      return true;
    // The `x-k8s.io` groups have kinds of their own under the same names.
    if (!group.ends_with("x-k8s.io") && base::EditDistance(group, real, kMostTypos) <= kMostTypos)
      return true;
  }
  return false;
}

// Turns the warning that no API serves the kind into a validation error.
void RejectMisplacedKind(const Node& manifest, input::Diagnostics& problems) {
  std::erase_if(problems, [&](const input::Diagnostic& problem) {
    const base::Error& error = problem.error;
    if (problem.severity == input::Severity::kError || error.code != base::ErrorCode::kNotFound)
      return false;
    const std::string message = error.message + (error.hint.empty() ? "" : " (" + error.hint + ")");
    manifest.Adopt(validation::FieldError{validation::Reason::kNotFound, {}, message, error.path});
    return true;
  });
}

void WarnOfEach(const validation::Context& found, const input::Document& document,
                std::string_view prefix, input::Diagnostics& problems) {
  for (const validation::FieldError& error : found.errors) {
    base::Error warning(base::ErrorCode::kForbidden, std::string(prefix) + error.ToString());
    warning.span = document.LocateField(error.source);
    problems.push_back({input::Severity::kWarning, std::move(warning)});
  }
}

// Checks that the target Kubernetes version has the manifest's API and fields.
void CheckTargetVersion(const Deployment& deployment, const schema::Kind& kind,
                        const Node& manifest, input::Diagnostics& problems) {
  const input::Document& document = deployment.document;
  const int target = schema::TargetKubernetes();
  const bool counts = deployment.mode >= ValidateMode::kStrict;
  if (!counts && target == schema::kNewestKubernetes) return;
  const auto fail = [&](const std::string& message, const std::string& path) {
    manifest.Adopt(validation::FieldError{validation::Reason::kNotFound, {}, message, path});
  };
  const auto warn = [&](std::string text, const std::string& path) {
    if (!counts)
      return deployment.advice.push_back(
          {text.starts_with(path + ":") ? text : path + ": " + text});
    base::Error warning(base::ErrorCode::kUnsupported, std::move(text));
    warning.span = document.LocateField(path);
    problems.push_back({input::Severity::kWarning, std::move(warning)});
  };
  if (const schema::ApiHistory* api = schema::HistoryOf(document.api_version, document.kind)) {
    if (!api->served.Contains(target))
      return fail(schema::WhyNotServed(*api, target), "apiVersion");
    // Other deprecations are among the server's warnings about the object.
    if (api->exists.last < schema::kNewestKubernetes)
      warn(schema::DeprecationWarning(document.api_version, document.kind), "apiVersion");
  }
  validation::ForEachNewerField(
      manifest, *kind.schema, [&](const Node& field, const schema::FieldHistory& row) {
        const std::string path = doc::RenderPath(field.SourcePath());
        if (target < row.known_since) {
          fail("unknown field \"" + path + "\" (added in Kubernetes " +
                   schema::KubernetesName(row.known_since) + ")",
               path);
        } else if (field) {
          warn(path + ": Kubernetes " + schema::KubernetesName() +
                   " drops this field unless its feature gate is turned on",
               path);
        }
      });
}

// Applies the rules of server-side apply if they are wanted, and the admission checks for Pods,
// such as Pod Security.
void CheckBuiltInKind(const Deployment& deployment, const schema::Kind& kind, const Node& manifest,
                      const doc::Value& object, input::Diagnostics& problems) {
  if (deployment.is_server_side) validation::CheckListKeys(manifest, *kind.schema);
  const bool is_pod = kind.kind == "Pod";
  const bool warns = deployment.mode >= ValidateMode::kStrict;
  if (!kind.group.empty() && kind.group != "apps" && kind.group != "batch") return;
  if (!is_pod && (!warns || kind.kind == "ConfigMap" || kind.kind == "Secret")) return;
  const doc::Value namespace_object = NamespaceObjectOf(deployment, object);
  if (is_pod && namespace_object.is_map())
    validation::CheckPodSecurity(manifest.With(object), namespace_object);
  if (!warns || deployment.checks_pod) return;
  validation::Context doubts(manifest.value(), {}, manifest.context().arena);
  if (is_pod) {
    validation::CheckClassFields(Node(doubts));
  } else if (namespace_object.is_map()) {
    validation::CheckPodSecurity(Node(doubts).With(object), namespace_object);
  }
  WarnOfEach(doubts, deployment.document,
             is_pod ? "admission may reject the Pod: " : "its Pods will be rejected: ", problems);
}

}  // namespace

bool IsServerSide(const Options& options, const input::Document& document,
                  project::RepositoryReader& reader) {
  if (options.apply.server_side) return true;
  if (options.apply.validate < ValidateMode::kStrict) return false;
  const schema::Kind* kind = schema::TypeTable::Builtin().FindKindOf(document.root);
  if (kind == nullptr || kind->schema == nullptr) return false;
  // Finding out how the object is deployed reads the whole repository, so do it only if server-side
  // apply would reject the object.
  base::Arena arena;
  validation::Context found(document.root, {}, arena);
  validation::CheckListKeys(Node(found), *kind->schema);
  return !found.errors.empty() && reader.IsAppliedServerSide(document);
}

void CheckDeployment(const Deployment& deployment, engine::ManifestResult& result,
                     input::Diagnostics& problems, base::Arena& arena) {
  const doc::Value& object = result.answer.object;
  if (deployment.mode == ValidateMode::kOff || !object.is_map()) return;
  const input::Document& document = deployment.document;
  validation::Context found(document.root, {}, arena);
  const schema::Kind* kind = deployment.types.FindKind(document.api_version, document.kind);
  if (kind == nullptr) {
    if (deployment.mode >= ValidateMode::kStrict && IsMisplacedBuiltIn(document))
      RejectMisplacedKind(Node(found), problems);
  } else if (!kind->custom && kind->schema != nullptr) {
    CheckTargetVersion(deployment, *kind, Node(found), problems);
    CheckBuiltInKind(deployment, *kind, Node(found), object, problems);
  }
  if (found.errors.empty()) return;
  auto& errors = result.answer.validation.errors;
  found.errors.insert(found.errors.begin(), errors.begin(), errors.end());
  errors = {found.errors.data(), found.errors.size()};
}

std::string_view PrivilegedNamespaceOf(const Deployment& deployment,
                                       const engine::ManifestResult& result) {
  const engine::Answer& answer = result.answer;
  if (std::ranges::count(answer.rows, policy::Outcome::kFail, &policy::ResultRow::outcome) == 0)
    return {};
  const doc::Value namespace_object = NamespaceObjectOf(deployment, answer.object);
  if (validation::EnforcedLevel(namespace_object) != podsecurity::Level::kPrivileged) return {};
  return doc::FieldAt(namespace_object, {"metadata"}).StringAt("name");
}

void ExcusePrivileged(engine::ManifestResult& result, base::Arena& arena) {
  engine::Answer& answer = result.answer;
  base::ArenaVector<policy::ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena));
  for (policy::ResultRow& row : rows) {
    if (row.outcome == policy::Outcome::kFail) row.outcome = policy::Outcome::kWarn;
  }
  answer.rows = {rows.data(), rows.size()};
  answer.allowed = true;
}

}  // namespace portcullis::pipeline
