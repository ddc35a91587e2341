/** Starts one container the way a node would. The machine does not have to run a node. */
import { join } from "node:path";
import type { PodCheckStep } from "@sagong/api/extensions";
import { type NodeRuntimeDependencies, openNodeRuntime } from "../runtime/open-runtime.ts";
import { runProbes } from "./run-probes.ts";

/** Any range works, because the container makes no connection. */
const POD_CIDR = "127.64.0.0/16";

/** Writes only to `folder`, and removes its control groups. Rejects if the runtime cannot be opened. */
export async function tryContainer(
  folder: string,
  dependencies: NodeRuntimeDependencies & { readonly signal: AbortSignal },
): Promise<readonly PodCheckStep[]> {
  const place = { rootDir: join(folder, "runtime"), imageDir: join(folder, "images") };
  const runtime = await openNodeRuntime(
    { ...place, kind: "oci", podCidr: POD_CIDR, isNew: true, isTrial: true },
    dependencies,
  );
  try {
    const plan = { folder: join(folder, "logs"), hasPeer: false, patienceMs: 0 };
    return await runProbes(plan, { ...dependencies, runtime });
  } finally {
    await runtime.close();
  }
}
