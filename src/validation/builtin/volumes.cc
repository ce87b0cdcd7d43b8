// The API server's validation rules for the volume sources of Pods and PersistentVolumes. Most
// functions are named after what they check, and the rule table below (see rules.h) applies them to
// fields.

#include "base/strings.h"
#include "go/text.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void Volume(const Node& volume) {
  if (volume.Count() != 2) {  // A valid volume has two fields: its name and one source.
    OneType(volume,
            "emptyDir hostPath gitRepo gcePersistentDisk awsElasticBlockStore secret nfs iscsi "
            "glusterfs flocker persistentVolumeClaim rbd cinder cephfs quobyte downwardAPI fc "
            "flexVolume configMap azureFile vsphereVolume photonPersistentDisk portworxVolume "
            "azureDisk storageos projected scaleIO csi ephemeral image",
            "volume");
  }
}

// Checks the length of the iSCSI interface name, which is built from the volume's name and the
// target portal.
void IscsiInterface(const Node& owner) {
  const Node source = owner["iscsi"];
  if (!source["initiatorName"]) return;
  const Node name = owner["name"] ? owner["name"] : owner.Root()["metadata"]["name"];
  const Node portal = source["targetPortal"];
  if (name.Text().size() + portal.Text().size() < 64) return;
  (owner["name"] ? name : portal.Unnamed().Field("targetportal", portal.value()))
      .Invalid(
          "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if "
          "iscsi.initiatorName is specified.");
}

void FileMode(const Node& mode) {
  if (mode.Int() < 0 || mode.Int() > 0777)
    mode.Invalid("must be a number between 0 and 0777 (octal), both inclusive");
}

void DirectoryMode(const Node& mode) {
  if (mode.Int() < 0 || mode.Int() > 01777)
    mode.Invalid("must be a number between 0 and 01777 (octal), both inclusive");
}

// Checks the path of a file in a volume. The kubelet reserves names that start with "..".
void FilePath(const Node& path) {
  RelativePath(path);
  if (path.Text().starts_with("..") && !path.Text().starts_with("../"))
    path.Invalid("must not start with '..'");
}

void SizeLimit(const Node& limit) {
  if (limit.Amount().Sign() < 0)
    limit.Forbidden("SizeLimit field must be a valid resource quantity");
}

void DownwardFile(const Node& file) {
  const Node resource = file["resourceFieldRef"];
  if (const Node field = file["fieldRef"]) {
    DownwardField(
        field,
        "metadata.annotations metadata.labels metadata.name metadata.namespace metadata.uid");
    if (resource)
      file.With("resource")
          .Invalid("fieldRef and resourceFieldRef can not be specified simultaneously");
  } else if (!resource) {
    file.Required("one of fieldRef and resourceFieldRef is required");
  } else if (!resource["containerName"]) {
    resource["containerName"].Required();
  }
}

// Checks a projected volume: a source may have only one type, and file paths must not collide.
void Projection(const Node& projected) {
  NameSet paths;
  for (const Node& source : projected["sources"].Each()) {
    if (source.Count() > 1) source.Forbidden("may not specify more than 1 volume type per source");
    for (const Node& content : source.Each()) {
      const auto claim = [&](const Node& path) {
        if (path.IsEmpty() || paths.insert(path.Text()).second) return;
        projected
            .With(IsOneOf(content.name(), "secret configMap") ? content["name"].Text()
                                                              : path.Text())
            .Invalid("conflicting duplicate paths");
      };
      for (const Node& item : content["items"].Each()) claim(item["path"]);
      if (content.name() == "clusterTrustBundle") claim(content["path"]);
      if (content.name() != "podCertificate") continue;
      for (const std::string_view field :
           {"credentialBundlePath", "keyPath", "certificateChainPath"})
        claim(content[field]);
    }
  }
}

void TokenLifetime(const Node& seconds) {
  if (seconds.Int() < 600) seconds.Invalid("may not specify a duration less than 10 minutes");
  if (seconds.Int() > std::int64_t{1} << 32)
    seconds.Invalid("may not specify a duration larger than 2^32 seconds");
}

void TrustBundle(const Node& bundle) {
  const Node name = bundle["name"];
  const Node signer = bundle["signerName"];
  if (name && signer) return bundle.Invalid("only one of name and signerName may be used");
  if (!name && !signer) return bundle.Required("either name or signerName must be specified");
  if (signer) {
    if (signer.IsEmpty()) signer.Required("must be a valid signer name");
    return SignerName(signer);
  }
  if (name.IsEmpty()) name.Required("must be a valid object name");
  for (const std::string& message :
       schema::ValidateDns1123Subdomain(base::Split(name.Text(), ':').back()))
    name.Invalid("not a valid clustertrustbundlename: " + message);
  if (bundle["labelSelector"])
    bundle["labelSelector"].Invalid("labelSelector must be unset if name is specified");
}

