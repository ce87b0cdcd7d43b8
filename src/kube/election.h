#ifndef PORTCULLIS_KUBE_ELECTION_H_
#define PORTCULLIS_KUBE_ELECTION_H_

// Takes part in the choice of the replica that may write (lease.h), on an event loop.
//
// `beat` is called after each look at the Lease, every two seconds and whenever Hurry() was called.
// A write that follows from a beat is thus one of the replica that led after everything that had
// been seen when the beat began: also after somebody switched the webhooks off.
//
// A Lease that was there and is gone is not made again by this process: whoever uninstalls deletes
// it while replicas still run. Thread of the loop only.

#include <uv.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "kube/api_client.h"
#include "kube/lease.h"
#include "telemetry/complaints.h"

namespace portcullis::kube {

class Election {
 public:
  // All are borrowed. The first beat comes by itself, never from here.
  Election(ApiClient& client, telemetry::Complaints& complaints, const std::string& ns,
           const std::string& name, std::function<void()> beat);

  Election(const Election&) = delete;
  Election& operator=(const Election&) = delete;

  // This replica may write.
  bool leads() const;
  // Some replica surely may, or nobody will: the API server does not let us have a Lease.
  bool is_decided() const;
  // Somebody has switched the webhooks off.
  bool is_off() const { return lease_.is_off(); }
  // Somebody has paused the controllers.
  bool is_paused() const { return lease_.is_paused(); }

  void Hurry();

  // Gives an annotation of the Lease to all replicas, whether they lead or not. `update` is called
  // at each look at the Lease with the value that it has, and returns the one that it should have.
  using Update = std::function<std::string(std::string_view value)>;
  void Share(std::string_view annotation, Update update);

  // Lets others lead, and has no more beats.
  void Release();
  bool released() const { return released_; }

 private:
  void Read();
  void Write();
  void Put(const std::string& lease);
  void See(const doc::Value& lease);
  // `lease` with the shared annotations as they should be.
  std::string Annotated(const std::string& lease) const;
  void GiveBack();
  void Rest(const ApiAnswer& answer);
  std::uint64_t Now() const { return uv_now(client_.loop()); }

  ApiClient& client_;
  telemetry::Complaints& complaints_;
  const std::string folder_;  // where Leases of the namespace are
  const std::string path_;
  const std::function<void()> beat_;
  Lease lease_;
  std::map<std::string, Update> shared_;  // by annotation
  std::string version_;                   // of the Lease, as it was seen last
  net::Timer timer_;
  std::uint64_t renewed_ = 0;  // when the last renewal began that succeeded
  bool calling_ = false;
  bool again_ = false;    // something was seen while a call was under way
  bool retried_ = false;  // after a conflict
  bool refused_ = false;
  bool skipped_beat_ = false;
  bool is_gone_ = false;  // the Lease, which was there
  bool releasing_ = false;
  bool released_ = false;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_ELECTION_H_
