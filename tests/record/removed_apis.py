"""The APIs that the newest Kubernetes has removed, but whose schemas stay built in because older clusters may have turned them on."""

import json
from typing import Any

from field_storage import module_directory

# Each API, with the release whose source supplies its schemas.
RELEASES = {"resource.k8s.io/v1beta1": "1.37.2"}


def published(api_version: str, path: str) -> Any:
    return json.loads((module_directory(f"k8s.io/kubernetes@v{RELEASES[api_version]}") / "api" / path).read_text())


def schemas(api_version: str) -> dict[str, Any]:
    """Returns the API's OpenAPI schemas by name, including the types that it shares with other APIs."""
    path = f"openapi-spec/v3/apis__{api_version.replace('/', '__')}_openapi.json"
    return dict(published(api_version, path)["components"]["schemas"])


def discovery(api_version: str) -> dict[str, Any]:
    """Returns the API's group as aggregated discovery lists it, with only this version."""
    name, _, version = api_version.partition("/")
    groups = published(api_version, "discovery/aggregated_v2.json")["items"]
    group = next(group for group in groups if group["metadata"].get("name") == name)
    return {**group, "versions": [one for one in group["versions"] if one["version"] == version]}
