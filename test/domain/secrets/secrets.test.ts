import { describe, expect, it } from 'vitest';
import { isSecretFieldName } from '../../../source/domain/secrets/secret-names.ts';
import { containsSecret } from '../../../source/domain/secrets/secret-values.ts';
import { hideSecrets } from '../../../source/domain/secrets/secrets.ts';
import { hiddenSecretText } from '../../../source/domain/tabs/secrets.ts';

const random = 'q7Zk2LpX9vRt4NwB8yHs3JdF6gMc1VaE';

/** Each secret stands between « and ». */
const withSecrets = [
  String.raw`Readiness probe failed: command timed out: "mosquitto_sub «-u home -P sunflower -t \"a\"»" timed out after 1s`,
  'Liveness probe failed: command "sh «-c check sunflower»" timed out',
  'Readiness probe failed: command timed out: "check «sunflower and the rest is cut off…»',
  String.raw`{"err":"command timed out: \"check «sunflower»\" timed out after 1s"}`,
  `Exec lifecycle hook ([sh «-c login sunflower»]) for Container "a" failed - error: command 'sh «-c login sunflower»' exited with 1`,
  String.raw`"ExecSync cmd from runtime service failed" containerID="09f" cmd=["sh","«-c","test [\"a\"] sunflower»"]`,
  '{"msg":"ExecSync cmd from runtime service failed","cmd":["check","«sunflower»"],"v":0}',
  '"ExecSync cmd from runtime service failed" cmd=[/bin/sh «-c [ -f a ] sunflower»]',
  'ExecSync for "09f" with command [check «sunflower»] and timeout 1 (s)',
  'pull "https://«bob:hunter2»@registry.example/v2/blob?X-Amz-Signature=«ab12»": 403',
  'proxy http://«bob:p@ss/w#rd»@proxy.example:3128 refused',
  'clone https://«hunter»@git.example/a.git',
  'redis://«:hunter»@cache:6379',
  'pull https://«bob:hunt»…',
  'open bob:«hunter»@tcp(db:3306)/app',
  'Get "https://r/b?sv=2024&sig=«a%2Fb%3D»&se=1": EOF',
  String.raw`{"error":"Get \"https://r/b?a=1\u0026X-Goog-Credential=«ab/c»\u0026b=2\": EOF"}`,
  'https://omni.example/?jointoken=«hunter»&grpc_tunnel=true',
  'https://r/b?auth[user]=«hunter»&a=1',
  `runner-«ghp_${random}»`,
  'redirect=https%3A%2F%2Fr%3Ftoken%3D«hunter»',
  'post https://hooks.slack.com/services/«T0/B0/hunter»: 404',
  'TS_AUTHKEY=«hunter» DB_PASS=«hunter» MYSQL_PWD=«hunter» SIGNING_KEY=«hunter»',
  'AWS_SECRET_ACCESS_KEY=«a/b+c» SECRET_KEY_BASE=«hunter»',
  'password=«p&ss;w,rd»; user=bob',
  'Server=db;Password=«hunter»;Port=1',
  'password = "«two words»", psk=\'«two words»\'',
  '(token=«hunter»), retrying',
  'password="«cut off in the mid»',
  `key=«${random}» signature=«${random}»`,
  'agent --token «hunter» --verbose -password «hunter»',
  'args ["--api-key","«hunter»"]',
  'curl -u bob:«hunter» https://r',
  'dsn: app:«7p!9t@WMw»@tcp(db:3306)/app',
  '+ redis-cli -h redis -a «hunter» ping',
  '+ mysqladmin -u root -p«hunter» ping; sshpass -p «hunter» ssh nas',
  '+ mosquitto_pub -u bob -P «FUfenvmPhizEu6» -t a',
  'post https://api.telegram.org/bot«6234933471:AAhunterhunterhunterhunter»/getMe',
  String.raw`{"password":"«a\"b»","auth":"«Ym9iOng=»","user":"bob"}`,
  String.raw`msg="bad {\"clientSecret\": \"«a\\\"b»\"}" level=error`,
  String.raw`(last log "user: bob\npassword: «hunter»\nport: 1")`,
  "{'token': '«hunter»'}",
  'password: «hunter» user: bob',
  'password: «testing»',
  '{"password" : "«hunter»", "key":"«hunter22»"}',
  'client_secret: «hunter» was refused',
  'wireguard_key=«hunter» PASSWORD_PROD=«hunter»',
  'token: «hunter» user: bob',
  'secretboxEncryptionSecret: «hunter»',
  'client-key-data: «hunter»',
  'privateKey: | «hunter»',
  '{Username:bob Password:«hunter»}',
  'map[X-Api-Key:[«hunter»]]',
  '<password>«hunter»</password>',
  'login with password "«hunter»" failed',
  'line 9: Unknown command: neighbor 192.0.2.1 password «hunter»',
  '{"msg":"bad line: enable password «hunter»","level":"error"}',
  'machine nas login bob password «hunter» account home',
  'CREATE USER bob PASSWORD «hunter»;',
  'requirepass "«two words»"',
  'config set masterauth «hunter»',
  'keytool -storepass «hunter» -list',
  '    auth_pass «7342»',
  ' remote_password «hunter» \r',
  '    HTTP_Password     «hunter»',
  'password\t«hunter»',
  'username admin password 7 «0822455D0A16» role admin',
  'bob:«$apr1$Zk2LpX9v$Rt4NwB8yHs3JdF6gMc1Va.»',
  '["pppd", "user", "bob", "password", "«k7Rw2pXq»"]',
  "CREATE USER 'bob'@'%' IDENTIFIED WITH caching_sha2_password BY '«hunter»';",
  'alter user bob identified by «hunter»;',
  'mongodump -h db -p «hunter» -u bob',
  `cannot use key «${random}» here`,
  'key=«Ab3-Xy9z7Qw1»',
  'token: "«expired»"',
  'peer «Zk2LpX9vRt4NwB8yHs3JdQ==»',
  'peer «abcdefgh1ijklmnop2qrstuvwx3yzabcdefghijK»',
  String.raw`"{\"token\":\"«a\\\\»\",\"user\":\"bob\"}"`,
  'invalid token «hunter2hunter» for bob',
  'invalid API key: «hunter22»',
  'Authorization: Bearer «hunter»',
  'authorization: token «hunter»',
  '"Proxy-Authorization":["Basic «Ym9iOng=»"]',
  'sent bearer «hunter22» and Basic «dXNlcjpwYXNz»',
  'Cookie: «a=hunter; b=hunter»',
  'got «eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln-_x»: expired',
  String.raw`"got\n«eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.»"`,
  ...['ghp_', 'glpat-', 'tskey-auth-', 'xoxb-', 'sk-', 'hvs.', 'dckr_pat_'].map((one) => `a «${one}${random}» b`),
  `as «AKIA${'EXAMPLE2'.repeat(2)}»`,
  'join with «abcdef.0123456789abcdef» failed',
  `peer «${random}/b+cdEFGH12=» is down`,
  `stdout F «${random.slice(1)}/${random.slice(1)}+»`,
  'parse «-----BEGIN EC PRIVATE KEY----- hunter hunter -----END EC PRIVATE KEY-----»: bad',
  String.raw`{"pem":"«-----BEGIN PRIVATE KEY-----\nhunter\nhun»","a":1}`,
];

