#include "policy/kyverno/common/images.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "base/work_meter.h"
#include "functions/image_reference.h"
#include "go/regex_budget.h"
#include "policy/kyverno/common/assumed_signatures.h"
#include "policy/kyverno/common/image_access.h"
#include "policy/kyverno/common/image_variables.h"
#include "policy/kyverno/common/objects.h"
#include "provider/newest_attestation.h"
#include "provider/no_registry.h"
#include "provider/providers.h"

namespace portcullis::policy::kyverno {
namespace {

using provider::ImageCheck;

std::string Offline(std::string_view image) {
  return "failed to get imagedata: " + std::string(image) + ": " +
         std::string(provider::kNoRegistry) + "; signatures need a registry";
}

constexpr std::array<std::string_view, 3> kCategories = {"containers", "initContainers",
                                                         "ephemeralContainers"};

// Where a kind keeps its pod spec.
struct PodBearer {
  std::string_view kind, group, resource;
  std::size_t depth;
  std::array<std::string_view, 5> path;
};
constexpr PodBearer kPodBearers[] = {
    {"Pod", "", "pods", 1, {"spec"}},
    {"Deployment", "apps", "deployments", 3, {"spec", "template", "spec"}},
    {"StatefulSet", "apps", "statefulsets", 3, {"spec", "template", "spec"}},
    {"DaemonSet", "apps", "daemonsets", 3, {"spec", "template", "spec"}},
    {"ReplicaSet", "apps", "replicasets", 3, {"spec", "template", "spec"}},
    {"Job", "batch", "jobs", 3, {"spec", "template", "spec"}},
    {"CronJob", "batch", "cronjobs", 5, {"spec", "jobTemplate", "spec", "template", "spec"}},
    // CEL policies know no images of it.
    {"ReplicationController", "", "", 3, {"spec", "template", "spec"}},
};

const PodBearer* BearerOf(const match::AdmissionRequest& request) {
  for (const PodBearer& bearer : kPodBearers) {
    if (!bearer.resource.empty() && request.resource.group == bearer.group &&
        request.resource.resource == bearer.resource && request.resource.version == "v1") {
      return &bearer;
    }
  }
  return nullptr;
}

// The binding of the one variable of matchImageReferences.
class Reference final : public cel::Activation {
 public:
  explicit Reference(std::string_view image) : image_(image) {}
  bool Resolve(std::string_view name, doc::Value& out) override {
    if (name != "ref") return false;
    out = doc::Value::String(image_);
    return true;
  }

