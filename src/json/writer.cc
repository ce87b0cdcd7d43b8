#include <absl/functional/function_ref.h>
#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/value.h"
#include "go/encoding.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::json {
namespace {

using doc::MapEntry;
using doc::Tag;
using doc::Value;

struct WriterFrame {
  Value container;
  std::uint32_t next = 0;
  std::vector<std::uint32_t> order;  // sorted entry numbers; empty = as stored
};

constexpr std::size_t kWrittenPiece = std::size_t{16} << 10;

class Writer {
 public:
  // Takes what has been written so far. False: the writer stops.
  using Drain = absl::FunctionRef<bool(std::string_view)>;

  // With `drain`, the text is handed over in pieces, and only the last one stays in `out`.
  Writer(std::string* out, const WriteOptions& options, std::optional<Drain> drain = std::nullopt)
      : out_(*out), options_(options), drain_(drain) {}

  void Run(const Value& root) {
    Begin(root);
    while (!frames_.empty() && GoesOn()) {
      WriterFrame& frame = frames_.back();
      const bool is_map = frame.container.is_map();
      if (frame.next == frame.container.size()) {
        frames_.pop_back();
        NewLine();
        out_ += is_map ? '}' : ']';
        continue;
      }
      if (frame.next != 0) out_ += ',';
      NewLine();
      const std::uint32_t at = frame.order.empty() ? frame.next : frame.order[frame.next];
      ++frame.next;
      if (is_map) {
        const MapEntry& entry = frame.container.as_map()[at];
        WriteKey(entry.key);
        Begin(entry.value);
      } else {
        Begin(frame.container.as_list()[at]);
      }
    }
  }

 private:
  bool GoesOn() {
    if (out_.size() < kWrittenPiece || !drain_) return true;
    is_stopped_ = is_stopped_ || !(*drain_)(out_);
    if (!is_stopped_) out_.clear();
    return !is_stopped_;
  }

  // Escapes make a string up to six times as long, so it is written in pieces too.
  void WriteLongString(std::string_view text) {
    const auto continues_character = [](char c) {
      return (static_cast<unsigned char>(c) & 0xC0U) == 0x80;
    };
    std::string quoted;
    out_ += '"';
    while (!text.empty() && GoesOn()) {
      std::size_t size = std::min(text.size(), kWrittenPiece);
      for (int i = 0; i < 3 && size < text.size() && continues_character(text[size]); ++i) ++size;
      quoted.clear();
      go::AppendGoJsonString(quoted, text.substr(0, size), options_.escape_html);
      out_.append(quoted, 1, quoted.size() - 2);
      text.remove_prefix(size);
    }
    out_ += '"';
  }

  // Writes a scalar, or opens a container.
  void Begin(const Value& value) {
    if (value.is_list() || value.is_map()) {
      out_ += value.is_map() ? '{' : '[';
      if (value.size() == 0) {
        out_ += value.is_map() ? '}' : ']';
        return;
      }
      frames_.push_back({value, 0, {}});
      if (value.is_map() && options_.sort_keys) frames_.back().order = doc::KeyOrder(value);
      return;
    }
    WriteScalar(value);
  }

  void NewLine() {
    if (options_.indent <= 0) return;
    out_ += '\n';
    out_.append(frames_.size() * static_cast<std::size_t>(options_.indent), ' ');
  }

  void WriteKey(const Value& key) {
    if (key.is_string()) {
      WriteScalar(key);
    } else {
      out_ += '"';
      WriteScalar(key);
      out_ += '"';
    }
    out_ += options_.indent > 0 ? ": " : ":";
  }

  template <typename T>
  void WriteInteger(T number) {
    char buffer[24];
    const std::to_chars_result r = std::to_chars(buffer, buffer + sizeof buffer, number);
    out_.append(buffer, r.ptr);
  }

  void WriteScalar(const Value& value) {
    switch (value.tag()) {
      case Tag::kBool:
        out_ += value.as_bool() ? "true" : "false";
        return;
      case Tag::kInt:
        WriteInteger(value.as_int());
        return;
      case Tag::kUint:
        WriteInteger(value.as_uint());
        return;
      case Tag::kDouble:
        if (std::isfinite(value.as_double())) {
          go::AppendGoJsonFloat(out_, value.as_double());
          const std::size_t sign = out_.size() - 2;
          if (options_.long_exponents && out_.size() > 2 && out_[sign] == '-' &&
              out_[sign - 1] == 'e') {
            out_.insert(sign + 1, 1, '0');
          }
        } else {
          out_ += "null";
        }
        return;
      case Tag::kString:
        if (value.size() > kWrittenPiece) return WriteLongString(value.as_string());
        go::AppendGoJsonString(out_, value.as_string(), options_.escape_html);
        return;
      case Tag::kBytes:
        go::AppendGoJsonString(out_, go::Base64Encode(value.as_string()), false);
        return;
      default:
        out_ += "null";
        return;
    }
  }

  std::string& out_;
  const WriteOptions& options_;
  std::optional<Drain> drain_;
  bool is_stopped_ = false;
  std::vector<WriterFrame> frames_;
};

// As WrittenSize. If the text is short, all of it is left in `last_piece`.
std::size_t MeasureText(const Value& value, std::size_t limit, const WriteOptions& options,
                        std::string& last_piece) {
  std::size_t size = 0;
  const auto count = [&](std::string_view piece) {
    // The weight is a lower bound of the size, and much quicker to find.
    if (size == 0 && doc::Weight(value, limit + 1, 1) > limit) size = limit;
    size += piece.size();
    base::CountWork(piece.size() / base::kBytesPerUnit);
    return size <= limit;
  };
  Writer(&last_piece, options, count).Run(value);
  return std::min(size + last_piece.size(), limit + 1);
}

}  // namespace

std::size_t WrittenSize(const Value& value, std::size_t limit, const WriteOptions& options) {
  base::Scratch piece;
  return MeasureText(value, limit, options, *piece);
}

std::optional<std::string_view> WriteWithin(const Value& value, std::size_t limit,
                                            base::Arena& arena, const WriteOptions& options) {
  base::Scratch last;
  const std::size_t size = MeasureText(value, limit, options, *last);
  if (size > limit) return std::nullopt;
  if (size == last->size()) return arena.CopyString(*last);
  // A long text is written a second time, so that the heap never holds a copy of it.
  char* const text = arena.AllocateArray<char>(size);
  char* end = text;
  const auto keep = [&](std::string_view piece) {
    end = std::copy(piece.begin(), piece.end(), end);
    base::CountWork(piece.size() / base::kBytesPerUnit);
    return true;
  };
  last->clear();
  Writer(&*last, options, keep).Run(value);
  keep(*last);
  return std::string_view(text, size);
}

std::string Excerpt(const Value& value, std::size_t limit, const WriteOptions& options) {
  std::string text;
  std::string last;
  const auto keep = [&](std::string_view piece) { return text.append(piece).size() <= limit; };
  Writer(&last, options, keep).Run(value);
  return base::Shortened(text.append(last), limit);
}

void Write(const Value& value, std::string* out, const WriteOptions& options) {
  Writer(out, options).Run(value);
}

std::string ToString(const Value& value, const WriteOptions& options) {
  std::string out;
  Write(value, &out, options);
  return out;
}

}  // namespace portcullis::json
