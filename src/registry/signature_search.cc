// Finds an image's cosign or Notary signatures and attestations in a registry, and verifies them. A
// "storage" is one of the three places that can hold them: the OCI referrers API, its fallback tag,
// and cosign's tag. A "candidate" is a referrer or layer that may hold one.

#include "registry/signature_search.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "go/time.h"
#include "provider/newest_attestation.h"

namespace portcullis::registry {
namespace {

// The most referrers of a digest, or layers of a manifest, that a search examines.
constexpr std::size_t kMaxCandidates = 1000;
constexpr std::size_t kMaxReasons = 5;
// A layer above this size is an attachment such as an SBOM, because signatures are far smaller.
constexpr std::size_t kLargeLayer = std::size_t{1} << 20;
constexpr std::string_view kSignaturePredicate = "https://sigstore.dev/cosign/sign/v1";
constexpr std::string_view kBundleType = "application/vnd.dev.sigstore.bundle";

Format FormatOf(std::string_view artifact_type) {
  if (artifact_type.starts_with(kBundleType)) return Format::kBundle;
  if (artifact_type == "application/vnd.cncf.notary.signature") return Format::kNotary;
  if (artifact_type == "application/vnd.dev.cosign.artifact.sig.v1+json")
    return Format::kCosignReferrer;
  return Format::kOther;
}

// Returns true if `artifact_type` does not say what a referrer is. Some tools list a referrer under
// the media type of its empty configuration.
bool IsUntyped(std::string_view artifact_type) {
  return artifact_type.empty() || artifact_type == "application/vnd.oci.empty.v1+json";
}

std::string_view ArtifactTypeOf(const doc::Value& manifest) {
  const std::string_view type =
      manifest.StringAt("artifactType", doc::MapAt(manifest, "config").StringAt("mediaType"));
  const auto layers = doc::Items(manifest, "layers");
  return IsUntyped(type) && !layers.empty() ? layers.front().StringAt("mediaType") : type;
}

// Returns the predicate type in the annotations of a descriptor, manifest or layer, or an empty
// string. The annotation is not signed, but an attacker who can forge it could also delete the
// attestation.
std::string_view DeclaredType(const doc::Value& object) {
  const doc::Value notes = doc::MapAt(object, "annotations");
  return notes.StringAt("dev.sigstore.bundle.predicateType", notes.StringAt("predicateType"));
}

// Returns the creation time in the manifest's annotations, if there is one, in seconds since 1970.
std::optional<std::int64_t> CreationTime(const doc::Value& manifest) {
  const auto time = go::ParseRfc3339(
      doc::MapAt(manifest, "annotations").StringAt("org.opencontainers.image.created"),
      go::TimeRules::kLenient);
  return time ? std::optional(time->seconds) : std::nullopt;
}

std::size_t DeclaredSize(const doc::Value& descriptor) {
  const doc::Value* size = doc::Member(descriptor, "size");
  return size != nullptr && size->is_int() && size->as_int() > 0
             ? static_cast<std::size_t>(size->as_int())
             : 0;
}

// Turns a digest into the tag form that signatures are stored under: `sha256:HEX` becomes
// `sha256-HEX`.
std::string TagOf(std::string digest) {
  std::ranges::replace(digest, ':', '-');
  return digest;
}

// Runs one search with one registry login. "Documents" are the contents of verified attestations,
// and "unread" refers to a storage or candidate that could not be read.
class Searcher {
 public:
  Searcher(const Search& search, Repository& repository, Client& client)
      : search_(search),
        repository_(repository),
        client_(client),
        must_read_all_(wants_documents()) {}

  net::TaskResult Run() {
    for (const Storage storage : Order()) {
      if (!IsSearched(storage)) continue;
      const std::size_t judged_before = judged_;
      const bool had_documents = has_documents();
      NoteUnread(storage == Storage::kCosignTag ? VisitTag() : VisitReferrers(storage));
      if (is_signed_) {
        client_.storage.Put(repository_.image().host, storage, std::chrono::hours(1));
        return std::string();
      }
      // Once attestations have been found, further storages are read only to look for a newer
      // attestation. A failure there must not deny the image, or let the failurePolicy admit an
      // image whose scan fails the policy.
      if (had_documents && unread_) {
        has_unread_storage_ = true;
        unread_.reset();
      }
      if (wants_documents() && (unread_ || (has_documents() && !newest_.has_signed_time()))) break;
      if (judged_ != judged_before) ++earlier_storages_;
    }
    if (IsSignedByLargeBundle()) return std::string();
    if (unread_) return *unread_;
    // Only the referrers API failed, while tags were readable, so the registry is not down. The
    // code is kForbidden because Service caches kRefused.
    if (!listing_failure_.empty())
      return base::Error(base::ErrorCode::kForbidden,
                         (has_documents() ? "" : Refusal() + "; ") +
                             "the referrers API fails: " + listing_failure_);
    if (has_documents()) return Attestations();
    return base::Error(base::ErrorCode::kRefused, Refusal());
  }

