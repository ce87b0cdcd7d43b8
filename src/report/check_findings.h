#ifndef PORTCULLIS_REPORT_CHECK_FINDINGS_H_
#define PORTCULLIS_REPORT_CHECK_FINDINGS_H_

// The errors and warnings of `check` as findings, for the formats that annotate files. Each error
// code is a rule, such as `check/unknown-field`.

#include <span>
#include <string>

#include "report/results.h"

namespace portcullis::report {

// Such a finding is about a place in a file, and has no resource.
bool IsCheckFinding(const Result& result);

// Writes a whole report. `counts` is the last line of formats that have one.
void WriteCheckFindings(std::span<const Diagnostic> diagnostics, std::string counts,
                        Writer& writer);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_CHECK_FINDINGS_H_
