pc_library(match DEPS pc_doc pc_json pc_schema pc_provider pc_cel pc_model)
