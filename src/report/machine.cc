// Mutated and generated objects as one stream of YAML documents.
//
// JSON and YAML: the contract `portcullis/results/v1` of docs/output.md. Results are streamed;
// what belongs into later members is spooled.
//
// JSON and YAML: the contract `portcullis/tests/v1` of docs/testing.md.

#include <cstdio>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/value.h"
#include "json/json.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/test_report.h"
#include "report/writers.h"
#include "yaml/yaml.h"

namespace portcullis::report {
namespace {

class ObjectsWriter : public FileWriter {
 public:
  explicit ObjectsWriter(const WriterOptions& options) : FileWriter(options) {}

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!IsFinding(result.outcome)) continue;
      std::string line = result.place.ToString();
      if (!line.empty()) line += ": ";
      line += std::string(policy::OutcomeName(result.outcome)) + ": " + RuleName(result) + ": " +
              results.resource.ToString() + ": " + FullMessage(result) + "\n";
      PrintText(line, stderr);
    }
    if (results.patched) Write(results.object);
    for (const Produced& produced : results.produced) {
      if (produced.kind != policy::ProducedObject::Kind::kDeleted) Write(produced.object);
    }
  }
  void Add(const Diagnostic&) override {}
  bool GivesObjects() const override { return true; }
  bool Wants(policy::Outcome outcome) const override { return IsFinding(outcome); }
  void Finish(const Summary& summary) override {
    const std::string line = SummaryText(summary) + "\n";
    PrintText(line, stderr);
  }

 private:
  void Write(const doc::Value& object) {
    if (count_++ != 0) Print("---\n");
    Print(yaml::ToString(object));
  }

  std::size_t count_ = 0;
};

}  // namespace

std::unique_ptr<Writer> MakeObjectsWriter(const WriterOptions& options) {
  return std::make_unique<ObjectsWriter>(options);
}

