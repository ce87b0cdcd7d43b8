#include "registry/service.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <utility>
#include <vector>

#include "base/small_file.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "go/time.h"
#include "json/json.h"
#include "registry/signature_search.h"
#include "signature/attestor_document.h"
#include "transport/trust_store.h"

namespace portcullis::registry {
namespace {

template <typename T>
base::Result<T> WithFlagInError(const std::string& flag, base::Result<T> result) {
  if (result.ok()) return result;
  return base::Error(base::ErrorCode::kInvalid, flag + ": " + result.error().message);
}

std::vector<std::string> RegistryHosts(const Options& options) {
  if (!options.hosts.empty()) return options.hosts;
  const char* given = std::getenv("PORTCULLIS_REGISTRY_HOSTS");
  std::istringstream list(given == nullptr || *given == 0 ? "*" : given);
  std::vector<std::string> out;
  for (std::string host; std::getline(list, host, ',');) out.push_back(host);
  return out;
}

// Returns the verifier cached under `key`, or creates and caches it. Verifiers are cached because
// OpenSSL takes longer to parse a key than to verify a signature.
template <typename T, typename Create>
base::Result<T> CachedVerifier(net::ExpiringCache<T>& cache, const std::string& key,
                               const Create& create) {
  if (auto known = cache.Find(key)) return std::move(*known);
  base::Result<T> made = create();
  if (made.ok()) cache.Put(key, *made, std::chrono::hours(1), 8 * key.size());
  return made;
}

// Expands a short name of `cosign attest --type` to the URI of its predicate type. Any other name
// is returned unchanged.
std::string_view PredicateType(std::string_view name) {
  constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
      {"custom", "https://cosign.sigstore.dev/attestation/v1"},
      {"vuln", "https://cosign.sigstore.dev/attestation/vuln/v1"},
      {"slsaprovenance", "https://slsa.dev/provenance/v0.2"},
      {"slsaprovenance02", "https://slsa.dev/provenance/v0.2"},
      {"slsaprovenance1", "https://slsa.dev/provenance/v1"},
      {"spdx", "https://spdx.dev/Document"},
      {"spdxjson", "https://spdx.dev/Document"},
      {"cyclonedx", "https://cyclonedx.org/bom"},
      {"link", "https://in-toto.io/Link/v1"},
      {"openvex", "https://openvex.dev/ns"}};
  for (const auto& [known, type] : kTypes) {
    if (known == name) return type;
  }
  return name;
}

// Decides which signature formats and which attestation type to search for. The caller adds the
// verifier to the result.
base::Result<Search> PlanSearch(const doc::Value& attestor, const doc::Value& attestation) {
  const doc::Value cosign = doc::MapAt(attestor, "cosign");
  const doc::Value* classic = doc::Member(attestor, "classic");
  const bool is_notary = doc::Member(attestor, "notary") != nullptr;
  Search out;
  out.tag_prefix = doc::MapAt(cosign, "source").StringAt("tagPrefix");
  if (is_notary) {
    out.formats = {Format::kNotary};
  } else if (classic == nullptr) {
    out.formats = {Format::kBundle};
    // Attestations under a cosign tag have no signed annotations, so the tag is not searched for
    // them if the attestor requires annotations.
    if (attestation.is_null() || doc::MapAt(cosign, "annotations").size() == 0)
      out.formats.push_back(Format::kCosignTag);
  } else {
    out.formats = {classic->StringAt("type") == "SigstoreBundle" ? Format::kBundle
                                                                 : Format::kCosignTag};
    if (attestation.is_null() && doc::BoolAt(*classic, "cosignOCI11") &&
        out.formats[0] == Format::kCosignTag)
      out.formats.push_back(Format::kCosignReferrer);
  }
  if (attestation.is_null() || doc::Member(attestation, "blob") != nullptr) return out;
  if (out.formats[0] == Format::kCosignTag && doc::MapAt(cosign, "annotations").size() != 0) {
    return base::Error(base::ErrorCode::kRefused,
                       "annotations mismatch: attestations under cosign tags have no annotations");
  }
  const std::string field = is_notary ? "referrer" : "intoto";
  const std::string_view type = doc::MapAt(attestation, field).StringAt("type");
  if (type.empty())
    return base::Error(base::ErrorCode::kRefused,
                       "this attestor needs an attestation with " + field + ".type");
  out.attestation_type = is_notary || classic != nullptr ? type : PredicateType(type);
  out.wants_only_newest = classic == nullptr;
  return out;
}

net::TaskResult VerifyBlob(const doc::Value& blob, const Search& search) {
  PC_ASSIGN(const std::string content, go::Base64Decode(blob.StringAt("content")));
  const signature::CosignLayer layer{content,
                                     blob.StringAt("signature"),
                                     blob.StringAt("certificate"),
                                     blob.StringAt("chain"),
                                     blob.StringAt("bundle"),
                                     blob.StringAt("timestamp")};
  PC_ASSIGN(const signature::Verified verified,
            search.cosign->VerifyBlob(layer, search.environment));
  return verified.subject;
}

}  // namespace

