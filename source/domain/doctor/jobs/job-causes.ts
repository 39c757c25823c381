import { nameSetting } from '../../talos/setting-advice.ts';
import type { DoctorFinding, Remedy } from '../finding.ts';
/** The first row that matches an error gives its cause. */
export type JobCauses = readonly (readonly [
  error: RegExp,
  reason: string,
  next: string,
  advises?: DoctorFinding['advises'],
])[];

const untrustedPattern = /unknown authority/;
const wrongNamePattern = /certificate is valid for|contain any IP SANs/;
const lookupPattern = /\blookup \S+(?: on \S+)?: /;
const noConnectionPattern =
  /i\/o timeout|no route to host|network is unreachable|connection refused|connection timed out|operation not permitted/;

const connectionCauses: JobCauses = [
  [
    /certificate has expired/,
    'its certificate is not valid at this time',
    'Check the clock of the node. If it is right, renew the certificate.',
  ],
  [
    /proxyconnect/,
    'the HTTP proxy fails',
    `Correct https_proxy in ${nameSetting('environment')}, or add this host to no_proxy there. Then reboot.`,
  ],
  [lookupPattern, 'its name does not resolve', `Correct the name, its DNS record, or ${nameSetting('nameservers')}.`],
  [
    /TLS handshake timeout/,
    'the TLS handshake times out',
    'Check the MTU of the links and tunnels on the way, and the load of the server.',
  ],
];

export const endpointCauses: JobCauses = [
  [
    wrongNamePattern,
    'its certificate lacks this address',
    `Add the address to ${nameSetting('apiServerNames')} on the control planes. A load balancer must pass TLS through.`,
  ],
  [
    untrustedPattern,
    'its certificate is from another CA',
    'Check that the address leads to this cluster, and that a load balancer passes TLS through. After a CA rotation, restart the pods.',
  ],
  ...connectionCauses,
];

export const apiClientCauses: JobCauses = [
  ...endpointCauses,
  [
    /:7445\b.*connection refused/,
    'KubePrism does not listen there',
    `Enable ${nameSetting('kubePrism')} on this port. Only pods on the host network can use it.`,
    'KubePrism',
  ],
  [
    /(?:\.1|::1\]):443\//,
    'the service address leads to no API server',
    'Check that kube-proxy, or the CNI that replaces it, runs on the node, and that the firewall lets pods reach the API servers.',
  ],
];

/** Each reason follows "its kubelet,". */
export const kubeletCauses: JobCauses = [
  [
    /tls: internal error/,
    'which has no serving certificate',
    `With rotate-server-certificates, something must approve the requests of the kubelets. Install an approver, or remove that flag from ${nameSetting('kubeletFlags')}.`,
  ],
  [
    /x509: /,
    'whose certificate it does not accept',
    `Give the kubelets signed certificates (rotate-server-certificates, and an approver), or remove kubelet-certificate-authority from ${nameSetting('apiServerFlags')}.`,
  ],
  [
    /Unauthorized|Forbidden/,
    'which refuses it',
    `Check the authentication and authorization settings in ${nameSetting('kubelet')}, and that all nodes have the same ${nameSetting('kubernetesCa')}.`,
  ],
  [
    lookupPattern,
    'whose name does not resolve',
    `Put InternalIP first in kubelet-preferred-address-types in ${nameSetting('apiServerFlags')}.`,
  ],
  [
    /i\/o timeout|no route to host|network is unreachable|connection refused/,
    'which does not respond at its address',
    `Check that the firewall allows TCP port 10250 from the control planes, and that ${nameSetting('nodeIp')} selects an address that they reach.`,
  ],
];

