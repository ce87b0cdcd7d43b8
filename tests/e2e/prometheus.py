"""Debian's Prometheus, configured from the chart's monitors and rules as the Prometheus Operator would."""
import base64
import contextlib
import http.client
import json
import re
import shutil
import tempfile
import threading
import urllib.parse

import stage
from operators import run


def find(name):
    """`prometheus` or `promtool`; None if there is none. Debian's package is only unpacked, because installing it starts a server."""
    root = stage.CACHE / "prometheus"
    for package in (name, "prometheus", None):
        if found := shutil.which(name) or shutil.which(name, path=root / "usr/bin"):
            return found
        if package:
            stage.CACHE.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory() as download:
                run(["sh", "-c", 'apt-get download "$2" && dpkg-deb -x ./*.deb "$1"', "-", root, package], cwd=download)
    return None


def snake_case(fields):
    return {re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), name): value for name, value in fields.items()}


class Prometheus:
    """Scrapes the Pods of a whole cluster each second, ready or not. Alerts wait three seconds instead of minutes."""

    def __init__(self, cluster, objects):
        self.cluster, self.port, self.stopped = cluster, stage.free_port(), threading.Event()
        self.folder = cluster.work / f"prometheus-{self.port}"
        self.folder.mkdir()
        self.monitors = [o for o in objects if o["kind"] in ("ServiceMonitor", "PodMonitor")]
        [rules] = [o["spec"] for o in objects if o["kind"] == "PrometheusRule"]
        for rule in rules["groups"][0]["rules"]:
            rule["for"] = "3s"
        (self.folder / "rules").write_text(json.dumps(rules))
        (self.folder / "config").write_text(json.dumps({"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules"],
                                                        "scrape_configs": [self.scrape_config(monitor) for monitor in self.monitors]}))

    def scrape_config(self, monitor):
        [endpoint] = monitor["spec"].get("endpoints") or monitor["spec"]["podMetricsEndpoints"]
        tls = snake_case(endpoint["tlsConfig"])
        if secret := tls.pop("ca", {}).get("secret"):
            data = self.cluster.call("GET", f"/api/v1/namespaces/{monitor['metadata']['namespace']}/secrets/{secret['name']}")["data"]
            (self.folder / "ca").write_bytes(base64.b64decode(data[secret["key"]]))
            tls["ca_file"] = "ca"
        return {"job_name": monitor["kind"], "scheme": endpoint["scheme"], "metrics_path": endpoint["path"], "tls_config": tls,
                "honor_labels": endpoint.get("honorLabels", False), "file_sd_configs": [{"files": [monitor["kind"] + ".json"]}],
                "metric_relabel_configs": list(map(snake_case, endpoint["metricRelabelings"]))}

    def targets(self, monitor):
        name, namespace = monitor["metadata"]["name"], monitor["metadata"]["namespace"]
        labels = {"job": name, "service": name} if monitor["kind"] == "ServiceMonitor" else {"job": f"{namespace}/{name}"}
        return [{"targets": [f"{pod.address}:{pod.container['ports'][0]['containerPort']}"],
                 "labels": labels | {"namespace": namespace, "pod": pod.name, "container": pod.container["name"], "endpoint": "webhook"}}
                for pod in self.cluster.replicas() if monitor["spec"]["selector"]["matchLabels"].items() <= pod.pod["metadata"]["labels"].items()]

    def discover(self):
        while not self.stopped.wait(0.5):
            for monitor in self.monitors:
                file, text = self.folder / f"{monitor['kind']}.json", json.dumps(self.targets(monitor))
                if not file.exists() or file.read_text() != text:
                    (self.folder / "new").write_text(text)
                    (self.folder / "new").rename(file)

    @contextlib.contextmanager
    def running(self):
        threading.Thread(target=self.discover, daemon=True).start()
        command = [find("prometheus"), f"--config.file={self.folder}/config", f"--storage.tsdb.path={self.folder}/data",
                   f"--web.listen-address=127.0.0.1:{self.port}"]
        try:
            with self.cluster.process(command, self.folder / "log"):
                yield self
        finally:
            self.stopped.set()

    def query(self, expression):
        """The labels and value of each series; none while Prometheus starts. An invalid query raises an error."""
        with contextlib.suppress(ConnectionError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request("GET", "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
            response = connection.getresponse()
            if response.status != 503:
                answer = json.load(response)
                assert answer["status"] == "success", (expression, answer)
                return [(series["metric"], float(series["value"][1])) for series in answer["data"]["result"]]
        return []

    def alerts(self):
        return {labels["alertname"].removeprefix("Portcullis") for labels, _ in self.query('ALERTS{alertstate="firing"}')}
