#include "lookup/look_up_access.h"

namespace portcullis::lookup {

LookUpAccess AccessTo(const provider::ResourceName& resource, std::optional<std::string_view> ns,
                      bool is_tenant, const std::vector<AllowedLookUp>& allowed,
                      const world::DocumentKyvernoContext& files) {
  LookUpAccess out;
  for (const AllowedLookUp& item : allowed) {
    if (item.group != resource.group || item.resource != resource.resource) continue;
    if (item.is_from_role && is_tenant) continue;
    if (item.ns.empty() || !ns || item.ns == *ns) out.namespaces.push_back(item.ns);
  }
  out.is_refused = out.namespaces.empty() && !files.HasAll(resource);
  return out;
}

}  // namespace portcullis::lookup
