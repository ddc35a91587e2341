/** Names shared by the virtual machine and the program that boots it. */

/** The place of the kit in the virtual machine. */
export const KIT = "/opt/matrix";
export const USER = "ada";
/** The last line of a run without a failure. */
export const PASSED = "The virtual machine has passed.";

/** The row of each run. Each run gets a freshly booted machine. */
export const RUNS = {
  root: "26,recent,root,pods,drop,far",
  user: "26,debian,ordinary,pods,drop,far",
  "user-scope": "26,recent,ordinary,pods,open,near",
  service: "26,debian,root,pods,open,near",
} as const;

export type RunName = keyof typeof RUNS;

export function isRunName(name: string): name is RunName {
  return Object.hasOwn(RUNS, name);
}
