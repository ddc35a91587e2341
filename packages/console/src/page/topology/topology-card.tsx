/** Shows the objects around an object, as a graph or as a list. */
import { useSignal } from "@preact/signals";
import { List, Workflow } from "lucide-preact";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { Topology } from "../../protocol/topology.ts";
import { type TopologyBranch, topologyTree } from "../../topology/topology-tree.ts";
import { ErrorNote } from "../error-note.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Loading } from "../ui/loading.tsx";
import { useCall } from "../use-call.ts";
import { useModule } from "../use-module.ts";
import { Box } from "./box.tsx";

/** A graph from left to right does not fit on a phone. */
const NARROW = "(max-width: 800px)";

/** Omitted for an object that is related to no other. */
export function TopologyCard({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  const { output, error } = useCall("topology", place);
  const isList = useSignal(matchMedia(NARROW).matches);
  useEffect(() => {
    const narrow = matchMedia(NARROW);
    const follow = (): void => {
      isList.value = narrow.matches;
    };
    narrow.addEventListener("change", follow);
    return () => narrow.removeEventListener("change", follow);
  }, []);
  if (error !== undefined) return <ErrorNote error={error} />;
  if (!output) return <div hidden aria-busy="true" />;
  if (output.boxes.length <= 1) return null;
  const toggle = (
    <Button
      variant="quiet"
      isSmall
      icon={isList.value ? Workflow : List}
      onClick={() => (isList.value = !isList.value)}
    >
      {isList.value ? "Show as a graph" : "Show as a list"}
    </Button>
  );
  return (
    <Card title="Topology" actions={toggle} isFlush class="topology">
      {isList.value ? (
        <Branches branches={topologyTree(output)} />
      ) : (
        <LoadedGraph topology={output} />
      )}
      {output.notes.length > 0 && <p class="topology-notes">{output.notes.join(" ")}</p>}
    </Card>
  );
}

function LoadedGraph({ topology }: { readonly topology: Topology }): JSX.Element {
  const { module, error } = useModule(() => import("./topology-graph.tsx"));
  return module ? <module.TopologyGraph topology={topology} /> : <Loading error={error} />;
}

function Branches({ branches }: { readonly branches: readonly TopologyBranch[] }): JSX.Element {
  return (
    <ul class="topology-list">
      {branches.map(({ box, isBroken, branches: next }) => (
        <li key={box.id} class={isBroken ? "broken" : undefined}>
          {isBroken && <span class="hidden">Broken link to</span>}
          <Box box={box} />
          {next.length > 0 && <Branches branches={next} />}
        </li>
      ))}
    </ul>
  );
}
