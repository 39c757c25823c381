// The flags of etcd, from etcdmain/config.go and embed/config.go of 3.5.37, 3.6.18 and 3.7.5.
// No patch release of 3.6 or 3.7 has added one.

const toList = (names: string): readonly string[] => names.trim().split(/\s+/);

/** etcd accepts these, and ignores them. */
const ignored = toList(`
  cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer max-retry-attempts
  peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv
`);

const in35 = toList(`
  advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost cert-file cipher-suites
  client-cert-allowed-hostname client-cert-auth client-cert-file client-crl-file client-key-file config-file cors
  data-dir discovery discovery-fallback discovery-proxy discovery-srv discovery-srv-name election-timeout
  enable-grpc-gateway enable-log-rotation enable-pprof enable-v2 experimental-bootstrap-defrag-threshold-megabytes
  experimental-compact-hash-check-enabled experimental-compact-hash-check-time experimental-compaction-batch-limit
  experimental-compaction-sleep-interval experimental-corrupt-check-time experimental-distributed-tracing-address
  experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate
  experimental-distributed-tracing-service-name experimental-downgrade-check-time
  experimental-enable-distributed-tracing experimental-enable-lease-checkpoint
  experimental-enable-lease-checkpoint-persist experimental-enable-v2v3 experimental-initial-corrupt-check
  experimental-memory-mlock experimental-peer-skip-client-san-verification experimental-snapshot-catchup-entries
  experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer
  experimental-warning-apply-duration experimental-watch-progress-notify-interval force-new-cluster
  grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
  initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-level log-outputs log-rotation-config-json logger max-concurrent-streams max-request-bytes
  max-snapshots max-txn-ops max-wals metrics name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname
  peer-cert-file peer-client-cert-auth peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
  peer-trusted-ca-file pre-vote proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
  proxy-write-timeout quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity
  snapshot-count socket-reuse-address socket-reuse-port strict-reconfig-check tls-max-version tls-min-version
  trusted-ca-file unsafe-no-fsync v2-deprecation version wal-dir
`);

const addedIn36 = toList(`
  bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit compaction-sleep-interval
  corrupt-check-time discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
  discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time discovery-keepalive-timeout
  discovery-key discovery-password discovery-request-timeout discovery-token discovery-user
  distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
  distributed-tracing-service-name downgrade-check-time enable-distributed-tracing
  experimental-warning-unary-request-duration feature-gates log-format max-learners memory-mlock
  peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration warning-unary-request-duration
  watch-progress-notify-interval
`);

const isRemovedIn36 = (flag: string): boolean => /^(enable-v2|experimental-enable-v2v3|proxy(-.+)?)$/.test(flag);
const isRemovedIn37 = (flag: string): boolean => /^(experimental-.+|discovery(-proxy)?)$/.test(flag);

const flags35 = [...ignored, ...in35];
const flags36 = [...flags35.filter((flag) => !isRemovedIn36(flag)), ...addedIn36];
const flags37 = flags36.filter((flag) => !isRemovedIn37(flag));

/** Oldest first. */
export const etcdFlagsByMinor: ReadonlyMap<string, readonly string[]> = new Map([
  ['3.5', flags35],
  ['3.6', flags36],
  ['3.7', flags37],
]);
