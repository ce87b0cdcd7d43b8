#include "differences/table.h"

#include <algorithm>

#include "doc/value.h"
#include "go/text.h"
#include "yaml/yaml.h"

namespace portcullis::differences {
namespace {

// Removes the Markdown of code spans and links, and keeps their words.
std::string WithoutMarkdown(std::string_view text) {
  std::string out;
  bool is_code = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '`') {
      is_code = !is_code;
    } else if (!is_code && text.substr(at).starts_with("](")) {
      at = std::min(text.find(')', at), text.size());
    } else if (is_code || text[at] != '[') {
      out += text[at];
    }
  }
  return out;
}

base::Result<Row> ReadRow(const doc::Value& written, const std::string& file) {
  constexpr std::string_view kFields[] = {
      "id",    "about",  "what",       "peer",  "reason", "advice",     "code",    "subject",
      "level", "common", "directions", "scope", "policy", "undetected", "request", "recorded"};
  Row row;
  row.id = written.StringAt("id");
  row.file = file;
  const auto wrong = [&](std::string_view field, std::string message) {
    base::Error error(base::ErrorCode::kInvalid, std::move(message),
                      row.id + "." + std::string(field));
    error.span.file = file;
    return error;
  };
  for (const std::string_view field : {"id", "about", "what", "reason"}) {
    if (written.StringAt(field).empty()) return wrong(field, "a text is required");
  }
  for (const auto& [key, value] : written.as_map()) {
    const std::string_view field = key.as_string();
    if (std::ranges::count(kFields, field) == 0) return wrong(field, "unknown field");
    if (!value.is_string() && field != "directions" && field != "common" && field != "recorded")
      return wrong(field, "a text is expected");
  }
  for (const doc::Value& direction : doc::Items(written, "directions")) {
    if (!direction.is_string() || std::ranges::count(kDirections, direction.as_string()) == 0)
      return wrong("directions", "unknown direction");
    row.directions.emplace_back(direction.as_string());
  }
  if (row.directions.empty()) return wrong("directions", "a direction is required");
  const std::string_view level = written.StringAt("level", "note");
  if (level != "note" && level != "attention") return wrong("level", "expected attention or note");
  row.needs_attention = level == "attention";
  row.code = written.StringAt("code", row.needs_attention ? "difference" : "minor-difference");
  row.subject = WithoutMarkdown(written.StringAt("subject", written.StringAt("about")));
  row.what = WithoutMarkdown(written.StringAt("what"));
  row.message = row.what;
  for (const std::string_view field : {"peer", "advice"}) {
    if (const std::string_view text = written.StringAt(field); !text.empty())
      row.message += ". " + WithoutMarkdown(text);
  }
  row.lists_policies = !row.needs_attention || !written.StringAt("subject").empty();
  row.undetected = WithoutMarkdown(written.StringAt("undetected"));
  row.policy = go::TrimSpace(written.StringAt("policy"));
  row.request = go::TrimSpace(written.StringAt("request"));
  if (row.policy.empty() && row.undetected.empty() && !row.request.empty())
    return wrong("policy", "a row that excuses requests must announce its policies");
  const std::string_view scope = written.StringAt("scope", "cluster");
  if (scope != "cluster" && scope != "offline" && scope != "conversion")
    return wrong("scope", "expected cluster, offline or conversion");
  row.link =
      (file.ends_with("convert.yaml") ? "docs/convert.md#" : "docs/differences.md#") + row.id;
  if (scope == "cluster" && row.Has("admits-more") && row.policy.empty() && row.undetected.empty())
    return wrong(
        "policy",
        "a row that admits more must find its policies, or say in `undetected` why it cannot");
  return row;
}

}  // namespace

bool Row::Has(std::string_view direction) const {
  return std::ranges::count(directions, direction) != 0;
}

bool Row::is_harmless() const {
  return !needs_attention &&
         (Has("kyverno-fails") || (directions.size() == 1 && Has("other-message")));
}

const Table& Table::BuiltIn() {
  static const Table kTable = [] {
    base::Result<Table> table = Parse(BuiltInFiles());
    PC_CHECK(table.ok());
    return *std::move(table);
  }();
  return kTable;
}

base::Result<Table> Table::Parse(std::span<const TableFile> files) {
  Table out;
  for (const TableFile& file : files) {
    base::Arena arena;
    const base::Result<doc::Value> root = yaml::Parse(file.text, arena);
    if (!root.ok() || !root->is_list()) {
      base::Error error =
          root.ok() ? base::Error(base::ErrorCode::kInvalid, "a list is expected") : root.error();
      error.span.file = file.name;
      return error;
    }
    for (const doc::Value& written : root->as_list()) {
      PC_ASSIGN(Row row, ReadRow(written, file.name));
      if (std::ranges::count(out.rows_, row.id, &Row::id) != 0)
        return base::Error(base::ErrorCode::kInvalid, "two rows have the id " + row.id);
      out.rows_.push_back(std::move(row));
    }
  }
  return out;
}

const Row& Table::At(std::string_view id) const {
  const auto row = std::ranges::find(rows_, id, &Row::id);
  PC_CHECK(row != rows_.end());
  return *row;
}

}  // namespace portcullis::differences
