// `diff --search` looks for objects that the old and the new policies treat differently, and prints
// them.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "base/count_text.h"
#include "base/progress_counter.h"
#include "base/read_files.h"
#include "base/shorten.h"
#include "cli/args/settings.h"
#include "cli/commands/commands.h"
#include "cli/diff/diff_side.h"
#include "json/json.h"
#include "report/findings.h"
#include "search/search.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

using doc::Value;

search::Side SearchSideOf(DiffSide& side) {
  search::Side out;
  out.snapshot = &side.session().snapshot();
  out.only = side.only();
  out.documents = side.Documents();
  return out;
}

// Returns the manifests of a counterexample as YAML. Facts that do not fit into a manifest, such as
// the operation and the user, are written as comments.
std::string CounterexampleYaml(const search::Counterexample& example) {
  std::string out;
  if (example.operation != match::Operation::kCreate)
    out += "# operation: " + std::string(match::OperationName(example.operation)) + "\n";
  if (example.old_object.is_map()) {
    out += "# old object: " +
           (doc::DataEqual(example.old_object, example.object)
                ? "the same"
                : report::JsonText(example.old_object)) +
           "\n";
  }
  if (example.user_info.is_map())
    out += "# requester: " + report::JsonText(example.user_info) + "\n";
  out += yaml::ToString(example.object);
  if (example.namespace_object.is_map()) out += "---\n" + yaml::ToString(example.namespace_object);
  for (const Value& other : example.cluster)
    out += "---\n# exists already\n" + yaml::ToString(other);
  return out;
}

base::Result<void> WriteCounterexamples(const std::string& path, const search::Result& result) {
  std::string text;
  for (const search::Counterexample& example : result.counterexamples)
    text += (text.empty() ? "" : "---\n") + CounterexampleYaml(example);
  return base::WriteUnlessRead(path, text);
}

// Describes a policy condition that the search has not seen both true and false.
const char* NeverText(const search::Condition& condition) {
  return condition.was_true ? "never false" : condition.was_false ? "never true" : "never reached";
}

class SearchReport {
 public:
  SearchReport(DiffSide& before, DiffSide& after, const search::Result& result)
      : sides_{&before, &after}, args_(after.args()), result_(result) {}

  std::string Text() const {
    const report::Style style(UseColor(args_, STDOUT_FILENO));
    std::string out;
    for (const search::Counterexample& example : result_.counterexamples) {
      out += style.Bold(report::PrintableLine(report::IdOf(example.object).ToString())) + "  " +
             ChangeHeadline(example.before, example.after, style) + "\n";
      const std::string details =
          "old: " + example.before.ToString() + "\n" + ObjectionLines(example.before) +
          "new: " + example.after.ToString() + "\n" + ObjectionLines(example.after) +
          EffectLines(example.before, example.after);
      out += report::Indent(details, 2, 0) +
             report::Indent(report::PrintableText(CounterexampleYaml(example)), 4, 0) + "\n";
    }
    const std::size_t count = result_.counterexamples.size();
    out += "tried " + base::CountText(result_.objects, "object", "objects") + " with seed " +
           std::to_string(args_.diff.seed) +
           (args_.environment.empty() || count == 0 ? "" : " in " + args_.environment) + ": " +
           (count == 0 ? "found no difference"
                       : base::CountText(count, "counterexample", "counterexamples")) +
           "\n";
    for (std::size_t side = 0; side < 2 && count == 0; ++side) {
      for (const search::Condition& condition : result_.one_sided[side]) {
        out += "  " + report::PrintableLine(PlaceOf(side, condition).ToString()) + "  " +
               NeverText(condition) + ": " +
               report::PrintableLine(base::Shortened(condition.text, 120)) + "\n";
      }
    }
    return out;
  }

  Value Document(base::Arena& arena) const {
    doc::ListBuilder examples;
    for (const search::Counterexample& example : result_.counterexamples) {
      doc::MapBuilder item;
      item.Set("operation", Value::String(match::OperationName(example.operation)));
      item.Set("object", example.object);
      item.Set("oldObject", example.old_object);
      item.Set("namespace", example.namespace_object);
      item.Set("userInfo", example.user_info);
      item.Set("cluster", Value::List(example.cluster));
      SetDecisionMembers(search::Compare(example.before, example.after), &example.before,
                         &example.after, item, arena);
      examples.Add(item.Build(arena));
    }
    doc::ListBuilder conditions;
    for (std::size_t side = 0; side < 2; ++side) {
      for (const search::Condition& condition : result_.one_sided[side]) {
        const base::SourceSpan place = PlaceOf(side, condition);
        doc::MapBuilder item;
        item.Set("side", Value::String(side == 0 ? "old" : "new"));
        item.Set("file", doc::MakeString(arena, place.file));
        item.Set("line", Value::Int(place.line));
        item.Set("text", Value::String(condition.text));
        item.Set("seen", Value::String(NeverText(condition)));
        conditions.Add(item.Build(arena));
      }
    }
    doc::MapBuilder out;
    out.Set("schema", Value::String("portcullis/search/v1"));
    out.Set("objects", Value::Int(static_cast<std::int64_t>(result_.objects)));
    out.Set("counterexamples", examples.Build(arena));
    out.Set("conditions", conditions.Build(arena));
    return out.Build(arena);
  }

