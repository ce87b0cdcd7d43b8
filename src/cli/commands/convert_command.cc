// `convert` turns classic Kyverno policies, exceptions and tests into CEL ones (docs/convert.md).

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <map>
#include <set>

#include "base/count_text.h"
#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/commands/convert_cluster.h"
#include "cli/commands/convert_test_runs.h"
#include "convert/convert.h"
#include "convert/replacement.h"
#include "convert/repository/batch.h"
#include "convert/repository/conflicts.h"
#include "convert/repository/inputs.h"
#include "convert/repository/output.h"
#include "convert/repository/remaining.h"
#include "convert/repository/summary.h"
#include "convert/test_files.h"
#include "convert/yaml_text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "pipeline/inputs/inputs.h"
#include "report/findings.h"
#include "report/output.h"
#include "world/policy_sources.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using convert::Conversion;
using convert::KeyOfClassic;

std::string CommentedOut(const std::string& text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    out += "# " + report::PrintableLine(text.substr(at, end - at)) + "\n";
    at = end + 1;
  }
  return out;
}

class ConvertRun {
 public:
  explicit ConvertRun(const Args& args)
      : args_(args),
        sink_(nullptr, ConsoleOf(args)),
        inputs_(args.policies, args.crds,
                [this](const input::Diagnostic& one) { sink_.Add(one.error, one.severity); }) {
    if (args.scan.enabled) installation_ = ReadClusterToConvert(args, inputs_, sink_, arena_);
    options_.is_native = args.convert.target == "native";
    options_.keeps_tolerance = !args.convert.denies_existing_violations;
    options_.keeps_init_order = args.convert.keeps_init_order;
    options_.takes_values_literally = args.convert.takes_values_literally;
    options_.checks_one_attestation = args.convert.checks_one_attestation;
    options_.seed = args.diff.seed;
    if (args.diff.max_objects != 0) options_.max_objects = args.diff.max_objects;
    options_.substitutions = convert::FluxSubstitutions(inputs_.settings());
    options_.crds = inputs_.crds();
    options_.exemptions = installation_.exemptions;
    for (const std::string& ns : args.excluded_namespaces)
      options_.exemptions.namespaces.push_back(ns);
    sink_.ShowDetails(true);
  }

  int Run() {
    if (inputs_.policies().empty() && sink_.errors() == 0)
      sink_.Error({base::ErrorCode::kNotFound,
                   args_.policies.empty() && !args_.scan.enabled
                       ? "no policies given: pass files or directories, or use --cluster"
                       : "the inputs contain no ClusterPolicy, Policy or cleanup policy"});
    if (options_.is_native || inputs_.policies().empty()) PointToAutogen();
    conversions_ =
        convert::ConvertAll(inputs_, options_,
                            {.threads = ThreadCount(args_),
                             .exceptions_of = std::bind_front(&ConvertRun::ExceptionsOf, this),
                             .show_progress = std::bind_front(&ConvertRun::ShowProgress, this)});
    for (std::size_t i = 0; i < conversions_.size(); ++i)
      TakeConversion(inputs_.policies()[i], conversions_[i]);
    for (const input::Document& exception : inputs_.exceptions()) DeclineIfOrphaned(exception);
    if (writes_files()) {
      ReplaceClassicDocuments();
      ReplaceTests();
      CopyKustomizations();
      const base::ErrorList errors = output_.Write(args_.convert.directory, args_.convert.replaces);
      for (const base::Error& error : errors) sink_.Error(error);
      is_written_ = errors.empty();
      if (is_written_) RunTests();
    }
    const std::string remaining = Remaining();
    sink_.Finish();
    report::PrintText(remaining + (conversions_.empty() ? "" : Summary()), stderr);
    return sink_.errors() != 0 ? 2 : declined_ + regressions_ != 0 ? 1 : 0;
  }

 private:
  using Path = std::filesystem::path;

  bool writes_files() const { return !args_.convert.directory.empty(); }

