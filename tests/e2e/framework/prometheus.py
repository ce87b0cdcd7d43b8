"""Debian's Prometheus, configured from the chart's monitors and rules as the Prometheus Operator would."""

import base64
import contextlib
import http.client
import json
import re
import shutil
import subprocess
import tempfile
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
    """Scrapes Pods each second, ready or not. Alerts wait three seconds, and look back eight, instead of minutes."""

    def __init__(self, cluster, objects):
        self.cluster, self.port = cluster, stage.free_port()
        self.folder = cluster.folder / f"prometheus-{self.port}"
        self.folder.mkdir()
        self.monitors = [o for o in objects if o["kind"] in ("ServiceMonitor", "PodMonitor")]
        [rules] = [o["spec"] for o in objects if o["kind"] == "PrometheusRule"]
        for rule in rules["groups"][0]["rules"]:
            rule.update({"for": "3s", "expr": re.sub(r"(\[|offset )\d+[mh]", r"\g<1>8s", rule["expr"])})
        (self.folder / "rules").write_text(json.dumps(rules))
        api_server = {
            "job_name": "apiserver",
            "scheme": "https",
            "tls_config": {"insecure_skip_verify": True},
            "authorization": {"credentials": "admintoken"},
            "scrape_interval": "2s",
            "file_sd_configs": [{"files": ["apiserver.json"]}],
            "metric_relabel_configs": [
                {"action": "keep", "source_labels": ["__name__"], "regex": "apiserver_admission_.*"}
            ],
        }
        (self.folder / "config").write_text(
            json.dumps(
                {
                    "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
                    "rule_files": ["rules"],
                    "scrape_configs": [api_server, *map(self.scrape_config, self.monitors)],
                }
            )
        )

    def scrape_config(self, monitor):
        [endpoint] = monitor["spec"].get("endpoints") or monitor["spec"]["podMetricsEndpoints"]
        tls = snake_case(endpoint["tlsConfig"])
        if secret := tls.pop("ca", {}).get("secret"):
            data = self.cluster.api.req(
                "GET", f"/api/v1/namespaces/{monitor['metadata']['namespace']}/secrets/{secret['name']}"
            )[2]["data"]
            (self.folder / "ca").write_bytes(base64.b64decode(data[secret["key"]]))
            tls["ca_file"] = "ca"
        return {
            "job_name": monitor["kind"],
            "scheme": endpoint["scheme"],
            "metrics_path": endpoint["path"],
            "tls_config": tls,
            "honor_labels": endpoint.get("honorLabels", False),
            "file_sd_configs": [{"files": [monitor["kind"] + ".json"]}],
            "metric_relabel_configs": list(map(snake_case, endpoint["metricRelabelings"])),
        }

    def discover(self, pods):
        """`pods`: the labels and the port of each."""
        for monitor in self.monitors:
            name, namespace = monitor["metadata"]["name"], monitor["metadata"]["namespace"]
            added = (
                {"job": name, "service": name}
                if monitor["kind"] == "ServiceMonitor"
                else {"job": f"{namespace}/{name}"}
            )
            added |= {"namespace": namespace, "container": "portcullis", "endpoint": "webhook"}
            targets = [
                {"targets": [f"127.0.0.1:{port}"], "labels": added | {"pod": f"{name}-{port}"}}
                for labels, port in pods
                if monitor["spec"]["selector"]["matchLabels"].items() <= labels.items()
            ]
            self.set_targets(monitor["kind"], targets)

    def set_targets(self, job, targets):
        (self.folder / "new").write_text(json.dumps(targets))
        (self.folder / "new").rename(self.folder / f"{job}.json")

    @contextlib.contextmanager
    def scraping_the_api_server(self):
        """Its page is too costly to read all the time."""
        self.set_targets("apiserver", [{"targets": [f"127.0.0.1:{stage.server.PORTS.api}"]}])
        yield
        self.set_targets("apiserver", [])

    @contextlib.contextmanager
    def running(self):
        command = [
            find("prometheus"),
            f"--config.file={self.folder}/config",
            f"--storage.tsdb.path={self.folder}/data",
            f"--web.listen-address=127.0.0.1:{self.port}",
        ]
        with (
            open(self.folder / "log", "w") as log,
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=log) as process,
        ):
            try:
                yield self
            finally:
                process.kill()

    def query(self, expression):
        """The labels and value of each series; none while Prometheus starts. An invalid query raises an error."""
        with (
            contextlib.suppress(ConnectionError),
            contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection,
        ):
            connection.request("GET", "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
            response = connection.getresponse()
            if response.status != 503:
                answer = json.load(response)
                assert answer["status"] == "success", (expression, answer)
                return [(series["metric"], float(series["value"][1])) for series in answer["data"]["result"]]
        return []

    def alerts(self):
        return {
            labels["alertname"].removeprefix("Portcullis") for labels, _ in self.query('ALERTS{alertstate="firing"}')
        }
