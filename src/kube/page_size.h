#ifndef PORTCULLIS_KUBE_PAGE_SIZE_H_
#define PORTCULLIS_KUBE_PAGE_SIZE_H_

// Bounds the pages of a list in bytes, although the API can only limit their number of objects. A
// page that outgrows its bytes is abandoned, and asked for again with fewer objects. One thread.

#include <algorithm>
#include <cstddef>
#include <limits>

namespace portcullis::kube {

class PageSize {
 public:
  // `budget` is for all pages that a client receives at a time.
  explicit PageSize(std::size_t budget) : budget_(budget) {}

  // How many objects to ask for, where `most` would do if they are small.
  int Limit(int most) const { return std::min(most, limit_); }
  // For a page with that limit. A single object may take the whole budget, and so may the list of a
  // server that ignores the limit.
  std::size_t MaxBytes(int limit) const { return limit == 1 ? budget_ : budget_ / kPages; }

  // A page with that limit was too large. False: it cannot be smaller.
  bool Shrink(int limit) {
    limit_ = std::max(limit / 8, 1);
    return limit > 1;
  }
  // A page has arrived. The next aims at half of its bytes, and at most doubles.
  void Learn(std::size_t objects, std::size_t bytes) {
    if (objects == 0) return;
    const std::size_t fitting = budget_ / kPages / 2 / (bytes / objects + 1);
    const std::size_t doubled = std::min<std::size_t>(2 * static_cast<std::size_t>(limit_), kAny);
    limit_ = static_cast<int>(std::clamp<std::size_t>(fitting, 1, doubled));
  }

 private:
  static constexpr std::size_t kPages = 16;
  static constexpr int kAny = std::numeric_limits<int>::max();

  std::size_t budget_;
  int limit_ = kAny;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_PAGE_SIZE_H_
