{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "selinuxoptions1"}, "spec": {"containers": [{"name": "web", "image": "web:1", "securityContext": {"seLinuxOptions": {"user": "root"}}}]}}
