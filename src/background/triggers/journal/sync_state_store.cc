#include "background/triggers/journal/sync_state_store.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "background/triggers/model/checkpoint.h"
#include "json/json.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

using doc::Value;

constexpr std::array kMarkParts = {JournalPart::kMustRecreate, JournalPart::kBehind,
                                   JournalPart::kProtectedObjects};
constexpr std::array kAllParts = {JournalPart::kRequest, JournalPart::kOffer,
                                  JournalPart::kMustRecreate, JournalPart::kBehind,
                                  JournalPart::kProtectedObjects};

std::size_t ShardOfEntry(const std::string& key) {
  return ShardOf(kOriginShards, webhooks::ShortDigest(key, 1), key.starts_with('n'));
}

// Encodes the marks that say which updates are *held*, that is, wait for the user's approval.
// Earlier releases write `{}` and ignore the members, so `{}` means that the objects must first be
// compared with the rule.
std::string EncodeBehind(const SyncMarks& marks) {
  base::Arena arena;
  doc::ListBuilder edited;
  doc::MapBuilder stale;
  for (const auto& [uid, hold] : marks.held_updates) {
    hold.is_edit ? edited.Add(Value::String(uid))
                 : stale.Set(uid, Value::Int(static_cast<std::int64_t>(hold.source)));
  }
  return json::ToString(
      MapWithoutUnset(arena, {{"compared", marks.needs_comparison ? Value() : Value::Bool(true)},
                              {"edited", edited.size() == 0 ? Value() : edited.Build(arena)},
                              {"stale", stale.size() == 0 ? Value() : stale.Build(arena)}}));
}

}  // namespace

std::string JournalKeyOf(const Owner& owner, JournalPart part) {
  // The part is hashed into the key, because earlier releases delete every key of another form.
  constexpr std::array kSuffixes = {"", "\noffer", "\nowed", "\nbehind", "\ndetached"};
  const bool is_cluster_wide = owner.rule.find("//") == owner.rule.find('/');
  return (is_cluster_wide ? "c" : "n") +
         webhooks::ShortDigest(owner.rule + kSuffixes[static_cast<std::size_t>(part)], 16) + "." +
         owner.trigger_uid;
}

std::string EncodeJournalPart(const TriggerState& state, JournalPart part) {
  if (part == JournalPart::kRequest) return state.request;
  if (part == JournalPart::kOffer) return state.offered_request;
  if (part == JournalPart::kMustRecreate) return state.marks.must_recreate ? "{}" : "";
  if (part == JournalPart::kBehind) return state.marks.is_behind ? EncodeBehind(state.marks) : "";
  if (state.marks.unknown_to_kyverno.empty() && state.marks.applied.empty()) return {};
  base::Arena arena;
  return json::ToString(
      MapWithoutUnset(arena, {{"uids", UidsValue(state.marks.unknown_to_kyverno, arena)},
                              {"applied", UidsValue(state.marks.applied, arena)}}));
}

void DecodeJournalPart(const std::string& text, JournalPart part, TriggerState& state) {
  base::Arena arena;
  const Value entry = json::Parse(text, arena).value_or(Value::EmptyMap());
  SyncMarks& marks = state.marks;
  switch (part) {
    case JournalPart::kRequest:
      state.request = text;
      break;
    case JournalPart::kOffer:
      state.offered_request = text;
      break;
    case JournalPart::kMustRecreate:
      marks.must_recreate = true;
      break;
    case JournalPart::kBehind:
      marks.is_behind = true;
      marks.needs_comparison = !BoolAt(entry, {"compared"});
      for (const std::string& uid : doc::StringsAt(entry, "edited"))
        marks.held_updates[uid] = {true, 0};
      for (const auto& [uid, source] : MapAt(entry, "stale").as_map())
        marks.held_updates[std::string(uid.as_string())] = {
            false, static_cast<std::uint64_t>(source.is_int() ? source.as_int() : 0)};
      break;
    case JournalPart::kProtectedObjects:
      marks.unknown_to_kyverno.merge(ReadUids(entry, "uids"));
      marks.applied.merge(ReadUids(entry, "applied"));
      break;
  }
}

