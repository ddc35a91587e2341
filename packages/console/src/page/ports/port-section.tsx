/**
 * The ports of an object's pods. A click forwards a port through this machine and opens it in a new
 * tab.
 */
import { useSignal } from "@preact/signals";
import { ExternalLink, X } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { WITH_PODS } from "../logs/log-section.tsx";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { refreshPage, useCall } from "../use-call.ts";
import { useWork } from "../use-work.ts";

export function PortSection({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  return WITH_PODS.includes(place.type) ? <Ports place={place} /> : null;
}

function Ports({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output = [], error } = useCall("ports", place);
  const { isBusy, error: failure, run } = useWork();
  const typed = useSignal("");
  const open = (port: number): void => {
    if (isBusy) return; // A double click opens one tab.
    run(async () => {
      const { address } = await call("forwardPort", { ...place, port });
      window.open(address, "_blank", "noopener,noreferrer");
      refreshPage();
    });
  };
  const close = (port: number): void =>
    run(async () => {
      await call("closePort", { ...place, port });
      refreshPage();
    });
  return (
    <Card title="Ports" class="ports">
      {output.map(({ port, name, address }) => (
        <div key={port} class="button-row">
          <Button isSmall icon={ExternalLink} onClick={() => open(port)}>
            Open {port} {name}
          </Button>
          {address !== undefined && (
            <>
              <a href={address} target="_blank" rel="noopener noreferrer">
                {address}
              </a>
              <Button
                variant="quiet"
                isSmall
                icon={X}
                label={`Close ${port}`}
                onClick={() => close(port)}
              />
            </>
          )}
        </div>
      ))}
      <form
        class="button-row"
        onSubmit={(event) => {
          event.preventDefault();
          open(Number(typed.value));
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
        <Button type="submit" isSmall>
          Open
        </Button>
      </form>
      <ErrorNote error={error ?? failure} />
    </Card>
  );
}
