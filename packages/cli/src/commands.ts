/**
 * All commands of `sagong`. They are loaded on demand, so that a command does not wait for the
 * modules of other commands.
 */
import type { Command } from "@sagong/base/terminal";

type Commands = ReadonlyMap<string, () => Promise<Command>>;

/** Commands that run until they are stopped. */
export const DAEMONS: Commands = toCommandMap({
  start: async () => (await import("./commands/start.js")).startCommand,
  dev: async () => (await import("./dev/dev-command.js")).devCommand,
  init: async () => (await import("./commands/init.js")).initCommand,
  join: async () => (await import("./commands/join.js")).joinCommand,
  store: async () => (await import("./commands/store.js")).storeCommand,
  apiserver: async () => (await import("./commands/apiserver.js")).apiserverCommand,
  "controller-manager": async () =>
    (await import("./commands/controller-manager.js")).controllerManagerCommand,
  scheduler: async () => (await import("./commands/scheduler.js")).schedulerCommand,
  dns: async () => (await import("./commands/dns.js")).dnsCommand,
  ingress: async () => (await import("./commands/ingress.js")).ingressCommand,
  proxy: async () => (await import("./commands/proxy.js")).proxyCommand,
  node: async () => (await import("./commands/node.js")).nodeCommand,
  registry: async () => (await import("./commands/registry.js")).registryCommand,
  envtest: async () => (await import("./envtest/envtest-command.js")).envtestCommand,
  "container-node": async () =>
    (await import("./commands/container-node-command.js")).containerNodeCommand,
  console: async () => (await import("./console/console-command.js")).consoleCommand,
});

export const COMMANDS: Commands = toCommandMap({
  ...Object.fromEntries(DAEMONS),
  deploy: async () => (await import("./deploy/deploy-command.js")).deployCommand,
  releases: async () => (await import("./deploy/releases-command.js")).releasesCommand,
  rollback: async () => (await import("./deploy/rollback-command.js")).rollbackCommand,
  stop: async () => (await import("./commands/stop.js")).stopCommand,
  doctor: async () => (await import("./doctor/doctor-command.js")).doctorCommand,
  token: async () => (await import("./objects/token.js")).tokenCommand,
  backup: async () => (await import("./commands/backup.js")).backupCommand,
  upgrade: async () => (await import("./commands/upgrade.js")).upgradeCommand,
  certs: async () => (await import("./commands/certs.js")).certsCommand,
  uninstall: async () => (await import("./commands/uninstall.js")).uninstallCommand,
  alerts: async () => (await import("./commands/alerts.js")).alertsCommand,
  image: async () => (await import("./images/image-command.js")).imageCommand,
  kv: async () => (await import("./kv/kv-command.js")).kvCommand,
  import: async () => (await import("./import/import-command.js")).importCommand,
  operator: async () => (await import("./operator/operator-command.js")).operatorCommand,
  types: async () => (await import("./operator/types-command.js")).typesCommand,
  apply: async () => (await import("./objects/apply.js")).applyCommand,
  get: async () => (await import("./objects/get.js")).getCommand,
  describe: async () => (await import("./objects/describe.js")).describeCommand,
  delete: async () => (await import("./objects/delete.js")).deleteCommand,
  logs: async () => (await import("./objects/logs.js")).logsCommand,
  exec: async () => (await import("./objects/exec.js")).execCommand,
  "port-forward": async () => (await import("./objects/port-forward.js")).portForwardCommand,
  cp: async () => (await import("./objects/cp.js")).cpCommand,
  create: async () => (await import("./objects/create.js")).createCommand,
  edit: async () => (await import("./objects/edit.js")).editCommand,
  diff: async () => (await import("./objects/diff.js")).diffCommand,
  history: async () => (await import("./objects/history.js")).historyCommand,
  undo: async () => (await import("./objects/undo.js")).undoCommand,
  label: async () => (await import("./objects/label.js")).labelCommand,
  annotate: async () => (await import("./objects/annotate.js")).annotateCommand,
  explain: async () => (await import("./objects/explain.js")).explainCommand,
  scale: async () => (await import("./objects/scale.js")).scaleCommand,
  rollout: async () => (await import("./objects/rollout.js")).rolloutCommand,
  top: async () => (await import("./objects/top.js")).topCommand,
  status: async () => (await import("./objects/status.js")).statusCommand,
  why: async () => (await import("./objects/why.js")).whyCommand,
  plan: async () => (await import("./objects/plan.js")).planCommand,
  "what-if": async () => (await import("./objects/what-if.js")).whatIfCommand,
  mcp: async () => (await import("./objects/mcp.js")).mcpCommand,
  wait: async () => (await import("./objects/wait.js")).waitCommand,
  completion: async () => (await import("./completion/completion-command.js")).completionCommand,
});

/**
 * Converts the commands to a map. With an object, users could run `constructor` or `toString` as a
 * command.
 */
function toCommandMap(commands: Readonly<Record<string, () => Promise<Command>>>): Commands {
  return new Map(Object.entries(commands));
}
