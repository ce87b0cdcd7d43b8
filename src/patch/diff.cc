#include <algorithm>
#include <limits>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"
#include "patch/json_patch.h"

namespace portcullis::patch {
namespace {

class Differ {
 public:
  Differ(base::Arena& arena, std::size_t limit)
      : arena_(arena), limit_(limit), operations_(base::ArenaAllocator<Operation>(arena)) {}

  void Compare(const doc::Value& before, const doc::Value& after) {
    if (is_too_large() || doc::DataEqual(before, after)) return;
    if (before.is_map() && after.is_map()) {
      CompareMaps(before, after);
    } else if (before.is_list() && after.is_list() && before.size() <= after.size()) {
      CompareLists(before.as_list(), after.as_list());
    } else {
      Emit("replace", &after);
    }
  }

  bool is_too_large() const { return bytes_ > limit_; }
  std::span<const Operation> operations() const { return {operations_.data(), operations_.size()}; }

 private:
  void CompareMaps(const doc::Value& before, const doc::Value& after) {
    base::ArenaVector<std::string_view> keys{base::ArenaAllocator<std::string_view>(arena_)};
    keys.reserve(before.size() + after.size());
    for (const doc::MapEntry& entry : before.as_map()) keys.push_back(entry.key.as_string());
    for (const doc::MapEntry& entry : after.as_map()) {
      if (before.FindKey(entry.key) == nullptr) keys.push_back(entry.key.as_string());
    }
    std::sort(keys.begin(), keys.end());
    for (const std::string_view key : keys) {
      const doc::Value* old_value = before.Find(key);
      const doc::Value* new_value = after.Find(key);
      const std::size_t mark = path_->size();
      *path_ += '/';
      if (key.find_first_of("~/") == std::string_view::npos) {
        *path_ += key;
      } else {
        *path_ += doc::EscapePointerToken(key);
      }
      if (old_value == nullptr) {
        Emit("add", new_value);
      } else if (new_value == nullptr) {
        Emit("remove", nullptr);
      } else {
        Compare(*old_value, *new_value);
      }
      path_->resize(mark);
    }
  }

  void CompareLists(std::span<const doc::Value> before, std::span<const doc::Value> after) {
    for (std::size_t i = 0; i < after.size(); ++i) {
      const std::size_t mark = path_->size();
      *path_ += '/';
      *path_ += std::to_string(i);
      if (i < before.size()) {
        Compare(before[i], after[i]);
      } else {
        Emit("add", &after[i]);
      }
      path_->resize(mark);
    }
  }

  void Emit(std::string_view op, const doc::Value* value) {
    constexpr std::size_t kBytesOfOperation = 512;
    bytes_ += kBytesOfOperation + path_->size();
    if (is_too_large()) return;
    Operation& operation = operations_.emplace_back();
    operation.op = op;
    operation.path = arena_.CopyString(*path_);
    if (value == nullptr) return;
    operation.has_value = true;
    operation.null_is_value = true;
    operation.value = *value;
  }

  base::Arena& arena_;
  const std::size_t limit_;
  std::size_t bytes_ = 0;
  base::Scratch path_;
  base::ArenaVector<Operation> operations_;
};

}  // namespace

std::span<const Operation> Diff(base::Arena& arena, const doc::Value& before,
                                const doc::Value& after) {
  return DiffWithin(arena, before, after, std::numeric_limits<std::size_t>::max()).value();
}

std::optional<std::span<const Operation>> DiffWithin(base::Arena& arena, const doc::Value& before,
                                                     const doc::Value& after, std::size_t limit) {
  Differ differ(arena, limit);
  differ.Compare(before, after);
  if (differ.is_too_large()) return std::nullopt;
  return differ.operations();
}

doc::Value ToDocument(base::Arena& arena, std::span<const Operation> operations) {
  auto* items = arena.AllocateArray<doc::Value>(operations.size());
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& operation = operations[i];
    doc::MapEntry members[4];
    std::size_t size = 0;
    const auto add = [&](std::string_view name, const std::optional<std::string_view>& text) {
      if (text) members[size++] = {doc::Value::String(name), doc::Value::String(*text)};
    };
    add("op", operation.op);
    add("from", operation.from);
    add("path", operation.path);
    if (operation.has_value) members[size++] = {doc::Value::String("value"), operation.value};
    items[i] = doc::MakeMap(arena, {members, size});
  }
  return doc::Value::List({items, operations.size()});
}

doc::Value ApplyMergePatch(base::Arena& arena, const doc::Value& target, const doc::Value& patch) {
  if (!patch.is_map()) return patch;
  std::vector<doc::MapEntry> entries;
  if (target.is_map()) {
    entries.reserve(target.size() + patch.size());
    for (const doc::MapEntry& entry : target.as_map()) {
      const doc::Value* change = patch.FindKey(entry.key);
      if (change == nullptr) {
        entries.push_back(entry);
      } else if (!change->is_null()) {
        entries.push_back({entry.key, ApplyMergePatch(arena, entry.value, *change)});
      }
    }
  }
  for (const doc::MapEntry& entry : patch.as_map()) {
    if (entry.value.is_null() || target.FindKey(entry.key) != nullptr) continue;
    entries.push_back({entry.key, ApplyMergePatch(arena, doc::Value::Null(), entry.value)});
  }
  return doc::MakeMap(arena, entries);
}

}  // namespace portcullis::patch
