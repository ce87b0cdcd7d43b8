"""What the scenarios share: clusters, installations, mocks and builders of objects."""
