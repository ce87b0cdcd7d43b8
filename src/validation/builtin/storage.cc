// The API server's validation rules for PersistentVolumes, PersistentVolumeClaims, StorageClasses
// and the CSI kinds. Most functions are named after what they check, and the rule tables below (see
// rules.h) apply them to fields.

#include <map>
#include <set>

#include "go/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

// Checks that ReadWriteOncePod is not combined with another access mode.
void ExclusiveAccess(const Node& modes) {
  if (modes.Contains("ReadWriteOncePod") &&
      (modes.Contains("ReadWriteOnce") || modes.Contains("ReadOnlyMany") ||
       modes.Contains("ReadWriteMany")))
    modes.Forbidden("may not use ReadWriteOncePod with other access modes");
}

void Capacity(const Node& capacity) {
  if (!capacity) capacity.Required();
  if (!capacity["storage"] || capacity.Count() > 1) capacity.NotSupported("storage");
  for (const Node& amount : capacity.Each()) {
    if (amount.Amount().Sign() < 0) amount.Invalid("must be a valid resource quantity");
    Positive(amount);
  }
}

void PersistentVolume(const Node& spec) {
  OneType(spec, kPersistentSources, "volume");
  if (spec["local"] && !spec["nodeAffinity"])
    spec["nodeAffinity"].Required("Local volume requires node affinity");
  const Node reclaim = spec["persistentVolumeReclaimPolicy"];
  if (reclaim == "Recycle" && MatchesPattern(spec["hostPath"]["path"].Text(), R"((/\.?)+)"))
    reclaim.Forbidden("may not be 'recycle' for a hostPath mount of '/'");
  const Node attributes = spec["volumeAttributesClassName"];
  if (attributes && attributes.IsEmpty()) attributes.Required("an empty string is disallowed");
  if (attributes && !spec["csi"])
    spec["csi"].Required("has to be specified when using volumeAttributesClassName");
}

