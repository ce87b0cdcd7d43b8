#include "controllers/kyverno_watch.h"

#include <array>
#include <ctime>
#include <string_view>
#include <utility>

#include "doc/path.h"
#include "go/time.h"
#include "kube/reflector.h"

namespace portcullis::controllers {
namespace {

constexpr std::array<std::string_view, 4> kKyvernoLeases = {
    "kyverno", "kyverno-background-controller", "kyverno-reports-controller",
    "kyverno-cleanup-controller"};

bool IsBeingRenewed(const doc::Value& lease) {
  constexpr std::int64_t kRecently = 120;  // seconds; Kyverno renews every two, but clocks differ
  const doc::Value* spec = doc::Member(lease, "spec");
  if (spec == nullptr) return false;
  const auto renewed = go::ParseRfc3339(spec->StringAt("renewTime"), {});
  return renewed && renewed->seconds > std::time(nullptr) - kRecently;
}

}  // namespace

KyvernoWatch::KyvernoWatch(Manager& manager, telemetry::Log& log, std::function<void(bool)> changed)
    : manager_(manager), log_(log), changed_(std::move(changed)) {
  manager.OnBeat([this] { OnBeat(); });
}

void KyvernoWatch::OnBeat() {
  constexpr std::uint64_t kPeriod = 30'000;
  if (!manager_.election().leads()) return Conclude({});
  const std::uint64_t now = uv_now(manager_.client().loop());
  if (now < look_again_) return;
  look_again_ = now + kPeriod;
  Ask(0);
}

// Kyverno can be in any namespace. RBAC limits a list to the name in its selector.
void KyvernoWatch::Ask(std::size_t lease) {
  if (lease == kKyvernoLeases.size()) return Conclude({});
  const std::string name(kKyvernoLeases[lease]);
  manager_.client().Send(
      {.target =
           "/apis/coordination.k8s.io/v1/leases?resourceVersion=0&fieldSelector=metadata.name%3D" +
           name},
      [this, lease, name](const kube::ApiAnswer& answer) {
        if (answer.status == 403 && !std::exchange(is_refused_, true))
          log_.Write(telemetry::Level::kWarning, "cannot tell whether Kyverno is running",
                     {{"problem", answer.problem}});
        if (!answer.ok()) return;
        for (const doc::Value& found : doc::Items(answer.object, "items")) {
          if (IsBeingRenewed(found))
            return Conclude(std::string(kube::MetadataField(found, "namespace")) + "/" + name);
        }
        Ask(lease + 1);
      });
}

void KyvernoWatch::Conclude(const std::string& holder) {
  if (std::exchange(is_running_, !holder.empty()) == !holder.empty()) return;
  if (is_running_)
    log_.Write(telemetry::Level::kWarning, "Kyverno is running too", {{"lease", holder}});
  changed_(is_running_);
}

}  // namespace portcullis::controllers
