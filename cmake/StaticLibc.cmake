# glibc's archive makes the linker warn of every function that can load a shared module. The executable
# loads none (docs/decisions/007-static-executable.md), so it is linked with a copy of the archive that
# lacks the warnings for these functions. The code is the same, and other warnings still appear.
set(functions
    getaddrinfo            # libcurl; src/net restricts it to files and DNS, which are built in
    dlopen gethostbyname   # OpenSSL; it reads no configuration that could name a module
    getpwuid_r getgrgid_r) # parts of libuv that are never called
list(TRANSFORM functions PREPEND --remove-section=.gnu.warning. OUTPUT_VARIABLE removals)

find_library(PC_STATIC_LIBC libc.a REQUIRED)
set(directory ${CMAKE_CURRENT_BINARY_DIR}/libc)
file(MAKE_DIRECTORY ${directory})
add_custom_command(OUTPUT ${directory}/libc.a DEPENDS ${PC_STATIC_LIBC} VERBATIM
  COMMAND ${CMAKE_OBJCOPY} ${removals} ${PC_STATIC_LIBC} ${directory}/libc.a)
add_custom_target(static_libc DEPENDS ${directory}/libc.a)
add_dependencies(portcullis static_libc)
set_property(TARGET portcullis APPEND PROPERTY LINK_DEPENDS ${directory}/libc.a)
set_target_properties(static_libc PROPERTIES PC_DIRECTORY ${directory})
# A cross build names its own directory of libraries in these flags, and the first one wins.
string(PREPEND CMAKE_EXE_LINKER_FLAGS "-L\"${directory}\" ")
