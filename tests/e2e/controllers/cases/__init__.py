"""The tests of the scenarios about the controllers, by subject."""
