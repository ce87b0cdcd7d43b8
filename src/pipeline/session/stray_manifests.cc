#include "pipeline/session/stray_manifests.h"

#include <algorithm>
#include <vector>

#include "base/join.h"
#include "pipeline/cluster/workloads.h"
#include "project/files/search.h"
#include "project/system/paths.h"

namespace portcullis::pipeline {
namespace {

constexpr const char* kRepeatResourceFlag =
    "-r takes one value: pass the parent directory, or repeat -r for each path";

// The contents of one path argument of the command line.
struct ArgumentContents {
  bool has_policy = false;
  std::vector<const input::Document*> manifests;  // without the parameters of policies
};

ArgumentContents ContentsOfArgument(const std::string& argument, Inputs& inputs) {
  project::InputPaths paths;
  paths.Add({&argument, 1});
  const world::PolicyReads& reads = inputs.builder().reads();
  ArgumentContents out;
  for (const auto& [document, given] : inputs.policy_documents()) {
    if (!paths.Contains(project::SourcePath(document.input))) continue;
    if (input::IsPolicyRole(document.role)) {
      out.has_policy = true;
    } else if (document.role != input::DocumentRole::kToolConfig &&
               !(reads.IsParam(document.api_version, document.kind) &&
                 reads.IsParamName(document.name()))) {
      out.manifests.push_back(&document);
    }
  }
  return out;
}

}  // namespace

void ReportStrayManifests(std::span<const std::string> after_resources, Inputs& inputs,
                          DiagnosticSink& sink) {
  std::vector<std::string> unchecked;  // arguments and files
  // In `-r apps policies data`, the directory `data` comes after the policies, so it may hold
  // objects for lookups.
  bool follows_policies = false;
  for (const std::string& argument : after_resources) {
    const ArgumentContents contents = ContentsOfArgument(argument, inputs);
    follows_policies = follows_policies || contents.has_policy;
    if (contents.has_policy || contents.manifests.empty()) continue;
    const auto is_stray_workload = [&](const input::Document* manifest) {
      return (manifest->kind == "Pod" || IsWorkload(manifest->root)) &&
             (!follows_policies || inputs.builder().IsUnused(*manifest));
    };
    if (project::IsDirectory(argument) &&
        std::ranges::any_of(contents.manifests, is_stray_workload)) {
      base::Error error(base::ErrorCode::kInvalid,
                        argument +
                            " has workloads and no policy, but was given as a directory of "
                            "policies, so it was not checked");
      error.hint = kRepeatResourceFlag;
      sink.Error(error);
    } else {
      unchecked.push_back(argument);
    }
  }
  if (sink.errors() != 0) return;
  project::InputPaths named;
  named.Add(unchecked);
  for (const auto& [document, given] : inputs.policy_documents()) {
    if (given != world::Given::kPolicyFolder || document.role != input::DocumentRole::kResource ||
        !inputs.builder().IsUnused(document) || inputs.IsTestData(document) ||
        named.Contains(project::SourcePath(document.input)))
      continue;
    if (sink.shows_errors_only() && (unchecked.empty() || unchecked.back() != document.input))
      unchecked.emplace_back(document.input);
  }
  if (unchecked.empty()) return;
  base::Error warning(base::ErrorCode::kUnsupported,
                      "the manifests in " + base::JoinSome(unchecked, 3) +
                          " were given as policies, so they were not checked");
  warning.hint = kRepeatResourceFlag;
  sink.Announce(warning);
}

}  // namespace portcullis::pipeline
