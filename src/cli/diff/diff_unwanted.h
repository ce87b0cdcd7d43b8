#ifndef PORTCULLIS_CLI_DIFF_DIFF_UNWANTED_H_
#define PORTCULLIS_CLI_DIFF_DIFF_UNWANTED_H_

// Says what the controllers would do with the objects that only the old policies of `diff`
// generate. It asks the controllers' own table of deletions. With --cluster, the calls block.

#include "cli/diff/diff_report.h"
#include "cli/diff/diff_side.h"
#include "engine/evaluate.h"

namespace portcullis::cli {

// Returns what the generate rules have done in `answer`. `decision` must be that of the answer,
// with its random values marked.
Generation GenerationOf(const engine::Answer& answer, const search::Decision& decision);

// Sets `unwanted` in each change of `diff`. It leaves out an object whose fate it cannot tell, for
// example because a new rule fails for the trigger.
void PreviewDeletions(DiffSide& before, DiffSide& after, DiffReport& diff);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_UNWANTED_H_
