import { CONFIG_MAPS } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { ResourceMap, type ServerResource } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import {
  type MockResponse,
  type AnsweringServer,
  startAnsweringServer,
} from "@sagong/fixtures/answering-server";
import { afterEach, describe, expect, it } from "vitest";
import { parseOutputFormat } from "./output/output-format.ts";
import { watchTarget } from "./watch-target.ts";

let server: AnsweringServer;
afterEach(() => server.close());

const RESOURCE: ServerResource = {
  ...CONFIG_MAPS,
  singular: "configmap",
  shortNames: ["cm"],
  categories: [],
  verbs: ["list", "watch"],
  subresources: [],
};

const object = (name: string, resourceVersion: string) => ({
  kind: "ConfigMap",
  metadata: { name, resourceVersion },
});
const row = (name: string, resourceVersion: string) => ({
  cells: [name],
  object: { metadata: { name, resourceVersion } },
});
const EXPIRED: MockResponse = {
  code: 410,
  body: { kind: "Status", reason: "Expired", message: "too old", code: 410 },
};

interface ListResponse {
  readonly objects: readonly (readonly [name: string, version: string])[];
  readonly version: string;
}

/**
 * Captures the output of `get --watch` up to `last`. The server reports once that it no longer has
 * the requested version.
 */
async function captureWatchOutput(
  output: string,
  last: string,
  rounds: readonly [ListResponse, ListResponse],
): Promise<string> {
  let lists = 0;
  server = await startAnsweringServer((path) => {
    const isTable = output === "";
    if (path.includes("watch=true")) {
      if (!path.includes("resourceVersion=9")) return EXPIRED;
      const added = {
        type: "ADDED",
        object: isTable ? { kind: "Table", rows: [row("new", "10")] } : object("new", "10"),
      };
      return { body: `${JSON.stringify(added)}\n` };
    }
    const { objects, version } = rounds[lists++] ?? rounds[1];
    const metadata = { resourceVersion: version };
    return isTable
      ? {
          body: {
            kind: "Table",
            metadata,
            columnDefinitions: [{ name: "Name" }],
            rows: objects.map(([name, of]) => row(name, of)),
          },
        }
      : {
          body: {
            kind: "ConfigMapList",
            metadata,
            items: objects.map(([name, of]) => object(name, of)),
          },
        };
  });
  const stop = new AbortController();
  let out = "";
  const onOut = (text: string): void => {
    out += text;
    if (out.includes(last)) stop.abort(new Error("seen"));
  };
  await expect(runWatch(output, onOut, stop.signal)).rejects.toThrow("seen");
  return out;
}

function runWatch(output: string, out: (text: string) => void, signal: AbortSignal): Promise<void> {
  const io: Io = {
    out,
    err: () => {},
    env: {},
    stdin: (async function* () {})(),
    program: [""],
    isTerminal: false,
    columns: undefined,
    signal,
  };
  const session: Session = {
    calls: server.calls,
    resources: new ResourceMap([RESOURCE]),
    namespace: "default",
    isNamespaceGiven: false,
    clock: realClock(),
    io,
    server: "https://cluster",
    signal,
  };
  return watchTarget(
    session,
    { resource: RESOURCE },
    {
      selection: {},
      format: parseOutputFormat(output),
      includeInitial: true,
      showManagedFields: false,
      view: { headers: true, withNamespace: false, labelColumns: [], showLabels: false },
    },
  );
}

const ROUNDS = [
  {
    objects: [
      ["a", "3"],
      ["b", "5"],
    ],
    version: "5",
  },
  {
    objects: [
      ["a", "3"],
      ["b", "8"],
      ["c", "7"],
    ],
    version: "9",
  },
] as const;

describe("watchTarget()", () => {
  it("shows missed changes when its resource version has expired, then continues", async () => {
    expect(await captureWatchOutput("", "new", ROUNDS)).toBe("NAME\na\nb\nb\nc\nnew\n");
    server.close();
    expect(await captureWatchOutput("name", "new", ROUNDS)).toBe(
      ["a", "b", "b", "c", "new"].map((name) => `configmap/${name}\n`).join(""),
    );
  });

  it("fails on errors other than an expired resource version", async () => {
    const refusal = { kind: "Status", reason: "Forbidden", message: "no", code: 403 };
    server = await startAnsweringServer((path) =>
      path.includes("watch=true")
        ? { code: 403, body: refusal }
        : { body: { kind: "ConfigMapList", metadata: { resourceVersion: "1" }, items: [] } },
    );
    await expect(runWatch("name", () => {}, new AbortController().signal)).rejects.toThrow("no");
  });
});
