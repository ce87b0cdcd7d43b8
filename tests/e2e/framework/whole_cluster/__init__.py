"""A whole Kubernetes cluster on loopback, into which Helm installs the chart. See ../../README.md."""
