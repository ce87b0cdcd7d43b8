#ifndef PORTCULLIS_REPORT_WRITERS_H_
#define PORTCULLIS_REPORT_WRITERS_H_

// The formats behind MakeWriter, one file each.

#include <memory>

#include "report/results.h"

namespace portcullis::report {

std::unique_ptr<Writer> MakeTextWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeTableWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeJsonWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeYamlWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeReportWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeSarifWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeJunitWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeGithubWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeGitlabWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeMarkdownWriter(const WriterOptions& options);
std::unique_ptr<Writer> MakeHtmlWriter(const WriterOptions& options);

// Kyverno's `-i`: the mutated and generated objects alone on standard output, to be piped into
// another command; findings go to standard error.
std::unique_ptr<Writer> MakeObjectsWriter(const WriterOptions& options);

// PolicyExceptions for the failures. `ttl_ns` becomes their cleanup label and, for the CEL kinds,
// their expiry; 0: none. `ns` is their namespace; empty: none. With `for_containers` each exempts
// the container that fails.
std::unique_ptr<Writer> MakeExceptionWriter(const WriterOptions& options, std::int64_t ttl_ns,
                                            std::string ns = {}, bool for_containers = false);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_WRITERS_H_
