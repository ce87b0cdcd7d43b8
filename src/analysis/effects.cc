#include "analysis/effects.h"

#include <algorithm>
#include <utility>

#include "doc/path.h"
#include "json/json.h"

namespace portcullis::analysis {
namespace {

// Moves a path in a Pod to the Pod template at `frame`. For example, "object/spec" becomes
// "object/spec/template/spec".
std::string Framed(const std::string& path, std::string_view frame) {
  constexpr std::string_view kRoot = "object/";
  if (frame.empty() || !path.starts_with(kRoot)) return path;
  return std::string(kRoot).append(frame).append("/").append(path.substr(kRoot.size()));
}

// Converts the path of a read so that it can be compared with the paths of writes. A
// mutate-existing rule reads its target under "target", but its writes are recorded under "object".
std::string AsWritten(const Rule& rule, const std::string& path) {
  if (rule.type != Type::kMutateExisting || !IsWithin(path, "target")) return path;
  return "object" + path.substr(std::string_view("target").size());
}

// Returns the paths whose values decide what the rule does. The list of a `foreach` does not count,
// only the members that the loop uses.
std::vector<std::string> DecidingPaths(const Rule& rule) {
  std::vector<std::string> out;
  for (const auto& [path, read] : rule.reads) {
    const bool decides = std::ranges::any_of(read.places, [](const std::string& place) {
      return !IsMessage(place) && !place.ends_with("foreach/list");
    });
    if (std::string written = AsWritten(rule, path);
        decides && IsWithin(written, "object") && rule.ReadsWhole(path))
      out.push_back(std::move(written));
  }
  return out;
}

// Returns true if the two paths are equal, or one is below the other.
bool Touches(const std::string& written, const std::string& path) {
  return IsWithin(path, written) || IsWithin(written, path);
}

// Returns false if the names of their list items show that the two writes change different items.
bool MayBeOneItem(const Write& a, const Write& b) {
  for (std::size_t i = 0; i < std::min(a.items.size(), b.items.size()); ++i) {
    const std::string& own = a.items[i].name;
    const std::string& other = b.items[i].name;
    if (own != other && own != kAnyStep && other != kAnyStep) return false;
  }
  return true;
}

// Returns true if `value` has a member at the path `steps`. In a list, any item may have it.
bool HasMember(const doc::Value& value, std::span<const std::string> steps) {
  if (steps.empty()) return true;
  if (value.is_list())
    return std::ranges::any_of(value.as_list(),
                               [&](const doc::Value& item) { return HasMember(item, steps); });
  const doc::Value* member = value.Find(steps[0]);
  return steps[0].find(kAnyStep) != std::string::npos ||
         (member != nullptr && HasMember(*member, steps.subspan(1)));
}

// Returns true if `write`, whose full path is `written`, changes the value that a rule reads at
// `path`.
bool Affects(const Write& write, const std::string& written, const std::string& path,
             bool is_counted) {
  if (!Touches(written, path)) return false;
  const auto depth = [](const std::string& one) { return std::ranges::count(one, '/'); };
  // A change inside existing list items does not change the number of items.
  if (depth(written) > depth(path))
    return !is_counted || write.items.empty() || write.items.front().may_be_new;
  if (depth(written) == depth(path) || !write.is_by_position) return true;
  // Removing one list item does not change the fields of the other items.
  if (write.op == "remove") return false;
  if (!write.value) return true;
  base::Arena arena;
  const std::vector<std::string> steps = doc::ParsePointer("/" + path).value_or({});
  return HasMember(json::Parse(*write.value, arena).value_or({}),
                   std::span(steps).subspan(static_cast<std::size_t>(depth(written)) + 1));
}

void AddOnce(std::vector<std::string>& paths, const std::string& path) {
  if (std::ranges::count(paths, path) == 0) paths.push_back(path);
}

}  // namespace

Repetition RepetitionOf(const Rule& rule) {
  const std::vector<std::string> deciding = DecidingPaths(rule);
  const auto is_read = [&](const Write& write) {
    return std::ranges::any_of(deciding, std::bind_front(Touches, write.path));
  };
  const auto is_blind = [&](const Write& write) {
    return write.is_by_position && write.op != "replace" && !is_read(write);
  };
  if (std::ranges::any_of(rule.writes, is_blind)) return Repetition::kAlways;
  // Writing a constant gives the same result each time, even if a condition reads that field.
  const bool feeds_back = std::ranges::any_of(rule.writes, is_read);
  const bool is_settled = std::ranges::all_of(rule.writes, [&](const Write& write) {
    return write.op == "merge" &&
           (!feeds_back || (write.value.has_value() && !write.path.contains(kAnyStep)));
  });
  return is_settled && !rule.IsRandom() && !rule.ReadsClock() ? Repetition::kNever
                                                              : Repetition::kUnknown;
}

Settled Settle(const doc::Value& object, int runs,
               const std::function<doc::Value(const doc::Value& object, int run)>& mutate) {
  Settled out{object};
  for (int run = 1; run <= runs && !out.is_at_rest; ++run) {
    const doc::Value next = mutate(out.object, run);
    out.is_at_rest = doc::DataEqual(next, out.object);
    if (!out.is_at_rest) out.before = std::exchange(out.object, next);
  }
  return out;
}

std::vector<std::string> ContestedPaths(const Rule& rule, const Rule& other,
                                        std::string_view frame) {
  std::vector<std::string> out;
  for (const Write& own : rule.writes) {
    const std::string path = Framed(own.path, frame);
    for (const Write& theirs : other.writes) {
      // Two writes do not conflict if one addresses a list position, as inserted items only change
      // their order. A default (`+( )`) also loses to a plain write in either order.
      const bool agree =
          own.is_by_position || theirs.is_by_position || own.is_default != theirs.is_default ||
          (own.value.has_value() && own.value == theirs.value && path == theirs.path);
      if (!agree && Touches(path, theirs.path) && MayBeOneItem(own, theirs)) AddOnce(out, own.path);
    }
  }
  return out;
}

std::vector<std::string> WrittenPaths(const std::vector<Rule>& rules) {
  std::vector<std::string> out;
  for (const Rule& rule : rules) {
    for (const Write& write : rule.writes) AddOnce(out, write.path);
  }
  return out;
}

std::vector<std::string> DependentPaths(const Rule& reader, std::string_view reader_frame,
                                        const Rule& writer, std::string_view writer_frame) {
  std::vector<std::string> out;
  for (const std::string& path : DecidingPaths(reader)) {
    const std::string read = Framed(path, reader_frame);
    const auto entry = reader.reads.find(path);
    const bool is_counted = entry != reader.reads.end() && entry->second.is_counted;
    const bool is_written = std::ranges::any_of(writer.writes, [&](const Write& write) {
      return Affects(write, Framed(write.path, writer_frame), read, is_counted);
    });
    if (is_written) AddOnce(out, path);
  }
  return out;
}

}  // namespace portcullis::analysis
