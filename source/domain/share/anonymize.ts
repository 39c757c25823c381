import { hasHardwareAddress, isPublicIpv4, isPublicIpv6, parseIpv6Groups } from './addresses.ts';
import { findPrivateHost, listOwnerNames } from './domains.ts';
import { findSerialsInNames } from './serial-names.ts';
import { isSettingPath } from './setting-paths.ts';

// Each value gets the same stand-in wherever it appears. Addresses of one network stay in one network.

export interface KnownNames {
  /** Serial numbers and other ids of the hardware, which have no form of their own. */
  readonly serials: readonly string[];
  /** The first label of a node's name is kept, so that the reader recognises the node. */
  readonly nodes: readonly string[];
  /** The cluster's own host names and search domains. */
  readonly hosts: readonly string[];
}

/** Numbers the values in the order in which they first appear. */
export function createNumbering(): ((value: string) => number) & { readonly values: () => readonly string[] } {
  const numbers = new Map<string, number>();
  const getNumber = (value: string): number => {
    if (!numbers.has(value)) numbers.set(value, numbers.size + 1);
    return numbers.get(value) ?? 0;
  };
  return Object.assign(getNumber, { values: () => [...numbers.keys()] });
}

const reverseLabels = (name: string): string => name.split('.').reverse().join('.');

/** Replaces the longest values first, in any letter case. */
function replaceAll(text: string, replacements: ReadonlyMap<string, string>, boundary = String.raw`[a-z\d]`): string {
  const values = [...replacements.keys()].sort((a, b) => b.length - a.length);
  if (values.length === 0) return text;
  const pattern = new RegExp(`(?<!${boundary})(?:${values.map(RegExp.escape).join('|')})(?!${boundary})`, 'gi');
  return text.replace(pattern, (found) => replacements.get(found.toLowerCase()) ?? found);
}

const serialPatterns = [
  // The label may be that of a log, a disk selector or a udev rule.
  /(?:serial[ _-]?(?:number|no|short)?|\bs\/n|\bsn|\bww(?:id|n)|product_uuid|system ?uuid|[?&]uuid)(?:\\{0,3}["']|\})?(?: ?(?:[!=]=|[:=]) ?|\.\w{1,12}\()\\{0,3}["']{0,2}[ *]?([\w.:-]{5,80})/gi,
  /serial (?:number|no\.?) (?:is )?([\w.-]*\d[\w.-]{3,80})/gi,
  /\b(?:nvme|ata|usb|scsi|mmc|virtio)-[\w.-]{1,120}?_([a-z\d-]{6,60}?)(?:_\d|-0:0)?(?:-(?:part|if|port)\d+){0,2}(?![\w-]|[.:]\w)/gi,
  // A drive's NVMe name ends in its model and its serial number.
  /\bnqn\.\d{4}[\w.:-]{1,160}: {0,20}([A-Z\d]{8,40})(?![\w-])/g,
  /\b(?:wwn-0x|naa\.|eui\.|scsi-3)([\da-f]{12,64})/gi,
  // A cloud numbers its servers, and a Node's provider ID is that number as a URL.
  /\b(?:server|instance|droplet|linode|vm)(?:[ _-]?id\\{0,3}["']?(?: ?[:=] ?| )\\{0,3}["']?| #?)(\d{6,20})(?![\w-]|[.:]\d)/gi,
  /[a-z]:\/\/(?:bm-)?(\d{6,20})(?![\w-]|\.\w)/gi,
];

function replaceSerials(text: string, known: KnownNames): string {
  const found = serialPatterns.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, value = '']) => value.replace(/[.:]+$/, '')),
  );
  // Firmware often has a word in place of a serial number, and a USB controller its PCI address.
  const serials = [...known.serials, ...findSerialsInNames(known.nodes, known.serials), ...found].filter(
    (serial) =>
      serial.length >= 5 && /[1-9]|^(?!UNKNOWN|DEFAULT|INVALID)[A-Z]{7,}$/.test(serial) && !/^0000:/.test(serial),
  );
  const getNumber = createNumbering();
  const replacements = new Map(
    serials.map((serial) => [serial.toLowerCase(), `SERIAL${getNumber(serial.toLowerCase())}`]),
  );
  return replaceAll(text, replacements, String.raw`[a-wyz\d]`);
}

const macPattern =
  /(?<![\da-z])[\da-f]{2}([:-])(?:[\da-f]{2}\1){4,}[\da-f]{2}(?![\da-f])|(?<=\b(?:enx|wlx))[\da-f]{12}|(?<![\w.])(?:[\da-f]{4}\.){2}[\da-f]{4}(?![\w]|\.\w)/gi;
/** The kernel prints parts of packets this way, and any of the bytes may be an address. */
const hexDumpPattern = /(?<![\w:.-])(?:[\da-f]{2} {1,2}){5,}[\da-f]{2}(?![\w:.-])/gi;

