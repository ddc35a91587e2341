/**
 * Hides the credentials in a finished report, or in the answer of one call of an agent. The values of all Secrets that the user
 * may read are masked in every field. Texts in which a pod's output is quoted are also searched for
 * pieces and ordinary words of what that pod can print.
 */
import {
  CONFIG_MAPS,
  HIDDEN,
  ifFound,
  isApiError,
  type KubeObject,
  PODS,
  SECRETS,
} from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Pod, Secret } from "@sagong/api/gen/core-v1";
import { createSecretMask, isRecord } from "@sagong/base";
import type { ApiCalls } from "@sagong/client/objects";
import { referencesOf } from "../references/references-of.ts";
import type { Answer } from "../why/answer.ts";
import { CredentialFilter, outsidePlaceholders, PLACEHOLDER } from "./credential-filter.ts";
import { releasedSecretsOf } from "./released-secrets.ts";
import { entriesOfSecret, SecretValues, withoutScriptWords } from "./secret-values.ts";

const QUOTING_FIELDS = new Set([
  "error",
  "evidence",
  "message",
  "note",
  "text",
  "untrustedLogLines",
  "warnings",
]);
const MAX_READS = 1_000;
/** Helm's records are large, and are recognized by their form. */
export const WITHOUT_HELM: string = "type!=helm.sh/release.v1";

export class AnswerMask {
  readonly #filter = new CredentialFilter();
  readonly #secrets = new SecretValues();
  readonly #printable = new Set<string>();
  readonly #names = new Set<string>();
  readonly #pods: Pod[] = [];
  readonly #podsWithLogs: string[] = [];

  /** Reads the Secrets of the cluster, or else of `namespace`. Warns about those that are forbidden. */
  async readSecrets(calls: ApiCalls, namespace: string): Promise<void> {
    let unread: string | undefined;
    for (const scope of [undefined, namespace]) {
      try {
        const { items } = await calls.list(SECRETS, {
          namespace: scope,
          fieldSelector: WITHOUT_HELM,
        });
        this.addSecrets(items);
        break;
      } catch (error) {
        if (!isApiError(error, "Forbidden")) throw error;
        unread = scope === undefined ? `secrets outside the namespace ${namespace}` : "secrets";
      }
    }
    if (unread) calls.warn(`${unread} may not be listed, so copies of their values may be shown`);
  }

  /** Adds values that any text may have, but that no quoted pod is known to use. */
  addSecrets(secrets: readonly Secret[]): void {
    for (const secret of secrets.flatMap((one) => releasedSecretsOf(one) ?? [one]))
      this.#secrets.add(secret);
  }

  /** Adds the values of a Secret, or the recognizable credentials of another object. */
  add(...objects: readonly (KubeObject | undefined)[]): void {
    for (const object of objects.filter((one) => one !== undefined)) {
      this.#secrets.add(object);
      const filter = new CredentialFilter();
      filter.hideInAnswer({ object });
      for (const value of filter.values)
        this.#printable.add(withoutScriptWords(value).replaceAll(/^["']|["',;]+$/g, ""));
      for (const [, value] of entriesOfSecret(object))
        this.#printable.add(value).add(Buffer.from(value).toString("base64"));
    }
  }

  /** Explanations quote a few characters around a change, in which no credential can be recognized. */
  hideInResponse(response: unknown): unknown {
    return this.#filter.hideInResponse(response);
  }

  noteResponse(response: unknown): void {
    this.#notePods(response);
    for (const name of namesIn(response)) this.#names.add(name);
  }

