/**
 * Client for one extender, using kube-scheduler's protocol (k8s.io/kube-scheduler/extender/v1).
 * Each call is a POST request with Go's field names. Field names in responses are case-insensitive,
 * as in Go.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Agent as HttpAgent, type IncomingMessage, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Stored } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import type { Binding, Node, Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, omitUndefined } from "@sagong/base";
import {
  KEEP_ALIVE_OPTIONS,
  OutgoingAgent,
  readStream,
  serverNameOptions,
} from "@sagong/base/real";
import { startDeadline } from "@sagong/client/objects";
import type { Refusal } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { ExtenderSettings } from "./extender-settings.ts";

export interface ExtenderDependencies {
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export interface PlannedVictims {
  readonly nodeName: string;
  readonly victims: readonly PodInfo[];
  readonly violations: number;
}

/** Maximum size of a response, which can contain thousands of complete nodes. */
const MAX_ANSWER_BYTES = 256 * 1024 * 1024;
/** Factor between the scores of extenders (0 to 10) and of plugins (0 to 100). */
const SCORE_SCALE = 10;

export class HttpExtender {
  readonly settings: ExtenderSettings;
  readonly #dependencies: ExtenderDependencies;
  readonly #agent: HttpAgent;
  readonly #isSecure: boolean;

  /** Throws if a TLS file cannot be read. */
  constructor(settings: ExtenderSettings, dependencies: ExtenderDependencies) {
    this.settings = settings;
    this.#dependencies = dependencies;
    this.#isSecure = settings.url.startsWith("https:");
    this.#agent = this.#isSecure
      ? new OutgoingAgent({ ...KEEP_ALIVE_OPTIONS, ...tlsOptions(settings) })
      : new HttpAgent(KEEP_ALIVE_OPTIONS);
  }

  close(): void {
    this.#agent.destroy();
  }

  isInterested({ spec }: Pod): boolean {
    const { resources } = this.settings;
    if (resources.length === 0) return true;
    const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
    return containers.some(({ resources: asked = {} }) =>
      resources.some((name) => asked.requests?.[name] ?? asked.limits?.[name]),
    );
  }

  /** The nodes that the extender refuses, by name. */
  async filter(pod: Pod, nodes: readonly Stored<Node>[]): Promise<ReadonlyMap<string, Refusal>> {
    const { verbs, url, knowsNodes } = this.settings;
    const result = await this.#post(verbs.filter, { Pod: pod, ...this.#nodeArgs(nodes) });
    const error = getFieldIgnoringCase(result, "Error");
    if (error) throw new Error(textOf(error));
    const names = getFieldIgnoringCase(result, "NodeNames") as readonly string[] | null | undefined; // Types of the extender API.
    const objects = getFieldIgnoringCase(result, "Nodes") as {
      readonly items?: readonly Stored<Node>[];
    } | null;
    const taken = new Set(
      knowsNodes && names ? names : (objects?.items ?? []).map(({ metadata }) => metadata.name),
    );
    const all = nodes.map(({ metadata }) => metadata.name);
    const stranger = [...taken].find((name) => !all.includes(name));
    if (stranger !== undefined) {
      throw new Error(
        `extender "${url}" claims a filtered node "${stranger}" which is not found in the input node list`,
      );
    }
    const failed = (getFieldIgnoringCase(result, "FailedNodes") ?? {}) as Readonly<
      Record<string, string>
    >;
    const hopeless = (getFieldIgnoringCase(result, "FailedAndUnresolvableNodes") ??
      {}) as typeof failed;
    return new Map(
      all.flatMap((name): [string, Refusal][] => {
        if (taken.has(name)) return [];
        const why = hopeless[name] ?? failed[name];
        return [[name, { reasons: why ? [why] : [], resolvable: hopeless[name] === undefined }]];
      }),
    );
  }

  /**
   * Scores by node name, scaled to the range of plugin scores and multiplied by the extender's
   * weight.
   */
  async prioritize(pod: Pod, nodes: readonly Node[]): Promise<ReadonlyMap<string, number>> {
    const { verbs, weight } = this.settings;
    const result = await this.#post(verbs.prioritize, { Pod: pod, ...this.#nodeArgs(nodes) });
    const list = Array.isArray(result) ? (result as readonly object[]) : [];
    return new Map(
      list.map((one) => [
        textOf(getFieldIgnoringCase(one, "Host")),
        Number(getFieldIgnoringCase(one, "Score") ?? 0) * weight * SCORE_SCALE,
      ]),
    );
  }

