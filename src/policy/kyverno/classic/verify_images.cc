#include "policy/kyverno/classic/verify_images.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "doc/edit.h"
#include "doc/path.h"
#include "policy/kyverno/classic/image_entry.h"
#include "policy/kyverno/classic/image_notes.h"
#include "policy/kyverno/classic/run.h"
#include "policy/kyverno/common/image_updates.h"
#include "policy/kyverno/common/image_variables.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

// What the entries of a rule say of an image; of several the last one of this list counts.
enum class ImageStatus : std::uint8_t { kNone, kSkipped, kVerified, kUnknown, kRefused };

struct RuleImage {
  // As references of policies are written: "docker.io/nginx:latest",
  // "ghcr.io/acme/shop@sha256:...".
  std::string_view name;
  std::string_view digest;
  std::string_view pointer;  // of the member that names it: "/spec/containers/0/image"
  std::string_view pinned;   // `name` with the digest that was written into the object
  FoundImage found;
  ImageStatus status = ImageStatus::kNone;

  std::string_view current_name() const { return pinned.empty() ? name : pinned; }
};

// The member at a JSON pointer, or null.
const Value* AtPointer(const Value& object, std::string_view pointer) {
  const auto tokens = doc::ParsePointer(pointer);
  return tokens.ok() && object.is_map() ? doc::LookupPointer(object, *tokens) : nullptr;
}

// One rule at work on the images of one object.
class ImagesRun {
 public:
  ImagesRun(std::span<const ImageEntry> entries, RuleRun& run, RuleResults& out)
      : entries_(entries),
        run_(run),
        out_(out),
        object_(run.request.request.object),
        images_(base::ArenaAllocator<RuleImage>(run.arena())) {}

  // Finds the images that the rule is about. False: there is nothing to do.
  bool Find(const Value& extractors) {
    run_.context.SetImageExtractors(extractors);
    FoundImages found(run_.arena(), run_.request.providers.settings->image_registry());
    if (!found.Find(object_, extractors) || !found.FindVolumes(object_, extractors)) {
      // An ignored error would admit all the other images unverified.
      out_.push_back(RuleResult::Of(run_.policy.fail ? Outcome::kError : Outcome::kFail,
                                    run_.Join({"failed to extract images: ", found.error()})));
      return false;
    }
    for (const FoundImage& image : found.images()) {
      const RuleImage candidate{
          image.Reference(run_.arena()), image.parts.digest, image.pointer, {}, image};
      if (std::ranges::any_of(entries_,
                              [&](const ImageEntry& entry) { return Covers(entry, candidate); }))
        images_.push_back(candidate);
    }
    return !images_.empty();
  }

  // Puts back the digests that an update only leaves out. True: the object has changed.
  bool RestoreDigests() {
    const Value written = object_;
    for (const RuleImage& image : images_) {
      const auto pins = [&](const ImageEntry& entry) {
        return entry.mutate_digest() && Covers(entry, image);
      };
      if (!image.digest.empty() || std::ranges::none_of(entries_, pins)) continue;
      const doc::Path path = PathOf(image);
      const Pinning pinning = PinningOf(run_.request, path);
      if (pinning.action != Pinning::Action::kRestore) continue;
      object_ =
          doc::SetAt(run_.arena(), object_, path, Value::String(pinning.stored)).value_or(object_);
    }
    if (object_.bits() == written.bits()) return false;
    run_.context.ReplaceObject(object_);
    return true;
  }

  // The mutating pass: verifies signatures and attestations, writes digests, and notes in the
  // object what came of it.
  void Verify() {
    bool verifies = false;
    for (const ImageEntry& entry : entries_) {
      const variables::Rendered who = entry.who().RenderToApply(run_.context, run_.arena());
      if (!who.ok()) {
        out_.push_back(
            RuleResult::Error(run_.Join({"failed to substitute variables: ", who.error})));
        continue;
      }
      verifies = verifies || entry.verifies();
      for (RuleImage& image : images_) Verify(entry, who.value, image);
    }
    if (verifies && !MirrorsItsOwner(run_.request.request))
      object_ = WithImageNotes(object_, Notes(), run_);
    if (!doc::DataEqual(object_, run_.request.request.object)) {
      run_.context.ReplaceObject(object_);
    }
  }

