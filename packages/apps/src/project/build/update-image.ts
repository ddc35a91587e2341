/** Builds the image of a planned build, unless the store has one with the same inputs. */
import { errorText } from "@sagong/base";
import type { ContentHold, ImageStore, NamedImage } from "@sagong/node/images";
import { ignoredPatterns } from "./build-files.ts";
import {
  type BuilderImage,
  type BuildInputs,
  describeInputs,
  digestOf,
  digestOfBases,
  idsOf,
  type InputsRecord,
  isBuiltFrom,
  readInputs,
  recordOf,
  withRecord,
} from "./build-inputs.ts";
import type { PlannedBuild } from "./plan-builds.ts";
import { type BuildSources, portableInputs } from "./portable-inputs.ts";
import { type BuildContext, runBuild } from "./run-build.ts";
import { fullName } from "./run-builder.ts";

export interface UpdateContext extends BuildContext {
  readonly store: ImageStore;
  /** Keeps the image, whose names another command may move or remove. */
  readonly hold: ContentHold;
  /** Whether the image is built even without a change. */
  readonly isForced: boolean;
  /** Whether other builds need the image in the builder's store. */
  readonly isBase: boolean;
  readonly needed: BuildSources["needed"];
  readonly listBuilderImages: () => Promise<readonly BuilderImage[]>;
  /** Called when the builder has ended, because the builder's images have changed by then. */
  readonly onBuilt: () => void;
}

interface InputsSnapshot {
  readonly inputs: BuildInputs;
  readonly record: InputsRecord;
  readonly builderImages: readonly BuilderImage[];
  readonly portable: string | undefined;
}

export interface UpdatedImage {
  readonly target: NamedImage["target"];
  /** See `portableInputs()`. */
  readonly inputs: string | undefined;
}

/** Resolves with the image, which has all the names of the build. */
export async function updateImage(
  planned: PlannedBuild,
  context: UpdateContext,
): Promise<UpdatedImage> {
  const { store, isForced } = context;
  const names = planned.tags.map(fullName);
  const known = await store.list();
  const before = await tryToRead(planned, context, () => snapshotInputs(planned, known, context));
  if (before && !isForced && !planned.build.isAlwaysBuilt) {
    const same = known.filter((image) => isBuiltFrom(image, before.record));
    const own = same.filter(({ name }) => names.includes(name));
    // In the builder's store, the names may lead to the build of another checkout.
    const isInBuilder =
      planned.tags.every((tag) => idsOf(tag, before.builderImages).length > 0) &&
      own.every((image) => recordOf(image)?.ids === before.record.ids);
    const isNamed = own.length === new Set(names).size;
    const found = own[0] ?? same[0];
    if (
      found &&
      (!context.isBase || (isNamed && isInBuilder)) &&
      (await claimImage(found, context))
    ) {
      if (!isNamed || recordOf(found)?.stats !== before.record.stats)
        await store.name([...new Set(names)], withRecord(found.target, before.record));
      return { target: found.target, inputs: before.portable };
    }
  }
  const { target } = await runBuild(planned, store, context).finally(context.onBuilt);
  const after =
    before && (await tryToRead(planned, context, () => confirmInputs(planned, before, context)));
  if (after) await store.name([...new Set(names)], withRecord(target, after.record));
  return { target, inputs: isForced ? undefined : after?.portable };
}

/** False if another command has removed the image since the names were read. */
async function claimImage(
  { target }: NamedImage,
  { store, hold }: UpdateContext,
): Promise<boolean> {
  const content = await store.contentOf(target);
  return (await hold.claim([...content])).has(target.digest);
}

async function snapshotInputs(
  planned: PlannedBuild,
  known: readonly NamedImage[],
  context: UpdateContext,
): Promise<InputsSnapshot | undefined> {
  const inputs = await readInputs(planned, context);
  if (!inputs) return undefined;
  const needsList = context.isBase || planned.bases.names.length > 0;
  const builderImages = needsList ? await context.listBuilderImages() : [];
  const bases = digestOfBases(planned, builderImages);
  const ids = context.isBase ? digestOf(planned.tags.map((tag) => idsOf(tag, builderImages))) : "";
  const record = await describeInputs(inputs, { bases, ids, known }, context.io.signal);
  const { needed, dataDir } = context;
  const ignored = ignoredPatterns(planned.build, dataDir);
  const sources = { content: record.content, builderImages, ignored, needed };
  return { inputs, record, builderImages, portable: portableInputs(planned, sources) };
}

/** Undefined if an input has changed during the build: the image may contain either version. */
async function confirmInputs(
  planned: PlannedBuild,
  before: InputsSnapshot,
  context: UpdateContext,
): Promise<InputsSnapshot | undefined> {
  const after = await snapshotInputs(planned, [], context);
  const isSame =
    after?.inputs.settings === before.inputs.settings &&
    after.inputs.stats === before.inputs.stats &&
    after.record.content === before.record.content;
  if (!isSame) return undefined;
  // The build itself may have pulled a base image.
  const hasSameBases = planned.bases.names.every((name) => {
    const ids = idsOf(name, before.builderImages).join();
    return ids === "" || ids === idsOf(name, after.builderImages).join();
  });
  return hasSameBases ? after : undefined;
}

/** If an input cannot be read, the image is simply built. The builder may not need that input. */
async function tryToRead<T>(
  { services, dockerfile }: PlannedBuild,
  { io, say }: UpdateContext,
  read: () => Promise<T | undefined>,
): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    io.signal.throwIfAborted();
    const reason = errorText(error).replaceAll(/(?<=:\/\/)[^\s/@]+@/g, "***@");
    // Without a Dockerfile, the build fails with a better message.
    if (dockerfile !== undefined)
      say(`Cannot tell whether ${services.join(", ")} has changed: ${reason}`);
    return undefined;
  }
}
