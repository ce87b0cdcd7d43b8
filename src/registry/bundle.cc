#include "registry/bundle.h"

#include <string>
#include <string_view>
#include <vector>

#include "doc/accessors.h"
#include "go/text.h"
#include "registry/repository.h"

namespace portcullis::registry {
namespace {

constexpr std::string_view kBundleConfig = "application/vnd.cncf.kyverno.bundle.config.v1+json";
constexpr std::string_view kBundleContent =
    "application/vnd.cncf.kyverno.bundle.content.v1.tar+gzip";
constexpr std::string_view kRetiredBundleConfig = "application/vnd.cncf.kyverno.config.v1+json";

// Fails unless the manifest is that of a bundle of format 1.
base::Result<void> CheckBundleManifest(const doc::Value& manifest) {
  const std::string_view type = doc::MapAt(manifest, "config").StringAt("mediaType");
  const auto layers = doc::Items(manifest, "layers");
  if (type == kBundleConfig && layers.size() == 1 &&
      layers[0].StringAt("mediaType") == kBundleContent)
    return {};
  if (type == kRetiredBundleConfig) {
    base::Error error(base::ErrorCode::kUnsupported,
                      "the artifact has the format that Kyverno wrote before 1.20");
    error.hint = "push its files again with `kyverno oci push` of 1.20 or later";
    return error;
  }
  return base::Error(base::ErrorCode::kUnsupported,
                     "the artifact is not a policy bundle of format 1, which has the config " +
                         std::string(kBundleConfig) + " and one layer " +
                         std::string(kBundleContent));
}

}  // namespace

base::Result<std::vector<BundleFile>> DownloadBundle(Repository& repository) {
  PC_ASSIGN(const Manifest manifest, repository.GetManifest(repository.image().reference()));
  PC_TRY(CheckBundleManifest(manifest.document));
  PC_ASSIGN(const std::string text,
            repository.GetBlob(doc::MapAt(manifest.document, "config").StringAt("digest")));
  PC_ASSIGN(const doc::Value config, repository.Parse(text, "the bundle's config"));
  if (const std::string_view version = config.StringAt("formatVersion");
      !version.starts_with("1.")) {
    return base::Error(
        base::ErrorCode::kUnsupported,
        "the bundle has the format " + go::GoQuote(version) + ", and Portcullis reads format 1");
  }
  PC_ASSIGN(const std::string layer,
            repository.GetBlob(doc::Items(manifest.document, "layers")[0].StringAt("digest")));
  PC_ASSIGN(std::vector<BundleFile> files, UnpackBundle(layer));
  PC_TRY(CheckBundleIndex(config, files));
  return files;
}

}  // namespace portcullis::registry
