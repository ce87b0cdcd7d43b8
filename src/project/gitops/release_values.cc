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
#include "project/discovery/computed_names.h"
#include "project/files/file_kind.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/releases.h"
#include "project/graph/build.h"
#include "project/graph/changes.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Returns `value` without versions and without the fields that do not affect what is deployed.
// `pointer` is the value's JSON pointer in a release of this kind, without list indexes.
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
    // A map that held only irrelevant fields is left out too.
    if (!kept.is_map() || kept.size() != 0 || member.size() == 0) members.Set(key, kept);
  }
  return members.Build(arena);
}

// Returns `spec` without the texts of patches to Secrets and without the names in `valuesFrom`.
// Kustomize may append a digest of a Secret's contents to its name. For a ConfigMap, the contents
// are hashed instead of the name.
Value WithoutSecretSettings(Value spec, base::Arena& arena) {
  for (const std::string_view key : {"valuesFrom", "patches"}) {
    doc::ListBuilder items;
    for (const Value& item : doc::Items(spec, key)) {
      if (PatchesSecret(item)) {
        items.Add(doc::WithoutEntry(arena, item, "patch"));
      } else if (key == "valuesFrom" && item.is_map()) {
        items.Add(doc::WithoutEntry(arena, item, "name"));
      } else {
        items.Add(item);
      }
    }
    if (items.size() != 0) spec = doc::WithEntry(arena, spec, key, items.Build(arena));
  }
  return spec;
}

// Prefixes each text with its position. Later values override earlier ones, so the digest must
// change if two files swap their texts.
std::vector<std::string> TextsWithPositions(std::vector<std::string> texts) {
  for (std::size_t i = 0; i < texts.size(); ++i) texts[i].insert(0, std::to_string(i) + "\n---\n");
  return texts;
}

// Collects the ReleaseValues of one release.
class ValuesFinder {
 public:
  ValuesFinder(const input::Document& release, GitOpsIndex& index, FluxVariables& variables)
      : release_(release), index_(index), variables_(variables) {}

  ReleaseValues Find() {
    // An Application that an ApplicationSet generates has no written form of its own.
    input::Document written = release_;
    if (release_.written.StringAt("kind") == release_.kind) written.root = release_.written;
    const Value spec = FieldAt(release_.root, {"spec"});
    for (const Value& reference : doc::Items(spec, "valuesFrom")) AddValuesFrom(reference);
    for (const Value& file : doc::Items(FieldAt(spec, {"chart", "spec"}), "valuesFiles")) {
      if (!file.is_string()) continue;
      AddFiles(std::string(file.as_string()));
      AddPossibleFiles(PatternOfName(file.as_string()));
    }
    for (const Value& source : Sources()) AddArgoFiles(source);
    const std::vector<std::string> ordered = TextsWithPositions(texts_);
    std::vector<std::string> former = texts_;
    for (const Value& form : FormsOf(written)) {
      const Value own = form.Find("spec") != nullptr ? FieldAt(form, {"spec"}) : form;
      const Value fields = DeployingFields(own, release_.kind, "/spec", arena_);
      former.push_back(json::ToString(fields));
      texts_.push_back(json::ToString(WithoutSecretSettings(fields, arena_)));
    }
    AddChartUrl(FieldAt(spec, {"chart", "spec", "sourceRef"}));
    AddChartUrl(FieldAt(spec, {"chartRef"}));
    AddGeneratorFiles(spec);
    for (const Value& source : Sources()) AddArgoParameters(source);
    if (release_.kind == "Kustomization") AddFluxChanges(spec);
    if (release_.kind.starts_with("Application")) AddComputedArgoFiles(spec);
    ReleaseValues values{std::move(texts_), std::move(former), std::move(possible_data_),
                         std::move(files_)};
    if (ordered.size() > 1) values.AddPossible(ordered);
    if (possible_files_) {
      values.AddPossible(TextsWithNames(*possible_files_));
      values.files.merge(*possible_files_);
    }
    return values;
  }

 private:
  // Adds the files that a templated name may refer to. `pattern` is relative to the repository. In
  // an ApplicationSet, plain names are added too, because the other searches may have missed them.
  void AddPossibleFiles(const std::string& pattern) {
    if (!IsComputed(pattern) && release_.kind != "ApplicationSet") return;
    if (!possible_files_) possible_files_.emplace();
    const std::string root = index_.LocalDirectory(release_, {}, ".");
    if (!root.empty())
      possible_files_->merge(ValuesFilesMatching(index_.graph(), root, root, pattern));
  }

  void AddPossibleArgoFile(const Value& source, std::string_view name) {
    const std::string pattern = PatternOfName(name);
    if (pattern.starts_with('$')) return AddPossibleFiles(pattern.substr(pattern.find('/') + 1));
    // A generator's template or a templatePatch may hold a partial source, which extends the
    // ApplicationSet's own sources.
    const bool is_whole = source.Find("path") != nullptr || source.Find("chart") != nullptr;
    for (const Value& whole : is_whole ? std::vector{source} : Sources()) {
      const bool is_remote = !whole.StringAt("chart").empty();
      if (pattern == "*" || (is_remote && pattern.starts_with('*'))) {
        AddPossibleFiles(pattern);  // The name may point into another source.
      } else if (!is_remote) {
        AddPossibleFiles(std::filesystem::path(PatternOfName(whole.StringAt("path"))) / pattern);
      }
    }
  }

