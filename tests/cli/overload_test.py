"""What `portcullis serve` answers when it lacks the time, the memory or the data for a verdict.

See docs/reference/server-guarantees/limits.md, and "When there is no verdict" in outages.md there.
"""

import base64
import contextlib
import json
import selectors

from framework.objects import classic, mutating, validating
from scenario import Scenario, dump
from serving import free_port
from standalone import PATIENCE, Server, post, review, wait_for

# Of this limit, an event loop has 1.3 MiB, a policy 4, a request 6, and all bodies have 4.
SMALL = ("--memory-limit=32MiB", "--max-body=1MiB")
HUNGRY = "lists.range(160000).size() > 0"  # takes 2.5 MiB
# With SMALL, this goes straight to the worker for costly requests.
LARGE = "b" * 200_000
LARGE_AND_SLOW = "a" * len(LARGE)  # for the policy `endless`
IGNORE = {"failurePolicy": "Ignore"}
GUARD = validating("guard", "object.data.a != 'bad'", **IGNORE)
# Webhooks that evaluate every policy, whatever its own failurePolicy.
FAILS = "validate/fail/route.0.any.full"
IGNORES = "validate/ignore/route.0.any.full"


def only_for(value):
    condition = {"name": "value", "expression": f"object.data.a.startsWith('{value}')"}
    return {"matchConditions": [condition]}


def endless(namespace=None, name="endless"):
    """Holds a worker for as long as it may, if the value is a long run of the letter a."""
    policy = validating(name, HUNGRY, namespace, **only_for("a"))
    search = {"expression": "object.data.a.findAll('a*b|a').size() > 0"}
    policy["spec"]["validations"] += [search] * 50
    return policy


def calling(port, **spec):
    return validating("calls", f"http.Get('http://127.0.0.1:{port}').ok == true", **spec)


def send(connection, value="1", path=FAILS, timeout="30s"):
    headers = {"Content-Type": "application/json"}
    target = f"/admit/{path}?timeout={timeout}"
    connection.request("POST", target, review(value), headers)


def receive(connection):
    """Returns "allowed" with the patched paths, "denied: TEXT", or "STATUS[, retry]: TEXT"."""
    answer = connection.getresponse()
    text = answer.read().decode().strip()
    if answer.status != 200:
        retry = ", retry" if "Retry-After" in answer.headers else ""
        return f"{answer.status}{retry}: {text}"
    response = json.loads(text)["response"]
    if not response["allowed"]:
        return "denied: " + response["status"]["message"]
    patch = json.loads(base64.b64decode(response.get("patch", "")) or "[]")
    return " ".join(["allowed", *sorted(step["path"] for step in patch)])


def first_answer(connections):
    with selectors.DefaultSelector() as selector:
        for connection in connections:
            selector.register(connection.sock, selectors.EVENT_READ, connection)
        ready = selector.select(PATIENCE)
    return receive(ready[0][0].data) if ready else "no answer"


class Served(Scenario):
    def serve(self, policies, *flags):
        files = {"all": dump(*policies)}
        flags = ("--client-timeout=1h", *flags)
        self.server = self.enterContext(Server(self.id(), files, *flags, threads=1))

    def connect(self):
        """The probe reads what follows the handshake, so only an answer makes the socket readable."""
        connection = self.enterContext(self.server.connection())
        self.server.get("/livez", connection)
        return connection

    def ask(self, *arguments, **options):
        with self.server.connection() as connection:
            send(connection, *arguments, **options)
            return receive(connection)

    def unanswered(self, reason):
        name = f'portcullis_unanswered_requests_total{{reason="{reason}"}}'
        return self.server.metric(name)

    def assert_left_out(self, policy, problem):
        entry = f'"policy":"{policy}","problem":"{problem}'
        self.assertTrue(wait_for(lambda: entry in self.server.log()), self.server.log())


