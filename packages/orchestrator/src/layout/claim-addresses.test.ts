import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { claimAddresses } from "./claim-addresses.ts";
import { claimDataDir } from "./claim-data-dir.ts";
import { recordedNetwork, recordSuccessfulStart } from "./cluster-record.ts";

// An offset that no other test uses, because the addresses belong to the whole machine.
const OFFSET = 61_537;

it.runIf(process.platform === "linux")(
  "claimAddresses() rejects a second running cluster with the same addresses",
  async () => {
    const folders = [0, 1].map(() => mkdtempSync(`${tmpdir()}/sagong-addresses-`));
    const [one = "", other = ""] = folders;
    const releases: (() => void)[] = [];
    const claim = async (dataDir: string): Promise<string | undefined> => {
      releases.push(await claimAddresses(dataDir, OFFSET));
      return recordedNetwork(dataDir)?.serviceIps;
    };
    try {
      for (const dataDir of folders)
        (await claimDataDir({ dataDir, members: 1, portOffset: OFFSET }))();
      const own = await claim(one);
      const others = await claim(other);
      expect(others).not.toBe(own);
      for (const release of releases.splice(0)) release();
      recordSuccessfulStart(one, 1);
      recordSuccessfulStart(other, 1);
      expect([await claim(one), await claim(other)]).toEqual([own, others]);
      await expect(claimAddresses(one, OFFSET)).rejects.toThrow(
        `uses the same service addresses, ${own}; stop it first`,
      );
    } finally {
      for (const release of releases) release();
      for (const folder of folders) rmSync(folder, { recursive: true });
    }
  },
);
