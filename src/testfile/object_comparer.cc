#include "testfile/object_comparer.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/metadata.h"

namespace portcullis::testfile {
namespace {

using doc::Value;

std::string IdentityOf(const Value& object) {
  const std::string ns(MetadataText(object, "namespace"));
  return std::string(object.StringAt("apiVersion")) + "\n" + std::string(object.StringAt("kind")) +
         "\n" + (ns.empty() ? "default" : ns) + "\n" + std::string(MetadataText(object, "name"));
}

// Returns the object's name for messages, such as "ConfigMap shop/settings".
std::string TitleOf(const Value& object) {
  const std::string ns(MetadataText(object, "namespace"));
  return std::string(object.StringAt("kind")) + " " + ns + (ns.empty() ? "" : "/") +
         std::string(MetadataText(object, "name"));
}

const Value* FindSame(const std::vector<Value>& objects, const Value& object) {
  const std::string_view name = MetadataText(object, "name");
  const auto found = std::ranges::find_if(objects, [&](const Value& other) {
    return MetadataText(other, "name") == name && IdentityOf(other) == IdentityOf(object);
  });
  return found == objects.end() ? nullptr : &*found;
}

void FailRow(Row& row, std::string reason, std::string message) {
  row.ok = false;
  row.reason = std::move(reason);
  row.message = std::move(message);
}

}  // namespace

ObjectComparer::ObjectComparer(const MatchInput& input) : input_(input) {
  for (const std::string& file : input.partly_used_files) judged_files_.insert(CleanPath(file));
}

bool ObjectComparer::ComparePatched(const Expectation& expectation, const Value& object, Row& row,
                                    base::ErrorList& notes) {
  patched_.emplace(IdentityOf(object), object);
  const auto read = input_.files.Read(expectation.patched_resources);
  if (!read.ok()) {
    FailRow(row, "Resource error", read.error().message);
    return true;
  }
  const Value* expected = FindSame(*read, object);
  if (expected == nullptr) {
    FailRow(row, "Resource error",
            "failed to load PatchedResources resource (resource with name " +
                std::string(MetadataText(object, "name")) + " not found in manifest)");
    return false;
  }
  const auto lines = Differences(*expected, object, input_.arena);
  if (lines.empty()) {
    found_.insert(expected->bits());
    NoteEmptyItems(*expected, object, expectation.path + ".patchedResources", notes);
    return true;
  }
  failed_.insert(IdentityOf(object));
  FailRow(row, "Resource diff",
          "Patched resource didn't match the patched resource in the test result\n" +
              base::Join(lines, "\n"));
  return true;
}

void ObjectComparer::ComparePayload(const Expectation& expectation, const Value& payload,
                                    Row& row) {
  judged_files_.insert(CleanPath(expectation.patched_resources));
  const auto read = input_.files.ReadPayloads(expectation.patched_resources);
  if (!read.ok()) return FailRow(row, "Resource error", read.error().message);
  if (read->empty())
    return FailRow(row, "Resource error", expectation.patched_resources + " has no payload");
  if (std::ranges::any_of(*read, [&](const Value& one) { return doc::DataEqual(one, payload); }))
    return;
  FailRow(row, "Resource diff",
          "The mutated payload is not in " + expectation.patched_resources + "\n" +
              base::Join(ExactDifferences(read->front(), payload), "\n"));
}

void ObjectComparer::CompareGenerated(const Expectation& expectation, const Value& object, Row& row,
                                      base::ErrorList& notes) {
  generated_.emplace(IdentityOf(object), object);
  if (expectation.generated_resources.empty()) return;
  bool is_readable = true;
  std::vector<std::string> lines;
  for (const std::string& file : expectation.generated_resources) {
    const auto read = input_.files.Read(file);
    if (!read.ok()) {
      lines = {read.error().message};
      is_readable = false;
    } else if (const Value* expected = FindSame(*read, object)) {
      lines = Differences(*expected, object, input_.arena);
      if (lines.empty()) {
        found_.insert(expected->bits());
        return NoteEmptyItems(*expected, object, expectation.path, notes);
      }
    } else if (lines.empty()) {
      lines = {"no " + std::string(object.StringAt("kind")) + " " +
               std::string(MetadataText(object, "name")) + " in " + file};
    }
  }
  failed_.insert(IdentityOf(object));
  const std::string what = expectation.generated_resources.size() > 1
                               ? "any of the expected generated resources"
                               : "the generated resource";
  FailRow(row, is_readable ? "Resource diff" : "Resource error",
          "Generated resource didn't match " + what + " in the test result\n" +
              base::Join(lines, "\n"));
}

void ObjectComparer::NoteEmptyItems(const Value& expected, const Value& actual,
                                    const std::string& path, base::ErrorList& notes) const {
  const auto lines = DifferencesWithEmptyItems(expected, actual, input_.arena);
  if (lines.empty()) return;
  notes.emplace_back(base::ErrorCode::kInvalid,
                     TitleOf(actual) + " differs in an empty list item: " + lines.front(), path);
}

std::vector<std::string> ObjectComparer::MissingFrom(const Objects& produced,
                                                     const std::string& file,
                                                     const std::string& verb) {
  if (file.empty() || !judged_files_.insert(CleanPath(file)).second) return {};
  const auto read = input_.files.ReadQuietly(file);
  if (!read.ok()) return {"the expected objects cannot be read: " + read.error().message};
  std::vector<std::string> out;
  for (const Value& expected : *read) {
    if (found_.contains(expected.bits())) continue;
    const std::string identity = IdentityOf(expected);
    const auto [first, last] = produced.equal_range(identity);
    const auto is_equal = [&](const auto& actual) {
      return Differences(expected, actual.second, input_.arena).empty();
    };
    if (failed_.contains(identity) || std::any_of(first, last, is_equal)) continue;
    std::string& text = out.emplace_back(file);
    text.append(" expects ").append(TitleOf(expected)).append(", but no result of the test ");
    text.append(verb).append(first == last ? " it" : " it with that content");
  }
  return out;
}

void ObjectComparer::ReportMissing(const Expectation& expectation, Rows& out) {
  const auto report = [&](const Objects& produced, const std::string& file,
                          const std::string& verb) {
    for (const std::string& text : MissingFrom(produced, file, verb)) {
      out.notes.emplace_back(base::ErrorCode::kNotFound, text, expectation.path);
      if (!input_.strict) continue;
      Row& row = out.rows.emplace_back();
      row.policy = expectation.policy;
      row.rule = expectation.rule;
      row.resource = file;
      row.expected = expectation.result;
      row.path = expectation.path;
      FailRow(row, "Resource missing", text);
    }
  };
  report(patched_, expectation.patched_resources, "produces");
  for (const std::string& file : expectation.generated_resources)
    report(generated_, file, "generates");
}

}  // namespace portcullis::testfile
