// Functions on images: image, parseImageReference, isImage and the parts of a reference
// (docs/spec/kyverno-cel-policies.md 10.5); and those that ask the policy which verifies images,
// such as verifyImageSignatures (docs/spec/kyverno-cel-policies.md 7.5).

#include <algorithm>
#include <string>

#include "cel/eval/program.h"
#include "cel/kyverno/contexts.h"
#include "cel/kyverno/libraries.h"
#include "cel/lib/call_support.h"
#include "functions/image_reference.h"
#include "provider/no_registry.h"

namespace portcullis::cel {
namespace {

using doc::Value;

struct ImageRep : doc::HostRep {
  functions::ImageReference parts;
};

const functions::ImageReference& PartsOf(const Value& value) {
  return static_cast<const ImageRep*>(value.host())->parts;
}

// The spelling counts, not what it stands for.
Value SameSpelling(CallContext& context, const Value& a, const Value& b) {
  if (b.tag() != doc::Tag::kHost || b.host()->type != a.host()->type) {
    return context.NoSuchOverload();
  }
  return Value::Bool(PartsOf(a).original == PartsOf(b).original);
}

std::string Spelling(const Value& value) { return std::string(PartsOf(value).original); }

std::string_view Joined(base::Arena& arena, std::string_view front, std::string_view back) {
  char* text = arena.AllocateArray<char>(front.size() + back.size());
  std::copy(front.begin(), front.end(), text);
  std::copy(back.begin(), back.end(), text + front.size());
  return {text, front.size() + back.size()};
}

constexpr Type kImageType{TypeKind::kOpaque, "kyverno.image", {}};

constexpr CelHostType kImageHost = [] {
  CelHostType host;
  host.name = kImageType.name;
  host.equal = SameSpelling;
  host.text = Spelling;
  host.type_value = &kImageType;
  host.has_no_type_value = true;
  return host;
}();

Value ToImage(CallContext& context, Args args) noexcept {
  functions::ImageReference parts;
  const std::string_view text = args[0].as_string();
  if (!functions::ParseImageReference(text, parts)) {
    return context.Error("could not parse reference: " + std::string(text));
  }
  return Value::Host(context.arena.New<ImageRep>(doc::HostRep{&kImageHost}, parts));
}

Value IsImage(CallContext&, Args args) noexcept {
  functions::ImageReference parts;
  return Value::Bool(functions::ParseImageReference(args[0].as_string(), parts));
}

Value ContainsDigest(CallContext&, Args args) noexcept {
  return Value::Bool(!PartsOf(args[0]).digest.empty());
}
Value Registry(CallContext&, Args args) noexcept {
  return Value::String(PartsOf(args[0]).registry);
}
Value Repository(CallContext& context, Args args) noexcept {
  const functions::ImageReference& parts = PartsOf(args[0]);
  if (!parts.implied_namespace) return Value::String(parts.repository);
  return Value::String(Joined(context.arena, "library/", parts.repository));
}
Value Identifier(CallContext&, Args args) noexcept {
  const functions::ImageReference& parts = PartsOf(args[0]);
  if (!parts.tag_and_digest.empty()) return Value::String(parts.tag_and_digest);
  return Value::String(parts.digest.empty() ? parts.tag : parts.digest);
}
Value IdentifierWithSeparator(CallContext& context, Args args) noexcept {
  const functions::ImageReference& parts = PartsOf(args[0]);
  if (!parts.digest.empty()) return Value::String(Joined(context.arena, "@", parts.digest));
  return Value::String(Joined(context.arena, ":", parts.tag));
}
Value ImageTag(CallContext&, Args args) noexcept { return Value::String(PartsOf(args[0]).tag); }
Value Digest(CallContext&, Args args) noexcept { return Value::String(PartsOf(args[0]).digest); }

constexpr std::string_view kToImage = "(string) -> kyverno.image";
constexpr std::string_view kToBool = "(kyverno.image) -> bool";
constexpr std::string_view kToString = "(kyverno.image) -> string";

constexpr Overload kImageOverloads[] = {
    {"string_to_image_deprecated", "image", kToImage, ToImage},
    {"string_to_image", "parseImageReference", kToImage, ToImage},
    {"is_image_string", "isImage", "(string) -> bool", IsImage},
    {"image_contains_digest", "containsDigest", kToBool, ContainsDigest, kMember},
    {"image_registry", "registry", kToString, Registry, kMember},
    {"image_repository", "repository", kToString, Repository, kMember},
    {"image_identifier", "identifier", kToString, Identifier, kMember},
    {"image_identifier_with_separator", "identifierWithSeparator", kToString,
     IdentifierWithSeparator, kMember},
    {"image_tag", "tag", kToString, ImageTag, kMember},
    {"image_digest", "digest", kToString, Digest, kMember},
};

constexpr Library kImageLibrary{"kyverno.image", kImageOverloads};

}  // namespace

const Library& KyvernoImageLibrary() { return kImageLibrary; }

namespace {

using doc::Value;

ImageSession* SessionOf(CallContext& context) {
  return context.host != nullptr ? context.host->images() : nullptr;
}

Value NoSession(CallContext& context) {
  return context.Error("images are verified by ImageValidatingPolicy only");
}

Value VerifySignatures(CallContext& context, Args args) noexcept {
  ImageSession* session = SessionOf(context);
  if (session == nullptr) return NoSession(context);
  return session->VerifySignatures(args[0].as_string(), args[1].as_list(), context.arena);
}

Value VerifyAttestations(CallContext& context, Args args) noexcept {
  ImageSession* session = SessionOf(context);
  if (session == nullptr) return NoSession(context);
  return session->VerifyAttestations(args[0].as_string(), args[1].as_string(), args[2].as_list(),
                                     context.arena);
}

Value Payload(CallContext& context, Args args) noexcept {
  ImageSession* session = SessionOf(context);
  if (session == nullptr) return NoSession(context);
  return session->Payload(args[0].as_string(), args[1].as_string(), context.arena);
}

Value ImageData(CallContext& context, Args args) noexcept {
  constexpr std::string_view kFailed = "failed to get imagedata";
  const std::string_view image = args[0].as_string();
  const provider::Lookup answer = kyverno::LookUpImage(context, image);
  if (answer.found()) return answer.object;
  if (!answer.error.empty()) return kyverno::Failure(context, kFailed, answer.error);
  return kyverno::Failure(context, kFailed,
                          std::string(image) + ": " + std::string(provider::kNoRegistry));
}

constexpr Overload kVerifyOverloads[] = {
    {"verify_image_signature_string_stringarray", "verifyImageSignatures",
     "(string, list(dyn)) -> int", VerifySignatures},
    {"verify_image_attestations_string_string_stringarray", "verifyAttestationSignatures",
     "(string, string, list(dyn)) -> int", VerifyAttestations},
    {"payload_string_string", "extractPayload", "(string, string) -> dyn", Payload},
    {"get_image_data_string", "getImageData", "(string) -> dyn", ImageData},
};

constexpr Library kVerifyLibrary{"kyverno.imageverify", kVerifyOverloads};

}  // namespace

const Library& KyvernoImageVerifyLibrary() { return kVerifyLibrary; }

provider::Lookup kyverno::LookUpImage(CallContext& context, std::string_view image) {
  const provider::KyvernoContext* outside = kyverno::Outside(context);
  ImageSession* session = SessionOf(context);
  provider::Lookup answer =
      session != nullptr ? session->Metadata(image, context.arena) : provider::Lookup::Unknown();
  if (answer.state == provider::Lookup::State::kUnknown && outside != nullptr)
    answer = outside->ImageData(image, context.arena);
  return answer;
}

}  // namespace portcullis::cel
