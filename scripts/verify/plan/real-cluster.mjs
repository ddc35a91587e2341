// @ts-check
/** A real cluster, and the commands of a user. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import * as api from "@sagong/api";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { Informer } from "@sagong/client/informer";
import { Inquiry } from "@sagong/insight/inquiry";
import { importCommand } from "../../../packages/cli/src/import/import-command.ts";
import { applyCommand } from "../../../packages/cli/src/objects/apply.ts";
import { deleteCommand } from "../../../packages/cli/src/objects/delete.ts";
import { planCommand } from "../../../packages/cli/src/objects/plan.ts";
import { objectCommand } from "../../../packages/cli/src/session/session.ts";
import { whatIfCommand } from "../../../packages/cli/src/objects/what-if.ts";
import { connectAsAdmin } from "../../../packages/orchestrator/src/layout/write-kubeconfigs.ts";
import { retryUntil } from "../../../test/support/until.ts";
import { root } from "../../lib/prepare.mjs";
import { isBusy } from "./observe.mjs";
import { readHoldings, readRefusals, readVariables } from "./read-holdings.mjs";

/** @typedef {import("./generate-changes.mjs").Change} Change */

/** kube-apiserver compiles changed policies once a second, and does not say when it is done. */
const POLICY_DELAY_MS = 2_000;
const POLL_MS = 100;
/** Time without any change after which the cluster counts as settled. */
const QUIET_MS = 700;
const WORKLOADS = [api.DEPLOYMENTS, api.REPLICA_SETS, api.STATEFUL_SETS, api.DAEMON_SETS, api.JOBS];
/** @type {readonly api.Resource[]} */
const WATCHED = [
  api.PODS,
  api.PERSISTENT_VOLUME_CLAIMS,
  api.PERSISTENT_VOLUMES,
  api.NAMESPACES,
  ...WORKLOADS,
];
const KUBECTL = existsSync(`${root}.tools/kubectl`) ? `${root}.tools/kubectl` : "kubectl";

export class RealCluster {
  #plane;
  /** Kubeconfigs by namespace. @type {Map<string, string | undefined>} */
  #users = new Map();
  #kubeconfig;
  /** @type {any} */
  #client;
  /** @type {Map<api.Resource, Informer<any>>} */
  #informers = new Map();
  #changedMs = 0;

  /** @param {import("./control-planes.mjs").ControlPlane} plane */
  constructor(plane) {
    this.#plane = plane;
    this.#kubeconfig = plane.kubeconfig;
  }

