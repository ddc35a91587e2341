/** Renders the fault matrix as a table: each item, the fault that covers it, and the store's promise. */
import { FAULTS } from "./all-faults.ts";
import type { Fault } from "./fault.ts";

/** Returns Markdown, for docs/ and for `npm run simulate -- --list-faults`. */
export function faultTable(faults: readonly Fault[] = FAULTS): string {
  const rows = faults.flatMap((fault) =>
    fault.items.map((item) => {
      const isCovered = fault.isCovered === true;
      const name = isCovered ? `\`${fault.name}\`` : "not covered";
      const text = fault.isCovered === true ? fault.promise : fault.isCovered;
      return `| ${[fault.group, item, name, text].map(escapeCell).join(" | ")} |`;
    }),
  );
  return [
    "| Group | What goes wrong | Fault | Promise, or why it is not covered |",
    "| --- | --- | --- | --- |",
    ...rows,
    "",
  ].join("\n");
}

function escapeCell(text: string): string {
  return text.replaceAll("|", "\\|");
}
