"""Checks the laws of docs/laws.md on drawn policies and objects. README.md describes the modules."""
