const toSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

const states = toSet(`up down on off ok true false yes no not non none ready unready healthy unhealthy active inactive
  online offline alive dead lost gone full empty busy idle done complete valid invalid unknown broken stuck slow bad
  success failure fail error fatal panic crash timeout oom pressure only available unavailable reachable unreachable
  started starting stopped stopping running failed failing succeeded pending waiting finished exited killed denied
  allowed refused expired enabled disabled degraded missing`);

/** These follow a kind without naming one, as in "node drain" or "user is". */
const commonWords = toSet(`a an the and or but if as is was has had does did can cannot may must will with without for
  from to in at by of that which start stop restart reboot boot shutdown reset create delete remove add update upgrade
  sync drain cordon uncordon mount unmount attach detach resize pull push read write open close lock unlock join leave
  left login logout logon logoff signup exists init setup cleanup teardown backup restore check probe watch lookup
  request input name id ip address port status state info config spec list cache lease label taint key token password
  certificate account role group data disk memory cpu network storage clock time log limit quota space mode level
  sandbox image volume health namespace`);
const wordEndingPattern = /..(?:ed|ing|[st]ion|ment|ness|ity|[ai]ble|ful|ly)$/;

/** A compound such as "kube-proxy" after one of these is a name. */
const kinds = toSet(`user username host hostname node pod namespace container service deployment daemonset statefulset
  replicaset job cronjob secret configmap volume lease image member peer client domain device interface file directory
  package plugin module database table bucket queue topic shim name`);

const qualifiedNamePattern = /^(?:com|org|net|io)\.[a-z]+\.(?!.*(?:Exception|Error))/;
const namespacedNamePattern = /^(?:default|[a-z-]+-system)\/[a-z]/;
const hostPortPattern = /^[a-z-]+\.[a-z]{2,3}:\d$/;
const compoundPattern = /[-_./@]/;
/** Talos' "service[etcd]" is left out, so that one failing service never hides another. */
const assignmentPattern = /\w(?:=['"]?|:? ')$/;
const kindGapPattern = /\w:? $/;
const placePattern = /\b(?:on|in|from|to|for) (?:node|host|pod|namespace|shim|device) $/;
const placeEndPattern = /^(?:$|[,.:;)]| (?:on|in|from|to|at|with) )/;
const subjectPattern = /\b(?:node|host|pod|namespace|member|peer) $/i;
const verbPattern = /^ (?:is|was|has|not|became|joined|left)\b/;
const userPattern = /\buser +$/i;
const ownerPattern = /\b(?:password|publickey|credentials|login) for $/;
const contextLength = 20;

export const isStateWord = (word: string): boolean => states.has(word);

const isCommonWord = (word: string): boolean =>
  commonWords.has(word) || commonWords.has(word.replace(/s$/, '')) || wordEndingPattern.test(word);

const isOwnerName = (word: string, before: string): boolean =>
  ownerPattern.test(before) && !kinds.has(word) && !isStateWord(word) && !isCommonWord(word);

/**
 * Whether the token at this offset names a thing. Only its form and the words around it decide, so a line's pattern
 * never depends on other lines. In doubt it is no name, because a second row does less harm than a hidden failure.
 */
export function isNameToken(token: string, message: string, at: number, previous: string): boolean {
  const end = at + token.length;
  if (token.includes('/') && namespacedNamePattern.test(token)) return true;
  if (token.includes('.') && (qualifiedNamePattern.test(token) || hostPortPattern.test(message.slice(at, end + 2))))
    return true;
  if (previous !== 'for' && !kinds.has(previous.toLowerCase())) return false;
  const before = message.slice(Math.max(0, at - contextLength), at);
  return previous === 'for'
    ? isOwnerName(token, before)
    : isNameOfKind(token, before, message.slice(end, end + contextLength));
}

function isNameOfKind(token: string, before: string, after: string): boolean {
  const words = token.split(/[-_./@]|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());
  if (words.some(isStateWord)) return false;
  if (assignmentPattern.test(before)) return true;
  if (after.startsWith('=')) return false;
  // "pre-start" and "rate-limited" say what happened.
  if (compoundPattern.test(token))
    return kindGapPattern.test(before) && (words.length > 2 || !isCommonWord(words.at(-1) ?? ''));
  if (words.some(isCommonWord)) return false;
  return (
    userPattern.test(before) ||
    (placePattern.test(before) && placeEndPattern.test(after)) ||
    (subjectPattern.test(before) && verbPattern.test(after))
  );
}
