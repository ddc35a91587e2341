/**
 * Arranges the addresses of Endpoints in the same form as Kubernetes (pkg/api/v1/endpoints). Pure.
 */
import type { EndpointAddress, EndpointPort, EndpointSubset } from "@sagong/api/gen/core-v1";
import { compareText } from "@sagong/base";

interface EndpointAddressState {
  readonly address: EndpointAddress;
  readonly isReady: boolean;
}

/**
 * Groups ports that have the same addresses into one subset. Every address appears once per subset.
 */
export function repackSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] {
  const byPort = new Map<
    string,
    { port: EndpointPort | undefined; reached: Map<string, EndpointAddressState> }
  >();
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    const all = [
      ...notReadyAddresses.map((address) => ({ address, isReady: false })),
      ...addresses.map((address) => ({ address, isReady: true })),
    ];
    for (const port of ports.length > 0 ? ports : [undefined]) {
      const key = JSON.stringify(port ?? null);
      const known = byPort.getOrInsertComputed(key, () => ({
        port,
        reached: new Map<string, EndpointAddressState>(),
      }));
      for (const one of all) known.reached.set(keyOfAddress(one.address), one);
    }
  }
  const byAddresses = new Map<
    string,
    { ports: EndpointPort[]; reached: readonly EndpointAddressState[] }
  >();
  for (const { port, reached } of byPort.values()) {
    if (reached.size === 0) continue;
    const sorted = [...reached].toSorted(([a], [b]) => compareText(a, b));
    const key = JSON.stringify(sorted.map(([name, { isReady }]) => [name, isReady]));
    const known = byAddresses.getOrInsertComputed(key, () => ({
      ports: [],
      reached: sorted.map(([, one]) => one),
    }));
    if (port) known.ports.push(port);
  }
  return [...byAddresses.values()].map(({ ports, reached }) =>
    subsetOf({
      addresses: reached.flatMap(({ address, isReady }) => (isReady ? address : [])),
      notReadyAddresses: reached.flatMap(({ address, isReady }) => (isReady ? [] : address)),
      ports,
    }),
  );
}

/**
 * A unique key for an address that sorts numerically: 10.0.0.2 comes before 10.0.0.10. A collator
 * would do the same, but its first use maps 3 MB of language data into the process.
 */
function keyOfAddress({ ip, targetRef }: EndpointAddress): string {
  const inOrder = ip.replaceAll(/\d+/g, (number) => number.padStart(3, "0"));
  return `${inOrder} ${ip} ${targetRef?.uid ?? ""}`;
}

/**
 * Maximum number of addresses. A larger object would be too expensive for clients that read it at
 * each change.
 */
const MAX_ADDRESSES = 1_000;

/**
 * Shortens the subsets to the maximum number of addresses, in proportion to their sizes. Ready
 * addresses have priority. Returns undefined if all addresses fit.
 */
export function truncateSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] | undefined {
  const count = (list: "addresses" | "notReadyAddresses"): number =>
    subsets.reduce((sum, subset) => sum + (subset[list]?.length ?? 0), 0);
  const [ready, notReady] = [count("addresses"), count("notReadyAddresses")];
  if (ready + notReady <= MAX_ADDRESSES) return undefined;
  const isReadyCut = ready > MAX_ADDRESSES;
  const [total, room] = isReadyCut ? [ready, MAX_ADDRESSES] : [notReady, MAX_ADDRESSES - ready];
  let left = room;
  const share = (list: readonly EndpointAddress[] = []): readonly EndpointAddress[] => {
    const kept = list.slice(0, Math.min(left, Math.ceil((list.length / total) * room)));
    left -= kept.length;
    return kept;
  };
  return subsets.map(({ addresses, notReadyAddresses, ports }) =>
    isReadyCut
      ? subsetOf({ addresses: share(addresses), ports })
      : subsetOf({ addresses, notReadyAddresses: share(notReadyAddresses), ports }),
  );
}

/** Removes empty lists, as in the stored form. */
function subsetOf(subset: EndpointSubset): EndpointSubset {
  return Object.fromEntries(
    Object.entries(subset).filter(([, list]) => Array.isArray(list) && list.length > 0),
  );
}
