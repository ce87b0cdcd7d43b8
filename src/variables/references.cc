#include "variables/references.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/shorten.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "doc/expansion.h"
#include "go/regex.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::variables {
namespace {

using doc::Value;

// FNV-1a, with which the hash of a path continues that of its parent.
std::uint64_t HashOfPath(std::string_view path, std::uint64_t hash = 0xcbf29ce484222325) {
  for (const char c : path) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

// The comparison in front of a path, which stays in front of the value. A whole path that reads as
// a range counts as one, too.
std::string_view OperatorOf(std::string_view path) {
  if (path.size() < 2) return {};
  for (const std::string_view name : {">=", "<=", ">", "<", "!"}) {
    if (path.starts_with(name)) return name;
  }
  static const std::shared_ptr<const go::Regex> kRange =
      go::Regex::Compile(R"(^[-|+]?\d+(\.\d+)?[A-Za-z]*(!?)-[-|+]?\d+(\.\d+)?[A-Za-z]*$)").value();
  std::vector<go::Group> groups;
  if (!kRange->FindSubmatch(path, groups)) return {};
  return groups[2]->empty() ? "-" : "!-";
}

// Joined and cleaned as Go's filepath.Join does: no empty steps, no `.`, and `..` takes one back.
std::string JoinPaths(std::string_view base, std::string_view relative) {
  const bool rooted = base.empty() ? relative.starts_with('/') : base.starts_with('/');
  std::vector<std::string_view> steps;
  for (std::string_view part : {base, relative}) {
    while (!part.empty()) {
      const std::size_t end = part.find('/');
      const std::string_view step = part.substr(0, end);
      part = end == std::string_view::npos ? std::string_view() : part.substr(end + 1);
      if (step.empty() || step == ".") continue;
      if (step != "..") {
        steps.push_back(step);
      } else if (!steps.empty() && steps.back() != "..") {
        steps.pop_back();
      } else if (!rooted) {
        steps.push_back(step);
      }
    }
  }
  std::string out;
  for (const std::string_view step : steps) {
    if (rooted || !out.empty()) out += '/';
    out += step;
  }
  return out;
}

// Finds where the references of one text end. Asked from left to right, it reads each word once.
class ReferenceEnds {
 public:
  explicit ReferenceEnds(std::string_view text) : text_(text) {}

  // The end of the reference whose `$(` is at `at`, or 0. It reaches to the last parenthesis before
  // a blank; its first character may be a blank.
  std::size_t Of(std::size_t at) {
    const base::Rune first = base::DecodeRune(text_, at + 2);
    if (first.size == 0 || first.code == '\n') return 0;
    const std::size_t rest = at + 2 + first.size;
    for (read_ = std::max(read_, rest); read_ < text_.size() && text_[read_] != ' '; ++read_) {
      if (text_[read_] == ')') behind_parenthesis_ = read_ + 1;
    }
    return behind_parenthesis_ > rest ? behind_parenthesis_ : 0;
  }

 private:
  std::string_view text_;
  std::size_t read_ = 0;
  std::size_t behind_parenthesis_ = 0;
};

// References make text that the `spec` does not show, and in which each brace may open a variable.
bool MayCompileAssembled(std::string_view text) {
  constexpr std::size_t kBytesOfPiece = 500;
  constexpr std::size_t kBytesOfByte = 24;
  const auto braces = static_cast<std::size_t>(std::ranges::count(text, '{'));
  return base::MayCompile((1 + braces) * kBytesOfPiece + text.size() * kBytesOfByte);
}

// Takes the backslash from `\$(x)`.
std::string WithoutEscapes(std::string_view text) {
  std::string out;
  std::size_t done = 0;
  std::size_t end = 0;
  for (std::size_t at = text.find("\\$("); at != std::string_view::npos;
       at = text.find("\\$(", at)) {
    const base::Rune first = base::DecodeRune(text, at + 3);
    const std::size_t rest = at + 3 + first.size;
    if (end < rest) end = text.find_first_of(" )", rest);
    if (first.size == 0 || first.code == '\n' || end == std::string_view::npos ||
        text[end] != ')') {
      at += 3;
      continue;
    }
    out += text.substr(done, at - done);
    done = at + 1;
    at = end;
  }
  out += text.substr(done);
  return out;
}

}  // namespace

std::string_view BareKey(std::string_view key) {
  constexpr std::string_view kAnchors = "^+=X<";
  if (!key.ends_with(')')) return key;
  const bool marked = kAnchors.find(key.front()) != std::string_view::npos;
  const std::string_view bare = key.substr(marked ? 1 : 0);
  return bare.starts_with('(') && bare.size() > 2 ? bare.substr(1, bare.size() - 2) : key;
}

std::string ChildPath(std::string_view path, std::string_view key) {
  std::string out(path);
  out += '/';
  for (const char c : key) {
    if (c == '/') out += '\\';
    out += c;
  }
  return out;
}

bool References::Replace(std::string& text, std::string_view path, std::string& error) {
  std::string out;
  std::size_t done = 0;
  std::size_t charged = 0;
  const auto may_keep = [&] {
    if (MayCompileAssembled(std::string_view(out).substr(std::exchange(charged, out.size()))))
      return true;
    error = doc::kTooLargeToExpand;
    return false;
  };
  ReferenceEnds ends(text);
  for (std::size_t at = text.find("$("); at != std::string::npos; at = text.find("$(", at)) {
    // As with holes, a reference takes the character before it along.
    const bool guarded = at == 0 || (at > done && text[at - 1] != '\\');
    const std::size_t end = guarded ? ends.Of(at) : 0;
    if (end == 0) {
      ++at;
      continue;
    }
    out.append(text, done, at - done);
    if (!Resolve(std::string_view(text).substr(at, end - at), path, out, error) || !may_keep())
      return false;
    at = done = end;
  }
  out.append(text, done);
  if (done != 0 && !may_keep()) return false;
  text = WithoutEscapes(out);
  return true;
}

bool References::Resolve(std::string_view reference, std::string_view path, std::string& out,
                         std::string& error) {
  const std::string where = std::string(reference) + " at path " + std::string(path) + ": ";
  const std::size_t first = reference.find_first_not_of("$()");
  std::string_view wanted;
  if (first != std::string_view::npos) {
    wanted = reference.substr(first, reference.find_last_not_of("$()") + 1 - first);
  }
  const std::string_view comparison = OperatorOf(wanted);
  wanted.remove_prefix(comparison.size());
  if (wanted.empty()) {
    error = "failed to resolve " + where + "expected path, found empty reference";
    return false;
  }
  const Value* value =
      Find(wanted.starts_with('/') ? std::string(wanted) : JoinPaths(path, wanted));
  if (!comparison.empty()) {
    out += comparison;
    if (value != nullptr && value->is_string()) {
      out += value->as_string();
    } else if (value != nullptr && value->is_number()) {
      // A number of a policy is a double in Kyverno, and written with six decimals.
      out += value->is_int() ? std::to_string(value->as_int()) + ".000000"
                             : go::GoFixed(value->as_double(), 6);
    } else {
      error = "failed to resolve " + where + "incorrect expression: operator " +
              std::string(comparison) + " does not match with value " +
              (value == nullptr || value->is_null() ? "<nil>"
                                                    : json::Excerpt(*value, base::kLongestText));
      return false;
    }
    return true;
  }
  if (value == nullptr || value->is_null()) {
    error = "got nil resolved variable " + where + "<nil>";
    return false;
  }
  if (!value->is_string()) {
    error = "NotResolvedReferenceErr,reference " + std::string(reference) +
            " not resolved at path " + std::string(path);
    return false;
  }
  out += value->as_string();
  return true;
}

const Value* References::Find(const std::string& path) {
  if (!read_) {
    read_ = true;
    AddPlaces(document_, HashOfPath(path_), 0);
  }
  const auto found = places_.find(HashOfPath(path));
  return found == places_.end() ? nullptr : &found->second;
}

void References::AddPlaces(const Value& value, std::uint64_t path, int depth) {
  if (depth > kMaxDocumentDepth) return;
  if (value.is_map()) {
    for (const std::uint32_t at : doc::KeyOrder(value)) {
      const doc::MapEntry& entry = value.as_map()[at];
      AddPlaces(entry.value, HashOfPath(ChildPath({}, BareKey(entry.key.as_string())), path),
                depth + 1);
    }
  } else if (value.is_list()) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      AddPlaces(value.as_list()[i], HashOfPath('/' + std::to_string(i), path), depth + 1);
    }
  } else {
    places_[path] = value;
  }
}

}  // namespace portcullis::variables
