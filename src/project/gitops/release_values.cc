#include "project/gitops/release_values.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "doc/edit.h"
#include "json/json.h"
#include "project/gitops/release_fields.h"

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

class ValuesFinder {
 public:
  ValuesFinder(const input::Document& release, GitOpsIndex& index, FluxVariables& variables)
      : release_(release), index_(index), variables_(variables) {}

  std::vector<std::string> Find() {
    // A generated Application is not written anywhere.
    input::Document written = release_;
    if (release_.written.StringAt("kind") == release_.kind) written.root = release_.written;
    for (const Value& form : FormsOf(written)) {
      const Value spec = form.Find("spec") != nullptr ? FieldAt(form, {"spec"}) : form;
      texts_.push_back(json::ToString(DeployingFields(spec, release_.kind, "/spec", arena_)));
    }
    const Value spec = FieldAt(release_.root, {"spec"});
    for (const Value& reference : doc::Items(spec, "valuesFrom")) AddValuesFrom(reference);
    for (const Value& file : doc::Items(FieldAt(spec, {"chart", "spec"}), "valuesFiles")) {
      if (file.is_string()) AddFiles(std::string(file.as_string()));
    }
    const bool is_set = release_.kind == "ApplicationSet";
    for (const Value& source : ArgoSources(is_set ? FieldAt(spec, {"template", "spec"}) : spec))
      AddArgoFiles(source);
    return std::move(texts_);
  }

 private:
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
  return ValuesFinder(release, index, variables).Find();
}

}  // namespace portcullis::project
