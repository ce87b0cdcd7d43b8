#ifndef PORTCULLIS_MISTAKES_POLICY_CHECK_H_
#define PORTCULLIS_MISTAKES_POLICY_CHECK_H_

// Runs every search for mistakes on one policy or exception. `portcullis check` and the webhook
// both call this function, so a search that is added here reaches both. What the loader itself has
// to say is in the LoadReport. The function is thread-safe.

#include <cstdint>
#include <functional>

#include "base/error.h"
#include "mistakes/template_reads.h"
#include "schema/schema.h"
#include "webhooks/reach.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {

// What is known beside the checked document. The references and pointers are borrowed.
struct CheckSurroundings {
  const schema::TypeTable& types;
  // If this is null, the policy is not tested for rules that no request reaches.
  const webhooks::Installation* installation = nullptr;
  // Returns the policies, including the checked one. Only the searches that need others call it.
  std::function<const world::PolicySources&()> policies;
  ConfigMapData config_maps = [](std::string_view, std::string_view) { return doc::Value(); };
  std::int64_t now_ns = 0;
  // If this returns false, the remaining searches are left out.
  std::function<bool()> may_continue = [] { return true; };
};

// Each warning and note has a field path and a source location.
struct CheckFindings {
  base::ErrorList warnings;
  // A note is about something that an API server will report, although it is no mistake.
  base::ErrorList notes;
  // A reminder is shown like a warning, but fails no run.
  base::ErrorList reminders = {};
  bool is_complete = true;  // false if `may_continue` has ended the check
};

CheckFindings CheckPolicy(const world::PolicySource& source, const CheckSurroundings& surroundings);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_POLICY_CHECK_H_
