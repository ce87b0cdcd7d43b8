#include "pattern/overlay_sequence.h"

#include <algorithm>

#include "base/strings.h"
#include "base/work_meter.h"
#include "doc/edit.h"
#include "patch/strategic_merge.h"
#include "pattern/anchor.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

constexpr std::string_view kName = "name";

// Whether a name, taken for a pattern, means itself and nothing else. One that begins with a letter
// is neither a number nor an amount nor a time.
bool MeansItself(std::string_view name) {
  return !name.empty() && base::IsLetter(name.front()) &&
         std::all_of(name.begin(), name.end(),
                     [](char c) { return base::IsAlnum(c) || c == '-' || c == '.' || c == '_'; });
}

}  // namespace

// Nothing but maps of one key down to a list of one item with a name.
bool OverlaySequence::Read(const Value& patch, Aim& aim) {
  const Value* at = &patch;
  while (at->is_map() && at->size() == 1) {
    const doc::MapEntry& entry = at->as_map().front();
    if (ReadAnchor(entry.key.as_string()).anchor != Anchor::kNone) return false;
    aim.path.push_back(entry.key.as_string());
    at = &entry.value;
  }
  if (!at->is_list() || at->size() != 1 || !at->as_list().front().is_map()) return false;
  const Value& item = at->as_list().front();
  // An item with nothing but its name moves to the front of the whole list.
  if (item.size() == 1) return false;
  for (const doc::MapEntry& entry : item.as_map()) {
    const AnchoredKey key = ReadAnchor(entry.key.as_string());
    // A global condition is about the whole list.
    if (key.anchor == Anchor::kGlobal) return false;
    if (key.key != kName) continue;
    const bool names = key.anchor == Anchor::kNone || key.anchor == Anchor::kCondition;
    if (!names || !entry.value.is_string() || !aim.name.empty()) return false;
    aim.name = entry.value.as_string();
  }
  return MeansItself(aim.name);
}

bool OverlaySequence::Open(const Aim& aim) {
  if (path_ == aim.path) return true;
  Close();
  patch::MergePlace place = patch::MergePlace::Of(object_);
  const Value* at = &object_;
  for (const std::string_view key : aim.path) {
    place = place.Member(key);
    at = doc::Member(*at, key);
    if (at == nullptr) return false;
  }
  using List = patch::MergePlace::List;
  if (!at->is_list() || place.list != List::kByKeys || place.keys.size() != 1 ||
      place.keys.front() != kName) {
    return false;
  }
  base::CountWork(at->size());
  items_.clear();
  by_name_.clear();
  for (const Value& item : at->as_list()) {
    const std::string_view name = item.is_map() ? item.StringAt(kName) : std::string_view();
    if (name.empty() || !by_name_.emplace(name, items_.size()).second) return false;
    items_.push_back(item);
  }
  path_ = aim.path;
  return true;
}

// `at` with `list` at the end of the path.
Value OverlaySequence::With(const std::vector<std::string_view>& path, std::size_t depth,
                            const Value& at, const Value& list) const {
  if (depth == path.size()) return list;
  const Value* below = doc::Member(at, path[depth]);
  return doc::WithEntry(arena_, at, path[depth],
                        With(path, depth + 1, below == nullptr ? Value::EmptyMap() : *below, list));
}

void OverlaySequence::Close() {
  if (path_.empty()) return;
  if (is_changed_) object_ = With(path_, 0, object_, doc::MakeList(arena_, items_));
  path_.clear();
  is_changed_ = false;
}

std::string_view OverlaySequence::Apply(const Value& patch) {
  Aim aim;
  if (Read(patch, aim) && Open(aim)) {
    if (const auto found = by_name_.find(aim.name); found != by_name_.end()) {
      Value& item = items_[found->second];
      const Value alone = With(path_, 0, object_, doc::MakeList(arena_, {&item, 1}));
      const Overlaid out = ApplyOverlay(patch, alone, arena_, positions_);
      if (!out.ok()) return out.error;
      if (out.object.bits() == alone.bits()) return {};  // no condition held
      const Value* list = &out.object;
      for (const std::string_view key : path_) list = doc::Member(*list, key);
      if (list != nullptr && list->is_list() && list->size() == 1 &&
          list->as_list().front().StringAt(kName) == aim.name) {
        item = list->as_list().front();
        is_changed_ = true;
        return {};
      }
      // The patch removes the element, or gives it another name.
    }
  }
  Close();
  const Overlaid out = ApplyOverlay(patch, object_, arena_, positions_);
  if (out.ok()) object_ = out.object;
  return out.error;
}

const Value& OverlaySequence::object() {
  Close();
  return object_;
}

}  // namespace portcullis::pattern
