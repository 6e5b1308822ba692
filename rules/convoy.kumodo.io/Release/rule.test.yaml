cases:
  - name: applied and healthy
    object: testdata/healthy.yaml
    state: Healthy
    reason: AllRulesPass
    message: ''
  - name: health is not configured
    object: testdata/not-configured.yaml
    state: Healthy
    reason: AllRulesPass
    message: ''
  - name: an object broke after the attempt
    object: testdata/degraded.yaml
    state: Degraded
    reason: Failed
    message: '1 of 2 resources Degraded'
  - name: a fix is being applied
    object: testdata/applying.yaml
    state: Progressing
    reason: RuleFailed
    message: 'applying 1.2.1'
  - name: health is from the previous generation
    object: testdata/not-assessed.yaml
    state: Progressing
    reason: RuleFailed
    message: 'applied, but not assessed yet'
  - name: the failure is from the previous generation
    object: testdata/changed.yaml
    state: Progressing
    reason: RuleFailed
    message: 'not observed by the convoy operator yet'
  - name: the source of a new generation is unreachable
    object: testdata/source-failed.yaml
    state: Progressing
    reason: RuleFailed
    message: 'SourceFailed: connection refused'
  - name: stalled
    object: testdata/stalled.yaml
    state: Degraded
    reason: Failed
    message: 'RenderFailed: no objects'
  - name: rolled back to a healthy render
    object: testdata/rolled-back.yaml
    state: Degraded
    reason: Failed
    message: 'RolledBack: 1.1.0 runs instead'
  - name: suspended
    object: testdata/suspended.yaml
    state: Progressing
    reason: Suspended
    message: 'suspended'
  - name: being deleted
    object: testdata/deleting.yaml
    state: Progressing
    reason: RuleFailed
    message: 'being deleted'
  - name: no status yet
    object: testdata/no-status.yaml
    state: Progressing
    reason: NoStatus
    message: 'not observed by the convoy operator yet'
