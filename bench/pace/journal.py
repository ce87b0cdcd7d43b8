"""What a leader reads of the journal while it works off recorded creations."""

from large.engines import Portcullis
from large.harness import require, wait
from large.objects import namespace
from large.policies import note_requester
from large.site import LONGEST_STEP, Site

from .tenants import create_at_once

ONLY_RECORD = ["--controllers-role=webhook", "--controllers-account=system:serviceaccount:portcullis:portcullis"]


def bytes_read(site: Site, engine: Portcullis, count: int) -> int:
    """No leader runs while the Namespaces are created, so the backlog is the same on every machine."""
    command = engine.command
    site.stop()
    engine.command = command + ONLY_RECORD
    site.start()
    create_at_once(site, [namespace(f"of-{count}-{number}") for number in range(count)])
    site.stop()
    engine.command = command
    path, before = "/api/v1/configmaps?fieldSelector=metadata.name%3Drequester", site.proxy.bytes.copy()
    existing, posts = len(site.call("GET", path)["items"]), site.requests()["post configmaps"]
    site.start()
    wait(lambda: site.requests()["post configmaps"] >= posts + count, "the generated objects", LONGEST_STEP)
    site.settle()
    made = len(site.call("GET", path)["items"]) - existing
    require(made == count, f"{count} Namespaces got {made} objects")
    sent = site.proxy.bytes.copy() - before
    verbs = ", ".join(f"{verb} {sent[verb + ' secrets'] / 1e6:.3f} MB" for verb in ("get", "list", "watch", "patch"))
    print(f"    {count} waiting creations: {verbs}")
    return sent["get secrets"] + sent["list secrets"]


def journal(site: Site, count: int) -> None:
    """Portcullis works off recorded creations, first a tenth of the number and then all."""
    assert isinstance(site.engine, Portcullis)
    site.create(note_requester())
    site.start()
    site.settle()
    few, many = (bytes_read(site, site.engine, size) for size in (count // 10, count))
    print(f"    {many / few:.1f} times the bytes in gets and lists of Secrets")
