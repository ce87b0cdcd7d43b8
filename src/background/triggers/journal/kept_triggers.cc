#include "background/triggers/journal/kept_triggers.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "background/cluster/objects.h"
#include "background/policy_key.h"
#include "go/base64_size.h"
#include "json/json.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns how many bytes an entry takes in its Secret. The key counts twice, because managedFields
// repeat it.
std::size_t RoomFor(const std::string& packed) {
  constexpr std::size_t kKeys = 80;
  return packed.empty() ? 0 : go::Base64DecodedSize(packed.size()) + kKeys;
}

std::size_t KeptShardOf(const KeptTrigger& trigger) {
  return kKeptShards[PolicyKey::OfRule(trigger.rule).ns.empty() ? 0 : 1];
}

// Reads the unfinished work from the journal. A damaged entry is logged and skipped.
base::Result<std::vector<KeptTrigger>> ReadKept(Environment& env) {
  std::vector<KeptTrigger> out;
  for (const std::size_t shard : kKeptShards) {
    PC_ASSIGN(const auto entries, ReadJournal(env.client, env, shard));
    for (const auto& [key, text] : entries) {
      base::Result<KeptTrigger> parsed = KeptTrigger::Parse(text);
      if (parsed.ok()) {
        out.push_back(std::move(*parsed));
      } else {
        env.Fail(Controller::kGenerate, "the key " + key + " of " + JournalName(env, shard),
                 parsed.error());
      }
    }
  }
  return out;
}

}  // namespace

base::Result<KeptTrigger> KeptTrigger::Parse(std::string_view text) {
  base::Arena arena;
  PC_ASSIGN(const Value root, json::Parse(text, arena));
  if (IntegerAt(root, {"version"}) != 1)
    return base::Error(base::ErrorCode::kUnsupported, "unknown format version");
  const Value object = MapAt(root, "trigger");
  ObjectRef ref{nullptr, std::string(object.StringAt("namespace")),
                std::string(object.StringAt("name"))};
  if (!object.StringAt("resource").empty()) {
    ref.resource = std::make_shared<ApiResource>(
        ApiResource{std::string(object.StringAt("group")), std::string(object.StringAt("version")),
                    std::string(object.StringAt("resource")), std::string(object.StringAt("kind")),
                    !ref.ns.empty()});
  }
  KeptTrigger out{std::string(root.StringAt("rule")),
                  std::string(root.StringAt("policyUID")),
                  std::string(object.StringAt("uid")),
                  ref,
                  static_cast<unsigned>(IntegerAt(root, {"causes"})),
                  std::string(root.StringAt("request")),
                  IntegerAt(root, {"order"})};
  out.finished = doc::StringsAt(root, "finished");
  return out;
}

std::string KeptTrigger::ToJson() const {
  base::Arena arena;
  const ApiResource resource = trigger.resource == nullptr ? ApiResource() : *trigger.resource;
  const Value object = MapWithoutUnset(arena, {{"group", resource.group},
                                               {"version", resource.version},
                                               {"resource", resource.plural},
                                               {"kind", resource.kind},
                                               {"namespace", trigger.ns},
                                               {"name", trigger.name},
                                               {"uid", uid}});
  return json::ToString(
      MapWithoutUnset(arena, {{"version", Value::Int(1)},
                              {"rule", rule},
                              {"policyUID", policy_uid},
                              {"trigger", object},
                              {"causes", Value::Int(causes)},
                              {"request", request},
                              {"order", Value::Int(order)},
                              {"finished", doc::MakeStringList(arena, finished)}}));
}

std::string KeptTrigger::Key() const {
  return webhooks::ShortDigest(rule + "\n" + policy_uid + "\n" + uid + "\n" + request, 32);
}

