#include "cli/run/assumed_namespace.h"

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <set>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "json/json.h"
#include "report/findings.h"
#include "search/reads.h"

namespace portcullis::cli {
namespace {

using doc::Value;

constexpr const char* kNameLabel = "kubernetes.io/metadata.name";

const search::Read& ReadAt(const search::Read& root, std::initializer_list<const char*> names) {
  static const search::Read kNothing;
  const search::Read* at = &root;
  for (const char* name : names) {
    const auto found = at->members.find(name);
    if (found == at->members.end()) return kNothing;
    at = &found->second;
  }
  return *at;
}

using Names = std::set<std::string>;

bool IsNameCharacter(char c) { return (c >= 'a' && c <= 'z') || base::IsDigit(c); }

Names TakeAlternatives(std::string_view& pattern, int depth);

// Removes the text up to and including `end`, and returns it.
std::string_view TakeThrough(std::string_view& pattern, char end) {
  const std::string_view taken = pattern.substr(0, pattern.find(end));
  pattern.remove_prefix(std::min(taken.size() + 1, pattern.size()));
  return taken;
}

// One character, class or group of the pattern.
Names TakeAtom(std::string_view& pattern, int depth) {
  constexpr int kMaxDepth = 16;
  const char first = pattern.front();
  pattern.remove_prefix(1);
  if (first == '(' && depth < kMaxDepth) {
    if (pattern.starts_with('?'))  // `(?:` and `(?i)`
      pattern.remove_prefix(std::min(pattern.find_first_of(":)"), pattern.size()));
    Names group = TakeAlternatives(pattern, depth + 1);
    TakeThrough(pattern, ')');
    return group;
  }
  if (first == '[') {
    const std::string_view members = TakeThrough(pattern, ']');
    const auto* member = std::ranges::find_if(members, IsNameCharacter);
    if (members.starts_with('^') || members.starts_with('\\')) return {"x", "0"};
    return {member == members.end() ? "-" : std::string(1, *member)};
  }
  if (first == '\\' && !pattern.empty()) {
    const char escaped = pattern.front();
    pattern.remove_prefix(1);
    return {escaped == 'd' ? "0" : escaped == '-' ? "-" : "x"};
  }
  if (first == '*' || first == '?' || first == '.') return {"x"};
  return {IsNameCharacter(first) || first == '-' ? std::string(1, first) : ""};
}

// Names that fit a wildcard or a regular expression: `prod-*` gives `prod-x`, and
// `^(a|b)-[0-9]{2}$` gives `a-00` and `b-00`. The pattern is read up to an unopened `)`.
Names TakeAlternatives(std::string_view& pattern, int depth) {
  constexpr std::size_t kMostNames = 64;
  constexpr std::size_t kLongestName = 63;
  Names all;
  Names current = {""};
  while (!pattern.empty() && !pattern.starts_with(')')) {
    if (pattern.starts_with('|')) {
      pattern.remove_prefix(1);
      all.merge(std::exchange(current, {""}));
      continue;
    }
    // After a plain character, `*` and `?` are wildcards.
    const bool is_plain = std::string_view("([\\.").find(pattern.front()) == pattern.npos;
    const Names atom = TakeAtom(pattern, depth);
    std::size_t times = 1;
    if (pattern.starts_with('{')) {
      const std::string_view count = TakeThrough(pattern, '}').substr(1);
      std::from_chars(count.data(), count.data() + count.size(), times);
    } else if (!is_plain && (pattern.starts_with('*') || pattern.starts_with('?'))) {
      pattern.remove_prefix(1);
    }
    Names longer;
    for (const std::string& part : atom) {
      std::string repeated;
      for (std::size_t i = 0; i < std::min(times, kLongestName); ++i) repeated += part;
      for (const std::string& start : current) {
        if (longer.size() < kMostNames) longer.insert((start + repeated).substr(0, kLongestName));
      }
    }
    current = std::move(longer);
  }
  all.merge(current);
  return all;
}

bool IsDenial(const policy::ResultRow& row) {
  return row.outcome == policy::Outcome::kError ||
         (row.outcome == policy::Outcome::kFail && report::Refuses(row.action));
}

}  // namespace

bool DiffersByNamespace(const Value& assumed, const Value& other,
                        const std::function<Value()>& again) {
  if (doc::DataEqual(other, assumed)) return false;
  // A random value differs in every evaluation, so then only a copy of the name is evidence.
  return doc::DataEqual(again(), assumed) ||
         json::ToString(other).find(kOtherNamespace) != std::string::npos;
}

void AssumedNamespaceCheck::FindCandidates() {
  search::Reads reads;
  for (const world::PolicySource& source : session_.policies().all())
    reads.Add(source.document.root, 0);
  const search::Read& metadata = ReadAt(reads.root(), {"namespace", "metadata"});
  std::set<std::string> names = session_.given_namespaces();
  for (const search::Read* read :
       {&ReadAt(reads.root(), {"object", "metadata", "namespace"}), &ReadAt(metadata, {"name"}),
        &ReadAt(metadata, {"labels", kNameLabel})}) {
    for (std::string_view constant : read->constants) names.merge(TakeAlternatives(constant, 0));
    if (read->is_counted) names.insert({"x", std::string(63, 'x')});
  }
  names.erase("");
  candidates_.emplace_back(kOtherNamespace);
  candidates_.insert(candidates_.end(), names.begin(), names.end());
}

void AssumedNamespaceCheck::Check(const input::Document& document,
                                  const engine::ManifestResult& result) {
  if (!session_.AssumesNamespace(document)) return;
  if (candidates_.empty()) FindCandidates();
  const auto is_new_denial = [&result](const policy::ResultRow& row) {
    return IsDenial(row) &&
           std::ranges::none_of(result.answer.rows, [&row](const policy::ResultRow& known) {
             return IsDenial(known) &&
                    std::tie(known.policy, known.rule) == std::tie(row.policy, row.rule);
           });
  };
  for (const std::string& name : candidates_) {
    arena_.Reset();
    const auto evaluate = [&](std::string_view ns) {
      Session::Trial trial;
      trial.for_output = true;
      trial.default_namespace = ns;
      return session_.Try(document, trial, arena_);
    };
    const engine::ManifestResult other = evaluate(name);
    const auto denial = std::ranges::find_if(other.answer.rows, is_new_denial);
    const bool denies = denial != other.answer.rows.end();
    if (!denies &&
        !DiffersByNamespace(result.object, other.object, [&] { return evaluate({}).object; }))
      continue;
    base::Error error(
        base::ErrorCode::kInvalid,
        "the result depends on the namespace, and the manifest has none: in " +
            (name == kOtherNamespace ? "another namespace" : name) + ", " +
            (denies ? denial->policy->name + " denies it" : "it is mutated differently"));
    error.span = document.Locate({});
    error.hint = "pass the namespace of the release with --default-namespace NAME";
    return sink_.Error(error);
  }
}

}  // namespace portcullis::cli
