import { encodeUtf8, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { CompactedError, type EtcdClient, Event, KeyValue } from "../client/index.ts";
import { text } from "./codec.ts";
import { ChangeWatch } from "./watch.ts";

const put = (key: string, modRevision: number): Event =>
  Event.create({ kv: KeyValue.create({ key: encodeUtf8(key), modRevision }) });

it("keeps the order of a transaction among the changes that follow onLost", async () => {
  const events = [put("b", 5), put("c", 6), put("a", 7), put("b", 7)];
  const watch = ({ startRevision }: { startRevision: number }) => ({
    requestProgress: () => {},
    async *[Symbol.asyncIterator]() {
      if (startRevision < 5) throw new CompactedError(5);
      yield { events, revision: 7 };
    },
  });
  const changes = new ChangeWatch(
    { prefix: "" },
    {
      client: { watch } as unknown as EtcdClient, // The watch uses only this method.
      codec: text,
      clock: new VirtualClock(),
      readRevision: async () => 7,
      revision: 1,
      previous: false,
      onLost: () => {},
      signals: [],
    },
  );
  const seen: string[] = [];
  for await (const { key, revision } of changes) if (seen.push(`${key}${revision}`) === 3) break;
  expect(seen).toEqual(["c6", "a7", "b7"]);
});
