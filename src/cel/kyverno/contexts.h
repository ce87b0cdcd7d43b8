#ifndef PORTCULLIS_CEL_KYVERNO_CONTEXTS_H_
#define PORTCULLIS_CEL_KYVERNO_CONTEXTS_H_

// What the functions `resource.*`, `http.*`, `globalContext.*`, `image.*` and `generator.*` of
// Kyverno's policies share (docs/spec/kyverno-cel-policies.md 10.1 to 10.4), what becomes of an
// object that a policy generates, and how a policy that verifies images is asked.
//
// Everything lives in the arena of the evaluation and belongs to its thread. Namespace kyverno is
// for the files of this folder.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "cel/eval/program.h"
#include "cel/lib/call_support.h"
#include "doc/value.h"
#include "provider/providers.h"

namespace portcullis::cel::kyverno {

inline constexpr Type kResourceType{TypeKind::kOpaque, "resource.Context", {}};
inline constexpr Type kHttpType{TypeKind::kOpaque, "http.Context", {}};
inline constexpr Type kGlobalContextType{TypeKind::kOpaque, "globalcontext.Context", {}};
inline constexpr Type kImageDataType{TypeKind::kOpaque, "imagedata.Context", {}};
inline constexpr Type kGeneratorType{TypeKind::kOpaque, "generator.Context", {}};
inline constexpr Type kGvrType{TypeKind::kOpaque, "schema.GroupVersionResource", {}};

// A context variable: knows for whom it was bound.
struct ContextRep : doc::HostRep {
  std::string_view policy_namespace;  // empty: a cluster policy
  std::string_view ca_bundle = {};    // of http.Client
  bool requires_success = false;      // see MakeHttpRequiringSuccess
};

struct GvrRep : doc::HostRep {
  provider::ResourceName name;
};

extern const CelHostType kResourceHost, kHttpHost, kGlobalContextHost, kImageDataHost,
    kGeneratorHost, kGvrHost;

inline const ContextRep& ContextOf(const doc::Value& value) {
  return *static_cast<const ContextRep*>(value.host());
}

// `prefix: text`; the answer of a look-up that failed.
doc::Value Failure(CallContext& context, std::string_view prefix, std::string_view text);

// The outside, or null.
const provider::KyvernoContext* Outside(CallContext& context);

// An image's metadata. An ImageValidatingPolicy reads it with its own credentials.
provider::Lookup LookUpImage(CallContext& context, std::string_view image);

// A group and version as `apiVersion` writes them; false with `error` set when it has more than one
// slash.
bool SplitApiVersion(std::string_view api_version, std::string_view& group,
                     std::string_view& version, std::string& error);

}  // namespace portcullis::cel::kyverno

namespace portcullis::cel {

// Returns a value for the variable `http`, whose calls fail unless the response has a 2xx status
// and a JSON body.
doc::Value MakeHttpRequiringSuccess(std::string_view policy_namespace, base::Arena& arena);

// Where a generated object goes.
struct GenerateTarget {
  std::string_view ns;                // first argument of Apply; empty: as the object says
  std::string_view policy_namespace;  // empty: a cluster policy
};

// What happens to an object between `generator.Apply` (or a template) and the cluster
// (docs/spec/kyverno-cel-policies.md 5.4): a list is taken apart, the namespace is set and compared
// with that of the policy, and fields that only stored objects have are dropped. The resulting
// objects are appended to `out`; they share parts with `object`. `outside` knows whether a kind
// lives in namespaces, and may be null. False with `error` set where the policy may not generate
// the object.
bool PrepareGenerated(const doc::Value& object, const GenerateTarget& target,
                      const provider::KyvernoContext* outside, base::Arena& arena,
                      std::vector<doc::Value>& out, std::string& error);

// The policy that verifies images, as its functions see it (docs/spec/kyverno-cel-policies.md 7.5):
// verifyImageSignatures asks it, and it remembers what was verified. One for each policy and
// request, used by one thread.
class ImageSession {
 public:
  virtual ~ImageSession() = default;
  // How many of the attestors verified the image: an int, or an error value.
  virtual doc::Value VerifySignatures(std::string_view image, std::span<const doc::Value> attestors,
                                      base::Arena& arena) = 0;
  virtual doc::Value VerifyAttestations(std::string_view image, std::string_view attestation,
                                        std::span<const doc::Value> attestors,
                                        base::Arena& arena) = 0;
  // The payload of an attestation that was verified in the same policy, or an error value.
  virtual doc::Value Payload(std::string_view image, std::string_view attestation,
                             base::Arena& arena) = 0;
  // Image data, read with the policy's credentials. Unknown: there is no registry access.
  virtual provider::Lookup Metadata(std::string_view /*image*/, base::Arena& /*arena*/) {
    return provider::Lookup::Unknown();
  }
};

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_KYVERNO_CONTEXTS_H_
