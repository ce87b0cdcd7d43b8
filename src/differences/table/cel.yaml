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
