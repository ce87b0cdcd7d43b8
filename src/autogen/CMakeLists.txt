pc_library(autogen DEPS pc_cel pc_doc pc_guide pc_json pc_match pc_model pc_yaml)
