#ifndef PORTCULLIS_CONTROLLERS_JOB_SHARES_H_
#define PORTCULLIS_CONTROLLERS_JOB_SHARES_H_

// How the jobs of generate and mutate-existing rules are shared out. A *revocation* is a change of
// a trigger that holds access, and a *tenant* is the namespace of a namespaced policy. The other
// terms are those of Urgency in work_queue.h.

#include <cstddef>

namespace portcullis::controllers {

inline constexpr std::size_t kTriggerJobs = 12;
// Work that has failed for long is retried for this many triggers at a time.
inline constexpr std::size_t kMostJobsOfRetries = 2;
// All tenants together get this many jobs, and each gets one.
inline constexpr std::size_t kMostJobsOfTenants = 2;
// A revocation needs several calls and sometimes a second job. These two limits apply while one
// runs. They leave it free jobs, and a larger share of a busy API server.
inline constexpr std::size_t kMostJobsOfChanges = 5;
inline constexpr std::size_t kMostJobsOfBacklog = 2;
// A waiting repair gets a turn after this many revocations and changes.
inline constexpr std::size_t kChangesBetweenRepairs = 5;
// Sweeps, which delete generated objects, have jobs of their own. Those for access have more,
// because the webhooks of a few rules' objects may hang.
inline constexpr std::size_t kSweepsOfAccess = 12;
inline constexpr std::size_t kOtherSweeps = 6;
// The sweeps of one rule get this many of either.
inline constexpr int kSweepsOfOneLane = 4;

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_JOB_SHARES_H_
