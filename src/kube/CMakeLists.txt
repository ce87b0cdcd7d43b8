pc_library(kube DEPS pc_net pc_telemetry pc_transport pc_yaml pc_json pc_input pc_functions)
