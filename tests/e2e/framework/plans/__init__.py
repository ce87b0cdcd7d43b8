"""What the scenarios and the benchmark of `portcullis migrate` share."""
