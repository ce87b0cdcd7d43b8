#ifndef PORTCULLIS_BASE_STRINGS_H_
#define PORTCULLIS_BASE_STRINGS_H_

// Classifies, splits and rewrites ASCII text, whatever the locale. Most of these functions only
// call Abseil. They exist because Debian builds Abseil with a string_view of its own, and because
// its character classes take an unsigned char. For Go's Unicode rules, use go/text.h instead.
// All functions are pure and thread-safe.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"

namespace portcullis::base {

inline bool IsLower(char c) { return absl::ascii_islower(static_cast<unsigned char>(c)); }
inline bool IsUpper(char c) { return absl::ascii_isupper(static_cast<unsigned char>(c)); }
inline bool IsLetter(char c) { return absl::ascii_isalpha(static_cast<unsigned char>(c)); }
inline bool IsAlnum(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); }
inline bool IsHexDigit(char c) { return absl::ascii_isxdigit(static_cast<unsigned char>(c)); }
inline bool IsWordCharacter(char c) { return IsAlnum(c) || c == '_'; }

inline char Lower(char c) { return absl::ascii_tolower(static_cast<unsigned char>(c)); }
inline char Upper(char c) { return absl::ascii_toupper(static_cast<unsigned char>(c)); }
std::string Lower(std::string_view text);
bool EqualsIgnoringCase(std::string_view a, std::string_view b);

// Returns the value of a hexadecimal digit, or -1 for any other character.
int HexValue(char c);
// Appends the number in lower-case hexadecimal, with leading zeros up to `digits` digits.
void AppendHex(std::string& out, std::uint64_t number, std::size_t digits = 1);
// Appends the byte as URLs escape it, such as "%2F".
void AppendPercentEscape(std::string& out, char c);

// Returns the parts between the separators, with the empty ones, so there is at least one part.
// The parts point into `text`.
std::vector<std::string_view> Split(std::string_view text, char separator);
// Works like Split, but drops the empty parts.
std::vector<std::string_view> SplitNonEmpty(std::string_view text, char separator);

// Returns the text without any of the `characters` at its start and end.
std::string_view Trim(std::string_view text, std::string_view characters);

// Replaces each `from` in one pass from the left. An empty `from` matches nothing.
std::string ReplaceAll(std::string_view text, std::string_view from, std::string_view to);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_STRINGS_H_
