/**
 * Lists how each command is run in the planted cluster. For a command that is not run, gives the
 * reason.
 */

export interface CommandRun {
  /** Words after `sagong`. `$DIR`, `$EVIL`, `$MARKER` and `$PAST` are replaced. */
  readonly line: string;
  /** Exit code in the default format. Default: 0. */
  readonly code?: number;
  /**
   * Text that proves that the command has reached the planted data. A command that follows its
   * output is stopped when this text appears.
   */
  readonly shows?: string;
  readonly follows?: true;
  /** Whether the command prints stored text unchanged into a pipe. */
  readonly isData?: true;
  /**
   * Whether planted line breaks are expected, because they are part of the requested data or of an
   * error message.
   */
  readonly hasLines?: true;
  /** Whether the user asks for the secret itself, in the formats that can show it. */
  readonly reveals?: true;
  /**
   * Whether only one format is tested. Another run covers the other formats, or they do not apply
   * to these flags.
   */
  readonly hasOneFormat?: true;
  readonly stdin?: string;
}

const shows = String.raw`evil\u001b`;
const ALL = "pods,deployments,replicasets,services,serviceaccounts,widgets,events,nodes";
const data = { shows, isData: true } as const;
const failure = { code: 1, shows, hasLines: true } as const;

export const RUNS: readonly CommandRun[] = [
  { line: `get ${ALL},configmaps`, shows },
  { line: "get secrets", shows, reveals: true },
  { line: "get widgets --watch", shows, follows: true },
  { line: "get $EVIL", ...failure },
  { line: `describe ${ALL},secrets`, shows },
  { line: "describe configmap/settings", shows, hasLines: true },
  { line: `describe ${ALL},secrets -o json`, shows },
  { line: "explain widgets", shows },
  { line: "explain widgets --recursive -o json", shows },
  { line: "logs talker", ...data },
  { line: "logs talker --at 0s", ...data },
  { line: "logs --follow -l app=talker", ...data, follows: true },
  { line: "exec talker -- sh -c $PRINT", ...data },
  { line: "cp talker:/$EVIL $DIR/copy", ...failure, shows: "evil" },
  { line: "port-forward $EVIL 80", ...failure, shows: "evil" },
  { line: "top pods $EVIL", ...failure, shows: "" },
  { line: "wait widget/one --timeout=0 --for=jsonpath={.spec.text}=$EVIL2" },
  { line: "why", shows, hasOneFormat: true },
  { line: "status", hasOneFormat: true },
  { line: "why pod/crasher pod/binary widget/one secret/login", shows },
  { line: "history secret/login", shows: "data.password: changed" },
  { line: "history widget/one", shows: String.raw`\u009b2J` },
  { line: "history deployment/web", shows },
  { line: "history -A --limit=500", shows: "data.password: changed" },
  { line: "undo --since=$PAST --force --dry-run=client", shows: "secret/login" },
  { line: "undo secret/login --dry-run", shows: "data.key2: gone" },
  { line: "undo widget/one --dry-run", shows },
  { line: "diff -f $DIR/next.json -f $DIR/new.json", code: 1, shows: "*** (after)" },
  { line: "diff --at $PAST secrets,configmaps,widgets", code: 1, shows: "*** (after)" },
  { line: "diff -f $DIR/next.json -f $DIR/new.json -o json", code: 1, shows: "*** (after)" },
  { line: "diff --at $PAST secrets,configmaps,widgets -o json", code: 1, shows: "*** (after)" },
  { line: "diff -f $DIR/refused.json", code: 2, shows: "is a number, expected text" },
  { line: "plan -f $DIR/next.json -f $DIR/new.json", code: 3, shows: "data.password: changed" },
  { line: "plan -f $DIR/refused.json", ...failure },
  { line: "what-if --drain node-1", shows: "talker" },
  { line: "what-if --delete pod/talker --strict", shows: "talker" },
  { line: "apply -f $DIR/next.json -f $DIR/new.json --dry-run=client", reveals: true },
  { line: "apply -f $DIR/next.json --dry-run=server", reveals: true },
  { line: "apply -f $DIR/new.json --dry-run=server --server-side --atomic", reveals: true },
  { line: "apply -f $DIR/refused.json", ...failure },
  { line: "apply -f $DIR/refused.json --server-side --force-conflicts", ...failure },
  { line: "apply -f $DIR/broken.yaml", code: 1, shows: "document 7" },
  { line: "apply -f $DIR/new.json --field-manager=$EVIL", ...failure, shows: "fieldManager" },
  { line: "edit secret/login", code: 1, shows: "no valid changes" },
  { line: "annotate secret/login a=$EVIL --dry-run=server", reveals: true },
  { line: "label secret/login a=b --dry-run=client", reveals: true },
  { line: "annotate secret/login --list", shows, hasOneFormat: true },
  { line: "scale deployment/web --replicas=2 --dry-run=server" },
  { line: "delete secret/login --dry-run=server" },
  { line: "create configmap a --from-literal=a=$EVIL --dry-run=client" },
  { line: "create secret generic a --from-literal=a=$MARKER --dry-run=server", reveals: true },
  { line: "create secret generic a --from-literal=$MARKER", code: 1, shows: "expected key=value" },
  { line: "create secret generic a --from-env-file=$DIR/broken.env", code: 1, shows: "line 1" },
  { line: "rollout history deployment/web", shows },
  { line: "rollout history deployment/web --revision=1", shows },
  { line: "rollout status deployment/web --watch=false" },
  { line: "rollout undo deployment/web --dry-run=client", shows },
  { line: "rollout restart deployment/web" },
  { line: "rollout pause deployment/web" },
  { line: "rollout resume deployment/web" },
  { line: "token list", shows },
  { line: "token list -o json", shows },
  { line: "token create --description=$EVIL" },
  { line: "token delete $EVIL", ...failure, shows: "" },
  { line: "import $DIR/compose.yaml", shows, hasLines: true },
  { line: "types $DIR/definition.json", shows },
  { line: "kv put $EVIL $EVIL" },
  { line: "kv put $EVIL $EVIL --prev-kv", ...data },
  { line: "kv get evil --prefix", ...data },
  { line: "kv watch evil --prefix --rev=1", ...data, follows: true },
  { line: "kv txn", stdin: "\nget evil --prefix\n\n\n", ...data },
  { line: "kv del evil --prefix --prev-kv", ...data },
  { line: "kv role add $EVIL", shows, hasLines: true },
  { line: "kv role grant-permission $EVIL read $EVIL", shows, hasLines: true },
  { line: "kv role get $EVIL", ...data },
  { line: "kv role list", shows },
  { line: "kv user add $EVIL --no-password", shows, hasLines: true },
  { line: "kv user grant-role $EVIL $EVIL", shows, hasLines: true },
  { line: "kv user get $EVIL --detail", ...data, hasOneFormat: true },
  { line: "kv user list", shows },
  { line: "kv user revoke-role $EVIL $EVIL", shows, hasLines: true },
  { line: "kv role revoke-permission $EVIL $EVIL", shows, hasLines: true },
  { line: "kv user delete $EVIL", shows, hasLines: true },
  { line: "kv role delete $EVIL", shows, hasLines: true },
  { line: "kv member list" },
  { line: "kv endpoint status" },
];