  void Print(const input::Document& source, const std::string& text) const {
    const std::string whole = convert::WithCommentsOf(source, inputs_.TextOf(source), text);
    std::fwrite(whole.data(), 1, whole.size(), stdout);
  }

  // An output file is always its whole input file with some documents replaced.
  void Replace(convert::Replacement replacement) {
    const Path place = inputs_.PlaceOf(replacement.document);
    replacements_[place].push_back(std::move(replacement));
  }

  void ApplyReplacements() {
    for (const auto& [place, parts] : replacements_) {
      const std::string text = convert::WithReplacements(inputs_.TextOf(parts[0].document), parts);
      output_.Set(place, place.extension() == ".json" ? convert::AsJsonFile(text) : text);
    }
  }

  void Decline(const std::string& subject, base::Error reason) {
    ++declined_;
    reason.message.insert(0, subject + " is not converted: ");
    sink_.Advice(reason);
  }

  // Returns true if the exception is to be converted. Native policies get only trusted exceptions
  // built in. Other policies keep all of them, because the engine checks trust at run time.
  bool IsHonoured(const input::Document& exception) const {
    world::ExceptionSettings settings{args_.exception_namespaces, args_.self_service_exceptions};
    if (settings.namespaces.empty() && args_.scan.enabled)
      settings = world::ExceptionSettings::OfServer(installation_.exception_namespaces,
                                                    settings.self_service);
    return !options_.is_native || settings.Trusts(exception.namespace_name());
  }

  // Returns the note for an unconverted policy. It is commented out, so no draft can be applied.
  std::string Placeholder(const input::Document& policy, const Conversion& result) const {
    std::string text = std::string(policy.kind) + " " + KeyOfClassic(policy) +
                       " is not converted: " + result.problems[0].message + "\n";
    if (args_.convert.shows_drafts && !result.draft.empty())
      text += result.problems[0].hint + "\nThis draft is UNCHECKED:\n" + result.draft;
    return CommentedOut(text);
  }

  bool ShowsDraft(const Conversion& result) const {
    return args_.convert.shows_drafts && !result.draft.empty();
  }

  void ReplaceClassicDocuments() {
    for (std::size_t i = 0; i < conversions_.size(); ++i) {
      const input::Document& policy = inputs_.policies()[i];
      if (!conversions_[i].is_converted()) continue;
      Replace({policy, conversions_[i].text, !inputs_.PatchesOf(policy).empty()});
      if (!inputs_.PatchesOf(policy).empty()) patched_files_.insert(inputs_.PlaceOf(policy));
    }
    for (const auto& [exception, made] : new_exceptions_) {
      if (!options_.is_native || replacements_.contains(inputs_.PlaceOf(*exception)))
        ReplaceException(*exception, base::Join(made, ""));
    }
    // A file in which nothing was converted is written only if it has a draft policy to show.
    for (std::size_t i = 0; i < conversions_.size(); ++i) {
      const input::Document& policy = inputs_.policies()[i];
      if (!conversions_[i].is_converted() &&
          (ShowsDraft(conversions_[i]) || replacements_.contains(inputs_.PlaceOf(policy))))
        Replace({policy, Placeholder(policy, conversions_[i]), true});
    }
    ApplyReplacements();
  }

  // Replaces a classic exception with `text` and the entries that classic policies still need. No
  // kept entry may name a new policy, because that would stop a policy that writes objects.
  void ReplaceException(const input::Document& exception, std::string text) {
    const std::vector<doc::Value> needed = convert::NeededEntries(exception, inputs_, conversions_);
    const doc::Value spec = doc::MapAt(exception.root, "spec");
    const bool stays = needed.size() == doc::Items(spec, "exceptions").size();
    if (!stays && !needed.empty()) {
      const doc::Value rest =
          doc::WithEntry(arena_, spec, "exceptions", doc::MakeList(arena_, needed));
      text += "---\n" + convert::PolicyYaml(doc::WithEntry(arena_, exception.root, "spec", rest));
    } else if (!stays && text.empty() && !options_.is_native) {
      text = CommentedOut("This exception exempted nothing:\n" + yaml::ToString(exception.root));
      remaining_.push_back("Review the PolicyException " + KeyOfClassic(exception) +
                           ". It exempts nothing, so the output has it only as a comment.");
    }
    Replace({exception, std::move(text), stays});
  }

