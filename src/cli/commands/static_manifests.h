#ifndef PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_
#define PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_

// This part of `check` validates static manifests: the admission policies and webhook
// configurations that an API server reads from a `staticManifestsDir` (KEP-5793). The API server
// does not start if they break one of these rules.

#include <span>
#include <string>

#include "cli/args/args.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::cli {

// Returns true if the object is an admission policy, binding or webhook configuration whose name
// ends in `.static.k8s.io`. Only static manifests may use that suffix.
bool HasStaticName(const input::Document& document);

// Reports each rule for static manifests that this object breaks.
void CheckStaticObject(const input::Document& document, DiagnosticSink& sink);

// Reads each directory as the API server does, checks all rules for static manifests, and adds the
// objects to `inputs` as policies.
void AddStaticManifests(std::span<const std::string> directories, Inputs& inputs,
                        DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_
