import { isInSubnet } from '../../base/subnet.ts';
import type { ConfigFacts } from '../../drift/configuration-facts.ts';

// What the user's folder says about machines that cannot be asked. It holds no secrets.

export interface PlannedLink {
  /** Null if a selector finds it, or Talos creates it. */
  readonly name: string | null;
  /** As written, so perhaps without a prefix length. */
  readonly addresses: readonly string[];
  readonly routes: readonly { readonly destination: string | null; readonly gateway: string | null }[];
  readonly hasDhcp: boolean;
}

export interface PlannedMachine extends ConfigFacts {
  readonly file: string;
  /** The path of the install disk, unless a selector chooses it. */
  readonly installDisk: string | null;
  readonly links: readonly PlannedLink[];
}

const isIPv4 = (text: string): boolean => /^\d+(?:\.\d+){3}$/.test(text);

export interface UnreachableGateway {
  readonly gateway: string;
  readonly address: string;
}

/** A gateway must be in a subnet of its link, or have a route of its own, as at hosters that give out a /32. */
export const findUnreachableGateway = ({ links }: PlannedMachine): UnreachableGateway | undefined =>
  links
    .filter(({ hasDhcp }) => !hasDhcp)
    .flatMap(({ addresses, routes }) => {
      const address = addresses.find((candidate) => isIPv4(candidate.split('/')[0] ?? ''));
      const direct = [
        ...addresses,
        ...routes.flatMap(({ destination, gateway }) => (gateway === null && destination) || []),
      ];
      return routes.flatMap(({ gateway }) =>
        address && gateway && isIPv4(gateway) && !direct.some((subnet) => isInSubnet(gateway, subnet))
          ? { gateway, address }
          : [],
      );
    })[0];
