"""The parts of bench_pace.py."""
