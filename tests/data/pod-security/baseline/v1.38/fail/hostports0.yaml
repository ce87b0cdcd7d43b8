{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostports0"}, "spec": {"containers": [{"name": "web", "image": "web:1", "ports": [{"containerPort": 80, "hostPort": 80}]}]}}
