#ifndef PORTCULLIS_ANALYSIS_KEYS_H_
#define PORTCULLIS_ANALYSIS_KEYS_H_

// Finds the public keys that a policy's attestors name. The function is pure.

#include <map>
#include <string>

#include "base/error.h"
#include "doc/value.h"
#include "signature/kms_address.h"

namespace portcullis::analysis {

struct Keys {
  // The KMS keys that the policy may use, by the text of their address.
  std::map<std::string, signature::KmsAddress> in_kms;
  bool computes_kms_address = false;
  bool has_unusable_kms_address = false;
  // An error for each key that cannot verify anything under any settings, with its path and a hint.
  base::ErrorList unusable;
};

Keys KeysOf(const doc::Value& document);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_KEYS_H_