  // The validating pass: every image has a digest and was verified, where the rule asks for it.
  void Check() {
    TextList skipped{base::ArenaAllocator<std::string_view>(run_.arena())};
    bool checks = false;
    bool verified = false;
    for (const ImageEntry& entry : entries_) {
      // A later mutation may have brought in an image that the mutating pass has not seen.
      const bool rechecks =
          entry.required() || (entry.verifies() && run_.request.purpose == Purpose::kAdmission);
      if (!entry.verify_digest() && !rechecks) continue;
      checks = checks || entry.verify_digest() || entry.required();
      for (const RuleImage& image : images_) {
        if (!Covers(entry, image)) continue;
        if (entry.verify_digest() && image.digest.empty() &&
            !(entry.mutate_digest() && KeepsTag(image))) {
          const std::string_view problem = PinningProblem(entry, image);
          if (problem.empty()) {
            Add(entry, image, Outcome::kFail, {"missing digest for ", image.name});
            out_.back().lacks_digest = true;
            return;
          }
          Undecided(entry, image, run_.Join({"missing digest for ", image.name, ": ", problem}));
          continue;
        }
        if (!rechecks) continue;
        const RuleResult result = Recheck(image);
        if (!entry.required() &&
            (result.outcome == Outcome::kPass || result.outcome == Outcome::kSkip))
          continue;
        if (result.outcome == Outcome::kError) {
          Undecided(entry, image, result.message);
        } else if (result.outcome == Outcome::kSkip) {
          skipped.push_back(image.name);
        } else if (result.outcome == Outcome::kPass) {
          verified = true;
        } else {
          return Add(entry, image, Outcome::kFail, {"unverified image ", image.name});
        }
      }
    }
    if (undecided_) return out_.push_back(*undecided_);
    if (!checks) return;
    const bool passes = verified || skipped.empty();
    std::string_view text = passes ? "image verified" : "image skipped";
    if (!skipped.empty()) {
      text = run_.Join({text, ", skipped images: ", run_.arena().JoinAll(skipped, " ")});
    }
    out_.push_back(RuleResult::Of(passes ? Outcome::kPass : Outcome::kSkip, text));
  }

 private:
  doc::Path PathOf(const RuleImage& image) const {
    const auto tokens = doc::ParsePointer(image.pointer);
    return tokens.ok() ? doc::PointerToPath(object_, *tokens) : doc::Path();
  }

  bool KeepsTag(const RuleImage& image) const {
    return PinningOf(run_.request, PathOf(image)).action == Pinning::Action::kLeave;
  }

  // Whether the image may be the result of mutateDigest.
  bool IsPinnedTag(const RuleImage& image) const {
    return run_.request.providers.images != nullptr && !image.found.parts.digest.empty() &&
           !image.found.parts.tag.empty();
  }

  RuleImage WithoutDigest(RuleImage image) const {
    image.found.parts.digest = {};
    image.name = image.found.Reference(run_.arena());
    return image;
  }

  // A tag that another rule has pinned must still be verified. A bare digest has the empty tag,
  // which only a pattern for all tags matches.
  bool Covers(const ImageEntry& entry, const RuleImage& image) const {
    if (entry.Names(image.name)) return true;
    if (!entry.verifies() || image.found.parts.digest.empty()) return false;
    if (IsPinnedTag(image)) return entry.Names(WithoutDigest(image).name);
    RuleImage untagged = image;
    untagged.found.parts.tag = {};
    return entry.Names(WithoutDigest(untagged).name);
  }

  // Reported only if no other image fails, which would deny whatever the failurePolicy.
  void Undecided(const ImageEntry& entry, const RuleImage& image, std::string_view why) {
    if (!undecided_) undecided_ = Placed(entry, image, RuleResult::Error(why));
  }

  // Not empty: the tag would have been pinned if its registry were available.
  std::string_view PinningProblem(const ImageEntry& entry, const RuleImage& image) const {
    if (!entry.mutate_digest() || run_.request.providers.images == nullptr) return {};
    const provider::Lookup digest =
        FindDigest(entry, entry.who().RenderToApply(run_.context, run_.arena()).value, image);
    return digest.state == provider::Lookup::State::kError ? run_.arena().CopyString(digest.error)
                                                           : std::string_view();
  }

