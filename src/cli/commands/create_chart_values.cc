// `create chart-values` writes the Helm values that Portcullis needs to run the given policies
// (docs/chart-values-for-policies.md).

#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "cli/commands/commands.h"
#include "controllers/requirements/values_file.h"
#include "migrate/own_values.h"
#include "pipeline/inputs/inputs.h"

namespace portcullis::cli {
namespace {

// Returns the path of the values file to extend (--values), or "" if none was given. Fails if -o
// would overwrite a different file.
base::Result<std::string> StartingValues(const CreateArgs& args) {
  const std::vector<std::string>& given = args.options.at("values");
  if (given.size() > 1) return base::Error(base::ErrorCode::kInvalid, "--values takes one file");
  std::string path = given.empty() ? "" : given.front();
  if (std::error_code ignored; std::filesystem::is_regular_file(args.output, ignored) &&
                               !std::filesystem::equivalent(args.output, path, ignored))
    return base::OutputError(args.output, "the file exists already; to extend it, add --values");
  return path;
}

base::Result<void> WriteChartValues(const Args& args, DiagnosticSink& sink) {
  PC_ASSIGN(const std::string start, StartingValues(args.create));
  const auto in_start = [&start](base::Error error) {
    error.span.file = start;
    return error;
  };
  controllers::ValuesFile file;
  std::string text;
  if (!start.empty()) {
    PC_ASSIGN(text, pipeline::ReadText(start));
    if (auto read = file.Read(text); !read.ok()) return in_start(read.TakeError());
  }
  world::Options options;
  options.unread_hint = "leave it out with --exclude";
  options.unbound_deny = true;
  Inputs inputs(options, sink, args.search);
  inputs.AddPolicies(args.policies);
  inputs.AddCrds(args.crds);
  inputs.Build();
  inputs.ReportFound(args.verbose);
  if (sink.errors() != 0) return {};
  std::vector<doc::Value> documents = inputs.builder().reads().global_entries();
  for (const world::PolicySource& source : inputs.builder().policies().all()) {
    if (source.loaded) documents.push_back(source.document.root);
  }
  if (documents.empty())
    return base::Error(base::ErrorCode::kNotFound, "there are no policies or exceptions");
  for (const doc::Value& document : documents) file.Add(document, inputs.builder().types());
  auto written = file.Write();
  if (!written.ok()) return in_start(written.TakeError());
  for (const std::string& path : {start, args.create.output})
    PC_TRY(migrate::RequirePlannedListsVisible(path, text, written->text));
  for (const std::string& warning : written->warnings)
    sink.Warning({base::ErrorCode::kUnsupported, warning});
  if (!args.create.output.empty()) return base::WriteWhole(args.create.output, written->text);
  std::fputs(written->text.c_str(), stdout);
  return {};
}

}  // namespace

int RunCreateChartValues(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  if (const auto written = WriteChartValues(args, sink); !written.ok()) sink.Error(written.error());
  return sink.errors() == 0 ? kExitClean : kExitInput;
}

}  // namespace portcullis::cli
