#ifndef PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_
#define PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_

// Finds a map in a list of an apply configuration, as in `volumes: [{'name': 'scratch'}]`. The API
// server and Kyverno merge only typed items, such as `Object.spec.volumes{name: 'scratch'}`. Pure.

#include <string_view>
#include <vector>

#include "guide/cel_mistakes.h"
#include "guide/members.h"

namespace portcullis::guide {

// One finding for each outermost field with such items. Its hint has the typed form. With an
// `object`, only the lists count that its schema has. Atomic ones count only with
// `merges_atomics`, because otherwise the typed form fails too.
std::vector<Mistake> UntypedListItems(std::string_view source, const Members* object,
                                      bool merges_atomics = false);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_
