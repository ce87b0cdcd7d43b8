"""A DeletingPolicy deletes nothing because of a service's failure, unless it reads the status."""

import contextlib
import http.server
import threading

from framework.objects import CEL, rules, thing, validating
from stage import config_map, require

from controllers.cases.cleanup_and_ttl import is_deleted
from controllers.cases.common import becomes, start


@contextlib.contextmanager
def service(answers):
    """Yields the address of a server that answers /NAME with the status and body in `answers[NAME]`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = answers[self.path[1:]]
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def deleting(name, condition):
    """Returns a policy that runs each second, for the ConfigMap of its own name."""
    spec = {
        "schedule": "* * * * * * *",
        "matchConstraints": rules() | {"objectSelector": {"matchLabels": {"policy": name}}},
        "conditions": [{"name": "unwanted", "expression": condition}],
    }
    return thing("DeletingPolicy", name, version=CEL, spec=spec)


def test_a_failed_call_deletes_nothing(site, ns):
    failures = {"down": (503, '{"error": "down"}'), "misrouted": (404, "{}"), "login": (200, "<html>Log in</html>")}
    answers = failures | {"unlisted": (200, '{"keep": []}'), "gone": (404, "{}")}
    objects = {name: config_map(name, ns, {"policy": name}) for name in answers}

    def deleted():
        return {name for name, o in objects.items() if is_deleted(site, o)}

    with service(answers) as host:
        get = f"http.Get('http://{host}/' + object.metadata.name)"
        unlisted = f"!(object.metadata.name in {get}.?keep.orValue([]))"
        replica = start(site, f"--allow-http={host}")
        site.put(*objects.values(), deleting("gone", f"{get}.statusCode == 404"))
        site.put(*(deleting(name, unlisted) for name in [*failures, "unlisted"]))
        for name in failures:
            require(
                f"the error of {name}, which says what to change",
                lambda name=name: any(
                    f"DeletingPolicy {name}" in line and "test statusCode" in line
                    for line in replica.log().splitlines()
                ),
            )
        becomes("only an answer, or a status that the policy reads, deletes", deleted, {"unlisted", "gone"})

        site.enact(validating("lenient", f"!http.Get('http://{host}/down').?blocked.orValue(false)"))
        site.expect("a validation keeps its fallback", config_map("c", ns))

        answers["down"] = answers["unlisted"]
        becomes("the policy goes on when the service is back", deleted, {"unlisted", "gone", "down"})
