/** SPDY frames and their header blocks. zlib compresses the headers as one stream, as Kubernetes does. */
import { once } from "node:events";
import { constants, createDeflate } from "node:zlib";
import {
  dataFrame,
  FrameReader,
  goawayFrame,
  HEADER_DICTIONARY,
  HeaderReader,
  type Headers,
  HeaderWriter,
  openFrame,
  pingFrame,
  replyFrame,
  resetFrame,
  SpdyError,
} from "@sagong/client/streaming";
import type { Dice } from "../dice.ts";
import { mutate } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const BLOCK_BYTES = 64 * 1024;

export const target: Target = {
  async makeCase(dice) {
    const lists = dice.list(1, 4, (): Headers => new Map(dice.list(0, 3, () => field(dice))));
    const [isOwn, isDamaged] = [dice.oneIn(3), dice.oneIn(3)];
    const writer = new HeaderWriter();
    const plain = lists
      .map((list) => plainBlock(list))
      .map((block) => (isDamaged ? damage(dice, block) : block));
    const blocks = isOwn ? lists.map((list) => writer.write(list)) : await compress(plain, dice);
    const valid = Buffer.concat(
      blocks.flatMap((block, index) => [
        dice.pick([openFrame, replyFrame])(2 * index + 1, block),
        ...dice.list(0, 3, () => otherFrame(dice, 2 * index + 1)),
      ]),
    );
    return {
      input: mutate(dice, valid),
      check(input, cuts) {
        const ours = read([input]);
        expectSame("depends on chunk borders", read(cuts.chunks(input)), ours);
        if (input.equals(valid) && (isOwn || !isDamaged))
          expectSame("does not read what was written", ours.lists, lists);
        return ours.isValid;
      },
    };
  },
};

function read(chunks: readonly Buffer[]): { lists: Headers[]; log: string; isValid: boolean } {
  const [frames, headers] = [new FrameReader(), new HeaderReader()];
  const lists: Headers[] = [];
  let [log, last] = ["", ""];
  const isValid = tryParse(SpdyError, () => {
    for (const chunk of chunks) {
      for (const frame of frames.read(chunk)) {
        if ("headers" in frame) lists.push(requireSizeLimit(headers.read(frame.headers)));
        // The parts of a data frame are logged as one.
        const name =
          frame.type === "data"
            ? `data ${frame.streamId}`
            : JSON.stringify({ ...frame, headers: 0 });
        if (name !== last || frame.type !== "data") log += name;
        if (frame.type === "data") log += frame.bytes.toString("hex") + (frame.isLast ? "." : "");
        last = name;
      }
    }
    return true;
  });
  return { lists, log, isValid: isValid ?? false };
}

function requireSizeLimit(headers: Headers): Headers {
  if ([...headers].flat().join("").length > BLOCK_BYTES)
    throw new CheckFailure("passes the limit of a block");
  return headers;
}

function field(dice: Dice): [string, string] {
  const value = dice.oneIn(2)
    ? dice.pick(["stdin", "error", "8080"])
    : dice.bytes(dice.size(9_000)).toString("latin1");
  return [dice.pick(["streamtype", "port", "requestid", "accept-encoding"]), value];
}

function plainBlock(headers: Headers): Buffer {
  const number = (value: number): Buffer => Buffer.of(value >> 24, value >> 16, value >> 8, value);
  const texts = [...headers]
    .flat()
    .flatMap((text) => [number(text.length), Buffer.from(text, "latin1")]);
  return Buffer.concat([number(headers.size), ...texts]);
}

function damage(dice: Dice, block: Buffer): Buffer {
  return dice.oneIn(20)
    ? plainBlock(new Map([["a", "b".repeat(4 * BLOCK_BYTES)]]))
    : mutate(dice, block);
}

async function compress(blocks: readonly Buffer[], dice: Dice): Promise<Buffer[]> {
  const deflate = createDeflate({
    dictionary: HEADER_DICTIONARY,
    level: dice.below(10),
    flush: constants.Z_SYNC_FLUSH,
  });
  const parts: Buffer[] = [];
  const compressed: Buffer[] = [];
  deflate.on("data", (part: Buffer) => parts.push(part));
  for (const block of blocks) {
    await new Promise((resolve) => deflate.write(block, resolve));
    compressed.push(Buffer.concat(parts.splice(0)));
  }
  await once(deflate.destroy(), "close");
  return compressed;
}

function otherFrame(dice: Dice, id: number): Buffer {
  return dice.choose(
    () => dataFrame(id, dice.bytes(dice.size(2_000)), dice.oneIn(3)),
    () => dataFrame(id, dice.bytes(dice.below(3)), dice.oneIn(3)),
    () => resetFrame(id, "cancelled"),
    () => (dice.oneIn(2) ? pingFrame(id) : goawayFrame(id)),
  );
}
