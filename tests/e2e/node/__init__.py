"""A real node in a QEMU guest. See README.md."""
