#include "background/switches.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "background/cluster/objects.h"

namespace portcullis::background {

std::string SwitchesPath(const std::string& ns, const std::string& name) {
  return kube::CollectionPath("coordination.k8s.io", "v1", "leases", ns) + "/" + name;
}

Switches::Switches(Environment& env, std::function<void()> toggled, std::function<void()> retry)
    : env_(env),
      toggled_(std::move(toggled)),
      retry_(std::move(retry)),
      path_(SwitchesPath(env.ns, env.name)),
      lease_(env.ns, env.name, {}),
      timer_(env.loop(), [this] { Read(); }) {
  env_.paused = true;
  Read();
}

void Switches::Read() {
  call_ = env_.client.api().Send({.target = path_, .silence = 5000},
                                 std::bind_front(&Switches::OnAnswer, this));
}

void Switches::OnAnswer(const kube::ApiAnswer& answer) {
  constexpr std::uint64_t kPeriodMilliseconds = 2000;
  call_ = 0;
  timer_.Start(std::max(kPeriodMilliseconds, answer.retry_after));
  env_.complaints.Tell("get " + path_, answer.is_absent() ? "" : answer.problem);
  // Neither an error nor the deletion of the Lease ends a pause.
  if (!answer.ok() && (is_known_ || !(answer.is_absent() || answer.status == 403))) return;
  // A 403 response is believed only after several tries: an API server that is starting refuses
  // everybody for a moment, and the Lease may ask for a pause.
  constexpr unsigned kRefusalsOfPermission = 5;
  if (answer.status == 403 && ++refusals_ < kRefusalsOfPermission)
    return timer_.Start(kPeriodMilliseconds / 4);
  const std::optional<bool> waits =
      env_.waits_for_kyverno == nullptr ? false : env_.waits_for_kyverno->load();
  if (!waits.has_value()) return timer_.Start(kPeriodMilliseconds / 4);
  const bool was_known = std::exchange(is_known_, true);
  if (answer.ok()) lease_.See(answer.object, 0);
  const bool pauses = lease_.is_paused() || env_.tuning.paused || *waits;
  const bool has_toggled = env_.paused.exchange(pauses) != pauses;
  env_.shows_pause = pauses;
  if (was_known ? has_toggled : pauses) {
    env_.log.Write(telemetry::Level::kWarning,
                   env_.tuning.paused ? "the controllers are paused by --pause-controllers"
                   : *waits ? "the controllers are paused until those of Kyverno have stopped"
                   : pauses ? "the controllers are paused"
                            : "the controllers are resumed",
                   {{"annotation", kube::kControllersSwitch}});
  }
  if (has_toggled) toggled_();
  const std::string retry(
      MapAt(MapAt(answer.object, "metadata"), "annotations").StringAt(kRetryAnnotation));
  if (std::exchange(last_retry_, retry) != retry) retry_();
}

}  // namespace portcullis::background
