#include "migrate/observed_log.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"
#include "go/time.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::migrate {
namespace {

std::optional<std::int64_t> SecondsOfTime(std::string_view text) {
  const auto time = go::ParseRfc3339(text, go::TimeRules::kStrict);
  return time ? std::optional(time->seconds) : std::nullopt;
}

std::int64_t CreationSeconds(const Value& object) {
  return SecondsOfTime(MetadataField(object, "creationTimestamp")).value_or(0);
}

std::set<std::string> CommaSet(std::string_view text) {
  return {std::from_range, CommaItems(text)};
}

Value ServerStatusOf(const Value& pod) {
  for (const Value& status : doc::Items(MapAt(pod, "status"), "containerStatuses")) {
    if (status.StringAt("name") == "portcullis") return status;
  }
  return Value::EmptyMap();
}

}  // namespace

std::string ObservedRequest::DescribeObject() const {
  // The namespace of a request for a Namespace is that Namespace itself.
  const bool has_namespace = !ns.empty() && (kind != "Namespace" || !group.empty());
  return kind + " " + (has_namespace ? ns + "/" : "") + (name.empty() ? "(unnamed)" : name) +
         (sub_resource.empty() ? "" : " (" + sub_resource + ")");
}

void ObservedLog::AddGap(const std::string& text, std::optional<std::int64_t> end_seconds) {
  if (!end_seconds) {
    gaps_.push_back(text);
  } else if (*end_seconds >= since_seconds_) {
    gaps_.push_back(text + ". Requests until " + go::FormatRfc3339({.seconds = *end_seconds}) +
                    " may be missing");
  }
}

void ObservedLog::AddRequest(const Value& line, std::int64_t time_seconds) {
  const auto text = [&line](std::string_view name) { return std::string(line.StringAt(name)); };
  ObservedRequest request{.time = text("time"),
                          .time_seconds = time_seconds,
                          .uid = text("uid"),
                          .outcome = text("outcome"),
                          .policies = CommaSet(line.StringAt("causes", line.StringAt("policies"))),
                          .failing_open = CommaSet(line.StringAt("failingOpen")),
                          .operation = text("operation"),
                          .is_dry_run = doc::BoolAt(line, "dryRun"),
                          .kind = text("kind"),
                          .group = text("group"),
                          .version = text("version"),
                          .resource = text("resource"),
                          .sub_resource = text("subResource"),
                          .ns = text("namespace"),
                          .name = text("name"),
                          .object_uid = text("objectUID"),
                          .old_resource_version = text("oldResourceVersion"),
                          .new_digest = text("newDigest")};
  // Saved logs can overlap.
  if (!request.uid.empty() && !call_uids_.insert(request.uid).second) return;
  // Several webhooks can deny one request, and each logs a line. The lines of a creation can be
  // merged, because a retry gives the object a new UID. Those of other operations cannot.
  if (request.operation == "CREATE" && request.outcome == "deny" && !request.object_uid.empty()) {
    const auto [known, is_new] = creations_.try_emplace(request.object_uid, requests_.size());
    if (!is_new) {
      requests_[known->second].policies.merge(request.policies);
      requests_[known->second].failing_open.merge(request.failing_open);
      return;
    }
  }
  requests_.push_back(std::move(request));
}

ObservedLog::Extent ObservedLog::AddText(const std::string& source, std::string_view text) {
  Extent out;
  base::Arena arena;
  std::size_t number = 0;
  // The lines that cannot be read are one gap, which ends with the line after the last of them.
  std::size_t first_broken = 0;
  std::optional<std::int64_t> after_broken;
  for (const std::string_view written : base::Split(text, '\n')) {
    ++number;
    const std::size_t start = written.find('{');
    if (start == std::string_view::npos) continue;
    arena.Reset();
    const Value line = json::Parse(written.substr(start), arena).value_or({});
    const auto time = line.is_map() ? SecondsOfTime(line.StringAt("time")) : std::nullopt;
    if (!time) {
      if (first_broken == 0) first_broken = number;
      after_broken.reset();
      continue;
    }
    if (!after_broken) after_broken = time;
    if (!out.first_seconds) out.first_seconds = time;
    const std::string_view message = line.StringAt("message");
    if (message == "observing only: no request is denied or changed") {
      out.has_start = true;
    } else if (message == "log lines were dropped") {
      AddGap(source + ": the server has dropped " + std::to_string(doc::IntegerAt(line, "count")) +
                 " lines",
             time);
    } else if (message == "observed a request") {
      out.has_requests = true;
      if (*time >= since_seconds_) AddRequest(line, *time);
    }
  }
  if (first_broken != 0)
    AddGap(source + ": line " + std::to_string(first_broken) + " cannot be read", after_broken);
  return out;
}