namespace {

using doc::Value;

Value LocationDocument(base::Arena& arena, const base::SourceSpan& place, std::string_view path) {
  Members out;
  out.Add("file", place.file);
  out.Add("line", Value::Int(place.line));
  out.Add("column", Value::Int(place.column));
  if (!path.empty()) out.Add("path", path);
  return out.Build(arena);
}

Value ResourceDocument(base::Arena& arena, const ResourceId& id) {
  Members out;
  out.Add("apiVersion", id.api_version);
  out.Add("kind", id.kind);
  out.Add("namespace", id.ns);
  out.Add("name", id.name);
  return out.Build(arena);
}

Value ResultDocument(base::Arena& arena, const ResourceId& id, const Result& result) {
  Members out;
  out.Add("policy", result.info().name);
  out.Add("policyKind", result.info().kind);
  out.Add("policyNamespace", result.info().ns);
  out.Add("rule", result.rule);
  out.Add("binding", result.binding);
  out.Add("resource", ResourceDocument(arena, id));
  out.Add("result", policy::OutcomeName(result.outcome));
  out.Add("message", result.message);
  out.Add("action", result.action);
  out.Add("severity", result.info().severity);
  out.Add("category", result.info().category);
  out.Add("source", SourceOf(result.info().kind));
  out.Add("exceptions", TextsDocument(arena, result.exceptions));
  if (!result.withheld_exceptions.empty()) {
    out.Add("withheldExceptions", TextsDocument(arena, WithheldTexts(result)));
  }
  Members properties;
  for (const auto& [name, text] : result.properties) properties.Add(name, text);
  if (!result.ignored.empty()) properties.Add("ignored", result.ignored);
  if (!result.environment.empty()) properties.Add("environment", result.environment);
  if (!result.rendered.empty()) properties.Add("rendered", result.rendered);
  out.Add("properties", properties.Build(arena));
  if (!result.value.empty()) out.Add("value", result.value);
  out.Add("location", LocationDocument(arena, result.place, result.path));
  out.Add("policyLocation", LocationDocument(arena, result.policy_place, result.policy_path));
  return out.Build(arena);
}

Value DiagnosticDocument(base::Arena& arena, const Diagnostic& diagnostic) {
  Members out;
  out.Add("severity", diagnostic.severity == Severity::kError ? "error" : "warning");
  out.Add("file", diagnostic.error.span.file);
  out.Add("line", Value::Int(diagnostic.error.span.line));
  out.Add("column", Value::Int(diagnostic.error.span.column));
  out.Add("path", diagnostic.error.path);
  out.Add("message", diagnostic.error.message);
  if (!diagnostic.error.hint.empty()) out.Add("hint", diagnostic.error.hint);
  return out.Build(arena);
}

// One list per member; items are rendered at once and written when their turn comes.
class ResourceMachineWriter : public FileWriter {
 public:
  ResourceMachineWriter(const WriterOptions& options, bool yaml)
      : FileWriter(options), yaml_(yaml) {
    if (yaml_) {
      Print("schema: portcullis/results/v1\nresults:");
    } else {
      Print("{\"schema\": \"portcullis/results/v1\",\n \"results\": [");
    }
  }

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      Print(Item(ResultDocument(arena_, results.resource, result), results_++));
    }
    if (results.patched) {
      Members out;
      out.Add("resource", ResourceDocument(arena_, results.resource));
      out.Add("object", results.object);
      patched_.Append(Item(out.Build(arena_), patched_count_++));
    }
    for (const Produced& produced : results.produced) Keep(results.resource, produced);
    arena_.Reset();
  }

  void Add(const Diagnostic& diagnostic) override {
    diagnostics_.Append(Item(DiagnosticDocument(arena_, diagnostic), diagnostic_count_++));
    arena_.Reset();
  }

  bool Escapes() const override { return true; }

  void Finish(const Summary& summary) override {
    Close(results_);
    Section("patched", patched_, patched_count_);
    Section("generated", generated_, generated_count_);
    if (deleted_count_ != 0) Section("deleted", deleted_, deleted_count_);
    Section("diagnostics", diagnostics_, diagnostic_count_);
    if (summary.inputs.is_list())
      Print(yaml_ ? "inputs:\n" + yaml::ToString(summary.inputs, {.indent = 2})
                  : ",\n \"inputs\": " + JsonText(summary.inputs));
    Value counts = SummaryDocument(arena_, summary);
    if (summary.ending) {
      for (const auto& [name, count] : summary.ending->Counts())
        counts = doc::WithEntry(arena_, counts, name, Value::Int(static_cast<std::int64_t>(count)));
    }
    std::string text;
    if (yaml_) {
      text = "summary:\n";
      AppendIndented(yaml::ToString(counts), "  ", "  ", text);
    } else {
      text = ",\n \"summary\": " + JsonText(counts) + "}\n";
    }
    Print(text);
  }

 private:
  // Targets of a mutation stand beside the mutated resources themselves.
  void Keep(const ResourceId& trigger, const Produced& produced) {
    using Kind = policy::ProducedObject::Kind;
    Members out;
    out.Add("policy", produced.policy);
    out.Add("policyKind", produced.policy_kind);
    if (!produced.rule.empty()) out.Add("rule", produced.rule);
    out.Add("trigger", ResourceDocument(arena_, trigger));
    const ResourceId id = IdOf(produced.object);  // its texts are borrowed below
    out.Add("resource", ResourceDocument(arena_, id));
    out.Add("object", produced.object);
    const Value item = out.Build(arena_);
    if (produced.kind == Kind::kMutatedTarget) patched_.Append(Item(item, patched_count_++));
    if (produced.kind == Kind::kGenerated) generated_.Append(Item(item, generated_count_++));
    if (produced.kind == Kind::kDeleted) deleted_.Append(Item(item, deleted_count_++));
  }

  static void AppendIndented(std::string_view block, std::string_view first, std::string_view rest,
                             std::string& out) {
    bool at_first = true;
    while (!block.empty()) {
      const std::size_t end = block.find('\n');
      out += at_first ? first : rest;
      out += block.substr(0, end);
      out += '\n';
      at_first = false;
      if (end == std::string_view::npos) break;
      block.remove_prefix(end + 1);
    }
  }

  std::string Item(const Value& document, std::size_t number) const {
    std::string out;
    if (!yaml_) {
      out = number == 0 ? "\n  " : ",\n  ";
      out += JsonText(document);
      return out;
    }
    if (number == 0) out = "\n";
    AppendIndented(yaml::ToString(document), "- ", "  ", out);
    return out;
  }

  void Close(std::size_t count) const {
    if (yaml_) {
      if (count == 0) Print(" []\n");
    } else {
      Print(count == 0 ? "]" : "\n ]");
    }
  }

  void Section(const char* name, Spool& items, std::size_t count) const {
    if (yaml_) {
      Print(std::string(name) + ":");
    } else {
      Print(",\n \"" + std::string(name) + "\": [");
    }
    items.Drain(out());
    Close(count);
  }

  bool yaml_;
  base::Arena arena_;
  std::size_t results_ = 0;
  std::size_t patched_count_ = 0;
  std::size_t diagnostic_count_ = 0;
  std::size_t generated_count_ = 0;
  std::size_t deleted_count_ = 0;
  Spool patched_;
  Spool generated_;
  Spool deleted_;
  Spool diagnostics_;
};

}  // namespace

std::unique_ptr<Writer> MakeJsonWriter(const WriterOptions& options) {
  return std::make_unique<ResourceMachineWriter>(options, false);
}
std::unique_ptr<Writer> MakeYamlWriter(const WriterOptions& options) {
  return std::make_unique<ResourceMachineWriter>(options, true);
}

namespace {

using doc::Value;

class TestMachineWriter final : public TestWriter {
 public:
  TestMachineWriter(const TestWriterOptions& options, bool yaml) : options_(options), yaml_(yaml) {}

  bool Escapes() const override { return true; }

