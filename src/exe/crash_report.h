#ifndef PORTCULLIS_EXE_CRASH_REPORT_H_
#define PORTCULLIS_EXE_CRASH_REPORT_H_

// Writes what a bug report needs to standard error when the process crashes
// (docs/troubleshooting.md). This is part of the executable only: a program that embeds the library
// keeps its own signal handlers.

namespace portcullis::exe {

// Installs the handlers for fatal signals. Call it once, from main(). The strings must live as long
// as the process. A stack overflow is reported only if the program runs inside RunWithLargeStacks.
void ReportCrashes(const char* version, const char* commit);

}  // namespace portcullis::exe

#endif  // PORTCULLIS_EXE_CRASH_REPORT_H_
