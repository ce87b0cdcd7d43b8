#ifndef PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_
#define PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_

// The Namespaces that the API server creates itself, and that repositories therefore rarely
// declare. One thread.

#include <string>
#include <string_view>

#include "provider/providers.h"

namespace portcullis::pipeline {

class BuiltInNamespaces final : public provider::Namespaces {
 public:
  // Declared Namespaces take precedence. `declared` is borrowed.
  void set_declared(const provider::Namespaces* declared) { declared_ = declared; }
  // The namespace that the current manifest names. A manifest without one is evaluated in
  // `default`, but is usually deployed elsewhere, so nothing is assumed about its Namespace's
  // labels.
  void set_named(std::string_view name) { named_ = name; }

  provider::Lookup Find(std::string_view name) const override;

 private:
  const provider::Namespaces* declared_ = nullptr;
  std::string named_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_BUILT_IN_NAMESPACES_H_
