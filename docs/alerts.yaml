groups:
  - name: tracecheck
    rules:
      - alert: ConsensusViolation
        expr: tracecheck_violations_total > 0    # a series appears with its first violation, so it has no increase
        labels: {severity: page}
      - alert: NoLeader
        expr: tracecheck_leaderless_seconds > 30
        labels: {severity: page}
      - alert: NobodyChecks            # tracecheck is down, or cannot be reached
        expr: up{job="tracecheck"} == 0 or absent(up{job="tracecheck"})
        for: 5m
      - alert: LogUnreadable           # the new file of a rotated log keeps tracecheck out
        expr: tracecheck_unreadable_files > 0
      - alert: LogSilent               # no line for an hour; choose what fits the log
        expr: time() - tracecheck_last_line_timestamp_seconds > 3600
      - alert: LinesLost               # less can be checked; see Rotation
        expr: increase(tracecheck_gaps_total[1h]) > 0 or tracecheck_quality_findings_total{rule="Q12"} > 0
      - alert: LogNotUnderstood        # another version of the program that writes it, perhaps
        expr: rate(tracecheck_lines_total{verdict="unrecognised"}[15m]) > ignoring(verdict) 0.1 * rate(tracecheck_lines_total{verdict="checked"}[15m])
      - alert: ConsensusInDoubt        # a server is at fault, or its log lacks a line; number the lines to know which
        expr: tracecheck_inconclusive_total > 0
      - alert: CheckFallsBehind
        expr: tracecheck_lag_bytes > 100e6