/**
 * Commands that are not run in the cluster, grouped by reason. A name also covers its subcommands.
 */
export const NOT_RUN: Readonly<Record<string, string>> = {
  "A daemon prints through the logger, whose own test plants escape sequences":
    "start, init, join, store, apiserver, controller-manager, scheduler, dns, ingress, proxy, node, registry, container-node",
  "It starts a cluster of its own. The tests of AppLog and of ps plant escape sequences in its output":
    "dev up, dev ps, dev logs, dev stop, dev start, dev restart, dev down",
  "It needs a project with releases. Its own tests plant secrets and escape sequences":
    "deploy, releases, rollback",
  "It saves a data folder, or needs node agents with restic. It escapes each line of a node":
    "backup",
  "It prints the streams of a container through the code of exec": "dev exec, dev run",
  "It works on the machine or on a data folder, and reads no objects or keys":
    "stop, doctor, upgrade, certs, uninstall, image, operator, envtest, kv snapshot, kv backup",
  "It leaves out names with control characters. test/package/terminal.test.ts plants hostile names":
    "completion",
  "It prints only text of our own": "alerts, kv completion, kv version, kv forget-backup",
  "It answers a program in JSON-RPC; test/kubernetes/mcp.test.ts looks for secrets there": "mcp",
  "It prints only numbers, addresses and its own arguments":
    "kv compaction, kv lease, kv endpoint health, kv endpoint hashkv, kv status, kv member add, kv member remove, kv member update, kv member promote, kv alarm, kv downgrade, kv defrag, kv move-leader, kv auth, kv user passwd, kv check, kv migrate, kv follow, kv make-mirror",
  "It starts a store of its own, and prints only the keys of its own clients": "chaos",
  "It prints keys through the printer of kv get": "kv lock, kv elect",
  "It prints its own arguments through the code of create configmap":
    "create deployment, create job, create cronjob, create service, create ingress, create namespace, create serviceaccount, create quota, create poddisruptionbudget, create priorityclass, create role, create rolebinding, create clusterrole, create clusterrolebinding, create secret tls, create secret docker-registry",
  "Its calls and streams have a test of their own": "console",
};
