#include "project/gitops/releases.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <functional>
#include <iterator>
#include <utility>

#include "functions/crypto.h"
#include "input/document_stream.h"
#include "project/discovery/found_files.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/argo_source.h"
#include "project/gitops/flux_values.h"
#include "project/gitops/referenced_objects.h"
#include "project/gitops/release_fields.h"
#include "project/graph/build.h"
#include "project/graph/graph.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

bool IsTrue(const Value& value) { return value.is_bool() && value.as_bool(); }

// Returns the name of the Helm release that Flux creates. Flux shortens a name that is too long for
// Helm, and appends a part of its digest.
std::string FluxReleaseName(const input::Document& release) {
  constexpr std::size_t kLongest = 53;
  constexpr std::size_t kDigits = 12;
  const Value spec = FieldAt(release.root, {"spec"});
  std::string name(spec.StringAt("releaseName"));
  if (name.empty()) {
    const std::string target(spec.StringAt("targetNamespace"));
    name = (target.empty() ? "" : target + "-") + std::string(release.name());
  }
  if (name.size() <= kLongest) return name;
  return name.substr(0, kLongest - kDigits - 1) + "-" +
         std::string(functions::Sha256(name).view().substr(0, kDigits));
}

// Returns the `--set` flag for one Helm parameter. Like Argo CD, it escapes the commas in a value
// that is not a list.
std::string ArgoSetFlag(const Value& parameter) {
  std::string flag = IsTrue(FieldAt(parameter, {"forceString"})) ? "--set-string=" : "--set=";
  flag.append(parameter.StringAt("name")).append("=");
  const std::string_view value = parameter.StringAt("value");
  const bool is_list = value.starts_with('{') && value.ends_with('}');
  for (const char c : value) {
    if (c == ',' && !is_list && !flag.ends_with('\\')) flag += '\\';
    flag += c;
  }
  return flag;
}

// Returns the remote chart that an Argo CD source names. Argo CD treats a `repoURL` without a
// scheme as an OCI registry.
ChartReference ArgoChart(const Value& source) {
  ChartReference chart{std::string(source.StringAt("repoURL")),
                       std::string(source.StringAt("chart")),
                       std::string(source.StringAt("targetRevision"))};
  if (!chart.repository.contains("://")) {
    chart.repository.insert(0, "oci://");
  } else if (chart.repository.starts_with("oci://")) {
    chart.may_move = true;
    if (chart.repository.ends_with("/" + chart.name)) chart.name.clear();
  }
  return chart;
}

bool IsOpenShiftTemplate(std::string_view api_version, std::string_view kind) {
  return kind == "Template" && api_version.starts_with("template.openshift.io/");
}

// Returns true for the kinds that deploy other objects but that Portcullis cannot render. They are
// only reported as unchecked.
bool IsUnsupportedRelease(std::string_view api_version, std::string_view kind) {
  constexpr std::pair<std::string_view, std::string_view> kKinds[] = {
      {"ResourceSet", "fluxcd.controlplane.io/"},
      {"HelmRelease", "helm.fluxcd.io/"},
      {"HelmChart", "helm.cattle.io/"},
      {"HelmChartConfig", "helm.cattle.io/"},
      {"Chart", "helm.k0sproject.io/"},
      {"GitRepo", "fleet.cattle.io/"},
      {"HelmOp", "fleet.cattle.io/"},
      {"Bundle", "fleet.cattle.io/"},
      {"Release", "helm.crossplane.io/"},
      {"Release", "helm.m.crossplane.io/"},
      {"HelmChartProxy", "addons.cluster.x-k8s.io/"},
      {"App", "kappctrl.k14s.io/"},
      {"App", "application.giantswarm.io/"},
      {"ClusterProfile", "config.projectsveltos.io/"},
      {"Profile", "config.projectsveltos.io/"}};
  return std::ranges::any_of(kKinds, [&](const auto& one) {
    return kind == one.first && api_version.starts_with(one.second);
  });
}

// A placeholder for the abbreviated commit or digest that Flux puts into a chart's version. It has
// the same length.
constexpr std::string_view kSomeRevision = "0123456789ab";

class ReleasePlanner {
 public:
  ReleasePlanner(const input::Document& release, GitOpsIndex& index, ReferencedObjects& references)
      : release_(release),
        spec_(FieldAt(release.root, {"spec"})),
        index_(index),
        references_(references) {}