  // Whether the image counts as verified. The new object's annotation proves nothing, because the
  // mutating webhook may have been skipped, so the verifier is asked again, and answers from its
  // cache.
  RuleResult Recheck(const RuleImage& image) {
    const bool verifies = std::ranges::any_of(entries_, &ImageEntry::verifies);
    RuleResult worst = RuleResult::Of(verifies ? Outcome::kSkip : Outcome::kFail, {});
    for (const ImageEntry& entry : entries_) {
      if (!entry.verifies() || !Covers(entry, image) || IsSkipped(entry, image)) continue;
      const variables::Rendered who = entry.who().RenderToApply(run_.context, run_.arena());
      if (!who.ok()) return RuleResult::Of(Outcome::kFail, {});
      const RuleResult result = VerifyWith(entry, who.value, image);
      if (result.outcome == Outcome::kFail || run_.request.providers.images == nullptr)
        return RuleResult::Of(Outcome::kFail, {});
      if (worst.outcome != Outcome::kError) worst = result;
    }
    return worst;
  }

  // A skipped tag stays skipped once it is pinned, but only with the digest that it really has.
  bool IsSkipped(const ImageEntry& entry, const RuleImage& image) const {
    if (entry.Skips(image.name)) return true;
    if (!entry.has_skips() || !IsPinnedTag(image)) return false;
    const RuleImage tagged = WithoutDigest(image);
    if (!entry.Skips(tagged.name)) return false;
    const provider::Lookup digest =
        FindDigest(entry, entry.who().RenderToApply(run_.context, run_.arena()).value, tagged);
    return digest.found() && digest.object.as_string() == image.digest;
  }

  RuleResult VerifyWith(const ImageEntry& entry, const Value& who, const RuleImage& image) {
    const Context::Level level(run_.context);
    if (entry.has_attestations()) run_.context.Set("image", image.found.Variable(run_.arena()));
    return entry.Verify(run_, who, image.name);
  }

  void Verify(const ImageEntry& entry, const Value& who, RuleImage& image) {
    const bool is_skipped = !Covers(entry, image) || IsSkipped(entry, image);
    std::optional<RuleResult> result;
    if (entry.verifies() && is_skipped) {
      Note(image, ImageStatus::kSkipped);
      result = RuleResult::Of(Outcome::kSkip,
                              run_.Join({"skipping image reference image ", image.name, ", policy ",
                                         run_.policy.info.name, " ruleName ", run_.rule.name}));
    } else if (entry.verifies()) {
      result = VerifyWith(entry, who, image);
      // What nobody could find out leaves the image unverified.
      Note(image, result->outcome == Outcome::kPass    ? ImageStatus::kVerified
                  : result->outcome == Outcome::kError ? ImageStatus::kUnknown
                                                       : ImageStatus::kRefused);
    }
    // Skipped images are pinned too, where that is possible.
    const bool pins =
        !is_skipped || (Covers(entry, image) && run_.request.providers.images != nullptr);
    if (pins && entry.mutate_digest() && image.digest.empty() && !KeepsTag(image)) {
      const provider::Lookup digest = FindDigest(entry, who, image);
      if (!digest.found()) {
        Add(entry, image, Outcome::kError,
            {"failed to update digest: failed to fetch image reference: ", image.name,
             ", error: ", digest.error});
      } else if (Pin(image, digest.object.as_string()) && !result) {
        result = RuleResult::Of(Outcome::kPass, "mutated image digest");
      }
    }
    if (result) Add(entry, image, *result);
  }