export const upstreamCauses: JobCauses = [
  [
    /169\.254\.116\.108|10\.96\.0\.9:|fd54:616c:6f73/,
    'CoreDNS gets no response from the host DNS',
    `Set ${nameSetting('dnsForwarding')} to false, and restart CoreDNS. If Cilium runs with bpf.masquerade, bpf.hostLegacyRouting=true works too.`,
    'no host DNS',
  ],
  [
    noConnectionPattern,
    'CoreDNS cannot reach its name servers',
    `Check ${nameSetting('nameservers')} and the Corefile, and that pods reach those servers: masquerading, network policies, firewall. Restart CoreDNS after a change.`,
  ],
];

export const earlyTokenPattern = /not valid yet|issued in the future/;

export const tokenCauses: JobCauses = [
  [
    earlyTokenPattern,
    'they are dated in the future',
    `Make the clocks of the control planes agree: check ${nameSetting('time')}.`,
  ],
  [
    /cryptographic primitive|invalid signature|no keys found/,
    'another key has signed the tokens',
    `Give all control planes the same ${nameSetting('serviceAccountKey')}. Then restart the pods, so that they get new tokens.`,
  ],
  [
    /token audiences/,
    'the tokens are for another audience',
    `Give all control planes the same ${nameSetting('tokenIssuer')} and api-audiences. Then restart the pods, so that they get new tokens.`,
  ],
  [
    /token has expired|token has been invalidated/i,
    'the tokens are no longer valid',
    'Check the clocks of the nodes. Then restart the pods that are rejected, so that they get new tokens.',
  ],
  [
    /x509: /,
    'the client certificates are not valid',
    `Check the clocks, and that all nodes have the same ${nameSetting('kubernetesCa')}. Then restart what is rejected.`,
  ],
  [
    /invalid bearer token/,
    'the tokens are invalid, probably from another issuer',
    `The issuer is the ${nameSetting('tokenIssuer')}, unless service-account-issuer is set. Make it the same on all control planes. If it has changed, restart the pods, so that they get new tokens.`,
  ],
];

export const registryCauses: JobCauses = [
  [
    /toomanyrequests|Too Many Requests/,
    'its rate limit is reached',
    `Add credentials or a mirror for the registry in ${nameSetting('registries')}, or wait until the limit resets.`,
  ],
  [
    untrustedPattern,
    'its certificate is not trusted',
    `Add the registry’s CA to ${nameSetting('registryTls')}, or as a TrustedRootsConfig.`,
    'registry CA',
  ],
  [
    wrongNamePattern,
    'its certificate is for another name',
    'Check the registry’s DNS record, its mirror, and any proxy in between.',
  ],
  [
    /HTTP response to HTTPS client/,
    'it does not use TLS',
    `Give the registry an http:// endpoint in ${nameSetting('registryMirrors')}.`,
  ],
  [
    /(?:missing|unsupported) protocol scheme/,
    'the endpoint of its mirror is no URL',
    `Start each endpoint in ${nameSetting('registryMirrors')} with https:// or http://.`,
  ],
  ...connectionCauses,
  [
    /\b401 Unauthorized|\b403 Forbidden|no basic auth credentials|pull access denied/,
    'it denies access',
    `Check the name of the image, then the credentials in ${nameSetting('registryLogin')} or a pod's imagePullSecrets. A mirror needs them under its own host name.`,
    'registry login',
  ],
  [
    /unexpected media type|: 50\d [A-Z]/,
    'it or its mirror sends no image',
    `Check the server in the error, and its endpoint and overridePath in ${nameSetting('registryMirrors')}.`,
  ],
  [
    /dial tcp \[.*network is unreachable/,
    'the node has no IPv6 route to it',
    'Give the node a working default route, or use a mirror that it can reach.',
  ],
  [
    noConnectionPattern,
    'it or its mirror cannot be reached',
    `Check the address in the error: ${nameSetting('registryMirrors')}, the gateway and the firewall.`,
  ],
];

export function findJobCause(causes: JobCauses, error: string): ({ reason: string } & Remedy) | null {
  const row = causes.find(([pattern]) => pattern.test(error));
  return row ? { reason: row[1], next: row[2], ...(row[3] && { advises: row[3] }) } : null;
}
