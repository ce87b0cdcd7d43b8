#include "project/gitops/chart_render.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/strings.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "project/files/file_kind.h"
#include "project/render/chart_features.h"
#include "project/render/policy_templates.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

constexpr std::string_view kSkipSchema = "--skip-schema-validation";
// The code under which a baseline stores a release whose schema was not applied.
constexpr std::string_view kSkippedSchema = "values-schema";

// Turns the names of values files inside a downloaded chart into absolute paths.
base::Result<void> LocateValuesFiles(const ReleasePlan::Chart& chart,
                                     std::vector<std::string>& files) {
  for (std::string& file : std::exchange(files, {})) {
    const std::string path = file.starts_with('/') ? file : chart.directory + "/" + file;
    if (IsFile(path)) {
      files.push_back(path);
    } else if (!chart.may_lack_files) {
      return base::Error(base::ErrorCode::kInvalid, "the chart has no values file " + file);
    }
  }
  return {};
}

base::Result<std::string> MergeValuesFiles(const std::vector<std::string>& files) {
  base::Arena arena;
  doc::Value merged = doc::Value::EmptyMap();
  for (const std::string& file : files) {
    PC_ASSIGN(const std::string text, input::ReadWhole({.path = file}));
    const auto values = yaml::Parse(text, arena);
    if (!values.ok() || !(values->is_map() || values->is_null())) {
      return base::Error(base::ErrorCode::kSyntax,
                         ShownPath(file) + ": " +
                             (values.ok() ? "expected a map of values" : values.error().message));
    }
    if (values->is_map()) merged = MergeValues(merged, *values, arena);
  }
  return yaml::ToString(merged);
}

// Returns the YAML documents in the text, without the `---` separators and without empty documents.
std::vector<std::string_view> DocumentsIn(std::string_view text) {
  std::vector<std::string_view> documents;
  yaml::Splitter splitter(text);
  for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
    const std::string_view document = chunk.text.substr(0, chunk.text.find_last_not_of(" \n") + 1);
    if (!HoldsNothing(document)) documents.push_back(document);
  }
  // Text that cannot be split is kept, so that the code that parses it later reports the error.
  if (!HoldsNothing(splitter.rest())) documents.push_back(splitter.rest());
  return documents;
}

std::vector<std::string_view> DocumentsIn(const std::vector<RenderedText>& texts) {
  std::vector<std::string_view> documents;
  for (const RenderedText& text : texts) {
    for (const std::string_view document : DocumentsIn(text.text)) documents.push_back(document);
  }
  return documents;
}

// Returns the documents of `texts` that are not in `known`.
std::vector<RenderedText> NewDocuments(const std::vector<RenderedText>& texts,
                                       const std::vector<RenderedText>& known) {
  const std::vector<std::string_view> documents = DocumentsIn(known);
  const std::set<std::string_view> old(documents.begin(), documents.end());
  std::vector<RenderedText> added;
  for (const RenderedText& text : texts) {
    std::string kept;
    for (const std::string_view document : DocumentsIn(text.text)) {
      if (!old.contains(document)) kept.append(document).append("\n---\n");
    }
    if (!kept.empty()) added.push_back({text.name, std::move(kept)});
  }
  return added;
}

bool IsOnlyTestHook(std::string_view document, bool is_argo) {
  if (!Mentions(document, "helm.sh/hook")) return false;
  base::Arena arena;
  const doc::Value annotations = doc::FieldAt(
      yaml::Parse(document, arena).value_or(doc::Value::Null()), {"metadata", "annotations"});
  if (is_argo && annotations.Find("argocd.argoproj.io/hook") != nullptr) return false;
  const std::vector<std::string_view> events =
      base::SplitNonEmpty(annotations.StringAt("helm.sh/hook"), ',');
  return !events.empty() && std::ranges::all_of(events, [](std::string_view event) {
    return go::TrimSpace(event) == "test" || go::TrimSpace(event) == "test-success";
  });
}

// Removes the documents that are only Helm test hooks. Helm's --skip-tests is not used, because it
// would also remove a test that is deployed as another hook.
void RemoveTests(std::vector<RenderedText>& texts, bool is_argo) {
  for (RenderedText& text : texts) {
    std::vector<std::string_view> documents = DocumentsIn(text.text);
    const auto is_test = [is_argo](std::string_view one) { return IsOnlyTestHook(one, is_argo); };
    if (std::erase_if(documents, is_test) == 0) continue;
    std::string kept;
    for (const std::string_view document : documents) kept.append(document).append("\n---\n");
    text.text = std::move(kept);
  }
  std::erase_if(texts, [](const RenderedText& text) { return text.text.empty(); });
}

