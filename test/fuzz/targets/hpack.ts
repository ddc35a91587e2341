/** HPACK: a damaged header block after valid ones, which have filled the table. Compared with nghttp2. */
import { CLIENT_PREFACE, HpackDecoder, HpackEncoder, HpackError } from "@sagong/rpc/parsers";
import { flatFields, plainFields, randomFields, REQUEST } from "../header-lists.ts";
import { mutate } from "../mutate.ts";
import { FLAG, FRAME, frame, readWithNghttp2 } from "../nghttp2.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

const LIST_BYTES = 16 * 1024;
const FRAME_BYTES = 16 * 1024;
const TABLE_BYTES = 4_096;
const COMPRESSION_ERROR = 9;

export const target: Target = {
  makeCase(dice) {
    const encoder = new HpackEncoder();
    const lists = dice.list(1, 4, () => [...REQUEST, ...randomFields(dice)]);
    const blocks = lists.map((list) => {
      if (dice.oneIn(5)) encoder.limitTable(dice.pick([0, 100, 1_000, TABLE_BYTES]));
      return Buffer.from(encoder.encode(list));
    });
    const valid = blocks.pop() ?? Buffer.alloc(0);
    // A request that uses one field of the dynamic table. It shows how the earlier blocks have
    // changed the table.
    const probe = Buffer.of(0x83, 0x86, 0x84, 0x01, 0x01, 0x62, 0xbe + dice.below(8));
    return {
      input: mutate(dice, valid),
      async check(input) {
        const decoder = new HpackDecoder({ listBytesMax: LIST_BYTES });
        // The block comes twice, because the decoder remembers blocks.
        const all = [...blocks, input, input, probe];
        const decoded: (readonly string[] | undefined)[] = [];
        tryParse(HpackError, () => {
          for (const block of all) {
            const { fields, isTooLarge } = decoder.decode(block);
            decoded.push(isTooLarge ? undefined : flatFields(fields));
            if (decoder.table.bytes > TABLE_BYTES)
              throw new CheckFailure("has a table above its limit");
          }
        });
        const written = lists.slice(0, input.equals(valid) ? undefined : -1).map(flatFields);
        expectSame("does not read what it wrote", decoded.slice(0, written.length), written);
        if (input.length <= FRAME_BYTES) await compare(all, decoded);
        return decoded.length > blocks.length;
      },
    };
  },
};

async function compare(
  blocks: readonly Buffer[],
  decoded: readonly (readonly string[] | undefined)[],
): Promise<void> {
  const flags = FLAG.endHeaders | FLAG.endStream;
  const { requests, errorCode } = await readWithNghttp2(
    Buffer.concat([
      Buffer.from(CLIENT_PREFACE),
      frame([FRAME.settings, 0, 0], Buffer.alloc(0)),
      ...blocks.map((block, index) => frame([FRAME.headers, flags, 2 * index + 1], block)),
    ]),
  );
  if (errorCode === COMPRESSION_ERROR && decoded.length === blocks.length)
    throw new CheckFailure("accepts a block that nghttp2 refuses", decoded.at(-1));
  if (blocks.length > 3 && !requests.has(1))
    throw new CheckFailure("writes a block that nghttp2 refuses");
  for (const [id, { fields }] of requests) {
    const index = (id - 1) / 2;
    if (index >= decoded.length)
      throw new CheckFailure("refuses a block that nghttp2 accepts", fields);
    const own = decoded[index];
    if (own) expectSame("reads other fields than nghttp2", plainFields(own), plainFields(fields));
  }
}