SyncStateStore::SyncStateStore(Environment& env, TriggerStates& states,
                               std::map<std::string, std::string> stored)
    : states_(states),
      journal_(env),
      unloaded_(std::move(stored)),
      resave_(env.loop(), [this] { SaveFailed(); }) {}

void SyncStateStore::SaveFailed() {
  for (const Entry& entry : std::exchange(failed_, {})) Save(entry);
}

void SyncStateStore::Load(const std::string& rule) {
  held_updates_.reset();
  applied_.reset();
  for (const JournalPart part : kAllParts) {
    const std::string prefix = JournalKeyOf({rule, {}}, part);
    auto entry = unloaded_.lower_bound(prefix);
    for (; entry != unloaded_.end() && entry->first.starts_with(prefix);
         entry = unloaded_.erase(entry))
      DecodeJournalPart(entry->second, part,
                        states_.Edit({rule, entry->first.substr(prefix.size())}));
  }
}

void SyncStateStore::SetRequest(const Owner& owner, const std::string& request,
                                std::function<void()> done) {
  states_.Edit(owner).request = request;
  pending_[{owner, JournalPart::kRequest}].waiting.push_back(std::move(done));
  Save({owner, JournalPart::kRequest});
}

bool SyncStateStore::Offer(const Owner& owner, const std::string& request) {
  if (std::exchange(states_.Edit(owner).offered_request, request) != request)
    Save({owner, JournalPart::kOffer});
  return !pending_.contains({owner, JournalPart::kOffer});
}

void SyncStateStore::AcceptOffer(const Owner& owner) {
  const TriggerState& state = states_.Of(owner);
  if (!state.offered_request.empty() && state.request.empty())
    SetRequest(owner, state.offered_request, [this, owner] { WithdrawOffer(owner); });
}

void SyncStateStore::WithdrawOffer(const Owner& owner) {
  if (!std::exchange(states_.Edit(owner).offered_request, {}).empty())
    Save({owner, JournalPart::kOffer});
}

void SyncStateStore::SetMarks(const Owner& owner, SyncMarks marks) {
  if (marks == states_.Of(owner).marks) return;
  TriggerState& state = states_.Edit(owner);
  if (marks.held_updates != state.marks.held_updates) held_updates_.reset();
  if (marks.applied != state.marks.applied) applied_.reset();
  TriggerState before;
  before.marks = std::exchange(state.marks, std::move(marks));
  for (const JournalPart part : kMarkParts) {
    if (EncodeJournalPart(before, part) == EncodeJournalPart(state, part)) continue;
    state.unsaved_marks.insert(part);
    Save({owner, part});
  }
}

void SyncStateStore::MarkApplied(const Owner& owner, const std::string& uid) {
  SyncMarks marks = states_.Of(owner).marks;
  if (!marks.held_updates.contains(uid)) marks.applied.insert(uid);
  SetMarks(owner, std::move(marks));
}

void SyncStateStore::MarkUnknownToKyverno(const Owner& owner, const std::string& uid) {
  SyncMarks marks = states_.Of(owner).marks;
  marks.unknown_to_kyverno.insert(uid);
  SetMarks(owner, std::move(marks));
}

void SyncStateStore::EndHold(const std::string& uid) {
  for (const auto& [owner, state] : states_.all()) {
    if (!state.marks.held_updates.contains(uid)) continue;
    SyncMarks marks = state.marks;
    marks.held_updates.erase(uid);
    SetMarks(owner, std::move(marks));
  }
}

void SyncStateStore::CopyHold(const Owner& from, const Owner& to, const std::string& uid) {
  const auto& holds = states_.Of(from).marks.held_updates;
  if (!holds.contains(uid)) return;
  SyncMarks marks = states_.Of(to).marks;
  marks.is_behind = true;
  marks.held_updates.insert(*holds.find(uid));
  SetMarks(to, std::move(marks));
}

