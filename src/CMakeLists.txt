# Lower layers first; a library names only what lies below it (docs/architecture.md).
foreach(folder base go doc json yaml schema provider model functions signature cloud transport cel jmespath guide variables podsecurity patch pattern match assert apiserver validation autogen policy analysis engine
               input project editor world mistakes differences search convert webhooks report baseline testfile embed
               telemetry net registry kube lookup controllers background migrate server pipeline cli exe)
  add_subdirectory(${folder})
endforeach()