  void Add(const TestSuite& suite) override {
    doc::MapBuilder out;
    out.Set("file", Text(suite.file));
    out.Set("name", Text(suite.name));
    doc::ListBuilder rows;
    for (const testfile::Row& row : suite.rows) {
      if (!options_.fail_only || !row.ok) rows.Add(RowDocument(row));
    }
    out.Set("rows", rows.Build(arena_));
    tests_.Add(out.Build(arena_));
    for (const Diagnostic& diagnostic : suite.diagnostics) AddDiagnostic(diagnostic);
  }

  void Finish(const TestSummary& summary, const std::vector<Diagnostic>& general) override {
    for (const Diagnostic& diagnostic : general) AddDiagnostic(diagnostic);
    doc::MapBuilder out;
    out.Set("schema", Value::String("portcullis/tests/v1"));
    out.Set("tests", tests_.Build(arena_));
    out.Set("passed", Number(summary.passed));
    out.Set("failed", Number(summary.failed));
    out.Set("broken", Number(summary.broken));
    if (summary.coverage) out.Set("coverage", CoverageDocument(*summary.coverage));
    if (summary.gaps) SetGaps(*summary.gaps, out);
    out.Set("warnings", Number(summary.warnings));
    out.Set("diagnostics", diagnostics_.Build(arena_));
    const Value document = out.Build(arena_);
    const std::string text = yaml_ ? yaml::ToString(document) : JsonText(document, 1) + "\n";
    std::fwrite(text.data(), 1, text.size(), options_.out);
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }
  static Value Number(std::size_t n) { return Value::Int(static_cast<std::int64_t>(n)); }

  void SetPlace(const base::SourceSpan& place, std::string_view path, doc::MapBuilder& out) {
    out.Set("file", Text(place.file));
    out.Set("line", Value::Int(place.line));
    out.Set("column", Value::Int(place.column));
    out.Set("path", Text(path));
  }

  Value CoverageDocument(const std::vector<TestedValidation>& validations) {
    doc::ListBuilder out;
    for (const TestedValidation& validation : validations) {
      doc::MapBuilder item;
      item.Set("policy", Text(validation.policy));
      SetPlace(validation.place, validation.path, item);
      item.Set("covered", Value::Bool(validation.has_failed));
      out.Add(item.Build(arena_));
    }
    return out.Build(arena_);
  }

  void SetGaps(const TestGaps& gaps, doc::MapBuilder& out) {
    doc::ListBuilder found;
    for (const TestGap& gap : gaps.found) {
      doc::MapBuilder item;
      item.Set("policy", Text(gap.policy));
      item.Set("move", Text(gap.move));
      item.Set("file", Text(gap.place.file));
      item.Set("line", Value::Int(gap.place.line));
      item.Set("from", Text(gap.from));
      item.Set("message", Text(gap.message));
      item.Set("rule", Text(gap.rule));
      item.Set("ruleMessage", Text(gap.rule_message));
      item.Set("object", json::Parse(gap.object, arena_).value_or({}));
      item.Set("oldObject", json::Parse(gap.old_object, arena_).value_or({}));
      item.Set("subresource", Text(gap.subresource));
      found.Add(item.Build(arena_));
    }
    doc::ListBuilder not_tried;
    for (const UntriedPolicy& untried : gaps.not_tried) {
      doc::MapBuilder item;
      item.Set("policy", Text(untried.policy));
      item.Set("reason", Text(untried.reason));
      not_tried.Add(item.Build(arena_));
    }
    out.Set("gaps", found.Build(arena_));
    out.Set("gapsNotTried", not_tried.Build(arena_));
  }

  Value RowDocument(const testfile::Row& row) {
    doc::MapBuilder out;
    out.Set("policy", Text(row.policy));
    out.Set("rule", Text(row.rule));
    out.Set("resource", Text(row.resource));
    out.Set("expected", Text(row.expected));
    out.Set("actual", Text(row.actual));
    out.Set("ok", Value::Bool(row.ok));
    out.Set("reason", Text(row.reason));
    out.Set("message", Text(row.message));
    if (row.place.line != 0) {
      doc::MapBuilder place;
      SetPlace(row.place, row.path, place);
      out.Set("location", place.Build(arena_));
    }
    return out.Build(arena_);
  }

  void AddDiagnostic(const Diagnostic& diagnostic) {
    doc::MapBuilder out;
    out.Set("severity",
            Value::String(diagnostic.severity == Severity::kError ? "error" : "warning"));
    SetPlace(diagnostic.error.span, diagnostic.error.path, out);
    out.Set("message", Text(diagnostic.error.message));
    if (!diagnostic.error.hint.empty()) out.Set("hint", Text(diagnostic.error.hint));
    diagnostics_.Add(out.Build(arena_));
  }

  TestWriterOptions options_;
  bool yaml_;
  base::Arena arena_;
  doc::ListBuilder tests_;
  doc::ListBuilder diagnostics_;
};

}  // namespace

std::unique_ptr<TestWriter> MakeTestMachineWriter(const TestWriterOptions& options, bool yaml) {
  return std::make_unique<TestMachineWriter>(options, yaml);
}

}  // namespace portcullis::report
