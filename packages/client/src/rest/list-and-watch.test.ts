/** Tests watches against servers that cannot send initial events, such as Kubernetes 1.20. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { CONFIG_MAPS } from "@sagong/api";
import { expect, it } from "vitest";
import { RestConnection } from "./rest-connection.ts";
import { RestObjectClient } from "./rest-object-client.ts";

const objectNamed = (name: string, resourceVersion: string): object => ({
  metadata: { name, resourceVersion },
});

const failure = (code: number, reason: string): object => ({
  kind: "Status",
  status: "Failure",
  reason,
  code,
});

it.for([
  ["an old server", 422, failure(422, "Invalid")],
  ["a server on an old etcd", 200, { type: "ERROR", object: failure(500, "InternalError") }],
] as const)("watch() lists in pages if %s refuses initial events", async ([, status, refusal]) => {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    const { searchParams: query } = new URL(request.url ?? "", "http://server");
    const answer = (code: number, body: object): void => {
      response.writeHead(code, { "content-type": "application/json" });
      response.end(`${JSON.stringify(body)}\n`);
    };
    asked.push(
      query.get("watch")
        ? `watch ${query.get("resourceVersion")}`
        : `list ${query.get("continue")}`,
    );
    if (query.has("sendInitialEvents")) return answer(status, refusal);
    if (query.get("watch")) return answer(200, { type: "MODIFIED", object: objectNamed("a", "8") });
    if (query.has("continue")) {
      return answer(200, { metadata: { resourceVersion: "7" }, items: [objectNamed("b", "6")] });
    }
    answer(200, {
      metadata: { resourceVersion: "7", continue: "b" },
      items: [objectNamed("a", "5")],
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
  const client = new RestObjectClient(
    new RestConnection({
      server: `http://127.0.0.1:${port}`,
      objectServer: undefined,
      namespace: "default",
      caData: undefined,
      skipTlsVerify: false,
      certData: undefined,
      keyData: undefined,
      token: undefined,
    }),
  );
  const read = async (): Promise<string[]> => {
    const told: string[] = [];
    for await (const { type, object } of client.watch(CONFIG_MAPS, { sendInitialEvents: true })) {
      told.push(`${type} ${object.metadata.name} ${object.metadata.resourceVersion}`);
    }
    return told;
  };
  const events = ["ADDED a 5", "ADDED b 6", "BOOKMARK undefined 7", "MODIFIED a 8"];
  expect(await read()).toEqual(events);
  expect(await read()).toEqual(events);
  const pages = ["list null", "list b", "watch 7"];
  expect(asked).toEqual(["watch null", ...pages, ...pages]); // The second time it knows the server.
  await client.close();
  server.close();
});
