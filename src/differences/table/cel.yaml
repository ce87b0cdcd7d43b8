- id: ipv4-mapped-addresses
  about: An IPv4-mapped address, as in `ip('::ffff:c0a8:1')`
  peer: The conformance suite expects a valid address
  what: Portcullis reports an error for an IPv4 address that is written in IPv6 form
  reason: Kubernetes reports an error too
  advice: Write the IPv4 address itself
  directions: [denies-more]
  recorded:
    - id: ipv4-mapped-addresses
      kind: cel
      data: cel-spec
      when: {expr: "*ip('::ffff:*"}
      answer: 'IPv4-mapped IPv6 address "::ffff:c0a8:1" is not allowed'
- id: last-index-of-offset
  about: "`lastIndexOf` with an offset past the end"
  peer: The conformance suite expects an error
  what: If the offset of `lastIndexOf` is past the end of the string, Portcullis searches from the end
  reason: Kubernetes' CEL library also searches from the end
  directions: [other-message]
  recorded:
    - id: last-index-of-offset
      kind: cel
      data: cel-spec
      when: {expr: "*lastIndexOf(*"}
      answer: '{"boolValue":true}'
- id: unneeded-defaults
  about: A default of `orValue` that ends in an error
  what: Portcullis evaluates the default of `orValue` only if there is no value. So `c.?securityContext.?runAsUser.orValue(object.spec.securityContext.runAsUser)` works for a Pod in which only the container sets that field
  peer: Kyverno 1.19 and 1.20 always evaluate the default, and the whole expression ends in its error
  reason: "Kubernetes does the same. The error would deny a compliant Pod, or admit a violating one under `failurePolicy: Ignore`"
  advice: A policy now decides on the objects for which it had such an error. If it deletes or changes existing objects, run `portcullis scan --plan` first
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.family != 'native' && !(rule.type in ['verifyImages', 'exception']) &&
    rule.fields.exists(f, f.key.matches('[eE]xpression$') && type(f.value) == string &&
    f.value.matches('orValue\\([\\s\\[(!]*[A-Za-z_]\\w*\\s*[.\\[(]'))
  request: "matched && m.kyverno.?message.orValue('').contains('no such key')"
  recorded:
    - id: unneeded-defaults
      kind: cel
      data: cel-kyverno
      when: {expr: "optional.of(*).orValue(*/0)"}
      answer: int64Value
