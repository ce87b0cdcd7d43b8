#include "registry/signature_search.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>
#include <vector>

namespace portcullis::registry {
namespace {

constexpr std::size_t kMaxCandidates = 1000;  // referrers of a digest, or layers of a manifest
constexpr std::size_t kMaxReasons = 5;
constexpr std::string_view kBundleType = "application/vnd.dev.sigstore.bundle";

Format FormatOf(std::string_view artifact_type) {
  if (artifact_type.starts_with(kBundleType)) return Format::kBundle;
  if (artifact_type == "application/vnd.cncf.notary.signature") return Format::kNotary;
  if (artifact_type == "application/vnd.dev.cosign.artifact.sig.v1+json")
    return Format::kCosignReferrer;
  return Format::kOther;
}

// Some tools list a referrer under the media type of its empty configuration.
bool IsUntyped(std::string_view artifact_type) {
  return artifact_type.empty() || artifact_type == "application/vnd.oci.empty.v1+json";
}

std::string_view ArtifactTypeOf(const doc::Value& manifest) {
  const std::string_view type =
      manifest.StringAt("artifactType", ObjectField(manifest, "config").StringAt("mediaType"));
  const auto layers = doc::Items(manifest, "layers");
  return IsUntyped(type) && !layers.empty() ? layers.front().StringAt("mediaType") : type;
}

std::string TagOf(std::string digest) {
  std::ranges::replace(digest, ':', '-');
  return digest;
}

class Searcher {
 public:
  Searcher(const Search& search, Repository& repository, Client& client)
      : search_(search),
        repository_(repository),
        client_(client),
        must_read_all_(wants_documents()) {}

  net::TaskResult Run() {
    const std::string& host = repository_.image().host;
    std::array order = {Storage::kReferrersApi, Storage::kCosignTag, Storage::kReferrersTag};
    // Attestations keep one order, since policies may read only the first or the last.
    if (const auto last = client_.storage.Find(host); last && !wants_documents()) {
      std::iter_swap(order.begin(), std::ranges::find(order, *last));
    }
    for (const Storage storage : order) {
      if (!Counts(storage)) continue;
      NoteUnread(storage == Storage::kCosignTag ? VisitTag() : VisitReferrers(storage));
      if (!is_signed_) continue;
      client_.storage.Put(host, storage, std::chrono::hours(1));
      return std::string();
    }
    if (unread_) return *unread_;
    // The tags were readable, so this is no outage of the registry. Unlike kRefused, it is not
    // cached.
    if (!listing_failure_.empty())
      return base::Error(base::ErrorCode::kForbidden,
                         (documents_.empty() ? Refusal() + "; " : "") +
                             "the referrers API fails: " + listing_failure_);
    if (!documents_.empty()) return "[" + documents_ + "]";
    return base::Error(base::ErrorCode::kRefused, Refusal());
  }

  // After a refusal: what the registry has in formats that do not count.
  std::string Hint() {
    if (!reasons_.empty()) return {};
    // With no format that counts, a search only takes stock.
    Search none = search_;
    none.formats.clear();
    Searcher rest(none, repository_, client_);
    rest.others_ = others_;
    if (!Counts(Storage::kCosignTag)) rest.NoteUnread(rest.VisitTag());
    for (const Storage storage : {Storage::kReferrersApi, Storage::kReferrersTag}) {
      if (!Counts(storage)) rest.NoteUnread(rest.VisitReferrers(storage));
    }
    constexpr const char* kNames[] = {
        "a cosign tag (type: Cosign)", "a cosign referrer (cosignOCI11: true)",
        "a Sigstore bundle (type: SigstoreBundle)", "a Notary signature (type: Notary)"};
    std::string out;
    for (const Format format : rest.others_) {
      if (format == Format::kOther || Counts(format)) continue;
      out.append(out.empty() ? "; the image is signed in another format: " : ", ")
          .append(kNames[static_cast<std::size_t>(format)]);
    }
    return out;
  }

 private:
  bool wants_documents() const { return !search_.attestation_type.empty(); }
  bool Counts(Format format) const { return std::ranges::count(search_.formats, format) != 0; }
  bool Counts(Storage storage) const {
    return std::ranges::any_of(search_.formats, [&](Format format) {
      return (format == Format::kCosignTag) == (storage == Storage::kCosignTag);
    });
  }
  bool WantsArtifact(std::string_view type) const {
    return wants_documents() && Counts(Format::kNotary) ? type == search_.attestation_type
                                                        : Counts(FormatOf(type));
  }

