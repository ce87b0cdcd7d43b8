apiVersion: v2
name: kyverno
description: Installs the stand-in with the names, labels and flags by which `portcullis migrate` knows Kyverno.
version: 0.0.0
appVersion: v1.19.2
