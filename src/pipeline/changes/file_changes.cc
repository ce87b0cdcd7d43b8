#include "pipeline/changes/file_changes.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "base/output_file.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "input/document_stream.h"
#include "pipeline/inputs/inputs.h"
#include "project/files/file_kind.h"
#include "report/output.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;

// Offsets of places that doc::SourceText gave, asked for in the order of the text.
class Offsets {
 public:
  explicit Offsets(std::string_view text) : text_(text) {}

  // The end of the text if there is no such line.
  std::size_t Of(std::uint32_t line, std::uint32_t column) {
    for (; line_ < line && start_ < text_.size(); ++line_) {
      start_ = std::min(text_.find_first_of("\r\n", start_), text_.size());
      if (start_ < text_.size()) start_ += text_.substr(start_).starts_with("\r\n") ? 2 : 1;
    }
    std::size_t at = start_;
    for (; column > 1 && at < text_.size(); --column) {
      do ++at;
      while (at < text_.size() && (static_cast<unsigned char>(text_[at]) & 0xC0U) == 0x80U);
    }
    return at;
  }

 private:
  std::string_view text_;
  std::uint32_t line_ = 1;
  std::size_t start_ = 0;
};

base::Error Refusal(const std::string& file, const char* why) {
  base::Error error = base::OutputError(file, "the file was not changed: ");
  error.message += why;
  return error;
}

// The text of a file that is to be rewritten, and the byte order mark that must stay before it.
struct EditableText {
  std::string_view mark;
  std::string text;
};

base::Result<EditableText> ReadForEditing(const input::InputFile& input) {
  input::Encoding encoding = input::Encoding::kUtf8;
  PC_ASSIGN(std::string text, input::ReadWhole(input, &encoding));
  if (input.spool != nullptr) return EditableText{{}, std::move(text)};
  if (encoding == input::Encoding::kUtf16)
    return Refusal(input.path, "it is written in UTF-16; save it as UTF-8");
  return EditableText{encoding == input::Encoding::kUtf8WithMark ? "\xEF\xBB\xBF" : "",
                      std::move(text)};
}

// The documents of a file that a cluster can take; the whole text if it has no others.
std::string OnlyManifests(const std::string& path, const std::string& text) {
  std::vector<input::InputFile> files;
  files.push_back(input::TextInput(path, text));
  input::DocumentStream stream(std::move(files), {input::kKeepAll});
  std::string out;
  bool has_others = false;
  const char* last = nullptr;  // the items of a List share a text
  for (input::Document document; stream.Next(&document);) {
    const std::string_view own = document.source.text();
    has_others = has_others || document.role == input::DocumentRole::kToolConfig;
    if (document.role == input::DocumentRole::kToolConfig ||
        std::exchange(last, own.data()) == own.data())
      continue;
    out.append(own.starts_with("---") ? "" : "---\n")
        .append(own)
        .append(own.ends_with('\n') ? "" : "\n");
  }
  return has_others || out.empty() || !stream.diagnostics().empty() ? out : text;
}

}  // namespace

std::string CauseOf(doc::PathView path, std::span<const policy::ResultRow> rows) {
  const auto at = [&](const policy::ResultRow& row) { return doc::Lookup(row.object, path); };
  const auto is_same = [](const Value* a, const Value* b) {
    return a == nullptr || b == nullptr ? a == b : doc::DataEqual(*a, *b);
  };
  const policy::ResultRow* cause = nullptr;
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    if (row->object.is_null() || row->outcome != policy::Outcome::kPass) continue;
    if (cause != nullptr && !is_same(at(*row), at(*cause))) break;
    cause = &*row;
  }
  return cause == nullptr ? std::string() : cause->policy->name;
}

FileChanges::Place FileChanges::PlaceOf(const input::Document& document) {
  const doc::TextPosition at = document.source.At(0);
  return {at.line, at.column, document.place};
}

