#ifndef PORTCULLIS_BASELINE_DIGESTS_H_
#define PORTCULLIS_BASELINE_DIGESTS_H_

// Computes the field paths and digests that baseline entries store. Users have committed the
// results, so they must never change. No digest depends on a Secret's value, because an attacker
// could find the value by hashing guesses. Pure functions.

#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::baseline {

std::string ShortDigest(std::string_view text);

// The path with the names of list items in place of their numbers, where they have one:
// `spec.containers[app].image`. The order of containers says nothing.
std::string StablePath(const doc::Value& object, std::string_view path);
// `ports[].port` for `ports[1].port`.
std::string WithoutIndexes(std::string path);

// `HOST/app` for `HOST/app:1@sha256:...`.
std::string_view RepositoryOfImage(std::string_view image);

// A Secret with the same keys, and no values. Any other object is returned as it is.
doc::Value WithoutSecretValues(const doc::Value& object, base::Arena& arena);

// A digest of the string, number or flat map (such as a hostPath) at `path`; empty for other values
// and for Secrets. An image counts without tag and digest, so that a new version is no new finding.
std::string ValueDigest(const doc::Value& object, std::string_view path);

// A digest of a whole object, after `prefix`.
std::string ObjectDigest(const doc::Value& object, std::string_view prefix = {});

// A digest of the names and types of the object's fields, without labels and annotations.
std::string FieldsDigest(const doc::Value& object);
// Like FieldsDigest, but leaves out the free-form Helm values of a Flux or Argo CD release.
std::string ReleaseFieldsDigest(const doc::Value& release);

// `HOST/app:VERSION` for `HOST/app:1`. An image without a version, or with `latest`, stays as it
// is.
std::string WithoutImageVersion(std::string_view image);

// What the digest of an unchecked input leaves out.
struct DigestRules {
  // Whether the setting is a version or a number of replicas.
  bool (*is_routine)(std::string_view name, const doc::Value& value);
  // Returns the text to hash for a string with this key. For an image, it omits the version.
  std::string (*string_text)(std::string_view key, std::string_view text);
  // Returns the text to hash for a document that cannot be parsed.
  std::string (*unparsed_text)(std::string_view text);
};
extern const DigestRules kDigestRules;

// Whether the setting is an image's tag or digest, or a number of replicas, by the usual names.
bool IsTagOrReplicas(std::string_view name, const doc::Value& value);

// A digest of values that nothing has checked. It leaves out what routine commits change: the
// versions, unless they become `latest`, and the numbers of replicas.
std::string UnreadDigest(const doc::Value& values, const DigestRules& rules = kDigestRules);
// Parses YAML texts and hashes them in that way. Their order does not matter. A text that cannot be
// parsed is hashed as `rules.unparsed_text` returns it.
std::string UnreadDigest(std::span<const std::string> texts,
                         const DigestRules& rules = kDigestRules);
// A digest of texts as they are written, in any order, apart from the Secrets in them.
std::string TextsDigest(std::span<const std::string> texts,
                        const DigestRules& rules = kDigestRules);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_DIGESTS_H_
