import { expect, it } from 'vitest';
import { createServiceResolver, listHostNames } from '../../../source/domain/forecast/host-names.ts';

const listInVariable = (name: string, value: string) => listHostNames([], [{ name, value }]);

it.each([
  ['DB_HOST', 'db', ['db']],
  ['PGHOST', 'DB', ['db']],
  ['REDIS_SERVERS', 'one,two', ['one', 'two']],
  ['STORE', 'db:5432', ['db']],
  ['STORE', 'db.home', ['db.home']],
  ['STORE', 'postgres://wiki:hunter2@db/wiki?ssl=off', ['db']],
  ['STORE', 'postgres://$(USER):$(PASSWORD)@db:5432', ['db']],
  ['STORE', 'jdbc:mysql://db.home.svc:3306/wiki', ['db.home.svc']],
  ['STORE', 'mongodb://db-0.db:27017,db-1.db:27017/wiki', ['db-0.db', 'db-1.db']],
  ['STORE', 'wiki:hunter2@tcp(db:3306)/wiki', ['db']],
  ['STORE', 'host=db user=wiki password=hunter2', ['db']],
  ['STORE', '{"url":"http://api:8080"}', ['api']],
])('finds the hosts in %s=%s', (name, value, hosts) => {
  expect(listInVariable(name, value)).toEqual(hosts);
});

it.each([
  ['DB_TYPE', 'postgres'],
  ['DB_PASSWORD', 'postgres'],
  ['IMAGE', 'postgres:16'],
  ['DATA', '/var/lib/db'],
  ['DB_HOST', '10.0.0.1'],
  ['DB_URL', 'sqlite:///db'],
  ['DB_URL', 'postgres://wiki:pass/word@10.0.0.1'],
  ['TITLE', 'this is my db.'],
  ['TITLE', 'the server is down'],
])('finds no host in %s=%s', (name, value) => {
  expect(listInVariable(name, value)).toEqual([]);
});

it.each([
  [['wiki', '--db-host=db'], ['db']],
  [['wiki', '--db-host', 'db', 'serve'], ['db']],
  [['sh', '-c', 'until pg_isready -h db; do sleep 1; done'], ['db']],
  [['sh', '-c', 'nc -z db 5432'], ['db']],
  [['wiki', 'needs=db.home.svc.cluster.local'], ['db.home.svc.cluster.local']],
  [['wiki', 'server', 'db', 'migrate'], []],
])('reads the command %j', (words, hosts) => {
  expect(listHostNames(words, [])).toEqual(hosts);
});

it('keeps at most 64 names of a container', () => {
  const words = Array.from({ length: 5000 }, (_, index) => `db-${index}:5432`);
  expect(listHostNames(words, [])).toHaveLength(64);
});

const resolve = createServiceResolver([
  { id: 'home/db-a', service: 'home/db', endpoints: [{ pod: 'home/db-0', node: 'a', isReady: true }] },
]);

it.each([
  ['db', 'home', 'home/db'],
  ['db', 'shop', null],
  ['db.home', 'shop', 'home/db'],
  ['db.home.svc', 'shop', 'home/db'],
  ['db.home.svc.cluster.local', 'shop', 'home/db'],
  ['db-0.db', 'home', 'home/db'],
  ['db-0.db', 'shop', null],
  ['db-0.db.home', 'shop', 'home/db'],
  ['db-0.db.home.svc.example.org', 'shop', 'home/db'],
  ['www.db', 'home', null],
  ['db.home.example.org', 'home', null],
  ['db.shop', 'home', null],
])('resolves %s in the namespace %s to %s', (host, namespace, service) => {
  expect(resolve(host, namespace)).toBe(service);
});
