#ifndef PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_
#define PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_

// Finds the signatures and attestations of one digest in a repository, and verifies them.
//
// One good signature is enough, whatever else is there. Attestations come from the first storage
// that has a verified one of the requested type: the referrers API, the fallback tag, then cosign's
// tag. They are judged by their content, so all of them must be readable, in earlier storages too:
// a lost one might be the one that fails a condition. Attestations that name another type are not
// read. If only the newest is wanted and it has a signed time, later storages are searched too.

#include <cstdint>
#include <string>

#include "registry/repository.h"
#include "signature/notary.h"
#include "signature/verifier.h"

namespace portcullis::registry {

enum class Format : std::uint8_t { kCosignTag, kCosignReferrer, kBundle, kNotary, kOther };

struct Search {
  std::string digest;
  std::vector<Format> formats;  // that count
  std::string tag_prefix;
  std::string attestation_type;    // empty: a signature is wanted
  bool wants_only_newest = false;  // of several attestations
  // Verifies nothing, and ends with an empty string at the first signature or attestation.
  bool only_presence = false;
  // The one that `formats` needs.
  const signature::Verifier* cosign = nullptr;
  const signature::NotaryVerifier* notary = nullptr;
  signature::Environment environment;
};

// Returns an empty string for a signature. For attestations, it returns a JSON object with the list
// `documents`, and with the members of provider::AttestationPlace.
net::TaskResult FindVerified(const Search& search, Repository& repository, Client& client);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_
