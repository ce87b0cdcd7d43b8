"""Scenarios about the chart, its values and monitoring."""
