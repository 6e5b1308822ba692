cases:
  - name: all Releases are ready
    object: testdata/ready.yaml
    state: Healthy
    reason: AllRulesPass
    message: ''
  - name: rolling out
    object: testdata/rolling-out.yaml
    state: Progressing
    reason: RuleFailed
    message: '1 of 2 Releases ready'
  - name: a Release has failed
    object: testdata/failed.yaml
    state: Degraded
    reason: Failed
    message: 'ReleaseFailed: 1 of 2 Releases ready'
  - name: suspended
    object: testdata/suspended.yaml
    state: Progressing
    reason: Suspended
    message: 'suspended'
  - name: no status yet
    object: testdata/no-status.yaml
    state: Progressing
    reason: NoStatus
    message: 'not observed by the convoy operator yet'