  std::vector<const input::Document*> ExceptionsOf(const input::Document& policy) const {
    std::vector<const input::Document*> out;
    for (const input::Document& exception : inputs_.exceptions()) {
      if (convert::RefersTo(exception, policy) && IsHonoured(exception)) out.push_back(&exception);
    }
    return out;
  }

  void TakeConversion(const input::Document& policy, Conversion& result) {
    conflicts_.Check(policy, result, writes_files());
    for (const base::Error& problem : result.problems) {
      if (result.state == Conversion::State::kInvalid) {
        sink_.Error(problem);
      } else {
        Decline(std::string(policy.kind) + " " + KeyOfClassic(policy), problem);
      }
    }
    if (!writes_files() && ShowsDraft(result))
      std::fputs(Placeholder(policy, result).c_str(), stdout);
    if (!result.is_converted()) return;
    if (!writes_files()) Print(policy, result.text);
    const std::vector<const input::Document*> sources = ExceptionsOf(policy);
    for (std::size_t i = 0; i < sources.size(); ++i) {
      if (new_exceptions_[sources[i]].insert(result.exceptions[i]).second && !writes_files())
        Print(*sources[i], result.exceptions[i]);
    }
  }

  void PointToAutogen() {
    const std::vector<input::Document> skipped = inputs_.CelPolicies();
    if (skipped.empty()) return;
    base::Error note(base::ErrorCode::kUnsupported,
                     "convert skips " + base::CountText(skipped.size(), "policy", "policies") +
                         " of policies.kyverno.io");
    note.span = skipped.front().Locate({});
    note.hint = "`portcullis autogen --target native` prints such policies as native ones";
    sink_.Advice(note);
  }

  void DeclineIfOrphaned(const input::Document& exception) {
    const auto is_named = [&](const input::Document& policy) {
      return convert::RefersTo(exception, policy);
    };
    if (std::ranges::any_of(inputs_.policies(), is_named) || !IsHonoured(exception)) return;
    base::Error reason(base::ErrorCode::kNotFound, "none of its policies is among the inputs");
    reason.span = exception.Locate({});
    Decline("PolicyException " + KeyOfClassic(exception), reason);
  }

  // Copies kustomizations that only list output files, so that kustomize can build the output.
  void CopyKustomizations() {
    std::vector<Path> files = inputs_.kustomizations();
    std::ranges::sort(files, std::greater(), [](const Path& file) { return file.native().size(); });
    for (const Path& file : files) {
      const Path place = inputs_.PlaceOf(file);
      const base::Result<std::string> text = pipeline::ReadText(file.string());
      const doc::Value root =
          text.ok() ? yaml::Parse(arena_.CopyString(*text), arena_).value_or({}) : doc::Value();
      const auto is_written = [&](const doc::Value& name) {
        const Path listed = place.parent_path() / (name.is_string() ? name.as_string() : "");
        return output_.Has(listed.lexically_normal()) ||
               output_.Has((listed / file.filename()).lexically_normal());
      };
      const auto only_lists = [](const doc::MapEntry& entry) {
        constexpr std::string_view kKeys[] = {"apiVersion", "kind", "resources", "namespace"};
        return entry.key.is_string() && std::ranges::count(kKeys, entry.key.as_string()) != 0;
      };
      const auto resources = doc::Items(root, "resources");
      if (std::ranges::none_of(resources, is_written)) continue;
      if (std::ranges::all_of(resources, is_written) &&
          std::ranges::all_of(root.as_map(), only_lists))
        output_.Set(place, *text);
    }
  }

