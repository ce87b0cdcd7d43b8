"""Collections in memory, for clusters that are too large for a small machine's API server."""

import bisect
import collections
import dataclasses
import itertools
import json
import queue
import re
import threading
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterator

from .objects import Json, encode

Key = tuple[str, str]  # namespace, name
PATH = re.compile(r"/(?:api|apis/[^/]+)/[^/]+(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?")


@dataclasses.dataclass(slots=True)
class Entry:
    labels: dict[str, str]
    text: Callable[[bool], bytes]  # returns the JSON, or only its metadata if given True

    @staticmethod
    def of(document: Json) -> Entry:
        whole = encode(document)
        return Entry(
            document["metadata"].get("labels") or {},
            lambda metadata_only: encode({"metadata": json.loads(whole)["metadata"]}) if metadata_only else whole,
        )


Event = tuple[int, bytes, Key, Entry]  # resourceVersion, type, and the object


class Request:
    def __init__(self, method: str, target: str, headers: dict[str, str], body: bytes) -> None:
        self.method, self.target, self.headers, self.body = (method, target, headers, body)
        path, _, query = target.partition("?")
        self.query = dict(urllib.parse.parse_qsl(query))
        found = PATH.match(path)
        self.namespace, self.resource, self.name = found.groups("") if found else ("", "discovery", "")
        self.metadata_only = "PartialObjectMetadata" in headers.get("accept", "")
        self.wanted_name = self.query.get("fieldSelector", "").partition("=")[2]
        self.label, _, self.value = self.query.get("labelSelector", "").partition("=")
        reads = "watch" if "watch" in self.query else "get" if self.name else "list"
        self.verb = reads if method == "GET" else "dry-run" if "dryRun" in self.query else method.lower()

    def selects(self, key: Key, entry: Entry) -> bool:
        has_label = not self.label or (self.label in entry.labels and self.value in ("", entry.labels[self.label]))
        return has_label and self.namespace in ("", key[0]) and self.wanted_name in ("", key[1])


class Collection:
    """Stores one resource in memory, without admission, defaults, conflicts or snapshots. Selectors have one term."""

    versions = itertools.count(10_000_000)

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.entries: dict[Key, Entry] = {}
        self.keys: list[Key] = []
        self.history: collections.deque[Event] = collections.deque(maxlen=20_000)
        self.watchers: list[queue.SimpleQueue[Event]] = []

    def set(self, key: Key, entry: Entry) -> None:
        with self.lock:
            if is_new := key not in self.entries:
                bisect.insort(self.keys, key)
            self.entries[key] = entry
            self.announce(b"ADDED" if is_new else b"MODIFIED", key, entry)

    def announce(self, change: bytes, key: Key, entry: Entry) -> None:
        self.history.append((next(self.versions), change, key, entry))
        for watcher in self.watchers:
            watcher.put(self.history[-1])

    def has_sent_all(self) -> bool:
        with self.lock:
            return all(watcher.empty() for watcher in self.watchers)

    def page(self, request: Request) -> bytes:
        version, namespace, name = request.query.get("continue", f"{next(self.versions)}/{request.namespace}/").split(
            "/"
        )
        metadata, limit = ({"resourceVersion": version}, int(request.query.get("limit", -1)))
        items: list[bytes] = []
        for at in range(bisect.bisect_left(self.keys, (namespace, name)), len(self.keys)):
            key = self.keys[at]
            if request.namespace not in ("", key[0]):
                break
            if len(items) == limit:
                metadata["continue"] = "/".join((version, *key))
                break
            if request.selects(key, self.entries[key]):
                items.append(self.entries[key].text(request.metadata_only))
        return b'{"kind":"List","metadata":%s,"items":[%s]}' % (encode(metadata), b",".join(items))

    def watch(self, request: Request) -> Iterator[bytes]:
        events: queue.SimpleQueue[Event] = queue.SimpleQueue()
        end, since = (time.monotonic() + int(request.query["timeoutSeconds"]), int(request.query["resourceVersion"]))
        with self.lock:
            for event in self.history:
                if event[0] > since + 1:
                    events.put(event)
            self.watchers.append(events)
        try:
            while (left := end - time.monotonic()) > 0:
                _, change, key, entry = events.get(timeout=left)
                if request.selects(key, entry):
                    yield b'{"type":"%s","object":%s}\n' % (change, entry.text(request.metadata_only))
        except queue.Empty:
            pass
        finally:
            with self.lock:
                self.watchers.remove(events)

    def write(self, request: Request) -> tuple[int, bytes]:
        document, now = json.loads(request.body), time.strftime("%FT%TZ", time.gmtime())
        metadata = document["metadata"]
        key = (request.namespace, metadata["name"])
        if request.method == "POST":
            if key in self.entries:
                return 409, encode({"kind": "Status", "code": 409, "reason": "AlreadyExists"})
            metadata |= {"uid": str(uuid.uuid4()), "creationTimestamp": now}
        metadata["managedFields"] = [
            {"manager": request.query.get("fieldManager", "kubectl"), "operation": "Update", "time": now}
        ]
        if request.verb != "dry-run":
            metadata["resourceVersion"] = str(next(self.versions))
            self.set(key, Entry.of(document))
        return 200, encode({"metadata": metadata} if request.metadata_only else document)

    def answer(self, request: Request) -> tuple[int, bytes]:
        key = (request.namespace, request.name)
        with self.lock:
            if request.verb == "list":
                return 200, self.page(request)
            if request.name and key not in self.entries:
                return 404, encode(
                    {"kind": "Status", "code": 404, "reason": "NotFound", "details": {"name": request.name}}
                )
            if request.method in ("POST", "PUT"):
                return self.write(request)
            entry = self.entries[key]
            if request.method == "DELETE":
                del self.entries[key], self.keys[bisect.bisect_left(self.keys, key)]
                last = json.loads(entry.text(False))
                last["metadata"]["resourceVersion"] = str(next(self.versions))
                self.announce(b"DELETED", key, Entry.of(last))
            return (405, b"{}") if request.method == "PATCH" else (200, entry.text(request.metadata_only))
