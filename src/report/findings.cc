#include "report/findings.h"

#include <cstdio>
#include <filesystem>
#include <system_error>

#include <algorithm>
#include "base/count_text.h"
#include "input/files.h"
#include "input/source_names.h"
#include "policy/common/verdict.h"
#include "report/check_findings.h"
#include "report/output.h"
#include "report/validation_errors.h"

namespace portcullis::report {

using doc::Value;

Value TextsDocument(base::Arena& arena, std::span<const std::string_view> texts) {
  std::vector<Value> items;
  items.reserve(texts.size());
  for (const std::string_view text : texts) items.push_back(Value::String(text));
  return doc::MakeList(arena, items);
}

std::vector<std::string_view> WithheldTexts(const policy::ResultRow& row) {
  std::vector<std::string_view> texts;
  texts.reserve(row.withheld_exceptions.size());
  for (const policy::WithheldException& withheld : row.withheld_exceptions)
    texts.push_back(withheld.text);
  return texts;
}

Value SummaryDocument(base::Arena& arena, const Summary& summary) {
  Members out;
  const auto number = [](std::size_t n) { return Value::Int(static_cast<std::int64_t>(n)); };
  out.Add("pass", number(summary.pass));
  out.Add("fail", number(summary.fail));
  out.Add("warn", number(summary.warn));
  out.Add("error", number(summary.error));
  out.Add("skip", number(summary.skip));
  if (summary.ignored != 0) out.Add("ignored", number(summary.ignored));
  if (summary.unchecked != 0) out.Add("unchecked", number(summary.unchecked));
  return out.Build(arena);
}

using policy::Outcome;

bool IsFinding(Outcome outcome) { return outcome != Outcome::kPass && outcome != Outcome::kSkip; }

namespace {

constexpr std::string_view kSeverities[] = {"critical", "high", "medium", "low", "info"};
constexpr int kMedium = 2;

bool IsAtOrIn(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return std::ranges::mismatch(path, directory).in2 == directory.end();
}

}  // namespace

bool IsKnownSeverity(std::string_view severity) {
  return std::ranges::count(kSeverities, severity) != 0;
}

int SeverityRank(std::string_view severity) {
  for (int rank = 0; rank < static_cast<int>(std::size(kSeverities)); ++rank) {
    if (kSeverities[rank] == severity) return rank;
  }
  return kMedium;
}

int Rank(const Result& result) {
  const bool refuses = result.outcome != Outcome::kWarn && policy::Refuses(result.action);
  return (refuses ? 0 : kRanks / 2) + SeverityRank(result.info().severity);
}

std::string RuleName(const Result& result) {
  if (result.info().name.empty()) return "request";
  std::string out;
  if (!result.info().ns.empty()) out = result.info().ns + "/";
  out += result.info().name;
  if (!result.rule.empty()) {
    out += '/';
    out += result.rule;
  }
  return out;
}

std::string RuleId(const Result& result) {
  if (!IsValidationFailure(result)) return RuleName(result);
  return RuleName(result) + "/" + std::string(InfoOf(ValidationErrorOf(result)).property.second);
}

std::string PathText(const Result& result) {
  std::string out(result.path);
  out += result.value.empty() ? " is not set" : " = ";
  out += result.value;
  return out;
}

std::string FullMessage(const Result& result) {
  std::string out(result.message);
  if (!result.path.empty()) {
    if (!out.empty()) out += '\n';
    out += PathText(result);
  }
  return out;
}

std::string_view DefinitionsOf(const policy::ResultRow& row) {
  for (const auto& [name, text] : row.properties) {
    if (name == kDefinitionsProperty) return text;
  }
  return {};
}

std::string ObjectText(const ResourceResults& results, const Result& result) {
  std::string out = results.resource.ToString();
  if (const std::string_view file = DefinitionsOf(result); !file.empty())
    out += " with " + PrintableLine(file);
  return result.environment.empty() ? out
                                    : out.append(" in ").append(PrintableLine(result.environment));
}

std::string MessageWithResource(const ResourceResults& results, const Result& result) {
  return (IsCheckFinding(result)
              ? ""
              : ObjectText(results, result) +
                    (result.rendered.empty() ? "" : " in " + result.rendered) + ": ") +
         FullMessage(result) + (result.help.empty() ? "" : "\nhelp: " + result.help);
}

std::string DiagnosticMessage(const base::Error& error) {
  // Messages of the API server already start with their path.
  const bool adds_path = !error.path.empty() && !error.message.starts_with(error.path + ": ");
  return (adds_path ? error.path + ": " : "") + error.message +
         (error.hint.empty() ? "" : "\n" + error.hint);
}

std::string ProducedText(const Produced& produced) {
  using Kind = policy::ProducedObject::Kind;
  std::string out = IdOf(produced.object).ToString();
  switch (produced.kind) {
    case Kind::kGenerated:
      return "generated " + out + " by " + produced.policy;
    case Kind::kMutatedTarget:
      return "mutated target " + out + " by " + produced.policy;
    case Kind::kDeleted:
      return "would delete " + out + " by " + produced.policy;
  }
  return out;
}

std::string IgnoredText(const Summary& summary) {
  std::string out =
      summary.ignored == 0 ? "" : " (" + std::to_string(summary.ignored) + " ignored)";
  const std::size_t objects = summary.ending ? summary.ending->unchecked_objects : 0;
  const std::size_t inputs = summary.ending ? summary.ending->unchecked_inputs : summary.unchecked;
  if (objects + inputs != 0) out += ", unchecked: " + std::to_string(objects + inputs);
  if (objects != 0 && inputs != 0)
    out += " (" + base::CountText(objects, "object", "objects") + " and " +
           base::CountText(inputs, "other input", "other inputs") + ")";
  return out;
}

std::string StatusText(const Summary& summary) {
  if (!summary.ending) return {};
  const Ending& ending = *summary.ending;
  std::string out;
  if (ending.errors != 0) out += ", input errors: " + std::to_string(ending.errors);
  if (ending.has_other_causes()) out += ", exit status: " + std::to_string(ending.status());
  return out;
}

std::string SummaryText(const Summary& summary) {
  if (!summary.line.empty()) return summary.line;
  return base::CountText(summary.resources, "resource", "resources") +
         (summary.only_validates ? ""
                                 : ", " + base::CountText(summary.policies, "policy", "policies")) +
         ": pass: " + std::to_string(summary.pass) + ", fail: " + std::to_string(summary.fail) +
         ", warn: " + std::to_string(summary.warn) + ", error: " + std::to_string(summary.error) +
         ", skip: " + std::to_string(summary.skip) + IgnoredText(summary) + StatusText(summary) +
         summary.ExemptedText();
}

namespace fs = std::filesystem;

std::string WorkingPath(const std::string& file) {
  if (input::LocalPathOf(file) != file) return file;  // a Git URL, whose double slashes count
  const fs::path path = fs::path(file).lexically_normal();
  if (!path.is_absolute()) return path.string();
  std::error_code error;
  const fs::path folder = fs::current_path(error);
  const fs::path relative = path.lexically_relative(folder);
  const bool is_below = !error && !relative.empty() && *relative.begin() != "..";
  return is_below ? relative.string() : path.string();
}

std::string RepositoryPaths::Of(const std::string& file) {
  if (file.empty() || file == "-") return file;
  const fs::path path = input::LocalPathOf(file);
  const auto [at, is_new] = folders_.try_emplace(path.parent_path().string());
  if (is_new) {
    std::error_code error;
    const fs::path here = fs::absolute(path, error).lexically_normal().parent_path();
    fs::path root = here;
    while (!fs::exists(root / ".git", error) && root.has_relative_path()) {
      root = root.parent_path();
    }
    // A platform knows the files of a submodule by their paths in the repository that it checks.
    const fs::path working = fs::current_path(error);
    for (fs::path above = root.parent_path(); above.has_relative_path() && !IsAtOrIn(working, root);
         above = above.parent_path()) {
      if (fs::exists(above / ".gitmodules", error)) root = above;
    }
    at->second = root.has_relative_path() ? here.lexically_relative(root).string()
                                          : WorkingPath(here.string());
  }
  return (fs::path(at->second) / path.filename()).lexically_normal().string();
}

base::SourceSpan RepositoryPaths::Existing(base::SourceSpan place) {
  if (place.file.ends_with(input::kRenderedMark)) {
    const fs::path source = input::LocalPathOf(std::string(input::RenderedSource(place.file)));
    std::vector<fs::path> candidates = {source, source / "kustomization.yaml",
                                        source / "kustomization.yml", source / "Kustomization"};
    // Piped Helm output starts with the chart's name, not with its directory.
    candidates.push_back("charts" / source);
    candidates.emplace_back(source.string().substr(source.string().find('/') + 1));
    // The template of a packaged dependency is inside an archive.
    for (fs::path at = source; at.has_relative_path(); at = at.parent_path())
      candidates.push_back(at / "Chart.yaml");
    std::error_code error;
    const auto found = std::ranges::find_if(
        candidates, [&](const fs::path& path) { return fs::is_regular_file(path, error); });
    place = {(found == candidates.end() ? source : *found).string(), 1, 0};
  }
  place.file = Of(place.file);
  return place;
}

std::string XmlText(std::string_view written) {
  const std::string text = PrintableText(written);
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    // U+FFFE and U+FFFF are characters, but none of XML's.
    if (text.compare(i, 3, "\xEF\xBF\xBE") == 0 || text.compare(i, 3, "\xEF\xBF\xBF") == 0) {
      out += "\xEF\xBF\xBD";
      i += 2;
      continue;
    }
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\n':
        out += "&#10;";  // attributes would lose the line break
        break;
      default:
        out += c;
    }
  }
  return out;
}

std::string MarkdownCell(std::string_view text) {
  std::string out;
  for (const char c : PrintableText(text)) {
    switch (c) {
      case '\n':
        out += "<br>";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '&':
        out += "&amp;";
        break;
      case '@':
      case '#':
        // Neither a mention, which would notify somebody, nor a reference.
        out += c;
        out += "&#8203;";
        break;
      case '|':
      case '\\':
      case '`':
      case '*':
      case '_':
      case '[':
      case ']':
      case '$':
      case '~':
        out += '\\';
        out += c;
        break;
      default:
        out += c;
    }
  }
  return out;
}

}  // namespace portcullis::report
