#include "project/render/render.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/output_file.h"
#include "base/strings.h"
#include "input/document.h"
#include "project/files/file_kind.h"
#include "project/files/search.h"
#include "project/system/process.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {
namespace {

using input::kRenderedMark;

// A folder as a word that no tool takes for an option.
std::string FolderWord(const std::string& folder) {
  return folder.starts_with('-') ? "./" + folder : folder;
}

base::Error RenderError(base::Error error, const std::string& folder, const char* tool) {
  error.span.file = folder;
  if (error.code == base::ErrorCode::kNotFound) {
    error.hint = std::string("--render needs ") + tool + " in PATH";
  }
  return error;
}

// What helm takes for the name of a release: words of small letters and digits, with dashes or
// dots between.
std::string ReleaseName(std::string_view folder, bool is_given) {
  constexpr std::size_t kLongest = 53;
  std::string out;
  for (const char c : folder) {
    if (base::IsAlnum(c)) {
      out += base::Lower(c);
    } else if (!out.empty() && !out.ends_with('.') &&
               ((c == '-' && is_given) || !out.ends_with('-'))) {
      out += c == '.' && is_given ? '.' : '-';
    }
    if (out.size() == kLongest) break;
  }
  out.erase(out.find_last_not_of("-.") + 1);
  return out.empty() ? "release-name" : out;
}

}  // namespace

void AddApiVersion(std::string_view group, std::string_view version, std::string_view kind,
                   std::set<std::string>& api_versions) {
  const std::string api_version =
      (group.empty() ? "" : std::string(group) + "/") + std::string(version);
  const std::string with_kind = api_version + "/" + std::string(kind);
  // Helm reads the flag as CSV.
  if (kind.empty() || with_kind.find_first_of(",\"\n") != std::string::npos) return;
  api_versions.insert({api_version, with_kind});
}

bool IsLastingFailure(base::ErrorCode code) {
  using enum base::ErrorCode;
  return code == kRefused || code == kInvalid || code == kSyntax || code == kDuplicate ||
         code == kForbidden;
}

bool IsRendered(std::string_view name) { return name.ends_with(kRenderedMark); }

std::vector<RenderedText> SplitBySource(std::string_view text, const std::string& folder) {
  constexpr std::string_view kSource = "# Source: ";
  std::vector<RenderedText> out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size() - 1) + 1;
    const std::string_view line = text.substr(at, end - at);
    at = end;
    if (line.starts_with(kSource)) {
      // The first part is the name of the chart, whatever its folder is called.
      std::string_view path = line.substr(kSource.size());
      path = path.substr(0, path.find_last_not_of(" \r\n") + 1);
      path.remove_prefix(std::min(path.find('/'), path.size()));
      std::string name = folder;
      name.append(path).append(kRenderedMark);
      // Documents of one template follow each other.
      if (out.empty() || out.back().name != name) out.push_back({std::move(name), {}});
    } else if (out.empty()) {
      if (line.find_first_not_of("- \r\n") == std::string_view::npos) continue;
      out.push_back({folder + std::string(kRenderedMark), {}});
    }
    out.back().text += line;
  }
  // A template that came to nothing.
  std::erase_if(out, [](const RenderedText& part) { return HoldsNothing(part.text); });
  return out;
}

bool NeedsFinalNewline(std::string_view values) {
  constexpr std::size_t kHelmBuffer = 4096;
  return values.substr(values.rfind('\n') + 1).size() >= kHelmBuffer;
}

std::vector<std::string> HelmArguments(const std::string& folder, const HelmOptions& options) {
  const std::string name = std::filesystem::path(AbsolutePath(folder)).filename().string();
  std::vector<std::string> words = {
      ReleaseName(options.release.empty() ? name : options.release, !options.release.empty())};
  words.insert(words.end(), options.flags.begin(), options.flags.end());
  if (!options.kube_version.empty()) words.push_back("--kube-version=" + options.kube_version);
  words.push_back("--namespace=" + (options.ns.empty() ? "default" : options.ns));
  for (const std::string& version : options.api_versions)
    words.push_back("--api-versions=" + version);
  return words;
}

base::Result<std::string> RunHelmTemplate(const std::string& folder, const HelmOptions& options) {
  const std::vector<std::string> arguments = HelmArguments(folder, options);
  const std::string& release = arguments.front();
  std::vector<std::string> words = {"helm", "template", "--include-crds", release,
                                    FolderWord(folder)};
  TemporaryDirectory scratch;
  const auto add_values = [&](const std::string& values) -> base::Result<void> {
    PC_ASSIGN(std::string file, scratch.Path());
    file += "/values-" + std::to_string(words.size()) + ".yaml";
    words.push_back("--values=" + file);
    return base::WriteWhole(file, NeedsFinalNewline(values) ? values + "\n" : values);
  };
  for (const std::string& file : options.values_files) {
    input::Encoding encoding = input::Encoding::kUtf8;
    const std::string values =
        IsFile(file) ? input::ReadWhole({.path = file}, &encoding).value_or("") : "";
    // Other files are passed by name, so that Helm's errors name them.
    if (NeedsFinalNewline(values) || encoding == input::Encoding::kUtf16) {
      PC_TRY(add_values(values));
    } else {
      words.push_back("--values=" + file);
    }
  }
  for (const std::string& values : options.values) PC_TRY(add_values(values));
  words.insert(words.end(), arguments.begin() + 1, arguments.end());
  auto text = RunTool(words);
  if (!text.ok()) return RenderError(text.TakeError(), folder, "helm");
  return text;
}

base::Result<std::vector<RenderedText>> RenderChart(const std::string& folder,
                                                    const HelmOptions& options) {
  PC_ASSIGN(const std::string text, RunHelmTemplate(folder, options));
  return SplitBySource(text, folder);
}

base::Result<std::string> RenderKustomization(const std::string& folder,
                                              std::span<const std::string> flags) {
  const auto run = [&](std::vector<std::string> words) {
    words.insert(words.end(), flags.begin(), flags.end());
    return RunTool(words);
  };
  auto text = run({"kubectl", "kustomize", FolderWord(folder)});
  if (!text.ok() && text.error().code == base::ErrorCode::kNotFound) {
    text = run({"kustomize", "build", FolderWord(folder)});
  }
  if (!text.ok()) {
    base::Error error = RenderError(text.TakeError(), folder, "kubectl or kustomize");
    if (error.code == base::ErrorCode::kRefused) error.code = base::ErrorCode::kInvalid;
    if (error.message.find("is not in or below") != std::string::npos)
      error.hint =
          "if you trust the repository, pass "
          "--kustomize-flag=--load-restrictor=LoadRestrictionsNone";
    return error;
  }
  return text;
}

}  // namespace portcullis::project