const ordinary = [
  'token expired',
  'pod operator-tskey-rotation-5d78c9869d',
  'Readiness probe failed: command timed out: "/bin/check" timed out after 1s',
  'unknown command "get pods" for "kubectl"; cmd=["check"]',
  '+ mkdir -p /var/myApp2 && ssh -p 2222 nas && cp -a backup2027 b && mysql -h db -P 3306 --protocol=tcp',
  'invalid bearer token: expired',
  'invalid token: malformed',
  '[invalid bearer token, service account token has expired]',
  'failed to fetch anonymous token: Get "https://ghcr.io/token?scope=repository%3Aa%3Apull": dial tcp 1.2.3.4:443: i/o timeout',
  'failed to fetch oauth token: unexpected status: 401 Unauthorized',
  'failed to fetch token: serviceaccounts "a" is forbidden',
  'get token: x509: certificate signed by unknown authority',
  'get token: 403 Forbidden',
  'read token: EOF',
  'no basic auth credentials: pull access denied',
  'Post "https://10.96.0.1/api/v1/serviceaccounts/calico/token": dial tcp: i/o timeout',
  String.raw`err="Post \"https://10.96.0.1/token\": net/http: TLS handshake timeout"`,
  'open /var/run/secrets/kubernetes.io/serviceaccount/token: input/output error',
  'open /etc/passwd: no such file or directory',
  'password authentication failed for user "bob"',
  'login failed: password mismatch',
  'user bob password expired',
  'Failed password for root from 192.0.2.1 port 22',
  'password strength is too low',
  'could not read the password file',
  'second pass complete',
  `unknown key ${'0a'.repeat(10)}, key dedicated-storage-pool`,
  'key=web-5d78c9869d-x7k2p sort_key: name node_session=open',
  'secret ingress2tls2cert not found',
  'token v1beta1 is deprecated',
  'agent --token --verbose',
  'a token>b, "cannot refresh token: request canceled" in kube-system',
  'Zk2LpX9vRt4NwB8yHs3JdF6gMc1VaE is an ID',
  'ABCDEFGHIJ0123456789ABCDEFGHIJ0123456789ABCDEF is a fingerprint',
  'cannot update passwd entry',
  'db_password missing',
  "Access denied for user 'bob'@'db' (using password: YES)",
  "password doesn't match for /files",
  '  --password     Password for the user',
  'fields ["username", "password", "email"]',
  'the volume identified by "data" was not found',
  'password is incorrect',
  'the password is weak',
  'cost $5$ or $6$',
  'invalid password: too short',
  'resync pass: 2 done, TOKEN_TTL=60 key=dedicated',
  'secret "cilium-ca" not found',
  'secret="kube-system/cilium-ca" key="kube-system/coredns-5d78c9869d-x7k2p"',
  'key=node-role.kubernetes.io/control-plane bypass=1 PWD=/root',
  '--enable-bootstrap-token-auth=true --token-file=/a --private-key=/etc/tls/a.key',
  '{"msg":"enter password:","token":null,"secret":{"name":"a"},"password":""}',
  'Www-Authenticate: Bearer realm="https://ghcr.io/token"',
  'Basic authentication failed; authorization: server message: insufficient_scope',
  'tls: private key does not match public key',
  'tls: failed to parse private key: asn1: structure error',
  'invalid signature: crypto/rsa: verification error',
  `pull registry.example:5000/pause:3.10@sha256:${'0a'.repeat(32)}`,
  `docker://pause:3.10@sha256:${'0a'.repeat(32)}`,
  `factory.talos.dev/installer/${'37'.repeat(32)}:v1.13.3`,
  'https://[fd00::1]:6443/a@b https://registry.example:5000/a@b https://10.0.0.1:6443',
  'pod sk-learn-worker-5d78c9869d-x7k2p, volume default-token-x7k2p',
  '/sys/devices/LNXSYSTM/LNXSYBUS/PNP0A08/device/input/input0',
  '/apis/apiextensions/v1/CustomResourceDefinitions/ValidatingAdmissionPolicy',
  '-----BEGIN CERTIFICATE----- is missing',
  'unrecognized feature gate: InPlacePodVerticalScalingAllocatedStatus',
];

