/** Uses every call and stream of the web console in the planted cluster, as its page does. */
import { on, once } from "node:events";
import type { CallName, ConsoleCalls, Requests } from "@sagong/console";
import { WebSocket } from "ws";
import { MARKER, PIN, secret } from "./plant.ts";

const place = (type: string, name: string) => ({ type, namespace: "default", name });
const login = place("secrets", "login");
const talker = place("pods", "talker");
const node = { type: "nodes", name: "node-1" };

/**
 * Returns each call's inputs, or the reason why the call has no inputs. `yaml` is the secret with
 * its values.
 */
export function callInputs(
  yaml: string,
  past: number,
): {
  readonly [N in CallName]:
    | readonly ConsoleCalls[N extends "confirm" ? "preview" : N]["input"][]
    | string;
} {
  const edit = (password: string, before: string = yaml) => ({
    kind: "edit" as const,
    place: login,
    before,
    after: before.replace(/^ {2}password: .*/m, `  password: ${password}`),
  });
  const changed = btoa(`${MARKER}-edited`);
  const stale = yaml.replace(/^ {2}password: .*/m, `  password: ${btoa(`${MARKER}-stale`)}`);
  const refused = [
    edit(`${PIN}`),
    edit(`*${MARKER}`),
    edit(changed, stale),
    { ...edit(changed), after: JSON.stringify(secret({ stringData: MARKER })) },
  ];
  return {
    ping: [{}],
    cluster: [{}],
    types: [{}],
    status: [{}],
    machineUsage: [{}],
    latestChanges: [{}],
    search: [{ text: "" }, { text: "login" }],
    why: [login, place("pods", "binary"), place("pods", "crasher")],
    events: [login, place("pods", "binary")],
    topology: [login, talker, node],
    fields: [{ type: "secrets", path: ["data"] }],
    nodeUse: [node],
    usage: [node],
    containers: [talker],
    ports: [talker],
    forwardPort: [{ ...talker, port: 8080 }],
    closePort: [{ ...talker, port: 8080 }],
    timeline: [{ hours: 1 }],
    moment: [{ atMs: Date.now() }],
    firstMoment: [{}],
    changes: [login],
    preview: [
      { kind: "drain", places: [node] },
      { kind: "undo", place: login, revision: past + 1 },
      { kind: "undoSince", sinceMs: 0, namespace: "default", force: true },
      { kind: "deleteKey", key: "/registry/secrets/default/login", isUnlocked: true },
      ...refused,
    ],
    predict: "It follows each preview",
    // The intents whose previews are confirmed.
    confirm: [
      edit(changed),
      ...[changed, `*${MARKER}`].map((password) => ({
        kind: "create" as const,
        yaml: JSON.stringify(secret({ data: { password } })),
        namespace: "default",
      })),
      { kind: "delete", places: [place("secrets", "binary")] },
    ],
    deleted: [{}],
    storeMembers: [{}],
    storeKeys: [{ from: "/registry/secrets/default/" }],
    storeValue: [{ key: "/registry/secrets/default/login" }],
  };
}

/** The inputs of each stream, or the reason why it has none. */
export const STREAM_INPUTS: { readonly [K in keyof Requests]: Requests[K] | string } = {
  call: { name: "why", input: login },
  object: { place: login, revealsSecrets: false },
  table: { type: "secrets", search: "", isTroubleOnly: false, first: 0, count: 10 },
  logs: { place: talker, after: {} },
  keys: "It follows the keys that an administrator of the store chooses, like kv watch",
  terminal: "It is a shell in a container, like exec -it",
};

export interface ConsolePage {
  call(name: string, input: object): Promise<{ readonly isOk: boolean; readonly text: string }>;
  /** Resolves with the first update of a stream that has content. */
  open(kind: string, request: object): Promise<string>;
}

export async function signIn(address: string): Promise<ConsolePage> {
  const { origin, hash } = new URL(address);
  const post = (path: string, input: object, headers: Record<string, string> = {}) =>
    fetch(`${origin}${path}`, { method: "POST", body: JSON.stringify(input), headers });
  const answer = await post("/sign-in", { code: hash.replace("#code=", "") });
  const { token } = (await answer.json()) as { readonly token: string };
  return {
    call: async (name, input) => {
      const response = await post(`/call/${name}`, input, { authorization: `Bearer ${token}` });
      return { isOk: response.ok, text: await response.text() };
    },
    open: async (kind, request) => {
      const socket = new WebSocket(`${origin}/stream`, ["console.sagong.dev", `bearer.${token}`]);
      await once(socket, "open");
      socket.send(JSON.stringify({ id: 1, kind, request }));
      for await (const [message] of on(socket, "message", { close: ["close"] })) {
        const text = String(message);
        if (/^\{"kind":"pulse"|"(?:lines|rows)":\[\]/.test(text)) continue;
        socket.close();
        return text;
      }
      throw new Error(`the stream ${kind} has ended without content`);
    },
  };
}
