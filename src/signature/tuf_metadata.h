#ifndef PORTCULLIS_SIGNATURE_TUF_METADATA_H_
#define PORTCULLIS_SIGNATURE_TUF_METADATA_H_

// One signed metadata file of The Update Framework.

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
  std::int64_t expires = 0;
};

// The result lives in `arena`.
base::Result<TufMetadata> ParseTufMetadata(std::string_view text, const std::string& role,
                                           base::Arena& arena);

// The threshold of distinct keys that `root` sets for the role must have signed `metadata`.
base::Result<void> CheckThreshold(const TufMetadata& metadata, const TufMetadata& root);

// The bytes that are signed. Fails for a number that is not an integer.
base::Result<void> AppendCanonicalJson(const doc::Value& value, std::string& out);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TUF_METADATA_H_