KeptTriggers::KeptTriggers(Environment& env, std::function<void(std::vector<KeptTrigger>)> loaded)
    : env_(env),
      loaded_(std::move(loaded)),
      journal_(env),
      load_(env.loop(), [this] { Load(); }),
      rewrite_(env.loop(),
               [this] {
                 for (const std::string& key : std::exchange(unwritten_, {})) Write(key);
               }),
      jobs_(env) {
  Load();
}

void KeptTriggers::Load() {
  jobs_.Run(&ReadKept, [this](const base::Result<std::vector<KeptTrigger>>& found) {
    env_.complaints.Tell("read the kept triggers", found.ok() ? "" : found.error().message);
    // After a transient error, `loaded_` is not called yet, so that newer requests cannot overtake
    // the stored ones. After any other error, the leader goes on without them.
    if (!found.ok() && IsTransient(found.error())) return load_.Start(250);
    if (!found.ok()) load_.Start(3000);
    std::vector<KeptTrigger> unknown;
    for (KeptTrigger& trigger : found.value_or({})) {
      const auto [entry, is_new] = entries_.try_emplace(trigger.Key());
      if (!is_new) continue;
      entry->second.shard = KeptShardOf(trigger);
      entry->second.packed = PackEntry(trigger.ToJson());
      bytes_[entry->second.shard] += RoomFor(entry->second.packed);
      unknown.push_back(std::move(trigger));
    }
    loaded_(std::move(unknown));
  });
}

bool KeptTriggers::Keep(const KeptTrigger& trigger, std::function<void()> stored) {
  const std::string key = trigger.Key();
  const std::size_t shard = KeptShardOf(trigger);
  std::string packed = PackEntry(trigger.ToJson());
  const auto known = entries_.find(key);
  const std::size_t freed = known == entries_.end() ? 0 : RoomFor(known->second.packed);
  if (bytes_[shard] - freed + RoomFor(packed) > kJournalShardBytes) return false;
  Entry& entry = entries_[key];
  entry.shard = shard;
  if (entry.packed == packed && entry.serial == 0) {
    jobs_.OnLoop(std::move(stored))();
    return true;
  }
  entry.waiting.push_back(std::move(stored));
  if (entry.packed != packed) Replace(key, entry, std::move(packed));
  return true;
}

void KeptTriggers::Remove(const std::string& key) {
  const auto entry = entries_.find(key);
  if (entry == entries_.end() || entry->second.packed.empty()) return;
  for (std::function<void()>& stored : std::exchange(entry->second.waiting, {}))
    jobs_.OnLoop(std::move(stored))();
  Replace(key, entry->second, {});
}

void KeptTriggers::Replace(const std::string& key, Entry& entry, std::string packed) {
  bytes_[entry.shard] = bytes_[entry.shard] - RoomFor(entry.packed) + RoomFor(packed);
  entry.packed = std::move(packed);
  Write(key);
}

void KeptTriggers::Write(const std::string& key) {
  const auto entry = entries_.find(key);
  if (entry == entries_.end()) return;
  entry->second.serial = ++serial_;
  journal_.Set(entry->second.shard, key, entry->second.packed,
               [this, key, serial = serial_](bool is_stored) {
                 const auto written = entries_.find(key);
                 if (written == entries_.end() || written->second.serial != serial) return;
                 if (!is_stored) {
                   unwritten_.insert(key);
                   return rewrite_.StartWithin(2000);
                 }
                 written->second.serial = 0;
                 const auto waiting = std::exchange(written->second.waiting, {});
                 if (written->second.packed.empty()) entries_.erase(written);
                 for (const std::function<void()>& stored : waiting) stored();
               });
}

bool KeptTriggers::IsSaving() const {
  return std::ranges::any_of(entries_, [](const auto& item) { return item.second.serial != 0; });
}

double KeptTriggers::usage() const {
  std::size_t most = 0;
  for (const auto& [shard, bytes] : bytes_) most = std::max(most, bytes);
  return static_cast<double>(most) / static_cast<double>(kJournalShardBytes);
}

}  // namespace portcullis::background
