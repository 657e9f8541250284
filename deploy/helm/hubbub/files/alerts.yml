# Alerts for Hubbub. `promtool check rules` takes them, and a test knows every metric they name (docs/metrics.md).
groups:
  - name: hubbub
    rules:
      - alert: HubbubDown
        expr: up{job="hubbub"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          remedy: "start it, or look at its log; `hubbub doctor` looks at a stopped node too"
      - alert: HubbubNotServing
        expr: hubbub_waiting == 1 and hubbub_region_standing_by == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} runs, but does not serve"
          remedy: "`hubbub health` says what it waits for"
      - alert: HubbubSlowAcknowledgements
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(hubbub_op_seconds_bucket{op="send"}[5m]))) > 0.5
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "one send in a hundred takes longer than half a second on {{ $labels.instance }}"
          remedy: "hubbub_ack_seconds tells which stage it is; `append` is the store"
      - alert: HubbubSlowDeliveries
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(hubbub_delivery_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "one delivery in a hundred takes longer than half a second on {{ $labels.instance }}"
          remedy: "the node has too much to do, or its clients are slow (hubbub_outbox_dropped_total)"
      - alert: HubbubActorsFail
        expr: increase(hubbub_actors_failed_total[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "actors failed on {{ $labels.instance }}"
          remedy: "the log names them; rooms come back by themselves"
      - alert: HubbubFull
        expr: hubbub_connections_public / hubbub_connections_max > 0.9
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has nearly all the connections it takes"
          remedy: "raise limits.connections and ulimit -n, or add a node"
      - alert: HubbubStoreWaits
        expr: rate(hubbub_store_waited_seconds_total[5m]) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.pool }} of {{ $labels.instance }} wait for connections to the database"
          remedy: "raise the pool's number in the configuration, or look at what keeps the database busy"
      - alert: HubbubBackupMissed
        expr: max by (job) (hubbub_backup_missed) == 1 or max by (job) (hubbub_backup_failed) == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "a backup is missing, or its command failed"
          remedy: "`hubbub doctor` and the node's log say why; `hubbub backup create` makes one"
      - alert: HubbubJobsLate
        expr: max by (job, kind) (hubbub_jobs_oldest_seconds) > 900
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "background work of the kind {{ $labels.kind }} has waited for over 15 minutes"
          remedy: "`hubbub job kinds` says why"
      - alert: HubbubJobsFailing
        expr: sum by (job, kind) (increase(hubbub_jobs_failed_total[15m])) > 0 and sum by (job, kind) (increase(hubbub_jobs_done_total[15m])) == 0
        for: 20m
        labels: {severity: ticket}
        annotations:
          summary: "background work of the kind {{ $labels.kind }} keeps failing"
          remedy: "`hubbub job kinds` says why"
      - alert: HubbubJobsGivenUp
        expr: sum by (job, kind) (increase(hubbub_jobs_given_up_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "background work of the kind {{ $labels.kind }} was given up"
          remedy: "`hubbub job list --state given_up` and the node's log say why; `hubbub job retry` runs it again"
      - alert: HubbubSearchStopped
        expr: hubbub_search_failed == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "new messages cannot be searched for on {{ $labels.instance }}"
          remedy: "`hubbub doctor` says why; free up space if the disk is full"
      - alert: HubbubNoLeader
        expr: min by (job) (hubbub_raft_leader_known) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "a node of the cluster knows no leader"
          remedy: "start the voters that are down: `hubbub status` lists them"
      - alert: HubbubNodeVanished
        expr: max by (job) (hubbub_cluster_vanished_nodes) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "a node has vanished without an orderly stop"
          remedy: "`hubbub status` names it: start or replace it, or run `hubbub node dismiss`"
      - alert: HubbubCoasting
        expr: hubbub_cluster_coasting == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "no leader has confirmed {{ $labels.instance }} for a minute"
          remedy: "look at its links: `hubbub doctor`"
      - alert: HubbubPeerUnlinked
        expr: hubbub_peer_linked == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has no link to node {{ $labels.peer }}"
          remedy: "`hubbub status` says why"
      - alert: HubbubStoreRolledBack
        expr: time() - max by (job) (hubbub_store_rollback_timestamp_seconds) < 3600
        labels: {severity: page}
        annotations:
          summary: "the store has gone back in time, and messages or security changes may be lost"
          remedy: "`hubbub doctor` says how many, and lists the changes to repeat"
      - alert: HubbubRegionBehind
        expr: max by (job) (hubbub_region_lag_seconds) > 60
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "losing this region now would lose {{ $value | humanizeDuration }} of messages"
          remedy: "`hubbub region status` counts them; repair the replication to the other region"
      - alert: HubbubRegionDatabaseNotFollowing
        expr: min by (job) (hubbub_region_databases_not_following) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "a database server does not follow the primary"
          remedy: "`hubbub region status` names it; start it, or run `hubbub region rejoin` for it"
      - alert: HubbubRegionWithoutStandby
        expr: max by (job) (hubbub_region_standby_up) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "the other region's database does not answer as a standby"
          remedy: "start it, or run `hubbub region rejoin` there"
