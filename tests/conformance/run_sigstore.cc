// Runs the bundle-verify cases of sigstore/sigstore-conformance, and rotates through the published
// TUF roots in tuf/. A case whose name ends in _fail must be rejected.

#include <cstdio>
#include <ctime>
#include <filesystem>
#include <set>
#include <string>

#include "base/small_file.h"
#include "functions/crypto.h"
#include "runner.h"
#include "signature/tuf.h"
#include "signature/verifier.h"

namespace portcullis::conformance {
namespace {

namespace fs = std::filesystem;

constexpr char kDefaultIssuer[] = "https://token.actions.githubusercontent.com";
constexpr char kDefaultIdentity[] =
    "https://github.com/sigstore-conformance/extremely-dangerous-public-oidc-beacon/.github/"
    "workflows/extremely-dangerous-oidc-beacon.yml@refs/heads/main";

std::string FirstLine(const fs::path& path, const char* fallback) {
  const std::string text = base::ReadSmallFile(path).value_or(fallback);
  return text.substr(0, text.find('\n'));
}

base::Result<signature::Verified> VerifyCase(const fs::path& dir, const std::string& bundle,
                                             const std::string& artifact, const std::string& root) {
  signature::Attestor attestor = {.key = base::ReadSmallFile(dir / "key.pub").value_or("")};
  if (attestor.key.empty()) {
    attestor.identities = {{.subject = FirstLine(dir / "identity", kDefaultIdentity),
                            .issuer = FirstLine(dir / "issuer", kDefaultIssuer)}};
  }
  PC_ASSIGN(const auto verifier, signature::Verifier::Create(attestor));
  return verifier.VerifyBundle(bundle, "sha256:" + std::string(functions::Sha256(artifact).view()),
                               {.now = std::time(nullptr),
                                .trusted_root = [&] { return signature::ParseTrustedRoot(root); }});
}

// An unreadable file is an error of the run, so that it cannot count as a rejection.
base::Result<void> RunBundleCase(const fs::path& dir, const Options& options, Reporter& reporter) {
  const auto read = [&](const char* name, const char* fallback) {
    return base::ReadSmallFile(dir / (fs::exists(dir / name) ? name : fallback));
  };
  PC_ASSIGN(const std::string bundle, base::ReadSmallFile(dir / "bundle.sigstore.json"));
  PC_ASSIGN(const std::string artifact, read("artifact", "../a.txt"));
  PC_ASSIGN(const std::string root, read("trusted_root.json", "../../public-trusted-root.json"));
  const std::string name = dir.filename();
  const auto result = VerifyCase(dir, bundle, artifact, root);
  const std::string actual = result.ok() ? "accepted" : result.error().message;
  if (options.show_messages) reporter.Note(name + ": " + actual);
  if (result.ok() != name.ends_with("_fail")) {
    reporter.Pass(name);
  } else {
    reporter.Fail(name, result.ok() ? "rejected" : "accepted", actual);
  }
  return {};
}

// The directory has only roots, so a successful rotation ends at the missing timestamp.
void RunRootRotation(const fs::path& dir, Reporter& reporter) {
  constexpr std::int64_t kNow = 1793491200;  // 2026-11-01: the roots before 15 have expired
  const auto result = signature::FetchTufTarget(
      dir.string(), {.root = base::ReadSmallFile(dir / "10.root.json").value_or("")},
      signature::kTrustedRootTarget, kNow, [](const signature::FetchRequest& request) {
        const auto file = base::ReadSmallFile(request.url);
        return signature::FetchResponse{file.ok() ? 200 : 404, file.value_or("")};
      });
  const std::string expected = "TUF: timestamp.json: status 404";
  const std::string actual = result.ok() ? "accepted" : result.error().message;
  if (actual == expected) {
    reporter.Pass("tuf");
  } else {
    reporter.Fail("tuf", expected, actual);
  }
}

}  // namespace

bool Run(const Options& options, Reporter& reporter) {
  const fs::path top = options.dir;
  std::error_code error;
  std::set<fs::path> cases;
  for (const auto& entry : fs::directory_iterator(top / "bundle-verify", error)) {
    if (entry.is_directory()) cases.insert(entry.path());
  }
  if (cases.empty()) {
    std::fprintf(stderr, "%s has no cases in bundle-verify\n", top.c_str());
    return false;
  }
  for (const fs::path& dir : cases) {
    if (dir.filename().string().find(options.filter) == std::string::npos) continue;
    if (const auto ran = RunBundleCase(dir, options, reporter); !ran.ok()) {
      std::fprintf(stderr, "%s: %s\n", dir.c_str(), ran.error().message.c_str());
      return false;
    }
  }
  if (options.filter.empty() && fs::exists(top / "tuf")) RunRootRotation(top / "tuf", reporter);
  return true;
}

}  // namespace portcullis::conformance
