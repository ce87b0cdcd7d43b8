#include "project/render/policy_templates.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "doc/accessors.h"
#include "input/document.h"
#include "input/files.h"
#include "project/files/file_kind.h"
#include "project/render/chart_features.h"
#include "project/system/paths.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Returns true for ValidatingPolicy and the other policies of policies.kyverno.io.
bool IsCelKind(std::string_view kind) { return kind.ends_with("ingPolicy"); }

bool IsClassicKind(std::string_view kind) {
  return input::RoleOf("kyverno.io/v1", kind) == input::DocumentRole::kKyvernoPolicy;
}

// Returns true for the kind of a policy, binding or exception. The API version is ignored, because
// templates often compute it.
bool IsKindOfPolicy(std::string_view kind) {
  return input::IsPolicyRole(input::RoleOf("admissionregistration.k8s.io/v1", kind)) ||
         input::IsPolicyRole(input::RoleOf("kyverno.io/v1", kind)) || IsCelKind(kind);
}

// Returns true if the template `text` has a policy that its rendered `output` lacks. A template
// that names no kind may compute one, so it counts if it rendered nothing.
bool HasIdlePolicies(const std::string& file, std::string_view text, std::string_view output) {
  if (FileNameOf(file).starts_with('_') || FileNameOf(file).starts_with('.') ||
      file.ends_with("NOTES.txt"))
    return false;
  const std::multiset<std::string_view> written = KindsInTemplate(text);
  const std::multiset<std::string_view> rendered = KindsInTemplate(output);
  if (written.empty())
    return output.empty() && input::HasManifestExtension(file) && !HoldsNothing(text);
  // A template may offer a policy either as a classic or as a CEL kind, and render one of the two.
  const auto is_offered_otherwise = [&](std::string_view kind) {
    return std::ranges::any_of(rendered, [kind](std::string_view other) {
      return (IsClassicKind(kind) && IsCelKind(other)) || (IsCelKind(kind) && IsClassicKind(other));
    });
  };
  return std::ranges::any_of(written, [&](std::string_view kind) {
    return IsKindOfPolicy(kind) && rendered.count(kind) < written.count(kind) &&
           (rendered.contains(kind) || !is_offered_otherwise(kind));
  });
}

class PolicyTemplateSearch {
 public:
  PolicyTemplateSearch(const std::string& chart, std::span<const RenderedText> output)
      : files_(ReadChartFiles(chart)) {
    for (const char* name : kMetadataFiles) files_[name] = FileText(chart + "/" + name);
    // Helm sorts its output by kind, so one template may have several texts.
    for (const RenderedText& text : output) output_[text.name] += text.text;
  }

  // Searches the chart or subchart whose paths begin with `prefix`.
  void Search(const std::string& prefix, const std::string& shown, std::set<std::string>& found) {
    for (auto at = files_.lower_bound(prefix); at != files_.end() && at->first.starts_with(prefix);
         ++at) {
      const std::string path = at->first.substr(prefix.size());
      const auto steps = base::SplitNonEmpty(path, '/');
      if (path.starts_with("templates/")) {
        std::string name = shown + "/" + path;
        if (HasIdlePolicies(path, at->second, output_[name + std::string(input::kRenderedMark)]))
          found.insert(std::move(name));
      } else if (steps.size() == 3 && steps[0] == "charts" && steps[2] == "Chart.yaml") {
        for (const std::string& alias : AliasesOf(Parsed(at->first).StringAt("name"), prefix))
          Search(prefix + "charts/" + std::string(steps[1]) + "/", shown + "/charts/" + alias,
                 found);
      }
    }
  }

 private:
  static constexpr const char* kMetadataFiles[] = {"Chart.yaml", "requirements.yaml"};

  doc::Value Parsed(const std::string& path) {
    const auto file = files_.find(path);
    if (file == files_.end()) return doc::Value::Null();
    return yaml::Parse(file->second, arena_).value_or(doc::Value::Null());
  }

  // Returns the names under which the chart at `prefix` renders its subchart `name`.
  std::set<std::string> AliasesOf(std::string_view name, const std::string& prefix) {
    std::set<std::string> aliases;
    for (const char* file : kMetadataFiles) {
      const doc::Value metadata = Parsed(prefix + file);
      for (const doc::Value& dependency : doc::Items(metadata, "dependencies")) {
        if (dependency.StringAt("name") == name)
          aliases.emplace(dependency.StringAt("alias", name));
      }
    }
    if (aliases.empty()) aliases.emplace(name);
    return aliases;
  }

  ChartFiles files_;
  std::map<std::string, std::string> output_;  // by RenderedText::name
  base::Arena arena_;
};

}  // namespace

std::set<std::string> UnrenderedPolicyTemplates(const std::string& chart, const std::string& shown,
                                                std::span<const RenderedText> output) {
  std::set<std::string> found;
  PolicyTemplateSearch(chart, output).Search("", shown, found);
  return found;
}

}  // namespace portcullis::project