base::Result<const yaml::TextEditor*> FileChanges::EditorOf(const input::Document& document) {
  const std::string_view text = document.source.text();
  const doc::TextPosition at = document.source.At(0);
  if (reading_.editor == nullptr || reading_.file != document.input ||
      reading_.text != text.data() || reading_.size != text.size() || reading_.at.line != at.line ||
      reading_.at.column != at.column) {
    auto editor = yaml::TextEditor::Read(text);
    if (!editor.ok()) return editor.TakeError();
    reading_ = {std::string(document.input), at, text.data(), text.size(),
                std::make_unique<yaml::TextEditor>(std::move(editor).value())};
  }
  return reading_.editor.get();
}

base::Result<void> FileChanges::Add(const input::Document& document, const Value& object,
                                    std::span<const policy::ResultRow> rows) {
  File& file = files_[std::string(document.input)];
  // The type that a List gives its items, normalised scalars and variables stay as they are
  // written.
  const Value wanted =
      document.root.bits() == document.written.bits()
          ? object
          : engine::RelativeToWritten(document.written, document.root, object, arena_);
  if (const auto earlier = file.objects.find(PlaceOf(document)); earlier != file.objects.end()) {
    if (doc::DataEqual(earlier->second, wanted)) return {};
    file.is_given_up = true;
    return Refusal(std::string(document.input),
                   "the environments that share it need different changes");
  }
  std::vector<yaml::TextEdit> edits;
  const auto editor = EditorOf(document);
  const base::Result<void> changed =
      editor.ok() ? (*editor)->Change(document.written, wanted, &edits) : editor.error();
  if (!changed.ok()) {
    base::Error error = changed.error();
    error.message =
        "the file was not changed, because it cannot be edited in place: " + error.message;
    error.span = document.LocateField(error.path);
    file.is_given_up = true;
    return error;
  }
  const auto [line, column, place] = PlaceOf(document);
  for (yaml::TextEdit& edit : edits) {
    file.edits.push_back(
        {line, column, {edit.begin, edit.end, std::move(edit.text), CauseOf(edit.path, rows)}});
  }
  file.objects[{line, column, place}] = doc::DeepCopy(arena_, wanted);
  return {};
}

const FileChanges::File* FileChanges::Find(const input::InputFile& input) const {
  const auto found = files_.find(input.path);
  return found == files_.end() || found->second.is_given_up ? nullptr : &found->second;
}

std::vector<CausedEdit> FileChanges::EditsOf(const File& file, std::string_view text) {
  std::vector<CausedEdit> out;
  Offsets offsets(text);
  for (const Edit& edit : file.edits) {
    const std::size_t start = offsets.Of(edit.line, edit.column);
    out.push_back(edit.edit);
    out.back().begin += start;
    out.back().end += start;
  }
  std::ranges::stable_sort(out, {},
                           [](const CausedEdit& edit) { return std::pair(edit.begin, edit.end); });
  return out;
}

// Fails unless the new text holds what it should.
base::Result<std::string> FileChanges::Changed(const input::InputFile& input, const File& file,
                                               std::string_view text, std::vector<CausedEdit> edits,
                                               input::SecretMask* mask) {
  std::vector<yaml::TextEdit> plain;
  for (CausedEdit& edit : edits) {
    if (edit.end > text.size()) return Refusal(input.path, "it has changed since it was read");
    plain.push_back({edit.begin, edit.end, std::move(edit.text), {}});
  }
  std::string changed = yaml::WithEdits(text, std::move(plain));
  const auto read = [&](std::string_view from) {
    std::vector<input::InputFile> files;
    files.push_back(input::TextInput(input.path, from));
    return std::make_unique<input::DocumentStream>(std::move(files),
                                                   input::StreamOptions{input::kKeepAll});
  };
  const auto before = read(text);
  const auto after = read(changed);
  input::Document old;
  input::Document now;
  std::size_t found = 0;
  while (before->Next(&old)) {
    const auto wanted = file.objects.find(PlaceOf(old));
    const bool is_changed = wanted != file.objects.end();
    found += is_changed ? 1 : 0;
    if (mask != nullptr) mask->Learn(old.root);
    if (!after->Next(&now) ||
        !doc::DataEqual(now.written, is_changed ? wanted->second : old.written)) {
      return Refusal(input.path, "the edited text would not parse to the mutated objects");
    }
    if (mask != nullptr) mask->Learn(now.root);
  }
  if (found != file.objects.size()) {
    return Refusal(input.path, before->diagnostics().empty()
                                   ? "it has changed since it was read"
                                   : "it has a repeated key, or another error");
  }
  if (after->Next(&now)) return Refusal(input.path, "the edited text would contain extra objects");
  return changed;
}

