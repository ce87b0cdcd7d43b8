#include "background/triggers/origins.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "json/json.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

// "c" for cluster-wide or "n" for namespaced, a digest of the rule, ".", the UID.
std::string OriginKey(const Owner& owner) {
  const bool is_cluster_wide = owner.rule.find("//") == owner.rule.find('/');
  return (is_cluster_wide ? "c" : "n") + webhooks::ShortDigest(owner.rule, 16) + "." +
         owner.trigger_uid;
}

std::string OwedKey(const Owner& owner) {
  return OriginKey({owner.rule + "\nowed", owner.trigger_uid});
}

std::string BehindKey(const Owner& owner) {
  return OriginKey({owner.rule + "\nbehind", owner.trigger_uid});
}

std::string DetachedKey(const Owner& owner) {
  return OriginKey({owner.rule + "\ndetached", owner.trigger_uid});
}

std::string OfferKey(const Owner& owner) {
  return OriginKey({owner.rule + "\noffer", owner.trigger_uid});
}

std::size_t OriginShard(const std::string& key) {
  return ShardOf(kOriginShards, webhooks::ShortDigest(key, 1), key.starts_with('n'));
}

}  // namespace

Origins::Origins(Environment& env, std::map<std::string, std::string> stored)
    : journal_(env), entries_(std::move(stored)), resave_(env.loop(), [this] {
        for (const std::string& key : std::exchange(unsaved_, {})) Save(key);
      }) {}

const std::string* Origins::RequestOf(const Owner& owner) const {
  const auto found = entries_.empty() ? entries_.end() : entries_.find(OriginKey(owner));
  return found == entries_.end() ? nullptr : &found->second;
}

void Origins::SetRequest(const Owner& owner, const std::string& request,
                         std::function<void()> done) {
  entries_[OriginKey(owner)] = request;
  pending_[OriginKey(owner)].waiting.push_back(std::move(done));
  Save(OriginKey(owner));
}

bool Origins::Offer(const Owner& owner, const std::string& request) {
  const std::string key = OfferKey(owner);
  if (std::exchange(entries_[key], request) != request) Save(key);
  return !pending_.contains(key);
}

void Origins::AcceptOffer(const Owner& owner) {
  const auto offer = entries_.empty() ? entries_.end() : entries_.find(OfferKey(owner));
  if (offer != entries_.end() && RequestOf(owner) == nullptr)
    SetRequest(owner, offer->second, [this, owner] { WithdrawOffer(owner); });
}

void Origins::WithdrawOffer(const Owner& owner) {
  if (entries_.erase(OfferKey(owner)) != 0) Save(OfferKey(owner));
}

bool Origins::IsOwed(const Owner& owner) const {
  return !entries_.empty() && entries_.contains(OwedKey(owner));
}

void Origins::SetOwed(const Owner& owner) {
  if (entries_.emplace(OwedKey(owner), "{}").second) SaveMark(owner, OwedKey(owner));
}

bool Origins::IsBehind(const Owner& owner) const {
  return !entries_.empty() && entries_.contains(BehindKey(owner));
}

void Origins::SetBehind(const Owner& owner, bool is_behind) {
  if (is_behind == IsBehind(owner)) return;
  const std::string key = BehindKey(owner);
  if (is_behind) {
    entries_[key] = "{}";
  } else {
    entries_.erase(key);
  }
  SaveMark(owner, key);
}

std::set<std::string> Origins::DetachedOf(const Owner& owner) const {
  std::set<std::string> out;
  const auto found = entries_.empty() ? entries_.end() : entries_.find(DetachedKey(owner));
  if (found == entries_.end()) return out;
  base::Arena arena;
  const doc::Value entry = json::Parse(found->second, arena).value_or(doc::Value());
  for (const doc::Value& uid : doc::Items(entry, "uids")) {
    if (uid.is_string()) out.emplace(uid.as_string());
  }
  return out;
}

void Origins::SetDetached(const Owner& owner, const std::string& uid, bool is_detached) {
  std::set<std::string> uids = DetachedOf(owner);
  if (is_detached ? !uids.insert(uid).second : uids.erase(uid) == 0) return;
  const std::string key = DetachedKey(owner);
  base::Arena arena;
  doc::ListBuilder list;
  for (const std::string& one : uids) list.Add(doc::Value::String(one));
  entries_[key] = json::ToString(MapOf(arena, {{"uids", list.Build(arena)}}));
  if (uids.empty()) entries_.erase(key);
  SaveMark(owner, key);
}

bool Origins::RuleHasUnstoredMarks(const std::string& rule) const {
  const auto first = unstored_marks_.lower_bound({rule, {}});
  return first != unstored_marks_.end() && first->first.rule == rule;
}

bool Origins::IsWritingMarks(const Owner& owner) const {
  const auto is_under_way = [this](const std::string& key) {
    return pending_.contains(key) && pending_.at(key).writes != 0;
  };
  return HasUnstoredMarks(owner) && std::ranges::any_of(unstored_marks_.at(owner), is_under_way);
}

bool Origins::IsWriting() const {
  return std::ranges::any_of(pending_, [](const auto& item) { return item.second.writes != 0; });
}

void Origins::SaveMark(const Owner& owner, const std::string& key) {
  unstored_marks_[owner].insert(key);
  mark_owners_[key] = owner;
  Save(key);
}

// Removes the key from the journal if it has no entry.
void Origins::Save(const std::string& key) {
  ++pending_[key].writes;
  journal_.Set(OriginShard(key), key, entries_.contains(key) ? PackEntry(entries_.at(key)) : "",
               std::bind_front(&Origins::OnSaved, this, key));
}

void Origins::OnSaved(const std::string& key, bool is_stored) {
  if (--pending_.at(key).writes != 0) return;
  if (!is_stored) {
    unsaved_.insert(key);
    resave_.StartWithin(5000);
    if (!journal_.IsFull(OriginShard(key))) return;
  } else if (const auto mark = mark_owners_.extract(key); !mark.empty()) {
    std::set<std::string>& keys = unstored_marks_.at(mark.mapped());
    keys.erase(key);
    if (keys.empty()) unstored_marks_.erase(mark.mapped());
  }
  const auto ended = pending_.extract(key);
  for (const std::function<void()>& done : ended.mapped().waiting) done();
}

void Origins::Tidy(const std::vector<std::string>& rules,
                   const std::function<bool(const Owner&)>& exists) {
  std::map<std::string, std::string> ids;
  for (const std::string& id : rules) {
    for (const auto key_of : {&OriginKey, &OwedKey, &BehindKey, &DetachedKey, &OfferKey})
      ids[key_of({id, {}})] = id;
  }
  const std::set<std::string> unused_before = std::exchange(unused_, {});
  for (const auto& [key, origin] : entries_) {
    const std::size_t uid = key.find('.') + 1;
    const auto id = ids.find(key.substr(0, uid));
    if (id != ids.end() && exists({id->second, key.substr(uid)})) continue;
    // Twice in a row, since the watch may lag.
    unused_.insert(key);
    if (unused_before.contains(key))
      journal_.Set(OriginShard(key), key, {}, [this, gone = key](bool is_removed) {
        if (is_removed) entries_.erase(gone);
      });
  }
}

}  // namespace portcullis::background
