#ifndef PORTCULLIS_KUBE_CONTENT_DIGEST_H_
#define PORTCULLIS_KUBE_CONTENT_DIGEST_H_

// Tells whether a stored object is the one that an update has asked for, without keeping a copy of
// it. `serve --observe` logs the digest, and `migrate observed` compares it. Pure function.

#include <string>

#include "doc/value.h"

namespace portcullis::kube {

// Returns a digest of the object without its type, and without the parts that the API server and
// controllers write on their own: the status, the resourceVersion, the managedFields and a
// Deployment's revision.
std::string ContentDigest(const doc::Value& object);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_CONTENT_DIGEST_H_
