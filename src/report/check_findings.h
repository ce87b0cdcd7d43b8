#ifndef PORTCULLIS_REPORT_CHECK_FINDINGS_H_
#define PORTCULLIS_REPORT_CHECK_FINDINGS_H_

// Turns the errors and warnings of `portcullis check` into findings, for the output formats that
// annotate files. Each error code becomes a rule, such as `check/unknown-field`.

#include <span>
#include <string>

#include "report/results.h"

namespace portcullis::report {

// Returns true for a finding of `portcullis check`. It is about a place in a file, and has no
// resource.
bool IsCheckFinding(const Result& result);

// Writes a whole report of the diagnostics. `counts` is the summary line, for the formats that end
// with one.
void WriteCheckFindings(std::span<const Diagnostic> diagnostics, std::string counts,
                        Writer& writer);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_CHECK_FINDINGS_H_
