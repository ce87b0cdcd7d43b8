#ifndef PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_
#define PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_

// Verifies images and fetches their digests and metadata from registries, for image policies. A tag
// is resolved once, and everything else is requested and cached by digest. The class is not
// thread-safe.
//
// Besides a policy's own credential fields, the `credentials` arguments may have `podSecrets` (a
// list of namespace/name), `useCache` and `tenant` (the namespace of a namespaced policy).

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "lookup/task_runner.h"

namespace portcullis::registry {
struct Credentials;
struct ImageName;
}  // namespace portcullis::registry

namespace portcullis::lookup {

class RemoteImages final : public provider::ImageVerifier {
 public:
  // Both arguments must outlive this object. `files` supplies the Secrets when there is no cluster,
  // and may be null.
  RemoteImages(TaskRunner& runner, const provider::KyvernoContext* files)
      : runner_(runner), files_(files) {}

  provider::ImageCheck VerifySignature(std::string_view image, const doc::Value& attestor,
                                       const doc::Value& credentials) const override {
    return VerifyAttestation(image, doc::Value::Null(), attestor, credentials);
  }
  provider::ImageCheck VerifyAttestation(std::string_view image, const doc::Value& attestation,
                                         const doc::Value& attestor,
                                         const doc::Value& credentials) const override;
  provider::Lookup Payload(std::string_view /*image*/, const doc::Value& /*attestation*/,
                           base::Arena& /*arena*/) const override {
    return provider::Lookup::Failed("payloads are returned by the check that verifies them");
  }
  // Returns the image's digest. The result is NotFound, with an `error`, if the registry has no
  // such image or denies access.
  provider::Lookup Digest(std::string_view image, const doc::Value& credentials,
                          base::Arena& arena) const override;
  provider::Lookup Metadata(std::string_view image, const doc::Value& credentials,
                            base::Arena& arena) const override;

 private:
  using MakeTask = absl::FunctionRef<net::Task(const registry::Credentials&)>;

  // Returns the namespace to which the current policy is confined, or an empty string. A CLI
  // command's runner does not know the namespace, so it is then read from `credentials`.
  std::string_view TenantOf(const doc::Value& credentials) const {
    return runner_.tenant().empty() ? credentials.StringAt("tenant") : runner_.tenant();
  }
  // Returns the result of a registry task. The result comes from an earlier task of this request,
  // from the cache if `is_cached`, or from a new task. `question` is part of the cache key, so it
  // must hold everything else that the task depends on.
  TaskAnswer Ask(const registry::ImageName& image, std::initializer_list<doc::Value> question,
                 const doc::Value& credentials, bool is_cached, MakeTask make) const;
  TaskAnswer AskDigest(const registry::ImageName& image, const doc::Value& credentials) const;
  // Parses `image` into `out`, and resolves its tag to a digest if it has none.
  TaskAnswer Resolve(std::string_view image, const doc::Value& credentials,
                     registry::ImageName& out) const;
  // Verifies a signature or an attestation of the image. See registry::Verification for
  // `lacks_key`.
  TaskAnswer Verify(registry::ImageName image, const doc::Value& attestation, doc::Value attestor,
                    doc::Value credentials, bool lacks_key) const;
  // Replaces a `k8s://` key reference in the attestor with the public key from that Secret.
  TaskAnswer LoadSecretKey(doc::Value& attestor, std::string_view tenant) const;
  // Replaces a KMS address in the attestor with the public key from that KMS.
  TaskAnswer LoadKmsKey(doc::Value& attestor, std::string_view tenant) const;
  TaskAnswer LoadCredentials(const registry::ImageName& image, const doc::Value& given,
                             registry::Credentials& out) const;
  // Reads a Secret into `out`. `name` is either `namespace/name` or a bare name.
  TaskAnswer LoadSecret(std::string_view name, SecretUser user, std::string_view tenant,
                        doc::Value& out) const;
  TaskAnswer Refused(std::string_view why) const {
    return {TaskAnswer::State::kRefused, runner_.arena().CopyString(why)};
  }

  TaskRunner& runner_;
  const provider::KyvernoContext* files_;
  // The resolved digests, by image name and tag. Sharing them makes policies with different
  // credentials agree even while a tag moves.
  mutable std::map<std::string, std::string> digests_;
};

// Parses the JSON result of a task within the memory budget of the current policy.
provider::Lookup ParseResult(std::string_view json, base::Arena& arena);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_
