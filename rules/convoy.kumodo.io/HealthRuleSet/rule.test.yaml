cases:
  - name: every rule compiles
    object: testdata/ready.yaml
    state: Healthy
    reason: AllRulesPass
    message: ''
  - name: a rule is invalid
    object: testdata/invalid.yaml
    state: Degraded
    reason: Failed
    message: 'rule 0 does not compile'
  - name: no status yet
    object: testdata/no-status.yaml
    state: Progressing
    reason: NoStatus
    message: 'not observed by the convoy operator yet'
