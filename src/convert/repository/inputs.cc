// Reads the files and directories given to `convert`, and sorts their documents into classic
// policies, exceptions, CRDs, Kyverno tests, deployment settings and existing CEL policies.

#include "convert/repository/inputs.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include "convert/convert.h"
#include "doc/accessors.h"
#include "model/exception.h"
#include "policy/common/kinds.h"
#include "project/files/file_kind.h"
#include "project/graph/kustomization.h"
#include "world/policy_sources.h"
#include "yaml/events.h"

namespace portcullis::convert {
namespace {

namespace fs = std::filesystem;

bool IsKyvernoTestFile(const fs::path& file) { return file.stem() == "kyverno-test"; }

// Returns true if `value` is an object that satisfies `test`, or a list that contains one.
bool HasObject(const doc::Value& value, bool (*test)(const doc::Value&)) {
  const auto items = value.is_list() ? value.as_list() : doc::Items(value, "items");
  return (value.is_map() && test(value)) ||
         std::ranges::any_of(items, [&](const doc::Value& one) { return HasObject(one, test); });
}

bool IsKyvernoTest(const doc::Value& object) {
  // The old form of a test has no kind.
  if (object.Find("kind") == nullptr)
    return !doc::StringsAt(object, "policies").empty() &&
           !doc::StringsAt(object, "resources").empty() && !doc::Items(object, "results").empty();
  return object.StringAt("kind") == "Test" &&
         object.StringAt("apiVersion").starts_with("cli.kyverno.io/");
}

bool IsOfClassicApi(const doc::Value& object) {
  const std::string_view kind = object.StringAt("kind");
  return object.StringAt("apiVersion").starts_with("kyverno.io/") &&
         (kind.ends_with("Policy") || kind == "PolicyException" || kind.ends_with("PolicyList"));
}

// Returns true if the object is in one of the API groups that `convert` writes.
bool IsOfTargetApi(const doc::Value& object) {
  const std::string_view version = object.StringAt("apiVersion");
  return version.starts_with("policies.kyverno.io/") ||
         version.starts_with("admissionregistration.k8s.io/");
}

// Returns the key under which two new or existing policies count as the same object in a cluster.
std::string KeyOfTarget(const input::Document& document) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.kind);
  if (kind != nullptr ? !kind->namespaced : document.kind != "PolicyException")
    return world::KeyOfObject(document, "");
  return world::KeyOfObject(
      document, document.namespace_name().empty() ? "default" : document.namespace_name());
}

bool IsDefinition(const doc::Value& object) {
  return object.StringAt("kind") == "CustomResourceDefinition";
}

bool MentionsClassicApi(std::string_view text) {
  const auto mentions = [&](std::string_view word) { return text.find(word) != text.npos; };
  return mentions("Policy") &&
         (mentions(" kyverno.io/v") || mentions("\"kyverno.io/v") || mentions("'kyverno.io/v"));
}

// Returns true if a Helm chart may install classic policies, either itself or through the
// kyverno-policies chart as a dependency. It searches the text, because templates cannot be parsed.
bool MayInstallClassicPolicies(const fs::path& chart) {
  return std::ranges::any_of(
      project::VisibleFilesBelow(chart.string()), [](const std::string& file) {
        const std::string text = project::FileText(file);
        return MentionsClassicApi(text) || text.find("ClusterPolicy") != text.npos ||
               text.find("kyverno-policies") != text.npos;
      });
}

// Returns true if the document may hold patches or Flux variables. This filter only saves memory
// and time.
bool MayChangePolicies(const input::Document& document) {
  const auto mentions = [&](std::string_view word) {
    return project::Mentions(document.source.text(), word);
  };
  return !IsDefinition(document.root) && !IsOfClassicApi(document.root) &&
         (project::IsKustomizationName(document.input) || document.kind == "ConfigMap" ||
          document.api_version == "builtin" || mentions("patch") || mentions("postBuild") ||
          mentions("autogen-controllers"));
}

bool LiesIn(const fs::path& path, const fs::path& directory) {
  return std::mismatch(directory.begin(), directory.end(), path.begin(), path.end()).first ==
         directory.end();
}

