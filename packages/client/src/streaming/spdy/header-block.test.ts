import { constants, createDeflate, type Deflate } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { HeaderReader, HeaderWriter } from "./header-block.ts";
import { HEADER_DICTIONARY } from "./header-dictionary.ts";
import { SpdyError } from "./spdy-error.ts";

const headers = fc
  .dictionary(fc.stringMatching(/^[a-z][a-z0-9-]{0,20}$/), fc.stringMatching(/^[ -~]{0,60}$/), {
    maxKeys: 8,
  })
  .map((entries) => new Map(Object.entries(entries)));

describe("HeaderReader", () => {
  it.each(["7801", "7801ff", "7801000400fbff00000001"])(
    "throws its own error type for the header block %s",
    (hex) => {
      expect(() => new HeaderReader().read(Buffer.from(hex, "hex"))).toThrow(SpdyError);
    },
  );

  it("reads what HeaderWriter writes, block after block", async () => {
    await fc.assert(
      fc.property(fc.array(headers, { maxLength: 6 }), (blocks) => {
        const writer = new HeaderWriter();
        const reader = new HeaderReader();
        for (const block of blocks) expect(reader.read(writer.write(block))).toEqual(block);
      }),
      { numRuns: 100 },
    );
  });

  it("reads consecutive blocks from one compressed stream that uses the SPDY dictionary", async () => {
    const plain = new HeaderWriter();
    const deflate = createDeflate({ dictionary: HEADER_DICTIONARY });
    const reader = new HeaderReader();
    for (let id = 0; id < 200; id++) {
      const block = new Map([
        ["streamtype", id % 2 === 0 ? "error" : "data"],
        ["port", "8080"],
        ["requestid", String(id)],
      ]);
      // The data lies between the headers of two stored blocks. The first of these headers follows
      // zlib's header.
      const stored = plain.write(block).subarray(id === 0 ? 7 : 5, -5);
      expect(reader.read(await compress(deflate, stored))).toEqual(block);
    }
    deflate.close();
  });

  it("rejects truncated and oversized blocks", async () => {
    const block = new HeaderWriter().write(new Map([["a", "b"]]));
    expect(() => new HeaderReader().read(block.subarray(0, -8))).toThrow(/./);
    const bomb = await compress(createDeflate(), Buffer.alloc(1_000_000));
    expect(() => new HeaderReader().read(bomb)).toThrow(/./);
  });
});

function compress(deflate: Deflate, bytes: Buffer): Promise<Buffer> {
  return new Promise((resolve) => {
    deflate.write(bytes);
    deflate.flush(constants.Z_SYNC_FLUSH, () => {
      const parts: Buffer[] = [];
      for (let part: unknown = deflate.read(); part !== null; part = deflate.read()) {
        parts.push(part as Buffer); // The stream has no encoding.
      }
      resolve(Buffer.concat(parts));
    });
  });
}
