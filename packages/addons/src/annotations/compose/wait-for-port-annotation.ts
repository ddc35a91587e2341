/**
 * The annotation with which a pod becomes ready only after its first container has begun to listen:
 * `3000,8080`, `any` or `any?`. Pure.
 */
export const WAIT_FOR_PORT = "sagong.dev/wait-for-port";
/** Time after which an optional wait ends. */
export const OPTIONAL_PORT_WAIT_MS = 30_000;
/** Each port costs the node some connections per second. */
export const AWAITED_PORTS_MAX = 16;

export interface AwaitedPorts {
  /** TCP ports, of which one is enough. Empty: any TCP port. */
  readonly ports: readonly number[];
  /** Whether the program may never listen. Written as a trailing `?`. */
  readonly isOptional: boolean;
}

const ANY = "any";
const PORT_MAX = 65_535;

/** Throws an error that names the invalid entry. */
export function parseWaitForPort(text: string): AwaitedPorts {
  const isOptional = text.endsWith("?");
  const list = isOptional ? text.slice(0, -1) : text;
  if (list === ANY) return { ports: [], isOptional };
  const ports = list.split(",").map((entry) => {
    const port = /^\d{1,5}$/.test(entry.trim()) ? Number(entry) : 0;
    if (port > 0 && port <= PORT_MAX) return port;
    throw new Error(
      `${JSON.stringify(entry.trim())} is invalid, expected ${ANY}, or ports from 1 to ${PORT_MAX} such as 3000,8080`,
    );
  });
  if (ports.length <= AWAITED_PORTS_MAX) return { ports, isOptional };
  throw new Error(`has ${ports.length} ports, expected at most ${AWAITED_PORTS_MAX}`);
}

export function waitForPortText({ ports, isOptional }: AwaitedPorts): string {
  return `${ports.join(",") || ANY}${isOptional ? "?" : ""}`;
}
