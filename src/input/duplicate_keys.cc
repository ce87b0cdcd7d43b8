// Explains errors about repeated keys in a YAML manifest, and reads such a manifest as kubectl
// does.

#include "input/duplicate_keys.h"

#include <optional>
#include <string>
#include <string_view>

#include "yaml/repeated_keys.h"

#include "input/document.h"

namespace portcullis::input {
namespace {

constexpr std::string_view kRepeatedVersion = "key \"apiVersion\" already set in map";
constexpr std::string_view kRepeatedKind = "key \"kind\" already set in map";

}  // namespace

void ShortenRepeated(base::Error& error) {
  if (error.code != base::ErrorCode::kDuplicate || !error.message.contains(kRepeatedVersion) ||
      !error.message.contains(kRepeatedKind)) {
    return;
  }
  error.message = kRepeatedVersion;
  error.hint = "a second object begins here: a line of three dashes is missing before it";
}

std::optional<doc::Value> ObjectWithLastKeys(std::string_view text, base::Arena& arena,
                                             const yaml::ReadOptions& options, base::Error& error) {
  if (error.code != base::ErrorCode::kDuplicate) return std::nullopt;
  const auto root = yaml::ParseKeepingLastKeys(text, arena, options);
  if (!root.ok() || root->StringAt("apiVersion").empty() || root->StringAt("kind").empty())
    return std::nullopt;
  const std::string lines = "\n" + std::string(text);
  if (lines.find("\nkind:") != lines.rfind("\nkind:")) return std::nullopt;
  error.hint += "; kubectl and Helm use the last value, but Kustomize and Flux refuse the file";
  return *root;
}

bool MayRepeatKeys(const InputFile& file, const doc::Value& object) {
  const std::string_view api_version = object.StringAt("apiVersion");
  const std::string_view kind = object.StringAt("kind");
  if (!file.may_repeat_keys || api_version.empty() || kind.empty()) return false;
  // In a policy or exception, the lost value may be a rule. Such a document is still read if a
  // search has found it among manifests, or if a tool has made it.
  return !IsPolicyRole(RoleOf(api_version, kind)) || file.from_folder || file.text ||
         file.spool != nullptr;
}

}  // namespace portcullis::input
