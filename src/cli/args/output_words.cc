// What the words behind `-o` mean.

#include <algorithm>
#include <array>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "cli/args/parser.h"
#include "report/results.h"

namespace portcullis::cli {
namespace {

// The format of results that the name of a file stands for; empty for folders and for YAML, which
// is the form of mutated objects.
std::string_view FormatOfFile(const std::string& path) {
  constexpr std::pair<std::string_view, std::string_view> kEndings[] = {
      {".sarif", "sarif"}, {".sarif.json", "sarif"}, {".json", "json"}, {".html", "html"},
      {".htm", "html"},    {".md", "markdown"},      {".xml", "junit"}, {".txt", "text"},
  };
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return {};
  const std::string name = base::Lower(path);
  for (const auto& [ending, format] : kEndings) {
    if (name.ends_with(ending)) return format;
  }
  return {};
}

// Why a word is neither a format nor a path; empty if it is a path.
std::string WordProblem(const Command& command, const std::string& word) {
  const bool is_path = word.find('/') != std::string::npos || word.find('.') != std::string::npos;
  const std::string_view near = base::ClosestName(word, command.formats);
  if (!is_path && !near.empty()) {
    return "unknown output format \"" + word + "\": did you mean " + std::string(near) +
           "? (for a directory of that name, use ./" + word + ")";
  }
  if (command.outputs == OutputUse::kObjects) return {};
  return "unknown output format \"" + word + "\": expected one of " + base::Join(command.formats);
}

// Adds a warning for each output that was asked for, and that the run will not print.
void WarnOfIgnoredOutputs(const Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  const auto warn = [&args](std::string text) { args.warnings.push_back(std::move(text)); };
  const std::string& word = args.output_path;
  constexpr std::string_view kFormatsOfOtherTools[] = {"csv", "md",   "name", "tsv",
                                                       "txt", "wide", "xml"};
  if (!args.output_is_file && std::ranges::count(kFormatsOfOtherTools, word) != 0)
    warn("-o " + word + " names a directory for mutated and generated objects; the formats are " +
         base::Join(command.formats));
  if (command.Find("--policy-report") == nullptr) return;
  if (args.results.generate_exceptions) {
    if (args.format != "text" && args.format != parsed.report_format)
      warn("--generate-exceptions prints exceptions instead of the results; use -o " + args.format +
           "=FILE to get both");
    return;
  }
  const bool has_report = args.format == "report" ||
                          std::ranges::count(args.result_files, "report", &ResultFile::format) != 0;
  if (command.IsGiven("--output-format") && !has_report && args.format != parsed.report_format)
    warn("--output-format has no effect without --policy-report; use -o " + parsed.report_format);
  for (const auto& [flag, format] :
       {std::pair("--table", "table"), {"--policy-report", "report"}, {"--stdin", "text"}}) {
    if (command.IsGiven(flag) && args.format != format)
      warn(std::string(flag) + " has no effect, because standard output has the format " +
           args.format);
  }
}

}  // namespace

std::string SettleOutputs(const Command& command, Parsed& parsed) {
  Args& args = parsed.args;
  const std::vector<std::string>& formats = command.formats;
  const auto is_format = [&](std::string_view word) {
    return std::ranges::find(formats, word) != formats.end();
  };
  if (!formats.empty()) args.format = formats.front();
  if (parsed.table) args.format = "table";
  if (parsed.policy_report) args.format = "report";
  bool has_shown = false;  // something that goes to standard output
  for (const std::string& word : parsed.outputs) {
    const std::size_t equals = word.find('=');
    const std::string before = word.substr(0, equals);
    const std::string path = equals == std::string::npos ? std::string() : word.substr(equals + 1);
    if (is_format(before) && (path.empty() || path == "-")) {
      if (has_shown && args.format != before) {
        return "-o " + args.format + " and -o " + before +
               " cannot both go to standard output: write " + before + "=FILE for one of them";
      }
      args.format = before;
      has_shown = true;
      continue;
    }
    if (command.outputs != OutputUse::kFormat) {
      if (is_format(before)) {
        args.result_files.push_back({before, path});
        continue;
      }
      if (const std::string_view near = base::ClosestName(before, formats);
          equals != std::string::npos && !near.empty()) {
        return "unknown output format \"" + before + "\": did you mean " + std::string(near) + "?";
      }
      if (const std::string_view format = FormatOfFile(word);
          is_format(format) && (equals == std::string::npos || !report::IsFormat(before))) {
        args.result_files.push_back({std::string(format), word});
        continue;
      }
    }
    if (std::string problem = WordProblem(command, word); !problem.empty()) return problem;
    if (args.output_is_file.has_value())
      return "-o " + word + " cannot be combined with --output-file or --output-dir";
    if (!args.output_path.empty() && args.output_path != word) {
      return "-o " + args.output_path + " and -o " + word +
             " are both destinations for mutated objects: pass only one";
    }
    args.output_path = word;
  }
  args.shows_objects = args.results.only_objects || args.format == "json" ||
                       args.format == "yaml" || !args.result_files.empty();
  const auto has_objects = [](const auto& output) {
    return output.format == "json" || output.format == "yaml";
  };
  args.search.reports_objects =
      args.evaluation.has_gate &&
      (has_objects(args) || std::ranges::any_of(args.result_files, has_objects));
  const auto lists_exceptions = [&](const auto& output) {
    return has_objects(output) || output.format == "report";
  };
  args.lists_all_exceptions = args.verbose || args.detailed_results || lists_exceptions(args) ||
                              std::ranges::any_of(args.result_files, lists_exceptions);
  WarnOfIgnoredOutputs(command, parsed);
  return {};
}

}  // namespace portcullis::cli
