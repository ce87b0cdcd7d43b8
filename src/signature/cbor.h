#ifndef PORTCULLIS_SIGNATURE_CBOR_H_
#define PORTCULLIS_SIGNATURE_CBOR_H_

// Reads the CBOR (RFC 8949) of COSE envelopes: definite lengths only, at most 16 levels and 4,096
// items. fuzz/notary_fuzz.cc compares it with libcbor.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::signature {

struct Cbor {
  // The major types, in order.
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
  std::uint64_t number = 0;  // value, length or tag; a negative value is -1 - number
  std::string_view bytes;    // of a string; refers to the input
  std::vector<Cbor> items;   // a map alternates keys and values; a tag has one item
};

base::Result<Cbor> ParseCbor(std::string_view input);

// The shortest encoding of a type and its number.
std::string CborHead(Cbor::Type type, std::uint64_t number);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_CBOR_H_
