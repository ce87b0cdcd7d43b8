#ifndef PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_
#define PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_

// Answers the questions of image policies from registries. A tag is resolved once, and everything
// else is asked and cached by digest. One thread.
//
// Besides the fields of a policy, `credentials` may have `podSecrets` (a list of namespace/name),
// `useCache` and `tenant` (the namespace of a namespaced policy).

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
  // Both are borrowed. `files` has the Secrets when there is no cluster, and may be null.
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
  // NotFound, with an `error`: the registry has no such image, or denies access.
  provider::Lookup Digest(std::string_view image, const doc::Value& credentials,
                          base::Arena& arena) const override;
  provider::Lookup Metadata(std::string_view image, const doc::Value& credentials,
                            base::Arena& arena) const override;

 private:
  using MakeTask = absl::FunctionRef<net::Task(const registry::Credentials&)>;

  // The namespace to which the asking policy is confined, if any. A command's runner does not know
  // it.
  std::string_view TenantOf(const doc::Value& credentials) const {
    return runner_.tenant().empty() ? credentials.StringAt("tenant") : runner_.tenant();
  }
  // From this request, the cache if `is_cached`, or a new task. `question` must determine the task.
  TaskAnswer Ask(const registry::ImageName& image, std::initializer_list<doc::Value> question,
                 const doc::Value& credentials, bool is_cached, MakeTask make) const;
  TaskAnswer AskDigest(const registry::ImageName& image, const doc::Value& credentials) const;
  // Parses `image` into `out`, with its digest.
  TaskAnswer Resolve(std::string_view image, const doc::Value& credentials,
                     registry::ImageName& out) const;
  // `lacks_key` is that of registry::Verification.
  TaskAnswer Verify(registry::ImageName image, const doc::Value& attestation, doc::Value attestor,
                    doc::Value credentials, bool lacks_key) const;
  // Replaces a `k8s://` reference by the key in that Secret.
  TaskAnswer LoadSecretKey(doc::Value& attestor, std::string_view tenant) const;
  // The same for the address of a key in a KMS.
  TaskAnswer LoadKmsKey(doc::Value& attestor, std::string_view tenant) const;
  TaskAnswer LoadCredentials(const registry::ImageName& image, const doc::Value& given,
                             registry::Credentials& out) const;
  // `name` is `namespace/name` or a bare name.
  TaskAnswer LoadSecret(std::string_view name, SecretUser user, std::string_view tenant,
                        doc::Value& out) const;
  TaskAnswer Refused(std::string_view why) const {
    return {TaskAnswer::State::kRefused, runner_.arena().CopyString(why)};
  }

  TaskRunner& runner_;
  const provider::KyvernoContext* files_;
  // By tag, so that policies with different credentials agree even while a tag moves.
  mutable std::map<std::string, std::string> digests_;
};

// Parses the JSON result of a task within the memory budget of the current policy.
provider::Lookup ParseResult(std::string_view json, base::Arena& arena);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_REMOTE_IMAGES_H_
