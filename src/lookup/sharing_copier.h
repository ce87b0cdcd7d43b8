#ifndef PORTCULLIS_LOOKUP_SHARING_COPIER_H_
#define PORTCULLIS_LOOKUP_SHARING_COPIER_H_

// Copies JSON documents so that equal parts are stored only once. The objects of one list repeat
// their keys, most of their managedFields, and often whole containers. The class is not
// thread-safe.

#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::lookup {

class SharingCopier {
 public:
  // The copies live in `arena`, and may outlive the copier.
  explicit SharingCopier(base::Arena& arena) : arena_(arena) {}

  doc::Value Copy(const doc::Value& value) { return CopyAt(value, 0); }

 private:
  // Maps content to its existing copy. The key is the bytes of a string, or the bytes of the
  // doc::Value handles in a list or map. Members are copied first, so equal members have equal
  // handles.
  using Copies = std::unordered_map<std::string_view, doc::Value>;

  doc::Value CopyAt(const doc::Value& value, int depth);
  doc::Value CopyString(const doc::Value& text);
  doc::Value CopyList(const doc::Value& list, int depth);
  doc::Value CopyMap(const doc::Value& map, int depth);
  static doc::Value Remember(Copies& copies, std::string_view bytes, const doc::Value& copy);

  base::Arena& arena_;
  Copies strings_;
  Copies lists_;
  Copies maps_;
  // The members of the lists and maps that are being copied.
  std::vector<doc::Value> items_;
  std::vector<doc::MapEntry> entries_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_SHARING_COPIER_H_