// Renders a chart whose dependencies are all present in `directory`.
class PreparedChart {
 public:
  PreparedChart(const ReleasePlan::Chart& chart, std::string directory, const std::string& shown,
                InputUse use, BuildCache& builds)
      : use_(use),
        builds_(builds),
        chart_(chart),
        directory_(std::move(directory)),
        shown_(shown),
        features_(FeaturesOf(directory_)),
        options_(chart.options),
        skips_schema_(features_.has_remote_schema &&
                      std::ranges::count(options_.flags, kSkipSchema) == 0) {
    if (skips_schema_) options_.flags.emplace_back(kSkipSchema);
  }

  base::Result<Rendering> Render(bool may_lack_apis) {
    PC_ASSIGN(directory_, EditChart(directory_, Edits(), scratch_));
    auto installed = RenderWith(options_);
    if (!installed.ok())
      return may_lack_apis ? WithMissingApis(installed.TakeError()) : installed.TakeError();
    Rendering out{std::move(*installed)};
    out.lacks_dependency = lacks_dependency_;
    out.unrendered_policies = unrendered_policies_;
    if (may_lack_apis && !lacks_dependency_) out.unchecked = WhyOtherApisMayAddObjects(out.texts);
    if (skips_schema_) {
      out.unchecked.push_back(
          {.gap = Gap::kRelease,
           .code = std::string(kSkippedSchema),
           .text = "its values.schema.json was not applied, because it refers to a URL; newer "
                   "versions of Helm may refuse such a chart"});
    }
    if (!features_.checks_install_or_upgrade || !chart_.is_upgraded) return out;
    HelmOptions upgrade = options_;
    upgrade.flags.emplace_back("--is-upgrade");
    if (const auto texts = RenderWith(upgrade); texts.ok()) {
      out.upgraded = NewDocuments(*texts, out.texts);
      std::erase_if(out.unrendered_policies, [this](const std::string& name) {
        return !unrendered_policies_.contains(name);
      });
    } else if (!IsLastingFailure(texts.error().code)) {
      return texts.error();
    } else {
      out.unchecked.push_back(
          {Gap::kRelease, "upgrade", "an upgrade cannot be rendered: " + texts.error().message});
    }
    return out;
  }

 private:
  // Returns the edits that make the chart behave as when it is deployed. A Helm installation sees
  // only the APIs that the cluster serves, so the others are hidden. Argo CD needs no such edit,
  // because it runs `helm template` as Portcullis does.
  ChartEdits Edits() const {
    ChartEdits edits{{}, chart_.build_metadata, features_.needs_final_newlines};
    if (!chart_.is_upgraded) return edits;
    for (const std::string& api : features_.builtin_versions) {
      if (std::ranges::count(options_.api_versions, api) == 0) edits.unserved_apis.insert(api);
    }
    return edits;
  }

  // Renders the chart. The error is kRefused if Helm rejects the chart.
  base::Result<std::vector<RenderedText>> RunHelm(const HelmOptions& options) const {
    PC_ASSIGN(const std::string text, builds_.Template(directory_, features_, options));
    return SplitBySource(text, shown_);
  }

  base::Result<std::vector<RenderedText>> RenderWith(const HelmOptions& options) {
    auto texts = RunHelm(options);
    if (!texts.ok()) return texts;
    if (use_ == InputUse::kPolicies)
      unrendered_policies_ = UnrenderedPolicyTemplates(directory_, shown_, *texts);
    if (!chart_.runs_tests) RemoveTests(*texts, /*is_argo=*/!chart_.is_upgraded);
    const auto stands_in = [](const RenderedText& text) {
      return text.text.contains(ChartStore::kStandInMark);
    };
    lacks_dependency_ |= std::erase_if(*texts, stands_in) != 0;
    if (chart_.post_renderers.empty() || texts->empty()) return texts;
    std::string all = base::Join(*texts, "", [](const RenderedText& text) { return text.text; });
    for (const std::string& edits : chart_.post_renderers) {
      PC_ASSIGN(all, builds_.ApplyPostRenderer(all, edits, chart_.post_renders_hooks));
    }
    return std::vector<RenderedText>{{shown_, std::move(all)}};
  }

