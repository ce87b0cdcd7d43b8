#include "policy/kyverno/classic/loop_memory.h"

#include "base/temporary_memory.h"

namespace portcullis::policy::kyverno::classic {

LoopMemory::LoopMemory(RuleRun& run) : run_(run) { Keep(); }

std::size_t LoopMemory::CountCached() const {
  return run_.context.CountCached() +
         (run_.whole == nullptr ? 0 : run_.whole->context.CountCached());
}

void LoopMemory::Keep() {
  constexpr std::size_t kLeastFreed = std::size_t{256} << 10;
  mark_ = run_.arena().mark();
  first_byte_ = run_.arena().bytes_used();
  cached_ = CountCached();
  threshold_ = kLeastFreed;
}

void LoopMemory::FreeAllBut(LoopResult& result) {
  base::Arena& arena = run_.arena();
  const std::size_t used = arena.bytes_used() - first_byte_;
  if (used < threshold_) return;
  // Free nothing in three cases. An exhausted arena must stay exhausted, because an element may
  // have been skipped for lack of memory. An observer keeps pointers to the values that it has
  // seen. And the context may have cached new values.
  if (arena.exhausted() || run_.request.observer != nullptr || CountCached() != cached_)
    return Keep();
  if (result.Size(used / 2) >= used / 2) {
    threshold_ = used + used / 2;
    return;
  }
  base::Arena aside;
  result.MoveTo(aside);
  base::FreeSince(mark_, arena);
  result.MoveTo(arena);
  run_.context.ForgetRequest();
  if (run_.whole != nullptr) run_.whole->context.ForgetRequest();
}

}  // namespace portcullis::policy::kyverno::classic
