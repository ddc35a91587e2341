/** Uses every call and stream of the web console in the planted cluster, as its page does. */
import { once } from "node:events";
import type { CallName, ConsoleCalls, OpeningRequest } from "@sagong/console";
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
): { readonly [N in CallName]: readonly ConsoleCalls[N]["input"][] | string } {
  const edit = (password: string, before: string = yaml) => ({
    ...login,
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
    cluster: [{}],
    types: [{}],
    status: [{}],
    machineUsage: [{}],
    latestChanges: [{}],
    search: [{ text: "" }, { text: "login" }],
    why: [login, place("pods", "binary"), place("pods", "crasher")],
    events: [login, place("pods", "binary")],
    topology: [login, talker, node],
    plan: [edit(changed), ...refused],
    fields: [{ type: "secrets", path: ["data"] }],
    nodeUse: [node],
    usage: [node],
    planAction: [{ action: "drain", places: [node] }],
    containers: [talker],
    ports: [talker],
    forwardPort: [{ ...talker, port: 8080 }],
    closePort: [{ ...talker, port: 8080 }],
    timeline: [{ hours: 1 }],
    moment: [{ atMs: Date.now() }],
    firstMoment: [{}],
    changes: [login],
    undo: [{ ...login, revision: past + 1, isPlan: true }],
    planUndoSince: [{ sinceMs: 0, namespace: "default", force: true }],
    undoSince: "It answers only with a revision",
    save: [...refused, edit(changed)],
    create: [changed, `*${MARKER}`].flatMap((password) =>
      [true, false].map((isPlan) => ({
        yaml: JSON.stringify(secret({ data: { password } })),
        namespace: "default",
        isPlan,
      })),
    ),
    act: [{ ...place("secrets", "binary"), action: "delete" }],
    deleted: [{}],
    storeMembers: [{}],
    storeKeys: [{ from: "/registry/secrets/default/" }],
    storeValue: "It shows the one key that an administrator of the store opens, like kv get",
    changeKey: [{ key: "a", modRevision: 0, text: MARKER, isUnlocked: false }],
  };
}

type Opening<K> = Omit<Extract<OpeningRequest, { kind: K }>, "id" | "kind">;

/** The inputs of each stream, or the reason why it has none. */
export const STREAM_INPUTS: { readonly [K in OpeningRequest["kind"]]: Opening<K> | string } = {
  object: { place: login },
  table: { query: { type: "secrets", search: "", isTroubleOnly: false, first: 0, count: 10 } },
  logs: { place: talker },
  keys: "It follows the keys that an administrator of the store chooses, like kv watch",
  terminal: "It is a shell in a container, like exec -it",
};

export interface ConsolePage {
  call(name: string, input: object): Promise<{ readonly isOk: boolean; readonly text: string }>;
  /** Resolves with the first update of a stream. */
  open(request: object): Promise<string>;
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
    open: async (request) => {
      const socket = new WebSocket(`${origin}/stream`, ["console.sagong.dev", `bearer.${token}`]);
      await once(socket, "open");
      socket.send(JSON.stringify({ id: 1, ...request }));
      const [update] = await once(socket, "message");
      socket.close();
      return String(update);
    },
  };
}
