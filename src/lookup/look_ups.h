#ifndef PORTCULLIS_LOOKUP_LOOK_UPS_H_
#define PORTCULLIS_LOOKUP_LOOK_UPS_H_

// What policies may read in a cluster, and what the server watches for them. Parameters of
// cluster-wide policies are allowed, since their authors administer the cluster; everything else
// needs `--look-up configmaps,apps/deployments,secrets@shop`.
//
// Parameters that are Secrets need --secret-parameters or --look-up. RBAC alone must not decide,
// because the webhook may share the controllers' account, and its clients see what policies read.
//
// Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "engine/snapshot.h"
#include "world/kyverno_context.h"
#include "world/policy_reads.h"

namespace portcullis::lookup {

// A kind of objects and where the API has them.
struct ClusterResource {
  std::string api_version;  // "apps/v1"
  std::string kind;
  std::string path;  // "/apis/apps/v1/deployments"
  // Nothing is in force without them. What else the server may not read is not there.
  bool required = true;
  // They are read by policies, and are none themselves.
  bool is_data = false;
  std::string ns = {};  // the only namespace to look at
  // The objects are read live. A watch that selects none of them reveals missing RBAC permissions.
  bool is_probe = false;
  bool operator==(const ClusterResource&) const = default;
};

inline constexpr const char* kNotAllowed = "--look-up does not allow it";
inline constexpr const char* kNoSecretParameters =
    "parameters that are Secrets need --secret-parameters, or secrets in the chart value "
    "parameters";

// "configmaps", "apps/deployments".
std::string LookUpName(std::string_view group, std::string_view resource);
// Namespaces and RBAC objects, which are watched for all policies.
bool IsAlwaysAllowed(std::string_view group, std::string_view resource);
bool IsSecrets(std::string_view group, std::string_view resource);

// As AllowedLookUp::resource, leaves the decision to RBAC. No flag can spell it.
inline constexpr std::string_view kEveryResource = "*/*";

// One that the operator allows.
struct AllowedLookUp {
  std::string group;
  std::string resource;
  std::string ns;  // empty: in all namespaces
  // By role_look_ups.h: only for cluster-wide policies, and without subresources.
  bool is_from_role = false;
  bool operator==(const AllowedLookUp&) const = default;
};
// Error: a word that names no resource, or one that Kubernetes does not have.
base::Result<std::vector<AllowedLookUp>> ParseLookUps(const std::vector<std::string>& words);
// Why there is nothing to look up, with the option's name; empty: there is such a resource.
std::string ProblemOf(const AllowedLookUp& item, const schema::TypeTable& types);

// What a policy asks for in vain.
struct Unreadable {
  std::string what;  // "apps/deployments"
  std::string why;   // "--look-up does not allow it"
  world::Reader reader;
  bool operator==(const Unreadable&) const = default;
};

struct WantedObjects {
  struct Item {
    ClusterResource resource;
    std::vector<world::Reader> readers;  // the policies that need it
    bool operator==(const Item&) const = default;
  };
  std::vector<Item> params;
  std::vector<Item> look_ups;
  std::vector<Unreadable> refused;
};

// `loaded` has the kinds that the cluster defines. Nothing is refused that its files have, of which
// `files` are the look-ups. Unless `cached`, only parameters and GlobalContextEntries are kept in
// memory. `secret_parameters` is the flag of that name.
WantedObjects ChooseObjects(const world::PolicyReads& reads, const engine::Snapshot& loaded,
                            const world::DocumentKyvernoContext& files,
                            const std::vector<AllowedLookUp>& allowed, bool cached,
                            bool secret_parameters);

// The same without a cluster: what policies read that is not among the files.
std::vector<Unreadable> MissingObjects(const world::PolicyReads& reads,
                                       const world::DocumentKyvernoContext& files);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_LOOK_UPS_H_
