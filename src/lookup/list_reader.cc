#include "lookup/list_reader.h"

#include <span>

#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"

namespace portcullis::lookup {
namespace {

// Returns the item with the `apiVersion` and `kind` that follow from its list, unless it has a
// kind.
doc::Value TypedItem(const doc::Value& item, const doc::Value& list, base::Arena& arena) {
  std::string_view kind = list.StringAt("kind");
  if (!kind.ends_with("List") || !item.is_map() || item.Find("kind") != nullptr) return item;
  kind.remove_suffix(4);
  const doc::Value version = doc::Value::String(list.StringAt("apiVersion"));
  return doc::WithEntry(arena, doc::WithEntry(arena, item, "apiVersion", version), "kind",
                        doc::Value::String(kind));
}

bool StartsNextItem(std::string_view text) {
  const std::size_t next = text.find_first_not_of(" \t\r\n", 1);
  return text.starts_with(',') && next != std::string_view::npos && text[next] == '{';
}

}  // namespace

doc::Value WithTypedItems(const doc::Value& list, base::Arena& arena) {
  const std::span<const doc::Value> items = doc::Items(list, "items");
  const doc::Value* metadata = doc::Member(list, "metadata");
  // This check excludes an APIGroupList, and a single object whose kind happens to end in "List".
  const bool is_collection = metadata != nullptr && metadata->Find("name") == nullptr;
  const bool is_complete = items.empty() ? !is_collection : items.front().Find("kind") != nullptr;
  if (!list.StringAt("kind").ends_with("List") || is_complete) return list;
  doc::ListBuilder typed;
  for (const doc::Value& item : items) typed.Add(TypedItem(item, list, arena));
  return doc::WithEntry(arena, list, "items", typed.Build(arena));
}

// Finds the start of `items`, assuming that it is the first array, as it is in the API server's
// responses. Parsing the text up to there confirms the assumption.
bool ListReader::FindItems(std::string_view text) {
  const std::size_t bracket = text.find('[');
  if (bracket == std::string_view::npos) return false;
  scratch_.Reset();
  const auto head = json::Parse(std::string(text.substr(0, bracket)) + "[0]}", scratch_);
  if (!head.ok() || doc::Items(*head, "items").empty()) return false;
  head_ = copier_.Copy(*head);
  items_at_ = bracket + 1;
  return true;
}

void ListReader::TakeItems(std::string& text) {
  if (text.size() < wanted_) return;
  if (items_at_ != 0 || FindItems(text)) {
    std::string_view rest = std::string_view(text).substr(items_at_);
    for (std::size_t size = 0;; rest.remove_prefix(size + 1)) {
      scratch_.Reset();
      const auto item = json::ParsePrefix(rest, scratch_, &size, {.input_outlives = true});
      if (!item.ok() || !StartsNextItem(rest.substr(size))) break;
      items_.push_back(copier_.Copy(TypedItem(*item, head_, scratch_)));
    }
    text.erase(items_at_, text.size() - items_at_ - rest.size());
  }
  // Wait until the text has doubled, or a large item would be parsed again for each packet.
  wanted_ = 2 * text.size();
}

bool ListReader::Finish(std::string& text) {
  const auto parsed = json::Parse(text, scratch_, {.input_outlives = true});
  if (!parsed.ok()) return false;
  const doc::Value rest = copier_.Copy(WithTypedItems(*parsed, scratch_));
  for (const doc::Value& item : doc::Items(rest, "items")) items_.push_back(item);
  // The first items still lack their kind if the list has named it only at its end.
  out_.value = WithTypedItems(
      doc::WithEntry(out_.arena, rest, "items", doc::MakeList(out_.arena, items_)), out_.arena);
  std::string().swap(text);
  return true;
}

}  // namespace portcullis::lookup
