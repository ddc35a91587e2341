// The program in the containers of a node's pod check. The agent passes this text to `node -e`, with a
// `ProbeTask` as its argument (src/agent/pod-check/probe-program.ts). It prints one line: a `ProbeAnswer`.
const { Resolver } = require("node:dns/promises");
const net = require("node:net");
const tls = require("node:tls");

const RETRY_MS = 500;
const task = JSON.parse(process.argv[1]);

if (task.listen) serve();
else void probe();

function serve() {
  // A client may reset its connection, which says nothing about this pod.
  const server = net.createServer((socket) => socket.on("error", () => {}).end("hello"));
  server.listen(task.listen, () => console.log("{}"));
  setTimeout(() => process.exit(), task.patienceMs);
}

async function probe() {
  // The handshake only shows that the server answers. No data is sent to it.
  const secure = { ...task.service, rejectUnauthorized: false };
  const [name, service, pod] = await Promise.all([
    task.name && retry(() => lookUp(task.name)),
    task.service && retry(() => awaitEvent(tls.connect(secure), "secureConnect")),
    task.pod && retry(() => awaitEvent(net.connect(task.pod), "data")),
  ]);
  process.stdout.write(`${JSON.stringify({ name, service, pod })}\n`, () => process.exit());
}

/**
 * Resolves with the reason if no attempt succeeds in time. Attempts overlap, so that neither a lost
 * packet nor a slow answer fails a step.
 */
function retry(attempt) {
  return new Promise((resolve) => {
    let reason = `no answer within ${task.patienceMs / 1000} s`;
    const end = (result) => {
      clearInterval(again);
      resolve(result);
    };
    const once = () =>
      void attempt().then(
        () => end(undefined),
        (error) => (reason = error.code ?? error.message),
      );
    const again = setInterval(once, RETRY_MS);
    setTimeout(() => end(reason), task.patienceMs);
    once();
  });
}

function awaitEvent(socket, event) {
  return new Promise((resolve, reject) => {
    socket.on("error", reject).once(event, () => resolve(socket.end()));
  });
}

function lookUp({ text, servers }) {
  const resolver = new Resolver({ timeout: 2 * task.patienceMs, tries: 1 });
  resolver.setServers(servers);
  return resolver.resolve(text, servers[0].includes(":") ? "AAAA" : "A");
}
