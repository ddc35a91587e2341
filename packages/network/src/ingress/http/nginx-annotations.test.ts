/** Tests the annotations of ingress-nginx through a running ingress. */
import { once } from "node:events";
import { createServer, type IncomingMessage, request } from "node:http";
import { connect, createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import { EVENTS, INGRESSES, SECRETS } from "@sagong/api";
import {
  type IngressCluster,
  ingressSpecFor,
  openIngressCluster,
} from "@sagong/fixtures/ingress-cluster";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const namespace = "default";
/** Each password is `secret`. OpenSSL and libxcrypt made the hashes. */
const USERS = [
  "# staff",
  "apr1:$apr1$n1RuTUYW$lyU/gu4lzWODvyggEvosk/",
  "bcrypt:$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW",
  "sha:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=:a comment",
].join("\r\n");
const LOGIN = { "auth-type": "basic", "auth-secret": "users", "auth-realm": 'The "shop"' };

let cluster: IngressCluster;
/** Sizes of the bodies that have reached a pod completely. */
const wholeBodies: number[] = [];

beforeAll(async () => {
  cluster = await openIngressCluster();
  for (const name of ["web", "next"]) {
    const server = createServer((asked, response) => {
      let bytes = 0;
      asked.on("data", (part: Buffer) => (bytes += part.length));
      asked.on("end", () => {
        wholeBodies.push(bytes);
        if (asked.url !== "/silent")
          response.end(`${name} ${asked.url}${asked.headers.authorization ?? ""}`);
      });
    });
    await cluster.serve(name, [await cluster.listen(server)]);
  }
  await cluster.serve("empty", []);
  await createSecret("users", { auth: USERS });
});
afterAll(() => cluster.close());

async function createSecret(name: string, stringData: Record<string, string>): Promise<void> {
  await cluster.client.create(SECRETS, { metadata: { namespace, name }, stringData });
}

let count = 0;
/** Creates an ingress for `HOST/PATH`, and returns its name when it has its routes. */
async function annotate(
  place: string,
  given: Record<string, string>,
  service = "web",
  home = namespace,
): Promise<string> {
  const name = `ingress-${100 + count++}`;
  const slash = place.indexOf("/");
  const annotations = Object.fromEntries(
    Object.entries(given).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]),
  );
  const spec = ingressSpecFor(service, {
    host: place.slice(0, slash),
    path: place.slice(slash),
    pathType: "ImplementationSpecific",
  });
  await cluster.client.create(INGRESSES, {
    metadata: { namespace: home, name, annotations },
    spec,
  });
  await cluster.route(`after-${name}`, ingressSpecFor("web", { host: name }));
  await cluster.until(`http://${name}/`, ({ status }) => status === 200);
  return name;
}

/** Returns the pod's text, the target of a redirect, or the status. The path is sent as it is. */
async function ask(
  place: string,
  headers: Record<string, string> = {},
): Promise<number | string | undefined> {
  const slash = place.indexOf("/");
  const answer = await cluster.get(`http://${place.slice(0, slash)}/`, {
    path: place.slice(slash),
    headers,
  });
  if (answer.headers.location) return `${answer.status} ${answer.headers.location}`;
  return answer.status === 200 ? answer.text : answer.status;
}

const as = (credentials: string) => ({
  authorization: `Basic ${Buffer.from(credentials).toString("base64")}`,
});

async function expectEvent(name: string, text: string): Promise<void> {
  const messages = async () =>
    (await cluster.client.list(EVENTS, {})).items
      .filter(({ involvedObject }) => involvedObject.name === name)
      .map(({ message }) => message)
      .join("\n");
  await expect.poll(messages).toContain(text);
}

describe("redirects", () => {
  it.each([
    ["a.test/", { "permanent-redirect": "https://b.test" }, "a.test/x?y", "301 https://b.test"],
    [
      "b.test/",
      { "permanent-redirect": "https://c.test$request_uri", "permanent-redirect-code": "308" },
      "b.test/x?y",
      "308 https://c.test/x?y",
    ],
    [
      "c.test/",
      { "temporal-redirect": "http://t.test", "permanent-redirect": "http://p.test" },
      "c.test/",
      "302 http://t.test",
    ],
    ["d.test/app", { "app-root": "/app" }, "d.test:81/?x", "302 http://d.test:81/app"],
    ["e.test/app", { "from-to-www-redirect": "true" }, "www.e.test/x?y", "308 http://e.test/x?y"],
    ["www.f.test/", { "from-to-www-redirect": "true" }, "f.test/", "308 http://www.f.test/"],
  ])("%s with %j", async (place, annotations, asked, expected) => {
    await annotate(place, annotations);
    expect(await ask(asked)).toBe(expected);
  });

  it("report a wrong code, and use the default", async () => {
    const name = await annotate("code.test/", {
      "permanent-redirect": "http://p.test",
      "permanent-redirect-code": "200",
    });
    expect(await ask("code.test/")).toBe("301 http://p.test");
    await expectEvent(
      name,
      'permanent-redirect-code has "200", expected a whole number from 300 to 308',
    );
  });
});

