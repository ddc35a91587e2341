/** Flags that make Node claim an unsupported version. */
export const AS_OLD_NODE: readonly string[] = [
  "--import",
  'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.16.0" })',
];
