/**
 * Keeps the client listener closed while the member waits for its peers before joining. A client
 * that finds a closed port tries another member. A client that gets an error response might not.
 */
import type { Bootstrap } from "../cluster/bootstrap.ts";
import { type Listener, NO_TRAFFIC } from "./listen-on-urls.ts";

export function hideWhileWaiting(
  first: Listener,
  around: {
    readonly bootstrap: Pick<Bootstrap, "opened" | "admitted">;
    /** Opens the listener again at the same addresses. */
    readonly listen: () => Promise<Listener>;
    readonly onFatal: (error: unknown) => void;
  },
): Listener {
  const { bootstrap, listen, onFatal } = around;
  let current: Listener | undefined = first;
  let isClosed = false;
  const hide = async (): Promise<void> => {
    if (isClosed) return;
    current = undefined;
    await first.close(0);
    await bootstrap.admitted;
    if (isClosed) return;
    const again = await listen();
    // The listener may have been closed in the meantime.
    if (isClosed) await again.close(0);
    else current = again;
  };
  bootstrap.opened.catch(() => hide().catch(onFatal));
  return {
    urls: first.urls,
    traffic: () => current?.traffic() ?? NO_TRAFFIC,
    close: async (graceMs) => {
      isClosed = true;
      await current?.close(graceMs);
    },
  };
}