base::Result<void> ObservedLog::AddFile(const std::string& path, std::string_view text) {
  ++sources_;
  if (const Extent read = AddText(path, text); read.has_start || read.has_requests) return {};
  base::Error error(base::ErrorCode::kInvalid, "the file has no line of an observing Portcullis");
  error.span.file = path;
  error.hint = "pass the server's log in JSON, one event on each line, as `kubectl logs` prints it";
  return error;
}

std::optional<std::int64_t> ObservedLog::AddContainer(background::ClusterClient& client,
                                                      const Value& pod, bool is_previous) {
  const std::string source = Describe(pod) + (is_previous ? ", before its restart" : "");
  const base::Result<std::string> text =
      client.GetText("/api/v1/namespaces/" + go::PathEscape(MetadataField(pod, "namespace")) +
                     "/pods/" + go::PathEscape(NameOf(pod)) + "/log?container=portcullis" +
                     (is_previous ? "&previous=true" : ""));
  if (!text.ok()) {
    // The log from before a restart is often gone, and has no request from after that restart.
    const Value running = MapAt(ServerStatusOf(pod), {"state", "running"});
    AddGap(source + ": " + text.error().message,
           is_previous ? SecondsOfTime(running.StringAt("startedAt")) : std::nullopt);
    return std::nullopt;
  }
  const Extent read = AddText(source, *text);
  if (!read.has_start)
    AddGap(source +
               ": its log lacks the line with which it began to observe, usually because "
               "the kubelet has rotated the log",
           read.first_seconds);
  return read.first_seconds;
}

base::Result<void> ObservedLog::AddReplicas(background::ClusterClient& client,
                                            const Portcullis& portcullis) {
  const auto refuse = [](std::string message, std::string hint) {
    base::Error error(base::ErrorCode::kNotFound, std::move(message));
    error.hint = std::move(hint);
    return error;
  };
  if (!portcullis.webhook || !portcullis.webhook->program().Switch("observe", false))
    return refuse("no Portcullis is observing in the namespace " + portcullis.ns,
                  "run observe.sh first, or pass saved logs with --log");
  if (portcullis.webhook->program().Flag("log-format", "json") != "json")
    return refuse("the log of Portcullis is not in JSON", "remove --log-format from extraArgs");
  base::Arena arena;
  PC_ASSIGN(const Value webhooks,
            client.Get("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/"
                       "portcullis",
                       arena));
  if (webhooks.is_null())
    return refuse("Portcullis has no webhooks, so it sees no requests",
                  "see `portcullis migrate status`");
  std::vector<Value> pods;
  PC_TRY(ListAll(client, "", "pods",
                 {.ns = portcullis.ns, .label_selector = "app.kubernetes.io/name=portcullis"},
                 [&](const Value& pod) { pods.push_back(doc::DeepCopy(arena, pod)); }));
  // A deleted Pod takes its log with it, and leaves no trace. So each Pod that is younger than the
  // webhooks may have replaced another. An autoscaler needs a moment to add the first replicas.
  constexpr std::int64_t kSecondsToScaleUp = 60;
  std::int64_t begun = CreationSeconds(webhooks);
  if (std::ranges::any_of(pods, [&](const Value& pod) { return CreationSeconds(pod) <= begun; }))
    begun += kSecondsToScaleUp;
  for (const Value& pod : pods) {
    const Value status = ServerStatusOf(pod);
    const std::int64_t restarts = doc::IntegerAt(status, "restartCount");
    const Value state = MapAt(status, "state");
    const bool has_run =
        restarts != 0 || state.Find("running") != nullptr || state.Find("terminated") != nullptr;
    std::optional<std::int64_t> start = CreationSeconds(pod);
    if (has_run) {
      ++sources_;
      const auto previous = restarts != 0 ? AddContainer(client, pod, true) : std::nullopt;
      const auto current = AddContainer(client, pod, false);
      start = previous ? previous : current;
    }
    if (restarts > 1)
      AddGap(Describe(pod) + ": it has restarted " + std::to_string(restarts) +
                 " times, and the kubelet keeps only the last two logs",
             start);
    if (CreationSeconds(pod) > begun)
      AddGap(Describe(pod) + ": it may have replaced another Pod, whose log is gone", start);
  }
  if (sources_ == 0)
    return refuse("no Pod of Portcullis has started", "see `portcullis migrate status`");
  return {};
}

}  // namespace portcullis::migrate
