#ifndef PORTCULLIS_BASELINE_DIGESTS_H_
#define PORTCULLIS_BASELINE_DIGESTS_H_

// Computes the field paths and digests that are stored in a baseline (the committed file of
// accepted findings). An entry stops matching when its digest changes, so most digests ignore
// routine edits, such as a new image tag.
//
// Users have committed these results, so the algorithms must never change. No digest may depend on
// a Secret's value, because an attacker could find the value by hashing guesses. All functions are
// pure.

#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::baseline {

// Returns the first 12 hexadecimal digits of the text's SHA-256 hash.
std::string ShortDigest(std::string_view text);

// Replaces list indexes in `path` with the items' names, where they have one, so that reordering a
// list changes nothing: `spec.containers[0].image` becomes `spec.containers[app].image`.
std::string StablePath(const doc::Value& object, std::string_view path);
// Removes the list indexes: `ports[1].port` becomes `ports[].port`.
std::string WithoutIndexes(std::string path);

// Removes the tag and digest: `ghcr.io/app:1@sha256:...` becomes `ghcr.io/app`.
std::string_view RepositoryOfImage(std::string_view image);

// Replaces each value of a Secret with "hidden". Any other object is returned unchanged.
doc::Value WithoutSecretValues(const doc::Value& object, base::Arena& arena);

// Returns a digest of the string, number or map of scalars (such as a hostPath) at `path`. An image
// is hashed without its tag and digest. The result is empty for other values, for maps in
// `metadata`, and for all fields of a Secret.
std::string ValueDigest(const doc::Value& object, std::string_view path);

// Returns a digest of `prefix` followed by the whole object, without a Secret's data.
std::string ObjectDigest(const doc::Value& object, std::string_view prefix = {});

// Returns a digest of the names and types of the object's fields, without labels and annotations.
std::string FieldsDigest(const doc::Value& object);
// Works like FieldsDigest for a Flux or Argo CD object, but also leaves out free-form fields such
// as Helm values.
std::string ReleaseFieldsDigest(const doc::Value& release);

// Replaces the tag and digest with a fixed word: `ghcr.io/app:1` becomes `ghcr.io/app:VERSION`. An
// image without a version, or with the tag `latest`, is returned unchanged.
std::string WithoutImageVersion(std::string_view image);

// Decides what is ignored when YAML texts are hashed. Older baseline formats have their own rules.
struct DigestRules {
  // Returns true for a setting that is left out, such as a version or a number of replicas.
  bool (*is_routine)(std::string_view name, const doc::Value& value);
  // Returns the text to hash for a string with this key. For an image, it omits the version.
  std::string (*string_text)(std::string_view key, std::string_view text);
  // Returns the text to hash for a document that cannot be parsed.
  std::string (*unparsed_text)(std::string_view text);
};
// The rules of the current baseline format.
extern const DigestRules kDigestRules;

// Returns true if the setting is an image's tag or digest, or a number of replicas, judging by
// names such as `tag` and `replicaCount`. Returns false for the value `latest`.
bool IsTagOrReplicas(std::string_view name, const doc::Value& value);

// Returns a digest of content that no policy has read, such as the values of a chart that was not
// rendered. It ignores numbers of replicas, and versions other than `latest`.
std::string UnreadDigest(const doc::Value& values, const DigestRules& rules = kDigestRules);
// Parses YAML texts and hashes them with the same omissions. The order of the texts does not
// matter.
std::string UnreadDigest(std::span<const std::string> texts,
                         const DigestRules& rules = kDigestRules);
// Returns a digest of the texts exactly as written, except that the values of Secrets are left out.
// The order of the texts does not matter.
std::string TextsDigest(std::span<const std::string> texts,
                        const DigestRules& rules = kDigestRules);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_DIGESTS_H_
