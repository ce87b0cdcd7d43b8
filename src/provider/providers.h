#ifndef PORTCULLIS_PROVIDER_PROVIDERS_H_
#define PORTCULLIS_PROVIDER_PROVIDERS_H_

// What evaluating a policy may ask of the world around it: the time, Namespaces, parameter objects,
// "may this user do this?", signatures of images, and the look-ups of Kyverno's policies.
//
// Evaluation itself never opens a file or a connection. It asks the interfaces below, and whoever
// runs it decides where the answers come from: files on the command line, recorded data in a test,
// a cluster's API in a server.
//
//   provider::FixedClock clock(0);
//   provider::Providers world;
//   world.clock = &clock;          // everything else is left out: no Namespace exists, and so on
//
// The caller owns the providers; they must outlive every request that uses them. Many requests run
// at once, so that every const function must be thread-safe. Authorizer::Authorize is the
// exception: one thread asks it at a time.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::provider {

// The answer to "give me this object".
//
// kNotFound says that the object does not exist, which is an answer like any other. kUnknown is for
// runs without a cluster, in which nobody said whether the object exists: a policy that depends on
// it ends with an error, all others are evaluated. kError is a question that could not be answered,
// and `error` names what is missing; the function of the policy's language puts its own words in
// front ("failed to get resource: ").
//
// The object belongs to the provider, or lives in the arena that the question came with. It is
// there until the request ends.
struct Lookup {
  enum class State { kFound, kNotFound, kUnknown, kError };
  State state = State::kNotFound;
  doc::Value object;  // kFound
  std::string error;  // kError: the text of the failure
  // kError: our own settings forbid the call, so a policy's `default` must not hide the failure.
  bool is_refused = false;

  bool found() const { return state == State::kFound; }
  static Lookup Found(const doc::Value& object) { return {State::kFound, object, {}}; }
  static Lookup NotFound() { return {}; }
  static Lookup Unknown() { return {State::kUnknown, {}, {}}; }
  static Lookup Failed(std::string text) { return {State::kError, {}, std::move(text)}; }
  static Lookup Refused(std::string text) { return {State::kError, {}, std::move(text), true}; }
};

// The time. Nothing that evaluates a policy reads the system's clock: a whole run sees one moment,
// and tests choose it.
class Clock {
 public:
  virtual ~Clock() = default;
  // Nanoseconds since 1970-01-01T00:00:00Z.
  virtual std::int64_t NowNanoseconds() const = 0;
};

// The same moment for a whole run.
class FixedClock final : public Clock {
 public:
  explicit FixedClock(std::int64_t nanoseconds) : nanoseconds_(nanoseconds) {}
  std::int64_t NowNanoseconds() const override { return nanoseconds_; }

 private:
  std::int64_t nanoseconds_;
};

// Namespaces by their name, for `namespaceSelector` and the variable `namespaceObject`
// (docs/spec/kubernetes-admission.md 1.5, 5.1).
class Namespaces {
 public:
  virtual ~Namespaces() = default;
  // The stored Namespace. Its labels hold `kubernetes.io/metadata.name`.
  virtual Lookup Find(std::string_view name) const = 0;
};

// The objects that `paramKind` and `paramRef` of a policy name (docs/spec/kubernetes-admission.md
// 2.5). Selecting some of them by their labels is done by the caller.
class Params {
 public:
  virtual ~Params() = default;
  // The object of this kind; `ns` is empty for cluster-scoped kinds.
  virtual Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                      std::string_view name) const = 0;
  // All objects of this kind in `ns` (empty: cluster-scoped kinds), in name order.
  virtual std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                                       std::string_view ns) const = 0;
  // Like List, but past any cache; called when List had no match. Empty where List is current.
  virtual std::vector<doc::Value> ListUncached(std::string_view /*api_version*/,
                                               std::string_view /*kind*/,
                                               std::string_view /*ns*/) const {
    return {};
  }
  // For a kind that no type table knows: whether its objects are namespaced; nullopt when the kind
  // does not exist. Offline, the objects given decide.
  virtual std::optional<bool> Namespaced(std::string_view /*api_version*/,
                                         std::string_view /*kind*/) const {
    return std::nullopt;
  }
  // A binding may select several parameters, and a policy is then evaluated once for each.
  // Kyverno's command line hands it one list of all instead. True: do as it does, that is, give
  // each parameter this list as its member `items`, too.
  virtual bool ShowsLists() const { return false; }
};

// Who sent a request.
struct UserInfo {
  std::string username;
  std::string uid;
  std::vector<std::string> groups;
  std::vector<std::pair<std::string, std::vector<std::string>>> extra;
};

// "May this user do this?", as the CEL library `authorizer` asks it (docs/spec/cel.md 16.7): a verb
// on a resource, or on a path that belongs to none.
struct AuthorizationRequest {
  UserInfo user;
  std::string verb;
  bool resource_request = true;  // false: a non-resource path
  std::string path;
  std::string api_group;
  std::string api_version = "*";
  std::string resource;
  std::string subresource;
  std::string ns;
  std::string name;
  std::string field_selector;  // as written
  std::string label_selector;  // as written
};

