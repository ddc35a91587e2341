import { realClock } from "@sagong/base/real";
import { channelSuite } from "../testing/channel-suite.ts";
import { createMemoryChannel } from "./memory-channel.ts";

channelSuite("createMemoryChannel()", async (services) => {
  const channel = createMemoryChannel(services, { clock: realClock() });
  return { channel, close: () => channel.close() };
});
