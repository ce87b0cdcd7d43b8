#ifndef PORTCULLIS_LOOKUP_LIST_READER_H_
#define PORTCULLIS_LOOKUP_LIST_READER_H_

// Parses a large list from the API server while it arrives, so that its whole text is never in
// memory and no evaluation has to parse it again. The reader is not thread-safe.

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/byte_budget.h"
#include "doc/value.h"
#include "lookup/sharing_copier.h"

namespace portcullis::lookup {

// Returns `list` with `apiVersion` and `kind` added to each item, which lists of built-in kinds
// omit. It also adds `items`, which Kubernetes 1.30 leaves out of some empty lists. Objects that
// are not lists are returned unchanged.
doc::Value WithTypedItems(const doc::Value& list, base::Arena& arena);

// A parsed list. It does not change once it is complete, so several requests can share it.
struct ParsedList {
  explicit ParsedList(base::ByteBudget& budget) : memory(budget) {}

  doc::Value value;  // allocated in `arena`; each item has `apiVersion` and `kind`
  base::Arena arena;
  base::ByteBudget::Share memory;
};

class ListReader {
 public:
  // `out` must outlive the reader.
  explicit ListReader(ParsedList& out) : out_(out), copier_(out.arena) {}

  // Parses the complete items in `text`, the part of the response that has not been consumed yet,
  // and removes them from it. The last item is always left, so that `text` remains the beginning of
  // a valid list. A small response is left alone.
  void TakeItems(std::string& text);
  bool has_items() const { return !items_.empty(); }
  // Sets the list's value from the items parsed so far and the remaining `text`. Returns false if
  // the text is not valid JSON.
  bool Finish(std::string& text);

  std::size_t bytes() const {
    return out_.arena.bytes_reserved() + items_.capacity() * sizeof(doc::Value);
  }

 private:
  bool FindItems(std::string_view text);

  ParsedList& out_;
  SharingCopier copier_;
  base::Arena scratch_;
  doc::Value head_;           // the fields before `items`
  std::size_t items_at_ = 0;  // the offset after the `[` of `items`, or 0 until it is found
  // The size that the text must reach before TakeItems() looks at it again.
  std::size_t wanted_ = std::size_t{256} << 10;
  std::vector<doc::Value> items_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_LIST_READER_H_
