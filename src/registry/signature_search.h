#ifndef PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_
#define PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_

// Finds the signatures and attestations of one digest in a repository, and verifies them.
//
// One valid signature is enough, whatever else is there.
//
// Attestations are searched in three places ("storages"), in this order: the referrers API, the
// referrers fallback tag, and cosign's tag. They are taken from the first storage that has a
// verified attestation of the requested type. Policies judge attestations by their content, so all
// of them must be readable, in earlier storages too: one that could not be read might fail a
// condition. Attestations that declare another type are not read. If only the newest attestation is
// wanted and it has a signed time, later storages are searched too.

#include <cstdint>
#include <string>

#include "registry/repository.h"
#include "signature/notary.h"
#include "signature/verifier.h"

namespace portcullis::registry {

enum class Format : std::uint8_t { kCosignTag, kCosignReferrer, kBundle, kNotary, kOther };

struct Search {
  std::string digest;
  std::vector<Format> formats;  // the signature formats to accept
  std::string tag_prefix;
  // The type of attestation to find. If it is empty, the search is for a signature.
  std::string attestation_type;
  bool wants_only_newest = false;  // If true, only the newest of several attestations is returned.
  // If true, the search verifies nothing, and returns an empty string as soon as it finds a
  // signature or attestation.
  bool only_presence = false;
  // Only the verifier that `formats` needs has to be set.
  const signature::Verifier* cosign = nullptr;
  const signature::NotaryVerifier* notary = nullptr;
  signature::Environment environment;
};

// Runs the search. Returns an empty string if a signature was verified. For attestations, it
// returns a JSON object with the list `documents` and the fields of provider::AttestationPlace.
net::TaskResult FindVerified(const Search& search, Repository& repository, Client& client);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_SIGNATURE_SEARCH_H_
