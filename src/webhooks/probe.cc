#include "webhooks/probe.h"

#include <cstddef>

#include "base/arena.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::webhooks {

std::string ProbeWebhookName(std::string_view configuration) {
  return std::string("probe.").append(configuration).append(".svc");
}

std::string ProbeLease(std::string_view configuration) {
  return R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":)" +
         go::GoJsonString(std::string(configuration) + "-probe") + R"(,"labels":{)" +
         go::GoJsonString(kProbeLabel) + ":" + go::GoJsonString(configuration) + "}}}";
}

std::optional<std::string> AnswerProbe(std::string_view body) {
  // The body's size is limited, because it is parsed outside the memory budgets of requests.
  constexpr std::size_t kLargestProbe = 64 << 10;
  if (body.size() > kLargestProbe) return std::nullopt;
  base::Arena arena;
  const doc::Value review = json::Parse(body, arena).value_or(doc::Value::EmptyMap());
  const std::string_view uid = doc::MapAt(review, "request").StringAt("uid");
  if (uid.empty()) return std::nullopt;
  return R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":)" +
         go::GoJsonString(uid) +
         R"(,"allowed":false,"status":{"code":400,"message":)"
         R"("this denial is expected, and shows that the API server reaches Portcullis"}}})";
}

bool IsProbeAnswer(std::string_view message, std::string_view configuration) {
  return message.starts_with("admission webhook \"" + ProbeWebhookName(configuration) +
                             "\" denied the request");
}

}  // namespace portcullis::webhooks
