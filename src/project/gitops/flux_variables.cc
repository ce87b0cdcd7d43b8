#include "project/gitops/flux_variables.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "json/json.h"
#include "match/match_resources.h"
#include "match/selector_text.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Returns true if `target`, from an inline patch of a parent Kustomization, selects the child.
bool PatchSelects(const Value& target, const input::Document& child) {
  if (target.StringAt("kind") != "Kustomization" ||
      target.StringAt("name", child.name()) != child.name())
    return false;
  base::Arena arena;
  const auto selector = match::ParseLabelSelector(target.StringAt("labelSelector"), arena);
  return selector && match::LabelSelector::Compile(*selector).Matches(match::LabelsOf(child.root));
}

}  // namespace

std::string ReleaseId(const input::Document& release) {
  return std::string(release.input)
      .append("\n")
      .append(release.namespace_name())
      .append("/")
      .append(release.name());
}

Deployer DeployerOf(const input::Document& release) {
  const std::string path = SourcePath(release.input);
  return {std::string(release.name()), IsDirectory(path) ? path : path.substr(0, path.rfind('/'))};
}

Value WithoutSecretVariables(const Value& written, VariableScope scope, base::Arena& arena) {
  for (const Value& secret : scope.secrets) {
    for (const auto& entry : DataOf(secret)) scope.values[entry.first] = std::nullopt;
  }
  return Substitute(written, scope, arena).object;
}

FluxVariables::FluxVariables(GitOpsIndex& index, std::span<const std::string> overrides)
    : index_(index) {
  if (overrides.empty()) fallback_.mode = VariableScope::Mode::kTypedFields;
  for (const std::string& assignment : overrides) {
    const std::size_t equals = assignment.find('=');
    fallback_.values[assignment.substr(0, equals)] = assignment.substr(equals + 1);
  }
}

void FluxVariables::AddHelmOutput(const std::string& name, std::span<const UnknownField> unknown) {
  VariableScope& scope = helm_outputs_[name] = {};
  scope.mode = VariableScope::Mode::kListed;
  for (const UnknownField& field : unknown) scope.values[field.variable] = std::nullopt;
}

void FluxVariables::Load() {
  is_loaded_ = true;
  kustomizations_.clear();
  roots_.clear();
  for (const GitOpsIndex::Object& object : index_.OfKind("Kustomization")) {
    if (!IsRelease(object.document.api_version, object.document.kind)) continue;
    kustomizations_.push_back({object});
    ResolvePath(kustomizations_.size() - 1, /*guesses=*/false);
  }
  // Each round passes values one level further down from parents to children.
  constexpr int kLevels = 4;
  for (int level = 0; level < kLevels; ++level) {
    for (std::size_t i = 0; i < kustomizations_.size(); ++i) {
      ResolvePath(i, /*guesses=*/level >= kLevels - 2);
      if (kustomizations_[i].has_path) kustomizations_[i].scope = MakeScope(kustomizations_[i]);
    }
  }
}

void FluxVariables::AddPath(std::size_t number, const std::string& directory, const Value& spec) {
  if (directory.empty()) return;
  roots_.Add(directory, number, spec);
  kustomizations_[number].has_path = true;
}

// Finds the directories that Kustomization `number` deploys. Its path may have variables, as in
// `./apps/${CLUSTER}`. If their values are unknown and `guesses` is set, every matching directory
// is taken.
void FluxVariables::ResolvePath(std::size_t number, bool guesses) {
  const Release& child = kustomizations_[number];
  const input::Document& document = child.object.document;
  const Value written = FieldAt(document.root, {"spec"});
  const auto resolve = [&](const Value& spec) {
    AddPath(
        number,
        index_.FluxDirectory(document, FieldAt(spec, {"sourceRef"}), spec.StringAt("path", ".")),
        spec);
  };
  if (!child.has_path) resolve(written);
  if (written.StringAt("path").find("${") == std::string_view::npos) return;
  resolve(FieldAt(Substitute(document.root, fallback_, arena_).object, {"spec"}));
  for (const std::size_t parent : roots_.Of(child.object.path)) {
    if (const VariableScope* scope = kustomizations_[parent].scope)
      resolve(FieldAt(Substitute(document.root, *scope, arena_).object, {"spec"}));
  }
  if (!guesses || child.has_path) return;
  kustomizations_[number].is_path_guessed = true;
  for (const std::string& directory : FluxDirectoriesOf(document, written, index_))
    AddPath(number, directory, written);
}

