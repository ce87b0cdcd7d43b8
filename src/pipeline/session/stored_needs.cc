#include "pipeline/session/stored_needs.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "analysis/analysis.h"
#include "doc/accessors.h"
#include "model/exception.h"
#include "model/policy.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::pipeline {
namespace {

// A request for a Pod's debug containers stores them in the Pod, where a scan sees them.
constexpr std::string_view kDebugContainers = "ephemeralcontainers";

bool IsStoredBy(std::uint8_t operations, std::string_view subresource) {
  using match::Operation;
  if ((operations & (BitOf(Operation::kDelete) | BitOf(Operation::kConnect))) != 0) return false;
  return subresource == kDebugContainers ||
         (subresource.empty() && (operations & BitOf(Operation::kCreate)) != 0);
}

bool IsUnknownToScan(std::string_view path) {
  constexpr std::array kInputs = {"oldObject",
                                  "authorizer",
                                  "request/userInfo",
                                  "request/roles",
                                  "request/clusterRoles",
                                  "request/operation",
                                  "request/subResource",
                                  "request/requestSubResource",
                                  "request/options",
                                  "request/dryRun",
                                  "serviceAccountName",
                                  "serviceAccountNamespace"};
  return std::ranges::any_of(kInputs,
                             [path](const char* input) { return analysis::IsWithin(path, input); });
}

// Returns true if the `match` or `exclude` of a classic rule or exception names users, or requests
// that store no object.
bool NamesOtherRequests(const doc::Value& owner, std::string_view field) {
  const auto block = policy::kyverno::classic::Block::Compile(doc::MapAt(owner, field));
  return std::ranges::any_of(block.filters(), [field](const auto& filter) {
    if (filter.names_users()) return true;
    std::uint8_t operations = filter.operations.empty() ? BitOf(match::Operation::kCreate) : 0;
    for (const match::Operation operation : filter.operations) operations |= BitOf(operation);
    if (field == "exclude")
      return !filter.operations.empty() && (operations & BitOf(match::Operation::kCreate)) != 0;
    if (filter.kinds.empty()) return !IsStoredBy(operations, {});
    return std::ranges::any_of(filter.kinds, [operations](const auto& kind) {
      return !IsStoredBy(operations, kind.subresource);
    });
  });
}

}  // namespace

bool DependsOnlyOnObjects(const doc::Value& document) {
  return std::ranges::none_of(analysis::RulesOf(document), [](const analysis::Rule& rule) {
    const auto decides = [](const auto& read) {
      return IsUnknownToScan(read.first) &&
             !std::ranges::all_of(read.second.places, analysis::IsMessage);
    };
    return std::ranges::any_of(rule.reads, decides) || rule.ReadsClock() ||
           NamesOtherRequests(rule.spec, "match") || NamesOtherRequests(rule.spec, "exclude") ||
           (rule.type == analysis::Type::kException &&
            !model::DecodeSettings(rule.spec).in_background);
  });
}

bool MatchesOnlyStoredObjects(const policy::IndexEntry& entry) {
  return std::ranges::all_of(entry.rules, [](const match::Rule& rule) {
    return std::ranges::all_of(rule.resources, [&rule](const match::ResourcePattern& pattern) {
      return IsStoredBy(rule.operations, pattern.subresource);
    });
  });
}

bool ExemptsOnlyParts(const doc::Value& exception) {
  const doc::Value spec = doc::MapAt(exception, "spec");
  return model::DecodeException(exception).containers ||
         std::ranges::any_of(
             std::array{"images", "allowedValues", "podSecurity"},
             [&spec](const char* field) { return doc::FieldAt(spec, field).size() != 0; });
}

}  // namespace portcullis::pipeline
