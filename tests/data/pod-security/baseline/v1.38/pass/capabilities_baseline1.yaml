{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "capabilities1"}, "spec": {"containers": [{"name": "web", "image": "web:1", "securityContext": {"capabilities": {"add": ["CHOWN"]}}}]}}
