#ifndef PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_

// Maintains the native admission policies and bindings that Kyverno policies ask for. Each
// translated Kyverno policy has a webhook of its own, which is unregistered while the API server
// enforces the native policy. The controller keeps these invariants:
//
// - The webhook is unregistered only while both native objects match the Kyverno policy, and have
//   matched for long enough that all API servers have loaded them.
// - A native object is deleted only after the webhook has been registered again for the same time.
//   The native objects of a deleted Kyverno policy are left to the garbage collector.
// - An object is changed only if it has the managed-by label and names the Kyverno policy as its
//   owner, and only at the resourceVersion at which this was checked.
//
// Use this class only on the event loop's thread.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "controllers/loaded_state.h"
#include "controllers/manager.h"
#include "controllers/native/native_objects.h"

namespace portcullis::controllers {

class NativeController {
 public:
  // `manager` and `log` must outlive the controller. `changed` is called when state() has changed.
  NativeController(Manager& manager, telemetry::Log& log, std::function<void()> changed);

  void OnLoaded(std::shared_ptr<const LoadedState> loaded);
  // Returns the loaded state without the webhooks that native policies have replaced. Webhooks are
  // registered and statuses are written from this state. Returns null until the state is known.
  std::shared_ptr<const LoadedState> state() const { return state_; }
  // Call this when the webhook configurations of `registered`, an earlier result of state(), have
  // been written.
  void OnRegistered(const LoadedState& registered);

 private:
  // A Kyverno policy of a kind that can be translated. In each array, index 0 is for the native
  // policy and index 1 is for its binding.
  struct Source {
    std::shared_ptr<const ClusterObject> object;
    bool mutating = false;
    std::array<std::string, 2> names;
    std::array<std::string, 2> wanted;  // a copy of NativeForm::objects
    std::array<std::string, 2> fingerprints;
    // The resourceVersions that the native objects had when the policy was last queued.
    std::array<std::string, 2> versions;
    std::string refusal;  // why the API server rejected `wanted`
    std::optional<std::uint64_t> in_webhook_since;
  };
  using Stored = NativeObjects::Cache::Entry;

  // Returns the native policy (`part` 0) or binding (`part` 1), or null if it does not exist or
  // `source` does not own it.
  const Stored* Find(const Source& source, std::size_t part);
  // Returns the reason why the native kinds cannot be used, or an empty string if they can.
  std::string Unavailable(const Source& source);
  bool IsEnforced(const Source& source);
  bool HasStarted();
  void Refresh();
  void Reconcile(const std::string& path, const WorkQueue::Done& done);
  void Write(const std::string& path, std::size_t part, const WorkQueue::Done& done);
  void OnWritten(const std::string& path, std::size_t part, const kube::ApiAnswer& answer,
                 const WorkQueue::Done& done);
  // Deletes one native object of `source`: the binding if it exists, and otherwise the policy if
  // `first_part` is 0.
  void Remove(const Source& source, std::size_t first_part, const WorkQueue::Done& done);
  std::uint64_t Now() const { return uv_now(manager_.client().loop()); }

  Manager& manager_;
  telemetry::Log& log_;
  const std::function<void()> changed_;
  WorkQueue& queue_;
  net::Timer refresh_;
  NativeObjects objects_;
  std::optional<std::uint64_t> start_;
  std::shared_ptr<const LoadedState> loaded_;
  std::shared_ptr<const LoadedState> state_;
  std::map<std::string, Source> sources_;  // by the Kyverno policy's URL path
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_
