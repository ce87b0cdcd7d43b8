// The format for people. A few findings are listed by file, each with its line of source, the
// message and what to write. Many are counted by policy first, and then shown by what they have in
// common: one example of each, and where the others are. Many changes are grouped in the same way.

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "report/change_groups.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/source_view.h"
#include "report/tally.h"
#include "report/validation_errors.h"
#include "report/writers.h"
#include "yaml/yaml.h"

namespace portcullis::report {
namespace {

using policy::Outcome;

constexpr std::size_t kListed = 30;       // findings, and changes, that are listed one by one
constexpr std::size_t kFilesOfCheck = 3;  // of many findings
constexpr std::size_t kTextColumn = 10;   // where messages and source begin

// "images.yaml:21:7", with at most two folders in front of a long path.
std::string ShortPlace(const base::SourceSpan& place) {
  constexpr std::size_t kLong = 44;
  std::string file = WorkingPath(place.file);
  if (file.size() > kLong) {
    const std::size_t name = file.rfind('/');
    const std::size_t folder =
        name == std::string::npos || name == 0 ? name : file.rfind('/', name - 1);
    if (folder != std::string::npos) file = "..." + file.substr(folder);
  }
  if (place.line != 0) file += ":" + std::to_string(place.line);
  return place.column == 0 ? file : file + ":" + std::to_string(place.column);
}

std::string FileName(const std::string& file) {
  return file == "-" ? "standard input" : WorkingPath(file);
}

// The part of a policy that a finding is from. Each mistake is a part of validation.
std::string PartOf(const policy::ResultRow& row) {
  return IsValidationFailure(row) ? WhatIsWrong(row.message) : std::string(row.policy_path);
}

// What the findings of one check, such as a validation of a policy, have in common.
struct Check {
  std::string example;  // text and source of the first one
  std::size_t findings = 0;
  std::size_t files = 0;
  std::string last_file;
  struct Place {
    std::string at;
    std::string resource;
    std::size_t more = 0;  // in the same file
  };
  std::vector<Place> places;
};

class TextWriter final : public FileWriter {
 public:
  explicit TextWriter(const WriterOptions& options)
      : FileWriter(options), options_(options), style_(options.color) {}

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      const bool is_asked_for = options_.show_ignored && !result.ignored.empty();
      if (!Wants(result.outcome) && !is_asked_for) continue;
      if (IsFinding(result.outcome)) Count(results, result);
      if (options_.quiet) {
        if (!options_.stats) PrintLine(results, result);
      } else if (ListsAll()) {
        const std::string block = Block(results, result);
        Append(results.file, block, listed_);
        if (MayGroupChanges()) Append(results.file, block, findings_);
      } else {
        listed_.text.Clear();
      }
    }
    if (options_.quiet) return PrintDeletions(results);
    if (results.patched) AddMutation(results);
    for (const Produced& produced : results.produced) AddProduced(results, produced);
  }
  void Add(const Diagnostic&) override {}
  bool Wants(Outcome outcome) const override { return options_.show_passes || IsFinding(outcome); }
  bool WantsChanges() const override { return !options_.quiet; }
  // All of a few; of many the first one of each check.
  bool ShowsSource(const policy::ResultRow& row) override {
    if (options_.quiet) return false;
    const std::size_t check = std::hash<const void*>()(row.policy) ^
                              std::hash<std::string>()(PartOf(row)) ^
                              (std::hash<std::string_view>()(row.rule) << 1U);
    const bool is_first = asked_.insert(check).second;
    return is_first || ListsAll();
  }

  void Finish(const Summary& summary) override {
    const bool lists_all = ListsAll();
    bool any = tally_.findings() != 0 && (options_.stats || (!lists_all && !options_.quiet));
    if (any) PrintCounts();
    if (options_.quiet) return;
    if (!lists_all) PrintChecks();
    if (lists_all || !GroupsChanges()) {
      Listing& listing = GroupsChanges() ? findings_ : lists_all ? listed_ : changes_;
      if (any && !listing.file.empty()) Print("\n");
      any = any || !listing.file.empty();
      listing.text.Drain(out());
    }
    if (GroupsChanges()) {
      Print((any ? "\n" : "") + groups_.Text(style_) + "\n--limit " +
            std::to_string(change_count_) + " lists every change\n");
      any = true;
    }
    if (options_.limit && change_count_ > *options_.limit) {
      Print((any ? "\n" : "") +
            base::CountText(change_count_ - *options_.limit, "mutated or generated object is",
                            "mutated or generated objects are") +
            " not listed because of --limit\n");
      any = true;
    }
    Print((any ? "\n" : "") + SummaryLine(summary) + "\n");
    if (options_.is_file && summary.ending) Print(EndingText(*summary.ending) + "\n");
  }

