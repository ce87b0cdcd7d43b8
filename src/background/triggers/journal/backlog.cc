#include "background/triggers/journal/backlog.h"

#include <algorithm>
#include <cstdint>
#include <memory>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/recorded_request.h"
#include "base/shorten.h"
#include "json/json.h"

namespace portcullis::background {

using doc::Value;

void Backlog::Add(BacklogState state, const std::string& rule, const ObjectRef& object,
                  std::string_view detail, const Remedy& remedy) {
  constexpr std::size_t kMaxDetail = 1000;  // room for a command with long names
  const auto index = static_cast<std::size_t>(state);
  const auto described = [&] {
    return Item{state, rule, object.resource == nullptr ? "a deleted object" : object.Describe(),
                base::Shortened(std::string(detail), kMaxDetail), remedy};
  };
  OfRule& of_rule = rules_[rule];
  if (of_rule.counts[index]++ == 0 && state == BacklogState::kFailed)
    of_rule.first_failure = described().object + ": " + described().detail;
  if (totals_[index]++ >= kMaxListed) return;
  items_.push_back(described());
  // The list shares a Secret with the checkpoint. An entry gets its command once others are
  // settled.
  constexpr std::size_t kMostCommandBytes = 200'000;
  if (command_bytes_ + remedy.command.size() > kMostCommandBytes) items_.back().remedy = {};
  command_bytes_ += items_.back().remedy.command.size();
}

void Backlog::AddFailureOfRule(const std::string& rule, std::string_view problem) {
  const PolicyKey policy = PolicyKey::OfRule(rule);
  const auto resource = std::make_shared<ApiResource>();
  resource->kind = policy.kind;
  Add(BacklogState::kFailed, rule, {resource, policy.ns, policy.name}, problem);
}

std::map<PolicyKey, BacklogCounts> Backlog::CountsByPolicy() const {
  std::map<PolicyKey, BacklogCounts> out;
  for (const auto& [id, rule] : rules_) {
    BacklogCounts& sums = out[PolicyKey::OfRule(id)];
    for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += rule.counts[i];
  }
  return out;
}

std::map<PolicyKey, std::string> Backlog::FailuresByPolicy() const {
  const std::map<PolicyKey, BacklogCounts> counts = CountsByPolicy();
  std::map<PolicyKey, std::string> out;
  for (const auto& [id, rule] : rules_) {
    if (rule.first_failure.empty()) continue;
    const PolicyKey policy = PolicyKey::OfRule(id);
    const std::size_t failed = counts.at(policy)[static_cast<std::size_t>(BacklogState::kFailed)];
    out.try_emplace(policy, (failed == 1 ? "1 trigger has failed. "
                                         : std::to_string(failed) + " triggers have failed. ") +
                                rule.first_failure);
  }
  return out;
}

std::string Backlog::ToJson() const {
  if (items_.empty()) return {};
  base::Arena arena;
  doc::MapBuilder counts;
  for (std::size_t i = 0; i < totals_.size(); ++i)
    counts.Set(kBacklogStates[i], Value::Int(static_cast<std::int64_t>(totals_[i])));
  doc::ListBuilder listed;
  for (const Item& item : items_) {
    listed.Add(
        MapWithoutUnset(arena, {{"state", kBacklogStates[static_cast<std::size_t>(item.state)]},
                                {"rule", item.rule},
                                {"object", item.object},
                                {"detail", item.detail},
                                {"keepCommand", item.remedy.keep_command},
                                {"command", item.remedy.command}}));
  }
  return json::ToString(MapWithoutUnset(arena, {{"version", Value::Int(1)},
                                                {"totals", counts.Build(arena)},
                                                {"items", listed.Build(arena)}}));
}

base::Result<Backlog> Backlog::Parse(std::string_view text) {
  base::Arena arena;
  PC_ASSIGN(const Value root, json::Parse(text, arena));
  if (IntegerAt(root, {"version"}) != 1)
    return base::Error(base::ErrorCode::kUnsupported, "unknown format version");
  Backlog out;
  for (std::size_t i = 0; i < out.totals_.size(); ++i)
    out.totals_[i] = static_cast<std::size_t>(IntegerAt(root, {"totals", kBacklogStates[i]}));
  for (const Value& item : doc::Items(root, "items")) {
    if (!item.is_map()) continue;
    const auto state = std::ranges::find(kBacklogStates, item.StringAt("state"));
    if (state == kBacklogStates.end()) continue;
    out.items_.push_back(
        {static_cast<BacklogState>(state - kBacklogStates.begin()),
         std::string(item.StringAt("rule")),
         std::string(item.StringAt("object")),
         std::string(item.StringAt("detail")),
         {std::string(item.StringAt("command")), std::string(item.StringAt("keepCommand"))}});
  }
  return out;
}

base::Result<Backlog> Backlog::Read(ClusterClient& client, const std::string& ns,
                                    const std::string& name) {
  RuntimeOptions place;
  place.ns = ns;
  place.name = name;
  Backlog out;
  PC_ASSIGN(const auto stored, ReadJournal(client, place, kCheckpointShard, kBacklogKey));
  if (const auto found = stored.find(kBacklogKey); found != stored.end()) {
    base::Result<Backlog> parsed = Parse(found->second);
    if (!parsed.ok())
      return base::Error(base::ErrorCode::kInvalid, "data.backlog of the Secret " +
                                                        JournalName(place, kCheckpointShard) +
                                                        ": " + parsed.error().message);
    out = std::move(*parsed);
  }
  for (const std::size_t shard : kRequestShards) {
    PC_ASSIGN(const auto entries, ReadJournal(client, place, shard));
    for (const auto& [key, text] : entries) {
      base::Arena arena;
      const Value entry = ParseEntry(text, arena).value_or(Value::EmptyMap());
      const Value request = MapAt(entry, "request");
      auto resource = std::make_shared<ApiResource>();
      resource->kind = MapAt(request, "kind").StringAt("kind");
      const ObjectRef trigger{
          resource, std::string(resource->kind == "Namespace" ? "" : request.StringAt("namespace")),
          std::string(request.StringAt("name"))};
      for (const std::string& rule : doc::StringsAt(entry, "rules"))
        out.Add(BacklogState::kPending, rule, trigger,
                "a recorded " + std::string(request.StringAt("operation")) + " request");
    }
  }
  return out;
}

}  // namespace portcullis::background
