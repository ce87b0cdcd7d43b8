#include "analysis/requests.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "analysis/deletions.h"
#include "analysis/random_values.h"
#include "doc/accessors.h"
#include "match/request.h"
#include "model/cel_spec.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "policy/common/reads.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::analysis {
namespace {

// Returns true if a request with this operation can start the rule.
bool RunsFor(const Rule& rule, match::Operation operation) {
  namespace classic = policy::kyverno::classic;
  // A condition that compares the operation only with CREATE is another way to write `operations`.
  if (IsReadIn(rule, "request/operation", {"preconditions", model::field::kMatchConditions})) {
    const Texts& compared = rule.reads.at("request/operation").constants;
    if (compared.contains("CREATE") && !compared.contains(match::OperationName(operation)))
      return false;
  }
  if (rule.family != policy::Family::kKyvernoClassic) {
    const auto has_it = [operation](const doc::Value& one) {
      return (match::Rule::FromValue(one).operations & BitOf(operation)) != 0;
    };
    const model::CelSpec spec(rule.spec);
    return spec.on_admission() && std::ranges::any_of(spec.constraints().rules(), has_it);
  }
  if (!model::DecodeSettings(doc::MapAt(rule.document, "spec")).on_admission) return false;
  if (operation == match::Operation::kUpdate)
    return DeletesOn(operation, rule.document, rule.spec) != Deletes::kNever;
  // For DELETE and CONNECT, a classic rule runs only if it lists the operation explicitly.
  const classic::Block block = classic::Block::Compile(doc::MapAt(rule.spec, "match"));
  return std::ranges::any_of(block.filters(), [operation](const classic::Filter& filter) {
    return std::ranges::count(filter.operations, operation) != 0;
  });
}

}  // namespace

bool ReadsRequester(const Rule& rule) {
  if (rule.family == policy::Family::kKyvernoClassic)
    return policy::kyverno::classic::FollowUpReadsRequester(rule.document, rule.spec);
  return std::ranges::any_of(rule.reads, [&](const auto& read) {
    const std::string_view path = read.first;
    if (path == "request") return rule.ReadsWhole(path);
    // Only the first two steps of a path matter. Deeper paths need no handling, because their
    // parents are in `reads` too.
    const std::size_t slash = path.find('/');
    std::vector<std::string_view> steps = {path.substr(0, slash)};
    if (slash != std::string_view::npos) steps.push_back(path.substr(slash + 1));
    return policy::ReadsOf(steps).requester;
  });
}

bool RunsForUpdates(const Rule& rule) { return RunsFor(rule, match::Operation::kUpdate); }

bool RunsForMoreThanCreation(const Rule& rule) {
  return RunsForUpdates(rule) || RunsFor(rule, match::Operation::kDelete) ||
         RunsFor(rule, match::Operation::kConnect);
}

}  // namespace portcullis::analysis
