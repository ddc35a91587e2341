/** The steps of a history, and their draw. Numbers choose modulo a length, so any list of steps can run. */
import * as fc from "fast-check";
import { type Edit, EDITS, KEPT_DAYS } from "./project.ts";
import { type Cut, LOSSES } from "./world.ts";

export type Step =
  | {
      readonly kind: "deploy";
      readonly edits: readonly Edit[];
      readonly trouble: Cut | "crash" | undefined;
    }
  | { readonly kind: "rollback"; readonly cut: Cut | undefined }
  /** Another checkout builds the same names for staging, during a deployment. */
  | { readonly kind: "deploy beside staging"; readonly one: number }
  /** A colleague takes over, and deploys with or without the latest changes. */
  | { readonly kind: "switch checkout"; readonly pulls: boolean }
  | {
      readonly kind: "restore";
      readonly one: number;
      readonly server: number | undefined;
      readonly cut: Cut | undefined;
    }
  /** `edits` are deployed while the server is away. */
  | { readonly kind: "lose server"; readonly one: number; readonly edits: readonly Edit[] }
  /** Files of volumes vanish. The user returns after `nights`, and restores them or gives one volume up. */
  | {
      readonly kind: (typeof LOSSES)[number];
      readonly one: number;
      readonly nights: number;
      readonly givesUp: boolean;
    }
  | { readonly kind: (typeof PLAIN | typeof NEIGHBOURS)[number]; readonly one: number };

const PLAIN = [
  "backup now",
  "night",
  "damage",
  "restart",
  "stop and start",
  "remove volume",
  "remove server",
] as const;
const NEIGHBOURS = ["deploy namesake", "deploy manifests"] as const;
const MOMENTS_MAX = 12;

const one = fc.nat(5);
const sometimes = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ withCrossShrink: true }, fc.constant(undefined), value);
const record = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> =>
  fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<T>; // All fields are required.
const edit = record<Edit>({ kind: fc.constantFrom(...EDITS), one, other: one });
const cut = record<Cut>({
  signal: fc.constantFrom("SIGINT", "SIGKILL"),
  after: fc.nat(MOMENTS_MAX),
});
const kind = <const T extends string>(name: T): fc.Arbitrary<T> => fc.constant(name);

const WEIGHTED: readonly (readonly [number, fc.Arbitrary<Step>])[] = [
  [
    8,
    record({
      kind: kind("deploy"),
      edits: fc.array(edit, { minLength: 1, maxLength: 3 }),
      trouble: sometimes(fc.oneof(cut, cut, kind("crash"))),
    }),
  ],
  [2, record({ kind: kind("rollback"), cut: sometimes(cut) })],
  [1, record({ kind: kind("deploy beside staging"), one })],
  [1, record({ kind: kind("switch checkout"), pulls: fc.boolean() })],
  [2, record({ kind: kind("restore"), one, server: sometimes(one), cut: sometimes(cut) })],
  [1, record({ kind: kind("lose server"), one, edits: fc.array(edit, { maxLength: 1 }) })],
  [2, record({ kind: fc.constantFrom("backup now", "night"), one })],
  [7, record({ kind: fc.constantFrom(...PLAIN), one })],
];

const STEP = fc.oneof(...WEIGHTED.map(([weight, arbitrary]) => ({ weight, arbitrary })));

const LOSS: fc.Arbitrary<Step> = record({
  kind: fc.constantFrom(...LOSSES),
  one,
  nights: fc.constantFrom(0, 1, KEPT_DAYS + 1),
  givesUp: fc.boolean(),
});

/** A history has `length` steps, a loss of files, one more step, and a release of another project. */
export function historiesOf(length: number): fc.Arbitrary<readonly Step[]> {
  const steps = Array.from({ length }, () => fc.oneof(STEP));
  const neighbour: fc.Arbitrary<Step> = record({ kind: fc.constantFrom(...NEIGHBOURS), one });
  return fc.noBias(fc.tuple(...steps, LOSS, STEP, neighbour));
}

export async function drawHistory(seed: number, length: number): Promise<readonly Step[]> {
  return (await fc.sample(historiesOf(length), { seed, numRuns: 1 })).flat();
}
