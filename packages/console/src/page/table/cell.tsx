import type { JSX } from "preact";
import type { Cell } from "../../protocol/table.ts";
import { Time } from "../ui/time.tsx";

/** Text of kubectl for a missing value. */
const NOTHING = "<none>";

/** Renders a cell's text. A timestamp is shown as an age. */
export function CellText({ cell }: { readonly cell: Cell | undefined }): JSX.Element {
  if (typeof cell !== "object") return <>{cell === NOTHING ? "" : cell}</>;
  if (cell.text === "") return <Time atMs={cell.atMs} form="age" />;
  return (
    <>
      {cell.text} (<Time atMs={cell.atMs} />)
    </>
  );
}
