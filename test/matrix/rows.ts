/** The kinds of machines on which the scenario runs. Pure. */

export const DIMENSIONS = {
  node: ["26"],
  runc: ["debian", "recent"],
  user: ["root", "ordinary"],
  network: ["host", "pods"],
  firewall: ["open", "drop"],
  registry: ["near", "far"],
} as const;

export type Dimension = keyof typeof DIMENSIONS;
export type Row = { readonly [Name in Dimension]: (typeof DIMENSIONS)[Name][number] };

/** The rows of matrix.test.ts. docs/reference/platforms.md has the same table. */
export const ROWS: readonly Row[] = [
  "26,debian,root,host,open,far",
  "26,debian,root,pods,drop,near",
  "26,recent,ordinary,pods,drop,far",
].flatMap(selectRows);

/** The rows that `npm run verify -- matrix` adds. They have the same values in other combinations. */
export const MORE_ROWS: readonly Row[] = [
  "26,recent,root,pods,drop,far",
  "26,recent,ordinary,pods,open,far",
  "26,debian,ordinary,pods,drop,near",
].flatMap(selectRows);

/** Round-trip time to the distant registry. By default, Node tries each address for 250 ms. */
export const FAR_ROUND_TRIP_MS = 300;

/** The rows that have all of the comma-separated values. Throws if there is none. */
export function selectRows(values: string): readonly Row[] {
  const wanted = values.split(",");
  const rows = allRows().filter((row) => wanted.every((one) => valuesOf(row).includes(one)));
  if (rows.length > 0) return rows;
  const known = Object.values(DIMENSIONS).map((choices) => choices.join("|"));
  throw new Error(
    `No row has "${values}": expected at most one value from each of ${known.join(", ")}; "ordinary" needs "pods"`,
  );
}

/**
 * Returns every combination except an ordinary user on the host's network, because pods cannot
 * resolve service names there.
 */
export function allRows(): readonly Row[] {
  let rows: readonly object[] = [{}];
  for (const [name, values] of Object.entries(DIMENSIONS))
    rows = rows.flatMap((row) => values.map((value) => ({ ...row, [name]: value })));
  // The loop has set each dimension.
  return (rows as readonly Row[]).filter((row) => row.user === "root" || row.network === "pods");
}

/** Pod networks are the default, so only the machine's network needs a flag. */
export function networkFlagOf(row: Row): string {
  return row.network === "host" ? "--network=host" : "";
}

/** The name of a row, which `selectRows()` accepts. */
export function nameOf(row: Row): string {
  return valuesOf(row).join(",");
}

export function valuesOf(row: Row): readonly string[] {
  return Object.values(row);
}
