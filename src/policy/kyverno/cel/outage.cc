// Keeps a registry outage from hiding other violations of a ValidatingPolicy that has
// `failurePolicy: Ignore`. After an error, it evaluates the policy again with the unavailable
// images replaced by another image of the object.

#include "policy/kyverno/cel/outage.h"

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "doc/edit.h"
#include "policy/kyverno/common/images.h"

namespace portcullis::policy::kyverno {
namespace {

// Notes the images whose metadata cannot be read.
class MetadataWatch final : public cel::ImageSession {
 public:
  explicit MetadataWatch(const provider::KyvernoContext& source) : source_(source) {}

  provider::Lookup Metadata(std::string_view image, base::Arena& arena) override {
    provider::Lookup found = source_.ImageData(image, arena);
    if (found.state == provider::Lookup::State::kError) unanswered_.emplace(image);
    return found;
  }
  const ImageSet& unanswered() const { return unanswered_; }

 private:
  static doc::Value NotVerifying(base::Arena& arena) {
    return doc::Value::Error(
        arena.New<doc::ErrorRep>("images are verified by ImageValidatingPolicy only"));
  }
  doc::Value VerifySignatures(std::string_view /*image*/, std::span<const doc::Value> /*attestors*/,
                              base::Arena& arena) override {
    return NotVerifying(arena);
  }
  doc::Value VerifyAttestations(std::string_view /*image*/, std::string_view /*attestation*/,
                                std::span<const doc::Value> /*attestors*/,
                                base::Arena& arena) override {
    return NotVerifying(arena);
  }
  doc::Value Payload(std::string_view /*image*/, std::string_view /*attestation*/,
                     base::Arena& arena) override {
    return NotVerifying(arena);
  }

  const provider::KyvernoContext& source_;
  ImageSet unanswered_;
};

// Replaces each string by `change(field, string)`, where `field` is the nearest map key above the
// string.
doc::Value WithStrings(
    const doc::Value& value, std::string_view field, base::Arena& arena,
    absl::FunctionRef<std::string_view(std::string_view, std::string_view)> change) {
  if (value.is_string()) return doc::Value::String(change(field, value.as_string()));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const doc::Value& item : value.as_list())
      items.Add(WithStrings(item, field, arena, change));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder entries;
  for (const auto& [key, item] : value.as_map())
    entries.Set(key, WithStrings(item, key.is_string() ? key.as_string() : "", arena, change));
  return entries.Build(arena);
}

// Returns the object with each unavailable image replaced by one of its other images, or nullopt if
// it has no other image. Containers are not removed, since the policy may require them.
std::optional<doc::Value> WithOtherImage(const doc::Value& object, const ImageSet& unanswered,
                                         base::Arena& arena) {
  ImageSet fields = {"image", "images"};
  WithStrings(object, {}, arena, [&](std::string_view field, std::string_view text) {
    if (unanswered.contains(text)) fields.emplace(field);
    return text;
  });
  std::string_view other;
  WithStrings(object, {}, arena, [&](std::string_view field, std::string_view text) {
    const bool is_image =
        fields.contains(field) || field.ends_with("Image") || field == "reference";
    if (is_image && other.empty() && !unanswered.contains(text)) other = text;
    return text;
  });
  if (other.empty()) return std::nullopt;
  return WithStrings(object, {}, arena, [&](std::string_view /*field*/, std::string_view text) {
    return unanswered.contains(text) ? other : text;
  });
}

}  // namespace

Evaluation EvaluateDespiteOutage(const ValidatingPolicy& policy, RequestContext& context,
                                 absl::FunctionRef<Evaluation(RequestContext&)> evaluate) {
  if (policy.fail || context.providers.kyverno == nullptr || context.providers.images == nullptr)
    return evaluate(context);
  MetadataWatch watch(*context.providers.kyverno);
  context.image_session = &watch;
  Evaluation all = evaluate(context);
  context.image_session = nullptr;
  if (all.outcome != Outcome::kError || watch.unanswered().empty()) return all;
  const auto again = [&](const doc::Value& object) {
    match::AdmissionRequest request = context.request;
    request.object = object;
    RequestContext inner(request, context);
    inner.observer = nullptr;
    inner.image_session = &watch;
    return evaluate(inner);
  };
  while (const auto object =
             WithOtherImage(context.request.object, watch.unanswered(), context.arena)) {
    const std::size_t known = watch.unanswered().size();
    Evaluation rest = again(*object);
    if (rest.outcome == Outcome::kFail) return rest;
    if (rest.outcome != Outcome::kError || known == watch.unanswered().size()) break;
  }
  all.is_outage = all.has_unchecked_image = true;
  return all;
}

}  // namespace portcullis::policy::kyverno
