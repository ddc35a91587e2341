/** The title of the status line while a command has no step of its own to show. Pure. */

/** The last matching key counts. `false`: the command runs until it is stopped, or needs the terminal. */
const TITLES: ReadonlyMap<string, string | false> = new Map(
  Object.entries({
    apply: "Applying",
    backup: "Reading the backups",
    "backup now": "Backing up",
    "backup rehearse": "Rehearsing the restore",
    "backup restore": "Restoring",
    "backup restore-volumes": "Restoring",
    "backup save": "Saving the cluster",
    "backup save-cluster": "Saving the cluster",
    chaos: false,
    completion: false,
    cp: "Copying",
    delete: "Deleting",
    deploy: "Deploying",
    "deploy ps": "Asking the cluster",
    "deploy restart": "Restarting",
    "deploy scale": "Scaling",
    "deploy start": "Starting",
    "deploy status": "Asking the cluster",
    "deploy stop": "Stopping",
    "deploy why": "Looking for causes",
    // These come last, because a container's command may have one of the words above.
    "deploy exec": false,
    "deploy logs": false,
    "deploy run": false,
    "deploy tunnel": false,
    "dev down": "Removing the app",
    "dev ps": "Asking the cluster",
    "dev restart": "Restarting",
    "dev start": "Starting",
    "dev stop": "Stopping",
    diff: "Comparing",
    doctor: "Checking",
    edit: false,
    exec: false,
    image: "Working on images",
    "image build": "Building",
    "image pull": "Pulling",
    "image push": "Pushing",
    import: "Importing",
    kv: "Waiting for the store",
    "kv backup": false,
    "kv elect": false,
    "kv lease keep-alive": false,
    "kv lock": false,
    "kv make-mirror": false,
    "kv snapshot restore": "Restoring the snapshot",
    "kv snapshot save": "Saving the snapshot",
    "kv watch": false,
    logs: false,
    mcp: false,
    "node remove": "Removing the machine",
    operator: "Writing the manifests",
    plan: "Planning",
    "port-forward": false,
    rollback: "Rolling back",
    "rollout status": "Waiting for the rollout",
    stop: "Stopping",
    uninstall: "Uninstalling",
    upgrade: "Upgrading",
    wait: "Waiting for the condition",
    "what-if": "Simulating",
    why: "Looking for causes",
  } as const),
);

const DETACH_FLAG = /^(?:-d|--detach|--wait)$/;
const WATCH_FLAG = /^(?:-[A-Z]*w[A-Z]*|--watch(?:-only)?)(?:=true)?$/;

/** Undefined for a command that must not show the line for its whole run. */
export function waitingTitle(
  name: string,
  args: readonly string[],
  isDaemon: boolean,
): string | undefined {
  // Flags of `kv` and `deploy` may stand before the subcommand.
  const matches = (key: string): boolean =>
    name === "kv" || name === "deploy"
      ? key.startsWith(name) && ` ${args.join(" ")} `.includes(`${key.slice(name.length)} `)
      : `${[name, ...args].join(" ")} `.startsWith(`${key} `);
  const [, own] = [...TITLES].findLast(([key]) => matches(key)) ?? [];
  if (own !== undefined) return own || undefined;
  if (name === "dev" && args.some((word) => DETACH_FLAG.test(word))) return "Starting the app";
  if (isDaemon || args.some((word) => WATCH_FLAG.test(word))) return undefined;
  return "Waiting for the cluster";
}
