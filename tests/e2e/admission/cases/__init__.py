"""The tests of the scenario `guarantees` (docs/reference/server-guarantees.md)."""
