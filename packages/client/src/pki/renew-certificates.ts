/**
 * Renews certificates by reopening their folder periodically. Opening the folder renews any
 * certificate that will expire soon.
 */
import { type Clock, errorText, type Logger, sleep, untilNextPeriod } from "@sagong/base";

/** `openPki()` renews certificates a month before they expire, so a longer interval would also be sufficient. */
const LOOK_MS = 43_200_000;
const RETRY_MS = 600_000;
/** Interval of the date checks. Timers stand still while a machine is suspended, but certificates age. */
export const DATE_POLL_MS = 10_000;

/** `open` opens the folder again and applies the certificates. Returns the function that stops the renewal. */
export function renewCertificates(
  open: () => Promise<void>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Pick<Logger, "warn"> },
  everyMs: number = LOOK_MS,
): () => Promise<void> {
  const closing = new AbortController();
  const { signal } = closing;
  const keep = async (): Promise<void> => {
    let waitMs = everyMs;
    let openedAtMs = clock.wallMs();
    for (;;) {
      await sleep(clock, untilNextPeriod(clock, DATE_POLL_MS), signal);
      if (signal.aborted) return;
      if (Math.abs(clock.wallMs() - openedAtMs) < waitMs) continue;
      openedAtMs = clock.wallMs();
      try {
        await open();
        waitMs = everyMs;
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
