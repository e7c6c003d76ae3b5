# Alerts for Borough, where the label "job" names the cluster. After a change: promtool test rules alerts-test.yml
groups:
  - name: borough-cluster
    rules:
      - alert: BoroughNodeNotScraped
        expr: up{job=~".*borough.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: Start the node. If it runs, Prometheus's page of targets says why the scrape fails.

      # Remove this alert if your nodes have no gateway. Those that need the status then never fire.
      - alert: BoroughStatusNotScraped
        expr: count by (job) (borough_shards_held) unless count by (job) (borough_ready)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No node of {{ $labels.job }} reports its status, so several alerts cannot fire."
          description: Scrape /metrics with the parameter status=true.

      - alert: BoroughNodeNotReady
        expr: borough_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready."
          description: Its /health/ready says why. Read "Health" in the manual before you restart the node.

      # The nodes judge backups, disks and certificates by their own options. The kinds that are left out have alerts
      # of their own, which also work without a gateway.
      - alert: BoroughNeedsAttention
        expr: >-
          max by (job, kind, severity) (borough_attention{kind!~"COPIES|REPLICA|DEAD_LETTER|STUCK_MESSAGE|STUCK_VIEW",
          kind!~"CLOCK|OVERLOAD|LATE_TIMER|BACKLOG|LAGGING_VIEW|BUSY_THREAD|BLOCKED_RUN|LOST_SENDS"}) > 0
        for: 1m
        annotations:
          summary: "{{ $labels.job }} needs attention: {{ $labels.kind }}."
          description: '"borough status" and the console say what is wrong, and what to do.'

      # A node that is DOWN needs attention, as NODE_DOWN.
      - alert: BoroughNodeNotUp
        expr: max by (job, state) (borough_nodes{state=~"JOINING|DRAINING"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A node of {{ $labels.job }} has been {{ $labels.state }} for 15 minutes."
          description: '"borough nodes" names it. Read its log, and look at the moves in "borough shards".'

      - alert: BoroughMoveSlow
        expr: max by (job, shard) (borough_shard_moving) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} has been moving for 15 minutes."
          description: >-
            "borough shards" names the node that gets the replica; check its log and disk. A large shard may need a
            higher placement.snapshotBytesPerSecond.

      - alert: BoroughCopiesLacking
        expr: max by (job) (borough_shards_lacking_copies) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shards of {{ $labels.job }} have too few copies on live nodes."
          description: Start the nodes that are down, or let more nodes join.

      - alert: BoroughReplicaSilent
        expr: min by (job, replica) (borough_shard_lag_entries) == -1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.replica }} does not answer its leader."
          description: Check that node's log, disk and Raft port.

      - alert: BoroughReplicaBehind
        expr: >-
          max by (job, replica) (borough_shard_lag_entries >= 10000
          or borough_shard_lag_entries > 1000 and delta(borough_shard_lag_entries[2m]) > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.replica }} is far behind its leader, or keeps falling behind."
          description: Check that node's disk and network.

      - alert: BoroughReplicaDiffers
        expr: borough_replicas_differing > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica differs from its leader, {{ $labels.instance }}."
          description: The leader's log names the replica. Check the memory and the disk of its node.

      - alert: BoroughStorageDamaged
        expr: borough_storage_damaged_total > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file since it started."
          description: The replica is rebuilt from the others. Check the disk; the log names the file.

      - alert: BoroughBackupCleanupFailed
        expr: borough_backup_cleanup_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that old files of backups cannot be deleted."
          description: >-
            If all nodes report it, "borough backups" says why; repair the cause and start a backup. Otherwise this
            node cannot delete its checkpoints: read its log.

      # A node compares its clock with those of its shards' other nodes. Of only two that differ, both report it.
      - alert: BoroughClockWrong
        expr: abs(borough_clock_offset_seconds) >= 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others by {{ $value | humanizeDuration }}."
          description: Check NTP on that node, or a failure of another node can delay timers and refuse writes.

      # The wait is longer than the rate's window, so that a single burst fires nothing.
      - alert: BoroughOverloaded
        expr: rate(borough_overload_refusals_total[2m]) > 0.1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded, and refuses {{ $value | humanize }} calls a second."
          description: >-
            Send less, make the turns faster or add nodes. The callers' errors name the limit, and "borough hot" the
            busiest partitions.

      - alert: BoroughThreadBusy
        expr: borough_threads_limiting > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One thread limits {{ $labels.instance }}, while other processors are idle."
          description: '"borough status" says what the thread runs, and which option gives that work more threads.'

  - name: borough-application
    rules:
      # Refusals are the application's answers, and count as no failures.
      - alert: BoroughCallsFailing
        expr: >-
          sum by (job, pattern, method) (rate(borough_calls_total{outcome="failed"}[5m]))
          / sum by (job, pattern, method) (rate(borough_calls_total[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls of {{ $labels.pattern }} {{ $labels.method }} fail."
          description: >-
            The console's first page leads to the last failures, with their partitions and exceptions. If a bug has
            written wrong data, follow "Repairing after a bug" in the manual.

      # A failed attempt is repeated, so the threshold is higher than that of calls.
      - alert: BoroughTasksFailing
        expr: >-
          sum by (job, task) (rate(borough_tasks_duration_seconds_count{outcome="failed"}[5m]))
          / sum by (job, task) (rate(borough_tasks_duration_seconds_count[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attempts of the task {{ $labels.task }} fail."
          description: >-
            The console's first page leads to the last failures. Repair what the task calls; "borough task-limits" can
            pause the task meanwhile.

      - alert: BoroughRunsBlocked
        expr: sum by (job) (borough_runs_blocked) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has blocked runs of workflows: {{ $value }}."
          description: >-
            The console's page Runs and "borough steps" say why. Repair the cause, and retry the runs; see "A blocked
            workflow" in the manual.

      # A lost send is not repeated, so a single one fires the alert at once.
      - alert: BoroughSendsLost
        expr: increase(borough_bus_sends_failed_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost sends from the event bus."
          description: >-
            "borough status" names the addresses, and the node's log the causes. Repair the cause, and send again what
            is missing; see "Lost sends" in the manual.

      - alert: BoroughDeadLetters
        expr: sum by (job) (borough_messages_dead) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has dead letters."
          description: Retry or drop each; "borough outbox" lists them.

      - alert: BoroughMessagesStuck
        expr: sum by (job) (borough_messages_stuck) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has stuck queues of messages."
          description: Repair the receiver; "borough outbox" says why it fails.

      # Set the thresholds of this alert and the next two to a delay that your users would notice.
      - alert: BoroughMessagesLate
        expr: max by (job) (borough_messages_oldest_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A message of {{ $labels.job }} has waited for {{ $value | humanizeDuration }}."
          description: Its receiver fails, or is slower than its senders. Look at "borough outbox" and the dashboard.

      - alert: BoroughTimersLate
        expr: max by (job) (borough_timers_late_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A timer of {{ $labels.job }} has been due for {{ $value | humanizeDuration }}."
          description: Make the timers' turns faster, spread their times or add nodes.

      # Queued messages have BoroughMessagesLate. Tasks that an operator has paused or limited do not count.
      - alert: BoroughBacklog
        expr: max by (job, work) (borough_backlog_seconds{work!="messages"}) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} is {{ $value | humanizeDuration }} behind with its work: {{ $labels.work }}."
          description: >-
            "borough status" says what to do. Tasks need a higher maxRunning or higher limits, and their results faster
            turns. For expiry and delayed messages, spread their times or add nodes.

      # Only the status knows the views that clients keep.
      - alert: BoroughViewsLagging
        expr: sum by (job) (borough_views_lagging) > 0 or sum by (job) (borough_attention{kind="LAGGING_VIEW"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A view of {{ $labels.job }} is far behind, or does not finish building."
          description: >-
            "borough status" names the view. Make its function faster; if it is built again and again, raise
            feed.historyBytes.

      - alert: BoroughViewsStuck
        expr: sum by (job) (borough_views_stuck) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has a stuck view."
          description: Repair the view's function; GET /views says why it fails.
