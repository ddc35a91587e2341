import { humanDuration } from "@sagong/api/meta";
import type { JSX } from "preact";
import type { Cell } from "../../protocol/table.js";
import { nowMs } from "../past.js";

/** Text of kubectl for a missing value. */
const NOTHING = "<none>";

/** Renders a cell's text. A timestamp is shown as an age. */
export function CellText({ cell }: { readonly cell: Cell | undefined }): JSX.Element {
  if (typeof cell !== "object") return <>{cell === NOTHING ? "" : cell}</>;
  const age = humanDuration(Math.max(0, nowMs.value - cell.atMs));
  const moment = new Date(cell.atMs).toLocaleString();
  return <time title={moment}>{cell.text === "" ? age : `${cell.text} (${age} ago)`}</time>;
}
