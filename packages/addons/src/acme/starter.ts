/** Loads and starts the ACME controller when the first ingress or gateway asks for a certificate. */
import { GATEWAYS, INGRESSES, type KubeObject } from "@sagong/api";
import { errorText, TaskGroup } from "@sagong/base";
import type { Controller, ControllerContext } from "@sagong/client/controller";
import { asksForAcme } from "../annotations/index.ts";

export interface AcmeOptions {
  /** Whether the API server serves the Gateway API. */
  readonly hasGateways: boolean;
}

export class AcmeStarter implements Controller {
  readonly name: string = "acme-controller";
  readonly #context: ControllerContext;
  readonly #options: AcmeOptions;
  /** The garbage collector has the same informers, so they cost nothing. */
  readonly #informers;
  readonly #closing = new AbortController();
  readonly #tasks: TaskGroup;
  #isWanted = false;
  #controller: Controller | undefined;

  constructor(context: ControllerContext, options: AcmeOptions) {
    this.#context = context;
    this.#options = options;
    this.#informers = [
      context.informer(INGRESSES),
      ...(options.hasGateways ? [context.informer(GATEWAYS)] : []),
    ];
    this.#tasks = new TaskGroup((error) => {
      if (this.#closing.signal.aborted) return;
      context.logger.error("the ACME controller did not start", { error: errorText(error) });
    });
  }

  start(): void {
    const check = (object: KubeObject | undefined): void => {
      if (this.#isWanted || !object || !asksForAcme(object)) return;
      this.#isWanted = true;
      this.#tasks.run("start", () => this.#load());
    };
    for (const informer of this.#informers) informer.onChange(check);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#tasks.settled();
    await this.#controller?.close();
  }

  async #load(): Promise<void> {
    const { signal } = this.#closing;
    const { AcmeController } = await import("./reconciler.ts");
    signal.throwIfAborted();
    const controller = new AcmeController(this.#context, this.#options);
    this.#controller = controller;
    await controller.waitForSync(signal);
    controller.start();
  }
}
