#include "project/findings/ignores.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/path.h"
#include "input/files.h"
#include "project/system/paths.h"

namespace portcullis::project {
namespace {

constexpr std::string_view kMark = "portcullis:";
constexpr std::string_view kWord = "ignore";
constexpr std::string_view kBecause = " because ";
constexpr std::string_view kAnnotation = "portcullis/ignore";
constexpr std::string_view kSpaces = " \t\r";

std::string_view Trimmed(std::string_view text) { return base::Trim(text, kSpaces); }

// What follows the mark at `at`, as in `portcullis:ignore` and `portcullis: ignore`; nothing if
// it is no ignore.
std::optional<std::string_view> BehindMark(std::string_view text, std::size_t at) {
  std::string_view rest = text.substr(at + kMark.size());
  rest = rest.substr(0, std::min(rest.find('\n'), rest.size()));
  rest.remove_prefix(std::min(rest.find_first_not_of(kSpaces), rest.size()));
  if (!rest.starts_with(kWord)) return std::nullopt;
  rest.remove_prefix(kWord.size());
  if (!rest.empty() && kSpaces.find(rest.front()) == std::string_view::npos) return std::nullopt;
  return rest;
}

bool IsBlankOrComment(std::string_view line) {
  line = Trimmed(line);
  return line.empty() || line.starts_with('#') || line == "---";
}

// What stands in a file above a line, if these are only comments.
std::string CommentsBefore(const std::string& path, std::uint32_t line) {
  const std::string text = input::ReadStart(path);
  std::size_t start = 0;
  for (; line > 1; --line) {
    const std::size_t end = text.find('\n', start);
    if (end == std::string::npos ||
        !IsBlankOrComment(std::string_view(text).substr(start, end - start)))
      return {};
    start = end + 1;
  }
  return text.substr(0, start);
}

}  // namespace

void Ignores::Warn(std::string message, std::string hint, const base::SourceSpan& place) {
  base::Error error(base::ErrorCode::kInvalid, std::move(message));
  error.hint = std::move(hint);
  error.span = place;
  problems_.push_back({input::Severity::kWarning, std::move(error)});
}

// `POLICY[,POLICY...] because REASON`.
void Ignores::Add(std::string_view text, std::uint32_t line, base::SourceSpan place,
                  std::vector<Ignore>& ignores) {
  const std::size_t because = text.find(kBecause);
  Ignore ignore;
  ignore.line = line;
  ignore.place = std::move(place);
  for (const std::string_view name : base::SplitNonEmpty(text.substr(0, because), ',')) {
    if (!Trimmed(name).empty()) ignore.policies.emplace_back(Trimmed(name));
  }
  if (because != std::string_view::npos) {
    ignore.reason = Trimmed(text.substr(because + kBecause.size()));
  }
  const std::string form = "write: portcullis:ignore POLICY because REASON";
  if (ignore.policies.empty()) {
    Warn("this ignore names no policy and has no effect", form, ignore.place);
  } else if (ignore.reason.empty()) {
    Warn("this ignore has no reason and has no effect", form, ignore.place);
  } else {
    ignores.push_back(std::move(ignore));
  }
}

void Ignores::ReadComments(const input::Document& document) {
  // Comments above the first `---` of a file are about its first object.
  if (document.file != file_ && document.source.first_line() > 1) {
    const std::string head =
        CommentsBefore(std::string(document.input), document.source.first_line());
    ReadComments(document, head, 1, true);
  }
  ReadComments(document, document.source.text(), document.source.first_line(), false);
}

void Ignores::ReadComments(const input::Document& document, std::string_view text,
                           std::uint32_t line, bool is_head) {
  std::size_t counted = 0;  // up to here lines were counted
  for (std::size_t at = text.find(kMark); at != std::string_view::npos;
       at = text.find(kMark, at + 1)) {
    const std::size_t start = text.rfind('\n', at) + 1;  // npos + 1 is 0
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view before = text.substr(start, at - start);
    const std::size_t hash = before.rfind('#');
    // A comment begins a line or follows a blank, and nothing stands before the mark in it.
    if (hash == std::string_view::npos || !Trimmed(before.substr(hash + 1)).empty() ||
        (hash != 0 && kSpaces.find(before[hash - 1]) == std::string_view::npos)) {
      continue;
    }
    line += static_cast<std::uint32_t>(
        std::count(text.begin() + static_cast<std::ptrdiff_t>(counted),
                   text.begin() + static_cast<std::ptrdiff_t>(start), '\n'));
    counted = start;
    const auto behind = BehindMark(text, at);
    if (!behind) continue;
    std::uint32_t target = is_head ? 0 : line;
    if (!is_head && Trimmed(before.substr(0, hash)).empty()) {
      // What follows the comment is meant.
      std::size_t next = end;
      do {
        ++target;
        next = std::min(next + 1, text.size());
        const std::size_t next_end = std::min(text.find('\n', next), text.size());
        if (!IsBlankOrComment(text.substr(next, next_end - next))) break;
        next = next_end;
      } while (next < text.size());
    }
    const auto column = static_cast<std::uint32_t>(base::CountCodePoints(before.substr(0, hash)));
    Add(*behind, target, {std::string(document.file), line, column + 1}, comments_);
  }
}

void Ignores::ReadAnnotation(const input::Document& document) {
  const doc::Value* annotations = doc::LookupKeys(document.root, {"metadata", "annotations"});
  if (annotations == nullptr || !annotations->is_map()) return;
  const doc::PathStep path[] = {"metadata", "annotations", std::string(kAnnotation)};
  for (const std::string_view line :
       base::SplitNonEmpty(annotations->StringAt(kAnnotation), '\n')) {
    if (!Trimmed(line).empty()) Add(Trimmed(line), 0, document.Locate(path), annotations_);
  }
}

void Ignores::WarnUnused(std::vector<Ignore>& ignores) {
  for (const Ignore& ignore : ignores) {
    if (ignore.is_used) continue;
    // A near miss is probably a typo, which is worth the warning.
    const auto takes_part = [this](const std::string& name) {
      const std::string pattern = name.substr(0, name.find('/'));
      return std::ranges::any_of(policies_, [&](const std::string& policy) {
        return base::WildcardMatch(pattern, policy) || base::EditDistance(pattern, policy, 1) <= 1;
      });
    };
    if (!policies_.empty() && !std::ranges::all_of(ignore.policies, takes_part)) continue;
    Warn("unused ignore: " + base::Join(ignore.policies) + " has no finding here",
         ignore.covers_unverified
             ? "the rule stops at another ignored field; check each field in a validation or rule "
               "of its own, or write one ignore above both fields"
             : "remove it, or move it to the field that the policy reports",
         ignore.place);
  }
  ignores.clear();
}

void Ignores::Start(const input::Document& document) {
  WarnUnused(annotations_);
  const std::string_view text = document.source.text();
  if (text.data() != text_ || document.source.first_line() != first_line_ ||
      document.file != file_) {
    WarnUnused(comments_);
    text_ = text.data();
    first_line_ = document.source.first_line();
    ReadComments(document);
    file_ = document.file;
  }
  document_ = document;
  ReadAnnotation(document);
}

std::vector<Ignores::Ignore*> Ignores::IgnoresAt(std::string_view policy, std::string_view rule,
                                                 std::string_view path) {
  if (comments_.empty() && annotations_.empty()) return {};
  const std::string full = std::string(policy).append("/").append(rule);
  const auto is_about = [&](const Ignore& ignore) {
    return std::ranges::any_of(ignore.policies, [&](const std::string& name) {
      return base::WildcardMatch(name, policy) ||
             (!rule.empty() && base::WildcardMatch(name, full));
    });
  };
  // The lines of the member and of all above it.
  std::vector<std::uint32_t> lines;
  const auto steps = doc::ParsePath(path);
  const doc::PathView all = steps.ok() ? doc::PathView(*steps) : doc::PathView();
  for (std::size_t i = 0; i <= all.size(); ++i) {
    lines.push_back(document_.Locate(all.first(i)).line);
  }
  std::vector<Ignore*> found;
  for (std::vector<Ignore>* ignores : {&comments_, &annotations_}) {
    for (Ignore& ignore : *ignores) {
      const bool is_here = ignore.line == 0 || std::ranges::find(lines, ignore.line) != lines.end();
      if (is_here && is_about(ignore)) found.push_back(&ignore);
    }
  }
  return found;
}

const std::string* Ignores::ReasonFor(std::string_view policy, std::string_view rule,
                                      std::string_view path) {
  const std::vector<Ignore*> found = IgnoresAt(policy, rule, path);
  for (Ignore* ignore : found) ignore->is_used = true;
  return found.empty() ? nullptr : &found.front()->reason;
}

bool Ignores::CoversUnverified(std::string_view policy, std::string_view rule,
                               std::string_view path) {
  const std::vector<Ignore*> found = IgnoresAt(policy, rule, path);
  for (Ignore* ignore : found) ignore->covers_unverified = true;
  return !found.empty();
}

void Ignores::WarnOfUnverified(std::string_view policy, const std::string& path,
                               const std::vector<std::string>& fields) {
  constexpr std::size_t kMostFields = 3;
  Warn("the ignore may hide other violations: " + std::string(policy) + " stops at " + path +
           ", and also reads " + base::JoinSome(fields, kMostFields),
       "check each field in a validation or rule of its own, or move the ignore up so that it "
       "covers those fields too",
       document_.Locate(doc::ParsePath(path).value_or({})));
}

void Ignores::Finish() {
  WarnUnused(annotations_);
  WarnUnused(comments_);
  text_ = nullptr;
}

}  // namespace portcullis::project
