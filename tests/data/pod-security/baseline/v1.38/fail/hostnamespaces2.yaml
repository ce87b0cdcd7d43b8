{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "hostnamespaces2"}, "spec": {"containers": [{"name": "web", "image": "web:1", "hostCgroupNamespace": true}]}}