base::ErrorList FileChanges::Write(std::span<const input::InputFile> files) {
  base::ErrorList errors;
  for (const input::InputFile& input : files) {
    const File* file = Find(input);
    if (file == nullptr || file->edits.empty()) continue;
    if (input.spool != nullptr || input.text) {
      errors.push_back(
          Refusal(input.path, "it is not a regular file; use --post-renderer to print it"));
      continue;
    }
    const auto read = ReadForEditing(input);
    if (!read.ok()) {
      errors.push_back(read.error());
      continue;
    }
    const auto& [mark, text] = *read;
    auto changed = Changed(input, *file, text, EditsOf(*file, text));
    const base::Result<void> written =
        changed.ok() ? base::WriteWhole(input.path, std::string(mark) + *changed) : changed.error();
    if (!written.ok()) {
      errors.push_back(written.error());
      continue;
    }
    ++written_files_;
    written_objects_ += file->objects.size();
  }
  return errors;
}

std::string FileChanges::Diff(std::span<const input::InputFile> files, input::SecretMask& mask,
                              base::ErrorList* errors) {
  std::string out;
  for (const input::InputFile& input : files) {
    const File* file = Find(input);
    if (file == nullptr || file->edits.empty()) continue;
    const auto read = ReadForEditing(input);
    const base::Result<std::string> changed =
        read.ok() ? Changed(input, *file, read->text, EditsOf(*file, read->text), &mask)
                  : read.error();
    if (!changed.ok()) {
      errors->push_back(changed.error());
      continue;
    }
    const auto& [mark, text] = *read;
    std::vector<CausedEdit> edits = EditsOf(*file, text);
    for (CausedEdit& edit : edits) {
      edit.begin += mark.size();
      edit.end += mark.size();
    }
    const std::string path = std::filesystem::path(input.path).lexically_normal();
    out += mask.Masked(UnifiedDiff(report::PrintableLine(path), std::string(mark) + text, edits));
  }
  return out;
}

std::string FileChanges::Stream(std::span<const input::InputFile> files, base::ErrorList* errors) {
  std::string out;
  for (const input::InputFile& input : files) {
    const auto text = ReadText(input);
    if (!text.ok()) {
      errors->push_back(text.error());
      continue;
    }
    std::string changed = *text;
    if (const File* file = Find(input); file != nullptr && !file->edits.empty()) {
      auto made = Changed(input, *file, *text, EditsOf(*file, *text));
      if (!made.ok()) {
        errors->push_back(made.error());
        continue;
      }
      changed = std::move(made).value();
    }
    if (input.spool == nullptr && !input.kustomized && !input.text &&
        project::HasActionsInComments(changed))
      continue;
    if (input.spool == nullptr) changed = OnlyManifests(input.path, changed);
    if (changed.empty()) continue;
    if (!out.empty()) {
      if (!out.ends_with('\n')) out += '\n';
      if (!changed.starts_with("---")) out += "---\n";
    }
    out += changed;
  }
  return out;
}

}  // namespace portcullis::pipeline
