#ifndef PORTCULLIS_WORLD_CONTENT_HASH_H_
#define PORTCULLIS_WORLD_CONTENT_HASH_H_

// A hash of documents that is the same in every process, so that two servers can tell whether they
// hold the same world: FNV-1a over the parts of the values. One thread.

#include <cstdint>

#include "doc/value.h"
#include "engine/policy_set.h"

namespace portcullis::world {

class ContentHash {
 public:
  void Add(const doc::Value& value) {
    AddByte(static_cast<unsigned char>(value.tag()));
    if (value.is_map()) {
      for (const doc::MapEntry& entry : value.as_map()) {
        Add(entry.key);
        Add(entry.value);
      }
    } else if (value.is_list()) {
      for (const doc::Value& item : value.as_list()) Add(item);
    } else if (value.is_string()) {
      for (const char c : value.as_string()) AddByte(static_cast<unsigned char>(c));
    } else if (value.is_bool() || value.is_number()) {
      std::uint64_t bits = value.bits();
      for (int i = 0; i < 8; ++i, bits >>= 8) AddByte(static_cast<unsigned char>(bits & 0xFF));
    }
    AddByte(0xFF);
  }
  // The hash of the document's own value is computed once for all sets that have it.
  void Add(const engine::SetDocument& document) {
    const auto derive = [&] {
      ContentHash own;
      own.Add(document.value);
      return own;
    };
    Add(doc::Value::Uint(document.Derived<ContentHash>(derive).value()));
  }
  std::uint64_t value() const { return hash_; }

 private:
  void AddByte(unsigned char byte) { hash_ = (hash_ ^ byte) * 0x100000001B3ULL; }
  std::uint64_t hash_ = 0xCBF29CE484222325ULL;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_CONTENT_HASH_H_
