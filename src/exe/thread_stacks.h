#ifndef PORTCULLIS_EXE_THREAD_STACKS_H_
#define PORTCULLIS_EXE_THREAD_STACKS_H_

// Gives every thread the 8 MiB of stack that the depth limits of documents and expressions assume.
// The default size depends on the C library and on `ulimit -s`, and std::thread cannot ask for a
// size. Each thread also gets an alternate stack, on which a signal handler can report a stack
// overflow. This is part of the executable only: a program that embeds the library sizes its own
// threads.

#include <functional>

namespace portcullis::exe {

// Runs `program` with a large stack, and returns its result. Every thread that it starts gets a
// large stack too. Call it once, from main().
int RunWithLargeStacks(const std::function<int()>& program);

}  // namespace portcullis::exe

#endif  // PORTCULLIS_EXE_THREAD_STACKS_H_
