/** A component of the control plane that can be killed, stopped and started again. Each run is a process. */
import type { Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { SimulatedProcess } from "./simulated-process.ts";
import type { NetworkState } from "./simulated-watch.ts";

export interface Program {
  readonly link: NetworkState;
  start(): void;
  kill(): void;
  stop(): Promise<void>;
  pause(forMs: number): void;
}

/** The dependencies of one run of a component. */
export interface ProgramDependencies {
  readonly name: string;
  readonly client: ObjectClient;
  readonly clock: SimulatedProcess["clock"];
  readonly random: SimulatedProcess["random"];
  readonly logger: Logger;
  readonly nextTurn: () => Promise<void>;
}

export interface ProgramOptions {
  readonly world: SimulatedWorld;
  readonly name: string;
  readonly link: NetworkState;
  readonly connect: (process: SimulatedProcess, link: NetworkState) => ObjectClient;
  readonly loggerOf: (process: SimulatedProcess) => Logger;
  readonly run: (parts: ProgramDependencies) => { close(): Promise<void> };
}

export class ComponentProgram implements Program {
  readonly #options: ProgramOptions;
  #running:
    | { readonly process: SimulatedProcess; readonly component: { close(): Promise<void> } }
    | undefined;

  constructor(options: ProgramOptions) {
    this.#options = options;
  }

  get link(): NetworkState {
    return this.#options.link;
  }

  start(): void {
    if (this.#running) return;
    const { world, name, link, connect, loggerOf, run } = this.#options;
    const process = new SimulatedProcess(world, name);
    const { clock, random, gate } = process;
    const client = connect(process, link);
    const nextTurn = (): Promise<void> => new Promise((resolve) => gate.defer(resolve));
    const component = run({ name, client, clock, random, logger: loggerOf(process), nextTurn });
    this.#running = { process, component };
  }

  kill(): void {
    this.#running?.process.kill();
    this.#running = undefined;
  }

  /** SIGTERM: the component shuts down in an orderly way, which may take some time. */
  async stop(): Promise<void> {
    const stopping = this.#running;
    await stopping?.component.close();
    stopping?.process.kill();
    if (this.#running === stopping) this.#running = undefined;
  }

  pause(forMs: number): void {
    this.#running?.process.pause(forMs);
  }
}
