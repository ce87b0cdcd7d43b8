"""The tools that deploy the chart into a whole cluster. See ../../README.md."""
