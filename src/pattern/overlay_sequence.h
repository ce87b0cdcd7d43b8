#ifndef PORTCULLIS_PATTERN_OVERLAY_SEQUENCE_H_
#define PORTCULLIS_PATTERN_OVERLAY_SEQUENCE_H_

// Many patches one after the other, as the elements of a `foreach` give them:
//
//   OverlaySequence patches(pod, arena);
//   for (const Value& patch : rendered) patches.Apply(patch);   // {"spec": {"containers":
//   [{"name": ... Use(patches.object());
//
// The result is that of ApplyOverlay() for each, in time that grows with the number of patches and
// not with its square: a patch about one element of a list, which it names, meets that element
// alone, and the list is put together once. One sequence belongs to one thread; everything lives in
// the arena.

#include <cstddef>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "pattern/overlay.h"

namespace portcullis::pattern {

class OverlaySequence {
 public:
  OverlaySequence(const doc::Value& resource, base::Arena& arena,
                  patch::Positions positions = patch::Positions::kMayChange)
      : arena_(arena), positions_(positions), object_(resource) {}

  // Empty, or why patch and resource do not go together. The sequence then stands as before.
  std::string_view Apply(const doc::Value& patch);
  const doc::Value& object();

 private:
  // A patch about one element: the keys that lead to its list, and its name.
  struct Aim {
    std::vector<std::string_view> path;
    std::string_view name;
  };

  static bool Read(const doc::Value& patch, Aim& aim);
  bool Open(const Aim& aim);
  void Close();
  doc::Value With(const std::vector<std::string_view>& path, std::size_t depth,
                  const doc::Value& at, const doc::Value& list) const;

  base::Arena& arena_;
  patch::Positions positions_;
  doc::Value object_;
  // The list that patches are about at the moment, taken apart. `path_` empty: there is none.
  std::vector<std::string_view> path_;
  std::vector<doc::Value> items_;
  std::unordered_map<std::string_view, std::size_t> by_name_;
  bool is_changed_ = false;
};

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_OVERLAY_SEQUENCE_H_
