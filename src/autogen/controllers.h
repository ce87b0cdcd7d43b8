#ifndef PORTCULLIS_AUTOGEN_CONTROLLERS_H_
#define PORTCULLIS_AUTOGEN_CONTROLLERS_H_

// Which policies get rules for workloads, and for which kinds of workloads
// (docs/spec/kyverno-cel-policies.md 9.1, 9.2, 9.10); and which members of a Pod a workload keeps
// in its Pod template, and which in itself (9.5). Whatever moves expressions, patches or pointers
// asks here. Pure functions.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"

namespace portcullis::autogen {

// Policies get such rules only if they have one plain rule about Pods, which may also list
// `pods/ephemeralcontainers`. Says why this one has not, or nothing if it has.
std::string WhyNotEligible(const doc::Value& spec);

// Whether that rule also lists `pods/ephemeralcontainers`.
bool AlsoMatchesDebugging(const doc::Value& spec);

struct Controllers {
  std::vector<Target> defaults;  // each sorted by group, version, resource, kind
  std::vector<Target> cronjobs;
  std::vector<Target> extract;
  std::vector<std::string> warnings;
};
// Reads `spec.autogen.podControllers`; without it all kinds are chosen.
Controllers ChooseControllers(const doc::Value& spec);

// The members that lead from the workload to its Pod template: spec, template.
std::span<const std::string_view> TemplateSteps(Group group);

// Whether `object.metadata.FIELD` goes on meaning the workload. The name, the uid and the like do,
// for a Pod template has none; labels and annotations are those of the template.
bool StaysWithWorkload(std::string_view metadata_field);

// Whether FIELD in `object.spec.FIELD` is one that no Pod has: `template` or `jobTemplate`. Who
// reads it knows that the object is a workload, and the expression is left alone.
bool IsControllerField(std::string_view spec_field);

// The steps as text, each followed by `separator`: `spec.template.`.
std::string JoinSteps(Group group, std::string_view separator);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_CONTROLLERS_H_