  void NoteUnread(base::Result<void> visited) {
    if (!visited.ok() && !unread_) unread_ = visited.TakeError();
  }

  void NoteRejected(base::Error error) {
    if (error.code == base::ErrorCode::kIo) return NoteUnread(std::move(error));
    if (error.code == base::ErrorCode::kForbidden) mismatch_ = error.message;
    if (reasons_.size() < kMaxReasons) reasons_.insert(std::move(error.message));
  }

  void AddDocument(std::string_view json) {
    documents_.append(documents_.empty() ? "" : ",").append(json);
  }

  // A missing manifest reads as an empty one.
  static base::Result<Manifest> OrEmpty(base::Result<Manifest> manifest) {
    if (manifest.ok() || manifest.error().code != base::ErrorCode::kNotFound) return manifest;
    return Manifest{doc::Value::EmptyMap(), {}, 0};
  }

  static base::Error TooMany(const std::string& what) {
    return {base::ErrorCode::kTooMany,
            "the image has more than " + std::to_string(kMaxCandidates) + " " + what};
  }

  base::Result<void> VisitTag() {
    const std::string tag =
        search_.tag_prefix + TagOf(search_.digest) + (wants_documents() ? ".att" : ".sig");
    PC_ASSIGN(const Manifest manifest, OrEmpty(repository_.GetManifest(tag)));
    if (Counts(Format::kCosignTag)) return VisitLayers(manifest.document, Format::kCosignTag);
    if (manifest.size != 0) others_.insert(Format::kCosignTag);
    return {};
  }

  base::Result<void> VisitReferrers(Storage storage) {
    std::vector<doc::Value> descriptors;
    if (storage == Storage::kReferrersApi) {
      auto listed = repository_.GetReferrers(search_.digest);
      if (!listed.ok() && listed.error().code == base::ErrorCode::kIo && !repository_.is_late()) {
        listing_failure_ = listed.error().message;
        return {};
      }
      // Some registries without this API answer with 401 or 403.
      if (!listed.ok() && listed.error().code != base::ErrorCode::kIo &&
          listed.error().code != base::ErrorCode::kTooMany && !must_read_all_)
        return {};
      PC_ASSIGN(descriptors, std::move(listed));
      has_listed_ = !descriptors.empty();
    } else {
      PC_ASSIGN(const Manifest index, OrEmpty(repository_.GetManifest(TagOf(search_.digest))));
      for (const doc::Value& item : doc::Items(index.document, "manifests"))
        descriptors.push_back(item);
    }
    for (const doc::Value& descriptor : descriptors) {
      const std::string_view type = descriptor.StringAt("artifactType");
      others_.insert(FormatOf(type));
      if (!IsUntyped(type) && !WantsArtifact(type)) continue;
      if (!visited_.insert(descriptor.StringAt("digest")).second) continue;
      if (visited_.size() > kMaxCandidates) return TooMany("referrers");
      // Nobody updates the fallback tag once the registry has the API.
      NoteUnread(VisitReferrer(descriptor, storage == Storage::kReferrersTag && has_listed_));
      if (is_signed_) break;
    }
    return {};
  }

  base::Result<void> VisitReferrer(const doc::Value& descriptor, bool may_be_outdated) {
    base::Result<Manifest> child = repository_.GetChild(descriptor);
    // Conditions must hold for every attestation, so one that is listed must be readable.
    if (!must_read_all_ || may_be_outdated) child = OrEmpty(std::move(child));
    PC_ASSIGN(const Manifest manifest, std::move(child));
    const std::string_view type = ArtifactTypeOf(manifest.document);
    others_.insert(FormatOf(type));
    if (!WantsArtifact(type)) return {};
    if (wants_documents() && Counts(Format::kNotary)) return VisitNotaryAttestation(manifest);
    return VisitLayers(manifest.document, FormatOf(type));
  }

  // The signature covers the artifact's manifest, whose `subject` binds it to the image.
  base::Result<void> VisitNotaryAttestation(const Manifest& artifact) {
    const auto layers = doc::Items(artifact.document, "layers");
    if (layers.empty() ||
        ObjectField(artifact.document, "subject").StringAt("digest") != search_.digest) {
      NoteRejected({base::ErrorCode::kInvalid,
                    "the attestation " + artifact.digest + " is not about this image"});
      return {};
    }
    Search inner = search_;
    inner.digest = artifact.digest;
    inner.attestation_type.clear();
    Searcher signatures(inner, repository_, client_);
    signatures.must_read_all_ = true;
    if (net::TaskResult result = signatures.Run(); !result.ok()) {
      if (result.error().code != base::ErrorCode::kRefused) return result.TakeError();
      NoteRejected(result.TakeError());
      return {};
    }
    PC_ASSIGN(const std::string content, repository_.GetBlob(layers.front()));
    PC_TRY(repository_.Parse(content, "the attestation"));
    AddDocument(content);
    return {};
  }

