#include "doc/go_text.h"

#include <vector>

#include "base/shorten.h"
#include "go/text.h"

namespace portcullis::doc {
namespace {

void AppendGoScalar(std::string& out, const Value& value, std::size_t limit) {
  switch (value.tag()) {
    case Tag::kBool:
      out += value.as_bool() ? "true" : "false";
      return;
    case Tag::kInt:
      out += std::to_string(value.as_int());
      return;
    case Tag::kUint:
      out += std::to_string(value.as_uint());
      return;
    case Tag::kDouble:
      out += go::GoFloat(value.as_double());
      return;
    case Tag::kString:
    case Tag::kBytes:
      out += value.as_string().substr(0, limit + 1);
      return;
    default:
      out += "<nil>";
      return;
  }
}

}  // namespace

// Without recursion, for nobody says how deep a document is.
void AppendGoText(std::string& out, const Value& value, std::size_t limit) {
  const std::size_t end = out.size() + limit;
  struct Open {
    Value container;
    std::uint32_t next = 0;
    std::vector<std::uint32_t> order;  // of a map's entries
  };
  std::vector<Open> open;
  const auto begin = [&](const Value& part) {
    if (!part.is_list() && !part.is_map()) {
      AppendGoScalar(out, part, limit);
      return;
    }
    out += part.is_map() ? "map[" : "[";
    open.push_back({part, 0, part.is_map() ? KeyOrder(part) : std::vector<std::uint32_t>()});
  };
  begin(value);
  while (!open.empty() && out.size() <= end) {
    Open& top = open.back();
    if (top.next == top.container.size()) {
      out += ']';
      open.pop_back();
      continue;
    }
    if (top.next != 0) out += ' ';
    if (top.container.is_list()) {
      begin(top.container.as_list()[top.next++]);
      continue;
    }
    const MapEntry& entry = top.container.as_map()[top.order[top.next++]];
    AppendGoScalar(out, entry.key, limit);
    out += ':';
    begin(entry.value);
  }
  if (out.size() > end) out = base::Shortened(out, end);
}

}  // namespace portcullis::doc
