# For `promtool test rules`. Each test compares the firing alerts just before and after the threshold.
rule_files: [../../deploy/chart/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: an unhealthy Release fires once for two replicas, although its reason changes
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x40}
      - {series: 'convoy_release_info{pod="a",namespace="shop",name="web",healthy="False",ready="True",reason="Progressing",suspended="false"}', values: 1x9 stale}
      - {series: 'convoy_release_info{pod="a",namespace="shop",name="web",healthy="False",ready="True",reason="Degraded",suspended="false"}', values: _x10 1x30}
      - {series: 'convoy_release_info{pod="b",namespace="shop",name="web",healthy="False",ready="True",reason="Degraded",suspended="false"}', values: _x10 1x30}
    promql_expr_test:
      - {expr: &firing 'ALERTS{alertstate="firing"} + 0', eval_time: 14m, exp_samples: []}
      - expr: *firing
        eval_time: 35m
        exp_samples: [{labels: '{alertname="ConvoyReleaseBroken",alertstate="firing",severity="critical",namespace="shop",name="web"}', value: 1}]
    alert_rule_test:
      - alertname: ConvoyReleaseBroken
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, name: web}
            exp_annotations:
              summary: A Release is unhealthy.
              description: Release shop/web has been unhealthy for 15 minutes. For the cause, run `convoy release health web -n shop`.

  - name: a Release that isn't ready fires unless it is suspended
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x40}
      - {series: 'convoy_release_info{namespace="shop",name="web",healthy="True",ready="Unknown",suspended="false"}', values: 1x40}
      - {series: 'convoy_release_info{namespace="shop",name="paused",healthy="True",ready="False",suspended="true"}', values: 1x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 29m, exp_samples: []}
      - expr: *firing
        eval_time: 30m
        exp_samples: [{labels: '{alertname="ConvoyReleaseNotReady",alertstate="firing",severity="warning",namespace="shop",name="web"}', value: 1}]

  - name: the operator is down once its last replica is
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1 stale}
      - {series: 'convoy_build_info{pod="b"}', values: 1x9 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="ConvoyDown",alertstate="firing",severity="critical"}', value: 1}]

  - name: a queue without reconciles is stuck, and a busy or empty one isn't
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x20}
      - {series: 'convoy_workqueue_depth{pod="a",name="release"}', values: 3x20}
      - {series: 'convoy_workqueue_depth{pod="a",name="fleets"}', values: 0x20}
      - {series: 'convoy_workqueue_depth{pod="b",name="release"}', values: 3x20}
      - {series: 'convoy_reconcile_seconds_count{pod="b",controller="release",result="done"}', values: 0+5x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 10m
        exp_samples: [{labels: '{alertname="ConvoyStuck",alertstate="firing",severity="critical",pod="a",controller="release"}', value: 1}]

  - name: a rule that keeps failing fires, and one that is fixed doesn't
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x20}
      - {series: 'convoy_rule_error_objects{ruleset="mine",rule="always"}', values: _ 1x19}
      - {series: 'convoy_rule_error_objects{ruleset="mine",rule="fixed"}', values: 1x4 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 11m
        exp_samples: [{labels: '{alertname="ConvoyRuleErrors",alertstate="firing",severity="warning",ruleset="mine",rule="always"}', value: 1}]

  - name: a cluster is unreachable if any replica says so
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x20}
      - {series: 'convoy_cluster_reachable{pod="a",cluster="home"}', values: 1x20}
      - {series: 'convoy_cluster_reachable{pod="a",cluster="shop/prod"}', values: 1x20}
      - {series: 'convoy_cluster_reachable{pod="b",cluster="shop/prod"}', values: 0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 10m
        exp_samples: [{labels: '{alertname="ConvoyClusterUnreachable",alertstate="firing",severity="warning",cluster="shop/prod"}', value: 1}]

  - name: verdicts are slow if a tenth take over 5 seconds
    interval: 1m
    input_series:
      - {series: 'convoy_build_info{pod="a"}', values: 1x20}
      - {series: 'convoy_verdict_latency_seconds_bucket{le="5"}', values: 0+9x20}
      - {series: 'convoy_verdict_latency_seconds_bucket{le="10"}', values: 0+10x20}
      - {series: 'convoy_verdict_latency_seconds_bucket{le="+Inf"}', values: 0+10x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - expr: *firing
        eval_time: 16m
        exp_samples: [{labels: '{alertname="ConvoySlowVerdicts",alertstate="firing",severity="warning"}', value: 1}]
