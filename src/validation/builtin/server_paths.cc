#include "validation/builtin/server_paths.h"

#include <string>

#include "go/regex.h"
#include "validation/values.h"

namespace portcullis::validation {
namespace {

struct Respelling {
  // A substring that the path must contain. Testing it first avoids running the regular expression
  // on most paths.
  std::string_view needle;
  std::string_view pattern;
  std::string_view replacement;
};

constexpr Respelling kRespellings[] = {
    {"downwardAPI", R"((volumes\[\d+\])\.downwardAPI$)", "$1.downwarAPI"},
    {"downwardAPI.items", R"((downwardAPI)\.items\[\d+\])", "$1"},
    {"gcePersistentDisk.", "gcePersistentDisk", "persistentDisk"},
    {"cephfs", "cephfs$", "cephFS"},
    {"iscsi.initiatorName", "initiatorName", "initiatorname"},
    {"serviceAccountToken.path", R"(sources\[\d+\]\.serviceAccountToken\.)", ""},
    {"httpHeaders[", R"(\[\d+\]\.name$)", ""},
    {"Execution[", R"(namespaces\[\d+\]$)", "namespace"},
    {"dnsConfig.options[", R"(\.name$)", ""},
    {"accessModes[", R"(\[\d+\]$)", ""},
    {"spec.loadBalancerSourceRanges", "loadBalancer", "LoadBalancer"},
    {"scopeSelector.matchExpressions[", R"(\[\d+\])", ""},
};

}  // namespace

std::string_view ServerPath(std::string_view field, base::Arena& arena) {
  for (const Respelling& row : kRespellings) {
    if (!field.contains(row.needle)) continue;
    std::string out;
    if ((*go::Cached(row.pattern))->ReplaceAll(field, row.replacement, true, 2 * field.size(), out))
      field = arena.CopyString(out);
  }
  return field;
}

}  // namespace portcullis::validation