describe('hiding secrets', () => {
  it.each(withSecrets)('hides %s', (marked) => {
    const wanted = marked.replace(/«.*?»/g, '[hidden]');
    expect(hideSecrets(marked.replace(/[«»]/g, ''))).toBe(wanted);
    expect(hideSecrets(wanted)).toBe(wanted);
  });

  it.each(ordinary)('keeps %s', (text) => expect(hideSecrets(text)).toBe(text));

  it.each(['token: ', 'DB_PASSWORD=', '--secret '])('keeps the mark of a hidden setting after "%s"', (name) => {
    for (const value of [hiddenSecretText, `"${hiddenSecretText}: unknown field"`])
      expect(hideSecrets(name + value)).toBe(name + value);
    expect(hideSecrets(`${name}●●●hunter2`)).toBe(`${name}[hidden]`);
  });

  it('keeps JSON valid', () => {
    expect(JSON.parse(hideSecrets('{"password":1234,"a":1}'))).toEqual({ password: '[hidden]', a: 1 });
  });

  it('hides a secret of any length', () => {
    expect(hideSecrets(`token="${'a b'.repeat(9000)}" token=${'a.'.repeat(9000)}a`)).toBe(
      'token="[hidden]" token=[hidden]',
    );
  });

  // If the time grew with the square of the length, each of these would take minutes.
  it.each(['a', 'aB1', 'key=', 'key="', 'token: ', '://', '://a:', 'a:', '?key', '\\', '--', 'sk-', '-----BEGIN A'])(
    'handles 300 kB of %s without hanging',
    (piece) => {
      const text = piece.repeat(3e5 / piece.length);
      for (const start of ['', 'token=', 'token="']) expect(hideSecrets(start + text)).not.toBe('');
    },
  );
});

describe('secrets in values', () => {
  const pem = (what: string): string => `-----BEGIN ${what}-----\n${random}${random}\n-----END ${what}-----\n`;
  const notBareBase64 = withSecrets.filter((one) => !/^(?:peer|stdout F) /.test(one));

  it.each([
    ...notBareBase64.map((one) => one.replace(/[«»]/g, '')),
    'tokens.admin=hunter',
    'password: wrong',
    '--secret-for-bob hunter',
    btoa(pem('CERTIFICATE') + pem('PRIVATE KEY')),
  ])('finds one in %s', (text) => expect(containsSecret(text)).toBe(true));

  it.each([
    `factory.talos.dev/installer/${'37'.repeat(32)}:v1.13.3@sha256:${'0a'.repeat(32)}`,
    `${random}/b+cdEFGH12=`,
    `{"publicKey":"${random}/b+cdEFGH12="}`,
    pem('CERTIFICATE'),
    btoa(pem('CERTIFICATE')),
    'iommu.passthrough=1',
  ])('finds none in %s', (text) => expect(containsSecret(text)).toBe(false));

  it('knows the short names of passwords in fields too', () => {
    const names = ['wifi.psk', 'DB_PASS', 'MYSQL_PWD'];
    expect([...names, 'bypass', 'passive', 'passthrough'].filter(isSecretFieldName)).toEqual(names);
  });
});

it('hides the value of a secret name in brackets', () => {
  expect(hideSecrets('sysctls["all.stable_secret"]: fd3a::b84d')).toBe('sysctls["all.stable_secret"]: [hidden]');
});
