/** Builds the images of a compose project. */
import { stripVTControlCharacters } from "node:util";
import type { Clock } from "@sagong/base";
import type { Workload } from "@sagong/compose";
import {
  defaultStoreFolder,
  ImageStore,
  type NamedImage,
  parseImageReference,
  referenceText,
} from "@sagong/node/images";
import { buildCommand } from "../images/build.js";
import { CommandError } from "../objects/session/errors.js";
import { EXIT_OK, type Io } from "../terminal.js";

/** Builds the service's image, and resolves with it. The builder's output is only shown if it fails. */
export async function buildService(
  { name, buildArguments = [], container }: Workload,
  { io, store }: { readonly io: Io; readonly store: ImageStore },
): Promise<NamedImage> {
  let output = "";
  const keep = (text: string): void => void (output += text);
  const quiet = { ...io, out: keep, err: keep };
  const code = await buildCommand(buildArguments, quiet, { forManifest: true });
  io.signal.throwIfAborted();
  if (code !== EXIT_OK)
    throw new CommandError(`cannot build ${name}:\n${stripVTControlCharacters(output).trimEnd()}`);
  const image = await findImage({ container }, store);
  if (!image) throw new CommandError(`cannot find the image that was built for ${name}`);
  return image;
}

/** Builds the images of a project one after another while its cluster starts. */
export class EarlyBuilds {
  readonly #images = new Map<string, Promise<NamedImage>>();
  readonly #ending = new AbortController();
  #last: Promise<unknown>;

  constructor(
    workloads: readonly Workload[],
    { io, clock }: { readonly io: Io; readonly clock: Clock },
  ) {
    const signal = AbortSignal.any([io.signal, this.#ending.signal]);
    const opening = ImageStore.open(defaultStoreFolder(io.env), clock);
    this.#last = opening;
    for (const workload of workloads) {
      if (!workload.buildArguments) continue;
      const before = this.#last.catch(() => {}); // Reported for its own service.
      const image = before.then(async () =>
        buildService(workload, { io: { ...io, signal }, store: await opening }),
      );
      this.#images.set(workload.name, image);
      this.#last = image;
    }
    this.#last.catch(() => {}); // Reported to the caller of take().
  }

  /** Returns the service's early build only once. Later builds are for changed files. */
  take({ name }: Workload): Promise<NamedImage> | undefined {
    const image = this.#images.get(name);
    this.#images.delete(name);
    return image;
  }

  /** Cancels the builds that were not claimed with `take()`. */
  async close(): Promise<void> {
    this.#ending.abort(new Error("closed"));
    await this.#last.catch(() => {});
  }
}

/** The service's image on this machine. */
export function findImage(
  { container: { image = "" } }: Pick<Workload, "container">,
  store: ImageStore,
): Promise<NamedImage | undefined> {
  return store.find(referenceText(parseImageReference(image)));
}
