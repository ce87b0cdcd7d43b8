// Computes the keys under which a baseline (the committed file of accepted problems) lists
// warnings, invalid inputs and inputs that could not be checked, such as a chart that was not
// rendered. A key may include a digest of the "unread" content, which no policy has checked.

#include "baseline/input_identities.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>

#include "baseline/digests.h"
#include "baseline/secret_values.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"
#include "project/graph/build.h"
#include "project/graph/changes.h"
#include "project/system/paths.h"
#include "report/findings.h"

namespace portcullis::baseline {
namespace {

// Returns the files that the chart or kustomization at `path` is built from.
std::set<std::string> FilesOfInput(project::Graph& graph, const std::string& path) {
  const std::string root = project::AbsolutePath(path);
  if (graph.ChartIn(root) == nullptr) return project::KustomizeBuild(graph, root, {}).paths();
  std::set<std::string> files;
  for (const std::string& file : project::VisibleFilesBelow(root)) {
    if (file.ends_with(".yaml") || file.ends_with(".yml") ||
        !graph.ChartAround(std::filesystem::path(file).parent_path()).empty())
      files.insert(file);
  }
  return files;
}

// Masks likely passwords in each text and, if `files.patches` is set, the values that patches may
// write into Secrets.
std::vector<std::string> AllWithoutPasswords(std::vector<std::string> texts,
                                             const InputFiles& files) {
  for (std::string& text : texts) {
    std::string hidden =
        WithoutPasswords(files.patches == nullptr ? text : files.patches->Hide(text, files.graph));
    if (files.index != nullptr)
      hidden = files.patches->HideInTemplates(text, std::move(hidden), files.graph);
    text = std::move(hidden);
  }
  return texts;
}

// Returns a digest of the Kustomize patches whose data is masked although they select only
// ConfigMaps. The result is empty if there is no such patch, so that the stored digests of all
// other inputs stay valid.
std::string DigestOfConfigMapPatches(const InputFiles& files, const std::string& directory,
                                     const std::string& edits = {}) {
  if (files.index == nullptr) return {};
  const std::vector<std::string> texts =
      files.patches->ConfigMapPatches(files.graph, directory, edits);
  return texts.empty() ? "" : UnreadDigest(texts, kDigestRules);
}

// Returns the digest of the ConfigMap patches of a kustomization, or of a Flux or Argo CD object,
// that could not be built.
std::string DigestOfConfigMapPatches(const InputFiles& files,
                                     const project::UncheckedInput& unchecked) {
  if (files.index == nullptr || unchecked.reason.unread.empty()) return {};
  if (unchecked.document == nullptr)
    return DigestOfConfigMapPatches(files, project::SourcePath(unchecked.file));
  std::string parts;
  for (const auto& [directory, edits] : project::EditsOf(*unchecked.document, *files.index))
    parts += DigestOfConfigMapPatches(files, directory, edits);
  return parts;
}

// Returns the contents of the files, with the patches for Secrets removed.
std::vector<std::string> TextsWithoutSecretPatches(project::Graph& graph,
                                                   std::set<std::string> files) {
  std::vector<std::string> texts;
  for (const std::string& directory : graph.Kustomizations()) {
    const project::Kustomization& kustomization = *graph.KustomizationIn(directory);
    if (files.erase(kustomization.file) != 0)
      texts.push_back(project::WithoutSecretPatches(kustomization, files));
  }
  std::ranges::move(TextsOf(files), std::back_inserter(texts));
  return texts;
}

// Returns the concatenated digests of the files that the input at `path` is built from, with
// secrets left out.
std::string DigestOfFiles(const InputFiles& files, const std::string& path) {
  std::string parts = TextsDigest(AllWithoutPasswords(
      TextsWithoutSecretPatches(files.graph, files.WithoutSecrets(path)), files));
  if (files.graph.ChartIn(project::AbsolutePath(path)) != nullptr) return parts;
  const project::KustomizeBuild build(files.graph, project::AbsolutePath(path), {});
  for (const project::Kustomization* one : build.kustomizations())
    parts += DigestOfConfigMapPatches(files, one->directory);
  return parts;
}

std::string FieldOf(const base::Error& warning, const input::Document& object) {
  return warning.path.empty() ? doc::RenderPath(project::FieldAtPlace(object, warning.span))
                              : warning.path;
}

Identity IdentityInObject(const base::Error& warning, const input::Document& object,
                          const std::string& field) {
  return {.section = Section::kWarnings,
          .part = CodeName(warning.code),
          .object = report::IdOf(object.root).ToString(),
          .field = StablePath(object.root, field),
          .digest = ValueDigest(object.root, field),
          .source = std::string(object.input)};
}

// Returns the identity of a warning whose object is not known.
Identity IdentityInText(const base::Error& warning, std::string_view input) {
  Identity id{.section = Section::kWarnings,
              .part = CodeName(warning.code),
              .field = warning.path,
              .source = std::string(input)};
  // The source will become the whole chart, so keep the template's name here.
  if (const std::string file(input::RenderedSource(input)); file != input && project::IsFile(file))
    id.object = project::FileNameOf(file);
  return id;
}

}  // namespace

std::set<std::string> InputFiles::All(const std::string& path) const {
  std::set<std::string> files = FilesOfInput(graph, path);
  files.erase(project::AbsolutePath(baseline));
  return files;
}

std::set<std::string> InputFiles::WithoutSecrets(const std::string& path) const {
  std::set<std::string> files = All(path);
  for (const std::string& directory : graph.Kustomizations()) {
    for (const std::string& file : project::SecretFilesOf(*graph.KustomizationIn(directory)))
      files.erase(file);
  }
  return files;
}

std::vector<std::string> TextsOf(const std::set<std::string>& files) {
  std::vector<std::string> texts;
  for (const std::string& file : files) {
    if (project::IsFile(file)) texts.push_back(project::FileText(file));
  }
  std::ranges::sort(texts);
  return texts;
}

std::string DigestOfUnread(project::Gap gap, const std::vector<std::string>& texts,
                           const DigestRules& rules) {
  if (texts.empty()) return {};
  // A template is hashed as written, because its `{{ }}` actions may be inside YAML comments or may
  // parse as something else.
  return gap == project::Gap::kTemplate ? TextsDigest(texts, rules) : UnreadDigest(texts, rules);
}

std::string StoredDigest(const std::string& parts) {
  return parts.empty() ? parts : ShortDigest("current " + parts);
}

std::string CodeName(base::ErrorCode code) {
  using enum base::ErrorCode;
  constexpr std::pair<base::ErrorCode, const char*> kNames[] = {
      {kSyntax, "syntax"},           {kInvalid, "invalid"},
      {kRequired, "required"},       {kDuplicate, "duplicate"},
      {kUnsupported, "unsupported"}, {kForbidden, "forbidden"},
      {kTooMany, "too-many"},        {kUnknownField, "unknown-field"},
      {kNotFound, "not-found"},      {kResourceLimit, "limit"}};
  for (const auto& [known, name] : kNames) {
    if (known == code) return name;
  }
  return "refused";
}

Identity IdentityOfUnchecked(const project::UncheckedInput& unchecked, const InputFiles& files,
                             const DigestRules& rules) {
  const project::UncheckedReason& reason = unchecked.reason;
  const std::string_view gap = project::kGapNames[static_cast<std::size_t>(reason.gap)];
  Identity id{.section = Section::kUnchecked,
              .check = std::string(reason.error ? kInvalidClass : gap),
              .part = reason.code,
              .object = unchecked.object,
              .source = std::string(unchecked.file)};
  const doc::Value& object = unchecked.unread;
  if (!object.is_map()) {
    std::string parts =
        DigestOfUnread(reason.gap, AllWithoutPasswords(reason.unread, files), rules);
    if (!reason.verbatim.empty()) parts += TextsDigest(reason.verbatim);
    if (reason.possible)
      parts += " and " + UnreadDigest(AllWithoutPasswords(*reason.possible, files), rules);
    if (!reason.unbuilt.empty()) parts += DigestOfFiles(files, reason.unbuilt);
    id.digest = StoredDigest(parts + DigestOfConfigMapPatches(files, unchecked));
  } else if (reason.gap == project::Gap::kSchema) {
    // Only the object's schema is missing. Policies still see every value, so the digest needs only
    // the field names, which could be misspelt.
    id.digest = project::IsRelease(object.StringAt("apiVersion"), object.StringAt("kind"))
                    ? ReleaseFieldsDigest(object)
                    : FieldsDigest(object);
  } else {
    base::Arena arena;
    id.digest = StoredDigest(UnreadDigest(doc::WithoutEntry(arena, object, "metadata"), rules));
  }
  return id;
}

Identity IdentityOfError(const base::Error& error, const input::Document* object,
                         const InputFiles& files) {
  Identity id{.section = Section::kUnchecked,
              .check = std::string(kInvalidClass),
              .part = CodeName(error.code),
              .source = error.span.file};
  if (object != nullptr) {
    base::Arena arena;
    id.source = object->input;
    id.object = report::IdOf(object->root).ToString();
    id.digest = ObjectDigest(WithoutSecretValues(object->root, arena));
  } else {
    id.digest = StoredDigest(DigestOfFiles(files, id.source));
  }
  return id;
}

const input::Document* WarningObserver::ObjectAt(const base::SourceSpan& place) {
  if (place.line == 0 || !project::IsFile(place.file)) return nullptr;
  if (parsed_ != place.file) {
    parsed_ = place.file;
    objects_.clear();
    arena_.Reset();
    input::DocumentStream stream({{.path = place.file, .may_repeat_keys = true}},
                                 {.arena = &arena_});
    for (input::Document object; stream.Next(&object);) {
      // The stream's own file names do not outlive the stream.
      object.file = object.input = parsed_;
      objects_.push_back(object);
    }
  }
  const auto after = std::ranges::upper_bound(
      objects_, place.line, {},
      [](const input::Document& object) { return object.Locate({}).line; });
  return after == objects_.begin() ? nullptr : &after[-1];
}

Identity WarningObserver::IdentityOf(const base::Error& warning, const input::Document* object) {
  if (object == nullptr || object->file != warning.span.file) object = ObjectAt(warning.span);
  return object == nullptr ? IdentityInText(warning, warning.span.file)
                           : IdentityInObject(warning, *object, FieldOf(warning, *object));
}

std::optional<BuiltWarning> IdentifyBuiltWarning(const base::Error& warning,
                                                 project::BuiltPolicies& policies) {
  const input::Document* policy = policies.Find(warning);
  if (policy == nullptr) return std::nullopt;
  const std::string field = FieldOf(warning, *policy);
  BuiltWarning out{IdentityInObject(warning, *policy, field)};
  out.id.source = policies.SourceOf(*policy);
  // Of several policies with one name, the last was evaluated, so its entries are tried first.
  for (const input::Document& plain : policies.PlainFormsOf(*policy) | std::views::reverse) {
    out.former.push_back(project::IsRendered(plain.input)
                             ? IdentityInText(warning, plain.input)
                             : IdentityInObject(warning, plain, field));
  }
  return out;
}

}  // namespace portcullis::baseline
