/**
 * Kernel settings of a pod's first container that Docker has and Kubernetes lacks. They are
 * annotations, so that nodes without them still run the pod. Pure.
 */
import { type Ulimit, ULIMIT_NAMES, UNLIMITED } from "@sagong/api/extensions";

/** `nofile=1024:4096,memlock=-1:-1`, like `docker run --ulimit`. */
export const ULIMITS = "sagong.dev/ulimits";
/** `net.core.somaxconn=1024`, one per line. */
export const NETWORK_SYSCTLS = "sagong.dev/network-sysctls";

/** Throws an error that names the invalid entry. */
export function parseUlimits(text: string): readonly Ulimit[] {
  return text.split(",").map((entry) => {
    const [, name = "", ...values] = /^(\w+)=(-1|\d{1,19}):(-1|\d{1,19})$/.exec(entry) ?? [];
    const [soft = 0, hard = 0] = values.map((value) =>
      value === "-1" ? UNLIMITED : Number(value),
    );
    if (ULIMIT_NAMES.includes(name) && soft <= hard) return { name, soft, hard };
    throw new Error(
      `${JSON.stringify(entry)} is invalid, expected NAME=SOFT:HARD with SOFT up to HARD, -1 for no limit, and one of the names ${ULIMIT_NAMES.join(", ")}`,
    );
  });
}

export function isNetworkSysctl(entry: string): boolean {
  return /^net(?:\.[\w-]+)+=.*$/.test(entry);
}

/** Throws an error that names the invalid entry. */
export function parseNetworkSysctls(text: string): Readonly<Record<string, string>> {
  const entries = text.trim().split("\n");
  const invalid = entries.find((entry) => !isNetworkSysctl(entry));
  if (invalid === undefined) return Object.fromEntries(entries.map((one) => one.split(/=(.*)/)));
  throw new Error(`${JSON.stringify(invalid)} is invalid, expected net.NAME=VALUE`);
}
