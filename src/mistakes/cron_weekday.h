#ifndef PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_
#define PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_

// Finds where a policy reads the weekday from the result of `time_to_cron` or `time.toCron`. That
// field of the schedule is always `*`. The functions are pure.

#include <string_view>

#include "analysis/analysis.h"
#include "base/hint.h"

namespace portcullis::mistakes {

// Returns true if the rule both makes a cron schedule and splits a string.
bool MaySplitSchedule(const analysis::Rule& rule);

// These two return true if the expression takes the fifth or the last item of a list.
bool CelReadsFifthItem(std::string_view expression);
bool JmesPathReadsFifthItem(std::string_view expression);
// Returns true if a `{{ }}` variable in this text of a classic policy takes the fifth or the last
// item of a list.
bool VariableReadsFifthItem(std::string_view text);

// Returns the advice on how to get the weekday in CEL, or else in JMESPath.
base::Hint HintForWeekday(bool is_cel);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_CRON_WEEKDAY_H_
