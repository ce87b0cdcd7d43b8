#include "migrate/monitoring.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "background/kyverno_metrics.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "match/match_resources.h"

namespace portcullis::migrate {
namespace {

constexpr std::string_view kMonitoringGroup = "monitoring.coreos.com";

bool IsMissingMetric(std::string_view name) {
  // A colon marks the result of a recording rule.
  if (!name.starts_with("kyverno_") || Contains(name, ":")) return false;
  for (const std::string_view suffix : {"_bucket", "_sum", "_count"}) {
    if (name.ends_with(suffix)) name.remove_suffix(suffix.size());
  }
  return !background::HasKyvernoMetric(name);
}

struct QueryWords {
  std::vector<std::string_view> names;
  std::vector<std::string_view> strings;

  bool IsAboutKyverno() const {
    return std::ranges::any_of(names,
                               [](std::string_view name) { return name.starts_with("kyverno_"); });
  }
};

QueryWords SplitQuery(std::string_view query) {
  constexpr std::string_view kNameCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_:";
  QueryWords out;
  for (std::size_t at = 0, end = 0; at < query.size(); at = end) {
    const char first = query[at];
    end = at + 1;
    if (first == '#') {
      end = query.find('\n', at);
    } else if (first == '"' || first == '\'' || first == '`') {
      while (end < query.size() && query[end] != first)
        end += query[end] == '\\' && first != '`' ? 2U : 1U;
      const std::string_view text = query.substr(at + 1, end - at - 1);
      const bool is_metric = !out.names.empty() && out.names.back() == "__name__";
      // Alternatives of a regular expression are names. Any other pattern stays whole.
      const bool has_names = is_metric && !Contains(text, "(");
      for (std::size_t from = 0, to = 0; from <= text.size(); from = to + 1) {
        to = has_names ? std::min(text.find('|', from), text.size()) : text.size();
        (is_metric ? out.names : out.strings).push_back(text.substr(from, to - from));
      }
      ++end;
    } else if (Contains(kNameCharacters, {&first, 1})) {
      end = query.find_first_not_of(kNameCharacters, at);
      out.names.push_back(query.substr(at, end - at));
    }
  }
  return out;
}

class MonitoringChooser {
 public:
  MonitoringChooser(const Survey& survey, base::Arena& arena, Findings& findings)
      : survey_(survey), kyverno_(survey.kyverno), arena_(arena), findings_(findings) {}

  base::Result<void> Read() {
    for (const Component component : kComponents) {
      if (!kyverno_[component]) continue;
      const Deployment& deployment = *kyverno_[component];
      AddTarget(deployment.object, MapAt(MapAt(deployment.object, "spec"), "template"), pods_);
    }
    const std::string selector = kyverno_.Selector();
    PC_TRY(ListAll(survey_.client, "", "services", {.ns = kyverno_.ns, .label_selector = selector},
                   [this](const Value& service) { AddTarget(service, service, services_); }));
    PC_TRY(ListAll(survey_.client, kMonitoringGroup, "servicemonitors", {},
                   [this](const Value& one) { AddMonitor(one, "endpoints", services_); }));
    PC_TRY(ListAll(survey_.client, kMonitoringGroup, "podmonitors", {},
                   [this](const Value& one) { AddMonitor(one, "podMetricsEndpoints", pods_); }));
    PC_TRY(ListAll(survey_.client, kMonitoringGroup, "prometheusrules", {},
                   [this](const Value& rules) { AddRules(rules); }));
    return ListAll(survey_.client, "", "configmaps",
                   {.label_selector = "grafana_dashboard", .page_size = 10},
                   [this](const Value& dashboards) { CheckDashboards(dashboards); });
  }

  Value Added(const Value& values) const {
    doc::MapBuilder out(values);
    if (!monitor_.is_null()) out.Set("serviceMonitor", monitor_);
    if (!dashboard_.is_null()) out.Set("grafanaDashboard", dashboard_);
    if (!rules_.empty())
      out.Set("prometheusRule",
              MapWithoutUnset(arena_, {{"enabled", Value::Bool(true)},
                                       {"labels", rule_labels_},
                                       {"extraRules", doc::MakeList(arena_, rules_)}}));
    return out.Build(arena_);
  }