 private:
  std::string_view image_;
};

// Whether `matches` holds for a spelling that mutateDigest turns into `image`. It adds the digest,
// and the default registry and tag where they were left out.
bool MatchedBeforePinning(std::string_view image, const provider::Providers& providers,
                          absl::FunctionRef<bool(std::string_view)> matches) {
  constexpr std::string_view kDefaultTag = ":latest";
  const std::size_t digest = image.find('@');
  if (digest == image.npos || providers.images == nullptr) return false;
  const auto with_any_tag = [&](std::string_view name) {
    return matches(name) || (name.ends_with(kDefaultTag) &&
                             matches(name.substr(0, name.size() - kDefaultTag.size())));
  };
  const std::string_view tagged = image.substr(0, digest);
  const std::size_t slash = tagged.find('/');
  return with_any_tag(tagged) || (tagged.substr(0, slash) == providers.settings->image_registry() &&
                                  with_any_tag(tagged.substr(slash + 1)));
}

// Returns true if `matches` holds for the image's full name, as classic rules see it. An image with
// a digest is also tried with the empty tag, which only a pattern for all tags matches.
bool MatchesOtherSpelling(std::string_view image, RequestContext& context,
                          absl::FunctionRef<bool(std::string_view)> matches) {
  FoundImage full{};
  std::string error;
  if (!functions::ParseCanonicalImage(image, full.parts, error,
                                      context.providers.settings->image_registry()))
    return false;
  if (matches(full.Reference(context.arena))) return true;
  if (full.parts.digest.empty()) return false;
  const std::string_view as_written = image.substr(0, image.find('@'));
  if (full.parts.tag.empty() && matches(context.arena.Join({as_written, ":"}))) return true;
  full.parts.digest = {};
  return matches(full.Reference(context.arena));
}

struct EqualPayloads {
  bool operator()(const doc::Value& a, const doc::Value& b) const { return doc::DataEqual(a, b); }
};

bool HasTag(std::string_view image) {
  const std::string_view name = image.substr(0, image.find('@'));
  return name.find(':', name.rfind('/') + 1) != name.npos;
}

ImageCategory VolumeImages(const doc::Value* spec, const doc::Path& path) {
  ImageCategory out{kImageVolumes, {}};
  if (spec == nullptr || !spec->is_map()) return out;
  const auto volumes = doc::Items(*spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    // A Pod template may leave the reference to be filled in later.
    const std::string_view image = MapAt(volumes[i], "image").StringAt("reference");
    if (image.empty()) continue;
    ImageAtPath& found = out.images.emplace_back(ImageAtPath{image, path});
    found.path.emplace_back(std::string("volumes"));
    found.path.emplace_back(static_cast<std::int64_t>(i));
    found.path.emplace_back(std::string("image"));
    found.path.emplace_back(std::string("reference"));
  }
  return out;
}

}  // namespace

std::span<const std::string_view> PodSpecPath(std::string_view kind) {
  for (const PodBearer& bearer : kPodBearers) {
    if (bearer.kind == kind) return std::span(bearer.path).first(bearer.depth);
  }
  return {};
}

std::vector<ImageCategory> ContainerImages(const match::AdmissionRequest& request,
                                           std::string& error) {
  std::vector<ImageCategory> out;
  const PodBearer* bearer = BearerOf(request);
  if (bearer == nullptr) return out;
  const auto below = [](const doc::Value* object, std::string_view name) {
    return object != nullptr && object->is_map() ? doc::Member(*object, name) : nullptr;
  };
  const doc::Value* spec = request.object.is_map() ? &request.object : &request.old_object;
  doc::Path path;
  for (const std::string_view step : std::span(bearer->path).first(bearer->depth)) {
    spec = below(spec, step);
    path.emplace_back(std::string(step));
  }
  for (const std::string_view name : kCategories) {
    ImageCategory& category = out.emplace_back(ImageCategory{name, {}});
    if (spec == nullptr || !spec->is_map()) continue;
    const auto containers = doc::Items(*spec, name);
    for (std::size_t i = 0; i < containers.size(); ++i) {
      const std::string_view image = containers[i].StringAt("image");
      if (image.empty()) {
        if (error.empty()) error = std::string(name) + "[" + std::to_string(i) + "] has no image";
        continue;
      }
      constexpr std::uint64_t kWorkOfPath = 64;
      base::CountWork(kWorkOfPath);
      ImageAtPath& found = category.images.emplace_back(ImageAtPath{image, path});
      found.path.emplace_back(std::string(name));
      found.path.emplace_back(static_cast<std::int64_t>(i));
      found.path.emplace_back(std::string("image"));
    }
  }
  out.push_back(VolumeImages(spec, path));
  return out;
}

bool ImageRules::Cover(std::string_view image, RequestContext& context, std::string& error) const {
  if (references.empty()) return true;
  for (const ImageReferenceMatch& match : references) {
    if (match.glob != nullptr) {
      const auto matches = [&](std::string_view name) { return match.glob->FullMatch(name); };
      if (matches(image) || MatchedBeforePinning(image, context.providers, matches) ||
          MatchesOtherSpelling(image, context, matches))
        return true;
      continue;
    }
    const auto value_of = [&](std::string_view name) {
      Reference reference(name);
      const auto result = cel::Evaluate(*match.expression.program, reference, context.arena, {});
      return CheckedResult(match.expression, result.value, context.arena);
    };
    const auto is_true = [](const doc::Value& value) { return value.is_bool() && value.as_bool(); };
    const doc::Value value = value_of(image);
    if (value.is_error() && error.empty()) error = cel::ErrorMessage(value);
    // Pinning keeps the tag, so an expression can still exempt `name@digest`.
    if (is_true(value) || (HasTag(image) && MatchedBeforePinning(image, context.providers,
                                                                 [&](std::string_view name) {
                                                                   return is_true(value_of(name));
                                                                 })))
      return true;
  }
  return false;
}

std::string VerificationRecord::Problem(std::string_view image) const {
  const auto at = results_.find(image);
  if (at == results_.end()) {
    return "image " + std::string(image) +
           " is not verified: no policy performed a signature or attestation check on it";
  }
  if (at->second) return {};
  return "image " + std::string(image) + " failed signature or attestation verification";
}

doc::Value ImageVerification::Failure(base::Arena& arena, std::string_view text) {
  has_errors_ = true;
  return doc::Value::Error(arena.New<doc::ErrorRep>(arena.CopyString(text)));
}

const Attestation* ImageVerification::Find(std::string_view name) const {
  const auto at = std::ranges::find(rules_.attestations, name, &Attestation::name);
  return at == rules_.attestations.end() ? nullptr : &*at;
}

doc::Value ImageVerification::Credentials() const {
  const doc::Value credentials = CredentialsFor(
      rules_.credentials, context_, policy_ == nullptr ? std::string_view() : policy_->ns);
  return uses_cache_ ? credentials : WithoutCache(credentials, context_.arena);
}

provider::Lookup ImageVerification::Metadata(std::string_view image, base::Arena& arena) {
  const provider::ImageVerifier* verifier = context_.providers.images;
  if (verifier == nullptr) return provider::Lookup::Unknown();
  provider::Lookup found = verifier->Metadata(image, Credentials(), arena);
  if (found.state == provider::Lookup::State::kError) unanswered_.emplace(image);
  return found;
}

// A pending answer is an error, which ends `map`, so the images would be fetched one by one.
void ImageVerification::Prefetch(const Attestation* attestation,
                                 std::span<const doc::Value> attestors) {
  const provider::ImageVerifier& verifier = *context_.providers.images;
  for (const ImageAtPath& other : std::exchange(expected_, {})) {
    for (const doc::Value& attestor : attestors) {
      if (attestation == nullptr) {
        verifier.VerifySignature(other.image, attestor, Credentials());
      } else {
        verifier.VerifyAttestation(other.image, attestation->document, attestor, Credentials());
      }
    }
  }
}

template <typename Check>
doc::Value ImageVerification::Count(std::string_view image, std::string_view attestation,
                                    std::span<const doc::Value> attestors, base::Arena& arena,
                                    Check&& check) {
  std::string error;
  if (!rules_.Cover(image, context_, error)) {
    return error.empty() ? doc::Value::Int(0) : Failure(arena, error);
  }
  if (context_.providers.images == nullptr) return Failure(arena, Offline(image));
  if (disregarded_.contains(image)) return doc::Value::Int(std::ssize(attestors));
  std::int64_t count = 0;
  std::string problem;
  std::vector<std::string_view> refusals;
  for (const doc::Value& attestor : attestors) {
    const ImageCheck result = check(*context_.providers.images, attestor);
    if (policy_ != nullptr)
      ExplainAttestor(context_, *policy_, image, attestor, attestation, result);
    if (result.state == ImageCheck::State::kError && assumed_ != nullptr) {
      if (assumed_->IsSigned(image, attestation, attestor.StringAt("name"))) ++count;
      continue;
    }
    // The others are still asked, so that they are fetched in parallel.
    if (result.state == ImageCheck::State::kError && problem.empty())
      problem = "failed to get imagedata: " + result.text;
    if (result.state == ImageCheck::State::kVerified) ++count;
    if (result.state != ImageCheck::State::kRefused) continue;
    has_refusals_ = true;
    refusals.push_back(
        context_.arena.Join({attestation, attestation.empty() ? "" : " of ", image, ", attestor ",
                             attestor.StringAt("name"), ": ", result.text}));
  }
  if (!problem.empty() && expected_.size() > 1) Prefetch(Find(attestation), attestors);
  if (count == 0 && !problem.empty()) {
    unanswered_.emplace(image);
    return Failure(arena, problem);
  }
  constexpr std::size_t kMaxRefusals = 3;
  for (const std::string_view refusal : refusals) {
    if (count == 0 && refusals_.size() < kMaxRefusals &&
        std::ranges::count(refusals_, refusal) == 0)
      refusals_.push_back(refusal);
  }
  record_.Note(image, count != 0);
  return doc::Value::Int(count);
}

doc::Value ImageVerification::VerifySignatures(std::string_view image,
                                               std::span<const doc::Value> attestors,
                                               base::Arena& arena) {
  return Count(image, {}, attestors, arena,
               [&](const provider::ImageVerifier& verifier, const doc::Value& attestor) {
                 return verifier.VerifySignature(image, attestor, Credentials());
               });
}

doc::Value ImageVerification::VerifyAttestations(std::string_view image,
                                                 std::string_view attestation,
                                                 std::span<const doc::Value> attestors,
                                                 base::Arena& arena) {
  const Attestation* known = Find(attestation);
  if (known == nullptr) {
    return Failure(arena, "attestation not found in policy: " + std::string(attestation));
  }
  std::vector<ImageCheck> verified;
  std::string unanswered;
  const doc::Value count = Count(
      image, attestation, attestors, arena,
      [&](const provider::ImageVerifier& verifier, const doc::Value& attestor) {
        if (attestor.is_map() && attestor.Find("notary") != nullptr &&
            known->document.Find("referrer") == nullptr) {
          return ImageCheck{ImageCheck::State::kError,
                            "notary verifier only supports oci 1.1 referrers as attestations"};
        }
        ImageCheck check =
            CheckAttestation(verifier, image, known->document, attestor, Credentials(), arena);
        if (check.state == ImageCheck::State::kError) unanswered = check.text;
        if (!check.payloads.empty()) verified.push_back(check);
        return check;
      });
  provider::NewestAttestation<doc::Value, EqualPayloads> candidates;
  // Of several payloads, Kyverno keeps the last. A registry gives only the newest.
  for (const ImageCheck& check : verified) candidates.Add({check.place, check.payloads.back()});
  const auto newest = std::move(candidates).Take();
  if (!newest) return count;
  // An attestor without an answer may have signed a newer one.
  attested_[{std::string(image), known->name}] = {
      unanswered.empty() ? newest->payload
                         : Failure(context_.arena, "failed to get payload: " + unanswered),
      newest->place.is_guessed};
  const std::int64_t storage = newest->place.storage;
  return doc::Value::Int(std::ranges::count_if(
      verified, [storage](const ImageCheck& check) { return check.place.storage <= storage; }));
}

doc::Value ImageVerification::Payload(std::string_view image, std::string_view attestation,
                                      base::Arena& arena) {
  constexpr std::string_view kFailed = "failed to get payload: ";
  const Attestation* known = Find(attestation);
  if (known == nullptr) {
    return Failure(arena, "attestation not found in policy: " + std::string(attestation));
  }
  if (context_.providers.images == nullptr) {
    return Failure(arena, std::string(kFailed) + std::string(image) + ": " +
                              std::string(provider::kNoRegistry));
  }
  const auto found = attested_.find({std::string(image), known->name});
  if (found != attested_.end()) {
    if (found->second.payload.is_error()) unanswered_.emplace(image);
    if (found->second.is_guessed) {
      order_warning_ =
          context_.arena.Join({"no signed times show which attestation ", attestation, " of ",
                               image, " is the newest, so the registry's order decides"});
    }
    return found->second.payload;
  }
  return Failure(arena, arena.Join({kFailed, "the attestation ", attestation, " of ", image,
                                    " was not verified"}));
}

namespace {

void AppendLiteral(char c, std::string& out) {
  if (std::string_view(R"(\.+*?()|[]{}^$)").find(c) != std::string_view::npos) out += '\\';
  out += c;
}

// The class that starts behind `[`; the position behind its end, or npos when it is open.
std::size_t AppendClass(std::string_view glob, std::size_t at, std::string& out) {
  const std::size_t end = glob.find(']', at + 1);
  if (end == std::string_view::npos) return end;
  out += '[';
  if (glob[at] == '!' || glob[at] == '^') {
    out += '^';
    ++at;
  }
  for (; at < end; ++at) {
    if (glob[at] == '\\' || glob[at] == '[' || glob[at] == '^') out += '\\';
    out += glob[at];
  }
  out += ']';
  return end + 1;
}

}  // namespace

base::Result<std::shared_ptr<const go::Regex>> CompileImageGlob(std::string_view glob) {
  std::string out = "(?s)";
  int open = 0;
  std::size_t i = 0;
  while (i < glob.size()) {
    const char c = glob[i++];
    switch (c) {
      case '*':
        out += ".*";
        break;
      case '?':
        out += '.';
        break;
      case '[':
        i = AppendClass(glob, i, out);
        if (i == std::string_view::npos) {
          return base::Error(base::ErrorCode::kInvalid, "the glob has an unclosed character class");
        }
        break;
      case '{':
        ++open;
        out += "(?:";
        break;
      case '}':
        if (open > 0) {
          --open;
          out += ')';
        } else {
          AppendLiteral(c, out);
        }
        break;
      case ',':
        out += open > 0 ? '|' : ',';
        break;
      case '\\':
        if (i < glob.size()) AppendLiteral(glob[i++], out);
        break;
      default:
        AppendLiteral(c, out);
    }
  }
  if (open != 0) {
    return base::Error(base::ErrorCode::kInvalid, "the glob has an unclosed list of alternatives");
  }
  return go::RegexBudget::CompileUncounted(out);
}

}  // namespace portcullis::policy::kyverno
