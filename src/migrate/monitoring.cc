#include "migrate/monitoring.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "match/match_resources.h"

namespace portcullis::migrate {
namespace {

constexpr std::string_view kMonitoringGroup = "monitoring.coreos.com";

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
    PC_TRY(ChooseAlerts());
    return ListAll(survey_.client, "", "configmaps",
                   {.label_selector = "grafana_dashboard", .page_size = 10},
                   [this](const Value& dashboards) { CheckDashboards(dashboards); });
  }

  Value Added(const Value& values) const {
    doc::MapBuilder out(values);
    if (!monitor_.is_null()) out.Set("serviceMonitor", monitor_);
    if (!dashboard_.is_null()) out.Set("grafanaDashboard", dashboard_);
    if (!rule_labels_.is_null())
      out.Set("prometheusRule",
              MapWithoutUnset(arena_, {{"enabled", Value::Bool(true)},
                                       {"labels", rule_labels_},
                                       {"extraRules", doc::MakeList(arena_, rules_)}}));
    return out.Build(arena_);
  }

 private:
  // Returns the metrics, labels and scrape targets in a PromQL query that Portcullis lacks.
  std::set<std::string> Missing(std::string_view query) const {
    return MissingIn(query, targets_, {kyverno_.ns, survey_.found.portcullis.ns});
  }

  // Enables the alerts of Portcullis. It gives them the labels of the first existing PrometheusRule
  // that a Prometheus selects, and prefers the rules about Kyverno.
  base::Result<void> ChooseAlerts() {
    const auto add_finding = [this](const std::string& message) {
      findings_.Attention("monitoring", "Alerts", message);
    };
    if (monitor_.is_null() && !labels_of_kyverno_rules_.empty() &&
        !doc::BoolAt(survey_.own_values, {"prometheusRule", "enabled"}))
      add_finding(
          "you have rules about Kyverno, but no monitor that the plan could copy. To be alerted "
          "when Portcullis is down, enable serviceMonitor and prometheusRule in my-values.yaml");
    if (monitor_.is_null() && rules_.empty()) return {};
    if (survey_.client.resources()->Find(kMonitoringGroup, {}, "prometheusrules") == nullptr) {
      add_finding(
          "the cluster has no PrometheusRules. To be alerted when Portcullis is down, load "
          "alerts.yaml of its chart wherever you keep your rules");
      return {};
    }
    std::vector<Value> choices = labels_of_kyverno_rules_;
    choices.insert(choices.end(), labels_of_other_rules_.begin(), labels_of_other_rules_.end());
    choices.push_back(MapAt(monitor_, "labels"));
    bool has_prometheus = false;
    auto chosen = choices.end();
    PC_TRY(ListAll(survey_.client, kMonitoringGroup, "prometheuses", {}, [&](const Value& one) {
      has_prometheus = true;
      const Value given = FieldAt(one, {"spec", "ruleSelector"});
      if (!given.is_map()) return;  // Without a ruleSelector, a Prometheus loads no rules.
      const match::LabelSelector selector = match::LabelSelector::Compile(given);
      chosen = std::find_if(choices.begin(), chosen,
                            [&](const Value& labels) { return selector.Matches(labels); });
    }));
    rule_labels_ = chosen == choices.end() ? choices.front() : *chosen;
    if (has_prometheus && chosen == choices.end() &&
        FieldAt(survey_.own_values, {"prometheusRule", "labels"}).is_null())
      add_finding(
          "no Prometheus would load the alerts of Portcullis; put the labels of its ruleSelector "
          "into prometheusRule.labels in my-values.yaml");
    findings_.Note("monitoring-copied", "Alerts",
                   "values.yaml enables those of Portcullis, such as PortcullisDown. Check that "
                   "Prometheus loads rules from the namespace " +
                       survey_.found.portcullis.ns + ", and that they are routed to somebody");
    return {};
  }

  // Records a Service or Deployment of Kyverno that Prometheus may scrape, and appends its labels
  // to `labels`. `scraped` is the Service itself, or the Pod template.
  void AddTarget(const Value& object, const Value& scraped, std::vector<Value>& labels) {
    targets_.insert(NameOf(object));
    labels.push_back(doc::DeepCopy(arena_, LabelsOf(scraped)));
    if (AnnotationOf(scraped, "prometheus.io/scrape") == "true")
      findings_.Attention("monitoring", "prometheus.io/scrape",
                          "Prometheus finds Kyverno by this annotation. Set it in podAnnotations, "
                          "with prometheus.io/scheme: https and the containerPort",
                          Describe(object));
  }

