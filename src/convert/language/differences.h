#ifndef PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_
#define PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_

// Names the ways in which a converted policy can behave differently from its classic original. Each
// is the ID of a row in differences/table/convert.yaml. A translation reports one with
// Job::Differs, and the summary prints each once, with the policies that it affects.

#include <string_view>

namespace portcullis::convert::difference {

inline constexpr std::string_view kErrors = "convert-errors";
inline constexpr std::string_view kLookups = "convert-lookups";
inline constexpr std::string_view kComputedTexts = "convert-computed-texts";
inline constexpr std::string_view kLetterCase = "convert-letter-case";
inline constexpr std::string_view kSpelledPattern = "convert-spelled-pattern";
inline constexpr std::string_view kMessages = "convert-messages";
inline constexpr std::string_view kScaleDown = "convert-scale-down";
inline constexpr std::string_view kPodReleases = "convert-pod-releases";
inline constexpr std::string_view kOrder = "convert-order";
inline constexpr std::string_view kRepeatedItems = "convert-repeated-items";
inline constexpr std::string_view kNulls = "convert-nulls";
inline constexpr std::string_view kSignatureFormats = "convert-signature-formats";
inline constexpr std::string_view kCertificateTimestamps = "convert-certificate-timestamps";
inline constexpr std::string_view kImageAnnotation = "convert-image-annotation";
inline constexpr std::string_view kReplicationControllers = "convert-replication-controllers";
inline constexpr std::string_view kExceptionsInScans = "convert-exceptions-in-scans";
inline constexpr std::string_view kExemptions = "convert-exemptions";
inline constexpr std::string_view kWildcardValues = "convert-wildcard-values";
inline constexpr std::string_view kLiteralValues = "convert-literal-values";
inline constexpr std::string_view kSeveralAttestations = "convert-several-attestations";
inline constexpr std::string_view kNewestOfAttestors = "convert-newest-of-attestors";
inline constexpr std::string_view kUnloggedAttestations = "convert-unlogged-attestations";
inline constexpr std::string_view kInvalidImages = "convert-invalid-images";
inline constexpr std::string_view kNestedItems = "convert-nested-items";
inline constexpr std::string_view kServiceCalls = "convert-service-calls";
inline constexpr std::string_view kSkippedTriggers = "convert-skipped-triggers";
inline constexpr std::string_view kFailingTriggers = "convert-failing-triggers";
inline constexpr std::string_view kOwnedReplicaSets = "convert-owned-replicasets";
inline constexpr std::string_view kNamespaceObject = "convert-namespace-object";
inline constexpr std::string_view kAuditOverrides = "convert-audit-overrides";
inline constexpr std::string_view kLaterDeny = "convert-later-deny";
inline constexpr std::string_view kStaleObjects = "convert-stale-objects";
inline constexpr std::string_view kFluxVariables = "convert-flux-variables";

}  // namespace portcullis::convert::difference

#endif  // PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_
