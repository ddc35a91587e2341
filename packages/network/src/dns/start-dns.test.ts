import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { ENDPOINT_SLICES, NAMESPACES, SERVICES } from "@sagong/api";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import type { SocketAddress } from "@sagong/api/meta";
import { hostAndPort, seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { decode, encode, type Packet, TRUNCATED_RESPONSE } from "dns-packet";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { addLengthPrefix, MessageFrameDecoder } from "./message-frames.ts";
import { type DnsOptions, type RunningDns, startDns } from "./start-dns.ts";

const LOOPBACK = { host: "127.0.0.1", port: 0 };
const namespace = "default";

/** The clock is frozen, so that no response times out on a busy machine. */
let clock: VirtualClock;
let cluster: MemoryCluster;
let stops: (() => Promise<void>)[];
beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  stops = [() => cluster.close()];
});
afterEach(async () => {
  for (const stop of stops.toReversed()) await stop();
});

/** Starts the DNS server. Default: no upstream servers. */
async function startDnsServer(options: Partial<DnsOptions> = {}): Promise<RunningDns> {
  const dns = await startDns(
    { listen: LOOPBACK, upstream: [], ...options },
    {
      client: cluster.client,
      clock,
      random: seededRandom(1),
      logger: silentLogger,
    },
  );
  stops.push(() => dns.close());
  await dns.synced;
  return dns;
}

function resolverOf({ address }: RunningDns): Resolver {
  const resolver = new Resolver({ timeout: 30_000, tries: 1 });
  resolver.setServers([hostAndPort(address.host, address.port)]);
  return resolver;
}

/** Sends a message over UDP and returns the response. */
async function queryOverUdp(
  { address }: RunningDns,
  message: Packet | Buffer,
): Promise<DnsResponse> {
  const socket = createSocket("udp4");
  try {
    socket.send(Buffer.isBuffer(message) ? message : encode(message), address.port, address.host);
    const [answer] = (await once(socket, "message")) as [Buffer];
    const packet = decode(answer);
    return { ...packet, rcode: (packet.flags ?? 0) & 15, bytes: answer.length };
  } finally {
    socket.close();
  }
}

interface DnsResponse extends Packet {
  readonly rcode: number;
  readonly bytes: number;
}

async function createHeadlessService(pods: number): Promise<void> {
  await cluster.client.create(SERVICES, {
    metadata: { namespace, name: "db" },
    spec: { clusterIP: "None", ports: [{ name: "sql", port: 5432 }] },
  });
  await cluster.client.create(ENDPOINT_SLICES, {
    metadata: { namespace, name: "db-1", labels: { "kubernetes.io/service-name": "db" } },
    addressType: "IPv4",
    ports: [{ name: "sql", port: 5432 }],
    endpoints: Array.from({ length: pods }, (_, i) => ({
      addresses: [`10.1.0.${i + 1}`],
      hostname: `db-${i}`,
    })),
  });
}

/**
 * Starts another DNS server on UDP, which answers queries with `answer`. Returns its address and
 * the received questions.
 */
async function startUdpUpstream(
  answer: (query: Packet) => Packet,
): Promise<{ readonly host: string; readonly port: number; readonly asked: readonly string[] }> {
  const socket = createSocket("udp4");
  const asked: string[] = [];
  socket.on("message", (message, { port, address }) => {
    const query = decode(message);
    asked.push(query.questions?.[0]?.name ?? "");
    const reply = { type: "response", id: query.id, questions: query.questions, ...answer(query) };
    socket.send(encode(reply as Packet), port, address);
  });
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  stops.push(async () => {
    socket.close();
  });
  return { host: "127.0.0.1", port: socket.address().port, asked };
}