std::shared_ptr<const std::map<std::string, UpdateHold>> SyncStateStore::HeldUpdates() {
  if (held_updates_ != nullptr) return held_updates_;
  auto all = std::make_shared<std::map<std::string, UpdateHold>>();
  for (const auto& [owner, state] : states_.all())
    all->insert(state.marks.held_updates.begin(), state.marks.held_updates.end());
  return held_updates_ = std::move(all);
}

std::shared_ptr<const std::set<std::string>> SyncStateStore::AppliedObjects() {
  if (applied_ != nullptr) return applied_;
  auto all = std::make_shared<std::set<std::string>>();
  for (const auto& [owner, state] : states_.all())
    all->insert(state.marks.applied.begin(), state.marks.applied.end());
  return applied_ = std::move(all);
}

bool SyncStateStore::HasUnsavedMarks(const std::string& rule) const {
  return std::ranges::any_of(states_.OfRule(rule),
                             [](const auto& item) { return !item.second.unsaved_marks.empty(); });
}

bool SyncStateStore::IsSavingPart(const Owner& owner, JournalPart part) const {
  const auto found = pending_.find({owner, part});
  return found != pending_.end() && found->second.writes != 0;
}

bool SyncStateStore::IsSavingMarks(const Owner& owner) const {
  return std::ranges::any_of(states_.Of(owner).unsaved_marks,
                             [&](JournalPart part) { return IsSavingPart(owner, part); });
}

bool SyncStateStore::IsSaving(const Owner& owner) const {
  return std::ranges::any_of(kAllParts,
                             [&](JournalPart part) { return IsSavingPart(owner, part); });
}

bool SyncStateStore::Drain() {
  constexpr unsigned kLastAttempts = 3;
  if (!failed_.empty() && ++drain_attempts_ <= kLastAttempts) SaveFailed();
  return std::ranges::none_of(pending_, [](const auto& item) { return item.second.writes != 0; });
}

// Writes the entry's current value to the journal, or removes its key if there is nothing to store.
void SyncStateStore::Save(const Entry& entry) {
  const std::string key = JournalKeyOf(entry.first, entry.second);
  const std::string text = EncodeJournalPart(states_.Of(entry.first), entry.second);
  ++pending_[entry].writes;
  journal_.Set(ShardOfEntry(key), key, text.empty() ? "" : PackEntry(text),
               std::bind_front(&SyncStateStore::OnSaved, this, entry));
}

void SyncStateStore::OnSaved(const Entry& entry, bool is_stored) {
  if (--pending_.at(entry).writes != 0) return;
  if (!is_stored) {
    failed_.insert(entry);
    resave_.StartWithin(5000);
    if (!journal_.IsFull(ShardOfEntry(JournalKeyOf(entry.first, entry.second)))) return;
  } else {
    states_.Edit(entry.first).unsaved_marks.erase(entry.second);
  }
  const auto ended = pending_.extract(entry);
  for (const std::function<void()>& done : ended.mapped().waiting) done();
}

void SyncStateStore::Tidy(const std::function<bool(const Owner&)>& is_needed) {
  const std::set<Owner> unneeded_before = std::exchange(unneeded_, {});
  for (auto& [owner, state] : states_.all()) {
    if (!state.has_journal_entries() || is_needed(owner)) continue;
    unneeded_.insert(owner);
    if (!unneeded_before.contains(owner)) continue;
    const TriggerState before = state;
    state.request.clear();
    state.offered_request.clear();
    state.marks = {};
    held_updates_.reset();
    applied_.reset();
    for (const JournalPart part : kAllParts) {
      if (!EncodeJournalPart(before, part).empty()) Save({owner, part});
    }
  }
  if (!std::exchange(has_tidied_, true)) return;
  for (const auto& entry : unloaded_) {
    journal_.Set(ShardOfEntry(entry.first), entry.first, {},
                 [this, key = entry.first](bool is_removed) {
                   if (is_removed) unloaded_.erase(key);
                 });
  }
}

}  // namespace portcullis::background
