"""Answers the API server's requests for the logs of local Pods, as a kubelet does. So `kubectl logs` works for those Pods."""

import contextlib
import http.server
import ssl
import threading
import urllib.parse
from collections.abc import Iterator

from framework.whole_cluster.installation import WholeCluster
from framework.whole_cluster.isolation import LOCAL_PODS

ADDRESS, PORT = f"{LOCAL_PODS}.1", 10250


@contextlib.contextmanager
def serving(cluster: WholeCluster) -> Iterator[None]:
    class Kubelet(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urllib.parse.urlsplit(self.path)  # /containerLogs/NAMESPACE/POD/CONTAINER
            [pod] = (one for one in list(cluster.pods.values()) if one.name == url.path.split("/")[3])
            text, starts = pod.log.read_bytes(), pod.log_starts
            is_previous = urllib.parse.parse_qs(url.query).get("previous") == ["true"]
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(text[starts[-2] : starts[-1]] if is_previous else text[starts[-1] :])

    identity = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    identity.load_cert_chain(cluster.work / "pki/hook.crt", cluster.work / "pki/hook.key")
    with http.server.ThreadingHTTPServer((ADDRESS, PORT), Kubelet) as server:
        server.socket = identity.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        status = {
            "addresses": [{"type": "InternalIP", "address": ADDRESS}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": PORT}},
        }
        for node in cluster.items("/api/v1/nodes"):
            cluster.call("PATCH", f"/api/v1/nodes/{node['metadata']['name']}/status", {"status": status})
        try:
            yield
        finally:
            server.shutdown()