  // Returns the labels by which Prometheus may select this object. It leaves out the labels of
  // Kyverno's chart and of deployment tools.
  Value SelectingLabels(const Value& object) const {
    doc::MapBuilder out;
    for (const auto& [key, value] : LabelsOf(object).as_map()) {
      const std::string_view name = key.as_string();
      const bool is_of_chart = kyverno_.Owns(object) && name.starts_with("app.kubernetes.io/");
      if (!is_of_chart && name != "app.kubernetes.io/managed-by" && !name.starts_with("helm.sh/") &&
          !name.contains(".fluxcd.io/") && !name.contains("argoproj.io/"))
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
    const auto add_finding = [&](std::string message) {
      findings_.Attention("monitoring", "ServiceMonitors", std::move(message), Describe(monitor));
    };
    if (!doc::DataEqual(monitor_, planned))
      return add_finding("these differ from the one whose labels and relabelings values.yaml has");
    findings_.Note("monitoring-copied", "ServiceMonitors",
                   "values.yaml enables serviceMonitor with their labels, interval and relabelings",
                   Describe(monitor));
    if (MetadataField(monitor, "namespace") != kyverno_.ns)
      add_finding("the chart's monitors are in the namespace " + survey_.found.portcullis.ns +
                  "; check that Prometheus looks there");
    for (const std::string_view field : {"relabelings", "metricRelabelings"}) {
      if (std::ranges::any_of(doc::Items(endpoint, field),
                              [](const Value& rule) { return rule.StringAt("action") == "keep"; }))
        add_finding("a relabeling keeps only some series; check that it keeps those of Portcullis");
    }
  }

  void AddRules(const Value& object) {
    if (MetadataField(object, "namespace") == survey_.found.portcullis.ns &&
        NameOf(object) == "portcullis")
      return;
    const bool is_kyvernos = kyverno_.Owns(object);
    bool is_about_kyverno = is_kyvernos;
    for (const Value& group : doc::Items(MapAt(object, "spec"), "groups")) {
      for (const Value& rule : doc::Items(group, "rules")) {
        if (is_kyvernos) rules_.push_back(doc::DeepCopy(arena_, rule));
        const std::set<std::string> missing = Missing(rule.StringAt("expr"));
        is_about_kyverno =
            is_about_kyverno || !missing.empty() || ReadsKyvernoMetric(rule.StringAt("expr"));
        if (missing.empty()) continue;
        findings_.Attention("metric-missing", Describe(object),
                            std::string("the rule ")
                                .append(rule.StringAt("alert", rule.StringAt("record")))
                                .append(" uses " + base::Join(missing))
                                .append(", which Portcullis does not have"));
      }
    }
    // Argo CD may prune whatever has the instance label of one of its Applications.
    (is_about_kyverno ? labels_of_kyverno_rules_ : labels_of_other_rules_)
        .push_back(
            doc::WithoutEntry(arena_, SelectingLabels(object), "app.kubernetes.io/instance"));
    if (!is_kyvernos) return;
    findings_.Note("monitoring-copied", "PrometheusRules", "values.yaml has their rules",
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
        is_about_kyverno = is_about_kyverno || ReadsKyvernoMetric(value.as_string());
        missing.merge(Missing(value.as_string()));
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
  std::vector<Value> services_;  // the labels of Kyverno's Services
  std::vector<Value> pods_;      // the labels of Kyverno's Pods
  Value monitor_;
  Value dashboard_;
  std::vector<Value> labels_of_kyverno_rules_;
  std::vector<Value> labels_of_other_rules_;
  Value rule_labels_;  // The labels for the alerts of Portcullis. It is null if they stay disabled.
  std::vector<Value> rules_;
};

}  // namespace

base::Result<Value> WithMonitoring(const Survey& survey, const Value& values, base::Arena& arena,
                                   Findings& findings) {
  MonitoringChooser chooser(survey, arena, findings);
  PC_TRY(chooser.Read());
  return chooser.Added(values);
}

}  // namespace portcullis::migrate