  ReleasePlan Plan() {
    if (!IsUnsupportedRelease(release_.api_version, release_.kind)) CheckFields(release_);
    if (IsOpenShiftTemplate(release_.api_version, release_.kind)) {
      Unchecked("kind",
                "its objects are not processed; use: oc process --local -o yaml -f FILE | " +
                    std::string(kPipeToApply));
    } else if (IsUnsupportedRelease(release_.api_version, release_.kind)) {
      Unchecked("kind", "this kind is not rendered");
    } else if (release_.kind == "HelmRelease") {
      AddHelmRelease();
    } else if (release_.kind == "Kustomization") {
      AddFluxKustomization();
    } else if (release_.kind == "FluxInstance") {
      AddFluxInstance();
    } else if (release_.kind == "ApplicationSet") {
      const auto applications = ApplicationsOf(release_, index_, arena_);
      Unchecked("kind", applications.ok() ? "it was not expanded" : applications.error().message);
    } else {
      for (const Value& source : ArgoSources(spec_)) AddArgoSource(source);
    }
    if (index_.options().render) DropDownloads();
    return std::move(plan_);
  }

 private:
  void DropDownloads() {
    const auto is_forbidden = [this](const std::string& directory, const std::string& edits) {
      std::string reason =
          KustomizeBuild(index_.graph(), directory, edits).ForbiddenDownload(index_.options());
      return !reason.empty() && !Unchecked("download", std::move(reason));
    };
    std::erase_if(plan_.paths, [&](const ReleasePlan::Path& path) {
      return is_forbidden(path.source, path.edits);
    });
    for (ReleasePlan::Chart& chart : plan_.charts) {
      std::erase_if(chart.post_renderers,
                    [&](const std::string& edits) { return is_forbidden({}, edits); });
    }
  }

  // Records why the release is not fully checked. Returns false, for callers to pass on.
  bool Unchecked(std::string code, std::string text) {
    plan_.unchecked.push_back({Gap::kRelease, std::move(code), std::move(text)});
    return false;
  }

  void CheckFields(const input::Document& object) {
    const std::string field = UnmodelledField(object.root);
    if (field.empty()) return;
    Unchecked("field:" + field, &object == &release_
                                    ? "its field " + field + " is not applied"
                                    : "the field " + field + " of its " + std::string(object.kind) +
                                          " is not applied");
  }

  // Returns the local directory for `path` in a Flux source, or an empty string if the source is
  // not this repository.
  std::string FluxDirectory(const input::Document& from, const Value& source,
                            std::string_view path) {
    std::string directory = index_.FluxDirectory(from, source, path);
    if (!directory.empty() && source.StringAt("kind") == "GitRepository") {
      if (const auto* git = index_.Find("GitRepository", source.StringAt("name"), from))
        CheckFields(git->document);
    }
    return directory;
  }

  // Returns true if the remote chart will be downloaded, and otherwise records it as unchecked.
  // `can_fetch` is true if the chart is in a chart repository or registry.
  bool Fetches(bool can_fetch) {
    if (can_fetch && index_.options().fetch_charts) return true;
    const std::string hint = can_fetch ? "; use --render --fetch-charts" : "";
    plan_.remote_charts.push_back(
        {Gap::kRemoteChart, "chart", "its chart is not in this repository" + hint});
    return false;
  }

  // Returns true if an input lies in the directory. Otherwise records the release as unchecked.
  bool RequireInputs(const std::string& directory) {
    if (directory.empty()) return Unchecked("foreign-path", "its path is not in this repository");
    if (index_.HasInputIn(directory)) return true;
    return Unchecked("unread-path",
                     index_.files().inputs().Contains(directory)
                         ? "no manifest was read from its path, which is empty, hidden or "
                           "excluded, or holds only patches"
                         : "its path is not among the inputs");
  }

  void AddFluxKustomization() {
    const std::string_view path = spec_.StringAt("path", ".");
    if (path.contains("${")) {
      Unchecked("path-variable",
                "its path has a variable without a value; pass --flux-var NAME=VALUE");
      return;
    }
    const std::string directory = FluxDirectory(release_, FieldAt(spec_, {"sourceRef"}), path);
    if (!RequireInputs(directory)) return;
    if (MovesWholeRepository(spec_.StringAt("path"), spec_)) {
      Unchecked("whole-repository", "it deploys a whole repository to one namespace");
      return;
    }
    plan_.paths.push_back(
        {directory, FluxEdits(spec_), {}, index_.graph().PartsOf(directory, spec_)});
    if (plan_.paths.back().edits.contains("${") && doc::Member(spec_, "postBuild") == nullptr)
      Unchecked("patch-variable", "it patches its manifests with a variable that has no value");
  }

