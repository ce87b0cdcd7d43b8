#include "project/gitops/releases.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "input/document_stream.h"
#include "json/json.h"
#include "project/gitops/kustomize_edits.h"
#include "project/gitops/overlay.h"
#include "project/neighbours.h"

namespace portcullis::project {
namespace {

using doc::Value;

bool IsTrue(const Value& value) { return value.is_bool() && value.as_bool(); }

bool IsOpenShiftTemplate(std::string_view api_version, std::string_view kind) {
  return kind == "Template" && api_version.starts_with("template.openshift.io/");
}

// Kinds that deploy other objects and are only counted.
bool IsUnsupportedRelease(std::string_view api_version, std::string_view kind) {
  return (kind == "ResourceSet" && api_version.starts_with("fluxcd.controlplane.io/")) ||
         (kind == "HelmRelease" && api_version.starts_with("helm.fluxcd.io/")) ||
         (kind == "HelmChart" && api_version.starts_with("helm.cattle.io/"));
}

class ReleasePlanner {
 public:
  ReleasePlanner(const input::Document& release, GitOpsIndex& index)
      : release_(release), spec_(FieldAt(release.root, {"spec"})), index_(index) {}

  ReleasePlan Plan() {
    if (IsOpenShiftTemplate(release_.api_version, release_.kind)) {
      Unchecked(
          "its objects are not processed; use: oc process --local -o yaml -f FILE | "
          "portcullis apply ... -r -");
    } else if (IsUnsupportedRelease(release_.api_version, release_.kind)) {
      Unchecked("this kind is not rendered");
    } else if (release_.kind == "HelmRelease") {
      AddHelmRelease();
    } else if (release_.kind == "Kustomization") {
      AddFluxKustomization();
    } else if (release_.kind == "FluxInstance") {
      AddFluxInstance();
    } else if (release_.kind == "ApplicationSet") {
      Unchecked("its generators are not evaluated");
    } else {
      for (const Value& source : ArgoSources(spec_)) AddArgoSource(source);
    }
    return std::move(plan_);
  }

 private:
  static constexpr const char* kRemoteChart = "its chart is not in this repository";

  bool Unchecked(std::string reason) {
    if (plan_.unchecked.empty()) plan_.unchecked = std::move(reason);
    return false;
  }

  void Unsupported(const Value& object, std::initializer_list<std::string_view> fields) {
    for (const std::string_view field : fields) {
      if (doc::Member(object, field) != nullptr)
        Unchecked("its field " + std::string(field) + " is not applied");
    }
  }

  bool RequireInputs(const std::string& directory) {
    if (directory.empty()) return Unchecked("its path is not in this repository");
    return index_.HasInputIn(directory) || Unchecked("its path is not among the inputs");
  }

  void AddFluxKustomization() {
    const std::string directory =
        index_.FluxDirectory(release_, FieldAt(spec_, {"sourceRef"}), spec_.StringAt("path", "."));
    if (!RequireInputs(directory)) return;
    if (MovesWholeRepository(spec_.StringAt("path"), spec_)) {
      Unchecked("it deploys a whole repository to one namespace");
      return;
    }
    plan_.paths.push_back(
        {directory, FluxEdits(spec_), {}, index_.neighbours().PartsOf(directory, spec_)});
    if (plan_.paths.back().edits.find("${") != std::string::npos &&
        doc::Member(spec_, "postBuild") == nullptr)
      Unchecked("it patches its manifests with a variable that has no value");
  }

  void AddFluxInstance() {
    if (doc::Member(spec_, "sync") == nullptr) return;
    const std::string directory = SyncDirectory(release_, index_);
    if (RequireInputs(directory))
      plan_.paths.push_back({directory, {}, {}, index_.neighbours().PartsOf(directory, {})});
  }

