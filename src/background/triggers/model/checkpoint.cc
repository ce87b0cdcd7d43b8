#include "background/triggers/model/checkpoint.h"

#include "json/json.h"

namespace portcullis::background {

using doc::Value;

namespace {

// Returns a hash as a JSON integer. It fits, because HashOf has only 60 bits.
Value HashValue(std::uint64_t hash) { return Value::Int(static_cast<std::int64_t>(hash)); }
std::uint64_t StoredHash(const Value& value) {
  return value.is_int() ? static_cast<std::uint64_t>(value.as_int()) : 0;
}

std::map<std::string, Pairing> ReadPairings(const Value& stored) {
  std::map<std::string, Pairing> out;
  for (const auto& [resource, one] : stored.as_map()) {
    Pairing& pairing = out[std::string(resource.as_string())] = {
        IntegerAt(one, {"before"}), ReadUids(one, "except"), ReadUids(one, "newest")};
    if (!FieldAt(one, {"layouts"}).is_list()) continue;
    std::set<std::uint64_t>& layouts = pairing.layouts.emplace();
    for (const Value& layout : doc::Items(one, "layouts")) layouts.insert(StoredHash(layout));
  }
  return out;
}

// Returns the pairings as JSON, or null if there are none.
Value PairingsValue(const std::map<std::string, Pairing>& pairings, base::Arena& arena) {
  const auto hashes = [&](const std::set<std::uint64_t>& all) {
    doc::ListBuilder out;
    for (const std::uint64_t hash : all) out.Add(HashValue(hash));
    return out.Build(arena);
  };
  doc::MapBuilder out;
  for (const auto& [resource, one] : pairings)
    out.Set(resource,
            MapWithoutUnset(arena, {{"before", Value::Int(one.before)},
                                    {"except", UidsValue(one.unpaired, arena)},
                                    {"newest", UidsValue(one.newest, arena)},
                                    {"layouts", one.layouts ? hashes(*one.layouts) : Value()}}));
  return pairings.empty() ? Value() : out.Build(arena);
}

}  // namespace

std::set<std::string> ReadUids(const Value& holder, std::string_view field) {
  std::set<std::string> out;
  for (const Value& uid : doc::Items(holder, field)) {
    if (uid.is_string()) out.emplace(uid.as_string());
  }
  return out;
}

Value UidsValue(const std::set<std::string>& all, base::Arena& arena) {
  doc::ListBuilder out;
  for (const std::string& uid : all) out.Add(Value::String(uid));
  return all.empty() ? Value() : out.Build(arena);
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
  for (const auto& [id, rule] : MapAt(root, "rules").as_map()) {
    out.rules[std::string(id.as_string())] = {std::string(rule.StringAt("apiVersion")),
                                              moment(MapAt(rule, "since")),
                                              IntegerAt(rule, {"resourceVersion"}),
                                              IntegerAt(rule, {"digest"}),
                                              IntegerAt(rule, {"matchDigest"}),
                                              BoolAt(rule, {"deletes"}),
                                              BoolAt(rule, {"clonesList"}),
                                              std::string(rule.StringAt("uid")),
                                              BoolAt(rule, {"removed"}),
                                              ReadPairings(MapAt(rule, "paired")),
                                              IntegerAt(rule, {"targetDigest"}),
                                              BoolAt(rule, {"recorded"}),
                                              BoolAt(rule, {"lacksMarks"}),
                                              IntegerAt(rule, {"followedSince"}),
                                              BoolAt(rule, {"compared"}),
                                              BoolAt(rule, {"listsObjects"}),
                                              BoolAt(rule, {"ended"}),
                                              IntegerAt(rule, {"contentDigest"}),
                                              ReadUids(rule, "heldTargets"),
                                              IntegerAt(rule, {"holdsTargetsUntil"}),
                                              BoolAt(rule, {"hasDeleted"}),
                                              BoolAt(rule, {"predicted"})};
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
    records.Set(
        id,
        MapWithoutUnset(
            arena,
            {{"apiVersion", rule.api_version},
             {"uid", rule.policy_uid},
             {"since", moment(rule.since)},
             {"resourceVersion", Value::Int(rule.version)},
             {"digest", Value::Int(rule.digest)},
             {"contentDigest",
              rule.content_digest == 0 ? Value() : Value::Int(rule.content_digest)},
             {"matchDigest", Value::Int(rule.match_digest)},
             {"targetDigest", rule.target_digest == 0 ? Value() : Value::Int(rule.target_digest)},
             {"deletes", Value::Bool(rule.deletes)},
             {"clonesList", Value::Bool(rule.clones_list)},
             {"removed", rule.is_removed ? Value::Bool(true) : Value()},
             {"recorded", rule.is_recorded ? Value::Bool(true) : Value()},
             {"lacksMarks", rule.lacks_marks ? Value::Bool(true) : Value()},
             {"followedSince",
              rule.followed_since == 0 ? Value() : Value::Int(rule.followed_since)},
             {"compared", rule.is_compared ? Value::Bool(true) : Value()},
             {"listsObjects", rule.lists_objects ? Value::Bool(true) : Value()},
             {"ended", rule.has_ended ? Value::Bool(true) : Value()},
             {"heldTargets", UidsValue(rule.held_targets, arena)},
             {"holdsTargetsUntil",
              rule.holds_targets_until == 0 ? Value() : Value::Int(rule.holds_targets_until)},
             {"hasDeleted", rule.has_deleted ? Value::Bool(true) : Value()},
             {"predicted", rule.was_predicted ? Value::Bool(true) : Value()},
             {"paired", PairingsValue(rule.paired, arena)}}));
  }
  doc::MapBuilder marks;
  for (const auto& [name, mark] : handled) marks.Set(name, moment(mark));
  doc::MapBuilder paths;
  for (const auto& [path, triggers] : recent) {
    doc::MapBuilder contents;
    for (const auto& [uid, content] : triggers) contents.Set(uid, HashValue(content));
    paths.Set(path, contents.Build(arena));
  }
  return json::ToString(
      MapWithoutUnset(arena, {{"version", Value::Int(1)},
                              {"start", Value::Int(start)},
                              {"upgradedAt", upgraded_at ? Value::Int(*upgraded_at) : Value()},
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
