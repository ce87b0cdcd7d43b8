# Each group is optimised as its first library is. Two groups must not depend on each other, and none
# that pc_embed needs may use the network.
pc_group(base go doc json)
pc_group(yaml schema model functions podsecurity patch input)
pc_group(jmespath variables pattern)
pc_group(match apiserver validation)
pc_group(signature cloud guide assert autogen)
pc_group(analysis world differences search testfile)
pc_group(engine telemetry)
pc_group(webhooks report)
pc_group(net registry kube lookup controllers)
pc_group(project editor baseline)
pc_group(mistakes convert migrate)

# Lower layers first; a library names only what lies below it (docs/architecture.md).
foreach(folder base go doc json yaml schema provider model functions signature cloud transport cel jmespath guide variables podsecurity patch pattern match assert apiserver validation autogen policy analysis engine
               input project editor world mistakes differences search convert webhooks report baseline testfile gaps embed
               telemetry net registry kube lookup controllers background migrate server pipeline cli exe)
  add_subdirectory(${folder})
endforeach()
