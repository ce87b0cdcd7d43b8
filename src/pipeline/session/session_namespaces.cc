// With --check-pods, a Session first evaluates the Namespaces among the manifests. The other
// objects then see their mutations, and the LimitRanges and ResourceQuotas that they generate.

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/join.h"
#include "doc/accessors.h"
#include "pipeline/session/session.h"
#include "report/findings.h"
#include "world/flux_variants.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

// Returns true if two evaluated variants of one Namespace would treat its Pods differently.
bool HaveOtherEffects(const engine::ManifestResult& a, const engine::ManifestResult& b) {
  const auto is_alike = [](const policy::ProducedObject& one, const policy::ProducedObject& other) {
    return !world::DifferForPods(one.object, other.object);
  };
  return world::DifferForPods(a.object, b.object) ||
         !std::ranges::equal(LimitsAmong(a.answer.produced), LimitsAmong(b.answer.produced),
                             is_alike);
}

bool HasSameFinding(std::span<const policy::ResultRow> rows, const policy::ResultRow& finding) {
  const auto key_of = [](const policy::ResultRow& row) {
    return std::tie(row.policy, row.rule, row.binding, row.outcome, row.message, row.path);
  };
  return std::ranges::count(rows, key_of(finding), key_of) != 0;
}

std::string OriginText(const GeneratedLimit& limit) {
  return "the policy " + limit.policy + " generates " + std::string(limit.object.StringAt("kind")) +
         " " + std::string(doc::MapAt(limit.object, "metadata").StringAt("name"));
}

}  // namespace

void Session::EvaluateNamespaces() {
  const auto is_namespace = [](std::string_view api_version, std::string_view kind) {
    return api_version == "v1" && kind == "Namespace";
  };
  engine::ManifestOptions options = OptionsFor(nullptr);
  options.only = MayMutate;
  namespaces_.set_documents(inputs_.builder().context());
  base::Arena arena;
  for (input::Document document; stream_->Next(&document, is_namespace); arena.Reset()) {
    std::vector<doc::Value> variants;
    for (const project::Substituted& variant : inputs_.reader().Variants(document, arena))
      variants.push_back(variant.object);
    if (variants.empty()) variants.push_back(document.root);
    std::map<const doc::Value*, engine::ManifestResult> results;
    for (const doc::Value& variant : variants) {
      document.root = variant;
      input::Diagnostics reported_later;
      if (!world::CheckObject(document, *snapshot_, reported_later)) continue;
      Outlook outlook = inputs_.NewOutlook(sink_.secrets());
      options.providers = &outlook.From(document);
      const auto result = values_.Evaluate(*snapshot_, document,
                                           OldObject(document, reported_later), arena, options);
      if (!result.ok()) continue;
      if (const doc::Value* first = world::EarlierNamesake(variants, variant)) {
        if (results.contains(first) && HaveOtherEffects(results.at(first), *result))
          sink_.Warning(world::FirstVariantWarning(document.Locate({})));
        continue;
      }
      results.emplace(&variant, *result);
      if (result->changed) namespaces_.Add(document.root, result->object);
      namespaces_.limits().Add(document, LimitsAmong(result->answer.produced));
    }
  }
  stream_->Rewind();
}

// Adds to each finding caused by a generated LimitRange or ResourceQuota the name of the generating
// policy. A limit causes a finding if the finding disappears without the limit.
void Session::NameGeneratingPolicies(Visit& visit, Worker& worker, const Work& work) const {
  if (namespaces_.limits().empty() || !visit.result) return;
  engine::Answer& answer = visit.result->answer;
  if (std::ranges::none_of(answer.rows, report::IsFinding, &policy::ResultRow::outcome)) return;
  const std::string ns = NamespaceOf(visit.document);
  const std::vector<const GeneratedLimit*> limits = namespaces_.limits().In(ns);
  if (ns.empty() || limits.empty()) return;
  // Returns the positions of the findings that disappear without these limits.
  const auto findings_due_to = [&](std::vector<const GeneratedLimit*> hidden) {
    Visit other;
    other.hidden_limits = std::move(hidden);
    EvaluateAgain(visit, visit.definitions, other, worker, work);
    std::set<std::size_t> positions;
    for (std::size_t i = 0; other.result && i < answer.rows.size(); ++i) {
      if (report::IsFinding(answer.rows[i].outcome) &&
          !HasSameFinding(other.result->answer.rows, answer.rows[i]))
        positions.insert(i);
    }
    return positions;
  };
  const std::set<std::size_t> affected = findings_due_to(limits);
  if (affected.empty()) return;
  // Several environments may generate the same limit, so hide all its copies together.
  std::map<std::string, std::vector<const GeneratedLimit*>> by_origin;
  for (const GeneratedLimit* limit : limits) by_origin[OriginText(*limit)].push_back(limit);
  std::vector<std::string> all_origins;
  std::map<std::size_t, std::vector<std::string>> origins;
  for (const auto& [origin, same] : by_origin) {
    all_origins.push_back(origin);
    for (const std::size_t i : by_origin.size() == 1 ? affected : findings_due_to(same))
      origins[i].push_back(origin);
  }
  base::ArenaVector<policy::ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(visit.arena));
  for (const std::size_t i : affected) {
    // If two limits each suffice for the finding, hiding only one reveals neither. In that case,
    // name all limits.
    const std::string text = base::Join(origins.contains(i) ? origins[i] : all_origins, "; ");
    rows[i].message = visit.arena.Join({rows[i].message, " (", text, ")"});
  }
  answer.rows = {rows.data(), rows.size()};
}

}  // namespace portcullis::pipeline
