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

  - name: a rolling restart is neither down nor degraded for long
    interval: 1m
    input_series:
      - {series: 'tracecheck_health{trace="a",health="down"}', values: 0 1 0 1 1}
      - {series: 'tracecheck_health{trace="b",health="degraded"}', values: 1x15}
    alert_rule_test:
      - {eval_time: 3m, alertname: ClusterDown}
      - {eval_time: 4m, alertname: ClusterDown, exp_alerts: [{exp_labels: {severity: page, trace: a, health: down}}]}
      - {eval_time: 14m, alertname: ClusterDegraded}
      - {eval_time: 15m, alertname: ClusterDegraded, exp_alerts: [{exp_labels: {trace: b, health: degraded}}]}

  - name: only a health that stays unknown is worth an alert
    interval: 1m
    input_series:
      - {series: 'tracecheck_health{trace="a",health="unknown"}', values: 1x30}
      - {series: 'tracecheck_health{trace="b",health="unknown"}', values: 1x10 0 1x19}
    alert_rule_test:
      - {eval_time: 29m, alertname: ClusterHealthUnknown}
      - {eval_time: 30m, alertname: ClusterHealthUnknown, exp_alerts: [{exp_labels: {trace: a, health: unknown}}]}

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

  - name: an alert lasts while tracecheck restarts
    interval: 1m
    input_series:
      - {series: 'tracecheck_leaderless_seconds{trace="a",group="g"}', values: 65 stale _ 245}
      - {series: 'tracecheck_accidents_total{trace="a",kind="forced"}', values: 1 stale _ 1}
      - {series: 'tracecheck_incidents_total{trace="b",kind="stopped"}', values: 1 2 3 3}
    alert_rule_test:
      - {eval_time: 2m, alertname: NoLeader, exp_alerts: [{exp_labels: {severity: page, trace: a, group: g}}]}
      - {eval_time: 2m, alertname: Accident, exp_alerts: [{exp_labels: {severity: page, trace: a, kind: forced}}]}

  - name: an unclean election, and the return of the broker that had the only copy
    interval: 1m
    input_series:
      - {series: 'tracecheck_unclean_elections_total{trace="a"}', values: 0 1 1}
      - {series: 'tracecheck_partitions_at_risk{trace="a"}', values: 0 1 0}
      - {series: 'tracecheck_lost_records{trace="a",committed="yes"}', values: 0 0 30}
      - {series: 'tracecheck_lost_records{trace="b",committed="no"}', values: 0 0 7}
    alert_rule_test:
      - {eval_time: 0m, alertname: UncleanElection}
      - {eval_time: 1m, alertname: UncleanElection, exp_alerts: [{exp_labels: {trace: a}}]}
      - {eval_time: 1m, alertname: OnlyCopyAtRisk, exp_alerts: [{exp_labels: {severity: page, trace: a}}]}
      - {eval_time: 1m, alertname: CommittedRecordsLost}
      - {eval_time: 2m, alertname: OnlyCopyAtRisk}
      - {eval_time: 2m, alertname: CommittedRecordsLost, exp_alerts: [{exp_labels: {severity: page, trace: a, committed: "yes"}}]}
      - {eval_time: 2m, alertname: RecordsLost, exp_alerts: [{exp_labels: {trace: b, committed: "no"}}]}

  - name: a silence counts if it is unusual for its cluster
    interval: 1m
    input_series:
      - {series: 'tracecheck_silent_seconds{trace="busy"}', values: 1 61 121}
      - {series: 'tracecheck_silence_limit_seconds{trace="busy"}', values: 60x2}
      - {series: 'tracecheck_silent_seconds{trace="idle"}', values: 1 61 121}
      - {series: 'tracecheck_silence_limit_seconds{trace="idle"}', values: 600x2}
    alert_rule_test:
      - {eval_time: 0m, alertname: ClusterSilent}
      - {eval_time: 2m, alertname: ClusterSilent, exp_alerts: [{exp_labels: {trace: busy}}]}

  - name: input that is not checked
    interval: 1m
    input_series:
      - {series: 'tracecheck_traces', values: 0x6 1}
      - {series: 'tracecheck_not_checked{trace="access.log"}', values: _ 1 0}
      - {series: 'tracecheck_lines_total{trace="a",verdict="damaged"}', values: 0 0 1}
      - {series: 'tracecheck_unexplained_total{trace="a"}', values: 2 2 3}
    alert_rule_test:
      - {eval_time: 4m, alertname: NothingChecked}
      - {eval_time: 5m, alertname: NothingChecked, exp_alerts: [{exp_labels: {}}]}
      - {eval_time: 1m, alertname: LogNotChecked, exp_alerts: [{exp_labels: {trace: access.log}}]}
      - {eval_time: 2m, alertname: LogNotChecked}
      - {eval_time: 1m, alertname: UnexplainedWarning}
      - {eval_time: 2m, alertname: UnexplainedWarning, exp_alerts: [{exp_labels: {trace: a}}]}
      - {eval_time: 1m, alertname: LinesDamaged}
      - {eval_time: 2m, alertname: LinesDamaged, exp_alerts: [{exp_labels: {trace: a, verdict: damaged}}]}
