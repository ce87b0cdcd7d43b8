pc_library(mistakes DEPS pc_world pc_webhooks)
