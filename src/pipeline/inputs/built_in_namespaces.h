#ifndef PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_
#define PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_

// Provides the Namespaces that the API server creates itself, such as kube-system, which
// repositories rarely declare. It is not thread-safe.

#include <string>
#include <string_view>

#include "provider/providers.h"

namespace portcullis::pipeline {

class BuiltInNamespaces final : public provider::Namespaces {
 public:
  // Declared Namespaces take precedence. `declared` is borrowed.
  void set_declared(const provider::Namespaces* declared) { declared_ = declared; }
  // Sets the namespace that the current manifest names. Only that Namespace is ever assumed to
  // exist. A manifest without a namespace is evaluated in `default` but is usually deployed
  // elsewhere, so nothing is assumed about its Namespace's labels.
  void set_named(std::string_view name) { named_ = name; }

  provider::Lookup Find(std::string_view name) const override;

 private:
  const provider::Namespaces* declared_ = nullptr;
  std::string named_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_
