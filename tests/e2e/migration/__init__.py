"""Scenarios about moving from Kyverno, and running beside it."""
