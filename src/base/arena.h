#ifndef PORTCULLIS_BASE_ARENA_H_
#define PORTCULLIS_BASE_ARENA_H_

// Memory for everything that lives as long as one request, or as long as one set of policies
// (docs/decisions/002-document-model.md).
//
//   base::Arena arena;
//   std::string_view name = arena.CopyString(text);        // lives as long as the arena
//   auto* items = arena.AllocateArray<doc::Value>(count);  // not initialised
//
// An arena hands out memory one piece after the other and never takes a single piece back. Reset()
// makes all of it free again but keeps the blocks, so that the second request on an arena asks the
// system for nothing. No destructor runs: only types without one may live here.
//
// An arena belongs to one thread at a time; what was put into it may be read by any thread.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <initializer_list>
#include <memory>
#include <new>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/error.h"

namespace portcullis::base {

// Allocation always succeeds. A limit is therefore something that the caller asks about: evaluation
// looks at exhausted() now and then and ends with an error of its own.
class Arena {
 public:
  static constexpr std::size_t kFirstBlock = std::size_t{1024};
  static constexpr std::size_t kBlockSize = std::size_t{64} * 1024;

  Arena() = default;
  // For contents whose size is known, so that many small arenas waste no memory.
  explicit Arena(std::size_t first_block) : next_size_(std::max<std::size_t>(first_block, 1)) {}
  Arena(const Arena&) = delete;
  Arena& operator=(const Arena&) = delete;
  Arena(Arena&&) noexcept = default;
  Arena& operator=(Arena&&) noexcept = default;

  // Uninitialised memory; `align` must be a power of two of at most 16.
  void* Allocate(std::size_t size, std::size_t align = 8) {
    const std::size_t at = (cursor_ + align - 1) & ~(align - 1);
    if (at + size <= end_) [[likely]] {
      cursor_ = at + size;
      return reinterpret_cast<void*>(at);
    }
    return AllocateSlow(size, align);
  }

  template <typename T>
  T* AllocateArray(std::size_t count) {
    static_assert(std::is_trivially_destructible_v<T>);
    return static_cast<T*>(Allocate(sizeof(T) * count, alignof(T)));
  }

  template <typename T, typename... Args>
  T* New(Args&&... args) {
    static_assert(std::is_trivially_destructible_v<T>);
    return new (Allocate(sizeof(T), alignof(T))) T{std::forward<Args>(args)...};
  }

  // A copy of `text` that lives as long as the arena's contents.
  std::string_view CopyString(std::string_view text) {
    if (text.empty()) return {};
    char* out = static_cast<char*>(Allocate(text.size(), 1));
    std::memcpy(out, text.data(), text.size());
    return {out, text.size()};
  }
  // The pieces one behind the other: arena.Join({"Policy ", name, " failed"}).
  std::string_view Join(std::initializer_list<std::string_view> pieces);
  // The pieces with `separator` between them.
  std::string_view JoinAll(std::span<const std::string_view> pieces, std::string_view separator);

  // Forgets everything allocated; keeps standard blocks, frees oversized ones.
  void Reset();

  // What was allocated when. Rewind takes back all that came after it, and what stood there may not
  // be looked at any more: for a reader that gives up half-way.
  class Mark {
    friend class Arena;
    std::uintptr_t cursor_ = 0, begin_ = 0, end_ = 0;
    std::size_t full_bytes_ = 0, next_block_ = 0, large_ = 0;
  };
  Mark mark() const;
  void Rewind(const Mark& mark);

  // Bytes handed out since the last Reset, including alignment and block tails.
  std::size_t bytes_used() const { return full_bytes_ + (cursor_ - begin_); }
  // Bytes held from the system.
  std::size_t bytes_reserved() const { return reserved_; }

  // 0 = no limit. Evaluation polls exhausted() and turns it into a resource-limit error.
  void set_limit(std::size_t bytes) {
    limit_ = bytes;
    overdrawn_ = false;
    has_refused_ = false;
  }
  bool exhausted() const { return limit_ != 0 && (overdrawn_ || bytes_used() > limit_); }
  // The size that a result may have: `most`, or less when the limit is nearer.
  std::size_t Room(std::size_t most) const {
    return limit_ == 0 ? most : std::min(most, limit_ - std::min(limit_, bytes_used()));
  }
  // Whether `bytes` is within Room(most). If only the limit is in the way, the arena becomes
  // exhausted, as if the memory had been allocated.
  bool Fits(std::size_t bytes, std::size_t most) {
    if (bytes <= Room(most)) return true;
    overdrawn_ = overdrawn_ || bytes <= most;
    return false;
  }
  // Records that a result outgrew Room(most).
  void Outgrow(std::size_t most) { overdrawn_ = overdrawn_ || Room(most) < most; }

  // Asks for the memory to write out, copy or compile a value, which may hold one part many times.
  // The sender of a request can provoke a refusal, so that must never admit the request: the policy
  // families look at has_refused(), and then deny whatever the failurePolicy says.
  static constexpr std::size_t kLargestExpansion = std::size_t{64} << 20;
  bool MayExpand(std::size_t bytes) {
    if (!exhausted() && Fits(bytes, kLargestExpansion)) return true;
    has_refused_ = true;
    return false;
  }
  // Whether a value has been refused for its size since the last set_limit.
  bool has_refused() const { return has_refused_; }
  void set_refused(bool has_refused) { has_refused_ = has_refused; }

