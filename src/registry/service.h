#ifndef PORTCULLIS_REGISTRY_SERVICE_H_
#define PORTCULLIS_REGISTRY_SERVICE_H_

// A process's access to registries and services: makes the tasks that policies wait for, runs them,
// and caches their results. Thread-safe.

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>

#include "registry/client.h"
#include "registry/kms_keys.h"
#include "registry/options.h"
#include "registry/trusted_roots.h"
#include "signature/notary.h"
#include "signature/verifier.h"

namespace portcullis::registry {

struct Verification {
  ImageName image;  // the repository with the signatures, and the image's digest
  Credentials credentials;
  // JSON, as in an ImageValidatingPolicy. Classic rules add `classic: {type, cosignOCI11}`.
  std::string attestor;
  // JSON: null for a signature, an attestation, or `{blob: {content, signature, ...}}`.
  std::string attestation;
  // The attestor's key is unavailable. Success then means only that there is something to verify.
  bool lacks_key = false;
};

class Service {
 public:
  // Errors name the flag. `memory` bounds the responses in flight; caches take a quarter as much.
  static base::Result<std::shared_ptr<Service>> Create(const Options& options, std::size_t memory,
                                                       net::Resolver resolver = {});

  const Options& options() const { return options_; }
  net::TaskPool& pool() { return pool_; }
  KmsKeys& kms() { return kms_; }

  // Says that the image will probably be read, which saves token requests. It contacts nothing.
  void Expect(const ImageName& image) { client_.expected.Add(image); }
  // Yields the digest of a tag.
  net::Task Resolve(const ImageName& image, const Credentials& credentials);
  // Yields Repository::GetMetadata. `image` has a digest.
  net::Task Metadata(const ImageName& image, const Credentials& credentials,
                     const std::string& written);
  // Yields FindVerified, or for a blob the signer's subject.
  net::Task Verify(const Verification& verification);
  // A policy's own HTTP call. Yields the three digits of the status, followed by the body.
  // The error is kResourceLimit if the response is too large for us.
  net::Task Call(const net::HttpRequest& request, const std::string& lane);

  struct Kept {
    bool is_refusal;
    std::string text;
    std::string root_version;
  };
  // Makes a task keep its result under `key`. That an attestor has not signed is kept too, so that
  // "any of these keys" needs no request. Policies ask again without the cache before they deny.
  net::Task Cached(net::Task task, const std::string& key);
  // Null: nothing is kept, or --trusted-root has changed since.
  std::shared_ptr<const Kept> FindCached(std::string_view key);

 private:
  struct Settings;
  Service(Options options, Settings settings, std::size_t memory);

  net::TaskResult RunVerification(const Verification& verification, net::TaskBudget& budget);

  const Options options_;
  const net::HostList http_hosts_;
  const std::chrono::nanoseconds cache_ttl_;
  net::GuardedClient http_;
  Client client_;
  TrustedRoots roots_;
  KmsKeys kms_;
  net::ExpiringCache<std::shared_ptr<const Kept>> results_;
  net::ExpiringCache<signature::Verifier> cosign_verifiers_{std::size_t{1} << 20};
  net::ExpiringCache<signature::NotaryVerifier> notary_verifiers_{std::size_t{1} << 20};
  net::TaskPool pool_;  // last, so that its tasks end before what they use
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_SERVICE_H_
