/** Lets `crc32c()` use the processor's instruction, which is six times as fast for long inputs. */
import { createRequire } from "node:module";
import type * as Library from "@node-rs/crc32";
import { setNativeCrc32c } from "../crc32c.ts";
import { errorText } from "../logger.ts";

/**
 * Returns the reason if the library cannot be loaded. npm installs the library for only one
 * platform, so it is missing in a Linux container that was started from macOS.
 */
export function loadNativeCrc32c(): string | undefined {
  try {
    const library: typeof Library = createRequire(import.meta.url)("@node-rs/crc32");
    setNativeCrc32c(library.crc32c);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}
