"""The parts of ../lifecycle."""
