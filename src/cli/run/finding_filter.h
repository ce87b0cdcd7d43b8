#ifndef PORTCULLIS_CLI_RUN_FINDING_FILTER_H_
#define PORTCULLIS_CLI_RUN_FINDING_FILTER_H_

// Applies the baseline and inline ignores to the results of one resource, including the violations
// that a rule does not report because it stops at the first (project/findings/violations.h). One
// thread.

#include <cstddef>
#include <functional>
#include <span>

#include "cli/run/session.h"
#include "project/findings/excuses.h"
#include "project/findings/violations.h"

namespace portcullis::cli {

class FindingFilter {
 public:
  using Report = std::function<void(const policy::ResultRow&)>;

  FindingFilter(Session& session, project::Excuses& excuses, bool reports_all)
      : session_(session), excuses_(excuses), reports_all_(reports_all) {}

  // Checks the violations behind `row`, one of `rows`. Calls `report`, if set, for the first that
  // is not suppressed, or with `reports_all` for each. Returns the number of further suppressed
  // findings.
  std::size_t CheckHidden(const input::Document& document, const policy::ResultRow& row,
                          std::span<const policy::ResultRow> rows, bool is_suppressed,
                          Report report);

 private:
  // Version 1 baselines hold what this simpler search finds: the first failure of the rule after
  // each reported list item is removed. Returns whether it reported a finding that they lack.
  bool CheckVersion1(const input::Document& document, const policy::ResultRow& row,
                     const Report& report);
  // The row of the same rule for another form of the object; null if there is none. Valid until
  // the next call.
  const policy::ResultRow* Reevaluate(input::Document document, const doc::Value& object,
                                      const policy::ResultRow& row, std::size_t first_validation);

  Session& session_;
  project::Excuses& excuses_;
  bool reports_all_;
  base::Arena arena_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_FINDING_FILTER_H_