 private:
  // Blocks below the names of their files.
  struct Listing {
    Spool text;
    std::string file;
  };

  void Print(std::string_view text) const { PrintText(text, out()); }

  bool MayGroupChanges() const { return !options_.limit && !options_.show_passes; }
  bool GroupsChanges() const { return MayGroupChanges() && change_count_ > kListed; }

  bool ListsAll() const {
    if (options_.show_passes && !options_.limit) return true;
    return tally_.findings() <= options_.limit.value_or(kListed);
  }

  void Append(const std::string& file, const std::string& text, Listing& listing) const {
    if (file != listing.file) {
      listing.text.Append(
          TerminalText((listing.file.empty() ? "" : "\n") + style_.Bold(FileName(file)) + "\n"));
      listing.file = file;
    }
    listing.text.Append(TerminalText(text));
  }

  void AddMutation(const ResourceResults& results) {
    ListChange(results.file, [&] { return MutatedText(results, results.changes); });
    if (!MayGroupChanges()) return;
    std::map<std::string, std::vector<Change>> by_policy;
    for (const Change& change : results.changes)
      by_policy[change.policy.empty() ? "(other changes)" : change.policy].push_back(change);
    for (const auto& group : by_policy) {
      groups_.Add(
          {group.first, "mutated", FileName(results.file) + "  " + results.resource.ToString()},
          [&] { return MutatedText(results, group.second); });
    }
  }

  void AddProduced(const ResourceResults& results, const Produced& produced) {
    using Kind = policy::ProducedObject::Kind;
    // Many triggers may make the same change to one target.
    if (produced.kind == Kind::kMutatedTarget &&
        !targets_
             .insert(std::hash<std::string>()(produced.policy + '/' + produced.rule +
                                              JsonText(produced.object)))
             .second)
      return;
    const auto block = [&] { return ProducedBlock(results, produced); };
    ListChange(results.file, block);
    if (!MayGroupChanges()) return;
    const bool has_rule = !produced.rule.empty() && produced.rule != produced.policy;
    const std::string policy = produced.policy + (has_rule ? "/" + produced.rule : "");
    if (produced.kind == Kind::kDeleted) {
      groups_.Add({policy, "deletes",
                   FileName(results.file) + "  " + PrintableLine(ProducedText(produced)), true},
                  block);
    } else {
      groups_.Add({policy, produced.kind == Kind::kGenerated ? "generated" : "updated",
                   PrintableLine(IdOf(produced.object).ToString())},
                  block);
    }
  }

  // Counts a change, and lists it unless there are too many.
  void ListChange(const std::string& file, const std::function<std::string()>& block) {
    if (++change_count_ > options_.limit.value_or(SIZE_MAX) || GroupsChanges()) return;
    const std::string text = block();
    if (ListsAll()) Append(file, text, listed_);
    Append(file, text, changes_);
  }

  std::string Wrapped(std::string_view text, std::size_t column) const {
    return Indent(text, column, options_.width);
  }

  // `file:line:column: fail: policy: resource: message`, as editors and `grep` read it.
  void PrintLine(const ResourceResults& results, const Result& result) const {
    const std::string place = result.place.ToString();
    Print((place.empty() ? FileName(results.file) : place) + ": " +
          std::string(policy::OutcomeName(result.outcome)) + ": " + RuleName(result) + ": " +
          ObjectText(results, result) + (result.rendered.empty() ? "" : " in " + result.rendered) +
          ": " + std::string(result.message.substr(0, result.message.find('\n'))) + "\n");
  }