  void AddFluxInstance() {
    if (doc::Member(spec_, "sync") == nullptr) return;
    const std::string directory = SyncDirectory(release_, index_);
    if (RequireInputs(directory))
      plan_.paths.push_back({directory, {}, {}, index_.graph().PartsOf(directory, {})});
  }

  // Adds a local values file to `files`. `path` is relative to the root of the repository at `url`.
  bool AddValuesFile(std::string_view url, const std::filesystem::path& path, bool optional,
                     std::vector<std::string>& files) {
    if (index_.LocalDirectory(release_, url, ".").empty() && !url.empty())
      return Unchecked("values-file:" + path.string(),
                       "its values file " + path.string() + " is in another repository");
    const std::string directory = index_.LocalDirectory(release_, url, path.parent_path().string());
    const std::string file = directory + "/" + path.filename().string();
    if (directory.empty() || !IsFile(file)) {
      return optional || Unchecked("values-file:" + path.string(),
                                   "its values file " + path.string() + " was not found");
    }
    files.push_back(file);
    return true;
  }

  // Adds a values file inside a remote chart to `files`. `path` stays relative, because the chart
  // has not been downloaded yet.
  bool AddPackagedFile(const std::filesystem::path& path, std::vector<std::string>& files) {
    files.push_back(path.relative_path().lexically_normal().string());
    return !files.back().starts_with("..") ||
           Unchecked("values-file:" + path.string(),
                     "its values file " + path.string() + " is outside the chart");
  }

  // Records the unresolved Flux variables in one `valuesFrom` entry. The chart is still rendered,
  // and only results that depend on such a variable are skipped.
  void NoteUnresolved(const Substituted& source, const std::string& name, const std::string& key,
                      ReleasePlan::Chart& chart) {
    const auto is_in_key = [&key](const auto& one) {
      return one.path.empty() || one.path.back().key == key;
    };
    std::ranges::copy_if(source.unknown, std::back_inserter(chart.unknown), is_in_key);
    const auto variable = std::ranges::find_if(source.unresolved, is_in_key);
    if (variable == source.unresolved.end()) return;
    plan_.unchecked.push_back({Gap::kVariable, "values-from:" + name,
                               "in its values from " + name + ", " + variable->reason});
  }

  bool AddValuesFrom(const Value& reference, FluxValues& values, ReleasePlan::Chart& chart) {
    const std::string kind(reference.StringAt("kind", "ConfigMap"));
    const std::string name(reference.StringAt("name"));
    const bool optional = IsTrue(FieldAt(reference, {"optional"}));
    const std::string subject = "its values in " + kind + " " + name;
    const GitOpsIndex::Object* source = index_.Find(kind, name, release_);
    const Substituted deployed =
        source == nullptr ? Substituted() : references_.AsDeployed(source->document);
    auto data = DataOf(deployed.object);
    const std::string key(reference.StringAt("valuesKey", "values.yaml"));
    NoteUnresolved(deployed, name, key, chart);
    if (source != nullptr && optional && !data.contains(key)) return true;
    if (!data[key]) {
      Unchecked("values-from:" + name, subject + " are missing, ambiguous, patched or encrypted");
      return source == nullptr && optional;
    }
    return values.Add(reference, *data[key]) ||
           Unchecked("values-from:" + name, subject + " cannot be parsed");
  }

  const input::Document* FindSource(const Value& reference, const input::Document& from) {
    const std::string kind(reference.StringAt("kind"));
    const std::string name(reference.StringAt("name"));
    const auto* source = index_.Find(kind, name, from, reference.StringAt("namespace"));
    if (source == nullptr) {
      Unchecked("source:" + name, "its " + kind + " " + name + " is missing, ambiguous or patched");
      return nullptr;
    }
    CheckFields(source->document);
    input::Document& deployed = sources_.emplace_back(source->document);
    deployed.root = references_.AsDeployed(source->document).object;
    return &deployed;
  }