describe("rewrites", () => {
  beforeAll(async () => {
    await annotate("rewrite.test/app(/|$)(.*)", { "rewrite-target": "/$2" });
    await annotate("rewrite.test/find/(.*)", { "rewrite-target": "/search?q=$1" });
    await annotate("rewrite.test/files(.*)", { "rewrite-target": "/public/$1?" });
    await annotate("rewrite.test/old/(.*)", { "rewrite-target": "https://new.test/$1" });
    await annotate("rewrite.test/", { "rewrite-target": "/" }, "next");
  });

  it.each([
    ["/app", "web /"],
    ["/APP/A?b=1", "web /A?b=1"],
    ["/apple", "next /apple"],
    ["/app//a%2Fb%20%3F%25%C3%A4", "web /a/b%20%3F%25%C3%A4"],
    ["/find/a%26b?c", "web /search?q=a%26b&c"],
    ["/filesa?b", "web /public/a"],
    ["/files../secret", 400],
    ["/files/..;/secret", 400],
    ["/files/..%5Csecret", 400],
    ["/old/a%0D?b", "302 https://new.test/a%0D?b"],
    [`/app/${"a".repeat(9_000)}`, 414],
  ])("answer case %#", async (path, expected) => {
    expect(await ask(`rewrite.test${path}`)).toBe(expected);
  });

  it("close a protected ingress whose expression is invalid", async () => {
    const name = await annotate("rewrite.test/keys/(?!public)", { ...LOGIN, "use-regex": "true" });
    expect(await ask("rewrite.test/keys/a", as("sha:secret"))).toBe(403);
    await expectEvent(
      name,
      "cannot use the path /keys/(?!public), expected a regular expression of RE2",
    );
  });
});

describe("basic authentication", () => {
  beforeAll(async () => {
    await annotate("login.test/adm", LOGIN);
    await annotate("login.test/v[0-9]/keys", { ...LOGIN, "use-regex": "true" });
    await annotate("login.test/((((((.*))))))", { "rewrite-target": "/$1" });
    await annotate("login.test/adm/public/.*\\.css$", { "use-regex": "true" });
    await annotate("login.test/office", { "allowlist-source-range": "127.0.0.1" });
    await cluster.until("http://login.test/adm", ({ status }) => status === 401);
  });

  it.each(["apr1", "bcrypt", "sha"])(
    "checks a hash of %s, and hides the password from the pod",
    async (user) => {
      expect(await ask("login.test/adm", as(`${user}:secret`))).toBe("web /adm");
      for (const wrong of [`${user}:Secret`, `${user}:`, `${user}:secret\0`, user, "nobody:secret"])
        expect(await ask("login.test/adm", as(wrong))).toBe(401);
    },
  );

  it("protects every spelling of a path, also against a longer but broader expression", async () => {
    const { headers } = await cluster.get("http://login.test/adm");
    expect(headers["www-authenticate"]).toBe('Basic realm="The \\"shop\\""');
    const spellings = [
      "/ADM",
      "//adm",
      "/%61dm",
      "/a/%2e%2e/adm",
      "/adm;a",
      "/adm%3Ba",
      "/adm%0Aa",
      "/a/..;/adm",
      "/a/..%2Fadm",
      "/adm/..%2Fa",
      "/adm\\a",
      "/V1//keys",
      "/v1;a/keys",
      "/adm/public/..%2Fa.css",
      "/adm/public/a;.css",
    ];
    for (const path of spellings)
      expect([path, await ask(`login.test${path}`)]).toEqual([path, 401]);
    expect(await ask("login.test/adm/..;/office")).toBe(403);
    for (const path of ["/adult", "/adm/public/a.css"])
      expect(await ask(`login.test${path}`)).toBe(`web ${path}`);
  });

  it("redirects to HTTPS before it asks for a password", async () => {
    await annotate("tls.test/", { ...LOGIN, "force-ssl-redirect": "true" });
    expect(await ask("tls.test/")).toBe("308 https://tls.test/");
  });

  it("follows its secret, and closes the ingress while that is missing or broken", async () => {
    const name = await annotate("map.test/", {
      ...LOGIN,
      "auth-secret": "default/map",
      "auth-secret-type": "auth-map",
    });
    const login = () => ask("map.test/", as("ops:secret"));
    await expect.poll(login).toBe(403);
    await expectEvent(name, "names secret/map, which does not exist");
    await createSecret("map", { ops: "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n" });
    await expect.poll(login).toBe("web /");
    await cluster.client.patch(
      SECRETS,
      { namespace, name: "map" },
      { stringData: { ops: "secret" } },
      { type: "merge" },
    );
    await expect.poll(login).toBe(403);
    await expectEvent(name, "has no usable hash");
  });

  it("refuses the secret of another namespace", async () => {
    await annotate(
      "foreign.test/",
      { ...LOGIN, "auth-secret": "default/users" },
      "web",
      "kube-system",
    );
    expect(await ask("foreign.test/", as("sha:secret"))).toBe(403);
  });
});

