/** Brings the images of a project's services up to date, side by side. */
import { availableParallelism } from "node:os";
import { runForOutput } from "@sagong/client/session";
import type { Workload } from "@sagong/compose";
import {
  type ContentHold,
  defaultStoreFolder,
  ImageStore,
  type NamedImage,
} from "@sagong/node/images";
import { BaseNamesLock } from "./base-names-lock.ts";
import { readDockerfile } from "./build-files.ts";
import type { BuilderImage } from "./build-inputs.ts";
import { BUILDERS } from "./builders.ts";
import { findNeededBuilds, planBuilds, type PlannedBuild } from "./plan-builds.ts";
import { type BuildContext, BuildError } from "./run-build.ts";
import { findBuilder, fullName } from "./run-builder.ts";
import { type UpdateContext, type UpdatedImage, updateImage } from "./update-image.ts";

export interface ServiceBuildsOptions extends BuildContext {
  /** Whether images are built even without a change. */
  readonly isForced?: boolean | undefined;
  /** Default: the image store of this machine. */
  readonly storeFolder?: string | undefined;
}

/** Number of builds at a time. Steps often wait for downloads, so small machines run several, too. */
const BUILDS_MAX = Math.min(Math.max(availableParallelism(), 4), 8);

/** One round of builds: each image is examined and built at most once, and stays until `close()`. */
export class ServiceBuilds {
  /** Files that change after this time may be missing from the images. */
  readonly startedMs: number;
  readonly #options: ServiceBuildsOptions;
  readonly #planned: readonly PlannedBuild[];
  /** The builds whose images other builds use. */
  readonly #bases: readonly PlannedBuild[];
  readonly #lock: BaseNamesLock;
  readonly #storeFolder: string;
  readonly #started = new Map<PlannedBuild, Promise<UpdatedImage>>();
  readonly #ending = new AbortController();
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  #hold: Promise<ContentHold> | undefined;
  #builderImages: Promise<readonly BuilderImage[]> | undefined;

  constructor(workloads: readonly Workload[], options: ServiceBuildsOptions) {
    this.startedMs = options.clock.wallMs();
    const signal = AbortSignal.any([options.io.signal, this.#ending.signal]);
    this.#options = { ...options, io: { ...options.io, signal } };
    this.#planned = planBuilds(workloads, readDockerfile);
    this.#bases = this.#planned.flatMap((one) => findNeededBuilds(one, this.#planned));
    this.#storeFolder = options.storeFolder ?? defaultStoreFolder(options.io.env);
    const names = this.#bases.flatMap(({ tags }) => tags);
    this.#lock = new BaseNamesLock(names, {
      ...this.#options,
      storeFolder: this.#storeFolder,
      onLocked: () => (this.#builderImages = undefined),
    });
  }

  /** Starts the builds of these services. `imageOf()` reports their errors. */
  start(workloads: readonly Workload[]): this {
    for (const workload of workloads) if (workload.build) this.imageOf(workload).catch(() => {});
    return this;
  }

  /** Whether the builds of all these services are planned. */
  covers(workloads: readonly Workload[]): boolean {
    return workloads.every(
      ({ build, sourceName }) =>
        !build || this.#planned.some(({ services }) => services.includes(sourceName)),
    );
  }

  /** Resolves with the current image of a service with `build`. Throws `BuildError`. */
  async imageOf(workload: Workload): Promise<NamedImage> {
    const { mediaType, digest, size } = (await this.resultOf(workload)).target;
    return { name: fullName(workload.container.image ?? ""), target: { mediaType, digest, size } };
  }

  /** Like `imageOf()`, but also tells what the image was built from. */
  async resultOf({ sourceName }: Workload): Promise<UpdatedImage> {
    const planned = this.#planned.find(({ services }) => services.includes(sourceName));
    if (!planned) throw new BuildError(`${sourceName} has no build`);
    return this.#update(planned, []);
  }

  /** Cancels the builds that still run. */
  async close(): Promise<void> {
    this.#ending.abort(new Error("closed"));
    await Promise.allSettled(this.#started.values());
    await this.#lock.close();
    // The builds have reported a failure to create the hold.
    await this.#hold?.then(
      (hold) => hold.release(),
      () => {},
    );
  }

  /** `users` are the builds that wait for this one. */
  #update(planned: PlannedBuild, users: readonly PlannedBuild[]): Promise<UpdatedImage> {
    const known = this.#started.get(planned);
    if (known) return known;
    const path = [...users, planned];
    if (users.includes(planned)) {
      const circle = path.map(({ services }) => services[0]).join(" → ");
      return Promise.reject(new BuildError(`the images are built from each other: ${circle}`));
    }
    const needed = findNeededBuilds(planned, this.#planned).map((one) =>
      this.#update(one, path).then(({ inputs }) => ({ tags: one.tags, inputs })),
    );
    const bases = Promise.all(needed);
    const update = async (): Promise<UpdatedImage> =>
      this.#updateWhenSlotFree(planned, await bases);
    const needsLock = needed.length > 0 || this.#bases.includes(planned);
    // A base may fail while this build still waits for the lock.
    const started = Promise.all([needsLock ? this.#lock.run(update) : update(), bases]).then(
      ([image]) => image,
    );
    this.#started.set(planned, started);
    return started;
  }

  async #updateWhenSlotFree(
    planned: PlannedBuild,
    needed: UpdateContext["needed"],
  ): Promise<UpdatedImage> {
    const { io, clock, isForced = false } = this.#options;
    if (this.#running < BUILDS_MAX) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      const store = await ImageStore.open(this.#storeFolder, clock);
      io.signal.throwIfAborted();
      return await updateImage(planned, {
        ...this.#options,
        store,
        hold: await (this.#hold ??= store.createHold()),
        isForced,
        needed,
        isBase: this.#bases.includes(planned),
        listBuilderImages: () => (this.#builderImages ??= this.#listBuilderImages()),
        onBuilt: () => (this.#builderImages = undefined),
      });
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running--;
    }
  }

  async #listBuilderImages(): Promise<readonly BuilderImage[]> {
    const { io } = this.#options;
    const builder = findBuilder(io);
    const text = await runForOutput([[builder, ...BUILDERS[builder].list]], builder, io);
    return text.split("\n").map((line) => {
      const [id = "", name = ""] = line.trim().split(/\s+/);
      return { id, name };
    });
  }
}
