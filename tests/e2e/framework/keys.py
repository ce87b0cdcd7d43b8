"""The keys in the paths of registered webhooks, as docs/internals/server-internals.md describes them."""

import hmac
import re

KEY = re.compile(r"[-/]key([0-9a-f]{32})")
ANNOTATION = "portcullis/paths"


def path_of(hook):
    return hook["clientConfig"]["service"]["path"]


def without_key(path):
    return KEY.sub("", path)


def every_validation(secret):
    """Returns a path that no webhook has, which runs all validations without making the replica catch up first."""
    form = "/admit/validate/route.0%s.any.full"
    return form % ("-key" + hmac.digest(secret.encode(), (form % "").encode(), "sha256").hex()[:32])
