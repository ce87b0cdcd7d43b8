#include "go/encoding.h"

#include <zlib.h>
#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>

#include "absl/strings/escaping.h"
#include "go/base64_size.h"

namespace portcullis::go {
namespace {

constexpr char kStdAlphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr char kUrlAlphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

using Table = std::array<std::int8_t, 256>;

constexpr Table MakeTable(const char* alphabet) {
  Table table{};
  for (auto& entry : table) entry = -1;
  for (int i = 0; i < 64; ++i) {
    table[static_cast<unsigned char>(alphabet[i])] = static_cast<std::int8_t>(i);
  }
  return table;
}

constexpr Table kStdTable = MakeTable(kStdAlphabet);
constexpr Table kUrlTable = MakeTable(kUrlAlphabet);

bool IsUrl(Base64 kind) { return kind == Base64::kUrl || kind == Base64::kRawUrl; }
bool IsPadded(Base64 kind) { return kind == Base64::kStd || kind == Base64::kUrl; }

base::Error Illegal(std::size_t at) {
  return base::Error(base::ErrorCode::kInvalid,
                     "illegal base64 data at input byte " + std::to_string(at));
}

void SkipNewlines(std::string_view text, std::size_t& i) {
  while (i < text.size() && (text[i] == '\n' || text[i] == '\r')) ++i;
}

// Checks the padding that starts at text[i - 1] after `have` digits of a quantum; 0 = fine, else
// the position of the fault + 1.
std::size_t PaddingFault(std::string_view text, std::size_t i, int have) {
  if (have < 2) return i;
  if (have == 2) {
    SkipNewlines(text, i);
    if (i == text.size()) return text.size() + 1;
    if (text[i] != '=') return i;
    ++i;
  }
  SkipNewlines(text, i);
  return i < text.size() ? i + 1 : 0;
}

}  // namespace

std::string Base64Encode(std::string_view bytes, Base64 kind) {
  const absl::string_view input(bytes.data(), bytes.size());
  std::string out = IsUrl(kind) ? absl::WebSafeBase64Escape(input) : absl::Base64Escape(input);
  // Abseil pads only the standard alphabet.
  if (kind == Base64::kRawStd) out.erase(out.find_last_not_of('=') + 1);
  if (kind == Base64::kUrl) out.resize((out.size() + 3) / 4 * 4, '=');
  return out;
}

base::Result<std::string> Base64Decode(std::string_view text, Base64 kind) {
  const Table& table = IsUrl(kind) ? kUrlTable : kStdTable;
  std::string out;
  out.reserve(Base64DecodedSize(text.size()) + 2);
  std::uint32_t bits = 0;
  int have = 0;
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i++];
    const int digit = table[static_cast<unsigned char>(c)];
    if (digit >= 0) {
      bits = bits << 6 | static_cast<std::uint32_t>(digit);
      if (++have == 4) {
        out += static_cast<char>(bits >> 16);
        out += static_cast<char>(bits >> 8);
        out += static_cast<char>(bits);
        bits = 0;
        have = 0;
      }
      continue;
    }
    if (c == '\n' || c == '\r') continue;
    if (c != '=' || !IsPadded(kind)) return Illegal(i - 1);
    const std::size_t fault = PaddingFault(text, i, have);
    if (fault != 0) return Illegal(fault - 1);
    bits <<= 6 * (4 - have);
    out += static_cast<char>(bits >> 16);
    if (have == 3) out += static_cast<char>(bits >> 8);
    return out;
  }
  if (have == 0) return out;
  if (have == 1 || IsPadded(kind)) {
    return Illegal(text.size() - static_cast<std::size_t>(have));
  }
  bits <<= 6 * (4 - have);
  out += static_cast<char>(bits >> 16);
  if (have == 3) out += static_cast<char>(bits >> 8);
  return out;
}

