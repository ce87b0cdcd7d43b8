#include "project/gitops/release_values.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "doc/edit.h"
#include "json/json.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/releases.h"
#include "project/graph/build.h"
#include "project/graph/changes.h"

namespace portcullis::project {
namespace {

using doc::Value;

// `pointer` leads to the value in a release of this kind, without list indexes.
Value DeployingFields(const Value& value, std::string_view kind, const std::string& pointer,
                      base::Arena& arena) {
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list())
      items.Add(DeployingFields(item, kind, pointer, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  const bool has_field_table = IsRelevantField(kind, "/spec/unknown");
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    const std::string below = pointer + "/" + std::string(key.as_string());
    const bool is_version = below == "/spec/chart/spec/version" || below == "/spec/version" ||
                            key.as_string() == "targetRevision";
    if (is_version || (has_field_table && !IsRelevantField(kind, below))) continue;
    const Value kept = DeployingFields(member, kind, below, arena);
    // A parent of nothing but irrelevant fields is irrelevant too.
    if (!kept.is_map() || kept.size() != 0 || member.size() == 0) members.Set(key, kept);
  }
  return members.Build(arena);
}

// Kustomize may append a digest of a Secret to its name. The contents of a ConfigMap count instead
// of its name.
Value WithoutSecretSettings(Value spec, base::Arena& arena) {
  for (const std::string_view key : {"valuesFrom", "patches"}) {
    doc::ListBuilder items;
    for (const Value& item : doc::Items(spec, key)) {
      items.Add(PatchesSecret(item)                    ? doc::WithoutEntry(arena, item, "patch")
                : key == "valuesFrom" && item.is_map() ? doc::WithoutEntry(arena, item, "name")
                                                       : item);
    }
    if (items.size() != 0) spec = doc::WithEntry(arena, spec, key, items.Build(arena));
  }
  return spec;
}

class ValuesFinder {
 public:
  ValuesFinder(const input::Document& release, GitOpsIndex& index, FluxVariables& variables)
      : release_(release), index_(index), variables_(variables) {}

  std::vector<std::string> Find(bool is_former) {
    // A generated Application is not written anywhere.
    input::Document written = release_;
    if (release_.written.StringAt("kind") == release_.kind) written.root = release_.written;
    for (const Value& form : FormsOf(written)) {
      const Value spec = form.Find("spec") != nullptr ? FieldAt(form, {"spec"}) : form;
      const Value fields = DeployingFields(spec, release_.kind, "/spec", arena_);
      texts_.push_back(json::ToString(is_former ? fields : WithoutSecretSettings(fields, arena_)));
    }
    const Value spec = FieldAt(release_.root, {"spec"});
    for (const Value& reference : doc::Items(spec, "valuesFrom")) AddValuesFrom(reference);
    for (const Value& file : doc::Items(FieldAt(spec, {"chart", "spec"}), "valuesFiles")) {
      if (file.is_string()) AddFiles(std::string(file.as_string()));
    }
    for (const Value& source : Sources()) AddArgoFiles(source);
    if (is_former) return std::move(texts_);
    AddChartUrl(FieldAt(spec, {"chart", "spec", "sourceRef"}));
    AddChartUrl(FieldAt(spec, {"chartRef"}));
    AddGeneratorFiles(spec);
    for (const Value& source : Sources()) AddArgoParameters(source);
    if (release_.kind == "Kustomization") AddFluxChanges(spec);
    return std::move(texts_);
  }

 private:
  void AddChartUrl(const Value& reference) {
    if (!reference.is_map()) return;
    if (const auto* source = index_.Find(reference.StringAt("kind"), reference.StringAt("name"),
                                         release_, reference.StringAt("namespace")))
      texts_.emplace_back(FieldAt(source->document.root, {"spec"}).StringAt("url"));
  }

  void AddArgoParameters(const Value& source) {
    const std::filesystem::path path(source.StringAt("path"));
    for (const Value& file : doc::Items(FieldAt(source, {"helm"}), "fileParameters"))
      AddFiles(path / file.StringAt("path"));
    const std::string directory =
        index_.LocalDirectory(release_, source.StringAt("repoURL"), path.string());
    if (directory.empty()) return;
    for (const std::string& file : ArgoOverridesIn(directory, release_.name()))
      texts_.push_back(FileText(file));
    AddComponents(directory, FieldAt(source, {"kustomize"}));
  }

  void AddComponents(const std::string& directory, const Value& options) {
    for (const Value& name : doc::Items(options, "components")) {
      if (!name.is_string()) continue;
      if (const auto* component =
              index_.graph().KustomizationIn(JoinPath(directory, name.as_string())))
        std::ranges::move(ChangesIn(index_.graph(), *component), std::back_inserter(texts_));
    }
  }

