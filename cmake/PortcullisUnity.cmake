# Unity builds: which sources are compiled together, and which alone.

set(PORTCULLIS_EDITS "" CACHE PATH "The directory in which tools/note_edits lists the sources to compile alone")
foreach(list changed added)
  if(PORTCULLIS_EDITS AND EXISTS ${PORTCULLIS_EDITS}/${list})
    file(STRINGS ${PORTCULLIS_EDITS}/${list} PC_SOURCES_${list})
    list(TRANSFORM PC_SOURCES_${list} PREPEND ${PROJECT_SOURCE_DIR}/)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PORTCULLIS_EDITS}/${list})
  endif()
endforeach()

# Joins sources into files of at most `batch` each, which are compiled in their place: a library of
# forty files then reads its headers twice and not forty times. The joined files name sources by their
# path below src/, so that a compiler cache knows them again in another checkout.
#
# Edited sources stay alone. A changed one keeps its place in the count and an added one gets none,
# so no other source moves to another group.
function(pc_join out prefix batch)
  if(NOT PORTCULLIS_UNITY)
    set(${out} ${ARGN} PARENT_SCOPE)
    return()
  endif()
  set(units)
  set(groups)
  set(count 0)
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source)
    if(source IN_LIST PC_SOURCES_changed OR source IN_LIST PC_SOURCES_added)
      list(APPEND units ${source})
    else()
      math(EXPR group "${count} / ${batch}")
      list(APPEND groups ${group})
      file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/src ${source})
      string(APPEND includes_${group} "#include \"${name}\"\n")
    endif()
    if(NOT source IN_LIST PC_SOURCES_added)
      math(EXPR count "${count} + 1")
    endif()
  endforeach()
  list(REMOVE_DUPLICATES groups)
  foreach(group ${groups})
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${prefix}_${group}.cc)
    file(CONFIGURE OUTPUT ${unit} CONTENT "${includes_${group}}" @ONLY)
    list(APPEND units ${unit})
  endforeach()
  set(${out} ${units} PARENT_SCOPE)
endfunction()
