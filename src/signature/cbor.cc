#include "signature/cbor.h"

#include "base/text.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// If the low five bits of an item's first byte are 24, 25, 26 or 27, its number is in the next 1,
// 2, 4 or 8 bytes.
constexpr unsigned kOneByteFollows = 24;

bool ReadCborHead(std::string_view& input, Cbor& item) {
  if (input.empty()) return false;
  const unsigned head = static_cast<unsigned char>(input.front());
  input.remove_prefix(1);
  item.type = static_cast<Cbor::Type>(head >> 5);
  const unsigned info = head & 31;
  // Reject unassigned simple values. CBOR assigns only false (20), true, null, undefined and
  // floats.
  if (item.type == Cbor::Type::kSimple && (info < 20 || info == kOneByteFollows)) return false;
  if (info < kOneByteFollows) {
    item.number = info;
    return true;
  }
  const std::size_t width = std::size_t{1} << (info - kOneByteFollows);
  if (width > 8 || width > input.size()) return false;
  for (const char c : input.substr(0, width)) {
    item.number = item.number << 8 | static_cast<unsigned char>(c);
  }
  input.remove_prefix(width);
  return true;
}

// Reads one item with its children. `levels` is the nesting still allowed, and `budget` is the
// number of items still allowed.
bool ReadCborItem(std::string_view& input, int levels, int& budget, Cbor& item) {
  using enum Cbor::Type;
  if (levels == 0 || budget-- == 0 || !ReadCborHead(input, item)) return false;
  if (item.type == kUnsigned || item.type == kNegative || item.type == kSimple) return true;
  if (item.type != kTag && item.number > input.size()) return false;
  if (item.type == kBytes || item.type == kText) {
    item.bytes = input.substr(0, item.number);
    input.remove_prefix(item.number);
    return item.type == kBytes || base::IsValidUtf8(item.bytes);
  }
  const std::uint64_t count = item.type == kTag   ? 1
                              : item.type == kMap ? 2 * item.number
                                                  : item.number;
  for (std::uint64_t i = 0; i < count; ++i) {
    if (!ReadCborItem(input, levels - 1, budget, item.items.emplace_back())) return false;
  }
  return true;
}

}  // namespace

base::Result<Cbor> ParseCbor(std::string_view input) {
  Cbor item;
  int budget = 4096;
  if (!ReadCborItem(input, 16, budget, item) || !input.empty()) return Invalid("malformed CBOR");
  return item;
}

std::string CborHead(Cbor::Type type, std::uint64_t number) {
  const unsigned major = static_cast<unsigned>(type) << 5;
  if (number < kOneByteFollows) return {static_cast<char>(major | number)};
  unsigned power = 0;
  while (power < 3 && number >> (8 << power) != 0) ++power;
  std::string head = {static_cast<char>(major | (kOneByteFollows + power))};
  AppendBigEndian(head, number, 1 << power);
  return head;
}

}  // namespace portcullis::signature
