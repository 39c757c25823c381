import type { ServiceSlice } from '../apps/types.ts';

const maxHosts = 64;
/** What is longer is a script or a certificate, and only its beginning is read. */
const maxTextLength = 4096;
/** A lower number after a colon is a version, as in "postgres:16". */
const minPort = 21;

const urlPattern = /:\/\/([^\s/?#"']*)[^\s"']*/g;
const separatorPattern = /[\s;"'`()[\]{}|&]+/;
const addressPattern = /^([a-z][a-z\d.-]{0,252})(?::(\d{1,5}))?(?:\/|$)/i;
const portPattern = /^\d{4,5}$/;
const hostSettingPattern = /^-h$|(?:host(?:_?name)?|server|addr(?:ess)?|endpoint|ur[il]|broker|upstream)(?:e?s)?$/i;

/** @param isHostExpected - otherwise a name without a dot or a port is an ordinary word */
function parseAddresses(list: string, isHostExpected: boolean): readonly string[] {
  return list
    .slice(list.lastIndexOf('@') + 1)
    .split(',')
    .flatMap((address) => {
      const [, name, port] = addressPattern.exec(address) ?? [];
      const host = name?.toLowerCase().replace(/\.$/, '');
      const isHost = host && (isHostExpected || host.includes('.') || Number(port) >= minPort);
      return isHost ? host : [];
    });
}

/** @param setting - the variable or flag whose value the text is */
function findHosts(text: string, setting: string): readonly string[] {
  const start = text.slice(0, maxTextLength);
  const inUrls = [...start.matchAll(urlPattern)].flatMap(([, authority = '']) => parseAddresses(authority, true));
  // The colon stays, so that the scheme in "redis://" is no host.
  const words = start.replace(urlPattern, ': ').split(separatorPattern);
  const inWords = words.flatMap((word, index) => {
    const parts = word.split('=');
    const previous = words[index - 1];
    const flag = previous?.startsWith('-') ? previous : '';
    const name = parts.at(-2) ?? (previous === undefined ? setting : flag);
    const isBeforePort = flag !== '' && portPattern.test(words[index + 1] ?? '');
    return parseAddresses(parts.at(-1) ?? '', isBeforePort || hostSettingPattern.test(name));
  });
  return [...inUrls, ...inWords];
}

/**
 * Lists what looks like a host name in a container's settings. Some may be parts of secrets, so they must not be stored
 * or shown.
 * @param words - its command and arguments
 */
export function listHostNames(
  words: readonly string[],
  variables: readonly { readonly name: string; readonly value?: string | null | undefined }[],
): readonly string[] {
  const hosts = [
    ...variables.flatMap(({ name, value }) => (value ? findHosts(value, name) : [])),
    ...words.flatMap((word, index) => {
      const previous = words[index - 1] ?? '';
      return findHosts(word, previous.startsWith('-') && !previous.includes('=') ? previous : '');
    }),
  ];
  return [...new Set(hosts)].slice(0, maxHosts);
}

/** Returns the Service ("NAMESPACE/NAME") that the cluster's DNS finds for a pod in this namespace, or null. */
type ServiceResolver = (host: string, namespace: string) => string | null;

export function createServiceResolver(slices: readonly ServiceSlice[]): ServiceResolver {
  const servicesByName = new Map<string, string>();
  for (const { service, endpoints } of slices) {
    if (service === null) continue;
    const [namespace, name] = service.split('/');
    servicesByName.set(`${name}.${namespace}`, service);
    // A headless Service gives each of its pods a name.
    for (const { pod } of endpoints) servicesByName.set(`${pod.split('/')[1]}.${name}.${namespace}`, service);
  }
  return (host, namespace) => {
    // Whatever follows "svc" is taken for the cluster's domain.
    const end = `${host}.`.indexOf('.svc.');
    const names = end === -1 ? [`${host}.${namespace}`, host] : [host.slice(0, end)];
    return names.map((name) => servicesByName.get(name)).find(Boolean) ?? null;
  };
}
