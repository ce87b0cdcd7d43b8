- id: ipv4-mapped-addresses
  about: "`ip('::ffff:c0a8:1')`"
  what: it is an error; the suite accepts it
  reason: As in Kubernetes
  directions: [denies-more]
  recorded:
    - id: ipv4-mapped-addresses
      kind: cel
      data: cel-spec
      when: {expr: "*ip('::ffff:*"}
      answer: 'IPv4-mapped IPv6 address "::ffff:c0a8:1" is not allowed'
- id: last-index-of-offset
  about: "`lastIndexOf` with an offset past the end"
  what: it searches from the end; the suite expects an error
  reason: As in cel-go
  directions: [other-message]
  recorded:
    - id: last-index-of-offset
      kind: cel
      data: cel-spec
      when: {expr: "*lastIndexOf(*"}
      answer: '{"boolValue":true}'
