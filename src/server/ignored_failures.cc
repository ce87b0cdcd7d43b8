#include "server/ignored_failures.h"

#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "model/policy.h"

namespace portcullis::server {
namespace {

// This annotation marks a rewritten policy whose own failurePolicy is Fail. It exists only in
// memory, and stays with the policy when its last valid version replaces a broken one.
constexpr std::string_view kFailsClosedMark = "portcullis/stored-failure-policy";

// Sets the failurePolicy wherever the policy has its own.
doc::Value WithFailurePolicy(const doc::Value& policy, std::string_view text, base::Arena& arena) {
  const doc::Value spec = doc::MapAt(policy, "spec");
  const doc::Value value = doc::Value::String(text);
  const doc::Value webhook = doc::MapAt(spec, "webhookConfiguration");
  const doc::Value changed =
      webhook.Find("failurePolicy") != nullptr
          ? doc::WithEntry(arena, spec, "webhookConfiguration",
                           doc::WithEntry(arena, webhook, "failurePolicy", value))
          : doc::WithEntry(arena, spec, "failurePolicy", value);
  return doc::WithEntry(arena, policy, "spec", changed);
}

}  // namespace

doc::Value WithIgnoredFailures(const doc::Value& policy, base::Arena& arena) {
  if (model::DecodeSettings(doc::MapAt(policy, "spec")).ignores_errors) return policy;
  const doc::Value metadata = doc::MapAt(policy, "metadata");
  const doc::Value annotations = doc::WithEntry(arena, doc::MapAt(metadata, "annotations"),
                                                kFailsClosedMark, doc::Value::String("Fail"));
  return doc::WithEntry(arena, WithFailurePolicy(policy, "Ignore", arena), "metadata",
                        doc::WithEntry(arena, metadata, "annotations", annotations));
}

doc::Value WithStoredFailurePolicy(const doc::Value& policy, base::Arena& arena) {
  if (doc::FieldAt(policy, {"metadata", "annotations", kFailsClosedMark}).is_null()) return policy;
  return WithFailurePolicy(policy, "Fail", arena);
}

}  // namespace portcullis::server
