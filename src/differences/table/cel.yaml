- id: ipv4-mapped-addresses
  about: An IPv4-mapped address, as in `ip('::ffff:c0a8:1')`
  peer: The suite expects an address
  what: Portcullis reports an error
  reason: Kubernetes does the same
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
  peer: The suite expects an error
  what: Portcullis searches from the end of the string
  reason: Kubernetes uses cel-go, which does the same
  directions: [other-message]
  recorded:
    - id: last-index-of-offset
      kind: cel
      data: cel-spec
      when: {expr: "*lastIndexOf(*"}
      answer: '{"boolValue":true}'
