/** The systemd unit of a machine. Pure. */
import { escapeLine } from "@sagong/base";
import { EXIT_REMOVED, EXIT_USAGE, RESTART_VARIABLE } from "@sagong/base/terminal";
import { ClusterError, type Protection } from "../layout/options.ts";

export const SERVICE = "sagong.service";
/** Timeout for stopping the service and all pods on the machine. */
export const STOP_SECONDS = 120;

export interface UnitOptions {
  /** Program with its arguments. */
  readonly command: readonly string[];
  /** Paths in the arguments are relative to this folder. */
  readonly workingDir: string;
  /** Absolute path of the machine's data folder. */
  readonly dataDir: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Absolute path of the file from `splitSecrets()`, if there is one. */
  readonly secretsFile?: string | undefined;
}

/** Variables of the shell that the service needs, too. */
const KEPT_VARIABLES = [
  "PATH",
  // Logins at registries
  "HOME",
  "DOCKER_CONFIG",
  // Certificate authorities
  "SSL_CERT_FILE",
  "SSL_CERT_DIR",
  "NODE_EXTRA_CA_CERTS",
  "NO_PROXY",
  "no_proxy",
];

/** systemd shows a unit's command and variables to all users, but not the content of this file. */
export const SECRETS_FILE = "sagong.env";
/** Flags that may contain credentials, with the variables that replace them. */
export const SECRET_FLAGS = {
  "--token": "SAGONG_JOIN_TOKEN",
  "--backup-command": "SAGONG_BACKUP_COMMAND",
} as const;
/** The URL of a proxy may contain a password. */
const SECRET_VARIABLES = [
  ...["HTTP_PROXY", "HTTPS_PROXY"].flatMap((name) => [name, name.toLowerCase()]),
  ...Object.values(SECRET_FLAGS),
];

/** Field with the data folder, for `sagong uninstall`. systemd ignores fields that begin with X-. */
const DATA_FIELD = "X-Sagong-Data";

const RESTART_FIELDS = `RestartKillSignal=SIGHUP\nEnvironment=${RESTART_VARIABLE}=SIGHUP\n`;

/**
 * With SELinux, a service leaves systemd's domain only through a program of the type `bin_t`
 * (`unconfined_server_domtrans` in Fedora's policy). The installed Node has `lib_t`, and would get
 * no executable memory.
 */
const LAUNCHER = "/usr/bin/env ";

/**
 * Pods are processes of this unit. Therefore the unit limits neither memory nor tasks, pods get
 * control groups of their own (`Delegate`), and systemd does not kill them (`KillMode`): an orderly
 * stop ends them, and after a restart or a crash the next process takes them over.
 *
 * With version 2 of control groups, the groups of pods are beside the unit. Earlier versions made
 * them inside it, and systemd needs `DelegateSubgroup` to start a process next to those.
 */
export function formatUnit({
  command,
  workingDir,
  dataDir,
  env,
  secretsFile,
}: UnitOptions): string {
  const variables = KEPT_VARIABLES.flatMap((name) => {
    const value = env[name];
    return value === undefined ? [] : [`Environment=${quoteWord(`${name}=${value}`)}\n`];
  });
  if (secretsFile) variables.push(`EnvironmentFile=-${escapeSpecifiers(secretsFile)}\n`);
  // Without its disk, the machine would start with an empty folder.
  const paths = [
    dataDir,
    workingDir,
    ...command.slice(0, 2).filter((word) => word.startsWith("/")),
  ];
  for (const path of paths) checkPath(path);
  return `[Unit]
Description=Sagong, a machine of a Kubernetes cluster
Wants=network-online.target
After=network-online.target
RequiresMountsFor=${[...new Set(paths)].map(quoteWord).join(" ")}
${DATA_FIELD}=${escapeSpecifiers(dataDir)}

[Service]
Type=exec
WorkingDirectory=${escapeSpecifiers(workingDir)}
${variables.join("")}ExecStart=${LAUNCHER}${command.map((word) => quoteWord(word).replaceAll("$", "$$$$")).join(" ")}
${RESTART_FIELDS}Restart=on-failure
RestartSec=5
RestartPreventExitStatus=${EXIT_USAGE} ${EXIT_REMOVED}
TimeoutStopSec=${STOP_SECONDS}
KillMode=process
Delegate=yes
DelegateSubgroup=components
TasksMax=infinity
LimitNOFILE=1048576
StandardOutput=journal
StandardError=journal
SyslogIdentifier=sagong

[Install]
WantedBy=multi-user.target
`;
}

