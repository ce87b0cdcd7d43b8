pc_library(model DEPS pc_doc)

# The tests write their policies in YAML.
if(TARGET pc_model_test)
  target_link_libraries(${library}_tests PUBLIC pc_yaml)
endif()