  // Returns a hint that names the signature formats which the image has but the attestor does not
  // accept. Call it after Run has refused the image.
  std::string Hint() {
    if (!reasons_.empty()) return {};
    // A search that accepts no format verifies nothing, and only records the formats that it sees.
    Search none = search_;
    none.formats.clear();
    Searcher rest(none, repository_, client_);
    rest.others_ = others_;
    if (!IsSearched(Storage::kCosignTag)) rest.NoteUnread(rest.VisitTag());
    for (const Storage storage : {Storage::kReferrersApi, Storage::kReferrersTag}) {
      if (!IsSearched(storage)) rest.NoteUnread(rest.VisitReferrers(storage));
    }
    constexpr const char* kNames[] = {
        "a cosign tag (type: Cosign)", "a cosign referrer (cosignOCI11: true)",
        "a Sigstore bundle (type: SigstoreBundle)", "a Notary signature (type: Notary)"};
    std::string out;
    for (const Format format : rest.others_) {
      if (format == Format::kOther || IsSearched(format)) continue;
      out.append(out.empty() ? "; the image is signed in another format: " : ", ")
          .append(kNames[static_cast<std::size_t>(format)]);
    }
    return out;
  }

 private:
  bool wants_documents() const { return !search_.attestation_type.empty(); }
  bool has_documents() const { return !documents_.empty() || !newest_.empty(); }
  bool IsSearched(Format format) const { return std::ranges::count(search_.formats, format) != 0; }
  bool IsSearched(Storage storage) const {
    return std::ranges::any_of(search_.formats, [&](Format format) {
      return (format == Format::kCosignTag) == (storage == Storage::kCosignTag);
    });
  }
  bool WantsArtifact(std::string_view type) const {
    return wants_documents() && IsSearched(Format::kNotary) ? type == search_.attestation_type
                                                            : IsSearched(FormatOf(type));
  }

  std::array<Storage, 3> Order() const {
    if (wants_documents())
      return {Storage::kReferrersApi, Storage::kReferrersTag, Storage::kCosignTag};
    // Any valid signature is enough, so look first where this registry stored the last verified
    // signature.
    std::array order = {Storage::kReferrersApi, Storage::kCosignTag, Storage::kReferrersTag};
    if (const auto last = client_.storage.Find(repository_.image().host))
      std::iter_swap(order.begin(), std::ranges::find(order, *last));
    return order;
  }

  bool IsOtherType(std::string_view predicate_type) const {
    return !predicate_type.empty() && !IsSearched(Format::kNotary) &&
           predicate_type != (wants_documents() ? search_.attestation_type : kSignaturePredicate);
  }
  // Returns true if an attestation is skipped because it has another predicate type. A search for a
  // signature skips nothing: as in cosign, any bundle counts as a signature.
  bool SkipIfOtherType(std::string_view predicate_type) {
    const bool skips = wants_documents() && IsOtherType(predicate_type);
    has_other_types_ = has_other_types_ || skips;
    return skips;
  }

  // Records the error if a storage or candidate could not be read. Which of several errors is kept
  // must not depend on their order. For signatures an outage (kIo) wins, because the unread
  // candidate might be valid. For attestations a definite error wins, because all attestations must
  // be readable.
  void NoteUnread(base::Result<void> visited) {
    if (visited.ok()) return;
    const auto decides = [this](const base::Error& error) {
      return (error.code == base::ErrorCode::kIo) != wants_documents();
    };
    if (!unread_ || (decides(visited.error()) && !decides(*unread_))) unread_ = visited.TakeError();
  }