  /** The victims that the extender accepts; undefined if it rejects the node. */
  async preempt(
    pod: Pod,
    { nodeName, victims, violations }: PlannedVictims,
  ): Promise<readonly PodInfo[] | undefined> {
    const { verbs, url, knowsNodes, isIgnorable } = this.settings;
    const pods = victims.map((one) => (knowsNodes ? { UID: one.pod.metadata.uid } : one.pod));
    const asked = { [nodeName]: { Pods: pods, NumPDBViolations: violations } };
    const result = await this.#post(verbs.preempt, {
      Pod: pod,
      NodeNameToVictims: knowsNodes ? null : asked,
      NodeNameToMetaVictims: knowsNodes ? asked : null,
    });
    const nodes = (getFieldIgnoringCase(result, "NodeNameToMetaVictims") ?? {}) as Readonly<
      Record<string, object>
    >;
    const node = nodes[nodeName];
    if (node === undefined) return undefined;
    const uids = ((getFieldIgnoringCase(node ?? {}, "Pods") ?? []) as readonly object[]).map(
      (one) => textOf(getFieldIgnoringCase(one, "UID")),
    );
    if (uids.length === 0 && isIgnorable) return undefined;
    if (uids.length === 0) {
      throw new Error(`expected at least one victim pod on node "${nodeName}"`);
    }
    return uids.map((uid) => {
      const victim = victims.find((one) => one.pod.metadata.uid === uid);
      if (victim) return victim;
      throw new Error(
        `extender: ${url} claims to preempt pod (UID: ${uid}) on node: ${nodeName}, but the pod is not found among those that would make room there`,
      );
    });
  }

  async bind({ metadata, target }: Binding): Promise<void> {
    const { name, namespace, uid } = metadata;
    const result = await this.#post(this.settings.verbs.bind, {
      PodName: name,
      PodNamespace: namespace,
      PodUID: uid,
      Node: target.name,
    });
    const error = getFieldIgnoringCase(result, "Error");
    if (error) throw new Error(textOf(error));
  }

  #nodeArgs(nodes: readonly Node[]): object {
    return this.settings.knowsNodes
      ? { Nodes: null, NodeNames: nodes.map(({ metadata }) => metadata.name) }
      : { Nodes: { metadata: {}, items: nodes }, NodeNames: null };
  }

  async #post(verb: string, question: object): Promise<object> {
    const { clock, signal } = this.#dependencies;
    const { timeoutMs: ms } = this.settings;
    const url = `${this.settings.url}/${verb}`;
    const limit = startDeadline(clock, { ms, signal });
    const post = this.#isSecure ? httpsRequest : httpRequest;
    try {
      const request = post(url, {
        method: "POST",
        agent: this.#agent,
        headers: { "content-type": "application/json" },
        signal: limit.signal,
      });
      request.end(writeJson(question));
      // node:http emits "response" with an IncomingMessage.
      const [answer] = (await once(request, "response")) as [IncomingMessage];
      const body = await readStream(
        answer,
        MAX_ANSWER_BYTES,
        () => new Error(`the answer is over ${MAX_ANSWER_BYTES} bytes`),
      );
      const text = body.toString("utf8");
      if (answer.statusCode !== 200) {
        throw new Error(`failed ${verb} with extender at URL ${url}, code ${answer.statusCode}`);
      }
      const value: unknown = readJson(text);
      if (typeof value === "object" && value !== null) return value;
      throw new Error(`the answer is ${text.slice(0, 100)}, expected an object or a list`);
    } catch (error) {
      const why = limit.hasPassed() ? `no answer within ${ms} ms` : errorText(error);
      throw new Error(why.includes(url) ? why : `Post "${url}": ${why}`, { cause: error });
    } finally {
      limit.cancel();
    }
  }
}

/** Finds a field by its name and ignores case, like Go's encoding/json. */
function getFieldIgnoringCase(value: object, name: string): unknown {
  const key = name.toLowerCase();
  return Object.entries(value).find(([one]) => one.toLowerCase() === key)?.[1];
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : writeJson(value ?? "");
}

function tlsOptions({ tls, isAnyServerTrusted }: ExtenderSettings): object {
  const read = (data: string | undefined, file: string | undefined): Buffer | undefined => {
    if (data) return Buffer.from(data, "base64");
    return file ? readFileSync(file) : undefined;
  };
  const pairs = {
    ca: read(tls.caData, tls.caFile),
    cert: read(tls.certData, tls.certFile),
    key: read(tls.keyData, tls.keyFile),
    ...serverNameOptions(tls.serverName),
  };
  return { ...omitUndefined(pairs), rejectUnauthorized: !isAnyServerTrusted };
}
