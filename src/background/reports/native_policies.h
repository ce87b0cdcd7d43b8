#ifndef PORTCULLIS_BACKGROUND_REPORTS_NATIVE_POLICIES_H_
#define PORTCULLIS_BACKGROUND_REPORTS_NATIVE_POLICIES_H_

// Watches and compiles the ValidatingAdmissionPolicies and MutatingAdmissionPolicies that ask for
// reports. The API server enforces them, so the webhook does not load them. Use it only on the
// event loop's thread.

#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "background/environment.h"
#include "kube/informer.h"

namespace portcullis::background {

class NativePolicies {
 public:
  // `changed` runs when catalog() or is_ready() may have changed.
  NativePolicies(Environment& env, std::function<void()> changed);

  bool is_ready() const { return is_ready_; }
  // Returns null if no native policy asks for reports, or if the policy views already include the
  // native policies.
  const std::shared_ptr<const Catalog>& catalog() const { return catalog_; }

 private:
  void Load();

  const std::function<void()> changed_;
  std::deque<kube::Informer<std::string>> informers_;  // JSON
  std::string loaded_;
  std::shared_ptr<const Catalog> catalog_;
  bool is_ready_ = false;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_NATIVE_POLICIES_H_
