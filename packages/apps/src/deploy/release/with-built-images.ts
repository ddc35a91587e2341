import type { Workload } from "@sagong/compose";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { fullName } from "../../project/build/run-builder.ts";
import { ServiceBuilds } from "../../project/build/service-builds.ts";
import type { BuiltImages } from "./resolve-images.ts";

/** Builds the project's images. They stay in the store during `work`, even if they lose their names. */
export async function withBuiltImages<T>(
  workloads: readonly Workload[],
  { io, clock, progress, dataDir }: CommandContext & { readonly dataDir: string },
  work: (built: BuiltImages) => Promise<T>,
): Promise<T> {
  const own = workloads.filter(({ build }) => build !== undefined);
  if (own.length === 0) return work(new Map());
  const builds = new ServiceBuilds(workloads, { io, clock, say: progress.say, dataDir });
  const store = await ImageStore.open(defaultStoreFolder(io.env), clock);
  const hold = await store.createHold(); // This hold also keeps what the builds claim.
  try {
    const entries = own.map(async (one) => {
      const image = await builds.resultOf(one);
      const names = [one.container.image ?? "", ...(one.build?.tags ?? [])];
      return names.map((name) => [fullName(name), image] as const);
    });
    const built = await Promise.all(entries).finally(() => builds.close());
    return await work(new Map(built.flat()));
  } finally {
    await hold.release();
  }
}
