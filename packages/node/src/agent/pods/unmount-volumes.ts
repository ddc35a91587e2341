/** Unmounts the volumes of a node whose containers have ended. */
import { join } from "node:path";
import { errorText, type Logger } from "@sagong/base";
import { unmountBelow } from "../runtime/mounts.ts";

/** After this call, the data folder can be moved or removed, as after a reboot. */
export async function unmountVolumes(dataDir: string, logger: Logger): Promise<void> {
  try {
    for (const folder of ["pods", "plugins"]) await unmountBelow(join(dataDir, folder));
  } catch (error) {
    logger.warn("volumes are still mounted", { error: errorText(error) });
  }
}
