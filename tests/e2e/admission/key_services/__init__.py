"""The key management services of the scenario `kms`. Start them only in an isolated network namespace."""