void PodCertificate(const Node& certificate) {
  if (certificate.CountSet("credentialBundlePath keyPath certificateChainPath") == 0)
    certificate.Required(
        "specify at least one of credentialBundlePath, keyPath, and certificateChainPath");
  for (const Node& annotation : certificate["userAnnotations"].Each()) {
    if (!annotation.name().contains("/"))
      annotation.Unnamed()
          .With(annotation.name())
          .Invalid("must be a domain-prefixed key (such as \"acme.io/foo\")");
  }
  const Node seconds = certificate["maxExpirationSeconds"];
  const int most =
      86'400 *
      (MatchesPattern(certificate["signerName"].Text(), R"(([^/]*\.)?kubernetes\.io/.*)") ? 1 : 91);
  if (seconds && seconds.Int() < 3600)
    seconds.Invalid("if provided, maxExpirationSeconds must be >= 3600");
  if (seconds.Int() > most)
    seconds.Invalid(Cat("if provided, maxExpirationSeconds must be <= ", most));
}

void IscsiName(const Node& name) {
  const std::string_view scheme = name.Text().substr(0, 3);
  const bool known = IsOneOf(scheme, "iqn eui naa");
  if (known &&
      MatchesPattern(
          name.Text(),
          R"(iqn\.\d{4}-\d\d\.[-.[:alnum:]]+:[^,;*&$|\s]+|eui.[[:alnum:]]{16}|naa.[[:alnum:]]{32})"))
    return;
  name.Invalid(known || name.Root()["kind"] == "PersistentVolume"
                   ? "must be valid format"
                   : "must be valid format starting with iqn, eui, or naa");
}

void IscsiSecret(const Node& source) {
  if (source.CountSet("chapAuthDiscovery chapAuthSession") != 0 && !source["secretRef"])
    source["secretRef"].Required();
}

void FibreChannel(const Node& source) {
  const Node targets = source["targetWWNs"];
  if (!targets) {
    if (!source["wwids"]) targets.Required("must specify either targetWWNs or wwids, but not both");
    return;
  }
  if (source["wwids"]) targets.Invalid("targetWWNs and wwids can not be specified simultaneously");
  if (!source["lun"]) source["lun"].Required("lun is required if targetWWNs is specified");
  InRange(source["lun"], 0, 255);
}

void Flocker(const Node& source) {
  if (source.IsEmpty()) source.Required("one of datasetName and datasetUUID is required");
  if (source.Count() > 1)
    source.With("resource")
        .Invalid("datasetName and datasetUUID can not be specified simultaneously");
  if (source["datasetName"].Text().contains("/"))
    source["datasetName"].Invalid("must not contain '/'");
}

void Quobyte(const Node& source) {
  constexpr std::string_view kPairs =
      "must be a host:port pair or multiple pairs separated by commas";
  const Node registry = source["registry"];
  if (registry.IsEmpty()) return registry.Required(kPairs);
  if (source["tenant"].Text().size() > 64)
    source["tenant"].Required("must be a UUID and may not exceed a length of 64 characters");
  for (const std::string_view pair : base::Split(registry.Text(), ',')) {
    if (!MatchesPattern(pair, R"((\[[^\[\]]*\]|[^:\[\]]*):[^:\[\]]*)")) registry.Invalid(kPairs);
  }
}

void FlexOption(const Node& option) {
  if (MatchesPattern(option.name(), R"((?i)([^/]*\.)?(kubernetes|k8s)\.io(/.*)?)"))
    option.With(option.name()).Invalid("kubernetes.io and k8s.io namespaces are reserved");
}

