#include "report/results.h"

#include <algorithm>
#include <array>

#include "policy/common/kinds.h"
#include "report/output.h"
#include "report/writers.h"

namespace portcullis::report {

std::string ResourceId::ToString() const {
  if (kind.empty() && name.empty()) return "payload";
  std::string out = kind;
  if (!ns.empty()) out += "/" + ns;
  out += "/" + name;
  return out;
}

ResourceId IdOf(const doc::Value& object) {
  const doc::Value* found = object.Find("metadata");
  const doc::Value metadata = found != nullptr ? *found : doc::Value();
  const auto text = [](const doc::Value& map, std::string_view key) {
    return std::string(map.StringAt(key));
  };
  return {text(object, "apiVersion"), text(object, "kind"), text(metadata, "namespace"),
          text(metadata, "name")};
}

const policy::PolicyInfo& Result::info() const {
  static const policy::PolicyInfo kNone;
  return policy != nullptr ? *policy : kNone;
}

void Summary::Count(policy::Outcome outcome) {
  switch (outcome) {
    case policy::Outcome::kPass:
      ++pass;
      break;
    case policy::Outcome::kFail:
      ++fail;
      break;
    case policy::Outcome::kWarn:
      ++warn;
      break;
    case policy::Outcome::kError:
      ++error;
      break;
    case policy::Outcome::kSkip:
      ++skip;
      break;
  }
}

namespace {

struct Format {
  std::string_view name;
  std::unique_ptr<Writer> (*make)(const WriterOptions& options);
};

constexpr Format kFormats[] = {
    {"text", MakeTextWriter},   {"table", MakeTableWriter},   {"json", MakeJsonWriter},
    {"yaml", MakeYamlWriter},   {"report", MakeReportWriter}, {"sarif", MakeSarifWriter},
    {"junit", MakeJunitWriter}, {"github", MakeGithubWriter}, {"markdown", MakeMarkdownWriter},
    {"html", MakeHtmlWriter},   {"gitlab", MakeGitlabWriter},
};

}  // namespace

std::span<const std::string_view> FormatNames() {
  static const auto names = [] {
    std::array<std::string_view, std::size(kFormats)> out;
    for (std::size_t i = 0; i < out.size(); ++i) out[i] = kFormats[i].name;
    return out;
  }();
  return names;
}

bool IsFormat(std::string_view word) {
  return std::ranges::find(FormatNames(), word) != FormatNames().end();
}

std::unique_ptr<Writer> MakeWriter(std::string_view format, const WriterOptions& options) {
  for (const Format& known : kFormats) {
    if (known.name == format) return known.make(options);
  }
  return nullptr;
}

namespace {

class CombinedWriter final : public Writer {
 public:
  explicit CombinedWriter(std::vector<Writer*> writers) : writers_(std::move(writers)) {}

  void Add(const ResourceResults& results) override {
    for (Writer* writer : writers_) writer->Add(results);
  }
  void Add(const Diagnostic& diagnostic) override {
    for (Writer* writer : writers_) writer->Add(diagnostic);
  }
  void Finish(const Summary& summary) override {
    for (Writer* writer : writers_) writer->Finish(summary);
  }
  bool Wants(policy::Outcome outcome) const override {
    return Any([outcome](const Writer& writer) { return writer.Wants(outcome); });
  }
  bool WantsChanges() const override {
    return Any([](const Writer& writer) { return writer.WantsChanges(); });
  }
  bool ShowsSource(const policy::ResultRow& row) override {
    return Any([&row](Writer& writer) { return writer.ShowsSource(row); });
  }

 private:
  template <typename F>
  bool Any(F&& asks) const {
    return std::ranges::any_of(writers_, [&](Writer* writer) { return asks(*writer); });
  }

  std::vector<Writer*> writers_;
};

}  // namespace

std::unique_ptr<Writer> MakeCombinedWriter(std::vector<Writer*> writers) {
  return std::make_unique<CombinedWriter>(std::move(writers));
}

std::string_view SourceOf(std::string_view policy_kind) {
  if (policy_kind.empty()) return {};  // a refusal that belongs to no policy
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy_kind);
  return kind == nullptr ? "kyverno" : kind->source;
}

std::string DiagnosticText(const Diagnostic& diagnostic, bool color) {
  const Style style(color);
  std::string out = diagnostic.error.span.ToString();
  if (!out.empty()) out = style.Bold(out) + ": ";
  out += diagnostic.severity == Severity::kError ? style.Red("error") : style.Yellow("warning");
  out += ": ";
  if (!diagnostic.error.path.empty()) {
    // Messages of the API server already start with their path.
    if (diagnostic.error.message.find(diagnostic.error.path) == std::string::npos) {
      out += diagnostic.error.path + ": ";
    }
  }
  for (const char c : diagnostic.error.message) {
    out += c;
    if (c == '\n') out += "    ";
  }
  out += '\n';
  if (!diagnostic.error.hint.empty()) out += "    " + style.Dim(diagnostic.error.hint) + "\n";
  return out;
}

}  // namespace portcullis::report
