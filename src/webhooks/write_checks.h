#ifndef PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_
#define PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_

// Validates writes of policies, exceptions and GlobalContextEntries themselves.
//
// A write is denied if Kyverno denies it, with Kyverno's message, or if its rules, selectors or
// match conditions would not be valid in a webhook configuration. A stored invalid policy can
// always be relabelled and deleted.
//
// The functions are pure and thread-safe. The answer lives in `arena`.

#include <cstdint>
#include <string>

#include "base/arena.h"
#include "base/error.h"
#include "engine/evaluate.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::webhooks {

enum class WriteEndpoint : std::uint8_t {
  // These two behave like Kyverno's /policyvalidate and /celexception/validate, which leave schema
  // checks to the CRD.
  kKyvernoPolicy,
  kKyvernoCelException,
  // This endpoint also denies whatever the server could not load, such as unknown fields. Its
  // warnings give the field and hint of each error, and likely mistakes in a valid policy.
  kDetailed,
};

// Formats an error as a single line, because the API server drops a warning that has a control
// character.
std::string DiagnosticLine(const base::Error& error);

// Returns true for a request that cannot introduce a new mistake: a deletion, a status update, or
// an update of finalizers or of labels other than an exception's TTL.
bool NeedsNoWriteCheck(const match::AdmissionRequest& request);

// Returns the errors for which WriteEndpoint::kDetailed would deny a Kyverno policy or exception,
// or none if it would be admitted. `replaced` is the stored version, or null for a new object.
base::ErrorList WriteErrors(const schema::TypeTable& types, const doc::Value& object,
                            const doc::Value& replaced);

// Answers a request that writes a policy, exception or GlobalContextEntry. Returns an error if the
// object is of another kind.
base::Result<engine::Answer> AnswerWrite(const schema::TypeTable& types,
                                         const match::AdmissionRequest& request,
                                         WriteEndpoint endpoint, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_WRITE_CHECKS_H_
