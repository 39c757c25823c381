import { globSync } from 'node:fs';

const group = (name: string, rules: readonly string[], tests: readonly string[], minPercent = 90) => ({
  name,
  minPercent,
  rules: globSync(rules.map((pattern) => `source/${pattern}.ts`)).filter((file) => !file.endsWith('/text.ts')),
  tests: globSync(tests.map((pattern) => `test/${pattern}{,.slow,.e2e,.mocked}.test.ts`)),
});

/** Code with effects has more checks that only the types need. */
const glue = (name: string, files: readonly string[], tests: readonly string[]) => group(name, files, tests, 85);

const handlers = (files: string, tests: string) =>
  glue('handlers', [`state/run/handlers/${files}`], [`state/run/handlers/${tests}`]);

/** The safety rules and the code around them, with the quick tests that must kill their mutants. Entries with one name have one score. */
export const mutationGroups = [
  group(
    'which cluster and machine',
    ['domain/cluster/etcd/snapshot-names'],
    ['domain/cluster/etcd/snapshot-names', 'domain/recovery/snapshots'],
  ),
  group('which cluster and machine', ['domain/contexts/known-clusters'], ['domain/contexts/known-clusters']),
  group('which cluster and machine', ['domain/drift/match-nodes'], ['domain/drift/match-nodes']),
  group(
    'quorum',
    ['domain/cluster/etcd/quorum', 'domain/preflight/{etcd,check-etcd}', 'domain/run/preflight/etcd'],
    [
      'domain/cluster/etcd/quorum',
      'domain/preflight/etcd',
      'domain/upgrade/preflight/{quorum,etcd}',
      'domain/power/{make-power-plan,outside-etcd}',
      'domain/run/preflight/etcd',
    ],
  ),
  group(
    'boot failures',
    ['domain/apply/boot-failures', 'domain/apply/locked-volumes'],
    ['domain/apply/boot-failures', 'domain/apply/locked-volumes'],
  ),
  group(
    'dead machines',
    ['domain/actions/dead-machine', 'domain/cluster/nodes/signs-of-life'],
    ['domain/actions/{dead-machine,plan-gone}', 'domain/recovery/replacement'],
    85,
  ),
  group('losses', ['domain/preflight/pod-losses'], ['domain/preflight/pod-losses'], 85),
  group('Lease', ['domain/run/machine/unattended'], ['domain/run/machine/{unattended,kubernetes-upgrade}']),
  group('out of service', ['domain/actions/plan-out-of-service'], ['domain/actions/plan-out-of-service'], 75),
  group(
    'selection',
    ['domain/cluster/inventory/selection', 'domain/cluster/history/colleagues'],
    ['domain/cluster/inventory/selection', 'domain/cluster/history/colleagues'],
    75,
  ),
  group(
    'missing nodes',
    ['domain/cluster/inventory/incomplete-list'],
    ['domain/cluster/inventory/incomplete-list'],
    60,
  ),
  group('placeholders', ['domain/drift/placeholder-values'], ['domain/drift/{placeholder-*,compare}'], 60),
  group('since the question', ['domain/run/preflight/since-check'], ['domain/run/preflight/since-check']),
  group('restore', ['domain/actions/plan-restore'], ['domain/actions/plan-restore'], 85),
  group(
    'what etcd and the installer do',
    [
      'domain/cluster/etcd/{activity,without-kubernetes}',
      'domain/deploy/installation',
      'domain/recovery/finish-by-hand',
      'domain/talos/tested-minor',
    ],
    ['domain/cluster/etcd/{activity,without-kubernetes}', 'domain/deploy/installation', 'domain/recovery/newer-talos'],
    96,
  ),
  group('held boot', ['domain/preflight/held-boot'], ['domain/preflight/held-boot'], 94),
  group('steps after a reset', ['domain/run/report/follow-ups'], ['domain/run/report/follow-ups'], 85),
  glue('other upgraders', ['domain/upgraders/controller'], ['domain/upgraders/*']),
  group(
    'rounds',
    ['domain/doctor/confirmation', 'domain/problems/explain/healthy-answer'],
    ['domain/doctor/confirmation', 'domain/problems/explain/healthy-answer'],
    85,
  ),
  group(
    'log entries',
    ['domain/logs/{cri,entry-grouper,entry-index}'],
    ['domain/logs/{cri,entry}', 'commands/logs/entries'],
    85,
  ),
  glue(
    'declared checks',
    ['domain/doctor/{optional-features,machine/{hosted,disk-health},logs/{endless-changes,host-dns}}'],
    ['domain/doctor/{optional-features,declarations,logs/talos-network}'],
  ),
  group('crash lines', ['domain/logs/crash-lines'], ['domain/logs/crash-lines'], 75),
  group('log cursor', ['domain/logs/cursor'], ['domain/logs/cursor', 'state/logs/catch-up'], 75),
  group(
    'earlier lines',
    ['state/logs/{earlier-join,earlier-read,lag}'],
    ['state/logs/{earlier-lines,saved-files,lag}'],
    75,
  ),
  group('cordon', ['domain/run/drain/{own-cordon,fitness}'], ['domain/run/drain/{own-cordon,network-agents}']),
  group(
    'news',
    ['domain/incidents/{decide-message,news,incidents,moved-nodes,muting,problem-parts}'],
    ['domain/incidents/*', 'state/incidents/incident-keeper'],
    80,
  ),
  group('secrets in messages', ['domain/secrets/secrets'], ['domain/secrets/secrets'], 80),
  group(
    'Lease',
    ['domain/cluster/history/lease-holder', 'domain/run/machine/lease', 'state/change-gate', 'state/run/lease-keeper'],
    ['domain/run/machine/lease', 'state/gate-turn', 'state/run/lease-keeper'],
  ),
  group('problems', ['domain/problems/list-problems'], ['state/problems'], 85),
  group('advice', ['domain/guards/check-steps'], ['state/advice'], 85),
  group('guards', ['state/run/{guards,stop-in-time,question-expiry}'], ['state/run/guards']),
  group(
    'last replicas',
    ['domain/preflight/replicas', 'domain/storage/blockers', 'domain/run/drain/{storage-wait,primary-wait}'],
    [
      'domain/preflight/{replicas,storage}',
      'domain/run/drain/{storage-*,primary-*}',
      'domain/storage/systems/postgres-recordings',
    ],
  ),
  group('installing apart', ['domain/preflight/split-upgrade'], ['domain/preflight/split-upgrade']),
  group(
    'choice of repairs',
    ['domain/run/{choices/{choices,choice-rules},machine/{confirmation,installation},kinds/upgrade}'],
    [
      'domain/run/{choices/{choices,choice-keys,*-edges},stop/offers,page/nodes,overview/run-text,drain/job-wait,machine/{worker-row,*-edges,installation,real-rollbacks,trial},preflight/*-edges,kinds/upgrade*}',
      'domain/run/{machine/{state-machine,apply-machine,power-machine,kubernetes-upgrade,steps},verify/final-check,undo/move-back}',
    ],
  ),
  group(
    'going back',
    [
      'domain/run/undo/{go-back,undo-state,downgrade}',
      'domain/run/machine/direction',
      'domain/upgrade/going-back',
      'domain/upgrade/preflight/going-back',
    ],
    [
      'domain/run/{undo/go-back,machine/direction,choices/choices,stop/offers,verify/upgraded-before}',
      'domain/upgrade/going-back',
    ],
  ),
  group(
    'going back',
    ['domain/preflight/{older-talos,etcd-storage,documents,config-fields}'],
    ['domain/preflight/{older-talos,documents,config-fields}', 'domain/upgrade/going-back'],
  ),
  group(
    'way back',
    ['domain/preflight/{preparation,drain-mode}', 'domain/run/undo/missing-snapshot'],
    ['domain/run/{undo/missing-snapshot,drain/drain-first}', 'domain/upgrade/{going-back,preflight/drain*}'],
  ),
  group(
    'talosctl and schematic',
    ['domain/talos/talosctl-fit', 'domain/upgrade/{other-talosctl,preflight/wanted-schematic}'],
    ['domain/talos/talosctl-fit', 'domain/upgrade/preflight/{talosctl,wanted-schematic}'],
    90,
  ),
  group('goal', ['domain/upgrade/goal'], ['domain/upgrade/goal']),
  group('regressions', ['domain/upgrade/{,preflight/}regressions'], ['domain/upgrade/regressions']),
  group('stops', ['domain/run/stop/*'], ['domain/run/{stop/*,page/{nodes,page},undo/go-back}'], 85),
  group(
    'overview',
    ['domain/run/{overview/estimate,page/{nodes,progress}}'],
    ['domain/run/{overview/estimate,page/{nodes,page},stop/topic}'],
    85,
  ),
  group(
    'row of workers',
    ['domain/run/machine/worker-row', 'domain/preflight/fold-warnings'],
    ['domain/run/machine/worker-row', 'domain/preflight/warning-keys'],
  ),
  group('run page', ['domain/run/page/{facts,question}'], ['domain/run/page/*'], 70),
  group('plain page', ['commands/run/page-lines'], ['commands/run/{progress-lines,run-question}'], 70),
  glue('drain', ['state/drain/image-puller'], ['state/drain/*']),
  glue('stopping pods', ['domain/preflight/stop-pods'], ['domain/preflight/stop-pods']),
  group('forecast', ['domain/forecast/*'], ['domain/forecast/*']),
  group(
    'new pods first',
    ['domain/drain/*', 'domain/run/drain/moved-pods', 'kubernetes/{forecast/surge-rules,apps/pod-owner}'],
    ['domain/drain/*', 'domain/{forecast/start-first,run/drain/moved-pods}', 'kubernetes/apps/pod-owner'],
  ),
  group(
    'comparison',
    ['domain/comparison/*', 'domain/run/verify/{comparison,changed-nodes}'],
    ['domain/comparison/!(corpus)', 'domain/run/verify/{comparison,changed-nodes}'],
    85,
  ),
  group(
    'pod network',
    ['domain/pod-network/*'],
    ['domain/pod-network/*', 'domain/comparison/path-record', 'state/doctor/test-pod-network'],
  ),
  glue(
    'differences',
    [
      'domain/doctor/differences/{compare,rank,mentions,facts,of-facts,of-peers,of-records}',
      'domain/timeline/fact-history',
    ],
    ['domain/timeline/fact-history', 'domain/doctor/differences/*', 'domain/doctor/jobs/pod-network'],
  ),
  glue(
    'causes',
    ['domain/doctor/causes/{dependence,bystanders}'],
    [
      'domain/doctor/{causes/{dependence*,causes,ladder},troubles,diagnose,machine/{damage,services},jobs/jobs,pods/pods}',
    ],
  ),
  glue(
    'what is missing',
    ['domain/doctor/{kubernetes/{missing-components,taints,unoffered-devices},pods/waiting-pods,causes/ruled-out}'],
    ['domain/doctor/{kubernetes/missing,causes/ruled-out}'],
  ),
  glue(
    'what is missing',
    ['domain/doctor/{jobs/pod-network,machine/{silent-machines,planned-machines}}'],
    ['domain/doctor/{jobs/pod-network,machine/silent-machines}'],
  ),
  glue(
    'record',
    ['domain/apps/{assess,recorder,runs,services,wanted,workload-entry}'],
    ['domain/apps/*', 'kubernetes/apps/app-objects', 'views/app-details'],
  ),
  glue(
    'tests and leads',
    [
      'domain/doctor/{jobs/{job-tests,load-balancers},machine/busy-processes,leads/{setting-names,error-settings},machine/open-restart,causes/last-run}',
      'domain/run/last-run',
    ],
    [
      'domain/doctor/{jobs/{job-tests,load-balancers},machine/busy-processes,leads/error-settings,causes/last-run}',
      'domain/doctor/differences/events',
    ],
  ),
  group('secrets in a refusal', ['talosctl/parse/upgrade-installer'], ['talosctl/parse/upgrade-installer'], 85),
  group('filter of lists', ['text/row-filter'], ['text/row-filter']),
  glue('other upgraders', ['domain/comparison/blame-upgrade'], ['domain/comparison/blame-upgrade']),
  glue('other upgraders', ['domain/apps/app-checks'], ['domain/{apps/app-checks,comparison/blame-upgrade}']),
  glue('other upgraders', ['domain/upgraders/{holds,outside-upgrade}'], ['domain/upgraders/*']),
  glue('other upgraders', ['domain/upgraders/excused-apps'], ['state/upgraders/judge-apps']),
  glue('other upgraders', ['domain/timeline/upgrades'], ['domain/timeline/upgrades']),
  group('spellings', ['domain/drift/{spellings,renamed-fields}'], ['domain/drift/compare']),
  group('version lines', ['domain/drift/version-lines/judge'], ['domain/drift/version-lines']),
  group('report to share', ['domain/share/{anonymize,addresses,domains,serial-names}'], ['domain/share/anonymize']),
  group('report to share', ['domain/share/quotes'], ['domain/share/quotes']),
  group('report to share', ['domain/share/settings'], ['domain/share/settings']),
  group('report to share', ['domain/share/pods'], ['domain/share/pods']),
  group('surplus pods', ['domain/apps/surplus'], ['domain/apps/surplus', 'domain/doctor/pods/surplus-pods']),
  group(
    'leftovers of a drain',
    ['domain/doctor/kubernetes/drain-leftovers'],
    ['domain/doctor/kubernetes/drain-leftovers'],
  ),
  group('downtime', ['domain/run/report/downtime-servers'], ['domain/run/report/downtime-servers']),
  glue('remedies', ['domain/doctor/remedies/error-cures'], ['domain/doctor/remedies/error-cures']),
  group(
    'causes of applications',
    ['domain/doctor/pods/{app-cause,app-facts,crash-causes,start-causes,full-volumes}'],
    ['domain/doctor/pods/app-cause'],
  ),
  group(
    'changes of applications',
    [
      'domain/doctor/differences/{app-baseline,of-workloads}',
      'domain/doctor/pods/failure-start',
      'domain/apps/{images,template-differences}',
    ],
    [
      'domain/doctor/pods/app-cause',
      'domain/doctor/pods/failure-start',
      'domain/doctor/differences/{app-baseline,of-workloads,compare}',
      'domain/apps/images',
      'domain/apps/template-differences',
    ],
  ),
  glue('new readings', ['state/doctor/due-readings'], ['state/due-readings']),
  group('kept logs', ['domain/doctor/logs/kept-log'], ['talosctl/log-memory', 'domain/doctor/logs/kept-log'], 80),
  glue('loading of a run', ['state/run/late-driver'], ['state/run/late-driver']),
  glue('watch', ['kubernetes/client/reflector'], ['kubernetes/client/reflector']),
  glue('watch', ['state/apps/app-watch'], ['state/app-watch*']),
  glue('wait for Jobs', ['domain/run/drain/job-wait', 'domain/forecast/backups'], ['domain/run/drain/job-wait']),
  // A simulated cluster is slow, so only the tests of the handler itself use one.
  ...['await-flaps', 'old-snapshots', 'prepare'].map((name) => handlers(name, name)),
  handlers('{cordon,create-handlers,gate}', '{small-handlers,stubbed/*}'),
  handlers('watch-cluster', '{,stubbed/}watch-cluster'),
  handlers('drain', '{drain,stubbed/*}'),
  handlers('*', 'stubbed/*'),
  glue(
    'recheck',
    ['domain/run/preflight/recheck*'],
    ['domain/run/{preflight/recheck*,verify/final-check,plan-run,drain/storage-wait}', 'domain/preflight/storage'],
  ),
  glue('final check', ['domain/run/verify/final-check'], ['domain/run/verify/final-check']),
  glue("Lease's client", ['kubernetes/cluster/lease'], ['kubernetes/cluster/lease']),
  glue('etcd', ['domain/cluster/etcd/etcd'], ['domain/cluster/{etcd/etcd*,status/health}', 'state/etcd-doubt']),
  glue('transport', ['program/{transport,proxy-route}'], ['program/{transport,proxy-route}']),
  group('first round', ['state/reader/first-round', 'state/needs'], ['state/reader/first-round', 'state/needs'], 75),
  glue('kept responses', ['talosctl/kept-responses'], ['talosctl/kept-responses']),
];
