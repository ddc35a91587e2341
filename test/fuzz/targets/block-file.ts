/**
 * Block files of the database, and the references to them. Each version must either be read back
 * unchanged or be refused.
 */
import {
  BackendError,
  BlockArena,
  BlockFiles,
  blockKey,
  DamagedDatabaseError,
  type DatabaseFile,
  type DatabaseFiles,
  encodeReference,
  kvMessages,
  openBlockFor,
  referenceIn,
  type Version,
  VersionBlock,
  versionBytesMax,
} from "@sagong/kv/parsers";
import type { Dice } from "../dice.ts";
import { mutate, overwrite } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

interface WrittenBlock {
  readonly block: VersionBlock;
  readonly versions: readonly Version[];
  readonly reference: Buffer;
}

export const target: Target = {
  makeCase(dice) {
    const arena = new BlockArena();
    let [main, offset] = [dice.pick([2, 2 ** 32 - 3, 2 ** 40]), 0];
    const blocks = dice.list(1, 3, (): WrittenBlock => {
      const all = dice.list(1, 8, () => version(dice, (main += 1 + dice.size(5))));
      const open = openBlockFor(arena, all[0] as Version, 0); // The list is not empty.
      const versions = all.filter((one) => {
        const hasRoom = open.hasRoom(one.modRevision, versionBytesMax(one));
        if (hasRoom) open.append(one, 0);
        return hasRoom;
      });
      const block = open.finish();
      const reference = Buffer.from(encodeReference({ file: 1, offset, length: block.byteLength }));
      offset += block.byteLength;
      return { block, versions, reference };
    });
    const valid = Buffer.concat(blocks.map(({ block }) => block.bytes));
    const hasValidReferences = !dice.oneIn(4);
    if (!hasValidReferences) overwrite(dice, dice.pick(blocks).reference);
    return {
      input: mutate(dice, valid),
      async check(input) {
        const files = await BlockFiles.open(folderWith(input));
        const isWhole = blocks.map((one) => readBlock(files, one)).every(Boolean);
        if (!isWhole && hasValidReferences && input.equals(valid))
          throw new CheckFailure("refuses its own file");
        return isWhole;
      },
    };
  },
};

/** Returns whether all versions could be read. */
function readBlock(
  files: BlockFiles,
  { block: { first }, versions, reference }: WrittenBlock,
): boolean {
  const place = referenceIn(blockKey(first.main, first.sub), reference);
  const bytes = place && tryParse(BackendError, () => files.readSync(place));
  const block = bytes && tryParse(DamagedDatabaseError, () => VersionBlock.read(bytes, first));
  if (!block) return false;
  expectSame("reads another number of versions", block.count, versions.length);
  const read = versions.filter((written, position) => {
    expectSame("finds another version", block.find(written.modRevision, 0), position);
    const stored = tryParse(DamagedDatabaseError, () => block.at(position));
    if (!stored) return false;
    const { key, value, ...rest } = kvMessages.KeyValue.decode(stored);
    const found = { ...rest, key: Buffer.from(key).toString("latin1"), value: Buffer.from(value) };
    expectSame("returns wrong data without an error", found, written);
    return true;
  });
  return read.length === versions.length;
}

function version(dice: Dice, modRevision: number): Version {
  return {
    key: dice.bytes(1 + dice.size(200)).toString("latin1"),
    value: dice.oneIn(8) ? Buffer.alloc(dice.below(600)) : dice.bytes(dice.size(3_000)),
    createRevision: dice.pick([2, modRevision]),
    modRevision,
    version: 1 + dice.size(70_000),
    lease: dice.pick([0n, 1n, -1n, 2n ** 63n - 1n]),
  };
}

function folderWith(bytes: Buffer): DatabaseFiles {
  const refuse = (): Promise<never> => Promise.reject(new CheckFailure("writes while it reads"));
  const file: DatabaseFile = {
    sizeBytes: bytes.length,
    readSync: (into, position) => bytes.copy(into, 0, position),
    read: refuse,
    write: refuse,
    sync: refuse,
    close: refuse,
  };
  const list = async (): Promise<string[]> => ["0000000000000001.blocks"];
  return { list, open: async () => file, create: refuse, remove: refuse, syncNames: refuse };
}
