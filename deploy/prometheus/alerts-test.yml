# promtool test rules alerts-test.yml
# A sample is a minute, and "1x9" is ten samples of 1. Each test looks at all alerts twice: none fires while the series
# are healthy or their trouble is brief, and only the test's own alert fires when the trouble lasts.
rule_files: [alerts.yml]
tests:
  - name: a node is not scraped
    interval: 1m
    input_series:
      - {series: 'up{job="borough", instance="a"}', values: 1x9 0x9}
      - {series: 'up{job="other", instance="a"}', values: 0x19}
    promql_expr_test:
      - {expr: &firing 'max without (alertstate) (ALERTS{alertstate="firing"})', eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughNodeNotScraped", job="borough", instance="a", severity="warning"}'}

  - name: the scrapes lack the status
    interval: 1m
    input_series:
      - {series: 'borough_shards_held{job="borough", instance="a"}', values: 4x39}
      - {series: 'borough_ready{job="borough", instance="a"}', values: 1x14 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 24m}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughStatusNotScraped", job="borough", severity="warning"}'}

  - name: a node is not ready
    interval: 1m
    input_series:
      - {series: 'borough_ready{job="borough", instance="a"}', values: 1x9 0x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughNodeNotReady", job="borough", instance="a", severity="warning"}'}

  - name: two nodes report one item, and one kind has another alert
    interval: 1m
    input_series:
      - {series: 'borough_attention{job="borough", instance="a", kind="BACKUP", severity="warning"}', values: 0x9 1x9}
      - {series: 'borough_attention{job="borough", instance="b", kind="BACKUP", severity="warning"}', values: 0x9 1x9}
      - series: 'borough_attention{job="borough", instance="a", kind="NO_LEADER", severity="critical"}'
        values: 0x9 1x9
      - {series: 'borough_attention{job="borough", instance="a", kind="DEAD_LETTER", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughNeedsAttention", job="borough", kind="BACKUP", severity="warning"}'}
          - value: 1
            labels: '{alertname="BoroughNeedsAttention", job="borough", kind="NO_LEADER", severity="critical"}'

  - name: a node keeps draining, and another one has left
    interval: 1m
    input_series:
      - {series: 'borough_nodes{job="borough", instance="a", state="DRAINING"}', values: 0x19 1x19}
      - {series: 'borough_nodes{job="borough", instance="a", state="LEFT"}', values: 1x39}
      - {series: 'borough_nodes{job="borough", instance="a", state="UP"}', values: 3x39}
    promql_expr_test:
      - {expr: *firing, eval_time: 34m}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughNodeNotUp", job="borough", state="DRAINING", severity="warning"}'}

  - name: a move does not end, while other shards move in turn
    interval: 1m
    input_series:
      - {series: 'borough_shard_moving{job="borough", instance="a", shard="1"}', values: 0x19 1x19}
      - {series: 'borough_shard_moving{job="borough", instance="a", shard="2"}', values: 1x9 0x29}
      - {series: 'borough_shard_moving{job="borough", instance="a", shard="3"}', values: 0x9 1x9 0x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 34m}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughMoveSlow", job="borough", shard="1", severity="warning"}'}

  - name: copies are lacking
    interval: 1m
    input_series:
      - {series: 'borough_shards_lacking_copies{job="borough", instance="a"}', values: 0x9 2x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughCopiesLacking", job="borough", severity="warning"}'}

  - name: a replica is silent
    interval: 1m
    input_series:
      - {series: 'borough_shard_lag_entries{job="borough", instance="a", shard="1", replica="b"}', values: 0x9 -1x9}
      - {series: 'borough_shard_lag_entries{job="borough", instance="a", shard="2", replica="b"}', values: 5x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughReplicaSilent", job="borough", replica="b", severity="warning"}'}

  - name: b falls behind, c stays far behind, and d catches up
    interval: 1m
    input_series:
      - {series: 'borough_shard_lag_entries{job="borough", instance="a", shard="1", replica="b"}', values: 0+100x19}
      - {series: 'borough_shard_lag_entries{job="borough", instance="a", shard="1", replica="c"}', values: 0x10 10000x8}
      - {series: 'borough_shard_lag_entries{job="borough", instance="a", shard="1", replica="d"}', values: 9000-100x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughReplicaBehind", job="borough", replica="b", severity="warning"}'}
          - {value: 1, labels: '{alertname="BoroughReplicaBehind", job="borough", replica="c", severity="warning"}'}

  - name: a replica differs
    interval: 1m
    input_series:
      - {series: 'borough_replicas_differing{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughReplicaDiffers", job="borough", instance="a", severity="critical"}'}

  - name: a file is damaged
    interval: 1m
    input_series:
      - {series: 'borough_storage_damaged_total{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughStorageDamaged", job="borough", instance="a", severity="warning"}'}

  - name: the cleanup of backups fails
    interval: 1m
    input_series:
      - {series: 'borough_backup_cleanup_failed{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - value: 1
            labels: '{alertname="BoroughBackupCleanupFailed", job="borough", instance="a", severity="warning"}'

  - name: a method refuses and rarely fails, and then fails often in a new series
    interval: 1m
    input_series:
      - series: 'borough_calls_total{job="borough", pattern="o/*", method="m", outcome="ok"}'
        values: 0+1000x29
      - series: 'borough_calls_total{job="borough", pattern="o/*", method="m", outcome="refused"}'
        values: 0+500x29
      - series: 'borough_calls_total{job="borough", pattern="o/*", method="m", outcome="failed"}'
        values: 0+5x29
      - series: 'borough_calls_total{job="borough", instance="b", pattern="o/*", method="m", outcome="failed"}'
        values: _x15 100+100x14
    promql_expr_test:
      - {expr: *firing, eval_time: 19m}
      - expr: *firing
        eval_time: 22m
        exp_samples:
          - value: 1
            labels: '{alertname="BoroughCallsFailing", job="borough", pattern="o/*", method="m", severity="critical"}'

  - name: a task is refused and sometimes fails, and then fails often
    interval: 1m
    input_series:
      - series: 'borough_tasks_duration_seconds_count{job="borough", instance="a", task="charge", outcome="ok"}'
        values: 0+100x29
      - series: 'borough_tasks_duration_seconds_count{job="borough", instance="a", task="charge", outcome="refused"}'
        values: 0+50x29
      - series: 'borough_tasks_duration_seconds_count{job="borough", instance="a", task="charge", outcome="failed"}'
        values: 0+10x14 300+160x14
    promql_expr_test:
      - {expr: *firing, eval_time: 19m}
      - expr: *firing
        eval_time: 22m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughTasksFailing", job="borough", task="charge", severity="warning"}'}

  - name: a letter is dead
    interval: 1m
    input_series:
      - {series: 'borough_messages_dead{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughDeadLetters", job="borough", severity="warning"}'}

  - name: a queue is stuck
    interval: 1m
    input_series:
      - {series: 'borough_messages_stuck{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughMessagesStuck", job="borough", severity="warning"}'}

  - name: a message is late
    interval: 1m
    input_series:
      - {series: 'borough_messages_oldest_seconds{job="borough", instance="a"}', values: 60x9 120+60x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughMessagesLate", job="borough", severity="warning"}'}

  - name: a view is stuck
    interval: 1m
    input_series:
      - {series: 'borough_views_stuck{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughViewsStuck", job="borough", severity="warning"}'}

  - name: one clock falls behind, one is nearly right, and one is wrong for a moment
    interval: 1m
    input_series:
      - {series: 'borough_clock_offset_seconds{job="borough", instance="a"}', values: 0x9 -20x9}
      - {series: 'borough_clock_offset_seconds{job="borough", instance="b"}', values: 0.5x19}
      - {series: 'borough_clock_offset_seconds{job="borough", instance="c"}', values: 0x9 60 0x8}
      - {series: 'borough_attention{job="borough", instance="a", kind="CLOCK", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughClockWrong", job="borough", instance="a", severity="warning"}'}

  - name: one node keeps refusing, and another refuses a burst
    interval: 1m
    input_series:
      - {series: 'borough_overload_refusals_total{job="borough", instance="a"}', values: 0x9 60+60x9}
      - {series: 'borough_overload_refusals_total{job="borough", instance="b"}', values: 0x9 5000x9}
      - {series: 'borough_attention{job="borough", instance="a", kind="OVERLOAD", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 12m}
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughOverloaded", job="borough", instance="a", severity="warning"}'}

  - name: a thread limits one node for long, and another for a moment
    interval: 1m
    input_series:
      - {series: 'borough_threads_limiting{job="borough", instance="a"}', values: 0x9 1x9}
      - {series: 'borough_threads_limiting{job="borough", instance="b"}', values: 0x9 1x2 0x6}
      - {series: 'borough_attention{job="borough", instance="a", kind="BUSY_THREAD", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughThreadBusy", job="borough", instance="a", severity="warning"}'}

  - name: timers are late for a moment after an outage, and then for long
    interval: 1m
    input_series:
      - {series: 'borough_timers_late_seconds{job="borough", instance="a"}', values: 0x7 3600 0 120+60x9}
      - {series: 'borough_attention{job="borough", instance="a", kind="LATE_TIMER", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughTimersLate", job="borough", severity="warning"}'}

  - name: tasks fall behind, and expiry catches up
    interval: 1m
    input_series:
      - {series: 'borough_backlog_seconds{job="borough", instance="a", work="tasks"}', values: 60x9 120+60x9}
      - {series: 'borough_backlog_seconds{job="borough", instance="a", work="expiry"}', values: 0x9 600 300 0x7}
      - {series: 'borough_backlog_seconds{job="borough", instance="a", work="messages"}', values: 120x19}
      - {series: 'borough_attention{job="borough", instance="a", kind="BACKLOG", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughBacklog", job="borough", work="tasks", severity="warning"}'}

  - name: runs of a workflow are blocked, and then retried
    interval: 1m
    input_series:
      - {series: 'borough_runs_blocked{job="borough", instance="a"}', values: 0x9 6x4 0x4}
      - {series: 'borough_attention{job="borough", instance="a", kind="BLOCKED_RUN", severity="warning"}', values: 1x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughRunsBlocked", job="borough", severity="warning"}'}
      - {expr: *firing, eval_time: 15m}

  - name: a node loses one send, long after earlier ones
    interval: 1m
    input_series:
      - {series: 'borough_bus_sends_failed_total{job="borough", instance="a"}', values: 7x9 8x19}
      - {series: 'borough_attention{job="borough", instance="a", kind="LOST_SENDS", severity="warning"}', values: 1x29}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughSendsLost", job="borough", instance="a", severity="warning"}'}
      - {expr: *firing, eval_time: 21m}

  - name: a node's view lags
    interval: 1m
    input_series:
      - {series: 'borough_views_lagging{job="borough", instance="a"}', values: 0x9 1x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughViewsLagging", job="borough", severity="warning"}'}

  - name: a client's view lags
    interval: 1m
    input_series:
      - {series: 'borough_views_lagging{job="borough", instance="a"}', values: 0x19}
      - series: 'borough_attention{job="borough", instance="a", kind="LAGGING_VIEW", severity="warning"}'
        values: 0x9 1x9
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="BoroughViewsLagging", job="borough", severity="warning"}'}