  void PrintDeletions(const ResourceResults& results) const {
    for (const Produced& produced : results.produced) {
      if (produced.kind == policy::ProducedObject::Kind::kDeleted)
        Print(FileName(results.file) + ": " + PrintableLine(ProducedText(produced)) + "\n");
    }
  }

  // The result in one line, or in two where the terminal is narrow.
  std::string Block(const ResourceResults& results, const Result& result) {
    std::string place;
    if (result.place.line != 0) {
      place = std::to_string(result.place.line) + ":" + std::to_string(result.place.column);
    }
    if (!result.rendered.empty()) place = FileName(result.place.file) + ":" + place;
    constexpr std::size_t kPlace = 7;
    if (place.size() < kPlace) place.append(kPlace - place.size(), ' ');
    std::string policy = result.info().name.empty() ? RuleName(result) : result.info().name;
    if (!result.rule.empty()) policy += "/" + std::string(result.rule);
    std::string resource = ObjectText(results, result);
    if (!result.action.empty() && result.action != "Deny") {
      resource += "  [" + std::string(result.action) + "]";
    }
    const std::size_t taken = 2 + place.size() + 1 + 5 + 2 + DisplayWidth(policy);
    const bool fits = options_.width == 0 || taken + 2 + DisplayWidth(resource) <= options_.width;
    std::string out = "  " + style_.Dim(place) + " " + style_.Outcome(result.outcome) + "  " +
                      style_.Bold(policy) + (fits ? "  " : "\n" + std::string(kTextColumn, ' ')) +
                      resource + "\n";
    if (result.outcome == Outcome::kPass) return out;
    out += Wrapped(result.message, kTextColumn) + Source(result);
    if (!result.ignored.empty()) out += Wrapped("ignored: " + result.ignored, kTextColumn);
    return out + WithheldText(result) + Advice(result, kTextColumn);
  }

  // Says why each exception has not exempted the object. If many are meant for other objects, they
  // are only counted.
  std::string WithheldText(const Result& result) const {
    std::set<std::string_view> unmatched;
    std::size_t unlisted = 0;
    for (const policy::WithheldException& withheld : result.withheld_exceptions) {
      unlisted = std::max<std::size_t>(unlisted, withheld.unlisted);
      if (withheld.is_mismatch && withheld.unlisted == 0) unmatched.insert(withheld.key());
    }
    for (const policy::WithheldException& withheld : result.withheld_exceptions) {
      if (!withheld.is_mismatch) unmatched.erase(withheld.key());
    }
    if (options_.verbose || unmatched.size() + unlisted <= policy::kMostUnmatchedExceptions)
      unmatched.clear();
    std::string out;
    for (const policy::WithheldException& withheld : result.withheld_exceptions) {
      if (withheld.unlisted == 0 && !unmatched.contains(withheld.key()))
        out += Wrapped("not exempted by " + std::string(withheld.text), kTextColumn);
    }
    if (unmatched.size() + unlisted == 0) return out;
    return out + Wrapped("not exempted by " + std::to_string(unmatched.size() + unlisted) +
                             " exceptions that do not match (-v lists them)",
                         kTextColumn);
  }

  // Where the member is written, and which one it is.
  std::string Source(const Result& result) const {
    if (result.path.empty()) return {};
    // What the line shows need not be said again, and a part of the object tells by its start.
    constexpr std::size_t kLongestLabel = 100;
    const std::string label = result.source.value.empty()
                                  ? Shortened(PathText(result), kLongestLabel)
                                  : std::string(result.path);
    if (result.source.empty()) return Wrapped(label, kTextColumn);
    return ShowSource(result.source,
                      {.margin = kTextColumn - 2,
                       .width = options_.width,
                       .label = label,
                       .is_warning = result.outcome == Outcome::kWarn},
                      style_);
  }

  // What to write and where the policy stands: once for each check, unless it is something new.
  std::string Advice(const Result& result, std::size_t column) {
    std::string out;
    const CheckKey key = KeyOf(result);
    if (!result.help.empty() && told_.insert({key, result.help}).second) {
      std::string text = Wrapped("help: " + result.help, column);
      text.replace(column, 5, style_.Cyan("help:"));
      out += text;
    }
    if (result.policy_place.line != 0 && told_.insert({key, std::string()}).second) {
      std::string source =
          (IsValidationFailure(result) ? "schema " : "policy ") + ShortPlace(result.policy_place);
      if (!result.binding.empty() && result.binding != result.info().name) {
        source += ", binding " + std::string(result.binding);
      }
      out += std::string(column, ' ') + style_.Dim(source) + "\n";
    }
    return out;
  }