  void AddArgoPath(const Value& source, const std::string& directory) {
    const std::string ns(FieldAt(spec_, {"destination"}).StringAt("namespace"));
    const Value options = FieldAt(source, {"kustomize"});
    const std::set<std::string> parts = index_.neighbours().PartsOf(directory, options);
    base::Arena arena;
    if (const Value kustomization = ReadKustomizationIn(directory, arena).value_or(Value::Null());
        kustomization.is_map()) {
      std::string unsupported;
      const bool needs_namespace =
          kustomization.StringAt("namespace").empty() && std::ranges::any_of(parts, LacksNamespace);
      plan_.paths.push_back(
          {directory, ArgoEdits(options, unsupported), needs_namespace ? ns : "", parts});
      if (!unsupported.empty()) Unchecked("its field kustomize." + unsupported + " is not applied");
      return;
    }
    Unsupported(source, {"kustomize"});
    const bool recurses = IsTrue(FieldAt(source, {"directory", "recurse"}));
    for (const std::string& file : parts) {
      if (!recurses && file.rfind('/') != directory.size()) continue;
      if (file.ends_with(".jsonnet")) Unchecked("its Jsonnet files are not evaluated");
      if (input::HasManifestExtension(file))
        plan_.paths.push_back({file, {}, LacksNamespace(file) ? ns : "", {file}});
    }
  }

  // `path` is relative to the root of the repository.
  bool AddValuesFile(std::string_view url, const std::filesystem::path& path, bool optional,
                     HelmOptions& options) {
    const std::string directory = index_.LocalDirectory(release_, url, path.parent_path().string());
    const std::string file = directory + "/" + path.filename().string();
    std::error_code error;
    if (directory.empty() || !std::filesystem::is_regular_file(file, error)) {
      return optional || Unchecked("its values file " + path.string() + " was not found");
    }
    options.values_files.push_back(file);
    return true;
  }

  bool AddValuesFrom(const Value& reference, HelmOptions& options) {
    const std::string kind(reference.StringAt("kind", "ConfigMap"));
    const std::string name(reference.StringAt("name"));
    const GitOpsIndex::Object* source = index_.Find(kind, name, release_);
    const std::string key(reference.StringAt("valuesKey", "values.yaml"));
    const auto value = source == nullptr ? std::nullopt : DataOf(source->document.root)[key];
    if (!value) {
      Unchecked("its values in " + kind + " " + name +
                " are missing, ambiguous, patched or encrypted");
      return source == nullptr && IsTrue(FieldAt(reference, {"optional"}));
    }
    if (const std::string target(reference.StringAt("targetPath")); !target.empty()) {
      options.flags.push_back("--set=" + target + "=" + *value);
    } else {
      options.values.push_back(*value);
    }
    return true;
  }

  void AddHelmRelease() {
    const Value chart = FieldAt(spec_, {"chart", "spec"});
    const Value source = FieldAt(chart, {"sourceRef"});
    const std::string directory =
        source.StringAt("kind") == "GitRepository"
            ? index_.FluxDirectory(release_, source, chart.StringAt("chart"))
            : "";
    if (!IsChart(directory)) {
      Unchecked(kRemoteChart);
      return;
    }
    HelmOptions options;
    const std::string target(spec_.StringAt("targetNamespace"));
    options.ns = target.empty() ? std::string(release_.namespace_name()) : target;
    const std::string name = (target.empty() ? "" : target + "-") + std::string(release_.name());
    options.release = spec_.StringAt("releaseName", name);
    for (const Value& file : doc::Items(chart, "valuesFiles")) {
      if (file.is_string() &&
          !AddValuesFile({}, file.as_string(), IsTrue(FieldAt(chart, {"ignoreMissingValuesFiles"})),
                         options))
        return;
    }
    for (const Value& reference : doc::Items(spec_, "valuesFrom")) {
      if (!AddValuesFrom(reference, options)) return;
    }
    if (const Value* values = doc::Member(spec_, "values"))
      options.values.push_back(json::ToString(*values));
    plan_.charts.push_back({directory, std::move(options), PostRendererEdits(spec_)});
  }

  bool AddArgoValuesFile(const Value& source, std::string_view file, HelmOptions& options) {
    const bool optional = IsTrue(FieldAt(source, {"helm", "ignoreMissingValueFiles"}));
    for (const Value& other : doc::Items(spec_, "sources")) {
      const std::string prefix = "$" + std::string(other.StringAt("ref")) + "/";
      if (file.starts_with(prefix))
        return AddValuesFile(other.StringAt("repoURL"), file.substr(prefix.size()), optional,
                             options);
    }
    return AddValuesFile({}, std::filesystem::path(source.StringAt("path")) / file, optional,
                         options);
  }

