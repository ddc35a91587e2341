/**
 * Files of the Raft log. A damaged log must be refused, or open with a state that it once had.
 * Records may be lost only if the damage looks like a crash: truncation or zeros in the last file.
 */
import { isDeepStrictEqual } from "node:util";
import {
  type LogFile,
  type LogFiles,
  LogStorageError,
  type StoredLog,
  WriteAheadLog,
} from "@sagong/raft";
import { recordHead, scanRecords } from "@sagong/raft/parsers";
import type { Dice } from "../dice.ts";
import { mutate, overwrite } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParseAsync } from "../target.ts";

type Files = Map<string, Buffer>;

const SECTOR_BYTES = 512;

export const target: Target = {
  async makeCase(dice) {
    const { files, states } = await writeLog(dice);
    const name = dice.pick([...files.keys()]);
    const valid = files.get(name) ?? Buffer.alloc(0);
    const { payloads, end } = scanRecords(valid);
    const sector = SECTOR_BYTES * dice.below(Math.ceil(end / SECTOR_BYTES));
    // Records with correct checksums reach the decoder, and their content can be anything.
    const isForged = dice.oneIn(4);
    const forged = (): Buffer =>
      Buffer.concat(
        payloads
          .map((one) => (dice.oneIn(2) ? mutate(dice, one) : one))
          .flatMap((one) => [recordHead([one]), one]),
      );
    const damaged = (): Buffer =>
      dice.choose(
        () => overwrite(dice, Buffer.from(valid), dice.below(end)),
        () => mutate(dice, valid),
        () => valid.subarray(0, dice.below(end)),
        () => Buffer.from(valid).fill(0, sector, Math.min(valid.length, sector + SECTOR_BYTES)),
      );
    return {
      input: isForged ? forged() : damaged(),
      async check(input) {
        const changed = new Map([...files, [name, input]]);
        const stored = await tryParseAsync(LogStorageError, readLog(changed));
        if (!stored) {
          if (input.equals(valid)) throw new CheckFailure("refuses its own files");
          return false;
        }
        expectSame("opens differently the second time", await readLog(changed), stored);
        const isLast = name === [...files.keys()].at(-1);
        const scan = scanRecords(input);
        // Records do not refer to each other, so a whole one may be missing without a trace.
        const lacksRecords =
          !isLast && scan.rest === "nothing" && scan.payloads.length < payloads.length;
        if (isForged || lacksRecords) return true;
        const index = states.findLastIndex((state) => isDeepStrictEqual(state, summary(stored)));
        if (index < 0)
          throw new CheckFailure("opens with a state that it never had", summary(stored));
        const isTorn =
          looksLikeCrash(valid.subarray(0, end), input) ||
          (index === states.length - 2 && hasZeroSector(payloads.at(-1)));
        if (index < states.length - 1 && !(isLast && isTorn))
          throw new CheckFailure("loses records without an error", {
            name,
            isLast,
            lost: states.length - 1 - index,
          });
        return true;
      },
    };
  },
};

/** Whether bytes are missing, a changed byte is now zero, or a later write seems to have begun. */
function looksLikeCrash(valid: Buffer, damaged: Buffer): boolean {
  if (damaged.subarray(valid.length + SECTOR_BYTES).some((byte) => byte !== 0)) return true;
  return damaged.length < valid.length || valid.some((byte, at) => byte !== 0 && damaged[at] === 0);
}

/** If the last record contains a sector of zeros, any damage to it looks like a torn write. */
function hasZeroSector(payload: Uint8Array = Buffer.alloc(0)): boolean {
  return Buffer.from(payload).includes(Buffer.alloc(SECTOR_BYTES));
}

/** Returns the files, and the state after each batch. */
async function writeLog(dice: Dice): Promise<{ files: Files; states: string[][] }> {
  const files: Files = new Map();
  const log = await open(files);
  let [entries, term]: [StoredLog["entries"], number] = [[], 0];
  const states = [summary(log.stored)];
  for (let left = 1 + dice.below(10); left > 0; left--) {
    const kept = entries.slice(0, dice.oneIn(5) ? dice.below(entries.length) : undefined);
    const hardState = { term: ++term, vote: 1n, commit: 0 };
    const data = (): Buffer =>
      dice.oneIn(8) ? Buffer.alloc(dice.below(1_500)) : dice.bytes(dice.size(1_500));
    const added = dice.list(0, 3, (at) => ({
      index: kept.length + at + 1,
      term,
      kind: "normal" as const,
      data: data(),
    }));
    await log.append({ hardState, entries: added });
    if (added.length > 0) entries = [...kept, ...added];
    states.push(summary({ hardState, entries }));
  }
  await log.close();
  return { files, states };
}

function summary({ hardState, entries }: Omit<StoredLog, "snapshot">): string[] {
  const lines = entries.map(
    ({ index, term, data }) => `${index} ${term} ${Buffer.from(data).toString("hex")}`,
  );
  return [`term ${hardState.term}`, ...lines];
}

async function readLog(files: Files): Promise<StoredLog> {
  const log = await open(files);
  await log.close();
  return log.stored;
}

function open(files: Files): Promise<WriteAheadLog> {
  const initial = { index: 0, term: 0, confState: { voters: [1n] } };
  return WriteAheadLog.open({
    files: inMemoryLogFiles(files),
    clusterId: 1n,
    memberId: 1n,
    initial,
    segmentBytes: 2_048,
  });
}

function inMemoryLogFiles(files: Files): LogFiles {
  const read = (name: string): Buffer => files.get(name) ?? Buffer.alloc(0);
  const write = async (name: string, bytes: Buffer, at: number): Promise<void> => {
    const grown = Buffer.concat([read(name)], Math.max(read(name).length, at + bytes.length));
    grown.set(bytes, at);
    files.set(name, grown);
  };
  const done = (): Promise<void> => Promise.resolve();
  const openFile = async (name: string): Promise<LogFile> => ({
    sizeBytes: read(name).length,
    writeDurably: (parts, at) => write(name, Buffer.concat(parts), at),
    writeZeros: (length, at) => write(name, Buffer.alloc(length), at),
    sync: done,
    close: done,
  });
  return {
    dir: "log",
    make: done,
    sync: done,
    list: async () => [...files.keys()],
    read: async (name) => read(name),
    create: openFile,
    open: openFile,
    truncate: async (name, length) => void files.set(name, read(name).subarray(0, length)),
    remove: async (name) => void files.delete(name),
  };
}
