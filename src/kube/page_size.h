#ifndef PORTCULLIS_KUBE_PAGE_SIZE_H_
#define PORTCULLIS_KUBE_PAGE_SIZE_H_

// Limits the size of a list's pages in bytes, although the API can limit only their number of
// objects. A page that grows too large is abandoned and requested again with fewer objects. The
// class is not thread-safe.

#include <algorithm>
#include <cstddef>
#include <limits>

namespace portcullis::kube {

class PageSize {
 public:
  // `budget` is the total number of bytes for all pages that a client receives at the same time.
  explicit PageSize(std::size_t budget) : budget_(budget) {}

  // Returns how many objects to request for the next page, up to `most`.
  int Limit(int most) const { return std::min(most, limit_); }
  // Returns the largest allowed size of a page that was requested with this `limit`. With a limit
  // of 1, the page may take the whole budget. That allows for one large object, and for a server
  // that ignores the limit.
  std::size_t MaxBytes(int limit) const { return limit == 1 ? budget_ : budget_ / kPages; }

  // Lowers the limit after a page with this `limit` was too large. Returns false if the limit was
  // already 1.
  bool Shrink(int limit) {
    limit_ = std::max(limit / 8, 1);
    return limit > 1;
  }
  // Adjusts the limit after a page has arrived. The next page aims at half of the allowed bytes,
  // and the limit at most doubles.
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