  /** Resolves with the CPU of one node, in thousandths. */
  async open() {
    const clock = realClock();
    const { client } = connectAsAdmin(this.#kubeconfig, clock);
    this.#client = client;
    for (const resource of WATCHED) {
      const informer = new Informer({ resource }, { client, clock, logger: silentLogger }).start();
      informer.onChange(() => void (this.#changedMs = performance.now()));
      this.#informers.set(resource, informer);
      await informer.synced();
    }
    await retryUntil("the ingress class exists", 60_000, () =>
      client.get(api.INGRESS_CLASSES, { name: "sagong" }),
    );
    const cpu = String(
      (await client.get(api.NODES, { name: "node-1" })).status?.allocatable?.["cpu"],
    );
    return Number.parseFloat(cpu) * (cpu.endsWith("m") ? 1 : 1000);
  }

  async close() {
    await Promise.all([...this.#informers.values()].map((one) => one.close()));
    await this.#client?.close();
    await this.#plane.stop();
  }

  /** @returns {import("./observe.mjs").Snapshot} */
  snapshot() {
    return {
      pods: this.#list(api.PODS),
      claims: this.#list(api.PERSISTENT_VOLUME_CLAIMS),
      volumes: this.#list(api.PERSISTENT_VOLUMES),
      workloads: WORKLOADS.flatMap((one) =>
        this.#list(one).map((object) => ({ ...object, kind: one.kind })),
      ),
    };
  }

  /** Waits until nothing is under way, at most until `endMs`. @param {number} endMs */
  async settle(endMs) {
    this.#changedMs = performance.now();
    const isDeleting = () =>
      this.#list(api.NAMESPACES).some(({ metadata }) => metadata.deletionTimestamp);
    const isActive = () =>
      performance.now() - this.#changedMs < QUIET_MS || isDeleting() || isBusy(this.snapshot());
    while (isActive() && performance.now() < endMs) await sleep(POLL_MS);
  }

  /** Runs `plan` or `what-if`. @param {Change} change @returns {Promise<import("./compare.mjs").Prediction>} */
  async predict(change) {
    const flags = ["--strict", "-o", "json", ...(await this.#flagsOf(change))];
    const { code, out, err } = await ("apply" in change || "compose" in change
      ? this.#runWithFile(planCommand, flags, change)
      : this.#run(whatIfCommand, [...whatIfFlags(change), ...flags, "-n", change.namespace ?? ""]));
    if (out === "") throw new Error(`no prediction for "${change.title}": ${err}`);
    return { code, outcome: JSON.parse(out) };
  }

  /** @param {Change} change @param {number} endMs @returns {Promise<import("./compare.mjs").Applied>} */
  async apply(change, endMs) {
    const { namespace = "" } = change;
    const done = { isRefused: false, unevicted: 0, needsForce: false };
    if ("drain" in change) return { ...done, ...(await this.#drain(change.drain, endMs)) };
    if ("scale" in change) {
      const key = { namespace, name: change.scale.split("/")[1] };
      await this.#client.patch(
        api.DEPLOYMENTS,
        key,
        { spec: { replicas: change.replicas } },
        { type: "merge" },
      );
      return done;
    }
    const { code } = await ("delete" in change
      ? this.#run(deleteCommand, [change.delete, "--wait=false", "-n", namespace])
      : this.#runWithFile(applyCommand, [], change));
    if ("apply" in change && change.apply.some(({ kind }) => kind.includes("AdmissionPolicy")))
      await sleep(POLICY_DELAY_MS);
    return { ...done, isRefused: code !== 0 };
  }

  /** Makes refused replica sets try again. Their pauses grow to 16 minutes. */
  async retryRefused() {
    const patch = { metadata: { annotations: { retried: String(Date.now()) } } };
    for (const set of this.#list(api.REPLICA_SETS).filter(
      ({ status }) => status?.conditions?.length,
    ))
      await api.ifFound(
        this.#client.patch(api.REPLICA_SETS, api.keyOf(set), patch, { type: "merge" }),
      );
  }

  /** @param {Change} change */
  async #flagsOf({ user }) {
    if (user === undefined) return [];
    if (!this.#users.has(user)) this.#users.set(user, await this.#plane.addUser?.(user));
    return [`--kubeconfig=${this.#users.get(user)}`];
  }

  /** Asks `why` as administrator, about the user's namespace or all. @param {Change} change @returns {Promise<import("./compare.mjs").Health>} */
  async readHealth(change) {
    /** @type {readonly import("./compare.mjs").Answer[]} */
    let answers = [];
    const run = async (/** @type {any} */ session) => {
      ({ answers } = await new Inquiry(session).explainAll(change.user));
    };
    const { code, err } = await this.#run(
      objectCommand({ name: "why", description: "", usage: "", examples: [], run }),
      [],
    );
    if (code !== 0) throw new Error(`why failed: ${err}`);
    const { namespace = "" } = change;
    const pods = this.#list(api.PODS);
    const holdings = await readHoldings(this.#client, namespace, pods);
    return {
      namespace,
      answers,
      holdings,
      refusals: await readRefusals(this.#client, this.#list(api.DEPLOYMENTS)),
      variables: await readVariables(this.#client, namespace, pods),
    };
  }

  /** Asks kubectl whether it accepts the drain. Then evicts as it does, but without its pauses. @param {string} name @param {number} endMs */
  async #drain(name, endMs) {
    await this.#client.patch(
      api.NODES,
      { name },
      { spec: { unschedulable: true } },
      { type: "merge" },
    );
    const words = [
      "drain",
      name,
      "--ignore-daemonsets",
      "--dry-run=client",
      `--kubeconfig=${this.#kubeconfig}`,
    ];
    /** @type {string} */
    const refusal = await new Promise((resolve) =>
      execFile(KUBECTL, words, (error) => resolve(error?.message ?? "")),
    );
    const needsForce = refusal.includes("--force");
    if (refusal !== "" && !needsForce) throw new Error(refusal);
    for (let left = Infinity; ;) {
      const pods = this.#list(api.PODS).filter(
        ({ metadata, spec, status }) =>
          spec.nodeName === name &&
          metadata.ownerReferences?.[0]?.kind !== "DaemonSet" &&
          ["Pending", "Running"].includes(status.phase),
      );
      if (pods.length === 0 || pods.length >= left) return { needsForce, unevicted: pods.length };
      left = pods.length;
      for (const pod of pods) await this.#evict(pod);
      await this.settle(endMs);
    }
  }

  /** @param {any} pod */
  async #evict(pod) {
    const metadata = api.keyOf(pod);
    try {
      await this.#client.createSubresource(api.PODS, metadata, "eviction", {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata,
      });
    } catch (error) {
      if (!api.isApiError(error, "TooManyRequests", "NotFound")) throw error;
    }
  }

  /** @param {api.Resource} resource @returns {readonly any[]} */
  #list(resource) {
    return this.#informers.get(resource)?.list() ?? [];
  }

  /** @param {typeof planCommand} command @param {readonly string[]} flags @param {Change} change */
  async #runWithFile(command, flags, change) {
    if ("apply" in change) {
      const items = await Promise.all(change.apply.map((one) => this.#withOwnerUids(one)));
      const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
      return this.#run(command, ["-f", "-", ...flags], list);
    }
    const { code, out, err } = await this.#run(
      (args, io) => importCommand(args, io, async () => []),
      ["-"],
      "compose" in change ? change.compose : "",
    );
    if (code !== 0) throw new Error(`import failed: ${err}`);
    return this.#run(command, ["-f", "-", "-n", change.namespace ?? "", ...flags], out);
  }

  /** The generated owners are config maps. @param {import("./manifests.mjs").Manifest} object */
  async #withOwnerUids(object) {
    const { namespace, ownerReferences: [owner] = [] } = object.metadata;
    if (!owner) return object;
    const { metadata } = await this.#client.get(api.CONFIG_MAPS, { namespace, name: owner.name });
    const ownerReferences = [{ ...owner, uid: metadata.uid }];
    return { ...object, metadata: { ...object.metadata, ownerReferences } };
  }

  /** Runs a command in this process, which saves the time of its start. @param {typeof planCommand} command @param {readonly string[]} words */
  async #run(command, words, input = "") {
    let [out, err] = ["", ""];
    const code = await command(words, {
      program: [""],
      out: (text) => void (out += text),
      err: (text) => void (err += text),
      env: { KUBECONFIG: this.#kubeconfig },
      stdin: Readable.from([Buffer.from(input)]),
      isTerminal: false,
      columns: undefined,
      signal: new AbortController().signal,
    });
    return { code, out, err };
  }
}

/** @param {Change} change */
function whatIfFlags(change) {
  if ("drain" in change) return ["--drain", change.drain];
  if ("scale" in change) return ["--scale", `${change.scale}=${change.replicas}`];
  return "delete" in change ? ["--delete", change.delete] : [];
}