class Memory(Served):
    TOGETHER = (
        "the matching policies together exceed the memory budget of 6 MiB for one request; "
        "raise the server's memory limit"
    )

    def serve_mutations(self, **spec):
        """Any two of them fit into a request."""
        patch = "[JSONPatch{op: 'add', path: '/data/%s', value: string(%s)}]"
        policies = [mutating(name, patch % (name, HUNGRY), **spec) for name in "pqr"]
        self.serve(policies, *SMALL)

    def test_a_fail_mutation_that_does_not_fit_leaves_no_verdict(self):
        self.serve_mutations()
        self.assertEqual(self.ask(path="mutate/fail/q/r"), "allowed /data/q /data/r")
        self.assertEqual(self.ask(path="mutate/fail"), f"503: MutatingPolicy r could not be evaluated: {self.TOGETHER}")
        self.assertEqual(self.unanswered("memory"), 1)

    def test_an_ignore_mutation_that_does_not_fit_loses_no_other_patch(self):
        self.serve_mutations(**IGNORE)
        self.assertEqual(self.ask(path="mutate/ignore"), "allowed /data/p /data/q")
        self.assert_left_out("r", self.TOGETHER)

    def test_a_validation_that_does_not_fit_lifts_no_denial(self):
        policies = [validating(name, f"!({HUNGRY})", **IGNORE) for name in "pqr"]
        self.serve(policies, *SMALL)
        self.assertRegex(self.ask(path=IGNORES), "^denied.*p says no.*q says no")
        self.assert_left_out("r", self.TOGETHER)

    def test_unfinished_bodies_share_one_budget(self):
        self.serve([GUARD], *SMALL)
        value = "b" * 900_000
        body = review(value)
        headers = {"Content-Type": "application/json", "Content-Length": len(body)}
        connections = [self.connect() for _ in range(5)]
        for connection in connections:
            with contextlib.suppress(OSError):  # the refusal may come first
                connection.request("POST", "/admit/validate", body[:-1], headers)
        self.assertEqual(first_answer(connections), "503, retry: too many large requests at once")
        self.assertGreater(self.unanswered("memory"), 0)
        self.assertRegex(self.ask("bad"), "^denied.*guard says no")
        for connection in connections:
            connection.close()
        self.assertTrue(wait_for(lambda: self.ask(value) == "allowed", ignore=[OSError]))


class Queues(Served):
    BUSY = "too many costly requests are waiting"

    def hold_the_worker_of_tenants(self):
        def is_held():
            """Only a request that has waited for that worker can name its costly policy."""
            send(self.connect(), LARGE_AND_SLOW)
            answer = self.ask(LARGE_AND_SLOW, timeout="2s")
            return f"could not be evaluated: {self.BUSY}" in answer

        self.assertTrue(wait_for(is_held))

    def test_a_large_request_that_gets_no_worker_has_no_verdict(self):
        self.serve([endless(), GUARD], *SMALL)
        self.assertEqual(self.ask(LARGE), "allowed")
        send(self.connect(), LARGE_AND_SLOW)
        for path in FAILS, IGNORES:

            def refusal(path=path):
                """None if this request has overtaken the endless one."""
                answer = self.ask(LARGE, path, "10ms")
                return None if answer == "allowed" else answer

            self.assertEqual(wait_for(refusal), f"503, retry: {self.BUSY}")
        self.assertEqual(self.unanswered("overload"), 2)
        self.assertRegex(self.ask("bad"), "^denied.*guard says no")

    def test_a_full_queue_of_tenants_costs_only_the_costly_policy(self):
        policies = [
            endless("default"),
            validating("lenient", HUNGRY, "default", **only_for("lenient"), **IGNORE),
            validating("beside", HUNGRY, "default", **only_for("bad")),
            validating("audit", HUNGRY, **only_for("x"), validationActions=["Audit"]),
            validating("wide", f"!({HUNGRY})", **only_for("wide")),
            GUARD,
        ]
        self.serve(policies, *SMALL)
        connections = [self.connect() for _ in range(65)]  # 64 may wait
        self.hold_the_worker_of_tenants()
        for connection in connections:
            send(connection, "a" * 30_000)
        busy = f"^503, retry: .* %s could not be evaluated: {self.BUSY}"
        self.assertRegex(first_answer(connections), busy % "endless")
        self.assertEqual(self.ask("lenient", FAILS), "allowed")
        self.assert_left_out("lenient", self.BUSY)
        self.assertRegex(self.ask("lenient", IGNORES), busy % "lenient")
        self.assertEqual(self.ask("x"), "allowed")
        self.assert_left_out("audit", self.BUSY)
        self.assertRegex(self.ask("bad"), "^denied.*guard says no")
        self.assert_left_out("beside", self.BUSY)
        self.assertRegex(self.ask("wide"), "^denied.*wide says no")

    def test_a_large_request_does_not_bring_a_tenant_to_the_other_workers(self):
        wide = validating("wide", f"!({HUNGRY})", **only_for("wide"), **IGNORE)
        self.serve([endless("default"), wide], *SMALL)
        self.hold_the_worker_of_tenants()
        self.assertRegex(self.ask("wide", IGNORES), "^denied.*wide says no")

    def test_a_large_request_waits_only_once_for_the_worker_of_tenants(self):
        tenants = [endless("default", f"endless-{i}") for i in range(20)]
        wide = validating("wide", "!object.data.a.endsWith('!')", **IGNORE)
        self.serve([*tenants, wide], *SMALL)
        self.hold_the_worker_of_tenants()
        answer = self.ask(LARGE_AND_SLOW + "!", IGNORES, "6s")
        self.assertRegex(answer, "^denied.*wide says no")

    def test_the_policies_of_a_busy_tenant_share_one_line_of_the_log(self):
        policies = [endless("default", f"endless-{i}") for i in range(20)]
        self.serve([policy | {"spec": policy["spec"] | IGNORE} for policy in policies], *SMALL)
        for _ in range(70):  # 64 may wait
            send(self.connect(), LARGE_AND_SLOW[:30_000])
        summary = f"{self.BUSY}; further policies of the namespace that were left out: 19"
        self.assertTrue(wait_for(lambda: summary in self.server.log()), self.server.log())

    def test_connections_over_the_limit_are_closed(self):
        self.serve([GUARD], "--max-connections=2")
        # The connection of the readiness probe counts for a moment longer.
        held = [wait_for(self.connect, ignore=[OSError]) for _ in range(2)]
        self.assertRaises(OSError, self.connect)
        counted = "portcullis_turned_away_connections_total 0\n"
        self.assertTrue(wait_for(lambda: counted not in self.server.get("/metrics", held[0])[1]))
        send(held[1], "bad")
        self.assertRegex(receive(held[1]), "^denied.*guard says no")
        held[1].close()
        self.assertTrue(wait_for(self.server.ready))


