const STORE = ["base", "rpc", "raft", "kv"];
const API = ["base", "rpc", "api", "client"];
const COMPONENTS = [...API, "apiserver", "scheduler", "network", "controllers", "node"];

/**
 * The packages that the source of each package may import. The order is that of the data flow: a package imports only
 * packages above it in the table. Tests may also import `fixtures`.
 */
export const PACKAGE_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  base: [],
  rpc: ["base"],
  raft: ["base", "rpc"],
  kv: ["base", "rpc", "raft"],
  api: ["base", "rpc"],
  client: ["base", "rpc", "api"],
  apiserver: [...API, "kv"],
  scheduler: API,
  network: API,
  controllers: [...API, "scheduler"],
  node: [...API, "scheduler", "network"],
  insight: COMPONENTS,
  console: [...API, "kv", "apiserver", "scheduler", "insight"],
  operator: [...API, "insight"],
  compose: ["base", "api", "client"],
  fixtures: [...COMPONENTS, "insight"],
  robustness: [...STORE, ...COMPONENTS],
  orchestrator: [...COMPONENTS, "kv", "insight", "console", "operator"],
  cli: [...STORE, ...COMPONENTS, "insight", "console", "operator", "compose", "orchestrator"],
};
