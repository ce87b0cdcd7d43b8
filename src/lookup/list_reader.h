#ifndef PORTCULLIS_LOOKUP_LIST_READER_H_
#define PORTCULLIS_LOOKUP_LIST_READER_H_

// Parses a large list of the API server while it arrives, so that its text is never held whole and
// no evaluation has to parse it again. One thread.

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

// The items of a built-in list do not say what they are, and Kubernetes 1.30 leaves `items` out of
// some empty lists. This completes both. Other objects are returned as they are.
doc::Value WithTypedItems(const doc::Value& list, base::Arena& arena);

// Immutable once it is read, so requests share it.
struct ParsedList {
  explicit ParsedList(base::ByteBudget& budget) : memory(budget) {}

  doc::Value value;  // in `arena`, with typed items
  base::Arena arena;
  base::ByteBudget::Share memory;
};

class ListReader {
 public:
  // `out` is borrowed.
  explicit ListReader(ParsedList& out) : out_(out), copier_(out.arena) {}

  // `text` is what has arrived and was not taken yet. Removes the items that another follows, so
  // that it stays the beginning of a valid list. A small response is left alone.
  void TakeItems(std::string& text);
  bool has_items() const { return !items_.empty(); }
  // Sets the list's value from the items taken and the remaining `text`. False: it is not JSON.
  bool Finish(std::string& text);

  std::size_t bytes() const {
    return out_.arena.bytes_reserved() + items_.capacity() * sizeof(doc::Value);
  }

 private:
  bool FindItems(std::string_view text);

  ParsedList& out_;
  SharingCopier copier_;
  base::Arena scratch_;
  doc::Value head_;                              // the fields before `items`
  std::size_t items_at_ = 0;                     // the offset behind the bracket; 0: not found yet
  std::size_t wanted_ = std::size_t{256} << 10;  // the size of `text` that is worth another look
  std::vector<doc::Value> items_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_LIST_READER_H_
