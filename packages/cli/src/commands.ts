/**
 * All commands of `sagong`. They are loaded on demand, so that a command does not wait for the
 * modules of other commands.
 */
import type { Command } from "@sagong/base/terminal";

type Commands = ReadonlyMap<string, () => Promise<Command>>;

/** Commands that run until they are stopped. */
export const DAEMONS: Commands = toCommandMap({
  start: async () => (await import("./commands/start.ts")).startCommand,
  dev: async () => (await import("./dev/dev-command.ts")).devCommand,
  init: async () => (await import("./commands/init.ts")).initCommand,
  join: async () => (await import("./commands/join.ts")).joinCommand,
  store: async () => (await import("./commands/store.ts")).storeCommand,
  apiserver: async () => (await import("./commands/apiserver.ts")).apiserverCommand,
  "controller-manager": async () =>
    (await import("./commands/controller-manager.ts")).controllerManagerCommand,
  scheduler: async () => (await import("./commands/scheduler.ts")).schedulerCommand,
  dns: async () => (await import("./commands/dns.ts")).dnsCommand,
  ingress: async () => (await import("./commands/ingress.ts")).ingressCommand,
  proxy: async () => (await import("./commands/proxy.ts")).proxyCommand,
  node: async () => (await import("./commands/node.ts")).nodeCommand,
  registry: async () => (await import("./commands/registry.ts")).registryCommand,
  envtest: async () => (await import("./envtest/envtest-command.ts")).envtestCommand,
  "container-node": async () =>
    (await import("./commands/container-node-command.ts")).containerNodeCommand,
  console: async () => (await import("./console/console-command.ts")).consoleCommand,
});

export const COMMANDS: Commands = toCommandMap({
  ...Object.fromEntries(DAEMONS),
  deploy: async () => (await import("./deploy/deploy-command.ts")).deployCommand,
  releases: async () => (await import("./deploy/releases-command.ts")).releasesCommand,
  rollback: async () => (await import("./deploy/rollback-command.ts")).rollbackCommand,
  stop: async () => (await import("./commands/stop.ts")).stopCommand,
  doctor: async () => (await import("./doctor/doctor-command.ts")).doctorCommand,
  token: async () => (await import("./objects/token.ts")).tokenCommand,
  backup: async () => (await import("./commands/backup.ts")).backupCommand,
  upgrade: async () => (await import("./commands/upgrade.ts")).upgradeCommand,
  certs: async () => (await import("./commands/certs.ts")).certsCommand,
  uninstall: async () => (await import("./commands/uninstall.ts")).uninstallCommand,
  alerts: async () => (await import("./commands/alerts.ts")).alertsCommand,
  image: async () => (await import("./images/image-command.ts")).imageCommand,
  kv: async () => (await import("./kv/kv-command.ts")).kvCommand,
  chaos: async () => (await import("./chaos/chaos-command.ts")).chaosCommand,
  import: async () => (await import("./import/import-command.ts")).importCommand,
  operator: async () => (await import("./operator/operator-command.ts")).operatorCommand,
  types: async () => (await import("./operator/types-command.ts")).typesCommand,
  apply: async () => (await import("./objects/apply.ts")).applyCommand,
  get: async () => (await import("./objects/get.ts")).getCommand,
  describe: async () => (await import("./objects/describe.ts")).describeCommand,
  delete: async () => (await import("./objects/delete.ts")).deleteCommand,
  logs: async () => (await import("./objects/logs.ts")).logsCommand,
  exec: async () => (await import("./objects/exec.ts")).execCommand,
  "port-forward": async () => (await import("./objects/port-forward.ts")).portForwardCommand,
  cp: async () => (await import("./objects/cp.ts")).cpCommand,
  create: async () => (await import("./objects/create.ts")).createCommand,
  edit: async () => (await import("./objects/edit.ts")).editCommand,
  diff: async () => (await import("./objects/diff.ts")).diffCommand,
  history: async () => (await import("./objects/history.ts")).historyCommand,
  undo: async () => (await import("./objects/undo.ts")).undoCommand,
  label: async () => (await import("./objects/label.ts")).labelCommand,
  annotate: async () => (await import("./objects/annotate.ts")).annotateCommand,
  explain: async () => (await import("./objects/explain.ts")).explainCommand,
  scale: async () => (await import("./objects/scale.ts")).scaleCommand,
  rollout: async () => (await import("./objects/rollout.ts")).rolloutCommand,
  top: async () => (await import("./objects/top.ts")).topCommand,
  status: async () => (await import("./objects/status.ts")).statusCommand,
  why: async () => (await import("./objects/why.ts")).whyCommand,
  plan: async () => (await import("./objects/plan.ts")).planCommand,
  "what-if": async () => (await import("./objects/what-if.ts")).whatIfCommand,
  mcp: async () => (await import("./objects/mcp.ts")).mcpCommand,
  wait: async () => (await import("./objects/wait.ts")).waitCommand,
  completion: async () => (await import("./completion/completion-command.ts")).completionCommand,
});

/**
 * Converts the commands to a map. With an object, users could run `constructor` or `toString` as a
 * command.
 */
function toCommandMap(commands: Readonly<Record<string, () => Promise<Command>>>): Commands {
  return new Map(Object.entries(commands));
}
