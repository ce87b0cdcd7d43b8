#include "podsecurity/probe.h"

#include <algorithm>
#include <unordered_set>
#include <vector>

#include "base/temporary_memory.h"
#include "base/work_meter.h"
#include "go/text.h"

namespace portcullis::podsecurity {

namespace {

// The member, or null where it is absent or null.
const doc::Value* Present(const doc::Value* parent, std::string_view name) {
  const doc::Value* value = parent == nullptr ? nullptr : parent->Find(name);
  return value == nullptr || value->is_null() ? nullptr : value;
}

constexpr std::string_view kContainerLists[] = {"initContainers", "containers",
                                                "ephemeralContainers"};

}  // namespace

void Reader::Refuse(const doc::Value& value, std::string_view type) {
  if (misfit_ != nullptr) return;
  misfit_ = &value;
  wanted_ = type;
}

const doc::Value* Reader::Read(const doc::Value* parent, std::string_view name, doc::Tag tag,
                               std::string_view type) {
  const doc::Value* value = Present(parent, name);
  if (value == nullptr || value->tag() == tag) return value;
  Refuse(*value, type);
  return nullptr;
}

const doc::Value* Reader::Object(const doc::Value* parent, std::string_view name) {
  return Read(parent, name, doc::Tag::kMap, "object");
}

std::span<const doc::Value> Reader::List(const doc::Value* parent, std::string_view name) {
  const doc::Value* list = Read(parent, name, doc::Tag::kList, "array");
  if (list == nullptr) return {};
  return list->as_list();
}

const doc::Value* Reader::String(const doc::Value* parent, std::string_view name) {
  return Read(parent, name, doc::Tag::kString, "string");
}

const doc::Value* Reader::Flag(const doc::Value* parent, std::string_view name) {
  return Read(parent, name, doc::Tag::kBool, "bool");
}

const doc::Value* Reader::Number(const doc::Value* parent, std::string_view name) {
  const doc::Value* value = Present(parent, name);
  if (value == nullptr || value->is_number()) return value;
  Refuse(*value, "int64");
  return nullptr;
}

std::string_view Reader::Item(const doc::Value& item) {
  if (item.is_string()) return item.as_string();
  if (!item.is_null()) Refuse(item, "string");
  return {};
}

Subject ReadSubject(const doc::Value& pod, Reader& reader, base::Arena& arena) {
  constexpr std::uint64_t kWorkOfContainer = 8;
  Subject subject;
  subject.annotations = reader.Object(reader.Object(&pod, "metadata"), "annotations");
  subject.spec = reader.Object(&pod, "spec");
  std::size_t count = 1;
  for (const std::string_view list : kContainerLists)
    count += reader.List(subject.spec, list).size();
  auto* holders = arena.AllocateArray<Holder>(count);
  std::size_t at = 0;
  holders[at++] = {{}, 0, {}, subject.spec, reader.Object(subject.spec, "securityContext")};
  for (const std::string_view list : kContainerLists) {
    const std::span<const doc::Value> items = reader.List(subject.spec, list);
    for (std::size_t i = 0; i < items.size(); ++i) {
      base::CountWork(kWorkOfContainer);
      holders[at++] = {list, i, reader.Text(&items[i], "name"), &items[i],
                       reader.Object(&items[i], "securityContext")};
    }
  }
  subject.holders = {holders, count};
  return subject;
}

void Probe::Add(const Holder& holder, std::string_view member, FieldError::Kind kind,
                const doc::Value& bad_value) {
  std::string path = "spec.";
  if (!holder.list.empty()) {
    path += holder.list;
    path += '[';
    path += std::to_string(holder.index);
    path += "].";
  }
  path += member;
  base::CountWork(path.size());
  errors_.push_back({arena_.CopyString(path), kind, bad_value, holder.name});
}

void Probe::Forbid(const Holder& holder, std::string_view member, const doc::Value& bad_value) {
  Add(holder, member, FieldError::Kind::kForbidden, bad_value);
}

void Probe::Require(const Holder& holder, std::string_view member) {
  Add(holder, member, FieldError::Kind::kRequired, {});
}

void Probe::ForbidAnnotation(std::string_view key, std::string_view value) {
  std::string path = "metadata.annotations[";
  path += key;
  path += ']';
  errors_.push_back(
      {arena_.CopyString(path), FieldError::Kind::kForbidden, doc::Value::String(value), {}});
}

std::string Probe::Setters(std::size_t begin) const {
  const std::span<const FieldError> errors = std::span(errors_).subspan(begin);
  const bool pod = std::any_of(errors.begin(), errors.end(),
                               [](const FieldError& error) { return error.container.empty(); });
  const std::span<const std::string_view> containers = ContainersOf(errors, arena_);
  std::string text = pod ? "pod" : "";
  if (!containers.empty()) {
    if (pod) text += " and ";
    text += Counted("container", containers);
  }
  return text;
}

std::string Probe::Values(std::size_t begin) const {
  std::vector<std::string_view> values;
  for (const FieldError& error : std::span(errors_).subspan(begin)) {
    if (error.bad_value.is_string()) values.push_back(error.bad_value.as_string());
    if (!error.bad_value.is_list()) continue;
    for (const doc::Value& item : error.bad_value.as_list()) values.push_back(item.as_string());
  }
  base::CountWork(values.size());
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return Quoted(values);
}

doc::Value SortedList(std::vector<std::string_view> texts, base::Arena& arena) {
  base::CountWork(texts.size());
  std::sort(texts.begin(), texts.end());
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  auto* items = arena.AllocateArray<doc::Value>(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) items[i] = doc::Value::String(texts[i]);
  return doc::Value::List({items, texts.size()});
}

std::string ValueText(const doc::Value& value) {
  if (value.is_string()) return std::string(value.as_string());
  if (value.is_bool()) return value.as_bool() ? "true" : "false";
  if (value.is_int()) return std::to_string(value.as_int());
  if (value.tag() == doc::Tag::kDouble) return go::GoFloat(value.as_double());
  if (!value.is_list()) return {};
  std::string text = "[";
  for (const doc::Value& item : value.as_list()) {
    base::CountWork(1);
    if (text.size() > 1) text += ' ';
    text += ValueText(item);
  }
  return text + "]";
}

std::span<const std::string_view> ContainersOf(std::span<const FieldError> errors,
                                               base::Arena& arena) {
  auto* names = arena.AllocateArray<std::string_view>(errors.size());
  std::size_t count = 0;
  const base::TemporaryMemory temporary(arena);
  using Allocator = base::ArenaAllocator<std::string_view>;
  std::unordered_set<std::string_view, std::hash<std::string_view>, std::equal_to<>, Allocator>
      seen(errors.size(), Allocator(arena));
  for (const FieldError& error : errors) {
    if (!error.container.empty() && seen.insert(error.container).second)
      names[count++] = error.container;
  }
  return {names, count};
}

std::string Quoted(std::span<const std::string_view> names) {
  std::string text;
  for (const std::string_view name : names) {
    text += text.empty() ? "\"" : ", \"";
    text += name;
    text += '"';
  }
  return text;
}

std::string Counted(std::string_view word, std::span<const std::string_view> names) {
  std::string text(word);
  text += names.size() == 1 ? " " : "s ";
  return text + Quoted(names);
}

}  // namespace portcullis::podsecurity