class Deadline(Served):
    """A timeout of one nanosecond has passed on any machine."""

    LATE = "503, retry: the request could not be evaluated in time"

    def test_a_fail_policy_leaves_no_verdict(self):
        self.serve([calling(free_port())], "--allow-http=127.0.0.1")
        self.assertEqual(self.ask(timeout="1ns"), self.LATE)
        self.assertEqual(self.unanswered("overload"), 1)

    def test_an_ignore_policy_is_left_to_the_api_server(self):
        self.serve([calling(free_port(), **IGNORE)], "--allow-http=127.0.0.1")
        self.assertEqual(self.ask(path=IGNORES, timeout="1ns"), self.LATE)
        self.assertEqual(self.unanswered("overload"), 1)


class OutdatedIgnoreWebhook(Served):
    """Its path has a revision that the server lacks, and names a policy that is gone."""

    PATH = "validate/ignore/route.abc.any.full/gone"

    def test_it_enforces_fail_policies_too(self):
        self.serve([classic("new")])
        self.assertRegex(self.ask(path=self.PATH), "(?s)^denied.*new says no")
        self.assertEqual(self.ask(path=IGNORES + "/gone"), "allowed")

    def test_a_failed_classic_lookup_is_left_to_the_fail_webhook(self):
        call = {"service": {"url": f"http://127.0.0.1:{free_port()}"}}
        check = {"pattern": {"data": {"a": "{{ answer }}"}}}
        policy = classic("calls", check, context=[{"name": "answer", "apiCall": call}])
        self.serve([policy, GUARD], "--allow-http=127.0.0.1")
        for path in self.PATH, FAILS:
            self.assertRegex(self.ask(path=path), "^500: ClusterPolicy calls could not")
        self.assertEqual(self.unanswered("lookup"), 2)
        self.assertRegex(self.ask("bad", self.PATH), "(?s)^denied.*guard says no")
        # A webhook that is not outdated has no other to rely on.
        self.assertRegex(self.ask(path=IGNORES), "(?s)^denied.*calls")

    def test_a_failed_cel_lookup_denies(self):
        self.serve([calling(free_port())], "--allow-http=127.0.0.1")
        self.assertRegex(self.ask(path=self.PATH), "^denied.*calls.*refused")
        self.assertRegex(self.ask(), "^500: ValidatingPolicy calls could not")


class Malformed(Served):
    def test_an_object_that_is_no_map_is_never_admitted(self):
        self.serve([validating("any", "true")])
        connection = self.connect()
        for field, which in ("object", "new"), ("oldObject", "old"):
            for value, name in (True, "bool"), ([], "array"), (1, "number"):
                body = json.loads(review())
                body["request"][field] = value
                text = post(connection, json.dumps(body))[1].decode()
                self.assertRegex(text, f"convert {which} raw.*unmarshal {name}")
                self.assertNotIn('"allowed":true', text)
        self.assertEqual(self.unanswered("malformed"), 6)
