"""The parts of the scenario `migration`."""
