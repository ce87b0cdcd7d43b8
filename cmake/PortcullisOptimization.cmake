# How much a Release build optimises each library. The optimiser takes much of the build
# time, and most libraries spend their run time waiting for files or the network.
#
#   -O3  libraries marked HOT: the document model and the expression languages
#   -O2  the other libraries through which every manifest or admission request passes
#   -O1  all others
set(PC_REQUEST_PATH yaml schema functions transport patch match podsecurity apiserver validation policy engine input
                    webhooks report telemetry server)

# Our code throws no exceptions, and only src/cli and src/pipeline catch any. A build for the
# executable alone therefore needs no cleanup code elsewhere. A program that embeds the library may
# catch std::bad_alloc, so other builds keep it.
if(PORTCULLIS_STATIC OR SKBUILD)
  set(PC_NO_EXCEPTIONS -fno-exceptions)
endif()

# g++ spends a tenth of its time collecting its own garbage. With this, it begins to do so at 1 GiB.
if(PORTCULLIS_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(--param=ggc-min-heapsize=524288)
endif()

if(PORTCULLIS_PCH AND build_type STREQUAL "RELEASE")
  pc_precompiled_header(O1 -O1 ${PC_NO_EXCEPTIONS})
  pc_precompiled_header(O2 -O2 ${PC_NO_EXCEPTIONS})
  pc_precompiled_header(O3 -O3 ${PC_NO_EXCEPTIONS})
  pc_precompiled_header(exceptions -O1)
endif()

function(pc_optimize name hot)
  if(NOT build_type STREQUAL "RELEASE")
    return()
  endif()
  if(hot)
    set(level O3)
  elseif(name IN_LIST PC_REQUEST_PATH)
    set(level O2)
  else()
    set(level O1)
  endif()
  target_compile_options(pc_${name} PRIVATE -${level})
  if(level STREQUAL "O1" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Without the analyses of -O2, g++ cannot tell that a std::optional was checked.
    target_compile_options(pc_${name} PRIVATE -Wno-maybe-uninitialized)
  endif()
  set_property(GLOBAL APPEND PROPERTY PC_OBJECTS_${level} $<TARGET_OBJECTS:pc_${name}>)
  if(name MATCHES "^(cli|pipeline)$")
    pc_precompile(pc_${name} exceptions)
  else()
    target_compile_options(pc_${name} PRIVATE ${PC_NO_EXCEPTIONS})
    pc_precompile(pc_${name} ${level})
  endif()
endfunction()

# Of the copies of an inline function or a template, the linker keeps the first. That must not be
# one that was compiled with -O1.
function(pc_link_fastest_first target)
  foreach(level O3 O2)
    get_property(objects GLOBAL PROPERTY PC_OBJECTS_${level})
    if(objects)
      target_sources(${target} PRIVATE ${objects})
    endif()
  endforeach()
endfunction()