 private:
  base::SourceSpan PlaceOf(std::size_t side, const search::Condition& condition) const {
    base::SourceSpan place =
        sides_[side]->session().policies().Locate(*condition.policy, condition.path);
    place.file = sides_[side]->inputs().Shown(place.file);
    return place;
  }

  DiffSide* sides_[2];
  const Args& args_;
  const search::Result& result_;
};

// Returns the values of the settings whose effect `--search` cannot show, because the search sends
// the same requests to both sides and runs only the policies.
std::vector<std::string> SettingsBeyondSearch(Args side) {
  std::vector<std::string> values = side.diff.beyond_search;
  for (const Settings::Input& input : side.settings->inputs()) {
    if (input.origin != Origin::kRevision) continue;
    for (const std::string& path : pipeline::PathsIn(input.member(side)))
      values.push_back(project::FileText(path));
  }
  return values;
}

// Runs the search for one environment of portcullis.yaml, and reports the limits that it met.
search::Result SearchEnvironment(DiffSide& before, DiffSide& after, base::Arena& arena) {
  const Args& args = after.args();
  TargetClusterOf(args);
  search::Options options;
  options.seed = args.diff.seed;
  if (args.diff.max_objects != 0) options.max_objects = args.diff.max_objects;
  const engine::RequestFacts facts = after.session().request_facts();
  if (args.diff.one_operation) options.operations = {facts.operation};
  options.user_info = facts.user_info;
  const input::SecretMask& secrets = *after.sink().secrets();
  if (!args.resources.empty()) {
    after.session().MakeRequests([&](const input::Document& document, const auto& /*request*/) {
      // Counterexamples are printed, so the values of Secrets must not get into them.
      const bool is_hidden = document.kind == "Secret" && secrets.is_on();
      Value manifest = document.root;
      if (is_hidden)
        manifest =
            doc::WithoutEntry(arena, doc::WithoutEntry(arena, manifest, "data"), "stringData");
      options.manifests.push_back(doc::DeepCopy(arena, manifest));
    });
  }
  base::ProgressCounter progress("attempts");
  options.on_attempt = [&progress] { progress.Step(); };
  search::Result result =
      search::FindDifferences(SearchSideOf(before), SearchSideOf(after), options, arena);
  for (const std::string& gap : result.gaps)
    after.sink().Advice({base::ErrorCode::kUnsupported, gap});
  if (result.matched == 0)
    after.sink().Advice({base::ErrorCode::kNotFound, "no policy applied to any object tried"});
  return result;
}

RunOutcome ReportSearch(const Args& args, DiffSide& before, DiffSide& after,
                        const search::Result& result, base::Arena& arena) {
  if (const std::string& path = args.diff.counterexamples; !path.empty()) {
    if (const auto written = WriteCounterexamples(path, result); !written.ok())
      after.sink().Error(written.error());
  }
  const SearchReport report(before, after, result);
  if (args.format == "text") {
    report::PrintText(report.Text(), stdout);
  } else {
    PrintMachineDocument(args, report.Document(arena));
  }
  RunOutcome outcome;
  outcome.failures = result.counterexamples.size();
  // With --operation, it is a valid result that no policy matched: both sides ignore that
  // operation, so they agree.
  outcome.nothing_evaluated = result.matched == 0 && (!args.diff.one_operation ||
                                                      after.session().set().policy_count() == 0);
  return outcome;
}

}  // namespace

RunOutcome SearchDifferences(const Args& args, std::deque<DiffSide>& before,
                             std::deque<DiffSide>& after) {
  bool have_settings_changed = false;
  for (DiffSide& new_side : after) {
    const auto same = std::ranges::find_if(
        before, [&](const DiffSide& side) { return side.name() == new_side.name(); });
    DiffSide& old_side = same == before.end() ? before.front() : *same;
    if (SettingsBeyondSearch(old_side.args()) != SettingsBeyondSearch(new_side.args())) {
      have_settings_changed = true;
      new_side.sink().Advice(
          {base::ErrorCode::kUnsupported,
           "the settings for requests have changed, but the search sends the same "
           "requests to both sides; also compare without --search"});
    }
    base::Arena arena;
    const search::Result result = SearchEnvironment(old_side, new_side, arena);
    if (result.counterexamples.empty() && &new_side != &after.back()) continue;
    RunOutcome outcome = ReportSearch(args, old_side, new_side, result, arena);
    if (have_settings_changed) {
      outcome.nothing_evaluated = true;
      outcome.nothing = "the changed settings were not compared";
    }
    return outcome;
  }
  return {};
}

}  // namespace portcullis::cli