struct AuthorizationDecision {
  enum class Answer { kAllow, kDeny, kNoOpinion };
  Answer answer = Answer::kNoOpinion;
  std::string reason;
  std::string error;  // non-empty: the check errored
};

// Answers such questions. Without a cluster they are answered from RBAC objects among the inputs,
// or all alike.
class Authorizer {
 public:
  virtual ~Authorizer() = default;
  virtual AuthorizationDecision Authorize(const AuthorizationRequest& request) const = 0;

  // Gets the namespace of a Role, and none for a ClusterRole.
  using RoleVisitor = absl::FunctionRef<void(std::string_view ns, std::string_view name)>;
  // Calls `visit` for each role that the user or one of the groups has in a request to
  // `request_ns`, some maybe several times. As in Kyverno, a RoleBinding to a ClusterRole counts
  // only in its own namespace. A Role counts everywhere, because policies name it with its
  // namespace.
  virtual void VisitRolesIn(std::string_view /*request_ns*/, std::string_view /*username*/,
                            std::span<const std::string_view> /*groups*/,
                            RoleVisitor /*visit*/) const {}
};

// Where an attestor's attestations were found, to compare them with those of other attestors.
struct AttestationPlace {
  std::int64_t storage = 0;  // how many newer storages have something that others may have signed
  std::optional<std::int64_t> created;  // of the last payload, in seconds since 1970
  std::int64_t position = 0;            // of the last payload, in the order of the registry's list
  // Signed times of the last payload, in seconds since 1970. Nothing above is signed.
  std::optional<std::int64_t> logged = {};  // by a transparency log or timestamp authority
  std::optional<std::int64_t> stated = {};  // in the statement, such as the end of a scan
  bool is_guessed = false;  // no signed times show that it is newer than the attestor's other ones
};

// Whether an image has a signature or an attestation that counts. kRefused is an answer; kError
// says that nobody could find out, which never lets an image pass.
struct ImageCheck {
  enum class State { kVerified, kRefused, kError };
  State state = State::kError;
  std::string text;  // why refused, or the error
  // Of a verified attestation: every document of its type that the attestor signed, valid until the
  // request ends. If empty, ImageVerifier::Payload has the only one.
  std::span<const doc::Value> payloads = {};
  AttestationPlace place = {};
};

// Signatures and attestations of container images (docs/spec/kyverno-cel-policies.md 7.5). Whoever
// implements this talks to registries. Without one, every such question is an error.
class ImageVerifier {
 public:
  virtual ~ImageVerifier() = default;
  // Whether `attestor` signed the image: {name, cosign | notary} of the policy, its expressions
  // replaced by their values. `credentials` as in the policy.
  virtual ImageCheck VerifySignature(std::string_view image, const doc::Value& attestor,
                                     const doc::Value& credentials) const = 0;
  // Whether `attestor` signed the attestation {name, intoto | referrer} of the image.
  virtual ImageCheck VerifyAttestation(std::string_view image, const doc::Value& attestation,
                                       const doc::Value& attestor,
                                       const doc::Value& credentials) const = 0;
  // The payload of an attestation that was verified before.
  virtual Lookup Payload(std::string_view image, const doc::Value& attestation,
                         base::Arena& arena) const = 0;
  // The digest that a tag stands for now: a string.
  virtual Lookup Digest(std::string_view image, const doc::Value& credentials,
                        base::Arena& arena) const = 0;
  // Like KyvernoContext::ImageData, with a policy's credentials. Unknown: use that instead.
  virtual Lookup Metadata(std::string_view /*image*/, const doc::Value& /*credentials*/,
                          base::Arena& /*arena*/) const {
    return Lookup::Unknown();
  }
};

// A resource as the API names it: `apps`, `v1`, `deployments`, `scale`.
struct ResourceName {
  std::string_view group;
  std::string_view version;
  std::string_view resource;
  std::string_view subresource;
  // Offline: objects as they stand in their files and not as a cluster stores them, for policies
  // that change or copy them. What comes of it is handed to the author of the files.
  bool as_written = false;
};

// A call of http.Get or http.Post. The texts belong to the caller.
struct HttpCall {
  std::string_view method;  // GET or POST
  std::string_view url;
  doc::Value body;             // POST: the data as given
  doc::Value headers;          // a map of strings, or null
  std::string_view ca_bundle;  // PEM of http.Client; empty: the system's
  bool is_api_call = false;    // a classic apiCall: the response is always under `body`
};

// What the functions `resource.*`, `http.*`, `globalContext.*` and `image.*` of Kyverno's policies
// look up (docs/spec/kyverno-cel-policies.md 10.1 to 10.4, 11.2). Answers are the provider's own or
// made in the arena that is handed in. What cannot be answered is Lookup::Failed, or
// Lookup::Unknown where nobody said; it is never a made-up value.
class KyvernoContext {
 public:
  virtual ~KyvernoContext() = default;

