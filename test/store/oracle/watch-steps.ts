/**
 * Steps for watches with arbitrary fields. Watches that filter all events are excluded, because
 * nothing shows that they are up to date.
 */
import { FilterType, WatchCreateRequest } from "@sagong/kv/testing";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import type { KeySet } from "./key-sets.ts";
import { arbitraryKeyRange, aRevision } from "./kv-steps.ts";
import type { WatchStep } from "./step.ts";

const STREAMS = [0, 1] as const;
const WATCH_IDS = [0, 1, 2, 3] as const;
const FILTERS = [[], [], [FilterType.NOPUT], [FilterType.NODELETE]] as const;

const aStream = fc.constantFrom(...STREAMS);

export function arbitraryWatchStep(set: KeySet): Arbitrary<WatchStep> {
  return fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constant("watch" as const),
        stream: aStream,
        request: arbitraryWatch(set),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant("cancel-watch" as const),
        stream: aStream,
        watchId: fc.constantFrom(...WATCH_IDS),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant("watch-progress" as const), stream: aStream }),
    },
  );
}

function arbitraryWatch(set: KeySet): Arbitrary<WatchCreateRequest> {
  return fc
    .tuple(
      arbitraryKeyRange(set),
      fc.record({
        startRevision: fc.oneof(
          fc.constant(0),
          aRevision.filter((revision) => revision < 100),
        ),
        progressNotify: fc.boolean(),
        filters: fc.constantFrom(...FILTERS),
        prevKv: fc.boolean(),
        watchId: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fc.constantFrom(...WATCH_IDS)),
        fragment: fc.boolean(),
      }),
    )
    .map(([range, fields]) => WatchCreateRequest.create({ ...range, ...fields }));
}
