#ifndef PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_
#define PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_

// Fills the parameters of a generator into the template of an ApplicationSet. This is no template
// engine: an action must be the name of one parameter.
//
//   without goTemplate   {{path.basename}}     {{path[1]}}
//   with goTemplate      {{.path.basename}}    {{index .path.segments 1}}    {{index . "a-b"}}
//
// Pure functions.

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::project {

struct SetParameters {
  doc::Value values;  // a map. Without goTemplate it is flat, and its keys have dots
  bool is_go_template = false;
};

// `value` with the actions in its strings and keys replaced. An error names the first action that
// is no plain parameter, or that has no value.
base::Result<doc::Value> FillParameters(const doc::Value& value, const SetParameters& parameters,
                                        base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_
