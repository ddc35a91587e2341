/**
 * Says on which ports the pods of a fork listen. A copied pod is asked on its real node. A new pod
 * listens like the pod that it replaces, except where its declared ports differ.
 */
import { keyOf, keyText, type Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { type Answer, nameOf } from "../why/answer.ts";
import type { Listener, Question, Reply } from "../why/questions.ts";

/** Labels that differ between the pods of one workload. */
const LABEL_OF_ONE_POD = /(?:-hash|-generation|-uid|pod-name|-index)$/;
const EVERYWHERE = "0.0.0.0";

export class AssumedListeners {
  readonly #readOriginal: (question: Question) => Promise<Reply>;
  /** The copied pods that are ready: by UID, and one for each workload. */
  readonly #ready = new Map<string, Stored<Pod>>();
  /** Pods whose programs do not run anywhere yet, such as `pod/web-1`. */
  readonly #guessed = new Set<string>();

  constructor(
    copied: readonly Stored<Pod>[],
    readOriginal: (question: Question) => Promise<Reply>,
  ) {
    this.#readOriginal = readOriginal;
    for (const pod of copied.filter(isReady))
      this.#ready.set(pod.metadata.uid, pod).set(workloadKeyOf(pod), pod);
  }

  /** Undefined if the listeners are unknown. */
  async listenersOf(pod: Stored<Pod>): Promise<readonly Listener[] | undefined> {
    const model = this.#ready.get(pod.metadata.uid) ?? this.#ready.get(workloadKeyOf(pod));
    const known = model && (await this.#askNode(model));
    if (model && equalTrees(programsOf(model), programsOf(pod))) return known;
    this.#guessed.add(nameOf("pod", pod));
    const [before, declared] = [model ? declaredBy(model) : [], declaredBy(pod)];
    const added = declared.filter((one) => !hasPort(before, one));
    if (!known) return declared.length > 0 && !equalTrees(before, declared) ? declared : undefined;
    return [...known.filter((one) => hasPort(declared, one) || !hasPort(before, one)), ...added];
  }

  /** Whether the problem only exists if a new program listens as assumed. */
  restsOnGuess({ backend, causes = [] }: Answer): boolean {
    if (backend !== undefined) return this.#guessed.has(backend);
    const problems = causes.filter(({ isWell }) => !isWell);
    return problems.length > 0 && problems.every((one) => this.restsOnGuess(one));
  }

  async #askNode(pod: Stored<Pod>): Promise<readonly Listener[] | undefined> {
    const { namespace = "", name } = pod.metadata;
    const of = { node: pod.spec?.nodeName ?? "", namespace, pod: name };
    const reply = await this.#readOriginal({ kind: "listeners", of });
    const own = [pod.status?.podIP, ...(pod.status?.podIPs ?? []).map(({ ip }) => ip)];
    // The pod that gets these listeners may have another address.
    return (reply.kind === "listeners" ? reply.listeners : undefined)?.map((one) =>
      own.includes(one.address) ? { ...one, address: EVERYWHERE } : one,
    );
  }
}

function workloadKeyOf(pod: Stored<Pod>): string {
  const { namespace, labels = {} } = pod.metadata;
  const shared = Object.entries(labels).filter(([key]) => !LABEL_OF_ONE_POD.test(key));
  if (shared.length === 0) return keyText(keyOf(pod));
  return JSON.stringify([namespace, shared.toSorted(([a], [b]) => (a < b ? -1 : 1))]);
}

function programsOf({ spec }: Pod): readonly object[] {
  return (spec?.containers ?? []).map(({ image, command, args, env, envFrom, ports }) => ({
    image,
    command,
    args,
    env,
    envFrom,
    ports,
  }));
}

function declaredBy({ spec }: Pod): readonly Listener[] {
  return (spec?.containers ?? [])
    .flatMap(({ ports = [] }) => ports)
    .map(({ containerPort: port, protocol = "TCP" }) => ({ protocol, address: EVERYWHERE, port }));
}

function hasPort(listeners: readonly Listener[], { port, protocol }: Listener): boolean {
  return listeners.some((one) => one.port === port && one.protocol === protocol);
}
