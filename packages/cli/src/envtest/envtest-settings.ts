/** The options of `sagong envtest`. Its two programs receive them again as flags. */
export interface EnvtestSettings {
  readonly controllers: (typeof CONTROLLER_SETS)[number];
  /** Number of simulated nodes, if all controllers run. */
  readonly nodes: number;
  /** Whether the program `etcd` holds the data. Otherwise the API server's process holds it. */
  readonly realEtcd: boolean;
  /** Default for the API server's flag of this name. */
  readonly emulatedVersion?: string;
}

export const CONTROLLER_SETS = ["none", "cleanup", "all"] as const;
