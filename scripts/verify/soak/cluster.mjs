// @ts-check
/**
 * A control plane of three machines with real containers, on the fast clock. This process joins
 * their network, so it must have a network namespace of its own. The machines end with it.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { realClock } from "@sagong/base/real";
import { ImageStore } from "@sagong/node/images";
import { connectCluster } from "@sagong/orchestrator/client";
import { buildTestImage } from "../../../packages/node/src/agent/runtime/cri/testing/test-images.ts";
import { runOnHost } from "../../../test/deploy/support/test-server.ts";
import { Machine } from "../../../test/support/machines.ts";
import { retryUntil } from "../../../test/support/until.ts";
import { SAGONG, startNodeMachine } from "../conformance/node-machine.mjs";
import { FastClock } from "./fast-clock.mjs";

export const CONTROL_PLANE = ["a", "b", "c"];
export const DATA = "/var/lib/sagong/data";
/** Timeout of each wait. It is long, because the computer may have other work. */
export const WAIT_MS = 240_000;
const POLL_MS = 1_000;
const OWN_ADDRESS = "10.40.0.254";
/** WireGuard keeps the real time, so it would not follow the fast clock. */
const FLAGS = [
  "--container-runtime=oci",
  "--no-encrypt",
  `--data-dir=${DATA}`,
  "--firewall-allow=10.40.0.0/24",
];

/** @param {string} name a letter */
export const addressOf = (name) => `10.40.0.${name.charCodeAt(0) - 96}`;

/** @template T @param {string} what @param {() => Promise<T>} attempt */
export const waitUntil = (what, attempt) => retryUntil(what, WAIT_MS, attempt, POLL_MS);

export class Cluster {
  /** @type {Map<string, import("../conformance/node-machine.mjs").NodeMachine & { words: string[] }>} */
  #nodes = new Map();
  /** Clients by the text of their kubeconfig. @type {Map<string, ReturnType<typeof connectCluster>>} */
  #clients = new Map();
  #boots = 0;

  /** @param {string} site @param {Machine} router */
  constructor(site, router) {
    this.site = site;
    this.router = router;
    this.clock = new FastClock(site);
  }

  /** @param {string} site @param {readonly string[]} flags more flags for each machine */
  static async start(site, flags = []) {
    assert.deepEqual(Object.keys(networkInterfaces()), [], "expected a new network namespace");
    await buildTestImage(await ImageStore.open(`${site}/images`, realClock()), `${site}/image`);
    const cluster = new Cluster(site, await Machine.open("switch"));
    await cluster.router.runOrThrow(`ip link add br0 up type bridge &&
      ip link add to-client up master br0 type veth peer name eth0 netns ${process.pid}`);
    await runOnHost(`ip address add ${OWN_ADDRESS}/24 dev eth0 && ip link set eth0 up`);
    await cluster.boot("a", ["init", ...flags]);
    for (const name of CONTROL_PLANE.slice(1)) await cluster.join(name, flags);
    return cluster;
  }

  get names() {
    return [...this.#nodes.keys()];
  }

  /** @param {string} name */
  node(name) {
    return this.#nodes.get(name) ?? assert.fail(`There is no machine ${name}`);
  }

  /** The machine's data folder, as this process sees it. @param {string} name */
  dataDir(name) {
    return `${this.node(name).disk}${DATA}`;
  }

  /** The administrator's access to this machine's own API server. @param {string} name */
  kubeconfig(name) {
    return `${this.dataDir(name)}/pki/apiserver.kubeconfig`;
  }

  /** Returns a client with the current certificate. */
  client(name = "a") {
    const kubeconfig = this.kubeconfig(name);
    const text = readFileSync(kubeconfig, "utf8");
    const client = this.#clients.get(text) ?? connectCluster({ kubeconfig });
    this.#clients.set(text, client);
    return client;
  }

  /** Runs a command on the first machine. @param {string} line */
  sagong(line) {
    const program = [...this.clock.prefix, ...SAGONG].join("' '");
    return this.node("a").machine.runOrThrow(`KUBECONFIG=${DATA}/kubeconfig '${program}' ${line}`);
  }

  /** @param {string} name @param {readonly string[]} flags */
  async join(name, flags = []) {
    const role = CONTROL_PLANE.includes(name) ? "--control-plane" : "";
    const line = await this.sagong(`token create --print-join-command ${role}`);
    await this.boot(name, [...line.split(" ").slice(1), ...flags]);
  }

  /** @param {string} name @param {string[]} words */
  async boot(name, words = this.node(name).words) {
    const { site, router, clock } = this;
    const log = `${site}/boot-${++this.#boots}-${name}.log`;
    const network = { address: addressOf(name), router, routerAddress: OWN_ADDRESS };
    const settings = { name, ...network, site, images: `${site}/images`, log, clock };
    this.#nodes.set(name, { ...(await startNodeMachine(settings, [...words, ...FLAGS])), words });
    await waitUntil(`${name} starts; see ${log}`, async () => {
      if (CONTROL_PLANE.includes(name)) assert.match(readFileSync(log, "utf8"), /Ctrl-C stops/);
      await this.client().ready(`node/${name}`);
    });
  }

  /** Kills all processes of a machine. @param {string} name */
  async crash(name) {
    await this.router.runOrThrow(`ip link delete to-${name}`);
    await this.node(name).stop();
  }
}
