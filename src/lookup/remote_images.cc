#include "lookup/remote_images.h"

#include <optional>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "json/json.h"
#include "lookup/call_size.h"
#include "registry/service.h"

namespace portcullis::lookup {
namespace {

using doc::Value;
using provider::ImageCheck;
using provider::Lookup;
using TaskState = TaskAnswer::State;

constexpr TaskAnswer kSucceeded{TaskState::kDone, {}};

std::vector<std::string> StringsIn(const Value& object, std::string_view field) {
  std::vector<std::string> out;
  for (const Value& item : doc::Items(object, field))
    out.emplace_back(item.is_string() ? item.as_string() : item.StringAt("name"));
  return out;
}

// Returns where and when an attestation was stored. `found` is the result of
// registry::FindVerified.
provider::AttestationPlace PlaceIn(const Value& found) {
  const auto number = [&](std::string_view name) {
    const Value* value = found.Find(name);
    return value != nullptr && value->is_int() ? std::optional(value->as_int()) : std::nullopt;
  };
  return {number("storage").value_or(0),
          number("created"),
          number("position").value_or(0),
          number("logged"),
          number("stated"),
          doc::BoolAt(found, "is_guessed")};
}

// Returns the attestor's public key or the key's address, or an empty string if it has neither.
std::string_view KeyTextOf(const Value& attestor) {
  const Value key = doc::MapAt(doc::MapAt(attestor, "cosign"), "key");
  return key.StringAt(key.StringAt("data").empty() ? "kms" : "data");
}

// Returns the attestor with the key's address replaced by the key `pem`. Verdicts are cached by
// attestor, so a cached verdict no longer applies once the key changes.
Value WithPublicKey(const Value& attestor, std::string_view pem, const Value& from_kms,
                    base::Arena& arena) {
  const Value cosign = doc::MapAt(attestor, "cosign");
  doc::MapBuilder key(doc::MapAt(cosign, "key"));
  key.Remove("kms");
  key.Set("data", doc::MakeString(arena, pem));
  if (!from_kms.is_null()) key.Set("fromKms", from_kms);
  return doc::WithEntry(arena, attestor, "cosign",
                        doc::WithEntry(arena, cosign, "key", key.Build(arena)));
}

}  // namespace

Lookup ParseResult(std::string_view json, base::Arena& arena) {
  if (!arena.Fits(json.size(), json.size()))
    return Lookup::Refused("the response exceeds the policy's memory budget");
  const auto parsed = json::Parse(json, arena, {.input_outlives = true});
  if (parsed.ok()) return Lookup::Found(*parsed);
  return {Lookup::State::kNotFound, {}, "the response is not JSON: " + parsed.error().message};
}

TaskAnswer RemoteImages::LoadSecret(std::string_view name, SecretUser user, std::string_view tenant,
                                    Value& out) const {
  std::string_view ns = user == SecretUser::kOperator ? std::string_view() : tenant;
  if (ns.empty()) ns = runner_.service()->options().secret_namespace;
  if (ns.empty()) ns = "kyverno";
  if (const std::size_t slash = name.find('/'); slash != name.npos) {
    ns = name.substr(0, slash);
    name.remove_prefix(slash + 1);
  }
  base::Arena& arena = runner_.arena();
  const std::string_view shown = arena.Join({"Secret ", ns, "/", name});
  if (user != SecretUser::kOperator && !tenant.empty() && ns != tenant) {
    return {TaskState::kRefused, arena.Join({shown, " (outside the policy's namespace)"})};
  }
  Lookup found = runner_.ReadSecret(ns, name, user);
  if (found.state == Lookup::State::kError) {
    if (runner_.is_waiting()) return {};
    return {TaskState::kUndecided, arena.Join({shown, " cannot be read: ", found.error})};
  }
  if (found.state == Lookup::State::kUnknown) {
    if (files_ != nullptr) found = files_->GetResource({"", "v1", "secrets", {}}, ns, name, arena);
    found.error = "not among the inputs";
  }
  if (!found.found()) return {TaskState::kRefused, arena.Join({shown, " (", found.error, ")"})};
  out = found.object;
  return {TaskState::kDone, shown};
}

TaskAnswer RemoteImages::LoadCredentials(const registry::ImageName& image, const Value& given,
                                         registry::Credentials& out) const {
  const registry::Options& options = runner_.service()->options();
  const std::string_view tenant = TenantOf(given);
  const bool is_trusted = tenant.empty();
  // A namespaced policy must not enable the server's cloud identity, or expose the server's logins
  // over plain HTTP.
  out.allow_insecure =
      options.allow_insecure || (is_trusted && doc::BoolAt(given, "allowInsecureRegistry"));
  if (is_trusted) out.providers = StringsIn(given, "providers");
  if (out.providers.empty()) out.providers = options.providers;
  TaskAnswer result = kSucceeded;
  for (const auto& [names, user] : {std::pair(StringsIn(given, "PullSecrets"), SecretUser::kPolicy),
                                    std::pair(StringsIn(given, "secrets"), SecretUser::kPolicy),
                                    std::pair(StringsIn(given, "podSecrets"), SecretUser::kPod),
                                    std::pair(options.pull_secrets, SecretUser::kOperator)}) {
    for (const std::string& name : names) {
      Value secret;
      const TaskAnswer read = LoadSecret(name, user, tenant, secret);
      const std::string source(read.text);
      if (read.is_done()) {
        using Owner = registry::Login::Owner;
        out.Add(registry::LoginsInSecret(secret, image, source), source,
                user == SecretUser::kPod ? Owner::kPod : Owner::kAdministrator);
      } else if (read.state == TaskState::kRefused ||
                 (read.state == TaskState::kUndecided && user == SecretUser::kPod)) {
        // A Pod could deliberately name Secrets that are too large to read, so an unreadable Secret
        // of a Pod does not count as an outage.
        out.unusable.push_back(source);
      } else {
        result = read;
      }
    }
  }
  return result;
}

TaskAnswer RemoteImages::LoadSecretKey(Value& attestor, std::string_view tenant) const {
  constexpr std::string_view kScheme = "k8s://";
  const std::string_view reference = KeyTextOf(attestor);
  if (!reference.starts_with(kScheme)) return kSucceeded;
  base::Arena& arena = runner_.arena();
  Value secret;
  const TaskAnswer read =
      LoadSecret(reference.substr(kScheme.size()), SecretUser::kPolicy, tenant, secret);
  if (read.state == TaskState::kUndecided) runner_.NoteUndecided(read.text);
  if (!read.is_done()) return {read.state, arena.Join({"failed to load public key: ", read.text})};
  const std::string pem = registry::SecretValue(secret, "cosign.pub");
  if (pem.empty()) return Refused(std::string(read.text) + " has no key cosign.pub");
  attestor = WithPublicKey(attestor, pem, Value::Null(), arena);
  return kSucceeded;
}

TaskAnswer RemoteImages::LoadKmsKey(Value& attestor, std::string_view tenant) const {
  const std::string_view address = KeyTextOf(attestor);
  if (!signature::HasKmsScheme(address)) return kSucceeded;
  base::Arena& arena = runner_.arena();
  const auto failure = [&](TaskState state, std::string_view why) {
    const TaskAnswer out{state, arena.Join({"failed to load public key: ", why})};
    if (state == TaskState::kUndecided) runner_.NoteUndecided(out.text);
    return out;
  };
  if (!tenant.empty()) return failure(TaskState::kRefused, signature::kNoKmsInNamespacedPolicies);
  registry::KmsKeys& keys = runner_.service()->kms();
  std::optional<registry::KmsKeys::Answer> found = keys.Find(address);
  while (!found) {
    const net::Task wait = keys.Wait(std::string(address));
    std::optional<TaskAnswer> waited = runner_.FindTask(wait.key);
    if (!waited) waited = runner_.StartTask(wait.key, wait);
    if (!waited->is_done()) return failure(waited->state, waited->text);
    found = keys.Find(address);
  }
  if (!found->ok()) return failure(TaskAnswer::StateOf(found->error()), found->error().message);
  const cloud::KmsKey& key = found->value();
  const Value algorithm =
      doc::MapWithoutUnset(arena, {{"hash", key.hash}, {"rsaPss", Value::Bool(key.rsa_pss)}});
  attestor = WithPublicKey(attestor, key.pem, algorithm, arena);
  if (key.state_error.empty()) return kSucceeded;
  return failure(TaskState::kUndecided, arena.Join({address, ": ", key.state_error}));
}

TaskAnswer RemoteImages::Ask(const registry::ImageName& image,
                             std::initializer_list<Value> question, const Value& credentials,
                             bool is_cached, MakeTask make) const {
  registry::Service& service = *runner_.service();
  if (!MaySend(question, runner_.arena()) || !MaySend({credentials}, runner_.arena()))
    return Refused(kCallTooLarge);
  // The cache key has the names of Secrets and not their content, so that a cache hit needs no API
  // call.
  base::Scratch key;
  key->append(TenantOf(credentials))
      .append(" ")
      .append(image.host)
      .append("/")
      .append(image.repository)
      .append(" ")
      .append(image.reference())
      .append(" ");
  for (const Value& part : question) key->append(CallText(part));
  for (const char* field : {"allowInsecureRegistry", "providers", "secrets", "podSecrets"}) {
    if (const Value* value = credentials.Find(field)) key->append(field).append(CallText(*value));
  }
  std::optional<TaskAnswer> answer = runner_.FindTask(*key);
  if (!answer && is_cached &&
      (credentials.Find("useCache") == nullptr || doc::BoolAt(credentials, "useCache"))) {
    if (const auto kept = service.FindCached(*key))
      return {kept->is_refusal ? TaskState::kRefused : TaskState::kDone,
              runner_.arena().CopyString(kept->text)};
  }
  if (!answer) {
    registry::Credentials loaded;
    answer = LoadCredentials(image, credentials, loaded);
    if (answer->is_done())
      answer =
          runner_.StartTask(*key, is_cached ? service.Cached(make(loaded), *key) : make(loaded));
  }
  if (answer->state == TaskState::kUndecided) runner_.NoteUndecided(answer->text);
  return *answer;
}

TaskAnswer RemoteImages::AskDigest(const registry::ImageName& image,
                                   const Value& credentials) const {
  return Ask(image, {}, credentials, /*is_cached=*/!image.digest.empty(),
             [&](const registry::Credentials& loaded) {
               return runner_.service()->Resolve(image, loaded);
             });
}

TaskAnswer RemoteImages::Resolve(std::string_view image, const Value& credentials,
                                 registry::ImageName& out) const {
  auto parsed = registry::ParseImageName(image);
  if (!parsed.ok()) return Refused(parsed.error().message);
  out = std::move(parsed).value();
  if (!out.digest.empty()) return kSucceeded;
  const TaskAnswer answer = AskDigest(out, credentials);
  if (answer.is_done())
    out.digest = digests_.try_emplace(out.Name() + ":" + out.tag, answer.text).first->second;
  return answer;
}

TaskAnswer RemoteImages::Verify(registry::ImageName image, const Value& attestation, Value attestor,
                                Value credentials, bool lacks_key) const {
  if (!attestor.is_map()) return Refused("the attestor is not an object");
  const std::string_view tenant = TenantOf(credentials);
  if (const TaskAnswer key = LoadSecretKey(attestor, tenant); !key.is_done()) return key;
  base::Arena& arena = runner_.arena();
  const Value cosign = doc::MapAt(attestor, "cosign");
  if (!tenant.empty() && !doc::MapAt(doc::MapAt(cosign, "tuf"), "root").StringAt("path").empty()) {
    return Refused("tuf.root.path is not allowed in namespaced policies");
  }
  const auto is_plain = [&](std::string_view object, std::string_view field) {
    const std::string_view url = doc::MapAt(cosign, object).StringAt(field);
    return !url.empty() && !url.starts_with("https://");
  };
  if (!tenant.empty() && !runner_.service()->options().allow_insecure &&
      (is_plain("tuf", "mirror") ||
       (is_plain("ctlog", "url") &&
        !doc::BoolAt(doc::MapAt(cosign, "ctlog"), "insecureIgnoreTlog")))) {
    return Refused("Rekor and TUF URLs must use HTTPS in namespaced policies");
  }
  const Value source = doc::MapAt(cosign, "source");
  if (const std::string_view repository = source.StringAt("repository"); !repository.empty()) {
    auto parsed = registry::ParseImageName(repository);
    if (!parsed.ok()) return Refused("invalid signature repository: " + parsed.error().message);
    image.host = std::move(parsed->host);
    image.repository = std::move(parsed->repository);
  }
  if (const Value* secrets = doc::Member(source, "PullSecrets")) {
    credentials = doc::WithEntry(arena, credentials.is_map() ? credentials : Value::EmptyMap(),
                                 "PullSecrets", *secrets);
  }
  attestor = doc::WithoutEntry(arena, attestor, "name");
  return Ask(image, {attestor, attestation}, credentials, /*is_cached=*/true,
             [&](const registry::Credentials& loaded) {
               return runner_.service()->Verify(
                   {image, loaded, CallText(attestor), CallText(attestation), lacks_key});
             });
}

ImageCheck RemoteImages::VerifyAttestation(std::string_view image, const Value& attestation,
                                           const Value& attestor, const Value& credentials) const {
  const auto error = [](std::string_view why) {
    return ImageCheck{ImageCheck::State::kError, std::string(why)};
  };
  const auto unreadable = [&](const TaskAnswer& answer) {
    if (answer.state == TaskState::kRefused) runner_.NoteUnreadableImage();
    return error(answer.text);
  };
  // The key is loaded first, so that a forbidden key denies the request even while the registry is
  // down.
  Value signer = attestor;
  const TaskAnswer key = LoadKmsKey(signer, TenantOf(credentials));
  if (key.state == TaskState::kRefused) return {ImageCheck::State::kRefused, std::string(key.text)};
  const bool is_blob = attestation.Find("blob") != nullptr;
  registry::ImageName name;
  TaskAnswer answer = is_blob ? kSucceeded : Resolve(image, credentials, name);
  // An image that cannot be read fails a classic rule, and is an error in CEL.
  const bool must_exist = !is_blob && attestor.Find("classic") == nullptr;
  if (!answer.is_done() && must_exist) return unreadable(answer);
  // The image is checked even during an outage of the KMS, because an image without any signature
  // fails whatever the key is. The attestor then still has the key's address instead of the key, so
  // that result is cached separately. If the KMS returned the key but not its state, the key is
  // still used to reject signatures by other keys.
  const bool is_outage = key.state == TaskState::kUndecided;
  const bool lacks_key = is_outage && signature::HasKmsScheme(KeyTextOf(signer));
  const bool can_refuse = is_outage && (!lacks_key || !is_blob);
  if (answer.is_done() && (key.is_done() || can_refuse))
    answer = Verify(name, attestation, signer, credentials, lacks_key);
  if (answer.is_done() && !key.is_done()) answer = key;
  if (answer.state == TaskState::kRefused) {
    const TaskAnswer exists = must_exist ? AskDigest(name, credentials) : kSucceeded;
    // The refusal stands even if the registry has become unavailable since.
    if (!exists.is_done() && exists.state != TaskState::kUndecided) return unreadable(exists);
    return {ImageCheck::State::kRefused, std::string(answer.text)};
  }
  if (!answer.is_done()) return error(answer.text);
  if (is_blob || answer.text.empty())
    return {ImageCheck::State::kVerified, std::string(answer.text)};
  const Lookup found = ParseResult(answer.text, runner_.arena());
  if (!found.found()) return error(found.error);
  return {ImageCheck::State::kVerified,
          {},
          doc::Items(found.object, "documents"),
          PlaceIn(found.object)};
}

Lookup RemoteImages::Digest(std::string_view image, const Value& credentials,
                            base::Arena& arena) const {
  registry::ImageName name;
  const TaskAnswer answer = Resolve(image, credentials, name);
  if (answer.is_done()) return Lookup::Found(doc::MakeString(arena, name.digest));
  if (answer.state == TaskState::kRefused) runner_.NoteUnreadableImage();
  return {answer.state == TaskState::kRefused ? Lookup::State::kNotFound : Lookup::State::kError,
          {},
          std::string(answer.text)};
}

Lookup RemoteImages::Metadata(std::string_view image, const Value& credentials,
                              base::Arena& arena) const {
  if (files_ != nullptr) {
    if (Lookup given = files_->ImageData(image, arena); given.found()) return given;
  }
  registry::ImageName name;
  TaskAnswer answer = Resolve(image, credentials, name);
  if (answer.is_done()) {
    answer = Ask(name, {Value::String(image)}, credentials, /*is_cached=*/true,
                 [&](const registry::Credentials& loaded) {
                   return runner_.service()->Metadata(name, loaded, std::string(image));
                 });
  }
  if (answer.state == TaskState::kRefused) runner_.NoteUnreadableImage();
  return answer.is_done() ? ParseResult(answer.text, arena)
                          : Lookup::Failed(std::string(answer.text));
}

}  // namespace portcullis::lookup
