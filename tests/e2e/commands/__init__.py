"""Scenarios that compare a command with a real API server."""
