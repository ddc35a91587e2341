/** Opens shells in the containers of an object's pods. */
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { WITH_PODS } from "../logs/log-section.js";
import { useCall } from "../use-call.js";
import type { SectionProps } from "./explanation.js";
import { openShell } from "../terminal/open-shells.js";

export function TerminalSection(props: SectionProps): JSX.Element | null {
  return WITH_PODS.includes(props.place.type) ? <Containers {...props} /> : null;
}

function Containers({ place, version }: SectionProps): JSX.Element {
  const { output, error } = useCall("containers", place, version).value;
  return (
    <section class="tool" aria-labelledby="terminal">
      <h2 id="terminal">Terminal</h2>
      <ErrorNote error={error} />
      <div class="actions">
        {output?.length === 0 && <p>No container is running.</p>}
        {output?.map((container) => (
          <ShellButton
            key={container}
            place={place}
            container={container}
            isOnly={output.length === 1}
          />
        ))}
      </div>
    </section>
  );
}

interface ShellButtonProps {
  readonly place: ObjectLocation;
  readonly container: string;
  readonly isOnly: boolean;
}

function ShellButton({ place, container, isOnly }: ShellButtonProps): JSX.Element {
  return (
    <button type="button" onClick={() => openShell(place, container)}>
      Open a shell{!isOnly && ` in ${container}`}
    </button>
  );
}
