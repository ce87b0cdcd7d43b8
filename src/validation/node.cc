#include "validation/node.h"

#include <algorithm>
#include <cmath>

#include "base/join.h"
#include "base/shorten.h"
#include "base/strings.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::validation {
namespace {

// The text for each Reason, in the order of that enum.
constexpr std::string_view kReasons[] = {
    "Invalid value",     "Invalid value",   "Required value", "Forbidden",
    "Unsupported value", "Duplicate value", "Not found",      "Too long",
    "Too many",          "Too short",       "Too few"};

Reason ReasonOf(base::ErrorCode code) {
  switch (code) {
    case base::ErrorCode::kRequired:
      return Reason::kRequired;
    case base::ErrorCode::kDuplicate:
      return Reason::kDuplicate;
    case base::ErrorCode::kUnsupported:
      return Reason::kNotSupported;
    case base::ErrorCode::kForbidden:
      return Reason::kForbidden;
    case base::ErrorCode::kTooMany:
      return Reason::kTooMany;
    default:
      return Reason::kInvalid;
  }
}

// Returns a predicate that is true for the errors at or below `path`.
auto Within(const doc::Path& path) {
  return [prefix = doc::RenderPath(path)](const FieldError& error) {
    if (!error.source.starts_with(prefix)) return false;
    const std::string_view rest = error.source.substr(prefix.size());
    return rest.empty() || rest[0] == '.' || rest[0] == '[';
  };
}

// Splits `text` at `separator`, and calls `stop` with each part until it returns true. Returns
// whether it did.
template <typename Stop>
bool AnyPart(std::string_view text, char separator, const Stop& stop) {
  while (true) {
    const std::size_t end = text.find(separator);
    if (stop(text.substr(0, end))) return true;
    if (end == std::string_view::npos) return false;
    text.remove_prefix(end + 1);
  }
}

}  // namespace

std::string FieldError::ToString() const { return Cat(field, field.empty() ? "" : ": ", message); }

std::string_view JsonTypeName(const doc::Value& value) {
  if (value.is_string()) return "string";
  if (value.is_map()) return "object";
  if (value.is_list()) return "array";
  if (value.is_number()) return value.is_int() ? "integer" : "number";
  return value.is_bool() ? "boolean" : "null";
}

bool IsOneOf(std::string_view word, std::string_view words) {
  if (word.contains(' ')) return false;
  for (std::size_t at = words.find(word); at != std::string_view::npos;
       at = words.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || words[at - 1] == ' ') && (end == words.size() || words[end] == ' '))
      return true;
  }
  return false;
}

Node Node::Key(std::string_view key) const { return Child(Style::kKey, key, 0, value_.Find(key)); }

Node Node::Item(std::size_t index) const {
  const bool exists = value_.is_list() && index < value_.size();
  return Child(Style::kItem, {}, index, exists ? &value_.as_list()[index] : nullptr);
}

Node Node::Nth(std::size_t index) const {
  if (value_.is_list()) return Item(index);
  const doc::MapEntry& entry = value_.as_map()[index];
  return Child(Style::kKey, entry.key.as_string(), index, &entry.value);
}

Node Node::With(const doc::Value& value) const {
  Node copy = *this;
  copy.value_ = value;
  return copy;
}

Node Node::Unnamed() const {
  Node copy = *this;
  copy.step_.named = false;
  copy.kept_ = nullptr;
  return copy;
}

std::int64_t Node::Int() const {
  if (value_.is_int()) return value_.as_int();
  const bool fits = value_.tag() == doc::Tag::kDouble && std::abs(value_.as_double()) < 0x1p63;
  return fits ? static_cast<std::int64_t>(value_.as_double()) : 0;
}

schema::Quantity Node::Amount() const {
  schema::Quantity amount;
  return schema::Quantity::Parse(Text(), amount) ? amount : schema::Quantity();
}

bool Node::Contains(std::string_view text) const {
  return value_.is_list() && std::ranges::any_of(value_.as_list(), [&](const doc::Value& item) {
           return item.is_string() && item.as_string() == text;
         });
}

int Node::CountSet(std::string_view names) const {
  int count = 0;
  AnyPart(names, ' ', [&](std::string_view field) {
    if (doc::Member(value_, field) != nullptr) ++count;
    return false;
  });
  return count;
}

