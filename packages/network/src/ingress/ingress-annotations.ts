/** Loads what the annotations of ingresses refer to: secrets with users, and the compiler of expressions. */
import { SECRETS } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import {
  findForeignSettings,
  loadPathExpressionCompiler,
  parseNginxAnnotations,
  type PathExpressionCompiler,
} from "@sagong/api/kinds";
import { errorText, TaskGroup } from "@sagong/base";
import { Informer } from "@sagong/client/informer";
import type { ControllerContext } from "@sagong/client/controller";
import type { AnnotatedIngress } from "./routes/annotated-routes.ts";

export class IngressAnnotations {
  readonly #context: ControllerContext;
  /** One informer for each secret, so that the other secrets of the cluster stay out of memory. */
  readonly #secrets = new Map<string, Informer<Secret>>();
  readonly #handlers: (() => void)[] = [];
  readonly #tasks: TaskGroup;
  #compile: PathExpressionCompiler | undefined;
  #compilerLoad: Promise<void> | undefined;
  #isClosed = false;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#tasks = new TaskGroup((error) => {
      context.logger.error("cannot stop the watch of a secret", { error: errorText(error) });
    });
  }

  /** Calls `handler` when `read` may return something else for the same ingress. */
  onChange(handler: () => void): void {
    this.#handlers.push(handler);
  }

  /** Whether routes must wait for the compiler. */
  get isLoading(): boolean {
    return this.#compilerLoad !== undefined && !this.#compile;
  }

  /** Starts to load what these ingresses need, and stops the watches of other secrets. */
  follow(ingresses: readonly Ingress[]): void {
    const needed = new Set<string>();
    for (const ingress of this.#isClosed ? [] : ingresses) {
      const { namespace = "" } = ingress.metadata;
      const { basicAuth, usesRegex, rewriteTarget } = parseNginxAnnotations(ingress).settings;
      if (usesRegex || rewriteTarget !== undefined) this.#compilerLoad ??= this.#loadCompiler();
      if (!basicAuth) continue;
      const key = `${namespace}/${basicAuth.secretName}`;
      needed.add(key);
      if (!this.#secrets.has(key))
        this.#secrets.set(key, this.#watch(namespace, basicAuth.secretName));
    }
    for (const [key, informer] of this.#secrets) {
      if (needed.has(key)) continue;
      this.#secrets.delete(key);
      this.#tasks.run("close", () => informer.close());
    }
  }

  /** Resolves when everything that `follow` has asked for is loaded. */
  async loaded(): Promise<void> {
    await this.#compilerLoad;
    await Promise.all([...this.#secrets.values()].map((informer) => informer.synced()));
  }

  read(ingress: Ingress): AnnotatedIngress {
    const compile = this.#compile;
    const findSecret = (name: string): Secret | "absent" | undefined => {
      const key = `${ingress.metadata.namespace}/${name}`;
      const informer = this.#secrets.get(key);
      return informer?.hasSynced ? (informer.get(key) ?? "absent") : undefined;
    };
    return { ingress, compile, settings: findForeignSettings(ingress, { findSecret, compile }) };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.follow([]);
    await this.#tasks.settled();
  }

  #watch(namespace: string, name: string): Informer<Secret> {
    const options = { resource: SECRETS, namespace, fieldSelector: `metadata.name=${name}` };
    const informer = new Informer(options, this.#context).start();
    informer.onChange(this.#notify);
    void informer.synced().then(this.#notify); // A missing secret causes no change.
    return informer;
  }

  async #loadCompiler(): Promise<void> {
    try {
      this.#compile = await loadPathExpressionCompiler();
    } catch (error) {
      this.#context.logger.error("cannot read the expressions of ingresses", {
        error: errorText(error),
      });
      this.#compile = () => undefined; // Protected ingresses close, and the others keep changing.
    }
    this.#notify();
  }

  readonly #notify = (): void => {
    for (const handler of this.#handlers) handler();
  };
}
