# Benchmarks: ratios against peers and counts, never part of a test (README.md).
find_package(benchmark REQUIRED)

add_executable(pc_bench cel_bench.cc)
target_link_libraries(pc_bench PRIVATE pc_cel pc_json pc_warnings benchmark::benchmark)

add_executable(pc_read_yaml read_yaml.cc)
target_link_libraries(pc_read_yaml PRIVATE pc_warnings PkgConfig::YAML)

add_executable(pc_jmespath_bench jmespath_bench.cc)
target_link_libraries(pc_jmespath_bench PRIVATE pc_jmespath pc_json pc_warnings benchmark::benchmark)
