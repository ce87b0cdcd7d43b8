#include "account/effects.h"

#include <algorithm>
#include <utility>

namespace portcullis::account {
namespace {

std::string Framed(const std::string& path, std::string_view frame) {
  constexpr std::string_view kRoot = "object/";
  if (frame.empty() || !path.starts_with(kRoot)) return path;
  return std::string(kRoot).append(frame).append("/").append(path.substr(kRoot.size()));
}

// The path of a read as that of a write. A rule with targets writes what it reads as `target`.
std::string AsWritten(const Rule& rule, const std::string& path) {
  if (rule.type != Type::kMutateExisting || !IsWithin(path, "target")) return path;
  return "object" + path.substr(std::string_view("target").size());
}

// The paths whose values decide what the rule does. A loop only reads the members that it uses.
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

// A merge of a constant map is one write for each member, and a JSON Patch replaces all below.
bool Touches(const std::string& written, const std::string& path) {
  return IsWithin(path, written) || IsWithin(written, path);
}

bool MayBeOneItem(const Write& a, const Write& b) {
  for (std::size_t i = 0; i < std::min(a.items.size(), b.items.size()); ++i) {
    const std::string& own = a.items[i].name;
    const std::string& other = b.items[i].name;
    if (own != other && own != kAnyStep && other != kAnyStep) return false;
  }
  return true;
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
  // A test of the list's items counts, and so does one of a member that makes the list itself.
  const auto is_blind = [&](const Write& write) {
    return write.is_by_position && write.op != "replace" && !is_read(write);
  };
  if (std::ranges::any_of(rule.writes, is_blind)) return Repetition::kAlways;
  const bool is_settled = std::ranges::all_of(rule.writes, [&](const Write& write) {
    return write.op == "merge" && IsKnown(write.path) &&
           (write.value.has_value() || write.is_default ||
            std::ranges::none_of(rule.writes, is_read));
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
      // Inserted items only change their order, and a default gives way in either order.
      const bool agree =
          own.is_by_position || theirs.is_by_position || own.is_default != theirs.is_default ||
          (own.value.has_value() && own.value == theirs.value && path == theirs.path);
      if (!agree && Touches(path, theirs.path) && MayBeOneItem(own, theirs)) AddOnce(out, own.path);
    }
  }
  return out;
}

std::vector<std::string> DependentPaths(const Rule& reader, std::string_view reader_frame,
                                        const Rule& writer, std::string_view writer_frame) {
  std::vector<std::string> out;
  for (const std::string& path : DecidingPaths(reader)) {
    const std::string read = Framed(path, reader_frame);
    const bool is_written = std::ranges::any_of(writer.writes, [&](const Write& write) {
      return Touches(Framed(write.path, writer_frame), read);
    });
    if (is_written) AddOnce(out, path);
  }
  return out;
}

}  // namespace portcullis::account
