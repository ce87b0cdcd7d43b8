#ifndef PORTCULLIS_SERVER_LOADER_H_
#define PORTCULLIS_SERVER_LOADER_H_

// Loads policies on a thread of its own, again and again, and publishes what has changed.
//
// Compiling never holds up a request: the loops go on with what is in force until the next
// generation is complete. When things change all the time, what came meanwhile is loaded together
// and the thread rests in between. All functions may be called by any thread.

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "server/generation.h"
#include "server/policy_folder.h"
#include "server/state.h"

namespace portcullis::server {

class Loader {
 public:
  // `loaded` is called after each reading, on the loader's thread, with the folders in which
  // changes matter. The first reading starts at once. `state` is borrowed.
  Loader(ServerState& state, PolicyFolder folder,
         std::function<void(const std::vector<std::string>& folders)> loaded);
  // Waits for what is being read.
  ~Loader();
  Loader(const Loader&) = delete;
  Loader& operator=(const Loader&) = delete;

  // Something has changed: read everything again.
  void Reload() { Ask(Work::kReload); }
  // Read again if the files look different.
  void Check() { Ask(Work::kCheck); }

 private:
  enum class Work : std::uint8_t { kNone, kCheck, kReload, kStop };

  void Ask(Work work);
  void Run();
  // True: the policies are the same, and only what they read has changed.
  bool Load();
  void Tell(const LoadedPolicies& loaded);
  std::shared_ptr<const Generation> NewGeneration(LoadedPolicies loaded, const Generation* last);

  ServerState& state_;
  PolicyFolder folder_;
  std::function<void(const std::vector<std::string>&)> loaded_;

  // Of the thread.
  std::uint64_t number_ = 0;
  std::set<std::string> told_;  // problems that still exist
  std::map<std::string, std::shared_ptr<telemetry::PolicyCounters>> counters_;
  ExceptionUses exception_uses_;

  std::mutex mutex_;
  std::condition_variable wake_;
  Work work_ = Work::kReload;
  std::thread thread_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_LOADER_H_
