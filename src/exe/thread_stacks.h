#ifndef PORTCULLIS_EXE_THREAD_STACKS_H_
#define PORTCULLIS_EXE_THREAD_STACKS_H_

// The limits on the depth of documents and expressions assume 8 MiB of stack. What a thread gets
// otherwise depends on the C library and on `ulimit -s`, and std::thread cannot ask for a size.
// Each thread also gets an alternate stack, on which a signal handler can report a stack overflow.
// This is part of the executable only: a program that embeds the library sizes its own threads.

#include <functional>

namespace portcullis::exe {

// Returns what `program` returns. It runs with such a stack, and so does every thread that it
// starts. Call it once, from main().
int RunWithLargeStacks(const std::function<int()>& program);

}  // namespace portcullis::exe

#endif  // PORTCULLIS_EXE_THREAD_STACKS_H_