void AzureDiskUri(const Node& source) {
  const Node uri = source["diskURI"];
  const bool managed = source["kind"] == "Managed";
  if (uri.Text().starts_with(managed ? "/subscriptions/" : "https://")) return;
  uri.NotSupported(
      managed ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/"
                "disks/{disk-id}"
              : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd");
}

void HasName(const Node& reference) { NotEmpty(reference["name"]); }

void HasNameAndNamespace(const Node& reference) {
  HasName(reference);
  NotEmpty(reference["namespace"]);
}

void InlineCsiSecret(const Node& reference) {
  HasName(reference);
  if (reference["name"]) Subdomain(reference.Unnamed()["name"]);
}

void CsiSecret(const Node& reference) {
  HasNameAndNamespace(reference);
  if (reference["name"]) Subdomain(reference["name"]);
  if (reference["namespace"]) DnsLabel(reference["namespace"]);
}

void ClaimTemplateMetadata(const Node& metadata) {
  Labels(metadata["labels"]);
  Annotations(metadata["annotations"]);
  for (const Node& field : metadata.Each()) {
    if (field && !IsOneOf(field.name(), "labels annotations"))
      metadata[field.name()].Forbidden("cannot be set");
  }
}

constexpr Rule kVolumeRows[] = {
    {"Volume", "name", kRequired, DnsLabel},
    {"Volume", Volume},
    {"Volume PersistentVolumeSpec", IscsiInterface},
    {"EmptyDirVolumeSource", "sizeLimit", kIfSet, SizeLimit},
    {"EmptyDirVolumeSource", "mode", kIfSet, DirectoryMode},
    {"HostPathVolumeSource LocalVolumeSource", "path", kRequired, NoBacksteps},
    // The leading space in the list of values makes the empty string an allowed value.
    {"HostPathVolumeSource", "type", kIfSet,
     " BlockDevice CharDevice Directory DirectoryOrCreate File FileOrCreate Socket"},
    {"SecretVolumeSource", "secretName", kRequired},
    {"ConfigMapVolumeSource ConfigMapProjection SecretProjection", "name", kRequired},
    {"SecretVolumeSource ConfigMapVolumeSource DownwardAPIVolumeSource ProjectedVolumeSource",
     "defaultMode", kIfSet, FileMode},
    {"SecretVolumeSource ConfigMapVolumeSource DownwardAPIVolumeSource ProjectedVolumeSource",
     "defaultUser", kIfSet, Between<0, INT32_MAX>},
    {"KeyToPath DownwardAPIVolumeFile ServiceAccountTokenProjection ClusterTrustBundleProjection "
     "PodCertificateProjection",
     "user", kIfSet, Between<0, INT32_MAX>},
    {"KeyToPath", "key", kRequired},
    {"KeyToPath DownwardAPIVolumeFile ServiceAccountTokenProjection ClusterTrustBundleProjection",
     "path", kRequired, FilePath},
    {"KeyToPath DownwardAPIVolumeFile", "mode", kIfSet, FileMode},
    {"DownwardAPIVolumeFile", DownwardFile},
    {"ProjectedVolumeSource", Projection},
    {"ServiceAccountTokenProjection", "expirationSeconds", kIfSet, TokenLifetime},
    {"ClusterTrustBundleProjection", "labelSelector", kIfSet, Selector},
    {"ClusterTrustBundleProjection", TrustBundle},
    {"PodCertificateProjection", "signerName", kAlways, SignerName},
    {"PodCertificateProjection", "keyType", kAlways,
     "RSA3072 RSA4096 ECDSAP256 ECDSAP384 ECDSAP521 ED25519"},
    {"PodCertificateProjection", "credentialBundlePath keyPath certificateChainPath", kIfSet,
     FilePath},
    {"PodCertificateProjection", "userAnnotations", kIfSet, Annotations},
    {"PodCertificateProjection", PodCertificate},
    {"PersistentVolumeClaimVolumeSource", "claimName", kRequired},
    {"EphemeralVolumeSource", "volumeClaimTemplate", kRequired},
    {"PersistentVolumeClaimTemplate", "metadata", kIfSet, ClaimTemplateMetadata},
    {"ImageVolumeSource", "reference", kRequired},
    {"ImageVolumeSource", "pullPolicy", kIfSet, "Always IfNotPresent Never"},
    {"CSIVolumeSource CSIPersistentVolumeSource", "driver", kRequired, CsiDriver},
    {"CSIVolumeSource", "nodePublishSecretRef", kIfSet, InlineCsiSecret},
    {"CSIPersistentVolumeSource", "volumeHandle", kRequired},
    {"CSIPersistentVolumeSource",
     "controllerPublishSecretRef controllerExpandSecretRef nodePublishSecretRef "
     "nodeExpandSecretRef",
     kIfSet, CsiSecret},
    {"NFSVolumeSource", "server path", kRequired},
    {"NFSVolumeSource", "path", kAlways, AbsolutePath},
    {"GitRepoVolumeSource", "repository", kRequired},
    {"GitRepoVolumeSource", "directory", kIfSet, RelativePath},
    {"ISCSIVolumeSource ISCSIPersistentVolumeSource", "targetPortal", kRequired},
    {"ISCSIVolumeSource ISCSIPersistentVolumeSource", "iqn", kRequired, IscsiName},
    {"ISCSIVolumeSource ISCSIPersistentVolumeSource", "initiatorName", kIfSet, IscsiName},
    {"ISCSIVolumeSource ISCSIPersistentVolumeSource", "lun", kIfSet, Between<0, 255>},
    {"ISCSIVolumeSource ISCSIPersistentVolumeSource", IscsiSecret},
    {"ISCSIPersistentVolumeSource CinderVolumeSource StorageOSVolumeSource", "secretRef", kIfSet,
     HasName},
    {"CinderPersistentVolumeSource StorageOSPersistentVolumeSource", "secretRef", kIfSet,
     HasNameAndNamespace},
    {"FCVolumeSource", FibreChannel},
    {"FlockerVolumeSource", Flocker},
    {"QuobyteVolumeSource", "volume", kRequired},
    {"QuobyteVolumeSource", Quobyte},
    {"GCEPersistentDiskVolumeSource", "pdName", kRequired},
    {"GCEPersistentDiskVolumeSource AWSElasticBlockStoreVolumeSource", "partition", kIfSet,
     Between<1, 255>},
    {"AWSElasticBlockStoreVolumeSource CinderVolumeSource CinderPersistentVolumeSource "
     "PortworxVolumeSource",
     "volumeID", kRequired},
    {"GlusterfsVolumeSource GlusterfsPersistentVolumeSource", "endpoints path", kRequired},
    {"GlusterfsPersistentVolumeSource", "endpointsNamespace", kIfSet, DnsLabel},
    {"RBDVolumeSource RBDPersistentVolumeSource", "monitors image", kRequired},
    {"CephFSVolumeSource CephFSPersistentVolumeSource", "monitors", kRequired},
    {"FlexVolumeSource FlexPersistentVolumeSource", "driver", kRequired},
    {"FlexVolumeSource FlexPersistentVolumeSource", "options", kEach, FlexOption},
    {"AzureFileVolumeSource AzureFilePersistentVolumeSource", "secretName shareName", kRequired},
    {"AzureFilePersistentVolumeSource", "secretNamespace", kIfSet, NotEmpty},
    {"AzureDiskVolumeSource", "diskName diskURI", kRequired},
    {"AzureDiskVolumeSource", "cachingMode", kIfSet, "None ReadOnly ReadWrite"},
    {"AzureDiskVolumeSource", "kind", kIfSet, "Dedicated Managed Shared"},
    {"AzureDiskVolumeSource", AzureDiskUri},
    {"VsphereVirtualDiskVolumeSource", "volumePath", kRequired},
    {"PhotonPersistentDiskVolumeSource", "pdID", kRequired},
    {"ScaleIOVolumeSource ScaleIOPersistentVolumeSource", "gateway system volumeName", kRequired},
    {"StorageOSVolumeSource StorageOSPersistentVolumeSource", "volumeName", kRequired, DnsLabel},
    {"StorageOSVolumeSource StorageOSPersistentVolumeSource", "volumeNamespace", kIfSet, DnsLabel},
};

}  // namespace

