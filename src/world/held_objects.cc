#include "world/held_objects.h"

#include <algorithm>
#include <string>

#include "apiserver/stored.h"
#include "world/places.h"

namespace portcullis::world {

Nearness NearnessOf(std::string_view viewer, std::string_view file, EnvironmentRules rules) {
  const std::string from = AbsoluteSource(viewer);
  const std::string to = AbsoluteSource(file);
  const std::size_t shared = SharedDirectoryLength(from, to);
  return {viewer == file, MayShareEnvironment(from, to, rules), shared,
          shared == to.rfind('/') + 1};
}

const HeldObject& Viewpoint::Nearest(const HeldChain& chain) {
  const HeldObject& first = *chain.first;
  if (first.next == nullptr || first.file.empty()) return first;
  std::vector<const HeldObject*> all;
  for (const HeldObject* held = &first; held != nullptr; held = held->next) all.push_back(held);
  return NearestOf(all);
}

const HeldObject& Viewpoint::Get(const HeldChain& chain) {
  const HeldObject& held = Nearest(chain);
  if (manifests_.contains(held.file)) RecordIfForeign(held);
  return held;
}

const HeldObject* Viewpoint::Listed(const HeldChain& chain, std::string_view api_version,
                                    std::string_view kind) {
  if (IsLimitKind(api_version, kind)) return NearestLimit(chain);
  const HeldObject& held = Nearest(chain);
  return Lists(held) ? &held : nullptr;
}

const HeldObject* Viewpoint::NearestLimit(const HeldChain& chain) {
  if (chain.first->file.empty()) return chain.first;
  std::vector<const HeldObject*> candidates;
  for (const HeldObject* held = chain.first; held != nullptr; held = held->next) {
    if (PlacementOf(*held) != FilePlacement::kOtherCluster) candidates.push_back(held);
  }
  if (candidates.empty()) return nullptr;
  const HeldObject* limit = candidates.size() == 1 ? candidates.front() : &NearestOf(candidates);
  RecordIfForeign(*limit);
  return limit;
}

void Viewpoint::RecordIfForeign(const HeldObject& held) {
  if (PlacementOf(held) != FilePlacement::kShared && std::ranges::count(foreign_, &held) == 0)
    foreign_.push_back(&held);
}

FilePlacement Viewpoint::PlacementOf(const HeldObject& held) {
  const auto [known, is_new] = placements_.try_emplace(held.file);
  if (is_new) known->second = PlacementOfFile(file_, held.file);
  return known->second;
}

const HeldObject& Viewpoint::NearestOf(std::span<const HeldObject* const> candidates) {
  std::vector<const HeldObject*> nearest;
  Nearness nearness{};
  for (const HeldObject* held : candidates) {
    const Nearness found = NearnessOf(file_, held->file, rules_);
    if (found > nearness) nearest.clear();
    if (found >= nearness) nearest.push_back(held);
    nearness = std::max(nearness, found);
  }
  const auto add = [](std::vector<const HeldObject*>& list, const HeldObject* held) {
    if (std::ranges::find(list, held) == list.end()) list.push_back(held);
  };
  const HeldObject* best =
      preferred_.empty() ? nearest.front()
                         : *std::ranges::max_element(nearest, {}, [this](const HeldObject* held) {
                             return NearnessOf(preferred_, held->file, rules_);
                           });
  bool has_rivals = false;
  for (const HeldObject* held : nearest) {
    if (held == best || doc::DataEqual(best->written, held->written)) continue;
    const bool is_flux_variant = held->line == best->line && held->column == best->column;
    if (held->file == best->file) add(is_flux_variant ? unused_variants_ : doubtful_, held);
    has_rivals = has_rivals || held->file != best->file;
  }
  if (has_rivals) {
    for (const HeldObject* held : nearest) add(rivals_, held);
  }
  return *best;
}

bool Viewpoint::Lists(const HeldObject& held) {
  using Relation = Environments::Relation;
  if (held.file.empty()) return true;
  if (rules_ == EnvironmentRules::kVersion08)
    return environments_ == nullptr || !environments_->WasLeftOutByVersion08(file_, held.file);
  const auto [known, is_new] = relations_.try_emplace(held.file, Relation::kOne);
  if (is_new && environments_ != nullptr) known->second = environments_->Between(file_, held.file);
  // Between compares only the innermost names, which are equal in dev/live-chat and prod/live-chat.
  if (known->second == Relation::kOne && manifests_.contains(held.file)) RecordIfForeign(held);
  if (known->second == Relation::kDoubtful && mixed_file_.empty()) mixed_file_ = held.file;
  if (known->second == Relation::kProbablyOther) guessed_files_.insert(held.file);
  return known->second == Relation::kOne || known->second == Relation::kDoubtful;
}

std::set<std::string_view> Viewpoint::TakeGuessedPaths() {
  std::set<std::string_view> paths;
  for (const std::string_view file : std::exchange(guessed_files_, {}))
    paths.insert(Environments::GuessedPath(file_, file));
  return paths;
}

void HeldObjects::Add(HeldChain& chain, const doc::Value& written, const base::SourceSpan& span) {
  if (span.file != last_file_) last_file_ = arena_.CopyString(span.file);
  auto* added = new (arena_.Allocate(sizeof(HeldObject), alignof(HeldObject))) HeldObject;
  added->written = written;
  added->file = last_file_;
  added->line = span.line;
  added->column = span.column;
  (chain.first == nullptr ? chain.first : chain.last->next) = added;
  chain.last = added;
}

doc::Value HeldObjects::Stored(const HeldObject& held, std::string_view api_version) const {
  if (types_ == nullptr) return held.written;
  const auto known = [&]() -> const HeldObject::Form* {
    const HeldObject::Form* form = held.forms.load(std::memory_order_acquire);
    while (form != nullptr && form->api_version != api_version) form = form->next;
    return form;
  };
  if (const HeldObject::Form* form = known()) return form->object;
  const std::lock_guard lock(mutex_);
  if (const HeldObject::Form* form = known()) return form->object;
  const doc::Value object = apiserver::AsStored(held.written, api_version, *types_, arena_);
  held.forms.store(
      arena_.New<HeldObject::Form>(arena_.CopyString(api_version), object, held.forms.load()),
      std::memory_order_release);
  return object;
}

}  // namespace portcullis::world
