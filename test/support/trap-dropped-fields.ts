/** Fails a test in which a component reads a field that its informer drops (docs/design/control-loops.md). */
import { refuseWrite, SharedObjects } from "@sagong/client/informer";
import { afterEach, beforeAll, expect } from "vitest";

const reads = new Set<string | undefined>();
/** Sharing compares a whole version of an object with a trimmed one. */
let isSharing = false;

/** The prototype of trimmed parts. It sees the reads of all fields that a part lacks. */
const TRAP = new Proxy(
  {},
  {
    get(plain, field): unknown {
      const isField = typeof field === "string" && field !== "then" && !(field in plain);
      // An error would end in the component's log.
      if (isField && !isSharing) reads.add(new Error(`"${field}" was dropped`).stack);
      return Reflect.get(plain, field);
    },
  },
);

export function trapDroppedFields(): void {
  beforeAll(() => {
    const { prototype } = SharedObjects;
    const share = Reflect.get(prototype, "share");
    prototype.share = function (object, previous, count) {
      isSharing = true;
      const shared = share.bind(this)(object, previous, count);
      isSharing = false;
      setTraps(shared);
      return shared;
    };
    return () => void (prototype.share = share);
  });

  afterEach(() => {
    const found = [...reads];
    reads.clear();
    if (found.length > 0) expect.fail(found.join("\n"));
  });
}

function setTraps(part: unknown): void {
  if (typeof part !== "object" || part === null) return;
  for (const value of Object.values(part)) {
    if (value === refuseWrite) Object.setPrototypeOf(part, TRAP);
    else setTraps(value);
  }
}
