# Lets helm install --post-renderer portcullis check and change what a chart makes (docs/fix.md).
apiVersion: v1
type: postrenderer/v1
name: portcullis
version: 0.11.0
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: portcullis
      args: [apply, --post-renderer]