  // One object; NotFound when it does not exist. `ns` is empty for cluster-scoped resources.
  virtual Lookup GetResource(const ResourceName& resource, std::string_view ns,
                             std::string_view name, base::Arena& arena) const = 0;
  // A list object with `items`. `ns` empty: of all namespaces. `labels` is a map of strings that
  // the objects must carry, or null.
  virtual Lookup ListResources(const ResourceName& resource, std::string_view ns,
                               const doc::Value& labels, base::Arena& arena) const = 0;
  // Creates an object; the answer is the object as the server stored it.
  virtual Lookup PostResource(const ResourceName& resource, std::string_view ns,
                              const doc::Value& payload, base::Arena& arena) const = 0;
  // The resource that serves a kind: a map with `group`, `version` and `resource`.
  virtual Lookup ResourceOfKind(std::string_view group, std::string_view version,
                                std::string_view kind, base::Arena& arena) const = 0;
  // Whether objects of the kind live in namespaces; nullopt when nobody knows the kind.
  virtual std::optional<bool> Namespaced(std::string_view api_version,
                                         std::string_view kind) const = 0;

  // What http.Get and http.Post return, status code included.
  virtual Lookup Http(const HttpCall& call, base::Arena& arena) const = 0;
  // Policies in a namespace may call http.* only where the operator said so.
  virtual bool AllowsHttpInNamespacedPolicies() const { return false; }

  // A global context entry, or its named projection (empty: the entry itself). An entry that does
  // not exist is NotFound; a missing projection is Failed.
  virtual Lookup GlobalReference(std::string_view name, std::string_view projection,
                                 base::Arena& arena) const = 0;

  // What a GET of this path of the Kubernetes API answers (`/api/v1/namespaces/x/pods`), for
  // `context.apiCall` of classic policies.
  virtual Lookup ApiPath(std::string_view /*url_path*/, base::Arena& /*arena*/) const {
    return Lookup::Unknown();
  }

  // The manifest and configuration of an image, as `image.GetMetadata` returns them.
  virtual Lookup ImageData(std::string_view image, base::Arena& arena) const = 0;
};

// Values that someone gives for the variables of classic policies, in place of what a cluster would
// say: those of Values files (docs/spec/cli-and-server.md 2.5).
class VariableValues {
 public:
  virtual ~VariableValues() = default;

  // Who asks. The texts are borrowed for the call.
  struct Asker {
    std::string_view policy;
    std::string_view rule;
    std::string_view resource;  // the name of the object
    std::int64_t element = -1;  // the number of the element in the innermost loop; -1: in none
    bool of_rule = false;       // only what is given for the rule counts
  };
  // The variable `name` with what is given for it or for parts of it (`cm.data.env`), laid over
  // `otherwise`. Nullopt: nothing is given.
  virtual std::optional<doc::Value> Give(const Asker& asker, std::string_view name,
                                         const doc::Value& otherwise, base::Arena& arena) const = 0;
  // Whether a value takes the place of a call of the API. Where objects are given in place of a
  // cluster, they answer such calls, and what is given for a rule counts in its preconditions.
  virtual bool ReplacesCalls() const { return false; }
};

// Follows what becomes of texts while policies are evaluated, for runs that must not show some of
// them (values of Secrets). The languages of policies tell it whatever makes a text out of others:
// each function, `+`, and variables that fill a text.
class TextWatch {
 public:
  virtual ~TextWatch() = default;
  // `made` was made of `given`; it may be an error, whose text may quote them. Valid during the
  // call only.
  virtual void Note(std::span<const doc::Value> given, const doc::Value& made) const = 0;
};

// The settings of a Kyverno installation that change what policies compute.
struct KyvernoSettings {
  std::string_view default_registry = "docker.io";
  bool default_registry_mutation = true;
  std::size_t max_context_size = std::size_t{2} << 20;  // 0: no limit

  // The registry that policies see for an image that names none.
  std::string_view image_registry() const {
    return default_registry_mutation ? default_registry : std::string_view();
  }
};
inline constexpr KyvernoSettings kDefaultKyvernoSettings;

// All of the above in one value, which is handed through evaluation. A null member means that there
// is nothing of the kind: no Namespace is known, no check of an authorizer has an opinion.
struct Providers {
  const Namespaces* namespaces = nullptr;
  const Params* params = nullptr;
  const Authorizer* authorizer = nullptr;
  const Clock* clock = nullptr;
  const ImageVerifier* images = nullptr;    // null: registries cannot be asked
  const KyvernoContext* kyverno = nullptr;  // the look-ups of Kyverno's CEL libraries
  const VariableValues* variables = nullptr;
  const TextWatch* texts = nullptr;  // null: nobody asks. Answers do not depend on it
  const KyvernoSettings* settings = &kDefaultKyvernoSettings;  // never null
};

}  // namespace portcullis::provider

#endif  // PORTCULLIS_PROVIDER_PROVIDERS_H_