  void AddArgoSource(const Value& source) {
    const std::string_view path = source.StringAt("path");
    if (!source.StringAt("chart").empty()) {
      Unchecked(kRemoteChart);
      return;
    }
    if (path.empty() && !source.StringAt("ref").empty()) return;  // it only provides values files
    const std::string directory = index_.LocalDirectory(release_, source.StringAt("repoURL"), path);
    Unsupported(source, {"plugin"});
    if (!directory.empty() && HasArgoOverrides(directory, release_.name()))
      Unchecked("its overrides in .argocd-source files are not applied");
    if (!IsChart(directory)) {
      if (RequireInputs(directory)) AddArgoPath(source, directory);
      return;
    }
    const Value helm = FieldAt(source, {"helm"});
    Unsupported(helm, {"fileParameters"});
    HelmOptions options;
    options.release = helm.StringAt("releaseName", release_.name());
    options.ns = FieldAt(spec_, {"destination"}).StringAt("namespace");
    for (const Value& file : doc::Items(helm, "valueFiles")) {
      if (file.is_string() && !AddArgoValuesFile(source, file.as_string(), options)) return;
    }
    const Value* object = doc::Member(helm, "valuesObject");
    options.values.push_back(object != nullptr ? json::ToString(*object)
                                               : std::string(helm.StringAt("values")));
    for (const Value& parameter : doc::Items(helm, "parameters")) {
      std::string flag = IsTrue(FieldAt(parameter, {"forceString"})) ? "--set-string=" : "--set=";
      flag.append(parameter.StringAt("name")).append("=");
      const std::string_view value = parameter.StringAt("value");
      for (const char c : value) {
        if (c == ',' && !value.starts_with('{') && !flag.ends_with('\\')) flag += '\\';
        flag += c;
      }
      options.flags.push_back(std::move(flag));
    }
    plan_.charts.push_back({directory, std::move(options)});
  }

  const input::Document& release_;
  Value spec_;
  GitOpsIndex& index_;
  ReleasePlan plan_;
};

}  // namespace

bool IsRelease(std::string_view api_version, std::string_view kind) {
  if (IsUnsupportedRelease(api_version, kind) || IsOpenShiftTemplate(api_version, kind))
    return true;
  if (kind == "FluxInstance") return api_version.starts_with("fluxcd.controlplane.io/");
  if (kind == "HelmRelease") return api_version.starts_with("helm.toolkit.fluxcd.io/");
  if (kind == "Kustomization") return api_version.starts_with("kustomize.toolkit.fluxcd.io/");
  return (kind == "Application" || kind == "ApplicationSet") &&
         api_version.starts_with("argoproj.io/");
}

ReleasePlan PlanRelease(const input::Document& release, GitOpsIndex& index) {
  return ReleasePlanner(release, index).Plan();
}

std::string SyncDirectory(const input::Document& instance, GitOpsIndex& index) {
  const doc::Value sync = FieldAt(instance.root, {"spec", "sync"});
  if (sync.StringAt("kind") == "GitRepository")
    return index.LocalDirectory(instance, sync.StringAt("url"), sync.StringAt("path"));
  return index.FluxDirectory(instance, sync, sync.StringAt("path"));
}

bool IsChart(const std::string& directory) {
  std::error_code error;
  return !directory.empty() && std::filesystem::exists(directory + "/Chart.yaml", error);
}

bool LacksNamespace(const std::string& path) {
  if (!input::HasManifestExtension(path)) return false;
  constexpr std::string_view kMarker = "?";
  input::DocumentStream stream({{.path = path, .release_namespace = kMarker}});
  for (input::Document document; stream.Next(&document);) {
    if (document.namespace_name() == kMarker && document.role != input::DocumentRole::kToolConfig)
      return true;
  }
  return false;
}

bool MovesWholeRepository(std::string_view path, const doc::Value& spec) {
  return path.find_first_not_of("./") == std::string_view::npos &&
         !spec.StringAt("targetNamespace").empty();
}

bool HasArgoOverrides(const std::string& directory, std::string_view application) {
  const std::string stem = directory + "/.argocd-source";
  std::error_code error;
  return std::filesystem::exists(stem + ".yaml", error) ||
         std::filesystem::exists(stem + "-" + std::string(application) + ".yaml", error);
}

}  // namespace portcullis::project
