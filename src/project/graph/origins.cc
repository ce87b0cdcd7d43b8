#include "project/graph/origins.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>

#include "doc/accessors.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/graph/build.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Translates `path` from the document `from` to the document `to`, and returns as much of it as
// exists there. List items are matched by keys such as `name`.
doc::Path SamePathIn(const Value& to, const Value& from, doc::PathView path) {
  if (path.empty()) return {};
  doc::PathStep step = path.front();
  const Value* item = doc::Lookup(from, path.first(1));
  if (item != nullptr && step.is_index() && to.is_list()) {
    const auto is_same = [item](const Value& other) {
      for (const char* key : {"mountPath", "containerPort", "name", "port"}) {
        if (item->Find(key) != nullptr)
          return doc::DataEqual(FieldAt(*item, {key}), FieldAt(other, {key}));
      }
      return doc::DataEqual(*item, other);
    };
    const auto same = std::ranges::find_if(to.as_list(), is_same);
    if (same != to.as_list().end() || item->Find("name") != nullptr)
      step.index = same - to.as_list().begin();
  }
  const Value* below = doc::Lookup(to, {&step, 1});
  if (below == nullptr) return {};
  doc::Path out = SamePathIn(*below, item == nullptr ? Value::Null() : *item, path.subspan(1));
  out.insert(out.begin(), step);
  return out;
}

// Returns the path within a patch at which it sets the field, or nullopt if it does not. For a JSON
// Patch operation without a value, such as `remove`, the path leads into that operation.
std::optional<doc::Path> PathInPatch(const Value& patch, const Value& object, doc::PathView path) {
  if (!patch.is_list()) {
    doc::Path found = SamePathIn(patch, object, path);
    return found.size() == path.size() ? std::optional(std::move(found)) : std::nullopt;
  }
  for (std::size_t i = patch.size(); i-- != 0;) {
    const Value& operation = patch.as_list()[i];
    const auto tokens = doc::ParsePointer(operation.StringAt("path")).value_or({""});
    const std::size_t shared = std::min(tokens.size(), path.size());
    const auto is_same = [](const std::string& token, const doc::PathStep& step) {
      return step.is_index() || step.key == token;
    };
    if (operation.StringAt("op") == "test" ||
        !std::ranges::equal(std::span(tokens).first(shared), path.first(shared), is_same))
      continue;
    const Value* above = doc::Lookup(object, path.first(shared));
    const Value value = FieldAt(operation, {"value"});
    doc::Path found =
        SamePathIn(value, above == nullptr ? Value::Null() : *above, path.subspan(shared));
    if (found.size() != path.size() - shared) continue;
    found.insert(found.begin(), {static_cast<std::int64_t>(i), "value"});
    return found;
  }
  return std::nullopt;
}

using NodeTest = std::function<bool(const doc::Path&, const Value&)>;

// Searches `value` depth first, and extends `path` to the first node that `fits` accepts. Returns
// false if there is none.
bool FindNode(const Value& value, const NodeTest& fits, doc::Path& path) {
  if (!path.empty() && fits(path, value)) return true;
  for (std::size_t i = 0; (value.is_map() || value.is_list()) && i < value.size(); ++i) {
    path.push_back(value.is_map() ? doc::PathStep(std::string(value.as_map()[i].key.as_string()))
                                  : doc::PathStep(static_cast<std::int64_t>(i)));
    if (FindNode(value.is_map() ? value.as_map()[i].value : value.as_list()[i], fits, path))
      return true;
    path.pop_back();
  }
  return false;
}

// Returns true if the setting `given`, at `at` in a kustomization or release, gives the field this
// value. It covers settings other than patches, such as `images` or `namespace`.
bool IsSetter(const doc::Path& at, const Value& given, const std::string& field,
              const Value& value) {
  const auto is_under = [&at](const char* key) {
    return std::ranges::count(at, doc::PathStep(key)) != 0;
  };
  const std::string& key = at.back().key;
  if (field == "image" && value.is_string() && is_under("images") && given.is_string()) {
    const std::string text(given.as_string());
    if (key == "newName") return value.as_string().starts_with(text);
    if (key == "newTag") return value.as_string().ends_with(":" + text);
    return key != "name" && value.as_string().ends_with(text.substr(text.find('=') + 1));
  }
  if (!doc::DataEqual(given, value)) return false;
  if (field == "replicas") return key == "count";
  if (field == "namespace")
    return !is_under("metadata") && (key == field || key == "targetNamespace");
  return key == field && (is_under("commonLabels") || is_under("pairs") ||
                          is_under("commonAnnotations") || is_under("commonMetadata"));
}

}  // namespace

