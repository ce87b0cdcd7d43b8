#ifndef PORTCULLIS_INPUT_DOCUMENT_H_
#define PORTCULLIS_INPUT_DOCUMENT_H_

// What is wrong with an input, beside what could be loaded from it. An error makes the exit status
// 2; a warning is shown and counts under --strict. Value types.
//
// One object of an input with where it came from, and what role it plays. Documents are views:
// the stream that made them owns their text and their values. Value types, thread-safe to read.
//
// Whether the type that a document names exists, and which one was likely meant: `kind: pod`,
// `apiVersion: v1` with `kind: Deployment`. Kinds of groups that are neither built in nor defined
// by a CustomResourceDefinition among the inputs cannot be judged and pass.
// Pure function, thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::input {

enum class Severity : std::uint8_t { kError, kWarning };

struct Diagnostic {
  Severity severity = Severity::kError;
  base::Error error;  // span.file, line and column say where
};

using Diagnostics = std::vector<Diagnostic>;

enum class DocumentRole : std::uint8_t {
  kResource,          // everything else: an object under test
  kNativePolicy,      // ValidatingAdmissionPolicy, MutatingAdmissionPolicy
  kNativeBinding,     // their bindings
  kKyvernoPolicy,     // ClusterPolicy, Policy and cleanup policies
  kKyvernoCelPolicy,  // policies.kyverno.io
  kException,         // PolicyException of either group
  kCrd,
  kNamespace,
  kRbac,        // Role, ClusterRole and their bindings
  kToolConfig,  // what no cluster holds: settings of tools and of its own programs, discovery
};

DocumentRole RoleOf(std::string_view api_version, std::string_view kind);

// Whether the role describes rules rather than objects to which rules apply.
inline bool IsPolicyRole(DocumentRole role) {
  return role == DocumentRole::kNativePolicy || role == DocumentRole::kNativeBinding ||
         role == DocumentRole::kKyvernoPolicy || role == DocumentRole::kKyvernoCelPolicy ||
         role == DocumentRole::kException;
}

// Ends the name of a text that is no file, because a tool rendered it:
// `charts/web/templates/pod.yaml (rendered)`.
inline constexpr std::string_view kRenderedMark = " (rendered)";

struct Document {
  std::string_view file;    // as people know it: on standard input the template behind the object
  std::string_view input;   // the path that was read, or `-`
  doc::SourceText source;   // the YAML or JSON text that holds the object
  std::uint32_t place = 0;  // the offset of the object in it
  doc::Value written;       // the object as it is written there
  doc::Path prefix;         // where it stands below the text's root: empty, or `items[3]`
  doc::Value root;          // the object, with the type that a `List` gives to its items
  std::string_view api_version;
  std::string_view kind;
  DocumentRole role = DocumentRole::kResource;
  // True if SOPS has encrypted the object, or a List around it. An edit would break the MAC.
  bool is_in_encrypted_text = false;

  std::string_view name() const;
  std::string_view namespace_name() const;

  // File, line and column of a path of the object: of the key that is there, or of the deepest
  // parent that exists. The reader noted the places: nothing is read again.
  base::SourceSpan Locate(doc::PathView path) const;
  std::vector<base::SourceSpan> LocateAll(std::span<const doc::Path> paths) const;
  // File, line and column of a character of the text at `path`, which is the one at the byte
  // `offset` of its value. However the text is written (in quotes, as a block), it is the place in
  // the file.
  base::SourceSpan LocateCharacter(doc::PathView path, std::size_t offset) const;
  // As Locate for a path as it is written in findings; one that is no path is the object itself.
  base::SourceSpan LocateField(std::string_view path) const;
};

// Whether SOPS has encrypted values of the manifest where they stand. A cluster gets it without
// them, and without the member `sops`.
bool IsEncrypted(const doc::Value& object);

// `apiVersion` and `kind` of a block-style YAML text without parsing it; false if they are not
// plainly there or the text may hold several objects.
bool ScanHead(std::string_view text, std::string_view* api_version, std::string_view* kind);

// Tells of a kind that no server has, as an error where Kubernetes itself would have to have it. An
// object in a version that is gone is a warning: policies can be about it. Call it when all CRDs
// are in `types`.
std::optional<Diagnostic> CheckType(const Document& document, const schema::TypeTable& types);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_DOCUMENT_H_
