#ifndef PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_
#define PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_

// Finds a map in a list of an apply configuration, as in `volumes: [{'name': 'scratch'}]`. The API
// server and Kyverno merge only typed items, such as `Object.spec.volumes{name: 'scratch'}`. The
// function is pure.

#include <string_view>
#include <vector>

#include "guide/cel_mistakes.h"
#include "guide/members.h"

namespace portcullis::guide {

// Returns one finding for each outermost field with untyped items. Its hint has the typed form. If
// `object` is given, only the lists in its schema are reported. An atomic list is then reported
// only if `merges_atomics` is set, because otherwise the typed form fails too.
std::vector<Mistake> UntypedListItems(std::string_view source, const Members* object,
                                      bool merges_atomics = false);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_UNTYPED_ITEMS_H_
