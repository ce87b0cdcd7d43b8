#ifndef PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_
#define PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_

// Fills a generator's parameters into the template of an Argo CD ApplicationSet. Each `{{ }}`
// expression must name a single parameter; pipelines and conditions are not supported. For example:
//
//   without goTemplate   {{path.basename}}     {{path[1]}}
//   with goTemplate      {{.path.basename}}    {{index .path.segments 1}}    {{index . "a-b"}}

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::project {

struct SetParameters {
  // The map of parameters. Without goTemplate, the map is flat and has keys like "path.basename".
  doc::Value values;
  bool is_go_template = false;
};

// Returns `value` with every `{{ }}` expression in its strings and keys replaced. The error names
// the first expression that is unsupported or has no value. This is a pure function.
base::Result<doc::Value> FillParameters(const doc::Value& value, const SetParameters& parameters,
                                        base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_SET_TEMPLATE_H_
