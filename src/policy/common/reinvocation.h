#ifndef PORTCULLIS_POLICY_COMMON_REINVOCATION_H_
#define PORTCULLIS_POLICY_COMMON_REINVOCATION_H_

// Which mutations of one request run a second time (docs/spec/kubernetes-admission.md 3.6, 4.5).
//
// The mutating phase runs once, and once more if something changed the object. In the second pass a
// policy runs only if it asks for that (`reinvocationPolicy: IfNeeded`) and the object was changed
// since it ran, be it by its own mutations. One state serves one request and one family.

#include <compare>
#include <set>
#include <string>

#include "doc/value.h"
#include "policy/common/family.h"

namespace portcullis::policy {

// Identity of an invocation: names, so that it outlives a change of the set's order. Families
// without bindings and parameters leave those empty.
struct InvocationKey {
  std::string policy;
  std::string binding;
  std::string param;
  auto operator<=>(const InvocationKey&) const = default;
};

class ReinvocationState final : public MutationState {
 public:
  // An invocation that asks for a second run has run.
  void Keep(InvocationKey key) { previous_.insert(std::move(key)); }
  // Something changed the object: all invocations kept so far are to run again.
  void MarkPrevious() {
    marked_.merge(previous_);
    previous_.clear();
  }
  bool Marked(const InvocationKey& key) const { return marked_.contains(key); }

  // Remembers the object as the family leaves it; later, whether another family changed it since.
  void SetOutput(const doc::Value& object);
  bool OutputChanged(const doc::Value& object) const;

 private:
  std::set<InvocationKey> previous_;
  std::set<InvocationKey> marked_;
  bool has_output_ = false;
  doc::Value output_;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_REINVOCATION_H_
