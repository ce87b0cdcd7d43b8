#include "pipeline/session/silence_log.h"

#include <algorithm>
#include <cstddef>

#include "base/arena.h"

namespace portcullis::pipeline {

void SilenceLog::Start(PolicyUses& known, const engine::PolicySet& set) {
  known_ = &known;
  set_ = &set;
  entries_.clear();
  requests_.clear();
  outsiders_.clear();
}

void SilenceLog::Replay(policy::SilenceObserver& observer) const {
  bool asks_outsiders = false;
  auto request = requests_.begin();
  for (const Entry& entry : entries_) {
    if (entry.is_outsider && !asks_outsiders) continue;
    switch (entry.kind) {
      case Kind::kRequest:
        asks_outsiders = observer.AsksAll(*request++);
        break;
      case Kind::kPolicy:
        if (observer.IsWanted(*entry.policy)) {
          observer.Note(*entry.policy, entry.silence, entry.why);
        }
        break;
      case Kind::kDefault:
        observer.NoteDefault(*entry.policy, entry.what, entry.why);
        break;
      case Kind::kMeet:
        observer.Meet(*entry.policy, entry.part);
        break;
      case Kind::kPart:
        observer.Note(*entry.policy, entry.part, entry.silence, entry.why);
        break;
    }
  }
}

bool SilenceLog::AsksAll(const match::AdmissionRequest& request) {
  outsiders_.clear();
  if (!known_->AsksAll(request)) return false;
  base::Arena arena;
  base::ArenaVector<std::uint32_t> others{base::ArenaAllocator<std::uint32_t>(arena)};
  for (const engine::PolicySet::Member& member : set_->families()) {
    others.clear();
    member.index.Find(request, others);
    for (std::uint32_t i = 0; i < member.set->size(); ++i) {
      if (!std::ranges::binary_search(others, i)) outsiders_.insert(&member.set->info(i));
    }
  }
  requests_.push_back(request);
  entries_.push_back({.kind = Kind::kRequest});
  return true;
}

SilenceLog::Entry& SilenceLog::Add(Kind kind, const policy::PolicyInfo& policy) {
  return entries_.emplace_back(
      Entry{.kind = kind, .policy = &policy, .is_outsider = !IsRemembered(policy)});
}

void SilenceLog::Note(const policy::PolicyInfo& policy, policy::Silence silence,
                      std::string_view why) {
  if (IsRemembered(policy)) known_->Note(policy, silence, why);
  Entry& entry = Add(Kind::kPolicy, policy);
  entry.silence = silence;
  entry.why = why;
}

void SilenceLog::NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                             std::string_view why) {
  Entry& entry = Add(Kind::kDefault, policy);
  entry.what = what;
  entry.why = why;
}

void SilenceLog::Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  // Most requests meet the same parts: the first one says it.
  if (known_->HasMet(policy, part)) return;
  if (IsRemembered(policy)) known_->Meet(policy, part);
  Add(Kind::kMeet, policy).part = part;
}

void SilenceLog::Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
                      policy::Silence silence, std::string_view why) {
  if (IsRemembered(policy)) known_->Note(policy, part, silence, why);
  Entry& entry = Add(Kind::kPart, policy);
  entry.part = part;
  entry.silence = silence;
  entry.why = why;
}

}  // namespace portcullis::pipeline
