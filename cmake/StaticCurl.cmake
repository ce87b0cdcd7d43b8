# Defines CURL::libcurl for the static executable. Debian's libcurl.a needs Kerberos, which has no
# static library, so an HTTP-only libcurl is built from the source package, once per version and
# target, in the user's cache directory.

function(pc_run_or_fail)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE status OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT status EQUAL 0)
    file(TOUCH ${PROJECT_BINARY_DIR}/curl-failed)  # ./dev may then go on without it
    file(REMOVE_RECURSE ${PROJECT_BINARY_DIR}/curl)  # package/make takes this as the sign of a static build
    message(FATAL_ERROR "${output}\nCannot build the static libcurl, which needs dpkg-dev and a source package from apt. "
                        "Without it there is no static executable, and so no package or image. "
                        "To use the system's libraries, run ./dev build, or configure with -DPORTCULLIS_STATIC=OFF.")
  endif()
  set(output "${output}" PARENT_SCOPE)
endfunction()

block()
  set(options
      -DCMAKE_BUILD_TYPE=Release "-DCMAKE_C_FLAGS_RELEASE=-O2 -DNDEBUG -D_FORTIFY_SOURCE=2 -fstack-protector-strong"
      -DCMAKE_POSITION_INDEPENDENT_CODE=ON -DCMAKE_INSTALL_LIBDIR=lib -DPICKY_COMPILER=OFF
      -DBUILD_SHARED_LIBS=OFF -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DENABLE_MANUAL=OFF -DBUILD_LIBCURL_DOCS=OFF
      -DHTTP_ONLY=ON -DENABLE_THREADED_RESOLVER=ON -DCURL_ZLIB=ON -DCURL_DISABLE_NETRC=ON
      -DCURL_USE_OPENSSL=ON -DOPENSSL_USE_STATIC_LIBS=ON -DZLIB_USE_STATIC_LIBS=ON
      -DUSE_NGHTTP2=OFF -DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF -DUSE_LIBIDN2=OFF -DCURL_ZSTD=OFF -DCURL_BROTLI=OFF
      # The host's openssl.cnf may load provider modules, and a second C library with them.
      -DCURL_DISABLE_OPENSSL_AUTO_LOAD_CONFIG=ON
      -DCURL_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt -DCURL_CA_PATH=/etc/ssl/certs)
  string(SHA256 key "${options} ${OPENSSL_VERSION}")
  string(SUBSTRING ${key} 0 12 key)
  if(CMAKE_CROSSCOMPILING)
    list(APPEND options --toolchain ${CMAKE_CURRENT_LIST_DIR}/cross.cmake
         -DPORTCULLIS_MACHINE=${PORTCULLIS_MACHINE} -DPORTCULLIS_SYSROOT=${PORTCULLIS_SYSROOT})
  endif()

  # A security update changes the version, and with it the directory.
  pc_run_or_fail(apt-cache show --no-all-versions libcurl4-openssl-dev)
  string(REGEX MATCH "\nVersion: ([^\n]+)" version "${output}")
  set(cache "$ENV{XDG_CACHE_HOME}")
  if(NOT cache)
    set(cache "$ENV{HOME}/.cache")
  endif()
  set(cache "${cache}/portcullis/curl-${CMAKE_MATCH_1}")
  set(prefix "${cache}/${CMAKE_SYSTEM_PROCESSOR}-${key}")

  file(LOCK ${cache} DIRECTORY GUARD FILE)
  if(NOT EXISTS ${prefix}/complete)
    message(NOTICE "Building a static libcurl in ${prefix} (once, about a minute)")
    file(REMOVE_RECURSE ${prefix})
    pc_run_or_fail(${PROJECT_SOURCE_DIR}/package/curl-source ${cache}/source)
    pc_run_or_fail(${CMAKE_COMMAND} -S ${cache}/source -B ${prefix}/build -G ${CMAKE_GENERATOR}
                   -DCMAKE_INSTALL_PREFIX=${prefix} ${options})
    pc_run_or_fail(${CMAKE_COMMAND} --build ${prefix}/build --target install)
    file(REMOVE_RECURSE ${prefix}/build)
    file(TOUCH ${prefix}/complete)
  endif()
  # package/make takes the version and the licence from here.
  file(COPY ${cache}/source/debian/changelog ${cache}/source/debian/copyright DESTINATION ${PROJECT_BINARY_DIR}/curl)

  add_library(CURL::libcurl STATIC IMPORTED GLOBAL)
  set_target_properties(CURL::libcurl PROPERTIES
    IMPORTED_LOCATION ${prefix}/lib/libcurl.a
    INTERFACE_INCLUDE_DIRECTORIES ${prefix}/include
    INTERFACE_COMPILE_DEFINITIONS CURL_STATICLIB
    INTERFACE_LINK_LIBRARIES "OpenSSL::SSL;PkgConfig::ZLIB;Threads::Threads")
endblock()
