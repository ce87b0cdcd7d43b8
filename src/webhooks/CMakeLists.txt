pc_library(webhooks DEPS pc_engine pc_account)
