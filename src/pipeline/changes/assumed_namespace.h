#ifndef PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_
#define PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_

// An object without a namespace is evaluated in `default`, but may be deployed anywhere. What is
// written for a cluster must not depend on that guess (docs/fix.md). One thread.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/session/session.h"

namespace portcullis::pipeline {

// A namespace that no policy names.
inline constexpr std::string_view kOtherNamespace = "portcullis-other-namespace";

// Whether the mutated object `other` differs from `assumed` because of its namespace. `again`
// repeats the evaluation that gave `assumed`.
bool DiffersByNamespace(const doc::Value& assumed, const doc::Value& other,
                        const std::function<doc::Value()>& again);

// For --post-renderer. It tries each namespace that policies or lookup data name, in full or by a
// prefix. A policy that tests the namespace in another way may do anything in one that is not
// tried.
class AssumedNamespaceCheck {
 public:
  // Both are borrowed.
  AssumedNamespaceCheck(Session& session, DiagnosticSink& sink) : session_(session), sink_(sink) {}

  // Reports an error if another namespace may deny the object or mutate it differently.
  void Check(const input::Document& document, const engine::ManifestResult& result);

 private:
  void FindCandidates();
  void Refuse(const input::Document& document, const std::string& why);

  Session& session_;
  DiagnosticSink& sink_;
  std::vector<std::string> candidates_;
  std::set<const world::PolicySource*> untried_;  // those with such other tests
  bool has_untried_exception_ = false;
  base::Arena arena_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_ASSUMED_NAMESPACE_H_
