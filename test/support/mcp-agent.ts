/** The official SDK's client, connected to a `sagong mcp` that it has started. */
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import type { SagongProgram } from "./local-cluster.ts";
import { SAGONG } from "./sagong-program.ts";

type Fields = Record<string, unknown>;

export interface Agent {
  readonly client: Client;
  /** The answer as it was sent, also for an error. */
  readonly text: (name: string, input?: Fields) => Promise<string>;
  /** The parsed answer. Rejects with the text of an error. */
  readonly call: (name: string, input?: Fields) => Promise<Fields>;
  readonly close: () => Promise<void>;
}

export async function connectAgent(
  flags: readonly string[],
  program?: SagongProgram,
): Promise<Agent> {
  const [command, ...words] = program?.command ?? [process.execPath, SAGONG];
  const client = new Client({ name: "test", version: "1" });
  await client.connect(
    new StdioClientTransport({ ...program, command, args: [...words, "mcp", ...flags] }),
  );
  const send = async (name: string, input: Fields = {}) => {
    const { content, isError } = await client.callTool({ name, arguments: input });
    return {
      isError,
      text: content.map((part) => (part.type === "text" ? part.text : "")).join(""),
    };
  };
  return {
    client,
    text: async (name, input) => (await send(name, input)).text,
    call: async (name, input) => {
      const { isError, text } = await send(name, input);
      if (isError) throw new Error(text);
      return JSON.parse(text);
    },
    close: () => client.close(),
  };
}