  // Returns true if the output omits the file on purpose, even if a test names its directory.
  bool IsLeftOut(const Path& file) const {
    const Path place = inputs_.PlaceOf(file);
    if (place.empty() || output_.Has(place)) return false;
    const auto is_from = [&](const auto& one) { return inputs_.PlaceOf(one) == place; };
    return std::ranges::any_of(inputs_.policies(), is_from) ||
           std::ranges::any_of(inputs_.tests(), is_from) ||
           std::ranges::any_of(inputs_.kustomizations(), is_from) ||
           (options_.is_native && std::ranges::any_of(inputs_.exceptions(), is_from));
  }

  // Copies a test's file or directory to the output if it can. Returns the path for the new test.
  doc::Value Carried(const input::Document& test, const doc::Value& name) {
    if (!name.is_string() || name.size() == 0) return name;
    const Path file = Path(test.input).parent_path() / name.as_string();
    const auto copy = [&](const Path& one) {
      const Path place = inputs_.PlaceOf(one);
      const base::Result<std::string> text = pipeline::ReadText(one.string());
      if (place.empty() || !text.ok()) return false;
      if (!output_.Has(place) && (one == file.lexically_normal() || !IsLeftOut(one)))
        output_.Set(place, *text);
      return true;
    };
    const std::vector<Path> files = convert::FilesOf(test, name);
    if (!inputs_.PlaceOf(file).empty() && !files.empty() && std::ranges::all_of(files, copy))
      return name;
    const Path from =
        convert::ResolvedPath(Path(args_.convert.directory) / inputs_.PlaceOf(test)).parent_path();
    return doc::MakeString(arena_, convert::ResolvedPath(file).lexically_relative(from).string());
  }

  doc::Value WithFilesCarried(const input::Document& test, const doc::Value& owner) {
    constexpr std::string_view kFields[] = {
        "policies",         "exceptions",        "resources",          "targetResources",
        "clusterResources", "context",           "userinfo",           "patchedResource",
        "patchedResources", "generatedResource", "generatedResources", "cloneSourceResource",
        "paramResources",   "jsonPayload",       "jsonPayloads",       "httpPayloads",
        "envoyPayloads"};
    const bool is_result = owner.Find("result") != nullptr;
    doc::MapBuilder out(owner);
    for (const doc::MapEntry& entry : owner.as_map()) {
      const std::string_view key = entry.key.as_string();
      // Native policies have their exceptions built in.
      if (options_.is_native && key == "exceptions") {
        out.Remove(key);
        continue;
      }
      if (key != "results" &&
          (std::ranges::count(kFields, key) == 0 || (is_result && key == "resources")))
        continue;
      doc::ListBuilder items;
      for (const doc::Value& item : doc::Items(owner, key))
        items.Add(item.is_map() ? WithFilesCarried(test, item) : Carried(test, item));
      out.Set(key, entry.value.is_list() ? items.Build(arena_) : Carried(test, entry.value));
    }
    return out.Build(arena_);
  }

  // Returns the test `root` without the expected results for `policy`, which was not converted. It
  // also removes the paths from `policies` whose files are all omitted from the output.
  doc::Value WithoutPolicy(const input::Document& test, const doc::Value& root,
                           const input::Document& policy) {
    doc::ListBuilder files;
    for (const doc::Value& name : doc::Items(root, "policies")) {
      if (!std::ranges::all_of(convert::FilesOf(test, name),
                               [&](const Path& file) { return IsLeftOut(file); }))
        files.Add(name);
    }
    doc::ListBuilder results;
    for (const doc::Value& result : doc::Items(root, "results")) {
      const std::string_view name = result.StringAt("policy");
      if (name != policy.name() && name != KeyOfClassic(policy)) results.Add(result);
    }
    return doc::WithEntry(arena_, doc::WithEntry(arena_, root, "policies", files.Build(arena_)),
                          "results", results.Build(arena_));
  }

