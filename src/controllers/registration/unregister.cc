#include "controllers/registration/unregister.h"

#include <uv.h>

#include <algorithm>
#include <ctime>

#include "base/arena.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/status/kyverno_webhooks.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/url.h"
#include "kube/api_client.h"
#include "kube/discovery.h"
#include "kube/lease.h"
#include "kube/reflector.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/status/status.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// The status of a policy that this program has never reported on is another engine's.
bool HasOurStatus(const Value& policy) {
  const Value* metadata = doc::Member(policy, "metadata");
  return metadata != nullptr &&
         std::ranges::any_of(doc::Items(*metadata, "managedFields"), [](const Value& entry) {
           return entry.StringAt("manager") == "portcullis" &&
                  entry.StringAt("subresource") == "status";
         });
}

// A JSON Patch; empty if the policy needs none.
std::string NotReadyPatch(const Value& policy) {
  if (!HasOurStatus(policy)) return {};
  policy::kyverno::StatusFacts facts{
      "Portcullis was uninstalled: no webhook enforces this policy.", {}, std::time(nullptr)};
  // A generated native policy stays.
  facts.generated = doc::BoolAt(policy, {"status", "generated"}) ||
                    doc::BoolAt(policy, {"status", "validatingadmissionpolicy", "generated"});
  const std::string status = policy::kyverno::WantedStatus(policy, facts);
  return status.empty() ? "" : R"([{"op":"add","path":"/status","value":)" + status + "}]";
}

// Calls one after the other, on a loop of its own.
class Remover {
 public:
  Remover(const kube::ApiServer& server, std::string service,
          const std::function<void(std::string_view)>& told)
      : service_(std::move(service)), told_(told) {
    uv_loop_init(&loop_);
    client_ = std::make_unique<kube::ApiClient>(&loop_, server);
  }
  ~Remover() {
    client_.reset();
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  }
  Remover(const Remover&) = delete;
  Remover& operator=(const Remover&) = delete;

  // No replica writes configurations from the end of this on, but for one that is just doing it.
  base::Result<void> SwitchOff(const std::string& path) {
    constexpr int kTries = 10;  // whoever leads writes the Lease every two seconds
    kube::ApiAnswer answer;
    for (int i = 0; i < kTries; ++i) {
      answer = Ask({.target = path});
      if (answer.is_absent()) return {};
      if (!answer.ok()) break;
      kube::Lease lease({}, {}, {});
      lease.See(answer.object, 0);
      if (lease.is_off()) return {};
      answer = Ask({.target = path, .method = "PUT", .body = lease.SwitchedOff()});
      if (!answer.is_conflict()) break;
    }
    return answer.ok() ? base::Result<void>() : Problem(path, answer);
  }

  // True: there was something.
  base::Result<bool> Delete(const std::string& path) {
    const kube::ApiAnswer found = Ask({.target = path});
    if (found.is_absent() || (found.ok() && !IsOurs(found.object, service_))) return false;
    if (!found.ok()) return Problem(path, found);
    if (!kube::MetadataField(found.object, "deletionTimestamp").empty()) return true;
    const kube::ApiAnswer answer = Ask({.target = path, .method = "DELETE"});
    if (answer.is_absent()) return false;
    if (!answer.ok()) return Problem(path, answer);
    told_(path);
    return true;
  }

  // Otherwise `kubectl wait` would succeed for policies that nothing enforces.
  base::Result<void> MarkPoliciesNotReady() {
    if (Ask(KyvernoWebhooksRequest()).ok()) return {};
    const kube::ApiAnswer groups = Ask({.target = "/apis", .accept = kube::kDiscoveryForm});
    if (!groups.ok()) return Problem("/apis", groups);
    const kube::ApiDiscovery discovery(groups.object);
    for (const kube::DiscoveredResource& one : discovery.resources()) {
      if ((one.group == "kyverno.io" || one.group == "policies.kyverno.io") && one.is_preferred &&
          policy::FindPolicyKind(one.kind) != nullptr)
        PC_TRY(MarkNotReady(one.group, one.version, one.plural));
    }
    return {};
  }

