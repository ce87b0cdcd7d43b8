// The API server's validation rules for Jobs and CronJobs. Most functions are named after what they
// check, and the rule table below (see rules.h) applies them to fields.

#include "base/strings.h"
#include "doc/edit.h"
#include "go/text.h"
#include "go/time.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"
#include "validation/builtin/schedule.h"

namespace portcullis::validation {
namespace {

void ManagedBy(const Node& node) {
  constexpr std::string_view kPath = R"([A-Za-z0-9/\-._~%!$&'()*+,;=:]+)";
  const std::string_view text = node.Text();
  if (text.empty()) return node.Required();
  if (text.size() > 63) node.TooLong(63);
  const std::size_t slash = text.find('/');
  if (slash == 0 || slash >= text.size() - 1)
    return node.Invalid("must be a domain-prefixed path (such as \"acme.io/foo\")");
  Subdomain(node.With(text.substr(0, slash)));
  const Node path = node.With(text.substr(slash + 1));
  if (!MatchesPattern(path.Text(), kPath))
    path.Invalid(Cat("Invalid path (regex used for validation is '", kPath, "')"));
}

// Returns how many indexes a list such as "1,3-5" names. If the list is malformed, reports an error
// and returns 0.
std::int64_t CountIndexes(const Node& list, std::int64_t completions) {
  const auto fail = [&](const auto&... words) {
    list.Invalid(Cat("error parsing succeededIndexes: ", words...));
    return 0;
  };
  if (list.IsEmpty()) return 0;
  if (list.Text().size() > 65'536) list.TooLong(65'536);
  std::int64_t count = 0;
  std::int64_t previous = -1;
  for (const std::string_view interval : base::Split(list.Text(), ',')) {
    const std::vector<std::string_view> ends = base::Split(interval, '-');
    if (ends.size() > 2)
      return fail("the fragment ", go::GoQuote(interval),
                  " violates the requirement that an index interval can have at most two parts "
                  "separated by '-'");
    for (std::size_t i = 0; i < ends.size(); ++i) {
      std::int64_t index = 0;
      if (go::ParseInt(ends[i], index) != go::NumberStatus::kOk)
        return fail("cannot convert string to integer for index: ", go::GoQuote(ends[i]));
      if (index >= completions) return fail("too large index: ", go::GoQuote(ends[i]));
      if (index <= previous)
        return fail("non-increasing order, previous: ", previous, ", current: ", index);
      count += i == 0 ? 1 : index - previous;
      previous = index;
    }
  }
  return count;
}

void SuccessRule(const Node& rule, std::int64_t completions) {
  if (rule.IsEmpty())
    rule.Required("at least one of succeededCount or succeededIndexes must be specified");
  AtMost(rule["succeededCount"], completions, " (the number of specified completions)");
  if (const Node indexes = rule["succeededIndexes"])
    AtMost(rule["succeededCount"], CountIndexes(indexes, completions),
           " (the number of indexes in the specified succeededIndexes field)");
}

// Checks the fields of a Job that depend on `completionMode: Indexed`.
void JobIndexes(const Node& spec) {
  const Node failed = spec["maxFailedIndexes"];
  const Node per_index = spec["backoffLimitPerIndex"];
  if (failed && !per_index) per_index.Required("must be set when maxFailedIndexes is set");
  if (spec["completionMode"] != "Indexed") {
    for (const Node& field : {per_index, failed, spec["successPolicy"]}) {
      if (field) field.Invalid("requires indexed completion mode");
    }
    return;
  }
  const Node completions = spec["completions"];
  AtMost(spec["parallelism"], 100'000, " when completion mode is Indexed");
  AtMost(failed, 100'000);
  if (!completions) return completions.Required("when completion mode is Indexed");
  if (failed && failed.Int() > completions.Int())
    failed.Invalid("must be less than or equal to completions");
  for (const Node& rule : spec["successPolicy"]["rules"].Each())
    SuccessRule(rule, completions.Int());
  if (completions.Int() <= 100'000 || !per_index) return;
  if (!failed) failed.Required("must be specified when completions is above 100000");
  for (const Node& field : {spec["parallelism"], failed})
    AtMost(field, 10'000,
           " when completions are above 100000 and used with backoff limit per index");
}

void ExitCodes(const Node& requirement) {
  const Node values = requirement["values"];
  if (values.IsEmpty()) values.Invalid("at least one value is required");
  MaxItems<255>(values);
  UniqueItems(values);
  for (const Node& code : values.Each()) {
    if (code.Int() == 0 && requirement["operator"] == "In")
      code.Invalid("must not be 0 for the In operator");
    if (code.index() != 0 && values.Item(code.index() - 1).Int() > code.Int())
      values.Invalid("must be ordered");
  }
}

void FailureRule(const Node& rule, const Node& spec, const NameSet& containers) {
  if (rule["action"] == "FailIndex" && !spec["backoffLimitPerIndex"])
    rule["action"].Invalid("requires the backoffLimitPerIndex to be set");
  const Node codes = rule["onExitCodes"];
  if (codes.IsEmpty() == rule["onPodConditions"].IsEmpty()) {
    rule.Report(Reason::kInvalid, {},
                codes ? "specifying both OnExitCodes and OnPodConditions is not supported"
                      : "specifying one of OnExitCodes and OnPodConditions is required");
  }
  const Node name = codes["containerName"];
  if (name && !containers.contains(name.Text()))
    name.Invalid("must be one of the container or initContainer names in the pod template");
}

// Checks a Job's `podFailurePolicy` and `podReplacementPolicy`, and the `restartPolicy` of its
// Pods.
void JobFailures(const Node& spec) {
  const Node policy = spec["podFailurePolicy"];
  const NameSet containers = policy ? ContainerNames(spec["template"]["spec"]) : NameSet();
  for (const Node& rule : policy["rules"].Each()) FailureRule(rule, spec, containers);
  const Node replacement = spec["podReplacementPolicy"];
  const std::string_view replacements = policy ? "Failed" : "Failed TerminatingOrFailed";
  if (replacement && !IsOneOf(replacement.Text(), replacements))
    replacement.NotSupported(replacements);
  const Node restart = spec["template"]["spec"]["restartPolicy"];
  if (restart == "Never") return;
  if (restart == "Always") return restart.Required(R"(valid values: "OnFailure", "Never")");
  if (restart != "OnFailure") return restart.NotSupported("OnFailure Never");
  if (policy) restart.Invalid("only \"Never\" is supported when podFailurePolicy is specified");
}

// Checks that a Job has the Pod labels and the selector that the API server generates for it.
void GeneratedSelector(const Node& job) {
  const Node labels = job["spec"]["template"]["metadata"]["labels"];
  doc::MapBuilder generated;
  for (const std::string_view key : kJobLabels) {
    const std::string_view expected = job["metadata"][key.ends_with("uid") ? "uid" : "name"].Text();
    generated.Set(key, doc::Value::String(expected));
    if (labels[key] != expected) labels.Key(key).Invalid(Cat("must be '", expected, "'"));
  }
  const Node selector = job["spec"]["selector"];
  if (!Selects(selector, job.With(generated.Build(job.context().arena))))
    selector.Invalid("`selector` not auto-generated");
}

void Job(const Node& job) {
  const Node spec = job["spec"];
  const Node selector = spec["selector"];
  Selector(selector);
  if (!selector.HasErrors()) {
    TemplateMatches(selector, spec["template"]);
    if (!job.Old() && !spec["manualSelector"].IsTrue()) GeneratedSelector(job);
  }
  if (!selector) selector.Required();
  if (spec["completionMode"] != "Indexed" || spec["completions"].Int() <= 0) return;
  const Node name = job["metadata"]["name"];
  const std::string host = Cat(name.Text(), "-", spec["completions"].Int() - 1);
  if (!schema::IsDns1123Label(host))
    name.Invalid("will not able to create pod with invalid DNS label: " + host);
}

void Schedule(const Node& schedule) {
  if (const std::string error = ScheduleError(schedule.Text()); !error.empty())
    schedule.Invalid(error);
  if (!schedule.Text().contains("TZ")) return;
  if (!schedule.Old()["spec"]["schedule"].Text().contains("TZ"))
    return schedule.Invalid("cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
  if (schedule.Root()["spec"]["timeZone"])
    schedule.Invalid("cannot use both timeZone field and TZ or CRON_TZ in schedule");
}

void TimeZone(const Node& zone) {
  if (zone.IsEmpty()) return zone.Invalid("timeZone must be nil or non-empty string");
  if (go::EqualFold(zone.Text(), "Local"))
    return zone.Invalid(
        "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
  // Without a time zone database only the form of the name can be checked.
  static const bool has_database = go::ZoneOffset("Europe/Paris", 0).ok();
  if (!MatchesPattern(zone.Text(), R"(\w[-+.\w]{0,13}(/\w[-+.\w]{0,13})*)") ||
      (has_database && !go::ZoneOffset(zone.Text(), 0).ok()))
    zone.Invalid(Cat("unknown time zone ", zone.Text()));
}

void CronJob(const Node& object) {
  const Node name = object["metadata"]["name"];
  if (name.Text().size() > 52 && !object.Old()) name.Invalid("must be no more than 52 characters");
  const Node job = object["spec"]["jobTemplate"]["spec"];
  if (job["selector"]) job["selector"].Invalid("`selector` will be auto-generated");
  if (job["manualSelector"].IsTrue()) job["manualSelector"].NotSupported("nil false");
}

constexpr Rule kBatchRows[] = {
    {"Job", Job},
    {"Job JobTemplateSpec", PodGroupAnnotations},
    {"JobSpec",
     "parallelism completions activeDeadlineSeconds backoffLimit ttlSecondsAfterFinished "
     "backoffLimitPerIndex maxFailedIndexes",
     kIfSet, NonNegative},
    {"JobSpec", "completionMode", kIfSet, "NonIndexed Indexed"},
    {"JobSpec", "managedBy", kIfSet, ManagedBy},
    {"JobSpec", JobIndexes},
    {"JobSpec", JobFailures},
    {"PodFailurePolicy", "rules", kIfSet, MaxItems<20>},
    {"PodFailurePolicyRule", "action", kRequired, "Count FailIndex FailJob Ignore",
     R"(valid values: ["Count" "FailIndex" "FailJob" "Ignore"])"},
    {"PodFailurePolicyRule", "onPodConditions", kIfSet, MaxItems<20>},
    {"PodFailurePolicyOnExitCodesRequirement", "operator", kRequired, "In NotIn",
     R"(valid values: ["In" "NotIn"])"},
    {"PodFailurePolicyOnExitCodesRequirement", ExitCodes},
    {"PodFailurePolicyOnPodConditionsPattern", "type", kAlways, QualifiedName},
    {"PodFailurePolicyOnPodConditionsPattern", "status", kIfFilled, "False True Unknown"},
    {"SuccessPolicy", "rules", kRequired, MaxItems<20>,
     "at least one rules must be specified when the successPolicy is specified"},
    {"SuccessPolicyRule", "succeededCount", kIfSet, NonNegative},
    {"CronJob", CronJob},
    {"CronJobSpec", "schedule", kRequired, Schedule},
    {"CronJobSpec", "timeZone", kIfSet, TimeZone},
    {"CronJobSpec", "concurrencyPolicy", kRequired, "Allow Forbid Replace"},
    {"CronJobSpec", "startingDeadlineSeconds successfulJobsHistoryLimit failedJobsHistoryLimit",
     kIfSet, NonNegative},
};

}  // namespace

constinit const RuleTable kBatchRules{"batch.v1", kBatchRows};

}  // namespace portcullis::validation