  using CheckKey = std::tuple<std::string, std::string, std::string>;  // policy, rule, member of it
  static CheckKey KeyOf(const Result& result) {
    return {RuleName(result), std::string(result.rule), PartOf(result)};
  }

  void Count(const ResourceResults& results, const Result& result) {
    const Tally::Row& row = tally_.Add(results.file, result);
    if (options_.quiet) return;
    has_invalid_ = has_invalid_ || IsValidationFailure(result);
    Check& check = checks_[{row.policy, KeyOf(result)}];
    if (check.findings++ == 0) check.example = Example(result);
    const bool same_file = check.files != 0 && check.last_file == results.file;
    if (!same_file) ++check.files;
    check.last_file = results.file;
    if (same_file && !options_.limit) {
      if (check.files == check.places.size()) ++check.places.back().more;
      return;
    }
    if (check.places.size() >= options_.limit.value_or(kFilesOfCheck)) return;
    std::string at = FileName(result.rendered.empty() ? results.file : result.place.file);
    if (result.place.line != 0) at += ":" + std::to_string(result.place.line);
    check.places.push_back({at, ObjectText(results, result), 0});
  }

  // The text of a check, with its source, for a list of places below it.
  std::string Example(const Result& result) {
    constexpr std::size_t kColumn = 2;
    std::string text(result.message);
    if (!result.rule.empty()) text = std::string(result.rule) + ": " + text;
    const std::set<std::pair<CheckKey, std::string>> told = std::exchange(told_, {});
    std::string out = Wrapped(text, kColumn) + Source(result) + Advice(result, kColumn);
    told_ = told;
    return out;
  }

  void PrintCounts() const {
    Table table({"FINDINGS", "FILES", "SEVERITY", "ACTION", "POLICY"});
    const auto right = [](std::size_t n, std::size_t width) {
      const std::string text = std::to_string(n);
      return std::string(width - std::min(width, text.size()), ' ') + text;
    };
    for (const Tally::Row* row : tally_.Sorted()) {
      table.Add({right(row->findings, 8), right(row->files, 5),
                 row->severity.empty() ? "-" : row->severity,
                 row->action.empty() ? "-" : row->action, row->policy});
    }
    Print(table.Render(style_));
  }

  void PrintChecks() const {
    std::size_t left = options_.limit.value_or(tally_.findings());
    std::size_t shown = 0;
    for (const Tally::Row* row : tally_.Sorted()) {
      std::vector<const Check*> checks;
      for (auto at = checks_.lower_bound({row->policy, {}});
           at != checks_.end() && at->first.first == row->policy; ++at) {
        checks.push_back(&at->second);
      }
      std::ranges::stable_sort(
          checks, [](const Check* a, const Check* b) { return a->findings > b->findings; });
      if (left == 0) break;
      Print("\n" + style_.Bold(row->policy) + "  " +
            style_.Dim(base::CountText(row->findings, "finding", "findings") + " in " +
                       base::CountText(row->files, "file", "files")) +
            "\n");
      for (const Check* check : checks) {
        if (left == 0) break;
        shown += PrintCheck(*check, left);
      }
    }
    if (options_.limit && shown < tally_.findings() && *options_.limit != 0) {
      Print("\n" + std::to_string(tally_.findings() - shown) +
            " more findings are not listed; raise --limit to see them\n");
    } else if (!options_.limit && has_invalid_) {
      Print("\n-q lists every finding, one per line\n");
    }
  }

