// @ts-check
/**
 * The answers of Sagong's API machinery without a server: registry, admission and validation with
 * storage in memory.
 */
import { createAdmission } from "@sagong/apiserver";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { answerOf } from "./answers.mjs";
import { withResourceVersion } from "./cases.mjs";

/** @typedef {import("./cases.mjs").Case} Case */

/** Plug-ins that need objects which only a complete cluster has. */
export const DISABLED_PLUGINS = ["ServiceAccount"];

/** @param {import("./cases.mjs").Sample} sample */
function resourceOf({ resource, object: { apiVersion, kind }, isClusterWide }) {
  const [version = "", group = ""] = apiVersion.split("/").toReversed();
  return { group, version, resource, kind, namespaced: !isClusterWide };
}

export class InProcessServer {
  #cluster;
  /**
   * Resource versions of the created objects.
   * @type {Map<import("./cases.mjs").Sample, string | undefined>}
   */
  #made = new Map();

  /** @param {import("@sagong/insight/fork").MemoryCluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  static async start() {
    const admission = createAdmission({ disabled: DISABLED_PLUGINS }, { logger: silentLogger });
    return new InProcessServer(await openMemoryCluster({ clock: realClock(), admission }));
  }

  /** @param {import("./cases.mjs").Sample} sample @param {readonly Case[]} cases of the sample */
  async askAll(sample, cases) {
    const answers = [];
    for (const one of cases) {
      if (one.way !== "create" && !this.#made.has(sample)) await this.#createSample(sample);
      answers.push(await this.#sendCase(one));
    }
    return answers;
  }

  /** @param {import("./cases.mjs").Sample} sample */
  async #createSample(sample) {
    const { client } = this.#cluster;
    const resource = resourceOf(sample);
    let made = await client.create(resource, this.#withNamespace(sample, sample.object));
    const { settled } = sample;
    if (settled) {
      const object = { ...made, status: settled };
      made = await client.update(resource, object, { subresource: "status" });
    }
    this.#made.set(sample, made.metadata.resourceVersion);
  }

  /** @param {Case} one @returns {Promise<string>} */
  async #sendCase(one) {
    try {
      await this.#send(one);
      return "ok";
    } catch (error) {
      const { code, details } = /** @type {{ code?: number, details?: object }} */ (error);
      if (code === undefined) throw error;
      return answerOf(code, { details });
    }
  }

  /** @param {Case} one */
  #send({ sample, way, body }) {
    const { client } = this.#cluster;
    const resource = resourceOf(sample);
    const { name } = sample.object.metadata;
    const key = { namespace: sample.isClusterWide ? undefined : "default", name };
    const object = way === "json" ? undefined : this.#withNamespace(sample, body);
    if (way === "create") return client.create(resource, object, { dryRun: true });
    const versioned = withResourceVersion(object, this.#made.get(sample));
    if (way === "update") return client.update(resource, versioned, { dryRun: true });
    if (way === "status")
      return client.update(resource, versioned, { dryRun: true, subresource: "status" });
    return client.patch(resource, key, body, { dryRun: true, type: way });
  }

  /**
   * Adds the namespace that a URL would contain.
   * @param {import("./cases.mjs").Sample} sample @param {any} object
   */
  #withNamespace({ isClusterWide }, object) {
    const metadata = object.metadata ?? {};
    if (isClusterWide || typeof metadata !== "object" || Array.isArray(metadata))
      return { ...object, metadata };
    return { ...object, metadata: { namespace: "default", ...metadata } };
  }

  close() {
    return this.#cluster.close();
  }
}
