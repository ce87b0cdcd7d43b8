#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_VARIABLES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_VARIABLES_H_

// The images of an object as classic policies see them: `images.containers.shop.tag`
// (docs/spec/variable-substitution.md 8.5).
//
//   FoundImages images(arena);
//   if (!images.Find(pod, extractors)) Tell(images.error());
//   const doc::Value variable = images.Variable();
//
// Where images stand is known for Pods and what holds a template of them. Rules that verify images
// may name other places, by kind:
//
//   imageExtractors:
//     Task:
//     - path: /spec/steps/*        # a star is every item of a list, or member of a map
//       value: image               # the member with the image; else the last step of the path
//       key: name                  # the member whose text names it; else its JSON pointer
//       name: steps                # the group: `images.steps`; else `images.custom`
//       filter: build              # of the list at the last star, only items with this key

#include <cstddef>
#include <span>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "functions/image_reference.h"

namespace portcullis::policy::kyverno {

struct FoundImage {
  std::string_view group;    // "containers"
  std::string_view key;      // the name of the container
  std::string_view image;    // as it is written
  std::string_view pointer;  // "/spec/containers/0/image"
  functions::CanonicalImage parts;

  // "ghcr.io/acme/shop:1", or with the digest in place of the tag.
  std::string_view Reference(base::Arena& arena) const;
  // `image` of a rule that verifies it.
  doc::Value Variable(base::Arena& arena) const;
};

// The images of one object. All that it gives lives in the arena, in the object and in the
// extractors.
class FoundImages {
 public:
  explicit FoundImages(base::Arena& arena, std::string_view default_registry = "docker.io")
      : default_registry_(default_registry),
        arena_(arena),
        images_(base::ArenaAllocator<FoundImage>(arena)) {}

  // `extractors` is `imageExtractors` of a rule, or null. False: `error` says which image or place
  // is none.
  bool Find(const doc::Value& object, const doc::Value& extractors);
  // Adds the image volumes of a Pod or Pod template, unless `extractors` names its kind.
  bool FindVolumes(const doc::Value& object, const doc::Value& extractors);

  std::span<const FoundImage> images() const { return images_; }
  std::string_view error() const { return error_; }
  // The variable `images`; null when there is none.
  doc::Value Variable() const;

 private:
  struct Extractor {
    std::string_view group, key, value, jmespath;
    std::string_view filter = {};
  };

  bool Fail(std::string_view error);
  bool FindCustom(const doc::Value& object, const doc::Value& extractors);
  bool Walk(const doc::Value& at, std::string_view steps, std::string_view pointer,
            const Extractor& extractor);
  bool Take(const doc::Value& holder, std::string_view pointer, const Extractor& extractor);

  std::string_view default_registry_;
  base::Arena& arena_;
  base::ArenaVector<FoundImage> images_;
  std::string_view error_;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_VARIABLES_H_
