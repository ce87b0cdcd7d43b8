// The kind `pod-security`: Pods that a level of the Pod Security Standards admits or refuses, as
// Kubernetes publishes them: LEVEL/VERSION/{pass,fail}/CHECK<number>.yaml. A Pod below `fail` must
// violate the check of its name. They are completed as an API server completes what is posted to
// it: a volume without a source is an emptyDir. The dialect of Kyverno is asked for the same Pods
// in those versions for which it has the same rules. The policies of `--pss` must give the same
// answers, and name a member that the check names, too.

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "apiserver/defaulting/defaulting.h"
#include "base/arena.h"
#include "engine/manifest.h"
#include "podsecurity/podsecurity.h"
#include "podsecurity/policies.h"
#include "runner.h"
#include "schema/schema.h"
#include "world/builder.h"
#include "yaml/yaml.h"

namespace portcullis::conformance {

namespace {

namespace fs = std::filesystem;
using podsecurity::Dialect;
using podsecurity::Level;

// In the dialect of Kyverno all checks apply in all versions, so that restricted is the same only
// once the last of its checks was there. From 1.35 on, it has another name for the check of /proc.
constexpr int kFirstOfKyverno = 23;
constexpr int kLastOfKyverno = 34;
// The last check of baseline; Kyverno makes it in all versions, too.
constexpr std::string_view kNewestCheck = "hostprobesandhostlifecycle";

// A check of baseline that restricted replaces is told by the name of the other.
bool IsNamed(std::string_view file, std::string_view check) {
  std::string lower(check);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (file == lower) return true;
  constexpr std::string_view kReplaced[][2] = {
      {"capabilities_baseline", "capabilities_restricted"},
      {"hostpathvolumes", "restrictedvolumes"},
      {"procmount", "procmount_restricted"},
      {"seccompprofile_baseline", "seccompprofile_restricted"}};
  return std::any_of(std::begin(kReplaced), std::end(kReplaced),
                     [&](const auto& pair) { return file == pair[0] && lower == pair[1]; });
}

// The policies of one level and version, ready to be asked.
class NativePolicies {
 public:
  NativePolicies(Level level, int version)
      : text_(podsecurity::PolicyText({.level = level, .version = version})),
        stream_({input::TextInput("", text_)}, {.keep_limit = input::kKeepAll}) {
    input::Document document;
    while (stream_.Next(&document)) builder_.Add(document, world::Given::kPolicy);
    snapshot_ = builder_.Build();
  }

  // What is wrong with their answer to the Pod; empty: nothing. `found` is what podsecurity::Check
  // says of it, and `check` what it must violate, if anything.
  std::string Compare(const doc::Value& posted, std::string_view check,
                      std::span<const podsecurity::Violation> found, base::Arena& arena) const {
    const auto result = engine::EvaluateManifest(*snapshot_, posted, doc::Value::Null(), arena, {});
    if (!result.ok()) return result.error().message;
    std::string failures;
    bool is_told = false;
    for (const policy::ResultRow& row : result->answer.rows) {
      if (row.outcome == policy::Outcome::kPass) continue;
      failures.append(row.policy->name).append(" at ").append(row.path).append(": ");
      failures.append(row.message).append("\n");
      for (const podsecurity::Violation& violation : found) {
        is_told = is_told ||
                  (IsNamed(check, violation.check) && !row.message.empty() &&
                   podsecurity::PolicyNameOf(violation.check) == row.policy->name &&
                   std::ranges::any_of(violation.errors, [&](const podsecurity::FieldError& error) {
                     return IsPlaceOf(std::string(row.path), error.path);
                   }));
      }
    }
    if (check.empty() ? failures.empty() : is_told) return {};
    return failures.empty() ? "admitted" : failures;
  }

 private:
  // A volume is named as a whole, and of a list of capabilities the one that is too much.
  static bool IsPlaceOf(std::string path, std::string_view member) {
    std::erase(path, '"');  // around keys
    if (path == member) return true;
    const std::string_view shorter = path.size() < member.size() ? std::string_view(path) : member;
    const std::string_view longer = path.size() < member.size() ? member : std::string_view(path);
    const std::size_t depth = static_cast<std::size_t>(std::ranges::count(shorter, '.'));
    return depth >= 1 && longer.starts_with(shorter);
  }

