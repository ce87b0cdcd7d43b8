#include "cli/commands/static_manifests.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>
#include <vector>

#include "go/text.h"
#include "schema/version_table.h"

namespace portcullis::cli {
namespace {

constexpr std::string_view kStaticSuffix = ".static.k8s.io";
constexpr std::string_view kStaticVersion = "admissionregistration.k8s.io/v1";

// Reports an error at the field `path` of a static manifest.
void RefuseStatic(const input::Document& document, const std::string& path, std::string text,
                  DiagnosticSink& sink) {
  base::Error error(base::ErrorCode::kInvalid, std::move(text), path);
  error.span = document.LocateField(path);
  error.hint = "an API server with this static manifest does not start";
  sink.Error(error);
}

// Returns the kind that identifies the document's admission plugin. For a binding, that is the kind
// of its policy. Returns "" if the kind cannot be a static manifest.
std::string_view PluginKindOf(const input::Document& document) {
  if (!document.api_version.starts_with("admissionregistration.k8s.io/")) return {};
  for (const std::string_view kind :
       {"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy", "ValidatingWebhookConfiguration",
        "MutatingWebhookConfiguration"}) {
    if (document.kind.starts_with(kind)) return kind;
  }
  return {};
}

std::string_view BoundPolicyName(const input::Document& document) {
  const doc::Value* spec = doc::Member(document.root, "spec");
  return spec == nullptr ? "" : spec->StringAt("policyName");
}

// Returns the files that the API server would read from `directory`. It reads YAML and JSON files,
// including hidden ones, and ignores subdirectories.
std::vector<std::string> StaticFiles(const std::string& directory, DiagnosticSink& sink) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  std::error_code failure;
  for (fs::directory_iterator entry(directory, failure);
       !failure && entry != fs::directory_iterator(); entry.increment(failure)) {
    const std::string name = go::ToLower(entry->path().filename().string());
    std::error_code unknown;
    if ((name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json")) &&
        !entry->is_directory(unknown))
      files.push_back(entry->path().string());
  }
  if (failure) {
    sink.Error({base::ErrorCode::kIo, "--static-manifests: cannot read the directory " + directory +
                                          ": " + failure.message()});
  }
  std::ranges::sort(files);
  return files;
}

// Reports YAML documents that have only comments or a `---`. kubectl skips them, but the API server
// rejects them.
void CheckEmptyDocuments(const std::string& file, DiagnosticSink& sink) {
  const std::string text = pipeline::ReadText(file).value_or("") + "\n";
  base::Error error(base::ErrorCode::kRequired, "a static manifest may not have an empty document");
  error.hint =
      "the API server does not start: remove the extra `---`, or move the comment below it";
  bool is_open = false;  // true once the current document has a line
  bool has_content = false;
  const auto close = [&] {
    if (error.span.line != 0 && !has_content) sink.Error(error);
    error.span = {};
    is_open = has_content = false;
  };
  std::uint32_t number = 0;
  for (std::size_t at = 0; at + 1 < text.size(); at = text.find('\n', at) + 1) {
    const std::string_view line = std::string_view(text).substr(at, text.find('\n', at) - at);
    const std::string_view trimmed = go::TrimSpace(line);
    ++number;
    if (line.starts_with("---") && is_open) {
      close();
      continue;
    }
    is_open = true;
    if (!trimmed.empty() && error.span.line == 0) error.span = {file, number, 1};
    has_content =
        has_content || (!trimmed.empty() && !trimmed.starts_with('#') && !line.starts_with("---"));
  }
  close();
}

void AddStaticDirectory(const std::string& directory, Inputs& inputs, DiagnosticSink& sink) {
  const std::vector<std::string> files = StaticFiles(directory, sink);
  if (files.empty()) return;
  for (const std::string& file : files) CheckEmptyDocuments(file, sink);
  const std::vector<input::Document> documents = inputs.Read(files);
  std::string_view plugin;
  std::set<std::pair<std::string_view, std::string_view>> names;  // pairs of kind and name
  std::vector<const input::Document*> bindings;
  for (const input::Document& document : documents) {
    const std::string_view own = PluginKindOf(document);
    if (plugin.empty()) plugin = own;
    if (own.empty() || own != plugin) {
      const std::string expected =
          plugin.empty() ? "admission policies or webhook configurations" : std::string(plugin);
      RefuseStatic(document, "kind",
                   "unsupported resource type " + std::string(document.kind) +
                       " in a directory for " + expected,
                   sink);
      continue;
    }
    CheckStaticObject(document, sink);
    if (!names.emplace(document.kind, document.name()).second)
      RefuseStatic(document, "metadata.name", "duplicate name " + go::GoQuote(document.name()),
                   sink);
    if (document.kind.ends_with("Binding")) bindings.push_back(&document);
    inputs.builder().Add(document, world::Given::kPolicy);
  }
  for (const input::Document* binding : bindings) {
    if (names.contains({plugin, BoundPolicyName(*binding)})) continue;
    RefuseStatic(*binding, "spec.policyName",
                 "the policy " + go::GoQuote(BoundPolicyName(*binding)) +
                     " does not exist in the manifest directory",
                 sink);
  }
}

}  // namespace

bool HasStaticName(const input::Document& document) {
  return !PluginKindOf(document).empty() && document.name().ends_with(kStaticSuffix);
}

void CheckStaticObject(const input::Document& document, DiagnosticSink& sink) {
  const std::string must_end = "must end with " + go::GoQuote(kStaticSuffix);
  constexpr const char* kUnsupported = "not supported for static manifests";
  if (document.api_version != kStaticVersion)
    RefuseStatic(document, "apiVersion", "must be " + std::string(kStaticVersion), sink);
  if (!HasStaticName(document)) RefuseStatic(document, "metadata.name", must_end, sink);
  if (document.kind.ends_with("Binding") && !BoundPolicyName(document).ends_with(kStaticSuffix))
    RefuseStatic(document, "spec.policyName", must_end, sink);
  const doc::Value* spec = doc::Member(document.root, "spec");
  for (const std::string field : {"paramKind", "paramRef"}) {
    if (spec != nullptr && doc::Member(*spec, field) != nullptr)
      RefuseStatic(document, "spec." + field, kUnsupported, sink);
  }
  const auto hooks = doc::Items(document.root, "webhooks");
  for (std::size_t i = 0; i < hooks.size(); ++i) {
    const doc::Value* client = doc::Member(hooks[i], "clientConfig");
    if (client == nullptr || doc::Member(*client, "service") == nullptr) continue;
    RefuseStatic(document, "webhooks[" + std::to_string(i) + "].clientConfig.service",
                 std::string(kUnsupported) + "; use clientConfig.url instead", sink);
  }
}

void AddStaticManifests(std::span<const std::string> directories, Inputs& inputs,
                        DiagnosticSink& sink) {
  if (schema::TargetLacks("ManifestBasedAdmissionControlConfig")) {
    sink.Warning({base::ErrorCode::kUnsupported, "Kubernetes " + schema::KubernetesName() +
                                                     " does not read static manifests by default"});
  }
  for (const std::string& directory : directories) AddStaticDirectory(directory, inputs, sink);
}

}  // namespace portcullis::cli
