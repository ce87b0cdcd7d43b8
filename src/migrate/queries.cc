// Scans the PromQL of alerts and dashboards for metrics and label matchers that only Kyverno
// provides, and that would find no data after a migration to Portcullis.

#include "migrate/queries.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "background/kyverno_metrics.h"
#include "go/regex.h"
#include "migrate/reading.h"

namespace portcullis::migrate {
namespace {

// A label matcher with `=` or `=~`. Negative matchers are ignored, because they still select the
// same series after the migration.
struct LabelMatcher {
  std::string label;
  bool is_pattern = false;
  std::string value;

  bool Fits(std::string_view text) const {
    if (!is_pattern) return value == text;
    const auto& regex = go::Cached(value);
    return regex.ok() && (*regex)->FullMatch(text);
  }
  // Returns whether the label's name contains one of these words. Exporters add prefixes and
  // suffixes, as in exported_pod and k8s_pod_name.
  bool HasLabelLike(std::string_view comma_words) const {
    return std::ranges::any_of(CommaItems(comma_words), [this](const std::string& word) {
      return std::string_view("_" + label + "_").contains("_" + word + "_");
    });
  }
  bool SelectsNamespace() const {
    return HasLabelLike("namespace") && !HasLabelLike("policy, resource");
  }
};

struct QueryParts {
  std::vector<std::string> names;                    // the names of metrics, labels and functions
  std::vector<std::vector<LabelMatcher>> selectors;  // one for each pair of braces

  void Add(LabelMatcher matcher) {
    if (matcher.label != "__name__") {
      if (!selectors.empty()) selectors.back().push_back(std::move(matcher));
    } else if (matcher.value.contains("(")) {
      names.push_back(std::move(matcher.value));
    } else {  // the alternatives of a plain pattern are names
      std::ranges::replace(matcher.value, '|', ',');
      for (std::string& name : CommaItems(matcher.value)) names.push_back(std::move(name));
    }
  }
};

// Reads the string whose opening quote is at `at`, and moves `at` behind it.
std::string ReadQueryString(std::string_view query, std::size_t& at) {
  std::string out;
  const char quote = query[at];
  for (++at; at < query.size() && query[at] != quote; ++at) {
    if (query[at] == '\\' && quote != '`' && at + 1 < query.size()) ++at;
    out += query[at];
  }
  ++at;
  return out;
}

QueryParts SplitQuery(std::string_view query) {
  constexpr std::string_view kNameCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_:";
  QueryParts out;
  std::string word;   // the last name or string
  std::string signs;  // The characters that have followed `word`, without white space.
  for (std::size_t at = 0; at < query.size();) {
    const std::string_view first = query.substr(at, 1);
    if (first == "#") {
      at = query.find('\n', at);
    } else if (std::string_view("\"'`").contains(first)) {
      std::string text = ReadQueryString(query, at);
      if (signs == "=" || signs == "=~") out.Add({word, signs == "=~", text});
      word = std::move(text);
      signs.clear();
    } else if (kNameCharacters.contains(first)) {
      const std::size_t end = query.find_first_not_of(kNameCharacters, at);
      word = out.names.emplace_back(query.substr(at, end - at));
      signs.clear();
      at = end;
    } else {
      if (first == "{") out.selectors.emplace_back();
      if (!std::string_view(" \t\r\n").contains(first)) signs += first;
      ++at;
    }
  }
  return out;
}

bool IsMissingMetric(std::string_view name) {
  // A colon marks the result of a recording rule.
  if (!name.starts_with("kyverno_") || name.contains(":")) return false;
  for (const std::string_view suffix : {"_bucket", "_sum", "_count"}) {
    if (name.ends_with(suffix)) name.remove_suffix(suffix.size());
  }
  return !background::HasKyvernoMetric(name);
}

// Returns whether the matcher matches a Deployment's name, or the name of a ReplicaSet, a Pod or a
// PodMonitor's job that is derived from it.
bool FitsWorkload(const LabelMatcher& matcher, const std::string& ns, const std::string& name) {
  return matcher.Fits(name) || matcher.Fits(name + "-5d8f7c9b64") ||
         matcher.Fits(name + "-5d8f7c9b64-x2k4q") || matcher.Fits(ns + "/" + name);
}

bool FitsOnlyKyverno(const LabelMatcher& matcher, const std::set<std::string>& targets,
                     const EngineNamespaces& namespaces) {
  if (matcher.SelectsNamespace())
    return matcher.Fits(namespaces.kyverno) && !matcher.Fits(namespaces.portcullis);
  // A pattern on any other label, such as the name of a webhook, still works after the migration.
  if (!matcher.HasLabelLike(
          "app, container, deployment, endpoint, horizontalpodautoscaler, job,"
          "lease, owner, pod, poddisruptionbudget, replicaset, service, workload"))
    return targets.contains(matcher.value);
  const auto fits = [&](const std::string& name) {
    return FitsWorkload(matcher, namespaces.kyverno, name);
  };
  // Kyverno's container, Lease and application are all called kyverno.
  return (matcher.Fits("kyverno") || std::ranges::any_of(targets, fits)) &&
         !FitsWorkload(matcher, namespaces.portcullis, "portcullis");
}

bool SelectsOtherNamespace(const std::vector<LabelMatcher>& selector, const std::string& ns) {
  return !ns.empty() && std::ranges::any_of(selector, &LabelMatcher::SelectsNamespace) &&
         std::ranges::none_of(selector, [&ns](const LabelMatcher& matcher) {
           // A variable of a dashboard may stand for any namespace.
           return matcher.SelectsNamespace() &&
                  (matcher.Fits(ns) || matcher.value.starts_with('$'));
         });
}

}  // namespace

bool ReadsKyvernoMetric(std::string_view query) {
  return std::ranges::any_of(SplitQuery(query).names,
                             [](const std::string& name) { return name.starts_with("kyverno_"); });
}

std::set<std::string> MissingIn(std::string_view query, const std::set<std::string>& targets,
                                const EngineNamespaces& namespaces) {
  const QueryParts parts = SplitQuery(query);
  std::set<std::string> out;
  for (const std::string& name : parts.names) {
    const bool is_pattern = name.find_first_of(".*+?([") != std::string::npos;
    if (IsMissingMetric(name)) out.insert((is_pattern ? "any metric like " : "") + name);
    if (name.starts_with("kyverno_") && name.contains("_duration_seconds") &&
        std::ranges::count(parts.names, "resource_namespace") != 0)
      out.emplace("the label resource_namespace of a histogram");
  }
  for (const std::vector<LabelMatcher>& selector : parts.selectors) {
    if (SelectsOtherNamespace(selector, namespaces.kyverno)) continue;
    for (const LabelMatcher& matcher : selector) {
      if (FitsOnlyKyverno(matcher, targets, namespaces))
        out.insert("the target " + matcher.label + (matcher.is_pattern ? "=~\"" : "=\"") +
                   matcher.value + "\"");
    }
  }
  return out;
}

}  // namespace portcullis::migrate
