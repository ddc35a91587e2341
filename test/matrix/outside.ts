/**
 * The world outside a test machine: a second machine with a registry, connected by a virtual cable.
 * The second machine is also the default route, but forwards nothing.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { Machine } from "../support/machines.ts";
import { retryUntil } from "../support/until.ts";
import { FAR_ROUND_TRIP_MS, type Row } from "./rows.ts";
import { COMMAND_MS, POLL_MS, Shell } from "./shell.ts";

/** Addresses for documentation (RFC 5737, RFC 3849). */
export const OUTSIDE_ADDRESS = "198.51.100.1";
export const MACHINE_ADDRESS = "198.51.100.7";
export const REGISTRY_NAME = "registry.test";
/**
 * Lines for /etc/hosts. The registry has an unreachable IPv6 address, as Docker Hub has on many
 * home networks.
 */
export const HOSTS: string = `${OUTSIDE_ADDRESS} ${REGISTRY_NAME}\n2001:db8::1 ${REGISTRY_NAME}\n`;
export const REGISTRY_PORT = 5_000;
export const IMAGE_PATH = "web:1";
/** The page that the image serves. */
export const PAGE = "hello from the image";
/** The beginning of each text that no neighbour may read. */
export const MARKER = "private-marker";

const SAID_LENGTH_MAX = 4_096;

export interface ExternalNetwork {
  readonly machine: Machine;
  close(): Promise<void>;
}

/** Gives the network of the process `pid` an interface `eth0`, which is not configured yet. */
export async function openExternalNetwork(
  kit: string,
  row: Row,
  pid: number,
): Promise<ExternalNetwork> {
  const machine = await Machine.open("outside", { hasOwnProcesses: true });
  const folder = mkdtempSync(`${tmpdir()}/sagong-cable-`);
  const close = async (): Promise<void> => {
    await machine.close();
    rmSync(folder, { recursive: true });
  };
  try {
    if (row.registry === "near")
      await machine.runOrThrow("ip link add wan type veth peer name eth0");
    else await addDelayedLink(machine, `${folder}/hub`);
    // The outside machine cannot see the process, so this command enters only that machine's
    // network namespace.
    await new Shell(["nsenter", `--target=${machine.pid}`, "--net"]).runOrThrow(`
      ip link set eth0 netns ${pid}
      ip link set wan up
      ip address add ${OUTSIDE_ADDRESS}/24 dev wan`);
    await startRegistry(machine, kit);
    return { machine, close };
  } catch (error) {
    await close();
    throw error;
  }
}

export function startRegistry(machine: Machine, kit: string): Promise<void> {
  const flags = `--listen=0.0.0.0:${REGISTRY_PORT} --data-dir=${kit}/registry`;
  const line = `${process.execPath} ${kit}/bin/sagong registry ${flags}`;
  return startDaemon(machine, line, portCheckCommand(REGISTRY_PORT));
}

/** A command line that succeeds if a program listens at this port. */
export function portCheckCommand(port: number): string {
  return `ss --no-header --listening --tcp --udp sport = :${port} | grep -q .`;
}

/**
 * Starts a command, and waits until the command line `isReady` succeeds. The machine must have its own
 * processes, so that the command ends with it.
 */
export async function startDaemon(machine: Machine, line: string, isReady: string): Promise<void> {
  const [program, ...args] = [...machine.prefix, "sh", "-c", `exec ${line}`];
  // The programs that form the cable exit when their input closes.
  const child = spawn(program, args, { stdio: ["pipe", "ignore", "pipe"] });
  let said = "";
  child.stderr.on("data", (text) => (said = `${said}${String(text)}`.slice(-SAID_LENGTH_MAX)));
  await retryUntil(
    `${line} is ready`,
    COMMAND_MS,
    async () => {
      if (child.exitCode === null) await machine.runOrThrow(isReady);
    },
    POLL_MS,
  );
  if (child.exitCode !== null) throw new Error(`${line}: exit code ${child.exitCode}: ${said}`);
}

/** Not every kernel has netem, so a program delays the packets, in both directions. */
async function addDelayedLink(machine: Machine, hub: string): Promise<void> {
  const hasHub = `ip link show eth0 && test -S ${hub}/ctl`;
  await startDaemon(machine, `vde_switch --hub --tap eth0 --sock ${hub}`, hasHub);
  const filter = `wirefilter -v ${hub}:tap://wan -d ${FAR_ROUND_TRIP_MS / 2}`;
  await startDaemon(machine, filter, "ip link show wan");
}
