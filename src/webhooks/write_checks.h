#ifndef PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_
#define PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_

// Admission of policies, exceptions and GlobalContextEntries themselves.
//
// A write is denied if Kyverno denies it, with Kyverno's message, or if its rules, selectors or
// match conditions would not be valid in a webhook configuration. A stored invalid policy can
// always be relabelled and deleted.
//
// Pure function, thread-safe. The answer lives in `arena`.

#include <cstdint>

#include "base/arena.h"
#include "base/error.h"
#include "engine/evaluate.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::webhooks {

enum class WriteEndpoint : std::uint8_t {
  // Kyverno's /policyvalidate and /celexception/validate, which leave the schema to the CRD.
  kKyvernoPolicy,
  kKyvernoCelException,
  // Also denies whatever the server could not load, such as unknown fields. Warnings give the field
  // and hint of each error, and likely mistakes in a valid policy.
  kDetailed,
};

// Deletions, status updates, and updates of labels or finalizers introduce no new mistake.
bool NeedsNoWriteCheck(const match::AdmissionRequest& request);

// Why WriteEndpoint::kDetailed denies a Kyverno policy or exception; empty if it admits it.
// `replaced` is the stored version, or null for a new object.
base::ErrorList WriteErrors(const schema::TypeTable& types, const doc::Value& object,
                            const doc::Value& replaced);

// Error: the object is of another kind.
base::Result<engine::Answer> AnswerWrite(const schema::TypeTable& types,
                                         const match::AdmissionRequest& request,
                                         WriteEndpoint endpoint, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_