// Adds the objects that the kustomization and its components generate, and updates the names and
// namespaces in `sources` as Kustomize would.
void Origins::Apply(const Kustomization& kustomization, std::vector<Source>& sources) {
  for (const Kustomization* one : graph_.WithComponents(kustomization)) {
    for (const auto& [member, kind] :
         {std::pair{"configMapGenerator", "ConfigMap"}, std::pair{"secretGenerator", "Secret"}}) {
      const auto items = doc::Items(one->document.written, member);
      for (std::size_t i = 0; i < items.size(); ++i) {
        input::Document item = one->document;
        item.place = doc::FindPlace(item.written, item.place,
                                    doc::Path{member, static_cast<std::int64_t>(i)})
                         .value;
        item.root = item.written = items[i];
        sources.push_back({item, kind, std::string(items[i].StringAt("name")), {}});
      }
    }
    for (Source& source : sources) {
      for (const PatchFields& patch : graph_.PatchesOf(*one)) {
        const auto name = std::ranges::find(patch.fields, "/metadata/name", &PatchedField::pointer);
        if (patch.body.root.is_list() && name != patch.fields.end() && name->value.is_string() &&
            patch.MaySelect(source.document))
          source.name = name->value.as_string();
      }
      source.name.insert(0, one->root.StringAt("namePrefix"))
          .append(one->root.StringAt("nameSuffix"));
      if (SetsNamespace(one)) source.ns = one->root.StringAt("namespace");
      source.layers.push_back(one);
    }
  }
}

const std::vector<Origins::Source>& Origins::SourcesIn(const std::string& path) {
  const auto [known, is_new] = sources_.try_emplace(path);
  if (!is_new) return known->second;
  std::vector<Source> sources;
  if (IsFile(path) && (input::HasManifestExtension(path) || graph_.IsListed(path))) {
    input::DocumentStream stream({{.path = path, .kustomized = true}}, {.arena = &arena_});
    for (input::Document one; stream.Next(&one);) {
      one.file = one.input;  // Any other name would dangle once the stream is destroyed.
      sources.push_back(
          {one, one.kind, std::string(one.name()), std::string(one.namespace_name())});
    }
  }
  for (const std::string& entry : graph_.EntriesOf(path))
    std::ranges::copy(SourcesIn(entry), std::back_inserter(sources));
  // A Component is not applied here, but with the kustomization that uses it, because it changes
  // all objects of that kustomization.
  if (graph_.IsBuildable(path)) Apply(*graph_.KustomizationIn(path), sources);
  return known->second = std::move(sources);
}

void Origins::LoadSources(const input::Document& object, Build& build) {
  if (build.sources) return;
  const std::string path = SourcePath(object.input);
  const Kustomization& edits = graph_.EditsIn(path, build.edits);
  std::vector<Source> sources = SourcesIn(path);
  for (const std::string& part : edits.parts)
    std::ranges::copy(SourcesIn(part), std::back_inserter(sources));
  Apply(edits, sources);
  build.sources.emplace();
  // Each source is also indexed by its original name and by its kind alone, because Kustomize does
  // not rename some kinds, and a release may replace a prefix.
  for (const Source& source : sources) {
    for (const std::string& name :
         std::set{source.name, std::string(source.document.name()), std::string()})
      build.sources->emplace(std::string(source.kind) + "/" + name, source);
  }
}

std::string_view Origins::WithoutHash(const input::Document& object, std::string_view name) {
  constexpr std::size_t kHashSize = 10;
  const std::size_t dash = name.find_last_not_of("2456789bcdfghkmt");
  if (dash == name.npos || dash == 0 || name[dash] != '-' || name.size() - dash != kHashSize + 1)
    return name;
  const auto build = builds_.find(object.input);
  if (build == builds_.end()) return name;
  LoadSources(object, build->second);
  const std::string_view plain = name.substr(0, dash);
  for (const std::string kind : {"ConfigMap/", "Secret/"}) {
    for (auto [at, last] = build->second.sources->equal_range(kind + std::string(plain));
         at != last; ++at) {
      if (at->second.document.root.Find("kind") == nullptr) return plain;
    }
  }
  return name;
}