  // Records the release as unchecked if Flux may refuse the artifact that `helm pull` gets, or
  // choose another. The pulled chart is still rendered. `spec` belongs to a HelmChart or an
  // OCIRepository.
  void CheckDownload(const Value& spec) {
    constexpr std::string_view kChartLayer = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
    if (doc::Member(spec, "verify") != nullptr)
      Unchecked(
          "field:verify",
          "the field verify of its source is not applied: the chart's signature is not checked");
    if (FieldAt(spec, {"layerSelector"}).StringAt("mediaType", kChartLayer) != kChartLayer)
      Unchecked("field:layerSelector", "the field layerSelector of its source is not applied");
  }

  bool SetRemote(ChartReference remote, ReleasePlan::Chart& chart) {
    chart.remote = std::move(remote);
    return chart.remote.IsValid() || Unchecked("chart-url", "its chart " + chart.remote.ToString() +
                                                                " has a variable or no usable URL");
  }

  // `spec` belongs to an OCIRepository, or to a HelmRelease's template for one.
  bool LocateOciChart(const Value& spec, ReleasePlan::Chart& chart) {
    CheckDownload(spec);
    chart.build_metadata = kSomeRevision;
    const Value ref = FieldAt(spec, {"ref"});
    const std::string_view version =
        ref.StringAt("digest", ref.StringAt("semver", ref.StringAt("tag", "latest")));
    return SetRemote({std::string(spec.StringAt("url")),
                      {},
                      std::string(version),
                      /*may_move=*/true,
                      IsTrue(FieldAt(spec, {"insecure"}))},
                     chart);
  }

  // Finds the chart that `spec` names. `spec` belongs to `from`, which is a HelmChart or a
  // HelmRelease with a chart template.
  bool LocateFluxChart(const Value& spec, const input::Document& from, ReleasePlan::Chart& chart) {
    const Value reference = FieldAt(spec, {"sourceRef"});
    if (reference.StringAt("kind") == "GitRepository")
      chart.directory = FluxDirectory(from, reference, spec.StringAt("chart"));
    if (!IsChart(chart.directory)) {
      const input::Document* source = Fetches(reference.StringAt("kind") == "HelmRepository")
                                          ? FindSource(reference, from)
                                          : nullptr;
      if (source == nullptr) return false;
      CheckDownload(spec);
      const Value repository = FieldAt(source->root, {"spec"});
      if (!SetRemote({std::string(repository.StringAt("url")), std::string(spec.StringAt("chart")),
                      std::string(spec.StringAt("version")), /*may_move=*/false,
                      IsTrue(FieldAt(repository, {"insecure"}))},
                     chart))
        return false;
    }
    if (!chart.directory.empty() && spec.StringAt("reconcileStrategy") == "Revision")
      chart.build_metadata = kSomeRevision;
    if (!doc::Items(spec, "valuesFiles").empty())  // Flux then appends the HelmChart's generation.
      chart.build_metadata += chart.build_metadata.empty() ? "1" : ".1";
    chart.may_lack_files = IsTrue(FieldAt(spec, {"ignoreMissingValuesFiles"}));
    return std::ranges::all_of(doc::Items(spec, "valuesFiles"), [&](const Value& file) {
      if (!file.is_string())
        return Unchecked("field:valuesFiles", "its valuesFiles are not all names");
      if (!chart.default_values) chart.default_values.emplace();
      return chart.directory.empty()
                 ? AddPackagedFile(file.as_string(), *chart.default_values)
                 : AddValuesFile({}, file.as_string(), chart.may_lack_files, *chart.default_values);
    });
  }

  bool LocateReleaseChart(ReleasePlan::Chart& chart) {
    const Value reference = FieldAt(spec_, {"chartRef"});
    const bool is_own = !reference.is_map();
    const Value source = is_own ? FieldAt(spec_, {"chart"}) : reference;
    const std::string_view kind = source.StringAt("kind", is_own ? "HelmChart" : "");
    if (kind != "HelmChart" && !Fetches(kind == "OCIRepository")) return false;
    const input::Document* from = is_own ? &release_ : FindSource(reference, release_);
    if (from == nullptr) return false;
    const Value spec = FieldAt(is_own ? source : from->root, {"spec"});
    return kind == "HelmChart" ? LocateFluxChart(spec, *from, chart) : LocateOciChart(spec, chart);
  }

