// @ts-check
/** Generates the edits of a shop that can delete claims and volumes. Pure. */
import { CLAIM, manifest } from "./manifests.mjs";

/**
 * @typedef {import("./generate-changes.mjs").Action} Action
 * @typedef {import("./manifests.mjs").Manifest} Manifest
 * @typedef {object} ShopAccess
 * @property {string} namespace
 * @property {<T>(choices: readonly T[]) => T} pick
 * @property {(name: string, fields: Partial<import("./manifests.mjs").App>) => Manifest} set
 */

const POLICIES = ["Delete", "Delete", "Retain"];

export class DataEdits {
  #shop;
  #counter = 0;
  /** Names of config maps. Each owns the next one, and a claim. @type {string[]} */
  #owners = [];

  /** @param {ShopAccess} shop */
  constructor(shop) {
    this.#shop = shop;
  }

  /** @returns {Manifest[]} */
  create() {
    return [this.#ledger(3), this.#scratch(), ...this.#extendOwners()];
  }

  /** @returns {[string, () => Action][]} */
  edits() {
    const { pick } = this.#shop;
    return [
      ["scale under a retention policy", () => ({ apply: [this.#ledger(pick([0, 1, 2, 3]))] })],
      ["roll out ephemeral volumes", () => ({ apply: [this.#scratch()] })],
      ["extend a chain of owners", () => ({ apply: this.#extendOwners() })],
      ["cut a chain of owners", () => this.#cutOwners()],
    ];
  }

  /** @param {number} replicas */
  #ledger(replicas) {
    const { pick, set } = this.#shop;
    const retention = { whenScaled: pick(POLICIES), whenDeleted: pick(POLICIES) };
    return set("ledger", { kind: "StatefulSet", replicas, retention });
  }

  /** The number of pods stays, because the choice of a pod to end is a race. */
  #scratch() {
    const volumes = [{ name: "work", ephemeral: { volumeClaimTemplate: { spec: CLAIM.spec } } }];
    const version = ++this.#counter;
    return this.#shop.set("scratch", { version, recreates: true, pod: { volumes } });
  }

  /** `RealCluster` fills in the UIDs. */
  #extendOwners() {
    const { namespace } = this.#shop;
    const name = `owner${++this.#counter}`;
    const last = this.#owners.at(-1);
    this.#owners.push(name);
    const link = manifest("v1 ConfigMap", `${namespace}/${name}`);
    if (last === undefined) return [link];
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: last, uid: "" }];
    const claim = manifest("v1 PersistentVolumeClaim", `${namespace}/of-${last}-${this.#counter}`, {
      spec: CLAIM.spec,
    });
    return [link, claim].map((one) => ({ ...one, metadata: { ...one.metadata, ownerReferences } }));
  }

  /** @returns {Action} */
  #cutOwners() {
    if (this.#owners.length < 2) return { apply: this.#extendOwners() };
    const name = this.#shop.pick(this.#owners.slice(0, -1));
    this.#owners.length = this.#owners.indexOf(name);
    return { delete: `configmap/${name}` };
  }
}