  // Returns how many findings the lines stand for, and takes those that it lists from `left`.
  std::size_t PrintCheck(const Check& check, std::size_t& left) const {
    Print(check.example);
    const std::size_t places = std::min(left, check.places.size());
    std::size_t shown = 0;
    for (std::size_t i = 0; i < places; ++i) {
      const Check::Place& place = check.places[i];
      std::string line = "    " + place.at + "  " + place.resource;
      if (place.more != 0) line += " and " + std::to_string(place.more) + " more in this file";
      Print(line + "\n");
      shown += 1 + place.more;
    }
    left -= places;
    if (!options_.limit && check.findings > shown) {
      Print("    " +
            style_.Dim("and " + std::to_string(check.findings - shown) + " more in " +
                       base::CountText(check.files - places, "file", "files")) +
            "\n");
    }
    return shown;
  }

  std::string MutatedText(const ResourceResults& results,
                          const std::vector<Change>& changes) const {
    const std::string margin(kTextColumn, ' ');
    // One policy is named once, and several beside what each of them changed.
    const std::string policy = changes.empty() ? std::string() : changes[0].policy;
    const bool has_one =
        std::ranges::all_of(changes, [&](const Change& change) { return change.policy == policy; });
    std::string out = margin + style_.Green("mutated") + "  " + results.resource.ToString();
    if (has_one && !policy.empty()) out += style_.Dim("  by " + policy);
    out += "\n";
    for (const Change& change : changes) {
      std::string line;
      if (change.before.empty()) {
        line = style_.Green("+ " + change.path + ": " + Short(change.after));
      } else if (change.after.empty()) {
        line = style_.Red("- " + change.path + ": " + Short(change.before));
      } else {
        line = style_.Yellow("~ " + change.path + ": " + Short(change.before) + " -> " +
                             Short(change.after));
      }
      if (!has_one && !change.policy.empty()) line += style_.Dim("  by " + change.policy);
      out += margin + line + "\n";
    }
    return out;
  }

  // Names an object that a policy has made, changed or would remove. A changed object follows as
  // YAML, and with -v so does a generated one.
  std::string ProducedBlock(const ResourceResults& results, const Produced& produced) const {
    std::string out = std::string(kTextColumn, ' ') +
                      style_.Green(PrintableLine(ProducedText(produced))) + "  for " +
                      results.resource.ToString() + "\n";
    using Kind = policy::ProducedObject::Kind;
    if (produced.kind == Kind::kDeleted || (produced.kind == Kind::kGenerated && !options_.verbose))
      return out;
    constexpr int kIndent = 12;
    return out + yaml::ToString(produced.object, {.sort_keys = false, .indent = kIndent});
  }

  static std::string Short(const std::string& json) {
    return Shortened(json, kLongestChangedValue);
  }

  std::string SummaryLine(const Summary& summary) const {
    std::string line =
        base::CountText(summary.resources, "resource", "resources") +
        (summary.only_validates ? ""
                                : ", " + base::CountText(summary.policies, "policy", "policies")) +
        ": ";
    line += style_.Green("pass: " + std::to_string(summary.pass)) + ", ";
    const auto part = [&](std::size_t n, std::string_view word, bool red) {
      const std::string text = std::string(word) + ": " + std::to_string(n);
      return n == 0 ? text : (red ? style_.Red(text) : style_.Yellow(text));
    };
    // The counters are written as Kyverno's CLI writes them.
    line += part(summary.fail, "fail", true) + ", " + part(summary.warn, "warn", false) + ", " +
            part(summary.error, "error", true) + ", skip: " + std::to_string(summary.skip) +
            IgnoredText(summary);
    if (summary.patched != 0) line += ", mutated: " + std::to_string(summary.patched);
    return line + StatusText(summary) + summary.ExemptedText();
  }

  WriterOptions options_;
  Style style_;
  Tally tally_;
  bool has_invalid_ = false;
  std::size_t change_count_ = 0;
  Listing listed_;    // everything, while it is little
  Listing changes_;   // alone, for when the findings are grouped
  Listing findings_;  // alone, for when the changes are grouped
  ChangeGroups groups_;
  std::unordered_set<std::size_t> targets_;  // hashes of the mutated targets so far
  std::map<std::pair<std::string, CheckKey>, Check> checks_;
  std::set<std::pair<CheckKey, std::string>> told_;
  std::unordered_set<std::size_t> asked_;  // checks that had a finding
};

}  // namespace

std::unique_ptr<Writer> MakeTextWriter(const WriterOptions& options) {
  return std::make_unique<TextWriter>(options);
}

}  // namespace portcullis::report
