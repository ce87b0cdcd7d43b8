#include "cli/run/assumed_namespace.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <tuple>
#include <utility>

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

// Names that fit a constant, which may be a wildcard or a regular expression: `prod-*` gives
// `prod-x`, and `^(a|b)$` gives `a` and `b`.
void AddNamesLike(std::string_view constant, std::set<std::string>& names) {
  std::string name;
  for (const char c : std::string(constant) + "|") {
    if (c == '*' || c == '?' || c == '+') name += 'x';
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-') name += c;
    if (c == '|') names.insert(std::exchange(name, {}));
  }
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
    for (const std::string& constant : read->constants) AddNamesLike(constant, names);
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
