#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_ATTESTORS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_ATTESTORS_H_

// The `attestors` of verifyImages rules: who must have signed an image or an attestation of it
// (docs/spec/kyverno-classic.md 10.2).
//
//   attestors:
//   - count: 1                                   # of the entries; without it all of them
//     entries:
//     - keys: {publicKeys: ...}
//     - keyless: {subject: ..., issuer: ...}
//
// Pure but for `check`; answers live in the arena.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "doc/value.h"
#include "provider/providers.h"

namespace portcullis::policy::kyverno::classic {

// What a verifyImages entry says for those of its attestors that do not say it themselves.
struct AttestorDefaults {
  bool notary = false;  // certificates are those of Notary
  std::string_view repository;
  doc::Value annotations;
  std::string_view separator = "; ";           // between the reasons of several entries
  doc::Value format = doc::Value::EmptyMap();  // `type` and `cosignOCI11`
};

struct AttestorAnswer {
  provider::ImageCheck::State state = provider::ImageCheck::State::kVerified;
  std::string_view text;  // why not: `.attestors[0].entries[1].keys: ...; ...`
  // Entries of the set that decided.
  std::size_t verified = 0;
  std::size_t required = 0;
};

// Returns true if an item of `entries` is a keyless attestor without a subject. Anybody can get a
// certificate from a public issuer, so such an attestor accepts nobody.
bool NamesNoSigner(const doc::Value& entry);
inline constexpr std::string_view kNameTheSigner =
    "name the signer in `subject` or `subjectRegExp`; the subject `*` accepts every signer";

// Returns when the latest scan that an attestor has signed ended, in nanoseconds since 1970, or 0.
using LastScanOf = absl::FunctionRef<std::int64_t(const doc::Value& attestor)>;

// Whether every set is content. `sets` has no variables left, and `path` is where it stands.
// `check` asks about one attestor, in the form that provider::ImageVerifier takes.
AttestorAnswer CheckAttestors(
    std::span<const doc::Value> sets, std::string_view path, const AttestorDefaults& defaults,
    absl::FunctionRef<provider::ImageCheck(const doc::Value& attestor)> check, base::Arena& arena);

// Works like CheckAttestors, but in a set where one entry suffices, an entry does not count if
// another one has signed a later scan. Otherwise the old, clean scan of a retired key would
// outweigh the failed scan of its successor.
AttestorAnswer CheckAttestorsOfScans(
    std::span<const doc::Value> sets, std::string_view path, const AttestorDefaults& defaults,
    absl::FunctionRef<provider::ImageCheck(const doc::Value& attestor)> check, LastScanOf last_scan,
    base::Arena& arena);

// Calls `visit` for each attestor of `sets` that names a signer, in the form that `check` gets
// above.
void VisitAttestors(std::span<const doc::Value> sets, const AttestorDefaults& defaults,
                    absl::FunctionRef<void(const doc::Value& attestor)> visit, base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_ATTESTORS_H_
