#ifndef PORTCULLIS_MIGRATE_READING_H_
#define PORTCULLIS_MIGRATE_READING_H_

// Small helpers for the API objects that a migration reads and the documents that it writes.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/cluster_client.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "kube/reflector.h"

namespace portcullis::migrate {

using doc::FieldAt;
using doc::MapAt;
using doc::MapWithoutUnset;
using doc::StringsAt;
using doc::Value;
using kube::LabelsOf;
using kube::MetadataField;

inline constexpr std::string_view kRbacGroup = "rbac.authorization.k8s.io";

std::string NameOf(const Value& object);
// Returns the object's kind, namespace and name, such as "Deployment shop/web".
std::string Describe(const Value& object);
std::string_view AnnotationOf(const Value& object, std::string_view name);
// Returns the object's status condition of the type Ready, or an empty map if it has none.
Value ReadyConditionOf(const Value& object);
// Splits a text such as "a, b" at its commas, trims the items, and leaves out the empty ones.
std::vector<std::string> CommaItems(std::string_view text);
// Returns whether `item` is in the comma-separated list.
bool IsAmong(std::string_view comma_items, std::string_view item);

// Visits every value below `value` with its key. The items of a list have the key of the list.
using MemberVisit = std::function<void(std::string_view key, const Value& value)>;
void ForEachMember(const Value& value, const MemberVisit& visit, std::string_view key = {});

// Returns the texts as a list. Returns a null value if there are none, so that MapWithoutUnset
// leaves the list out.
template <typename Texts>
Value TextListOrNull(base::Arena& arena, const Texts& texts) {
  return texts.empty() ? Value() : doc::MakeStringList(arena, texts);
}

// Visits the objects of a resource in its preferred version, or none if the cluster does not serve
// the resource. It blocks on the API server.
base::Result<void> ListAll(background::ClusterClient& client, std::string_view group,
                           std::string_view plural, const background::ListOptions& options,
                           const std::function<void(const Value&)>& visit);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_READING_H_