  base::Result<void> VisitLayers(const doc::Value& manifest, Format format) {
    const auto layers = doc::Items(manifest, "layers");
    for (std::size_t i = 0; i < layers.size() && !is_signed_; ++i) {
      if (i == kMaxCandidates) return TooMany("signatures");
      NoteUnread(VisitLayer(layers[i], format));
    }
    return {};
  }

  base::Result<void> VisitLayer(const doc::Value& layer, Format format) {
    PC_ASSIGN(const std::string content, repository_.GetBlob(layer));
    base::Result<signature::Verified> verified = Verify(layer, content, format);
    if (!verified.ok()) {
      NoteRejected(verified.TakeError());
    } else if (!wants_documents()) {
      is_signed_ = true;
    } else if (verified->predicate_type == search_.attestation_type) {
      AddDocument(verified->payload);
    } else {
      has_other_types_ = true;
    }
    return {};
  }

  base::Result<signature::Verified> Verify(const doc::Value& layer, std::string_view content,
                                           Format format) {
    const signature::Environment& environment = search_.environment;
    if (format == Format::kBundle)
      return search_.cosign->VerifyBundle(content, search_.digest, environment);
    if (format == Format::kNotary) {
      PC_ASSIGN(const Manifest target, repository_.GetManifest(search_.digest));
      const char* implied = target.document.Find("manifests") != nullptr
                                ? "application/vnd.oci.image.index.v1+json"
                                : "application/vnd.oci.image.manifest.v1+json";
      return search_.notary->Verify(content, layer.StringAt("mediaType"),
                                    {target.document.StringAt("mediaType", implied), target.digest,
                                     static_cast<std::int64_t>(target.size)},
                                    environment);
    }
    const doc::Value notes = ObjectField(layer, "annotations");
    const signature::CosignLayer signed_layer{
        content,
        notes.StringAt("dev.cosignproject.cosign/signature"),
        notes.StringAt("dev.sigstore.cosign/certificate"),
        notes.StringAt("dev.sigstore.cosign/chain"),
        notes.StringAt("dev.sigstore.cosign/bundle"),
        notes.StringAt("dev.sigstore.cosign/rfc3161timestamp")};
    return wants_documents()
               ? search_.cosign->VerifyAttestation(signed_layer, search_.digest, environment)
               : search_.cosign->VerifySignature(signed_layer, search_.digest, environment);
  }

  // In the words of Kyverno and its libraries, including their spelling.
  std::string Refusal() const {
    if (has_other_types_)
      return "attestions not found for predicate type " + search_.attestation_type;
    if (!mismatch_.empty()) return mismatch_;
    std::string reasons;
    for (const std::string& reason : reasons_)
      reasons.append(reasons.empty() ? ": " : "; ").append(reason);
    if (wants_documents()) return "no matching attestations" + reasons;
    if (Counts(Format::kNotary)) {
      const std::string name = repository_.image().Name() + "@" + search_.digest;
      return "failed to verify " + name + ": " +
             (reasons.empty() ? "no signature is associated with \"" + name + "\""
                              : "signature verification failed" + reasons);
    }
    if (!Counts(Format::kCosignTag))
      return "sigstore bundle verification failed: no matching signatures found" + reasons;
    return reasons.empty() ? "no signatures found" : "no matching signatures" + reasons;
  }

  const Search& search_;
  Repository& repository_;
  Client& client_;
  bool must_read_all_;  // what is skipped could hide an attestation
  bool is_signed_ = false;
  bool has_listed_ = false;  // the referrers API has named something
  bool has_other_types_ = false;
  std::string documents_;              // separated by commas
  std::optional<base::Error> unread_;  // the first candidate that could not be judged
  std::string listing_failure_;
  std::set<std::string> reasons_;
  std::string mismatch_;  // a valid signature of another identity
  std::set<std::string_view> visited_;
  std::set<Format> others_;
};

}  // namespace

net::TaskResult FindVerified(const Search& search, Repository& repository, Client& client) {
  Searcher searcher(search, repository, client);
  net::TaskResult result = searcher.Run();
  if (result.ok() || result.error().code != base::ErrorCode::kRefused) return result;
  return base::Error(base::ErrorCode::kRefused, result.error().message + searcher.Hint());
}

}  // namespace portcullis::registry