bool Node::IsUnchanged() const {
  if (context_->old.is_null()) return false;
  const doc::Value* old = doc::Lookup(context_->old, SourcePath());
  return doc::DataEqual(old == nullptr ? doc::Value() : *old, value_);
}

std::vector<const Node::Step*> Node::Steps() const {
  std::vector<const Step*> steps;
  for (const Step* step = &step_; step->style != Style::kRoot; step = step->parent)
    steps.push_back(step);
  std::ranges::reverse(steps);
  return steps;
}

std::string Node::FieldPath() const {
  std::string path;
  for (const Step* step : Steps()) {
    if (!step->named) continue;
    if (step->style == Style::kField || step->style == Style::kAlias) {
      path += Cat(path.empty() ? "" : ".", step->name);
    } else {
      path += step->style == Style::kKey ? Cat("[", step->name, "]") : Cat("[", step->index, "]");
    }
  }
  return path;
}

doc::Path Node::SourcePath() const {
  doc::Path path;
  for (const Step* step : Steps()) {
    if (step->style == Style::kAlias) continue;
    path.push_back(step->style == Style::kItem ? doc::PathStep(std::int64_t{step->index})
                                               : doc::PathStep(std::string(step->name)));
  }
  return path;
}

std::string Node::Shown() const {
  if (value_.is_string() || value_.is_null()) return go::GoQuote(Text());
  if (value_.tag() == doc::Tag::kDouble) return go::GoFloat(value_.as_double());
  json::WriteOptions options;
  options.escape_html = true;
  options.sort_keys = true;
  return json::ToString(value_, options);
}

void Node::Report(Reason reason, std::string_view shown, std::string_view detail) const {
  auto& errors = context_->errors;
  if (errors.size() >= Context::kMaxErrors) return;
  base::Arena& arena = context_->arena;
  constexpr std::size_t kMaxQuoted = 16'384;
  errors.push_back(
      {reason, arena.CopyString(base::Shortened(FieldPath(), kMaxQuoted)),
       arena.Join({kReasons[static_cast<int>(reason)], shown.empty() ? "" : ": ",
                   base::Shortened(shown, kMaxQuoted), detail.empty() ? "" : ": ", detail}),
       arena.CopyString(doc::RenderPath(SourcePath()))});
}

void Node::Invalid(std::string_view detail) const {
  if (context_->errors.size() < Context::kMaxErrors) Report(Reason::kInvalid, Shown(), detail);
}

void Node::InvalidFor(const std::vector<std::string>& details) const {
  for (const std::string& detail : details) Invalid(detail);
}

void Node::NotSupported(std::string_view values) const {
  const auto quote = [](std::string_view text) { return go::GoQuote(text); };
  Report(Reason::kNotSupported, Shown(),
         "supported values: " + base::Join(base::Split(values, ' '), ", ", quote));
}

void Node::Duplicate() const { Report(Reason::kDuplicate, Shown(), {}); }

void Node::NotFound(std::string_view detail) const { Report(Reason::kNotFound, Shown(), detail); }

void Node::TooLong(std::size_t limit) const {
  Report(Reason::kTooLong, {},
         Cat("may not be more than ", limit, limit == 1 ? " byte" : " bytes"));
}

void Node::TooMany(std::size_t limit) const {
  Report(Reason::kTooMany, Cat(Count()),
         Cat("must have at most ", limit, limit == 1 ? " item" : " items"));
}

void Node::Adopt(const FieldError& error) const {
  if (context_->errors.size() >= Context::kMaxErrors) return;
  base::Arena& arena = context_->arena;
  const auto below = [&](const std::string& parent, std::string_view path) {
    const bool has_dot = !parent.empty() && !path.empty() && !path.starts_with('[');
    return arena.Join({parent, has_dot ? "." : "", path});
  };
  context_->errors.push_back(
      {error.reason, below(FieldPath(), error.field), arena.CopyString(error.message),
       below(doc::RenderPath(SourcePath()), error.source), error.skips_rules});
}

void Node::Adopt(const base::ErrorList& errors) const {
  for (const base::Error& error : errors)
    Adopt({ReasonOf(error.code), error.path, error.message, error.path});
}

bool Node::HasErrors() const {
  return !context_->errors.empty() && std::ranges::any_of(context_->errors, Within(SourcePath()));
}

void Node::DropErrors() const {
  if (!context_->errors.empty()) std::erase_if(context_->errors, Within(SourcePath()));
}

}  // namespace portcullis::validation
