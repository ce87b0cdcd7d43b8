#ifndef PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_
#define PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_

// An object without a namespace is evaluated in `default`, but may be deployed anywhere. This file
// checks that output meant for a cluster does not depend on that guess (docs/fix.md). It is not
// thread-safe.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/session/session.h"

namespace portcullis::pipeline {

// This name stands for any namespace that no policy mentions.
inline constexpr std::string_view kOtherNamespace = "portcullis-other-namespace";

// Compares the results of mutating one object in the assumed namespace and in another one. Returns
// true if the namespace makes them differ. `again` repeats the evaluation that gave `assumed`.
bool DiffersByNamespace(const doc::Value& assumed, const doc::Value& other,
                        const std::function<doc::Value()>& again);

// Checks, for --post-renderer, that an object's result does not depend on its assumed namespace. It
// tries each namespace that policies or lookup data name, in full or by a prefix. If a policy tests
// the namespace in another way, these trials cannot predict its result.
class AssumedNamespaceCheck {
 public:
  // Both arguments must outlive this object.
  AssumedNamespaceCheck(Session& session, DiagnosticSink& sink) : session_(session), sink_(sink) {}

  // Reports an error if another namespace may deny the object or mutate it differently.
  void Check(const input::Document& document, const engine::ManifestResult& result);

 private:
  void FindCandidates();
  void Refuse(const input::Document& document, const std::string& why);

  Session& session_;
  DiagnosticSink& sink_;
  std::vector<std::string> candidates_;
  // These policies test the namespace by more than a name or a prefix.
  std::set<const world::PolicySource*> untried_;
  bool has_untried_exception_ = false;
  base::Arena arena_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_
