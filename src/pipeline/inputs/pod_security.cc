#include "pipeline/inputs/pod_security.h"

#include "doc/accessors.h"
#include "pipeline/inputs/diagnostics.h"
#include "schema/version_table.h"

namespace portcullis::pipeline {
namespace {

// `latest` is the version of the target.
int LatestStandards() {
  const int target = schema::TargetKubernetes();
  return target == schema::kNewestKubernetes ? podsecurity::kLatest : target;
}

}  // namespace

base::Result<podsecurity::PolicyQuestion> ParsePodSecurity(std::string_view word) {
  const std::size_t colon = word.find(':');
  const std::optional<podsecurity::Level> level = podsecurity::ParseLevel(word.substr(0, colon));
  if (!level || *level == podsecurity::Level::kPrivileged) {
    return base::Error(base::ErrorCode::kInvalid, "the level must be baseline or restricted");
  }
  std::string version(colon == std::string_view::npos ? "latest" : word.substr(colon + 1));
  if (version.starts_with("1.")) version.insert(0, "v");
  const std::optional<int> number = podsecurity::ParseVersion(version);
  if (!number || version.empty()) {
    return base::Error(base::ErrorCode::kInvalid,
                       "the version must be a Kubernetes version such as v1.30");
  }
  return podsecurity::PolicyQuestion{
      .level = *level, .version = *number == podsecurity::kLatest ? LatestStandards() : *number};
}

std::optional<podsecurity::PolicyQuestion> PodSecurityOf(const Options& options) {
  if (options.pss.empty()) {
    if (!options.evaluation.assumes_pss || !options.policies.empty() || options.resources.empty())
      return std::nullopt;
    return podsecurity::PolicyQuestion{.version = LatestStandards()};
  }
  // The word was checked when it was read.
  const auto question = ParsePodSecurity(options.pss);
  return question.ok() ? std::optional(*question) : std::nullopt;
}

void NoteNewerStandards(const input::Document& document, DiagnosticSink& sink) {
  const auto check = [&](const doc::Path& path) {
    const doc::Value version = doc::ValueAt(document.root, path);
    if (!version.is_string()) return;
    const int minor = schema::ParseKubernetesVersion(version.as_string()).value_or(0);
    if (minor <= schema::kNewestKubernetes) return;
    base::Error note(base::ErrorCode::kUnsupported, schema::UnknownVersionWarning(minor));
    note.span = document.Locate(path);
    sink.Notice(note);
  };
  if (document.role == input::DocumentRole::kNamespace)
    check({"metadata", "labels", "pod-security.kubernetes.io/enforce-version"});
  const std::int64_t rules = std::ssize(doc::Items(doc::MapAt(document.root, "spec"), "rules"));
  for (std::int64_t i = 0; i < rules; ++i)
    check({"spec", "rules", i, "validate", "podSecurity", "version"});
}

}  // namespace portcullis::pipeline
