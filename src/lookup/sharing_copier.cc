#include "lookup/sharing_copier.h"

#include <span>
#include <type_traits>

#include "doc/edit.h"

namespace portcullis::lookup {
namespace {

template <typename T>
std::string_view BytesOfHandles(std::span<T> handles) {
  static_assert(std::has_unique_object_representations_v<T>);
  return {reinterpret_cast<const char*>(handles.data()), handles.size_bytes()};
}

}  // namespace

doc::Value SharingCopier::Remember(Copies& copies, std::string_view bytes, const doc::Value& copy) {
  // The table is cleared when it is full. Most of its values never occur again, and the frequent
  // ones are soon added back.
  constexpr std::size_t kMaxEntries = 4096;
  if (copies.size() == kMaxEntries) copies.clear();
  copies.emplace(bytes, copy);
  return copy;
}

doc::Value SharingCopier::CopyAt(const doc::Value& value, int depth) {
  constexpr int kMaxDepth = 64;  // Deeper values go to DeepCopy, which does not recurse.
  if (depth > kMaxDepth) return doc::DeepCopy(arena_, value);
  if (value.is_string()) return CopyString(value);
  if (value.is_list()) return value.size() == 0 ? doc::Value::List({}) : CopyList(value, depth);
  if (value.is_map()) return value.size() == 0 ? doc::Value::EmptyMap() : CopyMap(value, depth);
  return value;
}

doc::Value SharingCopier::CopyString(const doc::Value& text) {
  if (const auto known = strings_.find(text.as_string()); known != strings_.end())
    return known->second;
  const std::string_view copy = arena_.CopyString(text.as_string());
  return Remember(strings_, copy, doc::Value::String(copy, text.flags()));
}

doc::Value SharingCopier::CopyList(const doc::Value& list, int depth) {
  const std::size_t first = items_.size();
  for (const doc::Value& item : list.as_list()) items_.push_back(CopyAt(item, depth + 1));
  const auto items = std::span(items_).subspan(first);
  const auto known = lists_.find(BytesOfHandles(items));
  const bool is_new = known == lists_.end();
  const doc::Value copy = is_new ? doc::MakeList(arena_, items) : known->second;
  items_.resize(first);
  return is_new ? Remember(lists_, BytesOfHandles(copy.as_list()), copy) : copy;
}

doc::Value SharingCopier::CopyMap(const doc::Value& map, int depth) {
  const std::size_t first = entries_.size();
  for (const auto& [key, value] : map.as_map())
    entries_.push_back({CopyAt(key, depth + 1), CopyAt(value, depth + 1)});
  const auto entries = std::span(entries_).subspan(first);
  const auto known = maps_.find(BytesOfHandles(entries));
  const bool is_new = known == maps_.end();
  const doc::Value copy =
      is_new ? doc::MakeMapHashed(arena_, entries, map.key_hashes()) : known->second;
  entries_.resize(first);
  return is_new ? Remember(maps_, BytesOfHandles(copy.as_map()), copy) : copy;
}

}  // namespace portcullis::lookup
