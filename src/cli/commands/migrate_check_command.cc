// `migrate check` reports those findings of `migrate plan` that can be derived from policy files,
// without a cluster (docs/reference/migrate.md). Its hidden flags are for the authors of
// src/differences/table.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/commands/migrate_findings.h"
#include "differences/facts.h"
#include "doc/literals.h"
#include "json/json.h"
#include "migrate/keys.h"
#include "migrate/policy_findings.h"
#include "migrate/template_readers.h"
#include "pipeline/inputs/inputs.h"
#include "world/kyverno_context.h"

namespace portcullis::cli {
namespace {

// Returns the table of known differences from Kyverno: the built-in one, or the one in the
// directory of --table.
base::Result<differences::Table> TableOf(const MigrateArgs& args) {
  if (args.table.empty()) return differences::Table::BuiltIn();
  std::set<std::filesystem::path> paths;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(args.table, error)) {
    if (entry.path().extension() == ".yaml") paths.insert(entry.path());
  }
  if (paths.empty())
    return base::Error(base::ErrorCode::kNotFound, args.table + " has no files of the table");
  std::vector<differences::TableFile> files;
  for (const std::filesystem::path& path : paths) {
    PC_ASSIGN(std::string text, pipeline::ReadText(path.string()));
    files.push_back({path.string(), std::move(text)});
  }
  return differences::Table::Parse(files);
}

doc::Value JudgementDocument(const differences::Judgement& judgement, base::Arena& arena) {
  doc::ListBuilder rows;
  for (const differences::Match& match : judgement.covering)
    rows.Add(doc::MapWithoutUnset(arena, {{"id", match.row->id}, {"subject", match.subject()}}));
  std::set<std::string> announced;
  for (const differences::Match& match : judgement.announced) announced.insert(match.row->id);
  return doc::MapWithoutUnset(arena, {{"rows", rows.Build(arena)},
                                      {"announced", doc::MakeStringList(arena, announced)},
                                      {"errors", doc::MakeStringList(arena, judgement.errors)}});
}

// Implements --mismatches. For each JSON line of the file, it prints the known differences that
// cover that mismatch. Returns kExitFindings if a mismatch is covered by none.
base::Result<int> JudgeMismatches(const differences::Finder& finder, const std::string& path) {
  PC_ASSIGN(const std::string text, pipeline::ReadText(path));
  int status = kExitClean;
  std::uint32_t number = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = std::string_view(text).substr(at, end - at);
    at = end + 1;
    ++number;
    base::Arena arena;
    const base::Result<doc::Value> mismatch = json::Parse(line, arena);
    const base::Result<differences::Judgement> judgement =
        mismatch.ok() ? finder.Judge(*mismatch, arena) : mismatch.error();
    if (!judgement.ok()) {
      base::Error error = judgement.error();
      error.span = {path, number, 1};
      return error;
    }
    if (judgement->covering.empty()) status = kExitFindings;
    std::printf("%s\n", json::ToString(JudgementDocument(*judgement, arena)).c_str());
  }
  return status;
}

// Returns the ServiceAccounts and roles that Kyverno's chart creates for a release named `kyverno`.
migrate::Identities UsualIdentities(const MigrateArgs& args) {
  migrate::Identities out;
  out.kyverno_namespace = args.kyverno_namespace.empty() ? "kyverno" : args.kyverno_namespace;
  out.own_namespace = args.ns.empty() ? "portcullis" : args.ns;
  for (const std::string part : {"admission", "background", "cleanup", "reports"}) {
    out.accounts.push_back("kyverno-" + part + "-controller");
    out.roles.push_back("kyverno:" + part + "-controller");
  }
  return out;
}

void CheckGivenConfigMaps(world::Builder& builder, migrate::Findings& findings) {
  provider::ResourceName config_maps;
  config_maps.version = "v1";
  config_maps.resource = "configmaps";
  base::Arena arena;
  for (const auto& [place, readers] : builder.reads().config_maps()) {
    const std::string ns = place.first.empty() ? "default" : place.first;
    const provider::Lookup found =
        builder.context().GetResource(config_maps, ns, place.second, arena);
    if (!found.found()) continue;
    migrate::FindTemplates(found.object,
                           migrate::WithoutTemplateUsers(readers, found.object, builder.policies()),
                           findings);
  }
}

// Adds a note for each PolicyException that is ignored. A kForbidden warning without a field path
// identifies one, because the builder forbids no other document as a whole.
void NoteIgnoredExceptions(const world::Builder& builder, migrate::Findings& findings) {
  for (const auto& [severity, error] : builder.diagnostics()) {
    if (severity == input::Severity::kWarning && error.code == base::ErrorCode::kForbidden &&
        error.path.empty())
      findings.Note("exception-ignored", error.span.ToString(), error.message);
  }
}

