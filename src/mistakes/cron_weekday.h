#ifndef PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_
#define PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_

// Finds where a policy reads the weekday out of the result of `time_to_cron` or `time.toCron`,
// which is always `*`. Pure.

#include <string_view>

#include "analysis/analysis.h"

namespace portcullis::mistakes {

// Whether the rule both makes a cron schedule and splits a string.
bool MaySplitSchedule(const analysis::Rule& rule);

// Whether the expression takes the fifth or the last item of a list.
bool CelReadsFifthItem(std::string_view expression);
bool JmesPathReadsFifthItem(std::string_view expression);
// The same for the `{{ }}` variables in a text of a classic policy.
bool VariableReadsFifthItem(std::string_view text);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_
