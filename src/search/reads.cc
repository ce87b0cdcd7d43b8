#include "search/reads.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "analysis/analysis.h"
#include "doc/path.h"
#include "go/time.h"
#include "pattern/scalar.h"
#include "podsecurity/policies.h"
#include "yaml/yaml.h"

namespace portcullis::search {
namespace {

// Maps the prefix of a path from the policy analysis to its position in the tree. The first
// matching entry is used.
constexpr std::pair<std::string_view, std::string_view> kPlacesInTree[] = {
    {"object", "object"},
    {"oldObject", "object"},
    {"target", "object"},
    {"namespaceObject/metadata/name", "object/metadata/namespace"},
    {"namespaceObject", "namespace"},
    {"request/name", "object/metadata/name"},
    {"request/namespace", "object/metadata/namespace"},
    {"request/kind", "object"},  // request.kind.kind is the kind of the object
    {"request/userInfo", "userInfo"},
    {"request/roles", "userInfo/roles"},
    {"request/clusterRoles", "userInfo/clusterRoles"},
    {"serviceAccountName", "userInfo/username"},
    {"serviceAccountNamespace", "userInfo/username"},
    {"lookup", "lookup"},
};

void AddTimesTo(Read& read, std::int64_t now) {
  for (const std::string& text : std::set(read.constants)) {
    const pattern::Measures measures = pattern::Measures::Of(text);
    if (!measures.is_duration) continue;
    const std::int64_t span = measures.duration / 1'000'000'000;
    for (const std::int64_t offset : {-span - 1, -span, 1 - span, span - 1, span + 1})
      read.constants.insert(go::FormatRfc3339({now + offset, 0}));
  }
  for (auto& [name, member] : read.members) AddTimesTo(member, now);
}

}  // namespace

Read* Reads::NodeOf(std::string_view path) {
  const auto* place = std::ranges::find_if(kPlacesInTree, [path](const auto& one) {
    return path.starts_with(one.first) &&
           (path.size() == one.first.size() || path[one.first.size()] == '/');
  });
  if (place == std::end(kPlacesInTree)) return nullptr;
  const std::string pointer =
      std::string("/").append(place->second).append(path.substr(place->first.size()));
  Read* node = &root_;
  for (const std::string& step : doc::ParsePointer(pointer).value_or({})) {
    if (node == &root_ && step == "lookup") {
      node = &lookups_;
    } else {
      node = &node->members[step == analysis::kAnyStep ? "a" : step];
    }
  }
  return node;
}

void Reads::AddRule(const analysis::Rule& rule, std::size_t side) {
  reads_clock_ = reads_clock_ || rule.ReadsClock();
  for (const auto& [path, read] : rule.reads) {
    Read* node = std::ranges::all_of(read.places, analysis::IsMessage) ? nullptr : NodeOf(path);
    if (node == nullptr) continue;
    node->constants.insert(read.constants.begin(), read.constants.end());
    node->is_list = node->is_list || read.is_list;
    node->is_counted = node->is_counted || read.is_counted;
    node->is_folded = node->is_folded || read.is_folded;
    node->is_indexed = node->is_indexed || read.is_indexed;
    node->is_image = node->is_image || read.is_image;
    node->fingerprints[side] += read.fingerprint;
  }
  for (const analysis::Write& write : rule.writes) {
    // Also vary the fields that a patch sets, because the result depends on whether the object
    // already has them, and with which value.
    const std::size_t fingerprint = std::hash<std::string>()(write.op + write.value.value_or(""));
    for (std::size_t end = 0; end != write.path.npos;) {
      end = write.path.find('/', end + 1);
      NodeOf(write.path.substr(0, end))->fingerprints[side] += fingerprint;
    }
    Read& node = *NodeOf(write.path);
    node.constants.insert(write.constants.begin(), write.constants.end());
    node.is_list = node.is_list || write.is_by_position;
    for (const analysis::Item& item : write.items) {
      Read& list = *NodeOf(item.list);
      list.is_list = true;
      if (item.name != analysis::kAnyStep) list.members["name"].constants.insert(item.name);
    }
  }
}

void Reads::Add(const doc::Value& document, std::size_t side) {
  const std::string_view ns = analysis::FieldOf(document, "metadata").StringAt("namespace");
  if (!ns.empty()) NodeOf("object/metadata/namespace")->constants.emplace(ns);
  bool checks_pod_security = false;
  for (const analysis::Rule& rule : analysis::RulesOf(document)) {
    AddRule(rule, side);
    checks_pod_security = checks_pod_security || rule.checks_pod_security;
  }
  if (!checks_pod_security) return;
  // To learn which fields the Pod Security Standards read, analyse their CEL version.
  const std::string text = podsecurity::PolicyText({.level = podsecurity::Level::kRestricted});
  base::Arena arena;
  yaml::Splitter splitter(text);
  for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);)
    Add(yaml::Parse(chunk.text, arena).value_or({}), side);
}

void Reads::AddTimes(std::int64_t now_seconds) {
  if (!reads_clock_) return;
  AddTimesTo(root_, now_seconds);
  AddTimesTo(lookups_, now_seconds);
}

}  // namespace portcullis::search