function replaceHardwareAddresses(text: string, nodes: readonly string[]): string {
  const getNumber = createNumbering();
  const toStandIn = (digits: string): string => `020000${getNumber(digits).toString(16).padStart(6, '0')}`;
  const withoutDumps = text.replace(hexDumpPattern, '[bytes hidden]');
  const replaced = withoutDumps.replace(macPattern, (found, separator: string | undefined) => {
    const digits = found.replace(/[:.-]/g, '').toLowerCase();
    if (/^(?:0+|f+)$/.test(digits)) return found;
    return toStandIn(digits).replace(/..(?!$)/g, `$&${separator ?? ''}`);
  });
  // Machines that boot from the network are often named after their address.
  const inNames = nodes.flatMap((name) => name.toLowerCase().match(/(?<![\da-z])[\da-f]{12}(?![\da-z])/g) ?? []);
  return replaceAll(
    replaced,
    new Map([...getNumber.values(), ...inNames].map((numberInText) => [numberInText, toStandIn(numberInText)])),
  );
}

/** The first group is that of a public or local address, so that the end of a label such as `Src:` is not taken for it. */
const ipv6Pattern =
  /(?<![\da-f])(?=(?:[23][\da-f]|f[c-f])[\da-f]{2}:)(?:[\da-f]{1,4}::?){1,7}(?:[\da-f]{1,4}(?![\da-z]))?/gi;

function replaceIpv6(text: string): string {
  const getNetwork = createNumbering();
  const getHost = createNumbering();
  const replaced = text.replace(ipv6Pattern, (found) => {
    // A colon may belong to the sentence, and a last group may be a port.
    const address = [found, found.replace(/:$/, ''), found.replace(/:\d+$/, '')].find(parseIpv6Groups) ?? '';
    const groups = parseIpv6Groups(address);
    if (!groups || !(isPublicIpv6(groups) || hasHardwareAddress(groups))) return found;
    const own = groups
      .slice(0, 4)
      .map((group) => group.toString(16))
      .join(':')
      .replace(/(?::0)+$/, '');
    const network = isPublicIpv6(groups) ? `2001:db8:${getNetwork(own)}` : own;
    const isSmall = groups.slice(4, 7).every((group) => group === 0);
    const host = isSmall ? (groups[7] ? groups[7].toString(16) : '') : `a:${getHost(groups.slice(4).join())}`;
    return `${network}::${host}${found.slice(address.length)}`;
  });
  return replaced.replace(/(?:[\da-f]\.){8,32}(?=ip6\.arpa)/gi, 'ADDRESS.');
}

const ipv4Pattern = /(?<![\d]|\d\.|\bv)(\d{1,3}(?:\.\d{1,3}){3})(?!\d|\.\d{1,3}\b(?!\d))(\.in-addr\.arpa)?/g;

const dashedAddressPattern = /(?<![\da-z]|\b\d{1,20}-)\d{1,3}(?:-\d{1,3}){3}(?![\da-z]|-\d)/gi;
const cloudPrefixPattern = /\b(?:ip|ec2|host|static)-$/i;

