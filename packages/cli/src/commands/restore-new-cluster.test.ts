import { expect, it } from "vitest";
import { withoutRestore } from "./restore-new-cluster.js";

it.each([["--restore-from", "backup.db"], ["--restore-from=backup.db"]])(
  "withoutRestore() drops the restore flag, so that a backup is restored once: %s",
  (...words) => {
    const others = ["--detach", "--data-dir", "backup.db"];
    expect(withoutRestore([...words, ...others])).toEqual(others);
    expect(withoutRestore([...others, ...words])).toEqual(others);
  },
);
