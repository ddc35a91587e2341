/**
 * Masks known values where programs may quote them: in logs, messages and errors. Names and specs
 * are not searched, because a secret also has ordinary words, such as the user `postgres`.
 */
import {
  CONFIG_MAPS,
  ifFound,
  isApiError,
  isSecret,
  type KubeObject,
  PODS,
  SECRETS,
} from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Pod, Secret } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";
import type { ApiCalls } from "@sagong/client/objects";
import { referencesOf } from "@sagong/insight/references";
import { createSecretMask } from "@sagong/insight/text";
import { CredentialFilter } from "./credential-filter.js";

const QUOTING_FIELDS = new Set([
  "error",
  "evidence",
  "message",
  "text",
  "untrustedLogLines",
  "warnings",
]);
const MAX_READS = 1_000;

export class QuotedSecrets {
  readonly #values = new Set<string>();
  readonly #pods: Pod[] = [];
  readonly #podsWithLogs: string[] = [];

  /** Adds the values of a Secret, or the recognizable credentials of another object. */
  add(...objects: readonly (KubeObject | undefined)[]): void {
    for (const object of objects.filter((one) => one !== undefined)) {
      const filter = new CredentialFilter();
      filter.hideInAnswer(object);
      const { data, stringData }: Partial<Secret> = isSecret(object) ? object : {};
      const encoded = Object.values(data ?? {}).map(String);
      const decoded = encoded.map((code) => Buffer.from(code, "base64").toString());
      for (const value of [
        ...filter.values,
        ...encoded,
        ...decoded,
        ...Object.values(stringData ?? {}),
      ])
        this.#values.add(String(value));
    }
  }

  /** Remembers the pods in a response of the API server. Items of lists have no kind. */
  notePods(value: unknown): void {
    if (typeof value !== "object" || value === null) return;
    if (!("spec" in value)) for (const part of Object.values(value)) this.notePods(part);
    else if (
      isRecord(value.spec) &&
      "restartPolicy" in value.spec &&
      "containers" in value.spec &&
      "metadata" in value
    )
      this.#pods.push(value as Pod); // The fields are those of a pod.
  }

  /** An answer about a workload may quote a pod's log without naming the pod. */
  noteRequest(path: string): void {
    const [, pod] = /\/pods\/([^/]+)\/log\b/.exec(path) ?? [];
    if (pod) this.#podsWithLogs.push(pod);
  }

  /** Adds what the pods in a result can print. Warns about values that cannot be read. */
  async readForPodsIn(result: object, calls: ApiCalls): Promise<void> {
    const words = new Set(writeJson([result, this.#podsWithLogs]).match(/[\w.-]+/g));
    const pods = this.#pods.filter(({ metadata }) => words.has(metadata.name ?? ""));
    for (const pod of pods) this.add(pod);
    const named = pods
      .flatMap((pod) => referencesOf(PODS, pod))
      .filter(
        ({ resource, field }) =>
          (resource === SECRETS || resource === CONFIG_MAPS) && !field.includes("imagePullSecrets"),
      )
      .map((one) => [`${one.resource.kind} ${one.namespace}/${one.name}`, one] as const);
    const sources = [...new Map(named)];
    if (sources.length > MAX_READS)
      throw new Error(
        `the answer's pods use ${sources.length} secrets and config maps, and at most ${MAX_READS} can be masked: ask about one namespace or object`,
      );
    for (const [about, { resource, namespace, name }] of sources) {
      try {
        this.add(await ifFound(calls.get(resource, { namespace, name })));
      } catch (error) {
        if (!isApiError(error, "Forbidden")) throw error;
        calls.warn(`${about} may not be read, so its values are not masked if a pod prints them`);
      }
    }
  }

  mask(result: object): object {
    const maskText = createSecretMask([...this.#values]);
    const walk = (value: unknown, key: string): unknown => {
      if (typeof value === "string") return QUOTING_FIELDS.has(key) ? maskText(value) : value;
      if (Array.isArray(value)) return value.map((item) => walk(item, key));
      if (!isRecord(value) || key === "spec") return value;
      return Object.fromEntries(
        Object.entries(value).map(([name, one]) => [name, walk(one, name)]),
      );
    };
    return walk(result, "") as object; // An object stays an object.
  }
}