namespace {

// The numbers of bits of the window that zlib takes, and 16 for a gzip header and trailer.
constexpr int kGzipFormat = MAX_WBITS + 16;
constexpr std::size_t kGzipHeader = 10;

// zlib takes the pointer to what it only reads without const.
Bytef* Bytes(std::string_view text) {
  return const_cast<Bytef*>(reinterpret_cast<const Bytef*>(text.data()));
}

uInt Portion(std::size_t size) {
  return static_cast<uInt>(std::min<std::size_t>(size, std::numeric_limits<uInt>::max()));
}

base::Error Failure(std::string message) { return {base::ErrorCode::kInvalid, std::move(message)}; }

// Go's text for what zlib says about the member that `stream` reads, of which `size` bytes exist.
base::Error GzipProblem(const z_stream& stream, int status, std::size_t size) {
  if (status == Z_MEM_ERROR) return Failure("flate: no memory");
  if (status == Z_BUF_ERROR || size < kGzipHeader) return Failure("unexpected EOF");
  const std::string_view problem = stream.msg == nullptr ? "" : stream.msg;
  if (problem == "incorrect data check" || problem == "incorrect length check") {
    return Failure("gzip: invalid checksum");
  }
  if (problem.find("header") != std::string_view::npos || problem == "unknown compression method") {
    return Failure("gzip: invalid header");
  }
  return Failure("flate: corrupt input before offset " +
                 std::to_string(stream.total_in - kGzipHeader));
}

}  // namespace

std::string GzipCompress(std::string_view data) {
  z_stream stream = {};
  constexpr int kMemoryLevel = 8;
  if (deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipFormat, kMemoryLevel,
                   Z_DEFAULT_STRATEGY) != Z_OK) {
    return {};
  }
  // No name, no time, and the system that Go writes: none.
  constexpr int kUnknownSystem = 255;
  gz_header header = {};
  header.os = kUnknownSystem;
  deflateSetHeader(&stream, &header);
  std::string out(deflateBound(&stream, data.size()), '\0');
  std::string_view rest = data;
  std::size_t written = 0;
  int status = Z_OK;
  while (status == Z_OK) {
    const uInt offered = Portion(rest.size());
    const uInt room = Portion(out.size() - written);
    stream.next_in = Bytes(rest);
    stream.avail_in = offered;
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + written);
    stream.avail_out = room;
    status = deflate(&stream, offered == rest.size() ? Z_FINISH : Z_NO_FLUSH);
    rest.remove_prefix(offered - stream.avail_in);
    written += room - stream.avail_out;
  }
  deflateEnd(&stream);
  out.resize(written);
  return out;
}

base::Result<std::string> GzipDecompress(std::string_view data, std::size_t max_size) {
  if (data.empty()) return Failure("EOF");
  z_stream stream = {};
  if (inflateInit2(&stream, kGzipFormat) != Z_OK) return Failure("flate: no memory");
  std::string out;
  std::array<char, 16384> buffer;
  std::string_view rest = data;
  std::size_t member = data.size();  // bytes from the start of the member that is read
  while (true) {
    const uInt offered = Portion(rest.size());
    stream.next_in = Bytes(rest);
    stream.avail_in = offered;
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = static_cast<uInt>(buffer.size());
    const int status = inflate(&stream, Z_NO_FLUSH);
    rest.remove_prefix(offered - stream.avail_in);
    out.append(buffer.data(), buffer.size() - stream.avail_out);
    if (out.size() > max_size) {
      inflateEnd(&stream);
      return base::Error(base::ErrorCode::kResourceLimit, "gzip: result is too large");
    }
    if (status == Z_STREAM_END && !rest.empty()) {
      inflateReset(&stream);
      member = rest.size();
    } else if (status != Z_OK) {
      const base::Error problem = GzipProblem(stream, status, member);
      inflateEnd(&stream);
      if (status == Z_STREAM_END) return out;
      return problem;
    }
  }
}

}  // namespace portcullis::go
