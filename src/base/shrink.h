#ifndef PORTCULLIS_BASE_SHRINK_H_
#define PORTCULLIS_BASE_SHRINK_H_

// Frees the unused capacity of strings and vectors. Use it instead of shrink_to_fit, which
// libstdc++ ignores in a build without exceptions.

namespace portcullis::base {

template <typename... Containers>
void ShrinkToFit(Containers&... containers) {
  (Containers(containers).swap(containers), ...);
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SHRINK_H_
