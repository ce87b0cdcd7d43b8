#ifndef PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_

// Keeps the native policies that Kyverno policies ask for. Each translated policy has a webhook of
// its own, which is left out while the API server enforces the policy. The invariants:
//
// - The webhook is left out only while both native objects match the policy, and have for long
//   enough that API servers know them.
// - A native object is deleted only after the webhook has been registered for as long. Those of a
//   deleted policy are left to the garbage collector.
// - An object is changed only if it has the managed-by label and names the policy as its owner, and
//   only at the resourceVersion at which it did.
//
// Thread of the loop only.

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
  // `manager` and `log` are borrowed. `changed` runs when state() has changed.
  NativeController(Manager& manager, telemetry::Log& log, std::function<void()> changed);

  void OnLoaded(std::shared_ptr<const LoadedState> loaded);
  // What to register and report: the loaded state after hand-overs. Null until that is known.
  std::shared_ptr<const LoadedState> state() const { return state_; }
  // The webhook configurations for `registered`, an earlier state(), have been written.
  void OnRegistered(const LoadedState& registered);

 private:
  // A policy of a kind that can be translated. Arrays have the native policy, then its binding.
  struct Source {
    std::shared_ptr<const ClusterObject> object;
    bool mutating = false;
    std::array<std::string, 2> names;
    std::array<std::string, 2> wanted;  // NativeForm::objects
    std::array<std::string, 2> essences;
    std::array<std::string, 2> versions;  // of the stored objects, when it was last queued
    std::string refusal;                  // of `wanted`, by the API server
    std::optional<std::uint64_t> in_webhook_since;
  };
  using Stored = NativeObjects::Cache::Entry;

  // Null unless the object exists and is the source's.
  const Stored* Find(const Source& source, std::size_t part);
  // Why the native kinds cannot be used; empty if they can.
  std::string Unavailable(const Source& source);
  bool IsEnforced(const Source& source);
  bool HasStarted();
  void Refresh();
  void Reconcile(const std::string& path, const WorkQueue::Done& done);
  void Write(const std::string& path, std::size_t part, const WorkQueue::Done& done);
  void OnWritten(const std::string& path, std::size_t part, const kube::ApiAnswer& answer,
                 const WorkQueue::Done& done);
  // Deletes the source's objects from `first_part` on.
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
  std::map<std::string, Source> sources_;  // by path
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_CONTROLLER_H_
