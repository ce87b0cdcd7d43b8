#ifndef PORTCULLIS_KUBE_LEASE_H_
#define PORTCULLIS_KUBE_LEASE_H_

// Which of several replicas may write: the one whose name stands in a Lease, as for the controllers
// of Kubernetes itself. It renews the Lease every two seconds; when it has not done so for the time
// that the Lease names, another one may take it.
//
// Here are the decisions, without a network (election.h). No clocks are compared: each replica
// measures since when it has seen the Lease unchanged. One thread.

#include <cstdint>
#include <string>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::kube {

// On the Lease, this annotation with the value `off` says that nothing is to be registered:
// `kubectl annotate lease portcullis portcullis/webhooks=off`.
inline constexpr std::string_view kSwitch = "portcullis/webhooks";

// With any value but `on`, this one pauses all writes and deletions of the controllers.
inline constexpr std::string_view kControllersSwitch = "portcullis/controllers";
bool PausesControllers(const doc::Value& lease);

doc::Value WithAnnotation(const doc::Value& object, std::string_view name, std::string_view value,
                          base::Arena& arena);

class Lease {
 public:
  // `identity` is unique among the replicas.
  Lease(std::string ns, std::string name, std::string identity);

  // The API server has `lease`, as was seen at `now`, in milliseconds of a clock that never jumps.
  void See(const doc::Value& lease, std::uint64_t now);
  // It has none.
  void SeeNone();

  const std::string& text() const { return text_; }
  bool exists() const { return !text_.empty(); }
  bool is_mine() const { return exists() && holder_ == identity_; }
  // Some replica has it, and may be alive.
  bool IsHeld(std::uint64_t now) const;
  // Some replica has it, and was seen to write it.
  bool IsKept(std::uint64_t now) const { return IsHeld(now) && has_changed_; }
  // Whether this one may write its name into it.
  bool IsFree(std::uint64_t now) const { return is_mine() || !IsHeld(now); }
  // Somebody has switched the webhooks off. That is still so when the Lease is gone, and when a
  // deployment tool has replaced it with an empty one; the next write then restores the switch.
  bool is_off() const { return is_off_; }
  // The same for the controllers.
  bool is_paused() const { return is_paused_; }

  // What to write to take the Lease or to renew it. `micros` since 1970.
  std::string Claimed(std::int64_t micros) const;
  // What to write so that others may take it at once.
  std::string GivenBack(std::int64_t micros) const;
  // With the switch of the webhooks set to off.
  std::string SwitchedOff() const;

 private:
  std::string Written(const std::string& holder, std::int64_t seconds, std::int64_t micros) const;

  const std::string namespace_;
  const std::string name_;
  const std::string identity_;
  std::string text_;  // JSON, as it was seen last; empty: there is none
  std::string spec_;  // the same
  std::string holder_;
  bool has_changed_ = false;  // since it was seen first
  std::uint64_t ends_ = 0;    // when nobody will have it, unless it is renewed
  std::string used_uid_;      // of the last version that a replica had written
  bool is_replaced_ = false;
  bool is_off_ = false;
  bool is_paused_ = false;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_LEASE_H_
