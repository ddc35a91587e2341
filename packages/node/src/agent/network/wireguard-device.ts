/**
 * A node's WireGuard device: the kernel's, or else that of wireguard-go. Both outlive the agent.
 * The private key is only in the device and in the agent's memory, and travels through pipes.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { WIREGUARD_PORT } from "@sagong/api/extensions";
import { errorText, urlHost } from "@sagong/base";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import type { PodRoute } from "./plan-routes.ts";

/** Bytes that WireGuard adds to each packet over IPv6. IPv4 needs 20 fewer. */
export const WIREGUARD_OVERHEAD = 80;
/** Keeps stateful firewalls open, and makes a new device greet its peers at once. */
const KEEPALIVE_SECONDS = 25;
/** 32 bytes in base64. */
const KEY = /^[A-Za-z\d+/]{42}[AEIMQUYcgkosw048]=$/;

export class WireguardDevice {
  readonly name: string;
  #privateKey: string | undefined;
  /** The last configuration. wireguard-go reopens its port for each one, and loses packets. */
  #applied = "";

  constructor(name: string) {
    this.name = name;
  }

  /** The device of wireguard-go disappears with its process. */
  get exists(): boolean {
    return existsSync(`/proc/sys/net/ipv4/conf/${this.name}`);
  }

  /** Creates the device if it is missing, and replaces its peers. Resolves with the public key. */
  async set(routes: readonly PodRoute[], linkMtu: number): Promise<string> {
    if (!this.exists) await this.#create();
    // This also waits for a new wireguard-go, which sets an MTU of its own while it starts.
    const found = (await runTool("wg", ["show", this.name, "private-key"])).trim();
    this.#privateKey ??= KEY.test(found) ? found : (await runTool("wg", ["genkey"])).trim();
    await runTool("ip", ["link", "set", this.name, "up", "mtu", `${linkMtu - WIREGUARD_OVERHEAD}`]);
    const config = formatWireguardConfig(this.#privateKey, routes);
    if (config !== this.#applied) {
      // Node gives its children a socket as input, which wg cannot open by name.
      await runTool("sh", ["-c", `cat | wg syncconf ${this.name} /dev/stdin`], config);
      this.#applied = config;
    }
    return (await runTool("wg", ["pubkey"], this.#privateKey)).trim();
  }

  /** wireguard-go ends when its device is deleted. */
  async remove(): Promise<void> {
    if (this.exists) await runTool("ip", ["link", "delete", this.name]);
  }

  async #create(): Promise<void> {
    this.#applied = "";
    const add = ["link", "add", this.name, "type", "wireguard"];
    const refusal = await runTool("ip", add).then(() => undefined, errorText);
    if (refusal === undefined) return;
    // With LOG_LEVEL, the daemon would keep our pipes open.
    const start = `cd / && LOG_LEVEL= setsid wireguard-go ${this.name}`;
    await runTool("sh", ["-c", start]).catch((cause: unknown) => {
      throw new Error(
        `Cannot use --encrypt: expected WireGuard in the kernel, or wireguard-go (${refusal}; ${errorText(cause)})`,
        { cause },
      );
    });
  }
}

export function requireWireguard(): void {
  const has = (name: string): boolean => findExecutable(name, toolFolders()) !== undefined;
  const refuse = (missing: string, cure: string): never => {
    throw new Error(
      `Cannot encrypt the traffic of pods: there is no ${missing} on this machine; install ${cure}, or send it in clear text with --no-encrypt`,
    );
  };
  if (!has("wg")) refuse("wg", "wireguard-tools");
  if (has("wireguard-go") || existsSync("/sys/module/wireguard")) return;
  if (
    spawnSync(findExecutable("modprobe", toolFolders()) ?? "modprobe", ["-nq", "wireguard"])
      .status !== 0
  )
    refuse("WireGuard", "wireguard-go");
}

/** A node with an invalid key gets no peer, so packets to it are dropped. */
export function formatWireguardConfig(privateKey: string, routes: readonly PodRoute[]): string {
  const endpoints = new Map(routes.map(({ publicKey = "", node }) => [publicKey, node]));
  const peers = [...endpoints]
    .filter(([key]) => KEY.test(key))
    .map(([key, node]) => {
      const own = routes.filter(({ publicKey }) => publicKey === key);
      return `[Peer]
PublicKey = ${key}
Endpoint = ${urlHost(node)}:${WIREGUARD_PORT}
AllowedIPs = ${own.flatMap(({ cidr, hosts = [] }) => [cidr, ...hosts]).join(", ")}
PersistentKeepalive = ${KEEPALIVE_SECONDS}
`;
    });
  return `[Interface]\nPrivateKey = ${privateKey}\nListenPort = ${WIREGUARD_PORT}\n${peers.join("")}`;
}
