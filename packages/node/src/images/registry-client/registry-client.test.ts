import { once } from "node:events";
import http, { type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { expect, it, onTestFinished } from "vitest";
import { HttpClient } from "./http-client.ts";
import { RegistryClient } from "./registry-client.ts";

/** Starts a server on loopback and returns its host. */
async function serve(answer: RequestListener): Promise<string> {
  const server = http.createServer(answer);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("putBlob() sends no credentials when the registry directs the upload to another server", async () => {
  const uploads: unknown[] = [];
  const storage = await serve((request, response) => {
    const { method, url, headers } = request;
    uploads.push([method, url, headers.authorization]);
    request.resume().on("end", () => response.writeHead(201).end());
  });
  const host = await serve(({ headers }, response) => {
    if (!headers.authorization) response.writeHead(401, { "www-authenticate": "Basic realm=x" });
    else response.writeHead(202, { location: `http://${storage}/up?part=1` });
    response.end();
  });
  const client = new HttpClient();
  onTestFinished(() => client.close());
  const registry = new RegistryClient(
    { host, protocol: "http:", path: "", isInsecure: true },
    { http: client, credentials: { username: "ann", password: "secret" } },
  );
  await registry.putBlob("a", { digest: "sha256:1", size: 3 }, () => Readable.from(["abc"]));
  expect(uploads).toEqual([["PUT", "/up?part=1&digest=sha256%3A1", undefined]]);
});

it.each([
  ["There is no shop:typo", "has no shop:typo"],
  ["the repository was removed", "has no shop:typo: the repository was removed"],
])("reports a missing image once when the registry says %j", async (message, text) => {
  const host = await serve((_request, response) => {
    response.writeHead(404).end(JSON.stringify({ errors: [{ message }] }));
  });
  const client = new HttpClient();
  onTestFinished(() => client.close());
  const endpoint = { host, protocol: "http:", path: "", isInsecure: true } as const;
  const registry = new RegistryClient(endpoint, { http: client, credentials: undefined });
  await expect(registry.fetchManifest("shop", "typo")).rejects.toMatchObject({
    message: `${host} ${text}`,
  });
});

it.each([
  ['{"token":"a\\/b\\u003d"}', "Bearer a/b="],
  ['{"\\u0074oken":"a"}', "Bearer a"],
  ['\uFEFF{"token":"a"}', "Bearer a"],
  ['{"details":{"token":"inner"},"token":"a"}', "Bearer a"],
  ['{"token":"","access_token":"a"}', "Bearer a"],
  ['{"token":null,"access_token":"a"}', "Bearer a"],
  ['{"details":{"token":"inner"}}', "answers without a token"],
  ['<p>"token": "a"</p>', "answers without a token"],
  ['{"token":"a\\r\\nb"}', "answers with a token that no header can hold"],
])("reads the token server's answer %s as JSON", async (answer, outcome) => {
  const host = await serve(({ url, headers }, response) => {
    const challenge = { "www-authenticate": `Bearer realm="http://${headers.host}/token"` };
    const errors = [{ message: headers.authorization }];
    if (url?.startsWith("/token")) response.end(answer);
    else if (!headers.authorization) response.writeHead(401, challenge).end();
    else response.writeHead(404).end(JSON.stringify({ errors }));
  });
  const client = new HttpClient();
  onTestFinished(() => client.close());
  const endpoint = { host, protocol: "http:", path: "", isInsecure: true } as const;
  const registry = new RegistryClient(endpoint, { http: client, credentials: undefined });
  await expect(registry.fetchManifest("shop", "1")).rejects.toThrow(outcome);
});
