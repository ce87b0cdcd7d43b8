#ifndef PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_
#define PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_

// Computes the Identity, or lookup key, under which a baseline (the committed file of accepted
// problems) lists a warning, an invalid input, or an input that could not be checked.
//
// The identity includes a digest of the content that nothing has checked, such as the values of a
// chart that was not rendered. The entry therefore stops matching when that content changes
// (docs/reference/baseline-entries.md). The caller must still make Identity::source relative to the
// baseline file. Not thread-safe.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "baseline/digests.h"
#include "baseline/entry.h"
#include "baseline/secret_patches.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"
#include "project/graph/built_policies.h"
#include "project/graph/graph.h"

namespace portcullis::baseline {

// The value of Identity::check for an input that fails before any policy sees it, such as a chart
// that does not render.
inline constexpr std::string_view kInvalidClass = "invalid";

// Returns the name that a baseline stores for an error code, such as "unknown-field".
std::string CodeName(base::ErrorCode code);

// Finds the files that an input is built from.
struct InputFiles {
  // Returns the files of the chart or kustomization at `path`. If `path` is a file, returns only
  // that file.
  std::set<std::string> All(const std::string& path) const;
  // Returns All(path) without the files from which Kustomize generates Secrets.
  std::set<std::string> WithoutSecrets(const std::string& path) const;

  project::Graph& graph;
  // The path of the baseline file. It is never returned, even if it lies inside a chart.
  const std::string& baseline;
  // Masks the values that patches write into Secrets. If it is null, the digests are those of
  // Portcullis 0.5, which may depend on such a value.
  SecretPatches* patches = nullptr;
  // Finds the directories that Flux and Argo CD objects patch. If it is null, the digests are those
  // of commit 8414e4e7. They mask a ConfigMap's data if the patch's target has no kind, and they
  // mask no patch in a template.
  project::GitOpsIndex* index = nullptr;
};

// Returns the contents of the files, sorted by content so that their paths do not matter.
std::vector<std::string> TextsOf(const std::set<std::string>& files);
// Returns a digest of the values, patches or templates that nothing has checked, or an empty string
// if `texts` is empty. `gap` says why they were not checked: templates are hashed as written, and
// all other texts as parsed YAML.
std::string DigestOfUnread(project::Gap gap, const std::vector<std::string>& texts,
                           const DigestRules& rules);
// Combines the concatenated digests of an input's parts into the one that its entry stores.
std::string StoredDigest(const std::string& parts);

// Returns the identity of a file, chart or object that the run could not check.
Identity IdentityOfUnchecked(const project::UncheckedInput& unchecked, const InputFiles& files,
                             const DigestRules& rules = kDigestRules);

// Returns the identity of an invalid input. No policy has checked the input, so the digest covers
// all its content except secrets. `object` is null if the error is about a whole file or directory.
Identity IdentityOfError(const base::Error& error, const input::Document* object,
                         const InputFiles& files);

// The identities of a warning about a policy that Helm or Kustomize has built.
struct BuiltWarning {
  // It names the policy, its source and the field's value, as for a policy in a file.
  Identity id;
  // Baselines that were written up to release 0.10 have one of these. For a built policy they
  // name only the build and the field.
  std::vector<Identity> former = {};
};
// Returns nullopt if the warning is about anything else.
std::optional<BuiltWarning> IdentifyBuiltWarning(const base::Error& warning,
                                                 project::BuiltPolicies& policies);

// Finds the object and field at a warning's line. An entry stores those instead of the line number,
// which unrelated edits would change.
class WarningObserver {
 public:
  // Returns the warning's identity. `object` is the object that is being checked. If it is null or
  // comes from another file, the warning's file is parsed to find the object.
  Identity IdentityOf(const base::Error& warning, const input::Document* object);

 private:
  const input::Document* ObjectAt(const base::SourceSpan& place);

  std::string parsed_;  // the last file that ObjectAt has read
  base::Arena arena_;
  std::vector<input::Document> objects_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_INPUT_IDENTITIES_H_
