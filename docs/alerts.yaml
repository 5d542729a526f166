# last_over_time keeps an alert firing while tracecheck restarts, when Prometheus has no current value.
groups:
  - name: tracecheck
    rules:
      - alert: ConsensusViolation      # also an alarm of the system itself, and members whose data differ
        expr: last_over_time(tracecheck_violations_total[5m]) > 0    # a series appears with its first violation, so it has no increase
        labels: {severity: page}
      - alert: Accident                # a forced cluster, a restored backup, or a server that is back without its data
        expr: last_over_time(tracecheck_accidents_total[5m]) > 0
        labels: {severity: page}
      - alert: NoLeader
        expr: last_over_time(tracecheck_leaderless_seconds[5m]) > 30
        labels: {severity: page}
      - alert: ClusterDown             # it takes no writes: no leader, no majority, or an alarm such as NOSPACE
        expr: last_over_time(tracecheck_health{health="down"}[5m]) > 0
        for: 1m
        labels: {severity: page}
      - alert: ClusterDegraded         # it has to do without a voter, for longer than a restart takes
        expr: last_over_time(tracecheck_health{health="degraded"}[5m]) > 0
        for: 15m
      - alert: ClusterHealthUnknown    # the lines have not shown for a long time whether it works; query the cluster
        expr: last_over_time(tracecheck_health{health="unknown"}[5m]) > 0
        for: 30m
      - alert: OnlyCopyAtRisk          # Kafka: copy the data directory of the broker that tracecheck names, before it starts
        expr: last_over_time(tracecheck_partitions_at_risk[5m]) > 0
        labels: {severity: page}
      - alert: CommittedRecordsLost
        expr: last_over_time(tracecheck_lost_records{committed="yes"}[5m]) > 0
        labels: {severity: page}
      - alert: RecordsLost             # those of producers with acks=1 or acks=0, and perhaps of others
        expr: last_over_time(tracecheck_lost_records{committed!="yes"}[5m]) > 0
      - alert: UncleanElection
        expr: last_over_time(tracecheck_unclean_elections_total[5m]) > 0
      - alert: NobodyChecks            # tracecheck is down, or cannot be reached
        expr: up{job="tracecheck"} == 0 or absent(up{job="tracecheck"})
        for: 5m
      - alert: NothingChecked          # its logs are still empty, or none is known
        expr: tracecheck_traces == 0
        for: 5m
      - alert: LogNotChecked           # a log cannot be opened, no adapter knows it, or most of its lines are not understood
        expr: last_over_time(tracecheck_not_checked[5m]) > 0
      - alert: LogUnreadable           # the new file of a rotated log keeps tracecheck out
        expr: last_over_time(tracecheck_unreadable_files[5m]) > 0
      - alert: ClusterSilent           # all servers may be dead. Make it a page if yours log while they are idle
        expr: last_over_time(tracecheck_silent_seconds[5m]) > last_over_time(tracecheck_silence_limit_seconds[5m])
      - alert: LogSilent               # no line for an hour; choose what fits the log
        expr: time() - last_over_time(tracecheck_last_line_timestamp_seconds[5m]) > 3600
      - alert: LinesLost               # less can be checked; see Rotation
        expr: increase(tracecheck_gaps_total[1h]) > 0 or last_over_time(tracecheck_quality_findings_total{rule="Q12"}[5m]) > 0
      - alert: UnexplainedWarning      # a log has a warning or an error that it has not had before; tracecheck prints it
        expr: increase(tracecheck_unexplained_total[1h]) > 0
      - alert: LinesDamaged
        expr: increase(tracecheck_lines_total{verdict="damaged"}[1h]) > 0
      - alert: LogNotUnderstood        # another version of the program that writes it, perhaps
        expr: rate(tracecheck_lines_total{verdict="unrecognised"}[15m]) > ignoring(verdict) 0.1 * rate(tracecheck_lines_total{verdict="checked"}[15m])
      - alert: ConsensusInDoubt        # a server is at fault, or its log lacks a line; number the lines to know which
        expr: last_over_time(tracecheck_inconclusive_total[5m]) > 0
      - alert: CheckFallsBehind
        expr: last_over_time(tracecheck_lag_bytes[5m]) > 100e6
