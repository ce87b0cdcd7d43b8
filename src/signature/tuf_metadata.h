#ifndef PORTCULLIS_SIGNATURE_TUF_METADATA_H_
#define PORTCULLIS_SIGNATURE_TUF_METADATA_H_

// Parses and verifies the signed metadata files of The Update Framework (TUF).

#include <cstdint>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::signature {

struct TufMetadata {
  std::string role;
  std::string_view text;
  doc::Value document;
  doc::Value fields;  // the part that is signed
  std::int64_t version = 0;
  std::int64_t expires_unix_seconds = 0;
};

// Parses the metadata file of `role`, without verifying its signatures. The result points into
// `arena`.
base::Result<TufMetadata> ParseTufMetadata(std::string_view text, const std::string& role,
                                           base::Arena& arena);

// Checks that `metadata` is signed by as many distinct keys as `root` requires for its role.
base::Result<void> CheckThreshold(const TufMetadata& metadata, const TufMetadata& root);

// Appends `value` as canonical JSON, which is the form that TUF signs. Fails for a number that is
// not an integer.
base::Result<void> AppendCanonicalJson(const doc::Value& value, std::string& out);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TUF_METADATA_H_
