"""Scenarios about generate rules, reports and cleanup."""
