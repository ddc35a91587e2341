const STORE = ["base", "rpc", "raft", "kv"];
const API = ["base", "rpc", "api", "client"];
const COMPONENTS = [...API, "apiserver", "scheduler", "network", "controllers", "node"];
const TOOLS = ["addons", "insight", "console", "operator", "doctor", "compose"];

/** The files of the library `sagong` that offer tools. No other file of layers 1 and 2 imports one. */
export const LIBRARY_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  "packages/orchestrator/src/cluster.ts": ["addons", "operator"],
  "packages/orchestrator/src/cluster-location.ts": ["operator"],
  "packages/orchestrator/src/installed-controllers.ts": ["operator"],
  "packages/orchestrator/src/open-console.ts": ["console"],
  "packages/orchestrator/src/testing/index.ts": ["operator"],
};

/**
 * The packages that the source of each package may import. A package imports only packages above it
 * in the table. Tests may also import `fixtures`.
 */
export const PACKAGE_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  // 1. The store
  base: [],
  rpc: ["base"],
  raft: ["base", "rpc"],
  kv: ["base", "rpc", "raft"],
  // 2. The orchestrator and its components
  api: ["base", "rpc"],
  client: ["base", "rpc", "api"],
  apiserver: [...API, "kv"],
  scheduler: API,
  network: API,
  controllers: [...API, "scheduler"],
  node: [...API, "scheduler", "network"],
  orchestrator: [...COMPONENTS, "kv"],
  // 3. Tools
  addons: COMPONENTS,
  insight: [...COMPONENTS, "addons"],
  console: [...API, "kv", "apiserver", "scheduler", "insight"],
  operator: [...API, "insight"],
  doctor: [...COMPONENTS, "orchestrator", "insight"],
  compose: ["base", "api", "client", "addons"],
  apps: [...COMPONENTS, "orchestrator", "addons", "insight", "doctor", "compose"],
  mcp: ["base", "api", "client", "insight"],
  robustness: [...STORE, ...COMPONENTS, "addons"],
  cli: [...STORE, ...COMPONENTS, "orchestrator", ...TOOLS, "apps", "mcp", "robustness"],
  // For tests
  fixtures: [...COMPONENTS, "addons", "insight"],
};
