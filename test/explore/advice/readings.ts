interface Reading {
  /** These calls of talosctl time out. */
  readonly callPattern?: RegExp;
  /** Kubernetes forbids these paths. */
  readonly pathPattern?: RegExp;
}

/** What a story may keep from talos-tui. */
export const readings = {
  'etcd’s members': { callPattern: /^etcd members/ },
  'etcd’s status': { callPattern: /^etcd status/ },
  'etcd’s alarms': { callPattern: /^etcd alarm list/ },
  services: { callPattern: /^(service -|get services)/ },
  logs: { callPattern: /^(logs|dmesg)/ },
  files: { callPattern: /^(list|read|usage)/ },
  discovery: { callPattern: /^get (members|affiliates)/ },
  Kubernetes: { callPattern: /^kubeconfig/ },
  revisions: { pathPattern: /\/(replicasets|controllerrevisions)\b/ },
} as const satisfies Record<string, Reading>;

export type ReadingName = keyof typeof readings;

export const getReading = (name: ReadingName | null): Reading => (name === null ? {} : readings[name]);
