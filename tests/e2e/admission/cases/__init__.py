"""The tests of the scenario `guarantees` (docs/server-guarantees.md)."""
