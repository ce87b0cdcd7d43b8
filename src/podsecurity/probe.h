#ifndef PORTCULLIS_PODSECURITY_PROBE_H_
#define PORTCULLIS_PODSECURITY_PROBE_H_

// What the checks of the Pod Security Standards read a Pod with, and where they write what they
// find. Internal to src/podsecurity. A check is a function on a Probe:
//
//   void CheckPrivileged(Probe& probe) {
//     for (const Holder& holder : probe.containers()) {
//       if (probe.IsTrue(holder.security, "privileged")) {
//         probe.Forbid(holder, "securityContext.privileged", doc::Value::Bool(true));
//       }
//     }
//     if (probe.found()) probe.Say(probe.Setters() + " must not set
//     securityContext.privileged=true");
//   }

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "podsecurity/podsecurity.h"

namespace portcullis::podsecurity {

// What can have a security context: the Pod itself, or a container.
struct Holder {
  std::string_view list;  // "initContainers"; empty: the Pod itself
  std::size_t index = 0;
  std::string_view name;                 // of the container
  const doc::Value* object = nullptr;    // the container, or the spec of the Pod
  const doc::Value* security = nullptr;  // its securityContext
};

// Members of a Pod by their Go types. An absent member, a null and one of a wrong type are alike,
// but the first of a wrong type is remembered.
class Reader {
 public:
  const doc::Value* Object(const doc::Value* parent, std::string_view name);
  std::span<const doc::Value> List(const doc::Value* parent, std::string_view name);
  // Null if it is not set.
  const doc::Value* String(const doc::Value* parent, std::string_view name);
  std::string_view Text(const doc::Value* parent, std::string_view name) {
    const doc::Value* text = String(parent, name);
    return text == nullptr ? std::string_view() : text->as_string();
  }
  // Null if it is not set; otherwise a bool or a number.
  const doc::Value* Flag(const doc::Value* parent, std::string_view name);
  const doc::Value* Number(const doc::Value* parent, std::string_view name);
  bool IsTrue(const doc::Value* parent, std::string_view name) {
    const doc::Value* flag = Flag(parent, name);
    return flag != nullptr && flag->as_bool();
  }
  // A text in a list of texts.
  std::string_view Item(const doc::Value& item);

  const doc::Value* misfit() const { return misfit_; }
  std::string_view wanted() const { return wanted_; }

 private:
  const doc::Value* Read(const doc::Value* parent, std::string_view name, doc::Tag tag,
                         std::string_view type);
  void Refuse(const doc::Value& value, std::string_view type);

  const doc::Value* misfit_ = nullptr;
  std::string_view wanted_;
};

// The parts of a Pod that checks look at. Exclusions are evaluated on parts of the Pod only.
struct Subject {
  const doc::Value* annotations = nullptr;
  const doc::Value* spec = nullptr;
  // The Pod first, then its containers: initContainers, containers, ephemeralContainers.
  std::span<const Holder> holders;
};

Subject ReadSubject(const doc::Value& pod, Reader& reader, base::Arena& arena);

// One check on one subject. Lives as long as that.
class Probe : public Reader {
 public:
  Probe(const Subject& subject, int version, Dialect dialect, base::Arena& arena)
      : subject_(subject), version_(version), dialect_(dialect), arena_(arena) {}

  int version() const { return version_; }
  bool is_standard() const { return dialect_ == Dialect::kStandard; }
  const doc::Value* annotations() const { return subject_.annotations; }
  const doc::Value* spec() const { return subject_.spec; }
  std::span<const Holder> holders() const { return subject_.holders; }
  const Holder& pod() const { return subject_.holders.front(); }
  std::span<const Holder> containers() const { return subject_.holders.subspan(1); }

  // `member` is the path below the holder.
  void Forbid(const Holder& holder, std::string_view member, const doc::Value& bad_value = {});
  void Require(const Holder& holder, std::string_view member);
  void ForbidAnnotation(std::string_view key, std::string_view value);
  void Say(std::string_view detail) { detail_ = arena_.CopyString(detail); }
  // In place of the usual reason.
  void GiveReason(std::string_view reason) { reason_ = reason; }
  // Keeps who violates the check, without the errors: nothing can then exclude it.
  void HideErrors() { hidden_ = true; }

  bool found() const { return !errors_.empty(); }
  std::span<const FieldError> errors() const { return errors_; }
  std::string_view reason() const { return reason_; }
  std::string_view detail() const { return detail_; }
  bool hidden() const { return hidden_; }
  base::Arena& arena() { return arena_; }

  // `pod and containers "a", "b"`: whose members the errors are about, from the error `begin` on.
  std::string Setters(std::size_t begin = 0) const;
  // `"NET_RAW", "SYS_ADMIN"`: the bad values, sorted, from the error `begin` on.
  std::string Values(std::size_t begin = 0) const;

 private:
  void Add(const Holder& holder, std::string_view member, FieldError::Kind kind,
           const doc::Value& bad_value);

  const Subject& subject_;
  int version_;
  Dialect dialect_;
  base::Arena& arena_;
  std::vector<FieldError> errors_;  // in an arena, each growth would leave a copy behind
  std::string_view reason_;
  std::string_view detail_;
  bool hidden_ = false;
};

// A list of these texts, sorted and each once, as a bad value.
doc::Value SortedList(std::vector<std::string_view> texts, base::Arena& arena);
// A bad value as messages show it: `true`, `80`, `Unmasked`, `[NET_RAW SYS_ADMIN]`.
std::string ValueText(const doc::Value& value);

// Each container of the errors once, in their order.
std::span<const std::string_view> ContainersOf(std::span<const FieldError> errors,
                                               base::Arena& arena);

// `a "x"` or `as "x", "y"`: the word, with an s if there are several, and what it counts.
std::string Counted(std::string_view word, std::span<const std::string_view> names);
// `"x", "y"`
std::string Quoted(std::span<const std::string_view> names);

// ---- the checks ---------------------------------------------------------------------------------

struct CheckRule {
  std::string_view check;
  std::string_view control;
  Level level;
  int since;  // the first version that has it
  std::string_view reason;
  void (*examine)(Probe&);
  std::string_view replaces = {};  // the check of baseline that it makes needless, in kStandard
};

void CheckAppArmor(Probe& probe);
void CheckCapabilities(Probe& probe);
void CheckHostNamespaces(Probe& probe);
void CheckHostPaths(Probe& probe);
void CheckHostPorts(Probe& probe);
void CheckHostProbes(Probe& probe);
void CheckHostProcess(Probe& probe);
void CheckPrivileged(Probe& probe);
void CheckProcMount(Probe& probe);
void CheckSeLinux(Probe& probe);
void CheckSeccomp(Probe& probe);
void CheckSysctls(Probe& probe);

void CheckCapabilitiesDropped(Probe& probe);
void CheckCgroupOptions(Probe& probe);
void CheckPrivilegeEscalation(Probe& probe);
void CheckProcMountAlways(Probe& probe);
void CheckRunAsNonRoot(Probe& probe);
void CheckRunAsUser(Probe& probe);
void CheckSeccompSet(Probe& probe);
void CheckVolumeTypes(Probe& probe);

// What baseline and restricted share.
bool IsSafeSeccompProfile(std::string_view type);
// From 1.35 on, root in a Pod with a user namespace of its own is nobody outside.
bool HasUserNamespace(Probe& probe);

}  // namespace portcullis::podsecurity

#endif  // PORTCULLIS_PODSECURITY_PROBE_H_
