#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXISTING_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXISTING_H_

// The objects of the cluster that a rule names by kind and name: targets of mutations, sources and
// targets of `generate`. Asked from the provider of the request; what is found lives as long as
// that or lies in the arena of the request.

#include <span>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/kyverno/classic/match.h"
#include "provider/providers.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {

struct ObjectName {
  std::string_view api_version;  // "apps/v1"; empty: the version that the server prefers
  std::string_view kind;
  std::string_view ns;  // empty: the kind lives in no namespace; for a list: all of them
  std::string_view name;
};

// One object. Every other answer has a text; that of kNotFound is the API server's: `secrets "s"
// not found`.
provider::Lookup FindObject(const ObjectName& name, RequestContext& request);

struct Objects {
  std::span<const doc::Value> items;
  std::string_view error;  // not empty: nobody knows which there are
};
// The objects of the kind that match `selector`, which may be null. `name.name` is ignored.
Objects ListObjects(const ObjectName& name, const doc::Value* selector, RequestContext& request);

// The resources that a pattern such as `apps/*/Deployment` selects, each in the most preferred
// version that matches.
std::vector<const schema::Kind*> KindsMatching(const KindPattern& pattern,
                                               const schema::TypeTable& types);

// Gives a kind without an API group the group that it means where objects are deleted or
// permissions are granted: that of the built-in resource, or else that of the only custom one.
// Other patterns and unknown kinds stay as they are. If several groups remain, the error asks for
// one.
base::Result<KindPattern> ResolveGroup(KindPattern pattern, const schema::TypeTable& types);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXISTING_H_
