#ifndef PORTCULLIS_VALIDATION_BUILTIN_SCHEDULE_H_
#define PORTCULLIS_VALIDATION_BUILTIN_SCHEDULE_H_

// Checks the schedule syntax of CronJobs. Unlike a schedule in a Kyverno policy (functions/cron.h),
// it has exactly five fields, does not allow `L`, `W` or `#`, and does allow `@every`.

#include <string>
#include <string_view>

namespace portcullis::validation {

// Returns why the API server rejects the schedule, or an empty string if it is valid.
std::string ScheduleError(std::string_view schedule);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_SCHEDULE_H_
