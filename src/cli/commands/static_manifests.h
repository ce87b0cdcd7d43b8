#ifndef PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_
#define PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_

// `check` on the admission policies and webhook configurations that an API server reads from a
// `staticManifestsDir` (KEP-5793). It does not start if one of these rules is broken.

#include <span>
#include <string>

#include "cli/args/args.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::cli {

// Whether the name ends in `.static.k8s.io`, which only a static manifest may.
bool HasStaticName(const input::Document& document);

// The rules for one object.
void CheckStaticObject(const input::Document& document, DiagnosticSink& sink);

// Reads each directory as the server does, applies all rules, and adds its objects as policies.
void AddStaticManifests(std::span<const std::string> directories, Inputs& inputs,
                        DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_STATIC_MANIFESTS_H_