void DataSource(const Node& source) {
  for (const std::string_view field : {"name", "kind"}) {
    if (source[field].IsEmpty()) source[field].Required();
  }
  if (!source["namespace"].IsEmpty()) DnsLabel(source["namespace"]);
  if (!source["apiGroup"].IsEmpty()) return Subdomain(source["apiGroup"]);
  if (source["kind"] != "PersistentVolumeClaim")
    source["kind"].Unnamed().Invalid(
        "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
}

void Claim(const Node& spec) {
  const Node size = spec["resources"]["requests"].Unnamed().Key("storage");
  if (size) {
    Positive(size);
  } else {
    size.Required();
  }
  const Node source = spec["dataSource"].Unnamed();
  const Node reference = spec["dataSourceRef"];
  if (!source || !reference) return;
  if (!reference["namespace"].IsEmpty())
    return source.Invalid("may not be specified when dataSourceRef.namespace is specified");
  for (const std::string_view field : {"apiGroup", "kind", "name"}) {
    if (!doc::DataEqual(source[field].value(), reference[field].value()))
      return source.Invalid("must match dataSourceRef");
  }
}

void Provisioner(const Node& name) { QualifiedName(name.With(go::ToLower(name.Text()))); }

void ClassParameters(const Node& parameters) {
  if (parameters.Count() > 512) return parameters.TooLong(512);
  if (parameters[""]) parameters.With("").Invalid("field can not be empty.");
  if (TotalSize(parameters) > 262'144) parameters.TooLong(262'144);
}

void AllowedTopologies(const Node& terms) {
  using Term = std::map<std::string_view, std::set<std::string_view>>;
  // The set starts with an empty term, because the API server reports an empty term as a duplicate.
  std::set<Term> seen = {Term()};
  for (const Node& term : terms.Each()) {
    const Node requirements = term["matchLabelExpressions"];
    UniqueBy(requirements, "key");
    Term meaning;
    for (const Node& requirement : requirements.Each()) {
      auto& values = meaning[requirement["key"].Text()];
      for (const Node& value : requirement["values"].Each()) values.insert(value.Text());
    }
    if (!seen.insert(meaning).second) requirements.With("").Duplicate();
  }
}

void DriverSettings(const Node& spec) {
  NameSet audiences;
  for (const Node& request : spec["tokenRequests"].Each()) {
    const Node seconds = request["expirationSeconds"];
    if (!audiences.insert(request["audience"].Text()).second) {
      request["audience"].Duplicate();
    } else if (seconds && seconds.Int() < 600) {
      seconds.Invalid("may not specify a duration less than 10 minutes");
    } else if (seconds.Int() > std::int64_t{1} << 32) {
      seconds.Invalid("may not specify a duration larger than 2^32 seconds");
    }
  }
  for (const Node& mode : spec["volumeLifecycleModes"].Each()) {
    if (mode != "Persistent" && mode != "Ephemeral")
      mode.Unnamed().NotSupported("Persistent Ephemeral");
  }
  if (const Node period = spec["nodeAllocatableUpdatePeriodSeconds"]; period && period.Int() < 10)
    period.Invalid("must be greater than or equal to 10 seconds");
  if (const Node in_secrets = spec["serviceAccountTokenInSecrets"]; in_secrets && audiences.empty())
    in_secrets.Invalid("serviceAccountTokenInSecrets is set but no tokenRequests are specified");
}

constexpr std::string_view kVolumeAndClaim = "PersistentVolumeSpec PersistentVolumeClaimSpec";

constexpr Rule kStorageRows[] = {
    {kVolumeAndClaim, "accessModes", kEach,
     "ReadOnlyMany ReadWriteMany ReadWriteOnce ReadWriteOncePod"},
    {kVolumeAndClaim, "storageClassName", kIfFilled, Subdomain},
    {kVolumeAndClaim, "volumeAttributesClassName", kIfFilled,
     [](const Node& name) {
       if (!schema::TargetLacks("VolumeAttributesClass")) Subdomain(name);
     }},
    {kVolumeAndClaim, "volumeMode", kIfSet, "Block Filesystem"},
    {"PersistentVolumeSpec", "accessModes", kRequired, ExclusiveAccess},
    {"PersistentVolumeSpec", "capacity", kAlways, Capacity},
    {"PersistentVolumeSpec", "persistentVolumeReclaimPolicy", kIfSet, "Delete Recycle Retain"},
    {"PersistentVolumeSpec", PersistentVolume},
    {"VolumeNodeAffinity", "required", kRequired, Check{},
     "must specify required node constraints"},
    {"PersistentVolumeClaimSpec", "accessModes", kRequired, ExclusiveAccess,
     "at least 1 access mode is required"},
    {"PersistentVolumeClaimSpec", "selector", kIfSet, Selector},
    {"PersistentVolumeClaimSpec", "dataSource dataSourceRef", kIfSet, DataSource},
    {"PersistentVolumeClaimSpec", Claim},
    {"TopologySelectorLabelRequirement", "key", kAlways, QualifiedName},
    {"TopologySelectorLabelRequirement", "values", kRequired, UniqueItems},
};

// Checks a CSI driver's topologyKeys. Like the API server, it reports errors at the driver and not
// at the key.
void TopologyKeys(const Node& driver) {
  NameSet seen;
  for (const Node& key : driver["topologyKeys"].Each()) {
    if (!seen.insert(key.Text()).second) driver.With(key.Text()).Duplicate();
    QualifiedName(driver.With(key.Text()));
  }
}

constexpr Rule kStorageClassRows[] = {
    {"StorageClass", "provisioner", kRequired, Provisioner},
    {"StorageClass", "parameters", kIfSet, ClassParameters},
    {"StorageClass", "reclaimPolicy", kIfFilled, "Delete Retain"},
    {"StorageClass", "volumeBindingMode", kIfSet, "Immediate WaitForFirstConsumer"},
    {"StorageClass", "allowedTopologies", kIfSet, AllowedTopologies},
    {"VolumeAttributesClass", "driverName", kRequired, Provisioner},
    {"VolumeAttributesClass", "parameters", kRequired, ClassParameters,
     "must contain at least one key/value pair"},
    {"CSIDriverSpec", "fsGroupPolicy", kIfSet, "File None ReadWriteOnceWithFSType"},
    {"CSIDriverSpec", DriverSettings},
    {"CSINodeSpec", "drivers", kIfSet, UniqueNames},
    {"CSINodeDriver", "name", kRequired, CsiDriver},
    {"CSINodeDriver", "nodeID", kRequired},
    {"CSINodeDriver", TopologyKeys},
    {"VolumeNodeResources", "count", kIfSet, NonNegative},
};

}  // namespace

constinit const RuleTable kStorageRules{"core.v1", kStorageRows};
constinit const RuleTable kStorageClassRules{"storage.v1", kStorageClassRows};

}  // namespace portcullis::validation
