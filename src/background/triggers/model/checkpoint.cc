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

Value IfTrue(bool flag) { return flag ? Value::Bool(true) : Value(); }
Value IfNotZero(std::int64_t number) { return number == 0 ? Value() : Value::Int(number); }

}  // namespace

std::set<std::string> ReadUids(const Value& holder, std::string_view field) {
  const std::vector<std::string> uids = doc::StringsAt(holder, field);
  return {uids.begin(), uids.end()};
}

Value UidsValue(const std::set<std::string>& all, base::Arena& arena) {
  return all.empty() ? Value() : doc::MakeStringList(arena, all);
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
    out.rules[std::string(id.as_string())] = {
        .api_version = std::string(rule.StringAt("apiVersion")),
        .since = moment(MapAt(rule, "since")),
        .version = IntegerAt(rule, {"resourceVersion"}),
        .digest = IntegerAt(rule, {"digest"}),
        .match_digest = IntegerAt(rule, {"matchDigest"}),
        .deletes = BoolAt(rule, {"deletes"}),
        .clones_list = BoolAt(rule, {"clonesList"}),
        .policy_uid = std::string(rule.StringAt("uid")),
        .is_removed = BoolAt(rule, {"removed"}),
        .paired = ReadPairings(MapAt(rule, "paired")),
        .target_digest = IntegerAt(rule, {"targetDigest"}),
        .is_recorded = BoolAt(rule, {"recorded"}),
        .lacks_marks = BoolAt(rule, {"lacksMarks"}),
        .followed_since = IntegerAt(rule, {"followedSince"}),
        .is_compared = BoolAt(rule, {"compared"}),
        .lists_objects = BoolAt(rule, {"listsObjects"}),
        .has_ended = BoolAt(rule, {"ended"}),
        .content_digest = IntegerAt(rule, {"contentDigest"}),
        .held_targets = ReadUids(rule, "heldTargets"),
        .holds_targets_until = IntegerAt(rule, {"holdsTargetsUntil"}),
        .has_deleted = BoolAt(rule, {"hasDeleted"}),
        .was_predicted = BoolAt(rule, {"predicted"})};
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
    records.Set(id,
                MapWithoutUnset(arena, {{"apiVersion", rule.api_version},
                                        {"uid", rule.policy_uid},
                                        {"since", moment(rule.since)},
                                        {"resourceVersion", Value::Int(rule.version)},
                                        {"digest", Value::Int(rule.digest)},
                                        {"contentDigest", IfNotZero(rule.content_digest)},
                                        {"matchDigest", Value::Int(rule.match_digest)},
                                        {"targetDigest", IfNotZero(rule.target_digest)},
                                        {"deletes", Value::Bool(rule.deletes)},
                                        {"clonesList", Value::Bool(rule.clones_list)},
                                        {"removed", IfTrue(rule.is_removed)},
                                        {"recorded", IfTrue(rule.is_recorded)},
                                        {"lacksMarks", IfTrue(rule.lacks_marks)},
                                        {"followedSince", IfNotZero(rule.followed_since)},
                                        {"compared", IfTrue(rule.is_compared)},
                                        {"listsObjects", IfTrue(rule.lists_objects)},
                                        {"ended", IfTrue(rule.has_ended)},
                                        {"heldTargets", UidsValue(rule.held_targets, arena)},
                                        {"holdsTargetsUntil", IfNotZero(rule.holds_targets_until)},
                                        {"hasDeleted", IfTrue(rule.has_deleted)},
                                        {"predicted", IfTrue(rule.was_predicted)},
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
