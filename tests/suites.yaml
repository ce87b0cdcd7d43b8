# The recorded suites of ./dev test. ./dev conformance KIND DIR runs one of them.
#
# data:       a directory in tests/data
# public:     a directory in $PORTCULLIS_CORPUS; the suite is skipped without it
# unpublished: a recording that quotes public suites; it is neither committed nor downloadable
# suites:     a public directory that our data refers to
# families:   the policy families to run
# may_differ: how many cases may pass by a rule of differences.yaml, if more than 3 %
- {data: cel-kubernetes, kind: cel}
- {data: cel-kyverno, kind: cel}
- {data: cel-typecheck, kind: cel-typecheck}
# Nearly half of the recorded calls of semver_compare are about texts that are no version, which is an error here. Seven calls of time_to_cron have no weekday.
- {data: jmespath-kyverno, kind: jmespath, may_differ: 54}
- {data: apiserver, kind: apiserver}
- {data: apiserver-2026-12, kind: apiserver}
- {data: apiserver-webhooks, kind: apiserver}
# Kyverno rewrites rules for Pod controllers as text; of CEL policies its own admission fails on what comes out.
- {data: autogen, kind: autogen, may_differ: 13}
# Most differing cases probe Kyverno's handling of numbers and of malformed reviews.
- {data: kyverno-admission, kind: kyverno-admission, may_differ: 69}
# Half of the cases that differ are about what the command line does otherwise than Kyverno's own webhook and the API server;
# the others about patches and loops that lose, reorder or execute data.
- {data: kyverno-golden, kind: kyverno-golden, may_differ: 35}
- {data: cases, kind: cases, families: [native, cel, classic, webhook, jmespath, test]}
- {data: kyverno-patterns, kind: patterns}
- {data: kyverno-conditions, kind: conditions}
# Most cases are about what Kyverno does wrong with braces in data.
- {data: variable-substitution, kind: substitution, may_differ: 36}
- {data: kyverno-chainsaw, kind: chainsaw, suites: kyverno-chainsaw}
- {data: pod-security, kind: pod-security}

- {public: cel-spec, kind: cel}
- {public: jmespath, kind: jmespath}
- {public: kubernetes/defaulting, kind: defaulting, unpublished: true}
- {public: sigstore, kind: sigstore}
- {public: pod-security, kind: pod-security}
# Six because apply ends with status 2 where its input is wrong or a source is missing, and Kyverno with 0.
- {public: kyverno-golden/kyverno-cli, kind: kyverno-golden, may_differ: 9, unpublished: true}
- {public: kyverno-golden/kyverno-policies, kind: kyverno-golden, unpublished: true}