  // Adds the possible files of every source and git generator anywhere in the value.
  void AddComputedArgoFiles(const Value& value) {
    if (value.is_list()) {
      for (const Value& item : value.as_list()) AddComputedArgoFiles(item);
    }
    if (!value.is_map()) return;
    const Value helm = FieldAt(value, {"helm"});
    for (const Value& file : doc::Items(helm, "valueFiles")) {
      if (file.is_string()) AddPossibleArgoFile(value, file.as_string());
    }
    for (const Value& file : doc::Items(helm, "fileParameters"))
      AddPossibleArgoFile(value, file.StringAt("path"));
    for (const Value& file : doc::Items(FieldAt(value, {"git"}), "files"))
      AddPossibleFiles(PatternOfName(file.StringAt("path")));
    for (const auto& [key, member] : value.as_map()) {
      if (key.as_string() == "templatePatch" && member.is_string()) {
        AddTemplatePatch(member.as_string());
      } else if (key.as_string() != "helm") {
        AddComputedArgoFiles(member);
      }
    }
  }

  // Adds the values files that a `templatePatch` may name. If it mentions `valueFiles` but that
  // list cannot be parsed, it may name any file.
  void AddTemplatePatch(std::string_view text) {
    bool lists_files = false;
    for (const input::Document& patch : ReadWithPlaceholders(text, arena_)) {
      AddComputedArgoFiles(patch.root);
      for (const Value& source : ArgoSources(FieldAt(patch.root, {"spec"})))
        lists_files |= !doc::Items(FieldAt(source, {"helm"}), "valueFiles").empty();
    }
    if (!lists_files && Mentions(text, "valueFiles")) AddPossibleFiles("*");
  }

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

  // Adds a Flux Kustomization's components, and the variables from ConfigMaps that a patch uses.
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

  // Adds the files that git generators read. `parent` is the spec of an ApplicationSet, or a
  // generator that combines others.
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
    const std::string key(reference.StringAt("valuesKey", "values.yaml"));
    const auto add = [&](const GitOpsIndex::Object& source, std::vector<std::string>& texts) {
      files_.insert(source.path);
      for (const Value& form : FormsOf(source.document))
        texts.push_back(DataOf(form)[key].value_or(""));
    };
    if (const auto* source = index_.Find("ConfigMap", reference.StringAt("name"), release_))
      return add(*source, texts_);
    // No single ConfigMap was found: the name has an unknown variable, or several ConfigMaps share
    // it. All that match may supply values.
    if (!possible_data_) possible_data_.emplace();
    const std::string pattern = PatternOfName(reference.StringAt("name"));
    for (const GitOpsIndex::Object& source : index_.OfKind("ConfigMap")) {
      if (base::WildcardMatch(pattern, source.document.name())) add(source, *possible_data_);
    }
  }

  void AddArgoFiles(const Value& source) {
    for (const Value& file : doc::Items(FieldAt(source, {"helm"}), "valueFiles")) {
      const std::string name(file.is_string() ? file.as_string() : "");
      if (name.starts_with('$')) {  // `$ref/path` names a file in another source.
        AddFiles(name.substr(name.find('/') + 1));
      } else if (source.StringAt("chart").empty()) {
        AddFiles(std::filesystem::path(source.StringAt("path")) / name);
      }
    }
  }

  // Adds the files that match `pattern`, which is relative to the repository. A `{{ }}` action in
  // it matches anything.
  void AddFiles(std::string pattern) {
    for (std::size_t at = pattern.find("{{"); at != pattern.npos; at = pattern.find("{{"))
      pattern.replace(at, std::min(pattern.find("}}", at), pattern.size()) + 2 - at, "*");
    pattern = std::filesystem::path(pattern).relative_path().lexically_normal().string();
    const std::size_t fixed = pattern.rfind('/', pattern.find('*')) + 1;
    const std::string top = index_.LocalDirectory(release_, {}, "./" + pattern.substr(0, fixed));
    if (top.empty()) return;
    const bool is_open = pattern.find('*') != pattern.npos;
    for (const std::string& file : is_open ? VisibleFilesBelow(top) : VisibleEntriesOf(top)) {
      if (!base::WildcardMatch(pattern.substr(fixed), file.substr(top.size() + 1))) continue;
      std::string text = FileText(file);
      // A baseline cannot hold a digest of itself.
      if (is_open && IsBaselineText(text)) continue;
      files_.insert(file);
      texts_.push_back(std::move(text));
    }
  }

  const input::Document& release_;
  GitOpsIndex& index_;
  FluxVariables& variables_;
  base::Arena arena_;
  std::vector<std::string> texts_;
  // The data of ConfigMaps that may supply values.
  std::optional<std::vector<std::string>> possible_data_;
  std::optional<std::set<std::string>> possible_files_;
  std::set<std::string> files_;
};

}  // namespace

ReleaseValues ValuesOf(const input::Document& release, GitOpsIndex& index,
                       FluxVariables& variables) {
  if (release.kind.empty()) return {};
  return ValuesFinder(release, index, variables).Find();
}

}  // namespace portcullis::project
