// Handles a bug in which a doc::Value is read as a type (tag) that it does not have. A debug build
// aborts. A release build counts the read and returns an empty value instead of crashing.

#include "doc/wrong_tag.h"

#include <array>
#include <cstddef>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::doc {
namespace {

thread_local std::uint64_t wrong_tag_reads = 0;

// Stands in for a type or a host object, whose structs are defined in higher layers. When those are
// read from zero bytes, their strings and lists are empty and their pointers are null.
using ZeroBytes = std::array<std::byte, kEmptyPayloadBytes>;

struct EmptyHostType : HostType {
  ZeroBytes members{};
};

struct EmptyHost : HostRep {
  ZeroBytes members{};
};

}  // namespace

std::uint64_t WrongTagReads() noexcept { return wrong_tag_reads; }

void Value::CountWrongTag() noexcept {
  ++wrong_tag_reads;
  PC_DCHECK(wrong_tag_reads == 0);
}

const void* Value::EmptyPayload(Tag tag) noexcept {
  static constexpr Value kNull;
  static constexpr ErrorRep kError{.message = "a value has an unexpected type"};
  static constexpr EmptyHostType kHostType{};
  static constexpr EmptyHost kHost{{&kHostType}};
  alignas(std::max_align_t) static constexpr ZeroBytes kType{};
  switch (tag) {
    case Tag::kMap:
      return EmptyMap().map_rep();
    case Tag::kOptional:
      return &kNull;
    case Tag::kError:
      return &kError;
    case Tag::kHost:
      return &kHost;
    default:
      return &kType;
  }
}

}  // namespace portcullis::doc
