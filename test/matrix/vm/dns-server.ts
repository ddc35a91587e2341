/** A DNS server that knows one name, with one IPv4 address (RFC 1035, section 4.1). */
import { createSocket } from "node:dgram";

const HEADER_BYTES = 12;
const DNS_PORT = 53;
/** Type A and class IN. */
const ADDRESS_TYPE = [0, 1, 0, 1];

const [name = "", address = ""] = process.argv.slice(2);
const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
const known = Buffer.from([...labels, 0, ...ADDRESS_TYPE]);
// A pointer to the question's name, the type, a lifetime of 60 s, and four bytes of data.
const record = [0xc0, HEADER_BYTES, ...ADDRESS_TYPE, 0, 0, 0, 60, 0, 4];
record.push(...address.split(".").map(Number));

const socket = createSocket("udp4", (query, client) => {
  const nameEnd = query.indexOf(0, HEADER_BYTES) + 1;
  const question = query.subarray(HEADER_BYTES, nameEnd + ADDRESS_TYPE.length);
  const answers = question.equals(known) ? [record] : [];
  const header = [...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, answers.length, 0, 0, 0, 0];
  socket.send(
    Buffer.from([...header, ...question, ...answers.flat()]),
    client.port,
    client.address,
  );
});
socket.bind(DNS_PORT);
