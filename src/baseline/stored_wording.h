#ifndef PORTCULLIS_BASELINE_STORED_WORDING_H_
#define PORTCULLIS_BASELINE_STORED_WORDING_H_

// A baseline entry for an invalid field holds a digest of the error's text. Users have committed
// these digests, so they must stay the same when Kubernetes rewords an error. Thread-safe.

#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::baseline {

// Returns `error` in the wording that baselines have always hashed, which is that of Kubernetes
// 1.37. `error` is the result of report::WhatIsWrong for the field of `object` at `path`.
std::string InStoredWording(std::string error, const doc::Value& object, std::string_view path);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_STORED_WORDING_H_
