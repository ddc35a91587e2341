/**
 * Checks whether a peer connects from a location for which its certificate is valid, as in etcd.
 * The peer's address must be listed in the certificate, or must belong to a name listed there. So a
 * stolen certificate cannot be used elsewhere. A certificate without addresses and names is
 * accepted from everywhere.
 */
import { lookup, Resolver } from "node:dns/promises";
import { Mutex } from "@sagong/base";
import type { VerifiedPeer, Refusal } from "@sagong/rpc";
import { matchesHost, namesOf } from "@sagong/rpc/x509";

export interface HostResolver {
  addressesOf(name: string): Promise<readonly string[]>;
  namesOf(address: string): Promise<readonly string[]>;
}

/** Returns the result synchronously if no name has to be looked up. */
export function checkPeerAddress(
  { certificate, address = "" }: VerifiedPeer,
  names: HostResolver,
): Refusal | Promise<Refusal> {
  const { addresses, dnsNames } = namesOf(certificate);
  if (addresses.length === 0 && dnsNames.length === 0) return undefined;
  if (matchesHost({ addresses, dnsNames: [] }, address)) return undefined;
  if (dnsNames.length === 0) return `the certificate is valid for other addresses than ${address}`;
  return addressMatchesNames(address, dnsNames, names).then((does) =>
    does ? undefined : `"${address}" does not match any of DNSNames ${JSON.stringify(dnsNames)}`,
  );
}

/** Returns true as soon as any lookup links the address to one of the names. */
async function addressMatchesNames(
  address: string,
  dnsNames: readonly string[],
  names: HostResolver,
): Promise<boolean> {
  const exact = dnsNames.filter((name) => !name.startsWith("*."));
  const suffixes = dnsNames.filter((name) => name.startsWith("*.")).map((name) => name.slice(1));
  const isOneOfThem = (found: string): boolean => {
    const name = found.replace(/\.$/, "");
    return exact.includes(name) || suffixes.some((suffix) => name.endsWith(suffix));
  };
  const ways = [
    names.namesOf(address).then((found) => found.some(isOneOfThem)),
    ...exact.map(async (name) => (await names.addressesOf(name)).includes(address)),
  ];
  const successes = ways.map(async (way) => {
    if (!(await way)) throw new Error("it does not");
  });
  return Promise.any(successes).then(
    () => true,
    () => false,
  );
}

/** Timeout and attempts for requests to a name server. */
const REVERSE_LOOKUP = { timeout: 2_000, tries: 2 } as const;

/** Uses the resolver of the operating system. */
export function systemResolver(): HostResolver {
  const resolver = new Resolver(REVERSE_LOOKUP);
  // A lookup blocks a pool thread until the name server answers, and the same few threads sync the
  // log. So only one lookup runs at a time, and only one per name.
  const mutex = new Mutex();
  const underWay = new Map<string, Promise<readonly string[]>>();
  return {
    namesOf: (address) => resolver.reverse(address),
    addressesOf(name) {
      const known = underWay.get(name);
      if (known) return known;
      const asked = mutex.run(async () => {
        try {
          return (await lookup(name, { all: true })).map((one) => one.address);
        } finally {
          underWay.delete(name);
        }
      });
      underWay.set(name, asked);
      return asked;
    },
  };
}
