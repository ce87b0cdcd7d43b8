{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostnamespaces3"}, "spec": {"containers": [{"name": "web", "image": "web:1", "hostCgroupNamespace": false}]}}