// Returns the manifest files below `directory`. Hidden directories are included, because policy
// libraries keep their tests there.
std::vector<fs::path> ManifestFilesBelow(const fs::path& directory, std::error_code& error) {
  std::vector<fs::path> out;
  for (fs::recursive_directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    const fs::path extension = it->path().extension();
    if (it->path().filename() == ".git") it.disable_recursion_pending();
    if (extension == ".yaml" || extension == ".yml" || extension == ".json" ||
        (it->path().filename() == "Kustomization" && project::IsFile(it->path().string())))
      out.push_back(it->path());
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace

fs::path ResolvedPath(const fs::path& path) {
  std::error_code error;
  const fs::path resolved = fs::weakly_canonical(fs::absolute(path, error), error);
  return error ? path : resolved;
}

std::vector<fs::path> FilesOf(const input::Document& test, const doc::Value& name) {
  if (!name.is_string() || name.size() == 0) return {};
  const std::string path =
      (fs::path(test.input).parent_path() / name.as_string()).lexically_normal().string();
  // Skip standard input, pipes and devices, as reading them would block.
  if (std::error_code error; path == "-" || fs::is_other(path, error)) return {};
  input::Diagnostics problems;
  std::vector<fs::path> out;
  for (const input::InputFile& file : input::ExpandPaths({&path, 1}, &problems)) {
    if (!IsKyvernoTestFile(file.path) && ResolvedPath(file.path) != ResolvedPath(test.input))
      out.emplace_back(file.path);
  }
  return out;
}

Inputs::Inputs(std::span<const std::string> paths, std::span<const std::string> crds, Report report)
    : report_(std::move(report)) {
  for (const std::string& path : paths) AddPath(path);
  // Read the policies and exceptions that the tests refer to. Tests found in those files are not
  // followed.
  for (const input::Document& test : std::vector(tests_)) {
    for (const std::string_view list : {"policies", "exceptions"}) {
      for (const doc::Value& path : doc::Items(test.root, list)) {
        for (const fs::path& file : FilesOf(test, path))
          AddFile({.path = file.string(), .from_folder = true});
      }
    }
  }
  input::Diagnostics problems;
  for (const input::InputFile& file : input::ExpandPaths(crds, &problems)) {
    for (const input::Document& document : Read(file.path, input::Shape::kObjects)) {
      if (document.role == input::DocumentRole::kCrd) crds_.push_back(document);
    }
  }
  std::ranges::for_each(problems, report_);
  FindPatches();
}

void Inputs::FindPatches() {
  std::vector<input::Document> classic = policies_;
  classic.insert(classic.end(), exceptions_.begin(), exceptions_.end());
  ClassicPatches found = FindClassicPatches(settings_, classic, arena_);
  patches_ = std::move(found.patches);
  const auto is_patch = [&](const input::Document& document) {
    return found.files.contains(project::AbsolutePath(std::string(document.input)));
  };
  std::erase_if(policies_, is_patch);
  std::erase_if(exceptions_, is_patch);
  std::erase_if(crds_, is_patch);
  std::erase_if(existing_, [&](const auto& entry) { return is_patch(entry.second.document); });
}

std::vector<const ClassicPatch*> Inputs::PatchesOf(const input::Document& policy) const {
  std::vector<const ClassicPatch*> out;
  for (const ClassicPatch& patch : patches_) {
    if (patch.needs_targets && patch.Changes(policy)) out.push_back(&patch);
  }
  return out;
}

std::string_view Inputs::TextOf(const input::Document& document) const {
  const char* start = document.source.text().data();
  const auto found = std::ranges::find_if(texts_, [&](const std::string& text) {
    return std::less_equal()(text.data(), start) && std::less()(start, text.data() + text.size());
  });
  PC_CHECK(found != texts_.end());
  return *found;
}

bool Inputs::IsTemplate(const input::Document& document) const {
  if (document.input == "-" || !WasRead(document.input)) return false;
  const std::string_view text = TextOf(document);
  for (fs::path above = ResolvedPath(document.input); above.has_relative_path();
       above = above.parent_path()) {
    if (above.filename() == "templates" &&
        project::IsFile((above.parent_path() / "Chart.yaml").string()))
      return project::Mentions(text, "{{");
  }
  return project::HasActionsInComments(text);
}

std::vector<input::Document> Inputs::Parse(const std::string& name, std::string text,
                                           input::Shape shape, bool reports) {
  // Convert to UTF-8 here. Otherwise the stream would parse its own copy, but TextOf needs
  // documents that point into `texts_`.
  std::string decoded;
  text = std::string(yaml::ToUtf8(text, &decoded));
  input::DocumentStream& stream = streams_.emplace_back(
      std::vector{input::TextInput(name, texts_.emplace_back(std::move(text)))},
      input::StreamOptions{.keep_limit = input::kKeepAll, .shape = shape});
  std::vector<input::Document> out;
  for (input::Document document; stream.Next(&document);) out.push_back(document);
  if (reports) std::ranges::for_each(stream.diagnostics(), report_);
  return out;
}

std::vector<input::Document> Inputs::Read(const fs::path& file, input::Shape shape) {
  const base::Result<input::InputFile> found = input::FindFile(file.string());
  base::Result<std::string> text = found.ok() ? input::ReadWhole(*found) : found.error();
  if (!text.ok()) {
    Fail(text.error());
    return {};
  }
  read_.insert(ResolvedPath(file));
  return Parse(file.string(), std::move(text).value(), shape, false);
}

void Inputs::AddPath(const std::string& path) {
  std::error_code error;
  if (fs::is_directory(path, error)) {
    if (root_.empty()) root_ = ResolvedPath(path);
    for (const fs::path& file : ManifestFilesBelow(path, error))
      AddFile({.path = file.string(), .from_folder = true});
    if (error) Fail({base::ErrorCode::kIo, "cannot read " + path + ": " + error.message()});
    return;
  }
  input::Diagnostics problems;
  for (const input::InputFile& file : input::ExpandPaths({&path, 1}, &problems)) AddFile(file);
  std::ranges::for_each(problems, report_);
}

void Inputs::AddFile(const input::InputFile& input) {
  const fs::path file = input.path;
  const bool is_named = !input.from_folder;
  const fs::path resolved = ResolvedPath(file);
  if (!added_.insert(resolved).second) return;
  base::Result<std::string> text = input::ReadWhole(input);
  if (!text.ok()) return Fail(text.error());
  read_.insert(resolved);
  if (file != "-") {
    if (root_.empty()) root_ = resolved.parent_path();
    while (!LiesIn(resolved, root_) && root_.has_relative_path()) root_ = root_.parent_path();
  }
  if (project::IsKustomizationName(file.string())) kustomizations_.push_back(file);
  if (file.filename() == "Chart.yaml" && MayInstallClassicPolicies(resolved.parent_path()))
    charts_.push_back(file.parent_path());
  const std::vector<input::Document> values =
      Parse(file.string(), *text, input::Shape::kValues, false);
  const auto has = [&](bool (*test)(const doc::Value&)) {
    return std::ranges::any_of(values, [&](const auto& one) { return HasObject(one.root, test); });
  };
  const bool has_tests = IsKyvernoTestFile(file) || has(IsKyvernoTest);
  // Only the text tells whether a file that cannot be parsed was meant as a policy.
  const bool reports = is_named || has(IsOfClassicApi) ||
                       (!streams_.back().diagnostics().empty() && MentionsClassicApi(*text));
  const bool has_objects = reports || has(IsDefinition) || has(IsOfTargetApi);
  const std::size_t settings = settings_.size();
  std::ranges::copy_if(values, std::back_inserter(settings_), MayChangePolicies);
  if (settings_.size() == settings) {
    streams_.pop_back();
    texts_.pop_back();
  }
  if (has_tests) {
    for (const input::Document& test :
         Parse(file.string(), std::move(text).value(), input::Shape::kValues, true))
      tests_.push_back(test);
  } else if (has_objects) {
    Take(Parse(file.string(), std::move(text).value(), input::Shape::kObjects, reports), is_named);
  }
}

void Inputs::Take(const std::vector<input::Document>& documents, bool is_named) {
  const std::size_t before = policies_.size() + exceptions_.size();
  std::vector<input::Document> others;
  for (const input::Document& document : documents) {
    // Skip documents with a status but no spec, which Chainsaw tests use to assert the status of a
    // policy or CRD.
    if (!is_named && doc::MapAt(document.root, "spec").size() == 0 &&
        document.root.Find("status") != nullptr)
      continue;
    if (IsClassicPolicy(document)) {
      policies_.push_back(document);
    } else if (IsClassicException(document)) {
      exceptions_.push_back(document);
    } else {
      if (document.role == input::DocumentRole::kCrd) crds_.push_back(document);
      others.push_back(document);
    }
  }
  const bool has_classic = policies_.size() + exceptions_.size() != before;
  for (const input::Document& other : others) {
    if (IsOfTargetApi(other.root))
      existing_.emplace(KeyOfTarget(other), ExistingPolicy{other, is_named || has_classic});
  }
}

std::vector<input::Document> Inputs::CelPolicies() const {
  std::vector<input::Document> out;
  for (const auto& [key, existing] : existing_) {
    if (existing.document.role == input::DocumentRole::kKyvernoCelPolicy)
      out.push_back(existing.document);
  }
  return out;
}

std::vector<ExistingPolicy> Inputs::ReplacedBy(std::string text) {
  std::vector<ExistingPolicy> out;
  if (existing_.empty()) return out;
  for (const input::Document& made : Parse("", std::move(text), input::Shape::kObjects, false)) {
    const auto [first, last] = existing_.equal_range(KeyOfTarget(made));
    for (auto one = first; one != last; ++one) out.push_back(one->second);
  }
  return out;
}

std::vector<input::Document> Inputs::ExceptionsFor(std::string_view kind,
                                                   std::string_view name) const {
  std::vector<input::Document> out;
  for (const auto& [key, existing] : existing_) {
    if (model::DecodeException(existing.document.root).Names({kind, {}, name}))
      out.push_back(existing.document);
  }
  return out;
}

void Inputs::AddStored(const std::string& name, std::string yaml) {
  Take(Parse(name, std::move(yaml), input::Shape::kObjects, true), true);
}

fs::path Inputs::PlaceOf(const fs::path& file) const {
  const fs::path resolved = ResolvedPath(file);
  return LiesIn(resolved, root_) ? resolved.lexically_relative(root_) : fs::path();
}

fs::path Inputs::PlaceOf(const input::Document& document) const {
  if (document.input == "-") return "policies.yaml";
  // For an object from a cluster, `input` is RESOURCE/[NAMESPACE/]NAME.
  return WasRead(document.input) ? PlaceOf(fs::path(document.input))
                                 : fs::path(std::string(document.input) + ".yaml");
}

}  // namespace portcullis::convert
