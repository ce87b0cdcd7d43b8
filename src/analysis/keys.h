#ifndef PORTCULLIS_ANALYSIS_KEYS_H_
#define PORTCULLIS_ANALYSIS_KEYS_H_

// The public keys that a policy's attestors name. Pure function.

#include <map>
#include <string>

#include "base/error.h"
#include "doc/value.h"
#include "signature/kms_address.h"

namespace portcullis::analysis {

struct Keys {
  std::map<std::string, signature::KmsAddress> in_kms;  // those that it may use, by their text
  bool computes_kms_address = false;
  bool has_unusable_kms_address = false;
  // Keys that verify nothing under any settings. Each has a path and a hint.
  base::ErrorList unusable;
};

Keys KeysOf(const doc::Value& document);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_KEYS_H_