const versionLabelPattern = /(?:version|firmware|\b(?:fw[ _]?)?(?:ver|rev))["']?[ :=(]{1,3}["']?$/i;

const getTextBefore = (text: string, at: number): string => text.slice(Math.max(0, at - 100), at);

/** No program pads the numbers of an address to two digits. */
const isVersion = (numbers: string, before: string): boolean =>
  /\b0\d\b/.test(numbers) || versionLabelPattern.test(before);

/** Four numbers with dashes may as well be a version or a time, but those seldom have a number above 59. */
const isDashedAddress = (numbers: string, before: string): boolean =>
  cloudPrefixPattern.test(before) ||
  (numbers.split('-').some((segment) => Number(segment) > 59) && !isVersion(numbers, before));

function replaceIpv4(text: string, nodes: readonly string[]): string {
  const getNetwork = createNumbering();
  const withDashes = new Map<string, string>();
  function getStandIn(address: string): string {
    const number = getNetwork(address.replace(/\.\d+$/, ''));
    const standIn = `198.${18 + (Math.floor(number / 256) % 2)}.${number % 256}.${address.split('.')[3]}`;
    withDashes.set(address.replaceAll('.', '-'), standIn.replaceAll('.', '-'));
    return standIn;
  }
  const replaced = text.replace(ipv4Pattern, (found, written: string, arpa: string | undefined, at: number) => {
    const address = arpa ? reverseLabels(written) : written;
    if (!isPublicIpv4(address) || isVersion(written, getTextBefore(text, at))) return found;
    return arpa ? reverseLabels(getStandIn(address)) + arpa : getStandIn(address);
  });
  // Clouds name a machine after its address.
  const inNames = nodes.flatMap((name) => name.match(/(?<![\da-z])\d{1,3}(?:-\d{1,3}){3}(?![\da-z]|-\d)/gi) ?? []);
  const inText = [...text.matchAll(dashedAddressPattern)].flatMap(({ 0: numbers, index }) =>
    isDashedAddress(numbers, getTextBefore(text, index)) ? numbers : [],
  );
  const dashed = [...inNames, ...inText];
  for (const address of dashed.map((listed) => listed.replaceAll('-', '.')).filter(isPublicIpv4)) getStandIn(address);
  return replaceAll(replaced, withDashes, String.raw`\d`);
}

const dottedNamePattern = /(?<![\w-])(?:[\w.+-]{1,64}@)?(?:[a-z\d_][\w-]{0,62}\.){1,12}[a-z][a-z\d-]{1,62}(?![\w-])/gi;

/** After such words, a name such as "smith.sh" is no file. They come from Go's errors, DNS logs and settings. */
const hostLabelPattern =
  /(?:\*\.|\b(?:lookup|dial (?:tcp|udp)|valid for|(?:A|AAAA) IN) |(?:host(?:name)?|domain|zone|fqdn|dns_?name|server_?name|\bDNS)s?\\?["']?[:=] ?\[?\\?["']?)$/i;

/** The names of iSCSI and NVMe targets hold a domain backwards. */
const targetPattern = /^[in]qn\.\d{4}-\d\d\.(.+)/i;

/** LDAP spells a domain as `dc=example,dc=org`. */
const directoryNamePattern = /\bdc=[\w-]{1,63}(?:, ?dc=[\w-]{1,63}){1,8}/gi;
/** A parameter may name a domain without its suffix. */
const domainParameterPattern = /(?<=[?&,]domains?=)[\w-]{1,63}(?![\w-]|\.\w)/gi;

function replaceDomains(text: string, { nodes, hosts }: KnownNames): string {
  const getDomain = createNumbering();
  const getHost = createNumbering();
  const shortNames = nodes.map((name) => name.toLowerCase().split('.')[0] ?? '');
  const replaceTarget = (found: string, backwards: string): string => {
    const owner = findPrivateHost(reverseLabels(backwards), true);
    return owner ? `${found.slice(0, -backwards.length)}example.domain${getDomain(owner.domain)}` : found;
  };
  const replaceHost = (found: string, at: number): string => {
    const [name = '', user] = found.split('@').reverse();
    const isInUrl = text.slice(Math.max(0, at - 2), at) === '//' || text[at + found.length] === '/';
    const before = getTextBefore(text, at);
    const host = findPrivateHost(name, user !== undefined || isInUrl || hostLabelPattern.test(before));
    if (!host || (!isInUrl && isSettingPath(found, before))) return found;
    const [first = ''] = `${host.labels || host.domain}`.split('.');
    const isNode = shortNames.some((short) => first === short || first.endsWith(`-${short}`));
    if (isNode && host.labels === '')
      return `${first}.domain${getDomain(host.domain.slice(first.length))}.example${host.rest}`;
    const labels = isNode ? `${first}.` : host.labels && `host${getHost(host.labels)}.`;
    return `${user === undefined ? '' : 'user@'}${labels}domain${getDomain(host.domain)}.example${host.rest}`;
  };
  const replaced = text.replace(dottedNamePattern, (found, at: number) => {
    const backwards = targetPattern.exec(found)?.[1];
    return backwards ? replaceTarget(found, backwards) : replaceHost(found, at);
  });
  const withoutLabels = replaced
    .replace(directoryNamePattern, (found) => {
      const host = findPrivateHost(found.replace(/ ?dc=/gi, '').replaceAll(',', '.'), true);
      return host ? `dc=domain${getDomain(host.domain)},dc=example` : found;
    })
    .replace(domainParameterPattern, (found) => `host${getHost(found.toLowerCase())}`);
  const own = [...nodes, ...hosts].flatMap((name) => findPrivateHost(name, true)?.domain ?? []);
  const domains = [...getDomain.values(), ...own].filter((domain) => !domain.startsWith('.'));
  // Once a domain is known, it is also replaced where it did not look like one. Certificates are often named after it.
  const replacements = new Map([
    ...domains.flatMap((domain) => [
      [domain, `domain${getDomain(domain)}.example`] as const,
      [domain.replaceAll('.', '-'), `domain${getDomain(domain)}-example`] as const,
    ]),
    ...own.flatMap((domainName) =>
      listOwnerNames(domainName).map((name) => [name, `domain${getDomain(domainName)}`] as const),
    ),
  ]);
  return replaceAll(withoutLabels, replacements);
}

/** Replaces public addresses, domains, serial numbers and hardware addresses. Pass the whole text at once. */
export function anonymize(text: string, known: KnownNames): string {
  // In a URL or a quoted log, an escape would otherwise join the name that follows it.
  const plain = text.replace(/%(?:2F|3A|40|2C)/gi, decodeURIComponent).replace(/\\[nrt](?=\w)/g, '$& ');
  const withoutHardware = replaceHardwareAddresses(replaceSerials(plain, known), known.nodes);
  return replaceDomains(replaceIpv4(replaceIpv6(withoutHardware), known.nodes), known);
}
