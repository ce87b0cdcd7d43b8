#ifndef PORTCULLIS_CLI_SOURCE_COMMIT_H_
#define PORTCULLIS_CLI_SOURCE_COMMIT_H_

// The Git commit that the program was built from. cmake/WriteCommit.cmake writes the definition.

namespace portcullis::cli {

// Ends with "-dirty" if tracked files had changes. Empty if the source has no commit.
const char* SourceCommit();

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SOURCE_COMMIT_H_
