/**
 * Renews certificates by reopening their folder periodically. Opening the folder renews any
 * certificate that will expire soon.
 */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";

/** `openPki()` renews certificates a month before they expire, so a longer interval would also be sufficient. */
const LOOK_MS = 43_200_000;
const RETRY_MS = 600_000;

/** `open` opens the folder again and applies the certificates. Returns the function that stops the renewal. */
export function renewCertificates(
  open: () => Promise<void>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Pick<Logger, "warn"> },
): () => Promise<void> {
  const closing = new AbortController();
  const { signal } = closing;
  const keep = async (): Promise<void> => {
    let waitMs = LOOK_MS;
    for (;;) {
      await sleep(clock, waitMs, signal);
      if (signal.aborted) return;
      try {
        await open();
        waitMs = LOOK_MS;
      } catch (error) {
        logger.warn("certificates were not checked for renewal", { error: errorText(error) });
        waitMs = RETRY_MS;
      }
    }
  };
  const done = keep();
  return async () => {
    closing.abort(new Error("closed"));
    await done;
  };
}
