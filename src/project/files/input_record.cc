#include "project/files/input_record.h"

#include <algorithm>

#include "doc/edit.h"
#include "input/source_names.h"

namespace portcullis::project {

bool InputRecord::AddGap(const UncheckedInput& unchecked) {
  gaps_[static_cast<std::size_t>(unchecked.reason.gap)] = true;
  ++gap_count_;
  return observer_ && observer_(unchecked);
}

void InputRecord::Add(InputUse use, std::string_view file, InputState state,
                      std::string_view reason) {
  std::vector<Entry>& entries = EntriesOf(use, file);
  if (!entries.empty() && entries.back().state == state && entries.back().reason == reason) {
    ++entries.back().count;
  } else {
    entries.push_back({state, std::string(reason), 1});
  }
}

std::size_t InputRecord::Count(InputState state) const {
  std::size_t count = 0;
  for (const auto& files : files_) {
    for (const auto& [file, entries] : files) {
      for (const Entry& entry : entries) count += entry.state == state ? entry.count : 0;
    }
  }
  return count;
}

base::ErrorList InputRecord::Close() {
  base::ErrorList errors;
  for (auto& files : files_) {
    for (auto& [file, entries] : files) {
      if (!entries.empty()) continue;
      entries.push_back({InputState::kError, {}, 1});
      errors.emplace_back(base::ErrorCode::kInvalid, "the file was found but not processed")
          .span.file = file;
    }
  }
  return errors;
}

doc::Value InputRecord::ToDocument(base::Arena& arena) const {
  using doc::Value;
  constexpr std::string_view kUses[] = {"policies", "resources", "lookups"};
  constexpr std::string_view kStates[] = {"policy",  "resource",  "lookup",
                                          "skipped", "unchecked", "error"};
  std::vector<Value> items;
  for (std::size_t use = 0; use < files_.size(); ++use) {
    for (const auto& [file, entries] : files_[use]) {
      for (const Entry& entry : entries) {
        doc::MapBuilder item;
        item.Set("file", doc::MakeString(arena, input::WithCloneUrls(file)));
        item.Set("givenAs", Value::String(kUses[use]));
        item.Set("state", Value::String(kStates[static_cast<std::size_t>(entry.state)]));
        item.Set("count", Value::Int(static_cast<std::int64_t>(entry.count)));
        if (!entry.reason.empty()) item.Set("reason", Value::String(entry.reason));
        items.push_back(item.Build(arena));
      }
    }
  }
  std::ranges::stable_sort(items, {}, [](const Value& item) { return item.StringAt("file"); });
  return doc::MakeList(arena, items);
}

}  // namespace portcullis::project
