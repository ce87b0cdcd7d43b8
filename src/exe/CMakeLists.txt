# What only a whole process may decide: its stacks and its signal handlers.
add_library(process_setup OBJECT crash_report.cc loaded_image.cc thread_stacks.cc)
target_link_libraries(process_setup PRIVATE pc_policy pc_warnings ${CMAKE_DL_LIBS})
if(PORTCULLIS_STATIC)
  target_compile_definitions(process_setup PRIVATE PORTCULLIS_STATIC)
elseif("${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}" MATCHES "-fsanitize=")
  target_compile_definitions(process_setup PRIVATE PORTCULLIS_SANITIZED)
endif()

# A static program's symbols move to the file NAME.debug beside it. Other builds keep theirs.
function(pc_link_as_executable target)
  target_link_libraries(${target} PRIVATE process_setup)
  if(NOT APPLE)
    target_link_options(${target} PRIVATE -Wl,--build-id)
  endif()
  if(PORTCULLIS_STATIC)
    target_link_options(${target} PRIVATE -static-pie -Wl,-z,relro,-z,now -Wl,--gc-sections -Wl,--wrap=pthread_create)
    set(file $<TARGET_FILE:${target}>)
    add_custom_command(TARGET ${target} POST_BUILD VERBATIM
      COMMAND ${CMAKE_OBJCOPY} --only-keep-debug ${file} ${file}.debug
      COMMAND ${CMAKE_OBJCOPY} --strip-all --add-gnu-debuglink=${file}.debug ${file})
  endif()
endfunction()

add_executable(portcullis main.cc)
target_compile_definitions(portcullis PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
pc_link_as_executable(portcullis)
target_link_libraries(portcullis PRIVATE pc_cli pc_warnings)
pc_link_fastest_first(portcullis)
if(PORTCULLIS_STATIC)
  include(StaticLibc)
  # The table of relocations stays resident after the start. Packing it saves a megabyte, but the
  # linker and the C library must both support that.
  include(CheckCXXSymbolExists)
  include(CheckLinkerFlag)
  check_cxx_symbol_exists(DT_RELR elf.h PC_LIBC_READS_RELR)
  check_linker_flag(CXX "-Wl,--fatal-warnings,-z,pack-relative-relocs" PC_LINKER_WRITES_RELR)
  if(PC_LIBC_READS_RELR AND PC_LINKER_WRITES_RELR)
    target_link_options(portcullis PRIVATE -Wl,-z,pack-relative-relocs)
  endif()
endif()