 private:
  // `scraped` is the Service itself, or the Pod template.
  void AddTarget(const Value& object, const Value& scraped, std::vector<Value>& labels) {
    targets_.insert(NameOf(object));
    labels.push_back(doc::DeepCopy(arena_, LabelsOf(scraped)));
    if (AnnotationOf(scraped, "prometheus.io/scrape") == "true")
      findings_.Attention("monitoring", "prometheus.io/scrape",
                          "Prometheus finds Kyverno by this annotation. Set it in podAnnotations, "
                          "with prometheus.io/scheme: https and the containerPort",
                          Describe(object));
  }

  // Those by which Prometheus may select the object, without those of Kyverno's chart and tools.
  Value SelectingLabels(const Value& object) const {
    doc::MapBuilder out;
    for (const auto& [key, value] : LabelsOf(object).as_map()) {
      const std::string_view name = key.as_string();
      const bool is_of_chart = kyverno_.Owns(object) && name.starts_with("app.kubernetes.io/");
      if (!is_of_chart && name != "app.kubernetes.io/managed-by" && !name.starts_with("helm.sh/") &&
          !Contains(name, ".fluxcd.io/") && !Contains(name, "argoproj.io/"))
        out.Set(key, value);
    }
    return doc::DeepCopy(arena_, out.Build(arena_));
  }

  bool Scrapes(const Value& monitor, const std::vector<Value>& labels) const {
    const Value spec = MapAt(monitor, "spec");
    const Value places = MapAt(spec, "namespaceSelector");
    std::vector<std::string> names = StringsAt(places, "matchNames");
    if (names.empty()) names.emplace_back(MetadataField(monitor, "namespace"));
    const match::LabelSelector selector = match::LabelSelector::Compile(MapAt(spec, "selector"));
    return (doc::BoolAt(places, {"any"}) || std::ranges::count(names, kyverno_.ns) != 0) &&
           std::ranges::any_of(labels, [&](const Value& one) { return selector.Matches(one); });
  }

  void AddMonitor(const Value& monitor, std::string_view list, const std::vector<Value>& labels) {
    if (!kyverno_.Owns(monitor) && !Scrapes(monitor, labels)) return;
    const auto endpoints = doc::Items(MapAt(monitor, "spec"), list);
    const Value endpoint =
        endpoints.empty() ? Value::EmptyMap() : doc::DeepCopy(arena_, endpoints.front());
    const Value planned =
        MapWithoutUnset(arena_, {{"enabled", Value::Bool(true)},
                                 {"labels", SelectingLabels(monitor)},
                                 {"interval", endpoint.StringAt("interval")},
                                 {"relabelings", FieldAt(endpoint, {"relabelings"})},
                                 {"metricRelabelings", FieldAt(endpoint, {"metricRelabelings"})}});
    if (monitor_.is_null()) monitor_ = planned;
    const auto tell = [&](std::string message) {
      findings_.Attention("monitoring", "ServiceMonitors", std::move(message), Describe(monitor));
    };
    if (!doc::DataEqual(monitor_, planned))
      return tell("these differ from the one whose labels and relabelings values.yaml has");
    findings_.Note("monitoring-copied", "ServiceMonitors",
                   "values.yaml enables serviceMonitor with their labels, interval and relabelings",
                   Describe(monitor));
    if (MetadataField(monitor, "namespace") != kyverno_.ns)
      tell("the chart's monitors are in the namespace " + survey_.found.portcullis.ns +
           "; check that Prometheus looks there");
    for (const std::string_view field : {"relabelings", "metricRelabelings"}) {
      if (std::ranges::any_of(doc::Items(endpoint, field),
                              [](const Value& rule) { return rule.StringAt("action") == "keep"; }))
        tell("a relabeling keeps only some series; check that it keeps those of Portcullis");
    }
  }

