#ifndef PORTCULLIS_CLI_SOURCE_COMMIT_H_
#define PORTCULLIS_CLI_SOURCE_COMMIT_H_

// Declares the version information that cmake/WriteCommit.cmake defines at build time.

namespace portcullis::cli {

// Returns the Git commit that the program was built from, or "" if the source has no commit. The
// text ends with "-dirty" if tracked files had changes.
const char* SourceCommit();

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SOURCE_COMMIT_H_
