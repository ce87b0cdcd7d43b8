#include "baseline/read_fields.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "doc/accessors.h"
#include "json/json.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

bool IsListOfMaps(const Value& value) {
  return value.is_list() && std::ranges::any_of(value.as_list(), [](const Value& item) {
           return item.is_map() || item.is_list();
         });
}

// Tracks the ReadFields nodes that apply to one value while an object is traversed. With wildcard
// keys, several nodes may apply.
class ReadCursor {
 public:
  explicit ReadCursor(const ReadFields& root) : nodes_{&root} {}

  bool is_read() const { return is_whole_ || !nodes_.empty(); }
  bool is_ordered() const { return is_whole() || Any(&ReadFields::is_ordered); }

  // Returns true if the rule reads the same fields below both cursors, and does not depend on the
  // order of their items.
  bool ReadsAlike(const ReadCursor& other) const {
    return !is_whole_ && !Any(&ReadFields::is_ordered) &&
           std::ranges::equal(nodes_, other.nodes_,
                              [](const ReadFields* a, const ReadFields* b) { return *a == *b; });
  }

  ReadCursor Item() const {
    ReadCursor item = *this;
    item.is_item_ = true;
    return item;
  }

  ReadCursor Member(std::string_view key) const {
    ReadCursor member;
    member.is_whole_ = is_whole() || (!is_item_ && Any(&ReadFields::is_enumerated));
    for (const ReadFields* node : nodes_) {
      for (const auto& [pattern, below] : node->members) {
        if (base::WildcardMatch(pattern, key)) member.nodes_.push_back(&below);
      }
    }
    return member;
  }

  // Returns the keys that the rule reads by name, and the existing keys of `value` that it reads.
  std::set<std::string_view> KeysOf(const Value& value) const {
    std::set<std::string_view> keys;
    for (const ReadFields* node : nodes_) {
      for (const auto& member : node->members) keys.insert(member.first);
    }
    for (std::size_t i = 0; value.is_map() && i < value.size(); ++i) {
      const std::string_view key = value.as_map()[i].key.as_string();
      if (Member(key).is_read()) keys.insert(key);
    }
    return keys;
  }

 private:
  ReadCursor() = default;
  bool is_whole() const { return is_whole_ || Any(&ReadFields::is_whole); }
  bool Any(bool ReadFields::* flag) const {
    return std::ranges::any_of(nodes_, [flag](const ReadFields* node) { return node->*flag; });
  }

  std::vector<const ReadFields*> nodes_;
  bool is_whole_ = false;  // the rule reads an ancestor as a whole
  bool is_item_ = false;
};

// Returns the parts of `value` that the rule reads as text, including which fields are absent.
std::string ReadText(const Value& value, const ReadCursor& cursor) {
  std::vector<std::string> parts;
  if (value.is_list()) {
    // Include each item's name, so that a violation that moves to another item counts as new.
    for (const Value& item : value.as_list())
      parts.push_back(std::string(item.StringAt("name")) + ReadText(item, cursor.Item()));
    if (IsListOfMaps(value) && !cursor.is_ordered()) std::ranges::sort(parts);
    return "[" + base::Join(parts, ",") + "]";
  }
  if (!value.is_map() && !value.is_null()) return json::ToString(value);
  for (const std::string_view key : cursor.KeysOf(value)) {
    const Value* member = value.Find(key);
    parts.push_back(json::ToString(Value::String(key)) + ":" +
                    ReadText(member == nullptr ? Value::Null() : *member, cursor.Member(key)));
  }
  return (value.is_map() ? "{" : "absent{") + base::Join(parts, ",") + "}";
}

// Adds the paths at or below `path` that the rule reads and that exist to `places`.
void AddPlaces(const Value& value, const ReadCursor& cursor, doc::Path& path,
               ReadFields::Places& places) {
  if (IsListOfMaps(value)) {
    places.lists.push_back(path);
    for (std::size_t i = 0; i < value.size(); ++i) {
      path.emplace_back(static_cast<std::int64_t>(i));
      AddPlaces(value.as_list()[i], cursor.Item(), path, places);
      path.pop_back();
    }
    return;
  }
  const std::set<std::string_view> keys = cursor.KeysOf(value);
  if (!value.is_map() || keys.empty()) {
    const bool is_empty = value.is_null() || (value.is_list() && value.size() == 0);
    if (!is_empty && !path.empty()) places.leaves.push_back(path);
    return;
  }
  for (const std::string_view key : keys) {
    const Value* member = value.Find(key);
    if (member == nullptr) continue;
    path.emplace_back(std::string(key));
    AddPlaces(*member, cursor.Member(key), path, places);
    path.pop_back();
  }
}

// Adds the fields at or below `path` where reading ends, or that are absent.
void AddReadFields(const Value& value, const ReadCursor& cursor, doc::Path path,
                   std::vector<doc::Path>& fields) {
  const std::set<std::string_view> keys = cursor.KeysOf(value);
  if (!IsListOfMaps(value) && (!value.is_map() || keys.empty()))
    return fields.push_back(std::move(path));
  path.emplace_back();
  if (value.is_list()) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      path.back() = static_cast<std::int64_t>(i);
      AddReadFields(value.as_list()[i], cursor.Item(), path, fields);
    }
    return;
  }
  for (const std::string_view key : keys) {
    path.back() = std::string(key);
    AddReadFields(doc::FieldAt(value, key), cursor.Member(key), path, fields);
  }
}

}  // namespace

std::vector<doc::Path> ReadFields::FieldsBeside(const Value& object, doc::PathView stop,
                                                bool has_seen_other_items) const {
  std::vector<doc::Path> fields;
  ReadCursor cursor(*this);
  doc::Path path;
  for (const doc::PathStep& step : stop) {
    const Value parent = doc::ValueAt(object, path);
    const ReadCursor next = step.is_index() ? cursor.Item() : cursor.Member(step.key);
    path.emplace_back();
    if (parent.is_list()) {
      for (std::size_t i = 0; !has_seen_other_items && i < parent.size(); ++i) {
        path.back() = static_cast<std::int64_t>(i);
        if (path.back() != step) AddReadFields(parent.as_list()[i], next, path, fields);
      }
    } else {
      const bool enters_list = path.size() < stop.size() && stop[path.size()].is_index();
      for (const std::string_view key : cursor.KeysOf(parent)) {
        const Value member = doc::FieldAt(parent, key);
        const bool has_no_unseen_item =
            enters_list && next.ReadsAlike(cursor.Member(key)) &&
            (member.is_null() || (member.is_list() && has_seen_other_items));
        path.back() = std::string(key);
        if (key != step.key && !has_no_unseen_item)
          AddReadFields(member, cursor.Member(key), path, fields);
      }
    }
    path.back() = step;
    cursor = next;
  }
  return fields;
}

ReadFields& ReadFields::At(std::span<const std::string> keys) {
  return keys.empty() ? *this : members[keys.front()].At(keys.subspan(1));
}

std::string ReadFields::Text(const Value& object, doc::PathView path) const {
  ReadCursor cursor(*this);
  for (const doc::PathStep& step : path)
    cursor = step.is_index() ? cursor.Item() : cursor.Member(step.key);
  const Value* value = doc::Lookup(object, path);
  return ReadText(value == nullptr ? Value::Null() : *value, cursor);
}

ReadFields::Places ReadFields::PlacesIn(const Value& object) const {
  Places places;
  doc::Path path;
  AddPlaces(object, ReadCursor(*this), path, places);
  return places;
}

}  // namespace portcullis::baseline