const Origins::Source* Origins::SourceOf(const input::Document& object, Build& build) {
  LoadSources(object, build);
  const std::string kind = std::string(object.kind) + "/";
  const std::string key =
      kind + std::string(FieldAt(object.written, {"metadata"}).StringAt("name"));
  const Source* best = nullptr;
  const auto rank = [&](const Source& one) {
    return std::pair(one.name == object.name(), one.ns == object.namespace_name());
  };
  // The name of a generated object ends with a digest.
  for (const std::string& name : {key, key.substr(0, key.rfind('-'))}) {
    for (auto [at, last] = build.sources->equal_range(name); at != last; ++at) {
      const bool fits = name == key || at->second.document.root.Find("kind") == nullptr;
      if (fits && (best == nullptr || rank(at->second) > rank(*best))) best = &at->second;
    }
  }
  // If no name matches, the only source of this kind is the origin, unless the build may take in
  // objects from elsewhere.
  if (best == nullptr && build.sources->count(kind) == 1 &&
      KustomizeBuild(graph_, SourcePath(object.input), build.edits).IsSelfContained())
    return &build.sources->find(kind)->second;
  return best;
}

void Origins::AddRemoteChart(const std::string& name, const input::Document& release) {
  // The release may come from a remote chart itself.
  const auto parent = releases_.find(release.input);
  releases_[name] = parent == releases_.end() ? release : parent->second;
}

std::optional<base::SourceSpan> Origins::PlaceOfRelease(std::string_view name) {
  const auto release = releases_.find(name);
  if (release == releases_.end()) return std::nullopt;
  return PlaceOf(release->second);
}

base::SourceSpan Origins::PlaceOf(const input::Document& object) {
  base::SourceSpan place = Locate(object, {}).value_or(object.Locate({}));
  if (!place.file.ends_with(input::kRenderedMark)) return place;
  return {std::string(input::RenderedSource(place.file)), 0, 0};
}

std::string Origins::KeyOf(const input::Document& object) {
  return AbsolutePath(PlaceOf(object).file) + "\n" + std::string(object.kind) + " " +
         std::string(object.name());
}

std::optional<base::SourceSpan> Origins::Locate(const input::Document& object, doc::PathView path) {
  if (auto release = PlaceOfRelease(object.input)) return release;
  const auto build = builds_.find(object.input);
  const Source* source = build == builds_.end() ? nullptr : SourceOf(object, build->second);
  if (source == nullptr) return std::nullopt;
  const auto shown = [&](base::SourceSpan span) {
    if (!object.input.starts_with('/') && span.file.starts_with('/'))
      span.file = ShownPath(span.file);
    return span;
  };
  // An absent field is compared as null, because a patch removes a field by setting it to null.
  const std::size_t present = SamePathIn(object.written, object.written, path).size();
  const bool is_absent = present < path.size();
  path = path.first(present + (is_absent ? 1 : 0));
  const auto is_value = [&](const Value& holder, doc::PathView at) {
    const Value* given = doc::Lookup(holder, at);
    return is_absent
               ? given == nullptr || given->is_null()
               : given != nullptr && doc::DataEqual(*given, doc::ValueAt(object.written, path));
  };
  const doc::Path own = SamePathIn(source->document.written, object.written, path);
  if (path.empty() ||
      (own.size() == present && (is_absent || is_value(source->document.written, own))))
    return shown(source->document.Locate(own));
  // The first pass looks for a setting or patch with exactly this value. The second takes the last
  // patch that touches the field.
  for (const bool is_exact : {true, false}) {
    for (const Kustomization* layer : std::views::reverse(source->layers)) {
      const input::Document& holder = layer->file.empty() ? build->second.release : layer->document;
      doc::Path at;
      if (is_exact && !is_absent &&
          FindNode(
              holder.written,
              [&](const doc::Path& node, const Value& given) {
                return IsSetter(node, given, path.back().key, doc::ValueAt(object.written, path));
              },
              at))
        return Locate(holder, at).value_or(shown(holder.Locate(at)));
      for (const PatchFields& patch : std::views::reverse(graph_.PatchesOf(*layer))) {
        const std::string_view name = patch.target.StringAt("name");
        if (!patch.MaySelect(source->document) ||
            (object.name().find(name) == name.npos && name.find_first_of("*+?|[(") == name.npos))
          continue;
        const auto found =
            PathInPatch(patch.body.root, object.written, is_exact ? path : path.first(present));
        if (!found || (is_exact && !is_value(patch.body.root, *found))) continue;
        if (patch.text.empty()) return shown(patch.body.Locate(*found));
        const auto is_text = [&](const doc::Path&, const Value& given) {
          return given.is_string() && given.as_string() == patch.text;
        };
        if (!FindNode(holder.written, is_text, at)) continue;
        const std::size_t offset = patch.text.find(patch.body.source.text()) +
                                   doc::FindPlace(patch.body.written, patch.body.place, *found).key;
        return Locate(holder, at).value_or(shown(holder.LocateCharacter(at, offset)));
      }
    }
  }
  return shown(source->document.Locate({}));
}

}  // namespace portcullis::project
