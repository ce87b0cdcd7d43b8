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
    # A libstdc++ that was built for an old glibc refers to these weakly. Unless the linker is asked for them, they stay null.
    set(functions cond_broadcast cond_destroy cond_signal cond_wait create detach getspecific join key_create key_delete
                  mutex_lock mutex_unlock once rwlock_rdlock rwlock_unlock rwlock_wrlock setspecific sigmask)
    list(TRANSFORM functions PREPEND LINKER:--undefined=pthread_)
    target_link_options(${target} PRIVATE ${functions} LINKER:--undefined=sched_yield)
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
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/gcc-version CONTENT "${CMAKE_CXX_COMPILER_VERSION}\n")  # for package/make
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
