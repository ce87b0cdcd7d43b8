# Unity builds: which sources are compiled together, and which alone.

set(PORTCULLIS_UNITY_BATCH 0 CACHE STRING "How many files are compiled together at most; 0 means no limit")
set(PORTCULLIS_EDITS "" CACHE PATH "The directory in which tools/note_edits lists the sources to compile alone")
if(PORTCULLIS_EDITS AND EXISTS ${PORTCULLIS_EDITS}/sources)
  file(STRINGS ${PORTCULLIS_EDITS}/sources PC_EDITED_SOURCES)
  list(TRANSFORM PC_EDITED_SOURCES PREPEND ${PROJECT_SOURCE_DIR}/)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PORTCULLIS_EDITS}/sources)
endif()

# pc_join(target source...): adds the sources to the one file that the target compiles in their place.
# Its headers are then read once, and each template is instantiated once. Edited sources stay alone.
# That file names sources by their path below src/, so that a compiler cache knows it in another checkout.
function(pc_join target)
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source)
    if(NOT PORTCULLIS_UNITY OR source IN_LIST PC_EDITED_SOURCES)
      target_sources(${target} PRIVATE ${source})
      continue()
    endif()
    set(batch)
    if(PORTCULLIS_UNITY_BATCH)
      get_property(earlier TARGET ${target} PROPERTY PC_BATCHED)
      set_property(TARGET ${target} APPEND PROPERTY PC_BATCHED ${source})
      list(LENGTH earlier count)
      math(EXPR batch "${count} / ${PORTCULLIS_UNITY_BATCH}")
    endif()
    get_target_property(is_begun ${target} PC_JOINED${batch})
    if(NOT is_begun)
      set(unit ${CMAKE_CURRENT_BINARY_DIR}/${target}_joined${batch}.cc)
      file(GENERATE OUTPUT ${unit} CONTENT "$<TARGET_PROPERTY:${target},PC_JOINED${batch}>")
      target_sources(${target} PRIVATE ${unit})
    endif()
    file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/src ${source})
    set_property(TARGET ${target} APPEND_STRING PROPERTY PC_JOINED${batch} "#include \"${name}\"\n")
  endforeach()
endfunction()

# pc_group(name...): a Release build compiles these libraries of src/ as one, which is named after the
# first. The other targets become aliases of it.
function(pc_group first)
  if(PORTCULLIS_UNITY AND build_type STREQUAL "RELEASE")
    foreach(name ${ARGN})
      set(PC_GROUP_OF_pc_${name} pc_${first} PARENT_SCOPE)
    endforeach()
  endif()
endfunction()

# Replaces each target in the named list with the one that is compiled for it.
function(pc_resolve_groups list_name)
  set(resolved)
  foreach(target ${${list_name}})
    if(DEFINED PC_GROUP_OF_${target})
      set(target ${PC_GROUP_OF_${target}})
    endif()
    list(APPEND resolved ${target})
  endforeach()
  set(${list_name} ${resolved} PARENT_SCOPE)
endfunction()

# pip starts Ninja with more jobs than there are cores, whatever the memory.
if(SKBUILD AND PORTCULLIS_UNITY)
  execute_process(COMMAND ${PROJECT_SOURCE_DIR}/tools/count_jobs OUTPUT_VARIABLE jobs OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(jobs)
    set(CMAKE_JOB_POOLS compilers=${jobs})
    set(CMAKE_JOB_POOL_COMPILE compilers)
  endif()
endif()
