"""Scenarios about the webhook and its verdicts."""