// Returns the Kustomization's `spec.postBuild`, with the patches and variables of the
// Kustomizations that deploy it.
Substituted FluxVariables::PostBuildOf(const Release& kustomization) {
  const input::Document& child = kustomization.object.document;
  Value out = FieldAt(child.root, {"spec", "postBuild"});
  std::vector<const VariableScope*> inherited;
  int parents = 0;
  bool is_patched = false;
  for (const std::size_t number : roots_.Of(kustomization.object.path)) {
    const Release& parent = kustomizations_[number];
    if (&parent == &kustomization) continue;
    ++parents;
    if (parent.scope != nullptr) inherited.push_back(parent.scope);
    for (const Value& patch :
         doc::Items(FieldAt(parent.object.document.root, {"spec"}), "patches")) {
      if (!PatchSelects(FieldAt(patch, {"target"}), child)) continue;
      const Value body = yaml::Parse(patch.StringAt("patch"), arena_).value_or(Value::Null());
      const Value added = FieldAt(body, {"spec", "postBuild"});
      if (added.is_map()) out = MergeValues(out, added, arena_);
      is_patched = is_patched || added.is_map();
    }
  }
  // With several parents the inherited values are ambiguous and stay unknown.
  Substituted result;
  result.object = out;
  if (out.is_map() && inherited.size() == 1) result = Substitute(out, *inherited[0], arena_);
  // The result of several parents' patches is ambiguous too, because each parent applies only its
  // own.
  if (is_patched && parents > 1) result.unresolved.push_back({doc::Path{"postBuild"}, {}});
  return result;
}

// Returns a ConfigMap or Secret that supplies variables, with the variables in it substituted. It
// is returned as written unless exactly one Kustomization deploys it and sets all of them.
Value FluxVariables::AsDeployed(const GitOpsIndex::Object& source) {
  const Value& written = source.document.root;
  std::vector<const VariableScope*> scopes;
  for (const std::size_t number : roots_.Of(source.path))
    scopes.push_back(kustomizations_[number].scope);
  if (scopes.size() != 1 || scopes[0] == nullptr) return written;
  const Substituted deployed = Substitute(written, *scopes[0], arena_);
  return deployed.unresolved.empty() ? deployed.object : written;
}

// Collects the variables that the Kustomization substitutes. Returns null if it substitutes
// nothing.
const VariableScope* FluxVariables::MakeScope(const Release& kustomization) {
  const Substituted inherited = PostBuildOf(kustomization);
  const Value& post_build = inherited.object;
  if (!post_build.is_map()) return nullptr;
  VariableScope& scope = scopes_.emplace_back();
  scope.files.push_back(kustomization.object.path);
  scope.release = DeployerOf(kustomization.object.document);
  scope.is_known = !kustomization.is_path_guessed;
  NoteRefusedNames(kustomization.object.document, {"spec", "postBuild", "substitute"}, scope);
  const auto set = [&scope](std::string_view name, std::optional<std::string> value) {
    if (value) std::erase(*value, '\n');
    if (value && value->contains("${")) value.reset();
    scope.values[std::string(name)] = std::move(value);
    scope.certain.emplace(name);
  };
  for (const Value& reference : doc::Items(post_build, "substituteFrom")) {
    const std::string_view kind = reference.StringAt("kind", "ConfigMap");
    const GitOpsIndex::Object* source =
        index_.Find(kind, reference.StringAt("name"), kustomization.object.document);
    if (source == nullptr) {
      // Even an optional source may exist in the cluster, and later sources take precedence.
      scope.missing_source =
          arena_.Join({kind, " ", reference.StringAt("name"),
                       ", which is missing, ambiguous or patched in the repository"});
      scope.certain.clear();
      continue;
    }
    scope.files.push_back(source->path);
    if (source->document.kind == "Secret") scope.secrets.push_back(source->document.root);
    for (const char* field : {"data", "stringData"})
      NoteRefusedNames(source->document, {field}, scope);
    for (const auto& [name, value] : DataOf(AsDeployed(*source))) set(name, value);
  }
  if (const Value listed = FieldAt(post_build, {"substitute"}); listed.is_map()) {
    for (const auto& [name, value] : listed.as_map()) {
      set(name.as_string(),
          value.is_string() ? std::string(value.as_string()) : json::ToString(value));
    }
  }
  for (const UnresolvedVariable& variable : inherited.unresolved) {
    if (scope.missing_source.empty()) scope.missing_source = "a parent Kustomization";
    if (variable.path.front().key == "substitute") {
      scope.certain.erase(variable.path.back().key);
    } else {
      scope.certain.clear();
    }
  }
  const auto changes_variables = [](const OutsideChange& change) {
    return change.field.pointer.starts_with("/spec/postBuild");
  };
  if (!scope.refused_names.empty() &&
      std::ranges::any_of(index_.ChangesTo(kustomization.object.document), changes_variables))
    scope.refused_names.clear();
  for (const auto& [name, value] : fallback_.values) set(name, value);
  // Without any variable, Flux leaves even `${NAME:=default}` as it is.
  const bool is_idle = scope.values.empty() && scope.missing_source.empty() &&
                       post_build.StringAt("substituteStrategy") != "Always";
  return is_idle ? nullptr : &scope;
}