  std::string text_;
  input::DocumentStream stream_;
  world::Builder builder_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
};

const NativePolicies& PoliciesOf(Level level, int version) {
  static std::map<std::pair<Level, int>, std::unique_ptr<NativePolicies>> known;
  std::unique_ptr<NativePolicies>& policies = known[{level, version}];
  if (policies == nullptr) policies = std::make_unique<NativePolicies>(level, version);
  return *policies;
}

void RunPod(const fs::path& path, const Options& options, Reporter& reporter) {
  const std::string version = path.parent_path().parent_path().filename();
  const std::string level = path.parent_path().parent_path().parent_path().filename();
  const std::string wanted = path.parent_path().filename();
  const std::string name = level + "/" + version + "/" + wanted + "/" + path.stem().string();
  if (!options.filter.empty() && name.find(options.filter) == std::string::npos) return;
  const std::optional<Level> asked_level = podsecurity::ParseLevel(level);
  const std::optional<int> asked_version = podsecurity::ParseVersion(version);
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  const std::string source = text.str();
  base::Arena arena;
  const auto posted = yaml::Parse(source, arena);
  if (!asked_level || !asked_version || !posted.ok()) {
    reporter.Fail(name, "LEVEL/VERSION/{pass,fail}/CHECK.yaml with a Pod",
                  posted.ok() ? "another place" : posted.error().message);
    return;
  }
  const doc::Value pod = apiserver::Default(*posted, schema::TypeTable::Builtin(), arena);
  std::string check = path.stem();
  check.erase(check.find_last_not_of("0123456789") + 1);
  for (const Dialect dialect : {Dialect::kStandard, Dialect::kKyverno}) {
    const bool is_kyverno = dialect == Dialect::kKyverno;
    if (is_kyverno && (*asked_version < kFirstOfKyverno || *asked_version > kLastOfKyverno ||
                       (check == kNewestCheck && *asked_version < kLastOfKyverno))) {
      continue;
    }
    const std::string title = name + (is_kyverno ? " (kyverno)" : "");
    const auto found = podsecurity::Check(
        pod, {.level = *asked_level, .version = *asked_version, .dialect = dialect}, arena);
    if (!found.ok()) {
      reporter.Fail(title, wanted, found.error().message);
      continue;
    }
    if (!is_kyverno) {
      const std::string problem =
          PoliciesOf(*asked_level, *asked_version)
              .Compare(*posted, wanted == "pass" ? std::string_view() : check, *found, arena);
      if (problem.empty()) {
        reporter.Pass(title + " (policies)");
      } else {
        reporter.Fail(title + " (policies)", wanted, problem);
      }
    }
    const bool right = wanted == "pass"
                           ? found->empty()
                           : std::any_of(found->begin(), found->end(), [&](const auto& violation) {
                               return IsNamed(check, violation.check);
                             });
    if (right) {
      reporter.Pass(title);
    } else {
      reporter.Fail(title, wanted, found->empty() ? "admitted" : podsecurity::Summary(*found));
    }
  }
}

}  // namespace

bool Run(const Options& options, Reporter& reporter) {
  std::error_code error;
  std::vector<fs::path> pods;
  if (fs::is_regular_file(options.dir, error)) pods.emplace_back(fs::absolute(options.dir));
  for (fs::recursive_directory_iterator it(options.dir, error), end; it != end && !error;
       it.increment(error)) {
    if (it->path().extension() == ".yaml") pods.push_back(it->path());
  }
  if (pods.empty()) {
    std::fprintf(stderr, "%s: no *.yaml\n", options.dir.c_str());
    return false;
  }
  std::sort(pods.begin(), pods.end());
  for (const fs::path& pod : pods) RunPod(pod, options, reporter);
  return true;
}

}  // namespace portcullis::conformance
