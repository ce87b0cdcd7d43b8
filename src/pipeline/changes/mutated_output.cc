#include "pipeline/changes/mutated_output.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/output_file.h"
#include "base/strings.h"
#include "doc/path.h"
#include "doc/value.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "json/json.h"
#include "project/graph/build.h"
#include "project/system/paths.h"
#include "yaml/text_edits.h"
#include "yaml/yaml.h"

namespace portcullis::pipeline {
namespace {

namespace fs = std::filesystem;
using doc::Value;

// In place of a count: the file is another one than the output.
constexpr std::size_t kOther = ~std::size_t{0};

// Names come from manifests: nothing in them may lead out of the folder.
std::string FileName(std::string_view name, std::string_view suffix) {
  std::string out;
  for (const char c : name) {
    const bool plain = base::IsAlnum(c) || c == '-' || c == '_' || (c == '.' && !out.empty());
    out += plain ? c : '_';
  }
  constexpr std::size_t kMaxName = 200;
  if (out.size() > kMaxName) out.resize(kMaxName);
  return (out.empty() ? "object" : out) + std::string(suffix);
}

// The members by which the API server tells items of lists apart, such as containers and ports.
constexpr std::string_view kMergeKeys[] = {"name",       "containerPort", "port", "mountPath",
                                           "devicePath", "topologyKey",   "ip",   "uid"};

// By which member the items of both lists can be told apart; empty: by none.
std::string_view MergeKeyOf(const Value& before, const Value& after) {
  const auto tells_apart = [](const Value& list, std::string_view key) {
    std::set<std::string> seen;
    for (const Value& item : list.as_list()) {
      const Value* member = doc::Member(item, key);
      if (member == nullptr || !seen.insert(json::ToString(*member)).second) return false;
    }
    return true;
  };
  for (const std::string_view key : kMergeKeys) {
    if (tells_apart(before, key) && tells_apart(after, key)) return key;
  }
  return {};
}

// Each item of `after` with the one of `before` that it was; then those of `before` that are gone.
// Empty if items changed places, which no list of changes shows well.
std::vector<std::pair<const Value*, const Value*>> Pairs(const Value& before, const Value& after,
                                                         std::string_view key) {
  std::vector<std::pair<const Value*, const Value*>> out;
  std::map<std::string, const Value*> known;
  for (const Value& item : before.as_list()) known[json::ToString(*item.Find(key))] = &item;
  const Value* last = nullptr;
  for (const Value& item : after.as_list()) {
    const auto found = known.find(json::ToString(*item.Find(key)));
    const Value* old = found == known.end() ? nullptr : found->second;
    if (old != nullptr) {
      if (last != nullptr && old < last) return {};
      last = old;
      known.erase(found);
    }
    out.emplace_back(old, &item);
  }
  for (const Value& item : before.as_list()) {
    if (known.contains(json::ToString(*item.Find(key)))) out.emplace_back(&item, nullptr);
  }
  return out;
}

void Compare(const Value* before, const Value* after, const std::string& path, int depth,
             std::vector<report::Change>& out) {
  constexpr int kMaxDepth = 200;
  if (before != nullptr && after != nullptr) {
    if (doc::DataEqual(*before, *after)) return;
    if (before->is_map() && after->is_map() && depth < kMaxDepth) {
      const auto below = [&](const Value& key) {
        std::string place = path;
        doc::AppendStep(&place, doc::PathStep(std::string(key.as_string())));
        return place;
      };
      for (const doc::MapEntry& entry : before->as_map()) {
        Compare(&entry.value, after->Find(entry.key.as_string()), below(entry.key), depth + 1, out);
      }
      for (const doc::MapEntry& entry : after->as_map()) {
        if (before->Find(entry.key.as_string()) == nullptr) {
          Compare(nullptr, &entry.value, below(entry.key), depth + 1, out);
        }
      }
      return;
    }
    if (before->is_list() && after->is_list() && depth < kMaxDepth) {
      const std::string_view key = MergeKeyOf(*before, *after);
      const auto pairs =
          key.empty() ? decltype(Pairs(*before, *after, key))() : Pairs(*before, *after, key);
      for (const auto& [old, now] : pairs) {
        const Value* first = now == nullptr ? before->as_list().data() : after->as_list().data();
        std::string place = path;
        doc::AppendStep(&place, doc::PathStep(std::int64_t{(now == nullptr ? old : now) - first}));
        Compare(old, now, place, depth + 1, out);
      }
      if (!pairs.empty()) return;
    }
    if (before->is_list() && after->is_list() && before->size() <= after->size() &&
        depth < kMaxDepth) {
      for (std::size_t i = 0; i < after->size(); ++i) {
        std::string place = path;
        doc::AppendStep(&place, doc::PathStep(static_cast<std::int64_t>(i)));
        const Value* old = i < before->size() ? &before->as_list()[i] : nullptr;
        Compare(old, &after->as_list()[i], place, depth + 1, out);
      }
      return;
    }
  }
  report::Change change;
  change.path = path;
  if (before != nullptr) change.before = json::ToString(*before);
  if (after != nullptr) change.after = json::ToString(*after);
  if (change.after.size() <= report::kLongestChangedValue || depth >= kMaxDepth ||
      (!after->is_map() && !after->is_list()))
    return out.push_back(std::move(change));
  // The output would cut this map or list, so each of its members becomes a change of its own.
  if (before != nullptr && !before->is_null()) Compare(before, nullptr, path, depth, out);
  const Value empty = after->is_map() ? Value::EmptyMap() : Value::List({});
  Compare(&empty, after, path, depth, out);
}

// A file that was redirected to standard input (`-r - < web.yaml`), under a name that opens it
// again; empty for a pipe or a terminal.
std::string_view RedirectedInput() {
  struct stat known = {};
  return ::fstat(STDIN_FILENO, &known) == 0 && S_ISREG(known.st_mode) ? "/dev/stdin" : "";
}

std::string NameOnDisk(const input::InputFile& file) {
  return file.spool == nullptr ? file.path : std::string(RedirectedInput());
}

// The text of a document as its author wrote it, if it can stand in a file of several documents.
std::string TextOf(const input::Document& document, std::string_view text) {
  if (text.starts_with("---\n")) text.remove_prefix(4);
  bool whole = document.prefix.empty() && !text.empty();
  for (std::size_t at = 0; whole && at != std::string_view::npos && at < text.size();) {
    const std::string_view line = text.substr(at);
    whole = !line.starts_with("---") && !line.starts_with("...") && !line.starts_with("%");
    at = text.find('\n', at);
    if (at != std::string_view::npos) ++at;
  }
  if (!whole) return {};
  std::string out(text);
  if (!out.ends_with('\n')) out += '\n';
  return out;
}

// The same of the mutated object, with everything that did not change as it was.
std::string ChangedText(const input::Document& document, const Value& object) {
  if (!document.prefix.empty()) return {};
  const auto editor = yaml::TextEditor::Read(document.source.text());
  std::vector<yaml::TextEdit> edits;
  if (!editor.ok() || !editor->Change(document.written, object, &edits).ok()) return {};
  std::string out = TextOf(document, yaml::WithEdits(document.source.text(), std::move(edits)));
  base::Arena arena;
  const auto read = yaml::Parse(out, arena, {.strict = true, .overrides_merged = true});
  return read.ok() && doc::DataEqual(*read, object) ? out : std::string();
}

// A `#` that is no part of the data begins a comment.
bool HasComments(const input::Document& document) {
  const std::string data = yaml::ToString(document.root);
  const std::string_view text = document.source.text();
  return document.prefix.empty() && std::ranges::count(text, '#') > std::ranges::count(data, '#');
}

}  // namespace

MutatedOutput::MutatedOutput(std::string path, std::optional<bool> is_file)
    : path_(std::move(path)) {
  std::error_code error;
  is_file_ =
      is_file.value_or(input::HasManifestExtension(path_) && !fs::is_directory(path_, error));
}

MutatedOutput::~MutatedOutput() {
  if (file_ != nullptr) std::fclose(file_);
  RemoveTemporaries();
}

void MutatedOutput::RemoveTemporaries() {
  for (const auto& [name, pending] : pending_) {
    if (!pending.temporary.empty()) ::unlink(pending.temporary.c_str());
  }
  pending_.clear();
}

base::Error MutatedOutput::GiveUp(base::Error error) {
  failed_ = true;
  if (file_ != nullptr) std::fclose(file_);
  file_ = nullptr;
  current_ = nullptr;
  RemoveTemporaries();
  return error;
}

base::Result<void> MutatedOutput::Check() {
  if (path_.empty()) return {};
  std::error_code error;
  std::string folder = path_;
  if (is_file_) {
    auto target = base::ResolveLinks(path_);
    if (!target.ok()) return GiveUp(target.TakeError());
    if (fs::is_directory(*target, error))
      return GiveUp(base::OutputError(path_, "cannot write the file", EISDIR));
    if (fs::exists(*target, error) && ::access(target->c_str(), W_OK) != 0) {
      return GiveUp(base::OutputError(path_, "cannot write the file", errno));
    }
    folder = base::FolderOf(*target);
    if (!fs::is_regular_file(*target, error) && fs::exists(*target, error)) return {};
  } else {
    // Folders are made when there is something to put into them.
    while (!folder.empty() && !fs::exists(folder, error) && !error) {
      folder = fs::path(folder).parent_path().string();
    }
    if (folder.empty()) folder = ".";
  }
  const char* what = is_file_ ? "cannot write the file" : "cannot write to the directory";
  if (error) return GiveUp(base::OutputError(path_, what, error.value()));
  if (!fs::exists(folder, error)) return GiveUp(base::OutputError(path_, what, ENOENT));
  if (!fs::is_directory(folder, error)) return GiveUp(base::OutputError(path_, what, ENOTDIR));
  if (::access(folder.c_str(), W_OK | X_OK) != 0) {
    return GiveUp(base::OutputError(path_, what, errno));
  }
  return {};
}

base::Result<void> MutatedOutput::OpenPending(Pending& pending, bool again) {
  if (again) {
    const std::string& name = pending.temporary.empty() ? pending.target : pending.temporary;
    const int descriptor = ::open(name.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
    if (descriptor >= 0) file_ = ::fdopen(descriptor, "a");
    if (file_ == nullptr) return base::OutputError(pending.target, "cannot write the file", errno);
  } else {
    auto opened = base::OpenBeside(pending.target, &pending.temporary);
    if (!opened.ok()) return opened.TakeError();
    file_ = *opened;
  }
  current_ = &pending;
  return {};
}

base::Result<void> MutatedOutput::CloseCurrent() {
  if (file_ == nullptr) return {};
  const std::string target = current_->target;
  std::FILE* file = std::exchange(file_, nullptr);
  current_ = nullptr;
  const bool written = std::fflush(file) == 0 && std::ferror(file) == 0;
  const int code = errno;
  if (std::fclose(file) != 0 || !written) {
    return base::OutputError(target, "cannot write the file", written ? errno : code);
  }
  return {};
}

base::Result<void> MutatedOutput::Write(const std::string& path, std::string_view text) {
  const auto [it, is_new] = pending_.try_emplace(path);
  Pending& pending = it->second;
  if (is_new) {
    auto target = base::ResolveLinks(path);
    if (!target.ok()) return target.TakeError();
    pending.target = *target;
  }
  if (current_ != &pending) {
    if (auto closed = CloseCurrent(); !closed.ok()) return closed;
    if (auto opened = OpenPending(pending, !is_new); !opened.ok()) return opened;
  }
  if (pending.objects++ != 0) std::fputs("---\n", file_);
  if (std::fwrite(text.data(), 1, text.size(), file_) != text.size()) {
    return base::OutputError(path, "cannot write the file", errno);
  }
  return {};
}

base::Result<void> MutatedOutput::Add(std::string_view name, std::string_view suffix,
                                      const Value& object, const input::Document* document) {
  if (path_.empty() || failed_) return {};
  worth_writing_ = true;
  std::string path = path_;
  if (!is_file_) {
    std::error_code error;
    fs::create_directories(path_, error);
    if (!fs::is_directory(path_, error)) {
      return GiveUp(base::OutputError(path_, "cannot create the directory", error.value()));
    }
    if (!path.ends_with('/')) path += '/';
    // What a policy generates is together in its file, once for each object that made it do so.
    const report::ResourceId id = report::IdOf(object);
    const std::size_t number =
        suffix == kGeneratedFile ? 1 : ++written_[id.ToString() + " " + std::string(name)];
    if (number == 1) {
      path += FileName(name, suffix);
    } else {
      path += FileName(name, "-" + std::to_string(number) + std::string(suffix));
      notes_.push_back(id.ToString() + " is a duplicate: this one is written to " + path);
    }
  }
  std::string text;
  if (document != nullptr && IsReplaced(*document)) {
    if (document->is_in_encrypted_text)
      return GiveUp(base::OutputError(path_, "not written: the file is encrypted with SOPS"));
    text = ChangedText(*document, object);
    if (text.empty() && !loses_comments_ && HasComments(*document)) {
      loses_comments_ = true;
      notes_.push_back("comments in mutated objects are not preserved in " + path_);
    }
  }
  auto written = Write(path, text.empty() ? yaml::ToString(object) : text);
  if (!written.ok()) return GiveUp(written.error());
  return {};
}

bool MutatedOutput::IsReplaced(const input::Document& document) const {
  const auto known = passed_.find(document.input == "-" ? RedirectedInput() : document.input);
  return is_file_ && known != passed_.end() && known->second != kOther;
}

base::Result<void> MutatedOutput::Pass(const input::Document& document, bool changed) {
  const std::string_view file = document.input == "-" ? RedirectedInput() : document.input;
  if (path_.empty() || failed_ || file.empty()) return {};
  auto known = passed_.find(file);
  if (known == passed_.end()) known = passed_.emplace(std::string(file), 0).first;
  std::error_code error;
  // Counted only where it matters, which is asked once per file.
  if (known->second == 0 && is_file_ && !fs::equivalent(known->first, path_, error)) {
    known->second = kOther;
  }
  if (known->second == kOther) return {};
  if (const std::string place = document.Locate({}).ToString();
      is_file_ && std::exchange(last_passed_, place) == place) {
    return GiveUp(
        base::OutputError(path_, "not written: several environments share the file; use --fix"));
  }
  ++known->second;
  if (changed || !is_file_) return {};
  std::string text = TextOf(document, document.source.text());
  if (text.empty()) text = yaml::ToString(document.root);
  auto written = Write(path_, text);
  if (!written.ok()) return GiveUp(written.error());
  return {};
}

std::vector<std::string> MutatedOutput::ProtectedPaths() const {
  std::vector<std::string> paths = others_;
  for (const auto& [name, passed] : passed_) {
    if (graph_ == nullptr || input::RenderedSource(name) == name) continue;
    const std::string source = project::SourcePath(name);
    if (project::IsFile(source)) {
      paths.push_back(source);  // such as a chart's template
    } else {
      const project::KustomizeBuild build(*graph_, source, {});
      std::ranges::copy_if(build.paths(), std::back_inserter(paths), project::IsFile);
    }
  }
  return paths;
}

// Every object of an input that is replaced must have been handed to Pass.
base::Result<void> MutatedOutput::CheckInputs() const {
  using FileId = std::pair<dev_t, ino_t>;
  const auto id_of = [](const std::string& path) {
    struct stat known = {};
    return ::stat(path.c_str(), &known) == 0 ? FileId(known.st_dev, known.st_ino) : FileId();
  };
  std::map<FileId, std::size_t> replaced;
  for (const auto& [name, pending] : pending_) {
    const FileId id = id_of(pending.target);
    if (id != FileId()) replaced.emplace(id, pending.objects);
  }
  if (replaced.empty()) return {};
  input::Diagnostics ignored;
  for (const input::InputFile& file : input::ExpandPaths(ProtectedPaths(), &ignored)) {
    if (!replaced.contains(id_of(NameOnDisk(file)))) continue;
    return base::OutputError(file.path,
                             "the file is another input of this run and was not overwritten");
  }
  for (const input::InputFile& file : input::ExpandPaths(policies_, &ignored)) {
    const std::string names[] = {NameOnDisk(file)};
    if (!replaced.contains(id_of(names[0]))) continue;
    input::DocumentStream stream(input::ExpandPaths(names, &ignored));
    input::Document document;
    while (stream.Next(&document)) {
      if (!input::IsPolicyRole(document.role)) continue;
      return base::OutputError(file.path,
                               "the file contains a policy of this run and was not overwritten");
    }
  }
  for (const auto& [file, passed] : passed_) {
    const auto found = replaced.find(id_of(file));
    if (found == replaced.end()) continue;
    input::Diagnostics problems;
    const std::string paths[] = {file};
    input::DocumentStream stream(input::ExpandPaths(paths, &problems));
    input::Document document;
    std::size_t objects = 0;
    while (stream.Next(&document)) ++objects;
    if (objects <= (is_file_ ? passed : found->second) && stream.diagnostics().empty()) continue;
    base::Error lost = base::OutputError(
        file, "the file is an input that could not be fully evaluated, and was not overwritten");
    lost.hint = "choose another file for the mutated objects";
    return lost;
  }
  return {};
}

base::Result<void> MutatedOutput::Commit() {
  if (path_.empty() || failed_) return {};
  if (!worth_writing_) {
    GiveUp({});
    // What an earlier run wrote there may be taken for the result of this one.
    std::error_code error;
    const bool is_input = std::ranges::any_of(
        passed_, [](const auto& file) { return file.second != 0 && file.second != kOther; });
    leftover_ = path_ + " was not written because nothing was mutated or generated";
    if (is_input) return {};
    leftover_ += is_file_ && fs::exists(path_, error)
                     ? ": its content is from an earlier run"
                     : "; to write the results to a file, use -o FORMAT=FILE";
    return {};
  }
  if (auto closed = CloseCurrent(); !closed.ok()) return GiveUp(closed.error());
  if (auto checked = CheckInputs(); !checked.ok()) return GiveUp(checked.error());
  for (auto& [name, pending] : pending_) {
    if (pending.temporary.empty()) continue;
    if (std::rename(pending.temporary.c_str(), pending.target.c_str()) != 0) {
      return GiveUp(base::OutputError(name, "cannot write the file", errno));
    }
    pending.temporary.clear();
  }
  pending_.clear();
  return {};
}

std::vector<report::Change> Changes(const Value& before, const Value& after) {
  std::vector<report::Change> out;
  Compare(&before, &after, "", 0, out);
  return out;
}

}  // namespace portcullis::pipeline
