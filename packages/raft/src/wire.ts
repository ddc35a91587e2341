/** The messages between members, for code that carries or inspects them: simulated networks and traces. */
export { describeEntry, describeMessage } from "./core/describe.ts";
export type { Message } from "./core/message.ts";
export { PeerService } from "./gen/raft.ts";
export { decodeMessages } from "./transport/message-codec.ts";
