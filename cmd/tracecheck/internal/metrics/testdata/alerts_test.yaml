# For `promtool test rules`. Each rule has a trace that fires it, and the nearest one that does not.
rule_files: [../../../../../docs/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a violation fires at once, although its series has just appeared
    interval: 1m
    input_series:
      - {series: 'tracecheck_violations_total{trace="a",rule="I01"}', values: _ _ 1 1}
      - {series: 'tracecheck_inconclusive_total{trace="b",rule="V01"}', values: _ _ 1 1}
    alert_rule_test:
      - {eval_time: 1m, alertname: ConsensusViolation}
      - {eval_time: 2m, alertname: ConsensusViolation, exp_alerts: [{exp_labels: {severity: page, trace: a, rule: I01}}]}
      - {eval_time: 2m, alertname: ConsensusInDoubt, exp_alerts: [{exp_labels: {trace: b, rule: V01}}]}

  - name: an election is no outage
    interval: 1m
    input_series:
      - {series: 'tracecheck_leaderless_seconds{trace="a",group="g"}', values: 0 5 65 0}
    alert_rule_test:
      - {eval_time: 1m, alertname: NoLeader}
      - {eval_time: 2m, alertname: NoLeader, exp_alerts: [{exp_labels: {severity: page, trace: a, group: g}}]}
      - {eval_time: 3m, alertname: NoLeader}

  - name: a restart of tracecheck is no outage
    interval: 1m
    input_series:
      - {series: 'up{job="tracecheck"}', values: 1 0 1 0x6}
    alert_rule_test:
      - {eval_time: 7m, alertname: NobodyChecks}
      - {eval_time: 8m, alertname: NobodyChecks, exp_alerts: [{exp_labels: {job: tracecheck}}]}

  - name: nobody has ever checked
    alert_rule_test:
      - {eval_time: 5m, alertname: NobodyChecks, exp_alerts: [{exp_labels: {job: tracecheck}}]}

  - name: one silent server among others
    interval: 1m
    input_series:
      - {series: 'tracecheck_last_line_timestamp_seconds{trace="a"}', values: 0+60x70}
      - {series: 'tracecheck_last_line_timestamp_seconds{trace="a",server="n1"}', values: 0+60x70}
      - {series: 'tracecheck_last_line_timestamp_seconds{trace="a",server="n2"}', values: 0x70}
    alert_rule_test:
      - {eval_time: 60m, alertname: LogSilent}
      - {eval_time: 61m, alertname: LogSilent, exp_alerts: [{exp_labels: {trace: a, server: n2}}]}

  - name: trouble with the logs
    interval: 1m
    input_series:
      - {series: 'tracecheck_unreadable_files{trace="a"}', values: 0 1 0}
      - {series: 'tracecheck_lag_bytes{trace="a"}', values: 1000 200000000 0}
      - {series: 'tracecheck_gaps_total{trace="a"}', values: 0 0 1x70}
      - {series: 'tracecheck_lines_total{trace="a",verdict="checked"}', values: 0+100x20}
      - {series: 'tracecheck_lines_total{trace="a",verdict="unrecognised"}', values: 0+5x20}
      - {series: 'tracecheck_lines_total{trace="b",verdict="checked"}', values: 0+100x20}
      - {series: 'tracecheck_lines_total{trace="b",verdict="unrecognised"}', values: 0+50x20}
    alert_rule_test:
      - {eval_time: 0m, alertname: LogUnreadable}
      - {eval_time: 1m, alertname: LogUnreadable, exp_alerts: [{exp_labels: {trace: a}}]}
      - {eval_time: 0m, alertname: CheckFallsBehind}
      - {eval_time: 1m, alertname: CheckFallsBehind, exp_alerts: [{exp_labels: {trace: a}}]}
      - {eval_time: 1m, alertname: LinesLost}
      - {eval_time: 2m, alertname: LinesLost, exp_alerts: [{exp_labels: {trace: a}}]}
      - {eval_time: 65m, alertname: LinesLost}
      - {eval_time: 20m, alertname: LogNotUnderstood, exp_alerts: [{exp_labels: {trace: b}}]}