  // Runs `visit` on one candidate (a referrer or a layer). Afterwards it frees everything that was
  // read, except for the verified attestations.
  void VisitCandidate(absl::FunctionRef<base::Result<void>()> visit) {
    const std::size_t before = kept_bytes_;
    ++candidates_;
    {
      const Repository::Scope scope(repository_);
      NoteUnread(visit());
    }
    if (kept_bytes_ > before) NoteUnread(repository_.budget().Charge(kept_bytes_ - before));
  }

  // Records why a candidate failed verification. An outage counts as a failure to read it instead.
  void NoteRejected(base::Error error) {
    if (error.code == base::ErrorCode::kIo) return NoteUnread(std::move(error));
    ++judged_;
    if (error.code == base::ErrorCode::kForbidden) mismatch_ = error.message;
    if (reasons_.size() < kMaxReasons) reasons_.insert(std::move(error.message));
  }

  // Adds a verified attestation to the result. The caller sets only the times in `place`.
  void AddDocument(std::string json, provider::AttestationPlace place) {
    ++judged_;
    place.storage = earlier_storages_;
    place.position = candidates_;
    if (search_.wants_only_newest) {
      kept_bytes_ = std::max(kept_bytes_, json.size());
      newest_.Add({place, std::move(json)});
      return;
    }
    place_ = place;
    documents_.append(documents_.empty() ? "" : ",").append(json);
    kept_bytes_ = documents_.size();
  }

  std::string Attestations() {
    if (auto newest = std::move(newest_).Take()) {
      place_ = newest->place;
      documents_ = std::move(newest->payload);
    }
    const auto number = [](std::optional<std::int64_t> value) {
      return value ? std::to_string(*value) : "null";
    };
    return R"({"storage":)" + number(place_.storage) + R"(,"created":)" + number(place_.created) +
           R"(,"position":)" + number(place_.position) + R"(,"logged":)" + number(place_.logged) +
           R"(,"stated":)" + number(place_.stated) + R"(,"is_guessed":)" +
           (place_.is_guessed || has_unread_storage_ ? "true" : "false") + R"(,"documents":[)" +
           documents_ + "]}";
  }

  static Manifest EmptyManifest() { return {doc::Value::EmptyMap(), {}, 0}; }

  // Replaces a "not found" error by an empty manifest.
  static base::Result<Manifest> OrEmpty(base::Result<Manifest> manifest) {
    if (manifest.ok() || manifest.error().code != base::ErrorCode::kNotFound) return manifest;
    return EmptyManifest();
  }

  static base::Error TooMany(const std::string& what) {
    return {base::ErrorCode::kTooMany,
            "the image has more than " + std::to_string(kMaxCandidates) + " " + what};
  }

  base::Result<void> VisitTag() {
    const std::string tag =
        search_.tag_prefix + TagOf(search_.digest) + (wants_documents() ? ".att" : ".sig");
    PC_ASSIGN(const Manifest manifest,
              has_documents() ? GetTagIfPresent(tag) : OrEmpty(repository_.GetManifest(tag)));
    if (IsSearched(Format::kCosignTag)) return VisitLayers(manifest.document, Format::kCosignTag);
    if (manifest.size != 0) others_.insert(Format::kCosignTag);
    return {};
  }

  // Fetches the manifest of a tag, or returns an empty manifest if the tag is missing. Some
  // registries answer 401 or 403 for every missing tag. A request for a tag that cannot exist shows
  // whether this registry does that, or really denies access to `tag`.
  base::Result<Manifest> GetTagIfPresent(const std::string& tag) {
    const auto is_forbidden = [](const base::Result<Manifest>& manifest) {
      return !manifest.ok() && manifest.error().code == base::ErrorCode::kForbidden;
    };
    base::Result<Manifest> index = OrEmpty(repository_.GetManifest(tag));
    if (must_read_all_ && is_forbidden(index) &&
        is_forbidden(repository_.GetManifest(TagOf(DigestOf("")) + ".att")))
      return EmptyManifest();
    return index;
  }

  base::Result<std::vector<doc::Value>> ListReferrers(Storage storage) {
    if (storage == Storage::kReferrersTag) {
      PC_ASSIGN(const Manifest index, GetTagIfPresent(TagOf(search_.digest)));
      const auto items = doc::Items(index.document, "manifests");
      return std::vector<doc::Value>(items.begin(), items.end());
    }
    auto listed = repository_.GetReferrers(search_.digest);
    if (listed.ok() || listed.error().code == base::ErrorCode::kTooMany) return listed;
    if (listed.error().code == base::ErrorCode::kIo) {
      if (repository_.budget().is_late()) return listed;
      listing_failure_ = listed.error().message;
    } else if (must_read_all_) {
      return listed;
    }
    // Treat the failure as an empty list. Some registries without the referrers API answer with 401
    // or 403.
    return std::vector<doc::Value>();
  }