  void ReplaceTests() {
    std::vector<const input::Document*> kept;
    for (const input::Document& test : inputs_.tests()) {
      const std::size_t before = tests_;
      ConvertTestFile(test);
      if (tests_ == before) kept.push_back(&test);
    }
    ApplyReplacements();
    // An unconverted test that shares a file with a converted test needs its inputs copied too.
    for (const input::Document* test : kept) {
      if (test->root.is_map() && output_.Has(inputs_.PlaceOf(*test)))
        WithFilesCarried(*test, test->root);
    }
  }

  void ConvertTestFile(const input::Document& test) {
    const auto decline = [&](const std::string& subject, base::Error reason) {
      reason.span = world::LocateText(test, reason.path);
      Decline(subject, std::move(reason));
    };
    const auto decline_test = [&](base::Error reason) {
      remaining_.push_back("Rewrite the test " + std::string(test.file) + ": " + reason.message +
                           ".");
      decline("the test", std::move(reason));
    };
    std::set<Path> policy_files;
    for (const doc::Value& name : doc::Items(test.root, "policies")) {
      const std::vector<Path> files = convert::FilesOf(test, name);
      if (files.empty() && name.is_string())
        return decline_test({base::ErrorCode::kNotFound,
                             "there is no policy file at " + std::string(name.as_string()),
                             "policies"});
      for (const Path& file : files) policy_files.insert(convert::ResolvedPath(file));
    }
    const auto is_loaded = [&](const input::Document& document) {
      return policy_files.contains(convert::ResolvedPath(document.input));
    };
    const bool has_exceptions = !doc::Items(test.root, "exceptions").empty() ||
                                std::ranges::any_of(inputs_.exceptions(), is_loaded);
    convert::TestToConvert wanted;
    wanted.test = test.root;
    for (std::size_t i = 0; i < conversions_.size(); ++i) {
      const input::Document& policy = inputs_.policies()[i];
      if (!is_loaded(policy)) continue;
      if (conversions_[i].state != Conversion::State::kConverted) {
        decline("a part of the test", {base::ErrorCode::kUnsupported,
                                       "its policy " + KeyOfClassic(policy) +
                                           " was declined, so keep the classic test for that",
                                       "policies"});
        wanted.test = WithoutPolicy(test, wanted.test, policy);
        continue;
      }
      wanted.policies[KeyOfClassic(policy)] = &conversions_[i];
      wanted.classic[KeyOfClassic(policy)] = policy.root;
      if (has_exceptions) wanted.exceptions += base::Join(conversions_[i].exceptions, "");
    }
    if (wanted.policies.empty() ||
        doc::Items(wanted.test, "results").size() + doc::Items(wanted.test, "checks").size() == 0)
      return;
    const Path directory = Path(test.input).parent_path();
    for (const doc::Value& name : doc::Items(test.root, "resources")) {
      if (!name.is_string()) continue;
      std::vector<Path> files = convert::FilesOf(test, name);
      if (files.empty()) files.push_back(directory / name.as_string());  // Read reports the error
      for (const Path& file : files) {
        for (const input::Document& resource : inputs_.Read(file, input::Shape::kObjects))
          wanted.resources.push_back(resource.root);
      }
    }
    if (const doc::Value* values = doc::Member(test.root, "values")) wanted.values = *values;
    if (const std::string_view name = test.root.StringAt("variables"); !name.empty()) {
      for (const input::Document& values : inputs_.Read(directory / name, input::Shape::kValues))
        wanted.values = values.root;
    }
    auto converted = convert::ConvertTest(
        wanted, options_, std::bind_front(&ConvertRun::RunDraft, this, std::cref(test)), arena_);
    if (!converted.ok()) return decline_test(converted.TakeError());
    std::string text = TextOfTests(test, *converted);
    if (doc::Items(wanted.test, "results").size() != doc::Items(test.root, "results").size()) {
      text += CommentedOut("The classic test, which also has cases for declined policies:\n" +
                           yaml::ToString(test.root));
      remaining_.push_back(
          "Move the cases for declined policies in " + std::string(test.file) +
          " to a test of their own. The converted file has them only as a comment.");
    }
    Replace({test, std::move(text)});
    if (std::ranges::any_of(policy_files, [&](const Path& one) {
          return patched_files_.contains(inputs_.PlaceOf(one));
        })) {
      ++postponed_tests_;
      return;
    }
    ConvertedTestFile& file = test_files_[inputs_.PlaceOf(test)];
    file.original = test.input;
    file.converted = (args_.convert.directory / inputs_.PlaceOf(test)).string();
    file.policies.merge(wanted.policies);
  }