  void AddHelmRelease() {
    ReleasePlan::Chart chart;
    if (!LocateReleaseChart(chart)) return;
    HelmOptions& options = chart.options;
    const std::string target(spec_.StringAt("targetNamespace"));
    chart.ns = options.ns = target.empty() ? std::string(release_.namespace_name()) : target;
    options.release = FluxReleaseName(release_);
    FluxValues values(FieldAt(spec_, {"values"}));
    for (const Value& reference : doc::Items(spec_, "valuesFrom")) {
      if (!AddValuesFrom(reference, values, chart)) return;
    }
    values.AddTo(options);
    const auto is_on = [this](const char* action, const char* field) {
      return IsTrue(FieldAt(spec_, {action, field}));
    };
    if (!is_on("test", "enable")) {
      chart.runs_tests = false;
      if (is_on("install", "disableHooks") && is_on("upgrade", "disableHooks"))
        options.flags.emplace_back("--no-hooks");
    }
    if (is_on("install", "disableSchemaValidation"))
      options.flags.emplace_back("--skip-schema-validation");
    chart.post_renderers = PostRendererEdits(spec_);
    chart.post_renders_hooks = spec_.StringAt("postRenderStrategy") != "nohooks";
    plan_.charts.push_back(std::move(chart));
  }

  bool AddArgoValuesFile(const Value& source, const std::string& file, ReleasePlan::Chart& chart) {
    std::vector<std::string>& files = chart.options.values_files;
    if (file.contains("://") || file.find_first_of("*?[{") != std::string::npos)
      return Unchecked("values-file:" + file, "its values file " + file + " is a URL or a pattern");
    for (const Value& other : doc::Items(spec_, "sources")) {
      const std::string prefix = "$" + std::string(other.StringAt("ref")) + "/";
      if (file.starts_with(prefix))
        return AddValuesFile(other.StringAt("repoURL"), file.substr(prefix.size()),
                             chart.may_lack_files, files);
    }
    if (chart.directory.empty()) return AddPackagedFile(file, files);
    return AddValuesFile({}, std::filesystem::path(source.StringAt("path")) / file,
                         chart.may_lack_files, files);
  }

  void AddArgoChart(const Value& source, ReleasePlan::Chart chart) {
    const Value helm = FieldAt(source, {"helm"});
    HelmOptions& options = chart.options;
    const auto text_or = [&helm](const char* field, std::string_view otherwise) {
      return helm.StringAt(field).empty() ? otherwise : helm.StringAt(field);
    };
    chart.ns = FieldAt(spec_, {"destination"}).StringAt("namespace");
    chart.may_lack_files = IsTrue(FieldAt(helm, {"ignoreMissingValueFiles"}));
    chart.is_upgraded = false;
    chart.has_other_values = !plan_.unchecked.empty();
    options.release = text_or("releaseName", release_.name());
    options.ns = text_or("namespace", chart.ns);
    options.kube_version = helm.StringAt("kubeVersion");
    for (const Value& version : doc::Items(helm, "apiVersions")) {
      if (version.is_string()) options.api_versions.emplace_back(version.as_string());
    }
    std::set<std::string> listed;  // A file that is listed twice counts only at its first position.
    for (const Value& file : doc::Items(helm, "valueFiles")) {
      if (file.is_string() && listed.emplace(file.as_string()).second &&
          !AddArgoValuesFile(source, std::string(file.as_string()), chart))
        return;
    }
    const Value* object = doc::Member(helm, "valuesObject");
    options.values.push_back(object != nullptr ? yaml::ToString(*object)
                                               : std::string(helm.StringAt("values")));
    for (const Value& parameter : doc::Items(helm, "parameters"))
      options.flags.push_back(ArgoSetFlag(parameter));
    chart.runs_tests = false;
    if (IsTrue(FieldAt(helm, {"skipTests"}))) options.flags.emplace_back("--skip-tests");
    if (IsTrue(FieldAt(helm, {"skipSchemaValidation"})))
      options.flags.emplace_back("--skip-schema-validation");
    plan_.charts.push_back(std::move(chart));
  }

  void AddArgoKustomization(const Value& source, const std::string& directory, std::string ns) {
    const Value options = FieldAt(source, {"kustomize"});
    const std::set<std::string> parts = index_.graph().PartsOf(directory, options);
    if (SetsNamespace(index_.graph().KustomizationIn(directory)) ||
        std::ranges::none_of(parts, LacksNamespace))
      ns.clear();
    std::string unsupported;
    plan_.paths.push_back({directory, ArgoEdits(options, unsupported), std::move(ns), parts});
    if (!unsupported.empty())
      Unchecked("field:kustomize." + unsupported,
                "its field kustomize." + unsupported + " is not applied");
  }

