import type { ServerFixture, Tree } from "../fixture.ts";

/** Creates an object as an administrator. Rejects with the server's response if it does not create one. */
export async function makeObject(server: ServerFixture, path: string, body: object): Promise<Tree> {
  const answer = await server.send({ method: "POST", path, body });
  if (answer.status === 201) return answer.json();
  throw new Error(`POST ${path}: ${answer.text}`);
}
