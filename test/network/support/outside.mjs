// @ts-check
/** Servers of "the outside" at the given address: HTTP on port 8000, and DNS, which knows `far.example`. */
import { createSocket } from "node:dgram";
import { createServer } from "node:http";
import packets from "dns-packet";

const [address = "", far = address] = process.argv.slice(2);
const NO_SUCH_NAME = 3;

const dns = createSocket("udp4").on("message", (query, client) => {
  const { id, questions = [] } = packets.decode(query);
  const known = questions.filter(({ name }) => name === "far.example");
  const answer = packets.encode({
    id,
    type: "response",
    flags: packets.RECURSION_AVAILABLE | (known.length === 0 ? NO_SUCH_NAME : 0),
    questions,
    answers: known.flatMap(({ name, type }) => (type === "A" ? [{ name, type, data: far }] : [])),
  });
  dns.send(answer, client.port, client.address);
});
dns.bind(53, address, () => {
  const http = createServer((_, response) => response.end(`hello from ${address}`));
  http.listen(8000, address, () => console.log("ready"));
});
