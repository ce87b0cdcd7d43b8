#ifndef PORTCULLIS_CEL_KYVERNO_LIBRARIES_H_
#define PORTCULLIS_CEL_KYVERNO_LIBRARIES_H_

// The environments of Kyverno's policies and the libraries in them
// (docs/spec/kyverno-cel-policies.md 8, 10).
//
//   const auto env = KyvernoEnvironment(KyvernoPolicyKind::kValidating, false);
//
// The libraries are constant tables that live forever. Environments are made at their first use and
// then shared; all functions are thread-safe.

#include <memory>
#include <string_view>

#include "base/arena.h"
#include "cel/check/env.h"
#include "doc/value.h"

namespace portcullis::cel {

const Library& KyvernoHashLibrary();         // sha1, sha256, md5
const Library& KyvernoTransformLibrary();    // listObjToMap
const Library& KyvernoUserLibrary();         // parseServiceAccount
const Library& KyvernoTimeLibrary();         // time.now, truncate, toCron
const Library& KyvernoRandomLibrary();       // random
const Library& KyvernoGzipLibrary();         // gzip.compress, decompress
const Library& KyvernoImageLibrary();        // image, parseImageReference, isImage and accessors
const Library& KyvernoJsonLibrary();         // json.marshal, unmarshal
const Library& KyvernoYamlLibrary();         // yaml.parse
const Library& KyvernoX509Library();         // x509.decode
const Library& KyvernoImageVerifyLibrary();  // verifyImageSignatures and the like

// The values of the variables `json` and `yaml` and of the constant `mylib_version`; false for any
// other name.
bool KyvernoLibraryValue(std::string_view name, doc::Value& out);

class Env;

struct KyvernoContextOptions {
  bool namespaced = false;  // a policy in a namespace: resource.* takes no namespace argument
  bool generator = false;   // GeneratingPolicy
};

// Declares the libraries and their variables in an environment.
void AddKyvernoContexts(Env& env, const KyvernoContextOptions& options);

// The value of one of these variables for a policy in `policy_namespace` (empty: a cluster policy,
// whose functions are not restricted). False when `name` is none of them. The text is borrowed.
bool KyvernoContextValue(std::string_view name, std::string_view policy_namespace,
                         base::Arena& arena, doc::Value& out);

const Library& KyvernoResourceLibrary(bool namespaced);
const Library& KyvernoHttpLibrary();
const Library& KyvernoGlobalContextLibrary();
const Library& KyvernoImageDataLibrary();
const Library& KyvernoGeneratorLibrary(bool namespaced);

enum class KyvernoPolicyKind {
  kValidating,       // ValidatingPolicy, Kubernetes and JSON mode
  kMutating,         // MutatingPolicy
  kGenerating,       // GeneratingPolicy: no cost, no checks of literals
  kDeleting,         // DeletingPolicy: no cost
  kImageValidating,  // ImageValidatingPolicy
};

// The type name of `variables`: VariableTypes(kKyvernoVariables, VariableTypes::kExact).
inline constexpr std::string_view kKyvernoVariables = "kyverno.variables";

// The environment of a kind of policy without `variables`: a policy makes a child of it that
// declares them with the type of a VariableTypes (cel/check/admission_types.h). `namespaced` is the
// variant of that kind that lives in a namespace: its resource functions take none. The values of
// the variables belong to the family of the policy, those of the context variables (`resource`,
// `http`, `json`, ...) are KyvernoVariable's.
std::shared_ptr<const Env> KyvernoEnvironment(KyvernoPolicyKind kind, bool namespaced);

// The value of a variable that a library declares, for a policy in `policy_namespace` (empty: a
// cluster policy); false when `name` is none of them. The text is borrowed.
bool KyvernoVariable(std::string_view name, std::string_view policy_namespace, base::Arena& arena,
                     doc::Value& out);

// The environment of `matchImageReferences[].expression`: the string `ref`.
std::shared_ptr<const Env> KyvernoMatchImageEnvironment();

// The environment of a GlobalContextEntry's `projections[].expression`: `object`, and no lookups.
std::shared_ptr<const Env> KyvernoProjectionEnvironment();

// The base environment as Kyverno 1.19 links it, an older release with a newer cel-go; without
// variables.
std::shared_ptr<const Env> KyvernoBase();

// By name, with an empty `variables`: kyverno-vpol, -mpol, -gpol, -dpol, -ivpol, the same for a
// policy in a namespace (-nvpol, ...) and -matchimage. Null for any other name.
std::shared_ptr<const Env> KyvernoEnvironmentByName(std::string_view name);

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_KYVERNO_LIBRARIES_H_
