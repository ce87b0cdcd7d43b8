#include "verdict.h"

#include <functional>

#include "json/json.h"
#include "model.h"

namespace portcullis::simulation {

void Verdict::Break(int number, const std::string& text) {
  if (invariant != 0) return;
  invariant = number;
  problem = text;
}

bool Verdict::Allow(const std::string& outcome, bool applies) {
  if (applies) ++allowances[outcome];
  return applies;
}

bool Verdict::Excuse(const std::string& outcome, bool applies) {
  return Allow("excuse: " + outcome, applies);
}

bool Verdict::Recognise(KnownOutcome outcome, bool applies) {
  if (applies) known_outcomes.insert(outcome);
  return applies;
}

void Summarize(Cluster& cluster, std::uint64_t start, Verdict& verdict) {
  for (const Write& write : cluster.server().log()) {
    const std::string line =
        std::to_string(write.time - start) + " " +
        (IsByControllers(write) ? "replica-" + std::to_string(write.request.replica)
                                : write.request.user) +
        " " + write.request.method + " " + write.Key() + " " + write.subresource;
    verdict.trace = verdict.trace * 31 + std::hash<std::string>()(line);
    verdict.trace += std::hash<std::string>()(IsInternal(write) ? "" : write.request.body);
    if (IsInternal(write)) continue;
    const std::string data = json::ToString(MapAt(write.after, "data"));
    verdict.trace = verdict.trace * 31 + std::hash<std::string>()(data);
    verdict.writes += line + " " + UidOf(write.object()) + " " + PolicyOf(write.after) + " " +
                      TriggerUidOf(write.after) + " " + data + "\n";
  }
  for (const background::Backlog::Item& item : cluster.Listed())
    verdict.listed +=
        "listed at the end: " + item.object + " (" + item.rule + "): " + item.detail + "\n";
  verdict.trace += std::hash<std::string>()(verdict.listed);
}

}  // namespace portcullis::simulation