  // Returns the APIs that the chart asks for, and that no known CRD serves.
  std::vector<std::string> UnknownApis() const {
    std::vector<std::string> unknown;
    for (const std::string& api : features_.apis) {
      if (std::ranges::count(options_.api_versions, api) == 0) unknown.push_back(api);
    }
    return unknown;
  }

  base::Result<std::vector<RenderedText>> RenderWithApis(const std::vector<std::string>& apis) {
    HelmOptions options = options_;
    options.api_versions.insert(options.api_versions.end(), apis.begin(), apis.end());
    return RenderWith(options);
  }

  // Adds a hint to the error if the chart renders once the unknown APIs are served. Some charts
  // refuse to render an object whose CRD the cluster lacks.
  base::Error WithMissingApis(base::Error error) {
    const std::vector<std::string> unknown = UnknownApis();
    if (error.code == base::ErrorCode::kRefused && !unknown.empty() && RenderWithApis(unknown).ok())
      error.message.insert(0, "the chart needs a CRD; use --crd or --from-cluster: ");
    return error;
  }

  // Returns a reason if the chart may render more objects when the unknown APIs are served. Those
  // objects are not checked, because the cluster may well lack the APIs.
  std::vector<UncheckedReason> WhyOtherApisMayAddObjects(const std::vector<RenderedText>& texts) {
    const std::vector<std::string> unknown = UnknownApis();
    if (unknown.empty()) return {};
    const auto more = RenderWithApis(unknown);
    if (more.ok() && DocumentsIn(*more).size() <= DocumentsIn(texts).size()) return {};
    const std::string apis = base::Join(unknown);
    return {{Gap::kRelease, "apis:" + apis,
             "it may deploy more if the cluster serves " + apis + "; use --crd or --from-cluster"}};
  }

  InputUse use_;
  BuildCache& builds_;
  const ReleasePlan::Chart& chart_;
  std::string directory_;
  const std::string& shown_;
  ChartFeatures features_;
  HelmOptions options_;
  // True if the chart's schema is left out although the release does not ask for that.
  bool skips_schema_;
  TemporaryDirectory scratch_;
  bool lacks_dependency_ = false;
  // The policy templates that the latest call of RenderWith left out.
  std::set<std::string> unrendered_policies_;
};

}  // namespace

base::Result<Rendering> RenderPlannedChart(ReleasePlan::Chart chart, const std::string& shown,
                                           InputUse use, bool may_lack_apis, ChartStore& store,
                                           BuildCache& builds) {
  if (chart.directory.empty()) {
    PC_ASSIGN(chart.directory, store.Fetch(chart.remote));
    PC_TRY(LocateValuesFiles(chart, chart.options.values_files));
    if (chart.default_values) PC_TRY(LocateValuesFiles(chart, *chart.default_values));
  }
  std::optional<std::string> defaults;
  if (chart.default_values) {
    PC_ASSIGN(defaults, MergeValuesFiles(*chart.default_values));
  }
  TemporaryDirectory scratch;
  auto directory = store.Prepare(chart.directory, defaults, scratch);
  if (directory.ok())
    return PreparedChart(chart, *directory, shown, use, builds).Render(may_lack_apis);
  if (directory.error().code != base::ErrorCode::kUnsupported) return directory.TakeError();
  // A dependency is unavailable, so the chart is rendered with a placeholder for it. The values may
  // turn the dependency off, and the chart's own templates may not need it.
  TemporaryDirectory other;
  PC_ASSIGN(const std::string copy,
            store.Prepare(chart.directory, defaults, other, /*stands_in=*/true));
  auto rendering = PreparedChart(chart, copy, shown, use, builds).Render(may_lack_apis);
  if (rendering.ok() ? !rendering->lacks_dependency
                     : rendering.error().code == base::ErrorCode::kNotFound)
    return rendering;
  std::string code = rendering.ok() ? "dependencies" : "unrendered";
  for (const doc::Value& one : store.graph().ChartIn(chart.directory)->dependencies)
    code.append(":").append(one.StringAt("name"));
  std::string text = directory.error().message;
  if (!rendering.ok()) {
    text += ". Without it: " + rendering.error().message;
    rendering = Rendering{.texts = {}, .lacks_dependency = true};
  }
  std::vector<UncheckedReason>& unchecked = rendering->unchecked;
  std::erase_if(unchecked, [](const UncheckedReason& one) { return one.code != kSkippedSchema; });
  unchecked.insert(unchecked.begin(), {Gap::kRemoteChart, code, text});
  return rendering;
}

}  // namespace portcullis::project
