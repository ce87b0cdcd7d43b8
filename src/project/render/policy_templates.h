#ifndef PORTCULLIS_PROJECT_RENDER_POLICY_TEMPLATES_H_
#define PORTCULLIS_PROJECT_RENDER_POLICY_TEMPLATES_H_

// Finds the policies that a chart has left out because of its values or `.Capabilities`.
// Thread-safe.

#include <set>
#include <span>
#include <string>

#include "project/render/render.h"

namespace portcullis::project {

// Returns the templates of the chart and its subcharts that hold a policy, binding or exception
// that `output` lacks. `chart` is the directory that Helm has rendered. The templates are named as
// in `output`: below `shown`, and with each subchart under its name or alias.
std::set<std::string> UnrenderedPolicyTemplates(const std::string& chart, const std::string& shown,
                                                std::span<const RenderedText> output);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_POLICY_TEMPLATES_H_
