#include "convert/replacement.h"

#include <algorithm>
#include <map>
#include <vector>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "input/document_stream.h"
#include "json/json.h"
#include "model/field_names.h"
#include "yaml/line_breaks.h"
#include "yaml/syntax_tree.h"
#include "yaml/yaml.h"

namespace portcullis::convert {
namespace {

constexpr std::string_view kDocumentStart = "---\n";

// Returns the comments in YAML text that contains no scalars, where every `#` starts a comment.
std::string CommentsBetweenScalars(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view line = yaml::TakeLine(text);
    if (const std::size_t at = line.find('#'); at != line.npos)
      out.append(line.substr(at)).append("\n");
  }
  return out;
}

// Returns the comments of a YAML document, one on each line. A JSON Patch is YAML inside a string,
// so its comments are included.
std::string CommentsInDocument(std::string_view text, bool is_patch = false) {
  const base::Result<yaml::SyntaxTree> tree = yaml::SyntaxTree::Read(text);
  if (!tree.ok()) return CommentsBetweenScalars(text);
  std::string out;
  std::size_t done = 0;
  std::string_view previous;
  for (const yaml::SyntaxNode& node : tree->nodes()) {
    if (node.kind != yaml::SyntaxNode::Kind::kScalar || node.begin < done || node.begin == node.end)
      continue;
    out += CommentsBetweenScalars(text.substr(done, node.begin - done));
    std::string_view scalar = text.substr(node.begin, node.end - node.begin);
    // Skip a YAML anchor or tag before the scalar.
    while (scalar.starts_with('&') || scalar.starts_with('!')) {
      scalar.remove_prefix(
          std::min(scalar.find_first_not_of(' ', scalar.find(' ')), scalar.size()));
    }
    if (scalar.starts_with('|') || scalar.starts_with('>')) {
      out += CommentsBetweenScalars(yaml::TakeLine(scalar));
      if (!is_patch && previous == model::field::kJsonPatch)
        out += CommentsInDocument(scalar, true);
    }
    previous = scalar;
    done = node.end;
  }
  return out + CommentsBetweenScalars(text.substr(done));
}

std::string_view WithoutDocumentStart(std::string_view text) {
  return text.substr(text.starts_with(kDocumentStart) ? kDocumentStart.size() : 0);
}

// Returns the YAML of a List without its replaced items, or "" if no item is left.
std::string RestOfList(std::string_view source, std::span<const Replacement* const> items) {
  input::DocumentStream stream({input::TextInput("list", source)},
                               {.shape = input::Shape::kValues});
  input::Document list;
  if (!stream.Next(&list)) return std::string(source);
  base::Arena arena;
  doc::Value rest = list.root;
  for (std::size_t i = items.size(); i-- > 0;) {
    if (!items[i]->keeps_original)
      rest = doc::RemoveAt(arena, rest, items[i]->document.prefix).value_or(rest);
  }
  return (rest.is_list() ? rest.as_list() : doc::Items(rest, "items")).empty()
             ? ""
             : yaml::ToString(rest);
}

// Returns the text that takes the place of one document or List. `parts` must be in file order.
std::string ReplacedSource(std::span<const Replacement* const> parts) {
  const std::string_view source = parts[0]->document.source.text();
  std::string added;
  for (const Replacement* part : parts) added += part->text;
  if (std::ranges::all_of(parts, &Replacement::keeps_original))
    return std::string(source) + (source.ends_with('\n') ? "" : "\n") + added;
  if (!parts[0]->document.prefix.empty()) added.insert(0, RestOfList(source, parts));
  return std::string(source.starts_with("---") ? kDocumentStart : "")
      .append(CommentsInDocument(source))
      .append(WithoutDocumentStart(added));
}

std::size_t OffsetInFile(const input::Document& document, std::string_view file) {
  return static_cast<std::size_t>(document.source.text().data() - file.data());
}

// Appends `text` to `out`, with a `---` between them if needed. A JSON file has no such separators
// to reuse.
void AppendDocuments(std::string& out, std::string_view text) {
  const auto is_separator = [](std::string_view line) { return line.starts_with("---"); };
  std::string_view first;
  for (std::string_view rest = text;
       !rest.empty() && !is_separator(first) && !yaml::HasContent(first);)
    first = yaml::TakeLine(rest);
  std::string_view last;
  for (std::string_view rest = out;
       !rest.empty() && !is_separator(last) && !yaml::HasContent(last);) {
    rest.remove_suffix(rest.ends_with('\n') ? 1 : 0);
    last = rest.substr(rest.rfind('\n') + 1);
    rest.remove_suffix(last.size());
  }
  if (!out.empty() && !out.ends_with('\n')) out += '\n';
  if (yaml::HasContent(first) && !is_separator(first) && yaml::HasContent(last) &&
      !is_separator(last))
    out += kDocumentStart;
  out += text;
}

}  // namespace

std::string WithReplacements(std::string_view file, std::span<const Replacement> replacements) {
  std::map<std::size_t, std::vector<const Replacement*>> by_offset;
  for (const Replacement& one : replacements)
    by_offset[OffsetInFile(one.document, file)].push_back(&one);
  std::string out;
  std::size_t done = 0;
  for (auto& [offset, parts] : by_offset) {
    std::ranges::stable_sort(parts, {}, [](const Replacement* one) { return one->document.place; });
    AppendDocuments(out, file.substr(done, offset - done));
    AppendDocuments(out, ReplacedSource(parts));
    done = offset + parts[0]->document.source.text().size();
  }
  AppendDocuments(out, file.substr(done));
  return out;
}

std::string WithCommentsOf(const input::Document& document, std::string_view file,
                           std::string_view text) {
  if (text.empty() || !document.prefix.empty()) return std::string(text);
  std::string header;
  for (std::string_view rest = file.substr(0, OffsetInFile(document, file)); !rest.empty();) {
    const std::string_view line = yaml::TakeLine(rest);
    if (!line.starts_with("---") && yaml::HasContent(line)) {
      header.clear();  // these comments belong to an earlier document
      break;
    }
    header += CommentsBetweenScalars(line);
  }
  return std::string(kDocumentStart)
      .append(header)
      .append(CommentsInDocument(document.source.text()))
      .append(WithoutDocumentStart(text));
}

std::string AsJsonFile(const std::string& text) {
  input::DocumentStream stream({input::TextInput("output", text)}, {.keep_limit = input::kKeepAll});
  std::vector<doc::Value> items;
  for (input::Document document; stream.Next(&document);) items.push_back(document.root);
  if (!stream.diagnostics().empty()) return text;
  base::Arena arena;
  const doc::Value list =
      doc::MapWithoutEmptyContainers(arena, {{"apiVersion", doc::Value::String("v1")},
                                             {"kind", doc::Value::String("List")},
                                             {"items", doc::MakeList(arena, items)}});
  return json::ToString(items.size() == 1 ? items[0] : list, {.indent = 2}) + "\n";
}

}  // namespace portcullis::convert
