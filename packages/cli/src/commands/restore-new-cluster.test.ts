import { expect, it } from "vitest";
import { withoutRestoreFlag } from "./restore-new-cluster.ts";

it.each([["--restore-from", "backup.db"], ["--restore-from=backup.db"]])(
  "withoutRestoreFlag() drops the restore flag, so that a backup is restored once: %s",
  (...words) => {
    const others = ["--detach", "--data-dir", "backup.db"];
    expect(withoutRestoreFlag([...words, ...others])).toEqual(others);
    expect(withoutRestoreFlag([...others, ...words])).toEqual(others);
  },
);
