#ifndef PORTCULLIS_WORLD_VIEW_H_
#define PORTCULLIS_WORLD_VIEW_H_

// The objects of a world as they look from one file. Where the folders of several environments hold
// objects of one name, a look-up for an object of `prod` finds those of `prod` (held_objects.h).

#include <memory>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "provider/providers.h"
#include "world/environments.h"
#include "world/kyverno_context.h"
#include "world/lookups.h"

namespace portcullis::world {

// What look-ups find from one file. One thread.
class View {
 public:
  virtual ~View() = default;
  // Puts its own in the place of those of the snapshot.
  virtual void Replace(provider::Providers& providers) const = 0;
  // The files of the definitions that differ and are equally near, since the last call. The caller
  // evaluates again with each, so they are no doubts.
  virtual std::vector<std::string_view> TakeRivals() = 0;
  // Of equally near definitions, use those of this file or nearest to it. It is borrowed.
  virtual void Prefer(std::string_view file) = 0;
  virtual void UseRules(EnvironmentRules rules) = 0;
  // Look-ups since the last call that could not tell which of several objects is meant.
  virtual std::vector<base::Error> TakeDoubts() = 0;
};

// All is borrowed. The first three arguments are those of a Viewpoint.
std::unique_ptr<View> MakeView(std::string_view file, const Environments* environments,
                               const FileNames& manifests, const DocumentNamespaces& namespaces,
                               const DocumentParams& params, const DocumentKyvernoContext& kyverno);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_VIEW_H_
