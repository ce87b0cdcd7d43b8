#ifndef PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_
#define PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_

// What a CEL policy cannot do as its original does (docs/convert.md, "Differences that remain").
// The translation of the part in question hands one of these to Job::Differs, and the summary
// prints each once, with the policies that it affects.

#include <string_view>

namespace portcullis::convert::difference {

inline constexpr std::string_view kErrors =
    "A rule that cannot be evaluated is reported with another result, and may no longer block a "
    "deletion";
inline constexpr std::string_view kLookups =
    "A lookup that cannot change the result is not made, so its failure denies nothing";
inline constexpr std::string_view kComputedTexts =
    "Two computed strings are not compared as durations or ranges, so 1h differs from 60m";
inline constexpr std::string_view kLetterCase = "Only ASCII letters change their case";
inline constexpr std::string_view kSpelledPattern =
    "A value that spells out its pattern, such as the text \"a | b\", no longer fits it";
inline constexpr std::string_view kWildcardKey =
    "A wildcard key stands for the first matching key in alphabetical order";
inline constexpr std::string_view kMessages =
    "A variable in a message is not filled in, or is empty for Pod controllers";
inline constexpr std::string_view kScaleDown =
    "An audit also reports the scale-down of a violating workload";
inline constexpr std::string_view kPodReleases =
    "An update that only changes the finalizers or owners of a Pod is not mutated";
inline constexpr std::string_view kOrder =
    "A changed container or env entry keeps its place, where Kyverno moves it to the front";
inline constexpr std::string_view kNulls =
    "A null in a custom resource without a CRD is not taken for an absent field";
inline constexpr std::string_view kSignatureFormats =
    "A cosign signature now counts under a tag and in a bundle, whatever the rule's type";
inline constexpr std::string_view kCertificateTimestamps =
    "A keyless signature in a bundle now needs a certificate timestamp";
inline constexpr std::string_view kImageAnnotation =
    "The annotation kyverno.io/verify-images is no longer written";
inline constexpr std::string_view kReplicationControllers =
    "The images of a ReplicationController are verified in its Pods, and not in its template";
inline constexpr std::string_view kExceptionsInScans =
    "An exception with background: false now also applies to scans";

}  // namespace portcullis::convert::difference

#endif  // PORTCULLIS_CONVERT_LANGUAGE_DIFFERENCES_H_