  // Returns a file without the originals of converted policies, whose names would clash in a test.
  std::string FinalTextAt(const Path& place) const {
    std::vector<convert::Replacement> parts = replacements_.at(place);
    for (convert::Replacement& part : parts) part.keeps_original = false;
    return convert::WithReplacements(inputs_.TextOf(parts[0].document), parts);
  }

  std::vector<testfile::Row> RunDraft(const input::Document& source,
                                      const convert::ConvertedTest& draft) {
    auto rows =
        RunDraftTest(args_, source, draft, [&](const Path& file) -> std::optional<std::string> {
          if (patched_files_.contains(inputs_.PlaceOf(file)))
            return FinalTextAt(inputs_.PlaceOf(file));
          if (output_.Has(inputs_.PlaceOf(file))) return output_.TextAt(inputs_.PlaceOf(file));
          if (IsLeftOut(file)) return "";
          return std::nullopt;
        });
    if (!rows.ok()) sink_.Error(rows.error());
    return std::move(rows).value_or({});
  }

  std::string TextOfTests(const input::Document& source,
                          const std::vector<convert::ConvertedTest>& tests) {
    ++tests_;
    const Path place = inputs_.PlaceOf(source);
    const auto is_taken = [&](const Path& file) {
      return output_.Has(file) || project::Exists((inputs_.root() / file).string());
    };
    std::string text;
    for (const convert::ConvertedTest& one : tests) {
      doc::Value test = WithFilesCarried(source, one.test);
      if (!one.context.is_null()) {
        std::string name;
        for (int number = 1; name.empty() || is_taken(place.parent_path() / name); ++number)
          name = "converted-context-" + std::to_string(number) + ".yaml";
        output_.Set(place.parent_path() / name, yaml::ToString(one.context));
        test = doc::WithEntry(arena_, test, "context", doc::MakeString(arena_, name));
      }
      text += "---\n" + yaml::ToString(test);
    }
    return text;
  }

  void RunTests() {
    if (postponed_tests_ != 0)
      remaining_.push_back(
          "Run `portcullis test` once the classic versions of the patched policies are removed. "
          "Until then a case would test both versions, so convert did not run " +
          base::CountText(postponed_tests_, "test", "tests") + ".");
    for (const auto& [place, file] : test_files_) {
      const TestComparison result = CompareTests(args_, file);
      const auto cases = [path = file.converted](std::size_t count) {
        return base::CountText(count, "case", "cases") + " of " + path;
      };
      cases_passed_ += result.passed;
      cases_failed_ += result.failed_before + result.checked_nothing + result.regressions.size();
      regressions_ += result.regressions.size();
      for (const std::string& text : result.regressions)
        remaining_.push_back("Find out why a test that passed before fails now: " + text + ".");
      if (result.checked_nothing != 0)
        remaining_.push_back("Look at " + cases(result.checked_nothing) +
                             " that the new policies do not meet. The classic test checked nothing "
                             "there, because its policy did not match the resource.");
      if (result.failed_before != 0)
        remaining_.push_back("Look at " + cases(result.failed_before) +
                             " that failed before the conversion too. If the test verifies images, "
                             "run it with `portcullis test --registry`.");
    }
  }