  // From the registry, or from what files say about the image.
  provider::Lookup FindDigest(const ImageEntry& entry, const Value& who,
                              const RuleImage& image) const {
    const provider::Providers& providers = run_.request.providers;
    if (providers.images != nullptr) {
      return providers.images->Digest(image.name, entry.Credentials(run_, who), run_.arena());
    }
    const Value* written = AtPointer(object_, image.pointer);
    for (const std::string_view name :
         {image.name,
          written != nullptr && written->is_string() ? written->as_string() : std::string_view()}) {
      if (providers.kyverno == nullptr || name.empty()) continue;
      const provider::Lookup data = providers.kyverno->ImageData(name, run_.arena());
      const Value* digest = data.found() ? doc::Member(data.object, "digest") : nullptr;
      if (digest != nullptr && digest->is_string()) return provider::Lookup::Found(*digest);
    }
    return provider::Lookup::Failed(std::string(kNoRegistry));
  }

  // Writes the digest behind the name of the image. From then on the digest names it.
  bool Pin(RuleImage& image, std::string_view digest) {
    const doc::Path path = PathOf(image);
    if (path.empty()) return false;
    auto changed = doc::SetAt(run_.arena(), object_, path,
                              Value::String(run_.Join({image.name, "@", digest})));
    if (!changed.ok()) return false;
    object_ = changed.value();
    image.digest = run_.arena().CopyString(digest);
    image.pinned = run_.Join({image.name.substr(0, image.name.rfind(':')), "@", digest});
    return true;
  }

  static void Note(RuleImage& image, ImageStatus status) {
    image.status = std::max(image.status, status);
  }

  Value Notes() const {
    doc::MapBuilder notes;
    for (const RuleImage& image : images_) {
      const std::string_view word = image.status == ImageStatus::kVerified  ? "pass"
                                    : image.status == ImageStatus::kRefused ? "fail"
                                    : image.status == ImageStatus::kSkipped ? "skip"
                                                                            : "";
      if (!word.empty()) notes.Set(image.current_name(), Value::String(word));
    }
    return notes.Build(run_.arena());
  }

  void Add(const ImageEntry& entry, const RuleImage& image, Outcome outcome,
           std::initializer_list<std::string_view> message) {
    Add(entry, image, RuleResult::Of(outcome, run_.Join(message)));
  }
  void Add(const ImageEntry& entry, const RuleImage& image, const RuleResult& result) {
    out_.push_back(Placed(entry, image, result));
  }
  RuleResult Placed(const ImageEntry& entry, const RuleImage& image, RuleResult result) const {
    result.rule_path = entry.path();
    const Value* written = AtPointer(object_, image.pointer);
    if (result.outcome != Outcome::kPass && run_.request.explain_failures && written != nullptr) {
      result.path = run_.arena().CopyString(doc::RenderPath(PathOf(image)));
      result.value = Shown(*written, run_.arena());
    }
    return result;
  }

  std::span<const ImageEntry> entries_;
  RuleRun& run_;
  RuleResults& out_;
  Value object_;  // as the rule leaves it
  base::ArenaVector<RuleImage> images_;
  std::optional<RuleResult> undecided_;
};

class VerifyImagesBody final : public RuleBody {
 public:
  VerifyImagesBody(std::span<const model::ImageCheck> entries, const Value& extractors,
                   const CompileContext& compile)
      : extractors_(extractors) {
    for (const model::ImageCheck& entry : entries)
      entries_.emplace_back(entry.value, entry.path, compile.reader, compile.arena);
  }

  void Run(RuleRun& run, RuleResults& out) const override {
    // Images of what goes are of no interest.
    if (run.request.request.object.is_null()) return;
    // An Audit rule denies nothing, and its result stays in the reports.
    if (StartsNothing(run.request) &&
        ActionOf(run.policy, run.rule, run.request) == Action::kEnforce)
      return;
    ImagesRun images(entries_, run, out);
    if (!images.Find(extractors_)) return;
    if (run.pass == Pass::kValidating) return images.Check();
    if (images.RestoreDigests()) return Run(run, out);
    images.Verify();
  }

 private:
  std::vector<ImageEntry> entries_;
  Value extractors_;
};

}  // namespace

std::unique_ptr<const RuleBody> CompileVerifyImages(const model::Rule& rule,
                                                    CompileContext& compile) {
  const Value* extractors = doc::Member(rule.written, "imageExtractors");
  return std::make_unique<VerifyImagesBody>(
      rule.images, extractors == nullptr ? Value::Null() : *extractors, compile);
}

}  // namespace portcullis::policy::kyverno::classic
