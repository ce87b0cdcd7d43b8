#include "project/git/git_sources.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/strings.h"
#include "go/encoding.h"
#include "go/url.h"
#include "input/files.h"
#include "input/source_names.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

// Returns the position in the URL where the repository's address ends: at `//`, after `.git`, or
// after host/owner/name.
std::size_t RepositoryEnd(const std::string& url) {
  const std::size_t host = url.find("://") + 3;
  if (const std::size_t mark = url.find("//", host); mark != std::string::npos) return mark;
  if (const std::size_t mark = (url + "/").find(".git/", host); mark != std::string::npos)
    return mark + 4;
  if (url.starts_with("file:")) return url.size();
  std::size_t end = host;
  for (int i = 0; i < 3 && end < url.size(); ++i)
    end = std::min(url.find('/', end + 1), url.size());
  return end;
}

std::string WithoutCredentials(std::string message, const std::string& url) {
  const std::size_t host = url.find("://") + 3;
  if (const std::size_t at = url.rfind('@', url.find('/', host)); at != std::string::npos) {
    const std::string credentials = url.substr(host, at + 1 - host);
    for (std::size_t i = message.find(credentials); i != std::string::npos;
         i = message.find(credentials))
      message.erase(i, credentials.size());
  }
  return message;
}

base::Error GitSourceError(const std::string& url, const std::string& reason) {
  return {base::ErrorCode::kIo, WithoutCredentials("cannot read " + url + ": " + reason, url)};
}

}  // namespace

bool IsGitUrl(std::string_view path) {
  constexpr std::string_view kSchemes[] = {"https://", "http://", "ssh://", "git://", "file://"};
  return std::ranges::any_of(kSchemes,
                             [path](std::string_view scheme) { return path.starts_with(scheme); });
}

base::Result<void> GitSources::CheckLogin(std::span<const std::string> urls) const {
  if (!options_.has_login()) return {};
  std::set<std::string> servers;
  for (const std::string& url : urls) {
    const base::Result<go::Url> parsed = go::ParseUrl(url);
    if (!parsed.ok()) return GitSourceError(url, "it is not a valid URL");
    if (parsed->scheme == "https" || parsed->scheme == "http")
      servers.insert(parsed->scheme + "://" + base::Lower(parsed->host));
  }
  if (servers.size() <= 1) return {};
  return base::Error(
      base::ErrorCode::kInvalid,
      "--username and --password are for one server, but the git URLs name several (" +
          base::Join(servers) + "); give the logins to a credential helper of Git instead");
}

base::Result<void> GitSources::Clone(const std::string& repository, const std::string& branch,
                                     const std::string& target) const {
  std::vector<std::string> environment = {"GIT_TERMINAL_PROMPT=0"};
  // A link in a foreign repository must not expose local files, and a stalled server must not hang.
  std::vector<std::string> words = {"git",
                                    "-c",
                                    "core.symlinks=false",
                                    "-c",
                                    "http.lowSpeedLimit=1",
                                    "-c",
                                    "http.lowSpeedTime=60"};
  if (options_.has_login()) {
    environment.push_back("PORTCULLIS_GIT_HEADER=Authorization: Basic " +
                          go::Base64Encode(options_.username + ":" + options_.password));
    words.insert(words.end(), {"--config-env=http.extraHeader=PORTCULLIS_GIT_HEADER", "-c",
                               "http.followRedirects=false"});
  }
  words.insert(words.end(), {"clone", "--quiet", "--depth=1", "--template=",
                             "--config=core.autocrlf=false", "--config=core.hooksPath=/dev/null"});
  if (!branch.empty()) words.push_back("--branch=" + branch);
  words.insert(words.end(), {"--", repository, target});
  auto cloned = RunTool(words, environment);
  if (!cloned.ok() && cloned.error().message.contains("shallow")) {
    std::erase(words, "--depth=1");  // a static file server cannot make shallow clones
    cloned = RunTool(words, environment);
  }
  if (!cloned.ok()) return cloned.TakeError();
  return {};
}

base::Result<std::string> GitSources::Fetch(const std::string& url) {
  const std::size_t end = RepositoryEnd(url);
  const std::string repository = url.substr(0, end);
  std::string path = url.substr(std::min(url.find_first_not_of('/', end), url.size()));
  if (path.ends_with('/')) path.pop_back();
  std::string branch = options_.branch;
  if (branch.empty() && url.compare(end, 2, "//") != 0) {
    if (input::HasManifestExtension(url))
      return GitSourceError(
          url,
          "a URL names a git repository; for one file, write REPOSITORY//PATH or pipe it to -");
    branch = std::exchange(path, {});
  }
  const auto [known, is_new] = clones_.try_emplace({repository, branch});
  std::string& clone = known->second;
  if (is_new) {
    PC_ASSIGN(const std::string parent, directory_.Path());
    clone = parent + "/" + std::to_string(clones_.size()) + "-" +
            std::filesystem::path(repository).stem().string();
    auto cloned = Clone(repository, branch.empty() ? "main" : branch, clone);
    if (!cloned.ok() && branch.empty()) cloned = Clone(repository, {}, clone);
    if (!cloned.ok()) return GitSourceError(url, cloned.error().message);
    input::NameClone(clone, WithoutCredentials(repository, repository));
  }
  if (path.empty()) return clone;
  if (JoinPath({}, path).starts_with("..") || !Exists(clone + "/" + path))
    return GitSourceError(url, "the repository has no " + path);
  return clone + "/" + path;
}

}  // namespace portcullis::project