/** Starts another DNS server on TCP. */
async function startTcpUpstream(answer: (query: Packet) => Packet): Promise<SocketAddress> {
  const server = createServer((socket) => {
    const frames = new MessageFrameDecoder();
    socket.on("error", () => {}); // The client is gone after it got its response.
    socket.on("data", (chunk: Buffer) => {
      for (const message of frames.take(chunk)) {
        const { id, questions } = decode(message);
        const reply = { type: "response" as const, id, questions, ...answer({ questions }) };
        socket.write(addLengthPrefix(encode(reply)));
      }
    });
  });
  server.listen(LOOPBACK);
  await once(server, "listening");
  stops.push(async () => {
    server.close();
  });
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

describe("startDns()", () => {
  it("serves CoreDNS' metrics", async () => {
    const upstream = await startUdpUpstream(() => ({
      answers: [{ type: "A", name: "example.org", ttl: 60, data: "192.0.2.1" }],
    }));
    const dns = await startDnsServer({ upstream: [upstream], metricsAt: LOOPBACK });
    const resolver = resolverOf(dns);
    await expect(resolver.resolve4("none.default.svc.cluster.local")).rejects.toThrow("ENOTFOUND");
    for (const _ of ["forwarded", "cached"]) await resolver.resolve4("example.org");
    const metrics = await (await fetch(`http://127.0.0.1:${dns.metricsPort}/metrics`)).text();
    const server = 'server="dns://:53"';
    for (const sample of [
      `dns_requests_total{family="1",proto="udp",${server},type="A",view="",zone="."} 3`,
      `dns_responses_total{plugin="kubernetes",rcode="NXDOMAIN",${server},view="",zone="."} 1`,
      `dns_responses_total{plugin="forward",rcode="NOERROR",${server},view="",zone="."} 2`,
      `dns_request_duration_seconds_count{${server},view="",zone="."} 3`,
      `cache_hits_total{${server},type="success",view="",zones="."} 1`,
      `cache_entries{${server},type="success",view="",zones="."} 1`,
      `cache_misses_total{${server},view="",zones="."} 1`,
    ])
      expect(metrics).toContain(`coredns_${sample}\n`);
  });

  it("resolves services as they are created and deleted", async () => {
    const dns = await startDnsServer();
    const resolver = resolverOf(dns);
    const name = "web.default.svc.cluster.local";
    await expect(resolver.resolve4(name)).rejects.toMatchObject({ code: "ENOTFOUND" });
    const made = await cluster.client.create(SERVICES, {
      metadata: { namespace, name: "web" },
      spec: { ports: [{ name: "http", port: 80 }] },
    });
    const { clusterIP = "" } = made.spec ?? {};
    await expect.poll(() => resolver.resolve4(name).catch(String)).toEqual([clusterIP]);
    expect(await resolver.resolve4("WEB.Default.svc.cluster.LOCAL", { ttl: true })).toEqual([
      { address: clusterIP, ttl: 5 },
    ]);
    expect(await resolver.resolveSrv(`_http._tcp.${name}`)).toMatchObject([
      { name, port: 80, priority: 0, weight: 100 },
    ]);
    expect(await resolver.reverse(clusterIP)).toEqual([name]);
    expect(await resolver.resolveTxt("dns-version.cluster.local")).toEqual([["1.1.0"]]);
    await expect(resolver.resolve6(name)).rejects.toMatchObject({ code: "ENODATA" });
    await cluster.client.delete(SERVICES, { namespace, name: "web" });
    await expect.poll(() => resolver.resolve4(name).catch(({ code }) => code)).toBe("ENOTFOUND");
  });

  it("truncates large UDP responses, and returns them in full over TCP", async () => {
    await createHeadlessService(100);
    const dns = await startDnsServer();
    const questions = [{ type: "A", name: "db.default.svc.cluster.local" }] as const;
    const short = await queryOverUdp(dns, { id: 7, questions: [...questions] });
    expect((short.flags ?? 0) & TRUNCATED_RESPONSE).toBe(TRUNCATED_RESPONSE);
    expect(short.answers?.length).toBeGreaterThan(5);
    expect(short.bytes).toBeLessThanOrEqual(512);
    const edns = { type: "OPT", name: ".", udpPayloadSize: 8_000, flags: 0 } as const;
    const whole = await queryOverUdp(dns, {
      id: 8,
      questions: [...questions],
      additionals: [{ ...edns, extendedRcode: 0, ednsVersion: 0, flag_do: false, options: [] }],
    });
    expect(whole.answers).toHaveLength(100);
    // The resolver repeats the query over TCP automatically.
    expect(await resolverOf(dns).resolve4(questions[0].name)).toHaveLength(100);
  });

  it("returns SRV records for a headless service, with additional address records", async () => {
    await createHeadlessService(2);
    const questions = [{ type: "SRV", name: "db.default.svc.cluster.local" }] as const;
    const { answers, additionals } = await queryOverUdp(await startDnsServer(), {
      questions: [...questions],
    });
    const target = (pod: string): string => `${pod}.db.default.svc.cluster.local`;
    const sorted = answers?.toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));
    expect(sorted).toMatchObject([
      { type: "SRV", data: { port: 5432, weight: 50, target: target("db-0") } },
      { type: "SRV", data: { port: 5432, weight: 50, target: target("db-1") } },
    ]);
    expect(additionals?.map(({ type, name }) => `${type} ${name}`).toSorted()).toEqual([
      `A ${target("db-0")}`,
      `A ${target("db-1")}`,
    ]);
  });

  it("answers several queries on one TCP connection in order", async () => {
    await createHeadlessService(2);
    const { address } = await startDnsServer();
    const socket = connect(address);
    const queries = [0, 1].map((id) =>
      addLengthPrefix(
        encode({ id, questions: [{ type: "A", name: `db-${id}.db.default.svc.cluster.local` }] }),
      ),
    );
    const bytes = Buffer.concat(queries);
    socket.write(bytes.subarray(0, 20));
    socket.end(bytes.subarray(20));
    const frames = new MessageFrameDecoder();
    const answers = [];
    for await (const chunk of socket) answers.push(...frames.take(chunk as Buffer));
    expect(answers.map((answer) => decode(answer).answers?.[0])).toMatchObject([
      { data: "10.1.0.1" },
      { data: "10.1.0.2" },
    ]);
  });

  it("returns the standard error code for each query that it cannot answer", async () => {
    const dns = await startDnsServer();
    const question = { type: "A", name: "cluster.local" } as const;
    const codeOf = async (message: Packet | Buffer): Promise<number> =>
      (await queryOverUdp(dns, message)).rcode;
    expect(await codeOf({ questions: [question, question] })).toBe(1);
    expect(await codeOf({ questions: [] })).toBe(1);
    expect(await codeOf(encode({ id: 3, questions: [question] }).subarray(0, 20))).toBe(1);
    expect(await codeOf({ flags: 2 << 11, questions: [question] })).toBe(4);
    expect(await codeOf({ questions: [{ ...question, class: "CH" }] })).toBe(5);
    expect(await codeOf({ questions: [{ type: "AXFR", name: "cluster.local" }] })).toBe(5);
    expect(await codeOf({ questions: [{ type: "A", name: "example.com" }] })).toBe(5);
    const none = await queryOverUdp(dns, { questions: [{ type: "A", name: "x.cluster.local" }] });
    expect(none).toMatchObject({ rcode: 3, authorities: [{ type: "SOA", name: "cluster.local" }] });
  });

  it("forwards other names upstream, and caches the answer for its TTL", async () => {
    const upstream = await startUdpUpstream(({ questions }) => ({
      answers: [{ type: "A", name: questions?.[0]?.name ?? "", ttl: 300, data: "192.0.2.1" }],
    }));
    const resolver = resolverOf(await startDnsServer({ upstream: [upstream] }));
    expect(await resolver.resolve4("api.example.com")).toEqual(["192.0.2.1"]);
    expect(await resolver.resolve4("api.example.com")).toEqual(["192.0.2.1"]);
    expect(upstream.asked).toEqual(["api.example.com"]);
  });

  it("resolves the target of an ExternalName service upstream", async () => {
    await cluster.client.create(SERVICES, {
      metadata: { namespace, name: "api" },
      spec: { type: "ExternalName", externalName: "api.example.com" },
    });
    const upstream = await startTcpUpstream(({ questions }) => ({
      answers: [{ type: "A", name: questions?.[0]?.name ?? "", ttl: 300, data: "192.0.2.1" }],
    }));
    const name = "api.default.svc.cluster.local";
    const resolver = resolverOf(await startDnsServer({ upstream: [upstream] }));
    expect(await resolver.resolve4(name)).toEqual(["192.0.2.1"]);
    expect(await resolver.resolveCname(name)).toEqual(["api.example.com"]);
    const alone = await queryOverUdp(await startDnsServer(), { questions: [{ type: "A", name }] });
    expect(alone).toMatchObject({
      rcode: 0,
      answers: [{ type: "CNAME", data: "api.example.com" }],
    });
  });

  it("stops resolving when ExternalName services form a loop", async () => {
    for (const [name, other] of [
      ["a", "b"],
      ["b", "a"],
    ] as const) {
      await cluster.client.create(SERVICES, {
        metadata: { namespace, name },
        spec: { type: "ExternalName", externalName: `${other}.default.svc.cluster.local` },
      });
    }
    const questions = [{ type: "A" as const, name: "a.default.svc.cluster.local" }];
    expect(await queryOverUdp(await startDnsServer(), { questions })).toMatchObject({
      rcode: 2,
      answers: [],
    });
  });

  it("does not forward reverse lookups of loopback addresses", async () => {
    const upstream = await startUdpUpstream(() => ({}));
    const resolver = resolverOf(await startDnsServer({ upstream: [upstream] }));
    await expect(resolver.reverse("127.64.0.9")).rejects.toMatchObject({ code: "ENOTFOUND" });
    expect(upstream.asked).toEqual([]);
  });

  it("tries the next upstream server after a timeout of two seconds", async () => {
    const silent = createSocket("udp4");
    silent.on("message", () => clock.advance(2_000));
    silent.bind(0, "127.0.0.1");
    await once(silent, "listening");
    stops.push(async () => {
      silent.close();
    });
    const upstream = await startUdpUpstream(({ questions }) => ({
      answers: [{ type: "A", name: questions?.[0]?.name ?? "", ttl: 300, data: "192.0.2.1" }],
    }));
    const first = { host: "127.0.0.1", port: silent.address().port };
    const resolver = resolverOf(await startDnsServer({ upstream: [first, upstream] }));
    expect(await resolver.resolve4("api.example.com")).toEqual(["192.0.2.1"]);
  });

  it("continues if the machine has no route to an upstream server", async () => {
    // The kernel refuses to connect a socket to a broadcast address, as it does without a network.
    const unreachable = { host: "127.255.255.255", port: 53 };
    const upstream = await startUdpUpstream(({ questions }) => ({
      answers: [{ type: "A", name: questions?.[0]?.name ?? "", ttl: 300, data: "192.0.2.1" }],
    }));
    const questions = [{ type: "A" as const, name: "api.example.com" }];
    const offline = await startDnsServer({ upstream: [unreachable] });
    expect(await queryOverUdp(offline, { questions })).toMatchObject({ rcode: 2, answers: [] });
    const resolver = resolverOf(await startDnsServer({ upstream: [unreachable, upstream] }));
    expect(await resolver.resolve4("api.example.com")).toEqual(["192.0.2.1"]);
  });

  it("returns SERVFAIL if no upstream server answers", async () => {
    const upstream = await startUdpUpstream(() => ({ flags: 5 }));
    const dns = await startDnsServer({ upstream: [upstream] });
    const { rcode } = await queryOverUdp(dns, {
      questions: [{ type: "A", name: "api.example.com" }],
    });
    expect(rcode).toBe(2);
  });

  it("maintains the cluster's DNS service, and publishes its listen address there", async () => {
    await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
    const { address, published } = await startDnsServer({ clusterIp: "10.96.0.10" });
    const labels = { [SERVICE_LABEL]: "kube-dns" };
    await published;
    const { items } = await cluster.client.list(ENDPOINT_SLICES, { namespace: "kube-system" });
    expect(items).toMatchObject([{ metadata: { labels } }]);
    const [slice] = items;
    expect(slice?.endpoints?.[0]?.addresses).toEqual([address.host]);
    expect(slice?.ports?.map(({ port }) => port)).toEqual([address.port, address.port]);
    const key = { namespace: "kube-system", name: "kube-dns" };
    expect((await cluster.client.get(SERVICES, key)).spec?.clusterIP).toBe("10.96.0.10");
  });

  it("reports an address that is already in use", async () => {
    const { address } = await startDnsServer();
    await expect(startDnsServer({ listen: address })).rejects.toThrow(
      `Cannot answer DNS at 127.0.0.1:${address.port}: listen EADDRINUSE`,
    );
  });
});
