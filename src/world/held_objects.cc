#include "world/held_objects.h"

#include <algorithm>
#include <string>

#include "apiserver/stored.h"
#include "input/files.h"
#include "input/source_names.h"

namespace portcullis::world {
namespace {

// The folder of a file with its slash; empty for a file of the current folder.
std::string_view FolderOf(std::string_view file) {
  const std::size_t slash = file.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : file.substr(0, slash + 1);
}

std::string PlaceOfText(std::string_view name) {
  const std::string source(input::RenderedSource(name));
  if (source.size() == name.size() || input::HasManifestExtension(source)) return source;
  return source == "." ? "" : source + "/";
}

}  // namespace

Nearness NearnessOf(std::string_view viewer, std::string_view file) {
  const std::string from = PlaceOfText(viewer);
  const std::string to = PlaceOfText(file);
  const std::string_view here = FolderOf(from);
  const std::string_view there = FolderOf(to);
  std::size_t shared = 0;
  for (std::size_t i = 0; i < std::min(here.size(), there.size()) && here[i] == there[i]; ++i) {
    if (here[i] == '/') shared = i + 1;
  }
  const bool is_same_environment = Environments().Between(from, to) == Environments::Relation::kOne;
  return {viewer == file, is_same_environment, shared, shared == there.size()};
}

const HeldObject& Viewpoint::Nearest(const HeldChain& chain) {
  const HeldObject& first = *chain.first;
  if (first.next == nullptr || first.file.empty()) return first;
  std::vector<const HeldObject*> nearest;
  Nearness nearness = NearnessOf(file_, first.file);
  for (const HeldObject* held = &first; held != nullptr; held = held->next) {
    const Nearness found = NearnessOf(file_, held->file);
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
                             return NearnessOf(preferred_, held->file);
                           });
  bool has_rivals = false;
  for (const HeldObject* held : nearest) {
    if (held == best || doc::DataEqual(best->written, held->written)) continue;
    if (held->file == best->file) add(doubtful_, held);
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
  const auto [known, is_new] = relations_.try_emplace(held.file, Relation::kOne);
  if (is_new) known->second = environments_.Between(file_, held.file);
  if (known->second == Relation::kDoubtful && mixed_file_.empty()) mixed_file_ = held.file;
  return known->second != Relation::kOther;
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