  base::Result<void> VisitReferrers(Storage storage) {
    PC_ASSIGN(std::vector<doc::Value> descriptors, ListReferrers(storage));
    std::ranges::stable_partition(
        descriptors, [this](const doc::Value& item) { return !IsOtherType(DeclaredType(item)); });
    for (const doc::Value& descriptor : descriptors) {
      const std::string_view type = descriptor.StringAt("artifactType");
      others_.insert(FormatOf(type));
      if ((!IsUntyped(type) && !WantsArtifact(type)) || SkipIfOtherType(DeclaredType(descriptor)))
        continue;
      if (!visited_.insert(descriptor.StringAt("digest")).second) continue;
      if (visited_.size() > kMaxCandidates) return TooMany("referrers");
      VisitCandidate([&] { return VisitReferrer(descriptor); });
      if (is_signed_) break;
    }
    return {};
  }

  base::Result<void> VisitReferrer(const doc::Value& descriptor) {
    base::Result<Manifest> child = repository_.GetChild(descriptor);
    // A policy's conditions must hold for every attestation, so a listed attestation must be
    // readable. A missing signature is simply skipped.
    if (!must_read_all_) child = OrEmpty(std::move(child));
    PC_ASSIGN(const Manifest manifest, std::move(child));
    const std::string_view type = ArtifactTypeOf(manifest.document);
    others_.insert(FormatOf(type));
    if (!WantsArtifact(type)) return {};
    if (wants_documents() && IsSearched(Format::kNotary)) return VisitNotaryAttestation(manifest);
    return VisitLayers(manifest.document, FormatOf(type));
  }

