/**
 * Runs restic on the repository of one claim. Each claim has its own repository below the one in
 * the Secret. Only the node of the volume writes to it, so two nodes never create or prune it at once.
 *
 * B1 restic gets no variable, option or file of the machine or of the Secret, except those named here.
 * B2 restic as root follows no link in a volume, even if a pod creates the link during the run.
 */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { Clock } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { SYSTEM_CALLS } from "@sagong/node/for-add-ons";
import type { BackupSettings } from "../annotations/index.ts";
import { OutputTail, summarizeOutput } from "./output-tail.ts";

export interface ResticPlace {
  readonly settings: BackupSettings;
  readonly namespace: string;
  readonly claim: string;
  readonly dataDir: string;
  /** The PATH in which restic, ssh and mount are found. */
  readonly searchPath: string | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export interface ResticCall {
  readonly args: readonly string[];
  readonly timeoutMs: number;
  /** The password for `restic key add`. */
  readonly newPassword?: string | undefined;
  /** restic is stopped as soon as its error output matches. */
  readonly stopsAt?: RegExp;
  /** A folder in `volumes` whose content comes from a pod or from a repository. */
  readonly untrusted?: { readonly name: string; readonly access: "ro" | "rw" } | undefined;
}

export interface ResticResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Prefix of the folders in `volumes` that an agent deletes at its start. */
export const SCRATCH_PREFIX = ".backup-";

const STDOUT_MAX_BYTES = 16 * 1024 * 1024;
const STDERR_MAX_BYTES = 64 * 1024;
/** Time that restic has to remove its lock after SIGINT. */
const STOP_MS = 3_000;
/** MS_REMOUNT, MS_BIND, MS_NOSYMFOLLOW, MS_NOSUID, MS_NODEV and MS_NOEXEC. MS_RDONLY is 1. */
const REMOUNT_FLAGS = 32 | 4_096 | 256 | 2 | 4 | 8;
/**
 * mount(8) ignores the option before util-linux 2.38, so Perl then calls mount(2). Kernels before
 * 5.10 ignore both, so the script checks the result.
 */
const WITHOUT_LINKS = `check() { findmnt -no OPTIONS "$PWD/$0" | grep -q nosymfollow; }
remount() { perl -e 'syscall(${SYSTEM_CALLS[process.arch]?.mount ?? -1}, 0, $ARGV[0], 0, ${REMOUNT_FLAGS} + ($ARGV[1] eq "ro"), 0)' "$0" "$1"; }
mount --bind -o "$1,nosymfollow" "$0" "$0" && { check || { remount "$1" && check; }; } ||
{ echo "Fatal: cannot mount the volume with nosymfollow, expected Linux 5.10, and util-linux 2.38 or perl" >&2; exit 1; }
shift; exec restic "$@"`;

/** restic runs in the folder `volumes`. Rejects if it is missing, takes too long or is aborted. */
export async function runRestic(place: ResticPlace, call: ResticCall): Promise<ResticResult> {
  place.signal.throwIfAborted();
  const cwd = join(place.dataDir, "volumes");
  mkdirSync(cwd, { recursive: true });
  // The relative name needs no quotes in restic's command for ssh.
  const scratch = basename(mkdtempSync(join(cwd, SCRATCH_PREFIX)));
  try {
    const writeCredential = (name: string, text: string): string => {
      writeFileSync(join(cwd, scratch, name), `${text.trim()}\n`, { mode: 0o600 });
      return `${scratch}/${name}`;
    };
    const args = [...repositoryFlags(place, writeCredential), ...call.args];
    const { newPassword, untrusted } = call;
    if (newPassword) args.push(`--new-password-file=${writeCredential("password", newPassword)}`);
    const command =
      untrusted && process.getuid?.() === 0
        ? ["unshare", "--mount", "sh", "-c", WITHOUT_LINKS, untrusted.name, untrusted.access]
        : ["restic"];
    const env = environmentOf(place, resolve(cwd, scratch));
    return await runToEnd([...command, ...args], { ...place, ...call, cwd, env });
  } finally {
    removeTreeSync(join(cwd, scratch));
  }
}

/** The address of the claim's repository, as restic takes it. */
export function repositoryAddress({ settings, namespace, claim }: ResticPlace): string {
  return `${settings.repository.text}/${namespace}/${claim}`;
}

function repositoryFlags(
  place: ResticPlace,
  writeCredential: (name: string, text: string) => string,
): readonly string[] {
  const { repository, credentials } = place.settings;
  const { CA_CERTIFICATE: ca, SSH_PRIVATE_KEY = "", SSH_KNOWN_HOSTS = "" } = credentials;
  const flags = [
    `--repo=${repositoryAddress(place)}`,
    `--cache-dir=${join(place.dataDir, "backup-cache", place.namespace)}`,
    "--cleanup-cache",
    ...(ca ? [`--cacert=${writeCredential("ca.pem", ca)}`] : []),
  ];
  if (repository.kind !== "sftp") return flags;
  const options = [
    `IdentityFile=${writeCredential("key", SSH_PRIVATE_KEY)}`,
    `UserKnownHostsFile=${writeCredential("known_hosts", SSH_KNOWN_HOSTS)}`,
    "GlobalKnownHostsFile=/dev/null",
    "StrictHostKeyChecking=yes",
    "IdentitiesOnly=yes",
    "PreferredAuthentications=publickey",
    "BatchMode=yes",
    "ConnectTimeout=20",
    "ServerAliveInterval=30",
  ].map((option) => `-o ${option}`);
  const { user, host, port } = repository;
  const ssh = `ssh -F /dev/null ${options.join(" ")} -p ${port} -l ${user} -s ${host} sftp`;
  return [...flags, `--option=sftp.command=${ssh}`];
}

function environmentOf({ settings, searchPath }: ResticPlace, scratch: string): NodeJS.ProcessEnv {
  const variables = Object.entries(settings.credentials).filter(([name]) =>
    /^(?:RESTIC|AWS)_/.test(name),
  );
  return { ...Object.fromEntries(variables), PATH: searchPath, HOME: scratch, TMPDIR: scratch };
}

interface ProcessOptions extends Pick<ResticPlace, "clock" | "signal">, ResticCall {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

async function runToEnd(
  [program = "", ...args]: readonly string[],
  { cwd, env, clock, signal, timeoutMs, stopsAt }: ProcessOptions,
): Promise<ResticResult> {
  const child = spawn(program, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  const stdout = new OutputTail(child.stdout, STDOUT_MAX_BYTES);
  const stderr = new OutputTail(child.stderr, STDERR_MAX_BYTES);
  // After SIGINT, restic reports only the interruption.
  let beforeStop: string | undefined;
  const stop = (): void => {
    if (beforeStop !== undefined) return;
    beforeStop = stderr.text;
    child.kill("SIGINT");
    timers.push(clock.schedule(STOP_MS, kill));
  };
  const kill = (): void => {
    child.kill("SIGKILL");
    child.stderr.destroy(); // ssh may still hold the pipe.
  };
  let isLate = false;
  const timers = [
    clock.schedule(timeoutMs, () => {
      isLate = true;
      stop();
    }),
  ];
  signal.addEventListener("abort", stop);
  child.stderr.on("data", () => {
    if (stopsAt?.test(stderr.text)) stop();
  });
  try {
    const code = await new Promise<number>((done, fail) => {
      child.once("close", (exitCode) => done(exitCode ?? 1));
      child.once("error", (cause: NodeJS.ErrnoException) => {
        const missing = `${program} is not installed on this node: install it with the system's package manager`;
        fail(cause.code === "ENOENT" ? new Error(missing, { cause }) : cause);
      });
    });
    signal.throwIfAborted();
    const errors = beforeStop ?? stderr.text;
    if (isLate)
      throw new Error(
        `restic did not end within ${timeoutMs / 1_000} s: ${summarizeOutput(errors)}`,
      );
    return { code: beforeStop === undefined ? code : 1, stdout: stdout.text, stderr: errors };
  } finally {
    signal.removeEventListener("abort", stop);
    for (const timer of timers) timer.cancel();
  }
}
