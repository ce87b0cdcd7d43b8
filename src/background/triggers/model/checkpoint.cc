#include "background/triggers/model/checkpoint.h"

#include <vector>

#include "json/json.h"

namespace portcullis::background {

using doc::Value;

namespace {

// Returns a hash as a JSON integer. It fits, because HashOf has only 60 bits.
Value HashValue(std::uint64_t hash) { return Value::Int(static_cast<std::int64_t>(hash)); }
std::uint64_t StoredHash(const Value& value) {
  return value.is_int() ? static_cast<std::uint64_t>(value.as_int()) : 0;
}

Value IfTrue(bool flag) { return flag ? Value::Bool(true) : Value(); }
Value IfNotZero(std::int64_t number) { return number == 0 ? Value() : Value::Int(number); }

}  // namespace

void RuleRecord::TakeSettingsOf(const TriggerRule& rule) {
  lists_objects = rule.DeletesObjects();
  deletes = lists_objects && !rule.orphans;
  clones_list = rule.clones_list;
  is_for_create_alone = rule.is_for_create_alone;
  is_random = rule.is_random;
}

bool RuleRecord::IsSteady(const TriggerRule& rule) const {
  return rule.WorksAs(steady_digest) && steady_release == PORTCULLIS_VERSION;
}

void RuleRecord::NoteSteady(const TriggerRule& rule) {
  steady_digest = rule.digest;
  steady_release = PORTCULLIS_VERSION;
}

base::Result<Checkpoint> Checkpoint::Parse(std::string_view text) {
  base::Arena arena;
  PC_ASSIGN(const Value root, json::Parse(text, arena));
  if (IntegerAt(root, {"version"}) != 1)
    return base::Error(base::ErrorCode::kUnsupported, "unknown format version");
  const auto moment = [](const Value& value) {
    return Moment{IntegerAt(value, {"time"}), IntegerAt(value, {"resourceVersion"})};
  };
  Checkpoint out;
  out.start = IntegerAt(root, {"start"});
  if (const Value time = FieldAt(root, {"upgradedAt"}); time.is_int())
    out.upgraded_at = time.as_int();
  if (const Value time = FieldAt(root, {"comparesUntil"}); time.is_int())
    out.compares_until = time.as_int();
  for (const auto& [id, rule] : MapAt(root, "rules").as_map()) {
    if (!rule.is_map()) continue;
    const std::vector<std::string> held_targets = doc::StringsAt(rule, "heldTargets");
    std::vector<std::string> resources = doc::StringsAt(rule, "resources");
    // Releases up to 0.9 have the resources as the keys of `paired`.
    for (const auto& [name, pairing] : MapAt(rule, "paired").as_map())
      resources.emplace_back(name.as_string());
    out.rules[std::string(id.as_string())] = {
        .api_version = std::string(rule.StringAt("apiVersion")),
        .policy_uid = std::string(rule.StringAt("uid")),
        .since = moment(MapAt(rule, "since")),
        .version = IntegerAt(rule, {"resourceVersion"}),
        .generation = IntegerAt(rule, {"generation"}),
        .digest = IntegerAt(rule, {"digest"}),
        .match_digest = IntegerAt(rule, {"matchDigest"}),
        .is_recorded = BoolAt(rule, {"recorded"}),
        .deletes = BoolAt(rule, {"deletes"}),
        .ends_access = BoolAt(rule, {"endsAccess"}),
        .lists_objects = BoolAt(rule, {"listsObjects"}) || BoolAt(rule, {"deletes"}) ||
                         BoolAt(rule, {"orphans"}),
        .clones_list = BoolAt(rule, {"clonesList"}),
        .is_for_create_alone = BoolAt(rule, {"createAlone"}),
        .is_random = IntegerAt(rule, {"contentDigest"}) != 0,
        .is_removed = BoolAt(rule, {"removed"}),
        .resources = {resources.begin(), resources.end()},
        .steady_digest = IntegerAt(rule, {"steadyDigest"}),
        .steady_release = std::string(rule.StringAt("steadyRelease")),
        .held_targets = {held_targets.begin(), held_targets.end()},
        .holds_targets_until = IntegerAt(rule, {"holdsTargetsUntil"})};
  }
  for (const auto& [name, mark] : MapAt(root, "handled").as_map())
    out.handled[std::string(name.as_string())] = moment(mark);
  for (const auto& [path, triggers] : MapAt(root, "recent").as_map()) {
    if (!triggers.is_map()) continue;
    for (const auto& [uid, content] : triggers.as_map())
      out.recent[std::string(path.as_string())][std::string(uid.as_string())] = StoredHash(content);
  }
  return out;
}

std::string Checkpoint::ToJson() const {
  base::Arena arena;
  const auto moment = [&](const Moment& at) {
    return MapWithoutUnset(
        arena, {{"time", Value::Int(at.seconds)}, {"resourceVersion", Value::Int(at.version)}});
  };
  doc::MapBuilder records;
  for (const auto& [id, rule] : rules) {
    const Value held_targets =
        rule.held_targets.empty() ? Value() : doc::MakeStringList(arena, rule.held_targets);
    // In the stored format, any `contentDigest` means that the rule has random values, and
    // `deletes` implies `listsObjects`.
    records.Set(
        id, MapWithoutUnset(arena, {{"apiVersion", rule.api_version},
                                    {"uid", rule.policy_uid},
                                    {"since", moment(rule.since)},
                                    {"resourceVersion", Value::Int(rule.version)},
                                    {"generation", IfNotZero(rule.generation)},
                                    {"digest", Value::Int(rule.digest)},
                                    {"matchDigest", Value::Int(rule.match_digest)},
                                    {"recorded", IfTrue(rule.is_recorded)},
                                    {"deletes", Value::Bool(rule.deletes)},
                                    {"endsAccess", IfTrue(rule.ends_access)},
                                    {"listsObjects", IfTrue(rule.lists_objects && !rule.deletes)},
                                    {"clonesList", Value::Bool(rule.clones_list)},
                                    {"createAlone", IfTrue(rule.is_for_create_alone)},
                                    {"contentDigest", IfNotZero(rule.is_random ? 1 : 0)},
                                    {"removed", IfTrue(rule.is_removed)},
                                    {"resources", rule.resources.empty()
                                                      ? Value()
                                                      : doc::MakeStringList(arena, rule.resources)},
                                    {"steadyDigest", IfNotZero(rule.steady_digest)},
                                    {"steadyRelease", rule.steady_release},
                                    {"heldTargets", held_targets},
                                    {"holdsTargetsUntil", IfNotZero(rule.holds_targets_until)}}));
  }
  doc::MapBuilder marks;
  for (const auto& [name, mark] : handled) marks.Set(name, moment(mark));
  doc::MapBuilder paths;
  for (const auto& [path, triggers] : recent) {
    doc::MapBuilder contents;
    for (const auto& [uid, content] : triggers) contents.Set(uid, HashValue(content));
    paths.Set(path, contents.Build(arena));
  }
  return json::ToString(MapWithoutUnset(
      arena, {{"version", Value::Int(1)},
              {"start", Value::Int(start)},
              {"upgradedAt", upgraded_at ? Value::Int(*upgraded_at) : Value()},
              {"comparesUntil", compares_until ? Value::Int(*compares_until) : Value()},
              {"rules", records.Build(arena)},
              {"handled", marks.Build(arena)},
              {"recent", recent.empty() ? Value() : paths.Build(arena)}}));
}

const Moment* Checkpoint::HandledUpTo(const ApiResource& resource) const {
  if (const auto own = handled.find(resource.Path()); own != handled.end()) return &own->second;
  const Moment* latest = nullptr;  // of another version
  for (const auto& [path, mark] : handled) {
    if (path.starts_with("/apis/" + resource.group + "/") &&
        path.ends_with("/" + resource.plural) && (latest == nullptr || *latest < mark))
      latest = &mark;
  }
  return latest;
}

}  // namespace portcullis::background