  // Its components, and those variables from ConfigMaps that a patch uses.
  void AddFluxChanges(const Value& spec) {
    const std::string directory =
        index_.FluxDirectory(release_, FieldAt(spec, {"sourceRef"}), spec.StringAt("path", "."));
    if (directory.empty()) return;
    AddComponents(directory, spec);
    std::vector<std::string> patches = texts_;
    const KustomizeBuild build(index_.graph(), directory, {});
    for (const Kustomization* one : build.kustomizations())
      std::ranges::move(ChangesIn(index_.graph(), *one), std::back_inserter(patches));
    for (const Value& reference : doc::Items(FieldAt(spec, {"postBuild"}), "substituteFrom")) {
      if (reference.StringAt("kind", "ConfigMap") != "ConfigMap") continue;
      const auto* source = index_.Find("ConfigMap", reference.StringAt("name"), release_);
      if (source == nullptr) continue;
      for (const auto& variable : DataOf(source->document.root)) {
        const auto uses = [&](const std::string& text) {
          return text.find("${" + variable.first) != text.npos;
        };
        if (std::ranges::any_of(patches, uses))
          texts_.push_back(json::ToString(
              Value::String(arena_.Join({variable.first, "=", variable.second.value_or("")}))));
      }
    }
  }

  std::vector<Value> Sources() const {
    const Value spec = FieldAt(release_.root, {"spec"});
    return ArgoSources(release_.kind == "ApplicationSet" ? FieldAt(spec, {"template", "spec"})
                                                         : spec);
  }

  // `parent` is the spec of a set, or a generator that combines others.
  void AddGeneratorFiles(const Value& parent) {
    for (const Value& generator : doc::Items(parent, "generators")) {
      for (const char* combining : {"matrix", "merge"})
        AddGeneratorFiles(FieldAt(generator, {combining}));
      for (const Value& item : doc::Items(FieldAt(generator, {"git"}), "files")) {
        std::string pattern(item.StringAt("path"));
        // `*` matches slashes here, and `**/` may also match nothing.
        for (std::size_t at = pattern.find("**/"); at != pattern.npos; at = pattern.find("**/"))
          pattern.replace(at, 3, "*");
        AddFiles(std::move(pattern));
      }
    }
  }

  std::vector<Value> FormsOf(const input::Document& object) {
    std::vector<Value> forms;
    for (const Substituted& variant : variables_.VariantsByScope(object, arena_))
      forms.push_back(WithoutSecretVariables(object.root, *variant.scope, arena_));
    if (forms.empty()) forms.push_back(object.root);
    return forms;
  }

  void AddValuesFrom(const Value& reference) {
    if (reference.StringAt("kind", "ConfigMap") != "ConfigMap") return;
    const GitOpsIndex::Object* source =
        index_.Find("ConfigMap", reference.StringAt("name"), release_);
    if (source == nullptr) return;
    const std::string key(reference.StringAt("valuesKey", "values.yaml"));
    for (const Value& form : FormsOf(source->document))
      texts_.push_back(DataOf(form)[key].value_or(""));
  }

  void AddArgoFiles(const Value& source) {
    for (const Value& file : doc::Items(FieldAt(source, {"helm"}), "valueFiles")) {
      const std::string name(file.is_string() ? file.as_string() : "");
      if (name.starts_with('$')) {  // in another source
        AddFiles(name.substr(name.find('/') + 1));
      } else if (source.StringAt("chart").empty()) {
        AddFiles(std::filesystem::path(source.StringAt("path")) / name);
      }
    }
  }

  // `pattern` is relative to the repository. An action of a template in it stands for anything.
  void AddFiles(std::string pattern) {
    for (std::size_t at = pattern.find("{{"); at != pattern.npos; at = pattern.find("{{"))
      pattern.replace(at, std::min(pattern.find("}}", at), pattern.size()) + 2 - at, "*");
    pattern = std::filesystem::path(pattern).relative_path().lexically_normal().string();
    const std::size_t fixed = pattern.rfind('/', pattern.find('*')) + 1;
    const std::string top = index_.LocalDirectory(release_, {}, "./" + pattern.substr(0, fixed));
    if (top.empty()) return;
    const bool is_open = pattern.find('*') != pattern.npos;
    for (const std::string& file : is_open ? VisibleFilesBelow(top) : VisibleEntriesOf(top)) {
      if (base::WildcardMatch(pattern.substr(fixed), file.substr(top.size() + 1)))
        texts_.push_back(FileText(file));
    }
  }

  const input::Document& release_;
  GitOpsIndex& index_;
  FluxVariables& variables_;
  base::Arena arena_;
  std::vector<std::string> texts_;
};

}  // namespace

std::vector<std::string> ValuesOf(const input::Document& release, GitOpsIndex& index,
                                  FluxVariables& variables) {
  if (release.kind.empty()) return {};
  return ValuesFinder(release, index, variables).Find(/*is_former=*/false);
}

std::vector<std::string> FormerValuesOf(const input::Document& release, GitOpsIndex& index,
                                        FluxVariables& variables) {
  if (release.kind.empty()) return {};
  return ValuesFinder(release, index, variables).Find(/*is_former=*/true);
}

}  // namespace portcullis::project
