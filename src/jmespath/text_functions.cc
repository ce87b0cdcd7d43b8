// Functions on texts (docs/spec/jmespath.md 7, Strings).

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "base/find_text.h"
#include "base/text.h"
#include "functions/crypto.h"
#include "functions/image_reference.h"
#include "functions/random_text.h"
#include "go/encoding.h"
#include "go/netip.h"
#include "go/regex.h"
#include "go/text.h"
#include "go/url.h"
#include "jmespath/functions.h"

namespace portcullis::jmespath {
namespace {

using doc::Value;

// A number as a text function reads it: all digits, never an exponent.
std::string_view TextOrNumber(Call& call, std::size_t i) {
  const Value& value = call.args[i];
  if (value.is_string()) return value.as_string();
  return call.arena.CopyString(value.is_int() ? std::to_string(value.as_int())
                                              : go::GoFloatPlain(value.as_double()));
}

bool Compare(Call& call, Value& out) {
  const int order = call.Text(0).compare(call.Text(1));
  out = Value::Int(order < 0 ? -1 : order > 0 ? 1 : 0);
  return true;
}

bool EqualFold(Call& call, Value& out) {
  out = Value::Bool(go::EqualFold(call.Text(0), call.Text(1)));
  return true;
}

// Replaces the first `limit` occurrences. An empty text stands before and behind each character.
bool ReplaceFirst(Call& call, std::size_t limit, Value& out) {
  const std::string_view text = call.Text(0);
  const std::string_view old = call.Text(1);
  const std::string_view by = call.Text(2);
  std::vector<std::size_t> places;
  for (std::size_t at = 0; places.size() < limit && at <= text.size();) {
    at = base::FindText(text, old, at);
    if (at == std::string_view::npos) break;
    places.push_back(at);
    at += !old.empty() ? old.size() : std::max<std::size_t>(1, base::DecodeRune(text, at).size);
  }
  out = call.args[0];
  if (places.empty()) return true;
  if (by.size() > kMaxResultBytes / places.size()) return call.Refuse("result is too large");
  const std::size_t size = text.size() + places.size() * by.size() - places.size() * old.size();
  if (!call.Reserve(size)) return false;
  char* replaced = call.arena.AllocateArray<char>(size);
  char* end = replaced;
  std::size_t copied = 0;
  for (const std::size_t at : places) {
    end = std::copy_n(text.data() + copied, at - copied, end);
    end = std::copy(by.begin(), by.end(), end);
    copied = at + old.size();
  }
  std::copy_n(text.data() + copied, text.size() - copied, end);
  out = Value::String({replaced, size});
  return true;
}

bool Replace(Call& call, Value& out) {
  const double limit = std::trunc(AsDouble(call.args[3]));
  constexpr double kAll = 1e15;
  return ReplaceFirst(
      call, limit < 0 || !(limit < kAll) ? std::string_view::npos : static_cast<std::size_t>(limit),
      out);
}

bool ReplaceAll(Call& call, Value& out) { return ReplaceFirst(call, std::string_view::npos, out); }

bool ToUpper(Call& call, Value& out) { return call.Return(go::ToUpper(call.Text(0)), out); }
bool ToLower(Call& call, Value& out) { return call.Return(go::ToLower(call.Text(0)), out); }

bool Trim(Call& call, Value& out) {
  std::string_view text = call.Text(0);
  const std::string_view set = call.Text(1);
  if (!call.Reserve(text.size() + set.size() * sizeof(char32_t))) return false;
  auto* const codes = call.arena.AllocateArray<char32_t>(set.size());
  auto* end = codes;
  for (std::size_t at = 0; at < set.size();) {
    const base::Rune member = base::DecodeRune(set, at);
    *end++ = member.code;
    at += member.size;
  }
  std::sort(codes, end);
  const auto is_in_set = [&](const base::Rune& rune) {
    return std::binary_search(codes, end, rune.code);
  };
  while (!text.empty() && is_in_set(base::DecodeRune(text))) {
    text.remove_prefix(base::DecodeRune(text).size);
  }
  while (!text.empty() && is_in_set(base::DecodeLastRune(text))) {
    text.remove_suffix(base::DecodeLastRune(text).size);
  }
  out = Value::String(text);
  return true;
}

bool TrimPrefix(Call& call, Value& out) {
  std::string_view text = call.Text(0);
  if (text.starts_with(call.Text(1))) text.remove_prefix(call.Text(1).size());
  out = Value::String(text);
  return true;
}

bool Split(Call& call, Value& out) {
  const std::string_view text = call.Text(0);
  const std::string_view separator = call.Text(1);
  std::size_t count = separator.empty() ? base::CountCodePoints(text) : 1;
  if (!separator.empty()) {
    for (std::size_t at = base::FindText(text, separator); at != std::string_view::npos;
         at = base::FindText(text, separator, at + separator.size())) {
      ++count;
    }
  }
  if (!call.Reserve(count * sizeof(Value))) return false;
  auto* parts = call.arena.AllocateArray<Value>(count);
  std::string_view rest = text;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t size = separator.empty()
                                 ? base::DecodeRune(rest).size
                                 : std::min(base::FindText(rest, separator), rest.size());
    parts[i] = Value::String(rest.substr(0, size));
    rest.remove_prefix(std::min(size + separator.size(), rest.size()));
  }
  out = Value::List({parts, count});
  return true;
}

bool Truncate(Call& call, Value& out) {
  const std::string_view text = call.Text(0);
  const double length = std::trunc(AsDouble(call.args[1]));
  out = call.args[0];
  if (!(length < static_cast<double>(text.size()))) return true;
  const std::size_t end =
      length <= 0 ? 0 : base::CodePointOffset(text, static_cast<std::size_t>(length));
  out = Value::String(text.substr(0, end));
  return true;
}

bool RegexMatch(Call& call, Value& out) {
  const auto& regex = go::Cached(call.Text(0));
  if (!regex.ok()) return call.Fail(regex.error().message);
  const std::string_view text = TextOrNumber(call, 1);
  if (!call.Reserve(text.size())) return false;
  out = Value::Bool((*regex)->PartialMatch(text));
  return true;
}

template <bool kExpand>
bool RegexReplace(Call& call, Value& out) {
  const auto& regex = go::Cached(call.Text(0));
  if (!regex.ok()) return call.Refuse(regex.error().message);
  std::string replaced;
  if (!(*regex)->ReplaceAll(TextOrNumber(call, 1), TextOrNumber(call, 2), kExpand,
                            call.arena.Room(kMaxResultBytes), replaced)) {
    call.arena.Outgrow(kMaxResultBytes);
    return call.Refuse("result is too large");
  }
  return call.Return(replaced, out);
}

bool PatternMatch(Call& call, Value& out) {
  const std::string_view text = TextOrNumber(call, 1);
  // Patterns with many stars may look at each character once for each of theirs.
  if (!call.Scan(std::min(text.size() * (call.Text(0).size() + 1), kMaxResultBytes))) {
    return false;
  }
  out = Value::Bool(base::WildcardMatch(call.Text(0), text));
  return true;
}

bool ToBoolean(Call& call, Value& out) {
  const std::string lower = go::ToLower(call.Text(0));
  if (lower != "true" && lower != "false") {
    return call.Refuse("lowercase argument must be 'true' or 'false' (provided: '" +
                       std::string(call.Text(0)) + "')");
  }
  out = Value::Bool(lower == "true");
  return true;
}

bool EncodeBase64(Call& call, Value& out) {
  return call.Return(go::Base64Encode(call.Text(0)), out);
}
bool DecodeBase64(Call& call, Value& out) {
  const auto decoded = go::Base64Decode(call.Text(0));
  return decoded.ok() ? call.Return(*decoded, out) : call.Fail(decoded.error().message);
}

template <auto kDigest>
bool Hash(Call& call, Value& out) {
  return call.Reserve(call.Text(0).size()) && call.Return(kDigest(call.Text(0)).view(), out);
}

// Without `.`, `..` and repeated slashes, by the text alone.
bool CanonicalPath(Call& call, Value& out) {
  std::string_view rest = call.Text(0);
  out = call.args[0];
  if (rest.empty()) return true;
  const bool from_root = rest[0] == '/';
  std::vector<std::string_view> parts;
  while (!rest.empty()) {
    const std::size_t slash = std::min(rest.find('/'), rest.size());
    const std::string_view part = rest.substr(0, slash);
    rest.remove_prefix(std::min(slash + 1, rest.size()));
    if (part.empty() || part == ".") continue;
    if (part != "..") {
      parts.push_back(part);
    } else if (!parts.empty() && parts.back() != "..") {
      parts.pop_back();
    } else if (!from_root) {
      parts.push_back(part);
    }
  }
  std::string path = from_root ? "/" : "";
  for (const std::string_view& part : parts) {
    if (&part != parts.data()) path += '/';
    path += part;
  }
  return call.Return(path.empty() ? "." : path, out);
}

bool Random(Call& call, Value& out) {
  if (call.Text(0).empty()) return call.Fail("no pattern provided");
  const auto pattern = functions::RandomPattern::Parse(call.Text(0));
  if (!pattern.ok()) return call.Fail(pattern.error().message);
  std::string text;
  if (!pattern->Generate(call.arena.Room(kMaxResultBytes), text)) {
    call.arena.Outgrow(kMaxResultBytes);
    return call.Refuse("result is too large");
  }
  return call.Return(text, out);
}

bool NormalizeImage(Call& call, Value& out) {
  functions::CanonicalImage image;
  std::string text;
  if (!functions::ParseCanonicalImage(call.Text(0), image, text,
                                      call.host.settings().image_registry()))
    return call.Refuse(text);
  text = image.registry;
  if (!text.empty()) text += '/';
  text.append(image.path).append(image.digest.empty() ? ":" : "@");
  text += image.digest.empty() ? image.tag : image.digest;
  return call.Return(text, out);
}

// Evaluation opens no connection: a host with a name is an error, unless it names this machine.
bool IsExternalUrl(Call& call, Value& out) {
  const auto url = go::ParseUrl(call.Text(0));
  if (!url.ok()) return call.Fail(url.error().message);
  const std::string host = url->Hostname();
  if (host.empty()) return call.Fail("lookup : no such host");
  out = Value::Bool(false);
  if (host == "localhost" || host.ends_with(".localhost")) return true;
  auto address = go::ParseIpAddress(host);
  if (!address.ok()) return call.Fail("lookup " + host + ": no network access in offline mode");
  if (address->Is4In6()) {
    std::copy_n(address->bytes.begin() + 12, 4, address->bytes.begin());
    address->v6 = false;
  }
  out = Value::Bool(!address->IsLoopback() && !address->IsPrivate());
  return true;
}

constexpr FunctionRow kTextRows[] = {
    {"base64_decode", "string", "string", DecodeBase64, "decodes standard base64"},
    {"base64_encode", "string", "string", EncodeBase64, "encodes as standard base64"},
    {"compare", "string, string", "number", Compare, "compares strings bytewise: -1, 0 or 1"},
    {"equal_fold", "string, string", "bool", EqualFold, "equality that ignores case"},
    {"image_normalize", "string", "string", NormalizeImage,
     "an image with its registry and its tag or digest"},
    {"is_external_url", "string", "bool", IsExternalUrl,
     "whether the host is neither loopback nor in a private network"},
    {"md5", "string", "string", Hash<functions::Md5>, "digest in hexadecimal digits"},
    {"path_canonicalize", "string", "string", CanonicalPath, "a path without `.` and `..`"},
    {"pattern_match", "string, string|number", "bool", PatternMatch,
     "whether a pattern with the wildcards * and ? matches"},
    {"random", "string", "string", Random, "a random string that matches a regular expression",
     Source::kRandom},
    {"regex_match", "string, string|number", "bool", RegexMatch,
     "whether a regular expression matches somewhere"},
    {"regex_replace_all", "string, string|number, string|number", "string", RegexReplace<true>,
     "replaces all matches; $1 refers to a capture group"},
    {"regex_replace_all_literal", "string, string|number, string|number", "string",
     RegexReplace<false>, "replaces all matches with a literal string"},
    {"replace", "string, string, string, number", "string", Replace,
     "replaces the first N occurrences, or all if N is negative"},
    {"replace_all", "string, string, string", "string", ReplaceAll, "replaces all occurrences"},
    {"sha1", "string", "string", Hash<functions::Sha1>, "digest in hexadecimal digits"},
    {"sha256", "string", "string", Hash<functions::Sha256>, "digest in hexadecimal digits"},
    {"split", "string, string", "array", Split, "the parts between separators"},
    {"to_boolean", "string", "bool", ToBoolean, "reads true and false in any case"},
    {"to_lower", "string", "string", ToLower, "converts to lower case"},
    {"to_upper", "string", "string", ToUpper, "converts to upper case"},
    {"trim", "string, string", "string", Trim, "removes these characters from both ends"},
    {"trim_prefix", "string, string", "string", TrimPrefix, "removes a prefix"},
    {"truncate", "string, number", "string", Truncate, "the first N characters"},
};

}  // namespace

std::span<const FunctionRow> TextFunctions() { return kTextRows; }

}  // namespace portcullis::jmespath
