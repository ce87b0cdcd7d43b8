// Any bytes as the body of a POST to the admission webhook, under the policies of
// review_scenes.yaml. Properties: nothing crashes; our own paths answer with a review, whatever was
// posted; the same body gives the same answer.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "review_scenes.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace portcullis;
  static base::Arena arena;
  static const std::vector<fuzz::ReviewScene> kScenes = fuzz::LoadReviewScenes(arena);
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  for (const fuzz::ReviewScene& scene : kScenes) PostReview(scene, "/admit", body, scene.answers);
  const fuzz::ReviewScene& scene = kScenes[size % kScenes.size()];
  for (const char* path : {"/admit", "/admit/mutate", "/validate/fail", "/policyvalidate"}) {
    const fuzz::ReviewOutcome first = PostReview(scene, path, body, scene.answers);
    PC_CHECK(PostReview(scene, path, body, scene.answers).body == first.body);
  }
  return 0;
}