// Returns the known differences from Kyverno that cannot be detected in policy files. Portcullis
// may admit more than Kyverno in these cases. Harmless ones are included only if `is_verbose` is
// true.
std::vector<const differences::Row*> UndetectedRows(const differences::Table& table,
                                                    bool is_verbose) {
  std::vector<const differences::Row*> out;
  for (const differences::Row& row : table.rows()) {
    if (!row.undetected.empty() && (is_verbose || !row.is_harmless())) out.push_back(&row);
  }
  return out;
}

void PrintUndetected(std::span<const differences::Row* const> rows) {
  if (rows.empty()) return;
  std::puts(
      "Not looked for, because policy files do not show them. Portcullis can admit more here too:");
  for (const differences::Row* row : rows)
    std::printf("  %s. See docs/differences.md#%s\n      %s.\n", row->subject.c_str(),
                row->id.c_str(), row->what.c_str());
}

doc::Value UndetectedDocument(std::span<const differences::Row* const> rows, base::Arena& arena) {
  doc::ListBuilder out;
  for (const differences::Row* row : rows)
    out.Add(doc::MapWithoutUnset(arena, {{"difference", row->id},
                                         {"subject", row->subject},
                                         {"message", row->message},
                                         {"reason", row->undetected}}));
  return out.Build(arena);
}

base::Result<int> CheckPolicyFiles(const Args& args, const differences::Table& table,
                                   const differences::Finder& finder, DiagnosticSink& sink) {
  world::Options options;
  options.unread_hint = "leave it out with --exclude";
  options.unbound_deny = true;
  options.exceptions = {args.exception_namespaces, args.self_service_exceptions};
  if (args.quiet) sink.ShowErrorsOnly();
  sink.ShowDetails(args.verbose);
  Inputs inputs(options, sink, args.search);
  inputs.AddPolicies(args.policies);
  inputs.AddCrds(args.crds);
  inputs.Build();
  inputs.ReportFound(args.verbose);
  const std::vector<world::PolicySource>& sources = inputs.builder().policies().all();
  std::vector<doc::Value> documents;
  for (const world::PolicySource& source : sources) {
    if (source.loaded) documents.push_back(source.document.root);
  }
  base::Arena arena;
  if (args.migrate.shows_rules) {
    std::printf("%s\n", json::ToString(differences::FactsOf(documents, arena)).c_str());
    return sink.errors() == 0 ? kExitClean : kExitInput;
  }
  migrate::Findings findings;
  PC_TRY(migrate::FindInPolicies(finder, sources, {}, findings, args.verbose));
  CheckGivenConfigMaps(inputs.builder(), findings);
  NoteIgnoredExceptions(inputs.builder(), findings);
  const migrate::Identities identities = UsualIdentities(args.migrate);
  for (const doc::Value& document : documents) {
    migrate::FindNamedAccounts(document, identities, findings);
    if (!document.StringAt("apiVersion").starts_with("admissionregistration.k8s.io/"))
      migrate::FindBlindPatches(document, findings);
    migrate::FindServiceCalls(document, findings);
    migrate::FindInKeys(document, findings);
  }
  const std::size_t attention = findings.Count(migrate::Level::kAttention);
  const std::size_t notes = findings.Count(migrate::Level::kNote);
  const std::vector<const differences::Row*> undetected = UndetectedRows(table, args.verbose);
  if (args.format == "text") {
    std::printf("Policies and exceptions: %zu\n", sources.size());
    PrintFindings(findings, args);
    std::printf("\nattention: %zu, notes: %zu, errors: %zu\n", attention, notes, sink.errors());
    if (args.verbose) PrintUndetected(undetected);
  } else {
    const auto number = [](std::size_t n) { return doc::Value::Int(static_cast<std::int64_t>(n)); };
    const doc::Value summary = doc::MapWithoutUnset(arena, {{"documents", number(sources.size())},
                                                            {"attention", number(attention)},
                                                            {"notes", number(notes)},
                                                            {"errors", number(sink.errors())}});
    PrintMachineDocument(
        args, doc::MapWithoutUnset(arena, {{"schema", "portcullis/migration-check/v1"},
                                           {"findings", FindingsDocument(findings, arena)},
                                           {"notLookedFor", UndetectedDocument(undetected, arena)},
                                           {"summary", summary}}));
  }
  if (sink.errors() != 0) return kExitInput;
  if (sources.empty()) return kExitNothing;
  return attention != 0 ? kExitFindings : kExitClean;
}

base::Result<int> CheckWithTable(const Args& args, DiagnosticSink& sink) {
  PC_ASSIGN(const differences::Table table, TableOf(args.migrate));
  PC_ASSIGN(const differences::Finder finder, differences::Finder::Compile(table));
  return args.migrate.mismatches.empty() ? CheckPolicyFiles(args, table, finder, sink)
                                         : JudgeMismatches(finder, args.migrate.mismatches);
}

}  // namespace

int RunMigrateCheck(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  const base::Result<int> status = CheckWithTable(args, sink);
  if (!status.ok()) sink.Error(status.error());
  return status.value_or(kExitInput);
}

}  // namespace portcullis::cli
