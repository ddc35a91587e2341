/** /healthz, /livez and /readyz: each runs a list of checks and returns the combined result. */
import type { HealthMetrics } from "@sagong/base";

export interface HealthReport {
  readonly code: 200 | 404 | 500;
  /** Plain text. */
  readonly body: string;
}

export interface HealthRequest {
  readonly path: string;
  readonly verbose: boolean;
  readonly isStoreReady: () => Promise<boolean>;
  /** Whether the first namespaces exist. */
  readonly hasNamespaces: () => boolean;
  /** Counts the results. */
  readonly metrics: Pick<HealthMetrics, "record">;
}

interface HealthCheck {
  /** The check's name in kube-apiserver. */
  readonly name: string;
  /**
   * Whether the check is part of /livez. A process that cannot reach its store is alive: restarting
   * it would not help.
   */
  readonly isOfLife: boolean;
  /** Resolves with the error; undefined if the check succeeds. */
  readonly error: (request: HealthRequest) => Promise<string | undefined>;
}

const CHECKS: readonly HealthCheck[] = [
  { name: "ping", isOfLife: true, error: () => Promise.resolve(undefined) },
  {
    name: "etcd",
    isOfLife: false,
    error: async ({ isStoreReady }) =>
      (await isStoreReady()) ? undefined : "the store does not answer",
  },
  {
    name: "poststarthook/start-system-namespaces-controller",
    isOfLife: false,
    error: ({ hasNamespaces }) =>
      Promise.resolve(hasNamespaces() ? undefined : "the first namespaces do not exist yet"),
  },
];

const PATH = /^\/(healthz|livez|readyz)(?:\/([a-z/-]+?))?\/?$/;

/** The health report; undefined if the path is not a health endpoint. */
export async function runHealthChecks(request: HealthRequest): Promise<HealthReport | undefined> {
  const match = PATH.exec(request.path);
  if (!match) return undefined;
  const [, endpoint = "", single] = match;
  const checks = CHECKS.filter(({ name, isOfLife }) =>
    single === undefined ? isOfLife || endpoint !== "livez" : name === single,
  );
  if (checks.length === 0) return { code: 404, body: `${endpoint} check ${single} is not known\n` };
  const errors = await Promise.all(checks.map(({ error }) => error(request)));
  for (const [i, { name }] of checks.entries())
    request.metrics.record({ name, type: endpoint }, errors[i] === undefined);
  const isWell = errors.every((error) => error === undefined);
  if (isWell && !request.verbose) return { code: 200, body: "ok" };
  const lines = checks.map(({ name }, i) =>
    errors[i] === undefined ? `[+]${name} ok` : `[-]${name} failed: ${errors[i]}`,
  );
  lines.push(`${endpoint} check ${isWell ? "passed" : "failed"}`);
  return { code: isWell ? 200 : 500, body: `${lines.join("\n")}\n` };
}