  void AddArgoDirectory(const Value& source, const std::string& directory) {
    const ArgoTool tool = ArgoToolOf(source, directory);
    const std::string ns(FieldAt(spec_, {"destination"}).StringAt("namespace"));
    if (tool == ArgoTool::kHelm && IsChart(directory)) {
      AddArgoChart(source, {directory, {}});
    } else if (tool == ArgoTool::kKustomize && HasKustomization(directory)) {
      if (RequireInputs(directory)) AddArgoKustomization(source, directory, ns);
    } else if (tool != ArgoTool::kDirectory) {
      Unchecked("other-tool",
                "its fields helm, kustomize and directory do not fit the files at its path");
    } else if (RequireInputs(directory)) {
      for (const std::string& file : ArgoFilesIn(source, directory)) {
        if (file.ends_with(".jsonnet")) {
          Unchecked("jsonnet", "its Jsonnet files are not evaluated");
        } else {
          plan_.paths.push_back({file, {}, LacksNamespace(file) ? ns : "", {file}});
        }
      }
    }
  }

  void AddArgoSource(const Value& written) {
    const std::optional<Value> expanded = WithArgoVariables(release_.root, written, arena_);
    if (!expanded)
      Unchecked("argo-revision", "it uses $ARGOCD_APP_REVISION, which only Argo CD knows");
    const Value source = expanded.value_or(written);
    const std::string_view url = source.StringAt("repoURL");
    const std::string_view path = source.StringAt("path");
    if (!source.StringAt("chart").empty() || url.starts_with("oci://")) {
      // An artifact without Helm options may hold plain manifests.
      const bool is_chart = !source.StringAt("chart").empty() ||
                            (doc::Member(source, "helm") != nullptr &&
                             path.find_first_not_of("./") == std::string_view::npos);
      if (ReleasePlan::Chart chart; Fetches(is_chart) && SetRemote(ArgoChart(source), chart))
        AddArgoChart(source, std::move(chart));
      return;
    }
    // This source only provides values files.
    if (path.empty() && !source.StringAt("ref").empty()) return;
    const std::string directory = index_.LocalDirectory(release_, url, path);
    if (directory.empty() && !RequireInputs(directory)) return;
    if (!ArgoOverridesIn(directory, release_.name()).empty())
      Unchecked("argo-overrides", "its overrides in .argocd-source files are not applied");
    AddArgoDirectory(source, directory);
  }

  const input::Document& release_;
  Value spec_;
  GitOpsIndex& index_;
  ReferencedObjects& references_;
  // The chart's Flux sources, with their variables substituted.
  std::deque<input::Document> sources_;
  base::Arena arena_;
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

ReleasePlan PlanRelease(const input::Document& release, GitOpsIndex& index,
                        const ReferenceVariables& references) {
  constexpr int kMostForms = 256;
  ReferencedObjects objects(references.variables, references.scope);
  ReleasePlan plan = ReleasePlanner(release, index, objects).Plan();
  for (int forms = 1; objects.NextForm(); ++forms) {
    if (forms == kMostForms) {
      plan.unchecked.push_back(
          {Gap::kVariable, "forms", "Flux's variables give its values too many forms"});
      break;
    }
    ReleasePlan other = ReleasePlanner(release, index, objects).Plan();
    std::ranges::move(other.charts, std::back_inserter(plan.charts));
    for (UncheckedReason& reason : other.unchecked) {
      if (std::ranges::count(plan.unchecked, reason.code, &UncheckedReason::code) == 0)
        plan.unchecked.push_back(std::move(reason));
    }
  }
  return plan;
}

std::string SyncDirectory(const input::Document& instance, GitOpsIndex& index) {
  const doc::Value sync = FieldAt(instance.root, {"spec", "sync"});
  if (sync.StringAt("kind") == "GitRepository")
    return index.LocalDirectory(instance, sync.StringAt("url"), sync.StringAt("path"));
  return index.FluxDirectory(instance, sync, sync.StringAt("path"));
}

bool IsChart(const std::string& directory) {
  return !directory.empty() && Exists(directory + "/Chart.yaml");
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

std::vector<std::string> ArgoOverridesIn(const std::string& directory,
                                         std::string_view application) {
  const std::string stem = directory + "/.argocd-source";
  std::vector<std::string> files = {stem + ".yaml",
                                    stem + "-" + std::string(application) + ".yaml"};
  std::erase_if(files, std::not_fn(Exists));
  return files;
}

}  // namespace portcullis::project