  /** Remembers the pods in a response of the API server. Items of lists have no kind. */
  #notePods(value: unknown): void {
    if (typeof value !== "object" || value === null) return;
    if (!("spec" in value)) for (const part of Object.values(value)) this.#notePods(part);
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
  async readForPodsIn(result: object, calls: Pick<ApiCalls, "get" | "warn">): Promise<void> {
    const words = new Set(writeJson([result, this.#podsWithLogs]).match(/[\w.-]+/g));
    const pods = this.#pods.filter(({ metadata }) => words.has(metadata.name ?? ""));
    for (const pod of pods) this.add(withoutNodeMessages(pod));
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

  hideInAnswer(answer: object): object {
    return this.#hide(answer, this.#names, [...this.#printable]);
  }

  /**
   * Masks an explanation for a person. Names and advice stay usable. A quoted line is withheld if it
   * assigns a credential. With `isStrict`, a word for a credential is enough, as for an agent.
   */
  hideInExplanation(answer: Answer, isStrict = false): Answer {
    const isName = nameTest(this.#names);
    const maskPrinted = createSecretMask([...this.#printable]);
    const mask = (text: string): string =>
      outsidePlaceholders(text, (part) => this.#secrets.replaceIn(part, () => HIDDEN, isName));
    const quote = (lines: readonly string[]): readonly string[] =>
      new CredentialFilter()
        .hideInLines(lines, !isStrict)
        .map((line) => maskPrinted(mask(line.replace(PLACEHOLDER, HIDDEN))));
    const hide = ({ help, evidence, causes, ...rest }: Answer): Answer => ({
      ...rest,
      text: mask(rest.text),
      ...(help && { help: help.map(mask) }),
      ...(evidence && { evidence: quote(evidence) }),
      ...(causes && { causes: causes.map(hide) }),
    });
    return hide(answer);
  }

  /** The object as `get` shows it. */
  showObject(object: KubeObject): unknown {
    const answer = { object: this.hideInResponse(object) };
    return Object.values(this.#hide(answer, new Set(namesIn(object)), []))[0];
  }

  #hide(answer: object, names: ReadonlySet<string>, printable: readonly string[]): object {
    const hide = (run: string): string => this.#filter.placeholderOf(run);
    const maskPrinted = createSecretMask(printable, hide);
    const isName = nameTest(names);
    // The password `password` must not rename fields.
    const isFieldName = (value: string): boolean => /^[a-z]{1,12}$/.test(value) || isName(value);
    const mask = (text: string, isSpared: (value: string) => boolean): string =>
      outsidePlaceholders(text, (part) => this.#secrets.replaceIn(part, hide, isSpared));
    const walk = (value: unknown, key: string, isSpec: boolean): unknown => {
      if (typeof value === "string") {
        const masked = mask(value, isName);
        return QUOTING_FIELDS.has(key) && !isSpec
          ? outsidePlaceholders(masked, maskPrinted)
          : masked;
      }
      if (Array.isArray(value)) return value.map((item) => walk(item, key, isSpec));
      if (!isRecord(value)) return value;
      return Object.fromEntries(
        Object.entries(value).map(([name, one]) => [
          mask(name, isFieldName),
          walk(one, name, isSpec || name === "spec"),
        ]),
      );
    };
    // The filter is first, because a masked word no longer tells that a credential is near.
    return walk(this.#filter.hideInAnswer(answer), "", false) as object; // An object stays an object.
  }
}

/** The node's messages may speak of credentials. Only a termination message is the pod's own output. */
function withoutNodeMessages({ status, ...pod }: Pod): KubeObject & { readonly status: object } {
  const statuses = [status?.initContainerStatuses ?? [], status?.containerStatuses ?? []].flat();
  const ends = statuses.flatMap(({ state, lastState }) => [
    state?.terminated,
    lastState?.terminated,
  ]);
  return { ...pod, status: { ends } };
}

/** A reader needs names to ask further, and everybody who may list an object sees its name. */
function nameTest(names: ReadonlySet<string>): (value: string) => boolean {
  const allNames = `-${[...names].join("- -")}-`;
  return (value) => allNames.includes(`-${value}-`);
}

/** The names and namespaces of the objects in a response. */
function namesIn(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const metadata = "metadata" in value && isRecord(value.metadata) ? value.metadata : {};
  const names = [metadata["name"], metadata["namespace"]].filter((one) => typeof one === "string");
  return names.length > 0 ? names : Object.values(value).flatMap(namesIn);
}