  void Wait(std::uint64_t milliseconds) {
    uv_timer_t timer;
    uv_timer_init(&loop_, &timer);
    uv_timer_start(
        &timer, [](uv_timer_t* done) { uv_close(reinterpret_cast<uv_handle_t*>(done), nullptr); },
        milliseconds, 0);
    uv_run(&loop_, UV_RUN_DEFAULT);
  }

 private:
  static base::Error Problem(const std::string& path, const kube::ApiAnswer& answer) {
    return {base::ErrorCode::kIo, path + ": " + answer.problem};
  }

  base::Result<void> MarkNotReady(std::string_view group, std::string_view version,
                                  std::string_view plural) {
    const std::string all = kube::CollectionPath(group, version, plural);
    std::string token;
    do {
      base::Arena arena;
      const kube::ApiAnswer page =
          Ask({.target = all + "?limit=10&continue=" + go::QueryEscape(token)}, arena);
      if (!page.ok()) return Problem(all, page);
      for (const Value& policy : doc::Items(page.object, "items")) {
        const std::string patch = NotReadyPatch(policy);
        if (patch.empty()) continue;
        const std::string path =
            kube::CollectionPath(group, version, plural, kube::MetadataField(policy, "namespace")) +
            "/" + go::PathEscape(kube::MetadataField(policy, "name")) + "/status";
        const kube::ApiAnswer answer = Ask({.target = path,
                                            .method = "PATCH",
                                            .content_type = "application/json-patch+json",
                                            .body = patch},
                                           arena);
        if (!answer.ok() && !answer.is_absent()) return Problem(path, answer);
      }
      token = kube::MetadataField(page.object, "continue");
    } while (!token.empty());
    return {};
  }

  // The object lives as long as this.
  kube::ApiAnswer Ask(const kube::ApiRequest& request) { return Ask(request, arena_); }

  kube::ApiAnswer Ask(const kube::ApiRequest& request, base::Arena& arena) {
    kube::ApiAnswer out;
    client_->Send(request, [&](const kube::ApiAnswer& answer) {
      out = answer;
      out.object = doc::DeepCopy(arena, answer.object);
      uv_stop(&loop_);  // libcurl may keep a timer running
    });
    uv_run(&loop_, UV_RUN_DEFAULT);
    return out;
  }

  const std::string service_;
  const std::function<void(std::string_view)>& told_;
  uv_loop_t loop_;
  std::unique_ptr<kube::ApiClient> client_;
  base::Arena arena_;
};

}  // namespace

base::Result<void> Unregister(const kube::ApiServer& server, const std::string& service_namespace,
                              const std::string& service_name,
                              const std::function<void(std::string_view path)>& told,
                              const std::function<void(std::string_view problem)>& warn) {
  Remover remover(server, service_namespace + "/" + service_name, told);
  const std::string lease =
      "/apis/coordination.k8s.io/v1/namespaces/" + service_namespace + "/leases/" + service_name;
  PC_TRY(remover.SwitchOff(lease));
  // A replica may have been writing a configuration when the switch was turned.
  constexpr std::uint64_t kWriting = 500;
  constexpr int kMostRounds = 20;
  for (int round = 1;; ++round) {
    std::string found;
    for (const WebhookKind& kind : kWebhookKinds) {
      const std::string path = std::string(kind.folder) + "/" + service_name;
      PC_ASSIGN(const bool existed, remover.Delete(path));
      if (existed) found = path;
    }
    if (found.empty()) break;
    if (round == kMostRounds) {
      return base::Error(base::ErrorCode::kIo,
                         found +
                             ": it still exists after its deletion. Remove its finalizers or stop "
                             "whatever recreates it, and try again");
    }
    remover.Wait(kWriting);
  }
  // A failure here must not stop an uninstall.
  if (const base::Result<void> marked = remover.MarkPoliciesNotReady(); !marked.ok() && warn)
    warn(marked.error().message);
  // The Lease goes first, because a replica that still leads would issue a new certificate.
  PC_TRY(remover.Delete(lease));
  PC_TRY(remover.Delete("/api/v1/namespaces/" + service_namespace + "/secrets/" + service_name +
                        "-certificate"));
  return {};
}

}  // namespace portcullis::controllers
