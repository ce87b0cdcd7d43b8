#ifndef PORTCULLIS_REGISTRY_SERVICE_H_
#define PORTCULLIS_REGISTRY_SERVICE_H_

// Gives the process access to registries and other services. It creates the tasks that policies
// wait for, runs them, and caches their results. Thread-safe.

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "registry/bundle.h"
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
  // The attestor as JSON, in the format of an ImageValidatingPolicy. Classic rules add the field
  // `classic: {type, cosignOCI11}`.
  std::string attestor;
  // What to verify, as JSON. It is null for an image signature, a policy's attestation object for
  // an attestation, or `{blob: {content, signature, ...}}` for a signed blob.
  std::string attestation;
  // True if the attestor's key is unavailable. Success then means only that the image has a
  // signature or attestation that could be verified.
  bool lacks_key = false;
};

class Service {
 public:
  // Creates the service. An error names the flag that is invalid. `memory` limits the bytes of the
  // responses in flight, and the cache of results may take another quarter of that amount.
  static base::Result<std::shared_ptr<Service>> Create(const Options& options, std::size_t memory,
                                                       net::Resolver resolver = {});

  const Options& options() const { return options_; }
  net::TaskPool& pool() { return pool_; }
  KmsKeys& kms() { return kms_; }

  // Announces that the image will probably be read, so that token requests can be combined. Sends
  // no request.
  void Expect(const ImageName& image) { client_.expected.Add(image); }
  // Returns a task whose result is the digest that the image's tag points to.
  net::Task Resolve(const ImageName& image, const Credentials& credentials);
  // Returns a task that runs Repository::GetMetadata. `image` must have a digest.
  net::Task Metadata(const ImageName& image, const Credentials& credentials,
                     const std::string& written);
  // Returns a task that verifies a signature or attestation. Its result is that of FindVerified or,
  // for a blob, the signer's subject.
  net::Task Verify(const Verification& verification);
  // Returns a task that makes an HTTP call for a policy. Its result is the three digits of the
  // status, followed by the body. The error is kResourceLimit if the response exceeds the size or
  // memory limit.
  net::Task Call(const net::HttpRequest& request, const std::string& lane);

  // Downloads a policy bundle on the calling thread, logging in as for an image without pull
  // secrets.
  base::Result<std::vector<BundleFile>> Bundle(const ImageName& image, net::Deadline deadline);

  struct Kept {
    bool is_refusal;
    std::string text;
    std::string root_version;
  };
  // Wraps a task so that it caches its result under `key`. A refusal (the attestor has not signed
  // the image) is cached too, so that a policy that accepts any of several keys needs no request.
  // Policies check again without the cache before they deny.
  net::Task Cached(net::Task task, const std::string& key);
  // Returns the result cached under `key`. Returns null if there is none, or if the file of
  // --trusted-root has changed since the result was cached.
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
  // The pool is the last member, so that its tasks end before the members that they use are
  // destroyed.
  net::TaskPool pool_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_SERVICE_H_
