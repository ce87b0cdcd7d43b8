#ifndef PORTCULLIS_BASE_BYTE_BUDGET_H_
#define PORTCULLIS_BASE_BYTE_BUDGET_H_

// A limit on the bytes that several threads may reserve in total. Thread-safe.

#include <atomic>
#include <cstddef>

namespace portcullis::base {

class ByteBudget {
 public:
  explicit ByteBudget(std::size_t limit) : limit_(limit) {}
  std::size_t limit() const { return limit_; }
  std::size_t available() const { return limit_ - used_.load(); }

  // A reservation of some of the budget's bytes. The budget must outlive it. Only one thread may
  // use a Share at a time.
  class Share {
   public:
    explicit Share(ByteBudget& budget) : budget_(budget) {}
    ~Share() { Resize(0); }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    ByteBudget& budget() const { return budget_; }
    std::size_t size() const { return size_; }

    // Changes the reservation to `size` bytes. Returns false, and changes nothing, if the budget
    // does not have enough bytes left.
    bool Resize(std::size_t size) {
      if (size == size_) return true;
      std::size_t used = budget_.used_.load();
      do {
        if (used - size_ + size > budget_.limit_) return false;
      } while (!budget_.used_.compare_exchange_weak(used, used - size_ + size));
      size_ = size;
      return true;
    }

   private:
    ByteBudget& budget_;
    std::size_t size_ = 0;
  };

 private:
  const std::size_t limit_;
  std::atomic<std::size_t> used_{0};
};

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_BYTE_BUDGET_H_
