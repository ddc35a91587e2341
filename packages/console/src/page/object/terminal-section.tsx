/** Opens shells in the containers of an object's pods. */
import { SquareTerminal } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { openShell } from "../terminal/open-shells.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Loading } from "../ui/loading.tsx";
import { useCall } from "../use-call.ts";

export function TerminalSection({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output, error } = useCall("containers", place);
  if (!output) return <Loading error={error} />;
  if (output.length === 0) {
    return (
      <EmptyState icon={SquareTerminal} title="No container is running">
        A shell needs a running container. The summary says why there is none.
      </EmptyState>
    );
  }
  const buttons = output.map((container, index) => (
    <Button
      key={container}
      variant={index === 0 ? "primary" : undefined}
      onClick={() => openShell(place, container)}
    >
      Open a shell{output.length > 1 && ` in ${container}`}
    </Button>
  ));
  return (
    <EmptyState icon={SquareTerminal} title={`Run commands in ${place.name}`} actions={buttons}>
      The shell opens at the bottom of the window, and stays open while you look at other pages.
    </EmptyState>
  );
}
