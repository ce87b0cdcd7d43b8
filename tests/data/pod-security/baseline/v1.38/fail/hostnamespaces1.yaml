{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostnamespaces1"}, "spec": {"containers": [{"name": "web", "image": "web:1"}], "hostIPC": true}}