void SignerName(const Node& name) {
  if (name.IsEmpty()) return name.Required();
  const std::vector<std::string_view> parts = base::Split(name.Text(), '/');
  if (parts.size() != 2)
    return name.Invalid(
        "must be a fully qualified domain and path of the form 'example.com/signer-name'");
  if (parts[0].size() > 253) name.TooLong(253);
  for (const bool domain : {true, false}) {
    const std::string_view part = parts[domain ? 0 : 1];
    for (const std::string_view label : base::Split(part, '.')) {
      const schema::Messages messages =
          domain ? schema::ValidateDns1123Label(label) : schema::ValidateDns1123Subdomain(label);
      for (const std::string& message : messages)
        name.With(part).Invalid(Cat("validating label ", go::GoQuote(label), ": ", message));
      if (!messages.empty()) break;
    }
  }
  if (!parts[0].contains("."))
    name.With(parts[0]).Invalid("should be a domain with at least two segments separated by dots");
  if (name.Text().size() > 571) name.TooLong(571);
}

constinit const RuleTable kVolumeRules{"core.v1", kVolumeRows};

void CsiDriver(const Node& name) {
  if (name.Text().size() > 63) name.TooLong(63);
  name.InvalidFor(schema::ValidateDns1123Subdomain(go::ToLower(name.Text())));
}

}  // namespace portcullis::validation