/** Returns the words without credentials, and the text of `SECRETS_FILE`, which may be empty. */
export function splitSecrets(
  words: readonly string[],
  env: UnitOptions["env"],
): { readonly words: readonly string[]; readonly secrets: string } {
  const variables = new Map(Object.entries(SECRET_FLAGS));
  const values = { ...env };
  const open: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? "";
    const [flag = "", value] = word.split(/=(.*)/s);
    const variable = variables.get(flag);
    if (variable === undefined) open.push(word);
    else values[variable] = value ?? words[++at];
  }
  const lines = SECRET_VARIABLES.flatMap((name) => {
    const value = values[name]?.replaceAll(/["$\\`]/g, String.raw`\$&`);
    return value === undefined ? [] : [`${name}="${value}"\n`];
  });
  return { words: open, secrets: lines.join("") };
}

/**
 * Adds today's fields to a unit of any version, and sets the given flags. The administrator's edits
 * stay. Throws if the unit does not run `script`: another program may not know the flags.
 */
export function upgradeUnit(unit: string, script: string, protection: Protection): string {
  const [field, command = ""] = /^ExecStart=((?:.*\\\n)*.*)\n/m.exec(unit) ?? [];
  if (field === undefined || !command.includes(quoteWord(script).slice(1, -1))) {
    throw new ClusterError(
      `Cannot upgrade ${SERVICE}: it runs another installation, expected ${script} in its ExecStart; change that with \`systemctl edit --full sagong\``,
    );
  }
  const launcher = command.startsWith(LAUNCHER) ? "" : LAUNCHER;
  const restart = unit.includes(RESTART_VARIABLE) ? "" : RESTART_FIELDS;
  return unit.replace(
    field,
    () => `ExecStart=${launcher}${setFlags(command, protection)}\n${restart}`,
  );
}

function setFlags(command: string, protection: Protection): string {
  // A machine that has joined needs no token.
  let text = command.replaceAll(/ "?--token(=|"? +)\S*/g, "");
  for (const name of ["firewall", "encrypt"] as const) {
    if (protection[name] === undefined) continue;
    text = text.replaceAll(new RegExp(` "?--(no-)?${name}"?(?!\\S)`, "g"), "");
    text += ` "--${protection[name] ? "" : "no-"}${name}"`;
  }
  if (!protection.firewallAllow) return text;
  text = text.replaceAll(/ "?--firewall-allow(=|"? +)\S*/g, "");
  return `${text} "--firewall-allow=${protection.firewallAllow.join()}"`;
}

/** The data folder of a unit from `formatUnit()`. Undefined for other units. */
export function dataDirOf(unit: string): string | undefined {
  const value = unit.split("\n").find((line) => line.startsWith(`${DATA_FIELD}=`));
  return value?.slice(DATA_FIELD.length + 1).replaceAll("%%", "%");
}

/**
 * Path fields have no escapes. A line break would begin another field, and a final backslash would
 * join two fields.
 */
function checkPath(path: string): void {
  if (escapeLine(path) === path && !/[\\ ]$/.test(path)) return;
  throw new ClusterError(
    `Cannot use --service with the path "${escapeLine(path)}": expected no control characters, and no backslash or space at its end`,
  );
}

/** Escapes `%`, which begins a specifier in systemd units. */
function escapeSpecifiers(text: string): string {
  return text.replaceAll("%", "%%");
}

/** Within quotes, systemd reads `\n` and `\u001b` as JSON does. */
function quoteWord(word: string): string {
  return `"${escapeLine(escapeSpecifiers(word).replaceAll(/["\\]/g, String.raw`\$&`))}"`;
}
