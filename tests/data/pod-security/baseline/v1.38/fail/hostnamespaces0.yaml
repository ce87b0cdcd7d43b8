{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostnamespaces0"}, "spec": {"containers": [{"name": "web", "image": "web:1"}], "hostNetwork": true}}
