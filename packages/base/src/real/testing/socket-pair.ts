import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Both ends of a TCP connection on loopback. The caller destroys them. */
export async function socketPair(): Promise<{
  readonly accepted: Socket;
  readonly client: Socket;
}> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const accepting = new Promise<Socket>((resolve) => void server.once("connection", resolve));
  const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
  const client = connect({ host: "127.0.0.1", port });
  const [accepted] = await Promise.all([accepting, once(client, "connect")]);
  server.close();
  return { accepted, client };
}
