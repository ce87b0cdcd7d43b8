pc_library(report DEPS pc_guide pc_engine pc_input pc_testfile pc_yaml)
target_compile_definitions(${library} PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")

# The page of `-o html` is written as a page; here its parts become texts.
foreach(part html css js)
  file(READ page/page.${part} page_${part})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page/page.${part})
endforeach()
configure_file(page/page.cc.in page.cc @ONLY)
target_sources(${library} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/page.cc)
