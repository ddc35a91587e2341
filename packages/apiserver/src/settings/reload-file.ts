/**
 * Reads a configuration file again when it changes. An invalid file is logged once, and the
 * previous content remains in use.
 */
import { readFile } from "node:fs/promises";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";

export interface ReloadedFile {
  readonly file: string;
  /** The content that is currently used. */
  readonly text: string;
  /** Description of the file for the log. */
  readonly what: string;
}

/** The interval between file checks. The files are small. kube-apiserver checks once per minute. */
const LOOK_EVERY_MS = 5_000;

/** `apply` rejects if the text is invalid. Returns the function that stops watching. */
export function reloadFile(
  { file, text, what }: ReloadedFile,
  apply: (text: string) => void | Promise<void>,
  {
    clock,
    logger,
    onRead,
  }: {
    readonly clock: Clock;
    readonly logger: Logger;
    /** Called after each change. `status` says whether the change was applied. */
    readonly onRead?: (status: "failure" | "success") => void;
  },
): () => void {
  let known = text;
  let reported = "";
  const look = async (): Promise<void> => {
    try {
      const latest = decodeText(await readFile(file), file);
      if (latest === known) return;
      known = latest;
      await apply(latest);
      reported = "";
      onRead?.("success");
      logger.info(`${what} reloaded`, { file });
    } catch (error) {
      const why = errorText(error);
      if (why === reported) return; // The same error was already reported.
      reported = why;
      onRead?.("failure");
      logger.error(`the ${what} stays as it was`, { file, error: why });
    }
  };
  let isClosed = false;
  const again = (): void => {
    if (!isClosed) timer = clock.schedule(LOOK_EVERY_MS, () => void look().then(again));
  };
  let timer = clock.schedule(LOOK_EVERY_MS, () => void look().then(again));
  return () => {
    isClosed = true;
    timer.cancel();
  };
}