  void AddRules(const Value& object) {
    if (MetadataField(object, "namespace") == survey_.found.portcullis.ns &&
        NameOf(object) == "portcullis")
      return;
    const bool is_kyvernos = kyverno_.Owns(object);
    for (const Value& group : doc::Items(MapAt(object, "spec"), "groups")) {
      for (const Value& rule : doc::Items(group, "rules")) {
        if (is_kyvernos) rules_.push_back(doc::DeepCopy(arena_, rule));
        const std::set<std::string> missing = MissingIn(rule.StringAt("expr"), targets_);
        if (missing.empty()) continue;
        findings_.Attention("metric-missing", Describe(object),
                            std::string("the rule ")
                                .append(rule.StringAt("alert", rule.StringAt("record")))
                                .append(" uses " + base::Join(missing))
                                .append(", which Portcullis does not have"));
      }
    }
    if (!is_kyvernos) return;
    rule_labels_ = SelectingLabels(object);
    findings_.Note("monitoring-copied", "PrometheusRules",
                   "values.yaml has their rules, and enables the alerts of Portcullis",
                   Describe(object));
  }

  void CheckDashboards(const Value& config_map) {
    std::set<std::string> missing;
    bool is_about_kyverno = false;
    for (const auto& [name, text] : MapAt(config_map, "data").as_map()) {
      base::Arena arena;
      const Value dashboard =
          text.is_string() ? json::Parse(text.as_string(), arena).value_or(Value()) : Value();
      ForEachMember(dashboard, [&](std::string_view key, const Value& value) {
        if (key != "expr" || !value.is_string()) return;
        is_about_kyverno = is_about_kyverno || SplitQuery(value.as_string()).IsAboutKyverno();
        missing.merge(MissingIn(value.as_string(), targets_));
      });
    }
    if (!missing.empty())
      findings_.Attention(
          "metric-missing", Describe(config_map),
          "its dashboard uses " + base::Join(missing) + ", which Portcullis does not have");
    if (!is_about_kyverno || NameOf(config_map).starts_with("portcullis")) return;
    findings_.Note("monitoring-copied", "Dashboards",
                   "values.yaml puts the dashboard of Portcullis beside them",
                   Describe(config_map));
    const std::string_view label = LabelsOf(config_map).StringAt("grafana_dashboard");
    dashboard_ = MapWithoutUnset(
        arena_, {{"enabled", Value::Bool(true)},
                 {"namespace", MetadataField(config_map, "namespace")},
                 {"labels", MapWithoutUnset(arena_, {{"grafana_dashboard", label}})}});
  }

  const Survey& survey_;
  const Kyverno& kyverno_;
  base::Arena& arena_;
  Findings& findings_;
  std::set<std::string> targets_;
  std::vector<Value> services_;  // their labels
  std::vector<Value> pods_;      // the same
  Value monitor_;
  Value dashboard_;
  Value rule_labels_;
  std::vector<Value> rules_;
};

}  // namespace

std::set<std::string> MissingIn(std::string_view query, const std::set<std::string>& targets) {
  const QueryWords words = SplitQuery(query);
  const bool is_about_kyverno = words.IsAboutKyverno();
  std::set<std::string> out;
  for (const std::string_view name : words.names) {
    const bool is_pattern = name.find_first_of(".*+?([") != std::string_view::npos;
    if (IsMissingMetric(name))
      out.insert((is_pattern ? "any metric like " : "") + std::string(name));
    if (is_about_kyverno && name == "resource_namespace")
      out.emplace("the label resource_namespace");
  }
  for (const std::string_view text : words.strings) {
    if (targets.contains(std::string(text))) out.insert("the target " + std::string(text));
  }
  return out;
}

base::Result<Value> WithMonitoring(const Survey& survey, const Value& values, base::Arena& arena,
                                   Findings& findings) {
  MonitoringChooser chooser(survey, arena, findings);
  PC_TRY(chooser.Read());
  return chooser.Added(values);
}

}  // namespace portcullis::migrate
