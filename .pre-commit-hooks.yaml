# For machines that have portcullis already. `./dev package` writes a repository of the same hook that brings it along.
- id: portcullis
  name: portcullis
  description: Check Kubernetes manifests against admission policies
  entry: portcullis apply
  language: system
  always_run: true
  pass_filenames: false
