#ifndef PORTCULLIS_PROJECT_FILES_FILE_KIND_H_
#define PORTCULLIS_PROJECT_FILES_FILE_KIND_H_

// What a YAML or JSON file is that no object could be read from: a manifest with a mistake, a
// template, or a file of some other program. It is told by the keys of its outermost maps, which
// are found also in texts that no reader accepts.
// Pure functions, linear in the text, thread-safe.

#include <cstdint>
#include <cstring>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::project {

struct FileKind {
  enum class Role : std::uint8_t {
    kManifest,  // has members of a Kubernetes object: what is wrong with it is a mistake
    kTemplate,  // becomes a manifest, or something else, when it is rendered
    kOther,
  };
  Role role = Role::kOther;
  std::string description;  // "values of a Helm chart"
};

// `path` helps to describe the file and decides nothing. Of a text that no reader accepts keys may
// be missing (`is_broken`): one that an object has is enough.
FileKind KindOfFile(std::string_view path, std::string_view text, bool is_broken = false);

// Two of the descriptions.
inline constexpr std::string_view kOwnFile = "Portcullis file";
inline constexpr std::string_view kHelmValues = "Helm values";

// Whether a description says only what the file is not, or is a guess from a key that the values of
// a chart may have as well.
bool IsVagueDescription(std::string_view path, std::string_view description);

// The keys of the outermost maps: of all documents, and of the items when the text is a list.
std::vector<std::string> OuterKeys(std::string_view text);

// Whether it has the list of findings that every baseline has.
bool IsBaselineText(std::string_view text);

// Whether the text, which need not parse, declares a policy, binding or exception.
bool LooksLikePolicy(std::string_view text);

// Returns the value of each unindented `kind:` line of a Helm template, without rendering it. Skips
// templated lines, such as `kind: {{ .Values.kind }}`.
std::multiset<std::string_view> KindsInTemplate(std::string_view text);

// Whether there is nothing but comments, blank lines and separators.
bool HoldsNothing(std::string_view text);

// Whether actions of a template language stand where YAML has values or keys.
bool HasTemplateActions(std::string_view text);

// Whether it is a template although it is valid YAML, because its actions read as comments: those
// of ytt, and `key: #{name}` in a manifest.
bool HasActionsInComments(std::string_view text);

// Only for skipping a text that need not be parsed.
inline bool Mentions(std::string_view text, std::string_view word) {
  return ::memmem(text.data(), text.size(), word.data(), word.size()) != nullptr;
}

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_FILE_KIND_H_
