#ifndef PORTCULLIS_SIGNATURE_CBOR_H_
#define PORTCULLIS_SIGNATURE_CBOR_H_

// Parses the CBOR (RFC 8949) in COSE envelopes. It accepts only definite lengths, and at most 16
// levels and 4,096 items. fuzz/notary_fuzz.cc compares it with libcbor.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::signature {

struct Cbor {
  // CBOR's major types. Each enumerator's value is the type's number in RFC 8949.
  enum class Type : std::uint8_t {
    kUnsigned,
    kNegative,
    kBytes,
    kText,
    kArray,
    kMap,
    kTag,
    kSimple
  };

  Type type = Type::kSimple;
  // The integer value, the length or the tag number. For kNegative, the value is -1 - number.
  std::uint64_t number = 0;
  std::string_view bytes;  // The content of a byte or text string. It points into the parsed input.
  // The children. In a map, keys and values alternate. A tag has one child.
  std::vector<Cbor> items;
};

base::Result<Cbor> ParseCbor(std::string_view input);

// Returns the shortest encoding of an item's head, which holds its major type and its `number`.
std::string CborHead(Cbor::Type type, std::uint64_t number);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_CBOR_H_
