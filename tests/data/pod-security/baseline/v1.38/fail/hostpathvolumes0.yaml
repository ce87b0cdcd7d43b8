{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostpathvolumes0"}, "spec": {"containers": [{"name": "web", "image": "web:1"}], "volumes": [{"name": "v", "hostPath": {"path": "/"}}]}}
