/**
 * The ports of an object's pods. A click forwards a port through this machine and opens it in a new
 * tab.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { WITH_PODS } from "../logs/log-section.js";
import { call } from "../session.js";
import { useCall } from "../use-call.js";

export function PortSection({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  return WITH_PODS.includes(place.type) ? <Ports place={place} /> : null;
}

function Ports({ place }: { readonly place: ObjectLocation }): JSX.Element {
  /** Incremented whenever a port is opened or closed. */
  const version = useSignal(0);
  const { output = [], error } = useCall("ports", place, version.value).value;
  const failure = useSignal<unknown>(undefined);
  const typed = useSignal("");
  const run = async (work: () => Promise<void>): Promise<void> => {
    failure.value = undefined;
    await work().catch((reason: unknown) => {
      failure.value = reason;
    });
    version.value++;
  };
  const open = (port: number): Promise<void> =>
    run(async () => {
      const { address } = await call("forwardPort", { ...place, port });
      window.open(address, "_blank", "noopener,noreferrer");
    });
  const close = (port: number): Promise<void> =>
    run(async () => {
      await call("closePort", { ...place, port });
    });
  return (
    <section class="tool" aria-labelledby="ports">
      <h2 id="ports">Ports</h2>
      <div class="actions">
        {output.map(({ port, name, address }) => (
          <div key={port} class="actions">
            <button type="button" onClick={() => void open(port)}>
              Open {port} {name}
            </button>
            {address !== undefined && (
              <>
                <a href={address} target="_blank" rel="noopener noreferrer">
                  {address}
                </a>
                <button type="button" aria-label={`Close ${port}`} onClick={() => void close(port)}>
                  Close
                </button>
              </>
            )}
          </div>
        ))}
        <form
          class="actions"
          onSubmit={(event) => {
            event.preventDefault();
            void open(Number(typed.value));
          }}
        >
          <input
            type="number"
            required
            min={1}
            max={65_535}
            aria-label="Another port"
            placeholder="Another port"
            value={typed.value}
            onInput={({ currentTarget }) => (typed.value = currentTarget.value)}
          />
          <button>Open</button>
        </form>
      </div>
      <ErrorNote error={error ?? failure.value} />
    </section>
  );
}