  // Verifies a Notary attestation. Its signature covers the artifact's manifest, whose `subject`
  // field binds the attestation to the image.
  base::Result<void> VisitNotaryAttestation(const Manifest& artifact) {
    const auto layers = doc::Items(artifact.document, "layers");
    if (layers.empty() ||
        doc::MapAt(artifact.document, "subject").StringAt("digest") != search_.digest) {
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
    PC_ASSIGN(const std::string content, repository_.GetBlob(layers.front().StringAt("digest")));
    PC_ASSIGN(const doc::Value parsed, repository_.Parse(content, "the attestation"));
    const std::optional<std::int64_t> created = CreationTime(artifact.document);
    const std::optional<std::int64_t> stated = signature::PredicateTime(parsed);
    AddDocument(content, {.created = created, .stated = stated ? stated : created});
    return {};
  }

  base::Result<void> VisitLayers(const doc::Value& manifest, Format format) {
    std::size_t candidates = 0;
    for (const doc::Value& layer : doc::Items(manifest, "layers")) {
      const std::string_view type = DeclaredType(format == Format::kBundle ? manifest : layer);
      if (SkipIfOtherType(type)) continue;
      if (++candidates > kMaxCandidates) return TooMany("signatures");
      VisitCandidate([&] { return VisitLayer(layer, manifest, format, !type.empty()); });
      if (is_signed_) break;
    }
    return {};
  }

  base::Result<void> VisitLayer(const doc::Value& layer, const doc::Value& manifest, Format format,
                                bool declares_type) {
    if (search_.only_presence && (declares_type || !wants_documents())) {
      is_signed_ = true;
      return {};
    }
    const std::string_view digest = layer.StringAt("digest");
    const std::size_t size = DeclaredSize(layer);
    if (size > kLargeLayer && !wants_documents() && format == Format::kBundle) {
      large_bundles_.emplace_back(digest, size);
      return {};
    }
    // A large layer without a declared type is probably an SBOM. If it does not fit into memory,
    // return a definite error, so that the failurePolicy does not decide.
    if (size > kLargeLayer && !declares_type && !repository_.HasRoomForBlob(size)) {
      return base::Error(base::ErrorCode::kResourceLimit,
                         "an attachment of " + std::to_string(size >> 20) +
                             " MiB is too large to read, and no annotation names its type");
    }
    PC_ASSIGN(const std::string content, repository_.GetBlob(digest));
    if (wants_documents() && !declares_type &&
        SkipIfOtherType(signature::ClaimedPredicateType(content)))
      return {};
    if (search_.only_presence) {
      is_signed_ = true;
      return {};
    }
    base::Result<signature::Verified> verified = Verify(layer, content, format);
    if (!verified.ok()) {
      NoteRejected(verified.TakeError());
    } else if (!wants_documents()) {
      is_signed_ = true;
    } else if (verified->predicate_type == search_.attestation_type) {
      AddDocument(std::move(verified->payload), {.created = CreationTime(manifest),
                                                 .logged = verified->logged,
                                                 .stated = verified->stated});
    } else {
      has_other_types_ = true;
    }
    return {};
  }

  // Returns true if one of the large bundles that VisitLayer postponed is valid. A large bundle is
  // an attestation that the policy did not ask for. It still counts as a signature, but it is read
  // last, and a failure to read it is not an outage.
  bool IsSignedByLargeBundle() {
    for (const auto& [digest, size] : large_bundles_) {
      if (!repository_.HasRoomForBlob(size)) continue;
      const Repository::Scope scope(repository_);
      const base::Result<std::string> content = repository_.GetBlob(digest);
      if (!content.ok()) continue;
      base::Result<signature::Verified> verified = Verify({}, *content, Format::kBundle);
      if (verified.ok()) return true;
      NoteRejected(verified.TakeError());
    }
    return false;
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
    const doc::Value notes = doc::MapAt(layer, "annotations");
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

  // Returns the message for an image that fails verification. It copies the wording of Kyverno and
  // its libraries, including their misspelling.
  std::string Refusal() const {
    if (has_other_types_ && reasons_.empty())
      return "attestions not found for predicate type " + search_.attestation_type;
    if (!mismatch_.empty()) return mismatch_;
    std::string reasons;
    for (const std::string& reason : reasons_)
      reasons.append(reasons.empty() ? ": " : "; ").append(reason);
    if (wants_documents()) return "no matching attestations" + reasons;
    if (IsSearched(Format::kNotary)) {
      const std::string name = repository_.image().Name() + "@" + search_.digest;
      return "failed to verify " + name + ": " +
             (reasons.empty() ? "no signature is associated with \"" + name + "\""
                              : "signature verification failed" + reasons);
    }
    if (!IsSearched(Format::kCosignTag))
      return "sigstore bundle verification failed: no matching signatures found" + reasons;
    return reasons.empty() ? "no signatures found" : "no matching signatures" + reasons;
  }

  const Search& search_;
  Repository& repository_;
  Client& client_;
  // True if every candidate must be readable, because skipping a candidate could hide an
  // attestation.
  bool must_read_all_;
  bool is_signed_ = false;
  bool has_other_types_ = false;
  std::string documents_;             // The JSON of the verified attestations, separated by commas.
  provider::AttestationPlace place_;  // Where the last attestation in `documents_` was found.
  // Used instead of `documents_` if only the newest attestation is wanted.
  provider::NewestAttestation<std::string> newest_;
  std::size_t kept_bytes_ = 0;
  std::int64_t candidates_ = 0;
  // The number of candidates that were accepted or rejected so far, whoever signed them.
  std::size_t judged_ = 0;
  // The number of finished storages in which a candidate was accepted or rejected.
  std::int64_t earlier_storages_ = 0;
  // True if a storage that may hold a newer attestation could not be read.
  bool has_unread_storage_ = false;
  std::optional<base::Error> unread_;  // Why a storage or candidate could not be checked.
  std::vector<std::pair<std::string, std::size_t>> large_bundles_;  // digests and sizes
  std::string listing_failure_;
  std::set<std::string> reasons_;
  // The error for a signature that is valid but does not match, such as one from another identity.
  std::string mismatch_;
  std::set<std::string_view> visited_;
  std::set<Format> others_;
};

}  // namespace

net::TaskResult FindVerified(const Search& search, Repository& repository, Client& client) {
  return repository.TryLogins([&]() -> net::TaskResult {
    Searcher searcher(search, repository, client);
    net::TaskResult result = searcher.Run();
    if (result.ok() || result.error().code != base::ErrorCode::kRefused) return result;
    return base::Error(base::ErrorCode::kRefused, result.error().message + searcher.Hint());
  });
}

}  // namespace portcullis::registry