struct Service::Settings {
  net::HostList hosts;
  net::HostList http_hosts;
  std::int64_t cache_ttl_nanoseconds = 0;
  std::shared_ptr<transport::TrustStore> trust;
  net::Resolver resolver;
};

Service::Service(Options options, Settings settings, std::size_t memory)
    : options_(std::move(options)),
      http_hosts_(std::move(settings.http_hosts)),
      cache_ttl_(settings.cache_ttl_nanoseconds),
      http_(std::move(settings.trust), std::move(settings.resolver)),
      client_(http_, std::move(settings.hosts)),
      roots_(options_, client_, pool_),
      kms_(std::bind_front(DownloadKmsKey, std::ref(http_), options_.ca_files)),
      results_(memory / 4),
      pool_(memory) {}

base::Result<std::shared_ptr<Service>> Service::Create(const Options& options, std::size_t memory,
                                                       net::Resolver resolver) {
  Settings settings;
  settings.resolver = std::move(resolver);
  PC_ASSIGN(settings.hosts,
            WithFlagInError("--registry-hosts", net::HostList::Parse(RegistryHosts(options))));
  PC_ASSIGN(settings.http_hosts,
            WithFlagInError("--allow-http", net::HostList::Parse(options.http_hosts)));
  PC_ASSIGN(settings.cache_ttl_nanoseconds,
            WithFlagInError("--image-cache-ttl", go::ParseGoDuration(options.cache_ttl)));
  if (settings.cache_ttl_nanoseconds < 0 ||
      std::chrono::nanoseconds(settings.cache_ttl_nanoseconds) > std::chrono::hours(8760)) {
    return base::Error(base::ErrorCode::kInvalid,
                       "--image-cache-ttl: must be between 0s and 8760h");
  }
  PC_ASSIGN(settings.trust,
            WithFlagInError("--registry-ca", transport::TrustStore::Create(options.ca_files)));
  if (!options.tuf_mirror.empty())
    PC_TRY(WithFlagInError("--tuf-mirror", net::ParseEndpoint(options.tuf_mirror)));
  if (!options.tuf_root.empty())
    PC_TRY(WithFlagInError("--tuf-root", base::ReadSmallFile(options.tuf_root)));
  std::shared_ptr<Service> out(new Service(options, std::move(settings), memory));
  for (const std::string& address : options.kms_keys)
    PC_TRY(WithFlagInError("--allow-kms", out->kms_.Allow(address)));
  if (!options.trusted_root.empty())
    PC_TRY(WithFlagInError("--trusted-root", out->roots_.FromFile(options.trusted_root)));
  return out;
}

net::Task Service::Resolve(const ImageName& image, const Credentials& credentials) {
  return {"resolve " + image.Name() + ":" + image.reference() + " " + credentials.Fingerprint(),
          image.host, [=, this](net::TaskBudget& budget) -> net::TaskResult {
            Repository repository(client_, image, credentials, budget);
            return repository.TryLogins([&] { return repository.Resolve(image.reference()); });
          }};
}

net::Task Service::Metadata(const ImageName& image, const Credentials& credentials,
                            const std::string& written) {
  return {"metadata " + written + " " + image.digest + credentials.Fingerprint(), image.host,
          [=, this](net::TaskBudget& budget) {
            Repository repository(client_, image, credentials, budget);
            return repository.TryLogins([&] { return repository.GetMetadata(written); });
          }};
}

net::Task Service::Verify(const Verification& verification) {
  const ImageName& image = verification.image;
  return {(verification.lacks_key ? "find " : "verify ") + image.Name() + "@" + image.digest +
              verification.attestor + verification.attestation +
              verification.credentials.Fingerprint(),
          image.host.empty() ? "Sigstore" : image.host,
          [=, this](net::TaskBudget& budget) { return RunVerification(verification, budget); }};
}

