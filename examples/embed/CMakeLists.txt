# Builds the example against an installed Portcullis:
#   cmake -B build -DCMAKE_PREFIX_PATH=PREFIX && cmake --build build
cmake_minimum_required(VERSION 4.4)
project(embed_example LANGUAGES CXX)

find_package(Portcullis 0.1 REQUIRED)
add_executable(embed_example main.cc)
target_link_libraries(embed_example PRIVATE Portcullis::portcullis)
