#include "mistakes/exception_expiry.h"

#include <string>
#include <utility>

#include "doc/path.h"
#include "go/unix_time.h"
#include "model/exception.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::mistakes {
namespace {

doc::Path PathOfTtlLabel() { return {"metadata", "labels", std::string(model::kTtlLabel)}; }

base::Error UnreadableLabelWarning(const input::Document& exception, bool is_expired) {
  base::Error warning(base::ErrorCode::kInvalid,
                      "PolicyException " + std::string(exception.name()) +
                          (is_expired ? " counts as expired" : " never expires") +
                          ", because its TTL label is neither a duration nor a date",
                      doc::RenderPath(PathOfTtlLabel()));
  warning.span = exception.Locate(PathOfTtlLabel());
  warning.hint = policy::kyverno::kTtlHint;
  return warning;
}

}  // namespace

std::optional<Expiry> ExpiryWarning(const input::Document& exception, std::int64_t now_ns) {
  constexpr std::int64_t kSecondsPerDay = std::int64_t{24} * 60 * 60;
  constexpr std::int64_t kWarningPeriodSeconds = 14 * kSecondsPerDay;
  if (exception.role != input::DocumentRole::kException) return std::nullopt;
  const std::int64_t now_seconds = now_ns / go::kUnixSecond;
  doc::Path path = {"spec", "expiresAt"};
  const model::Exception decoded = model::DecodeException(exception.root);
  std::string time(decoded.expires_at);
  std::optional<go::Instant> expiry = decoded.expiry;
  const auto ttl = policy::kyverno::ReadTimeToLive(exception.root, now_seconds);
  if (ttl && !ttl->error.empty() && (time.empty() || ttl->is_meant_to_end))
    return Expiry{UnreadableLabelWarning(exception, ttl->is_meant_to_end)};
  const std::optional<std::int64_t> end = policy::kyverno::KnownEndOfLife(exception.root);
  if (time.empty() && end && *end <= now_seconds + kWarningPeriodSeconds) {
    path = PathOfTtlLabel();
    time = go::FormatTimeAfter(std::max<std::int64_t>(*end, 0) * go::kUnixSecond, 0);
    expiry = go::ParseRfc3339(time, go::TimeRules::kStrict);
  }
  if (!expiry || expiry->seconds - now_seconds > kWarningPeriodSeconds) return std::nullopt;
  const std::int64_t seconds_left = expiry->seconds - now_seconds;
  std::string days = std::to_string(seconds_left / kSecondsPerDay) + " days";
  if (seconds_left < kSecondsPerDay) {
    days = "less than a day";
  } else if (seconds_left < 2 * kSecondsPerDay) {
    days = "1 day";
  }
  base::Error warning(base::ErrorCode::kInvalid,
                      "PolicyException " + std::string(exception.name()) +
                          (seconds_left <= 0 ? " expired at " : " expires in " + days + ", at ") +
                          time,
                      doc::RenderPath(path));
  warning.span = exception.Locate(path);
  warning.hint =
      seconds_left > 0 ? "fix the resources that it exempts, or extend it"
      : path.front().key == "spec"
          ? "it exempts nothing: remove or extend it"
          : "it no longer exempts from validation or image verification: remove or extend it";
  if (seconds_left <= 0 && decoded.containers)
    warning.hint =
        "it exempts nothing, but guards the images of the Pods that it admitted: replace those "
        "before you remove it";
  return Expiry{std::move(warning), seconds_left > 0};
}

}  // namespace portcullis::mistakes
