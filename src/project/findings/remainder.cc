#include "project/findings/remainder.h"

#include <utility>

#include "doc/edit.h"

namespace portcullis::project {

bool Remainder::Remove(std::string_view path) {
  auto steps = doc::ParsePath(path);
  if (!steps.ok()) return false;
  doc::Path item = std::move(steps).value();
  while (!item.empty() && !item.back().is_index()) item.pop_back();
  if (item.empty()) return false;
  auto rest = doc::RemoveAt(arena_, root_, item);
  if (!rest.ok()) return false;
  root_ = *rest;
  removed_.push_back(std::move(item));
  return true;
}

std::string Remainder::Original(std::string_view path) const {
  auto steps = doc::ParsePath(path);
  if (!steps.ok()) return std::string(path);
  doc::Path out = std::move(steps).value();
  for (auto removed = removed_.rbegin(); removed != removed_.rend(); ++removed) {
    const std::size_t last = removed->size() - 1;
    if (out.size() <= last || !out[last].is_index()) continue;
    const bool is_same_list = std::equal(removed->begin(), removed->end() - 1, out.begin());
    if (is_same_list && out[last].index >= removed->back().index) ++out[last].index;
  }
  return doc::RenderPath(out);
}

}  // namespace portcullis::project