describe("limits", () => {
  /** Sends a body of unknown length over HTTP/2. */
  async function postHttp2(host: string, bytes: number): Promise<unknown> {
    const session = connect(`http://127.0.0.1:${cluster.ingress.ports.http}`, {
      maxSessionMemory: 64,
    });
    const stream = session
      .request({ ":method": "POST", ":authority": host })
      .end(Buffer.alloc(bytes));
    const [headers] = (await once(stream, "response")) as [Record<string, unknown>];
    session.destroy();
    return headers[":status"];
  }

  async function postHttp1(
    host: string,
    bytes: number,
    headers: Record<string, number | string>,
  ): Promise<unknown> {
    const sent = request({
      host: "127.0.0.1",
      port: cluster.ingress.ports.http,
      method: "POST",
      headers: { host, ...headers },
    });
    const [response] = (await once(sent.end(Buffer.alloc(bytes)), "response")) as [IncomingMessage];
    sent.destroy();
    return response.statusCode;
  }

  it.each(["web", "h2c"])(
    "refuse a large body in each framing, and never end it for the service %s",
    async (service) => {
      if (service === "h2c") {
        const server = createHttp2Server().on("stream", (stream: ServerHttp2Stream) => {
          let bytes = 0;
          stream.on("data", (part: Buffer) => (bytes += part.length));
          stream.on("end", () => {
            if (stream.aborted || stream.closed) return;
            wholeBodies.push(bytes);
            stream.respond({ ":status": 200 }, { endStream: true });
          });
        });
        await cluster.serve(service, [await cluster.listen(server)], {
          appProtocol: "kubernetes.io/h2c",
        });
      }
      const host = `size-${service}.test`;
      await annotate(`${host}/`, { "proxy-body-size": "200k" }, service);
      wholeBodies.length = 0;
      for (const [bytes, status] of [
        [204_801, 413],
        [204_800, 200],
      ] as const) {
        expect(await postHttp1(host, bytes, { "content-length": bytes })).toBe(status);
        expect(await postHttp1(host, bytes, { "transfer-encoding": "chunked" })).toBe(status);
        expect(await postHttp2(host, bytes)).toBe(status);
      }
      expect(wholeBodies).toEqual([204_800, 204_800, 204_800]);
    },
  );

  it("end the wait for a pod that takes no more of a body", async () => {
    await cluster.serve("deaf", [await cluster.listen(createServer(() => {}))]);
    await annotate("deaf.test/", { "proxy-send-timeout": "1" }, "deaf");
    expect(await postHttp2("deaf.test", 2 ** 25)).toBe(504);
  });

  it("end the wait for a silent pod", async () => {
    await annotate("slow.test/", { "proxy-read-timeout": "1" });
    expect(await ask("slow.test/silent")).toBe(504);
  });
});

describe("canaries", () => {
  const CANARY = { canary: "true", "canary-weight": "100" };

  it("get their share, unless a header or cookie decides", async () => {
    await annotate(
      "share.test/",
      {
        ...CANARY,
        "canary-weight-total": "400",
        "canary-by-header": "X-Next",
        "canary-by-cookie": "next",
      },
      "next",
    );
    await annotate("share.test/", {});
    const countCanaries = async (times: number, headers = {}) =>
      (await Promise.all(Array.from({ length: times }, () => ask("share.test/", headers)))).filter(
        (text) => text === "next /",
      ).length;
    expect(Math.abs((await countCanaries(80)) - 20)).toBeLessThan(13);
    expect(await countCanaries(10, { "x-next": "always", cookie: "next=never" })).toBe(10);
    expect(await countCanaries(10, { "x-next": "never", cookie: "next=always" })).toBe(0);
    expect(await countCanaries(10, { "x-next": "other", cookie: "a=b; next=always" })).toBe(10);
  });

  it("inherit the protection and the rewrite of the main ingress", async () => {
    await annotate("inherit.test/a/(.*)", { ...LOGIN, "rewrite-target": "/$1" });
    await annotate("inherit.test/a/(.*)", CANARY, "next");
    expect(await ask("inherit.test/a/b")).toBe(401);
    expect(await ask("inherit.test/a/b", as("sha:secret"))).toBe("next /b");
  });

  it("get nothing from another namespace, without pods, or with a protection of their own", async () => {
    for (const host of ["far", "empty", "own"]) await annotate(`${host}.test/`, {});
    await expectEvent(
      await annotate("far.test/", CANARY, "next", "kube-system"),
      "finds no main ingress for far.test/",
    );
    await annotate("empty.test/", CANARY, "empty");
    await expectEvent(
      await annotate("own.test/", { ...CANARY, ...LOGIN }, "next"),
      "keeps all requests for own.test/ from this canary",
    );
    for (const host of ["far", "empty", "own"]) expect(await ask(`${host}.test/`)).toBe("web /");
  });
});