 private:
  struct Block {
    std::unique_ptr<std::byte[]> data;
    std::size_t size;
  };

  void* AllocateSlow(std::size_t size, std::size_t align);

  std::uintptr_t cursor_ = 0;
  std::uintptr_t begin_ = 0;
  std::uintptr_t end_ = 0;
  std::size_t full_bytes_ = 0;
  std::size_t reserved_ = 0;
  std::size_t limit_ = 0;
  bool overdrawn_ = false;
  bool has_refused_ = false;
  std::size_t next_size_ = kFirstBlock;
  std::vector<Block> blocks_;  // standard blocks, in use up to next_block_
  std::vector<Block> large_;   // one allocation each
  std::size_t next_block_ = 0;
};

// Forgets the arena's refusals that happen while this object exists. It surrounds the work for a
// message or an explanation, which must not change a verdict.
class IgnoredRefusals {
 public:
  explicit IgnoredRefusals(Arena& arena) : arena_(arena), had_refused_(arena.has_refused()) {}
  ~IgnoredRefusals() { arena_.set_refused(had_refused_); }
  IgnoredRefusals(const IgnoredRefusals&) = delete;
  IgnoredRefusals& operator=(const IgnoredRefusals&) = delete;

 private:
  Arena& arena_;
  bool had_refused_;
};

// Lets standard containers take their memory from an arena, for what lives as long as one request:
//
//   base::ArenaVector<Match> matches{base::ArenaAllocator<Match>(arena)};
//
// Memory that a container gives back stays with the arena until it is reset, so reserve what will
// be needed. The container must be gone by then.
template <typename T>
class ArenaAllocator {
 public:
  using value_type = T;

  explicit ArenaAllocator(Arena& arena) : arena_(&arena) {}
  template <typename U>
  ArenaAllocator(const ArenaAllocator<U>& other) : arena_(&other.arena()) {}  // NOLINT

  T* allocate(std::size_t count) {
    return static_cast<T*>(arena_->Allocate(sizeof(T) * count, alignof(T)));
  }
  void deallocate(T* /*memory*/, std::size_t /*count*/) {}

  Arena& arena() const { return *arena_; }
  template <typename U>
  bool operator==(const ArenaAllocator<U>& other) const {
    return arena_ == &other.arena();
  }

 private:
  Arena* arena_;
};

template <typename T>
using ArenaVector = std::vector<T, ArenaAllocator<T>>;

// A string to write a text into before it goes to an arena, for functions that append to one:
//
//   base::Scratch text;
//   go::AppendGoQuote(*text, name);
//   return arena.CopyString(*text);
//
// A thread keeps the memory of its scratch strings, so that it soon asks the system for none.
class Scratch {
 public:
  Scratch();
  ~Scratch();
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

  std::string& operator*() { return text_; }
  std::string* operator->() { return &text_; }

 private:
  std::string text_;
};

// A stack for readers of text, which do not know how long a list is before its end. Unlike a vector
// it grows in place where the system can move pages, and it gives memory back while its top is
// copied out (MoveTo): the peak for a list of a million items is one copy of them and not three. It
// owns its memory and belongs to one thread.
template <typename T>
class PodStack {
  static_assert(std::is_trivially_copyable_v<T> && std::is_trivially_destructible_v<T>);

 public:
  PodStack() = default;
  ~PodStack() { std::free(data_); }
  PodStack(const PodStack&) = delete;
  PodStack& operator=(const PodStack&) = delete;

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T& operator[](std::size_t i) { return data_[i]; }
  T& back() { return data_[size_ - 1]; }
  std::span<T> From(std::size_t base) { return {data_ + base, size_ - base}; }

  void push_back(const T& item) {
    if (size_ == capacity_) Reallocate(std::max(capacity_ * 2, kFirst));
    ::new (static_cast<void*>(data_ + size_)) T(item);
    ++size_;
  }
  void pop_back() { --size_; }
  void Truncate(std::size_t size) { size_ = size; }

  // Moves the first `count` items from `base` on to `to` and drops everything from `base` on.
  void MoveTo(T* to, std::size_t base, std::size_t count) {
    size_ = base + count;
    while (size_ - base > kStep) {
      size_ -= kStep;
      std::memcpy(static_cast<void*>(to + (size_ - base)), data_ + size_, kStep * sizeof(T));
      Reallocate(size_);
    }
    if (size_ != base) {
      std::memcpy(static_cast<void*>(to), data_ + base, (size_ - base) * sizeof(T));
    }
    size_ = base;
  }

  // Forgets the contents, and the memory if it is for more than `keep` items.
  void Clear(std::size_t keep) {
    size_ = 0;
    if (capacity_ <= keep) return;
    std::free(data_);
    data_ = nullptr;
    capacity_ = 0;
  }

 private:
  static constexpr std::size_t kFirst = 64;
  static constexpr std::size_t kStep = (std::size_t{1} << 20) / sizeof(T);

  void Reallocate(std::size_t capacity) {
    void* moved = std::realloc(static_cast<void*>(data_), capacity * sizeof(T));
    PC_CHECK(moved != nullptr);
    data_ = static_cast<T*>(moved);
    capacity_ = capacity;
  }

  T* data_ = nullptr;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_ARENA_H_
