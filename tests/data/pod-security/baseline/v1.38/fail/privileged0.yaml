{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "privileged0"}, "spec": {"containers": [{"name": "web", "image": "web:1", "securityContext": {"privileged": true}}]}}