  std::string Remaining() {
    std::vector<std::string> items = convert::RemainingInFiles(inputs_, conversions_);
    if (!options_.is_native && std::ranges::any_of(conversions_, &Conversion::is_converted))
      items.emplace_back(
          "If Kyverno is to run the new policies, check that it is version 1.17 or later, which "
          "serves policies.kyverno.io/v1.");
    for (std::string& item : convert::RemainingInCluster(inputs_, conversions_))
      items.push_back(std::move(item));
    items.insert(items.end(), remaining_.begin(), remaining_.end());
    if (is_written_ && !replacements_.empty() && !inputs_.root().empty() && !args_.scan.enabled)
      items.push_back(convert::HowToCopyOutput(inputs_, args_.convert.directory));
    std::string out = items.empty() ? "" : "\nWhat remains to be done by hand:\n";
    for (const std::string& item : items) out += "- " + report::PrintableLine(item) + "\n";
    return out;
  }

  void ShowProgress(std::size_t finished) const {
    std::fprintf(stderr, "checked %zu of %zu policies\n", finished, inputs_.policies().size());
  }

  std::string InstallationNotes() const {
    const std::string& engine = installation_.engine;
    std::string out = "note       ";
    if (engine.empty()) {
      out += "The bindings exempt only the namespaces " +
             base::Join(options_.exemptions.namespaces) +
             ". Pass --exclude-namespaces for more, or --cluster for the selectors and resource "
             "filters of an installation\n";
    } else {
      out += "The selectors, resource filters and excluded users of the installed " + engine +
             " are built in, and do not follow later changes\n";
    }
    for (const input::Document& exception : inputs_.exceptions()) {
      if (!IsHonoured(exception))
        out += "note       The exception " + KeyOfClassic(exception) +
               " is left out, because exceptions from its namespace do not apply; see "
               "--exception-namespace\n";
    }
    return out;
  }

  std::string Summary() const {
    std::string out = "\n" + convert::ConversionInventory(inputs_, conversions_);
    if (options_.is_native) out += InstallationNotes();
    out += convert::ConversionNotes(inputs_, conversions_, options_, args_.verbose);
    const auto converted = std::ranges::count_if(conversions_, &Conversion::is_converted);
    if (cases_passed_ + cases_failed_ != 0)
      out += "tested     " + std::to_string(cases_passed_) + " of " +
             base::CountText(cases_passed_ + cases_failed_, "converted case", "converted cases") +
             " passed\n";
    out += "converted " + std::to_string(converted) + " of " +
           base::CountText(conversions_.size(), "policy", "policies");
    if (tests_ != 0) out += ", and " + base::CountText(tests_, "test file", "test files");
    if (args_.convert.directory.empty() && !inputs_.tests().empty())
      out += "; pass -o to convert their tests too";
    return out + "\n";
  }

  const Args& args_;
  DiagnosticSink sink_;
  convert::Inputs inputs_;
  convert::Output output_;
  convert::Options options_;
  base::Arena arena_;
  ConvertInstallation installation_;
  std::vector<Conversion> conversions_;  // one for each policy
  std::vector<std::string> remaining_;   // manual steps to tell the user about
  convert::ConversionConflicts conflicts_{inputs_, remaining_};
  // The YAML that each classic exception has become, with one text for each of its policies.
  std::map<const input::Document*, std::set<std::string>> new_exceptions_;
  std::map<Path, std::vector<convert::Replacement>> replacements_;  // keyed by output path
  std::set<Path> patched_files_;     // output files with both versions of a policy
  std::size_t postponed_tests_ = 0;  // tests that load one of `patched_files_`
  bool is_written_ = false;
  std::size_t declined_ = 0;
  std::size_t tests_ = 0;
  std::map<Path, ConvertedTestFile> test_files_;  // keyed by output path
  std::size_t cases_passed_ = 0;
  std::size_t cases_failed_ = 0;
  std::size_t regressions_ = 0;  // failed cases that passed before
};

}  // namespace

int RunConvert(const Args& args) { return ConvertRun(args).Run(); }

}  // namespace portcullis::cli
