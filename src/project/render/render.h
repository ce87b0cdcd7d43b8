#ifndef PORTCULLIS_PROJECT_RENDER_RENDER_H_
#define PORTCULLIS_PROJECT_RENDER_RENDER_H_

// Manifests that come into being when a tool renders them: charts by `helm template`,
// kustomizations by `kubectl kustomize`. The tools are those of the machine. Thread-safe.

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "project/files/input_record.h"

namespace portcullis::project {

// One text of a rendered folder.
struct RenderedText {
  // The template behind it, or the folder, with a word that its lines are not those of a file:
  // `charts/web/templates/pod.yaml (rendered)`.
  std::string name;
  std::string text;
};

// What a chart or a path deploys.
struct Rendering {
  std::vector<RenderedText> texts;
  std::vector<RenderedText> upgraded = {};      // the objects that an upgrade adds or changes
  std::vector<UncheckedReason> unchecked = {};  // why it may deploy more
  bool lacks_dependency = false;
  // For a chart among the policies: the templates that left out a policy, binding or exception.
  std::set<std::string> unrendered_policies = {};
};

// Later values override earlier ones, in the order of these fields.
struct HelmOptions {
  std::string release;  // empty: the name of the chart's directory
  std::string ns;
  std::vector<std::string> values_files;
  std::vector<std::string> values;  // YAML texts
  std::vector<std::string> flags;   // --set=KEY=VALUE
  // What `.Capabilities` holds. Empty: Helm's defaults.
  std::string kube_version = {};
  std::vector<std::string> api_versions = {};
};

// Returns true if Helm may lose the last line of these values unless a newline is added. Helm 4.0
// to 4.2 drop a last line without a newline if its length is a multiple of 4,096 bytes.
bool NeedsFinalNewline(std::string_view values);

// Returns the release's name, followed by the flags that `options` gives Helm besides its values.
std::vector<std::string> HelmArguments(const std::string& folder, const HelmOptions& options);
// Returns the output of `helm template` as one text.
base::Result<std::string> RunHelmTemplate(const std::string& folder, const HelmOptions& options);
base::Result<std::vector<RenderedText>> RenderChart(const std::string& folder,
                                                    const HelmOptions& options = {});
base::Result<std::string> RenderKustomization(const std::string& folder,
                                              std::span<const std::string> flags = {});

// Adds a kind to a list for HelmOptions::api_versions: `apps/v1` and `apps/v1/Deployment`.
void AddApiVersion(std::string_view group, std::string_view version, std::string_view kind,
                   std::set<std::string>& api_versions);

// Returns true if the next run would fail in the same way, unlike after an outage, on a full disk
// or with a missing tool.
bool IsLastingFailure(base::ErrorCode code);

// Whether a text of this name was rendered.
bool IsRendered(std::string_view name);

// Parts the output of `helm template` by its `# Source: web/templates/pod.yaml` lines.
std::vector<RenderedText> SplitBySource(std::string_view text, const std::string& folder);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_RENDER_H_