net::Task Service::Call(const net::HttpRequest& request, const std::string& lane) {
  return {{}, lane, [=, this](net::TaskBudget& budget) -> net::TaskResult {
            auto response = http_.Send(request, {&http_hosts_, "--allow-http"}, budget);
            if (response.ok())
              return std::to_string(std::clamp(response->status, 100, 999)) + response->body;
            if (!budget.hit_limit) return response.TakeError();
            return base::Error(base::ErrorCode::kResourceLimit, response.error().message);
          }};
}

base::Result<std::vector<BundleFile>> Service::Bundle(const ImageName& image,
                                                      net::Deadline deadline) {
  Credentials credentials;
  credentials.providers = options_.providers;
  credentials.allow_insecure = options_.allow_insecure;
  std::vector<BundleFile> files;
  const auto download = [&](net::TaskBudget& budget) {
    Repository repository(client_, image, credentials, budget);
    return repository.TryLogins([&]() -> net::TaskResult {
      PC_ASSIGN(files, DownloadBundle(repository));
      return std::string();
    });
  };
  PC_TRY(pool_.Run({{}, image.host, download}, deadline));
  return files;
}

net::Task Service::Cached(net::Task task, const std::string& key) {
  const std::string root_version = roots_.FileVersion();
  task.key += root_version;
  task.run = [this, key, root_version, run = std::move(task.run)](net::TaskBudget& budget) {
    net::TaskResult result = run(budget);
    if (result.ok() || result.error().code == base::ErrorCode::kRefused) {
      const std::string& text = result.ok() ? *result : result.error().message;
      results_.Put(key, std::make_shared<const Kept>(Kept{!result.ok(), text, root_version}),
                   cache_ttl_, text.size());
    } else if (result.error().code != base::ErrorCode::kIo) {
      results_.Erase(key);
    }
    return result;
  };
  return task;
}

std::shared_ptr<const Service::Kept> Service::FindCached(std::string_view key) {
  auto kept = results_.Find(key).value_or(nullptr);
  return kept != nullptr && kept->root_version == roots_.FileVersion() ? kept : nullptr;
}

net::TaskResult Service::RunVerification(const Verification& verification,
                                         net::TaskBudget& budget) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value attestor, json::Parse(verification.attestor, arena));
  PC_ASSIGN(const doc::Value attestation, json::Parse(verification.attestation, arena));
  PC_ASSIGN(Search search, PlanSearch(attestor, attestation));
  Repository repository(client_, verification.image, verification.credentials, budget);
  const doc::Value cosign = doc::MapAt(attestor, "cosign");
  search.digest = verification.image.digest;
  search.environment = {UnixTime(), [&] { return roots_.Find(cosign, budget); },
                        client_.Fetcher(repository.guard(), budget)};

  search.only_presence = verification.lacks_key;
  if (search.only_presence) return FindVerified(search, repository, client_);
  if (const doc::Value* notary = doc::Member(attestor, "notary")) {
    const auto create = [&] {
      return signature::NotaryVerifier::Create(doc::MapAt(*notary, "certs").StringAt("value"),
                                               doc::MapAt(*notary, "tsaCerts").StringAt("value"));
    };
    PC_ASSIGN(const auto verifier,
              CachedVerifier(notary_verifiers_, verification.attestor, create));
    search.notary = &verifier;
    return FindVerified(search, repository, client_);
  }
  const bool is_classic = doc::Member(attestor, "classic") != nullptr;
  // As in Kyverno, classic rules do not apply annotations to attestations in bundles.
  const bool skips_annotations = is_classic && !attestation.is_null();
  const auto create = [&]() -> base::Result<signature::Verifier> {
    PC_ASSIGN(signature::Attestor read, signature::ReadAttestor(cosign, is_classic));
    if (skips_annotations) read.annotations.clear();
    // For bundles in classic rules, Kyverno requires no signed certificate timestamp (SCT), and
    // GitHub's certificates for private repositories have none.
    if (is_classic && search.formats.front() == Format::kBundle && read.ctlog_keys.empty())
      read.ignore_sct = true;
    return signature::Verifier::Create(read);
  };
  PC_ASSIGN(const auto verifier,
            CachedVerifier(cosign_verifiers_,
                           verification.attestor + (skips_annotations ? "-" : ""), create));
  search.cosign = &verifier;
  if (const doc::Value* blob = doc::Member(attestation, "blob")) return VerifyBlob(*blob, search);
  return FindVerified(search, repository, client_);
}

}  // namespace portcullis::registry