// Returns the sets of variables with which the objects of this file or rendered output are
// deployed.
std::vector<const VariableScope*> FluxVariables::ScopesOf(std::string_view input) {
  if (const auto output = helm_outputs_.find(input); output != helm_outputs_.end())
    return {&output->second};
  if (!is_loaded_) Load();
  if (kustomizations_.empty()) return {&fallback_};
  const std::string path = SourcePath(input);
  const auto owners = owners_.find(input);
  std::vector<Release> releases;
  for (const std::size_t number : roots_.Of(path)) releases.push_back(kustomizations_[number]);
  if (releases.empty()) return {&fallback_};
  for (const GitOpsIndex::Object* other : index_.DeployersOf(path)) {
    if (other->document.kind.starts_with("Application") || other->document.kind == "FluxInstance")
      releases.push_back({*other});
  }
  std::erase_if(releases, [&](const Release& one) {
    return owners != owners_.end() && !owners->second.contains(ReleaseId(one.object.document));
  });
  // Naming one cluster's directory on the command line selects that cluster.
  for (const bool is_input : {true, false}) {
    std::vector<const VariableScope*> scopes;
    for (const Release& one : releases) {
      if (one.scope != nullptr && one.object.is_input == is_input) scopes.push_back(one.scope);
    }
    if (scopes.empty()) continue;
    for (const Release& one : releases) {
      if (one.scope != nullptr || (is_input && !one.object.is_input)) continue;
      const auto [plain, is_new] = plain_.try_emplace(one.object.path);
      if (is_new) {
        plain->second.mode = VariableScope::Mode::kTypedFields;
        plain->second.files = {one.object.path};
        plain->second.release = DeployerOf(one.object.document);
      }
      scopes.push_back(&plain->second);
    }
    return scopes;
  }
  return {&fallback_};
}

bool HasVariables(const input::Document& document, base::Arena& arena) {
  // The items of a List share one text, which must not be searched once for each of them.
  return document.prefix.empty()
             ? document.source.text().contains("${")
             : Substitute(document.root, VariableScope(), arena).scope != nullptr;
}

std::vector<RefusedField> FluxVariables::RefusedFieldsOf(const input::Document& document) {
  std::vector<RefusedField> fields;
  for (const VariableScope* scope : ScopesOf(document.input))
    std::ranges::move(FindRefusedFields(document, *scope), std::back_inserter(fields));
  return fields;
}

base::ErrorList FluxVariables::RefusedNamesOf(const input::Document& document) {
  std::vector<const VariableScope*> scopes = ScopesOf(document.input);
  if (document.kind == "Kustomization") {
    if (!is_loaded_) Load();
    for (const Release& one : kustomizations_) {
      const input::Document& own = one.object.document;
      // A Kustomization that deploys another repository has no scope yet.
      if (own.name() == document.name() && ReleaseId(own) == ReleaseId(document))
        scopes.push_back(one.has_path ? one.scope : MakeScope(one));
    }
  }
  base::ErrorList warnings;
  for (const VariableScope* scope : scopes) {
    if (scope != nullptr) std::ranges::copy(scope->refused_names, std::back_inserter(warnings));
  }
  return warnings;
}

bool FluxVariables::Deploys(std::string_view input) {
  if (helm_outputs_.contains(input)) return false;
  if (!is_loaded_) Load();
  return !roots_.empty() && !roots_.Of(SourcePath(input)).empty();
}

std::vector<Substituted> FluxVariables::VariantsByScope(const input::Document& document,
                                                        base::Arena& arena) {
  std::vector<Substituted> variants;
  if (!HasVariables(document, arena)) return variants;
  for (const VariableScope* scope : ScopesOf(document.input)) {
    Substituted variant = Substitute(document.root, *scope, arena);
    if (scope->mode == VariableScope::Mode::kTypedFields && !variants.empty()) {
      // This release substitutes nothing. The object is checked as written, unless a field's type
      // cannot hold the `${VAR}` text.
      if (variant.scope != nullptr) {
        variant.unresolved.insert(
            variant.unresolved.begin(),
            {{}, ShownPath(scope->files.front()) + " deploys it without substituting variables"});
      }
      variant.scope = scope;
    }
    if (variant.scope != nullptr) variants.push_back(std::move(variant));
  }
  return variants;
}

std::vector<Substituted> FluxVariables::Variants(const input::Document& document,
                                                 base::Arena& arena) {
  std::vector<Substituted> variants;
  std::vector<Deployer> all;
  for (Substituted& variant : VariantsByScope(document, arena)) {
    const Deployer& release = variant.scope->release;
    const auto is_same = [&](const Substituted& other) {
      return other.unknown.size() == variant.unknown.size() &&
             doc::DataEqual(other.object, variant.object);
    };
    auto same = std::ranges::find_if(variants, is_same);
    if (same == variants.end()) {
      same = variants.insert(same, std::move(variant));
    } else if (same->unresolved.empty()) {
      same->unresolved = std::move(variant.unresolved);
    }
    if (release.name.empty()) continue;
    same->deployers.of_form.push_back(release);
    all.push_back(release);
  }
  for (Substituted& variant : variants) variant.deployers.of_source = all;
  return variants;
}

}  // namespace portcullis::project
